//! Going back in time, and doing otherwise.

use crate::page::{Page, server, time};

const SLIDER: &str = ".tape[role=slider]";

#[test]
fn the_scrubber_goes_back_by_keys_and_live_returns() {
    let (page, _) = Page::led();
    page.advance(500);
    let end = page.view();

    page.execute("$('.tape[role=slider]').focus()", &[]);
    page.press("Home");
    page.see(".live[aria-pressed=false]");
    let begin = page.view();
    assert!(time(&begin).abs() < f64::EPSILON, "{}", begin["time"]);
    assert_eq!(server(&begin, "S1")["term"], 0);
    page.see("[data-server=S1][data-term='0'][data-role=follower]");

    page.press("ArrowRight");
    let nudged = time(&page.view());
    assert!(nudged > 0.0 && nudged < time(&end), "{nudged}");
    page.press("ArrowLeft");
    assert!(time(&page.view()) < nudged);

    page.click(".live");
    page.see(".live[aria-pressed=true]");
    assert_eq!(page.view(), end);
}

#[test]
fn a_click_on_the_scrubber_goes_to_that_instant() {
    let (page, _) = Page::led();
    page.advance(500);
    let end = page.view();
    page.click(SLIDER);
    page.see(".live[aria-pressed=false]");
    let middle = time(&page.view());
    let share = middle / time(&end);
    assert!((0.49..0.51).contains(&share), "at {share} of the run");
    page.press("End");
    page.wait_until(&format!("$('quorum-scope').time === {}", time(&end)));
    assert_eq!(page.view(), end);
}
