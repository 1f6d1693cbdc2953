//! The messages between servers, and the frames between a client and its server.

use std::sync::Arc;

use super::api::{Error, Notice, Reply, Request, WatchRequest, WatchResponse};
use super::fact::{brief, list_events};
use super::state::{CallId, Command};
use crate::concern::Concern;
use crate::message_kinds::message_kinds;
use crate::raft::{self, Index, Payload, Term};
use crate::sim::host::{Kind, Message};

message_kinds! {
    /// The kind of a message of etcd, apart from Raft's.
    MessageKind {
        /// A server forwards a write to the leader.
        Propose = asks("MsgProp", "F", Family::Forward, Purpose::Forwarding),
            "F forwards a write to the leader, T." as "forwarded write";
        /// A server forwards a keep-alive, or a question about a lease, to the leader.
        LeaseQuery = asks("LeaseQuery", "L", Family::Forward, Purpose::Forwarding),
            "F forwards a request about a lease to T, because only the leader times leases." as "lease request";
        /// The leader's answer about a lease.
        LeaseAnswer = answers("LeaseAnswer", Family::Forward, Purpose::Forwarding),
            "F tells T how long the lease still lasts." as "lease answer";
        /// A client opens a connection.
        Dial = asks("Dial", "C", Family::Client, Purpose::Client).routine(),
            "F opens a connection to T." as "connect";
        /// A client checks a silent connection.
        Probe = asks("Probe", "p", Family::Beat, Purpose::Client).routine(),
            "F checks that its connection to T still works." as "ping";
        /// A server confirms a connection.
        Ready = answers("Ready", Family::Beat, Purpose::Client).routine(),
            "F tells T that the connection works." as "connection works";
        /// A request of a client.
        Call = asks("Call", "?", Family::Client, Purpose::Client),
            "F sends T a request." as "request";
        /// The answer to a request.
        Return = answers("Return", Family::Client, Purpose::Client),
            "F answers a call from T." as "answer", or "F tells T that its request has failed." as "error";
        /// A client creates or cancels a watch, or asks for a progress notice.
        WatchRequest = asks("WatchRequest", "W", Family::Client, Purpose::Client),
            "F sends T a request about its watches." as "watch request";
        /// The events of a watch, or news about it.
        WatchResponse = asks("WatchResponse", "!", Family::Client, Purpose::Client),
            "F sends T the events of a watch, or news about the watch." as "watch response";
        /// The leader refuses a change of the members that another server has forwarded.
        Refusal = answers("Refusal", Family::Forward, Purpose::Forwarding),
            "F tells T that it refuses to change the members." as "refusal";
        /// A member answers a removed server that still campaigns or dials.
        Removed = answers("Removed", Family::Forward, Purpose::Forwarding),
            "F tells T that T was removed from the cluster." as "removed";
        /// A learner that hears no leader tries to reach the voters.
        Redial = asks("Redial", "d", Family::Forward, Purpose::Forwarding),
            "F has heard no leader for long, and asks T whether it is still a member." as "still a member?";
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Peer {
    Raft(raft::Message<Command>),
    /// Only the leader of `term` takes the command. It alone knows whether it has appended the command before.
    Propose {
        term: Term,
        command: Command,
    },
    LeaseQuery {
        call: CallId,
        request: Arc<Request>,
    },
    LeaseAnswer {
        call: CallId,
        reply: Box<Reply>,
    },
    Refusal {
        call: CallId,
        error: Error,
    },
    /// The sender has applied this entry, and the receiver is no member there.
    Removed {
        applied: Index,
    },
    Redial,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum ToServer {
    Dial,
    Probe,
    Call { call: CallId, request: Arc<Request> },
    Watch(WatchRequest),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum ToClient {
    Ready,
    Return {
        call: CallId,
        result: Result<Reply, Error>,
    },
    Watch(WatchResponse),
}

impl From<raft::Message<Command>> for Peer {
    fn from(message: raft::Message<Command>) -> Self {
        Self::Raft(message)
    }
}

type Fields = Vec<(&'static str, String)>;

impl Message for Peer {
    fn kind(&self) -> Kind {
        match self {
            Self::Raft(message) => Message::kind(message),
            Self::Propose { .. } => MessageKind::Propose.into(),
            Self::LeaseQuery { .. } => MessageKind::LeaseQuery.into(),
            Self::LeaseAnswer { .. } => MessageKind::LeaseAnswer.into(),
            Self::Refusal { .. } => MessageKind::Refusal.into(),
            Self::Removed { .. } => MessageKind::Removed.into(),
            Self::Redial => MessageKind::Redial.into(),
        }
    }

    fn fields(&self) -> Fields {
        match self {
            Self::Raft(message) => message.fields(),
            Self::Propose { term, command } => {
                vec![
                    ("request", command.request.to_string()),
                    ("term", term.to_string()),
                ]
            }
            Self::LeaseQuery { call, request } => {
                vec![
                    ("request", request.to_string()),
                    ("client", call.client.to_string()),
                ]
            }
            Self::LeaseAnswer { call, reply } => {
                vec![
                    ("answer", reply.to_string()),
                    ("client", call.client.to_string()),
                ]
            }
            Self::Refusal { error, .. } => vec![("error", error.to_string())],
            Self::Removed { applied } => vec![("applied", applied.to_string())],
            Self::Redial => Vec::new(),
        }
    }

    fn says_yes(&self) -> Option<bool> {
        match self {
            Self::Raft(message) => message.says_yes(),
            Self::LeaseAnswer { .. } => Some(true),
            Self::Refusal { .. } | Self::Removed { .. } => Some(false),
            _ => None,
        }
    }

    fn term(&self) -> Option<u64> {
        match self {
            Self::Raft(message) => Message::term(message),
            _ => None,
        }
    }

    fn summary(&self) -> Option<String> {
        match self {
            Self::Raft(message) => message.summary(),
            Self::Propose { command, .. } => Some(format!("with `{command}`")),
            Self::LeaseQuery { request, .. } => Some(format!("with `{}`", brief(request))),
            Self::LeaseAnswer { .. }
            | Self::Refusal { .. }
            | Self::Removed { .. }
            | Self::Redial => None,
        }
    }

    fn payload_bytes(&self) -> u64 {
        match self {
            Self::Raft(message) => message.payload_bytes(),
            Self::Propose { command, .. } => command.size() as u64,
            Self::LeaseQuery { request, .. } => request.size(),
            Self::LeaseAnswer { reply, .. } => reply.size(),
            Self::Refusal { .. } | Self::Removed { .. } | Self::Redial => 0,
        }
    }

    fn concerns(&self) -> Vec<Concern> {
        match self {
            Self::Raft(message) => message.concerns(),
            Self::Propose {
                command: Command {
                    call: Some(call), ..
                },
                ..
            }
            | Self::LeaseQuery { call, .. } => vec![Concern::Call(call.key())],
            Self::LeaseAnswer { call, .. } | Self::Refusal { call, .. } => {
                vec![Concern::Reply(call.key())]
            }
            _ => Vec::new(),
        }
    }
}

impl Message for ToServer {
    fn kind(&self) -> Kind {
        Kind::from(match self {
            Self::Dial => MessageKind::Dial,
            Self::Probe => MessageKind::Probe,
            Self::Call { .. } => MessageKind::Call,
            Self::Watch(_) => MessageKind::WatchRequest,
        })
    }

    fn fields(&self) -> Fields {
        match self {
            Self::Dial | Self::Probe => Vec::new(),
            Self::Call { call, request } => {
                vec![
                    ("request", request.to_string()),
                    ("attempt", call.attempt.to_string()),
                ]
            }
            Self::Watch(WatchRequest::Create(watch)) => {
                let from = match watch.start_revision {
                    0 => "the next one".into(),
                    revision => revision.to_string(),
                };
                vec![
                    ("watch", watch.range().to_string()),
                    ("from revision", from),
                ]
            }
            Self::Watch(WatchRequest::Cancel(id)) => vec![("cancel watch", id.to_string())],
            Self::Watch(WatchRequest::Progress) => vec![("request", "progress".into())],
        }
    }

    fn summary(&self) -> Option<String> {
        match self {
            Self::Call { request, .. } => Some(format!("with `{}`", brief(request))),
            Self::Watch(WatchRequest::Create(watch)) => Some(format!("for {}", watch.range())),
            _ => None,
        }
    }

    fn concerns(&self) -> Vec<Concern> {
        let Self::Call { call, request } = self else {
            return Vec::new();
        };
        // The entry of a change of members does not name its call.
        let is_logged = request.is_write() && !matches!(**request, Request::Member(_));
        vec![Concern::request(call.key(), is_logged)]
    }
}

impl Message for ToClient {
    fn kind(&self) -> Kind {
        Kind::from(match self {
            Self::Ready => MessageKind::Ready,
            Self::Return { .. } => MessageKind::Return,
            Self::Watch(_) => MessageKind::WatchResponse,
        })
    }

    fn fields(&self) -> Fields {
        match self {
            Self::Ready => Vec::new(),
            Self::Return {
                result: Ok(reply), ..
            } => {
                vec![
                    ("answer", reply.to_string()),
                    ("revision", reply.revision.to_string()),
                ]
            }
            Self::Return {
                result: Err(error), ..
            } => {
                vec![("error", error.to_string()), ("code", error.code().into())]
            }
            Self::Watch(response) => {
                let news = match &response.notice {
                    Notice::Created => ("watch", "created".into()),
                    Notice::Events(events) => ("events", list_events(events)),
                    Notice::Progress => ("watch", "up to date".into()),
                    Notice::Canceled(_) => ("watch", "canceled".into()),
                };
                vec![news, ("revision", response.revision.to_string())]
            }
        }
    }

    fn says_yes(&self) -> Option<bool> {
        match self {
            Self::Ready => Some(true),
            Self::Return { result, .. } => Some(result.is_ok()),
            Self::Watch(_) => None,
        }
    }

    fn summary(&self) -> Option<String> {
        match self {
            Self::Watch(WatchResponse {
                notice: Notice::Events(events),
                ..
            }) => Some(format!("with {}", list_events(events))),
            _ => None,
        }
    }

    fn concerns(&self) -> Vec<Concern> {
        match self {
            Self::Return { call, .. } => vec![Concern::Reply(call.key())],
            Self::Watch(WatchResponse {
                notice: Notice::Events(events),
                ..
            }) => events
                .iter()
                .map(|event| Concern::Change(event.revision() as u64))
                .collect(),
            _ => Vec::new(),
        }
    }
}
