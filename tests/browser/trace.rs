//! The page that shows a trace of the reader's own Raft.

use quorumscope_tests::browser::{Browser, Site, workspace};
use serde_json::json;

/// Server 7 leads without a vote, in a message that never arrives.
const USURPER: &str = r#"{"raft_trace":1,"servers":[7,8,9]}
{"t":0,"e":"send","id":1,"from":7,"to":8,"type":"other","name":"<img src=x>"}
{"t":1,"e":"send","id":2,"from":7,"to":8,"type":"append","term":1,"commit":0}"#;

const DROP: &str = "const dataTransfer = new DataTransfer();
    for (const [name, text] of arguments[0]) dataTransfer.items.add(new File([text], name));
    dispatchEvent(new DragEvent('drop', { dataTransfer }));";

#[test]
fn a_sample_opens_at_its_bad_line_also_from_a_disk() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    browser.open(&format!(
        "file://{}",
        workspace().join("dist/trace.html").display()
    ));
    browser.click("[data-sample='0']");
    browser.see("[data-rule=one_vote_per_term]");
    let last_step = "li:last-child [data-step][aria-current]";
    browser.see(last_step);
    browser.click("li [data-step='1']");
    browser.see("[data-picture=ring] [data-step='1']");
    browser.press("ArrowRight");
    browser.see("[data-picture=ring] [data-step='2']");
    browser.click("[data-act=unfold]");
    browser.see("[data-topic='0'][aria-pressed=false]");
    browser.click("[data-topic='0']");
    browser.see(last_step);
}

#[test]
fn of_many_files_the_broken_one_opens_and_its_text_stays_text() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    browser.open("index.html");
    browser.see("quorum-scope[data-ready]");
    assert!(
        !browser
            .requests()
            .iter()
            .any(|address| address.contains("/trace."))
    );
    browser.click("header [href='trace.html']");
    browser.see("[data-state=empty]");
    let files = json!([
        ["a", USURPER.replace(r#""from":7"#, r#""from":5"#)],
        ["b", USURPER.lines().next()],
        ["c<img src=x>", USURPER]
    ]);
    browser.execute(DROP, &[files]);
    browser.see("[data-line='3'] [data-rule=elected_by_majority]");
    assert_eq!(
        browser.text("[data-summary]"),
        "1 of 3 breaks a rule, 1 cannot be checked"
    );
    browser.see("[data-server='7'][data-role=leader]");
    browser.see("[data-server='8'][data-role=unknown]");
    browser.click("[data-act=unfold]");
    browser.wait_until("$('ol').textContent.includes('<img src=x>')");
    assert_eq!(browser.eval("$('img, [data-arrives=true]') === null"), true);
    browser.eval("$('[data-files]').focus()");
    browser.press("End");
    assert!(
        browser
            .text("[data-state=unreadable] [role=alert]")
            .starts_with("Line 2:")
    );
}
