//! The logs at the present moment, at the indexes that matter there.

use std::collections::BTreeSet;

use quorumscope_trace::{Body, EventKind, Index};
use yew::prelude::*;

use crate::infer::Known;
use crate::run::{Run, Scene};
use crate::svg::number::num;
use crate::svg::shapes::{label, rect, term_class, title, translate};
use crate::svg::{lettering, real};

const WIDTH: f64 = 400.0;
const HEAD: f64 = 18.0;
/// The room for the dots between two indexes that are not neighbours.
const GAP: f64 = 12.0;

/// The indexes that a line names. 0 stands for none.
fn named(run: &Run, moment: usize) -> [Index; 3] {
    let Some(message) = run.message(moment) else {
        return match run.trace.events[moment].kind {
            EventKind::State { last, commit, .. } => [last.index, commit, 0],
            EventKind::Apply { index, .. } => [index, 0, 0],
            _ => [0; 3],
        };
    };
    let request = &run.request(message).body;
    match (&message.body, request) {
        (Body::Reply { reach, .. }, Body::Append { prev, .. }) => [*reach, prev.index, 0],
        (Body::Append { prev, commit, .. }, _) => [*commit, request.end().index, prev.index],
        _ => [request.end().index, 0, 0],
    }
}

/// The indexes to draw: those of the proof or of the present line, then the ends of the logs, then their neighbours.
pub(crate) fn columns(scene: &Scene) -> BTreeSet<Index> {
    let moments = if scene.is_folded {
        scene.step_moments()
    } else {
        vec![scene.moment]
    };
    let servers = scene
        .run
        .servers_at(*moments.last().unwrap_or(&scene.moment));
    let named = moments
        .iter()
        .rev()
        .flat_map(|moment| named(&scene.run, *moment));
    let wanted: Vec<_> = named
        .chain(servers.iter().map(|server| server.log.known))
        .filter(|index| *index > 0)
        .collect();
    let highest = wanted.iter().copied().max().unwrap_or(0);
    let most = (36 / highest.to_string().len()).clamp(2, 9);
    let mut columns = BTreeSet::new();
    for distance in 0..most as Index {
        for index in wanted.iter().flat_map(|index| {
            [
                index.saturating_sub(distance),
                index.saturating_add(distance),
            ]
        }) {
            if columns.len() < most && (1..=highest).contains(&index) {
                columns.insert(index);
            }
        }
    }
    columns
}

pub(crate) fn logs(scene: &Scene) -> Html {
    let (run, indexes) = (&scene.run, columns(scene));
    let highest = indexes.last().unwrap_or(&0);
    let servers = run.servers_at(scene.moment);
    let follows_gap = |index: Index| index > 1 && !indexes.contains(&(index - 1));
    let gaps = indexes.iter().filter(|index| follows_gap(**index)).count();
    let mut right = names_width(run);
    let widest = lettering::width(&highest.to_string(), 13.0).max(64.0);
    let width = ((WIDTH - right - GAP * real(gaps)) / real(indexes.len())).min(widest);
    let columns: Vec<_> = indexes
        .iter()
        .map(|index| {
            right += width + if follows_gap(*index) { GAP } else { 0.0 };
            (*index, right - width)
        })
        .collect();
    let height = (115.0 / real(servers.len())).clamp(18.0, 28.0);
    let rows = servers.iter().zip(&run.trace.servers).enumerate().map(|(place, (server, name))| html! {
        <g class={classes!("row", server.log.is_stale.then_some("down"))} data-log={name.to_string()}
            transform={translate(0.0, HEAD + height * real(place))}>
            { label("name", 0.0, height / 2.0 - 1.5, &name.to_string()) }
            { for columns.iter().map(|(index, x)| cell(run, server, *index, [*x, 0.0, width - 3.0, height - 3.0])) }
        </g>
    });
    html! {
        <>
            <svg class="log" role="group" aria-label="Logs" viewBox={format!("0 0 {} {}", num(WIDTH), num(HEAD + height * real(servers.len())))}>
                for (index, x) in &columns {
                    <g class="indices">
                        { follows_gap(*index).then(|| label("", x - GAP / 2.0 - 1.5, 7.0, "…")) }
                        { label("", x + width / 2.0 - 1.5, 7.0, &index.to_string()) }
                    </g>
                }
                { for rows }
                if indexes.is_empty() {
                    <g class="indices">{ label("", WIDTH / 2.0, HEAD + height / 2.0, "No entry is known here.") }</g>
                }
            </svg>
            <p class="key">
                { "Solid: announced as committed. Dashed: not yet. ?\u{a0}is unknown." }
                if servers.iter().any(|server| server.log.is_stale) {
                    { " A faded row is from before a crash." }
                }
            </p>
        </>
    }
}

/// The room that the servers' numbers need on the left of a picture.
pub(crate) fn names_width(run: &Run) -> f64 {
    let widths = run
        .trace
        .servers
        .iter()
        .map(|name| lettering::width(&name.to_string(), 14.0));
    widths.fold(0.0, f64::max) + 12.0
}

fn cell(run: &Run, server: &Known, index: Index, area: [f64; 4]) -> Html {
    if index > server.bound.max(server.log.known) {
        return Html::default();
    }
    let term = server.log.term_at(run, index);
    let text = term.map_or("?".into(), |term| term.to_string());
    let class = term.map(|term| {
        classes!(
            term_class(term),
            (index <= server.commit).then_some("committed")
        )
    });
    let [x, _, width, height] = area;
    html! {
        <g {class} role="img" data-index={index.to_string()} data-kind={term.is_none().then_some("hole")}>
            { title(&term.map_or(format!("Entry {index}: unknown"), |term| format!("Entry {index}: term {term}"))) }
            { rect("cell", area, 4.0) }
            { label("term", x + width / 2.0, height / 2.0, &lettering::elide(&text, width, 12.0)) }
        </g>
    }
}
