//! Collects the shapes of a form, and composes heads, arrows and wrapped text from those of [`crate::svg::pen`].

use quorumscope_core::ids::Endpoint;
use quorumscope_core::view::About;
use yew::prelude::*;

use super::Props;
use super::source::Picture;
use crate::input::intent::{Intent, Target};
use crate::pictures::ring::{client_class, term_class};
use crate::svg::geometry::{Point, Size};
use crate::svg::lettering;
use crate::svg::lettering::{elide, wrap};
use crate::svg::number::num;
use crate::svg::pen::{label, menu_button, path, rect, title};

/// The size of the letters, and the distance between two lines.
pub(crate) const LETTERS: f64 = 12.5;
pub(crate) const LINE: f64 = 16.0;
/// The radius of a server or client.
pub(crate) const HEAD: f64 = 14.0;
/// The height of a value.
pub(crate) const CHIP: f64 = 20.0;

/// Collects the shapes of a form. Each has a class for its kind and one for its colour.
pub(crate) struct Pen<'a> {
    pub(crate) picture: &'a Picture,
    pub(crate) lit: &'a About,
    on: &'a Callback<Intent>,
    pub(crate) size: Size,
    pub(crate) shapes: Vec<Html>,
}

/// How wide a text is.
pub(crate) fn width(text: &str) -> f64 {
    lettering::width(text, LETTERS)
}

/// A path of SVG: each letter of `commands` takes the next point, and a space stands for no letter.
pub(crate) fn way(commands: &str, points: &[Point]) -> String {
    let mut path = String::new();
    for (command, point) in commands.chars().zip(points) {
        path.push(command);
        path.extend([
            num(point.x).to_string(),
            " ".to_owned(),
            num(point.y).to_string(),
        ]);
    }
    path
}

impl<'a> Pen<'a> {
    pub(crate) fn new(props: &'a Props, size: Size) -> Self {
        Self {
            picture: &props.picture,
            lit: &props.lit,
            on: &props.on,
            size,
            shapes: Vec::new(),
        }
    }

    /// The left edge and the width of a drawing that is at most `most` wide.
    pub(crate) fn centred(&self, most: f64) -> (f64, f64) {
        let width = (self.size.width - 8.0).min(most);
        ((self.size.width - width) / 2.0, width)
    }

