//! What the servers say to each other.

use super::{Order, Owner, Reading};
use crate::message_kinds::message_kinds;
use crate::systems::Speech;

/// A message.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Message {
    /// A client buys a ticket, with its request of this number.
    Buy(u32),
    /// The client's ticket for its request of this number.
    Ticket {
        /// The number of the request.
        order: u32,
        /// The ticket.
        ticket: u32,
    },
    /// The inputs of the primary from a place on, or none: then it only says that it lives.
    Inputs {
        /// The view that it leads.
        view: u32,
        /// How many inputs came before these.
        after: usize,
        /// The inputs, in the order in which they take effect.
        orders: Vec<Order>,
    },
    /// The backup has so many inputs.
    Ack {
        /// The view that it follows.
        view: u32,
        /// How many.
        inputs: usize,
    },
    /// A copy wants to go on alone in this view. This is its start of this number.
    Claim(u32, usize),
    /// A copy that has started anew asks which view is the latest.
    Query,
    /// The latest view, and the copy that goes on alone in it. In the first view both copies run.
    Owner(u32, Option<Owner>),
    /// A copy has started anew, for this time, and asks for the state.
    Join(usize),
    /// The whole state: every input so far.
    State {
        /// The view that the copy joins.
        view: u32,
        /// Which start of the copy asked for it.
        start: usize,
        /// Every input, in order.
        orders: Vec<Order>,
    },
    /// A ticket, inputs or a state, with the reading of each ticket in it.
    WithReadings(Box<Self>, Vec<Reading>),
}

impl Message {
    pub(super) fn with(self, readings: &[Reading]) -> Self {
        match readings {
            [] => self,
            _ => Self::WithReadings(Box::new(self), readings.to_vec()),
        }
    }

    pub(super) fn split(self) -> (Self, Vec<Reading>) {
        match self {
            Self::WithReadings(message, readings) => (*message, readings),
            message => (message, Vec::new()),
        }
    }
}

message_kinds! {
    /// The kind of a message.
    MessageKind {
        /// A client buys a ticket.
        Buy = asks("Buy", "?", Family::Client, Purpose::Client),
            "F wants to buy a ticket from T." as "buys a ticket";
        /// The client's ticket.
        Ticket = answers("Ticket", Family::Client, Purpose::Client),
            "F gives T its ticket.";
        /// Inputs of the primary.
        Inputs = asks("Inputs", "I", Family::Append, Purpose::Replication),
            "F sends T the requests that it has taken, in their order." as "inputs";
        /// The primary lives.
        Alive = asks("Alive", "h", Family::Beat, Purpose::Upkeep).routine(),
            "F tells T that it is alive." as "still alive";
        /// The backup has the inputs.
        InputsAck = answers("InputsAck", Family::Append, Purpose::Replication),
            "F tells T which inputs it has." as "has the inputs";
        /// A copy wants to go on alone.
        Claim = asks("Claim", "T", Family::Vote, Purpose::Election),
            "F asks T, the shared disk, whether it may go on alone." as "test-and-set";
        /// Which copy went on alone?
        Query = asks("Query", "q", Family::Forward, Purpose::Recovery),
            "F asks T, the shared disk, which copy has the latest state." as "asks for the latest copy";
        /// Which copy goes on alone.
        Owner = answers("Owner", Family::Vote, Purpose::Election),
            "F tells T which copy goes on alone." as "names the copy";
        /// A copy asks for the state.
        Join = asks("Join", "j", Family::Forward, Purpose::Recovery),
            "F has started anew and asks T for the whole state." as "asks for the state";
        /// The whole state.
        State = asks("State", "S", Family::Append, Purpose::Recovery),
            "F sends T the whole state." as "state transfer";
    }
}

impl Speech for Message {
    type Kind = MessageKind;

    fn kind(&self) -> MessageKind {
        match self {
            Self::Buy(_) => MessageKind::Buy,
            Self::Ticket { .. } => MessageKind::Ticket,
            Self::Inputs { orders, .. } if orders.is_empty() => MessageKind::Alive,
            Self::Inputs { .. } => MessageKind::Inputs,
            Self::Ack { .. } => MessageKind::InputsAck,
            Self::Claim(..) => MessageKind::Claim,
            Self::Query => MessageKind::Query,
            Self::Owner(..) => MessageKind::Owner,
            Self::Join(_) => MessageKind::Join,
            Self::State { .. } => MessageKind::State,
            Self::WithReadings(message, _) => message.kind(),
        }
    }

    fn says_yes(&self) -> Option<bool> {
        match self {
            Self::Ack { .. } | Self::Ticket { .. } => Some(true),
            Self::WithReadings(message, _) => message.says_yes(),
            _ => None,
        }
    }

    fn number(&self) -> u64 {
        match self {
            Self::Inputs { view, .. }
            | Self::Ack { view, .. }
            | Self::Claim(view, _)
            | Self::Owner(view, _)
            | Self::State { view, .. } => (*view).into(),
            Self::Buy(_) | Self::Ticket { .. } | Self::Join(_) | Self::Query => 0,
            Self::WithReadings(message, _) => message.number(),
        }
    }

    fn fields(&self) -> Vec<(&'static str, String)> {
        let view = |view: &u32| ("view", view.to_string());
        match self {
            Self::Buy(order) => vec![("request", order.to_string())],
            Self::Ticket { order, ticket } => vec![
                ("ticket", ticket.to_string()),
                ("request", order.to_string()),
            ],
            Self::Inputs {
                view: of,
                after,
                orders,
            } => vec![
                ("inputs", orders.len().to_string()),
                ("after", after.to_string()),
                view(of),
            ],
            Self::Ack { view: of, inputs } => vec![("inputs", inputs.to_string()), view(of)],
            Self::Claim(of, _) => vec![view(of)],
            Self::Query => Vec::new(),
            Self::Owner(of, owner) => {
                let owner = owner.map_or_else(|| "both".into(), |(owner, _)| owner.to_string());
                vec![("goes on", owner), view(of)]
            }
            Self::Join(start) => vec![("start", start.to_string())],
            Self::State {
                view: of, orders, ..
            } => vec![("inputs", orders.len().to_string()), view(of)],
            Self::WithReadings(message, readings) => {
                let mut fields = message.fields();
                fields.insert(1, ("reading", readings[readings.len() - 1].to_string()));
                fields
            }
        }
    }
}
