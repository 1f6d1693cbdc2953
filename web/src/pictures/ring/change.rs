//! The evidence of a step that rests: its sends as arrows without words, and the list below the ring that names them.

use quorumscope_core::view::change::{self, Arrow, Cargo, Change, Fate};
use quorumscope_core::view::{MessageView, View};
use yew::prelude::*;

use super::apart::pair;
use super::geometry::{LINE, Layout, Point, Segment, rotation};
use crate::inspector::zab_facts;
use crate::svg::lettering::wrap;
use crate::svg::number::num;
use crate::svg::pen::{path, rect};

/// The lines that the list has outside Present.
pub(crate) const LIST_LINES: usize = 3;
const LETTERS: f64 = 12.5;
/// Where the list's sample of an arrow begins and ends, and where its words begin.
const SAMPLE: (f64, f64) = (18.0, 40.0);
const INDENT: f64 = 47.0;

/// The class and the arrowhead of each send, by its place in the list. The heads differ for those who see no colours.
const STYLES: [(&str, &str); 3] = [
    ("first", "M0 0l-8 -4v8z"),
    ("second", "M0 0l-8 -4v8z"),
    ("third", "M0 0l-5 -4l-5 4l5 4z"),
];

/// The change of the step that rests.
pub(super) fn of_step(view: &View) -> Option<&Change> {
    change::of(view)
        .map(|change| &**change)
        .filter(|change| change.is_step)
}

/// Whether a message in flight is left out. At rest, only those stay that the reader holds, or whose value is the lesson.
pub(super) fn hides(view: &View, message: &MessageView) -> bool {
    of_step(view).is_some() && !message.held && view.labels.value_in(message.id).is_none()
}

/// The arrows, which lie below the servers.
pub(super) fn arrows(view: &View, layout: &Layout) -> Html {
    let Some(change) = of_step(view) else {
        return Html::default();
    };
    let healed = change.healed.iter().filter_map(|&(one, other)| {
        Some(path("healed", line(layout.link(one.into(), other.into())?)))
    });
    let sends = change
        .sends
        .iter()
        .zip(STYLES)
        .map(|(send, (class, head))| {
            let arrows = (send.arrows.iter()).filter_map(|own| arrow(own, head, layout));
            html! { <g {class}>{ for arrows }</g> }
        });
    html! { <g class="change" aria-hidden="true">{ for healed }{ for sends }</g> }
}

fn arrow(arrow: &Arrow, head: &'static str, layout: &Layout) -> Option<Html> {
    let lane = layout.lane(arrow.from, arrow.to)?;
    // A cut lies at the middle of a link.
    let (share, head) = match arrow.fate {
        Fate::Arrived => (1.0, head),
        Fate::Unsent => (0.35, head),
        Fate::OnItsWay => (0.6, head),
        Fate::Blocked => (0.4, "M0 -6v12"),
        Fate::Lost => (0.4, "M-4 -4l8 8M4 -4l-8 8"),
    };
    let class = classes!(
        "decides",
        (arrow.fate != Fate::Arrived).then_some("open"),
        (arrow.cargo == Cargo::Refusal).then_some("refused"),
    );
    let ends = format!("{}->{}", arrow.from, arrow.to);
    let proposes = (arrow.cargo == Cargo::Ballot).then(|| ends.clone());
    let mode = match arrow.cargo {
        Cargo::Sync(mode) => Some(zab_facts::mode(mode)),
        _ => None,
    };
    Some(html! {
        <g {class} data-proposes={proposes} data-sync={mode.map(|_| ends.clone())} data-mode={mode} data-decides={ends.clone()} data-says={arrow.says.clone()}>
            { shape(Segment::new(lane.from, lane.at(share)), head) }
        </g>
    })
}

fn line(way: Segment) -> String {
    format!("M{}L{}", pair(way.from), pair(way.to))
}

fn shape(way: Segment, head: &'static str) -> Html {
    let transform = format!(
        "translate({})rotate({})",
        pair(way.to),
        num(rotation(way.bearing()))
    );
    html! { <>{ path("shaft", line(way)) }<path class="end" d={head} {transform} /></> }
}

/// A mark of the list.
enum Sign {
    /// The place of a send.
    Send(usize),
    Timer,
    Healed,
}

/// The list, which is also the key of the ring. Its entries share the lines, and the sends come first.
pub(super) fn list(view: &View, layout: &Layout) -> Html {
    let Some(change) = of_step(view) else {
        return Html::default();
    };
    let sends = change.sends.iter().enumerate();
    let mut entries: Vec<_> = sends
        .map(|(place, send)| (Sign::Send(place), send.words()))
        .collect();
    let has_timers = (view.servers.iter()).any(|server| server.up && server.timer.is_some());
    if change.is_about_timers && has_timers {
        entries.push((Sign::Timer, "a timer that is running down".to_owned()));
    }
    if !change.healed.is_empty() {
        entries.push((Sign::Healed, "a link that works again".to_owned()));
    }
    let room = layout.list;
    let (lines, mut used) = ((room.size.height / LINE + 0.01) as usize, 0);
    let mut drawn = Vec::new();
    for (place, (sign, words)) in entries.iter().enumerate().take(lines) {
        // Each later send keeps a line.
        let later = change.sends.len().saturating_sub(place + 1);
        let most = lines.saturating_sub(used + later);
        let mut wrapped = wrap(words, 0.0, 0.94 * (room.size.width - INDENT), LETTERS);
        if wrapped.len() > most {
            wrapped.truncate(most);
            if let Some(last) = wrapped.last_mut() {
                last.push('…');
            }
        }
        if !wrapped.is_empty() {
            let y = room.corner.y + (used as f64 + 0.4) * LINE;
            drawn.push(entry(change, sign, &wrapped, y));
            used += wrapped.len();
        }
    }
    // The line of a partition runs to the picture's edge, and would cross the words.
    let ground = rect(
        "ground",
        [0.0, room.corner.y, room.size.width, room.size.height],
        0.0,
    );
    html! { <g class="change sends">{ (used > 0).then_some(ground) }{ for drawn }</g> }
}

fn entry(change: &Change, sign: &Sign, lines: &[String], y: f64) -> Html {
    let way = Segment::new(Point::new(SAMPLE.0, y), Point::new(SAMPLE.1, y));
    let (class, sample) = match *sign {
        Sign::Send(place) => {
            let ((class, head), arrows) = (STYLES[place], &change.sends[place].arrows);
            let is_open = arrows.iter().all(|arrow| arrow.fate != Fate::Arrived);
            let is_refused = arrows.iter().all(|arrow| arrow.cargo == Cargo::Refusal);
            let class = classes!(
                class,
                is_open.then_some("open"),
                is_refused.then_some("refused")
            );
            (class, shape(way, head))
        }
        Sign::Timer => {
            let top = pair(way.at(0.6) - Point::new(0.0, 5.0));
            (
                classes!("key"),
                path("shaft", format!("M{top}a5 5 0 1 1 -5 5")),
            )
        }
        Sign::Healed => (classes!("key"), path("healed", line(way))),
    };
    let texts = (0..).zip(lines).map(|(row, words)| {
        let y = num(y + f64::from(row) * LINE).to_string();
        html! { <text x={num(INDENT).to_string()} {y} font-size={num(LETTERS).to_string()}>{ words }</text> }
    });
    html! { <g {class}>{ sample }{ for texts }</g> }
}
