//! Parts for small services whose clients ask by datagram, one operation at a time: `quorum_store`, `rpc`, `cdn` and `mapreduce`.
//!
//! | file | concern |
//! |---|---|
//! | `client` | the queue of operations, retransmission, and the history of answers |
//! | `disk` | a disk that applies commands, and the server's copy of it |
//! | `check` | hands each answer to the invariants, once |
//! | `onlooker` | conditions, sentences and tables about clients |
//! | `silence` | why a server does not answer |

mod check;
mod client;
mod disk;
mod onlooker;
mod silence;

use std::fmt;

use crate::concern::CallKey;
use crate::explain::{Explain, Rule, RuleInfo, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::{ClientId, ConnectionId, ServerId};
use crate::machine::Timer;
use crate::server::{ServerOutline, ServerRole};
use crate::sim::Settings;
use crate::time::{Duration, Time};

pub(crate) use check::{Checker, Finding, Judge};
pub(crate) use client::{Finished, Operation, Reaction, Requester, Stub};
pub(crate) use disk::{Journal, Mirror, Record};
pub(crate) use onlooker::{
    NUMBER, SIGN, ask, check_lengths, client_of, compares, free_client, is_between, kill_clients,
    last_finished, open_operations, operations_table, server_of, tell_clients, tell_servers,
    the_list,
};
pub(crate) use silence::{obstacle, slow_disk, slow_links};

/// The range of most settings.
pub(crate) const UP_TO_A_MINUTE: (Duration, Duration) =
    (Duration::from_millis(1), Duration::from_secs(60));

/// Latencies of slow links in random runs, in milliseconds: below most timeouts, between them, and above them.
pub(crate) const SLOW_LINKS: [u64; 3] = [60, 400, 2_000];

/// The timer for whatever a server does at regular intervals.
pub(crate) const TICK: Timer = Timer::System(0);
/// The timer for the next deadline of a server's work.
pub(crate) const DEADLINE: Timer = Timer::System(1);

/// The outline of a server that has no term, leader or log.
pub(crate) const OUTLINE: ServerOutline = ServerOutline {
    role: ServerRole::Follower,
    leads: false,
    term: 0,
    accepted: 0,
    leader: None,
    committed: 0,
    applied: 0,
    last: 0,
    snapshot: 0,
};

/// A table of a service, or none if its Cargo feature is off.
pub(crate) const fn table<T>(is_on: bool, rows: &'static [T]) -> &'static [T] {
    if is_on { rows } else { &[] }
}

/// Clients are as far from the servers as the servers are from each other.
pub(crate) fn configure(settings: &mut Settings) {
    settings.client_latency = settings.link.latency;
}

/// The servers from this one to the last.
pub(crate) fn servers_from(first: ServerId, servers: u16) -> impl Iterator<Item = ServerId> {
    (first.number()..=servers).map(ServerId::new)
}

/// The client that sent a datagram.
pub(crate) fn sender(connection: ConnectionId) -> ClientId {
    ClientId::from_position(connection.client_position() as usize)
        .expect("a connection is named after its client")
}

/// `a`, `a and b`, `a, b and c`, `a, b, c and 4 more`.
pub(crate) fn list<T: fmt::Display>(items: impl ExactSizeIterator<Item = T>) -> String {
    const SHOWN: usize = 3;
    let more = items.len().saturating_sub(SHOWN);
    let mut words: Vec<_> = items.take(SHOWN).map(|it| it.to_string()).collect();
    words.extend((more > 0).then(|| format!("{more} more")));
    crate::sentence::listed(&words)
}

/// A text, cut short enough for a sentence.
pub(crate) fn brief(text: &str) -> String {
    match text.char_indices().nth(48) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

/// Names one operation of a client. The client's later operations have higher tickets.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Ticket {
    pub(crate) client: ClientId,
    /// How many processes ran under the client's name before.
    pub(crate) life: u64,
    /// Counts from 1 in each life.
    pub(crate) number: u64,
    /// When the client began to work on the operation.
    pub(crate) began: Time,
}

impl Ticket {
    pub(crate) const fn key(self) -> CallKey {
        CallKey {
            scope: [self.client.position() as u64, self.life, 0],
            number: self.number,
        }
    }
}

impl fmt::Display for Ticket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.client, self.number)?;
        match self.life {
            0 => Ok(()),
            life => write!(f, " (life {})", life + 1),
        }
    }
}

/// Something that happened in a server or client, in the words of the story.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Note {
    what: String,
    plural: Option<String>,
    why: Option<String>,
    rule: Option<Rule>,
    weight: Weight,
    gist: Gist,
}

impl Note {
    pub(crate) fn step(what: impl Into<String>) -> Self {
        Self {
            what: what.into(),
            plural: None,
            why: None,
            rule: None,
            weight: Weight::Step,
            gist: Gist::default(),
        }
    }

    pub(crate) fn turn(what: impl Into<String>) -> Self {
        let weight = Weight::Turn;
        Self {
            weight,
            ..Self::step(what)
        }
    }

    /// A step that several servers often take at once. `verbs` are its verb in the singular and in the plural.
    pub(crate) fn shared(verbs: [&str; 2], rest: impl std::fmt::Display) -> Self {
        Self {
            plural: Some(format!("{} {rest}", verbs[1])),
            ..Self::step(format!("{} {rest}", verbs[0]))
        }
    }

    /// Gives the words for several servers, if they differ in more than the verb.
    pub(crate) fn or_many(self, plural: String) -> Self {
        let plural = Some(plural);
        Self { plural, ..self }
    }

    pub(crate) const fn key_moment(mut self) -> Self {
        self.weight = Weight::Turn;
        self
    }

    pub(crate) fn because(self, why: impl Into<String>) -> Self {
        let why = Some(why.into());
        Self { why, ..self }
    }

    pub(crate) fn by(self, rule: RuleInfo) -> Self {
        let rule = Some(rule.rule());
        Self { rule, ..self }
    }

    /// Sets the part that the fact plays in explanations.
    pub(crate) const fn kind(mut self, kind: FactKind) -> Self {
        self.gist.kind = kind;
        self
    }

    /// Names the operation that the fact belongs to.
    pub(crate) fn of(self, ticket: Ticket) -> Self {
        let gist = self
            .gist
            .peer(ticket.client)
            .call(ticket.key())
            .operation(ticket.number);
        Self { gist, ..self }
    }

    /// Names the key that the fact is about.
    pub(crate) fn key(self, key: &str) -> Self {
        let gist = self.gist.key(Some(key));
        Self { gist, ..self }
    }
}

impl Explain for Note {
    fn what(&self) -> String {
        self.what.clone()
    }

    fn plural(&self) -> Option<String> {
        self.plural.clone()
    }

    fn why(&self) -> Option<String> {
        self.why.clone()
    }

    fn rule(&self) -> Option<Rule> {
        self.rule
    }

    fn weight(&self) -> Weight {
        self.weight
    }

    fn gist(&self) -> Gist {
        self.gist.clone()
    }
}
