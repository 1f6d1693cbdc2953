//! A cluster that has recovered must bear what happens to every cluster in time: a clock is corrected, a
//! server restarts or is lost, disks are slow. Its clients are served all the same.

use quorumscope_core::ids::ServerId;
use quorumscope_core::raft::PreVote;
use quorumscope_core::sim::Node;
use quorumscope_core::spec::Ability;
use quorumscope_core::time::Duration;
use quorumscope_core::view::leader_of;

use super::calm::{
    ALIVE, Failed, PATIENCE, ask, dismiss_clients, end_faults, gather, serve, settle_sessions,
    wait_until,
};
use super::demands::demand;
use super::excuses::Excuse;
use crate::dice::{Beside, Dice};
use crate::faults::incidents::{self, list};
use crate::plan::session_timeout;
use crate::trial::Trial;

#[derive(Clone, Copy)]
enum Burden {
    ClockSetBack,
    ServerLost,
    SlowDisks,
    LeaderSleeps,
    Incident,
    VotersDemoted,
}

/// A `multi` that cannot be done, and what an application is told of it.
const FAILS: [&str; 2] = [
    "client Z multi [ create /half-done | delete /nobody ]",
    "client Z idle and client Z answered NONODE",
];

/// A cluster whose every server has gone through more terms than this has been disrupted, not merely re-elected.
const DISRUPTED_TERMS: u64 = 10;

/// Lays one burden on the cluster. What did not come about is the error.
pub(crate) fn endure(trial: &mut Trial, seed: u64) -> Result<(), Failed> {
    settle_sessions(trial);
    if trial.world.settings().reconfig {
        settle_members(trial)?;
    }
    let serving = trial
        .world
        .nodes()
        .iter()
        .map(|node| format!("{} serving", node.id()));
    let everyone = serving.collect::<Vec<_>>().join(" and ");
    wait_until(trial, &everyone, PATIENCE)?;
    let [request, answered] = FAILS;
    ask(trial, &["client Z open".to_owned()], request, answered)?;
    let mut dice = Beside::Endurance.dice(seed);
    let mut burdens = vec![Burden::ClockSetBack, Burden::Incident];
    if trial.world.servers() > 2 {
        burdens.extend([Burden::ServerLost, Burden::LeaderSleeps]);
    }
    if trial.world.settings().protocol.has(Ability::Epochs) {
        burdens.extend([Burden::SlowDisks, Burden::VotersDemoted]);
    }
    match dice.one(&burdens) {
        Burden::ClockSetBack => clock_set_back(trial, &mut dice),
        Burden::ServerLost => server_lost(trial, &mut dice),
        Burden::SlowDisks => slow_disks(trial, &mut dice),
        Burden::LeaderSleeps => leader_sleeps(trial),
        Burden::Incident => incident(trial, &mut dice),
        Burden::VotersDemoted => voters_demoted(trial, &mut dice),
    }?;
    if trial.world.servers() > 2 {
        server_falls_silent(trial, &mut dice)?;
    }
    Ok(())
}

/// A client keeps its session and its lock while one server is silent, and is then served again.
fn server_falls_silent(trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
    dismiss_clients(trial);
    trial.order("client Z kill");
    settle_sessions(trial);
    wait_until(trial, ALIVE, PATIENCE)?;
    let follower = any_follower(trial, dice).to_string();
    let settings = trial.world.settings();
    let seat = if dice.percent(50) {
        "leader"
    } else {
        &follower
    };
    let lines = [
        &format!("client Z open {seat} timeout {}", session_timeout(settings)),
        "client Z recipe lock /silence",
        "until client Z holds /silence and client Z idle",
        &format!("silence leader {follower}"),
        "wait 4s",
        "until client Z holds /silence within 20s",
        "client Z create /silence/after sequential",
        "until client Z idle within 20s",
    ];
    let has_pre_vote = !settings.protocol.runs_raft() || settings.raft.pre_vote != PreVote::Off;
    let term = last_term(trial).unwrap_or(0);
    let outcome = demand(trial, &lines.map(str::to_owned));
    // Without pre-vote, a Raft follower on slow links deposes one leader after another (dissertation §9.6;
    // `tests/data/cases/raft/slow-follower-deposes-every-leader-without-pre-vote.scope`).
    let is_disrupted = !has_pre_vote && lowest_term(trial) > term + DISRUPTED_TERMS;
    // Every new leader gives the session its full time, so the elections do not explain an expiry.
    if outcome.is_err() && is_disrupted && !trial.holds("client Z expired") {
        trial.excuses.insert(Excuse::DisruptiveServer);
        return Ok(());
    }
    outcome
}

