//! The messages. All of them are datagrams, so each may arrive twice or not at all.

use std::fmt;
use std::sync::Arc;

use super::words::Counts;
use crate::concern::Concern;
use crate::ids::ServerId;
use crate::kit::{Ticket, brief};
use crate::message_kinds::message_kinds;
use crate::sim::host::{self, Kind};
use crate::time::{Duration, Time};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Task {
    Map(u8),
    Reduce(u8),
}

impl fmt::Display for Task {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Map(place) => write!(f, "map {}", place + 1),
            Self::Reduce(place) => write!(f, "reduce {}", place + 1),
        }
    }
}

/// Names one run of a task. Later attempts are higher, also across restarts of the master.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Attempt {
    /// When the master started.
    pub(super) epoch: Time,
    pub(super) number: u64,
}

/// The files that a reducer needs: each map, with the worker that has its output now.
pub(super) type Sources = Vec<(u8, Option<ServerId>)>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Submission {
    pub(super) ticket: Ticket,
    pub(super) text: Arc<str>,
    pub(super) maps: u8,
    pub(super) reduces: u8,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Assignment {
    pub(super) job: Ticket,
    pub(super) attempt: Attempt,
    pub(super) task: Task,
    pub(super) reduces: u8,
    /// A map's piece of the text.
    pub(super) input: Arc<str>,
    pub(super) sources: Sources,
}

/// One step in writing an output file: its two halves, and then the rename.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct FileStep {
    pub(super) job: Ticket,
    pub(super) attempt: Attempt,
    pub(super) reduce: u8,
    pub(super) step: u8,
    /// `None` for the rename.
    pub(super) half: Option<Counts>,
    pub(super) is_temporary: bool,
}

