//! The act Request, and the cells that show its entries.

use crate::figures::embedded::Course;
use crate::page::Page;

#[test]
fn request_is_the_first_act_below_the_ring_beside_a_leader_and_on_a_phone() {
    for protocol in ["raft", "zab", "etcd"] {
        let page = Page::at(&format!(
            "laboratory.html?paused&seed=5&protocol={protocol}"
        ));
        let leader = page.elect();
        page.advance(300);
        page.look_inside(&leader);
        for group in [".cluster-acts", ".near-acts", ".inspector .faults"] {
            page.reads(&format!("{group} button"), "Request");
        }
        page.resize(390, 844);
        page.click(&format!(
            ".thumb-acts div > [data-command='request {leader}']:first-child"
        ));
        page.see(&format!("[data-log={leader}] [aria-label*='x = 1']"));
    }
    let page = Page::at("laboratory.html?paused&protocol=chubby");
    page.reads(".cluster-acts button", "Crash leader");
}

#[test]
fn with_two_leaders_request_offers_both_and_no_button_moves() {
    const PLACES: &str =
        "$$('.cluster-acts > :not(p)').map(act => act.getBoundingClientRect().toJSON())";
    let page = Page::at("laboratory.html?paused&seed=5");
    page.resize(1366, 650);
    page.advance(600);
    page.see("[data-act=request]:not([aria-disabled])");
    page.wait_for_transitions();
    let places = page.eval(PLACES);
    page.run("partition S1 S2 | S3 S4 S5");
    page.run("timeout S5");
    page.advance(200);
    page.reads("[data-request=S1]", "S1 (term 1)");
    page.reads("[data-request=S5]", "S5 (term 2)");
    page.wait_for_transitions();
    assert_eq!(page.eval(PLACES), places);

    for leader in ["S1", "S5", "S1"] {
        page.press("c");
        page.see(&format!("[data-request={leader}]:focus"));
    }
    page.press("Enter");
    page.see("[data-log=S1] [aria-label*='x = 1']");
    page.click("[data-act=request]");
    page.see("[data-log=S5] [aria-label*='x = 2']");
    page.click("[data-server=S1]");
    page.press("c");
    page.see("[data-log=S1] [aria-label*='x = 3']");

    page.ask("cluster.show = 'ring log request'");
    page.click(".bar [data-request=S5]");
    page.see("[data-log=S5] [aria-label*='x = 4']");
}

#[test]
fn operations_stand_level_above_their_columns_until_the_log_outgrows_them() {
    let (page, leader) = Page::led();
    page.resize(1920, 1080);
    page.run(&format!("client A open {leader}"));
    page.advance(200);
    page.push("Request");
    page.advance(200);
    page.reads("[data-column='3'] .object:not(.minor)", "x = 1");
    page.reads("[data-column='2'] .minor", "open");
    page.reads("[data-column='1'] .minor", "no-op");
    page.reads("[data-applied=S5]", "x = 1");
    page.wait_until("$('.log').getBoundingClientRect().height > 0.9 * $('.log-room').clientHeight");
    for _ in 0..8 {
        page.push("Request");
    }
    // The columns get narrower before their operations are slanted.
    page.see("[data-column='11'] .object:not([transform])");
    for _ in 0..6 {
        page.push("Request");
    }
    page.reads("[data-column='17'] .object[transform]", "x = 15");
    assert_eq!(page.text("[data-entry='S5:3']"), "2");
}

#[test]
fn a_link_that_makes_a_request_has_a_step_for_it() {
    let page = Course::with(
        r##"<quorum-scope id="run" servers="3" seed="5" start="until S1 committed 1"></quorum-scope>
        <a href="#run" data-quorum="request leader">Ask</a>"##,
    );
    page.eval("document.querySelector('[data-quorum]').click()");
    page.see(".cues [data-step='0'][title^='S1 is asked to write x = 1']");
}
