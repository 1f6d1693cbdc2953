//! A trace after reading: every name and id is resolved, and every reply has its request.

use crate::ReadError;
use serde::Deserialize;
use std::ops::Range;

/// A line of the file, counted from 1. In a merged trace, it counts the events in their merged order.
pub type Line = usize;
/// A server, as its place in [`Trace::servers`].
pub type Server = usize;
/// A Raft term.
pub type Term = u64;
/// A place in a log. The first entry has index 1.
pub type Index = u64;

/// One run of one cluster.
#[derive(Debug, Default)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the flags are independent of each other"
)]
pub struct Trace {
    /// The numbers that the traced program gives its servers.
    pub servers: Vec<i64>,
    /// The events, in the order of their lines.
    pub events: Vec<Event>,
    /// The messages, in the order in which they were sent.
    pub messages: Vec<Message>,
    /// How many lines were read, with the program's own output.
    pub lines: usize,
    /// Whether the file ends in the middle of an event or of a gzip stream.
    pub is_cut_off: bool,
    /// The damaged line at which reading stopped. The events before it are whole.
    pub damage: Option<ReadError>,
    /// Sentences on where a merge stopped, if it could not order all lines.
    pub left_out: Option<String>,
    /// How many lines were not judged: the program's own output, a cut-off event, and those that a merge could not order.
    pub lines_left_out: usize,
    /// How many lines were skipped as the program's own output, and the place of the first.
    pub(crate) output_lines: Option<(usize, String)>,
    /// Whether some of those lines also have an event, which was judged.
    pub(crate) has_mixed_lines: bool,
    /// The names of the merged files, and for each merged line its file and its line there.
    pub(crate) files: Vec<String>,
    pub(crate) origins: Vec<(usize, Line)>,
    /// A line that was skipped as the program's own output.
    pub(crate) skipped: Option<String>,
    /// Whether any append has the key `prev`.
    pub(crate) has_prev: bool,
    /// Whether any append has the key `entries`, even with an empty list.
    pub(crate) has_entries_key: bool,
    /// Whether any message arrives twice.
    pub(crate) has_duplicates: bool,
}

/// One line of a trace.
#[derive(Debug)]
pub struct Event {
    /// Its line in the file.
    pub line: Line,
    /// Microseconds since the first event, never less than those of the event before. No rule depends on them.
    pub time: u64,
    /// What happened.
    pub kind: EventKind,
}

/// What a line reports.
#[derive(Debug)]
#[allow(missing_docs, reason = "the fields are those of the format")]
pub enum EventKind {
    /// The message at this place in [`Trace::messages`] leaves.
    Send(usize),
    /// The message at this place in [`Trace::messages`] arrives.
    Receive(usize),
    /// A server starts or restarts.
    Start(Server),
    /// A server crashes.
    Crash(Server),
    /// A server hands a command to its service. The index may be lower than that of the log.
    Apply {
        server: Server,
        index: Index,
        value: Box<str>,
    },
    /// One direction of a link goes down or comes up.
    Link { from: Server, to: Server, up: bool },
    /// A server reports its own variables.
    State {
        server: Server,
        term: Term,
        role: Role,
        last: Position,
        commit: Index,
    },
}

/// The three states of Raft's Figure 4.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
#[allow(missing_docs)]
pub enum Role {
    Follower,
    Candidate,
    Leader,
}

/// An entry, or the log that ends with it. The greater position is more up to date (§5.4.1), and the default is the empty log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[allow(missing_docs)]
pub struct Position {
    pub term: Term,
    pub index: Index,
}

/// A request or a reply.
#[derive(Debug)]
pub struct Message {
    /// The sender.
    pub from: Server,
    /// The receiver.
    pub to: Server,
    /// The term that it carries. A reply may carry 0 or an earlier term, and [`Body::Other`] has 0.
    pub term: Term,
    /// The line of its `send`.
    pub sent: Line,
    /// The line of its first `recv`, if it ever arrives.
    pub received: Option<Line>,
    /// What it says.
    pub body: Body,
    /// For a request that is answered anywhere in the trace, whether any reply does not refuse it.
    pub(crate) is_accepted: Option<bool>,
}

