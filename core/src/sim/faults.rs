//! What a reader's hand can do to the cluster.
//!
//! Each act is an event of its own, or is refused as [`Impossible`] and changes nothing.

use thiserror::Error;

use super::fact::WorldFact;
use super::node::place_of;
use super::process::Process;
use super::settings::MAX_SERVERS;
use super::world::World;
use crate::bandwidth::Bandwidth;
use crate::ids::{ClientId, Endpoint, MessageId, ServerId};
use crate::machine::{Input, Protocol, Timer};
use crate::raft::{self, ReconfigureError};
use crate::server::{Operator, Server};
use crate::sorting::SharedSort;
use crate::spec::Ability;
use crate::time::{Duration, Time};
use crate::zab;

/// Two election timers that are at least this far apart do not split the vote at the default
/// latency.
const APART: Duration = Duration::from_millis(15);

/// What is set by hand only under Raft.
const ELECTION_TIMER: &str = "an election timer";

/// Why an act cannot be done. The message says what would be possible.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[allow(missing_docs)] // each message says what its variant means
pub enum Impossible {
    #[error("there is no {server}: the servers are S1 to S{servers}")]
    NoSuchServer { server: ServerId, servers: u16 },
    #[error("{0} is down already; `restart {0}` brings it back")]
    AlreadyDown(ServerId),
    #[error("{0} is up; only a crashed server can be restarted")]
    AlreadyUp(ServerId),
    #[error("{0} is down; `restart {0}` brings it back")]
    Down(ServerId),
    #[error("{0} is paused already; `resume {0}` lets it go on")]
    AlreadyPaused(Endpoint),
    #[error("{0} is not paused")]
    NotPaused(Endpoint),
    #[error("{server} has nothing to take a snapshot of: {why}")]
    NothingToSnapshot {
        server: ServerId,
        why: raft::CompactError,
    },
    #[error("{0} is not up to date with a leader: a snapshot could hold uncommitted changes")]
    MayHoldUncommitted(ServerId),
    #[error("every server is up")]
    NobodyDown,
    #[error("no server leads now")]
    NoLeader,
    #[error("{0} leads, and a leader has no election timer")]
    LeaderHasNoTimer(ServerId),
    #[error("this needs two running election timers")]
    TooFewTimers,
    #[error("{0} is up; crash it before you wipe its disk")]
    WipeWhileUp(ServerId),
    #[error("{0} is paused; `resume {0}` lets it go on")]
    Paused(ServerId),
    #[error("{0} already exists; the next server is {1}")]
    ServerExists(ServerId, ServerId),
    #[error("the next server is {1}, not {0}: servers are added in order")]
    NotTheNext(ServerId, ServerId),
    #[error("there can be at most {MAX_SERVERS} servers")]
    NoMoreServers,
    #[error("{server} cannot change the configuration: {error}")]
    Reconfigure {
        server: ServerId,
        error: ReconfigureError,
    },
    #[error("{}", not_asked(*.who, .name, .known))]
    NotAsked {
        who: Endpoint,
        name: &'static str,
        known: Vec<&'static str>,
    },
    #[error(
        "{0} cannot do `program`; it can do `client` commands only, because it is a simulated client"
    )]
    NotAProgram(ClientId),
    #[error(
        "{client} cannot do `{name}`; it can do only what its own code does, because it is an outside program"
    )]
    IsAProgram {
        client: ClientId,
        name: &'static str,
    },
    #[error("{0} cannot do `send`; it can do `connect` first")]
    NotConnected(ClientId),
    #[error("{0} cannot do that yet: it first handles what arrived during its pause")]
    Busy(ServerId),
    #[error("no follower is running")]
    NoFollower,
    #[error("there are too few servers for this partition")]
    TooFewToPartition,
    #[error("the voters are still changing")]
    VotersChanging,
    #[error("only a leader takes a request, and the leader that this server knows is {0}")]
    OtherLeader(ServerId),
    #[error("{0} cannot take a request: it does not lead, and it knows no leader")]
    UnknownLeader(ServerId),
    #[error(
        "{0} cannot take a request: it is the next leader, but has not established its epoch yet"
    )]
    EpochNotEstablished(ServerId),
    #[error("{0} cannot take a request: it is handing its leadership over")]
    Transferring(ServerId),
    #[error("{0} cannot take a request: too many of its entries wait to be committed")]
    TooManyUncommitted(ServerId),
    #[error(
        "{0} cannot take a request: its epoch has no zxid left, and only a client's write or a fault ends that epoch"
    )]
    EpochUsedUp(ServerId),
    #[error("{0} cannot change the members: {1}")]
    Unhealthy(ServerId, Unhealthy),
    #[error("{0} cannot act as a client: it is the file server. Use another letter")]
    IsFileServer(ClientId),
    #[error("{0} cannot upload: there is no file server. Put `set file-server on` into the header")]
    NoFileServer(ClientId),
    #[error("{0} cannot upload: it does not hold this lock exclusively")]
    LockNotHeld(ClientId),
    #[error("{0} cannot upload: it holds no exclusive lock, so it has no token to send")]
    NoToken(ClientId),
    #[error("{0} cannot upload: it holds several locks. Name one with `lock`")]
    SeveralLocks(ClientId),
    #[error(
        "{0} cannot release an upload: none of its uploads is held. `upload DATA held` sends one and holds it"
    )]
    NoUploadHeld(ClientId),
    #[error(
        "{0} cannot call that account: no server exports it. `bob` needs `servers 3`, and `carol` needs `servers 4`"
    )]
    NoSuchAccount(ClientId),
    #[error("a link needs two different ends")]
    LinkToItself,
    #[error("clients do not talk to each other")]
    NoLinkBetweenClients,
    #[error("{0} → {1} is cut already; `heal {0} {1}` opens it")]
    AlreadyCut(Endpoint, Endpoint),
    #[error("{0} → {1} is not cut")]
    NotCut(Endpoint, Endpoint),
    #[error("nothing is cut")]
    NothingCut,
    #[error("{0} is in two groups")]
    InTwoGroups(Endpoint),
    #[error("there is no message {0} on its way")]
    NoSuchMessage(MessageId),
    #[error("{0} is held already; `release {0}` lets it go on")]
    AlreadyHeld(MessageId),
    #[error("{0} is not held")]
    NotHeld(MessageId),
    #[error("{0} travels over a connection, which never duplicates a message")]
    ConnectionsDoNotDuplicate(MessageId),
    #[error("there is no client {0}; `client {0}` starts it")]
    NoSuchClient(ClientId),
    #[error("this system has no client {0}")]
    NoSuchClientInSystem(ClientId),
    #[error("client {0} is already running")]
    ClientRuns(ClientId),
    #[error(
        "client {client} could not open a session: this takes {answer} or more, but the client waits only {patience} for a server. \
         Use a longer session timeout, or a longer `tick`"
    )]
    TooImpatient {
        client: ClientId,
        answer: Duration,
        patience: Duration,
    },
    #[error("client {0} has no session to take over")]
    NoSessionToTakeOver(ClientId),
    #[error(
        "{0} would not start with a configuration that does not name it; put it among the voters or observers"
    )]
    NotInItsConfiguration(ServerId),
    #[error("client {0} was killed; `client {0} open` restarts it")]
    ClientKilled(ClientId),
    #[error("the session of client {0} has expired; `client {0} open` opens a new one")]
    SessionExpired(ClientId),
    #[error("client {0} has closed its session; `client {0} open` opens a new one")]
    SessionClosed(ClientId),
    #[error("client {0} has failed to authenticate; `client {0} open` restarts it")]
    ClientDenied(ClientId),
    #[error("{what} is not available under this protocol; {protocol} has it")]
    OtherProtocol {
        what: &'static str,
        protocol: Protocol,
    },
    #[error("{server} cannot change the ensemble: {error}")]
    ReconfigureEnsemble {
        server: ServerId,
        error: zab::ProposeError,
    },
    #[error(transparent)]
    Ensemble(#[from] zab::ConfigurationError),
    #[error(transparent)]
    Transfer(#[from] raft::TransferError),
    #[error(transparent)]
    Forget(#[from] raft::ForgetError),
}

/// Why etcd's strict reconfiguration check refuses a change of members.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub enum Unhealthy {
    /// The change removes a voter that the leader reaches.
    #[error(
        "the cluster is unhealthy, and the voters that it reaches would no longer be a majority. \
         Bring the missing voters back, or remove them first"
    )]
    LosesMajority,
    /// The change adds a member.
    #[error(
        "the cluster is unhealthy, and etcd adds a member only while it reaches every voter. \
         Bring the missing voters back, or remove them first"
    )]
    MissesVoter,
}

