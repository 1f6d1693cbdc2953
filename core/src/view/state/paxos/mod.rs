//! The state line of Multi-Paxos: who is master, which slot is open, and which log has a hole.

mod lease;

use super::bottlenecks;
use super::health::{Health, Obstacle};
use super::words::hindrances;
use crate::ids::ServerId;
use crate::paxos::{AnyReplica, Role, Slot, slots};
use crate::quorum::majority;
use crate::sentence::{Part, Sentence, Urgency, verb, words};
use crate::sim::World;
use crate::sorting::SharedSort;
use crate::time::{Duration, Time};

type Said = (Urgency, Vec<Part>);

/// The sentences about Paxos, merged with those of the service.
pub(super) fn tell(world: &World, own: Vec<Sentence>) -> Vec<Sentence> {
    let health = Health { world };
    let replicas: Vec<_> = health
        .nodes()
        .filter_map(|it| world.paxos_replica(it.id()))
        .collect();
    let mut masters: Vec<_> = replicas
        .iter()
        .copied()
        .filter(|it| it.role() == Role::Master)
        .collect();
    masters.shared_sort_by_key(|it| it.promised());
    let mut said = Vec::new();
    let master = masters.pop().filter(|it| is_heeded(health, *it));
    let has_lease = master.is_some_and(|master| lease_left(health, master).is_some());
    match (master, lease::nobody_in_time(health, &replicas)) {
        (_, Some(reason)) if !has_lease => {
            said.push((Urgency::Stuck, words!["No master has a lease: ", reason]));
        }
        (Some(master), _) => {
            said.push(office(health, master));
            said.extend(open_slot(master));
            said.extend(replicas.iter().filter_map(|it| hole(*it, master)).take(1));
            said.extend(master.coming_members().map(|(from, members)| {
                let parts = words![
                    "The members change to ",
                    members.voters(),
                    " in ",
                    slot(*from),
                    ". ",
                    master.id(),
                    " fills the slots before it."
                ];
                (Urgency::Deciding, parts)
            }));
            let former = masters.iter().map(|it| it.id());
            said.extend(former.map(|id| {
                (
                    Urgency::Notable,
                    words![id, " does not know yet that it is no longer master."],
                )
            }));
        }
        (None, _) => {
            said.push(election(health, &replicas));
            said.extend(slow_promises(health, &replicas));
        }
    }
    said.extend(lease::wrong_clock(world).map(|parts| (Urgency::Notable, parts)));
    for replica in replicas.iter().filter(|it| !it.votes()) {
        let parts = words![
            replica.id(),
            " has lost its disk. It does not vote until the others have chosen a new value without it."
        ];
        said.push((Urgency::Notable, parts));
    }
    let said = said
        .into_iter()
        .map(|(urgency, parts)| Sentence::of_system(urgency, parts));
    let mut sentences: Vec<_> = said.chain(own).collect();
    sentences.shared_sort_by_key(|it| it.urgency);
    sentences
}

/// The slow links and disks of a proposer, if no proposer has a majority of prompt voters.
fn slow_promises(health: Health<'_>, replicas: &[&dyn AnyReplica]) -> Option<Said> {
    let is_quick = |replica: &&dyn AnyReplica| {
        let is_prompt = |voter| bottlenecks::is_prompt(health, replica.id(), voter);
        replica.members().is_majority(is_prompt)
    };
    let proposer = (replicas.iter()).find(|replica| reaches_majority(health, **replica))?;
    let voters = proposer.members().voters().iter();
    let slow = bottlenecks::slow(health, voters.map(|voter| (proposer.id(), *voter)))?;
    (!replicas.iter().any(is_quick)).then(|| (Urgency::Deciding, health.words(&slow)))
}

fn slot(slot: Slot) -> Part {
    Part::Entry {
        index: slot.number(),
        name: format!("slot {slot}"),
    }
}

/// How long it is until a server's clock shows a time.
fn until(health: Health<'_>, id: ServerId, local: Time) -> Duration {
    let clock = health.world.nodes()[id.position()].clock();
    clock.true_time(local).since(health.world.now())
}

fn local(health: Health<'_>, id: ServerId) -> Time {
    health.world.nodes()[id.position()]
        .clock()
        .local(health.world.now())
}

