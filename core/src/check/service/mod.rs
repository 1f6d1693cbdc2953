//! What the service promises, one property a file.
//!
//! `expiries` follows the expiries of sessions through the logs, and `timing` says when a promise that depends on time applies.

pub(super) mod acknowledged_writes;
mod config_znode;
mod ephemeral_owners;
pub(super) mod exactly_once;
pub(super) mod expiries;
mod expiry_needs_majority;
mod failed_writes;
mod moved_sessions;
mod sequential_names;
mod session_timeouts;
mod timely_disconnects;
mod timely_removals;
mod timing;

pub(super) use acknowledged_writes::AcknowledgedWrites;
pub(super) use config_znode::ConfigZnode;
pub(super) use ephemeral_owners::EphemeralOwners;
pub(super) use exactly_once::ExactlyOnce;
pub(super) use expiry_needs_majority::ExpiryNeedsMajority;
pub(super) use failed_writes::FailedWrites;
pub(super) use moved_sessions::MovedSessions;
pub(super) use sequential_names::SequentialNames;
pub(super) use session_timeouts::SessionTimeouts;
pub(super) use timely_disconnects::TimelyDisconnects;
pub(super) use timely_removals::TimelyRemovals;
pub(crate) use timing::TimingGap;
