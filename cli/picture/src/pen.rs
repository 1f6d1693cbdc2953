//! Turns the markup of a drawing into SVG that stands without the page: what the style sheets say of an
//! element becomes its attributes, and what only hands and browsers need goes.

use std::collections::BTreeMap;
use std::fmt::Write;

use roxmltree::{Document, Node};

use crate::Colours;
use crate::colour;
use crate::sheet::Sheet;

/// What an element hands down, and the value that it has without a word.
const LOOK: [(&str, &str); 14] = [
    ("fill", "#000000"),
    ("fill-opacity", "1"),
    ("stroke", "none"),
    ("stroke-width", "1"),
    ("stroke-dasharray", "none"),
    ("stroke-dashoffset", "0"),
    ("stroke-linecap", "butt"),
    ("stroke-linejoin", "miter"),
    ("stroke-opacity", "1"),
    ("paint-order", "normal"),
    ("text-anchor", "start"),
    ("font-family", "sans-serif"),
    ("font-size", ""),
    ("font-weight", "400"),
];
/// The attributes that say where things lie.
const PLACE: [&str; 23] = [
    "id",
    "d",
    "points",
    "transform",
    "x",
    "y",
    "x1",
    "y1",
    "x2",
    "y2",
    "dx",
    "dy",
    "cx",
    "cy",
    "r",
    "rx",
    "width",
    "height",
    "viewBox",
    "patternUnits",
    "patternTransform",
    "clip-path",
    "opacity",
];
const SHAPES: [&str; 6] = ["path", "circle", "rect", "line", "polygon", "polyline"];
/// From the middle of letters down to their base line, as a share of their size. Few programs know the
/// property that asks for the middle.
const TO_BASE: f64 = 0.35;

/// Properties as the sheets have them, by name.
type Style = BTreeMap<String, String>;
/// Properties as attributes have them.
type Look = BTreeMap<&'static str, String>;

/// A drawing without its frame.
pub(crate) struct Drawing {
    /// What it shows, in a phrase.
    pub(crate) title: String,
    /// Its size in its own units,
    pub(crate) width: f64,
    /// as its `viewBox` has it.
    pub(crate) height: f64,
    pub(crate) content: String,
}

pub(crate) struct Pen {
    sheet: Sheet,
    colours: Colours,
}

impl Pen {
    pub(crate) fn new(colours: Colours) -> Self {
        let sheet = Sheet::of_drawings();
        Self { sheet, colours }
    }

    /// The colour that the sheets call by this name, such as `--ink`.
    pub(crate) fn colour(&self, name: &str) -> String {
        let root = Document::parse("<g class='scope'/>").expect("this is XML");
        let style = self.style(root.root_element(), &Style::new());
        self.paint(&format!("var({name})"), &style)
    }

    /// The first drawing in `markup`.
    pub(crate) fn redraw(&self, markup: &str) -> Option<Drawing> {
        let tree = format!("<g class='scope'>{}</g>", first_drawing(markup)?);
        let tree = Document::parse(&tree).ok()?;
        let svg = tree.root_element().first_element_child()?;
        let outer = self.style(tree.root_element(), &Style::new());
        let sizes = svg.attribute("viewBox")?.split(' ').skip(2);
        let mut sizes = sizes.filter_map(|size| size.parse().ok());
        let style = self.style(svg, &outer);
        let look = self.look(&style);
        let mut content = String::new();
        for child in svg.children() {
            self.write(child, &style, &look, &mut content);
        }
        let before = Look::from(LOOK.map(|(name, value)| (name, value.to_owned())));
        Some(Drawing {
            title: svg.attribute("aria-label").unwrap_or_default().to_owned(),
            width: sizes.next()?,
            height: sizes.next()?,
            content: format!("<g{}>{content}</g>", changes(&before, &look)),
        })
    }

    fn write(&self, node: Node, outer: &Style, around: &Look, out: &mut String) {
        if let Some(text) = node.text().filter(|_| node.is_text()) {
            out.push_str(&escaped(text));
            return;
        }
        let style = self.style(node, outer);
        let mut look = self.look(&style);
        let name = node.tag_name().name();
        if let Some(share) = length_of_share(node) {
            for dashes in ["stroke-dasharray", "stroke-dashoffset"] {
                let shares = look[dashes].parse::<f64>();
                look.extend(shares.map(|shares| (dashes, rounded(shares * share))));
            }
        }
        let is_seen = look["fill"] != "none" || look["stroke"] != "none";
        if (SHAPES.contains(&name) && !is_seen) || style.get("opacity").is_some_and(|it| it == "0")
        {
            return;
        }
        let mut inside = String::new();
        for child in node.children() {
            self.write(child, &style, &look, &mut inside);
        }
        let is_group = name == "g";
        if is_group && inside.is_empty() {
            return;
        }
        let mut attributes = changes(around, &look);
        for place in PLACE {
            if let Some(value) = place_of(node, place, &style, &look) {
                // Writing to a string does not fail.
                let _ = write!(attributes, " {place}=\"{}\"", escaped(&value));
            }
        }
        let _ = match (inside.as_str(), attributes.as_str()) {
            (inside, "") if is_group => write!(out, "{inside}"),
            ("", _) => write!(out, "<{name}{attributes}/>"),
            (inside, _) => write!(out, "<{name}{attributes}>{inside}</{name}>"),
        };
    }

