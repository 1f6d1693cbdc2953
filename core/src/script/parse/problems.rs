//! The [problems](super::error::Problem) that belong to one part of the grammar.
#![expect(missing_docs, reason = "each message says what its variant means")]

use crate::ids::ServerId;

/// What is wrong with a write such as `y=5`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum AssignmentProblem {
    #[error("a write begins with its key, and a key begins with a letter from a to z, as in y=5")]
    NoKey,
    #[error("this write has no value. Put one right after the equals sign, as in y=5")]
    NoValue,
    #[error("a key or value may contain only ASCII letters, digits, hyphens, underscores and dots")]
    BadCharacter,
}

/// What is wrong with a `given` line, or with the state that the lines describe together.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum GivenProblem {
    #[error(
        "\"given\" sets the state that a run starts from, so it belongs in the header of a script, before its first step"
    )]
    OutsideHeader,
    #[error(
        "these servers cannot start from a given state; only those of Raft, Zab, paxos-one, chubby and chord can"
    )]
    OtherProtocol,
    #[error(
        "this run starts from a given state, which belongs to one protocol. Remove its `given` lines to compare Raft with Zab"
    )]
    NotComparable,
    #[error("{0} is named twice")]
    RepeatedServer(ServerId),
    #[error("this word is on the line twice")]
    RepeatedWord,
    #[error("a server has only one vote in a term")]
    SecondVote,
    #[error("a server has only one value in a slot")]
    SecondValue,
    #[error(
        "a role cannot be given, because it is not on a disk. Under Raft, the step `timeout S1` starts an election"
    )]
    Role,
    #[error("a commit index can be given only under `protocol raft`")]
    CommitIndex,
    #[error(
        "\"{found}\" is not an entry. Write {term} alone, as in 2, or with a key and a value, as in 2:x=3"
    )]
    NotAnEntry { found: String, term: &'static str },
    #[error(
        "the transactions of an epoch count up from 1 without gaps, so this one is {next}, not {found}"
    )]
    Counter {
        found: crate::ids::Zxid,
        next: crate::ids::Zxid,
    },
    /// No run of the protocol leads to this state. The simulator gives the reason.
    #[error("{0}")]
    Unreachable(String),
}

/// An error or a warning about a line of ZooKeeper's shell, or of its configuration file.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ShellProblem {
    #[error("{0} and {1} cannot be combined")]
    ConflictingOptions(String, String),
    #[error("after -b, the data must be Base64 of UTF-8 text")]
    NotBase64,
    #[error(
        "deleteall always deletes up to 1000 znodes at a time here, so this batch size has no effect"
    )]
    IgnoredBatchSize,
    #[error("\"{0}\" does nothing outside the console")]
    OnlyInConsole(String),
    #[error("redo works only in the console, with a number that \"history\" prints")]
    Redo,
    #[error(
        "\"false\" after the path sets a watch, as in zkCli. To read without a watch, leave it out"
    )]
    FalseSetsWatch,
    #[error(
        "# begins a comment here, but zkCli takes the word for data. To store it, put it in quotes"
    )]
    CommentAsData,
    #[error(
        "a backslash in double quotes begins an escape here, but zkCli stores it. To store it, use single quotes"
    )]
    EscapeInData,
    #[error(
        "these servers neither count nor enforce quotas. To count the znodes, write \"getAllChildrenNumber {path}\""
    )]
    Quota { path: String },
    #[error(
        "setAcl changes one znode at a time here. Write \"setAcl {path} {acl}\", and repeat it for each path that \"ls -R {path}\" prints"
    )]
    RecursiveAcl { path: String, acl: String },
    #[error("simulated servers have no addresses. Write their number instead, as in \"servers 3\"")]
    ServerAddress,
    #[error("simulated servers have no setting like {0}, so leave this line out")]
    MachineSetting(String),
}
