//! From a file to a [`Trace`].

mod error;
mod fields;
mod lines;
mod merge;
mod source;

pub(crate) use error::Problem;
pub use error::ReadError;
pub use merge::Merger;

use crate::{Body, Event, EventKind, Line, Message, Role, Server, Trace};
use fields::{Fields, boolean, field, number, optional, position, term, text};
use serde::Deserialize;
use serde_json::Value;
use source::Source;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::io::Read;

/// The largest trace, counted after inflating.
pub const MAX_BYTES: u64 = 256 << 20;
/// The most lines of a file, with the program's own output.
pub const MAX_LINES: usize = 4_000_000;
/// The most servers of a cluster.
pub const MAX_SERVERS: usize = 15;
const MAX_LINE_BYTES: u64 = 16 << 20;
/// The most items in all lists and objects of a line. A parsed item can take a hundred times the bytes of its text.
const MAX_LINE_ITEMS: usize = 1_000_000;

/// Reads a trace, which may be compressed with gzip.
pub fn read(input: impl Read) -> Result<Trace, ReadError> {
    Reader::new(input)?.finish()
}

/// Reads a trace in slices, so that a page can draw in between.
pub struct Reader<'a> {
    source: Source<'a>,
    builder: Builder,
}

/// Resolves the names and ids of one event after another.
#[derive(Default)]
struct Builder {
    trace: Trace,
    /// Each message's place in the trace.
    ids: BTreeMap<Id, usize>,
    first_time: Option<f64>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Id {
    /// Most lines name a recent id, and a B-tree searches each of its nodes from the lowest key.
    Number(Reverse<u64>),
    Text(Box<str>),
}

fn id(name: &'static str, value: &Value) -> Result<Id, Problem> {
    field(name, value, "the id of a message", |value| {
        let other = || (value.is_string() || value.is_number()).then(|| Id::Text(text(value)));
        value.as_u64().map(Reverse).map(Id::Number).or_else(other)
    })
}

impl<'a> Reader<'a> {
    /// Finds out how the input is compressed and encoded.
    pub fn new(input: impl Read + 'a) -> Result<Self, ReadError> {
        Ok(Reader {
            source: Source::new(input)?,
            builder: Builder::default(),
        })
    }

    /// How many lines have been read.
    pub fn lines(&self) -> usize {
        self.source.lines.number
    }

    /// Reads up to this many lines, and says whether more may follow.
    pub fn advance(&mut self, lines: usize) -> Result<bool, ReadError> {
        for _ in 0..lines {
            if self.builder.trace.damage.is_some() || !self.source.lines.advance()? {
                return Ok(false);
            }
            let line = self.lines();
            if let Err(error) = self.source.parse(|fields| self.builder.push(fields, line)) {
                self.builder.note_damage(error)?;
            }
        }
        Ok(true)
    }

    /// Reads the rest.
    pub fn finish(mut self) -> Result<Trace, ReadError> {
        self.advance(usize::MAX)?;
        if self.builder.trace.servers.is_empty() {
            return Err(self.source.no_header());
        }
        Ok(Trace {
            lines: self.source.line_count(),
            is_cut_off: self.source.is_cut_off(),
            has_mixed_lines: self.source.mixed_line.is_some(),
            lines_left_out: self.source.lines_left_out(),
            output_lines: (self.source.output_lines)
                .map(|(count, first)| (count, first.to_string())),
            skipped: self.source.skipped(),
            ..self.builder.trace
        })
    }
}

impl Builder {
    /// Fails unless the events before a damaged line can still be judged.
    fn note_damage(&mut self, error: ReadError) -> Result<(), ReadError> {
        if error.shows_gap() || self.trace.servers.is_empty() {
            return Err(error);
        }
        self.trace.damage.get_or_insert(error);
        Ok(())
    }

    fn push(&mut self, fields: &Fields, line: Line) -> Result<(), Problem> {
        match (self.trace.servers.is_empty(), fields.raft_trace.is_null()) {
            (true, true) => Err(Problem::NoHeader),
            (true, false) => header(fields).map(|servers| self.trace.servers = servers),
            (false, true) => self.push_event(fields, line),
            (false, false) => Err(Problem::SecondHeader),
        }
    }

    fn never_sent(&self) -> Problem {
        let trace = &self.trace;
        let events = trace
            .events
            .iter()
            .filter(|event| !matches!(event.kind, EventKind::Link { .. }));
        let actors = events.map(|event| trace.actor(event));
        if actors.clone().min() == actors.max() {
            Problem::PartOfRun
        } else {
            Problem::NeverSent
        }
    }

    fn server(&self, name: &'static str, value: &Value) -> Result<Server, Problem> {
        field(name, value, "one of the header's servers", |value| {
            self.trace.servers.iter().position(|server| value == server)
        })
    }