/// What keeps voters from answering a proposer. A higher ballot does not: the proposer can raise its own.
fn hindered(health: Health<'_>, proposer: &dyn AnyReplica) -> Vec<(ServerId, Obstacle)> {
    let voters = proposer.members().voters().iter();
    voters
        .filter_map(|voter| Some((*voter, health.fault(proposer.id(), *voter)?)))
        .collect()
}

/// Whether a majority can store what a proposer sends.
fn reaches_majority(health: Health<'_>, proposer: &dyn AnyReplica) -> bool {
    has_majority_despite(health, proposer, None)
}

/// Whether a majority can answer a proposer, with or without room on their disks.
fn hears_majority(health: Health<'_>, proposer: &dyn AnyReplica) -> bool {
    has_majority_despite(health, proposer, Some(Obstacle::DiskFull))
}

fn has_majority_despite(
    health: Health<'_>,
    proposer: &dyn AnyReplica,
    harmless: Option<Obstacle>,
) -> bool {
    let helps = |id| {
        let fault = health.fault(proposer.id(), id);
        (fault.is_none() || fault == harmless)
            && health
                .world
                .paxos_replica(id)
                .is_some_and(AnyReplica::votes)
    };
    health.is_awake(proposer.id()) && proposer.members().is_majority(helps)
}

fn lease_left(health: Health<'_>, master: &dyn AnyReplica) -> Option<Duration> {
    let now = local(health, master.id());
    let end = master.lease_end().filter(|end| *end > now)?;
    Some(until(
        health,
        master.id(),
        end.min(now + master.settings().lease),
    ))
}

/// A master that has neither a majority nor a lease is no news any more: the election is.
fn is_heeded(health: Health<'_>, master: &dyn AnyReplica) -> bool {
    reaches_majority(health, master) || lease_left(health, master).is_some()
}

/// Why some voters do not answer, as a clause.
fn absent(health: Health<'_>, proposer: &dyn AnyReplica) -> Vec<Part> {
    match &hindered(health, proposer)[..] {
        [] => words!["too many disks are lost"],
        hindered => hindrances(hindered, proposer.id(), "round"),
    }
}

fn office(health: Health<'_>, master: &dyn AnyReplica) -> Said {
    let (id, ballot) = (master.id(), master.promised());
    match (master.reign(), lease_left(health, master)) {
        (_, Some(_)) if !reaches_majority(health, master) && hears_majority(health, master) => {
            let stuck = " still has its master lease, which needs no write. But too few servers can store a new value: ";
            (
                Urgency::Stuck,
                words![id, stuck, absent(health, master), "."],
            )
        }
        (_, Some(left)) if !reaches_majority(health, master) => {
            let parts = words![
                id,
                " cannot reach a majority: ",
                absent(health, master),
                ". Its master lease has at most ",
                left,
                " left, unless it is renewed."
            ];
            (Urgency::Deciding, parts)
        }
        _ if !master.members().is_voter(id) => (
            Urgency::Deciding,
            words![
                id,
                " is no longer a voter. It waits for the new voters to catch up."
            ],
        ),
        (None, _) => {
            let parts = words![
                id,
                format!(
                    " has won phase 1 with ballot {ballot}. Its epoch begins when all open slots are chosen."
                )
            ];
            (Urgency::Deciding, parts)
        }
        (Some(_), None) => {
            let reason = lease::too_slow(health, master).map_or_else(
                || words![" until a majority renews the lease in time."],
                |reason| words![": ", reason],
            );
            let parts = words![
                id,
                " is master but has no lease. It answers nothing",
                reason
            ];
            (Urgency::Deciding, parts)
        }
        (Some(epoch), Some(_)) => {
            let office = words![
                id,
                format!(" is the master of epoch {epoch}, with ballot {ballot}.")
            ];
            if hindered(health, master).is_empty() {
                (Urgency::Calm, office)
            } else {
                (
                    Urgency::Notable,
                    words![
                        office,
                        " ",
                        absent(health, master),
                        ", but a majority answers."
                    ],
                )
            }
        }
    }
}

