//! A chapter remembers which of its exercises are done, and the first page counts them.

use quorumscope_tests::browser::{Browser, Site};
use serde_json::json;

use super::chapters::{ANSWER, open};
use crate::workshop::Workshop;

const WORKSHOPS: &str = "your-own-election";

/// The mark of a chapter on the first page.
fn mark(browser: &Browser, chapter: &str) -> Option<String> {
    browser.open("index.html");
    browser.attribute(&format!("li[data-chapter={chapter}]"), "data-progress")
}

fn store(browser: &Browser, progress: &serde_json::Value) {
    browser.open("index.html");
    let store = "localStorage['quorumscope-course'] = JSON.stringify(arguments[0])";
    browser.execute(store, std::slice::from_ref(progress));
}

#[test]
fn a_question_counts_once_and_shows_its_answer_after_a_reload() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    for _ in 0..3 {
        open(&browser, "elections");
        browser.execute(ANSWER, &[json!(1)]);
        assert_eq!(browser.eval("$$('.recalled').length"), 0);
    }
    let seen = browser.eval("['.chosen', '.right'].map(one => $$('quorum-question')[1].shadowRoot.querySelector(`${one} button`).textContent)");
    assert_eq!(mark(&browser, "elections").unwrap(), "1/3");

    open(&browser, "elections");
    let recalled = "$$('quorum-question').map(one => one.querySelector('.recalled')?.checkVisibility() ?? false)";
    assert_eq!(browser.eval(recalled), json!([false, true, false]));
    let (note, [chosen, right]) = (
        browser.text(".recalled"),
        [0, 1].map(|at| seen[at].as_str().unwrap()),
    );
    assert!(
        note.contains(&format!("You answered “{chosen}”")) && note.contains(right),
        "{note}"
    );
    assert_eq!(note.starts_with('✓'), chosen == right, "{note}");

    browser.click("body > header button");
    assert_eq!(
        browser.eval("getComputedStyle($('.recalled')).display"),
        "none"
    );
}

#[test]
fn a_chapter_is_not_done_without_its_task_and_its_workshops() {
    const SOLVE: &str = "
        const task = $$('quorum-question')[1];
        task.scrollIntoView();
        for (const line of task.question.runs) task.figure.run(line);
        while (!task.isAnswered) {
            await task.figure.advance(50);
            await new Promise(requestAnimationFrame);
        }";
    let site = Site::dist();
    let browser = Browser::start(&site);
    open(&browser, WORKSHOPS);
    browser.execute(ANSWER, &[json!(0)]);
    browser.execute(SOLVE, &[]);
    assert!(!Workshop::of(&browser, "lock").try_to_break().has_passed);
    assert_eq!(mark(&browser, WORKSHOPS).unwrap(), "2/6");

    for (exercise, expected) in [
        ("lock", "3/6"),
        ("election", "4/6"),
        ("counter", "5/6"),
        ("configuration", "✓"),
    ] {
        open(&browser, WORKSHOPS);
        let workshop = Workshop::of(&browser, exercise);
        browser.execute(
            "for (const one of $$('quorum-workshop')) one.setAttribute('runs', 1)",
            &[],
        );
        browser.click(&format!(
            "#workshop-{exercise} >>> .tools button:nth-child(2)"
        ));
        assert!(workshop.try_to_break().has_passed);
        assert_eq!(mark(&browser, WORKSHOPS).unwrap(), expected);
    }
    open(&browser, WORKSHOPS);
    assert_eq!(
        browser.eval("$$('.recalled').filter(note => note.checkVisibility()).length"),
        6
    );
}

#[test]
fn the_counts_of_earlier_releases_are_kept_but_finish_no_workshop() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    let count = |answered, asked| json!({ "answered": answered, "asked": asked });
    store(
        &browser,
        &json!({ "elections": count(1, 3), "watches": count(4, 4), WORKSHOPS: count(2, 2) }),
    );
    assert_eq!(mark(&browser, "watches").unwrap(), "✓");
    assert_eq!(mark(&browser, WORKSHOPS).unwrap(), "2/6");
    open(&browser, WORKSHOPS);
    assert_eq!(mark(&browser, WORKSHOPS).unwrap(), "2/6");
    // The stored answer may have been to the first question, so answering that one adds nothing.
    for (question, expected) in [(0, "1/3"), (1, "2/3")] {
        open(&browser, "elections");
        browser.execute(ANSWER, &[json!(question)]);
        assert_eq!(mark(&browser, "elections").unwrap(), expected);
    }
}

