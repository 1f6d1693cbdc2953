//! The moment of a commit: the servers that make the majority answer together.

use quorumscope_core::ids::ServerId;
use quorumscope_core::time::Duration;
use quorumscope_core::view::View;
use yew::prelude::*;

use super::geometry::{Layout, TIMER};
use crate::svg::number::{fine, num};

/// How long it is seen, in simulated time, so that a paused picture keeps it.
const SEEN: Duration = Duration::from_millis(10);

/// Whether one is seen now.
pub(super) fn is_seen(view: &View) -> bool {
    let mut commits = view.commit.iter();
    commits.any(|commit| view.time.since(commit.at) < SEEN)
}

/// A ring round each server that has the entry, and its way to the leader.
pub(crate) fn commit(view: &View, layout: &Layout) -> Html {
    let Some(commit) = &view.commit else {
        return Html::default();
    };
    let age = view.time.since(commit.at).as_micros() as f64 / SEEN.as_micros() as f64;
    if age >= 1.0 {
        return Html::default();
    }
    // Between the timer and the name beside it.
    let radius = num(TIMER * layout.scale() + 4.0).to_string();
    let opacity = fine(1.0 - age * age * age).to_string();
    // One that has crashed since has the entry, and yet no part in what goes on.
    let is_up = |holder: &&ServerId| view.servers.iter().any(|one| one.id == **holder && one.up);
    let holders = commit.holders.iter().filter(is_up).filter_map(|holder| {
        let at = layout.place((*holder).into())?;
        let way = layout.link(commit.leader.into(), (*holder).into());
        let way = way.filter(|_| *holder != commit.leader).map(|way| {
            let d = format!(
                "M{} {}L{} {}",
                num(way.from.x),
                num(way.from.y),
                num(way.to.x),
                num(way.to.y)
            );
            html! { <path class="way" {d} /> }
        });
        Some(html! {
            <g key={holder.number()} data-holds={holder.to_string()}>
                { for way }
                <circle cx={num(at.x).to_string()} cy={num(at.y).to_string()} r={radius.clone()} />
            </g>
        })
    });
    html! { <g class="agreed" data-explains="commit" aria-hidden="true" {opacity}>{ for holders }</g> }
}