/// The first slot that is not chosen, and what waits for it.
fn open_slot(master: &dyn AnyReplica) -> Option<Said> {
    let (first, log) = (master.executed().next(), master.log());
    log.ballot(first).filter(|it| *it == master.promised())?;
    let voters = master.members().voters();
    let have = voters
        .iter()
        .filter(|it| master.has_acceptance(first, **it))
        .count();
    let count = words![
        master.id(),
        " has ",
        have,
        " of the ",
        majority(voters.len()),
        " acceptances that it needs for ",
        slot(first),
        "."
    ];
    Some(
        match slots(first, log.last()).find(|it| master.is_chosen(*it)) {
            Some(later) => (
                Urgency::Deciding,
                words![
                    count,
                    " The value in ",
                    slot(later),
                    " is chosen, but must wait for it."
                ],
            ),
            None if master.waiting() > 0 => {
                let waiting = master.waiting();
                (
                    Urgency::Notable,
                    words![
                        count,
                        " ",
                        waiting,
                        verb(waiting, " more value waits", " more values wait"),
                        " for a free slot."
                    ],
                )
            }
            None => (Urgency::Passing, count),
        },
    )
}

/// A replica that holds later values, but not the chosen value of its next slot.
fn hole(replica: &dyn AnyReplica, master: &dyn AnyReplica) -> Option<Said> {
    let (id, first, log) = (replica.id(), replica.executed().next(), replica.log());
    if first > master.executed()
        || first > log.last()
        || log.ballot(first) == Some(master.promised())
    {
        return None;
    }
    let lacks = match log.ballot(first) {
        None => words![id, " has a hole at ", slot(first), "."],
        Some(ballot) => words![
            id,
            " holds ",
            slot(first),
            format!(" from the earlier ballot {ballot}.")
        ],
    };
    Some((
        Urgency::Notable,
        words![
            lacks,
            " It executes nothing more until it has learned the chosen value."
        ],
    ))
}

fn election(health: Health<'_>, replicas: &[&dyn AnyReplica]) -> Said {
    let eligible = || replicas.iter().copied().filter(|it| it.may_campaign());
    let able = || eligible().filter(|it| reaches_majority(health, *it));
    if let Some(candidate) = able()
        .filter(|it| it.role() == Role::Candidate)
        .max_by_key(|it| it.promised())
    {
        let voters = candidate.members().voters();
        let have = voters
            .iter()
            .filter(|it| candidate.has_promise(**it))
            .count();
        let ballot = format!(
            " runs phase 1 with ballot {}. It has ",
            candidate.promised()
        );
        let parts = words![
            candidate.id(),
            ballot,
            have,
            " of the ",
            majority(voters.len()),
            " promises that it needs."
        ];
        return (Urgency::Deciding, parts);
    }
    let starts = able().filter_map(|it| {
        let granted = it.granted_lease(local(health, it.id())).map(|(_, end)| end);
        Some((
            until(health, it.id(), granted.max(Some(it.election_deadline()?))?),
            it.id(),
        ))
    });
    if let Some((left, id)) = starts.min() {
        return (
            Urgency::Deciding,
            words![
                "No master has a majority. ",
                id,
                "'s timer for phase 1 has at most ",
                left,
                " left."
            ],
        );
    }
    let reason = match eligible().min_by_key(|it| hindered(health, *it).len()) {
        Some(nearest) => absent(health, nearest),
        None => {
            uninformed(health, replicas).unwrap_or_else(|| words!["no running server may vote"])
        }
    };
    (
        Urgency::Stuck,
        words![
            "No server can collect the promises of a majority: ",
            reason,
            "."
        ],
    )
}

/// The running servers that a chosen change has made voters, but that have not learned of it, as a clause.
fn uninformed(health: Health<'_>, replicas: &[&dyn AnyReplica]) -> Option<Vec<Part>> {
    let members = health.protocol().paxos()?.chosen_members(health.world);
    let unaware = replicas
        .iter()
        .filter(|replica| !replica.members().is_voter(replica.id()));
    let mut servers: Vec<_> = unaware.map(|replica| replica.id()).collect();
    servers.retain(|server| members.is_voter(*server));
    let lack = verb(
        servers.len(),
        " lacks the chosen slots that make it a voter",
        " lack the chosen slots that make them voters",
    );
    (!servers.is_empty()).then(|| {
        words![
            &servers[..],
            lack,
            ", and no earlier voter can pass them on"
        ]
    })
}
