//! Everything that servers can run, in one list: ZooKeeper's service by one of two protocols, and small systems that stand on
//! their own, without znodes or sessions.
//!
//! A small system is a folder with a type `Server` that implements [`Program`], and one line in the list below. The world,
//! the language, the invariants and the page learn everything else from the tables in that folder.
//!
//! | file | what it is |
//! |---|---|
//! | `program` | what a system has to say of itself |
//! | `named` | tables of names |
//! | `timeouts` | the settings of small systems |
//! | `list` | makes one type of each kind out of the list |
//! | `hosted` | a program on a machine of the world |
//! | `service`, `on_raft` | the messages, disks and facts of other services, such as etcd |
//! | `explore` | visits every state that a small cluster can get into |

pub mod cdn;
pub mod chord;
pub mod chubby;
pub mod etcd;
mod explore;
mod hosted;
pub(crate) mod kit;
mod list;
mod log_cursor;
pub mod mapreduce;
mod named;
mod on_paxos;
mod on_raft;
mod program;
pub mod quorum_store;
pub mod rpc;
#[cfg(test)]
mod sentence_tests;
pub(crate) mod service;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod timeout_tests;
mod timeouts;
// The tutorial's program as release ac2cf1b printed it. Readers have copied it, so it must compile without an edit.
#[cfg(test)]
#[allow(dead_code, unreachable_pub, clippy::pedantic)]
mod token_ring_ac2cf1b;

pub use crate::spec::Manual;
pub use explore::{Found, Plan, explore};
pub(crate) use hosted::{Boot, Effect, Event, Hosted, Operation};
pub(crate) use list::gated;
pub use log_cursor::LogCursor;
pub use named::Named;
pub(crate) use named::named;
pub use program::{
    Clients, Cluster, Idea, Input, Invariant, Outline, Output, Program, Seat, Speech, Stance,
    Start, Turn,
};
pub use service::{ServiceDisk, ServiceFact, ServiceMessage, ServiceWrite};
pub use timeouts::Timeouts;

/// A row of a table, or `None` if its Cargo feature is off. The linker then drops the code that the row refers to.
pub(crate) const fn enabled<T: ?Sized>(is_on: bool, row: &'static T) -> Option<&'static T> {
    if is_on { Some(row) } else { None }
}

list::systems! {
    zookeeper {
        /// Its servers replicate commands by Raft.
        #[default]
        Raft "raft" ZOOKEEPER_ON_RAFT;
        /// Its servers replicate transactions by Zab.
        Zab "zab" ZOOKEEPER_ON_ZAB if "zab";
    }
    services {
        /// A key-value store with revisions, leases and watches, on Raft.
        Etcd "etcd" etcd if "etcd";
        /// A lock service with small files and client caches, on Multi-Paxos.
        Chubby "chubby" chubby if "chubby";
        /// A store without a leader, whose reads and writes wait for quorums.
        QuorumStore "quorum-store" quorum_store if "quorum-store";
        /// Clients bind to servers and call their procedures.
        Rpc "rpc" rpc if "rpc";
        /// Caches near the clients serve the pages of an origin.
        Cdn "cdn" cdn if "cdn";
        /// A master lets workers count the words of a text.
        MapReduce "mapreduce" mapreduce if "mapreduce";
        /// A ring of nodes that finds the owner of a key in a few hops.
        Chord "chord" chord if "chord";
    }
    /// A coordinator asks all others whether they can commit, and then tells them to.
    TwoPhaseCommit "2pc" two_phase_commit if "small-systems";
    /// Two copies of a service; one goes on alone when the other one dies.
    PrimaryBackup "primary-backup" primary_backup if "small-systems";
    /// Servers propose values, and one of them is chosen for good.
    PaxosOne "paxos-one" paxos_one if "small-systems";
    /// The example of `docs/your-own-system.md`.
    TokenRing "token-ring" token_ring if "small-systems";
}
