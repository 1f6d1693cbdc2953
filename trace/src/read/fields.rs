//! The JSON of one line, and how it is told from the program's own output.

use super::{MAX_LINE_ITEMS, Problem};
use crate::{Index, Position};
use serde::{Deserialize, de::IgnoredAny};
use serde_json::{Deserializer, Value};

/// The format's fields, null where absent. They stay untyped, because a field that an event does not use may hold anything.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Fields {
    pub(super) raft_trace: Value,
    pub(super) servers: Value,
    pub(super) t: Value,
    pub(super) e: Value,
    pub(super) id: Value,
    pub(super) from: Value,
    pub(super) to: Value,
    pub(super) r#type: Value,
    pub(super) term: Value,
    pub(super) last: Value,
    pub(super) prev: Value,
    pub(super) entries: Value,
    pub(super) values: Value,
    pub(super) commit: Value,
    pub(super) re: Value,
    pub(super) ok: Value,
    pub(super) r#match: Value,
    pub(super) name: Value,
    pub(super) node: Value,
    pub(super) index: Value,
    pub(super) value: Value,
    pub(super) up: Value,
    pub(super) role: Value,
    /// These two mark the line of a structured log.
    msg: Option<IgnoredAny>,
    level: Option<IgnoredAny>,
}

/// Why a line holds neither a header nor an event.
pub(super) enum NoEvent {
    Output,
    CutOff,
    Damaged,
    TooManyItems,
}

const EVENTS: [&str; 7] = ["send", "recv", "start", "crash", "apply", "link", "state"];

impl Fields {
    /// Finds the event in a line, with the text before and after it: a logger's prefix, or output that lacked its newline.
    pub(super) fn parse(line: &str) -> Result<(Fields, [&str; 2]), NoEvent> {
        /// How many objects of a line are tried, which keeps the search linear.
        const MAX_OBJECTS: usize = 8;
        let line = line.trim_end();
        let braces = line.match_indices('{').map(|(start, _)| start);
        let starts = braces.filter(|start| line[start + 1..].trim_start().starts_with('"'));
        let mut rest = 0;
        for start in starts.take(MAX_OBJECTS) {
            let Some(before) = line.get(rest..start) else {
                continue;
            };
            if resembles_event(before) {
                break;
            }
            if has_too_many_items(&line[start..]) {
                return Err(if resembles_event(&line[start..]) {
                    NoEvent::TooManyItems
                } else {
                    NoEvent::Output
                });
            }
            let mut objects = Deserializer::from_str(&line[start..]).into_iter::<Fields>();
            if let Some(Ok(fields)) = objects.next() {
                rest = start + objects.byte_offset();
                if fields.belongs_to_trace() {
                    return if resembles_event(&line[rest..]) {
                        Err(NoEvent::Damaged)
                    } else {
                        Ok((fields, [&line[..start], &line[rest..]]))
                    };
                }
            }
        }
        let rest = &line[rest..];
        let (opened, closed) = (rest.matches('{').count(), rest.matches('}').count());
        Err(match resembles_event(rest) {
            true if opened > closed && rest.matches("\"e\"").count() < 2 => NoEvent::CutOff,
            true => NoEvent::Damaged,
            false => NoEvent::Output,
        })
    }

    /// Whether an object is meant as a line of the trace, and is not a structured log's.
    fn belongs_to_trace(&self) -> bool {
        self.e.as_str().is_some_and(|kind| EVENTS.contains(&kind))
            || !self.raft_trace.is_null()
            || self.msg.or(self.level).is_none()
                && self.t.is_number()
                && !(self.e.is_null() && self.id.is_null())
    }
}

/// Counts without parsing: outside strings, each item of a list or an object follows a bracket, a brace or a comma.
fn has_too_many_items(json: &str) -> bool {
    let (mut is_in_string, mut is_escaped) = (false, false);
    let mut items = json.bytes().filter(|byte| {
        is_in_string ^= *byte == b'"' && !is_escaped;
        is_escaped = *byte == b'\\' && !is_escaped;
        !is_in_string && matches!(byte, b'[' | b'{' | b',')
    });
    json.len() > MAX_LINE_ITEMS && items.nth(MAX_LINE_ITEMS).is_some()
}

