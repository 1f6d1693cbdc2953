//! The facts that the inspector lists about a server, a client, a message or an entry.

pub mod facts;
pub(crate) mod slots;
pub(crate) mod watches;
pub mod zab_facts;
