//! The state line while a server lies. The other sentences rely on every server keeping the rules, so they stay silent.

use crate::sentence::{Sentence, Urgency, words};
use crate::sim::World;

pub(super) fn tell(world: &World) -> Vec<Sentence> {
    let lies = world.liars();
    let mut all: Vec<_> = lies
        .map(|(liar, lie)| words![liar, " lies: it ", lie.deed(), "."])
        .collect();
    if all.is_empty() {
        return Vec::new();
    }
    let liars = all.len();
    for node in world.nodes().iter().filter(|node| world.leads(node.id())) {
        let term = world.outline(node.id()).map_or(0, |leader| leader.term);
        all.push(words![node.id(), format!(" leads term {term}.")]);
    }
    if all.len() == liars {
        all.push(words!["No server leads."]);
    }
    let (lies, leaders) = all.split_at(liars);
    let sentence = |parts: &[Vec<_>]| {
        let spaced = parts.join(&words![" "][..]);
        Sentence::of_system(Urgency::Notable, spaced)
    };
    vec![sentence(leaders), sentence(lies)]
}
