//! Raft and Zab side by side.

use serde_json::json;

use super::markup::{text_of, within};
use super::page::Page;
use crate::state::action::Action;

fn crashed(half: &str) -> String {
    format!("[data-half={half}] [data-server][data-up=false]")
}

/// What the comparison's table says in a row: under Raft, under Zab.
#[track_caller]
fn figures(page: &Page, name: &str) -> (String, String) {
    let mut rows = page.all(".compare tbody tr").into_iter();
    let row = rows.find(|row| text_of(*row).starts_with(name));
    let cells = within(row.expect(name), "td");
    (text_of(cells[0]), text_of(cells[1]))
}

#[test]
fn both_protocols_run_on_one_clock_and_what_is_done_to_one_is_done_to_both() {
    let mut page = Page::still();
    page.advance(2_000);
    page.click("[data-protocol=both]");
    for half in ["raft", "zab"] {
        page.see(&format!("[data-half={half}] [data-server=S5]"));
        page.see(&format!(
            "[data-half={half}] [data-server][data-role=leader]"
        ));
    }
    page.context_click("[data-half=zab] [data-server=S2]");
    page.push("Crashcrash S2");
    for half in ["raft", "zab"] {
        page.see(&format!(
            "[data-half={half}] [data-server=S2][data-up=false]"
        ));
    }
    page.show("Compare");
    page.push("Crash the leader of each");
    for half in ["raft", "zab"] {
        assert_eq!(page.count(&crashed(half)), 2);
    }
    page.advance(2_000);
    assert!(page.count(".differences li") >= 4);
    assert_eq!(
        figures(&page, "Elections won").0.split(' ').next(),
        Some("2")
    );
    assert_eq!(
        figures(&page, "Elections won").1.split(' ').next(),
        Some("2")
    );

    // The oldest of the sentences leads back to when nobody had crashed.
    page.see(".differences li:last-child button");
    let story = &page.screen.beside.as_ref().unwrap().shown.story;
    page.act(Action::Seek(story.last().unwrap().time));
    for half in ["raft", "zab"] {
        page.lacks(&crashed(half));
    }
}

#[test]
fn of_the_two_the_one_that_is_chosen_goes_on_alone_from_where_it_is() {
    let mut page = Page::at("?compare&paused&servers=3");
    page.see("[data-half=zab] [data-server=S3]");
    page.advance(2_500);
    page.click("header [data-protocol=zab]");
    page.see(".qs:not([data-beside])");
    let view = page.view();
    assert_eq!(
        (&view["protocol"], &view["time"]),
        (&json!("zab"), &json!(2_500))
    );
}

#[test]
fn a_message_is_acted_upon_in_the_run_that_it_is_of() {
    let mut page = Page::at("?compare&paused&servers=3");
    page.see("[data-half=zab] [data-server=S3]");
    page.advance(2_000);
    for half in ["zab", "raft"] {
        let alive = format!("[data-half={half}] [data-message]:not(.dead)");
        let id = (0..400).find_map(|_| {
            page.advance(2);
            page.attributes(&alive, "data-message")
                .first()
                .map(ToString::to_string)
        });
        let id = id.expect("a message flies within 800 ms");
        let message = format!("[data-half={half}] [data-message={id}]");
        page.context_click(&message);
        page.click(&format!(
            "[role=menu] [data-command='{half} drop {id}']:not([disabled])"
        ));
        page.lacks(&format!("{message}:not(.dead)"));
        let script = page.script();
        let line = format!("{half} drop {id}\n");
        assert!(script.contains(&line), "{script}");
        page.lacks(".notice");
    }
}

#[test]
fn the_scrubber_has_the_marks_of_both() {
    let mut page = Page::at("?compare&paused&servers=3");
    page.see("[data-half=zab] [data-server=S3]");
    page.advance(2_500);
    for (run, era) in [("raft", "term 1"), ("zab", "epoch 1")] {
        page.see(&format!(".tape [data-run={run}] .election"));
        page.reads(&format!(".tape [data-run={run}]"), era);
    }
    page.run("crash leader");
    for run in ["raft", "zab"] {
        page.see(&format!(".tape [data-run={run}] .crash"));
    }
    page.click("header [data-protocol=zab]");
    page.see(".tape > .band");
}

#[test]
fn a_scenario_of_another_system_ends_the_comparison_without_a_notice() {
    let mut page = Page::at("?paused&compare");
    let mut scenarios = crate::state::scenarios::SCENARIOS.iter();
    let chubby = scenarios.find(|scenario| scenario.protocol == Some("chubby"));
    page.act(crate::state::action::Action::Scenario(chubby.unwrap()));
    assert!(!page.model.is_compared());
    page.lacks(".notice");
}
