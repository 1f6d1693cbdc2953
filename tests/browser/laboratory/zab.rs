//! Zab's phases on a small screen.

use crate::page::Page;
use quorumscope_tests::browser::{Scheme, Screen};
use serde_json::json;

/// A script that runs Zab, standing still at its beginning.
#[track_caller]
fn running(script: &str) -> Page {
    let page = Page::still();
    page.ask(&format!(
        "(cluster.load({}), cluster.pause())",
        json!(script)
    ));
    page.see("[data-protocol=zab][aria-pressed=true]");
    page
}

/// Lets time pass until this is so of the `servers`.
#[track_caller]
fn pass_until(page: &Page, so: &str) {
    let script = format!(
        "const cluster = $('quorum-scope');
         const end = cluster.time + 10_000;
         const is = () => {{ const servers = cluster.view().servers; return Boolean({so}); }};
         while (cluster.time < end && !is()) await cluster.advance(1);
         return is();"
    );
    assert_eq!(page.execute(&script, &[]), true, "it never comes: {so}");
    page.next_frame();
}

#[test]
fn on_a_small_screen_a_phase_is_not_cut_off() {
    let page = running("quorumscope 1\nprotocol zab\n");
    page.show_on(Screen::PHONE, Scheme::Light);
    let inside = "const [ring, ...names] = $$('.ring, .seat .name');
        const outer = ring.getBoundingClientRect();
        return names.every(name => {
            const { left, right } = name.getBoundingClientRect();
            return left >= outer.left && right <= outer.right;
        });";
    page.next_frame();
    assert_eq!(page.execute(inside, &[]), true);
    pass_until(&page, "servers.every(it => it.zab.phase === 'broadcast')");
    assert_eq!(page.execute(inside, &[]), true);
}