/// What a client asked for while there were faults may still change the ensemble. The servers that are burdened
/// have to be in it, so all clients go, and all servers become members again.
fn settle_members(trial: &mut Trial) -> Result<(), Failed> {
    dismiss_clients(trial);
    trial.pass(Duration::from_secs(1));
    gather(trial)?;
    wait_until(trial, ALIVE, PATIENCE)
}

/// An incident strikes while the only client merely pings, so that no request hides what it does to a session.
fn incident(trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
    dismiss_clients(trial);
    trial.order("client Z kill");
    let timeout = session_timeout(trial.world.settings());
    serve(trial, &[format!("client Z open timeout {timeout}")])?;
    let mut steps = incidents::draw(&trial.world, dice);
    steps.sort_by_key(|(at, _)| *at);
    for (at, command) in steps {
        trial.pass(at.since(trial.world.now()));
        trial.command(&command);
    }
    end_faults(trial);
    trial.pass(Duration::from_secs(3));
    wait_until(trial, ALIVE, PATIENCE)
}

/// Some voters become observers while a client keeps writing, and the others go on serving. Under Raft, a demoted server
/// may miss the news and disrupt them (dissertation §4.2.3).
fn voters_demoted(trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
    let servers = trial.world.nodes().iter().map(Node::id);
    let (voters, observers): (Vec<_>, Vec<_>) = servers.partition(|_| dice.percent(40));
    if voters.is_empty() || observers.is_empty() {
        return Ok(());
    }
    trial.order(&format!(
        "reconfigure {} learner {}",
        list(&voters),
        list(&observers)
    ));
    for _ in 0..20 {
        trial.order("client Z create /during sequential");
        trial.pass(dice.span(500, 5_000));
    }
    serve(trial, &["client Z open".to_owned()])?;
    // Promoting a server that is just becoming an observer stalls ZooKeeper, too (`observer-swap-stops-commits.scope`).
    trial.pass(Duration::from_secs(1));
    gather(trial)
}

/// A server whose time of day is set back still serves its clients after a restart.
fn clock_set_back(trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
    let server = any_follower(trial, dice);
    let by = dice.span(1_000_000, 3_600_000_000);
    trial.order("client Z kill");
    let visit = [
        format!("client Z open {server}"),
        format!("client Z servers {server}"),
    ];
    serve(trial, &visit)?;
    trial.order(&format!("clock {server} -{by}"));
    trial.order(&format!("crash {server}"));
    trial.order(&format!("restart {server}"));
    wait_until(trial, ALIVE, PATIENCE)?;
    serve(trial, &visit)
}

/// A client that asked for a long session finds another server before the session that it was granted ends.
/// A new leader gives every session its full timeout again, and the client has as long again to find a server.
fn server_lost(trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
    let server = any_follower(trial, dice);
    trial.order("client Z kill");
    let visit = [
        format!("client Z open {server} timeout 60s"),
        format!("client Z connect {server}"),
    ];
    serve(trial, &visit)?;
    trial.order(&format!("crash {server}"));
    let settings = trial.world.settings();
    let is_slow =
        !settings.disk_bandwidth.is_unlimited() || !settings.link.bandwidth.is_unlimited();
    let most = if is_slow {
        PATIENCE
    } else {
        settings.tick.fraction(20, 1)
    };
    let found = format!("client Z connected and not client Z at {server}");
    let end = trial.world.now() + PATIENCE;
    loop {
        let term = last_term(trial);
        let outcome = wait_until(trial, &found, most);
        if outcome.is_ok() {
            break;
        }
        if last_term(trial) == term || trial.world.now() >= end {
            return outcome;
        }
    }
    trial.order(&format!("restart {server}"));
    Ok(())
}