    pub(crate) fn state(&self, end: Endpoint) -> &'static str {
        self.picture
            .states
            .iter()
            .find(|(own, _)| *own == end)
            .map_or("", |(_, state)| state)
    }

    pub(crate) fn is_cut(&self, one: Endpoint, other: Endpoint) -> bool {
        self.picture
            .cuts
            .iter()
            .any(|cut| *cut == (one, other) || *cut == (other, one))
    }

    pub(crate) fn rect(&mut self, kind: &str, colour: &str, area: [f64; 4], radius: f64) {
        self.shapes
            .push(rect(format!("{kind} {colour}"), area, radius));
    }

    pub(crate) fn disc(&mut self, kind: &str, colour: &str, at: Point, radius: f64) {
        self.rect(
            kind,
            colour,
            [at.x - radius, at.y - radius, 2.0 * radius, 2.0 * radius],
            radius,
        );
    }

    pub(crate) fn path(&mut self, kind: &str, colour: &str, d: String) {
        self.shapes.push(path(format!("{kind} {colour}"), d));
    }

    pub(crate) fn line(&mut self, kind: &str, colour: &str, from: Point, to: Point) {
        self.path(kind, colour, way("ML", &[from, to]));
    }

    /// The tip of an arrow that comes from the direction of `from`.
    pub(crate) fn tip(&mut self, colour: &str, from: Point, to: Point) {
        let back = (from - to) * (9.0 / (from - to).length().max(1.0));
        let side = Point::new(back.y, -back.x) * 0.45;
        self.path(
            "fo-solid",
            colour,
            way("MLL", &[to, to + back + side, to + back - side]),
        );
    }

    pub(crate) fn cross(&mut self, at: Point) {
        let (down, up) = (Point::new(5.0, 5.0), Point::new(5.0, -5.0));
        self.path(
            "fo-line fo-thick",
            "tone-bad",
            way("MLML", &[at - down, at + down, at - up, at + up]),
        );
    }

    /// Like [`Self::text`], but the letters get smaller before any is left out.
    fn squeezed(&mut self, kind: &str, colour: &str, at: Point, text: &str, room: f64) {
        if width(text) <= room {
            self.text(kind, colour, at, text, room);
        } else {
            self.text(
                &format!("{kind} fo-tiny"),
                colour,
                at,
                text,
                (room + 4.0) * LETTERS / 11.0,
            );
        }
    }

    /// A value in its hue, from `at` to the right. Returns its width.
    pub(crate) fn chip(&mut self, at: Point, text: &str, hue: u8, room: f64) -> f64 {
        let (wide, colour) = ((width(text) + 10.0).min(room), term_class(hue.into()));
        self.rect(
            "fo-hue",
            colour,
            [at.x, at.y - CHIP / 2.0, wide, CHIP],
            CHIP / 2.0,
        );
        self.squeezed(
            "fo-middle fo-on-hue",
            colour,
            at + Point::new(wide / 2.0, 0.0),
            text,
            room - 2.0,
        );
        wide
    }

    /// A text around `at` with a red line through it: something that is lost or replaced.
    pub(crate) fn struck(&mut self, at: Point, text: &str, room: f64) {
        let half = Point::new(width(text).min(room) / 2.0, 0.0);
        self.line("fo-strike", "", at - half, at + half);
        self.squeezed("fo-middle", "", at, text, room);
    }

    /// The trace of a [`Self::chip`].
    pub(crate) fn former_chip(&mut self, at: Point, text: &str, hue: u8, room: f64) {
        let wide = (width(text) + 10.0).min(room);
        self.rect(
            "fo-open",
            term_class(hue.into()),
            [at.x, at.y - CHIP / 2.0, wide, CHIP],
            CHIP / 2.0,
        );
        self.struck(at + Point::new(wide / 2.0, 0.0), text, room);
    }

    /// One line of text, which loses its middle if it is wider than `room`.
    pub(crate) fn text(&mut self, kind: &str, colour: &str, at: Point, text: &str, room: f64) {
        if !text.is_empty() {
            let (class, text) = (format!("{kind} {colour}"), elide(text, room, LETTERS));
            self.shapes.push(label(class, at.x, at.y, &text));
        }
    }

    /// A text in at most `most` lines. The first is at `at`. Returns their height.
    pub(crate) fn lines(
        &mut self,
        kind: &str,
        colour: &str,
        at: Point,
        text: &str,
        room: f64,
        most: usize,
    ) -> f64 {
        let mut lines = wrap(text, 0.0, room, LETTERS);
        let rest = lines.split_off(lines.len().min(most.max(1) - 1)).concat();
        lines.extend((!rest.is_empty()).then_some(rest));
        for (row, line) in lines.iter().enumerate() {
            self.text(
                kind,
                colour,
                at + Point::new(0.0, row as f64 * LINE),
                line.trim_end(),
                room,
            );
        }
        lines.len() as f64 * LINE
    }

    /// Makes the shapes from `first` on one button, which opens the menu of `target`.
    pub(crate) fn button(&mut self, first: usize, target: Target) {
        // Only servers and clients are marked: `menu_button` would take a message for lit whenever nothing is.
        let is_actor = matches!(target, Target::Server(_) | Target::Client(_));
        let content = std::iter::once(title(&target.name()))
            .chain(self.shapes.drain(first..))
            .collect();
        let class = classes!(is_actor.then_some("fo-actor"));
        self.shapes
            .push(menu_button(self.lit, self.on, target, class, content));
    }

    /// A server as a disc, or a client as a tile in its colour.
    pub(crate) fn head(&mut self, at: Point, end: Endpoint) {
        let (first, is_down) = (self.shapes.len(), self.state(end) == "down");
        self.disc("fo-halo", "", at, HEAD + 5.0);
        let area = [at.x - HEAD, at.y - HEAD, 2.0 * HEAD, 2.0 * HEAD];
        let letters = match end {
            Endpoint::Client(client) if !is_down => {
                self.rect("fo-own", client_class(client), area, 7.0);
                "fo-inverse"
            }
            _ => {
                self.rect(
                    if is_down {
                        "fo-box fo-dashed"
                    } else {
                        "fo-box"
                    },
                    "tone-plain",
                    area,
                    HEAD,
                );
                ""
            }
        };
        self.text("fo-middle fo-bold", letters, at, &end.to_string(), 40.0);
        if is_down {
            self.cross(at + Point::new(HEAD - 1.0, 3.0 - HEAD));
        }
        self.button(first, target(end));
    }

    /// Says that this system does not feed the form.
    pub(crate) fn nothing(&mut self, text: &str) {
        let at = Point::new(self.size.width / 2.0, self.size.height / 2.0);
        self.lines(
            "fo-middle fo-toned",
            "tone-quiet",
            at,
            text,
            self.size.width - 20.0,
            3,
        );
    }
}

pub(crate) const fn target(end: Endpoint) -> Target {
    match end {
        Endpoint::Server(id) => Target::Server(id),
        Endpoint::Client(id) => Target::Client(id),
    }
}
