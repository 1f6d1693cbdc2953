//! The first page: its figures, its map, its routes and its search.

use quorumscope_tests::browser::{Browser, Site, workspace};
use serde_json::{Value, json};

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
    assert_eq!(
        browser.eval("$$('.leading h2').map(title => title.textContent)"),
        json!(["Consensus with Raft", "ZooKeeper", "Locks and recipes"])
    );
    let rows = "new Set($$('.further section').map(part => part.offsetTop)).size";
    assert_eq!(browser.eval(rows), 1);
    browser.resize(390, 844);
    assert_eq!(browser.eval("document.documentElement.scrollWidth"), 390);
}

#[test]
fn each_tab_of_the_first_screen_has_a_cluster_to_write_to_split_and_crash() {
    const SHOWN: &str = "$('[role=tabpanel]:not([hidden]) quorum-scope')";
    let site = Site::dist();
    let browser = Browser::start(&site);
    browser.open("index.html");
    browser.see("#first[data-ready]");
    assert_eq!(browser.eval("$$('quorum-scope').length"), 1);
    let click = |selector: &str, condition: &str| {
        browser.click(selector);
        browser.wait_until(&format!(
            "({SHOWN}.skip(), await {SHOWN}.advance(100), {SHOWN}.holds('{condition}'))"
        ));
    };
    let act = |line: &str, condition| {
        let link = format!("[role=tabpanel]:not([hidden]) [data-quorum^='{line}']");
        click(&link, condition);
    };
    let choose = |key, figure: &str| {
        browser.execute("$('[role=tab][aria-selected=true]').focus()", &[]);
        browser.press(key);
        browser.see(&format!("#{figure}[data-ready]"));
        let labelled = format!(
            "document.activeElement.id === {SHOWN}.parentElement.getAttribute('aria-labelledby')"
        );
        assert_eq!(browser.eval(&labelled), true);
        for (width, height) in [(390, 844), (1366, 650)] {
            browser.resize(width, height);
            browser.wait_until(&format!(
                "(scrollTo(0, 0), {SHOWN}.shadowRoot.querySelector('.run').getBoundingClientRect().bottom <= innerHeight)"
            ));
        }
    };

    for (key, figure, protocol) in [("Home", "first", "raft"), ("ArrowRight", "zab", "zab")] {
        choose(key, figure);
        assert_eq!(browser.eval(&format!("{SHOWN}.view().protocol")), protocol);
        click(
            &format!("#{figure} >>> [data-act=request]"),
            "leader committed 2",
        );
        act("split", "leader term 2");
        act("heal", "caught up");
        act("crash", "not all up");
        act("restart", "all up");
    }
    choose("ArrowRight", "znodes");
    act("client A set", "client B notified /worker changed");
    act("client B exists", "client B idle");
    act("isolate", "client B notified /worker deleted");
    act("heal", "client A expired");
    act("crash", "not all up");

    browser.click("#tab-raft");
    let script = browser.eval(&format!("{SHOWN}.script"));
    assert!(script.as_str().unwrap().contains("partition"), "{script}");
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

/// The names of the first three pages that a search finds. Its index must have been loaded.
pub(crate) fn first_results(browser: &Browser, query: &str) -> Vec<Value> {
    let search = "
        Object.assign($('.search input'), { value: arguments[0] }).dispatchEvent(new Event('input'));
        return $$('.results a').slice(0, 3).map(link => link.getAttribute('href').split('.')[0]);";
    serde_json::from_value(browser.execute(search, &[json!(query)])).unwrap()
}

#[test]
fn a_term_finds_the_chapter_that_teaches_it_among_the_first_three() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    browser.open("index.html");
    browser.fill(".search input", "zxid");
    browser.see(".results a");
    let mut missed = Vec::new();
    for line in include_str!("../../data/syllabus.txt").lines() {
        let (chapter, terms) = line.split_once(": ").unwrap();
        for term in terms.split(", ") {
            let found = first_results(&browser, term);
            if !found.contains(&json!(chapter)) {
                missed.push(format!("{term} finds {found:?}, and not {chapter}"));
            }
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}
