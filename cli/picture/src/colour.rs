//! The colours of the style sheets, worked out.

use crate::selector::{closing, parts};

/// Red, green, blue and how much it covers, each from 0 to 1.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Colour([f64; 4]);

const NOTHING: Colour = Colour([0.0; 4]);
const BLACK: Colour = Colour([0.0, 0.0, 0.0, 1.0]);

/// Works out the value of a property. `known` has the custom properties and `color`.
pub(crate) fn read<'a>(text: &str, dark: bool, known: &impl Fn(&str) -> Option<&'a str>) -> Colour {
    let text = text.trim();
    if let Some(digits) = text.strip_prefix('#') {
        return of_digits(digits);
    }
    let Some((name, inside)) = call(text) else {
        return match text {
            "transparent" | "none" => NOTHING,
            "currentcolor" => known("color").map_or(BLACK, |colour| read(colour, dark, known)),
            _ => BLACK,
        };
    };
    let mut each = parts(inside);
    let mut next = || each.next().unwrap_or_default();
    match name {
        "var" => {
            let value = known(next());
            value.map_or_else(
                || read(next(), dark, known),
                |value| read(value, dark, known),
            )
        }
        "light-dark" => {
            let (light, other) = (next(), next());
            read(if dark { other } else { light }, dark, known)
        }
        "color-mix" => {
            next();
            let [one, other] = [next(), next()].map(share);
            let second = other.1.unwrap_or_else(|| 1.0 - one.1.unwrap_or(0.5));
            mixed(read(one.0, dark, known), read(other.0, dark, known), second)
        }
        _ => BLACK,
    }
}

/// The name and the arguments of `var(--ink)`.
fn call(text: &str) -> Option<(&str, &str)> {
    let (name, rest) = text.split_once('(')?;
    Some((name, &rest[..closing(rest)]))
}

/// A colour and its share: `var(--t) 28%`.
fn share(text: &str) -> (&str, Option<f64>) {
    let parts = text
        .strip_suffix('%')
        .and_then(|text| text.rsplit_once(' '));
    let read = parts.and_then(|(colour, share)| Some((colour, share.parse::<f64>().ok()?)));
    read.map_or((text, None), |(colour, share)| {
        (colour, Some(share / 100.0))
    })
}

/// Two colours, `second` of the other; what covers nothing has no colour to give.
fn mixed(Colour(one): Colour, Colour(other): Colour, second: f64) -> Colour {
    let (first, second) = ((1.0 - second) * one[3], second * other[3]);
    let covers = first + second;
    if covers == 0.0 {
        return NOTHING;
    }
    let mix = |place: usize| (one[place] * first + other[place] * second) / covers;
    Colour([mix(0), mix(1), mix(2), covers])
}

fn of_digits(digits: &str) -> Colour {
    let wide = match digits.len() {
        3 => digits.chars().flat_map(|digit| [digit, digit]).collect(),
        _ => digits.to_owned(),
    };
    let number = u32::from_str_radix(&wide, 16).unwrap_or_default();
    let part = |shift: u32| f64::from(number >> shift & 0xff) / 255.0;
    Colour([part(16), part(8), part(0), 1.0])
}

impl Colour {
    /// How much it covers, from 0 to 1.
    pub(crate) const fn alpha(self) -> f64 {
        self.0[3]
    }

    /// As an attribute has it.
    pub(crate) fn written(self) -> String {
        let Self([red, green, blue, covers]) = self;
        if covers == 0.0 {
            return "none".to_owned();
        }
        let part = |part: f64| (part * 255.0).round() as u8;
        format!("#{:02x}{:02x}{:02x}", part(red), part(green), part(blue))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn colours_come_out_as_in_a_browser() {
        let known = |name: &str| match name {
            "--ink" => Some("light-dark(#000, #ffffff)"),
            "--t" => Some("#ff0000"),
            _ => None,
        };
        for (text, light, dark) in [
            ("var(--ink)", "#000000", "#ffffff"),
            ("var(--none, var(--t))", "#ff0000", "#ff0000"),
            (
                "color-mix(in srgb, var(--t) 20%, var(--ink))",
                "#330000",
                "#ffcccc",
            ),
            (
                "color-mix(in srgb, var(--t), var(--ink) 80%)",
                "#330000",
                "#ffcccc",
            ),
            (
                "color-mix(in srgb, var(--t), transparent)",
                "#ff0000",
                "#ff0000",
            ),
            ("transparent", "none", "none"),
        ] {
            let written = [false, true].map(|dark| read(text, dark, &known).written());
            assert_eq!(written, [light, dark], "{text}");
        }
    }
}
