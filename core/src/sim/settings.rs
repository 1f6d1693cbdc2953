//! What a cluster is made of, and its defaults: one place for each.

use std::ops::RangeInclusive;

use thiserror::Error;

use super::GivenState;
use crate::bandwidth::Bandwidth;
use crate::contract::{Log, Manual, System, Timeouts};
use crate::defaults::defaults;
use crate::ids::ServerId;
use crate::machine::{Durable, Protocol};
use crate::server::{self, ByProtocol};
use crate::spec::{Ability, Replication, ServiceSettings};
use crate::time::{Duration, Time};
use crate::zookeeper::{self, Ensemble, LEAST_TICKS, MOST_TICKS, Members, Service};
use crate::{raft, zab};

/// The most servers an ensemble may have.
pub const MAX_SERVERS: u16 = 99;

defaults! {
    /// Everything that a run depends on besides its commands.
    /// The defaults are for teaching: at a hundredth of real time, a message flies for a second.
    #[derive(Clone, PartialEq, Eq, Hash, Debug)]
    pub struct Settings {
        /// How many servers the run begins with, from 1 to [`MAX_SERVERS`]: the first configuration.
        pub servers: u16 = 5,
        /// The seed of all randomness.
        pub seed: u64 = 1,
        /// The links between servers.
        pub link: LinkSettings = LinkSettings::default(),
        /// The shortest and the longest time that a frame takes between client and server.
        pub client_latency: (Duration, Duration) = (Duration::from_millis(4), Duration::from_millis(6)),
        /// How long a write takes to become durable.
        pub storage: Duration = Duration::from_millis(1),
        /// How many bytes a disk writes in a second, besides that.
        pub disk_bandwidth: Bandwidth = Bandwidth::UNLIMITED,
        /// Bytes of a snapshot in one message, and in one write to a disk.
        pub snapshot_chunk: u64 = raft::Settings::default().snapshot_chunk,
        /// The unit of session timeouts.
        pub tick: Duration = Duration::from_millis(100),
        /// The shortest session timeout that servers grant. Zero stands for 2 ticks.
        pub min_session_timeout: Duration = Duration::ZERO,
        /// The longest session timeout that servers grant. Zero stands for 20 ticks.
        pub max_session_timeout: Duration = Duration::ZERO,
        /// How often the leader looks for containers and znodes that nothing keeps any more.
        pub sweep: Duration = Duration::from_secs(3),
        /// The credential of the one who is above all access control lists.
        pub superuser: Option<&'static str> = None,
        /// The session timeout that clients ask for.
        pub session_timeout: Duration = Duration::from_millis(600),
        /// Whether a client that has lost its server gives each other server only its share of the session timeout.
        pub quick_reconnect: bool = true,
        /// Whether each client tries the servers in a random order of its own, instead of the order of their numbers.
        pub shuffle_servers: bool = true,
        /// How much of the servers' first election timers has already run down when the run begins, in
        /// parts per million, so that something happens soon.
        pub first_timers_ppm: u32 = 750_000,
        /// The replicas' settings under Raft; the chunks of their snapshots are those of the disks.
        pub raft: raft::Settings = raft::Settings::default(),
        /// The rules of Raft that are in force.
        pub rules: raft::Rules = raft::Rules::default(),
        /// The rules of the service that are in force.
        pub service_rules: zookeeper::Rules = zookeeper::Rules::default(),
        /// Whether clients may ask for another ensemble.
        pub reconfig: bool = false,
        /// How the servers agree.
        pub protocol: Protocol = Protocol::default(),
        /// How many of the servers that a run under Zab begins with only observe: the last ones.
        pub observers: u16 = 0,
        /// The replicas' settings under Zab; their tick is the service's.
        pub zab: zab::Settings = zab::Settings::default(),
        /// The rules of Zab that are in force.
        pub zab_rules: zab::Rules = zab::Rules::default(),
        /// The rules of a small system that are switched off.
        pub system_rules_off: Vec<&'static str> = Vec::new(),
        /// The timeouts of small systems.
        pub timeouts: Timeouts = Timeouts::default(),
        /// The state that the servers start from.
        pub given: GivenState = GivenState::default(),
        /// The settings that only one service has.
        pub service: ServiceSettings = ServiceSettings::default(),
        /// The file server that locks protect.
        pub file_server: crate::file_server::Settings = crate::file_server::Settings::default(),
        /// Whether the run leaves out the corrections of behaviour 15, as older recordings need. A cut then breaks Zab's
        /// connections at once, a handshake may take two thirds of the session timeout, and no snapshot is skipped.
        pub behaviour_14: bool = false,
        /// Whether a cut loses the frames of a client's connection, as older recordings need. [`Self::behaviour_14`]
        /// includes this.
        pub behaviour_16: bool = false,
        /// How many election timeouts the lease of a lock of etcd lasts by default. A holder gives its lock up if no leader
        /// confirms a renewal in time, so the lease must outlast several split votes. `etcdctl lock` takes 10, and etcd's
        /// client library 60 (`concurrency.defaultSessionTTL`).
        pub lock_timeouts: u32 = 20,
    }
}