/// Servers elect a leader although each write takes longer than a learner of Zab may be silent
/// (`syncLimit`), as long as it takes less than `initLimit`.
fn slow_disks(trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
    let latency = dice.span(250_000, 350_000);
    let servers: Vec<ServerId> = trial.world.nodes().iter().map(Node::id).collect();
    trial.order("client Z kill");
    for server in &servers {
        trial.order(&format!("disk {server} {latency}"));
    }
    trial.order("crash leader");
    trial.order("restart all");
    wait_until(trial, "leader", PATIENCE)?;
    for server in &servers {
        trial.order(&format!("disk {server} ok"));
    }
    Ok(())
}

/// A leader sleeps behind a partition through the election of the next. Its client has asked it for something
/// meanwhile, and may be answered before the leader finds out. A sync is answered only after what is under way
/// at the leader, so that everybody else's session must have ended before.
fn leader_sleeps(trial: &mut Trial) -> Result<(), Failed> {
    dismiss_clients(trial);
    trial.order("client Z kill");
    let longest_session = trial.world.settings().tick.fraction(22, 1);
    trial.pass(longest_session);
    let Some(leader) = leader_of(&trial.world) else {
        return wait_until(trial, ALIVE, PATIENCE);
    };
    let servers = trial.world.nodes().iter().map(Node::id);
    let others: Vec<String> = servers
        .filter(|id| *id != leader)
        .map(|id| id.to_string())
        .collect();
    trial.order(&format!("client Z open {leader} timeout 2s"));
    trial.order(&format!("client Y open {} timeout 2s", others[0]));
    wait_until(trial, "client Y idle and client Z idle", PATIENCE)?;
    trial.order(&format!("partition {leader} | {}", others.join(" ")));
    trial.order(&format!("pause {leader}"));
    wait_until(
        trial,
        &format!("{} leader", others.join(" leader or ")),
        PATIENCE,
    )?;
    wait_until(trial, "client Y idle", PATIENCE)?;
    trial.order("client Y create /news sequential");
    wait_until(trial, "client Y idle", PATIENCE)?;
    trial.order("client Z sync /");
    trial.order("client Z children /");
    trial.pass(Duration::from_millis(10));
    trial.order(&format!("resume {leader}"));
    trial.pass(Duration::from_millis(20));
    trial.order("heal all");
    wait_until(trial, ALIVE, PATIENCE)
}

/// The last term or epoch that any server has taken part in.
fn last_term(trial: &Trial) -> Option<u64> {
    let servers = trial.world.nodes().iter().filter_map(Node::server);
    servers.map(|server| server.outline().term).max()
}

/// The lowest term among the running servers.
fn lowest_term(trial: &Trial) -> u64 {
    let servers = trial.world.nodes().iter().filter_map(Node::server);
    servers
        .map(|server| server.outline().term)
        .min()
        .unwrap_or(0)
}

/// A server that does not lead, if there is one.
fn any_follower(trial: &Trial, dice: &mut Dice) -> ServerId {
    let leader = leader_of(&trial.world);
    let servers: Vec<ServerId> = trial.world.nodes().iter().map(Node::id).collect();
    let followers: Vec<ServerId> = servers
        .iter()
        .copied()
        .filter(|id| Some(*id) != leader)
        .collect();
    dice.one(if followers.is_empty() {
        &servers
    } else {
        &followers
    })
}
