//! What to try next: acts that make sense in the state that a cluster is in.
//!
//! Ideas come from the state, in the order in which they teach something. Each is then tried on a
//! copy of the world: only those are suggested that are possible now and that soon make the state
//! line say what it would not say without them.

mod ideas;
#[cfg(test)]
mod tests;

use serde::Serialize;

use super::state::{SHOWN, state_of};
use crate::script::{Names, Step, execute, parse_line_with};
use crate::sentence::Urgency;
use crate::sim::World;
use crate::sorted::SortedSet;
use crate::time::Duration;

/// How soon the state line says something new.
const SOON: Duration = Duration::from_millis(2_000);

/// How often one looks at it meanwhile: less than the time that a message takes.
const STRIDE: Duration = Duration::from_millis(4);

/// How many acts are suggested at once, at most.
const MOST: usize = 3;

/// An act that makes sense now.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Suggestion {
    /// What it does, as a button says it: `crash S2, too`.
    pub label: String,
    /// The line of the command language that does it: `crash S2`.
    pub line: String,
}

/// Two or three acts that make sense now, the most instructive first. This simulates a few seconds:
/// ask when something has changed, not for every picture.
pub fn suggestions_of(world: &World) -> Vec<Suggestion> {
    if let Some(load) = world.load() {
        return super::load::suggestions(world, load);
    }
    let mut world = world.clone();
    world.observe(false);
    let mut untouched = SortedSet::new();
    listen(&mut world.clone(), |news| {
        untouched.insert(news);
        true
    });
    let makes_news = |idea: &Suggestion| {
        let mut tried = world.clone();
        let mut is_new = false;
        if carry_out(&mut tried, &idea.line) {
            listen(&mut tried, |news| {
                is_new = !untouched.contains(&news);
                !is_new
            });
        }
        is_new
    };
    let stop_dropping = (!world.network().dropped_kinds().is_empty()).then(|| Suggestion {
        label: "stop dropping messages".into(),
        line: "drop none".into(),
    });
    let ideas = stop_dropping
        .into_iter()
        .chain(super::file_server::ideas(&world));
    let ideas = ideas.chain(ideas::of(&world));
    // Several sources may propose the same act under different labels.
    let mut lines = SortedSet::new();
    let ideas = ideas.filter(|idea| lines.insert(idea.line.clone()));
    ideas.filter(makes_news).take(MOST).collect()
}

/// Lets time pass and hears what a screen would show, until `hear` has enough. The first sentence counts
/// twice: that it has become the first is news, too.
fn listen(world: &mut World, mut hear: impl FnMut((bool, String)) -> bool) {
    let end = world.now() + SOON;
    while world.now() < end {
        let before = world.event();
        world.run_until(world.now() + STRIDE);
        if world.event() == before {
            continue;
        }
        let shown = state_of(world).into_iter().take(SHOWN).enumerate();
        for (place, sentence) in shown {
            let is_lasting = sentence.urgency != Urgency::Passing;
            let news = sentence.news();
            if is_lasting && !(hear((place == 0, news.clone())) && hear((false, news))) {
                return;
            }
        }
    }
}

/// Carries a line out, if that is possible now.
pub(super) fn carry_out(world: &mut World, line: &str) -> bool {
    let names = Names {
        servers: Some(world.servers()),
        protocol: Some(world.settings().protocol),
        ..Names::default()
    };
    match parse_line_with(line, 1, &names) {
        Ok(Some(Step::Command { command, .. })) => execute(world, &command).is_ok(),
        _ => false,
    }
}
