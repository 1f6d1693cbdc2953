//! Stored answers and stored progress are never overwritten silently.

use quorumscope_tests::browser::{Browser, Site};
use serde_json::{Value, json};

use super::{assert_answered, assert_score, open, sample, store};

const ANOTHER: &str = ".foot > button:last-child";

#[test]
fn answers_that_cannot_be_opened_stay_until_the_student_deletes_them() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    let mut dump: Value =
        serde_json::from_str(&sample("data/files/08-stored-other-edition.json")).unwrap();
    dump["quorumscope-examination-2"] = json!("{\"edition\":\"3d3f");
    dump["quorumscope-examination-3"] = json!(r#"{"edition":"3d3f709c","number":4711}"#);
    store(&browser, &dump.to_string());
    open(&browser, "examination.html#4711");
    browser.eval("$('quorum-question').choose(0)");
    assert_answered(&browser, 1);
    for (key, value) in dump.as_object().unwrap() {
        assert_eq!(&browser.eval(&format!("localStorage['{key}']")), value);
    }
    let listed = browser.text(".attempts");
    assert!(listed.contains("7 answers to examination 4711 from another edition"));
    assert_eq!(listed.matches("damaged answers").count(), 2);
    for (agrees, left) in [(false, 4), (true, 3)] {
        browser.execute("window.confirm = () => arguments[0]", &[json!(agrees)]);
        browser.click(".attempts button");
        assert_eq!(browser.eval("localStorage.length"), left);
    }
}

#[test]
fn another_number_and_another_attempt_keep_the_earlier_answers() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    store(
        &browser,
        &sample("released/ac2cf1b/browser/localStorage-finished.json"),
    );
    open(&browser, "examination.html#1");
    assert_answered(&browser, 0);
    open(&browser, "examination.html#4711");
    assert_score(&browser, 10);
    browser.click(ANOTHER);
    assert_answered(&browser, 0);
    assert_eq!(browser.eval("scrollY"), 0);
    assert!(browser.text(".attempts").contains("(finished)"));
    open(&browser, "examination.html#4711");
    assert_answered(&browser, 0);
    browser.click(".attempts a");
    assert_score(&browser, 10);
}

#[test]
fn two_tabs_share_their_answers_and_the_first_answer_counts() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    open(&browser, "examination.html#4711");
    // A frame shares the storage as a tab does, and lets the test answer in both before either hears of the other.
    browser.eval("void document.body.append(Object.assign(document.createElement('iframe'), { src: 'examination.html?tab#4711' }))");
    browser.wait_until(
        "frames[0].document.querySelectorAll('quorum-scope[data-ready]').length === 10",
    );
    browser.execute(
        "const [here, there] = [window, frames[0]].map(tab => tab.document.querySelectorAll('quorum-question'));
         there[0].choose(1); here[0].choose(2); here[2].choose(0); there[3].choose(1);",
        &[],
    );
    assert_answered(&browser, 3);
    let stored =
        browser.eval("JSON.parse(localStorage['quorumscope-examination']).answers.slice(0, 4)");
    assert_eq!(stored, json!([1, null, 0, 1]));
    browser.wait_until(
        "$('quorum-question').shadowRoot.querySelector('.chosen').textContent === 'S3'",
    );
}

#[test]
fn blocked_storage_and_an_early_click_on_the_result_break_nothing() {
    let blocked = "<head><script>
        Object.defineProperty(window, 'localStorage', { get() { throw new Error('blocked'); } });
        addEventListener('DOMContentLoaded', () => location.hash === '#4711' && ['.foot button', '.unanswered button:last-child'].forEach(one => document.querySelector(one).click()));
    </script>";
    let page = std::fs::read_to_string(Site::built().join("examination.html")).unwrap();
    let site = Site::dist_below(
        "",
        &[("/examination.html", &page.replace("<head>", blocked))],
    );
    let browser = Browser::start(&site);
    open(&browser, "examination.html#4711");
    assert_score(&browser, 0);
    assert!(!browser.text(".foot").contains("runs differently"));
    assert!(
        browser
            .text(".notices")
            .contains("cannot store your answers")
    );
    browser.click(ANOTHER);
    assert_answered(&browser, 0);
}

#[test]
fn a_long_number_is_used_and_any_other_address_is_named() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    open(&browser, sample("data/files/23-long-number.url").trim());
    assert!(
        browser
            .text("main > .part")
            .ends_with("examination 2026120101")
    );
    open(&browser, "examination.html#winter");
    assert!(browser.text(".notices").contains("ended in #winter"));
}

#[test]
fn damaged_progress_is_copied_and_its_readable_part_still_counts() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    let damaged = r#"{"elections":null,"writes":{"answered":1,"asked":2}}"#;
    store(
        &browser,
        &json!({ "quorumscope-course": damaged }).to_string(),
    );
    browser.open("elections.html");
    browser.wait_until("$('quorum-question')?.figure.dataset.ready !== undefined");
    browser.eval("$('quorum-question').choose(0)");
    assert!(browser.text("main").contains("progress was damaged"));
    assert_eq!(
        browser.eval(&format!(
            "Object.values(localStorage).includes('{damaged}')"
        )),
        true
    );
    browser.open("index.html");
    assert!(browser.text("li[data-chapter=writes]").contains("1 of 2"));
    assert!(
        browser
            .text("li[data-chapter=elections]")
            .contains("1 of 3")
    );
}