    /// What is said of an element, and what the elements around it hand down.
    fn style(&self, node: Node, outer: &Style) -> Style {
        let mut style = outer.clone();
        style.remove("opacity");
        for attribute in node.attributes() {
            let name = attribute.name();
            if name == "opacity" || LOOK.iter().any(|(known, _)| *known == name) {
                style.insert(name.to_owned(), attribute.value().to_owned());
            }
        }
        for (name, value) in self.sheet.of(node) {
            if name == "font" {
                style.extend(font(value));
            } else {
                style.insert(name.clone(), value.clone());
            }
        }
        style
    }

    fn look(&self, style: &Style) -> Look {
        let known = |name: &str| style.get(name).map(String::as_str);
        let alpha = known("fill").map_or(1.0, |fill| {
            colour::read(fill, self.colours == Colours::Dark, &known).alpha()
        });
        let look = LOOK.map(|(name, initial)| {
            let value = style.get(name).map_or(initial, String::as_str);
            let value = match name {
                "fill" | "stroke" if value != initial => self.paint(value, style),
                // A colour that is mixed with `transparent` has no place for that in `#rrggbb`.
                "fill-opacity" if value == initial && (0.01..0.99).contains(&alpha) => {
                    format!("{alpha:.2}")
                }
                "font-family" if value.contains("mono") => "monospace".to_owned(),
                "font-family" => "sans-serif".to_owned(),
                _ => value.trim_end_matches("px").to_owned(),
            };
            (name, value)
        });
        Look::from(look)
    }

    fn paint(&self, value: &str, style: &Style) -> String {
        if value.starts_with("url(") {
            return value.to_owned();
        }
        let known = |name: &str| style.get(name).map(String::as_str);
        let [light, dark] = [false, true].map(|dark| colour::read(value, dark, &known).written());
        match self.colours {
            Colours::Light => light,
            Colours::Dark => dark,
            Colours::Both if light == dark => light,
            Colours::Both => format!("light-dark({light},{dark})"),
        }
    }
}

/// A circle may say how long it is to be called, and its dashes go by that. Few programs know this, so its
/// dashes are given in true lengths.
fn length_of_share(node: Node) -> Option<f64> {
    let [called, radius] =
        ["pathLength", "r"].map(|name| node.attribute(name)?.parse::<f64>().ok());
    Some(std::f64::consts::TAU * radius? / called?)
}

/// An attribute that says where an element lies.
fn place_of(node: Node, name: &str, style: &Style, look: &Look) -> Option<String> {
    let given = node.attribute(name);
    if name == "opacity" {
        return style.get("opacity").cloned();
    }
    let middle = style
        .get("dominant-baseline")
        .is_some_and(|it| it == "central");
    if name == "y" && node.has_tag_name("text") && middle {
        let size: f64 = look["font-size"].parse().ok()?;
        let y: f64 = given.map_or(Some(0.0), |y| y.parse().ok())?;
        return Some(rounded(y + TO_BASE * size));
    }
    given.map(str::to_owned)
}

/// The attributes by which `look` differs from what is `around`.
fn changes(around: &Look, look: &Look) -> String {
    let mut changes = String::new();
    for (name, value) in look.iter().filter(|(name, value)| around[*name] != **value) {
        // Writing to a string does not fail.
        let _ = write!(changes, " {name}=\"{value}\"");
    }
    changes
}

/// `650 11px var(--sans)` in its parts.
fn font(value: &str) -> impl Iterator<Item = (String, String)> {
    let words: Vec<&str> = value.split_whitespace().collect();
    let size = words.iter().position(|word| word.ends_with("px"));
    let parts = size.map(|size| {
        let weight = if size > 0 { words[0] } else { "400" };
        let family = words[size + 1..].join(" ");
        let parts = [
            ("font-weight", weight),
            ("font-size", words[size]),
            ("font-family", &family),
        ];
        parts.map(|(name, value)| (name.to_owned(), value.to_owned()))
    });
    parts.into_iter().flatten()
}

/// The first `<svg>` with all that is in it. What stands around it need not be XML.
fn first_drawing(markup: &str) -> Option<&str> {
    let markup = &markup[markup.find("<svg")?..];
    let (mut open, mut at) = (0, 0);
    loop {
        let end = at + markup[at..].find("</svg>")? + "</svg>".len();
        open += markup[at..end].matches("<svg").count();
        open -= 1;
        if open == 0 {
            return Some(&markup[..end]);
        }
        at = end;
    }
}

/// A length to a tenth.
pub(crate) fn rounded(value: f64) -> String {
    ((value * 10.0).round() / 10.0).to_string()
}

pub(crate) fn escaped(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;");
    text.replace('>', "&gt;").replace('"', "&quot;")
}
