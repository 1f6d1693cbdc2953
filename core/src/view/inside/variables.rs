//! The variables of a server, under the names of its protocol's paper.

use std::fmt::Display;

use super::{Place, Variable};
use crate::ids::{ServerId, Zxid};
use crate::paxos;
use crate::raft::{Ballot, Persistent};
use crate::server::{Server, ServerRole, ZabTxn};
use crate::sim::{Node, World};
use crate::view::{Scope, View, details_of};
use crate::zab::{self, Pair, Phase, ServerState, SyncMode};

/// Stands for a log of the same length as the one that is shown.
const OTHER_ENTRIES: &str = "the old entries";

fn variable(name: &'static str, place: Place, value: impl Display) -> Variable {
    Variable {
        name,
        place,
        value: value.to_string(),
        before: None,
        on_disk: None,
        last_term: None,
    }
}

fn in_memory(name: &'static str, value: impl Display) -> Variable {
    variable(name, Place::Memory, value)
}

/// A persistent variable. A server that is down has no value of its own.
fn on_disk(name: &'static str, own: Option<String>, disk: String) -> Variable {
    let value = own.unwrap_or_else(|| disk.clone());
    Variable {
        on_disk: (disk != value).then_some(disk),
        ..variable(name, Place::Disk, value)
    }
}

fn or_none(value: Option<impl Display>) -> String {
    value.map_or_else(|| "none".to_owned(), |value| value.to_string())
}

pub(crate) fn phase_of(world: &World, server: ServerId) -> Option<Phase> {
    Some(world.server(server)?.zab()?.phase())
}

pub(crate) fn variables_of(world: &World, server: ServerId) -> Vec<Variable> {
    let Some(node) = world.node(server) else {
        return Vec::new();
    };
    if let Some(disk) = world.raft_disk(server) {
        return of_raft(world, server, disk);
    }
    if let Some(disk) = node.disk().image().zab() {
        return of_zab(node.server().and_then(Server::zab), disk);
    }
    of_paxos(world, server).unwrap_or_else(|| of_system(world, node))
}

/// Marks the variables of `now` that an event has changed from `before` to `after`, unless they have changed again.
pub(crate) fn mark_changes(now: &mut [Variable], before: &[Variable], after: &[Variable]) {
    for place in 0..now.len() {
        let key = (now[place].name, now[place].place);
        let is_same = |other: &&Variable| (other.name, other.place) == key;
        // A service may list several rows under one name.
        let nth = now[..place].iter().filter(is_same).count();
        let [old, new] = [before, after].map(|list| list.iter().filter(is_same).nth(nth));
        let Some((old, new)) = old.zip(new).filter(|(_, new)| {
            new.value == now[place].value && new.last_term == now[place].last_term
        }) else {
            continue;
        };
        now[place].before = if old.value != new.value {
            Some(old.value.clone())
        } else if old.last_term != new.last_term {
            Some(OTHER_ENTRIES.to_owned())
        } else {
            old.on_disk.clone().filter(|_| new.on_disk.is_none())
        };
    }
}

fn entries(state: Persistent<'_>) -> String {
    match (
        state.log.base().index.number(),
        state.log.last_index().number(),
    ) {
        (base, last) if base == last => "empty".to_owned(),
        (0, 1) => "1 entry".to_owned(),
        (0, last) => format!("{last} entries"),
        (base, last) if base + 1 == last => format!("entry {last}"),
        (base, last) => format!("entries {}–{last}", base + 1),
    }
}

