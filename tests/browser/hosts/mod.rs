//! Every recipe of `docs/teaching/course-pages.md`, followed to the letter, and what its reader meets.

mod accessible;
mod course;
mod crowded;
mod engines;
mod frameworks;
mod looks;
mod markdown;
mod pages;
mod present;
pub(crate) mod recipes;
mod safari;
mod slides;

pub(crate) use course::Course;

use serde_json::json;

/// Notes on the page which keys reach it.
const NOTE_KEYS: &str =
    "window.reached = []; addEventListener('keydown', event => reached.push(event.key));";

/// The link of every recipe crashes the leader of its figure, which then elects another.
#[track_caller]
fn the_link_crashes_the_leader(course: &Course) {
    let roles = course.roles();
    assert_eq!(roles.len(), 3, "{roles:?}");
    let leader = roles.iter().position(|role| role == "leader");
    let leader = leader.expect("the figure starts with a leader") + 1;
    course.click("a[data-quorum='crash leader']");
    course.see(&format!("[data-server=S{leader}][data-up=false]"));
    course.wait_until("$('quorum-scope').playing");
    course.figure("await figure.advance(1000)");
    assert!(course.roles().contains(&"leader".to_owned()));
}

/// A script between the tags arrives with its empty lines, quotation marks and angle brackets.
#[track_caller]
fn the_long_script_arrives_whole(course: &Course, page: &str) {
    course.visit(page);
    course.figure("await figure.advance(2000)");
    let data = course.figure("figure.view().znodes.map(znode => znode.data)");
    assert!(data.to_string().contains("x < y"), "{data}");
    assert_eq!(course.eval("$$('quorum-scope >>> .notice').length"), 0);
}

/// Keys that the figure uses do not reach the page around it, until Escape gives the focus back.
#[track_caller]
fn keys_stay_in_the_figure(course: &Course) {
    course.execute(NOTE_KEYS, &[]);
    let address = course.eval("location.href");
    // A click on something that is no control leaves the focus in the figure.
    course.click("quorum-scope >>> time");
    course.wait_until("document.activeElement === $('quorum-scope')");
    for key in ["ArrowLeft", "ArrowRight", "Space", "Space", "."] {
        course.press(key);
    }
    assert_eq!(course.eval("reached"), json!([]), "keys reached the page");
    assert_eq!(course.eval("location.href"), address);
    course.press("Escape");
    course.wait_until("document.activeElement !== $('quorum-scope')");
    course.press("x");
    assert_eq!(course.eval("reached"), json!(["x"]));
}

/// Time stands still in a figure that plays and that nobody can see, and goes on when it is seen.
#[track_caller]
fn it_stands_still_while_hidden(course: &Course, hide: impl FnOnce(), show: impl FnOnce()) {
    course.figure("figure.play()");
    let start = course.figure("figure.time");
    let passes = |since: &serde_json::Value| format!("$('quorum-scope').time > {since}");
    course.wait_until(&passes(&start));
    hide();
    course.wait_until_time_stands();
    let hidden = course.figure("figure.time");
    show();
    course.wait_until(&passes(&hidden));
    course.figure("figure.pause()");
}
