//! Links and stored answers of earlier releases and editions keep their scores.

use quorumscope_cli::examination::{Answer, HandIn};
use quorumscope_core::script::link::encode;
use quorumscope_tests::browser::{Browser, Site};
use serde_json::json;

use super::{assert_answered, assert_score, open, sample, store};

fn released(path: &str) -> String {
    sample(&format!("released/ac2cf1b/{path}"))
}

fn local(link: &str) -> &str {
    link.trim().rsplit('/').next().unwrap()
}

/// The released hand-in with ten right answers.
fn perfect() -> HandIn {
    HandIn::find(&released("examination/class.txt"))
        .unwrap()
        .unwrap()
        .0
}

fn address(hand_in: &HandIn) -> String {
    format!(
        "examination.html#hand-in={}",
        encode(&json!(hand_in).to_string())
    )
}

#[test]
fn released_links_show_the_scores_that_they_showed() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    let [class, said] = ["class.txt", "page-said.txt"].map(|file| {
        let of = |release| sample(&format!("released/{release}/examination/{file}"));
        ["ac2cf1b", "7384e89"]
            .map(|release| of(release).trim().to_owned())
            .join("\n")
    });
    assert_eq!(said.lines().count(), 5);
    for (link, said) in class.lines().zip(said.lines()) {
        let (name, score) = said.split_once(": ").unwrap();
        open(&browser, local(link));
        browser.see(".foot h2");
        assert_eq!(browser.text(".foot h2"), score);
        assert!(browser.text(".foot").contains(name));
    }
    open(&browser, local(&sample("data/files/07-behaviour-8.txt")));
    assert_score(&browser, 10);
}

#[test]
fn released_storage_keeps_its_answers_and_its_progress() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    store(&browser, &released("browser/localStorage-unfinished.json"));
    open(&browser, "examination.html#4711");
    assert_answered(&browser, 7);
    store(&browser, &released("browser/localStorage-finished.json"));
    open(&browser, "examination.html");
    assert_score(&browser, 10);
    browser.open("index.html");
    assert!(
        browser
            .text("li[data-chapter=elections]")
            .contains("1 of 3 questions answered")
    );
}

#[test]
fn the_storage_of_0_1_1_keeps_its_answers_and_its_progress() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    let stored = |state| {
        sample(&format!(
            "released/7384e89/browser/localStorage-{state}.json"
        ))
    };
    store(&browser, &stored("unfinished"));
    open(&browser, "examination.html#2027");
    assert_answered(&browser, 6);
    store(&browser, &stored("finished"));
    open(&browser, "examination.html");
    assert_score(&browser, 5);
    browser.open("index.html");
    let progress = browser.text("li[data-chapter=watches]");
    assert!(progress.contains("1 of 4 questions answered"), "{progress}");
}

/// `cli/tests/tool/grade.rs` gives the same recordings to the tool.
#[test]
fn recordings_count_as_they_do_in_the_tool() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    let cases: Vec<(String, usize, String, String)> =
        serde_json::from_str(&sample("data/files/task-recordings.json")).unwrap();
    // Recordings of different tasks share a link.
    for cases in cases.chunk_by(|a, b| a.1 < b.1) {
        let mut hand_in = perfect();
        for (_, question, _, recording) in cases {
            hand_in.answers[question - 1] = Some(Answer::Acts(recording.clone()));
        }
        open(&browser, &address(&hand_in));
        browser.see(".foot h2");
        let page = browser.text("main");
        for (name, question, mark, _) in cases {
            let says = |text| page.contains(&format!("Question {question}{text}"));
            assert_eq!(
                says(": right"),
                mark == "right" || mark == "credited",
                "{name}"
            );
            assert_eq!(says(" could not be replayed"), mark == "credited", "{name}");
        }
    }
}

#[test]
fn a_second_edition_leaves_links_and_answers_of_the_first_alone() {
    // The key of this edition contradicts its cluster, as it would after a change of the simulator.
    let question = "<h2><a href=index.html>Chapter</a></h2><pre><code class=language-quorumscope>\
        ask \"New?\"\nchoice \"Up\" if S1 up\nchoice \"Down\" if S1 crashed\n\nservers 3\nseed 1\n</code></pre>";
    let (key, questions) = (vec!["1".repeat(32); 10].join(","), question.repeat(10));
    let template =
        format!("<template data-edition=second data-key={key}>{questions}</template></main>");
    let page = std::fs::read_to_string(Site::built().join("examination.html")).unwrap();
    let page = page
        .replace("<main data-edition", "<main data-edition=second data-first")
        .replace("</main>", &template);
    let site = Site::dist_below("", &[("/examination.html", &page)]);
    let browser = Browser::start(&site);
    open(&browser, &address(&perfect()));
    assert_score(&browser, 10);
    store(&browser, &released("browser/localStorage-unfinished.json"));
    open(&browser, "examination.html#4711");
    assert_answered(&browser, 7);
    assert_ne!(browser.eval("$('quorum-question').question.text"), "New?");
    open(&browser, "examination.html#1");
    assert_eq!(browser.eval("$('quorum-question').question.text"), "New?");
    browser.eval("$$('quorum-question').forEach((one, index) => one.choose(index < 8 ? 1 : 0))");
    browser.click(".foot button");
    assert_score(&browser, 8);
}
