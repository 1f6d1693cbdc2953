//! A sequence from top to bottom. Time is not to scale: each moment at which something happens gets the room that its words need.

mod arrows;
mod choice;
mod feet;

use std::mem::discriminant;

use quorumscope_core::ids::{Endpoint, MessageId};
use quorumscope_core::scene::Tone;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::form::{Ending, Entry, Happening, Hues};

use self::arrows::{Arrow, arrow, caption, dodges};
use super::form::shapes::{HEAD, LETTERS, LINE, Pen, width};
use super::ring::tone_class;
use crate::svg::geometry::Point;
use crate::svg::lettering::wrap;

/// A longer wait between two moments is written out.
const NOTABLE: Duration = Duration::from_millis(45);
const TOP: f64 = 58.0;

#[derive(PartialEq)]
pub(crate) struct Sequence {
    /// Each with its role.
    lanes: Vec<(Endpoint, &'static str)>,
    entries: Vec<Entry>,
    endings: Vec<Ending>,
    /// The messages on their way, each with its place in per cent and whether it is held back.
    flying: Vec<(MessageId, u8, bool)>,
    /// Whether the last lifeline is a file server. Its file stands close to it.
    has_file: bool,
}

/// Where the lifelines stand.
struct Lanes<'a> {
    all: &'a [(Endpoint, &'static str)],
    left: f64,
    pitch: f64,
    /// Where the room for notes ends.
    right: f64,
}

impl Lanes<'_> {
    fn x(&self, end: Endpoint) -> Option<f64> {
        Some(self.left + self.pitch * self.all.iter().position(|(own, _)| *own == end)? as f64)
    }

    /// The side of a lifeline on which its notes stand, 1 or -1, and the room there. Outer lifelines use the margins if they can.
    fn side(&self, x: f64) -> (f64, f64) {
        let last = self.left + self.pitch * (self.all.len() - 1) as f64;
        match (x > last - 1.0, x < self.left + 1.0) {
            (true, _) if self.right - x > 110.0 => (1.0, self.right - x - 14.0),
            (true, _) => (-1.0, self.pitch - 16.0),
            (_, true) if x > 110.0 => (-1.0, x - 14.0),
            _ => (1.0, self.pitch - 16.0),
        }
    }
}

/// The words that an entry writes beside a lifeline.
fn note(entry: &Entry) -> Option<(Endpoint, &str, Tone)> {
    match &entry.what {
        Happening::Note(who, text) if entry.is_routine() => Some((*who, text, Tone::Quiet)),
        Happening::Note(who, text) => Some((*who, text, Tone::Plain)),
        Happening::Act(Some(who), (text, tone)) => Some((*who, text, *tone)),
        Happening::Standing(client, (text, tone)) => Some(((*client).into(), text, *tone)),
        _ => None,
    }
}

/// Whether two entries are notes of one kind and instant on different lifelines. They share a line, and so scroll out together.
fn is_beside(before: &Entry, entry: &Entry, lanes: &Lanes<'_>) -> bool {
    let place = |entry: &Entry| lanes.x(note(entry)?.0);
    let is_apart = place(before)
        .zip(place(entry))
        .is_some_and(|(left, right)| {
            left < right && (lanes.side(right).0 > 0.0 || right - left > 1.5 * lanes.pitch)
        });
    is_apart
        && (before.time, before.is_routine()) == (entry.time, entry.is_routine())
        && discriminant(&before.what) == discriminant(&entry.what)
}

/// The height of each entry, and after them that of the present. A wait before an entry gets a line of its own.
fn heights(entries: &[Entry], lanes: &Lanes<'_>) -> Vec<f64> {
    let (mut heights, mut y, mut before): (_, _, Option<&Entry>) = (Vec::new(), 0.0, None);
    // The notes before an entry reach down so far below it.
    let mut reach = 0.0;
    for entry in entries {
        let is_same = before.is_some_and(|before| before.moves == entry.moves);
        let follows_arrow = matches!(
            before,
            Some(Entry {
                what: Happening::Sent { .. },
                ..
            })
        );
        if before.is_some_and(|before| entry.time.since(before.time) >= NOTABLE) {
            (y, reach) = (y + reach + LINE + 4.0, 0.0);
        }
        let step = match &entry.what {
            Happening::Gauge(..) => 0.0,
            _ if before.is_some_and(|before| is_beside(before, entry, lanes)) => 0.0,
            Happening::Sent { .. } if is_same && follows_arrow => 0.0,
            Happening::Sent { .. } if before.is_some_and(|before| note(before).is_some()) => {
                reach + 26.0
            }
            Happening::Sent { .. } => reach + 18.0,
            Happening::Act(None, _) => reach + LINE + 9.0,
            Happening::Arrived(_) | Happening::Lost(_) => reach + 13.0,
            _ if is_same
                && matches!(
                    before,
                    Some(Entry {
                        what: Happening::Arrived(_),
                        ..
                    })
                ) =>
            {
                5.0
            }
            _ => reach + LINE + 2.0,
        };
        if step > 0.0 {
            (y, reach) = (y + step, 0.0);
        }
        if let Some((x, text)) = note(entry).and_then(|(who, text, _)| Some((lanes.x(who)?, text)))
        {
            reach = if width(text) > lanes.side(x).1 {
                LINE
            } else {
                reach
            };
        }
        heights.push(y);
        before = before
            .filter(|_| is_same && step == 0.0 && !follows_arrow && note(entry).is_none())
            .or(Some(entry));
    }
    heights.push(y + reach + 22.0);
    heights
}

