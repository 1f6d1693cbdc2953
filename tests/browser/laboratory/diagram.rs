//! The space-time diagram as a reader meets it.

use crate::page::{Page, time};
use serde_json::json;

fn with_diagram() -> Page {
    let (page, _) = Page::led();
    page.show("Messages");
    page.see(".time .now");
    page
}

/// Where the line of now stands, in CSS pixels of the window.
#[track_caller]
fn now(page: &Page) -> (f64, f64) {
    let place = page.eval(
        "(() => { const box = $('.time .now circle').getBoundingClientRect();
          return [box.x + box.width / 2, box.y + box.height / 2]; })()",
    );
    (place[0].as_f64().unwrap(), place[1].as_f64().unwrap())
}

/// A message whose middle lies under no other.
#[track_caller]
fn message(page: &Page) -> String {
    let id = page.eval(
        "[...$$('[data-arrow]')].find(arrow => {
            const box = arrow.getBoundingClientRect();
            const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
            return arrow.getRootNode().elementFromPoint(x, y) === arrow;
        }).dataset.arrow",
    );
    format!("[data-arrow={}]", id.as_str().unwrap())
}

#[test]
fn the_line_of_now_moves_the_ring() {
    let page = with_diagram();
    let led = time(&page.view());
    page.see(".time .leading");
    let (x, y) = now(&page);
    page.drag_along(&[(x, y), (x - 60.0, y)]);
    page.next_frame();
    let earlier = time(&page.view());
    assert!(earlier < led - 20.0, "{earlier} after {led}");
    assert!((now(&page).0 - (x - 60.0)).abs() < 2.0);
    page.click(".time .now");
    page.press("End");
    page.next_frame();
    assert!((time(&page.view()) - led).abs() < 0.001);
}

#[test]
fn a_message_that_is_pointed_at_is_explained_and_lights_its_ends() {
    let page = with_diagram();
    page.hover(&message(&page));
    page.see(".time .pointed");
    let hint = page.text(".time-room .pointer-note");
    assert!(hint.contains("Sent at"), "{hint}");
    page.wait_until("$$('.server.lit').length === 2");
}

#[test]
fn a_click_leaves_what_led_to_a_moment_and_fades_the_rest() {
    let page = with_diagram();
    page.advance(200);
    assert_eq!(page.eval("$$('.time .veil').length"), json!(0));
    let message = message(&page);
    page.click(&message);
    page.see(".time .veil");
    page.see(".time .arrow.faded");
    page.click(&message);
    page.wait_until("$('.time .veil') === null");
}

#[test]
fn what_led_to_now_can_be_asked_for_by_keyboard() {
    let page = with_diagram();
    page.eval("$('.time .now').focus()");
    page.press("ArrowDown");
    page.press("Enter");
    page.see(".time .veil");
    let now = page.attribute(".time .now", "aria-valuetext").unwrap();
    assert!(
        now.contains(" s, S2: S2's election timer. Set at "),
        "{now}"
    );
    // A sighted reader finds the same text beside the line.
    assert!(
        page.text(".time-room .pointer-note")
            .contains("election timer")
    );
    page.press("Escape");
    page.wait_until("$('.time .veil') === null");
}

#[test]
fn what_is_written_above_the_lanes_never_overlaps() {
    let page = with_diagram();
    page.see(".time .timer-name");
    let overlaps = "(() => {
        const boxes = $$('.time :is(.marks, .folds, .phases) text').map(text => text.getBoundingClientRect());
        return boxes.filter((one, place) => boxes.slice(0, place).some(other =>
            one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom)).length;
    })()";
    let mut folds = 0;
    for _ in 0..30 {
        page.advance(37);
        page.next_frame();
        assert_eq!(page.eval(overlaps), json!(0));
        folds += page
            .eval("$$('.time .folds text').length")
            .as_u64()
            .unwrap();
    }
    assert!(folds > 0);
}
