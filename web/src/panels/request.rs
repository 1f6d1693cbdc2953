//! The place of the button Request, below the ring and in a figure.

use yew::prelude::*;

use crate::input::intent::Intent;
use crate::menus::cluster::Rival;
use crate::state::action::Action;

/// Holds the `usual` button, or in the same room one button for each of several leaders.
pub(crate) fn buttons(usual: Html, rivals: &[Rival], on: &Callback<Action>) -> Html {
    let button = |rival: &Rival| {
        let (name, line) = (rival.id.to_string(), format!("request {}", rival.id));
        // The default leader inherits the usual button's handle, and by its key also the focus.
        let handle = rival.is_default.then_some("request");
        let action = Action::Intent(Intent::Run(line.clone()));
        html! {
            <button key={handle.unwrap_or(&name)} type="button" data-act={handle} data-request={name.clone()} data-command={line.clone()} data-repeats={line.clone()} title={line}
                onclick={on.reform(move |_: MouseEvent| action.clone())}>
                { &name }<span class="unseen">{ " (" }</span><small>{ &rival.term }</small><span class="unseen">{ ")" }</span>
            </button>
        }
    };
    let has_choice = !rivals.is_empty();
    html! {
        <div class="requests" role={has_choice.then_some("group")} aria-label={has_choice.then_some("Request to")}>
            { for rivals.iter().map(button).chain((!has_choice).then_some(usual)) }
        </div>
    }
}
