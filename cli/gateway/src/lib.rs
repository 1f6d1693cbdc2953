//! A simulated ensemble that runs in real time and speaks ZooKeeper's client protocol: `quorumscope serve`.
//!
//! One thread owns the world and the sockets. It advances the world by the wall clock, and turns each frame of a
//! program into a command of the language. So the recording replays without the programs.
//!
//! | module | job |
//! |---|---|
//! | `codec`, `words` | ZooKeeper's bytes and its four-letter words, without I/O |
//! | `plan`, `task`, `report` | the script that is served, the steps that are still to run, and what they have found |
//! | `run`, `names`, `recording` | the world with its programs, without I/O |
//! | `connection`, `engine` | sockets and the event loop |
//! | `gateway`, `handle` | what other threads can do |
//! | [`control`] | HTTP and WebSocket, for the page and for tests |

mod codec;
mod connection;
pub mod control;
mod engine;
mod gateway;
mod handle;
mod names;
mod plan;
mod recording;
mod report;
mod run;
mod task;
mod words;

pub use gateway::{Gateway, Notice, Outcome, StartError};
pub use handle::{Handle, LineError, Stopped};
pub use plan::{Plan, PlanError};
pub use recording::Update;
