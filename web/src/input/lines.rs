//! The lines of a pasted text, which a one-line field would join.

use js_sys::{Function, Reflect};
use wasm_bindgen::JsCast;
use web_sys::Event;

/// Word processors and note-taking apps copy a line break as one of the last four. `element/forms.js` has the same list.
const BREAKS: [char; 6] = ['\n', '\r', '\u{b}', '\u{85}', '\u{2028}', '\u{2029}'];

/// The lines of a text, without the empty lines at its ends.
pub(crate) fn split(text: &str) -> impl Iterator<Item = &str> {
    let parts = text.trim_matches(BREAKS).split("\r\n");
    parts.flat_map(|part| part.split(BREAKS))
}

/// Takes over the text of a `paste` event if it has several lines. The field then stays as it is.
pub(crate) fn take_pasted(event: &Event) -> Option<String> {
    let data = Reflect::get(event, &"clipboardData".into()).ok()?;
    let read: Function = Reflect::get(&data, &"getData".into())
        .ok()?
        .dyn_into()
        .ok()?;
    let text = read.call1(&data, &"text/plain".into()).ok()?.as_string()?;
    text.trim().contains(BREAKS).then(|| {
        event.prevent_default();
        text
    })
}
