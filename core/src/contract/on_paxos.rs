//! The messages and disks of Multi-Paxos meet the contract of services, whatever their payload is.

use std::fmt::Display;

use super::service::{DiskWrite, Kind, Message, Storage};
use crate::concern::Concern;
use crate::erased::Value;
use crate::paxos::{self, Entry, Header, Payload, Report, Slot, Slots};

/// How many values the inspector lists.
const LISTED: usize = 4;

type Row = (&'static str, String);

fn listed(values: impl ExactSizeIterator<Item = String>) -> String {
    let count = values.len();
    let shown: Vec<_> = values.take(LISTED).collect();
    match count {
        0 => "none".into(),
        1..=LISTED => shown.join("; "),
        _ => format!("{}; and {} more", shown.join("; "), count - LISTED),
    }
}

fn report_rows<P: Payload + Display>(report: &Report<P>) -> Vec<Row> {
    let snapshot = report.snapshot.as_ref();
    let entries = report.entries.iter();
    let values =
        entries.map(|(slot, it)| format!("slot {slot}, ballot {}: {}", it.ballot, it.value));
    let mut rows = vec![chosen(report.chosen), ("values", listed(values))];
    rows.extend(snapshot.map(|it| ("snapshot up to slot", it.last().to_string())));
    rows
}

fn chosen(slot: Slot) -> Row {
    ("chosen up to slot", slot.to_string())
}

fn bytes<P: Payload>(entries: &[(Slot, Entry<P>)]) -> u64 {
    entries.iter().map(|(_, it)| it.value.size()).sum()
}

impl<P: Payload + Display> Message for paxos::Message<P> {
    fn kind(&self) -> Kind {
        Kind::Paxos(self.kind())
    }

    fn fields(&self) -> Vec<Row> {
        let mut rows = Vec::from_iter(self.ballot().map(|it| ("ballot", it.to_string())));
        match self {
            Self::Prepare { first, .. } | Self::CatchUp { first } => {
                rows.push(("from slot", first.to_string()));
            }
            Self::Promise { report, .. } | Self::Learn { report, .. } => {
                rows.extend(report_rows(report));
            }
            Self::Accept {
                header,
                first,
                values,
            } => {
                let slot = |place| first.number() + place as u64;
                let values = values.iter().enumerate();
                let values = values.map(|(place, it)| format!("slot {}: {it}", slot(place)));
                rows.extend([("values", listed(values)), chosen(header.chosen)]);
            }
            Self::Accepted { first, last, .. } => {
                rows.push(("accepted", Slots::new(*first, *last).to_string()));
            }
            Self::Chosen(Header { chosen: slot, .. })
            | Self::Heartbeat(Header { chosen: slot, .. }) => {
                rows.push(chosen(*slot));
            }
            Self::Nack {
                lease: Some(master),
                ballot,
                promised,
            } if promised <= ballot => rows.push(("lease granted to", master.to_string())),
            Self::Nack { promised, .. } => rows.push(("promised", promised.to_string())),
            Self::Rejoin { disk } => rows.push(("disks lost", disk.to_string())),
            Self::HeartbeatReply { .. } => {}
        }
        rows
    }

    fn says_yes(&self) -> Option<bool> {
        let is_reply = self.kind().row().is_reply;
        is_reply.then_some(!matches!(self, Self::Nack { .. }))
    }

    fn term(&self) -> Option<u64> {
        Some(self.ballot()?.round)
    }

    fn summary(&self) -> Option<String> {
        match self {
            Self::Accept { first, values, .. } => {
                let last = Slot::new(first.number() + values.len() as u64).prev();
                Some(format!("for {}", Slots::new(*first, last)))
            }
            Self::Accepted { first, last, .. } => {
                Some(format!("for {}", Slots::new(*first, *last)))
            }
            Self::Prepare { ballot, .. }
            | Self::Promise { ballot, .. }
            | Self::Nack { ballot, .. } => Some(format!("for ballot {ballot}")),
            _ => None,
        }
    }

    fn payload_bytes(&self) -> u64 {
        match self {
            Self::Accept { values, .. } => values.iter().map(|it| it.size()).sum(),
            Self::Promise { report, .. } | Self::Learn { report, .. } => {
                bytes(&report.entries) + report.snapshot.as_ref().map_or(0, |it| it.size())
            }
            _ => 0,
        }
    }

    fn concerns(&self) -> Vec<Concern> {
        let Self::Accept { first, values, .. } = self else {
            return Vec::new();
        };
        (first.number()..)
            .zip(values.iter())
            .map(|(slot, value)| Concern::Entry(value.id(slot)))
            .collect()
    }
}

impl<P: Payload<Image: Value> + Value> Storage for paxos::Durable<P> {
    type Write = paxos::Write<P>;

    fn apply(&mut self, write: &Self::Write) {
        self.apply(write);
    }
}

impl<P: Payload> DiskWrite for paxos::Write<P> {
    fn entry_bytes(&self) -> u64 {
        match self {
            Self::Accept { values, .. } => values.iter().map(|it| it.size()).sum(),
            Self::Learn { entries, .. } => bytes(entries),
            Self::Promise(_) | Self::Snapshot { .. } => 0,
        }
    }

    fn snapshot_bytes(&self) -> u64 {
        match self {
            Self::Snapshot { snapshot, .. } => snapshot.size(),
            _ => 0,
        }
    }

    /// The invariants of Multi-Paxos find the changed slots by themselves.
    fn first_index(&self) -> Option<Slot> {
        None
    }
}
