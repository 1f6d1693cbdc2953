//! What a system declares and what it is given. The world, the language, the invariants and the page know a system only
//! through this folder.
//!
//! | file | what it is |
//! |---|---|
//! | `list` | every system, and one type of each kind that stands for all of them |
//! | `spec` | a protocol as data: abilities, rules, operations |
//! | `machine` | the inputs and outputs of every program |
//! | `file_server` | the resource outside the cluster that a lock protects |
//! | `program`, `hosted` | what a small system has to say of itself, and its program on a machine of the world |
//! | `timeouts`, `log_cursor` | settings, and a helper for the invariants of small systems |
//! | `explore` | visits every state that a small system can get into |
//! | `service`, `on_raft`, `on_paxos` | the messages, disks and facts of services, such as etcd |

mod explore;
pub mod file_server;
mod hosted;
mod list;
mod log_cursor;
pub mod machine;
mod on_paxos;
mod on_raft;
mod program;
pub(crate) mod service;
pub mod spec;
mod timeouts;

pub use crate::base::named::Named;
pub(crate) use crate::base::named::named;
pub use explore::{Found, Plan, explore};
pub(crate) use hosted::{Boot, Effect, Event, Hosted, Operation};
pub use list::{
    Fact, Listed, Log, Memory, Message, MessageKind, Protocol, Record, Running, System, Visitor,
};
pub(crate) use list::{gated, of_service, small_feeds};
pub use log_cursor::LogCursor;
pub use program::{
    Clients, Cluster, Idea, Input, Invariant, Outline, Output, Program, Seat, Speech, Stance,
    Start, Turn,
};
pub use service::{ServiceDisk, ServiceFact, ServiceMessage, ServiceWrite};
pub use spec::Manual;
pub use timeouts::Timeouts;

/// A row of a table, or `None` if its Cargo feature is off. The linker then drops the code that the row refers to.
pub(crate) const fn enabled<T: ?Sized>(is_on: bool, row: &'static T) -> Option<&'static T> {
    if is_on { Some(row) } else { None }
}
