//! Lets an invariant read each record once, so that its cost does not grow with the length of the run.

use super::{Program, Seat};
use crate::digest::Unhashed;
use crate::ids::ServerId;
use crate::sorted::SortedMap;

/// How far each server's log has been read. Keep one in [`Program::Memory`]. It is not hashed, so it adds no states to
/// an exhaustive search.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct LogCursor(Unhashed<SortedMap<ServerId, usize>>);

impl LogCursor {
    /// The records that a server's disk has confirmed since the last call.
    pub fn advance<'a, P: Program>(&mut self, seat: &Seat<'a, P>) -> &'a [P::Record] {
        let read = self.0.0.insert(seat.id, seat.records.len()).unwrap_or(0);
        // A log is shorter than before if its disk was wiped.
        seat.records.get(read..).unwrap_or(seat.records)
    }
}
