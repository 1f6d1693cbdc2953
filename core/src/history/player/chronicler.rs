//! Keeps the chronicle of a run, by a replay that follows its reader. The run itself keeps nothing for that.

use super::super::cursor::Cursor;
use super::Player;
use crate::time::Time;
use crate::view::form::{Chronicle, Entry};

/// A chronicle begins at least so many moves before the reader, if the run has as many.
const BEHIND: u64 = 6_000;

/// Takes down what has happened up to the place where a run is watched.
#[derive(Clone, Debug, Default)]
pub struct Chronicler {
    /// The branch, the first move of the chronicle, and how far the replay is.
    replay: Option<(usize, u64, Cursor)>,
    chronicle: Chronicle,
}

impl Chronicler {
    /// The entries up to the reader's place, the oldest first.
    pub fn follow(&mut self, player: &Player) -> &[Entry] {
        let (branch, reader) = (player.branch(), player.cursor().moves);
        let begin = player.keyframe(reader.saturating_sub(BEHIND));
        self.replay.take_if(|(own, first, place)| {
            let is_cut = reader < place.moves && self.chronicle.begins_after(reader);
            *own != player.current || *first > reader || place.moves < begin.moves || is_cut
        });
        let (.., place) = self.replay.get_or_insert_with(|| {
            let mut place = begin.clone();
            place.world.observe(true);
            self.chronicle = Chronicle::default();
            self.chronicle.take(place.moves, &place.world, &[]);
            (player.current, place.moves, place)
        });
        while place.moves < reader && place.replay(&branch.recording.commands, Time::MAX) {
            let told = place.world.take_records();
            self.chronicle.take(place.moves, &place.world, &told);
        }
        self.chronicle.until(reader)
    }
}
