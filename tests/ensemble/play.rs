//! Takes a simulated or a real cluster through the steps of a script.

use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::script::{Command, Condition, Fact, Script, ServerState, Step};
use quorumscope_core::time::{Duration, Time};

use crate::outcome::{self, ClientLog, Outcome, Tree};

/// The limit of an `until` that names none. The language's 10 s would keep a real ensemble for too long.
const UNTIL_LIMIT: Duration = Duration::from_secs(4);

pub(crate) trait Cluster {
    fn now(&self) -> Time;
    /// Lets the next thing happen, or lets time pass up to `limit`.
    fn advance(&mut self, limit: Time);
    /// Carries out a command that names its servers by number. An impossible command does nothing.
    fn execute(&mut self, command: &Command);
    fn is_so(&self, fact: &Fact) -> bool;
    fn servers(&self) -> Vec<ServerId>;
    fn leader(&self) -> Option<ServerId>;
    /// The current epoch of a server that is up.
    fn epoch(&self, id: ServerId) -> u64;
    /// The znodes of a server that is up.
    fn tree(&self, id: ServerId) -> Tree;
    fn logs(&self) -> Vec<(ClientId, &ClientLog)>;
}

pub(crate) fn commands(script: &Script) -> impl Iterator<Item = &Command> {
    script.steps.iter().filter_map(|step| match &step.value {
        Step::Command { command, .. } => Some(command),
        _ => None,
    })
}

/// Plays a script that `playable` has made. The servers are looked at during each `pause`, and at the end.
pub(crate) fn play(script: &Script, cluster: &mut impl Cluster) -> Outcome {
    let mut outcome = Outcome::default();
    let mut pauses = 0;
    let (mut missed, mut untrue) = (Vec::new(), Vec::new());
    for step in script.steps.iter().map(|step| &step.value) {
        let now = cluster.now();
        match step {
            Step::Command { command, .. } => {
                if let Ok(command) = command.resolved(cluster.leader()) {
                    cluster.execute(&command);
                }
            }
            Step::Wait(span) => _ = wait(cluster, now + *span, &Fact::Constant(false).into()),
            Step::End { at, .. } => _ = wait(cluster, *at, &Fact::Constant(false).into()),
            Step::Until { condition, within } => {
                if !wait(cluster, now + within.unwrap_or(UNTIL_LIMIT), condition) {
                    missed.push(condition.to_string());
                }
            }
            Step::Expect(condition) => {
                if !wait(cluster, now, condition) {
                    untrue.push(condition.to_string());
                }
            }
            Step::Pause(_) => {
                pauses += 1;
                look(cluster, &format!(" at pause {pauses}"), &mut outcome);
            }
            _ => unreachable!("`playable` keeps no other step"),
        }
    }
    look(cluster, "", &mut outcome);
    for (id, log) in cluster.logs() {
        outcome.add(&format!("client {id}"), log.entries());
    }
    outcome.add("missed", &missed);
    outcome.add("false", &untrue);
    outcome
}

/// Whether the condition holds at some time up to the limit.
fn wait(cluster: &mut impl Cluster, limit: Time, condition: &Condition) -> bool {
    while !condition.holds(&mut |fact| cluster.is_so(fact)) {
        if cluster.now() >= limit {
            return false;
        }
        cluster.advance(limit);
    }
    true
}

/// Notes roles, epochs and znodes. A server that does not serve is `out`, because it may flit between looking and joining.
fn look(cluster: &impl Cluster, when: &str, outcome: &mut Outcome) {
    let leaders_tree = cluster
        .leader()
        .map(|id| cluster.tree(id))
        .unwrap_or_default();
    outcome.add(&format!("znodes{when}"), &outcome::list(&leaders_tree));
    let mut roles = Vec::new();
    for id in cluster.servers() {
        let is = |state| {
            cluster.is_so(&Fact::Server {
                server: id.into(),
                state,
            })
        };
        let role = match () {
            () if is(ServerState::Crashed) => {
                roles.push(format!("{id} down"));
                continue;
            }
            () if is(ServerState::Paused) => "paused",
            () if !is(ServerState::Serving) => "out",
            () if is(ServerState::Leader) => "leader",
            () if is(ServerState::Observer) => "observer",
            () => "follower",
        };
        roles.push(format!("{id} {role} {}", cluster.epoch(id)));
        if is(ServerState::Serving) && cluster.tree(id) != leaders_tree {
            let own = [vec!["/".to_owned()], outcome::list(&cluster.tree(id))].concat();
            outcome.add(&format!("znodes of {id}{when}"), &own);
        }
    }
    outcome.add(&format!("servers{when}"), &roles);
}
