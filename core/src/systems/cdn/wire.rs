//! The messages. All of them are datagrams.

use std::fmt;
use std::sync::Arc;

use crate::concern::{CallKey, Concern};
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::kit::Ticket;
use crate::message_kinds::message_kinds;
use crate::sim::host::{self, Context, Kind};
use crate::time::{Duration, Time};

pub(super) type Page = Arc<str>;

/// The site's own name, and the name in the CDN that it is an alias of.
const SITE_NAME: &str = "news.example";
pub(super) const CDN_NAME: &str = "cdn.example";

/// Whether the origin makes this page anew for each client. Caches learn that only from its answer.
pub(super) fn is_private(page: &str) -> bool {
    page.starts_with("my/")
}

/// Names a request among those of its sender, across restarts: when it began, and its number.
pub(super) type RequestId = (Time, u64);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Request {
    pub(super) asker: Endpoint,
    pub(super) id: RequestId,
    pub(super) page: Page,
    /// The client on whose behalf it is sent.
    pub(super) user: ClientId,
}

impl Request {
    pub(super) fn answer(&self, content: Content, age: Duration, cx: &mut Context<'_, super::Cdn>) {
        let message = Message::Content(self.id, content, age);
        match self.asker {
            Endpoint::Server(cache) => cx.send(cache, message),
            Endpoint::Client(client) => cx.send_datagram(client, message),
        }
    }

    const fn key(&self) -> CallKey {
        // The last part keeps these keys apart from those of tickets.
        let (asker, side) = match self.asker {
            Endpoint::Client(client) => (client.position(), 1),
            Endpoint::Server(server) => (server.position(), 2),
        };
        CallKey {
            scope: [asker as u64, self.id.0.as_micros(), side],
            number: self.id.1,
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Content {
    pub(super) page: Page,
    /// 0 is the answer to a purge.
    pub(super) version: u64,
    /// The client that a private page was made for.
    pub(super) owner: Option<ClientId>,
}

impl fmt::Display for Content {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.version == 0 {
            return write!(f, "no cache has an old copy of {}", self.page);
        }
        write!(f, "version {} of {}", self.version, self.page)?;
        self.owner.map_or(Ok(()), |owner| write!(f, " for {owner}"))
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Message {
    /// With the clients for which the edge fetches a page.
    Alive(Vec<ClientId>),
    /// With the edge that is nearest to the client, and the edges that have left its request unanswered.
    Resolve(ServerId, Vec<ServerId>),
    Mapping(ServerId),
    Get(Request),
    /// With its age when it was sent.
    Content(RequestId, Content, Duration),
    Publish(Ticket, Page),
    Published(Ticket, Content),
    NameQuery,
    Cname,
    /// With the number of this message among those of its operation.
    Purge(Ticket, u32, Page),
    Purged(Ticket, u32, Page),
}

message_kinds! {
    /// The kind of a message.
    MessageKind {
        /// An edge's heartbeat.
        Alive = asks("Alive", "a", Family::Beat, Purpose::Upkeep).routine(), "F tells T that it is alive.";
        /// A client asks the mapper.
        Resolve = asks("Resolve", "R", Family::Vote, Purpose::Client), "F asks T for an edge.";
        /// The mapper answers.
        Mapping = answers("Mapping", Family::Vote, Purpose::Client), "F names an edge for T.";
        /// A client asks an edge.
        Get = asks("Get", "G", Family::Client, Purpose::Client), "F asks T for a page.";
        /// A cache asks the next tier.
        Fetch = asks("Fetch", "F", Family::Forward, Purpose::Forwarding), "F fetches a page from T.";
        /// A page.
        Content = answers("Content", Family::Append, Purpose::Replication), "F sends T a page.";
        /// A client changes a page.
        Publish = asks("Publish", "P", Family::Client, Purpose::Client), "F gives T a new version.";
        /// The origin has stored the change.
        Published = answers("Published", Family::Client, Purpose::Client), "F tells T that it is stored.";
        /// A client asks the site's name server.
        NameQuery = asks("NameQuery", "N", Family::Vote, Purpose::Client), "F asks T for the address of the site.";
        /// The name server answers with an alias.
        Cname = answers("Cname", Family::Vote, Purpose::Client), "F tells T that the site's name is an alias for a name in the CDN.";
        /// A client has a cache drop a page.
        Purge = asks("Purge", "X", Family::Client, Purpose::Client), "F tells T to drop its copy of a page.";
        /// The cache has dropped it.
        Purged = answers("Purged", Family::Client, Purpose::Client), "F tells T that it has no old copy.";
    }
}

impl host::Message for Message {
    fn kind(&self) -> Kind {
        Kind::from(match self {
            Self::Alive(_) => MessageKind::Alive,
            Self::Resolve(..) => MessageKind::Resolve,
            Self::Mapping(_) => MessageKind::Mapping,
            Self::Get(Request {
                asker: Endpoint::Client(_),
                ..
            }) => MessageKind::Get,
            Self::Get(_) => MessageKind::Fetch,
            Self::Content(..) => MessageKind::Content,
            Self::Publish(..) => MessageKind::Publish,
            Self::Published(..) => MessageKind::Published,
            Self::NameQuery => MessageKind::NameQuery,
            Self::Cname => MessageKind::Cname,
            Self::Purge(..) => MessageKind::Purge,
            Self::Purged(..) => MessageKind::Purged,
        })
    }

    fn fields(&self) -> Vec<(&'static str, String)> {
        match self {
            Self::Alive(_) => Vec::new(),
            Self::Resolve(edge, _) => vec![("near", edge.to_string())],
            Self::Mapping(edge) => vec![("edge", edge.to_string())],
            Self::Get(it) => vec![("page", it.page.to_string()), ("for", it.user.to_string())],
            Self::Content(_, content, age) => {
                vec![("content", content.to_string()), ("age", age.to_string())]
            }
            Self::NameQuery => vec![("name", SITE_NAME.into())],
            Self::Cname => vec![("alias for", CDN_NAME.into())],
            Self::Publish(_, page) | Self::Purge(.., page) | Self::Purged(.., page) => {
                vec![("page", page.to_string())]
            }
            Self::Published(_, content) => vec![("content", content.to_string())],
        }
    }

    fn says_yes(&self) -> Option<bool> {
        match self {
            Self::Mapping(_)
            | Self::Content(..)
            | Self::Published(..)
            | Self::Cname
            | Self::Purged(..) => Some(true),
            _ => None,
        }
    }

    fn summary(&self) -> Option<String> {
        self.fields().first().map(|(_, value)| format!("({value})"))
    }

    fn concerns(&self) -> Vec<Concern> {
        match self {
            Self::Publish(ticket, _) | Self::Purge(ticket, ..) => vec![Concern::Call(ticket.key())],
            Self::Published(ticket, _) | Self::Purged(ticket, ..) => {
                vec![Concern::Reply(ticket.key())]
            }
            Self::Get(request) => vec![Concern::Subcall(request.key())],
            Self::Content((_, number), ..) => vec![Concern::ReplyTo(*number)],
            _ => Vec::new(),
        }
    }
}
