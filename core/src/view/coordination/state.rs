//! The state line above the picture of the clients.

use super::{CardView, CoordinationView, NodeView, SessionStatus, WatchStatus};
use crate::sentence::{Part, Sentence, Topic, Urgency, verb, words};
use crate::sorting::SharedSort;
use crate::zookeeper::path::parent;

/// The cluster's sentences in `view.state`, reordered, with sentences about what the picture shows.
pub(super) fn state_line(view: &CoordinationView) -> Vec<Sentence> {
    let (mut line, cluster): (Vec<_>, Vec<_>) = view.state.iter().cloned().partition(|it| {
        matches!(
            it.topic,
            Topic::Client | Topic::Session | Topic::Read | Topic::Lock
        ) && it.urgency != Urgency::Passing
    });
    // A lock or a session that ends matters more than the attempts to connect.
    line.shared_sort_by_key(|it| it.topic == Topic::Client);
    let cards = || view.clients.iter();
    let news = [
        view.nodes
            .windows(2)
            .find_map(|pair| next_in_queue(view, &pair[0], &pair[1])),
        cards().find_map(changing_watch),
        cards().find_map(stale_belief),
        cards().find_map(held_watch),
        last_event(view),
        cards().find_map(ended_session),
        view.nodes
            .iter()
            .find_map(ownership)
            .or_else(|| connections(view)),
    ];
    line.extend(news.into_iter().flatten().map(|parts| Sentence {
        topic: Topic::Client,
        urgency: Urgency::Calm,
        parts,
    }));
    // A cluster that is stuck or elects a leader explains why clients wait, so it stays in sight.
    let (urgent, calm): (Vec<_>, Vec<_>) = cluster.into_iter().partition(|it| {
        it.urgency == Urgency::Stuck
            || it.urgency == Urgency::Deciding && it.topic == Topic::Leadership
    });
    let rest = line.split_off(line.len().min(1));
    [line, urgent, rest, calm].concat()
}

/// A sentence for each running client whose last write was refused.
pub(super) fn refusals(world: &crate::sim::World) -> impl Iterator<Item = Sentence> {
    let running = world
        .clients()
        .filter(|(_, node)| !super::cards::has_ended(*node));
    running.filter_map(|(id, node)| {
        let (verb, code) = super::beliefs::refusal(node.process())?;
        Some(Sentence {
            topic: Topic::Client,
            urgency: Urgency::Notable,
            parts: words![
                id,
                "'s last request, a ",
                verb,
                ", failed with ",
                code.name(),
                "."
            ],
        })
    })
}

fn next_in_queue(view: &CoordinationView, ahead: &NodeView, node: &NodeView) -> Option<Vec<Part>> {
    let follows =
        parent(&ahead.path) == parent(&node.path) && node.position? == ahead.position? + 1;
    let (next, holder) = (node.owner?, ahead.owner?);
    (follows && ahead.grant.is_some() && node.grant.is_none()).then(|| {
        words![
            next,
            " is next, because its ",
            view.node_word,
            " has the lowest number after ",
            holder,
            "'s."
        ]
    })
}

fn changing_watch(card: &CardView) -> Option<Vec<Part>> {
    card.watches.iter().find_map(|watch| {
        let news = match watch.status {
            WatchStatus::Firing(_) => {
                words![" has fired. ", card.id, " has not seen the event yet."]
            }
            WatchStatus::Lost => words![
                " is lost until ",
                card.id,
                " sets it again on a new connection."
            ],
            WatchStatus::Held(_) | WatchStatus::Fired => return None,
        };
        Some(words![
            card.id,
            "'s watch on ",
            Part::Znode(watch.path.clone()),
            news
        ])
    })
}

fn held_watch(card: &CardView) -> Option<Vec<Part>> {
    card.watches.iter().find_map(|watch| {
        let WatchStatus::Held(server) = watch.status else {
            return None;
        };
        let path = Part::Znode(watch.path.clone());
        let holds = words![server, " holds ", card.id, "'s watch on ", path];
        let again = words![card.id, " sets the watch again when it reconnects."];
        Some(words![holds, ". If ", server, " crashes, ", again])
    })
}

fn stale_belief(card: &CardView) -> Option<Vec<Part>> {
    let belief = card.beliefs.iter().find(|belief| belief.stale)?;
    Some(words![
        card.id,
        " believes that ",
        &*belief.text,
        ", but that is no longer true."
    ])
}

fn last_event(view: &CoordinationView) -> Option<Vec<Part>> {
    let events = view
        .clients
        .iter()
        .filter_map(|card| Some((card.id, card.inbox.last()?)));
    let (_, event) = events.clone().max_by_key(|(_, event)| event.time)?;
    let alike = events.filter(|(_, it)| it.path == event.path && it.change == event.change);
    let ids: Vec<_> = alike.map(|(id, _)| id).collect();
    let have = words![&ids[..], verb(ids.len(), " has", " have")];
    let news = words![Part::Znode(event.path.clone()), " ", event.change];
    Some(words![have, " received the event that ", news, "."])
}

fn ended_session(card: &CardView) -> Option<Vec<Part>> {
    (card.session == SessionStatus::Ended).then(|| words![card.id, "'s session has ended."])
}

fn ownership(node: &NodeView) -> Option<Vec<Part>> {
    let path = Part::Znode(node.path.clone());
    Some(words![node.owner?, "'s session owns ", path, "."])
}

fn connections(view: &CoordinationView) -> Option<Vec<Part>> {
    let connected = view.clients.iter().filter(|card| card.state == "connected");
    let ids: Vec<_> = connected.map(|card| card.id).collect();
    let are = verb(ids.len(), " is connected.", " are connected.");
    (!ids.is_empty()).then(|| words![&ids[..], are])
}
