//! What the controller asks of the browser, and how little it draws.

use super::page::Page;
use crate::browser::fake::clock;
use crate::state::action::{Action, Request};
use crate::state::controller::{Detail, Effect, Input, Redraw};
use crate::state::desk::Theme;

/// The effects of an action, without the events and attributes that every refresh has.
fn effects_of(page: &mut Page, action: Action) -> Vec<Effect> {
    page.effects.clear();
    page.act(action);
    let is_routine = |effect: &Effect| matches!(effect, Effect::Event(..) | Effect::Attribute(..));
    page.effects.retain(|effect| !is_routine(effect));
    page.effects.clone()
}

#[test]
fn what_only_a_browser_can_do_is_an_effect() {
    let (mut page, leader) = Page::led();
    let script = page.model.script();
    assert_eq!(
        effects_of(&mut page, Action::CopyScript),
        [Effect::Copy(script.clone())]
    );
    let (name, text) = ("raft.scope".to_owned(), script);
    assert_eq!(
        effects_of(&mut page, Action::Runs(Request::SaveFile)),
        [Effect::SaveFile { name, text }]
    );
    let (theme, is_stored) = (Theme::Light, true);
    assert_eq!(
        effects_of(&mut page, Action::Theme),
        [Effect::Theme { theme, is_stored }]
    );

    page.click(&format!("[data-server={leader}]"));
    let selected = page.screen.desk.selected_server().unwrap();
    assert_eq!(
        effects_of(&mut page, Action::Close),
        [Effect::FocusServer(selected)]
    );
    assert_eq!(effects_of(&mut page, Action::Close), [Effect::Leave]);
}

#[test]
fn a_run_is_stored_a_moment_after_an_act_and_the_tabs_history_then_names_it() {
    let (mut page, _) = Page::led();
    let named = |page: &Page| {
        let mut effects = page.effects.iter();
        effects.any(|effect| matches!(effect, Effect::Stamp { stamp, .. } if stamp.id.is_some()))
    };
    page.wait(400.0);
    page.run("crash S1");
    page.wait(250.0);
    assert!(!named(&page));
    page.wait(100.0);
    assert!(named(&page));
}

#[test]
fn the_host_page_hears_of_a_violation_once() {
    let mut page = Page::at("?paused&scenario=variant-longest-log-wins");
    for _ in 0..40 {
        page.press("PageDown");
        page.advance(100);
    }
    let violations = page.effects.iter().filter_map(|effect| match effect {
        Effect::Event("quorum-violation", details) => Some(&details[1]),
        _ => None,
    });
    let violated = page.screen.view.violations.iter();
    let expected: Vec<_> = violated
        .map(|own| ("invariant", Detail::Text(own.invariant.to_owned())))
        .collect();
    let heard: Vec<_> = violations.collect();
    assert!(!heard.is_empty());
    assert_eq!(heard.len(), expected.len());
    assert!(expected.iter().all(|one| heard.contains(&one)));
}

#[test]
fn between_two_events_a_frame_only_moves_the_ring_and_out_of_sight_nothing_moves() {
    let (mut page, _) = Page::led();
    page.advance(500);
    page.press("c");
    page.press(" ");
    page.frame();
    let start = clock();
    let frames = (1..=5).map(|frame| page.send(Input::Frame(start + f64::from(frame))));
    let motions = frames.filter(|redraw| matches!(redraw, Redraw::Motion(_)));
    assert!(motions.count() >= 4);

    page.send(Input::Seen(false));
    let before = page.now();
    page.wait(500.0);
    assert_eq!(page.now(), before);
    page.send(Input::Seen(true));
    page.wait(500.0);
    assert!(page.now() > before);
}
