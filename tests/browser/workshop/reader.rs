//! What a reader and a lecturer do with a workshop.

use std::fs;
use std::process::Command;

use quorumscope_tests::browser::{Browser, Site};
use serde_json::json;

use super::{CHAPTER, Workshop};
use crate::page::Page;

#[test]
fn the_first_lock_runs_and_then_breaks_in_steps_that_mark_their_lines() {
    let page = Page::blank();
    page.open(CHAPTER);
    let workshop = Workshop::of(&page, "lock");
    assert!(workshop.run(&workshop.given("draft")).has_passed);
    let verdict = workshop.try_to_break();
    verdict.assert_fails_with("Nobody holds the lock, and nobody ever will.");
    verdict.assert_fails_with("create on line 3 succeeds, but the reply is lost");
    verdict.assert_fails_with("one fault");
    // The steps play by themselves.
    page.see(&workshop.part(".cues li:nth-child(2) [aria-current]"));
    assert!(
        workshop
            .text(".cues li:nth-child(2)")
            .contains("The reply is lost")
    );
    page.click(&workshop.part(".cues li:first-child button"));
    assert!(workshop.text(".cm-line.marked").contains("zk.create("));

    page.click(&workshop.part(".calls summary"));
    page.see(&workshop.part(".calls li"));
    let choose = "$$(arguments[0]).find((row) => row.textContent.includes('getChildren')).click();";
    page.execute(choose, &[json!(workshop.part(".calls li button"))]);
    assert!(workshop.text(".cm-line.marked").contains("zk.getChildren("));

    // The marks of an old run would point at other code.
    workshop.write("// new");
    page.wait_until("$('#workshop-lock >>> .outdated') && !$('#workshop-lock >>> .marked')");
}

#[test]
fn a_verdict_that_is_out_of_sight_comes_into_view() {
    let page = Page::blank();
    page.open(CHAPTER);
    page.prefer(&[("prefers-reduced-motion", "reduce")]);
    let workshop = Workshop::of(&page, "lock");
    let press_at_the_top = "const button = $('#workshop-lock >>> .first');
        button.scrollIntoView({ behavior: 'instant' }); button.click();";
    page.execute(press_at_the_top, &[]);
    workshop.verdict();
    page.wait_until("$('#workshop-lock >>> .headline').getBoundingClientRect().top >= 0");
}

#[test]
fn a_draft_outlasts_a_reload_the_solution_and_a_link() {
    let page = Page::blank();
    page.open(CHAPTER);
    let workshop = Workshop::of(&page, "lock");
    let code = || workshop.text(".cm-content");
    workshop.write("while (true); // théirs ✓");
    workshop.press("Copy a link");
    page.see(&workshop.part(".notice input"));
    let link = page.clipboard();
    let protocol = format!("$('{}')", workshop.part("select"));
    page.eval(&format!("{protocol}.focus()"));
    page.press("ArrowDown");
    workshop.write("// mine");
    workshop.press("Show a solution");
    assert!(code().contains("zk.sessionId"));
    workshop.write("// the solution, edited");
    workshop.press("Start again");
    workshop.press("Back to my draft");
    assert_eq!(code(), "// the solution, edited");
    workshop.press("Back to my draft");
    assert_eq!(code(), "// mine");

    page.leave();
    page.requests();
    page.open(&link);
    assert_eq!(code(), "while (true); // théirs ✓");
    assert_eq!(page.eval(&format!("{protocol}.value")), "zab");
    assert!(
        workshop
            .text(".notice")
            .contains("runs only when you press")
    );
    let is_for_running = |url: &String| url.ends_with("engine.js") || url.ends_with("sandbox.html");
    assert!(!page.requests().iter().any(is_for_running));

    page.leave();
    page.open(&link[..link.len() - 12]);
    assert!(workshop.text(".notice").contains("cut short"));
    page.leave();
    page.open(CHAPTER);
    assert_eq!(code(), "// mine");
    assert_eq!(page.eval(&format!("{protocol}.value")), "raft");
}

