//! What happens to a client, and how it is told.

use super::recipes::{Call, Kind, Progress};
use crate::explain::{Explain, Rule, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::ServerId;
use crate::zookeeper::{ErrorCode, Reply, Request, Response, SessionId, WatchEvent};

/// What happened to a client, as it sees it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum ClientFact {
    /// Its session is served.
    Connected {
        /// By this server.
        server: ServerId,
        /// The session.
        session: SessionId,
        /// Whether the session existed before.
        resumed: bool,
    },
    /// Its connection is gone.
    Disconnected {
        /// With this server.
        server: ServerId,
        /// How it ended.
        end: ConnectionEnd,
        /// Whether the server had served it.
        was_served: bool,
    },
    /// It goes on at another server because it was told to.
    Moves {
        /// The server it leaves.
        from: ServerId,
        /// The server it goes to.
        to: ServerId,
    },
    /// A watch of it was triggered.
    Notified {
        /// What it is told.
        event: WatchEvent,
    },
    /// A recipe that it runs has come a step further.
    Recipe {
        /// What was asked for.
        call: Call,
        /// The step that it is at.
        step: &'static str,
        /// How far it has come.
        progress: Progress,
    },
    /// Its session is no more.
    Expired,
    /// It could not prove to a server who it is.
    Denied,
    /// An operation was asked for.
    Invoked {
        /// Its number.
        number: u64,
        /// The operation; none for the closing of the session.
        request: Option<Request>,
    },
    /// An operation is over.
    Answered {
        /// Its number.
        number: u64,
        /// The operation; none for the closing of the session.
        request: Option<Request>,
        /// The answer.
        reply: Reply,
    },
}

/// How a connection ended for its client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ConnectionEnd {
    /// The server refused or closed it, or is down.
    Closed,
    /// Nothing was heard of the server for two thirds of the timeout, or a handshake got no answer in time.
    Silent,
}

/// An operation as the command language writes it.
fn name(request: Option<&Request>) -> String {
    request.map_or_else(|| "close".into(), ToString::to_string)
}

impl ClientFact {
    /// Whether it is the answer to a read that has left a watch.
    pub const fn sets_watch(&self) -> bool {
        let Self::Answered {
            request: Some(request),
            reply,
            ..
        } = self
        else {
            return false;
        };
        matches!(
            (request, reply),
            (
                Request::Exists { watch: true, .. },
                Ok(_) | Err(ErrorCode::NoNode)
            ) | (
                Request::Get { watch: true, .. } | Request::Children { watch: true, .. },
                Ok(_)
            )
        )
    }
}

impl Explain for ClientFact {
    fn what(&self) -> String {
        match self {
            Self::Connected {
                server,
                session,
                resumed: false,
            } => {
                format!("opens session {session} at {server}")
            }
            Self::Connected {
                server,
                session,
                resumed: true,
            } => {
                format!("continues session {session} at {server}")
            }
            Self::Disconnected {
                server,
                was_served: true,
                ..
            } => format!("loses its connection to {server}"),
            Self::Disconnected {
                server,
                was_served: false,
                ..
            } => {
                format!("cannot connect to {server}")
            }
            Self::Moves { from, to } => format!("leaves {from} for {to}"),
            Self::Notified { event } => format!("is told: {event}"),
            Self::Recipe {
                call,
                step,
                progress,
            } => match progress {
                Progress::Running => format!("{call}: {step}"),
                // A member stays one while it lists the others, so only its step is news.
                Progress::Holds if call.kind == Kind::Group => format!("{call}: {step}"),
                Progress::Holds => format!("{call}: {}", call.held()),
                Progress::Unsure => format!("{call}: has lost its connection"),
                Progress::Done => format!("{call}: done"),
                Progress::Failed(code) => format!("{call}: ends with {}", code.name()),
            },
            Self::Expired => "learns that its session has expired".into(),
            Self::Denied => "gives up for good".into(),
            Self::Invoked { request, .. } => format!("asks: {}", name(request.as_ref())),
            Self::Answered {
                request,
                reply: Ok(response),
                ..
            } => {
                let request = request.as_ref();
                format!("{} → {}", name(request), response.words_for(request))
            }
            Self::Answered {
                request,
                reply: Err(code),
                ..
            } => {
                format!("{} → {}", name(request.as_ref()), code.name())
            }
        }
    }

