//! A step of the run restyles few elements. Unlike a time, that count does not depend on the machine.

use quorumscope_tests::browser::{Browser, Site};

const CATEGORY: &str = "disabled-by-default-devtools.timeline.invalidationTracking";
/// Chromium records this event for each element whose style it computes.
const RESTYLED: &str = "StyleResolver::ResolveStyle";

const STEPS: usize = 3;
const MOST_PER_STEP: usize = 60;

/// The mean number of elements that are restyled when a calm cluster sends its heartbeats.
fn restyled_per_step(browser: &Browser) -> usize {
    let run = |line: &str| {
        browser.eval(&format!("$('quorum-scope').run({line:?})"));
        browser.wait_until("await afterFrames(2) && !$('.tries[aria-busy]')");
    };
    run("until leader");
    run("wait 500ms");
    browser.wait_for_transitions();
    browser.count_traced(RESTYLED);
    for _ in 0..STEPS {
        run("wait 5ms");
    }
    browser.count_traced(RESTYLED) / STEPS
}

#[test]
fn a_new_message_does_not_restyle_the_laboratory() {
    let site = Site::dist();
    let browser = Browser::tracing(&site, CATEGORY);
    browser.open("laboratory.html?paused");
    browser.wait_until("$('quorum-scope[data-ready]')");
    let restyled = restyled_per_step(&browser);
    // A count of 0 would mean that Chromium has renamed the event.
    assert!(
        (1..=MOST_PER_STEP).contains(&restyled),
        "{restyled} elements"
    );
}
