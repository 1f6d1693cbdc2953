//! The acts with fixed places: those on the cluster below the ring, and on a phone those on the selection at the thumb.

use std::rc::Rc;

use yew::prelude::*;

use super::split::SplitMenu;
use super::{offer, request};
use crate::browser::focus::scroll_to_panels;
use crate::input::intent::{Intent, Target};
use crate::menus::cluster::ClusterAct;
use crate::menus::offers::Offer;
use crate::menus::split::Sides;
use crate::state::action::Action;
use crate::state::desk::Refusal;

/// The acts that add a server or a client. They are the header's context, because its menu More has them.
#[derive(Clone, PartialEq, Default)]
pub(crate) struct Additions(Vec<ClusterAct>);

impl Additions {
    pub(crate) fn among(acts: &[ClusterAct]) -> Self {
        let adds = |act: &&ClusterAct| matches!(act.handle, "add-server" | "add-client");
        Self(acts.iter().filter(adds).cloned().collect())
    }
}

/// The handle of the act that was pressed although it cannot be done.
type Refused = UseStateHandle<Option<&'static str>>;

/// A button that cannot act keeps the focus and says why when it is pressed, because a finger sees no tooltip.
fn button(act: &ClusterAct, refused: &Refused, on: &Callback<Action>) -> Html {
    let (handle, lines) = (act.handle, act.lines.clone());
    let (on, refused) = (on.clone(), refused.setter());
    let onclick = move |_: MouseEvent| {
        refused.set(lines.is_err().then_some(handle));
        match lines.as_deref() {
            Ok([line]) => on.emit(Action::Intent(Intent::Run(line.clone()))),
            Ok(lines) => on.emit(Action::Try(lines.to_vec())),
            Err(_) => {}
        }
    };
    let lines = act.lines.as_ref();
    let title = lines.map_or_else(Clone::clone, |lines| lines.join("\n"));
    let command = lines.ok().and_then(|lines| lines.last().cloned());
    let repeats = matches!(handle, "request" | "add-client").then_some(handle);
    html! {
        <button key={handle} type="button" data-act={handle} data-repeats={repeats} data-command={command} {title}
            aria-disabled={lines.is_err().then_some("true")} data-stays={lines.is_err().then_some("")} {onclick}>{ act.label }</button>
    }
}

fn reason(acts: &[ClusterAct], refused: &Refused) -> Option<String> {
    let act = acts.iter().find(|act| Some(act.handle) == **refused)?;
    act.lines.clone().err()
}

#[derive(Properties, PartialEq)]
pub(super) struct AddProps {
    pub(super) on: Callback<Action>,
}

#[function_component]
pub(super) fn AddButtons(props: &AddProps) -> Html {
    let Additions(acts) = use_context().unwrap_or_default();
    let refused = use_state_eq(|| None);
    html! {
        <>
            <>{ for acts.iter().map(|act| button(act, &refused, &props.on)) }</>
            <p role="alert">{ reason(&acts, &refused) }</p>
        </>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct ClusterActsProps {
    pub(crate) acts: Rc<[ClusterAct]>,
    pub(crate) sides: Rc<Sides>,
    pub(crate) on: Callback<Action>,
}

#[function_component]
pub(crate) fn ClusterActs(props: &ClusterActsProps) -> Html {
    let refused = use_state_eq(|| None);
    let button = |act: &ClusterAct| button(act, &refused, &props.on);
    let buttons = |handles: &'static [&str]| {
        let acts = props.acts.iter();
        acts.filter(|act| handles.contains(&act.handle)).map(button)
    };
    let request = props.acts.iter().find(|act| act.handle == "request");
    let request = request.map(|act| request::buttons(button(act), &act.rivals, &props.on));
    let setter = refused.setter();
    let forget = Callback::from(move |()| setter.set(None));
    html! {
        <div class="cluster-acts" role="group" aria-label="Act on the cluster" onfocusout={forget.reform(|_| ())} onpointerleave={forget.reform(|_| ())}>
            { request.unwrap_or_default() }
            <>{ for buttons(&["crash"]) }</>
            <SplitMenu sides={props.sides.clone()} on={props.on.clone()} />
            <>{ for buttons(&["restart", "heal"]) }</>
            <p role="status">{ reason(&props.acts, &refused) }</p>
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct ThumbActsProps {
    pub(crate) selected: Target,
    pub(crate) is_inspected: bool,
    pub(crate) offers: Vec<Offer>,
    pub(crate) refused: Option<Refusal>,
    pub(crate) on: Callback<Action>,
}

/// The first acts on what is selected. Only a phone shows them, because there the panels are far below the ring.
#[function_component]
pub(crate) fn ThumbActs(props: &ThumbActsProps) -> Html {
    const MOST: usize = 4;
    let on = &props.on;
    let button = |offer: &Offer| offer::button(offer, None, on, html! { offer.name() });
    if matches!(props.selected, Target::Server(_) | Target::Znode { .. }) && !props.is_inspected {
        // The reader has the bar beside it. These buttons are handles for the scripts of a host page.
        return html! { <div hidden=true>{ for props.offers.iter().map(|offer| html! { <p>{ button(offer) }</p> }) }</div> };
    }
    let first = props.offers.iter().filter(|offer| offer.group.is_none());
    let buttons = first.take(MOST).map(button);
    let show_details = |event: MouseEvent| scroll_to_panels(&event.target_unchecked_into());
    let name = props.selected.name();
    html! {
        <div class="thumb-acts" role="group" aria-label={format!("Act on {name}")}>
            { offer::refusal(props.refused.as_ref()) }
            <b>{ name }</b>
            <button type="button" class="details" onclick={show_details}>{ "Details" }</button>
            <button type="button" class="square" aria-label="Close the actions" onclick={on.reform(|_: MouseEvent| Action::Close)}>{ "×" }</button>
            <div>{ for buttons }</div>
        </div>
    }
}