    fn why(&self) -> Option<String> {
        match self {
            Self::Disconnected {
                end: ConnectionEnd::Closed,
                ..
            } => Some("the connection was closed or broke".into()),
            Self::Disconnected {
                was_served: false, ..
            } => Some("its handshake got no answer in time".into()),
            Self::Disconnected {
                end: ConnectionEnd::Silent,
                ..
            } => Some("it heard nothing for two thirds of its session timeout".into()),
            Self::Notified { .. } => Some("it has a watch there".into()),
            Self::Expired => {
                Some("its server knows no open session with that id and password".into())
            }
            Self::Denied => Some("it could not prove who it is".into()),
            Self::Answered {
                request: Some(request),
                reply,
                ..
            } => Some(ErrorCode::reported(reply)?.explain_for(request.decisive_part(reply))),
            Self::Answered { reply, .. } => {
                ErrorCode::reported(reply).map(|code| code.explain().into())
            }
            _ => None,
        }
    }

    fn rule(&self) -> Option<Rule> {
        match self {
            Self::Disconnected {
                end: ConnectionEnd::Silent,
                was_served: true,
                ..
            } => Some(Rule {
                text: "A client pings after a third of its timeout and gives up after two thirds",
                source: "ZooKeeper §4.4",
            }),
            Self::Answered {
                reply: Err(ErrorCode::ConnectionLoss),
                ..
            } => Some(Rule {
                text: "After a lost connection nobody knows whether a write took effect",
                source: "ZooKeeper, Programmer's Guide",
            }),
            _ => None,
        }
    }

    fn weight(&self) -> Weight {
        match self {
            Self::Invoked { .. }
            | Self::Moves { .. }
            | Self::Recipe {
                progress: Progress::Running,
                ..
            } => Weight::Step,
            _ => Weight::Turn,
        }
    }

    fn gist(&self) -> Gist {
        let operation = |kind: FactKind, number: u64, request: Option<&Request>| {
            kind.gist()
                .operation(number)
                .key(request.and_then(Request::path))
        };
        match self {
            Self::Connected { server, .. } => FactKind::Connection
                .gist()
                .peer(*server)
                .verbs("connects", "connect"),
            Self::Disconnected { server, .. } => FactKind::Connection
                .gist()
                .peer(*server)
                .verbs("is disconnected", "are disconnected"),
            Self::Moves { .. }
            | Self::Recipe {
                progress: Progress::Running,
                ..
            } => FactKind::Routine.gist(),
            Self::Notified { event } => FactKind::Notification.gist().key(Some(&event.path)),
            Self::Recipe {
                call,
                progress: Progress::Holds,
                ..
            } if call.kind.is_lock() => FactKind::Status
                .gist()
                .key(Some(&call.path))
                .verbs("gets the lock", "get the lock"),
            Self::Recipe { call, .. } => FactKind::Status.gist().key(Some(&call.path)),
            Self::Expired | Self::Denied => FactKind::Status.gist(),
            Self::Invoked { number, request } => {
                operation(FactKind::Request, *number, request.as_ref())
            }
            Self::Answered {
                number,
                request: Some(Request::Multi(parts)),
                reply: Ok(Response::MultiFailed(failure)),
            } => operation(
                FactKind::Answer,
                *number,
                parts.get(failure.failed as usize),
            ),
            Self::Answered {
                number, request, ..
            } => operation(FactKind::Answer, *number, request.as_ref()),
        }
    }
}
