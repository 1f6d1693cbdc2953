//! The examination: the page and the command-line tool draw the same questions and judge answers alike.

mod releases;
mod storage;

use quorumscope_cli::examination::{HandIn, Situation, Situations, draw};
use quorumscope_tests::browser::{Browser, Site};
use serde_json::json;

#[track_caller]
fn open(browser: &Browser, address: &str) {
    // A change of the fragment alone would leave the previous page in sight for a moment.
    browser.leave();
    browser.open(address);
    browser.wait_until(
        "$$('quorum-scope').length === 10 && $$('quorum-scope').every(one => one.dataset.ready !== undefined)",
    );
}

/// A file below `tests/`.
fn sample(path: &str) -> String {
    std::fs::read_to_string(format!("{}/{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

/// Replaces the browser's storage with a dump in JSON.
fn store(browser: &Browser, dump: &str) {
    browser.open("index.html");
    browser.execute(
        "localStorage.clear(); Object.assign(localStorage, JSON.parse(arguments[0]))",
        &[json!(dump)],
    );
}

#[track_caller]
fn assert_answered(browser: &Browser, count: usize) {
    browser.wait_until(&format!(
        "$('.foot')?.textContent.includes('answered {count} of 10')"
    ));
}

#[track_caller]
fn assert_score(browser: &Browser, score: usize) {
    browser.see(".foot h2");
    assert_eq!(browser.text(".foot h2"), format!("{score} of 10 are right"));
}

/// Solves a task by doing what a recording did after the reader came.
const SOLVE: &str = "
    const { figure } = $$('quorum-question')[arguments[0]];
    figure.load(arguments[1]);
    figure.pause();
    await figure.advance(60_000);
";

#[test]
fn the_page_draws_the_questions_that_the_tool_judges() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    for number in [1, 4711, 999_999_999_999_999] {
        open(&browser, &format!("examination.html#{number}"));
        let seen = browser.eval(
            "$$('quorum-question').map(({ question, figure }) => [question.text, Number(/seed (\\d+)/.exec(figure.script)[1])])",
        );
        let drawn = draw(number).into_iter();
        let drawn = drawn.map(|drawn| (Situation::new(drawn).text().to_owned(), drawn.seed));
        assert_eq!(seen, json!(drawn.collect::<Vec<_>>()), "{number}");
    }
}

#[test]
fn a_mistake_counts_the_same_in_the_page_behind_its_link_and_in_the_tool() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    open(&browser, "examination.html#4711");
    let situations: Vec<_> = draw(4711).into_iter().map(Situation::new).collect();
    let mistake = situations.iter().rposition(|one| !one.is_task()).unwrap();
    for (place, situation) in situations.iter().enumerate() {
        if let Some(recording) = situation.solution().filter(|_| situation.is_task()) {
            browser.execute(SOLVE, &[json!(place), json!(recording)]);
            continue;
        }
        let is_wanted = |right: &bool| *right == (place != mistake);
        let choice = situation.right().iter().position(is_wanted);
        let choice = json!(choice.unwrap());
        browser.execute(
            "$$('quorum-question')[arguments[0]].question.choices[arguments[1]].item.querySelector('button').click()",
            &[json!(place), choice],
        );
    }
    // The answers outlive the page.
    browser.wait_until("$('.foot').textContent.includes('10 of 10')");
    browser.eval("location.reload()");
    browser.wait_until("$('.foot')?.textContent.includes('10 of 10')");
    browser.click(".foot button");
    browser.wait_until("$('.foot h2')?.textContent === '9 of 10 are right'");
    assert_eq!(
        browser.text(".foot li b"),
        format!("Question {}", mistake + 1)
    );
    browser.fill(".hand-in input", "   ");
    browser.click(".hand-in button");
    let refusal = "[$('.hand-in input').matches(':user-invalid'), $('.hand-in [readonly]').value]";
    assert_eq!(browser.eval(refusal), json!([true, ""]));
    browser.fill(".hand-in input", "Ada, from Zürich");
    browser.click(".hand-in button");
    browser.wait_until("$('.hand-in [role=status]').textContent !== ''");
    let link = browser.clipboard();

    let (hand_in, rest) = HandIn::find(&format!("x@example.org;{link};"))
        .unwrap()
        .unwrap();
    assert_eq!(hand_in.name, "Ada, from Zürich");
    assert_eq!(rest, "x@example.org; ;");
    assert_eq!(hand_in.wrong(&mut Situations::new()), [mistake + 1]);

    let teacher = Browser::start(&site);
    teacher.open(&link);
    teacher.wait_until("$('.foot h2')?.textContent === '9 of 10 are right'");
    assert!(teacher.text(".foot").contains("Ada, from Zürich"));
}
