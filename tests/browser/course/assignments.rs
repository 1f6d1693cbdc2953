//! A lecturer's assignment: the page and `grade` agree.

use std::fs;
use std::path::Path;
use std::process::Command;

use quorumscope_tests::browser::{Browser, Site};
use serde_json::json;

fn tool(folder: &Path, arguments: &[&str]) -> String {
    let mut tool = Command::new(env!("CARGO_BIN_EXE_tool"));
    let output = tool.current_dir(folder).args(arguments).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Builds the example course with an assignment from these chapters, and opens that.
fn open(folder: &Path, from: &str) -> (Site, Browser) {
    tool(folder, &["new", "course"]);
    let file = folder.join("course/homework.md");
    let head = "title: Homework\npart: One\nminutes: 5\nquestion: Why?\nhand-in: true\nseeds: 3";
    fs::write(file, format!("---\n{head}\nfrom: {from}\n---\n")).unwrap();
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
    browser.click(".foot button");
    browser.wait_until("$('.foot h2')?.textContent === '5 of 6 are right'");
    browser.fill(".hand-in label input", "Student One");
    browser.click(".hand-in button");
    browser.wait_until("$('.hand-in > input').value !== ''");
    let link = browser.eval("$('.hand-in > input').value");
    let link = link.as_str().unwrap();

    fs::write(folder.path().join("class.txt"), link).unwrap();
    let graded = tool(
        folder.path(),
        &["grade", "class.txt", "--course", "course", "--csv"],
    );
    assert_eq!(
        graded.lines().nth(1),
        Some("\"Student One\",\"homework#4712\",5,3")
    );
    browser.open("index.html");
    browser.open(link);
    browser.wait_until("$('.foot h2')?.textContent === '5 of 6 are right'");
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