fn not_asked(who: Endpoint, name: &str, known: &[&'static str]) -> String {
    let known = match known {
        [] => "nothing that you could ask for".to_owned(),
        known => known.join(" or "),
    };
    format!("{who} cannot do `{name}`; it can do {known}")
}

impl World {
    /// What the reader does is an event without a cause.
    pub(super) fn begin_act(&mut self) {
        self.begin(self.now, None);
    }

    /// Refuses an act that needs an ability which the servers lack.
    pub(crate) fn check_ability(
        &self,
        ability: Ability,
        what: &'static str,
    ) -> Result<(), Impossible> {
        if self.settings.protocol.has(ability) {
            return Ok(());
        }
        let mut all = Protocol::NAMES.into_iter().map(|(_, protocol)| protocol);
        let protocol = all.find(|it| it.has(ability)).unwrap_or_default();
        Err(Impossible::OtherProtocol { what, protocol })
    }

    pub(super) fn check_server(&self, server: ServerId) -> Result<(), Impossible> {
        let servers = self.servers();
        if server.number() > servers {
            return Err(Impossible::NoSuchServer { server, servers });
        }
        Ok(())
    }

    pub(super) fn check_up(&self, server: ServerId) -> Result<(), Impossible> {
        self.check_server(server)?;
        if self.nodes[server.position()].is_up() {
            Ok(())
        } else {
            Err(Impossible::Down(server))
        }
    }

    fn check_link(&self, from: Endpoint, to: Endpoint) -> Result<(), Impossible> {
        for end in [from, to] {
            if let Endpoint::Server(server) = end {
                self.check_server(server)?;
            }
        }
        match (from, to) {
            (Endpoint::Client(_), Endpoint::Client(_)) => Err(Impossible::NoLinkBetweenClients),
            _ if from == to => Err(Impossible::LinkToItself),
            _ => Ok(()),
        }
    }

    /// A server stops at once. Of the writes that its disk has not confirmed, the oldest `keep`
    /// survive; everything in memory is gone.
    pub fn crash(&mut self, server: ServerId, keep: usize) -> Result<(), Impossible> {
        self.check_server(server)?;
        if !self.nodes[server.position()].is_up() {
            return Err(Impossible::AlreadyDown(server));
        }
        self.begin_act();
        self.keep_if_foremost(server);
        if cfg!(feature = "zab") {
            self.keep_applied_state(server);
        }
        let node = &mut self.nodes[server.position()];
        let lost_writes = node.disk.pending().saturating_sub(keep);
        node.disk.crash(keep);
        node.occupant = None;
        node.paused = false;
        let mut backlog = std::mem::take(&mut node.backlog);
        for alarm in &mut node.alarms {
            alarm.cancel();
        }
        self.touch(server);
        self.tell(
            None,
            WorldFact::Crashed {
                server,
                lost_writes,
            },
        );
        self.tell_followed_unread(server);
        self.break_connections_of(server);
        self.crash_processor(server, &mut backlog);
        self.end_wires_of(server, backlog);
        self.announce_uptime(server, Time::MAX);
        Ok(())
    }

    /// Chord's model has a reliable failure detector, and this feeds it. Other servers ignore the news.
    fn announce_uptime(&mut self, server: ServerId, since: Time) {
        if self.settings.protocol.has(Ability::NumberedRing) {
            for occupant in self
                .nodes
                .iter_mut()
                .filter_map(|node| node.occupant.as_mut())
            {
                occupant.process_mut().note_uptime(server, since);
            }
        }
    }

    /// A crashed server boots from its disk.
    pub fn restart(&mut self, server: ServerId) -> Result<(), Impossible> {
        self.check_server(server)?;
        if self.nodes[server.position()].is_up() {
            return Err(Impossible::AlreadyUp(server));
        }
        self.begin_act();
        self.tell(None, WorldFact::Restarted { server });
        self.boot(server);
        self.announce_uptime(server, self.now);
        for other in (1..=self.servers()).map(ServerId::new) {
            if !self.nodes[other.position()].is_up() {
                self.announce_uptime(other, Time::MAX);
            }
        }
        Ok(())
    }

    /// A server stands still, as in a long garbage collection: what comes waits.
    pub fn pause(&mut self, server: ServerId) -> Result<(), Impossible> {
        self.check_up(server)?;
        if self.nodes[server.position()].paused {
            return Err(Impossible::AlreadyPaused(server.into()));
        }
        self.begin_act();
        self.nodes[server.position()].paused = true;
        self.tell(None, WorldFact::Paused { who: server.into() });
        Ok(())
    }

    /// A paused server goes on, with what came meanwhile, in order.
    pub fn resume(&mut self, server: ServerId) -> Result<(), Impossible> {
        self.check_up(server)?;
        if !self.nodes[server.position()].paused {
            return Err(Impossible::NotPaused(server.into()));
        }
        self.begin_act();
        let node = &mut self.nodes[server.position()];
        node.paused = false;
        let waiting = node.backlog.len();
        if waiting > 0 {
            self.queue
                .push(self.now, super::queue::Due::Backlog(server));
        }
        self.resume_processor(server);
        let who = server.into();
        self.tell(None, WorldFact::Resumed { who, waiting });
        Ok(())
    }

    /// A server takes a snapshot of its state and drops what of its log that stands for.
    pub fn take_snapshot(&mut self, server: ServerId) -> Result<(), Impossible> {
        self.check_awake(server)?;
        if let Some(Err(why)) = self.nodes[server.position()]
            .process()
            .map(Process::would_snapshot)
        {
            return Err(Impossible::NothingToSnapshot { server, why });
        }
        let zab = self.server(server).and_then(Server::zab);
        if zab.is_some_and(|replica| !replica.is_serving()) {
            return Err(Impossible::MayHoldUncommitted(server));
        }
        self.begin_act();
        if !(cfg!(feature = "zab") && self.complete_fuzzy(server)) {
            self.snapshot_server(server);
        }
        Ok(())
    }

    /// The election timer of a server runs down now.
    pub fn time_out(&mut self, server: ServerId) -> Result<(), Impossible> {
        self.check_ability(Ability::Campaigns, ELECTION_TIMER)?;
        self.check_up(server)?;
        if !self.election_timer_runs(server) {
            return Err(Impossible::LeaderHasNoTimer(server));
        }
        self.begin_act();
        self.set_election_timer(server, self.now);
        Ok(())
    }

    fn election_timer_runs(&self, server: ServerId) -> bool {
        self.replica(server)
            .is_some_and(|replica| replica.election_deadline().is_some())
            || (self.paxos_replica(server)).is_some_and(|it| it.election_deadline().is_some())
    }

    fn set_election_timer(&mut self, server: ServerId, rings: Time) {
        self.tell(
            None,
            WorldFact::TimerSet {
                server,
                rings_in: rings.since(self.now),
            },
        );
        let local = self.nodes[server.position()].clock.local(rings);
        self.input(server, Input::Operator(Operator::SetElectionTimer(local)));
    }

    /// Running election timers, the one that rings first in front.
    fn election_timers(&self) -> Vec<(Time, ServerId)> {
        let place = place_of(Timer::Raft(raft::Timer::Election));
        let mut timers: Vec<(Time, ServerId)> = self
            .nodes
            .iter()
            .filter(|node| node.is_up() && node.alarms[place].is_set())
            .map(|node| (node.clock.true_time(node.alarms[place].local()), node.id))
            .collect();
        timers.shared_sort_by_key(|it| *it);
        timers
    }

    /// Moves the two election timers that ring first so far apart that the vote will not be split.
    pub fn spread_timers(&mut self) -> Result<(), Impossible> {
        self.check_ability(Ability::Campaigns, ELECTION_TIMER)?;
        let timers = self.election_timers();
        let [(first, server), (second, other), ..] = timers[..] else {
            return Err(Impossible::TooFewTimers);
        };
        self.begin_act();
        if second.since(first) >= APART {
            self.set_election_timer(server, first);
        } else if first.since(self.now) >= APART {
            self.set_election_timer(server, first - APART);
        } else {
            self.set_election_timer(other, second + APART);
        }
        Ok(())
    }

    /// Lets the two election timers that ring first ring together: the vote will be split.
    pub fn align_timers(&mut self) -> Result<(), Impossible> {
        self.check_ability(Ability::Campaigns, ELECTION_TIMER)?;
        let timers = self.election_timers();
        let [(first, _), (_, other), ..] = timers[..] else {
            return Err(Impossible::TooFewTimers);
        };
        self.begin_act();
        self.set_election_timer(other, first);
        Ok(())
    }

    /// A crashed server's disk is emptied: it comes back as if new.
    pub fn wipe(&mut self, server: ServerId) -> Result<(), Impossible> {
        self.check_server(server)?;
        if self.nodes[server.position()].is_up() {
            return Err(Impossible::WipeWhileUp(server));
        }
        self.begin_act();
        let blank = self.replacement_disk(server);
        self.nodes[server.position()].disk.wipe(blank);
        self.roster.wiped.insert(server);
        self.roster.forced.remove(&server);
        self.forget_lost_foremost();
        self.touch(server);
        self.tell(None, WorldFact::Wiped { server });
        Ok(())
    }

    /// From now on, a write to the server's disk takes this long; none for the cluster's setting.
    /// When a slow disk is repaired, the writes that wait get the new speed, too.
    pub fn set_disk_latency(
        &mut self,
        server: ServerId,
        latency: Option<Duration>,
    ) -> Result<(), Impossible> {
        self.check_server(server)?;
        self.begin_act();
        let latency = latency.unwrap_or(self.settings.storage);
        let disk = &mut self.nodes[server.position()].disk;
        let is_repair = disk.latency() > latency.max(self.settings.storage);
        disk.set_latency(latency);
        if is_repair {
            for due in disk.hurry(self.now) {
                self.queue.push(due, super::queue::Due::Stored(server));
            }
        }
        self.tell(None, WorldFact::DiskLatency { server, latency });
        Ok(())
    }

    /// Whether the server's disk writes at another speed than the cluster's setting says.
    pub fn is_disk_bounded(&self, server: ServerId) -> bool {
        let usual = self.settings.disk_bandwidth;
        self.node(server)
            .is_some_and(|node| node.disk.bandwidth() != usual)
    }

    /// From now on, the server's disk writes so many bytes in a second; none for the cluster's setting.
    pub fn set_disk_bandwidth(
        &mut self,
        server: ServerId,
        bandwidth: Option<Bandwidth>,
    ) -> Result<(), Impossible> {
        self.check_server(server)?;
        self.begin_act();
        let bandwidth = bandwidth.unwrap_or(self.settings.disk_bandwidth);
        let disk = &mut self.nodes[server.position()].disk;
        for due in disk.set_bandwidth(self.now, bandwidth) {
            self.queue.push(due, super::queue::Due::Stored(server));
        }
        self.tell(None, WorldFact::DiskBandwidth { server, bandwidth });
        Ok(())
    }

    /// The server's disk takes no more writes, or takes them again.
    pub fn set_disk_full(&mut self, server: ServerId, full: bool) -> Result<(), Impossible> {
        self.check_server(server)?;
        self.begin_act();
        let disk = &mut self.nodes[server.position()].disk;
        for due in disk.set_full(self.now, full) {
            self.queue.push(due, super::queue::Due::Stored(server));
        }
        self.tell(None, WorldFact::DiskFull { server, full });
        Ok(())
    }

    /// The server's clock jumps: from now on it is so many microseconds ahead of true time, or
    /// behind it when negative. Its timers ring when they would have.
    pub fn set_clock(&mut self, server: ServerId, ahead_us: i64) -> Result<(), Impossible> {
        self.check_server(server)?;
        self.begin_act();
        let clock = &mut self.nodes[server.position()].clock;
        clock.jump(ahead_us - clock.offset_us(self.now));
        self.tell(None, WorldFact::ClockSet { server, ahead_us });
        Ok(())
    }

    /// The server's clock runs fast, or slow.
    pub fn set_drift(&mut self, server: ServerId, ppm: i32) -> Result<(), Impossible> {
        self.check_server(server)?;
        self.begin_act();
        self.nodes[server.position()].clock.set_drift(self.now, ppm);
        self.plan_timers_anew(server);
        self.tell(None, WorldFact::ClockDrifts { server, ppm });
        Ok(())
    }

    /// Cuts a link one way or both.
    pub fn cut(&mut self, from: Endpoint, to: Endpoint, both: bool) -> Result<(), Impossible> {
        self.check_link(from, to)?;
        let backward_is_cut = !both || self.network.is_cut(to, from);
        if self.network.is_cut(from, to) && backward_is_cut {
            return Err(Impossible::AlreadyCut(from, to));
        }
        self.begin_act();
        self.cut_quietly(from, to, both);
        self.tell(None, WorldFact::Cut { from, to, both });
        Ok(())
    }

    fn cut_quietly(&mut self, from: Endpoint, to: Endpoint, both: bool) {
        self.network.cut(self.now, from, to, &mut self.queue);
        if both {
            self.network.cut(self.now, to, from, &mut self.queue);
        }
    }

    /// Opens a link one way or both.
    pub fn heal(&mut self, from: Endpoint, to: Endpoint, both: bool) -> Result<(), Impossible> {
        self.check_link(from, to)?;
        let is_cut = self.network.is_cut(from, to) || both && self.network.is_cut(to, from);
        if !is_cut {
            return Err(Impossible::NotCut(from, to));
        }
        self.begin_act();
        self.heal_quietly(from, to);
        if both {
            self.heal_quietly(to, from);
        }
        self.tell(None, WorldFact::Healed { from, to, both });
        Ok(())
    }

    fn heal_quietly(&mut self, from: Endpoint, to: Endpoint) {
        if self.network.heal(from, to, &mut self.queue) {
            self.resume_packets(from, to);
        }
    }

    /// Opens every link, or every link of one end.
    pub fn heal_all(&mut self, of: Option<Endpoint>) -> Result<(), Impossible> {
        let concerned =
            |(from, to): &(Endpoint, Endpoint)| of.is_none_or(|end| *from == end || *to == end);
        let cuts: Vec<_> = self.network.cuts().filter(concerned).collect();
        if cuts.is_empty() {
            return Err(Impossible::NothingCut);
        }
        self.begin_act();
        for (from, to) in &cuts {
            self.heal_quietly(*from, *to);
        }
        match of {
            None => self.tell(None, WorldFact::HealedAll),
            Some(end) => self.tell(None, WorldFact::Rejoined { end }),
        }
        Ok(())
    }

    /// Cuts every link of one end.
    pub fn isolate(&mut self, end: Endpoint) -> Result<(), Impossible> {
        let others: Vec<Endpoint> = match end {
            Endpoint::Server(server) => {
                self.check_server(server)?;
                let clients = self.clients.keys().copied();
                self.server_ends()
                    .filter(|other| *other != end)
                    .chain(clients.map(Endpoint::Client))
                    .collect()
            }
            Endpoint::Client(_) => self.server_ends().collect(),
        };
        self.begin_act();
        for other in others {
            self.cut_quietly(end, other, true);
        }
        self.tell(None, WorldFact::Isolated { end });
        Ok(())
    }

    fn server_ends(&self) -> impl Iterator<Item = Endpoint> + use<> {
        (1..=self.servers()).map(|number| Endpoint::Server(ServerId::new(number)))
    }

    /// Cuts every link between two groups; within a group, and for ends in no group, nothing
    /// changes.
    pub fn partition(&mut self, groups: &[Vec<Endpoint>]) -> Result<(), Impossible> {
        let mut listed = std::collections::BTreeSet::new();
        for end in groups.iter().flatten() {
            if let Endpoint::Server(server) = end {
                self.check_server(*server)?;
            }
            if !listed.insert(*end) {
                return Err(Impossible::InTwoGroups(*end));
            }
        }
        self.begin_act();
        for (position, group) in groups.iter().enumerate() {
            for (one, other) in group.iter().flat_map(|one| {
                groups[position + 1..]
                    .iter()
                    .flatten()
                    .map(move |o| (one, o))
            }) {
                let both_clients =
                    matches!((one, other), (Endpoint::Client(_), Endpoint::Client(_)));
                if !both_clients {
                    self.cut_quietly(*one, *other, true);
                }
            }
        }
        self.tell(
            None,
            WorldFact::Partitioned {
                groups: groups.to_vec(),
            },
        );
        Ok(())
    }

    /// Changes one direction of a link between two servers, or all of them.
    pub fn change_links(
        &mut self,
        link: Option<(ServerId, ServerId)>,
        change: impl Fn(&mut super::LinkSettings),
    ) -> Result<(), Impossible> {
        if let Some((from, to)) = link {
            self.check_link(from.into(), to.into())?;
        }
        self.begin_act();
        let servers = self.nodes.len();
        for from in 0..servers {
            for to in 0..servers {
                if link.is_none_or(|(a, b)| (a.position(), b.position()) == (from, to)) {
                    let settings = self.network.link_mut(from, to);
                    let before = *settings;
                    change(settings);
                    let is_limited = !settings.bandwidth.is_unlimited();
                    self.network.has_bandwidth |= is_limited;
                    let [from, to] = [from, to].map(|index| self.nodes[index].id().into());
                    self.apply_repair((from, to), &before);
                }
            }
        }
        self.tell(None, WorldFact::LinkChanged { link });
        Ok(())
    }
}
