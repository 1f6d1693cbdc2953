//! The progress of a run that is being opened.

use yew::prelude::*;

use super::modal::Modal;
use crate::state::action::Action;
use crate::state::controller::Download;

pub(crate) fn replay(percent: u64, on: &Callback<Action>) -> Html {
    let progress = html! {
        <>
            <p>{ "This run is long, and the servers are replaying it." }</p>
            <progress aria-label="Replayed" max="100" value={percent.to_string()}></progress>
        </>
    };
    dialog("Opening the run".into(), progress, on)
}

pub(crate) fn download(download: &Download, on: &Callback<Action>) -> Html {
    let subject = download.subject;
    if let Some(advice) = &download.failure {
        let action = download.pending.clone().into_action();
        let onclick = action.map(|action| on.reform(move |_: MouseEvent| action.clone()));
        let failure = html! {
            <>
                <p role="alert">{ format!("Your run is as it was. {advice}") }</p>
                <button type="button" class="primary" {onclick}>{ "Try again" }</button>
            </>
        };
        return dialog(format!("Cannot load {subject}").into(), failure, on);
    }
    let progress = html! {
        <>
            <p>{ "The laboratory begins with Raft, Zab and ZooKeeper, and downloads the rest once." }</p>
            <progress aria-label="Downloaded"></progress>
        </>
    };
    dialog(format!("Loading {subject}").into(), progress, on)
}

fn dialog(title: AttrValue, content: Html, on: &Callback<Action>) -> Html {
    html! {
        <Modal {title} class="opening" on={on.clone()}>
            { content }
            <button type="button" onclick={on.reform(|_: MouseEvent| Action::Close)}>{ "Cancel" }</button>
        </Modal>
    }
}
