//! Where the stories of any two runs part.

use crate::view::{Episode, Outcome};

/// The places of the first rows in which two stories differ. A place may be the end of its story. Acts are passed over,
/// because the reader knows how they differ, and so are requests and writes that still wait.
pub fn first_difference(stories: [&[Episode]; 2]) -> Option<[usize; 2]> {
    // A long run remembers only its latest rows, so both must begin at the same time.
    let begins = stories.iter().filter_map(|story| story.first());
    let since = begins.map(|episode| episode.row.line.time).max();
    let [mut one, mut other] = stories.map(|story| {
        story.iter().enumerate().filter(move |(_, episode)| {
            episode.is_consequence()
                && episode.outcome != Some(Outcome::Pending)
                && Some(episode.row.line.time) >= since
        })
    });
    loop {
        let next = [one.next(), other.next()];
        match next {
            [None, None] => return None,
            [Some((_, left)), Some((_, right))] if left.tells_same(right) => {}
            _ => {
                return Some(
                    [0, 1].map(|side| next[side].map_or(stories[side].len(), |(place, _)| place)),
                );
            }
        }
    }
}
