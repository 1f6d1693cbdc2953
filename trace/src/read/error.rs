//! Why a file cannot be judged.

use super::{MAX_BYTES, MAX_LINE_BYTES, MAX_LINE_ITEMS, MAX_LINES, MAX_SERVERS};
use crate::Line;

/// A fault of the file or of the tracer, for which no server is to blame.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}{problem}", self.prefix())]
pub struct ReadError {
    /// In a merge, the file that has the fault.
    pub file: Option<String>,
    /// The line, unless the fault is in the file as a whole.
    pub line: Option<Line>,
    problem: Problem,
}

const HEADER: &str = r#"{"raft_trace":1,"servers":[0,1,2]}"#;
const SEND: &str = r#"{"t":10,"e":"send","id":7,"from":0,"to":1,"term":1,"type":"#;
const VOTE: &str = r#""vote","last":[0,0]}"#;
const APPEND: &str = r#""append","prev":[3,1],"entries":[[1,2]],"commit":3}"#;
const RECV: &str = r#"{"t":25,"e":"recv","id":7}"#;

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
    #[error("This line has more than the limit of {} million items in its lists and objects. Write the entries of a term as one run, and a hash in place of a long command.", MAX_LINE_ITEMS / 1_000_000)]
    TooManyItems,
    #[error("The header is missing. A Raft trace begins with a line such as {HEADER}.")]
    NoHeader,
    #[error(
        "The file holds no trace, which would begin with a line such as {HEADER}. Its first line is {0:?}."
    )]
    OnlyText(String),
    #[error(
        "This line has a NUL byte. It is probably UTF-16 without a byte order mark, which `>>` in Windows PowerShell appends to a file. Otherwise the file is binary or damaged. Write the whole trace as UTF-8."
    )]
    Nul,
    #[error(
        "A second trace begins here. Give each run its own file. If processes share this file, check it with --merge."
    )]
    SecondHeader,
    #[error("\"servers\" must list 1 to {MAX_SERVERS} different integers.")]
    Servers,
    #[error(
        "This line is damaged: it is not one whole JSON object. Write each line with one call, under a lock."
    )]
    Syntax,
    #[error("The tracer did not record this run.\n{0}")]
    Questions(String),
    #[error("No message was read, so nothing can be judged. {}If your servers do send messages, print each one as plain JSON on one line, with exactly these keys:\n    {SEND}{VOTE}",
        .0.as_ref().map(|line| format!("This line was skipped as your program's own output:\n    {line}\n")).unwrap_or_default())]
    NoMessage(Option<String>),
    #[error("\"{0}\" is missing. It must be {1}.")]
    Missing(&'static str, &'static str),
    #[error("\"{0}\" must be {1}.")]
    Invalid(&'static str, &'static str),
    #[error("The message of line {0} has the same \"id\". Each message needs its own.")]
    RepeatedId(String),
    #[error(
        "A message arrives, but no earlier line sends its \"id\". Trace the run from its start, and print a line before each message leaves:\n    {SEND}{VOTE}"
    )]
    NeverSent,
    #[error(
        "A message arrives, but no earlier line sends its \"id\". If each process has its own file, merge the files of the run:\n    quorumscope trace --merge FOLDER\nOtherwise, trace the run from its start, and print a line before each message leaves:\n    {SEND}{VOTE}"
    )]
    PartOfRun,
    #[error("This reply has no request: no earlier line sends the id in \"re\".")]
    NoRequest,
    #[error(
        "This reply answers the request of line {0}, which has not arrived. Print a line before the handler runs:\n    {RECV}"
    )]
    NeverReceived(String),
    #[error(
        "This reply names the message of line {0} as its request, but their types or servers do not fit."
    )]
    WrongRequest(String),
    #[error(
        "A server leads, but no {0} request in the file is answered, so the run cannot be judged. Print a line before each reply leaves:\n    {{\"t\":27,\"e\":\"send\",\"id\":8,\"from\":1,\"to\":0,\"term\":1,\"type\":\"{0}_reply\",\"re\":7,\"ok\":true}}"
    )]
    NoReply(&'static str),
    #[error(
        "This line depends on an election that the file does not show, so the run cannot be judged. Either lines are missing, or a server leads without an election. Trace the run from its start, and print a line for each vote request:\n    {SEND}{VOTE}"
    )]
    NoElection,
    #[error(
        "This append has an entry of term 0, which no leader can create. Leave out a dummy entry, and check that each entry's term is set and sent. Two entries of term 1 after entry 3 are:\n    {SEND}{APPEND}"
    )]
    TermZero,
    #[error(
        "This server acts, but it crashed in line {0}. Write \"start\" when it restarts, and nothing for its old threads."
    )]
    ActsWhileDown(String),
    #[error(
        "This log has entries before any server has led, so the logs cannot be judged. Trace the run from its start, with empty logs. If all logs start with the same entry at index 1, subtract 1 from every index above 0. The first request looks like this:\n    {SEND}{VOTE}"
    )]
    LogNotEmpty,
    #[error(
        "No append has \"{0}\", so the logs cannot be judged. Print it under exactly this name. Two entries of term 1 after entry 3 are:\n    {SEND}{APPEND}"
    )]
    KeyNeverUsed(&'static str),
    #[error("These are too many files for one run. Give each run its own folder.")]
    TooManyFiles,
    #[error("An earlier header lists other servers. Each header must list all servers.")]
    OtherServers,
    #[error(
        "The message of line {0} has the same \"id\". Merge only the files of one run, and make ids unique across processes and restarts, for example with a UUID."
    )]
    SharedId(String),
    #[error(
        "Server {0} also acts in {1}, so its lines cannot be ordered. Merge only the files of one run, and let a restarted server append to its file."
    )]
    TwoFiles(i64, String),
    #[error(
        "The merge stops at {0}, where a message arrives that no merged line sends. Is a server's file missing or empty? Is every \"send\" written and flushed? Does \"recv\" have the \"id\" that the sender wrote?"
    )]
    NoSender(String),
}

impl Problem {
    pub(crate) fn at(self, line: impl Into<Option<Line>>) -> ReadError {
        ReadError {
            file: None,
            line: line.into(),
            problem: self,
        }
    }
}

impl ReadError {
    /// Whether the file seems to hold one process's share of a run, so that a [`Merger`](super::Merger) may read it.
    pub fn is_part_of_run(&self) -> bool {
        self.problem == Problem::PartOfRun
    }

    pub(super) fn in_file(mut self, name: &str) -> Self {
        self.file = Some(name.into());
        self
    }

    fn prefix(&self) -> String {
        let file = self.file.iter().map(|file| format!("{file}: "));
        file.chain(self.line.map(|line| format!("Line {line}: ")))
            .collect()
    }

    /// Whether earlier lines are missing or mixed up, so that even the events before this one could accuse the innocent.
    pub(super) fn shows_gap(&self) -> bool {
        use Problem::{
            NeverReceived, NeverSent, NoRequest, OtherServers, PartOfRun, SharedId, TwoFiles,
        };
        matches!(
            self.problem,
            NeverSent | PartOfRun | NoRequest | NeverReceived(_)
        ) || matches!(self.problem, OtherServers | SharedId(_) | TwoFiles(..))
    }
}

impl From<std::io::Error> for ReadError {
    fn from(error: std::io::Error) -> Self {
        Problem::Io(error.to_string()).at(None)
    }
}
