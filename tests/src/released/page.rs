//! What the page must show of a sample. The controller's native tests and the browser tests make the same assertions.

use std::ops::Range;

use serde_json::{Value, json};

use super::state::assert_pending;
use super::{CORRECTED, SENT_AWAY, assert_view, read_json};

/// A page that has opened a sample, in a browser or without one.
pub trait OpenPage {
    /// The cluster, as the element's `view()` gives it to scripts.
    fn cluster(&self) -> Value;
    /// Whether the run stands beside its twin under the other protocol.
    fn is_compared(&self) -> bool;
    /// The text of each element of a selector.
    fn texts_of(&self, selector: &str) -> Vec<String>;
    /// An attribute of each element of a selector. It is empty for an element that lacks it.
    fn attributes_of(&self, selector: &str, name: &str) -> Vec<String>;
    /// Asserts that the first element of a selector exists and contains these words. A browser waits for them.
    fn assert_reads(&self, selector: &str, words: &str);

    /// Asserts that a selector has an element. A browser waits for it.
    fn assert_has(&self, selector: &str) {
        self.assert_reads(selector, "");
    }
}

#[cfg(feature = "browser")]
impl OpenPage for crate::browser::Browser {
    fn cluster(&self) -> Value {
        self.eval("$('quorum-scope').view()")
    }

    fn is_compared(&self) -> bool {
        self.eval("$('quorum-scope').compared") == true
    }

    fn texts_of(&self, selector: &str) -> Vec<String> {
        let texts = format!("$$({selector:?}).map(element => element.textContent)");
        serde_json::from_value(self.eval(&texts)).expect("the browser returns texts")
    }

    fn attributes_of(&self, selector: &str, name: &str) -> Vec<String> {
        let values =
            format!("$$({selector:?}).map(element => element.getAttribute({name:?}) ?? '')");
        serde_json::from_value(self.eval(&values)).expect("the browser returns texts")
    }

    fn assert_reads(&self, selector: &str, words: &str) {
        self.wait_until(&format!("$({selector:?})?.textContent.includes({words:?})"));
    }
}

/// Asserts that the page shows no notice.
pub fn assert_no_notice(page: &impl OpenPage, sample: &str) {
    assert_eq!(page.texts_of(".notice"), [""; 0], "{sample}");
}

/// Asserts that a recording has ended in its state, or that a notice says that a correction has changed it.
pub fn assert_ending(page: &impl OpenPage, sample: &str, state: &Value) {
    if CORRECTED.contains(&sample) {
        page.assert_reads(".notice", "ends it in another state");
        assert_eq!(page.cluster()["time"], 810.177, "{sample}");
        assert_pending(sample, &page.cluster(), state);
    } else if SENT_AWAY.contains(&sample) {
        page.assert_reads(".notice", "ends it in another state");
    } else if sample.starts_with("ac2cf1b/") {
        assert_view(sample, &page.cluster(), state);
        page.assert_reads(".notice", "cannot check that the result");
    } else {
        assert_view(sample, &page.cluster(), state);
        assert_no_notice(page, sample);
    }
}

/// Asserts that the laboratory shows a link as it was shared.
pub fn assert_link(page: &impl OpenPage, link: &str) {
    let state = read_json(&format!("{link}.state.json"));
    assert_ending(page, link, &state);
    assert_laboratory(page, link, &state);
}

/// Asserts that the laboratory shows a run as it was saved, with its branches and its Undo and Redo.
pub fn assert_run(page: &impl OpenPage, run: &str) {
    let state = read_json(&format!("{run}.state.json"));
    assert_view(run, &page.cluster(), &state["shown"]);
    assert_laboratory(page, run, &state);
    assert_no_notice(page, run);
    assert_eq!(
        json!(page.texts_of("[data-branch]")),
        state["branches"],
        "{run}"
    );
    let pressed = page.attributes_of("[data-branch]", "aria-pressed");
    let current = pressed.iter().position(|pressed| pressed == "true");
    assert_eq!(
        current.map_or(json!(-1), Value::from),
        state["current"],
        "{run}"
    );
    for (button, field) in [(".undo-last", "can_undo"), (".redo", "can_redo")] {
        let is_enabled = page.attributes_of(button, "aria-disabled")[0] == "false";
        assert_eq!(is_enabled, state[field], "{run}: {field}");
    }
    if let Some(chosen) = state.get("chosen") {
        // The samples have either no answer or a wrong one.
        page.assert_has(".quiz");
        assert_eq!(json!(choices_with(page, "wrong").first()), *chosen, "{run}");
    }
    match state.get("guide") {
        Some(Value::String(example)) => page.assert_reads(".example", example),
        Some(_) => assert_eq!(page.texts_of(".example"), [""; 0], "{run}"),
        None => {}
    }
    if let Some(pane) = state["pane"].as_str() {
        // A sample holds the label that its tab had in that release.
        let pane = pane.replace("Messages", "Timeline");
        assert_eq!(
            page.texts_of(".lower [aria-selected=true]")[0],
            pane,
            "{run}"
        );
    }
}