#[test]
fn the_workshop_works_from_a_disk() {
    let page = Page::blank();
    page.open(&format!("file://{}", Site::built().join(CHAPTER).display()));
    page.see("#workshop-lock >>> .cm-content");
    let verdict = Workshop::of(&page, "lock").try_to_break();
    verdict.assert_fails_with("Nobody holds the lock");
    // A browser refuses the chapter's modules on a disk, and logs that.
    page.errors();
}

#[test]
fn without_codemirror_the_editor_is_a_text_field() {
    let site = Site::dist();
    site.rewrite(|path, file| {
        if path.ends_with("editor.js") {
            file.body_mut().clear();
        }
    });
    let browser = Browser::start(&site);
    browser.open(CHAPTER);
    let workshop = Workshop::of(&browser, "lock");
    browser.fill(&workshop.part("textarea"), "\n(]");
    workshop
        .try_to_break()
        .assert_fails_with("Line 2 has a syntax error");
    assert_eq!(workshop.text(".numbers .marked"), "2");
}

#[test]
fn only_a_page_with_an_exercise_loads_the_workshop() {
    let page = Page::blank();
    for (path, loads) in [
        ("index.html", false),
        ("locks.html", false),
        (CHAPTER, true),
    ] {
        page.open(path);
        page.see("quorum-scope[data-ready]");
        let requests = page.requests();
        let has_loaded = requests.iter().any(|url| url.contains("quorum-workshop/"));
        assert_eq!(has_loaded, loads, "{path}");
    }
}

#[test]
fn the_lecturers_block_in_the_docs_has_its_own_draft_and_faults() {
    let docs = include_str!("../../../docs/guide/workshop.md");
    let block = docs
        .split("````")
        .nth(1)
        .unwrap()
        .replacen("markdown", "", 1);
    let folder = tempfile::tempdir().unwrap();
    let head = "---\ntitle: Mine\npart: One\nminutes: 5\nquestion: Why?\n---\n";
    fs::create_dir(folder.path().join("course")).unwrap();
    let tool = |text: &str, arguments: &[&str]| {
        fs::write(
            folder.path().join("course/1-mine.md"),
            format!("{head}{text}"),
        )
        .unwrap();
        let mut tool = Command::new(env!("CARGO_BIN_EXE_tool"));
        let output = tool.current_dir(&folder).args(arguments).output().unwrap();
        let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        (output.status.success(), said)
    };
    let page = Site::built().display().to_string();
    let course = ["course", "course", "--page", &page, "--output", "site"];
    for arguments in [&["check", "course"][..], &course] {
        let (is_ok, said) = tool(&block.replace("lost-request", "fire"), arguments);
        assert!(!is_ok && said.contains("1-mine.md:11"), "{said}");
        let (is_ok, said) = tool(&block, arguments);
        assert!(is_ok && !said.contains("warning"), "{said}");
    }

    let site = Site::folder(folder.path().join("site"), "", &[]);
    let browser = Browser::start(&site);
    browser.open("mine.html");
    let workshop = Workshop::of(&browser, "counter");
    assert!(
        workshop
            .text(".task")
            .ends_with("although requests get lost.")
    );
    workshop
        .try_to_break()
        .assert_fails_with("An increment is lost");
    workshop.press("Give me a hint");
    assert_eq!(workshop.text(".hints code"), "CONNECTIONLOSS");
    workshop.press("Show a solution");
    let verdict = workshop.try_to_break();
    assert!(
        verdict.has_passed && verdict.text.contains(" lost requests. Other"),
        "{verdict:?}"
    );
}

#[test]
fn a_translator_leaves_the_programs_and_their_paths_alone() {
    let page = Page::blank();
    page.open(CHAPTER);
    let workshop = Workshop::of(&page, "lock");
    let draft = workshop.given("draft");
    crate::translation::translate(&page, "merge");
    assert_eq!(workshop.given("draft"), draft);
    workshop.press("TRY TO BREAK IT");
    assert!(!workshop.verdict().has_passed);
    page.reads(&workshop.part(".verdict"), "NOBODY HOLDS THE LOCK");
    let text = workshop.text(".workshop");
    assert!(text.contains("/lock") && !text.contains("/LOCK"), "{text}");
}
