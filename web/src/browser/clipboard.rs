//! Copies text, also where the Clipboard API is missing (plain http) or refused (frames of another origin).

use js_sys::{Function, Reflect};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Element, HtmlElement, HtmlTextAreaElement};

use crate::browser::focus::focused_within;
use crate::browser::frames::window;

/// Copies `text`, and returns whether the browser allowed it. While a modal dialog is open, `container` must
/// be inside it, because nothing outside can be selected.
pub(crate) async fn copy(text: &str, container: &Element) -> bool {
    let clipboard = window().navigator().clipboard();
    if !clipboard.is_undefined() && JsFuture::from(clipboard.write_text(text)).await.is_ok() {
        return true;
    }
    copy_by_selection(text, container).unwrap_or(false)
}

/// Copies from a temporary field with `execCommand`, which needs a recent click but no permission.
fn copy_by_selection(text: &str, container: &Element) -> Option<bool> {
    let document = container.owner_document()?;
    let exec_command = Reflect::get(&document, &"execCommand".into()).ok()?;
    let exec_command: Function = exec_command.dyn_into().ok()?;
    let field: HtmlTextAreaElement = document.create_element("textarea").ok()?.unchecked_into();
    field.set_value(text);
    field.set_read_only(true);
    field.style().set_css_text("position:fixed;opacity:0");
    let focused = focused_within(container);
    container.append_child(&field).ok()?;
    field.select();
    let copied = exec_command.call1(&document, &"copy".into());
    field.remove();
    if let Some(focused) = focused {
        // The text is copied even if the focus cannot return.
        let _ = focused.unchecked_ref::<HtmlElement>().focus();
    }
    copied.ok()?.as_bool()
}
