//! What the service promises, one property a file.

pub(super) mod acknowledged_writes;
mod config_znode;
mod ephemeral_owners;
pub(super) mod exactly_once;
mod failed_writes;
mod moved_sessions;
mod sequential_names;
mod session_timeouts;

pub(super) use acknowledged_writes::AcknowledgedWrites;
pub(super) use config_znode::ConfigZnode;
pub(super) use ephemeral_owners::EphemeralOwners;
pub(super) use exactly_once::ExactlyOnce;
pub(super) use failed_writes::FailedWrites;
pub(super) use moved_sessions::MovedSessions;
pub(super) use sequential_names::SequentialNames;
pub(super) use session_timeouts::SessionTimeouts;
