//! Breaking the cluster by hand: servers and links, by mouse, keyboard and touch.

use crate::page::{Page, leader, server};
use quorumscope_tests::browser::{Scheme, Screen};

#[test]
fn the_keyboard_alone_crashes_a_server() {
    let page = Page::still();
    page.execute("$('[data-server=S1]').focus()", &[]);
    page.press("ArrowDown");
    page.wait_until("focused().dataset.server === 'S2'");
    page.press("Shift+F10");
    page.wait_until("focused().getAttribute('role') === 'menuitem'");
    page.press("ArrowDown");
    page.wait_until("focused().dataset.command === 'crash S2'");
    page.press("Enter");
    page.see("[data-server=S2][data-up=false]");
}

#[test]
fn a_finger_that_rests_on_a_server_opens_its_menu() {
    let page = Page::blank();
    page.show_on(Screen::PHONE, Scheme::Light);
    page.open("laboratory.html?paused&seed=1");
    page.ready();
    page.long_press("[data-server=S3]");
    page.tap("[role=menu] [data-command='crash S3']");
    page.see("[data-server=S3][data-up=false]");
}

#[test]
fn a_click_cuts_a_link_and_the_next_one_heals_it() {
    let page = Page::still();
    page.see("[data-link='S1-S2'][data-cut=none]");
    page.click("[data-link='S1-S2']");
    page.see("[data-link='S1-S2'][data-cut=both]");
    assert_eq!(cuts(&page), ["S1-S2"]);
    page.click("[data-link='S1-S2']");
    page.see("[data-link='S1-S2'][data-cut=none]");
    assert!(cuts(&page).is_empty());
}

#[test]
fn an_outline_drawn_round_the_leader_cuts_it_off() {
    let (page, old) = Page::led();
    let place = page.eval(&format!(
        "(box => [box.x, box.y, box.right, box.bottom])($('[data-server={old}] .body').getBoundingClientRect())"
    ));
    let [left, top, right, bottom] = [0, 1, 2, 3].map(|side| place[side].as_f64().unwrap());
    let (left, top, right, bottom) = (left - 22.0, top - 22.0, right + 22.0, bottom + 22.0);
    page.drag_along(&[
        (left, top),
        (right, top),
        (right, bottom),
        (left, bottom),
        (left, top),
    ]);
    page.wait_until("$$('[data-link][data-cut=both]').length === 4");
    assert!(cuts(&page).iter().all(|link| link.contains(&old)));

    page.advance(1_000);
    let view = page.view();
    let term = server(&view, &old)["term"].as_u64();
    let successor = view["servers"].as_array().unwrap().iter().find(|server| {
        server["role"] == "leader" && server["id"] != old && server["term"].as_u64() > term
    });
    assert!(successor.is_some(), "the majority elected nobody");
}

#[test]
fn playing_time_runs_by_itself_and_elects_a_leader() {
    let page = Page::at("laboratory.html?speed=1");
    page.wait_until("$('[data-role=leader]') !== null");
    page.press("Space");
    page.wait_until("!$('quorum-scope').playing");
    page.advance(500);
    assert!(leader(&page.view()).is_some());
}

/// The links that are cut both ways, by name.
#[track_caller]
fn cuts(page: &Page) -> Vec<String> {
    let view = page.view();
    let links = view["links"].as_array().unwrap().iter();
    let cut = links.filter(|link| link["cut_from_a"] == true && link["cut_from_b"] == true);
    cut.map(|link| {
        let end = |end: &str| link[end].as_str().unwrap_or_default().to_owned();
        format!("{}-{}", end("a"), end("b"))
    })
    .collect()
}
