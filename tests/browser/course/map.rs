//! The first page: its map, its routes and its search.

use quorumscope_tests::browser::{Browser, Site, workspace};
use serde_json::json;

use super::chapters::chapters;

#[test]
fn the_map_has_every_chapter_and_fits_on_two_screens() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    browser.resize(1440, 900);
    browser.open("index.html");
    browser.wait_until("$('quorum-scope').dataset.ready !== undefined");
    let height = browser.eval("document.documentElement.scrollHeight");
    assert!(height.as_u64().unwrap() <= 1800, "{height}");
    let names = browser.eval("$$('.parts li').map(item => item.dataset.chapter).sort()");
    assert_eq!(names, json!(chapters()));
    browser.resize(390, 844);
    assert_eq!(browser.eval("document.documentElement.scrollWidth"), 390);
}

#[test]
fn next_follows_a_route_that_two_clicks_begin() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    browser.open("index.html");
    browser.click("a[href='#route-chubby']");
    let list = browser.text("#route-chubby");
    assert!(list.contains("Chubby in use"), "{list}");
    let route = browser.eval("$$('#route-chubby li').map(item => item.dataset.chapter)");
    browser.click("#route-chubby .first");
    for chapter in route.as_array().unwrap() {
        browser.wait_until(&format!(
            "document.body.dataset.chapter === {chapter} && $('.turn:not([hidden])')?.dataset.route === 'chubby'"
        ));
        browser.execute("$('.turn:not([hidden]) a:last-child').click()", &[]);
    }
    browser.see(".parts");

    // Without a route, or with one that lacks this chapter, "Next" follows the whole course.
    for address in ["majorities.html", "majorities.html?route=services"] {
        browser.open(address);
        let next = "$$('.turn:not([hidden]) a:last-child').map(link => link.getAttribute('href'))";
        assert_eq!(browser.eval(next), json!(["crashes.html"]));
    }
}

#[test]
fn the_search_finds_sections_and_words_from_a_disk() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    let page = workspace().join("dist/index.html");
    browser.open(&format!("file://{}", page.display()));
    for (query, found) in [
        ("Chubby advisory", "chubby-in-use.html#locks-are-advisory"),
        ("CNAME", "cdn-edge.html#from-the-name-to-the-edge"),
        ("keep alive", "caches.html"),
        ("byzantine", "liars.html"),
    ] {
        browser.fill(".search input", query);
        browser.wait_until(&format!("$('.results a')?.href.includes('{found}')"));
    }
    browser.fill(".search input", "zxid");
    browser.wait_until("$('.results li b')?.textContent === 'zxid'");
    browser.fill(".search input", "<img src=x> (qqq");
    browser.wait_until("$('.results').textContent.includes('matches “<img src=x> (qqq”')");
    crate::releases::packages::allow_files_that_do_not_load(&browser);
}

#[test]
fn a_term_finds_the_chapter_that_teaches_it_among_the_first_three() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    browser.open("index.html");
    browser.fill(".search input", "zxid");
    browser.see(".results a");
    let search = "
        Object.assign($('.search input'), { value: arguments[0] }).dispatchEvent(new Event('input'));
        return $$('.results a').slice(0, 3).map(link => link.getAttribute('href').split('.')[0]);";
    let mut missed = Vec::new();
    for line in include_str!("../../data/syllabus.txt").lines() {
        let (chapter, terms) = line.split_once(": ").unwrap();
        for term in terms.split(", ") {
            let found = browser.execute(search, &[json!(term)]);
            if !found.as_array().unwrap().contains(&json!(chapter)) {
                missed.push(format!("{term} finds {found}, and not {chapter}"));
            }
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}
