//! Arcs on a circle: each node owns the numbers before it, and the first node of a lookup asks the others.

use std::f64::consts::TAU;

use quorumscope_core::ids::ServerId;
use quorumscope_core::view::form::{Arcs, Stop};

use super::floor::Floor;
use super::form::shapes::{LINE, Pen, way, width};
use super::ring::term_class;
use crate::input::intent::Target;
use crate::svg::geometry::{Area, Point};
use crate::svg::number::num;

/// With more nodes than this, only those on the path of a lookup have a name.
const MAX_NAMED: usize = 16;
/// The room for names around the circle,
const MARGIN: f64 = 44.0;
/// and for the list beside it.
const LIST: f64 = 220.0;
const ROW: f64 = 24.0;
/// The arrow of a question, and that from a node to the node which it names in its answer.
const ASKS: (&str, &str) = ("fo-line fo-thick", "fo-accent");
const NAMES: (&str, &str) = ("fo-line fo-dashed", "tone-plain");

#[derive(Clone, Copy)]
struct Circle {
    centre: Point,
    radius: f64,
}

impl Circle {
    /// The point of a number, `out` beyond the circle.
    fn at(self, number: u16, out: f64) -> Point {
        self.centre + Point::towards(TAU * f64::from(number) / 65_536.0) * (self.radius + out)
    }

    /// A curve between two numbers that bends inwards, with its control point and its middle.
    fn hop(self, from: u16, to: u16) -> (String, Point, Point) {
        let (from, to) = (self.at(from, -9.0), self.at(to, -9.0));
        let middle = (from + to) * 0.5;
        let control = middle + (self.centre - middle) * (0.1 + 30.0 / self.radius).min(0.9);
        (
            way("MQ ", &[from, control, to]),
            control,
            (middle + control) * 0.5,
        )
    }
}

/// There are five hues, so every other five servers get a paler arc.
fn paint(server: ServerId) -> (&'static str, &'static str) {
    let is_pale = server.position() / 5 % 2 == 1;
    (
        if is_pale { "fo-arc fo-pale" } else { "fo-arc" },
        term_class(server.number().into()),
    )
}

/// A word at a number, as near to `out` as the words before it allow. Returns whether it has found room.
fn label(
    pen: &mut Pen<'_>,
    circle: Circle,
    floor: &mut Floor,
    (number, out): (u16, f64),
    style: (&str, &str),
    text: &str,
) -> bool {
    let bearing = circle.at(number, 1.0) - circle.at(number, 0.0);
    let wide = (1.08 * width(text)).min(circle.radius);
    let away = Point::new(bearing.x * wide / 2.0, bearing.y * LINE / 2.0) * out.signum();
    let area = |step: f64| {
        Area::around(
            circle.at(number, out + 15.0 * step * out.signum()) + away,
            wide,
            LINE - 2.0,
        )
    };
    let places = (0..if out < 0.0 { 6 } else { 4 })
        .map(f64::from)
        .map(|step| area(step).within(pen.size));
    if let Some(free) = floor.claim(places) {
        pen.text(style.0, style.1, free.centre(), text, circle.radius);
        return true;
    }
    false
}

/// The arc of each node. A newcomer's has a rim in the colour of its former owner.
fn ranges(pen: &mut Pen<'_>, circle: Circle, [arcs, before]: &[Arcs; 2]) {
    for (place, node) in arcs.nodes.iter().enumerate() {
        // An arc cannot end where it begins, so a single node's begins one number later.
        let from = arcs.nodes[(place + arcs.nodes.len() - 1) % arcs.nodes.len()]
            .at
            .wrapping_add(16);
        let is_long = u8::from(
            node.at.wrapping_sub(from) > 32_768
                && (arcs.nodes.len() == 1 || node.at.wrapping_sub(from) < 65_500),
        );
        let arc = |out: f64| {
            let (start, end) = (
                way("M", &[circle.at(from, out)]),
                way(" ", &[circle.at(node.at.wrapping_add(8), out)]),
            );
            format!(
                "{start}A{0} {0} 0 {is_long} 1{end}",
                num(circle.radius + out)
            )
        };
        let (kind, colour) = paint(node.server);
        pen.path(kind, colour, arc(0.0));
        let former = before
            .nodes
            .iter()
            .min_by_key(|old| old.at.wrapping_sub(node.at));
        if let Some(former) = former.filter(|old| old.at != node.at && arcs.path.is_empty()) {
            pen.path(
                "fo-pipe fo-wide fo-dashed",
                paint(former.server).1,
                arc(10.0),
            );
        }
    }
}

