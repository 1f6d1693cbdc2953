//! A replay beside the run, which keeps the record of causes.

use super::super::cursor::Cursor;
use super::Player;
use crate::ids::EventId;
use crate::sim::World;
use crate::time::Time;
use crate::view::causes::Trace;

/// The most moves of one trace: about two minutes of five idle servers.
pub(super) const MAX_MOVES: u64 = 40_000;

#[derive(Clone, Debug)]
pub(super) struct Replay {
    cursor: Cursor,
    pub(super) trace: Trace,
}

impl Replay {
    /// Begins before the first event at `time`.
    pub(super) fn before_time(player: &Player, time: Time) -> Self {
        let earlier = time.as_micros().checked_sub(1).map(Time::from_micros);
        Self::begin(
            player,
            &player.branch().keyframes.before(time).cursor,
            |_| earlier,
        )
    }

    /// Begins `behind` events before `event`.
    pub(super) fn before_event(player: &Player, event: EventId, behind: u64) -> Self {
        let first = EventId::new(event.number().saturating_sub(behind));
        Self::begin(
            player,
            &player.branch().keyframes.before_event(first).cursor,
            |world| (world.event() < first).then_some(Time::MAX),
        )
    }

    /// Runs from a keyframe without a trace, for as long as `until` names a time to run to.
    fn begin(player: &Player, keyframe: &Cursor, until: impl Fn(&World) -> Option<Time>) -> Self {
        let (mut cursor, branch) = (keyframe.clone(), player.branch());
        cursor.world.observe(false);
        while cursor.moves < branch.frontier.cursor.moves
            && until(&cursor.world)
                .is_some_and(|until| cursor.replay(&branch.recording.commands, until))
        {}
        Self {
            trace: Trace::begin(&mut cursor.world),
            cursor,
        }
    }

    pub(super) const fn world(&self) -> &World {
        &self.cursor.world
    }

    pub(super) const fn is_full(&self) -> bool {
        self.trace.len() as u64 >= MAX_MOVES
    }

    /// Makes the next move of the branch if it is due by `until`, and if the trace has room.
    fn step(&mut self, player: &Player, until: Time) -> bool {
        let (branch, commands) = (player.branch(), self.cursor.commands);
        let has_moved = !self.is_full()
            && self.cursor.moves < branch.frontier.cursor.moves
            && self.world().now() <= until
            && self.cursor.replay(&branch.recording.commands, until);
        if has_moved {
            self.trace
                .take(&mut self.cursor.world, self.cursor.commands > commands);
        }
        has_moved
    }

    pub(super) fn run_until(&mut self, player: &Player, until: Time) {
        while self.step(player, until.min(player.end())) {}
    }

    /// Replays an event, and returns its moment.
    pub(super) fn reach(&mut self, player: &Player, event: EventId) -> Option<usize> {
        while self.world().event() < event && self.step(player, Time::MAX) {}
        self.trace.moment_of(event)
    }
}