fn of_raft(world: &World, server: ServerId, disk: Persistent<'_>) -> Vec<Variable> {
    let replica = world.replica(server);
    let own = replica.map(|replica| replica.persistent());
    let persistent =
        |name, value: fn(Persistent<'_>) -> String| on_disk(name, own.map(value), value(disk));
    let mut log = persistent("log", entries);
    log.last_term = Some(own.unwrap_or(disk).log.last_position().term);
    if own.is_some_and(|own| own.log.last_position() != disk.log.last_position()) {
        log.on_disk.get_or_insert_with(|| OTHER_ENTRIES.to_owned());
    }
    let mut variables = vec![
        persistent("currentTerm", |state| state.hard.term.to_string()),
        persistent("votedFor", |state| or_none(state.hard.voted_for)),
        log,
    ];
    if own.unwrap_or(disk).snapshot.is_some() {
        variables.push(persistent("snapshot", |state| {
            or_none(
                state
                    .snapshot
                    .map(|snapshot| format!("up to {}", snapshot.last.index)),
            )
        }));
    }
    let Some((replica, outline)) = replica.zip(world.outline(server)) else {
        return variables;
    };
    variables.extend([
        in_memory("role", ServerRole::from(replica.role()).name()),
        in_memory("commitIndex", replica.commit_index()),
        in_memory("lastApplied", outline.applied),
    ]);
    for peer in world.nodes().iter().map(Node::id) {
        if let Some(progress) = replica.progress(peer) {
            variables.extend([
                variable("nextIndex", Place::Peer(peer), progress.next_index()),
                variable("matchIndex", Place::Peer(peer), progress.match_index()),
            ]);
        }
    }
    variables.extend(replica.ballots().iter().map(|(peer, ballot)| {
        let answer = match ballot {
            Ballot::Granted => "yes",
            Ballot::Refused => "no",
            Ballot::Unanswered => "–",
        };
        variable("voteGranted", Place::Peer(*peer), answer)
    }));
    variables
}

fn of_zab(replica: Option<&zab::Replica<ZabTxn>>, disk: &zab::Durable<ZabTxn>) -> Vec<Variable> {
    let history = |last: Zxid| match last {
        Zxid::ZERO => "empty".to_owned(),
        last => format!("to {}", Pair(last)),
    };
    let logged = |replica: &zab::Replica<ZabTxn>| {
        let queued = replica.queued().last();
        history(queued.map_or(replica.disk().last_zxid(), |entry| entry.zxid))
    };
    let mut variables = vec![
        on_disk(
            "acceptedEpoch",
            replica.map(|replica| replica.accepted_epoch().to_string()),
            disk.accepted_epoch.to_string(),
        ),
        on_disk(
            "currentEpoch",
            replica.map(|replica| replica.current_epoch().to_string()),
            disk.current_epoch.to_string(),
        ),
        on_disk("history", replica.map(logged), history(disk.last_zxid())),
    ];
    let Some(replica) = replica else {
        return variables;
    };
    variables.extend([
        in_memory("state", replica.state()),
        in_memory("round", replica.round()),
        in_memory("vote", or_none(replica.vote().map(|vote| vote.leader))),
        in_memory("lastProcessedZxid", Pair(replica.last_zxid())),
    ]);
    if replica.state() == ServerState::Looking {
        let votes = replica.ballots();
        variables
            .extend(votes.map(|(peer, ballot)| {
                variable("votes for", Place::Peer(peer), ballot.vote.leader)
            }));
    }
    variables.extend(replica.learners().map(|(peer, mode, is_up_to_date)| {
        let progress = match mode {
            _ if is_up_to_date => "done",
            Some(SyncMode::Diff) => "DIFF",
            Some(SyncMode::Trunc) => "TRUNC",
            Some(SyncMode::Snap) => "SNAP",
            None => "–",
        };
        variable("sync", Place::Peer(peer), progress)
    }));
    variables
}

fn of_paxos(world: &World, server: ServerId) -> Option<Vec<Variable>> {
    let (disk, replica) = (world.paxos_disk(server)?, world.paxos_replica(server));
    let ballot = |ballot: paxos::Ballot| or_none(ballot.owner().map(|_| ballot));
    let slots = |log: &dyn paxos::AnyLog| match log.last().number() {
        0 => "empty".to_owned(),
        last => format!("to slot {last}"),
    };
    let mut variables = vec![
        on_disk(
            "promised",
            replica.map(|replica| ballot(replica.promised())),
            ballot(disk.promised),
        ),
        on_disk(
            "log",
            replica.map(|replica| slots(replica.log())),
            slots(disk.log),
        ),
    ];
    if let Some((replica, outline)) = replica.zip(world.outline(server)) {
        let role = if outline.role == ServerRole::Leader {
            "master"
        } else {
            outline.role.name()
        };
        variables.extend([
            in_memory("role", role),
            in_memory("master", or_none(replica.master())),
            in_memory("executed", replica.executed()),
        ]);
    }
    Some(variables)
}

/// A small system has states and records. Another service lists its own rows.
fn of_system(world: &World, node: &Node) -> Vec<Variable> {
    let scope = Scope::of_log(1, u64::MAX);
    let view = View::of(world, &scope);
    let Some(server) = view.servers.get(node.id().position()) else {
        return Vec::new();
    };
    let states = server
        .system
        .as_ref()
        .map(|system| system.states.join(", "));
    if view.scene.is_some() {
        let state = variable(
            "state",
            Place::Unspecified,
            states.as_deref().unwrap_or(server.role),
        );
        let rows = details_of(world, node.id().into()).into_iter();
        let rows = rows.map(|(name, value)| variable(name, Place::Unspecified, value));
        return [state].into_iter().chain(rows).collect();
    }
    let last = server.log.last().map(|record| &record.label);
    let durable = server.log.iter().rfind(|record| record.durable);
    let mut variables = vec![
        on_disk(
            "records",
            Some(server.last.to_string()),
            server.durable.to_string(),
        ),
        on_disk(
            "last",
            Some(or_none(last)),
            or_none(durable.map(|record| &record.label)),
        ),
    ];
    variables.extend(states.map(|states| in_memory("state", states)));
    variables
}
