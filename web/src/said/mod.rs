//! What can be done and said about what is there.

pub mod asks;
pub mod completion;
pub(crate) mod etcd;
pub mod facts;
pub mod members;
pub mod offers;
pub mod operators;
pub(crate) mod scene;
pub(crate) mod shell;
pub(crate) mod slots;
pub(crate) mod watches;
pub mod zab_facts;
