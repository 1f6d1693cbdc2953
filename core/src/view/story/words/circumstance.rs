//! What a fact's sentence needs from the time of its event, although the fact does not hold it.

use std::fmt;

use crate::client::ClientFact;
use crate::explain::Explain;
use crate::ids::{ClientId, Endpoint, ServerId, SessionId, Zxid};
use crate::raft::{CampaignFact, ElectionReason, RaftFact};
use crate::server::ServerFact;
use crate::sim::{Abandonment, Fact, LinkSettings, Record, World, WorldFact};
use crate::time::Time;
use crate::view::List;
use crate::view::coordination::knowledge::conflict;
use crate::view::story::Span;
use crate::zab::{SyncPlan, ZabFact};
use crate::zookeeper::{ErrorCode, Version};

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Circumstance {
    /// The session that a server finds silent, or ends.
    Session(Session),
    /// A command has made the election timer run out, so no leader is silent.
    ForcedTimeout,
    /// The version that a write has asked for, and the version that it has found.
    Conflict(Version, Version),
    /// The settings of a link after a change, and the run's usual settings.
    Link(LinkSettings, LinkSettings),
    /// The library reports CONNECTIONLOSS in each of the next four cases. Here the request may have been sent.
    ConnectionBroke,
    NeverConnected,
    ClosedUnconnected,
    Moved(ServerId, ServerId),
    /// A server also answers "expired" to a wrong password, and for a session that another client has closed.
    EndedByLeader,
    /// The server of a stale read, and the client and the label of the request whose answer was newer.
    Stale(ServerId, ClientId, String),
    /// The server of a connection, and the fact that has closed the connection.
    Closed(ServerId, Fact),
    /// After a watch event, another watch may still tell the client of the next change.
    StillWatching,
    /// A packet between servers has waited for its link in vain.
    Abandoned(Abandonment),
    /// A SNAP or TRUNC costs this learner its transactions from the first zxid to the second.
    Loses(ServerId, Zxid, Zxid),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Session {
    pub(crate) id: SessionId,
    /// A client that gave up while it connected has never learnt of its session.
    pub(crate) owner: Option<ClientId>,
    /// Whether the owner has been started again without this session.
    pub(crate) is_former: bool,
    pub(crate) has_ephemerals: bool,
}

impl fmt::Display for Session {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.owner {
            Some(owner) if self.is_former => write!(f, "{owner}'s old session"),
            Some(owner) => write!(f, "{owner}'s session"),
            None => write!(f, "session {}", self.id),
        }
    }
}

/// Whether a candidate gives a silent leader as its reason.
pub(crate) const fn blames_leader(fact: &Fact) -> bool {
    matches!(
        fact,
        Fact::Raft(
            RaftFact::StoodForElection {
                reason: ElectionReason::SilentLeader { .. },
                ..
            } | RaftFact::Campaign(CampaignFact::AsksForPreVotes {
                reason: ElectionReason::SilentLeader { .. },
                ..
            })
        )
    )
}

impl Circumstance {
    /// The circumstances that a world still shows shortly after a record.
    pub(crate) fn in_world(world: &World, record: &Record) -> Option<Self> {
        if let Fact::World(WorldFact::MessageDied { message, .. }) = record.fact {
            let (abandoned, cause) = world.past.abandoned.filter(|_| cfg!(feature = "zab"))?;
            return (abandoned == message).then_some(Self::Abandoned(cause));
        }
        match (&record.fact, record.who?) {
            (
                Fact::Zab(ZabFact::SyncChosen {
                    learner,
                    plan: SyncPlan::Snap { .. } | SyncPlan::Trunc { .. },
                    ..
                }),
                Endpoint::Server(leader),
            ) if cfg!(feature = "zab") => Self::of_sync(world, leader, *learner),
            (
                Fact::Server(
                    ServerFact::SessionSilent { session } | ServerFact::SessionExpired { session },
                ),
                _,
            ) => Some(Self::Session(Session {
                id: *session,
                owner: world.clients_by_session().get(session).copied(),
                is_former: false,
                has_ephemerals: world.past.silent_owners.contains(session),
            })),
            (
                Fact::Client(ClientFact::Answered { number, reply, .. }),
                Endpoint::Client(client),
            ) if ErrorCode::reported(reply) == Some(ErrorCode::BadVersion) => {
                let (asked, found) = world.conflict(client, *number, Time::ZERO..=record.time)?;
                Some(Self::Conflict(asked, found))
            }
            (fact, _) if blames_leader(fact) => {
                let command = world.forced_timeout?;
                (command == record.event || Some(command) == record.cause)
                    .then_some(Self::ForcedTimeout)
            }
            _ => None,
        }
    }

