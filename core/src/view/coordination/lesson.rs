//! What an action has shown, for the headline of a lecture. The last event alone often misses the point.

use super::copies::{Lag, ServerCopy};
use super::trail::{Arrow, Trail, Way};
use super::{CardView, CoordinationView, SessionStatus, WatchStatus};
use crate::ids::{ClientId, ServerId};
use crate::script::Protocol;
use crate::sentence::{Sentence, Urgency, verb, words};
use crate::sorting::distinct;
use crate::spec::Ability;
use crate::time::Duration;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Lesson {
    /// The client's read has missed an earlier write, because this copy has answered it.
    Stale(ClientId, ServerCopy),
    /// The server's copy has caught up, and the client's sync has returned.
    Synced(ClientId, ServerId),
    /// The client has got a lock only after a lock-delay of this length.
    LockDelay(ClientId, Duration),
    /// A node has changed again since the client's last event, and the client has no watch.
    Unsent(ClientId),
    /// The client's session has ended, and at least so many nodes that it has owned are deleted.
    Ended(ClientId, usize),
    /// The deletion of the first client's node has sent an event to the others, and to nobody else.
    Woken(ClientId, Vec<ClientId>),
    /// The client has taken its session from the first server to the second.
    Moved(ClientId, ServerId, ServerId),
    /// The client has received the event about a node, and has then read that node.
    EventFirst(ClientId),
}

impl Trail {
    /// The lesson of what has happened since the start, if there is one, and a sentence that belongs below it.
    pub fn lesson(&self, view: &CoordinationView, protocol: Protocol) -> Vec<Sentence> {
        let sentence = |parts| Sentence::of_system(Urgency::Calm, parts);
        let mut second = None;
        let first = match self.find_lesson(view, protocol.has(Ability::Znodes)) {
            None => return Vec::new(),
            Some(Lesson::Stale(client, ServerCopy { server, lag, .. })) => {
                let lags = if lag == Lag::Behind {
                    " lags"
                } else {
                    " lagged"
                };
                words![
                    client,
                    " has read old data, because its server ",
                    server,
                    lags,
                    " behind."
                ]
            }
            Some(Lesson::Synced(client, server)) => {
                words![
                    "After ",
                    client,
                    "'s sync, the copy at ",
                    server,
                    " is up to date."
                ]
            }
            Some(Lesson::LockDelay(client, length)) => {
                words![
                    client,
                    " has got the lock only after a lock-delay of ",
                    length,
                    "."
                ]
            }
            Some(Lesson::Unsent(client)) => {
                words![client, " gets no event, because it has no watch any more."]
            }
            Some(Lesson::Ended(client, count)) => {
                let gone = verb(count, "znode is gone.", "znodes are gone.");
                words![client, "'s session has ended, and its ephemeral ", gone]
            }
            Some(Lesson::Woken(owner, woken)) => {
                // The state line begins with the lock's new holder.
                second = view.state.first().cloned();
                let only = if woken.len() == 1 { "only " } else { "" };
                words![
                    "The deletion of ",
                    owner,
                    "'s znode has woken ",
                    only,
                    &woken[..],
                    "."
                ]
            }
            Some(Lesson::Moved(client, from, to)) => {
                words![
                    client,
                    " has moved from ",
                    from,
                    " to ",
                    to,
                    ", and has kept its session."
                ]
            }
            Some(Lesson::EventFirst(client)) => {
                words![
                    client,
                    " has received the event before the answer to its read."
                ]
            }
        };
        std::iter::once(sentence(first)).chain(second).collect()
    }

    fn find_lesson(&self, view: &CoordinationView, has_znodes: bool) -> Option<Lesson> {
        let moved =
            || (self.moves.last()).map(|(client, from, to)| Lesson::Moved(*client, *from, *to));
        // The other services have words of their own for their nodes, and their watches last.
        if !has_znodes {
            return self.cause.clone();
        }
        let card = |arrow: &Arrow| view.clients.iter().find(|card| card.id == arrow.client);
        let of = |way| self.arrows.iter().filter(move |arrow| arrow.way == way);
        let is_firing = |card: &CardView| {
            (card.watches.iter())
                .any(|watch| matches!(watch.status, WatchStatus::Firing(_) | WatchStatus::Stalled))
        };
        let deleted = || {
            let owned = of(Way::Owned).next()?;
            // A client's write may have deleted the node, or have caused the events.
            if of(Way::Write).any(|write| write.node == owned.node) {
                return None;
            }
            if card(owned)?.session == SessionStatus::Ended {
                let own = of(Way::Owned).filter(|other| other.client == owned.client);
                return Some(Lesson::Ended(owned.client, own.count()));
            }
            let woken = distinct(of(Way::Event).map(|event| event.client));
            let is_lock = view.nodes.iter().any(|node| node.grant.is_some());
            // An event about another node may have another cause.
            let is_complete = !(self.has_hidden_event || view.clients.iter().any(is_firing))
                && of(Way::Event).all(|event| event.node == owned.node);
            (is_lock && is_complete && !woken.is_empty())
                .then_some(Lesson::Woken(owned.client, woken))
        };
        let unsent = || {
            Some(Lesson::Unsent(
                of(Way::Unsent).find(|arrow| !arrow.is_earlier())?.client,
            ))
        };
        let event_first = || {
            let [.., event, read] = &self.arrows[..] else {
                return None;
            };
            // A recipe reads again because of the event, so its order is no news.
            ((event.way, read.way) == (Way::Event, Way::Read)
                && (event.client, event.node) == (read.client, read.node)
                && card(read)?
                    .watches
                    .iter()
                    .all(|watch| watch.status == WatchStatus::Fired))
            .then_some(Lesson::EventFirst(read.client))
        };
        (self.cause.clone())
            .or_else(deleted)
            .or_else(unsent)
            .or_else(moved)
            .or_else(event_first)
    }
}
