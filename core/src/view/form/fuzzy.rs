//! A fuzzy snapshot as a flow: the tree at each instant, the znodes that were copied from them, and the replay.

use std::sync::Arc;

use super::{Card, Edge, Entry, Flow, standing};
use crate::ids::ServerId;
use crate::scene::Tone;
use crate::sentence::{Sentence, Urgency, words};
use crate::sim::{FuzzySnapshot, World};
use crate::view::tree::shown;
use crate::zab::{Pair, Payload};
use crate::zookeeper::Txn;
use crate::zookeeper::{Data, Service};

const MAX_INSTANTS: usize = 5;
const MAX_ZNODES: usize = 4;

/// The states of the tree while the snapshot was taken, each with the words for its card.
fn instants(world: &World, id: ServerId, snapshot: &FuzzySnapshot) -> Vec<(Service, String)> {
    let mut state = snapshot.first.clone();
    let mut instants = vec![(state.clone(), "at the beginning".to_owned())];
    for entry in snapshot.transactions(world.server(id)) {
        entry.txn.apply(entry.zxid, &mut state);
        if instants
            .last()
            .is_some_and(|(last, _)| last.tree() != state.tree())
        {
            // The first instant stays, because the reader has copied from it.
            if instants.len() == MAX_INSTANTS {
                instants.remove(1);
            }
            let verb = match entry.txn.txn {
                Txn::Create { .. } => "create ",
                Txn::Delete { .. } => "delete ",
                Txn::SetData { .. } => "set ",
                _ => "",
            };
            instants.push((state.clone(), format!("after {verb}{}", Pair(entry.zxid))));
        }
    }
    instants
}

/// Draws the same few znodes of any state. A value has the hue of the instant that it comes from.
struct Chips<'a> {
    paths: Vec<&'a Arc<str>>,
    instants: &'a [(Service, String)],
}

impl Chips<'_> {
    fn hue(&self, state: &Service, path: &str) -> u8 {
        let version = |state: &Service| {
            state
                .tree()
                .get(path)
                .map(|znode| (znode.version(), znode.data().cloned()))
        };
        let first = self
            .instants
            .iter()
            .position(|(own, _)| version(own) == version(state));
        first.map_or(0, |place| place as u8 + 1)
    }

    fn chip(&self, state: &Service, path: &str) -> Option<(String, u8)> {
        let znode = state.tree().get(path)?;
        let data = znode.data().and_then(Data::text).unwrap_or_default();
        Some((
            format!("{path} {data} v{}", znode.version()),
            self.hue(state, path),
        ))
    }

    fn card(&self, stage: usize, title: &str, state: &Service, (note, tone): (&str, Tone)) -> Card {
        Card {
            stage,
            title: title.to_owned(),
            chips: self
                .paths
                .iter()
                .filter_map(|path| self.chip(state, path))
                .collect(),
            note: note.to_owned(),
            tone,
            ..Card::default()
        }
    }
}

/// The card of the snapshot, and the edges from the instants that its znodes come from.
fn copies(chips: &Chips<'_>, id: ServerId, snapshot: &FuzzySnapshot) -> (Card, Vec<Edge>) {
    let (last, title) = (chips.instants.len() - 1, format!("on {id}'s disk"));
    let (title, note) = match snapshot.state() {
        None => (format!("{id} copies"), ("not complete", Tone::Busy)),
        Some(_) if snapshot.is_torn => (title, ("matches no instant", Tone::Warning)),
        Some(_) => (title, ("matches one instant", Tone::Good)),
    };
    let mut card = chips.card(1, &title, &snapshot.first, note);
    (card.about, card.chips) = (Some(id.into()), Vec::new());
    let mut edges = Vec::new();
    for path in &chips.paths {
        let copy = snapshot.copies.iter().find(|(copied, _)| copied == *path);
        let rest = snapshot.state().map(|_| &chips.instants[last].0);
        let Some(state) = copy.map(|(_, state)| state).or(rest) else {
            continue;
        };
        card.chips.extend(chips.chip(state, path));
        let from = chips
            .instants
            .iter()
            .rposition(|(own, _)| own.last_zxid() <= state.last_zxid());
        edges.push(Edge {
            ends: (from.unwrap_or(0), last + 1),
            hue: chips.hue(state, path),
            is_used: true,
            ..Edge::default()
        });
    }
    (card, edges)
}