    /// The end of a learner's log that its leader's history lacks. That end lies within one epoch, because an epoch has
    /// transactions only once all earlier ones in the log are committed (Zab §4, Phase 2).
    fn of_sync(world: &World, leader: ServerId, learner: ServerId) -> Option<Self> {
        let last = world.zab_log(learner)?.last();
        let kept = world.zab_log(leader)?.last_where(|zxid| zxid <= last);
        let first = Zxid::of_number(kept.max(Zxid::new(last.epoch(), 0)).number() + 1);
        // A leader sends its own proposals again, even those that its log does not have yet.
        let is_earlier = u64::from(last.epoch()) < world.outline(leader)?.accepted;
        (is_earlier && first <= last).then_some(Self::Loses(learner, first, last))
    }

    /// The reason that it gives for a record.
    pub(crate) fn why(&self, record: &Record) -> Option<String> {
        let who = List(record.who.as_slice());
        Some(match self {
            Self::Abandoned(Abandonment::Crashed(server)) => {
                format!("{server} crashed before the link recovered")
            }
            Self::Abandoned(Abandonment::GaveUp(server)) => {
                format!("{server} gave up on the connection before the link recovered")
            }
            Self::Loses(learner, first, last) => {
                let lost = Span::Transactions(*first, *last);
                format!("{}. So {learner} loses {lost}", record.fact.why()?)
            }
            Self::Session(_) | Self::Link(..) | Self::StillWatching => return None,
            Self::ForcedTimeout => "its election timer was made to run out".into(),
            Self::Conflict(asked, found) => {
                format!("it {}", conflict((*asked).into(), (*found).into()))
            }
            Self::ConnectionBroke => {
                "the connection broke before the answer came, so the client cannot know whether \
                 the operation has happened"
                    .into()
            }
            Self::NeverConnected => {
                format!("{who} could not connect, so the request was never sent")
            }
            Self::ClosedUnconnected => {
                format!("{who} was closed without a connection, so the request was never sent")
            }
            Self::Moved(from, to) => {
                format!("{who} left {from} for {to}, and gave up the requests that had no answer")
            }
            Self::EndedByLeader => "the leader has ended it".into(),
            Self::Stale(server, other, newer) => format!(
                "{server} answered from its own copy, as ZooKeeper allows, and that copy was older than the answer to {other}'s {newer}"
            ),
            Self::Closed(server, Fact::World(WorldFact::Crashed { .. })) => {
                format!("{server} has crashed")
            }
            Self::Closed(server, Fact::Server(fact)) => {
                format!("{server} closed the connection: {}", fact.why()?)
            }
            Self::Closed(_, fact) => fact.why()?,
        })
    }
}

/// How a link differs from the usual ones: `it is now slow: a message takes 200 ms`.
pub(crate) fn link_words(link: &LinkSettings, usual: &LinkSettings) -> String {
    let mut clauses = Vec::new();
    if link.latency != usual.latency {
        let (least, most) = link.latency;
        let [from, to] = [least, most].map(|span| decimal(span.as_micros(), 3));
        let span = if least == most {
            to
        } else {
            format!("{from} to {to}")
        };
        let slow = if least > usual.latency.1 {
            "it is now slow: "
        } else {
            ""
        };
        clauses.push(format!("{slow}a message takes {span} ms"));
    }
    if !link.bandwidth.is_unlimited() {
        clauses.push(format!("its bandwidth is {}", link.bandwidth));
    }
    for (verb, ppm) in [
        ("lose", link.loss_ppm),
        ("duplicate", link.duplicate_ppm),
        ("reorder", link.reorder_ppm),
    ] {
        if ppm > 0 {
            clauses.push(format!(
                "it is set to {verb} {}% of the messages",
                decimal(ppm.into(), 4)
            ));
        }
    }
    if clauses.is_empty() {
        return "it now has its usual speed".into();
    }
    clauses.join(", and ")
}

/// A number whose last `places` digits follow the point, without trailing zeros.
fn decimal(number: u64, places: u32) -> String {
    let (unit, width) = (10_u64.pow(places), places as usize);
    let text = format!("{}.{:0width$}", number / unit, number % unit);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}
