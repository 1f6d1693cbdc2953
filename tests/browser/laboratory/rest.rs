//! A paused page does no work.

use std::thread::sleep;
use std::time::Duration;

use serde_json::json;

use crate::benchmark::{metric, metrics};
use crate::page::Page;

#[test]
fn a_paused_page_runs_no_script_and_no_animation() {
    let (page, leader) = Page::led();
    page.run(&format!("client A open {leader}"));
    page.run("client A create /app");
    page.ask("cluster.play()");
    page.see("[data-message]");
    page.ask("cluster.pause()");
    page.devtools("Performance.enable", &json!({}));
    let work = || {
        let all = metrics(&page);
        ["ScriptDuration", "RecalcStyleCount", "LayoutCount"]
            .map(|name| metric(&all, name).to_bits())
    };
    // What was under way at the pause may still end, but then a whole second must pass without work.
    let rests = (0..10).any(|_| {
        let before = work();
        sleep(Duration::from_secs(1));
        work() == before
    });
    page.devtools("Performance.disable", &json!({}));
    assert!(rests, "the page worked in each of ten seconds");
    let running = "figures().flatMap(root => root.getAnimations()).filter(one => one.playState === 'running').length";
    assert_eq!(page.eval(running), 0);
}
