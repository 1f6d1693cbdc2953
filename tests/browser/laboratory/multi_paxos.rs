//! The log of Multi-Paxos in the laboratory.

use crate::page::Page;

#[test]
fn the_log_shows_a_hole_and_then_the_ballot_that_fills_it() {
    let page = Page::at("laboratory.html?paused&seed=3&protocol=chubby");
    let label = |entry: &str| page.eval(&format!("$('[data-entry=\"{entry}\"]').ariaLabel"));
    page.run("timeout S1");
    page.advance(100);
    page.run("drop all Accept");
    page.run("client A open S1");
    page.advance(40);
    page.run("drop none");
    page.run("client B open S1");
    page.advance(26);
    page.run("crash S1");
    page.advance(20);
    page.see("[data-entry='S2:2'][data-kind='hole']");
    assert_eq!(label("S2:2"), "S2 slot 2, hole");
    page.run("timeout S2");
    page.advance(190);
    page.see("[data-entry='S2:2'][data-kind='no-op'][data-committed='true']");
    page.wait_until("$('[data-entry=\"S2:2\"]').ariaLabel.includes('executed')");
    assert_eq!(
        label("S2:2"),
        "S2 slot 2, ballot 2.S2 no-op, chosen and executed"
    );
}
