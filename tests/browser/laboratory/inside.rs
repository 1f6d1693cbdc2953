//! The look inside a server.

use crate::page::Page;
use serde_json::json;

/// The laboratory at the beginning of a script, with a server selected.
#[track_caller]
fn inside(script: &str, server: &str) -> Page {
    let page = Page::still();
    page.ask(&format!(
        "(cluster.load({}), cluster.pause())",
        json!(script)
    ));
    page.look_inside(server);
    page.reads(
        ".room-panels [role=tab][aria-selected=true]",
        &format!("Inside {server}"),
    );
    page
}

#[test]
fn the_reader_steps_past_heartbeats_and_runs_to_a_rule() {
    let (page, leader) = Page::led();
    page.advance(3_000);
    page.look_inside(&leader);
    page.reads(".handled h3", "AppendEntriesReply");
    page.wait_until("$$('[data-variable=matchIndex] [data-peer]').length === 4");
    let now = page.ask("cluster.time");
    page.click("[data-go=next]");
    page.reads(".stepper [role=status]", "no further event");
    assert_eq!(page.ask("cluster.time"), now);

    page.click("[data-rule=own_term] .number");
    page.run(&format!("client A open {leader}"));
    page.click("[data-go=rule]");
    page.reads(
        "[data-rule=own_term][data-bearing=decides]",
        "Commit up to entry 2",
    );
    page.reads("[data-variable=commitIndex]", "1 → 2");
    page.click("[data-go=back]");
    page.wait_until("$('[data-variable=commitIndex] dd').textContent === '1'");
}

#[test]
fn escape_returns_the_keyboard_from_the_panel_to_its_server() {
    let page = inside("servers 3\n", "S2");
    page.press("Tab");
    page.execute("$('[data-go=next]').focus()", &[]);
    page.press("Escape");
    page.wait_until("!$('.inside-server') && $('.ring [data-server=S2]').matches(':focus')");
}
