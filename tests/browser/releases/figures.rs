//! What Share has written for other pages: blocks of Markdown, figures and frames.

use quorumscope_tests::browser::{Browser, Site};
use quorumscope_tests::released::page::{OpenPage, assert_ending};
use quorumscope_tests::released::{read, read_json, samples};
use serde_json::json;

use super::HOST;
use super::links::assert_asks_and_judges;

const BLOCK: &str = "md";
const FIGURE: &str = "figure.html";
const FRAME: &str = "frame.html";

/// The address that shows a snippet, and the page to serve there. A frame shows a page that the site already has.
fn host_of(sample: &str, way: &str) -> (String, Option<String>) {
    let snippet = read(&format!("{sample}.{way}")).replace(HOST, "");
    let body = match way {
        FRAME => return (snippet.split('"').nth(1).unwrap().to_owned(), None),
        BLOCK => {
            let code = snippet
                .replace(
                    "```quorumscope\n",
                    r#"<pre><code class="language-quorumscope">"#,
                )
                .replace("```", "</code></pre>");
            format!(r#"<script type="module" src="/quorum-scope.js"></script>{code}"#)
        }
        _ => snippet,
    };
    let head = r#"<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,">"#;
    let address = format!("/{}.{way}.html", sample.replace('/', "-"));
    (address, Some(format!("{head}{body}")))
}

/// Pastes each sample in each way into a page of its own, and checks that page.
fn for_each_snippet(samples: &[impl AsRef<str>], ways: &[&str], check: impl Fn(&Browser, &str)) {
    let mut snippets = Vec::new();
    for sample in samples.iter().map(AsRef::as_ref) {
        snippets.extend(ways.iter().map(|way| (sample, host_of(sample, way))));
    }
    let pages = snippets
        .iter()
        .filter_map(|(_, (address, page))| Some((address.as_str(), page.as_deref()?)));
    let site = Site::dist_below("", &pages.collect::<Vec<_>>());
    let browser = Browser::start(&site);
    for (sample, (address, _)) in &snippets {
        browser.leave();
        browser.open(&address[1..]);
        browser.see("quorum-scope[data-ready] >>> svg");
        check(&browser, sample);
    }
}

#[test]
fn blocks_figures_and_frames_open_in_their_state() {
    let shared = samples(&["links", "figures"], ".frame.html");
    for_each_snippet(&shared, &[BLOCK, FIGURE, FRAME], |browser, sample| {
        let mut state = read_json(&format!("{sample}.state.json"));
        // Linearizability is checked at the `end` of a link's recording, which a figure does not have.
        state.as_object_mut().unwrap().remove("undecided");
        assert_ending(browser, sample, &state);
        if state["view"] == "clients" {
            browser.see("[data-target='Client B']");
        }
        // The controller's native tests walk through the steps.
        let slides = read(&format!("{sample}.md")).matches("\nslide ").count();
        assert!(browser.texts_of(".cues button").len() >= slides, "{sample}");
    });
}

#[test]
fn figures_and_frames_ask_the_questions_of_their_links() {
    let questions = samples(&["questions"], ".frame.html");
    for_each_snippet(&questions, &[FIGURE, FRAME], assert_asks_and_judges);
}

/// Asserts that a timeline is visible, with a lane for each of five servers and for the client A.
pub(super) fn assert_timeline(browser: &Browser, sample: &str) {
    browser.see("[data-lane=A]");
    let mut lanes = browser.attributes_of("[data-lane]", "data-lane");
    lanes.sort();
    assert_eq!(lanes, ["A", "S1", "S2", "S3", "S4", "S5"], "{sample}");
    assert_eq!(
        browser.eval("$('[data-lane=A]').checkVisibility()"),
        true,
        "{sample}"
    );
}

#[test]
fn figures_that_show_the_time_or_the_spans_have_a_timeline() {
    for_each_snippet(
        &["e0a49b40/figures/03-timeline"],
        &[BLOCK, FIGURE, FRAME],
        assert_timeline,
    );
    for_each_snippet(
        &["e0a49b40/figures/04-show-spans"],
        &[BLOCK],
        assert_timeline,
    );
}

#[test]
fn a_shared_figure_loads_and_replaces_its_fallback() {
    for_each_snippet(
        &["b96f713a/links/01-named-partitions"],
        &[FIGURE],
        |browser, link| {
            // The figure has no digest, so it gets no notice, although its cut-off leader now sends A away.
            let shown = "[$('quorum-scope').time, $('quorum-scope').view().znodes.map(znode => znode.path)]";
            let state = read_json(&format!("{link}.state.json"));
            assert_eq!(browser.eval(shown), json!([2700, state["znodes"]]));
            let shows_fallback = "$('[slot=fallback]')?.checkVisibility() === true";
            assert_eq!(browser.eval(shows_fallback), false);
        },
    );
}
