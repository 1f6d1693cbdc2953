//! The act Request, and the cells that show its entries.

use quorumscope_core::script::link::encode;

use super::page::{Page, server};

#[test]
fn a_zab_server_without_a_leader_shows_no_applied_value() {
    let mut page = Page::at("?paused&seed=5&protocol=zab");
    for line in [
        "wait 600ms",
        "partition leader-in-minority",
        "request leader",
        "wait 1s",
    ] {
        page.run(line);
    }
    assert_eq!(page.texts("[data-applied]"), ["x unset"; 3]);
}

#[test]
fn side_by_side_each_leader_gets_the_request() {
    let mut page = Page::at("?paused&seed=5&compare");
    page.advance(600);
    page.push("Request");
    page.see("[data-half=raft] [data-log=S1] [aria-label*='x = 1']");
    page.see("[data-half=zab] [data-log=S5] [aria-label*='x = 1']");
}

#[test]
fn a_figure_offers_request_only_if_its_author_says_so() {
    for (show, is_offered) in [("ring log request", true), ("ring log", false)] {
        let mut page = Page::open(
            "",
            "",
            &[
                ("show", show),
                ("servers", "3"),
                ("seed", "5"),
                ("start", "until S1 committed 1"),
            ],
        );
        page.click("[data-server=S1]");
        page.see(".menu [data-command='crash S1']");
        assert_eq!(page.has(".menu [data-command='request S1']"), is_offered);
        assert_eq!(page.has("[data-act=request]"), is_offered);
        page.press("Escape");
        if is_offered {
            page.click("[data-act=request]");
            assert_eq!(server(&page.view(), "S1")["last"], 2);
        }
    }
}

#[test]
fn the_requests_of_a_shared_run_go_to_the_leader_of_the_other_protocol() {
    let script = "seed 81\nat 500ms request S1\nat 700ms request S1\nat 700ms crash S1\nat 1.3s restart all\nend 1.6s";
    let link = encode(script);
    let mut page = Page::at(&format!("#run={link}"));
    for (protocol, request) in [("zab", "request S5"), ("raft", "request S1")] {
        page.click(&format!("[data-protocol={protocol}]"));
        page.see(&format!("[data-protocol={protocol}][aria-pressed=true]"));
        let script = page.script();
        assert_eq!(script.matches(request).count(), 2, "{script}");
        // The way back leads to the first branch, and opens no third.
        page.lacks("[data-branch=\"2\"], .notice");
    }
}
