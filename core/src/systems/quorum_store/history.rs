//! The clients' operations for the picture `history`, judged as a register would be: by real time, not by versions.

use super::QuorumStore;
use super::check::{READS_NEVER_GO_BACK, WRITES_ARE_READ};
use super::client::{Answer, Session};
use super::config::Config;
use super::language::key;
use super::picture::holdings;
use super::version::{Resolution, Version, Versions};
use crate::kit::{self, Finished, Operation};
use crate::sim::World;
use crate::sorting::SharedSort;
use crate::time::Time;
use crate::view::operations::{Access, BarView, CopyView, Judgement, MAX_OPERATIONS, Observed};

struct Entry<'a> {
    operation: &'a Operation,
    finished: Option<&'a Finished<Answer>>,
}

impl Entry<'_> {
    fn answer(&self) -> Option<&Answer> {
        self.finished?.result.as_ref().ok()
    }

    fn is_read(&self) -> bool {
        self.operation.call.name() == "get"
    }

    /// Whether this read returned only writes that were over before a write began that `earlier` made or saw.
    fn misses(&self, earlier: &Self, world: &World) -> bool {
        let (Some(own), Some(other)) = (self.answer().filter(|it| it.is_read), earlier.answer())
        else {
            return false;
        };
        let is_before = |old: &Version, new: &Version| {
            confirmed_at(world, old).is_some_and(|it| it <= new.ticket.began)
        };
        key(&self.operation.call) == key(&earlier.operation.call)
            && earlier
                .finished
                .is_some_and(|it| it.ended <= self.operation.ticket.began)
            && other
                .versions
                .0
                .iter()
                // A read that finds nothing agrees with a deletion, whose tombstone may have been purged.
                .filter(|new| new.value.is_some() || !own.versions.0.is_empty())
                .any(|new| own.versions.0.iter().all(|old| is_before(old, new)))
    }
}

fn confirmed_at(world: &World, Version { ticket, .. }: &Version) -> Option<Time> {
    let client =
        kit::client_of::<Session>(world, ticket.client).filter(|it| it.life == ticket.life)?;
    let finished = client.history.since(ticket.number as usize - 1).next()?;
    finished.result.is_ok().then_some(finished.ended)
}

/// The latest operations, and whether there are earlier ones.
pub(super) fn observe(world: &World) -> (Vec<Observed>, bool) {
    let mut all = Vec::new();
    for (_, client) in world.clients_of::<QuorumStore>() {
        let finished = client.history.latest(MAX_OPERATIONS + 1);
        all.extend(finished.map(|it| Entry {
            operation: &it.operation,
            finished: Some(it),
        }));
        all.extend(client.open().map(|operation| Entry {
            operation,
            finished: None,
        }));
    }
    all.shared_sort_by_key(|it| (it.operation.ticket.began, it.operation.ticket));
    let first = all.len().saturating_sub(MAX_OPERATIONS);
    // A stale read makes no sense without the operation that it misses.
    let older = all[..first]
        .iter()
        .rev()
        .find(|old| all[first..].iter().any(|it| it.misses(old, world)));
    let shown: Vec<_> = older.into_iter().chain(&all[first..]).collect();
    (
        shown.iter().map(|it| observed(world, it, &shown)).collect(),
        first > 0,
    )
}

/// The verdict on a read that misses an earlier operation, and its reason.
fn verdict(
    config: &Config,
    read: &Entry<'_>,
    found: &Versions,
    missed: &Entry<'_>,
) -> (Judgement, &'static str) {
    let [own, other] = [read, missed].map(|entry| config.quorum(&entry.operation.call));
    let is_promised = config.meet(own, other);
    let (property, exception) = if missed.is_read() {
        (
            READS_NEVER_GO_BACK,
            "2R is not above N, so two reads may ask different servers",
        )
    } else {
        (
            WRITES_ARE_READ,
            "R + W is not above N, so a read can reach only servers that lack the write",
        )
    };
    // No quorum would help against a version that has replaced the missed one.
    let is_outdone = |answer: &Answer| {
        found
            .lacks(&answer.versions, Resolution::LastWriter)
            .is_none()
    };
    let is_by_clock = config.last_writer_wins && missed.answer().is_some_and(is_outdone);
    match (is_promised, config.sloppy, is_by_clock) {
        (.., true) => (
            Judgement::Stale,
            "the version with the highest time wins, and the servers' clocks differ",
        ),
        (_, true, _) => (
            Judgement::Stale,
            "with sloppy quorums, a read and a write may reach different servers",
        ),
        (false, ..) => (Judgement::Stale, exception),
        _ => (Judgement::Violation, property.rule.text),
    }
}

fn observed(world: &World, entry: &Entry<'_>, all: &[&Entry<'_>]) -> Observed {
    let (call, ticket, answer) = (
        &entry.operation.call,
        entry.operation.ticket,
        entry.answer(),
    );
    let is_missed = |it: &&Entry<'_>| entry.misses(it, world);
    let misses = all
        .iter()
        .rposition(|it| !it.is_read() && is_missed(it))
        .or(all.iter().rposition(is_missed));
    let (judgement, rule) = match (answer, misses) {
        (Some(answer), Some(missed)) => verdict(
            &Config::of(world.settings()),
            entry,
            &answer.versions,
            all[missed],
        ),
        (Some(answer), _) if answer.versions.0.len() > 1 => (Judgement::Answered, ""),
        (Some(_), _) => (Judgement::Linearizable, ""),
        _ if entry.finished.is_some() || world.is_client_killed(ticket.client) => {
            (Judgement::Unknown, "")
        }
        _ => (Judgement::Pending, ""),
    };
    let began = |it: &Version| it.ticket.began.as_micros() + 1;
    Observed {
        bar: BarView {
            client: ticket.client,
            number: ticket.number,
            server: entry.finished.map(|it| it.server),
            text: format!("{} {}", call.name(), key(call)),
            argument: call.text("VALUE").map(|it| format!("{it:?}")),
            result: entry
                .finished
                .filter(|it| entry.is_read() || it.result.is_err())
                .map(Finished::text),
            invoked: ticket.began,
            ended: entry.finished.map(|it| it.ended),
            judgement,
            point: None,
            misses,
            why: String::new(),
        },
        access: if entry.is_read() {
            Access::Read
        } else {
            Access::Write
        },
        keys: vec![key(call).to_owned()],
        // The store has no order of its writes, so the picture tries the order in which they began.
        revision: answer.map(|it| it.versions.0.iter().map(began).max().unwrap_or(0)),
        rule: rule.to_owned(),
    }
}

/// What each server holds of a key.
pub(super) fn copies(world: &World, key: Option<&str>) -> Vec<CopyView> {
    let holdings = holdings(world, &key.unwrap_or("cart").into()).into_iter();
    let held = holdings.filter(|it| it.is_replica || !it.versions.0.is_empty());
    held.map(|it| CopyView {
        server: it.server,
        value: world
            .node(it.server)
            .filter(|it| it.is_up())
            .map(|_| it.versions.to_string()),
        outdated: it.is_behind,
    })
    .collect()
}
