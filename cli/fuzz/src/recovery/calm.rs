//! All faults end, and the cluster must come back to life: a leader within a bounded time, every
//! server caught up with it, and a client served.

use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::raft::Transition;
use quorumscope_core::script::{
    ClientAction, Command, Condition, Disk, Names, Patience, Percent, Quality, Step, holds,
    parse_line_with,
};
use quorumscope_core::sim::World;
use quorumscope_core::spec::Ability;
use quorumscope_core::time::Duration;
use quorumscope_core::view::leader_of;

use super::excuses::{Demand, Excuse, heeds_outsiders, outsider_prevents_repair};
use crate::trial::Trial;

/// How long each part of recovery may take in simulated time: many election timeouts, so that an
/// unlucky row of split votes is not taken for a cluster that is stuck.
pub(crate) const PATIENCE: Duration = Duration::from_secs(20);
/// How long old sessions may take to expire.
const MOST_SETTLING: Duration = Duration::from_secs(60);

/// `link` and `network` bring back the header's unreliability, unless they end with this.
pub(crate) const RELIABLE: &str = "loss 0% duplicate 0% reorder 0%";

/// What must come about before a client comes.
pub(crate) const ALIVE: &str = "leader and caught up";

/// What must come about once it has asked for something.
pub(crate) const SERVED: &str = "client Z idle and client Z answered ok";

/// How often a client asks again after it lost its connection or its session: a late election may
/// cost it one or two, and so may a leader that has many expired sessions to end first.
pub(super) const ATTEMPTS: u32 = 4;

/// A cluster that did not come back to life.
pub(crate) struct Failed {
    /// Why the cluster should have worked, as a clause.
    pub(crate) premise: String,
    /// What did not come about, as a clause.
    pub(crate) what: String,
    /// The step of a script that fails where this did.
    pub(crate) demand: Box<Step>,
    /// Decides which standstills can excuse the failure.
    pub(crate) kind: Demand,
}

impl Failed {
    pub(super) fn new(what: String, demand: Step) -> Self {
        Self {
            premise: "faults have ended".to_owned(),
            what,
            demand: Box::new(demand),
            kind: Demand::Commit,
        }
    }

    pub(super) fn of(self, kind: Demand) -> Self {
        Self { kind, ..self }
    }
}

/// Ends all faults and waits until the cluster lives. What did not come about is the error.
pub(crate) fn recover(trial: &mut Trial) -> Result<(), Failed> {
    end_faults(trial);
    for step in [gather, catch_up] {
        if step(trial).is_err() {
            if outsider_prevents_repair(trial) {
                trial.excuses.insert(Excuse::DisruptiveServer);
                return Ok(());
            }
            dismiss_clients(trial);
            step(trial)?;
            trial.excuses.insert(Excuse::Overload);
        }
    }
    let visit = ["client Z open".to_owned()];
    let mut served = serve(trial, &visit);
    // Each attempt to connect leaves a session behind, so the visitor's own retries can keep slow disks overloaded.
    // The cluster must then work off its backlog once the retries stop.
    if served.is_err() && is_crowded(&trial.world) {
        trial.order("client Z kill");
        for _ in 0..ATTEMPTS {
            settle_sessions(trial);
        }
        served = serve(trial, &visit);
        trial
            .excuses
            .extend(served.is_ok().then_some(Excuse::Overload));
    }
    let everyone: Vec<ServerId> = (1..=trial.world.servers()).map(ServerId::new).collect();
    let misses_a_voter = |server: &ServerId| {
        let known = trial.world.configuration_of(*server);
        known.is_some_and(|known| known.voters() != everyone)
    };
    if served.is_ok() || !everyone.iter().any(misses_a_voter) {
        return served;
    }
    // A client's old request has removed a server since. That server serves nobody, and unless it is ignored, it may depose
    // every leader (dissertation §4.2.3).
    trial.excuses.insert(if heeds_outsiders(&trial.world) {
        Excuse::DisruptiveServer
    } else {
        Excuse::MembersChanged
    });
    gather(trial)?;
    serve(trial, &visit)
}

