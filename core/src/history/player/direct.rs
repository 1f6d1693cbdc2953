//! Tells the direct writes of one instant in one row, such as those that a reader makes while the run is paused.

use super::Player;
use super::episodes::SCRIPT;
use crate::sim::DirectWrite;
use crate::view::direct::{self, Progress, WriteEnd};
use crate::view::news::Detail;
use crate::view::{Episode, News};

impl Player {
    pub(super) fn fold_direct_writes(&self, episodes: Vec<Episode>) -> Vec<Episode> {
        let (world, mut folded) = (self.world(), Vec::<Episode>::new());
        let write = |episode: &Episode| world.direct_write(episode.direct_write()?);
        let is_scripts = |episode: &Episode| self.is_scripts(episode.row.line.event);
        let end_of = |write: &DirectWrite| {
            self.branch()
                .outcomes
                .writes
                .stage(write, world.event())?
                .end
                .as_ref()
        };
        let loss = |write| match end_of(write)? {
            (_, WriteEnd::Lost(loss, _)) => Some(*loss),
            _ => None,
        };
        for mut episode in episodes {
            let Some(own) = write(&episode) else {
                folded.push(episode);
                continue;
            };
            episode.is_write = true;
            let earlier = folded.pop_if(|earlier| {
                write(earlier).is_some_and(|other| {
                    (other.server, other.entry.position + 1) == (own.server, own.entry.position)
                        && earlier.row.line.time == episode.row.line.time
                        && is_scripts(earlier) == is_scripts(&episode)
                        && self.write_progress(other) == self.write_progress(own)
                        && loss(other) == loss(own)
                })
            });
            episode.row.facts = 1 + earlier.map_or(0, |earlier| earlier.row.facts);
            folded.push(episode);
        }
        // Only a row that is complete gets its words, because they take a look at each of its writes.
        for episode in &mut folded {
            let Some(own) = write(episode) else {
                continue;
            };
            let end = own.number as usize;
            let writes = &world.direct_writes()[end - episode.row.facts..end];
            let actor = if is_scripts(episode) { SCRIPT } else { "you" };
            let (line, values) = (&mut episode.row.line, direct::values(writes));
            line.text = format!("{actor} asked {} for {values}", own.server);
            direct::amend(world, writes, self.write_progress(own), line);
            let latest = writes
                .iter()
                .filter_map(end_of)
                .max_by_key(|(record, _)| record.event);
            episode.news =
                latest.map(|(record, end)| News::new(record, Detail::Write(writes.to_vec(), *end)));
        }
        folded
    }

    /// Only the progress of an open write comes from the present logs.
    fn write_progress(&self, write: &DirectWrite) -> Progress {
        let stage = self
            .branch()
            .outcomes
            .writes
            .stage(write, self.world().event());
        match stage
            .filter(|stage| stage.is_final)
            .and_then(|stage| stage.end.as_ref())
        {
            Some((_, WriteEnd::Lost(..))) if write.committed.is_none() => {
                Progress::Overruled(Vec::new())
            }
            _ => Progress::of(self.world(), write),
        }
    }
}
