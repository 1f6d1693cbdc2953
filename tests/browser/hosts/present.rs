//! Present in the engines of Firefox and Safari, which measure a magnified picture differently from Chromium.

use super::engines::wait_until;
use fantoccini::key::Key;
use quorumscope_tests::browser::{Firefox, Site, Visitor, WebKit, workspace};
use serde_json::json;
use std::f64::consts::TAU;

const ROOT: &str = "document.querySelector('quorum-scope').shadowRoot";

/// The left, top, right and bottom edge of the places at which a pointer meets an element. The engines disagree about
/// rectangles, so the test asks for none.
#[track_caller]
fn area(visitor: &mut impl Visitor, selector: &str) -> [f64; 4] {
    let edges = visitor.execute(&format!(
        "const root = {ROOT}, xs = [], ys = [];
         for (let x = 0; x < innerWidth; x += 10) for (let y = 0; y < innerHeight; y += 10) {{
           if (root.elementFromPoint(x, y)?.closest({})) xs.push(x), ys.push(y);
         }}
         return xs.length ? [Math.min(...xs), Math.min(...ys), Math.max(...xs), Math.max(...ys)] : null;",
        json!(selector)
    ));
    serde_json::from_value(edges).unwrap_or_else(|_| panic!("{selector} is out of sight"))
}

fn middle([left, top, right, bottom]: [f64; 4]) -> (f64, f64) {
    (left.midpoint(right), top.midpoint(bottom))
}

#[track_caller]
fn click(visitor: &mut impl Visitor, selector: &str) {
    wait_until(
        visitor,
        &format!("{ROOT}.querySelector({})", json!(selector)),
    );
    let place = middle(area(visitor, selector));
    visitor.drag_along(&[place]);
}

#[track_caller]
fn reads(visitor: &mut impl Visitor, selector: &str, words: &str) {
    let text = format!("{ROOT}?.querySelector({})?.textContent", json!(selector));
    wait_until(visitor, &format!("{text}?.includes('{words}')"));
}

/// Keeps a file for a person to look at.
fn keep(name: &str, bytes: &[u8]) {
    let folder = workspace().join("target/screenshots");
    std::fs::create_dir_all(&folder).unwrap();
    std::fs::write(folder.join(name), bytes).unwrap();
}

fn a_lecture_works(visitor: &mut impl Visitor, engine: &str) {
    let site = Site::dist();
    let query = "?present&scenario=leader-crash";
    visitor.open(&format!("{}/laboratory.html{query}", site.address()));
    reads(visitor, ".present-bar .place", "1 of");
    visitor.press(Key::End.into());
    reads(visitor, "[data-present=next]", "last step");
    visitor.press(Key::Home.into());
    reads(visitor, ".present-bar .place", "1 of");
    visitor.press(Key::PageDown.into());
    reads(visitor, ".present-bar .place", "2 of");
    visitor.press(Key::Home.into());
    reads(visitor, ".present-bar .place", "1 of");
    keep(&format!("present-{engine}.png"), &visitor.screenshot());
    let [_, _, frame_right, frame_bottom] = area(visitor, ".lower");
    let [_, _, right, bottom] = area(visitor, "[data-log=S5]");
    let [_, bar_top, ..] = area(visitor, ".present-bar");
    assert!(right < frame_right && bottom < frame_bottom && frame_bottom < bar_top);

    click(visitor, "[data-server=S3] circle");
    click(visitor, "[data-near='crash S3']");
    wait_until(visitor, "figure.script.includes('crash S3')");
    click(visitor, "[data-present=next]");
    reads(visitor, ".present-bar .place", "1 of");

    let server = area(visitor, "[data-server=S5] circle");
    let (x, y) = middle(server);
    let radius = 0.75 * (server[3] - server[1]);
    let angles = (0..=24).map(|step| TAU * (0.75 + f64::from(step) / 24.0));
    let circle = angles.map(|angle| (x + radius * angle.cos(), y + radius * angle.sin()));
    visitor.drag_along(&circle.collect::<Vec<_>>());
    wait_until(visitor, &format!("{ROOT}.querySelector('[data-parting]')"));
    let parted = format!("return {ROOT}.querySelector('[data-parting]').dataset.parting;");
    assert_eq!(visitor.execute(&parted), "S5");
    keep(
        &format!("present-{engine}-partition.png"),
        &visitor.screenshot(),
    );

    visitor.execute(
        "window.HTMLAnchorElement.prototype.click = () => {};
         const { prototype } = window.XMLSerializer;
         const { serializeToString } = prototype;
         prototype.serializeToString = function (slide) {
           window.tooltips = (window.tooltips ?? 0) + slide.querySelectorAll('.pointer-note, [role=tooltip]').length;
           return serializeToString.call(this, slide);
         };
         window.URL.createObjectURL = (file) => (file.bytes().then((bytes) => (window.archive = [...bytes])), '');",
    );
    click(visitor, ".present-menu > summary");
    click(visitor, "[data-present=pictures]");
    wait_until(visitor, "window.archive");
    let archive = visitor.execute("return window.archive;");
    let archive: Vec<u8> = serde_json::from_value(archive).unwrap();
    keep(&format!("present-{engine}.zip"), &archive);
    assert!(String::from_utf8_lossy(&archive).contains("step-02.png\u{fffd}PNG"));
    assert_eq!(visitor.execute("return window.tooltips;"), 0);
}

#[test]
fn a_lecture_works_in_firefox() {
    a_lecture_works(&mut Firefox::start(), "firefox");
}

#[test]
fn a_lecture_works_in_the_engine_of_safari() {
    a_lecture_works(&mut WebKit::start(), "webkit");
}