/// Settings under which no cluster can run.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
pub enum SettingsError {
    /// Not under Raft.
    #[error(transparent)]
    Raft(#[from] raft::SettingsError),
    /// Not under Zab.
    #[error(transparent)]
    Zab(#[from] zab::SettingsError),
    /// Under Zab: a leader would give up before anybody could answer it.
    #[error(
        "an answer between servers takes {answer} or more, and init-limit gives a new leader {limit} to be \
         answered: none could be established"
    )]
    AnswersTooLate {
        /// There and back.
        answer: Duration,
        /// `initLimit` ticks.
        limit: Duration,
    },
    /// Under Raft: every election would be over before it is decided.
    #[error(
        "a vote takes {answer} or more to come back, and the longest election timeout is {limit}: \
         an election succeeds only by luck, if at all. Use a longer `election-timeout`"
    )]
    VotesTooLate {
        /// Written down by the candidate, sent, written down by the voter, and sent back.
        answer: Duration,
        /// The longest election timeout.
        limit: Duration,
    },
    /// Under Raft: no randomness breaks a tie between candidates (Raft §5.2).
    #[error(
        "all servers have the same election timeout, {0}, so candidates that stand together keep splitting the \
         votes. Use a range, such as `election-timeout {0}..{twice}`",
        twice = *.0 * 2
    )]
    SameTimeout(Duration),
    /// Under Multi-Paxos: a master's lease would end before it is granted.
    #[error(
        "a round trip takes {round_trip} or more, and the master lease is {lease}, of which a master counts on \
         {}ms: no master could answer. Use a longer `master-lease`",
        .limit.as_millis()
    )]
    MasterLeaseTooShort {
        /// The shortest time there and back.
        round_trip: Duration,
        /// The setting `master-lease`.
        lease: Duration,
        /// The part of the lease that a master counts on.
        limit: Duration,
    },
    /// No session timeout lies between the two bounds (`QuorumPeerConfig.parseProperties`).
    #[error(
        "the shortest session timeout, {0}, is above the longest, {1}. Change `min-session-timeout` or \
         `max-session-timeout`"
    )]
    SessionTimeouts(Duration, Duration),
    /// Not with these members.
    #[error(transparent)]
    Members(#[from] zab::ConfigurationError),
    /// A small system has another number of servers.
    #[error("{system} has {}", numbers(.system.manual()))]
    Servers {
        /// The system.
        system: System,
    },
}

defaults! {
    /// One direction of a link between servers.
    #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
    pub struct LinkSettings {
        /// The shortest and the longest time that a message takes.
        pub latency: (Duration, Duration) = (Duration::from_millis(10), Duration::from_millis(15)),
        /// How many messages of a million are lost.
        pub loss_ppm: u32 = 0,
        /// How many of a million arrive twice.
        pub duplicate_ppm: u32 = 0,
        /// How many of a million are held up long enough to be overtaken.
        pub reorder_ppm: u32 = 0,
        /// How many bytes it carries in a second: a message waits until those before it are on their way.
        pub bandwidth: Bandwidth = Bandwidth::UNLIMITED,
    }
}

/// `3 servers`, `2 or more servers`.
fn numbers(manual: &Manual) -> String {
    let (fewest, most) = manual.servers.clone().into_inner();
    if fewest == most {
        format!("{fewest} servers")
    } else if most < MAX_SERVERS {
        format!("{fewest} to {most} servers")
    } else {
        format!("{fewest} or more servers")
    }
}

