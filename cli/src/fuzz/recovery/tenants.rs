//! What the old clients are owed while only a majority is sound. A client that reaches the majority keeps its session,
//! gets its answers and events, and can close. A client that is dead or deaf loses its session and what it holds.

use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::sim::{Node, World};
use quorumscope_core::spec::Ability;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::{Scope, View};

use super::calm::{ATTEMPTS, Failed, PATIENCE, wait_until};
use super::demands::insist;
use super::excuses::keeps_office_in_vain;
use crate::fuzz::dice::Dice;
use crate::fuzz::faults::incidents::{SUCCESSOR, list};
use crate::fuzz::faults::lasting::Majority;
use crate::fuzz::trial::Trial;

/// The znode or key that every tenant watches.
pub(super) const NEWS: &str = "tidings";

/// The clients that the faults may have left. The first three follow no recipes, so their last answer is to their last line.
const OLD_CLIENTS: [char; 7] = ['A', 'B', 'C', 'D', 'E', 'F', 'G'];
const TENANTS: usize = 3;
const WRITER: char = 'W';

/// The longest session that a server grants. A shorter one can expire while its client looks for another server
/// (`short-session-ends-when-its-follower-falls-silent.scope`).
const LONG_SESSION: Duration = Duration::from_secs(2);

/// The old clients that hold an ephemeral znode or a lock, and have a watch.
pub(super) struct Tenants(Vec<Tenant>);

struct Tenant {
    client: char,
    /// Whether the faults leave it enough time to keep its session or lease.
    must_last: bool,
}

/// The lines of ZooKeeper and of etcd for the same things.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Service {
    ZooKeeper,
    Etcd,
}

impl Service {
    fn of(world: &World) -> Self {
        if world.settings().protocol.has(Ability::Znodes) {
            Self::ZooKeeper
        } else {
            Self::Etcd
        }
    }

    fn write(self, name: &str) -> String {
        match self {
            Self::ZooKeeper => format!("create /{name}"),
            Self::Etcd => format!("put {name} yes"),
        }
    }

    fn is_written(self, name: &str) -> String {
        match self {
            Self::ZooKeeper => format!("znode /{name}"),
            Self::Etcd => format!("key {name}"),
        }
    }

    /// An etcd client has no answer for as long as it waits for one of the workload's locks or elections.
    const fn stop_waiting(self) -> &'static [&'static str] {
        match self {
            Self::ZooKeeper => &[],
            Self::Etcd => &["unlock l", "unlock m", "resign e"],
        }
    }

    /// The operations that take hold of something, and then watch the news.
    fn move_in(self, client: char) -> [String; 2] {
        match self {
            Self::ZooKeeper => [
                format!("create /held-{client} ephemeral"),
                format!("exists /{NEWS} watch"),
            ],
            Self::Etcd => [
                format!("lock held-{client} --ttl 5"),
                format!("watch {NEWS}"),
            ],
        }
    }

    fn has_moved_in(self, client: char) -> String {
        let held = self.is_held(client);
        match self {
            Self::ZooKeeper => format!("{held} and client {client} answered NONODE"),
            Self::Etcd => format!("{held} and client {client} holds held-{client}"),
        }
    }

    fn is_held(self, client: char) -> String {
        match self {
            Self::ZooKeeper => format!("znode /held-{client}"),
            Self::Etcd => format!("keys held-{client}/ = 1"),
        }
    }

    fn is_told(self, client: char) -> String {
        match self {
            Self::ZooKeeper => format!("client {client} notified /{NEWS} created"),
            Self::Etcd => format!("client {client} behind = 0"),
        }
    }

    fn is_over(self, client: char) -> String {
        match self {
            Self::ZooKeeper => {
                format!(
                    "client {client} closed or client {client} expired or client {client} denied"
                )
            }
            Self::Etcd => format!("client {client} closed"),
        }
    }

    /// The client waits for nothing, if only because it has been told of its end.
    fn is_settled(self, client: char) -> String {
        format!("client {client} idle or {}", self.is_over(client))
    }
}

/// Lets every old client reach the sound servers. A client also stays with its present server, sound or not.
pub(super) fn reconnect(trial: &mut Trial, majority: &Majority) {
    // Two processes of one session would take it from each other for ever.
    trial.order(&format!("client {SUCCESSOR} kill"));
    for client in OLD_CLIENTS {
        if !is_alive(trial, client) {
            continue;
        }
        trial.order(&format!("resume {client}"));
        trial.order(&format!("heal {client}"));
        give_servers(trial, client, majority, true);
        for operation in Service::of(&trial.world).stop_waiting() {
            trial.order(&format!("client {client} {operation}"));
        }
    }
}

