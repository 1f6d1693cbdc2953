//! What must hold among the replicas of a cluster. The cost of a look does not grow with the run.

use std::fmt::Display;
use std::sync::Arc;

use imbl::OrdMap;

use super::log::after;
use super::{Ballot, Configuration, Durable, Log, Payload, Replica, Role, Slot, Value, slots};
use crate::explain::{Clash, Property, property};
use crate::ids::ServerId;
use crate::time::Time;

pub(crate) const ONE_CHOSEN_VALUE: Property = property(
    "one_chosen_value",
    "One chosen value a slot",
    "no two replicas learn different values for the same slot",
    "Paxos Made Simple §2.1",
);
pub(crate) const CHOSEN_WAS_PROPOSED: Property = property(
    "chosen_was_proposed",
    "Chosen values were proposed",
    "only a value that a master has proposed for a slot is chosen for it",
    "Paxos Made Simple §2.1",
);
pub(crate) const CHOSEN_ON_MAJORITY: Property = property(
    "chosen_on_majority",
    "Chosen values stay on a majority",
    "a majority of a slot's members keeps its chosen value, so that every later phase 1 finds it",
    "Paxos Made Simple §2.2 (P2c)",
);
pub(crate) const PROMISES_NEVER_FALL: Property = property(
    "promises_never_fall",
    "Promises never fall",
    "an acceptor never goes back to a ballot below one that it has promised or accepted",
    "Paxos Made Simple §2.2 (P1a)",
);
pub(crate) const BALLOTS_USED_ONCE: Property = property(
    "ballots_used_once",
    "Ballots are used once",
    "a proposer never begins phase 1 twice with the same ballot",
    "Paxos Made Simple §2.2, §2.5",
);
pub(crate) const EXECUTED_WITHOUT_GAPS: Property = property(
    "executed_without_gaps",
    "Executed prefixes agree",
    "a replica has executed the chosen value of every slot up to the last that it has executed",
    "Paxos Made Simple §3",
);
pub(crate) const ONE_MASTER_LEASE: Property = property(
    "one_master_lease",
    "One master under a lease",
    "while a master trusts its lease, no other replica begins a later epoch",
    "Paxos Made Live §5.2",
);

/// How many of the latest chosen slots are counted again after each event.
const RECOUNTED: u64 = 8;

/// A server as the invariants see it.
pub(crate) struct Seen<'a, P: Payload> {
    /// `None` while the server is down.
    pub(crate) replica: Option<&'a Replica<P>>,
    pub(crate) disk: &'a Durable<P>,
    /// What its own clock shows.
    pub(crate) now: Time,
}

impl<P: Payload> Seen<'_, P> {
    fn log(&self) -> &Log<P> {
        self.replica.map_or(&self.disk.log, Replica::log)
    }

    /// A server that has lost a disk is excused: it abstains instead.
    fn keeps(&self, slot: Slot, value: &Arc<Value<P>>) -> bool {
        let log = self.log();
        let holds = log.get(slot).is_some_and(|it| it.value == *value);
        holds || slot <= log.base() || self.disk.lost_disks > 0
    }
}

/// What the checker remembers of one server, as long as the server keeps its disk.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Past {
    lost_disks: u32,
    /// The slots up to here have been compared since its boot.
    executed: Slot,
    /// The highest ballot that it may have promised to others.
    promised: Option<Ballot>,
    /// The last ballot in which it has proposed, and whether it still does.
    used: Option<(Ballot, bool)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Invariants<P: Payload> {
    /// Each chosen value, with the server that executed it first.
    chosen: OrdMap<Slot, (ServerId, Arc<Value<P>>)>,
    /// The proposals for slots that nobody has executed.
    proposed: Vec<(Slot, ServerId, Arc<Value<P>>)>,
    /// The members from each slot on.
    members: Vec<(Slot, Configuration)>,
    servers: Vec<Past>,
}