/// Waits for a leader that every server has caught up with. With one entry a message, that can take longer than
/// [`PATIENCE`], so the wait is repeated a few times while the server that is furthest behind makes progress.
pub(crate) fn catch_up(trial: &mut Trial) -> Result<(), Failed> {
    for _ in 1..ATTEMPTS * repair_factor(&trial.world) {
        let before = progress(&trial.world);
        let outcome = wait_until(trial, ALIVE, PATIENCE);
        if outcome.is_ok() || progress(&trial.world) <= before {
            return outcome;
        }
    }
    wait_until(trial, ALIVE, PATIENCE)
}

/// A visitor comes by the commands of `visit` and writes until it is served.
pub(crate) fn serve(trial: &mut Trial, visit: &[String]) -> Result<(), Failed> {
    let write = "client Z create /recovered sequential";
    ask(trial, visit, write, SERVED)
}

/// A visitor comes by the commands of `visit` and asks for something until it is `answered` as it should be.
pub(crate) fn ask(
    trial: &mut Trial,
    visit: &[String],
    request: &str,
    answered: &str,
) -> Result<(), Failed> {
    let mut outcome = Ok(());
    for _ in 0..ATTEMPTS {
        // A visitor whose session has expired comes anew; one that is there refuses.
        for line in visit {
            trial.order(line);
        }
        trial.order(request);
        outcome = wait_until(trial, answered, PATIENCE);
        if outcome.is_ok() {
            break;
        }
        dismiss_clients(trial);
    }
    outcome
}

/// Clients that ask for more than the cluster can do are no reason to call it dead: with one entry
/// a message, sessions are opened faster than they are committed, or the log outruns a snapshot
/// that travels in pieces. They go, and the cluster has the same time once more.
pub(crate) fn dismiss_clients(trial: &mut Trial) {
    let clients: Vec<ClientId> = trial.world.clients().map(|(id, _)| id).collect();
    for client in clients.into_iter().filter(|id| Some(*id) != visitor()) {
        let action = ClientAction::Kill;
        trial.command(&Command::Client { client, action });
    }
}

/// The client that comes when the cluster lives.
fn visitor() -> Option<ClientId> {
    ClientId::from_letter('Z')
}

/// A client that tries to connect again and again during faults leaves hundreds of sessions behind. When they expire
/// together, that is a burden of its own, so they go first.
pub(crate) fn settle_sessions(trial: &mut Trial) {
    let end = trial.world.now() + MOST_SETTLING;
    while trial.is_safe() && trial.world.now() < end && is_crowded(&trial.world) {
        let until = trial.world.now() + Duration::from_millis(100);
        while trial.is_safe() && trial.event(until) {}
    }
}

/// Whether there are more sessions than clients.
fn is_crowded(world: &World) -> bool {
    let leader = leader_of(world).and_then(|leader| world.server(leader));
    let sessions = leader.map_or(0, |leader| leader.service().sessions().count());
    sessions > world.clients().count()
}

/// Makes every server a voter again. Why that did not succeed, if it does not: for a whole
/// [`PATIENCE`] nobody came to be a member, and the member that is furthest behind got no further.
/// Members come one by one where no joint configuration is allowed, each with a log to catch up with.
pub(crate) fn gather(trial: &mut Trial) -> Result<(), Failed> {
    let everyone: Vec<ServerId> = (1..=trial.world.servers()).map(ServerId::new).collect();
    settle_sessions(trial);
    let end = trial.world.now() + PATIENCE.fraction(10, 1);
    let (mut furthest, mut deadline) = (None, trial.world.now() + PATIENCE);
    while trial.is_safe() && !are_voters(&everyone, &trial.world) {
        let now = trial.world.now();
        let come = progress(&trial.world);
        if come > furthest {
            furthest = come;
            deadline = end.min(now + PATIENCE);
        }
        if now >= deadline {
            break;
        }
        ask_for_voters(&everyone, trial);
        switch_by_membership(trial);
        let until = now + Duration::from_millis(100);
        while trial.is_safe() && trial.event(until) {}
    }
    trial.command(&Command::RestartAll);
    let voters: Vec<String> = everyone.iter().map(|id| format!("{id} voter")).collect();
    wait_until(trial, &voters.join(" and "), PATIENCE)
}