/// Every old client is admitted and gets all its answers, or is told that its session has ended. A client that is
/// closing comes to its end.
pub(super) fn settle(trial: &mut Trial) -> Result<(), Failed> {
    let service = Service::of(&trial.world);
    for client in OLD_CLIENTS {
        if is_alive(trial, client) {
            let is_over = service.is_over(client);
            demand_of(
                trial,
                client,
                &format!("client {client} connected or {is_over}"),
            )?;
            demand_of(trial, client, &service.is_settled(client))?;
            if ClientId::from_letter(client).is_some_and(|id| trial.has_ordered_close(id)) {
                demand_of(trial, client, &is_over)?;
            }
        }
    }
    Ok(())
}

/// A new client writes through the sound servers. An election may cost it an attempt, and so may each sound server that
/// does not reach a faulty leader.
pub(super) fn write(trial: &mut Trial, majority: &Majority, name: &str) -> Result<(), Failed> {
    let service = Service::of(&trial.world);
    let is_written = service.is_written(name);
    let first = majority.sound[0];
    trial.order(&format!("client {WRITER} kill"));
    // A follower that stores nothing falls behind only once the leader has sent it all that may be on its way.
    for _ in 0..trial.world.settings().raft.max_inflight_messages {
        trial.order("request leader");
        trial.pass(trial.world.settings().raft.heartbeat);
    }
    for _ in 0..ATTEMPTS as usize + majority.sound.len() {
        trial.order(&format!(
            "client {WRITER} open {first} timeout {LONG_SESSION}"
        ));
        give_servers(trial, WRITER, majority, false);
        trial.order(&format!("client {WRITER} {}", service.write(name)));
        insist(trial, &service.is_settled(WRITER), PATIENCE)?;
        if trial.holds(&is_written) {
            break;
        }
    }
    insist(trial, &is_written, PATIENCE)?;
    trial.order(&format!("client {WRITER} close"));
    Ok(())
}

impl Tenants {
    /// The old clients take hold of something and set a watch. Those that have ended start again, and so do some others.
    /// With `avoid_faults`, they know only the sound servers.
    pub(super) fn move_in(
        trial: &mut Trial,
        majority: &Majority,
        dice: &mut Dice,
        avoid_faults: bool,
    ) -> Self {
        let service = Service::of(&trial.world);
        let servers: Vec<_> = trial.world.nodes().iter().map(Node::id).collect();
        let mut tenants = Vec::new();
        for client in OLD_CLIENTS.into_iter().take(TENANTS) {
            if dice.percent(40) {
                trial.order(&format!("client {client} kill"));
            }
            let server = dice.one(&servers);
            trial.order(&format!(
                "client {client} open {server} timeout {LONG_SESSION}"
            ));
            let _ = wait_until(trial, &service.is_settled(client), LONG_SESSION);
            give_servers(trial, client, majority, !avoid_faults);
            for operation in service.move_in(client) {
                trial.order(&format!("client {client} {operation}"));
            }
            let is_ready = format!("client {client} idle and {}", service.has_moved_in(client));
            if wait_until(trial, &is_ready, LONG_SESSION).is_ok() {
                tenants.push(Tenant {
                    client,
                    must_last: false,
                });
            }
        }
        Self(tenants)
    }

    /// Decides, before the faults strike, which tenants must keep their sessions or leases.
    pub(super) fn weigh_claims(
        &mut self,
        trial: &Trial,
        majority: &Majority,
        is_hopeless: bool,
        is_jolted: bool,
    ) {
        for tenant in &mut self.0 {
            let node = ClientId::from_letter(tenant.client).and_then(|id| trial.world.client(id));
            let has_time = match node {
                Some(node) => {
                    node.process().timeout() >= LONG_SESSION
                        && !may_lose_report(trial, tenant.client, majority)
                }
                // An etcd client gives its lease up when no leader has renewed it for its time to live.
                None => !is_jolted,
            };
            tenant.must_last = has_time && !is_hopeless;
        }
    }

