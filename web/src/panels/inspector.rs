//! What is selected: first what the last event changed, then the rest, then what can be done.

use yew::prelude::*;

use super::offer;
use crate::fixed::Fixed;
use crate::input::intent::Target;
use crate::inspector::facts::Fact;
use crate::menus::offers::Offer;
use crate::menus::operators::MEMBERS;
use crate::state::action::Action;
use crate::state::desk::Refusal;
use crate::state::snapshot::Snapshot;
use crate::widgets::words::{Words, worded};

/// Properties of [`Inspector`].
#[derive(Properties, PartialEq)]
pub struct InspectorProps {
    /// What is shown.
    pub shown: Fixed<Snapshot>,
    /// What is selected.
    pub selected: Option<Target>,
    /// What was asked for and refused.
    pub refused: Option<Refusal>,
    /// What the reader wants.
    pub on: Callback<Action>,
}

/// The inspector.
#[function_component]
pub fn Inspector(props: &InspectorProps) -> Html {
    let Some(target) = &props.selected else {
        let things = match props.shown.view.protocol.system() {
            Some(_) => "a server, a message or a record of the log",
            None if props.shown.view.scene.is_some() => "a server, a client or a message",
            None if !crate::menus::offers::has_znodes(&props.shown.view) => {
                "a server, a client, a message, an entry of the log or a key"
            }
            None => "a server, a client, a message, an entry of the log or a znode",
        };
        let text = format!(
            "Click {things} to see what it knows and what you can do with it. Time stands still until you act or close it."
        );
        return html! { <p class="empty">{ worded(&text) }</p> };
    };
    let close = props.on.reform(|_: MouseEvent| Action::Close);
    let shown = &props.shown;
    html! {
        <div class="inspector" data-target={target.name()}>
            <div class="title">
                <h2>{ target.name() }</h2>
                <button type="button" class="square" aria-label="Close the inspector" onclick={close}>{ "×" }</button>
            </div>
            { buttons(&shown.offers, &props.on) }
            { offer::refusal(props.refused.as_ref()) }
            if shown.facts.is_empty() {
                <p class="empty">{ gone(target) }</p>
            } else {
                { facts(&shown.facts) }
            }
        </div>
    }
}

/// What is said of something that is there no more.
const fn gone(target: &Target) -> &'static str {
    match target {
        Target::Message(_) => "It has arrived, or was lost: it is in flight no more.",
        Target::Entry { .. } => "This server's log does not hold it.",
        Target::Znode { .. } => "No such znode is held there now.",
        Target::Server(_) | Target::Client(_) | Target::Link(..) => {
            "It is not there at this instant."
        }
    }
}

fn facts(facts: &[Fact]) -> Html {
    let changed = facts.iter().filter(|fact| fact.before.is_some()).count();
    let (fresh, rest) = facts.split_at(changed);
    let mut words = Words::default();
    let mut row = |fact: &Fact| row(fact, &mut words);
    html! {
        <>
            if changed > 0 {
                <h3>{ "Changed by the last event" }</h3>
                <dl class="facts fresh">{ for fresh.iter().map(&mut row) }</dl>
            }
            <dl class="facts">{ for rest.iter().map(&mut row) }</dl>
        </>
    }
}

fn row(fact: &Fact, words: &mut Words) -> Html {
    html! {
        <div key={fact.name.clone()}>
            <dt>{ words.html(&fact.name) }</dt>
            <dd>
                if let Some(before) = &fact.before {
                    <del>{ before }</del>{ " → " }
                }
                { &fact.value }
            </dd>
        </div>
    }
}

/// A button for everything that can be done. What is wanted less often is folded away, by what it is
/// about.
fn buttons(offers: &[Offer], on: &Callback<Action>) -> Html {
    let button = |offer: &Offer| offer::button(offer, None, on, html! { &offer.label });
    let all = |group: &[Offer]| -> Html {
        let lines = offer::lines(group).map(|line| match &line[0].row {
            None => button(&line[0]),
            Some(row) => html! { <span class="alternatives" key={row.clone()}><span>{ row }</span>{ for line.iter().map(button) }</span> },
        });
        lines.collect()
    };
    let groups = offer::groups(offers).map(|(name, group)| match name {
        None => html! { <div class="offers" key="first">{ all(group) }</div> },
        Some(name) => html! {
            <details key={name} class="more">
                <summary>{ name }</summary>
                <div class="offers">
                    { all(group) }
                    if name == MEMBERS {
                        <button type="button" onclick={on.reform(|_: MouseEvent| Action::Members(None))}>{ "Members …" }</button>
                    }
                </div>
            </details>
        },
    });
    html! { <div class="acts">{ for groups }</div> }
}
