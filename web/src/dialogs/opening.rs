//! The progress of a run that is being opened.

use yew::prelude::*;

use super::modal::Modal;

pub(crate) fn replay(percent: u64, cancel: &Callback<()>) -> Html {
    let progress = html! {
        <>
            <p>{ "This run is long, and the servers are replaying it." }</p>
            <progress aria-label="Replayed" max="100" value={percent.to_string()}></progress>
        </>
    };
    dialog("Opening the run".into(), progress, cancel)
}

pub(crate) fn download(subject: &str, cancel: &Callback<()>) -> Html {
    let progress = html! {
        <>
            <p>{ "The laboratory begins with Raft, Zab and ZooKeeper, and downloads the rest once." }</p>
            <progress aria-label="Downloaded"></progress>
        </>
    };
    dialog(format!("Loading {subject}").into(), progress, cancel)
}

fn dialog(title: AttrValue, progress: Html, cancel: &Callback<()>) -> Html {
    // The page takes Escape before the browser can cancel the dialog.
    let escape =
        cancel.filter_reform(|event: KeyboardEvent| (event.key() == "Escape").then_some(()));
    html! {
        <div class="opening" onkeydown={move |event| { escape.emit(event); }}>
            <Modal {title} on={cancel.reform(|_| ())}>
                { progress }
                <button type="button" onclick={cancel.reform(|_: MouseEvent| ())}>{ "Cancel" }</button>
            </Modal>
        </div>
    }
}
