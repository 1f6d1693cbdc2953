//! The story of a long run.

use quorumscope_sample as sample;

use super::page::Page;

const ROWS: &str = ".told b";

#[test]
fn earlier_rows_come_on_request() {
    let (mut page, _) = Page::led();
    page.run("client A create /first");
    page.advance(300);
    page.call(|model| {
        for line in ["cut S1 S2", "heal S1 S2", "wait 1ms"].repeat(70) {
            model.run(line).unwrap();
        }
    });
    page.see(".feed .earlier");
    let has_first = |page: &Page| {
        page.texts(ROWS)
            .iter()
            .any(|row| row == "A creates /first.")
    };
    assert!(!has_first(&page));
    page.push("Show earlier rows");
    assert!(has_first(&page));
    page.lacks(".feed .earlier");
    assert_eq!(page.count("[data-undo]"), 141);
}

#[test]
fn the_story_keeps_its_rows_through_a_long_quiet_time() {
    let (mut page, _) = Page::led();
    for line in [
        "crash leader",
        "client A recipe lock /l",
        "client B recipe lock /l",
    ] {
        page.run(line);
        page.advance(1_000);
    }
    page.reads(".feed", "B waits for the lock");
    let rows = page.texts(ROWS);
    let (quiet_ms, fold) = sample::size((30_000, "s quiet"), (1_200_000, "min quiet"));
    page.advance(quiet_ms);
    page.reads(".tape", fold);
    assert_eq!(page.texts(ROWS), rows);
}

#[test]
fn acts_are_told_in_words_and_a_rival_is_followed_to_its_defeat() {
    let mut page = Page::at("?paused");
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
