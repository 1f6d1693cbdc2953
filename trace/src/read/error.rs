//! Why a file cannot be judged.

use super::{MAX_BYTES, MAX_LINE_BYTES, MAX_LINES, MAX_SERVERS};
use crate::Line;

/// A fault of the file or of the tracer, for which no server is to blame.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}{problem}", line.map(|line| format!("Line {line}: ")).unwrap_or_default())]
pub struct ReadError {
    /// The line, unless the fault is in the file as a whole.
    pub line: Option<Line>,
    problem: Problem,
}

const HEADER: &str = r#"{"raft_trace":1,"servers":[0,1,2]}"#;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Problem {
    #[error("The file cannot be read: {0}.")]
    Io(String),
    #[error("The trace is larger than the limit of {} MiB, counted after inflating. Trace a shorter run.", MAX_BYTES >> 20)]
    TooLarge,
    #[error("The trace has more than the limit of {} million lines. Trace a shorter run.", MAX_LINES / 1_000_000)]
    TooManyLines,
    #[error("This line is longer than the limit of {} MiB. Write a hash in place of a long command.", MAX_LINE_BYTES >> 20)]
    LongLine,
    #[error("The header is missing. A Raft trace begins with a line such as {HEADER}.")]
    NoHeader,
    #[error(
        "The file holds no trace, which would begin with a line such as {HEADER}. Its first line is {0:?}."
    )]
    OnlyText(String),
    #[error("A second trace begins here. Write each run to its own file.")]
    SecondHeader,
    #[error("\"servers\" must list 1 to {MAX_SERVERS} different integers.")]
    Servers,
    #[error(
        "This line is damaged: it is not one whole JSON object. Write each line with one call, under a lock."
    )]
    Syntax,
    #[error(
        "This line may be a damaged \"recv\", without which a later line seems to break a rule. If it is your program's output, write that to another file."
    )]
    Fragment,
    #[error("\"{0}\" is missing. It must be {1}.")]
    Missing(&'static str, &'static str),
    #[error("\"{0}\" must be {1}.")]
    Invalid(&'static str, &'static str),
    #[error("The message of line {0} has the same \"id\". Each message needs its own.")]
    RepeatedId(Line),
    #[error(
        "A message arrives, but no earlier line sends its \"id\". Write \"send\" before the message leaves."
    )]
    NeverSent,
    #[error("This reply has no request: no earlier line sends the id in \"re\".")]
    NoRequest,
    #[error(
        "This reply answers the request of line {0}, which has not arrived. Write \"recv\" before the handler runs."
    )]
    NeverReceived(Line),
    #[error(
        "This reply names the message of line {0} as its request, but their types or servers do not fit."
    )]
    WrongRequest(Line),
    #[error(
        "Neither this reply nor any other ever arrives, so votes and commits cannot be judged. Write \"recv\" for replies, too."
    )]
    RepliesNeverArrive,
    #[error(
        "This server acts, but it crashed in line {0}. Write \"start\" when it restarts, and nothing for its old threads."
    )]
    ActsWhileDown(Line),
    #[error(
        "This log has entries before any server has led, so the logs cannot be judged. They must start empty, with \"last\" at index 0. If all logs start with the same entry at index 1, subtract 1 from every index above 0."
    )]
    LogNotEmpty,
    #[error(
        "No append has \"{0}\", so the logs cannot be judged. Write it under exactly this name, also when it is empty."
    )]
    KeyNeverUsed(&'static str),
}

impl Problem {
    pub(crate) fn at(self, line: impl Into<Option<Line>>) -> ReadError {
        ReadError {
            line: line.into(),
            problem: self,
        }
    }

    /// Whether an earlier line is missing, so that even the events before this one could accuse the innocent.
    pub(super) fn shows_gap(&self) -> bool {
        matches!(
            self,
            Problem::NeverSent | Problem::NoRequest | Problem::NeverReceived(_)
        )
    }
}

impl From<std::io::Error> for ReadError {
    fn from(error: std::io::Error) -> Self {
        Problem::Io(error.to_string()).at(None)
    }
}
