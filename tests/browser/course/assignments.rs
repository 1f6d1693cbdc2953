//! A lecturer's assignment: the page and `grade` agree.

use std::fs;
use std::path::Path;
use std::process::Command;

use quorumscope_core::script::link::decode;
use quorumscope_tests::browser::{Browser, Site};
use serde_json::{Value, json};

fn tool(folder: &Path, arguments: &[&str]) -> String {
    let mut tool = Command::new(env!("CARGO_BIN_EXE_tool"));
    let output = tool.current_dir(folder).args(arguments).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Builds the example course with an assignment from these chapters, and opens that.
fn open(folder: &Path, from: &str) -> (Site, Browser) {
    let head = "title: Homework\npart: One\nminutes: 5\nquestion: Why?\nhand-in: true\nseeds: 3";
    open_sheet(folder, &format!("---\n{head}\nfrom: {from}\n---\n"))
}

fn open_sheet(folder: &Path, sheet: &str) -> (Site, Browser) {
    tool(folder, &["new", "course"]);
    fs::write(folder.join("course/homework.md"), sheet).unwrap();
    let page = Site::built().display().to_string();
    tool(
        folder,
        &["course", "course", "--page", &page, "--output", "site"],
    );
    let site = Site::folder(folder.join("site"), "", &[]);
    let browser = Browser::start(&site);
    browser.open("homework.html#4712");
    browser.wait_until("typeof all === 'object' && all.length > 0 && all.every(one => one.begun)");
    (site, browser)
}

/// Gives the right answer to a question, or a wrong one. A task is solved by its `run` lines.
const ANSWER: &str = "
    const [one, isRight] = [all[arguments[0]], arguments[1]];
    if (!one.isTask) return one.element.choose(one.element.question.choices.findIndex((_, at) => one.rightChoices.includes(at) === isRight));
    one.section.scrollIntoView();
    for (const line of one.element.question.runs) one.figure.run(line);
    while (!one.element.isAnswered) {
        await one.figure.advance(50);
        await new Promise(requestAnimationFrame);
    }";

#[test]
fn the_page_and_grade_agree_on_chapters_of_several_systems() {
    let folder = tempfile::tempdir().unwrap();
    let (_site, browser) = open(
        folder.path(),
        "far-server, watched-cache, liars#challenge, determinism#clock",
    );
    for question in 0..6 {
        browser.execute(ANSWER, &[json!(question), json!(question != 2)]);
    }
    // The answers survive a reload.
    browser.open("index.html");
    browser.open("homework.html#4712");
    browser.wait_until(
        "$('.foot')?.textContent.includes('answered 6 of 6') && all.every(one => one.begun)",
    );
    let row = hand_in(&browser, folder.path(), "5 of 6", &["--course", "course"]);
    assert_eq!(row, "\"Student One\",\"homework#4712\",5,3");
}

/// Finishes, expects this score in the page and behind its link, and returns the row that `grade` prints.
fn hand_in(browser: &Browser, folder: &Path, score: &str, options: &[&str]) -> String {
    let has_score = format!("$('.foot h2')?.textContent === '{score} are right'");
    browser.click(".foot button");
    browser.wait_until(&has_score);
    browser.fill(".hand-in label input", "Student One");
    browser.click(".hand-in button");
    browser.wait_until("$('.hand-in > input').value !== ''");
    let link = browser.eval("$('.hand-in > input').value");
    let link = link.as_str().unwrap();

    browser.open("index.html");
    browser.open(link);
    browser.wait_until(&has_score);
    fs::write(folder.join("class.txt"), link).unwrap();
    let graded = tool(
        folder,
        &[&["grade", "class.txt", "--csv"], options].concat(),
    );
    // This option fails unless the link holds today's keys.
    fs::write(
        folder.join("class.csv"),
        format!("Name,Grade,Link\nA,,{link}"),
    )
    .unwrap();
    tool(
        folder,
        &[&["grade", "class.csv", "--score-column", "Grade"], options].concat(),
    );
    graded.lines().nth(1).unwrap().to_owned()
}

#[test]
fn an_attempt_of_release_0_1_5_is_finished_and_scored_under_its_own_behaviour() {
    let folder = tempfile::tempdir().unwrap();
    let (_site, browser) = open_sheet(folder.path(), include_str!("../../data/short-cut/week.md"));
    assert_eq!(browser.eval("all[0].rightChoices"), json!([1]));
    let stored = json!({ "edition": browser.eval("edition"), "number": 5, "name": "", "answers": [0, null], "isDone": false });
    browser.open("index.html");
    browser.execute(
        "localStorage['quorumscope-assignment:/homework:1'] = JSON.stringify(arguments[0])",
        &[stored],
    );
    browser.open("homework.html#5");
    browser.wait_until(
        "$('.foot')?.textContent.includes('answered 1 of 2') && all.every(one => one.begun)",
    );
    browser.execute(ANSWER, &[json!(1), json!(true)]);
    let row = hand_in(&browser, folder.path(), "2 of 2", &["--course", "course"]);
    assert_eq!(row, "\"Student One\",\"homework#5\",2,");
}

/// Copies the link to hand in, and returns it with what it holds.
fn copy_link(browser: &Browser) -> (String, Value) {
    browser.fill(".hand-in label input", "Student One");
    browser.click(".hand-in button");
    browser.wait_until("!$('.hand-in > input').hidden");
    let link = browser.eval("$('.hand-in > input').value");
    let link = link.as_str().unwrap().to_owned();
    let json = decode(link.split_once('=').unwrap().1).unwrap();
    (link, serde_json::from_str(&json).unwrap())
}

#[test]
fn the_key_is_stored_with_the_first_result_and_a_later_change_is_named() {
    const STORED: &str = "localStorage['quorumscope-assignment:/homework:1']";
    let folder = tempfile::tempdir().unwrap();
    let (_site, browser) = open_sheet(folder.path(), include_str!("../../data/short-cut/week.md"));
    browser.execute(ANSWER, &[json!(0), json!(false)]);
    browser.execute(ANSWER, &[json!(1), json!(true)]);
    browser.wait_until("$('.foot').textContent.includes('answered 2 of 2')");
    assert_eq!(
        browser.eval(&format!("'keys' in JSON.parse({STORED})")),
        false
    );
    browser.click(".foot button");
    assert_eq!(copy_link(&browser).1["keys"], json!([[1], true]));
    assert_eq!(browser.text(".foot h2"), "1 of 2 are right");

    // A release that ran the question differently would have stored this key.
    let reopen_with = |keys: &str| {
        browser.open("index.html");
        browser.eval(&format!(
            "{STORED} = JSON.stringify({{ ...JSON.parse({STORED}), keys: {keys} }})"
        ));
        browser.open("homework.html#4712");
    };
    reopen_with("[[0], true]");
    let (link, held) = copy_link(&browser);
    assert_eq!(held["keys"], json!([[0], true]));
    for address in ["homework.html#4712", &link] {
        browser.open("index.html");
        browser.open(address);
        assert_eq!(browser.text(".foot h2"), "1 of 2 are right by today's key");
        let change =
            "The key of question 1 was “It ends” in the first result, but is “It goes on” today.";
        assert_eq!(browser.text(".foot li"), change);
    }

    // An attempt that an earlier release has finished must not pass today's key off as the one that its student saw.
    reopen_with("undefined");
    assert_eq!(copy_link(&browser).1.get("keys"), None);
    assert!(browser.text(".foot").contains("do not hold the key"));
}

#[test]
fn open_questions_end_only_on_request_and_a_corrected_name_renews_the_link() {
    let folder = tempfile::tempdir().unwrap();
    let (_site, browser) = open_sheet(folder.path(), include_str!("../../data/short-cut/week.md"));
    browser.execute(ANSWER, &[json!(0), json!(true)]);
    browser.double_click(".foot button");
    assert!(
        browser
            .text(".unanswered")
            .starts_with("Question 2 has no answer")
    );
    browser.click(".unanswered button");
    assert_eq!(
        browser.eval("[sheet.isDone, document.activeElement.textContent]"),
        json!([false, "Question 2"])
    );
    browser.click(".foot button");
    browser.click(".unanswered button:last-child");
    assert_eq!(copy_link(&browser).1["name"], "Student One");

    browser.fill(".hand-in label input", "Student Two");
    browser.wait_until("JSON.parse(await unpack($('.hand-in > input').value.split('=')[1])).name === 'Student Two'");
    assert!(
        browser
            .text(".hand-in [role=status]")
            .contains("Copy it again")
    );
}

#[test]
fn a_replayed_solution_does_not_scroll_away_from_the_result() {
    let folder = tempfile::tempdir().unwrap();
    let (_site, browser) = open(folder.path(), "liars#challenge");
    browser.execute(ANSWER, &[json!(0), json!(true)]);
    // Only the lower edge of the figure is in the window, so a verdict would scroll up to it.
    let scrolls = browser.execute(
        "document.body.style.paddingBottom = '100vh';
        scrollBy({ top: all[0].figure.getBoundingClientRect().bottom - 150, behavior: 'instant' });
        const scrolls = [];
        window.scrollBy = ({ top }) => scrolls.push(top);
        const verdict = new Promise((done) => addEventListener('quorum-answered', done));
        await Promise.all([finish(), verdict]);
        return scrolls;",
        &[],
    );
    assert_eq!(browser.text(".foot h2"), "1 of 1 are right");
    assert_eq!(scrolls, json!([]));
}

#[test]
fn a_task_that_the_student_has_left_on_its_way_to_the_goal_counts() {
    let folder = tempfile::tempdir().unwrap();
    let (_site, browser) = open(folder.path(), "locks#challenge");
    browser.execute(
        "const { figure } = all[0];
        figure.speed = 0.001;
        await figure.act('client C kill');
        Object.defineProperty(document, 'hidden', { value: true });
        Object.defineProperty(document, 'visibilityState', { value: 'hidden' });
        document.dispatchEvent(new Event('visibilitychange'));",
        &[],
    );
    browser.wait_until("sheet.answers[0] !== null");
    let row = hand_in(&browser, folder.path(), "1 of 1", &["--course", "course"]);
    assert_eq!(row.split(',').nth(2), Some("1"));
}

#[test]
fn a_solution_from_before_the_start_is_not_stored() {
    let folder = tempfile::tempdir().unwrap();
    let (_site, browser) = open(folder.path(), "liars#challenge");
    browser.execute("all[0].figure.seek(all[0].figure.time - 1)", &[]);
    browser.execute(ANSWER, &[json!(0), json!(true)]);
    browser.wait_until("$('.exercise > [role=alert]')?.textContent.includes('does not count')");
    assert!(browser.text(".foot").contains("answered 0 of 1"));
}

#[test]
fn a_student_finishes_the_questions_of_release_0_1_2_after_the_site_is_rebuilt() {
    let folder = tempfile::tempdir().unwrap();
    let (_site, browser) = open(folder.path(), "cdn-edge");
    let stored = json!({ "edition": "9dd1aa85", "number": 5, "name": "", "answers": [1, null, null, null, null], "isDone": false });
    browser.open("index.html");
    browser.execute(
        "localStorage['quorumscope-assignment:/homework:1'] = JSON.stringify(arguments[0])",
        &[stored],
    );
    browser.open("homework.html#5");
    browser.wait_until(
        "$('.foot')?.textContent.includes('answered 1 of 5') && all.every(one => one.begun)",
    );
    for question in 1..5 {
        browser.execute(ANSWER, &[json!(question), json!(true)]);
    }
    let row = hand_in(&browser, folder.path(), "5 of 5", &["--course", "course"]);
    assert_eq!(row, "\"Student One\",\"homework#5\",5,");
}

#[test]
fn the_second_examination_counts_a_shuffled_choice_as_it_is_written() {
    let (site, folder) = (Site::dist(), tempfile::tempdir().unwrap());
    let browser = Browser::start(&site);
    browser.open("index.html");
    browser.click("#lecturers a[href='second-examination.html']");
    browser.wait_until("typeof all === 'object' && all.length > 0 && all.every(one => one.begun)");
    browser
        .eval("$$('quorum-question >>> li:first-child button').forEach(button => button.click())");
    let topmost = "$$('[data-choice-order]').map(block => parseInt(block.dataset.choiceOrder))";
    assert_eq!(browser.eval("sheet.answers"), browser.eval(topmost));
    let row = hand_in(&browser, folder.path(), "5 of 16", &[]);
    assert_eq!(row.split(',').nth(2), Some("5"));
}

#[test]
fn links_of_both_versions_of_the_second_examination_keep_their_score_and_their_questions() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    // The page of 0.1.9 wrote the first version, and a lecturer's own build of the same questions the second.
    for version in ["b5f6448f", "3139ba13"] {
        let keys = [1, 1, 0, 1, 1, 2, 0, 1, 1, 2, 1, 1, 1, 2, 1, 1].map(|choice| [choice]);
        let sheet = json!({
            "edition": version, "number": 5, "name": "Placeholder", "assignment": "second-examination", "behaviour": 18,
            "answers": [0, 0, 0, 2, 1, 0, 2, 2, 1, 0, 2, 2, 0, 2, 1, 0], "seeds": vec![(); 16], "keys": keys,
        });
        let code = quorumscope_core::script::link::encode(&sheet.to_string());
        browser.leave();
        browser.open(&format!("second-examination.html#hand-in={code}"));
        browser.see(".foot h2");
        assert_eq!(browser.text(".foot h2"), "5 of 16 are right", "{version}");
        let asked = browser.eval("$$('quorum-question').map(one => one.question.text).join()");
        assert!(asked.as_str().unwrap().contains("S1 answer within 100 ms"));
    }
}
