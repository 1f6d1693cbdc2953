//! How large an element is, as the browser lays it out.

use gloo_timers::callback::Timeout;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::{Element, ResizeObserver};
use yew::prelude::*;

use super::geometry::Size;

/// The size of the element in `host`, kept up to date; none until it is in the page. While it is
/// hidden the last size stays, `unseen` if it never had one.
#[hook]
pub fn use_size(host: &NodeRef, unseen: Size) -> Option<Size> {
    // No browser lays out a still picture: its size is given.
    #[cfg(not(target_family = "wasm"))]
    let paper = use_context::<Size>();
    #[cfg(target_family = "wasm")]
    let paper = None;
    let size = use_state_eq(|| paper);
    let setter = size.setter();
    use_effect_with(host.clone(), move |host| {
        let element = host.cast::<Element>();
        let first = element.as_ref().and_then(content_size);
        setter.set(Some(first.unwrap_or(unseen)));
        let watch = element.and_then(|element| watch(&element, setter));
        move || {
            if let Some((observer, _report)) = watch {
                observer.disconnect();
            }
        }
    });
    *size
}

/// The size of an element's content, in the whole pixels in which it is laid out. A hidden element has none.
///
/// A rectangle or an observer's `contentRect` would depend on CSS `zoom`, and differently in each browser.
fn content_size(element: &Element) -> Option<Size> {
    let style = web_sys::window()?.get_computed_style(element).ok()??;
    let pixels = |name: &str| {
        let value = style.get_property_value(name).unwrap_or_default();
        js_sys::parse_float(&value)
    };
    // The client size is rounded to the nearest pixel, and a picture that is a fraction too large would get a scroll bar.
    let inner = |client: i32, [size, before, after]: [&str; 3]| {
        (f64::from(client).min(pixels(size)) - pixels(before) - pixels(after)).floor()
    };
    let across = ["width", "padding-left", "padding-right"];
    let down = ["height", "padding-top", "padding-bottom"];
    let width = inner(element.client_width(), across);
    let height = inner(element.client_height(), down);
    (width > 0.0 && height > 0.0).then_some(Size { width, height })
}

/// How long a picture counts as resized, in milliseconds.
const SETTLES: u32 = 150;

/// Whether the size has changed a moment ago. What glides from place to place does not glide then: all
/// else is in its new place at once.
#[hook]
pub fn use_resizing(size: Size) -> bool {
    let settled = use_state_eq(|| size);
    let settle = settled.setter();
    use_effect_with(size, move |size| {
        let size = *size;
        let timer = Timeout::new(SETTLES, move || settle.set(size));
        move || drop(timer)
    });
    *settled != size
}

type Report = Closure<dyn Fn()>;

/// Reports the size of `element` to `setter` until the observer is disconnected.
fn watch(
    element: &Element,
    setter: UseStateSetter<Option<Size>>,
) -> Option<(ResizeObserver, Report)> {
    let watched = element.clone();
    let report = Report::new(move || {
        if let Some(size) = content_size(&watched) {
            setter.set(Some(size));
        }
    });
    let observer = ResizeObserver::new(report.as_ref().unchecked_ref()).ok()?;
    observer.observe(element);
    Some((observer, report))
}
