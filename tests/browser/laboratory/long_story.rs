//! The story and the time bar of a long run.

use crate::page::Page;
use serde_json::json;

const ROWS: &str = "$$('.told b').map(row => row.textContent)";

#[test]
fn quiet_time_folds_and_the_pointer_stays_exact() {
    let (page, _) = Page::led();
    page.advance(30_000);
    let crashed = page.ask("cluster.time").as_f64().unwrap();
    page.run("crash leader");
    page.advance(600);
    page.reads(".tape .quiet", "29 s quiet");
    let edges = |selector| {
        let edges = page.eval(&format!("$('{selector}').getBoundingClientRect().toJSON()"));
        ["left", "right", "top"].map(|edge| edges[edge].as_f64().unwrap())
    };
    let (tape, fold, crash) = (edges(".tape"), edges(".tape .quiet"), edges(".tape .crash"));
    let width = tape[1] - tape[0];
    assert!(tape[1] - crash[0] > width / 4.0, "the election has no room");

    let y = tape[2] + 10.0;
    page.drag_along(&[(tape[0] + 5.0, y), (fold[0] + 9.0, y), (crash[0], y)]);
    page.see(".live[aria-pressed=false]");
    let reached = page.ask("cluster.time").as_f64().unwrap();
    assert!((reached - crashed).abs() < 8.0, "{reached} for {crashed}");
    assert_eq!(
        json!([edges(".tape"), edges(".tape .quiet")]),
        json!([tape, fold])
    );

    for key in ["ArrowLeft", "ArrowRight"] {
        for _ in 0..20 {
            page.press(key);
            page.next_frame();
        }
        let time = page.ask("cluster.time").as_f64().unwrap();
        let is_back = (time - reached).abs() < 0.1;
        assert_eq!(is_back, key == "ArrowRight", "{time} for {reached}");
    }
}

#[test]
fn earlier_rows_come_on_request() {
    let (page, _) = Page::led();
    page.run("client A create /first");
    page.advance(300);
    page.ask("[...Array(70)].forEach(() => ['cut S1 S2', 'heal S1 S2', 'wait 1ms'].forEach(line => cluster.run(line)))");
    page.see(".feed .earlier");
    let has_first = format!("{ROWS}.includes('A creates /first.')");
    assert_eq!(page.eval(&has_first), false);
    page.push("Show earlier rows");
    page.wait_until(&format!("{has_first} && !$('.feed .earlier')"));
    assert_eq!(page.eval("$$('[data-undo]').length"), 141);
}

#[test]
#[ignore = "simulates 20 minutes"]
fn the_story_keeps_its_rows_through_a_long_quiet_time() {
    let (page, _) = Page::led();
    for line in [
        "crash leader",
        "client A recipe lock /l",
        "client B recipe lock /l",
    ] {
        page.run(line);
        page.advance(1_000);
    }
    page.reads(".feed", "B waits for the lock");
    let rows = page.eval(ROWS);
    for _ in 0..12 {
        page.advance(100_000);
    }
    page.reads(".tape", "min quiet");
    assert_eq!(page.eval(ROWS), rows);
}

#[test]
fn acts_are_told_in_words_and_a_rival_is_followed_to_its_defeat() {
    let page = Page::at("laboratory.html?paused");
    for line in ["until S1 candidate", "wait 5ms", "timeout S5", "wait 400ms"] {
        page.run(line);
    }
    page.run("client C recipe lock /printer");
    page.advance(300);
    page.run("client C connect S1");
    for words in [
        "You made the election timer of S5 run out.",
        "S5 stands for election",
        "S5 loses the election",
        "You asked C to take the lock /printer.",
        "You asked C to move to S1.",
    ] {
        page.reads(".feed", words);
    }
}

#[test]
fn of_two_rows_of_one_event_the_clicked_one_opens() {
    let (page, _) = Page::led();
    page.run("client A recipe lock /l");
    page.advance(400);
    page.run("partition A | S1 S2 S3 S4 S5");
    page.advance(1_000);
    let second = "$$('.told-line').findIndex((row, nth, all) => row.dataset.event === all[nth - 1]?.dataset.event)";
    page.wait_until(&format!("{second} > 0"));
    let place = page.eval(second).as_u64().unwrap();
    for place in [place + 1, place] {
        let row = format!(".feed > ol > :nth-child({place})");
        page.click(&format!("{row} .told"));
        page.see(&format!("{row}.open"));
        assert_eq!(page.eval("$$('.told-line.open').length"), 1);
    }
}
