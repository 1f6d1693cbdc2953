//! Replicas and logs for code that does not look into commands, such as views.

use crate::base::entry_kind::EntryKind;
use crate::base::named::Named;
use std::fmt::Display;

use super::{Ballot, Configuration, Log, Payload, Replica, Role, Settings, Slot, Value};
use crate::ids::ServerId;
use crate::time::{Duration, Time};

pub(crate) trait AnyLog {
    fn base(&self) -> Slot;
    fn last(&self) -> Slot;
    fn ballot(&self, slot: Slot) -> Option<Ballot>;
    /// The kind of a slot's value, and its label.
    fn describe(&self, slot: Slot) -> Option<(&'static str, &dyn Display)>;
}

impl<P: Clone + Display> AnyLog for Log<P> {
    fn base(&self) -> Slot {
        self.base()
    }

    fn last(&self) -> Slot {
        self.last()
    }

    fn ballot(&self, slot: Slot) -> Option<Ballot> {
        Some(self.get(slot)?.ballot)
    }

    fn describe(&self, slot: Slot) -> Option<(&'static str, &dyn Display)> {
        let value = &*self.get(slot)?.value;
        let kind = match value {
            Value::Noop => EntryKind::NoOp,
            Value::Command { .. } => EntryKind::Command,
            Value::Epoch { .. } => EntryKind::Epoch,
            Value::Members(members) => return Some((EntryKind::Configuration.name(), members)),
            Value::Rejoin { .. } => EntryKind::Rejoin,
        };
        Some((kind.name(), value))
    }
}

/// Declares methods of [`Replica`] again, in a trait.
macro_rules! any_replica {
    ($(fn $name:ident($($argument:ident: $type:ty),*) -> $result:ty;)*) => {
        pub(crate) trait AnyReplica {
            $(fn $name(&self, $($argument: $type),*) -> $result;)*
        }

        impl<P: Payload + Display> AnyReplica for Replica<P> {
            $(fn $name(&self, $($argument: $type),*) -> $result {
                self.$name($($argument),*)
            })*
        }
    };
}

any_replica! {
    fn id() -> ServerId;
    fn settings() -> &Settings;
    fn role() -> Role;
    fn master() -> Option<ServerId>;
    fn reign() -> Option<u64>;
    fn promised() -> Ballot;
    fn executed() -> Slot;
    fn log() -> &dyn AnyLog;
    fn snapshot_slot() -> Slot;
    fn is_chosen(slot: Slot) -> bool;
    fn members() -> &Configuration;
    fn coming_members() -> Option<&(Slot, Configuration)>;
    fn votes() -> bool;
    fn may_campaign() -> bool;
    fn has_promise(server: ServerId) -> bool;
    fn has_acceptance(slot: Slot, server: ServerId) -> bool;
    fn waiting() -> usize;
    fn lease_end() -> Option<Time>;
    fn granted_lease(now: Time) -> Option<(ServerId, Time)>;
    fn election_deadline() -> Option<Time>;
    fn election_timeout() -> Duration;
}
