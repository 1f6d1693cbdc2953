//! Messages as slanted lines. They are drawn in small groups, each of which is drawn anew only when
//! one of its lines moved: of most, nothing is written anew while time runs. The heartbeats of a group are one line.

use std::fmt::Write;

use quorumscope_core::ids::MessageId;
use quorumscope_core::view::{Arrow, Family, Fate, Past};
use yew::prelude::*;

use super::chart::Chart;
use crate::pictures::ring::family_class;
use crate::svg::number::num;

/// As many messages are in one group.
const GROUP: u64 = 24;
/// The most messages that are drawn one by one; a reader can tell no more of them apart.
const MOST: usize = 700;

/// A message with its places.
#[derive(Clone, Copy, PartialEq)]
struct Line {
    arrow: Arrow,
    ends: [(f64, f64); 2],
    faded: bool,
}

/// Messages by group, in order.
#[derive(Default)]
struct Groups(Vec<(u64, Vec<Line>)>);

impl Groups {
    fn add(&mut self, line: Line) {
        let group = line.arrow.id.number() / GROUP;
        match self.0.last_mut() {
            Some((last, lines)) if *last == group => lines.push(line),
            _ => self.0.push((group, vec![line])),
        }
    }
}

/// What is drawn of the messages, and how many are not.
pub(crate) struct Messages {
    /// They.
    pub(crate) html: Html,
    /// How many there was no room for.
    pub(crate) left_out: usize,
}

/// The messages in sight. Those that are not in `past`, if one is asked for, fade.
pub(crate) fn messages(chart: &Chart, past: Option<&Past>) -> Messages {
    let faded = |arrow: &Arrow| {
        past.is_some_and(|past| {
            let lane = chart.diagram.lane_of(arrow.to);
            arrow.fate != Fate::Arrived || lane.is_none_or(|lane| !past.holds(lane, arrow.ends))
        })
    };
    let (mut beats, mut others) = (Groups::default(), Groups::default());
    let (mut drawn, mut left_out) = (0, 0);
    for arrow in chart.arrows() {
        let Some(ends) = chart.line(arrow) else {
            continue;
        };
        let faded = faded(arrow);
        if arrow.family == Family::Beat {
            if chart.axis.is_folded(arrow.sent) && chart.axis.is_folded(arrow.ends) {
                continue;
            }
            beats.add(Line {
                arrow: *arrow,
                ends,
                faded,
            });
            continue;
        }
        if drawn == MOST {
            left_out += 1;
            continue;
        }
        drawn += 1;
        others.add(Line {
            arrow: *arrow,
            ends,
            faded,
        });
    }
    let beats = beats.0.into_iter();
    let others = others.0.into_iter();
    let html = html! {
        <g class="arrows">
            <g>{ for beats.map(|(group, lines)| html! { <Beats key={group} {lines} /> }) }</g>
            <g>{ for others.map(|(group, lines)| html! { <Group key={group} {lines} /> }) }</g>
        </g>
    };
    Messages { html, left_out }
}

/// One message over all others: what a pointer is on, here or elsewhere.
pub(crate) fn pointed(chart: &Chart, id: Option<MessageId>) -> Option<Html> {
    let arrow = chart.diagram.arrow(id?)?;
    let mut d = String::new();
    trace(&mut d, chart.line(arrow)?);
    Some(html! { <path class="pointed" {d} /> })
}

/// See [`Group`].
#[derive(Properties, PartialEq)]
struct GroupProps {
    lines: Vec<Line>,
}

/// Some heartbeats.
#[function_component]
fn Beats(props: &GroupProps) -> Html {
    let path = |faded: bool| {
        let mut d = String::new();
        for line in props.lines.iter().filter(|line| line.faded == faded) {
            trace(&mut d, line.ends);
        }
        let class = classes!("arrow", "k-beat", faded.then_some("faded"));
        (!d.is_empty()).then(|| html! { <path {class} {d} /> })
    };
    html! { <>{ path(false) }{ path(true) }</> }
}

/// Some messages.
#[function_component]
fn Group(props: &GroupProps) -> Html {
    html! { <g>{ for props.lines.iter().map(line) }</g> }
}

fn line(Line { arrow, ends, faded }: &Line) -> Html {
    let mut d = String::new();
    trace(&mut d, *ends);
    let (x, y) = ends[1];
    if arrow.positive == Some(false) && arrow.fate == Fate::Arrived {
        // A refusal ends in a cross.
        let _ = write!(d, "m-3 -3l6 6m0 -6l-6 6");
    }
    let class = classes!(
        "arrow",
        family_class(arrow.family),
        arrow.reply.then_some("reply"),
        faded.then_some("faded"),
    );
    let burst = matches!(arrow.fate, Fate::Died { .. }).then(|| {
        let place = format!("translate({} {})", num(x), num(y));
        html! { <path class={classes!("burst", faded.then_some("faded"))} transform={place} d="M0 -5V5M-5 0H5M-3.5 -3.5L3.5 3.5M-3.5 3.5L3.5 -3.5" /> }
    });
    html! {
        <>
            <path key={arrow.id.number()} {class} {d} data-arrow={arrow.id.to_string()} data-kind={arrow.kind.name()} />
            { burst }
        </>
    }
}

fn trace(path: &mut String, [(x1, y1), (x2, y2)]: [(f64, f64); 2]) {
    // Writing to a string does not fail.
    let _ = write!(path, "M{} {}L{} {}", num(x1), num(y1), num(x2), num(y2));
}