/// Whether that is committed, and nobody goes by anything else: a change that no leader has
/// committed may yet be taken back, or be committed by the next. Under Zab, no server remembers such a change
/// either: it would need a quorum of that ensemble to join a leader. A real server of `ZooKeeper` 3.8.0 looked for
/// a leader until the next election for this reason.
fn are_voters(everyone: &[ServerId], world: &World) -> bool {
    let remembers_another = |server: ServerId| {
        let replica = world.server(server).and_then(|server| server.zab());
        replica.is_some_and(|replica| replica.membership().pending().is_some())
    };
    let goes_by_it = |server: &ServerId| {
        let configuration = world.configuration_of(*server);
        configuration.is_some_and(|now| !now.is_joint() && now.voters() == everyone)
            && !remembers_another(*server)
    };
    let is_committed =
        leader_of(world).is_some_and(|leader| world.is_configuration_committed(leader));
    is_committed && everyone.iter().all(goes_by_it)
}

/// How many members the leader's configuration has, what all of them have committed, and where the shortest log ends.
/// The log counts, too: a leader of Raft commits nothing until a majority has caught up with an entry of its own term.
/// Before a log grows, the leader must find where it matches, so the last number tells how far that search has come.
fn progress(world: &World) -> Option<(usize, (u64, u64), u64)> {
    let leader = leader_of(world)?;
    let configuration = world.configuration_of(leader)?;
    let places = configuration.members().iter().map(|member| {
        let outline = world.outline(*member);
        outline.map_or((0, 0), |it| (it.committed, it.last))
    });
    let replica = world.server(leader).and_then(|server| server.raft());
    let replica = replica.filter(|replica| !replica.settings().algorithm.fast_backtracking);
    let steps_back = configuration.members().iter().filter_map(|member| {
        let (next, last) = (
            replica?.progress(*member)?.next_index(),
            replica?.log().last_index(),
        );
        last.number().checked_sub(next.number())
    });
    Some((
        configuration.members().len(),
        places.min()?,
        steps_back.sum(),
    ))
}

/// How much longer a repair may go on while it makes progress. Figure 2 of the Raft paper needs a round trip for each entry
/// that a follower lacks, and a run's log can have thousands.
fn repair_factor(world: &World) -> u32 {
    if world.settings().raft.algorithm.fast_backtracking {
        1
    } else {
        3
    }
}

/// Asks the leader to make as many servers of `everyone` voters as it can at once, or else any one of them.
///
/// Under Zab, the last resort is to ask for the current voters again, which helps in two ways. First, it removes the
/// observers: their acknowledgements do not count for a new configuration, so they must leave before they can vote.
/// Second, a newer configuration frees the servers that remember one that was proposed and then lost. Those servers
/// join a leader only if a quorum of the lost configuration follows it (`FastLeaderElection.getVoteTracker`).
fn ask_for_voters(everyone: &[ServerId], trial: &mut Trial) {
    trial.command(&Command::LeaveJoint { via: None });
    let leader = leader_of(&trial.world);
    let now = leader.and_then(|leader| trial.world.configuration_of(leader));
    let now = now.map_or_else(Vec::new, |now| now.voters().to_vec());
    let first = (1..=everyone.len()).rev().map(|more| &everyone[..more]);
    let any = everyone.chunks(1);
    let is_zab = trial.world.settings().protocol.has(Ability::Epochs);
    let none = is_zab.then_some(&everyone[..0]);
    for more in first.chain(any).chain(none) {
        let voters = everyone
            .iter()
            .filter(|id| more.contains(id) || now.contains(id));
        let voters = voters.map(|id| (*id).into()).collect();
        if trial.command(&Command::Reconfigure {
            voters,
            learners: Vec::new(),
            transition: Transition::AsNeeded,
            via: None,
        }) {
            break;
        }
    }
}