/// The fingers and the hops of a lookup. Returns the places that words must keep clear of.
fn lookup(pen: &mut Pen<'_>, circle: Circle, arcs: &Arcs) -> Floor {
    let mut floor = Floor::new(pen.size);
    let Some((&first, asked)) = arcs.path.split_first() else {
        return floor;
    };
    for finger in &arcs.fingers {
        pen.path(
            "fo-line fo-faint",
            "tone-quiet",
            circle.hop(first, *finger).0,
        );
    }
    let mut arrow = |pen: &mut Pen<'_>, (kind, colour), from, to| {
        let (curve, control, middle) = circle.hop(from, to);
        pen.path(kind, colour, curve);
        pen.tip(colour, control, circle.at(to, -9.0));
        floor.take(Area::around(middle, 20.0, 20.0));
        middle
    };
    let named = asked.windows(2).map(|pair| (pair[0], pair[1]));
    let last = arcs.path.last().copied().zip(arcs.owner);
    for (from, to) in named.chain(last).filter(|(from, to)| from != to) {
        arrow(pen, NAMES, from, to);
    }
    // A lookup is iterative: its first node asks all the others itself.
    for (place, node) in asked.iter().enumerate() {
        let middle = arrow(pen, ASKS, first, *node);
        pen.disc("fo-solid", "fo-accent", middle, 10.0);
        pen.text(
            "fo-middle fo-bold",
            "fo-inverse",
            middle,
            &(place + 1).to_string(),
            20.0,
        );
    }
    floor
}

/// What the two kinds of arrow mean, in one line from `at` on.
fn legend(pen: &mut Pen<'_>, mut at: Point) {
    for ((kind, colour), text) in [(ASKS, "asks"), (NAMES, "points to")] {
        let tip = at + Point::new(28.0, 0.0);
        pen.line(kind, colour, at, tip);
        pen.tip(colour, at, tip);
        pen.text("", "", tip + Point::new(6.0, 0.0), text, LIST);
        at.x += 80.0;
    }
}

/// The list beside the circle, whose heading is at `at`.
fn list(pen: &mut Pen<'_>, arcs: &Arcs, mut at: Point) {
    pen.text("fo-bold", "", at, &arcs.title, LIST);
    for (text, server, is_marked) in &arcs.rows {
        at.y += ROW;
        if *is_marked {
            pen.rect(
                "fo-box",
                "fo-accent",
                [at.x - 6.0, at.y - 11.0, LIST - 6.0, 22.0],
                5.0,
            );
        }
        let (kind, colour) = paint(*server);
        pen.line(kind, colour, at, at + Point::new(11.0, 0.0));
        pen.text(
            "fo-bold",
            "",
            at + Point::new(17.0, 0.0),
            &server.to_string(),
            40.0,
        );
        pen.text("", "", at + Point::new(50.0, 0.0), text, LIST - 50.0);
        if pen.state((*server).into()) == "down" {
            pen.cross(at + Point::new(5.5, 0.0));
        }
    }
}

/// The nodes with their names. Those of a lookup come first, so that their names find room.
fn nodes(
    pen: &mut Pen<'_>,
    circle: Circle,
    [arcs, before]: &[Arcs; 2],
    floor: &mut Floor,
    wide: f64,
) {
    let is_visited = |node: &&Stop| arcs.path.contains(&node.at) || arcs.owner == Some(node.at);
    let others = arcs.nodes.iter().filter(|node| !is_visited(node));
    for node in arcs
        .nodes
        .iter()
        .filter(is_visited)
        .chain(&arcs.absent)
        .chain(others)
    {
        let (first, at, is_member) = (
            pen.shapes.len(),
            circle.at(node.at, 0.0),
            node.label.is_empty(),
        );
        pen.disc("fo-halo", "", at, 13.0);
        pen.disc(
            if is_member {
                "fo-solid fo-dot"
            } else {
                "fo-box fo-dashed"
            },
            "tone-plain",
            at,
            if is_member { 5.5 } else { 8.0 },
        );
        let state = if is_member {
            pen.state(node.server.into())
        } else {
            &node.label
        };
        if is_visited(&node) || arcs.nodes.len() <= MAX_NAMED || !state.is_empty() {
            let number = if is_visited(&node) && wide > 520.0 {
                node.at.to_string()
            } else {
                String::new()
            };
            let is_new = state.is_empty() && before.nodes.iter().all(|old| old.at != node.at);
            let text = match (arcs.shift, if is_new { "new" } else { state }) {
                (0, "") => format!("{} {number}", node.server),
                (0, state) => format!("{} {state}", node.server),
                (shift, "") if wide > 520.0 => format!("N{} ({})", node.at >> shift, node.server),
                // A phone has no room for a word beside the circle. The dashed disc tells that a node is no member.
                (shift, _) if wide <= 520.0 && (is_new || !is_member) => {
                    format!("N{}", node.at >> shift)
                }
                (shift, state) => format!("N{} {state}", node.at >> shift),
            };
            let style = (
                "fo-middle fo-bold fo-toned",
                if is_new {
                    "tone-good"
                } else if state.is_empty() {
                    "tone-plain"
                } else {
                    "tone-bad"
                },
            );
            label(pen, circle, floor, (node.at, 13.0), style, text.trim_end());
        }
        pen.button(first, Target::Server(node.server));
    }
}

