//! Causes and consequences that no server or client reports itself.
//!
//! A diagnosis is an extra record in the event of the fact that it explains. It changes nothing in the run.

use std::sync::Arc;

use super::fact::{Fact, Record, WorldFact, laden};
use super::followed::Delivery;
use super::network::in_flight::{Death, Tag};
use super::world::World;
use crate::bandwidth::Bandwidth;
use crate::base::direct::Assignment;
use crate::explain::{Explain, Rule, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::raft::Index;
use crate::sentence::entries;
use crate::time::Duration;

/// A cause or consequence of the fact that is recorded just before it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Diagnosis(Arc<Finding>);

#[derive(PartialEq, Eq, Debug)]
pub(super) enum Finding {
    Watches {
        change: WatchChange,
        /// The first of the watched paths.
        path: Arc<str>,
        count: usize,
    },
    SlowLink {
        peer: ServerId,
        delay: Duration,
        is_round_trip: bool,
        /// Set if the bandwidth costs more time than the latency.
        bandwidth: Option<Bandwidth>,
    },
    /// The act that has made a direct write.
    Requested {
        server: ServerId,
        number: u32,
        assignment: Assignment,
    },
    /// A follower has the entries that it missed while it was away, or that it lacked when its leader was elected.
    CaughtUp {
        leader: ServerId,
        first: Index,
        through: Index,
    },
    /// A snapshot has replaced a log that held so many direct writes which a later leader has overruled.
    Discarded(usize),
    /// A packet cannot cross its link, and its sender repeats it.
    Stalled {
        message: Tag,
        cargo: Option<String>,
        why: Death,
        /// Whether it would open a connection, and only the opposite direction of its link is cut.
        is_way_back: bool,
        is_news: bool,
    },
    /// The outcome of a message that the reader has released, delayed or duplicated.
    Delivery(Delivery),
    /// A Raft server no longer counts for check-quorum, because a write has waited so long for its full disk.
    Withdrawn(Duration),
    /// A client's handshake has met a cut link while the timeout of its session runs.
    Unreachable(ServerId),
    /// A new session has another timeout than its client has asked for, because of a limit. A default limit has so many ticks.
    OtherTimeout {
        asked: Duration,
        granted: Duration,
        ticks: Option<u64>,
    },
    /// A client cannot open a connection, because the link from the server to the client is cut.
    OneWay { client: ClientId, server: ServerId },
}

impl From<Finding> for Fact {
    fn from(finding: Finding) -> Self {
        Self::Diagnosis(Diagnosis(Arc::new(finding)))
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum WatchChange {
    Lost(ServerId),
    Restored(ServerId),
    Expired,
}

impl Diagnosis {
    /// Whether it tells of watches that are lost with a connection (`true`), or are set again on the next one (`false`).
    pub(crate) fn moves_watches(&self) -> Option<bool> {
        match *self.0 {
            Finding::Watches {
                change: WatchChange::Lost(_),
                ..
            } => Some(true),
            Finding::Watches {
                change: WatchChange::Restored(_),
                ..
            } => Some(false),
            _ => None,
        }
    }

    /// The server at the other end, if this is about a slow link.
    pub(crate) fn slow_peer(&self) -> Option<ServerId> {
        match *self.0 {
            Finding::SlowLink { peer, .. } => Some(peer),
            _ => None,
        }
    }

    /// The server and the number of the direct write that this act has made.
    pub(crate) fn direct_write(&self) -> Option<(ServerId, u32)> {
        match *self.0 {
            Finding::Requested { server, number, .. } => Some((server, number)),
            _ => None,
        }
    }

    /// Whether a follower has got the entries that it lacked.
    pub(crate) fn is_catch_up(&self) -> bool {
        matches!(*self.0, Finding::CaughtUp { .. })
    }

    /// The packet that has begun to wait for its link, with its cargo and the fault.
    pub(crate) fn stalled(&self) -> Option<(Tag, Option<&String>, Death)> {
        match &*self.0 {
            Finding::Stalled {
                message,
                cargo,
                why,
                ..
            } => Some((*message, cargo.as_ref(), *why)),
            _ => None,
        }
    }

    /// The main fact that a released, delayed or duplicated message has brought about. Its own record follows.
    pub(crate) fn effect_of_delivery(&self) -> Option<&Fact> {
        match &*self.0 {
            Finding::Delivery(delivery) => delivery.effect(),
            _ => None,
        }
    }

    /// The sentence with `actor` as its subject, if this is about an act.
    pub(crate) fn told_of(&self, actor: &str) -> Option<String> {
        match &*self.0 {
            Finding::Requested {
                server, assignment, ..
            } => Some(super::deed::Deed::writing(server, assignment).told_of(actor)),
            _ => None,
        }
    }
}

impl World {
    /// The record that explains `record`, if there is something to add.
    pub(super) fn diagnose(&mut self, record: &Record) -> Option<Record> {
        if let Fact::World(WorldFact::TimerSet { .. }) = record.fact {
            self.forced_timeout = Some(record.event);
        }
        if let Some((client, finding)) = self.diagnose_handshake(&record.fact) {
            return Some(Record {
                who: Some(client.into()),
                fact: finding.into(),
                ..*record
            });
        }
        let is_forced = (self.forced_timeout)
            .is_some_and(|event| event == record.event || Some(event) == record.cause);
        let finding = match record.who? {
            Endpoint::Client(client) => (self.diagnose_watches(client, &record.fact))
                .or_else(|| self.diagnose_session_timeout(client, &record.fact)),
            Endpoint::Server(_) if is_forced => None,
            Endpoint::Server(server) => (self.diagnose_timeout(server, &record.fact))
                .or_else(|| self.diagnose_catch_up(server, &record.fact))
                .or_else(|| self.diagnose_discarded_writes(server, &record.fact)),
        }?;
        let fact = finding.into();
        Some(Record { fact, ..*record })
    }
}

fn needs_both_directions(from: Endpoint, to: Endpoint) -> String {
    format!("the link {from} → {to} is cut, and a connection needs both directions")
}

impl Explain for Diagnosis {
    fn what(&self) -> String {
        match &*self.0 {
            Finding::Watches {
                change,
                path,
                count,
            } => {
                let watches = match count {
                    1 => format!("its watch on {}", path.escape_debug()),
                    _ => format!("its {count} watches"),
                };
                match change {
                    WatchChange::Lost(_) => format!("loses {watches} until it reconnects"),
                    WatchChange::Restored(server) => format!("sets {watches} again at {server}"),
                    WatchChange::Expired => format!("loses {watches} for good"),
                }
            }
            Finding::SlowLink { peer, .. } => format!("has timed out on a slow link to {peer}"),
            Finding::Requested { .. } => self.told_of("you").unwrap_or_default(),
            Finding::Delivery(delivery) => delivery.what(),
            Finding::CaughtUp { .. } => "has caught up".into(),
            Finding::Discarded(1) => "loses an uncommitted write".into(),
            Finding::Discarded(count) => format!("loses {count} uncommitted writes"),
            Finding::Stalled { message, cargo, .. } => {
                let Tag { kind, from, to, .. } = message;
                format!(
                    "{kind}{} from {from} to {to} has to wait",
                    laden(cargo.as_ref())
                )
            }
            Finding::Withdrawn(_) => {
                "no longer counts towards the majority that keeps a leader in office".into()
            }
            Finding::Unreachable(server) => format!("tries the unreachable server {server}"),
            Finding::OtherTimeout { asked, granted, .. } => {
                format!(
                    "gets a session timeout of {} ms instead of {} ms",
                    granted.as_millis(),
                    asked.as_millis()
                )
            }
            Finding::OneWay { server, .. } => format!("cannot open a connection to {server}"),
        }
    }

    fn why(&self) -> Option<String> {
        Some(match *self.0 {
            Finding::Requested { .. } => return None,
            Finding::Delivery(ref delivery) => return delivery.why(),
            Finding::CaughtUp { leader, first, through } => {
                format!("{leader} sent it the missing {}", entries(first.number(), through.number()))
            }
            Finding::Discarded(_) => "the snapshot replaces its log, and a later leader has committed other entries".into(),
            Finding::Stalled { message, is_way_back: true, .. } => needs_both_directions(message.to, message.from),
            Finding::Stalled { message, why, .. } => why.reason(message.from, message.to),
            Finding::OtherTimeout { asked, granted, ticks } => {
                let (limit, end) = if granted < asked { ("most", "max") } else { ("least", "min") };
                match ticks {
                    Some(ticks) => format!("a server grants at {limit} {ticks} ticks"),
                    None => format!("that is the servers' {end}-session-timeout"),
                }
            }
            Finding::OneWay { client, server } => needs_both_directions(server.into(), client.into()),
            Finding::Withdrawn(waited) => {
                format!("a write has waited {} ms for its full disk, and a real server would have exited", waited.as_millis())
            }
            Finding::Unreachable(_) => {
                "it does not know that the link is cut. The wait uses up part of its session timeout".into()
            }
            Finding::Watches { change, .. } => match change {
                WatchChange::Lost(server) => {
                    format!("{server} keeps a watch only as long as the connection lasts")
                }
                WatchChange::Restored(_) => "a new connection begins without watches".into(),
                WatchChange::Expired => "watches end with their session".into(),
            },
            Finding::SlowLink {
                delay,
                is_round_trip,
                bandwidth,
                ..
            } => {
                let cause =
                    bandwidth.map_or("the latency".into(), |it| format!("the bandwidth of {it}"));
                let way = if is_round_trip {
                    "round trip"
                } else {
                    "message"
                };
                format!("{cause} makes a {way} take {} ms", delay.as_millis())
            }
        })
    }

    fn rule(&self) -> Option<Rule> {
        matches!(*self.0, Finding::Watches { .. }).then_some(Rule {
            text: "A client receives no events while it is disconnected, and registers its watches again when it reconnects",
            source: "ZooKeeper, Programmer's Guide, Watches",
        })
    }

    fn weight(&self) -> Weight {
        match *self.0 {
            Finding::Stalled { is_news: true, .. } | Finding::OneWay { .. } => Weight::Step,
            Finding::Stalled { .. } => Weight::Quiet,
            _ => Weight::Turn,
        }
    }

    fn gist(&self) -> Gist {
        match &*self.0 {
            Finding::SlowLink { peer, .. } => FactKind::Timeout.gist().peer(*peer),
            Finding::Watches { path, .. } => FactKind::Other.gist().key(Some(path)),
            Finding::OtherTimeout { .. } | Finding::Withdrawn(_) => FactKind::Other.gist(),
            Finding::Delivery(delivery) => FactKind::Other.gist().peer(delivery.message.from),
            Finding::Discarded(_) => FactKind::Routine.gist(),
            Finding::Requested { .. } => FactKind::Act.gist(),
            Finding::Stalled { message, .. } => FactKind::Routine.gist().peer(message.to),
            Finding::CaughtUp { leader: peer, .. }
            | Finding::OneWay { server: peer, .. }
            | Finding::Unreachable(peer) => FactKind::Routine.gist().peer(*peer),
        }
    }
}
