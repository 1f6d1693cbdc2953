//! The progress of a long run that is being opened.

use yew::prelude::*;

use super::modal::Modal;

pub(crate) fn dialog(percent: u64, cancel: &Callback<()>) -> Html {
    // The page takes Escape before the browser can cancel the dialog.
    let escape =
        cancel.filter_reform(|event: KeyboardEvent| (event.key() == "Escape").then_some(()));
    html! {
        <div class="opening" onkeydown={move |event| { escape.emit(event); }}>
            <Modal title="Opening the run" on={cancel.reform(|_| ())}>
                <p>{ "This run is long, and the servers are replaying it." }</p>
                <progress aria-label="Replayed" max="100" value={percent.to_string()}></progress>
                <button type="button" onclick={cancel.reform(|_: MouseEvent| ())}>{ "Cancel" }</button>
            </Modal>
        </div>
    }
}