/// A removed server that does not know of its removal deposes every leader, unless voters ignore it (dissertation §4.2.3).
/// It then stays switched off until it is a member again. Under Zab it follows, and has to, or nobody could make it a member.
fn switch_by_membership(trial: &mut Trial) {
    let removed_servers_disturb = !trial.world.settings().raft.ignore_outsiders;
    let Some(leader) = leader_of(&trial.world).filter(|_| removed_servers_disturb) else {
        // An election may need the servers that are switched off.
        trial.command(&Command::RestartAll);
        return;
    };
    let configuration = trial.world.configuration_of(leader);
    let members: Vec<ServerId> = configuration.map_or_else(Vec::new, |now| now.members().to_vec());
    for number in 1..=trial.world.servers() {
        let one = ServerId::new(number);
        let world = &trial.world;
        let is_up = world.outline(one).is_some();
        let is_counted_on = |by: &ServerId| {
            let configuration = world.configuration_of(*by);
            configuration.is_some_and(|now| now.contains(one))
        };
        // While the leader's own is not committed, that of other members may yet be what counts.
        let is_removed = !members.contains(&one)
            && (world.is_configuration_committed(leader) || !members.iter().any(is_counted_on));
        let server = one.into();
        if is_up && is_removed && one != leader {
            trial.command(&Command::Crash { server, keep: None });
        } else if !is_up && !is_removed {
            trial.command(&Command::Restart { server });
        }
    }
}

/// Waits until something comes about. What did not, within `patience`, is the error.
pub(crate) fn wait_until(trial: &mut Trial, what: &str, patience: Duration) -> Result<(), Failed> {
    let line = format!("until {what} within {patience}");
    let names = Names::for_grammar(trial.world.settings().protocol);
    let step = parse_line_with(&line, 1, &names).ok().flatten();
    let demand = step.expect("the line is well formed");
    let Step::Until { condition, .. } = &demand else {
        return Ok(());
    };
    let deadline = trial.world.now() + patience;
    let mut judge = Patience::default();
    while trial.is_safe() && !judge.holds(condition, &trial.world) {
        if trial.world.now() >= deadline {
            return Err(Failed::new(missing(condition, patience, trial), demand));
        }
        let ripe = judge.ripens(condition, trial.world.now());
        trial.event(ripe.map_or(deadline, |ripe| ripe.min(deadline)));
    }
    Ok(())
}

/// Which of what was demanded is missing.
fn missing(condition: &Condition, patience: Duration, trial: &Trial) -> String {
    let parts = match condition {
        Condition::All(parts) => &parts[..],
        one => std::slice::from_ref(one),
    };
    let missing: Vec<String> = parts
        .iter()
        .filter(|part| !holds(part, &trial.world))
        .map(|part| format!("\"{part}\""))
        .collect();
    let missing = missing.join(" and ");
    format!("waiting for {missing} timed out after {patience}")
}

/// Makes every link that is not cut reliable, and releases the held messages.
pub(crate) fn steady_network(trial: &mut Trial) {
    let network = Command::Network {
        quality: Quality {
            loss: Some(Percent::NONE),
            duplicate: Some(Percent::NONE),
            reorder: Some(Percent::NONE),
            ..Quality::default()
        },
    };
    trial.command(&network);
    let held: Vec<_> = trial
        .world
        .network()
        .flying()
        .filter(|message| message.held)
        .map(|message| message.id)
        .collect();
    for message in held {
        trial.command(&Command::Release { message });
    }
}

pub(crate) fn end_faults(trial: &mut Trial) {
    trial.command(&Command::HealAll);
    steady_network(trial);
    for number in 1..=trial.world.servers() {
        let server = ServerId::new(number);
        trial.command(&Command::Disk {
            server: server.into(),
            disk: Disk::Ok,
        });
        trial.command(&Command::Clock {
            server: server.into(),
            offset: None,
            drift_ppm: Some(0),
        });
    }
    trial.command(&Command::RestartAll);
    let paused = trial.world.clients().filter(|(_, node)| node.is_paused());
    let paused: Vec<ClientId> = paused.map(|(id, _)| id).collect();
    for client in paused {
        trial.order(&format!("resume {client}"));
    }
}
