//! The messages. All of them are datagrams.

use std::fmt;

use crate::concern::Concern;
use crate::ids::ServerId;
use crate::kit::Ticket;
use crate::message_kinds::message_kinds;
use crate::sim::host::{self, Kind};
use crate::time::{Duration, Time};

/// Tells the boots of a server apart. It is the reading of the server's clock, so it needs no disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Export(pub(super) Time);

impl fmt::Display for Export {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (self.0.as_micros() / 1_000 + 1).fmt(f)
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Procedure {
    Deposit(u64),
    Set(u64),
    Balance,
}

impl fmt::Display for Procedure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Deposit(amount) => write!(f, "deposit({amount})"),
            Self::Set(amount) => write!(f, "set({amount})"),
            Self::Balance => f.write_str("balance()"),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Invocation {
    pub(super) ticket: Ticket,
    pub(super) export: Export,
    pub(super) procedure: Procedure,
    pub(super) takes: Duration,
    pub(super) may_repeat: bool,
}

/// Whether two tickets of one caller name the same call, as far as the protocol can tell.
pub(super) fn is_same(one: Ticket, other: Ticket) -> bool {
    (one.life, one.number) == (other.life, other.number)
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Message {
    Register(&'static str),
    Lookup(&'static str),
    Address(&'static str, Option<ServerId>),
    Bind,
    Bound(&'static str, Export),
    Call(Invocation),
    Working(Ticket),
    /// With the balance after the call.
    Result(Ticket, u64),
    /// With the name of the error.
    Refused(Ticket, &'static str),
}

message_kinds! {
    /// The kind of a message.
    MessageKind {
        /// A server announces its account.
        Register = asks("Register", "r", Family::Beat, Purpose::Upkeep).routine(), "F tells T which account it has.";
        /// A caller asks the registry.
        Lookup = asks("Lookup", "L", Family::Vote, Purpose::Client), "F asks T for an account's server.";
        /// The registry answers.
        Address = answers("Address", Family::Vote, Purpose::Client),
            "F tells T the server.", or "F knows no server for T." as "no address";
        /// A caller asks for the export number.
        Bind = asks("Bind", "B", Family::Forward, Purpose::Client), "F asks T for its export number.";
        /// The export number.
        Bound = answers("Bound", Family::Forward, Purpose::Client), "F tells T its export number.";
        /// A call, or a copy of it.
        Call = asks("Call", "C", Family::Append, Purpose::Client), "F calls a procedure on T.";
        /// The call still runs.
        Working = answers("Working", Family::Beat, Purpose::Client), "F tells T that the call still runs.";
        /// The result of a call, or a refusal.
        Result = answers("Result", Family::Append, Purpose::Client),
            "F returns a result to T.", or "F refuses the call of T." as "call refused";
    }
}

impl host::Message for Message {
    fn kind(&self) -> Kind {
        Kind::from(match self {
            Self::Register(_) => MessageKind::Register,
            Self::Lookup(_) => MessageKind::Lookup,
            Self::Address(..) => MessageKind::Address,
            Self::Bind => MessageKind::Bind,
            Self::Bound(..) => MessageKind::Bound,
            Self::Call(_) => MessageKind::Call,
            Self::Working(_) => MessageKind::Working,
            Self::Result(..) | Self::Refused(..) => MessageKind::Result,
        })
    }

    fn fields(&self) -> Vec<(&'static str, String)> {
        let call = |ticket: &Ticket| ("call", ticket.to_string());
        match self {
            Self::Bind => Vec::new(),
            Self::Register(account) | Self::Lookup(account) | Self::Address(account, None) => {
                vec![("account", (*account).into())]
            }
            Self::Address(account, Some(server)) => vec![
                ("account", (*account).into()),
                ("server", server.to_string()),
            ],
            Self::Bound(_, export) => vec![("export number", export.to_string())],
            Self::Call(it) => vec![
                call(&it.ticket),
                ("procedure", it.procedure.to_string()),
                ("export number", it.export.to_string()),
                (
                    "runs",
                    if it.may_repeat {
                        "at least once"
                    } else {
                        "at most once"
                    }
                    .into(),
                ),
            ],
            Self::Working(ticket) => vec![call(ticket)],
            Self::Result(ticket, balance) => vec![call(ticket), ("balance", balance.to_string())],
            Self::Refused(ticket, error) => vec![call(ticket), ("error", (*error).into())],
        }
    }

    fn says_yes(&self) -> Option<bool> {
        match self {
            Self::Address(_, None) | Self::Refused(..) => Some(false),
            Self::Address(..) | Self::Bound(..) | Self::Working(_) | Self::Result(..) => Some(true),
            _ => None,
        }
    }

    fn summary(&self) -> Option<String> {
        self.fields()
            .first()
            .map(|(name, value)| format!("({name} {value})"))
    }

    fn concerns(&self) -> Vec<Concern> {
        match self {
            Self::Call(Invocation { ticket, .. }) => vec![Concern::Call(ticket.key())],
            Self::Working(ticket) | Self::Result(ticket, _) | Self::Refused(ticket, _) => {
                vec![Concern::Reply(ticket.key())]
            }
            _ => Vec::new(),
        }
    }
}
