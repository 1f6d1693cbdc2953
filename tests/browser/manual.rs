//! The manual in the built site.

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
