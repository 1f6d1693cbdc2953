//! A scenario as its reader meets it: words, parts, the way back, and the next scenario.

use crate::page::Page;

const WRITE: &str = "A write is committed by a majority";

/// A page with this scenario, chosen from the list.
fn with(title: &str) -> Page {
    let page = Page::still();
    page.click(".scenario button");
    page.see("dialog[open][aria-label=Scenarios]");
    page.execute(
        &format!(
            "[...$$('dialog li b')].find(it => it.textContent === '{title}').closest('button').click()"
        ),
        &[],
    );
    page.wait_until("$('dialog') === null");
    page.see(".lesson");
    page
}

/// Waits until the lesson is at this part, and gives its words.
#[track_caller]
fn at(page: &Page, place: &str) -> String {
    page.wait_until(&format!(
        "$('.lesson .place').textContent === '{place}' && !$('.lesson .primary').disabled"
    ));
    page.text(".lesson .words")
}

/// Goes on, and lets time pass until there are other words.
fn go_on(page: &Page) {
    page.click(".lesson .primary");
    page.advance(5_000);
}

#[test]
fn a_scenario_begins_with_words_ends_with_a_sentence_and_leads_to_the_next() {
    let page = with(WRITE);
    let first = at(&page, "1 of 4");
    assert!(first.contains(WRITE) && first.contains("Next, A creates /app"));
    go_on(&page);
    assert!(at(&page, "2 of 4").contains("S3 adds the write to its log"));
    go_on(&page);
    at(&page, "3 of 4");
    go_on(&page);
    assert!(at(&page, "4 of 4").contains("A write needs a majority"));
    assert_eq!(page.text(".lesson .primary"), "Next scenario");
    page.click(".lesson .primary");
    page.wait_until("$('.lesson h2').textContent.startsWith('Without a majority')");
    assert!(at(&page, "1 of 7").contains("Next, S1 and S2 crash"));
}

#[test]
fn a_reader_who_goes_back_sees_each_part_again_and_stops_at_the_next() {
    let page = with(WRITE);
    at(&page, "1 of 4");
    go_on(&page);
    at(&page, "2 of 4");
    go_on(&page);
    let third = at(&page, "3 of 4");
    let time = page.view()["time"].clone();
    page.click(".lesson button:not(.primary)");
    assert_ne!(at(&page, "2 of 4"), third);
    assert_ne!(page.view()["time"], time);
    page.click(".lesson .primary");
    assert_eq!(at(&page, "3 of 4"), third);
    assert_eq!(page.view()["time"], time);
}

#[test]
fn a_reader_who_does_something_else_is_told_so_and_can_return() {
    let page = with(WRITE);
    let words = at(&page, "1 of 4");
    page.run("crash S1");
    page.wait_until("$('.lesson').textContent.includes('something of your own')");
    page.click(".lesson .primary");
    assert_eq!(at(&page, "1 of 4"), words);
    page.wait_until("$('quorum-scope').view().servers[0].up");
}
