//! Copies text, also where the Clipboard API is missing (plain http) or refused (frames of another origin).

use js_sys::{Function, Reflect};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Element, HtmlElement, HtmlTextAreaElement};
use yew::Callback;

use crate::page::action::Action;
use crate::page::frames::window;
use crate::page::hands::focused_within;
use crate::page::settings::Notice;
use crate::page::shell::Shell;

/// Copies `text`, and returns whether the browser allowed it. While a modal dialog is open, `container` must
/// be inside it, because nothing outside can be selected.
pub(crate) async fn copy(text: &str, container: &Element) -> bool {
    let clipboard = window().navigator().clipboard();
    if !clipboard.is_undefined() && JsFuture::from(clipboard.write_text(text)).await.is_ok() {
        return true;
    }
    copy_by_selection(text, container).unwrap_or(false)
}

/// Copies the script of a run, or tells the reader how else to get it.
pub(crate) fn copy_script(script: String, shell: &Shell, on: Callback<Action>) {
    let root = shell.root.clone();
    yew::platform::spawn_local(async move {
        if !copy(&script, &root).await {
            on.emit(Action::Notify(Notice {
                title: "The browser does not let this page copy.".to_owned(),
                errors: vec!["Open Share, select the script, and copy it yourself.".to_owned()],
            }));
        }
    });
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
