//! Small pieces that pictures and panels share.

pub(crate) mod divider;
pub(crate) mod popover;
pub(crate) mod words;

use quorumscope_core::time::Time;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

/// A time on the run's clock: seconds with three decimals, so that its width stays the same.
pub(crate) fn clock(time: Time) -> String {
    let millis = time.as_micros() / 1_000;
    format!("{}.{:03} s", millis / 1_000, millis % 1_000)
}

/// An icon: a path in a square of 14.
pub(crate) fn icon(path: &'static str) -> Html {
    html! { <svg class="icon" width="14" height="14" viewBox="0 0 14 14" aria-hidden="true"><path d={path} fill="currentColor" /></svg> }
}

/// What stands in the field that an event comes from.
pub(crate) fn typed(event: &impl AsRef<web_sys::Event>) -> String {
    use wasm_bindgen::JsCast;
    let target = event.as_ref().target();
    let Some(target) = target else {
        return String::new();
    };
    match target.dyn_into::<HtmlInputElement>() {
        Ok(input) => input.value(),
        Err(other) => other
            .dyn_into::<HtmlSelectElement>()
            .map(|select| select.value())
            .unwrap_or_default(),
    }
}