pub(super) fn draw(pen: &mut Pen<'_>, both @ [arcs, before]: &[Arcs; 2]) -> &'static str {
    if arcs.nodes.is_empty() {
        pen.nothing("No server is on the circle.");
    }
    let (left, wide) =
        pen.centred(pen.size.height + LIST + if arcs.shift > 0 { 120.0 } else { 40.0 });
    let room = if wide > 520.0 { wide - LIST } else { wide };
    // A name with a number is twice as wide.
    let margin = if arcs.shift > 0 && room < wide {
        2.0 * MARGIN
    } else {
        MARGIN
    };
    let radius = (room / 2.0 - margin).min(pen.size.height / 2.0 - 30.0);
    let circle = Circle {
        centre: Point::new(left + room / 2.0, pen.size.height / 2.0),
        radius,
    };
    ranges(pen, circle, both);
    let mut floor = lookup(pen, circle, arcs);
    nodes(pen, circle, both, &mut floor, wide);
    for key in &arcs.keys {
        let former = before
            .keys
            .iter()
            .find(|old| old.label == key.label && old.server != key.server);
        let (kind, colour, from) = match former {
            Some(old) => (
                "fo-middle fo-over fo-bold fo-toned",
                "fo-accent",
                format!("{} → ", name(before, old.server)),
            ),
            None => ("fo-middle fo-over", "tone-plain", String::new()),
        };
        let is_number =
            arcs.shift > 0 && key.label.starts_with(|first: char| first.is_ascii_digit());
        let word = if is_number { "key " } else { "" };
        let text = format!("{word}{}: {from}{}", key.label, name(arcs, key.server));
        pen.line(
            "fo-line fo-thick",
            colour,
            circle.at(key.at, -13.0),
            circle.at(key.at, 7.0),
        );
        // The arrows of a lookup are inside the circle, so a key stands outside if it can.
        let is_beside = !arcs.path.is_empty()
            && circle.at(key.at, 13.0).x > 1.08 * width(&text)
            && circle.at(key.at, 0.0).x < circle.centre.x - radius / 2.0;
        if !(is_beside
            && label(
                pen,
                circle,
                &mut floor,
                (key.at, 13.0),
                (kind, colour),
                &text,
            ))
        {
            label(
                pen,
                circle,
                &mut floor,
                (key.at, -17.0),
                (kind, colour),
                &text,
            );
        }
    }
    if !arcs.path.is_empty() && (room < wide || pen.size.height / 2.0 - radius > 48.0) {
        let x = if room < wide { room + 10.0 } else { 4.0 };
        legend(pen, Point::new(left + x, pen.size.height - 14.0));
    }
    if room < wide {
        let at = Point::new(
            left + room + 10.0,
            (circle.centre.y - ROW * arcs.rows.len() as f64 / 2.0).max(10.0),
        );
        list(pen, arcs, at);
    }
    "Circle of numbers"
}

/// The name of a server. On a given ring, it goes by its number.
fn name(arcs: &Arcs, server: ServerId) -> String {
    match arcs.nodes.iter().find(|node| node.server == server) {
        Some(node) if arcs.shift > 0 => format!("N{}", node.at >> arcs.shift),
        _ => server.to_string(),
    }
}
