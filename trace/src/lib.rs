//! Reads the messages of any Raft implementation, and finds the first line that breaks a rule of the paper.
//!
//! `docs/reference/raft-traces.md` defines the format and the rules. A trace never shows a server's memory, and its lines are
//! written a little after the facts. So the rules use only bounds that hold in every correct Raft, and accuse nobody where
//! the messages leave room for doubt.
//!
//! ```
//! let text = r#"{"raft_trace":1,"servers":[0,1,2]}
//! {"t":0,"e":"send","id":1,"from":0,"to":1,"type":"vote","term":1,"last":[0,0]}
//! {"t":1,"e":"recv","id":1}
//! {"t":2,"e":"send","id":2,"from":1,"to":0,"type":"vote_reply","term":1,"re":1,"ok":false}
//! {"t":3,"e":"send","id":3,"from":0,"to":1,"type":"append","term":1,"commit":0}"#;
//! let trace = quorumscope_trace::read(text.as_bytes())?;
//! let report = quorumscope_trace::check(&trace)?;
//! assert_eq!(report.findings[0].rule.name(), "elected_by_majority");
//! # Ok::<(), quorumscope_trace::ReadError>(())
//! ```
//!
//! This crate does not use the core. Its folders `go` and `examples` hold tracers that users copy.

mod check;
mod explain;
mod model;
mod read;
mod report;
mod verdict;

pub use check::{Logs, check};
pub use model::{
    Body, Event, EventKind, Index, Line, Message, Position, Role, Server, Term, Trace,
};
pub use read::{MAX_BYTES, MAX_LINES, MAX_SERVERS, Merger, ReadError, Reader, read};
pub use report::{Explanation, Finding, Report, Rule, Stall, StallKind, Step, Stuck};