/// What a reducer has long asked for in vain.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Stall {
    /// The output of these maps.
    Fetching(Vec<u8>),
    Writing,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum JobState {
    /// The master works on another job.
    Busy,
    Running,
    Finished,
    Unknown,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Message {
    Submit(Submission),
    Poll(Ticket),
    Status(Ticket, JobState),
    Assign(Assignment),
    Ping {
        sent: Time,
        /// The master's latest attempt on any worker. The ping says nothing about later ones.
        issued: Attempt,
        /// The attempt that the master expects this worker to run.
        expects: Option<Attempt>,
        sources: Sources,
    },
    /// A worker's `boot` tells the master whether it has restarted.
    Pong {
        boot: Time,
        lacks: Option<Attempt>,
        /// When the ping was sent, by the master's clock.
        pinged: Time,
        /// With how long it has lasted.
        stall: Option<(Attempt, Stall, Duration)>,
    },
    Done {
        boot: Time,
        attempt: Attempt,
        task: Task,
    },
    /// `source` is a place in the reducer's [`Sources`].
    Fetch {
        job: Ticket,
        attempt: Attempt,
        source: usize,
        map: u8,
        reduce: u8,
    },
    Data {
        attempt: Attempt,
        source: usize,
        counts: Counts,
    },
    Write(FileStep),
    Written {
        attempt: Attempt,
        step: u8,
        is_ok: bool,
    },
    Read(Ticket),
    /// The halves of all files that are there.
    Output(Ticket, Vec<Counts>),
}

message_kinds! {
    /// The kind of a message.
    MessageKind {
        /// A new job.
        Submit = asks("Submit", "S", Family::Client, Purpose::Client), "F gives T a job.";
        /// A client asks about its job.
        Poll = asks("Poll", "?", Family::Beat, Purpose::Upkeep).routine(), "F asks T about its job.";
        /// The master answers.
        Status = answers("Status", Family::Client, Purpose::Client), "F tells T how its job stands.";
        /// A task for a worker.
        Assign = asks("Assign", "A", Family::Vote, Purpose::Forwarding), "F gives T a task.";
        /// The master's heartbeat.
        Ping = asks("Ping", "p", Family::Beat, Purpose::Upkeep).routine(), "F pings T.";
        /// A worker is alive.
        Pong = answers("Pong", Family::Beat, Purpose::Upkeep).routine(), "F tells T that it is alive.";
        /// A worker has finished a task.
        Done = answers("Done", Family::Vote, Purpose::Forwarding), "F tells T that its task is done.";
        /// A reducer asks for a map's output.
        Fetch = asks("Fetch", "F", Family::Forward, Purpose::Replication), "F asks T for a map's output.";
        /// Counts, for a reducer or a client.
        Data = answers("Data", Family::Forward, Purpose::Replication), "F sends T counts.";
        /// Half of an output file.
        Write = asks("Write", "W", Family::Append, Purpose::Replication), "F writes half a file on T.";
        /// An output file gets its final name.
        Rename = asks("Rename", "R", Family::Append, Purpose::Replication), "F renames a file on T.";
        /// The file system confirms.
        Written = answers("Written", Family::Append, Purpose::Replication), "F answers a write of T.";
        /// A client asks for the output.
        Read = asks("Read", "O", Family::Client, Purpose::Client), "F asks T for the output.";
    }
}

impl host::Message for Message {
    fn kind(&self) -> Kind {
        Kind::from(match self {
            Self::Submit(_) => MessageKind::Submit,
            Self::Poll(_) => MessageKind::Poll,
            Self::Status(..) => MessageKind::Status,
            Self::Assign(_) => MessageKind::Assign,
            Self::Ping { .. } => MessageKind::Ping,
            Self::Pong { .. } => MessageKind::Pong,
            Self::Done { .. } => MessageKind::Done,
            Self::Fetch { .. } => MessageKind::Fetch,
            Self::Data { .. } | Self::Output(..) => MessageKind::Data,
            Self::Write(FileStep { half: None, .. }) => MessageKind::Rename,
            Self::Write(_) => MessageKind::Write,
            Self::Written { .. } => MessageKind::Written,
            Self::Read(_) => MessageKind::Read,
        })
    }

    fn fields(&self) -> Vec<(&'static str, String)> {
        let job = |ticket: &Ticket| ("job", ticket.to_string());
        let task = |task: Task| ("task", task.to_string());
        match self {
            Self::Submit(it) => vec![job(&it.ticket), ("text", brief(&it.text))],
            Self::Poll(ticket) | Self::Read(ticket) | Self::Output(ticket, _) => vec![job(ticket)],
            Self::Status(ticket, state) => {
                vec![job(ticket), ("state", format!("{state:?}").to_lowercase())]
            }
            Self::Assign(it) if it.input.is_empty() => vec![task(it.task)],
            Self::Assign(it) => vec![task(it.task), ("text", brief(&it.input))],
            Self::Done { task: it, .. } => vec![task(*it)],
            Self::Fetch { map, .. } => vec![task(Task::Map(*map))],
            Self::Data { counts, .. }
            | Self::Write(FileStep {
                half: Some(counts), ..
            }) => {
                vec![("counts", counts.to_string())]
            }
            Self::Write(it) => vec![task(Task::Reduce(it.reduce))],
            Self::Ping { .. } | Self::Pong { .. } | Self::Written { .. } => Vec::new(),
        }
    }

    fn says_yes(&self) -> Option<bool> {
        match self {
            Self::Status(_, state) => Some(matches!(state, JobState::Running | JobState::Finished)),
            Self::Written { is_ok, .. } => Some(*is_ok),
            Self::Pong { .. } | Self::Done { .. } | Self::Data { .. } | Self::Output(..) => {
                Some(true)
            }
            _ => None,
        }
    }

    fn summary(&self) -> Option<String> {
        self.fields().first().map(|(_, value)| format!("({value})"))
    }

    fn payload_bytes(&self) -> u64 {
        match self {
            Self::Assign(it) => it.input.len() as u64,
            Self::Data { counts, .. }
            | Self::Write(FileStep {
                half: Some(counts), ..
            }) => counts.bytes(),
            _ => 0,
        }
    }

    fn concerns(&self) -> Vec<Concern> {
        match self {
            Self::Submit(Submission { ticket, .. })
            | Self::Poll(ticket)
            | Self::Read(ticket)
            | Self::Assign(Assignment { job: ticket, .. })
            | Self::Fetch { job: ticket, .. }
            | Self::Write(FileStep { job: ticket, .. }) => vec![Concern::Call(ticket.key())],
            Self::Status(ticket, _) | Self::Output(ticket, _) => vec![Concern::Reply(ticket.key())],
            _ => Vec::new(),
        }
    }
}
