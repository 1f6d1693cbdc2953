//! The manual in the built site, and its first example of embedding.

use quorumscope_tests::browser::{Browser, Site, workspace};

#[test]
fn the_search_of_the_manual_leads_to_a_live_figure_also_from_a_disk() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    let disk = format!("file://{}", workspace().join("dist/index.html").display());
    for first_page in ["index.html", &disk] {
        assert_eq!(browser.errors(), [""; 0]);
        browser.open(first_page);
        browser.click("header [href^=manual]");
        browser.fill(".manual .search input", "finger table");
        browser.click(".results a[href^='chord.html']");
        browser.wait_until("(scrollTo(0, 0), $('quorum-scope[data-ready]') !== null)");
        assert_eq!(browser.eval("$('quorum-scope').view().protocol"), "chord");
    }
    crate::releases::packages::allow_files_that_do_not_load(&browser);
}

#[test]
fn the_first_figure_of_the_manual_runs_from_a_disk_and_its_link_crashes_the_leader() {
    let (_, example) = include_str!("../../docs/reference/embedding.md")
        .split_once("```html\n")
        .unwrap();
    let (example, _) = example.split_once("```").unwrap();
    let folder = tempfile::tempdir().unwrap();
    let page = folder.path().join("page.html");
    let dist = format!("file://{}/", Site::built().display());
    std::fs::write(&page, example.replace("dist/", &dist)).unwrap();

    let site = Site::dist();
    let browser = Browser::start(&site);
    browser.open(&format!("file://{}", page.display()));
    let leader = browser.attribute("[data-server][data-role=leader]", "data-server");
    browser.click("a[data-quorum]");
    browser.see(&format!("[data-server={}][data-up=false]", leader.unwrap()));
    crate::releases::packages::allow_files_that_do_not_load(&browser);
}
