//! The acts below the ring, and the suggestions under "Try".

use serde_json::json;

use crate::page::{Page, server};

/// The lines of the suggestions that can be pressed.
const OFFERED: &str = "$$('[data-try]:not([aria-disabled])').map(button => button.dataset.try)";

#[test]
fn the_acts_keep_their_places_and_say_why_they_cannot_be_done() {
    const PLACES: &str = "$$(':is(.cluster-acts, .requests) > [data-act]').map(button => button.getBoundingClientRect().toJSON())";
    let (page, leader) = Page::led();
    page.next_frame();
    let places = page.eval(PLACES);
    page.push("Heal");
    page.reads(".cluster-acts [role=status]", "No link is cut");
    page.push("Crash leader");
    assert_eq!(server(&page.view(), &leader)["up"], false);
    page.run("cut S1 S2");
    page.see("[data-act=crash][aria-disabled]");
    assert_eq!(page.eval(PLACES), places);
    page.push("Restart");
    page.push("Heal");
    page.wait_until("!$('[data-up=false]') && !$('[data-cut=both]')");

    page.choose("[data-picker=system]", "token-ring");
    page.pick("more-menu", "Add a server");
    page.reads(".more-menu[open] [role=alert]", "No server can join");
}

#[test]
fn suggestions_stay_under_the_pointer_and_one_that_no_longer_applies_does_nothing() {
    const LABELS: &str = "$$('[data-try]').map(button => button.textContent)";
    let (page, leader) = Page::led();
    page.run("client A open S2");
    page.wait_until("await afterFrames(2) && !$('.tries[aria-busy]')");
    let cut_off = format!("[data-try='isolate {leader}']");
    page.hover(&cut_off);
    let labels = page.eval(LABELS);
    page.run(&format!("crash {leader}"));
    page.advance(1_000);
    page.click(&format!("{cut_off}[aria-disabled]"));
    assert_eq!(page.eval(LABELS), labels);
    assert!(!page.ask("cluster.script").to_string().contains("isolate"));
    page.hover(".top");
    let restart = format!("[data-try='restart {leader}']");
    page.see(&restart);

    // The focus holds them, too.
    page.press("Shift+Tab");
    page.eval(&format!("$({restart:?}).focus()"));
    page.run("restart all");
    page.see(&format!("{restart}[aria-disabled]:focus"));
    page.eval("$('.qs').focus()");
    page.wait_until(&format!("!$({restart:?})"));
}

#[test]
fn try_begins_with_a_request_and_moves_on_under_the_pointer_that_has_clicked() {
    let (page, _) = Page::led();
    page.advance(300);
    page.click("[data-try='request leader']:first-of-type");
    page.reads("[data-try]", "before it sends x = 1");
    page.advance(300);
    page.reads(".tries", "create /app as a new client");
    assert_eq!(page.eval("$$('[data-try][aria-disabled]').length"), 0);
}

#[test]
fn small_systems_always_have_suggestions_and_all_are_in_sight() {
    const CUT: &str = "$$('[data-try]').filter(button => button.getBoundingClientRect().bottom > $('.tries').getBoundingClientRect().bottom
        || button.scrollWidth > button.clientWidth + 1).length";
    for (protocol, line) in [
        ("token-ring", "wait 100ms"),
        ("paxos-one", "crash S1"),
        ("raft", "client A"),
    ] {
        let page = Page::at(&format!("laboratory.html?paused&protocol={protocol}"));
        page.resize(1024, 768);
        page.run(line);
        page.wait_until(&format!("{OFFERED}.length >= 2"));
        assert_eq!(page.eval(CUT), json!(0), "{protocol}");
    }
}

#[test]
fn split_offers_the_usual_partitions_and_sides_of_ones_own() {
    let page = Page::at("laboratory.html?paused&seed=5");
    let has_line =
        |line: &str| page.wait_until(&format!("$('quorum-scope').script.includes('{line}')"));
    page.advance(500);
    page.click(".split-menu summary");
    page.reads(
        "[data-split='partition S1 S2 | S3 S4 S5']",
        "The leader in the minority",
    );
    page.reads(
        "[data-split='partition S4 S5 | S1 S2 S3']",
        "The leader in the majority",
    );
    page.click("[data-split='partition S1 S2 A | S3 S4 S5 B']");
    page.see("[data-parting='S1 S2']");
    page.ask("cluster.pause()");
    page.see("[data-client=A][data-state=connected]");
    page.push("Heal");

    page.click(".split-menu summary");
    for server in ["S3", "S5"] {
        page.click(&page.named(".split-menu fieldset button", server));
    }
    page.click(".split-menu fieldset + button");
    has_line("partition S3 S5 B | S1 S2 S4 A");
}

#[test]
fn four_keys_crash_a_chosen_server() {
    let (page, _) = Page::led();
    page.press("4");
    page.press("Shift+F10");
    page.see("[role=menuitem]:focus");
    page.press("ArrowDown");
    page.see("[role=menu] [data-command='crash S4']:focus");
    page.press("Enter");
    page.see("[data-server=S4][data-up=false]");
}
