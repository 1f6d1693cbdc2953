//! Going back in time, and doing otherwise.

use quorumscope_core::time::Time;

use super::page::{Page, time};
use crate::state::action::Action;

#[test]
fn a_step_back_and_a_step_forward_lead_to_the_same_instant() {
    let (mut page, _) = Page::led();
    page.push("Step back");
    page.push("Step back");
    let here = page.view();
    page.push("Step back");
    assert!(time(&page.view()) <= time(&here));
    assert_ne!(page.view()["event"], here["event"]);
    page.push("Step forward");
    assert_eq!(page.view(), here);
}

#[test]
fn an_act_in_the_past_opens_a_branch_and_both_stay() {
    let (mut page, leader) = Page::led();
    page.advance(500);
    let first = page.view();
    page.lacks("[data-branch]");

    let middle = Time::from_micros(page.now().as_micros() / 2);
    page.act(Action::Seek(middle));
    page.see(".live[aria-pressed=false]");
    page.look_inside(&leader);
    page.click(&format!(".inspector [data-command='crash {leader}']"));
    page.see(&format!("[data-server={leader}][data-up=false]"));
    assert_eq!(page.count("[data-branch]"), 2);
    page.advance(300);
    let second = page.view();

    page.click("[data-branch][aria-pressed=false]");
    page.see(&format!("[data-server={leader}][data-up=true]"));
    page.press("l");
    assert_eq!(page.view()["time"], first["time"]);
    assert_eq!(page.view(), first);

    page.click("[data-branch][aria-pressed=false]");
    page.see(&format!("[data-server={leader}][data-up=false]"));
    page.press("l");
    assert_eq!(page.view(), second);

    page.push("Share");
    assert_eq!(page.count("dialog .branches li"), 2);
}
