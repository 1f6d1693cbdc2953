//! Where an element and a pointer are, with the same answer in every browser under CSS `zoom`.
//!
//! Present, large figures, the clients' view and a host page may all magnify an element. A pointer's place is always in the
//! window's pixels. Safari, and Chrome before version 128, divide an element's rectangle by its zoom, so the two disagree.

use std::cell::OnceCell;

use wasm_bindgen::JsCast;
use web_sys::{DomRect, Element, HtmlElement, MouseEvent, ShadowRoot};

use super::frames::window;

thread_local! {
    static DIVIDES_BY_ZOOM: OnceCell<bool> = const { OnceCell::new() };
}

/// The rectangle of an element, in the window's pixels.
pub(crate) fn window_rect(element: &Element) -> DomRect {
    let rect = browser_rect(element);
    if DIVIDES_BY_ZOOM.with(|known| *known.get_or_init(|| divides_by_zoom() == Some(true))) {
        let zoom = zoom_of(element);
        rect.set_x(rect.x() * zoom);
        rect.set_y(rect.y() * zoom);
        rect.set_width(rect.width() * zoom);
        rect.set_height(rect.height() * zoom);
    }
    rect
}

/// Where a pointer is from the top left corner of an element, in the pixels in which that element is laid out.
pub(crate) fn pointer_in(element: &HtmlElement, event: &MouseEvent) -> (f64, f64) {
    let rect = window_rect(element);
    let scale = f64::from(element.offset_width()) / rect.width().max(1.0);
    let x = (f64::from(event.client_x()) - rect.left()) * scale;
    let y = (f64::from(event.client_y()) - rect.top()) * scale;
    (x, y)
}

#[expect(clippy::disallowed_methods, reason = "`window_rect` corrects it")]
fn browser_rect(element: &Element) -> DomRect {
    element.get_bounding_client_rect()
}

/// Measures a box of ten pixels that is magnified ten times. A browser's version would not tell, because the engines change.
fn divides_by_zoom() -> Option<bool> {
    let document = window().document()?;
    let probe: HtmlElement = document.create_element("div").ok()?.unchecked_into();
    let style = "all:initial;position:fixed;width:10px;zoom:10";
    probe.style().set_css_text(style);
    document.document_element()?.append_child(&probe).ok()?;
    let width = browser_rect(&probe).width();
    probe.remove();
    Some(width < 30.0)
}

/// The product of the zooms of an element and all its ancestors.
fn zoom_of(element: &Element) -> f64 {
    let parent = |child: &Element| {
        let host = || Some(child.parent_node()?.dyn_into::<ShadowRoot>().ok()?.host());
        child.parent_element().or_else(host)
    };
    let own_zoom = |element: Element| {
        let style = window().get_computed_style(&element).ok()??;
        let zoom = js_sys::parse_float(&style.get_property_value("zoom").ok()?);
        (zoom > 0.0).then_some(zoom)
    };
    let ancestors = std::iter::successors(Some(element.clone()), parent);
    ancestors.filter_map(own_zoom).product()
}