/// The tree after a replay of the transactions, and after one of the commands.
fn replays(world: &World, chips: &Chips<'_>, snapshot: &FuzzySnapshot) -> Option<[Card; 2]> {
    let mut state = snapshot.state().filter(|_| snapshot.is_replayed)?.clone();
    for entry in snapshot.transactions(None) {
        entry.txn.apply(entry.zxid, &mut state);
    }
    let right = chips
        .card(2, "", &chips.instants.last()?.0, ("", Tone::Good))
        .chips;
    let judged = |title, state: &Service, fault: String| {
        let mut card = chips.card(2, title, state, ("right", Tone::Good));
        if card.chips != right
            || !shown(state.tree())
                .map(|(path, _)| path)
                .eq(shown(chips.instants.last()?.0.tree()).map(|(path, _)| path))
        {
            (card.note, card.tone) = (format!("wrong: {fault}"), Tone::Bad);
        }
        Some(card)
    };
    let (by_commands, failure) = world.replay_commands(snapshot)?;
    let fault = failure.map_or_else(
        || "a write counts twice".to_owned(),
        |(request, code)| format!("{} fails with {}", request.verb(), code.name()),
    );
    Some([
        judged("transactions", &state, String::new())?,
        judged("if it were commands", &by_commands, fault)?,
    ])
}

/// What the latest fuzzy snapshot holds, for the state line.
pub(in crate::view) fn sentence(world: &World) -> Option<Sentence> {
    let (id, snapshot) = world.fuzzy_snapshot().filter(|_| cfg!(feature = "zab"))?;
    let words = match snapshot.state() {
        None if !world.is_copying(id) => " has not completed its snapshot, and never will.",
        None => " is copying its tree znode by znode, while writes go on.",
        Some(_) if snapshot.is_replayed => {
            " has restarted from its fuzzy snapshot, and replayed its log."
        }
        Some(_) if snapshot.is_torn => " has written a snapshot that matches no instant.",
        Some(_) => " has written a snapshot that happens to match one instant.",
    };
    Some(Sentence::of_system(Urgency::Calm, words![id, words]))
}

pub(super) fn flow(world: &World, _: &[Entry]) -> Flow {
    let Some((id, snapshot)) = world.fuzzy_snapshot().filter(|_| cfg!(feature = "zab")) else {
        return Flow::default();
    };
    let instants = instants(world, id, snapshot);
    // The copied znodes are drawn first, and then those that have changed.
    let mut paths: Vec<_> = snapshot
        .copies
        .iter()
        .map(|(path, _)| path)
        .filter(|path| &***path != "/")
        .collect();
    let all = || instants.iter().flat_map(|(state, _)| shown(state.tree()));
    let changed = all().filter(|(path, znode)| snapshot.first.tree().get(path) != Some(znode));
    for (path, _) in changed.chain(all()) {
        if !paths.contains(&path) && paths.len() < MAX_ZNODES {
            paths.push(path);
        }
    }
    paths.truncate(MAX_ZNODES);
    crate::sorting::SharedSort::shared_sort(&mut paths[..]);
    let chips = Chips {
        paths,
        instants: &instants,
    };
    let instant =
        |(state, title): &(Service, String)| chips.card(0, title, state, ("", Tone::Plain));
    let mut cards: Vec<_> = instants.iter().map(instant).collect();
    let (card, mut edges) = copies(&chips, id, snapshot);
    cards.push(card);
    for card in replays(world, &chips, snapshot).into_iter().flatten() {
        edges.push(Edge {
            ends: (instants.len(), cards.len()),
            is_used: card.tone == Tone::Good,
            ..Edge::default()
        });
        cards.push(card);
    }
    let clients = standing::clients(world).into_iter();
    Flow {
        stages: &["the tree", "the snapshot", "the replay"],
        cards,
        edges,
        aside: clients
            .map(|client| (client.into(), ("client".to_owned(), Tone::Quiet)))
            .collect(),
    }
}
