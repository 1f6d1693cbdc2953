//! That the page is there at all, wherever it is put.

use quorumscope_tests::browser::{Browser, Site};

#[test]
fn the_page_draws_its_servers() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    browser.open("laboratory.html");
    browser.see("quorum-scope >>> [data-server]");
}

#[test]
fn the_page_works_in_a_folder_of_another_site() {
    let site = Site::dist_below("/course/raft", &[]);
    let browser = Browser::start(&site);
    browser.open("course/raft/");
    browser.see("quorum-scope >>> [data-server]");
}

#[test]
fn no_request_leaves_the_host() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    browser.open("laboratory.html");
    browser.see("quorum-scope >>> [data-server]");
    let requests = browser.requests();
    // A quick build has only the full module, and does not compress it.
    let module = [
        "quorumscope-laboratory_bg.wasm.gz",
        "quorumscope-web_bg.wasm",
    ]
    .into_iter()
    .find(|name| Site::built().join(name).exists());
    let names = requests.iter().filter_map(|url| url.rsplit('/').next());
    let modules: Vec<_> = names.filter(|name| name.contains(".wasm")).collect();
    assert_eq!(modules, [module.unwrap()]);
    let elsewhere: Vec<_> = requests
        .iter()
        .filter(|url| !url.starts_with(site.address()))
        .collect();
    assert!(elsewhere.is_empty(), "{elsewhere:#?}");
}
