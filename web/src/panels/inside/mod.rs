//! The inside of a server: its variables, its latest event with the rules that it checked, and the way to its other events.

mod event;
mod variables;

use quorumscope_core::ids::ServerId;
use quorumscope_core::time::Time;
use quorumscope_core::view::inside::{Bearing, InsideView, Moment};
use yew::prelude::*;

use super::parts::clock;
use crate::state::action::Action;
use crate::state::inside::{Shown, Wish};

#[derive(Properties, PartialEq)]
pub(crate) struct InsideProps {
    pub(crate) shown: Shown,
    pub(crate) on: Callback<Action>,
    /// What is folded away below the event.
    #[prop_or_default]
    pub(crate) children: Html,
}

#[function_component]
pub(crate) fn Inside(props: &InsideProps) -> Html {
    let picked = use_state(|| None::<&'static str>);
    let shown = &props.shown;
    let Some(view) = shown.view.as_deref() else {
        return Html::default();
    };
    let rules = view.event.as_ref().map_or(&[][..], |event| &event.rules);
    // The rule to run to is the one that the reader has picked, or else the one that has decided.
    let wanted = rules.iter().position(|rule| Some(rule.name) == *picked);
    let wanted = wanted.or_else(|| {
        rules
            .iter()
            .position(|rule| rule.bearing == Bearing::Decides)
    });
    let pick = Callback::from(move |name| picked.set(Some(name)));
    let wish = |wish| ask(&props.on, wish);
    let server = view.server;
    html! {
        <>
            <div class="workings">
                { variables::variables(view) }
                { match &view.event {
                    Some(event) => event::event(event, wanted, &pick, shown.can_switch.then_some(&props.on)),
                    None => html! { <p class="handled hint">{ no_event(view) }</p> },
                } }
                <div class="folds">
                    { recent(view, shown, &props.on) }
                    { props.children.clone() }
                </div>
            </div>
            <div class="stepper">
                <p class="hint" role="status">{ shown.remark.as_deref().unwrap_or_default() }</p>
                <button type="button" data-go="back" data-repeats="last-event" title={format!("Go back to the previous event of {server}")} onclick={wish(Wish::Back)}>{ "‹ Last event" }</button>
                <button type="button" data-go="next" data-repeats="next-event" title={format!("Run to the next event of {server}")} onclick={wish(Wish::On(None))}>{ "Next event ›" }</button>
                <button type="button" data-go="rule" disabled={wanted.is_none()} title={format!("Run until this rule next decides on {server}")}
                    onclick={wish(Wish::On(wanted.map(|place| rules[place].name)))}>
                    { wanted.map_or_else(|| "Run to a rule".to_owned(), |place| format!("Run to rule {}", place + 1)) }
                </button>
            </div>
        </>
    }
}

fn ask(on: &Callback<Action>, wish: Wish) -> Callback<MouseEvent> {
    on.reform(move |_| Action::Inside(wish.clone()))
}

fn no_event(view: &InsideView) -> String {
    if view.searched_from == Time::ZERO {
        format!("Routine aside, {} has had no event yet.", view.server)
    } else {
        format!(
            "{} has handled only routine, such as heartbeats, since {}.",
            view.server,
            clock(view.searched_from)
        )
    }
}

/// The server's events around this instant, each a click away.
fn recent(view: &InsideView, shown: &Shown, on: &Callback<Action>) -> Html {
    let current = view.event.as_ref().map(|event| &event.moment);
    let row = |moment: &Moment| {
        html! {
            <li>
                <button type="button" aria-current={(Some(moment) == current).then_some("true")} onclick={ask(on, Wish::GoTo(moment.clone()))}>
                    <span>{ &moment.title }</span><time translate="no">{ clock(moment.time) }</time>
                </button>
            </li>
        }
    };
    let with_routine = shown.with_routine;
    html! {
        <details class="more recent">
            <summary>{ "Its recent events" }</summary>
            <ol>{ for view.recent.iter().map(row) }</ol>
            <label>
                <input type="checkbox" checked={with_routine} onchange={on.reform(move |_: Event| Action::Inside(Wish::Routine(!with_routine)))} />
                { "Include heartbeats and other routine" }
            </label>
        </details>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct InsidePartProps {
    pub(crate) shown: Shown,
    /// How many servers there are to choose from.
    pub(crate) servers: usize,
    pub(crate) on: Callback<Action>,
}

/// The same in a figure, below a choice of the server.
#[function_component]
pub(crate) fn InsidePart(props: &InsidePartProps) -> Html {
    let shown = &props.shown;
    let choice = |server: ServerId| {
        html! {
            <button type="button" aria-pressed={(shown.server == Some(server)).to_string()} data-inside={server.to_string()}
                onclick={ask(&props.on, Wish::Server(server))}>{ server.to_string() }</button>
        }
    };
    html! {
        <div class="inside-server">
            <div class="choice" role="group" aria-label="Server">
                <b>{ "Inside" }</b>
                { for (1..=props.servers as u16).map(ServerId::new).map(choice) }
            </div>
            <Inside shown={shown.clone()} on={props.on.clone()} />
        </div>
    }
}
