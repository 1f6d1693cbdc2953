//! A reader returns to a site that has been upgraded, with the earlier release in the browser's cache.

use std::fs;

use http::header::CACHE_CONTROL;
use http::{HeaderValue, Response};
use quorumscope_tests::browser::{Browser, Site, workspace};

const RELEASE: &str = env!("CARGO_PKG_VERSION");
const EARLIER: &str = "0.0.9";
const RUNS: &str = "$('quorum-scope[ready]') !== null";

/// A host that lets browsers keep every file for a year. The files that `is_earlier` names are of the earlier release.
fn host(site: &Site, is_earlier: fn(&str) -> bool) {
    site.rewrite(move |path, answer: &mut Response<Vec<u8>>| {
        answer
            .headers_mut()
            .insert(CACHE_CONTROL, HeaderValue::from_static("max-age=31536000"));
        if let (true, Ok(text)) = (is_earlier(path), str::from_utf8(answer.body())) {
            *answer.body_mut() = text.replace(RELEASE, EARLIER).into_bytes();
        }
    });
}

/// Whether the page runs, and has all its versioned files from this release.
fn runs_on(release: &str) -> String {
    format!(
        "{RUNS} && [...new Set(performance.getEntriesByType('resource').flatMap(file => new URL(file.name).searchParams.getAll('release')))].join() === '{release}'"
    )
}

#[test]
fn a_returning_reader_gets_the_new_release() {
    let own = "<!doctype html><link rel=icon href=data:,><script type=module src=quorum-scope.js></script><quorum-scope></quorum-scope>";
    for page in ["elections.html", "laboratory.html", "own.html"] {
        let site = Site::dist_below("", &[("/own.html", own)]);
        host(&site, |_| true);
        let browser = Browser::start(&site);
        browser.open(page);
        browser.wait_until(&runs_on(EARLIER));
        browser.leave();
        host(&site, |_| false);
        browser.open(page);
        browser.wait_until(&runs_on(RELEASE));
    }
}

#[test]
fn a_module_of_another_release_is_refused() {
    let site = Site::dist();
    host(&site, |path| path.starts_with("/quorumscope-"));
    let browser = Browser::start(&site);
    browser.open("laboratory.html");
    assert!(
        browser
            .text(".failed")
            .contains("has been updated on this site. Reload the page.")
    );
    assert!(browser.errors().concat().contains("its module is not"));
}

#[test]
fn the_site_and_its_packages_have_the_licences_and_the_notices() {
    let archive = fs::read(workspace().join("target/package/quorum-scope.zip")).unwrap();
    let archive = String::from_utf8_lossy(&archive);
    for name in ["LICENSE-APACHE", "LICENSE-MIT", "THIRD-PARTY-NOTICES.txt"] {
        assert!(archive.contains(&format!("quorum-scope/{name}")), "{name}");
        for folder in [Site::built(), workspace().join("target/package/npm")] {
            assert_eq!(
                fs::read(folder.join(name)).unwrap(),
                fs::read(workspace().join(name)).unwrap()
            );
        }
    }
}
