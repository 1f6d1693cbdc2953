//! Changes header lines in a script's text, and remembers the author's line numbers for errors.
//!
//! The text changes before it is parsed, because the parser judges every line by the protocol and the servers.

use super::{Errors, Normalized, Problem};

/// Maps the lines of an amended script back to the author's.
#[derive(Clone, Copy, Debug, Default)]
pub struct LineMap {
    /// The number of the author's lines above the added lines.
    before: u32,
    added: u32,
}

impl LineMap {
    /// The author's number for a line. An added line counts as the line below it.
    pub fn original(self, line: u32) -> u32 {
        if line <= self.before {
            line
        } else {
            line.saturating_sub(self.added).max(self.before + 1)
        }
    }

    /// Gives the errors the author's line numbers.
    pub fn restore(self, mut errors: Errors) -> Errors {
        for error in &mut errors.errors {
            error.line = self.original(error.line);
            if let Problem::Repeated { first: line, .. } | Problem::AfterEnd { end: line } =
                &mut error.problem
            {
                *line = self.original(*line);
            }
        }
        errors
    }
}

/// Puts header lines such as `servers 3` into a script. An override replaces the script's line with the same first
/// word. A default is added only if there is no such line or override.
pub fn amend(text: &str, overrides: &[String], defaults: &[String]) -> (String, LineMap) {
    let mut lines: Vec<&str> = text.lines().collect();
    let mut added = Vec::new();
    for line in overrides {
        match find(&lines, line) {
            Some(place) => lines[place] = line,
            None => added.push(line.as_str()),
        }
    }
    for line in defaults {
        if find(&lines, line).or(find(&added, line)).is_none() {
            added.push(line);
        }
    }
    let place = find(&lines, "quorumscope").map_or(0, |line| line + 1);
    let map = LineMap {
        before: place as u32,
        added: added.len() as u32,
    };
    lines.splice(place..place, added);
    (lines.join("\n") + "\n", map)
}

/// The script without the digest of its `end`, which holds only for the header that it was recorded with.
pub fn without_digest(text: &str) -> String {
    let mut lines: Vec<&str> = text.lines().collect();
    if let Some(place) = find(&lines, "end")
        && let Some((end, _)) = lines[place].split_once("digest")
    {
        lines[place] = end.trim_end();
    }
    lines.join("\n") + "\n"
}

/// The first of the lines that begins with the same word as `wanted`.
fn find(lines: &[&str], wanted: &str) -> Option<usize> {
    let word = wanted.split(' ').next();
    lines
        .iter()
        .position(|line| Normalized::new(line).text.split_whitespace().next() == word)
}
