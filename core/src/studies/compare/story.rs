//! What each new leader meant, as sentences.

use super::figures::millis;
use super::ledger::{Leadership, Ledger};
use super::tail::{Loss, Uncommitted};
use crate::ids::EventId;
use crate::script::Protocol;
use crate::sentence::listed;
use crate::time::Time;
use crate::zab::{Pair, SyncPlan};

/// Something in which the two runs can be compared: a new leader, and what it made of what it
/// found.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Difference {
    /// The protocol of the run in which the leader was elected.
    pub protocol: Protocol,
    /// The time at which the new leader took office.
    pub time: Time,
    /// A title that names the new leader: `S4 leads term 2`.
    pub title: String,
    /// How it came to that, and what became of the uncommitted tail.
    pub text: String,
}

/// The story of the run that runs `protocol`, up to `now`, in the order in which it happened.
pub(super) fn tell(ledger: &Ledger, protocol: Protocol, now: EventId) -> Vec<Difference> {
    let leaderships = ledger.leaderships.iter().enumerate();
    let leaderships = leaderships.filter(|(_, leadership)| leadership.from.event <= now);
    leaderships
        .map(|(place, leadership)| Difference {
            protocol,
            time: leadership.from.time,
            title: format!(
                "{} leads {} {}",
                leadership.leader,
                protocol.traits().term,
                leadership.term
            ),
            text: [
                came(ledger, place, protocol),
                kept(ledger, leadership, protocol, now),
                lost(ledger, leadership, protocol, now),
            ]
            .concat(),
        })
        .collect()
}

/// How a leader came.
fn came(ledger: &Ledger, place: usize, protocol: Protocol) -> String {
    let leadership = &ledger.leaderships[place];
    let by = listed(&leadership.by);
    let how = match protocol {
        Protocol::Raft => format!("Elected by {by}"),
        Protocol::Of(_) => unreachable!("only Raft and Zab have a twin"),
        Protocol::Zab => format!("{by} took over its history"),
    };
    if place == 0 {
        let since = leadership.from.time.since(Time::ZERO);
        return format!("{how}, {} after the start.", millis(since));
    }
    let when = match ledger.gap_before(place) {
        Some(gap) => format!("{} after the last leader was gone", millis(gap)),
        None => "while another server still took itself for the leader".to_owned(),
    };
    let is_clean = leadership
        .tail
        .as_ref()
        .is_some_and(|it| it.entries.is_empty());
    let rest = if is_clean {
        " Nothing was uncommitted."
    } else {
        ""
    };
    format!("{how}, {when}.{rest}")
}

/// What of the tail the leader has.
fn kept(ledger: &Ledger, leadership: &Leadership, protocol: Protocol, now: EventId) -> String {
    let Some(tail) = &leadership.tail else {
        return String::new();
    };
    let (kept, _) = tail.parted();
    let Some(last) = kept.last() else {
        return String::new();
    };
    let (what, leader) = (named(&kept, protocol), leadership.leader);
    let it = if kept.len() == 1 { "it" } else { "they" };
    let (was, stays, is) = match kept.len() {
        1 => ("was", "stays", "is"),
        _ => ("were", "stay", "are"),
    };
    match protocol {
        Protocol::Raft => {
            let term = leadership.term;
            let fate = match last.committed(ledger, leadership, now) {
                Some(at) => format!(
                    "and {was} committed at {}, together with an entry of term {term}",
                    at.time
                ),
                None => format!("and {is} committed only with an entry of term {term}"),
            };
            format!(" {what} {was} uncommitted and {is} in {leader}'s log: {it} {stays}, {fate}.")
        }
        Protocol::Of(_) => unreachable!("only Raft and Zab have a twin"),
        Protocol::Zab => format!(
            " {what} {was} uncommitted and {is} in {leader}'s history: {}{it} {is} committed, \
             before anything new is broadcast.",
            taken_over(ledger, leadership)
        ),
    }
}

/// How the learners of a leader got its history before it was established.
fn taken_over(ledger: &Ledger, leadership: &Leadership) -> String {
    let syncs = ledger.syncs.iter().filter(|sync| {
        sync.leader == leadership.leader
            && (leadership.found.event..=leadership.from.event).contains(&sync.at.event)
            && leadership.by.contains(&sync.learner)
    });
    let ways: Vec<String> = syncs
        .map(|sync| format!("{} by {}", sync.learner, word(sync.plan)))
        .collect();
    if ways.is_empty() {
        return String::new();
    }
    format!("a quorum has it ({}), so ", ways.join(", "))
}

/// What of the tail the leader has not.
fn lost(ledger: &Ledger, leadership: &Leadership, protocol: Protocol, now: EventId) -> String {
    let Some(tail) = &leadership.tail else {
        return String::new();
    };
    let (_, lost) = tail.parted();
    let Some(first) = lost.first() else {
        return String::new();
    };
    let (what, leader) = (named(&lost, protocol), leadership.leader);
    let (was, is) = match lost.len() {
        1 => ("was", "is"),
        _ => ("were", "are"),
    };
    let (holdings, goes, gone) = match protocol {
        Protocol::Raft => ("log", "overwritten", "overwritten"),
        Protocol::Of(_) => unreachable!("only Raft and Zab have a twin"),
        Protocol::Zab => ("history", "cut off", "cut off by TRUNC"),
    };
    let fate = match first.loss(ledger, leadership, now) {
        Loss::Gone => "in no log any more".to_owned(),
        Loss::StillOn(servers) => format!("{is} to be {goes} on {}", listed(&servers)),
        Loss::Cut(server, at, true) => format!("{was} {gone} on {server} at {at}"),
        Loss::Cut(server, at, false) => {
            format!("{was} replaced by a snapshot on {server} at {at}")
        }
    };
    format!(" {what} {was} uncommitted and not in {leader}'s {holdings}, and {fate}.")
}

const fn word(plan: SyncPlan) -> &'static str {
    match plan {
        SyncPlan::EmptyDiff => "an empty DIFF",
        SyncPlan::Diff { .. } => "DIFF",
        SyncPlan::Trunc { .. } => "TRUNC",
        SyncPlan::Snap { .. } => "SNAP",
    }
}

/// `Entry 5 (create /a)`, `Entries 5 to 7 (create /a and 2 more)`.
fn named(entries: &[&Uncommitted], protocol: Protocol) -> String {
    let place = |entry: &Uncommitted| match entry.zxid {
        Some(zxid) => Pair(zxid).to_string(),
        None => entry.index.to_string(),
    };
    let (Some(first), Some(last)) = (entries.first(), entries.last()) else {
        return String::new();
    };
    let (one, many) = match protocol {
        Protocol::Raft => ("Entry", "Entries"),
        Protocol::Of(_) => unreachable!("only Raft and Zab have a twin"),
        Protocol::Zab => ("Transaction", "Transactions"),
    };
    if entries.len() == 1 {
        return format!("{one} {} ({})", place(first), first.label);
    }
    let (from, to, more) = (place(first), place(last), entries.len() - 1);
    format!("{many} {from} to {to} ({} and {more} more)", first.label)
}
