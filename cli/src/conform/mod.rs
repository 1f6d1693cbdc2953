//! Traces recorded from ZooKeeper or etcd, replayed against these servers.
//!
//! A trace says step by step what its clients did and all that they saw. Here the same is done to a
//! real replicated cluster in the simulated world, on its clock, and what is seen is written down
//! in the same form and compared.

mod cluster;
mod compare;
mod driver;
pub mod etcd;
mod operation;
mod outcome;
mod shape;
mod trace;

pub(crate) use compare::Difference;
pub use compare::difference;
pub use driver::replay;
pub use trace::{Cluster, Scenario, TraceError, parse};
pub(crate) use trace::{Service, parse_from};
