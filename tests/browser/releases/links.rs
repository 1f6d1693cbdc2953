//! Addresses of runs, questions and lectures.

use std::collections::BTreeMap;

use quorumscope_tests::browser::Browser;
use quorumscope_tests::released::page::{
    assert_answered, assert_asks, assert_link, assert_no_notice, assert_step, steps_of,
};
use quorumscope_tests::released::{OLD_DISASTER, read, samples};
use serde_json::json;

use super::HOST;
use crate::page::Page;
use crate::sample;

/// All links of a subfolder, or at the small size the newest link of each form. The form is what the element's
/// JavaScript acts on: the query, an instant, and whether the system needs the full module.
fn links(subfolder: &str) -> Vec<String> {
    let all = samples(&[subfolder], ".url");
    let mut newest = BTreeMap::new();
    for link in &all {
        let [url, script] = ["url", "scope"].map(|kind| read(&format!("{link}.{kind}")));
        let (address, run) = url.split_once('#').unwrap();
        let is_zookeeper = script.contains("protocol raft") || script.contains("protocol zab");
        let form = (address.to_owned(), run.contains("&at="), is_zookeeper);
        newest.insert(form, link.clone());
    }
    sample::size(newest.into_values().collect(), all)
}

fn follow(page: &Page, link: &str) {
    // Another server of the page, such as `trunk serve`, can be tried with this variable.
    let host = std::env::var("QUORUMSCOPE_PAGE").unwrap_or_else(|_| page.address().to_owned());
    page.leave();
    page.open(&read(&format!("{link}.url")).trim().replace(HOST, &host));
    // Not every system opens on the ring.
    page.see("quorum-scope[data-ready] >>> svg");
}

#[test]
fn links_open_in_their_state() {
    let page = Page::blank();
    for link in links("links") {
        follow(&page, &link);
        assert_link(&*page, &link);
    }
}

/// Asserts that a question is open, gives the first answer, and asserts that the author's run plays to its end.
pub(super) fn assert_asks_and_judges(reader: &Browser, question: &str) {
    assert_asks(reader, question);
    reader.click(".choices button");
    reader.see(".choices button:disabled");
    reader.eval("void ($('quorum-scope').speed = 'max')");
    reader.see(".choices .right");
    reader.wait_until("!$('quorum-scope').playing");
    assert_answered(reader, question);
}

#[test]
fn links_ask_their_questions_and_judge_the_answers() {
    let page = Page::blank();
    for question in links("questions") {
        follow(&page, &question);
        assert_asks_and_judges(&page, &question);
    }
}

#[test]
fn lecture_links_open_in_present_with_their_steps_and_their_words() {
    let page = Page::blank();
    // Each step then shows its outcome at once.
    page.prefer(&[("prefers-reduced-motion", "reduce")]);
    for lecture in links("lectures") {
        if lecture == OLD_DISASTER {
            continue;
        }
        follow(&page, &lecture);
        for place in steps_of(&lecture) {
            assert_step(&*page, &lecture, place);
            page.press("PageDown");
        }
    }
}

#[test]
fn addresses_open_their_runs() {
    let page = Page::blank();
    for line in read("69e80d55/addresses.txt").lines() {
        let (address, words) = line.split_once('\t').unwrap();
        page.open(address);
        page.ready();
        if address.contains("present") {
            page.see(".presenting");
        }
        page.wait_until(&format!(
            "$('quorum-scope').script.includes({})",
            json!(words)
        ));
        assert_no_notice(&*page, address);
    }
}