type Verdict = Result<(), (&'static Property, Box<Clash>)>;

fn clash(property: &'static Property, what: String, facts: [(ServerId, String); 2]) -> Verdict {
    Err((property, Box::new(Clash { what, facts })))
}

impl<P: Payload + Display> Invariants<P> {
    pub(crate) fn new(founders: Configuration) -> Self {
        Self {
            chosen: OrdMap::new(),
            proposed: Vec::new(),
            members: vec![(Slot::ZERO, founders)],
            servers: Vec::new(),
        }
    }

    /// Looks at a server after an event, and returns what is violated. `all` has every server, by position.
    pub(crate) fn look_at(
        &mut self,
        id: ServerId,
        all: &[Seen<'_, P>],
    ) -> Vec<(&'static Property, Box<Clash>)> {
        self.servers.resize_with(all.len(), Past::default);
        let (seen, past) = (&all[id.position()], &mut self.servers[id.position()]);
        if past.lost_disks != seen.disk.lost_disks {
            let lost_disks = seen.disk.lost_disks;
            *past = Past {
                lost_disks,
                ..Past::default()
            };
        }
        let mut verdicts = [Ok(()), Ok(()), Ok(()), Ok(()), Ok(())];
        if let Some(replica) = seen.replica {
            verdicts[0] = past.check_promise(replica);
            verdicts[1] = past.check_ballot(replica);
            verdicts[2] = self.check_executed(replica);
            verdicts[3] = check_lease(replica, all);
        } else {
            past.executed = Slot::ZERO;
            past.used = past.used.map(|(ballot, _)| (ballot, false));
        }
        verdicts[4] = self.check_majorities(id, all);
        verdicts.into_iter().filter_map(Result::err).collect()
    }

    fn last_chosen(&self) -> Slot {
        self.chosen.get_max().map_or(Slot::ZERO, |(slot, _)| *slot)
    }

    fn check_executed(&mut self, replica: &Replica<P>) -> Verdict {
        let (id, log) = (replica.id(), replica.log());
        if replica.is_master() {
            let own = log
                .from(self.last_chosen().next())
                .filter(|(_, it)| it.ballot == replica.promised());
            for (slot, entry) in own {
                let proposal = (slot, id, entry.value.clone());
                if !self.proposed.contains(&proposal) {
                    self.proposed.push(proposal);
                }
            }
        }
        let compared = std::mem::replace(
            &mut self.servers[id.position()].executed,
            replica.executed(),
        );
        // A snapshot in the same step may have dropped what a master was the first to execute.
        for slot in slots(self.last_chosen().next(), log.base()) {
            let own = self.proposed.iter().rfind(|it| (it.0, it.1) == (slot, id));
            if let Some(value) = own.map(|it| it.2.clone()) {
                self.choose(slot, replica, value);
            }
        }
        for slot in slots(compared.max(log.base()).next(), replica.executed()) {
            let Some(value) = log.get(slot).map(|it| &it.value) else {
                let executed = format!("has executed the log up to slot {}", replica.executed());
                let facts = [
                    (id, executed),
                    (id, format!("has no value for slot {slot}")),
                ];
                return clash(
                    &EXECUTED_WITHOUT_GAPS,
                    format!("{id} has skipped slot {slot}"),
                    facts,
                );
            };
            let executes = |value| format!("has executed “{value}” in slot {slot}");
            match self.chosen.get(&slot) {
                Some((_, chosen)) if chosen == value => {}
                Some((first, chosen)) => {
                    let facts = [(*first, executes(chosen)), (id, executes(value))];
                    return clash(
                        &ONE_CHOSEN_VALUE,
                        format!("Slot {slot} has two chosen values"),
                        facts,
                    );
                }
                None if self
                    .proposed
                    .iter()
                    .any(|it| it.0 == slot && it.2 == *value) =>
                {
                    self.choose(slot, replica, value.clone());
                }
                None => {
                    let facts = [
                        (id, executes(value)),
                        (id, "has this value from no master".into()),
                    ];
                    let what = format!("No master has proposed the value of slot {slot}");
                    return clash(&CHOSEN_WAS_PROPOSED, what, facts);
                }
            }
        }
        Ok(())
    }

    fn choose(&mut self, slot: Slot, replica: &Replica<P>, value: Arc<Value<P>>) {
        if let Value::Members(members) = &*value {
            self.members
                .push((after(slot, replica.settings().alpha), members.clone()));
        }
        self.proposed.retain(|it| it.0 > slot);
        self.chosen.insert(slot, (replica.id(), value));
    }

    fn check_majorities(&self, id: ServerId, all: &[Seen<'_, P>]) -> Verdict {
        let from = Slot::new(self.last_chosen().number().saturating_sub(RECOUNTED));
        for (slot, (first, value)) in self.chosen.range(from.next()..) {
            let keeps = |it: ServerId| {
                all.get(it.position())
                    .is_some_and(|it| it.keeps(*slot, value))
            };
            // Only the server that has changed can have spoilt a count, unless it has just made the choice.
            if id != *first && keeps(id) {
                continue;
            }
            let members = self.members.iter().rfind(|(from, _)| from <= slot);
            let Some((_, members)) = members.filter(|(_, it)| !it.is_majority(keeps)) else {
                continue;
            };
            let lacking = members.voters().iter().copied().find(|it| !keeps(*it));
            let facts = [
                (*first, format!("has executed “{value}” in slot {slot}")),
                (
                    lacking.filter(|_| keeps(id)).unwrap_or(id),
                    "does not have this value".into(),
                ),
            ];
            let what = format!("No majority of {members} has the chosen value of slot {slot}");
            return clash(&CHOSEN_ON_MAJORITY, what, facts);
        }
        Ok(())
    }
}

impl Past {
    fn check_promise<P: Payload>(&mut self, replica: &Replica<P>) -> Verdict {
        let (id, now) = (replica.id(), replica.promised());
        let before = self.promised;
        if replica.is_synced() {
            let last = replica.log().get(replica.log().last());
            self.promised = Some(last.map_or(now, |it| it.ballot.max(now)));
        }
        let Some(before) = before.max(self.promised).filter(|before| now < *before) else {
            return Ok(());
        };
        let facts = [
            (
                id,
                format!("has promised ballot {before}, or accepted a value in it"),
            ),
            (
                id,
                match now.owner() {
                    Some(_) => format!("now refuses only ballots below {now}"),
                    None => "now refuses no ballot".into(),
                },
            ),
        ];
        clash(
            &PROMISES_NEVER_FALL,
            format!("{id} would accept ballots below {before}"),
            facts,
        )
    }

    fn check_ballot<P: Payload>(&mut self, replica: &Replica<P>) -> Verdict {
        let (id, ballot, before) = (replica.id(), replica.promised(), self.used);
        // Until its own promise is on its disk, no other server has seen the ballot.
        if replica.role() == Role::Follower || !replica.has_promise(id) {
            self.used = before.map(|(ballot, _)| (ballot, false));
            return Ok(());
        }
        self.used = Some((ballot, true));
        if before != Some((ballot, false)) {
            return Ok(());
        }
        let facts = [
            (id, format!("used ballot {ballot} before it crashed")),
            (id, format!("begins phase 1 with ballot {ballot} again")),
        ];
        clash(
            &BALLOTS_USED_ONCE,
            format!("{id} uses ballot {ballot} twice"),
            facts,
        )
    }
}

/// A rival has passed the holder once it reigns in a later epoch: from then on it may serve writes.
fn check_lease<P: Payload>(replica: &Replica<P>, all: &[Seen<'_, P>]) -> Verdict {
    let Some(epoch) = replica.reign() else {
        return Ok(());
    };
    let mut holders = all
        .iter()
        .filter_map(|seen| seen.replica.filter(|it| it.holds_lease(seen.now)));
    let Some(holder) = holders.find(|it| it.id() != replica.id() && it.epoch() <= epoch) else {
        return Ok(());
    };
    let (old, new) = (holder.id(), replica.id());
    let facts = [
        (
            old,
            format!("trusts its master lease of epoch {}", holder.epoch()),
        ),
        (new, format!("is the master of epoch {epoch}")),
    ];
    clash(
        &ONE_MASTER_LEASE,
        format!("{old} and {new} both act as master"),
        facts,
    )
}
