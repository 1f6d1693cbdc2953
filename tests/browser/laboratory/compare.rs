//! The link to Raft and Zab side by side.

use crate::page::Page;
use serde_json::json;

/// What the comparison's table says in a row: under Raft, under Zab.
#[track_caller]
fn figures(page: &Page, row: &str) -> (String, String) {
    let cells = page.execute(
        "const row = [...$$('.compare tbody tr')]
             .find(row => row.querySelector('th').textContent.startsWith(arguments[0]));
         return [...row.querySelectorAll('td')].map(cell => cell.textContent);",
        &[json!(row)],
    );
    let cell = |place: usize| cells[place].as_str().unwrap().to_owned();
    (cell(0), cell(1))
}

#[test]
fn a_link_opens_side_by_side_with_the_same_figures() {
    let page = Page::at("laboratory.html?compare&paused&servers=3");
    page.see("[data-half=zab] [data-server=S3]");
    page.advance(2_000);
    page.run("crash leader");
    page.advance(1_500);
    page.see(".differences li");
    let leaders = figures(&page, "Elections won");
    let messages = figures(&page, "Messages");
    let link = page.ask("cluster.link");
    let link = link.as_str().unwrap();
    assert!(link.contains("?compare#run="), "{link}");

    page.leave();
    page.open(link);
    page.see("[data-half=zab] [data-server=S3]");
    page.see(".differences li");
    assert_eq!(figures(&page, "Elections won"), leaders);
    assert_eq!(figures(&page, "Messages"), messages);
}
