//! Finds hand-in links in a text, also after a mail program or a course site has rewritten or wrapped them.

use std::ops::Range;

use quorumscope_core::script::link::{LinkError, decode};

/// How `-` is spelled: plainly, percent-encoded, by Proofpoint, and in HTML.
const HYPHEN: [&str; 5] = ["-2D", "-", "%2D", "&#45;", "&#x2D;"];

/// How `=` is spelled: also percent-encoded several times, and in JSON.
const EQUALS: [&str; 9] = [
    "=", "%3D", "%253D", "%25253D", "-3D", "&#61;", "&#x3D;", "&equals;", "\\u003d",
];

/// What programs insert where they break a long link. Mail adds `>` in replies and `=` in quoted-printable text.
const BREAKS: [&str; 17] = [
    "\r", "\n", " ", "\t", ">", "=", "\u{ad}", "\u{200b}", "%20", "%0D", "%0A", "<br>", "<br/>",
    "<br />", "<wbr>", "<wbr/>", "<wbr />",
];

/// A wrapped link is joined from at most so many pieces.
const MAX_PIECES: usize = 200;

/// A link in a text.
pub(crate) struct Link {
    /// The bytes of the link, with its address.
    pub(crate) span: Range<usize>,
    /// The encoded answers.
    pub(crate) code: String,
}

/// All links of a text, in order. Their spans do not overlap.
pub(crate) fn find_links(text: &str) -> Vec<Link> {
    let is_boundary = |letter: char| letter.is_whitespace() || ",;\"<(".contains(letter);
    let mut links: Vec<Link> = Vec::new();
    for (at, _) in text.match_indices("hand") {
        let previous_end = links.last().map_or(0, |link| link.span.end);
        let Some(rest) = after_marker(&text[at..]).filter(|_| at >= previous_end) else {
            continue;
        };
        let is_proofpoint = text[at..].starts_with("hand-2D");
        // Quoted-printable mail writes `=` as `=3D`.
        let (code, rest) = join(rest, is_proofpoint)
            .or_else(|| join(rest.strip_prefix("3D")?, false))
            .unwrap_or_else(|| piece(rest, is_proofpoint));
        let address = text[previous_end..at].rsplit(is_boundary).next();
        let span = at - address.map_or(0, str::len)..text.len() - rest.len();
        links.push(Link { span, code });
    }
    links
}

fn strip_any<'a>(text: &'a str, prefixes: &[&str]) -> Option<&'a str> {
    prefixes.iter().find_map(|prefix| {
        let (head, rest) = text.split_at_checked(prefix.len())?;
        head.eq_ignore_ascii_case(prefix).then_some(rest)
    })
}

/// The text after a leading `hand-in=`.
fn after_marker(text: &str) -> Option<&str> {
    let rest = strip_any(text.strip_prefix("hand")?, &HYPHEN)?;
    strip_any(rest.strip_prefix("in")?, &EQUALS)
}

/// The unbroken piece of code at the start of a text, and the text after it.
fn piece(mut text: &str, is_proofpoint: bool) -> (String, &str) {
    let is_code = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '_');
    let (hyphen, underscore): (&[&str], &[&str]) = if is_proofpoint {
        (&["-2D"], &["-5F"])
    } else {
        (&HYPHEN[2..], &["%5F", "\\_"])
    };
    let mut code = String::new();
    // Proofpoint's newer links close the original address with `__;`, followed by its `#` in base64.
    let is_closed = |text: &str| text.starts_with("__;I");
    while !is_closed(text) || decode(&code).is_err() {
        let next = strip_any(text, hyphen)
            .map(|rest| ('-', rest))
            .or_else(|| Some(('_', strip_any(text, underscore)?)))
            .or_else(|| Some((text.chars().next()?, text.strip_prefix(is_code)?)));
        let Some((letter, rest)) = next else { break };
        code.push(letter);
        text = rest;
    }
    (code, text)
}

/// Joins pieces until the code is complete. Returns the code and the text after it, or `None` if it stays damaged.
fn join(mut text: &str, is_proofpoint: bool) -> Option<(String, &str)> {
    let mut code = String::new();
    for index in 0..MAX_PIECES {
        let (more, rest) = piece(text, is_proofpoint);
        code += &more;
        match decode(&code) {
            Ok(_) if index == 0 => return Some((code, rest)),
            Ok(json) => {
                // The name in the next row must not pass for the end of a link that was cut off.
                let is_exact = decode(&code[..code.len() - 1]).is_err();
                return (is_exact && json.ends_with('}')).then_some((code, rest));
            }
            Err(LinkError::CutOff) => text = strip_any(rest, &BREAKS)?,
            Err(_) => return None,
        }
        while let Some(rest) = strip_any(text, &BREAKS) {
            text = rest;
        }
    }
    None
}
