//! What happens in a server, and how the story tells it.

use super::Reading;
use super::invariants::SAME_RESULTS;
use super::rules::{LOSER_HALTS, OUTPUT_RULE, TEST_AND_SET};
use crate::explain::{Explain, Rule, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::{ClientId, ServerId};

/// Something that happened in a server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[allow(missing_docs)] // the sentence of each variant, below, says what it is
pub enum Fact {
    Buys {
        order: u32,
    },
    TakesOrder {
        client: ClientId,
        ticket: u32,
        waits: bool,
    },
    Follows {
        inputs: usize,
    },
    GivesTicket {
        client: ClientId,
        ticket: u32,
        alone: bool,
    },
    Got {
        ticket: u32,
    },
    Misses {
        other: ServerId,
    },
    Granted {
        to: ServerId,
        view: u32,
    },
    Denied {
        to: ServerId,
        owner: ServerId,
    },
    GoesAlone {
        view: u32,
        asked: bool,
    },
    Halts {
        owner: ServerId,
    },
    GoesOnAnyway {
        owner: ServerId,
    },
    Joins {
        other: ServerId,
    },
    LostState,
    SendsState {
        to: ServerId,
        inputs: usize,
    },
    HasState {
        inputs: usize,
    },
    GivesTicketEarly {
        client: ClientId,
        ticket: u32,
    },
    Computes {
        ticket: u32,
        reading: Reading,
        is_logged: bool,
    },
    Interrupted {
        price: u32,
    },
}

impl Explain for Fact {
    fn what(&self) -> String {
        match self {
            Self::Buys { .. } => "wants to buy a ticket".into(),
            Self::TakesOrder {
                client,
                ticket,
                waits,
            } => {
                let does = if *waits { "holds back" } else { "sells" };
                format!("{does} ticket {ticket} for {client}")
            }
            Self::Follows { inputs } => format!("has followed the primary up to input {inputs}"),
            Self::GivesTicket { client, ticket, .. }
            | Self::GivesTicketEarly { client, ticket } => {
                format!("gives ticket {ticket} to {client}")
            }
            Self::Got { ticket } => format!("has ticket {ticket}"),
            Self::Misses { other } => {
                format!("asks the shared disk whether it may go on without {other}")
            }
            Self::Granted { to, .. } => format!("lets {to} go on alone"),
            Self::Denied { to, .. } => format!("does not let {to} go on"),
            Self::GoesAlone { .. } => "goes on alone".into(),
            Self::Halts { .. } => "halts and starts anew".into(),
            Self::GoesOnAnyway { .. } => "goes on alone though it may not".into(),
            Self::Joins { other } => format!("asks {other} for the whole state"),
            Self::LostState => "has lost the latest state".into(),
            Self::SendsState { to, inputs } => {
                format!("sends {to} its whole state, up to input {inputs}")
            }
            Self::HasState { .. } => "is the backup now".into(),
            Self::Computes {
                ticket, reading, ..
            } => format!("computes ticket {ticket}: {reading}"),
            Self::Interrupted { price } => format!("raises the price to {price} €"),
        }
    }

    fn why(&self) -> Option<String> {
        Some(match self {
            Self::TakesOrder { waits: true, .. } => {
                "the backup does not have the request yet".into()
            }
            Self::GivesTicket { alone: false, .. } => {
                "the backup has the request that led to it".into()
            }
            Self::GivesTicketEarly { .. } => {
                "without the output rule it does not wait for the backup".into()
            }
            Self::GivesTicket { alone: true, .. } => {
                "there is no backup that it must wait for".into()
            }
            Self::Misses { other } => format!("it has not heard from {other} for too long"),
            Self::Granted { .. } => "it was the first to ask".into(),
            Self::Denied { owner, .. } | Self::Halts { owner } | Self::GoesOnAnyway { owner } => {
                format!("{owner} was the first to ask the shared disk")
            }
            Self::GoesAlone { asked: true, .. } => "the shared disk has let it".into(),
            Self::GoesAlone { asked: false, .. } => {
                "it no longer hears the other copy, and asks nobody".into()
            }
            Self::LostState => {
                "it went on alone and had the state in memory only when it crashed".into()
            }
            Self::Joins { .. } => "its memory is empty after the restart".into(),
            Self::HasState { inputs } => format!("it has the whole state, up to input {inputs}"),
            Self::Computes {
                is_logged: true, ..
            } => "it takes these values from the primary's log".into(),
            Self::Computes { .. } => "it goes by its own clock and timer".into(),
            Self::Interrupted { .. } => "its timer interrupts it".into(),
            _ => return None,
        })
    }

    fn plural(&self) -> Option<String> {
        match self {
            Self::Got { ticket } => Some(format!("have ticket {ticket}")),
            _ => None,
        }
    }

    fn note(&self) -> Option<String> {
        match self {
            Self::Computes {
                ticket, reading, ..
            } => Some(format!("#{ticket}: {reading}").replace(" €", "\u{a0}€")),
            Self::Interrupted { price } => Some(format!("interrupt: {price}\u{a0}€")),
            _ => None,
        }
    }

    fn rule(&self) -> Option<Rule> {
        Some(match self {
            Self::TakesOrder { .. } | Self::GivesTicket { .. } => OUTPUT_RULE.rule(),
            Self::Misses { .. } | Self::Granted { .. } | Self::Denied { .. } => TEST_AND_SET.rule(),
            Self::Halts { .. } => LOSER_HALTS.rule(),
            Self::Computes { .. } => SAME_RESULTS.rule,
            _ => return None,
        })
    }

    fn weight(&self) -> Weight {
        match self {
            Self::Follows { .. } | Self::Got { .. } | Self::Interrupted { .. } => Weight::Step,
            _ => Weight::Turn,
        }
    }

    fn gist(&self) -> Gist {
        match self {
            Self::Buys { .. } => FactKind::Request.gist(),
            Self::Got { .. } => FactKind::Answer.gist(),
            Self::Misses { .. } => FactKind::Timeout.gist(),
            Self::Denied { .. } => FactKind::Refusal.gist(),
            Self::GoesAlone { .. } | Self::GoesOnAnyway { .. } => FactKind::Victory.gist(),
            Self::Halts { .. } => FactKind::StepDown.gist(),
            Self::Joins { .. } | Self::SendsState { .. } | Self::HasState { .. } => {
                FactKind::Recovery.gist()
            }
            Self::GivesTicket { client, .. } | Self::GivesTicketEarly { client, .. } => {
                FactKind::Effect.gist().peer(*client)
            }
            Self::TakesOrder { client, .. } => FactKind::Other.gist().peer(*client),
            _ => FactKind::Other.gist(),
        }
    }
}