/// Whether broken text holds a piece of an event. Skipping such a line could hide a vote, and so accuse its receiver.
fn resembles_event(text: &str) -> bool {
    /// The keys that come first in an event, as written or sorted.
    const STARTS: [&str; 4] = ["{\"t\":", "{\"e\":", "{\"id\":", "{\"commit\":"];
    // Single quotes count, because Python prints a dictionary with them.
    if !text.contains('"') && !text.contains('\'') {
        return false;
    }
    let has = |words: &[&str]| text.split(['"', '\'']).any(|word| words.contains(&word));
    STARTS
        .iter()
        .any(|start| text.starts_with(start) || start.starts_with(text))
        || has(&["raft_trace"])
        || has(&["e"]) && (has(&["t"]) || has(&EVENTS))
        || has(&["send", "recv"]) && text.contains("\"id\":")
}

/// Converts a field, or says what it must be.
pub(super) fn field<'a, T>(
    name: &'static str,
    value: &'a Value,
    expected: &'static str,
    convert: impl FnOnce(&'a Value) -> Option<T>,
) -> Result<T, Problem> {
    if value.is_null() {
        return Err(Problem::Missing(name, expected));
    }
    convert(value).ok_or(Problem::Invalid(name, expected))
}

/// Converts a field that may be absent.
pub(super) fn optional<T>(
    name: &'static str,
    value: &Value,
    convert: impl FnOnce(&'static str, &Value) -> Result<T, Problem>,
) -> Result<Option<T>, Problem> {
    (!value.is_null()).then(|| convert(name, value)).transpose()
}

/// JavaScript's integers end here, and sums of two such numbers cannot overflow.
const MAX_NUMBER: u64 = 1 << 53;

fn as_number(value: &Value) -> Option<u64> {
    value.as_u64().filter(|number| *number <= MAX_NUMBER)
}

fn as_pair(value: &Value) -> Option<&[Value; 2]> {
    value.as_array()?.as_slice().try_into().ok()
}

pub(super) fn number(name: &'static str, value: &Value) -> Result<u64, Problem> {
    field(name, value, "an integer from 0 to 2^53", as_number)
}

pub(super) fn boolean(name: &'static str, value: &Value) -> Result<bool, Problem> {
    field(name, value, "true or false", Value::as_bool)
}

/// A term. Some programs write -1 where they have none.
fn as_term(value: &Value) -> Option<u64> {
    as_number(value).or_else(|| (value.as_i64()? < 0).then_some(0))
}

pub(super) fn term(value: &Value) -> Result<u64, Problem> {
    field("term", value, "an integer up to 2^53", as_term)
}

pub(super) fn position(name: &'static str, value: &Value) -> Result<Position, Problem> {
    let expected = "[index, term], where the first entry has index 1 and the empty log has index 0";
    field(name, value, expected, |value| {
        let [index, term] = as_pair(value)?;
        Some(match as_number(index)? {
            0 => Position::default(),
            index => Position {
                index,
                term: as_term(term)?,
            },
        })
    })
}

/// The last entry of each run that follows the entry at `index`.
pub(super) fn runs(
    name: &'static str,
    value: &Value,
    mut index: Index,
) -> Result<Box<[Position]>, Problem> {
    field(
        name,
        value,
        "a list of runs, [[term, count], …]",
        |value| {
            let mut runs: Vec<Position> = Vec::new();
            for run in value.as_array()? {
                let [term, count] = as_pair(run)?;
                let (term, count) = (as_term(term)?, as_number(count)?);
                index = Some(index + count).filter(|end| *end <= MAX_NUMBER)?;
                if count > 0 {
                    runs.pop_if(|run| run.term == term);
                    runs.push(Position { term, index });
                }
            }
            Some(runs.into())
        },
    )
}

pub(super) fn values(name: &'static str, value: &Value) -> Result<Vec<(Index, Box<str>)>, Problem> {
    field(name, value, "an object such as {\"4\":\"x\"}", |value| {
        let values = value.as_object()?.iter();
        values
            .map(|(index, value)| Some((index.parse().ok()?, text(value))))
            .collect()
    })
}

/// A command or a name. Any other JSON stands for its own text.
pub(super) fn text(value: &Value) -> Box<str> {
    value
        .as_str()
        .map_or_else(|| value.to_string().into(), Box::from)
}