#[test]
fn an_answer_to_a_question_that_the_chapter_no_longer_has_is_kept_but_not_counted() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    let done = json!({ "ask A removed question?": { "chosen": "Yes", "key": ["Yes"] } });
    store(
        &browser,
        &json!({ "elections": { "answered": 1, "asked": 1, "done": done } }),
    );
    open(&browser, "elections");
    assert_eq!(browser.eval("$$('.recalled').length"), 0);
    assert_eq!(mark(&browser, "elections"), None);
    assert_eq!(
        browser.eval("JSON.parse(localStorage['quorumscope-course']).elections.done"),
        done
    );
}

const QUEUE_CHOICE: &str =
    "$$('quorum-question')[1].question.choices[1].item.querySelector('button').click()";
const KILL_B: &str = "$('a[data-quorum=\"client B kill\"]').click()";
const RIGHT: &str = "✓ You answered “Only client B”, and you were right.";

/// Hides the tab, as far as the page can tell.
const HIDE: &str = "
    for (const [name, value] of [['hidden', true], ['visibilityState', 'hidden']]) Object.defineProperty(document, name, { value });
    document.dispatchEvent(new Event('visibilitychange'));";

fn wait_for_holder(browser: &Browser, client: char) {
    browser.wait_until(&format!(
        "$('#queue').holds('client {client} holds /printer')"
    ));
}

#[test]
fn an_answer_is_judged_although_the_reader_scrolls_on_hides_the_tab_or_follows_a_link() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    for leave in ["scrollTo({ top: 0, behavior: 'instant' })", HIDE, KILL_B] {
        open(&browser, "locks");
        browser.execute(QUEUE_CHOICE, &[]);
        browser.see("#queue >>> .cues button");
        browser.execute(leave, &[]);
        browser.wait_until("$('quorum-question >>> .right') !== null");
        assert_eq!(
            browser.text("quorum-question >>> .result:not(:empty)"),
            "You were right."
        );
    }
    wait_for_holder(&browser, 'C');
}

#[test]
fn an_answer_is_stored_at_the_click_even_if_its_figure_has_not_loaded() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    site.refuse(Some(".wasm"));
    browser.open("locks.html");
    browser.see("quorum-question");
    browser.execute(QUEUE_CHOICE, &[]);
    assert_eq!(mark(&browser, "locks").unwrap(), "1/3");
    assert!(browser.errors().concat().contains("QuorumScope"));
    site.refuse(None);
    open(&browser, "locks");
    assert_eq!(browser.text(".recalled"), RIGHT);
}

#[test]
fn a_reload_leaves_a_figure_where_its_answer_and_its_links_have_left_it() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    open(&browser, "locks");
    browser.execute(QUEUE_CHOICE, &[]);
    open(&browser, "locks");
    assert_eq!(browser.text(".recalled"), RIGHT);
    wait_for_holder(&browser, 'B');
    assert_eq!(browser.eval("$('#queue').questions"), "");

    browser.execute(KILL_B, &[]);
    browser.see("#queue >>> .cues button");
    open(&browser, "locks");
    wait_for_holder(&browser, 'C');

    // A new start ends the link's effect, but the answer stays.
    browser.eval("$('#queue >>> .again').click()");
    browser.wait_until("$('#queue').questions !== ''");
    open(&browser, "locks");
    wait_for_holder(&browser, 'B');

    browser.click("body > header button");
    wait_for_holder(&browser, 'A');
}

#[test]
fn a_task_is_solved_although_the_reader_leaves_before_its_figure_reaches_the_goal() {
    const ACT: &str = "
        const figure = $('#challenge');
        figure.speed = 0.001;
        figure.scrollIntoView({ behavior: 'instant' });
        await afterFrames(5);
        await figure.act(arguments[0]);";
    let site = Site::dist();
    let browser = Browser::start(&site);
    open(&browser, "locks");
    // After an act that does not suffice, the figure waits for the next one.
    browser.execute(ACT, &[json!("client B kill")]);
    let time = format!(
        "const before = $('#challenge').time; {HIDE} await afterFrames(5); return $('#challenge').time - before"
    );
    assert!(browser.execute(&time, &[]).as_f64().unwrap() < 50.0);
    assert_eq!(mark(&browser, "locks"), None);

    open(&browser, "locks");
    browser.execute(ACT, &[json!("client C kill")]);
    assert_eq!(mark(&browser, "locks").unwrap(), "1/3");

    open(&browser, "locks");
    browser.execute(ACT, &[json!("client C kill")]);
    browser.execute("scrollTo({ top: 0, behavior: 'instant' })", &[]);
    browser.wait_until("$('quorum-question >>> .done') !== null");
}