/// The content of a message.
#[derive(Debug)]
#[allow(missing_docs, reason = "the fields are those of the format")]
pub enum Body {
    /// `RequestVote`.
    Vote { last: Position },
    /// `AppendEntries`.
    Append {
        prev: Position,
        /// The last entry of each run of one term. The first run begins after `prev`.
        runs: Box<[Position]>,
        /// Those commands that the trace has not shown before.
        values: Box<[(Index, Box<str>)]>,
        commit: Index,
    },
    /// `InstallSnapshot`.
    Snapshot { last: Position },
    /// The answer to one of these three.
    Reply {
        /// The request's place in [`Trace::messages`].
        request: usize,
        /// Only the reply to a snapshot may lack it.
        ok: Option<bool>,
        /// The index that an `ok` confirms: `match`, or else the end of the request.
        reach: Index,
    },
    /// A message that is drawn, but never judged, such as a pre-vote.
    Other { name: Box<str> },
}

impl Body {
    /// The end of the log that a request speaks of.
    pub fn end(&self) -> Position {
        match self {
            Body::Vote { last } | Body::Snapshot { last } => *last,
            Body::Append { prev, runs, .. } => *runs.last().unwrap_or(prev),
            Body::Reply { .. } | Body::Other { .. } => Position::default(),
        }
    }
}

impl Message {
    /// Whether this is an append or a snapshot.
    pub(crate) fn is_from_leader(&self) -> bool {
        matches!(self.body, Body::Append { .. } | Body::Snapshot { .. })
    }

    /// The line of the first `recv`, or else of the `send`. An answered request always has a `recv`.
    pub(crate) fn arrival(&self) -> Line {
        self.received.unwrap_or(self.sent)
    }
}

/// A reply together with its request, to whose term it belongs.
#[derive(Clone, Copy)]
pub(crate) struct Answer<'a> {
    pub(crate) request: &'a Message,
    pub(crate) reply: &'a Message,
    /// Whether the receiver may count it as a vote or a confirmation.
    pub(crate) is_positive: bool,
    pub(crate) reach: Index,
}

impl Answer<'_> {
    pub(crate) fn is_vote(&self) -> bool {
        !self.request.is_from_leader()
    }
}

impl Trace {
    /// The place in [`Trace::events`] of the first event at or after a line.
    pub fn event_at(&self, line: Line) -> usize {
        self.events.partition_point(|event| event.line < line)
    }

    /// The events after one line and before another.
    pub(crate) fn between(&self, after: Line, before: Line) -> &[Event] {
        let events = self.event_at(after + 1)..self.event_at(before);
        self.events.get(events).unwrap_or_default()
    }

    /// The messages that are sent in these lines.
    pub(crate) fn sent(&self, lines: Range<Line>) -> std::slice::Iter<'_, Message> {
        let place = |line| self.messages.partition_point(|message| message.sent < line);
        self.messages[place(lines.start.min(lines.end))..place(lines.end)].iter()
    }

    /// The replies that are sent in these lines.
    pub(crate) fn answers(
        &self,
        lines: Range<Line>,
    ) -> impl DoubleEndedIterator<Item = Answer<'_>> {
        self.sent(lines).filter_map(|reply| self.answer(reply))
    }

    /// The server at which an event happens.
    pub fn actor(&self, event: &Event) -> Server {
        match event.kind {
            EventKind::Send(message) => self.messages[message].from,
            EventKind::Receive(message) => self.messages[message].to,
            EventKind::Start(server)
            | EventKind::Crash(server)
            | EventKind::Apply { server, .. }
            | EventKind::Link { from: server, .. }
            | EventKind::State { server, .. } => server,
        }
    }

    pub(crate) fn answer<'a>(&'a self, reply: &'a Message) -> Option<Answer<'a>> {
        let Body::Reply { request, ok, reach } = reply.body else {
            return None;
        };
        let request = &self.messages[request];
        // The paper's reply to a snapshot has only a term (Figure 13).
        let is_positive = ok.unwrap_or(reply.term <= request.term);
        Some(Answer {
            request,
            reply,
            is_positive,
            reach,
        })
    }

    /// How many servers are a majority.
    pub(crate) fn majority(&self) -> usize {
        self.servers.len() / 2 + 1
    }
}