/// The lifelines with their heads. A line is broken while its owner is down, paused or cut off.
fn lifelines(pen: &mut Pen<'_>, lanes: &Lanes<'_>, entries: &[Entry], heights: &[f64]) {
    for (end, role) in lanes.all {
        let x = lanes.x(*end).unwrap_or_default();
        let acts = entries
            .iter()
            .zip(heights)
            .filter_map(|(entry, y)| match &entry.what {
                Happening::Act(Some(who), (_, tone)) if who == end => {
                    Some((y.max(TOP), *tone == Tone::Bad))
                }
                Happening::Act(None, (_, Tone::Good)) if pen.state(*end).is_empty() => {
                    Some((y.max(TOP), false))
                }
                _ => None,
            });
        let acts: Vec<_> = acts.collect();
        let (mut top, mut is_broken) = (TOP - 6.0, false);
        for (y, breaks) in acts.into_iter().chain([(pen.size.height - 2.0, false)]) {
            let (kind, colour) = if is_broken {
                ("fo-line fo-dashed", "tone-bad")
            } else {
                ("fo-line", "tone-quiet")
            };
            pen.line(kind, colour, Point::new(x, top), Point::new(x, y));
            (top, is_broken) = (y, breaks);
        }
        pen.head(Point::new(x, HEAD + 6.0), *end);
        let state = Some(pen.state(*end)).filter(|state| !["", "leader"].contains(state));
        pen.text(
            "fo-middle fo-small",
            "",
            Point::new(x, 2.0 * HEAD + 16.0),
            state.unwrap_or(role),
            lanes.pitch,
        );
    }
}

/// The values of the gauge in a column around `x`. A value is struck out if the next one has destroyed it.
fn values(pen: &mut Pen<'_>, entries: &[Entry], heights: &[f64], x: f64, room: f64) {
    let all = entries
        .iter()
        .zip(heights)
        .filter_map(|(entry, y)| match &entry.what {
            Happening::Gauge(_, (value, tone)) => Some((value, *tone, y.max(TOP))),
            _ => None,
        });
    let mut all = all.peekable();
    while let Some((value, tone, y)) = all.next() {
        let at = Point::new(x, y);
        match all.peek() {
            // Of the values from before the top of the picture, the last one stays there.
            Some((.., next)) if *next < y + LINE => {}
            Some((_, Tone::Bad, next)) if tone == Tone::Plain => {
                pen.struck(at, value, room);
                let to = Point::new(x, next - 11.0);
                if to.y > y + 20.0 {
                    pen.line("fo-line", "tone-bad", at + Point::new(0.0, 10.0), to);
                    pen.tip("tone-bad", at, to);
                }
            }
            _ => pen.text(
                "fo-middle fo-large fo-toned",
                tone_class(tone),
                at,
                value,
                room,
            ),
        }
    }
}

