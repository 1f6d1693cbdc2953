//! Coordination servers one can hold in one's hand.
//!
//! This crate holds complete servers of a coordination service, the clients that talk to
//! them, and the simulated world they live in: clock, network, disks and faults. Everything in
//! it is a deterministic value. There is no clock, no thread, no I/O, no hash order and no
//! floating point in any state, so one seed and one list of commands give one run, to the bit,
//! natively and in a web page.
//!
//! The modules, from the inside out. `ARCHITECTURE.md` says which may import which.
//!
//! | module | what it is |
//! |---|---|
//! | [`time`], [`ids`], [`random`], [`digest`], [`explain`], [`sentence`], [`rules`], [`message_kinds`], [`traits`] | the vocabulary everyone shares |
//! | [`scene`] | what a service says about its own picture |
//! | [`quorum`] | majorities, pure |
//! | [`raft`] | the Raft replica, a pure state machine |
//! | [`zab`] | the Zab replica, a pure state machine |
//! | [`paxos`] | the Multi-Paxos replica, a pure state machine |
//! | [`zookeeper`] | the coordination service: znodes, sessions, transactions |
//! | [`spec`], [`systems`] | the description of a protocol; the list of all protocols, and the small systems |
//! | [`file_server`] | the resource outside the cluster that a lock protects |
//! | [`machine`] | the contract between a program and the machine that it runs on |
//! | [`server`] | one coordination server: a replica, the service, its client connections |
//! | [`client`] | the client library as a state machine |
//! | [`sim`] | the world: clock, network, disks, faults, event queue |
//! | [`etcd`] | etcd's store, server and client library, on the Raft replica |
//! | [`chubby`] | Chubby's database, master and client library, on the Multi-Paxos replica |
//! | [`quorum_store`] | a store without a leader, in the manner of Dynamo |
//! | [`rpc`], [`cdn`], [`mapreduce`] | remote procedure call, a content delivery network, and a distributed word count |
//! | [`chord`] | Chord: consistent hashing on a ring that repairs itself |
//! | [`check`] | invariants, evaluated after every event |
//! | [`script`] | the command language |
//! | [`history`] | recordings, seeking, stepping, branches |
//! | [`view`] | what a screen may know of a cluster at one instant |
//! | [`search`] | random runs that violate something, and how they are made short |
//! | [`experiments`] | sweeps of one setting over many seeds, and what a screen shows of a load |
//! | [`figure`] | a script in a page of text, with its settings and its start |
//! | [`compare`] | the same work under Raft and under Zab, and what comes of it |
#![forbid(unsafe_code)]

mod base;
pub mod check;
mod compat;
mod contract;
pub mod history;
pub mod paxos;
pub mod raft;
pub mod script;
pub mod sim;
mod studies;
pub mod systems;
pub mod view;
pub mod zab;
pub mod zookeeper;

// Programs and the core itself name these modules without their folder.
pub use base::{
    bandwidth, digest, explain, ids, message_kinds, quorum, random, rules, scene, sentence, time,
    traits,
};
use base::{defaults, dice, erased, sorting};
pub use contract::{file_server, machine, spec};
pub use history::figure;
pub use studies::{compare, experiments, search};
use systems::kit;
pub use systems::{cdn, chord, chubby, etcd, mapreduce, quorum_store, rpc};
pub use zookeeper::{client, server};
