//! What the old clients are owed while only a majority is sound. A client that reaches the majority keeps its session,
//! gets its answers and events, and can close. A client that is dead or deaf loses its session and what it holds.

use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::inspect::InspectClient;
use quorumscope_core::sim::{Node, World};
use quorumscope_core::spec::Ability;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::{Scope, View, leader_of};

use super::calm::{ATTEMPTS, Failed, PATIENCE, wait_until};
use super::demands::insist;
use super::excuses::{Demand, Excuse, lacks_majority, leader_stays};
use crate::dice::Dice;
use crate::faults::incidents::{SUCCESSOR, list};
use crate::faults::lasting::Majority;
use crate::plan::session_timeout;
use crate::trial::Trial;

/// The clients that the faults may have left. The first three follow no recipes, so their last answer is to their last line.
const OLD_CLIENTS: [char; 7] = ['A', 'B', 'C', 'D', 'E', 'F', 'G'];
const TENANTS: usize = 3;
const WRITER: char = 'W';

/// A server without a leader sends its clients away after half of a default session, and each refusal by another server
/// costs up to half a tick. So many refusals can use up the rest.
const MANY_REFUSING: usize = 4;

/// How long a client may take to move in. A client that takes longer is no tenant.
const MOVING_IN: Duration = Duration::from_secs(2);

/// The old clients that hold an ephemeral znode or a lock, and have a watch.
pub(super) struct Tenants(Vec<Tenant>);

struct Tenant {
    client: char,
    /// The znode or key that it watches. The name of what it holds begins with this, too.
    news: &'static str,
    /// Why it may lose its session or lease.
    excuse: Option<Excuse>,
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
    fn move_in(self, &Tenant { client, news, .. }: &Tenant) -> [String; 2] {
        match self {
            Self::ZooKeeper => [
                format!("create /{news}-{client} ephemeral"),
                format!("exists /{news} watch"),
            ],
            Self::Etcd => [
                format!("lock {news}-{client} --ttl 5"),
                format!("watch {news}"),
            ],
        }
    }

    fn has_moved_in(self, tenant: &Tenant) -> String {
        let (held, Tenant { client, news, .. }) = (self.is_held(tenant), tenant);
        match self {
            Self::ZooKeeper => format!("{held} and client {client} answered NONODE"),
            Self::Etcd => format!("{held} and client {client} holds {news}-{client}"),
        }
    }

    fn is_held(self, &Tenant { client, news, .. }: &Tenant) -> String {
        match self {
            Self::ZooKeeper => format!("znode /{news}-{client}"),
            Self::Etcd => format!("keys {news}-{client}/ = 1"),
        }
    }

