//! What can be done and said about what is there.

pub mod asks;
pub(crate) mod chubby;
pub mod completion;
pub(crate) mod etcd;
pub(crate) mod examples;
pub mod facts;
pub(crate) mod file_server;
pub mod members;
pub(crate) mod nodes;
pub mod offers;
pub mod operators;
pub(crate) mod scene;
pub(crate) mod shell;
pub(crate) mod slots;
pub(crate) mod watches;
pub mod zab_facts;