/// The words beside the lifelines: waits, notes and acts.
fn words(
    pen: &mut Pen<'_>,
    lanes: &Lanes<'_>,
    entries: &[Entry],
    heights: &[f64],
    arrows: &[Arrow],
    (edge, wide): (f64, f64),
) {
    let right = lanes.right;
    let mut last: Option<(Time, f64)> = None;
    let (mut hues, mut last_note) = (Hues::default(), None);
    for (entry, y) in entries.iter().zip(heights.iter().copied()) {
        if let Some((time, above)) =
            last.filter(|(time, above)| entry.time.since(*time) >= NOTABLE && *above > TOP)
        {
            let text = format!("{} ms later", entry.time.since(time).as_millis());
            let at = Point::new(
                if lanes.left - edge > 100.0 {
                    (lanes.left - 110.0).max(edge)
                } else {
                    lanes.left + 8.0
                },
                (y - 24.0).max(above + 12.0),
            );
            pen.text("fo-small fo-over", "", at, &text, 120.0);
        }
        last = Some((entry.time, y));
        match &entry.what {
            _ if y < TOP => {}
            Happening::Act(None, (text, tone)) => {
                pen.line(
                    "fo-line fo-dashed",
                    tone_class(*tone),
                    Point::new(edge, y),
                    Point::new(right, y),
                );
                pen.text(
                    "fo-middle fo-bold fo-toned fo-over",
                    tone_class(*tone),
                    Point::new(edge.midpoint(right), y - 8.0),
                    text,
                    wide,
                );
            }
            _ => {
                let Some((x, text, tone)) =
                    note(entry).and_then(|(who, text, tone)| Some((lanes.x(who)?, text, tone)))
                else {
                    continue;
                };
                let (mut side, room) = lanes.side(x);
                let (at, reach) = (Point::new(x, y), side * (width(text) + 12.0));
                // A note dodges an arrow, unless a neighbour's note may stand on the other side.
                let is_first = last_note
                    .replace(y)
                    .is_none_or(|above: f64| y - above >= 1.0);
                if is_first && dodges(arrows, lanes, at, reach) {
                    side = -side;
                }
                pen.disc("fo-solid", tone_class(tone), at, 4.0);
                if entry.is_result() && width(text) + 4.0 <= room {
                    let left = if side > 0.0 {
                        x + 7.0
                    } else {
                        x - 17.0 - width(text)
                    };
                    pen.chip(Point::new(left, y), text, hues.of(text), room + 6.0);
                    continue;
                }
                let kind = if side > 0.0 {
                    "fo-toned fo-over"
                } else {
                    "fo-end fo-toned fo-over"
                };
                // A note that is too long loses its last clause, rather than the middle of a word.
                let is_long = wrap(text, 0.0, room, LETTERS).len() > 2;
                let text = text
                    .rsplit_once(": ")
                    .filter(|_| is_long)
                    .map_or(text, |(head, _)| head);
                pen.lines(
                    kind,
                    tone_class(tone),
                    Point::new(x + 9.0 * side, y),
                    text,
                    room,
                    2,
                );
            }
        }
    }
}

pub(super) fn draw(pen: &mut Pen<'_>, sequence: &Sequence) -> &'static str {
    let entries = &sequence.entries[..];
    let gauge = entries.iter().rev().find_map(|entry| match &entry.what {
        Happening::Gauge(name, _) => Some(*name),
        _ => None,
    });
    let (edge, wide) = pen.centred(820.0);
    let is_wide = wide > 560.0;
    let right = edge + wide - gauge.map_or(0.0, |_| if is_wide { 80.0 } else { 54.0 });
    let (before, after) = match (is_wide, gauge) {
        (true, None) if sequence.lanes.len() > 4 => (54.0, 54.0),
        (true, None) => (170.0, 170.0),
        (true, Some(_)) if sequence.has_file => (130.0, 30.0),
        (true, Some(_)) => (40.0, 170.0),
        (false, _) => (30.0, 26.0),
    };
    let gaps = (sequence.lanes.len().max(2) - 1) as f64;
    let lanes = Lanes {
        all: &sequence.lanes,
        left: edge + before,
        pitch: (right - edge - before - after) / gaps,
        right,
    };
    let mut heights = heights(entries, &lanes);
    // A short sequence is stretched a little. A long one loses its beginning.
    let (room, needed) = (
        pen.size.height - TOP - (feet::height(sequence, &lanes) + 8.0).max(18.0),
        heights[entries.len()],
    );
    let stretch = (room / needed).clamp(0.92, 1.3);
    for y in &mut heights {
        *y = TOP + 4.0 + *y * stretch - (needed * stretch - room).max(0.0);
    }
    lifelines(pen, &lanes, entries, &heights);
    let column = right.midpoint(edge + wide);
    pen.text(
        "fo-middle fo-small",
        "",
        Point::new(column, HEAD + 6.0),
        gauge.unwrap_or_default(),
        80.0,
    );
    feet::draw(pen, sequence, &lanes, &heights);
    let arrows: Vec<_> = (0..entries.len())
        .filter_map(|place| arrow(pen, sequence, &lanes, place, &heights))
        .collect();
    for own in &arrows {
        caption(pen, entries, &lanes, &arrows, own);
    }
    words(pen, &lanes, entries, &heights, &arrows, (edge, wide));
    values(pen, entries, &heights, column, edge + wide - right);
    "Sequence of messages"
}