    fn push_event(&mut self, fields: &Fields, line: Line) -> Result<(), Problem> {
        const KINDS: &str = "send, recv, start, crash, apply, link or state";
        let time = field("t", &fields.t, "a time in microseconds", Value::as_f64)?;
        let node = || self.server("node", &fields.node);
        let kind = match field("e", &fields.e, KINDS, Value::as_str)? {
            "send" => EventKind::Send(self.push_message(fields, line)?),
            "recv" => {
                let message = *self
                    .ids
                    .get(&id("id", &fields.id)?)
                    .ok_or_else(|| self.never_sent())?;
                let first = *self.trace.messages[message].received.get_or_insert(line);
                self.trace.has_duplicates |= first < line;
                EventKind::Receive(message)
            }
            "start" => EventKind::Start(node()?),
            "crash" => EventKind::Crash(node()?),
            "apply" => EventKind::Apply {
                server: node()?,
                index: number("index", &fields.index)?,
                value: text(field("value", &fields.value, "the command as text", Some)?),
            },
            "link" => EventKind::Link {
                from: self.server("from", &fields.from)?,
                to: self.server("to", &fields.to)?,
                up: boolean("up", &fields.up)?,
            },
            "state" => EventKind::State {
                server: node()?,
                term: term(&fields.term)?,
                role: field(
                    "role",
                    &fields.role,
                    "follower, candidate or leader",
                    |role| Role::deserialize(role).ok(),
                )?,
                last: position("last", &fields.last)?,
                commit: number("commit", &fields.commit)?,
            },
            _ => return Err(Problem::Invalid("e", KINDS)),
        };
        let elapsed = (time - *self.first_time.get_or_insert(time)) as u64;
        let time = elapsed.max(self.trace.events.last().map_or(0, |event| event.time));
        self.trace.events.push(Event { line, time, kind });
        Ok(())
    }

    fn push_message(&mut self, fields: &Fields, line: Line) -> Result<usize, Problem> {
        const TYPES: &str = "vote, append, snapshot, one of these with _reply, or other";
        let (from, to) = (
            self.server("from", &fields.from)?,
            self.server("to", &fields.to)?,
        );
        let last = || position("last", &fields.last);
        let body = match field("type", &fields.r#type, TYPES, Value::as_str)? {
            "vote" => Body::Vote { last: last()? },
            "snapshot" => Body::Snapshot { last: last()? },
            "append" => {
                self.trace.has_prev |= !fields.prev.is_null();
                self.trace.has_entries_key |= !fields.entries.is_null();
                append(fields)?
            }
            kind @ ("vote_reply" | "append_reply" | "snapshot_reply") => {
                self.reply(kind, (from, to), fields)?
            }
            "other" => Body::Other {
                name: fields.name.as_str().unwrap_or("other").into(),
            },
            _ => return Err(Problem::Invalid("type", TYPES)),
        };
        let term = match body {
            Body::Other { .. } => 0,
            _ => term(&fields.term)?,
        };
        let messages = &mut self.trace.messages;
        if let Some(earlier) = self.ids.insert(id("id", &fields.id)?, messages.len()) {
            let first = messages[earlier].sent;
            return Err(Problem::RepeatedId(self.trace.place(first)));
        }
        if let Body::Reply { request, ok, .. } = body {
            *messages[request].is_accepted.get_or_insert(false) |= ok != Some(false);
        }
        messages.push(Message {
            from,
            to,
            term,
            sent: line,
            is_accepted: None,
            received: None,
            body,
        });
        Ok(messages.len() - 1)
    }

    fn reply(&self, kind: &str, route: (Server, Server), fields: &Fields) -> Result<Body, Problem> {
        let place = *self
            .ids
            .get(&id("re", &fields.re)?)
            .ok_or(Problem::NoRequest)?;
        let request = &self.trace.messages[place];
        let sent = || self.trace.place(request.sent);
        let ok = match (kind, &request.body) {
            _ if route != (request.to, request.from) => Err(Problem::WrongRequest(sent())),
            _ if request.received.is_none() => Err(Problem::NeverReceived(sent())),
            ("vote_reply", Body::Vote { .. }) | ("append_reply", Body::Append { .. }) => {
                boolean("ok", &fields.ok).map(Some)
            }
            ("snapshot_reply", Body::Snapshot { .. }) => optional("ok", &fields.ok, boolean),
            _ => Err(Problem::WrongRequest(sent())),
        }?;
        // A refusal confirms nothing, so its `match` may hold a placeholder such as -1.
        let reach = match ok {
            Some(false) => 0,
            _ => optional("match", &fields.r#match, number)?.unwrap_or(request.body.end().index),
        };
        Ok(Body::Reply {
            request: place,
            ok,
            reach,
        })
    }
}

fn header(fields: &Fields) -> Result<Vec<i64>, Problem> {
    if fields.raft_trace != 1 {
        return Err(Problem::Invalid(
            "raft_trace",
            "1, without quotes or decimals: the only version that this release reads",
        ));
    }
    let servers = Vec::<i64>::deserialize(&fields.servers).map_err(|_| Problem::Servers)?;
    let is_valid = (1..=MAX_SERVERS).contains(&servers.len())
        && (0..servers.len()).all(|place| !servers[..place].contains(&servers[place]));
    is_valid.then_some(servers).ok_or(Problem::Servers)
}

fn append(fields: &Fields) -> Result<Body, Problem> {
    let prev = optional("prev", &fields.prev, position)?.unwrap_or_default();
    let runs = optional("entries", &fields.entries, |name, value| {
        fields::runs(name, value, prev.index)
    })?;
    if runs.iter().flatten().any(|run| run.term == 0) {
        return Err(Problem::TermZero);
    }
    let mut values = optional("values", &fields.values, fields::values)?.unwrap_or_default();
    values.sort_unstable();
    Ok(Body::Append {
        prev,
        runs: runs.unwrap_or_default(),
        values: values.into(),
        commit: number("commit", &fields.commit)?,
    })
}