    fn is_told(self, &Tenant { client, news, .. }: &Tenant) -> String {
        match self {
            Self::ZooKeeper => format!("client {client} notified /{news} created"),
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

/// Gives every old client the full list of servers, sound or not, and lets it reach them.
pub(super) fn reconnect(trial: &mut Trial) {
    let servers: Vec<_> = trial.world.nodes().iter().map(Node::id).collect();
    // Two processes of one session would take it from each other for ever.
    trial.order(&format!("client {SUCCESSOR} kill"));
    for client in OLD_CLIENTS {
        if !is_alive(trial, client) {
            continue;
        }
        trial.order(&format!("resume {client}"));
        trial.order(&format!("heal {client}"));
        trial.order(&format!("client {client} servers {}", list(&servers)));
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

/// Even while no leader can commit, no client of ZooKeeper's service stays at a server whose leader lacks a majority.
pub(super) fn leave_servers_without_majority(trial: &mut Trial) -> Result<(), Failed> {
    for client in OLD_CLIENTS {
        let node = ClientId::from_letter(client).and_then(|id| trial.world.client(id));
        if node.is_some_and(|node| !node.process().is_read_only())
            && let Some(server) = server_of(trial, client)
            && lacks_majority(&trial.world, server)
        {
            insist(trial, &format!("not client {client} at {server}"), PATIENCE)?;
        }
    }
    Ok(())
}

/// A new client writes, and tries a sound server first. An election may cost it an attempt, and so may each sound server that
/// does not reach a faulty leader.
pub(super) fn write(trial: &mut Trial, majority: &Majority, name: &str) -> Result<(), Failed> {
    let service = Service::of(&trial.world);
    let is_written = service.is_written(name);
    let first = majority.sound[0];
    let timeout = session_timeout(trial.world.settings());
    trial.order(&format!("client {WRITER} kill"));
    // A follower that stores nothing falls behind only once the leader has sent it all that may be on its way.
    for _ in 0..trial.world.settings().raft.max_inflight_messages {
        trial.order("request leader");
        trial.pass(trial.world.settings().raft.heartbeat);
    }
    for _ in 0..ATTEMPTS as usize + majority.sound.len() {
        trial.order(&format!("client {WRITER} open {first} timeout {timeout}"));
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

impl Tenant {
    /// The tenant is told of the news, unless its session has ended.
    fn demand_event(&self, trial: &mut Trial, majority: &Majority) -> Result<(), Failed> {
        let (service, client, news) = (Service::of(&trial.world), self.client, self.news);
        let is_told = format!("{} or {}", service.is_told(self), service.is_over(client));
        let Err(failed) = demand_of(trial, client, &is_told) else {
            return Ok(());
        };
        let Some(server) = server_of(trial, client) else {
            return Err(failed);
        };
        if trial.holds(&format!("{} on {server}", service.is_written(news))) {
            return Err(failed.of(Demand::Promise));
        }
        // Only a renewal that fails makes an etcd client leave its member.
        if service == Service::Etcd
            && majority.faulty.contains(&server)
            && !trial.holds(&format!("client {client} holds {news}-{client}"))
        {
            trial.excuses.insert(Excuse::SilentWatch);
            return Ok(());
        }
        Err(failed)
    }
}

impl Tenants {
    /// The old clients take hold of something and watch the `news`. Those that have ended start again, and so do
    /// `restarts` of a hundred others.
    pub(super) fn move_in(
        trial: &mut Trial,
        news: &'static str,
        restarts: u64,
        dice: &mut Dice,
    ) -> Self {
        let service = Service::of(&trial.world);
        let servers: Vec<_> = trial.world.nodes().iter().map(Node::id).collect();
        let timeout = session_timeout(trial.world.settings());
        let mut tenants = Vec::new();
        for client in OLD_CLIENTS.into_iter().take(TENANTS) {
            if dice.percent(restarts) {
                trial.order(&format!("client {client} kill"));
            }
            let server = dice.one(&servers);
            trial.order(&format!("client {client} open {server} timeout {timeout}"));
            let _ = wait_until(trial, &service.is_settled(client), MOVING_IN);
            let node = ClientId::from_letter(client).and_then(|id| trial.world.client(id));
            let is_short = node.is_some_and(|node| node.process().timeout() < timeout);
            let excuse = is_short.then_some(Excuse::ShortSession);
            let tenant = Tenant {
                client,
                news,
                excuse,
            };
            for operation in service.move_in(&tenant) {
                trial.order(&format!("client {client} {operation}"));
            }
            let is_ready = format!("client {client} idle and {}", service.has_moved_in(&tenant));
            if wait_until(trial, &is_ready, MOVING_IN).is_ok() {
                tenants.push(tenant);
            }
        }
        // Clients ping at regular times after their last request.
        trial.pass(dice.span(1_000, 700_000));
        Self(tenants)
    }

    /// Every tenant may lose its session or lease for this cause.
    pub(super) fn excuse_all(&mut self, excuse: Excuse) {
        for tenant in &mut self.0 {
            tenant.excuse.get_or_insert(excuse);
        }
    }

    /// These servers are about to fail, perhaps before they have reported their clients' last pings. Such a client waits
    /// for two thirds of its timeout, and the leader has counted a third already
    /// (`short-session-ends-when-its-follower-falls-silent.scope`).
    pub(super) fn note_failing(&mut self, trial: &Trial, servers: &[ServerId]) {
        let settings = trial.world.settings();
        // A report leaves with the answer to the next heartbeat, or to the ping that Zab sends twice a tick.
        let gap = settings.raft.heartbeat.max(settings.tick.fraction(1, 2));
        let is_recent =
            |at: &Time| trial.world.now().since(*at) < gap + settings.link.latency.1 * 2;
        for tenant in &mut self.0 {
            let id =
                ClientId::from_letter(tenant.client).filter(|id| trial.world.client(*id).is_some());
            if id
                .and_then(|id| trial.contacts.get(&id))
                .is_some_and(is_recent)
                && server_of(trial, tenant.client).is_some_and(|server| servers.contains(&server))
            {
                tenant.excuse.get_or_insert(Excuse::UnreportedPing);
            }
        }
    }

    /// Faults have just struck. A client leaves a faulty server after up to two thirds of its timeout. If it then meets a
    /// silent server before a sound one, the rest may not suffice, unless a new leader restarts the timer
    /// (`tests/data/ensemble/holder-at-two-paused-followers.scope`). A long row of servers that refuse it does the same.
    pub(super) fn note_silent_servers(&mut self, world: &World, majority: &Majority) {
        for tenant in &mut self.0 {
            let client = ClientId::from_letter(tenant.client);
            let Some((id, node)) = client.and_then(|id| Some((id, world.client(id)?))) else {
                continue;
            };
            let is_silent = |server: &ServerId| {
                world.node(*server).is_some_and(Node::is_paused)
                    || world.network().is_cut(id.into(), (*server).into())
            };
            let (servers, own) = (node.process().servers(), node.process().server());
            let place = servers.iter().position(|server| *server == own);
            let tried = servers.iter().copied().cycle().skip(place.unwrap_or(0));
            let fails = |server: &ServerId| majority.faulty.contains(server) || is_silent(server);
            let failing = tried.take(servers.len()).take_while(fails);
            let (silent, refusing): (Vec<_>, Vec<_>) = failing.skip(1).partition(is_silent);
            // A new leader's timer only lets a silent minority fit. With many learners, most of the list may be silent.
            let outlasts_timer = 2 * silent.len() > servers.len();
            if !silent.is_empty() && leader_stays(world) || outlasts_timer {
                tenant.excuse.get_or_insert(Excuse::SilentServers);
            } else if refusing.len() >= MANY_REFUSING
                && leader_of(world).is_some_and(|leader| majority.sound.contains(&leader))
            {
                tenant.excuse.get_or_insert(Excuse::RefusingServers);
            }
        }
    }

    /// Every tenant loses its connection within its session's timeout, while no majority exists.
    pub(super) fn notice_outage(&self, trial: &mut Trial) -> Result<(), Failed> {
        let gone = self
            .0
            .iter()
            .map(|tenant| format!("not client {} connected", tenant.client));
        let gone: Vec<_> = gone.collect();
        if gone.is_empty() {
            return Ok(());
        }
        let timeout = session_timeout(trial.world.settings());
        insist(trial, &gone.join(" and "), timeout)
    }

    /// Every tenant is told of the news, gets an answer, and still holds what it took.
    pub(super) fn ask(&self, trial: &mut Trial, majority: &Majority) -> Result<(), Failed> {
        let service = Service::of(&trial.world);
        for tenant in &self.0 {
            let (client, is_over) = (tenant.client, service.is_over(tenant.client));
            // The event comes first, because a request that fails would make the client move to a server that has it.
            tenant.demand_event(trial, majority)?;
            let write = service.write(&format!("by-{client}"));
            trial.order(&format!("client {client} {write}"));
            demand_of(trial, client, &service.is_settled(client))?;
            // Only a leader can say what is held, and that must not count against the session.
            insist(trial, "leader", PATIENCE).map_err(|failed| failed.of(Demand::Leader))?;
            let is_kept = format!("{} and not ({is_over})", service.is_held(tenant));
            match tenant.excuse {
                Some(excuse) if !trial.holds(&is_kept) => {
                    trial.excuses.insert(excuse);
                }
                _ => insist(trial, &is_kept, PATIENCE)
                    .map_err(|failed| failed.of(Demand::Promise))?,
            }
        }
        Ok(())
    }

    /// Every tenant closes, dies or turns deaf, and must lose what it holds.
    pub(super) fn move_out(&self, trial: &mut Trial, dice: &mut Dice) -> Result<(), Failed> {
        let service = Service::of(&trial.world);
        let mut conditions = Vec::new();
        for tenant in &self.0 {
            let client = tenant.client;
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
                format!("leader and not {}", service.is_held(tenant)),
            ));
        }
        for (client, condition) in conditions {
            demand_of(trial, client, &condition)?;
        }
        Ok(())
    }
}

/// Demands something for a client, and waits longer while the client still gets answers.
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