impl Settings {
    /// Whether servers can run with these settings at all.
    pub fn validate(&self) -> Result<(), SettingsError> {
        if let Protocol::Of(system) = self.protocol
            && !system.manual().servers.contains(&self.servers)
        {
            return Err(SettingsError::Servers { system });
        }
        let (least, most) = self.session_timeouts();
        if least > most {
            return Err(SettingsError::SessionTimeouts(least, most));
        }
        match self.protocol.spec().replication {
            // Multi-Paxos shares Raft's timers.
            _ if self.protocol.has(Ability::Campaigns) => {
                let replica = self.raft_settings();
                replica.validate()?;
                let answer = (self.link.latency.0 + self.storage) * 2;
                let limit = replica.election_timeout.1;
                if self.servers > 1 && answer >= limit {
                    return Err(SettingsError::VotesTooLate { answer, limit });
                }
            }
            Replication::Zab => {
                let replica = self.zab_settings();
                replica.validate()?;
                let voters = self.founders()?.voters().count();
                let answer = self.link.latency.0 * 2 + self.storage;
                let limit = replica.init_time();
                if voters > 1 && answer >= limit {
                    return Err(SettingsError::AnswersTooLate { answer, limit });
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// The session timeout that servers grant to a client that asks for `timeout`.
    pub(crate) fn granted_timeout(&self, timeout: Duration) -> Duration {
        let (shortest, longest) = self.session_timeouts();
        timeout.max(shortest).min(longest)
    }

    /// The shortest and the longest session timeout that servers grant.
    pub fn session_timeouts(&self) -> (Duration, Duration) {
        let bound = |set: Duration, ticks| {
            if set == Duration::ZERO {
                self.tick * ticks
            } else {
                set
            }
        };
        (
            bound(self.min_session_timeout, LEAST_TICKS),
            bound(self.max_session_timeout, MOST_TICKS),
        )
    }

    /// Under Raft: the election timeout, if several servers share it without a range to draw from.
    pub(crate) fn fixed_election_timeout(&self) -> Option<Duration> {
        let (least, most) = self.raft.election_timeout;
        (self.protocol.runs_raft() && self.servers > 1 && least == most).then_some(least)
    }

    /// Under Zab: the ensemble that the run begins with.
    pub(super) fn founders(&self) -> Result<zab::Configuration, zab::ConfigurationError> {
        let voters = self.servers.saturating_sub(self.observers);
        let ids = |numbers: RangeInclusive<u16>| numbers.map(ServerId::new);
        zab::Configuration::new(ids(1..=voters), ids(voters + 1..=self.servers))
    }

    /// What the service begins with that every server knows of the ensemble.
    pub(super) fn ensemble(&self) -> Ensemble {
        let observers = if self.protocol.has(Ability::Observers) {
            self.observers.min(self.servers)
        } else {
            0
        };
        let voters = self.servers - observers;
        let ids = |numbers: RangeInclusive<u16>| numbers.map(ServerId::new);
        let members = Members::new(ids(1..=voters), ids(voters + 1..=self.servers));
        Ensemble::founded(members, self.reconfig)
    }

    /// The disk of a new machine. Under Zab it knows the ensemble, which its server either belongs to
    /// or watches until it does, and the state that the service begins with.
    pub(super) fn blank_disk(&self, id: ServerId) -> Durable {
        match self.protocol {
            Protocol::Raft => Durable::Raft(raft::Durable::default()),
            Protocol::Zab => {
                let founders = self.founders().expect("settings were checked before a run");
                let configuration = if id.number() <= self.servers {
                    founders
                } else {
                    founders.watched_by(id)
                };
                let state = Service::of(self.ensemble(), self.service_rules);
                Durable::Zab(zab::Durable::with_state(configuration, state))
            }
            Protocol::Of(system) => Durable::System(match self.protocol.service() {
                Some(service) => (service.blank_disk)(),
                None => Log::new(system),
            }),
        }
    }

    /// What each server is told.
    pub(super) fn server(&self, start: &server::Start) -> server::Settings {
        server::Settings {
            replica: match start {
                server::Start::Raft(_) => ByProtocol::Raft(self.raft_settings()),
                server::Start::Zab(_) => ByProtocol::Zab(self.zab_settings()),
            },
            tick: self.tick,
            session_timeouts: self.session_timeouts(),
            sweep: self.sweep,
            superuser: self.superuser,
            service_rules: self.service_rules,
        }
    }

    pub(crate) fn raft_settings(&self) -> raft::Settings {
        raft::Settings {
            snapshot_chunk: self.snapshot_chunk,
            ..self.raft
        }
    }

    pub(super) fn zab_settings(&self) -> zab::Settings {
        zab::Settings {
            tick: self.tick,
            ..self.zab
        }
    }

    /// When an election timer that was set to `deadline` at the beginning of the run rings.
    pub(super) fn hastened(&self, deadline: Time) -> Time {
        let left = 1_000_000 - u64::from(self.first_timers_ppm.min(1_000_000));
        Time::ZERO + deadline.since(Time::ZERO).fraction(left, 1_000_000)
    }
}
