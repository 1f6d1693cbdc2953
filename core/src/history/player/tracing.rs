//! A run as a diagram, taken down by a replay that goes along beside its reader.
//!
//! The run itself keeps no message that has arrived. What its reader looks at is replayed from the
//! nearest keyframe, and then event by event as the run goes on.

use super::super::cursor::Cursor;
use super::Player;
use crate::time::{Duration, Time};
use crate::view::Diagram;

/// So many moves before the place of the reader are taken down at least, if there are as many,
const BEHIND: u64 = 2_048;
/// and so many after it at most.
const AHEAD: u64 = 4_096;
/// What a reader wants to see before the instant that is watched.
const MARGIN: Duration = Duration::from_millis(600);

/// Takes down what happens around the place where a run is watched.
#[derive(Clone, Debug, Default)]
pub struct Tracer {
    trail: Option<Trail>,
}

#[derive(Clone, Debug)]
struct Trail {
    /// The branch that it follows.
    branch: usize,
    place: Cursor,
    diagram: Diagram,
}

impl Tracer {
    /// What was taken down.
    pub fn diagram(&self) -> Option<&Diagram> {
        self.trail.as_ref().map(|trail| &trail.diagram)
    }

    /// How many moves there are between what was taken down and where the reader is.
    pub fn distance(&self, player: &Player) -> u64 {
        let reader = player.cursor().moves;
        let place = self.trail.as_ref().map_or(0, |trail| trail.place.moves);
        reader.saturating_sub(place)
    }

    /// Takes down what there is around the place of the reader.
    pub fn follow(&mut self, player: &Player) {
        let branch = player.branch();
        let (end, reader) = (&branch.frontier.cursor, player.cursor().moves);
        let begin = player.keyframe(reader.saturating_sub(BEHIND));
        let now = player.now();
        let is_of_use = |trail: &Trail| {
            let diagram = &trail.diagram;
            trail.branch == player.current
                && trail.place.moves <= end.moves
                && trail.place.moves + AHEAD >= reader
                && (diagram.from + MARGIN <= now || diagram.from <= begin.world.now())
        };
        if !self.trail.as_ref().is_some_and(is_of_use) {
            let mut place = begin.clone();
            place.world.observe(true);
            self.trail = Some(Trail {
                branch: player.current,
                diagram: Diagram::begin(&place.world),
                place,
            });
        }
        let Some(Trail { place, diagram, .. }) = &mut self.trail else {
            return;
        };
        let last = end.moves.min(reader + AHEAD);
        while place.moves < last && place.replay(&branch.recording.commands, Time::MAX) {
            let told = place.world.take_records();
            diagram.take(&place.world, &told);
        }
        if place.moves == end.moves {
            diagram.reach(end.world.now());
        }
    }
}