    /// Every tenant is told of the news, still holds what it took, and gets an answer.
    pub(super) fn ask(&self, trial: &mut Trial) -> Result<(), Failed> {
        let service = Service::of(&trial.world);
        for &Tenant { client, must_last } in &self.0 {
            // The event comes first, because a request that fails would make the client move to a server that has it.
            let is_over = service.is_over(client);
            demand_of(
                trial,
                client,
                &format!("{} or {is_over}", service.is_told(client)),
            )?;
            let write = service.write(&format!("by-{client}"));
            trial.order(&format!("client {client} {write}"));
            let is_served = format!("client {client} idle and {}", service.is_told(client));
            let condition = if must_last {
                format!("{is_served} and {}", service.is_held(client))
            } else {
                format!("{is_served} or {is_over}")
            };
            demand_of(trial, client, &condition)?;
        }
        Ok(())
    }

    /// Every tenant closes, dies or turns deaf, and must lose what it holds.
    pub(super) fn move_out(&self, trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
        let service = Service::of(&trial.world);
        let mut conditions = Vec::new();
        for &Tenant { client, .. } in &self.0 {
            match dice.below(3) {
                0 => {
                    trial.order(&format!("client {client} close"));
                    conditions.push((client, service.is_over(client)));
                }
                1 => {
                    trial.order(&format!("client {client} kill"));
                }
                _ => {
                    for number in 1..=trial.world.servers() {
                        trial.order(&format!("cut S{number} -> {client}"));
                    }
                }
            }
            conditions.push((
                client,
                format!("leader and not {}", service.is_held(client)),
            ));
        }
        for (client, condition) in conditions {
            demand_of(trial, client, &condition)?;
        }
        Ok(())
    }
}

/// Whether a faulty server may fall silent before it has reported the client's last ping. The client then waits for two
/// thirds of its timeout, and the leader has counted a third already (`short-session-ends-when-its-follower-falls-silent.scope`).
fn may_lose_report(trial: &Trial, client: char, majority: &Majority) -> bool {
    let contact = ClientId::from_letter(client).and_then(|id| trial.contacts.get(&id));
    let is_recent = |at: &Time| trial.world.now().since(*at) < trial.world.settings().tick;
    contact.is_some_and(is_recent)
        && server_of(trial, client).is_some_and(|server| majority.faulty.contains(&server))
}

/// Demands something for a client, unless a leader without power keeps that client (dissertation §6.2;
/// `silent-leader-keeps-its-client-without-check-quorum.scope`).
fn demand_of(trial: &mut Trial, client: char, condition: &str) -> Result<(), Failed> {
    let mut answered = None;
    let mut outcome = insist(trial, condition, PATIENCE);
    // An etcd client sends one operation at a time, so its backlog can outlast the wait.
    for _ in 0..ATTEMPTS {
        if outcome.is_ok() {
            return outcome;
        }
        let before = std::mem::replace(&mut answered, last_answer(&trial.world, client));
        if answered == before {
            break;
        }
        outcome = insist(trial, condition, PATIENCE);
    }
    let is_kept = |server| keeps_office_in_vain(&trial.world, server);
    if server_of(trial, client).is_some_and(is_kept) {
        return Ok(());
    }
    outcome
}

/// The number of a client's latest operation that has an answer.
fn last_answer(world: &World, client: char) -> Option<u64> {
    let clients = View::of(world, &Scope::default()).clients;
    let view = clients
        .into_iter()
        .find(|view| Some(view.id) == ClientId::from_letter(client))?;
    let last = view
        .operations
        .iter()
        .rfind(|operation| operation.answered.is_some());
    last.map(|operation| operation.number)
}

fn is_alive(trial: &Trial, client: char) -> bool {
    trial.holds(&format!(
        "client {client} connected or client {client} disconnected"
    ))
}

fn server_of(trial: &Trial, client: char) -> Option<ServerId> {
    let mut servers = trial.world.nodes().iter().map(Node::id);
    servers.find(|server| trial.holds(&format!("client {client} at {server}")))
}

/// Gives a client the sound servers, and with `may_stay` also its present server.
fn give_servers(trial: &mut Trial, client: char, majority: &Majority, may_stay: bool) {
    let mut servers = majority.sound.clone();
    let present = server_of(trial, client).filter(|server| may_stay && !servers.contains(server));
    servers.extend(present);
    trial.order(&format!("client {client} servers {}", list(&servers)));
}
