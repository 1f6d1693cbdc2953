//! Pages under an imitation of a browser's translator. A panic fails a test, because the page logs it.

use quorumscope_tests::browser::Browser;
use serde_json::{Value, json};

use crate::page::Page;

const WAYS: [&str; 4] = ["wrap", "merge", "clone", "rewrite"];

pub(crate) fn translate(browser: &Browser, way: &str) {
    let translator = include_str!("translator.js").replace("export ", "");
    browser.execute(&format!("{translator} translate('{way}')"), &[]);
}

/// An expression for the letters of some elements, which is the same in any case and word order.
fn letters(selector: &str) -> String {
    format!(
        "$$('{selector}').map(part => [...part.textContent.toUpperCase()].sort().join('')).join('|')"
    )
}

/// Waits until these elements say what they say in English, and have none of its common words.
#[track_caller]
fn assert_translated(browser: &Browser, selector: &str, english: &Value) {
    assert_ne!(english, "");
    browser.wait_until(&format!("{} === {english}", letters(selector)));
    browser.wait_until(&format!(
        r"$$('{selector}').every(part => !/\b(the|is|and|of)\b/.test(part.textContent))"
    ));
}

#[test]
fn a_translated_laboratory_shows_the_same_sentences_and_keeps_its_names() {
    const TEXTS: &str = ".news p, .what, .room-data, .log-caption";
    const LINES: [&str; 5] = [
        "wait 600ms",
        "client A create /apple red",
        "request leader",
        "crash leader",
        "restart all",
    ];
    let page = Page::blank();
    for (protocol, ways) in ["raft", "zab"].into_iter().zip(WAYS.chunks(2)) {
        let open = |name: &str| {
            page.open(&format!(
                "laboratory.html?paused&protocol={protocol}&utm_source={name}"
            ));
            page.ready();
        };
        let act = |line| {
            page.run(line);
            page.advance(400);
            page.next_frame();
        };
        open("english");
        let english = LINES.map(|line| {
            act(line);
            page.eval(&letters(TEXTS))
        });
        for way in ways {
            open(way);
            translate(&page, way);
            for (line, english) in LINES.iter().zip(&english) {
                act(line);
                assert_translated(&page, TEXTS, english);
            }
            page.click(".news .name");
            page.see(".inspector, .near-acts");
            page.context_click("[data-server=S2]");
            page.reads(".menu", "CRASH");
            page.reads(".menu", "crash S2");
            let text = page.eval("$('.run').textContent").to_string();
            assert!(text.contains("/apple") && !text.contains("APPLE"), "{text}");
        }
    }
    let patched = "Object.values(Object.getOwnPropertyDescriptors(Node.prototype))
        .flatMap(({ value, set }) => [value, set]).filter(member => member?.call && !`${member}`.includes('[native code]'))";
    assert_eq!(page.eval(patched), json!([]));
}

#[test]
fn a_path_that_was_shown_before_the_translation_began_is_kept() {
    let (page, _) = Page::led();
    page.run("client A create /apple");
    page.advance(300);
    page.reads(".feed", "/apple");
    translate(&page, "merge");
    page.wait_until("!/APPLE| the /.test($('.feed').textContent)");
    page.reads(".feed", "/apple");
}

#[test]
fn a_translated_chapter_plays_its_link_and_judges_its_question() {
    let page = Page::blank();
    for way in ["wrap", "clone"] {
        page.open("elections.html");
        page.wait_until("$$('quorum-scope').every(figure => figure.matches('[data-ready]'))");
        translate(&page, way);
        // The middle of a link that spans two lines lies beside it.
        page.eval("$('a[data-quorum]').click()");
        page.wait_until("$$('quorum-scope').some(figure => figure.playing)");
        for button in ["li button", ".skip"] {
            // The link and the answer scroll the figure into view. As a reader would, the pointer waits for that.
            let button = format!("quorum-question >>> {button}");
            page.see(&button);
            page.wait_until("scrollY === (await afterFrames(10) && scrollY)");
            page.click(&button);
        }
        page.see("quorum-question >>> .right");
    }
}

#[test]
fn a_translated_trace_viewer_shows_the_same_sentences() {
    let page = Page::blank();
    let mut english = Vec::new();
    for way in [None, Some("merge")] {
        page.open("trace.html");
        page.see("[data-sample]");
        if let Some(way) = way {
            translate(&page, way);
        }
        page.click("[data-sample='0']");
        for step in 1..=3 {
            page.click(&format!("li [data-step='{step}']"));
            page.see(&format!("li [data-step='{step}'][aria-current]"));
            match way {
                None => english.push(page.eval(&letters("h1, p"))),
                Some(_) => assert_translated(&page, "h1, p", &english[step - 1]),
            }
        }
    }
}
