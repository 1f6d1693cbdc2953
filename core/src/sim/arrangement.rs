//! How the script or the reader has set up the world.
//!
//! Unlike a [`WorldFact`](super::WorldFact), an arrangement is no fault: diagrams do not mark it, and it interrupts no row
//! of the story.

use std::sync::Arc;

use super::network::steering::Filter;
use super::{Fact, Lie, World};
use crate::explain::{Explain, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::{ClientId, ServerId};
use crate::sentence::{listed, verb};
use crate::time::Duration;

/// A change to the set-up of a run.
#[derive(Clone, PartialEq, Eq, Debug)]
#[expect(missing_docs, reason = "the sentence of each variant says what it is")]
pub enum Arrangement {
    Given {
        servers: usize,
    },
    TermRaised {
        servers: Vec<ServerId>,
        term: u16,
        of_entries: u16,
    },
    Lie {
        server: ServerId,
        lie: Lie,
    },
    ZnodeCopied {
        server: ServerId,
        path: Arc<str>,
    },
    NothingDropped(Filter),
    DropEvery(Filter),
    DropNone,
    Load {
        rate: u32,
    },
    ClientLatency {
        client: ClientId,
        least: Duration,
        most: Duration,
    },
    SessionExpired {
        client: ClientId,
        leader: ServerId,
    },
    LoseReply {
        client: ClientId,
        verb: Option<&'static str>,
    },
}

impl Arrangement {
    /// The sentence. If it tells an act, `actor` is its subject.
    pub(crate) fn told_of(&self, actor: &str) -> String {
        match self {
            Self::Given { servers: 1 } => "one server starts from the given state".into(),
            Self::Given { servers } => format!("{servers} servers start from the given state"),
            Self::TermRaised { servers, term, .. } => {
                let start = verb(servers.len(), "starts", "start");
                format!("{} {start} in term {term}", listed(servers))
            }
            Self::Lie { server, lie } => format!("from now on, {server} {}", lie.deed()),
            Self::ZnodeCopied { server, path } => {
                format!("{server} copies {} into its snapshot", path.escape_debug())
            }
            Self::NothingDropped(filter) => {
                format!("no {filter} is on its way, so nothing is dropped")
            }
            Self::DropEvery(filter) => format!("{actor} made the network lose every {filter}"),
            Self::DropNone => format!("{actor} let the network carry every kind of message again"),
            Self::Load { rate: 0 } => format!("{actor} stopped the load and its retries"),
            Self::Load { rate: 1 } => format!("{actor} set the load to 1 request a second"),
            Self::Load { rate } => format!("{actor} set the load to {rate} requests a second"),
            Self::ClientLatency {
                client,
                least,
                most,
            } if least == most => {
                format!("{actor} set the latency of client {client} to {least}")
            }
            Self::ClientLatency {
                client,
                least,
                most,
            } => {
                format!("{actor} set the latency of client {client} to {least} to {most}")
            }
            Self::SessionExpired { client, leader } => {
                format!("{actor} made {leader} expire the session of {client}")
            }
            Self::LoseReply { client, verb } => {
                let verb = verb.unwrap_or("write");
                format!("{actor} made the network lose the reply to the next {verb} of {client}")
            }
        }
    }

    /// Whether its sentence has an actor.
    pub(crate) const fn is_act(&self) -> bool {
        !matches!(
            self,
            Self::Given { .. }
                | Self::TermRaised { .. }
                | Self::Lie { .. }
                | Self::ZnodeCopied { .. }
                | Self::NothingDropped(_)
        )
    }
}

impl Explain for Arrangement {
    fn what(&self) -> String {
        self.told_of("you")
    }

    fn why(&self) -> Option<String> {
        let Self::TermRaised {
            servers,
            of_entries,
            ..
        } = self
        else {
            return None;
        };
        let they_are = verb(servers.len(), "it is", "they are");
        Some(format!(
            "the given state cannot arise if {they_are} still in term {of_entries}, the highest term of any entry"
        ))
    }

    fn weight(&self) -> Weight {
        Weight::Turn
    }

    fn gist(&self) -> Gist {
        FactKind::Other.gist()
    }
}

impl World {
    pub(super) fn tell_arranged(&mut self, arrangement: Arrangement) {
        self.record(None, Fact::Arranged(arrangement));
    }
}
