//! Side by side: what each run's service keeps, in a few lines below its ring.

use std::rc::Rc;

use quorumscope_core::view::abbreviate;
use yew::prelude::*;

use super::nodes::tag;
use crate::panels::parts::badge;
use crate::pictures::board::Board;
use crate::state::store::{Kept, Node};

/// As many nodes as one run lists. Those that differ come first.
const MAX_NODES: usize = 40;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) kept: Rc<Kept>,
    pub(crate) other: Rc<Kept>,
    /// The name of the run.
    pub(crate) name: String,
}

/// A node that the other run lacks, or has with another value, is marked.
#[function_component]
pub(crate) fn Brief(Props { kept, other, name }: &Props) -> Html {
    let label = format!("Data under {name}");
    if let Some(tables) = kept.tables.clone() {
        return html! { <section class="brief tables" aria-label={label}><Board {tables} lit={Rc::default()} on={Callback::noop()} /></section> };
    }
    if kept.title.is_empty() {
        return html! { <div class="brief"></div> };
    }
    let differs = |node: &Node| match other.nodes.iter().find(|twin| twin.path == node.path) {
        Some(twin) => (&twin.value, twin.is_absent) != (&node.value, node.is_absent),
        None => other.omitted == 0,
    };
    let (different, same): (Vec<&Node>, Vec<&Node>) =
        kept.nodes.iter().partition(|node| differs(node));
    let item = |(place, node): (usize, &&Node)| {
        let is_different = place < different.len();
        html! {
            <li class={classes!(is_different.then_some("differs"), node.is_absent.then_some("absent"))} data-znode={node.path.clone()} title={node.path.clone()}>
                { for node.owner.map(badge) }
                <b translate="no">{ abbreviate(&node.path) }</b>
                { for node.value.iter().map(|value| html! { <span>{ " " }{ value }</span> }) }
                { for node.tags.iter().map(tag) }
                if is_different {
                    <span class="tag tone-warning">{ " differs" }</span>
                }
            </li>
        }
    };
    let more = kept.omitted + kept.nodes.len().saturating_sub(MAX_NODES);
    html! {
        <section class="brief listed" aria-label={label} tabindex="0">
            <ul>
                <li class="heading">{ &kept.title }{ if kept.nodes.is_empty() { ": none" } else { ":" } }</li>
                { for different.iter().chain(&same).take(MAX_NODES).enumerate().map(item) }
                if more > 0 {
                    <li class="heading">{ format!("and {more} more") }</li>
                }
            </ul>
        </section>
    }
}
