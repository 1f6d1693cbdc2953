//! A script whose last `until` or `expect` fails, as a finding of `liveness` does.
//!
//! Almost any such demand fails once the repairs or the client's request are left out. So a shorter script must end with
//! the same faults, and keeps the lines that set the demand up.

use crate::bandwidth::Bandwidth;
use crate::history::Attempt;
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::script::{ClientAction, Command, Located, Script, Step};
use crate::sim::health::has_quorum;
use crate::sim::{LinkSettings, World};
use crate::time::Duration;

#[derive(Clone, Debug)]
pub(super) struct Demand {
    step: Located<Step>,
    /// The numbers of the lines that must stay.
    kept: Vec<u32>,
    has_quorum: bool,
    servers: Vec<Condition>,
    links: Vec<(ServerId, ServerId, LinkSettings)>,
    cuts: Vec<(Endpoint, Endpoint)>,
}

/// How well one server works.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Condition {
    is_up: bool,
    is_paused: bool,
    is_disk_full: bool,
    disk: (Duration, Bandwidth),
}

impl Demand {
    /// Takes the demand out of a script, if it has failed in `attempt`.
    pub(super) fn take(script: &mut Script, attempt: &Attempt) -> Option<Self> {
        let is_end = |step: &mut Located<Step>| matches!(step.value, Step::End { .. });
        script.steps.pop_if(is_end);
        let step = script.steps.pop_if(|step| {
            matches!(step.value, Step::Until { .. } | Step::Expect(_)) && has_failed(step, attempt)
        })?;
        let world = attempt.world();
        Some(Self {
            step,
            kept: setup(script),
            has_quorum: has_quorum(world),
            servers: conditions(world),
            links: links(world).collect(),
            cuts: world.network().cuts().collect(),
        })
    }

    /// The script with the demand as its last step, unless it lacks a line that must stay.
    pub(super) fn after(&self, script: &Script) -> Option<Script> {
        let is_there = |line: &u32| script.steps.iter().any(|step| step.line == *line);
        self.kept.iter().all(is_there).then(|| {
            let mut script = script.clone();
            script.steps.push(self.step.clone());
            script
        })
    }

    /// Whether the demand has failed in a finished attempt, and the servers that it has are no worse or better off.
    pub(super) fn fails_alike(&self, attempt: &Attempt) -> bool {
        let world = attempt.world();
        let exists = |end: Endpoint| match end {
            Endpoint::Server(server) => world.node(server).is_some(),
            Endpoint::Client(_) => true,
        };
        let cuts = self.cuts.iter().copied();
        let cuts = cuts.filter(|(from, to)| exists(*from) && exists(*to));
        has_failed(&self.step, attempt)
            && has_quorum(world) == self.has_quorum
            && self.servers.starts_with(&conditions(world))
            && links(world).all(|link| self.links.contains(&link))
            && world.network().cuts().eq(cuts)
    }
}

fn has_failed(step: &Located<Step>, attempt: &Attempt) -> bool {
    let mut failures = attempt.failures().iter();
    failures.any(|failure| failure.line == step.line)
}

/// The lines that set a demand up. After the last change of the whole network, these are the lines of clients and
/// operators, and the last line, which times the demand. Before it, they are the lines that have added servers or started
/// those clients.
fn setup(script: &Script) -> Vec<u32> {
    let commands = script.steps.iter().filter_map(|step| match &step.value {
        Step::Command { command, .. } => Some((step.line, command)),
        _ => None,
    });
    let commands: Vec<_> = commands.collect();
    let is_network = |(_, command): &(u32, &Command)| matches!(command, Command::Network { .. });
    let begin = commands.iter().rposition(is_network).unwrap_or(0);
    let mut kept = Vec::from_iter(commands.last().map(|(line, _)| *line));
    // A demand about a server that was never added fails for that reason alone.
    let added = commands
        .iter()
        .filter(|(_, command)| matches!(command, Command::Add { .. }));
    kept.extend(added.map(|(line, _)| *line));
    let mut clients: Vec<ClientId> = Vec::new();
    for (line, command) in &commands[begin..] {
        match command {
            Command::Client { client, .. } => clients.push(*client),
            Command::Call { .. }
            | Command::Resume { .. }
            | Command::Reconfigure { .. }
            | Command::Network { .. } => {}
            _ => continue,
        }
        kept.push(*line);
    }
    for (line, command) in commands[..begin].iter().rev() {
        if let Command::Client {
            client,
            action: ClientAction::Open { .. },
        } = command
            && clients.contains(client)
        {
            clients.retain(|other| other != client);
            kept.push(*line);
        }
    }
    kept
}

fn conditions(world: &World) -> Vec<Condition> {
    let conditions = world.nodes().iter().map(|node| Condition {
        is_up: node.is_up(),
        is_paused: node.is_paused(),
        is_disk_full: node.disk().is_full(),
        disk: (node.disk().latency(), node.disk().bandwidth()),
    });
    conditions.collect()
}

fn links(world: &World) -> impl Iterator<Item = (ServerId, ServerId, LinkSettings)> {
    let servers = || (1..=world.servers()).map(ServerId::new);
    let link = |from: ServerId, to: ServerId| *world.network().link(from.into(), to.into());
    servers().flat_map(move |from| servers().map(move |to| (from, to, link(from, to))))
}