/// Asserts the parts of a `*.state.json` that describe the page around the cluster.
fn assert_laboratory(page: &impl OpenPage, sample: &str, state: &Value) {
    assert_eq!(page.is_compared(), state["compared"] == true, "{sample}");
    if let Some(variant) = state.get("variant") {
        let shown = page.attributes_of("[data-variant]", "data-variant");
        assert_eq!(json!(shown.first()), *variant, "{sample}");
    }
    if let Some(rules) = state.get("rules_off") {
        let shown = page.attributes_of("[data-rule-off]", "data-rule-off");
        assert_eq!(json!(shown), *rules, "{sample}");
    }
    if let Some(name) = state["view"].as_str() {
        page.assert_has(&format!("[data-view={name}][aria-pressed=true]"));
    }
    for (client, stored) in state["transcripts"].as_object().into_iter().flatten() {
        let rows = format!("[data-card={client}] [data-printed]");
        page.assert_has(&rows);
        let printed = json!(page.texts_of(&rows));
        let [printed, stored] = [&printed, stored].map(|lines| gists(lines, client));
        assert_eq!(printed, stored, "{sample}: {client}");
    }
}

/// What each line of a terminal is. Answers and events may be reworded, but a command has the reader's own words.
fn gists<'a>(lines: &'a Value, client: &str) -> Vec<&'a str> {
    let gist = |line: &'a str| {
        if line.starts_with(&format!("{client}> ")) {
            line
        } else if line.starts_with("WATCHER::") || line.starts_with('(') {
            "an event"
        } else {
            "an answer"
        }
    };
    let lines = lines.as_array().into_iter().flatten();
    lines.filter_map(Value::as_str).map(gist).collect()
}

/// The positions of the choices that have this class.
fn choices_with(page: &impl OpenPage, class: &str) -> Vec<usize> {
    let classes = page.attributes_of(".choices button", "class");
    let has_class = |place: &usize| classes[*place].split(' ').any(|name| name == class);
    (0..classes.len()).filter(has_class).collect()
}

/// Asserts that a question is open at its instant, with its words and its choices.
pub fn assert_asks(page: &impl OpenPage, question: &str) {
    let state = read_json(&format!("{question}.state.json"));
    page.assert_has(".unanswered");
    assert_view(question, &page.cluster(), &state["shown"]);
    assert_laboratory(page, question, &state);
    assert_no_notice(page, question);
    assert_eq!(page.texts_of(".quiz .card")[0], state["question"]);
    assert_eq!(json!(page.texts_of(".choices button")), state["choices"]);
}

/// Asserts the verdict on a question's first choice.
pub fn assert_verdict(page: &impl OpenPage, question: &str) {
    let state = read_json(&format!("{question}.state.json"));
    page.assert_has(".choices .right");
    assert_eq!(
        json!(choices_with(page, "right")),
        state["right"],
        "{question}"
    );
    let result = if state["right"][0] == 0 {
        "You were right."
    } else {
        "That is not right."
    };
    let reason = state["reason"].as_str().unwrap_or_default();
    assert_eq!(
        page.texts_of(".quiz .verdict")[0],
        format!("{result} {reason}")
    );
}

/// Asserts that the author's run has played to its end after the first choice.
pub fn assert_answered(page: &impl OpenPage, question: &str) {
    assert_verdict(page, question);
    let state = read_json(&format!("{question}.state.json"));
    assert_ending(page, question, &state["end"]);
}

/// The positions of the steps in a lecture's `*.steps.json`.
pub fn steps_of(lecture: &str) -> Range<usize> {
    let stored = read_json(&format!("{lecture}.steps.json"));
    let count = stored["steps"].as_array().map_or(0, Vec::len);
    assert!(count > 0, "{lecture} has no steps");
    0..count
}

/// Asserts that Present shows this step of a lecture. The page's own words may change, and an author's may not.
pub fn assert_step(page: &impl OpenPage, lecture: &str, place: usize) {
    let stored = read_json(&format!("{lecture}.steps.json"));
    let (step, name) = (&stored["steps"][place], format!("{lecture}, step {place}"));
    let counter = format!("{} of {}", place + 1, steps_of(lecture).len());
    page.assert_reads(".place", &counter);
    assert_eq!(page.texts_of(".place"), [counter], "{name}");
    assert_no_notice(page, &name);
    if let Some(pane) = stored.get("pane").filter(|_| place == 0) {
        page.assert_has(&format!(".presenting[data-pane={pane}]"));
    }
    if step["is_added"] == true {
        page.assert_has(&format!(".presenting[data-pane={}]", step["pane"]));
    }
    let (view, headline) = (page.cluster(), &page.texts_of(".headline")[0]);
    if let Some(is_authors) = step["is_authors"].as_bool() {
        assert_eq!(
            page.texts_of(".present-bar h1")[0],
            stored["title"],
            "{name}"
        );
        if is_authors {
            assert_eq!(*headline, step["headline"], "{name}");
            assert_view(&name, &view, &step["shown"]);
        }
    } else {
        // In release 0.1.7, only a question had an author's words.
        assert_view(&name, &view, &step["shown"]);
        let answers = page.texts_of(".answers li");
        assert_eq!(json!(answers), step["answers"], "{name}");
        if !answers.is_empty() {
            assert_eq!(*headline, step["headline"], "{name}");
        }
    }
    // A release that lists its skipped steps also promises the times of the page's own steps.
    if let Some(skipped) = stored["skipped"].as_array() {
        let time = view["time"].as_f64();
        assert_eq!(time, step["shown"]["time"].as_f64(), "{name}");
        assert!(skipped.iter().all(|end| end.as_f64() != time), "{name}");
    }
}
