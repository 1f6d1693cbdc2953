//! Branches that repeat a run with one difference: without one act, or under other settings.

use super::super::branch::{Branch, Moved};
use super::{MAX_BRANCHES, Player, RunError};
use crate::history::Timed;
use crate::script::Command;
use crate::time::Time;

/// A command to be repeated, and whether the reader gave it.
type Repeat = (Timed, bool);

impl Player {
    /// The place in [`Self::commands`] of the reader's latest act up to now.
    pub fn last_act(&self) -> Option<usize> {
        let done = &self.branch().deeds[..self.commands_done()];
        done.iter().rposition(|deed| deed.is_readers)
    }

    /// Goes to the run of this branch's script without the command at `place`, at the same instant. The old branch is
    /// kept. Returns a sentence for each later command that is refused now.
    pub fn undo(&mut self, place: usize) -> Result<Vec<String>, RunError> {
        let Some(undone) = self.commands().get(place) else {
            return Err(RunError::NotSo(format!(
                "this branch has a command {}",
                place + 1
            )));
        };
        let name = format!("without {}", undone.command);
        let (now, end) = (self.now(), self.end());
        let mut kept = self.commands().to_vec();
        kept.remove(place);
        let is_same = |branch: &Branch| {
            branch.recording.commands == kept && branch.recording.header == *self.header()
        };
        if let Some(same) = self.branches.iter().position(is_same) {
            self.current = same;
            self.go_live();
            self.advance(now.since(self.now()));
            self.seek(now);
            return Ok(Vec::new());
        }
        self.check_room()?;
        let later = self.repeats(place + 1, |_, timed| &timed.command);
        self.seek_move(self.branch().deeds[place].moves);
        self.fork(name)?;
        Ok(self.repeat(later, now, end))
    }

    /// Opens a branch with the header of the script `header`, repeats this branch's commands on it at their times, and
    /// goes to the same instant. Returns a sentence for each command that is refused there.
    pub fn vary(&mut self, header: &str, name: &str) -> Result<Vec<String>, RunError> {
        self.check_room()?;
        let opened =
            Self::open(header).map_err(|errors| RunError::Line(errors.errors[0].clone()))?;
        let (now, end) = (self.now(), self.end());
        // Other settings may elect another server, so `crash leader` keeps its word.
        let all = self.repeats(0, |asked, _| asked);
        self.branches
            .extend(opened.branches.into_iter().map(|branch| Branch {
                name: name.to_owned(),
                from: Some((self.current as u32, Time::ZERO)),
                ..branch
            }));
        self.current = self.branches.len() - 1;
        self.go_live();
        Ok(self.repeat(all, now, end))
    }

    fn check_room(&self) -> Result<(), RunError> {
        if self.branches.len() == MAX_BRANCHES {
            return Err(RunError::Full);
        }
        Ok(())
    }

    /// The commands from `first` on. `wording` picks between a command as it was asked for and as it was recorded.
    fn repeats(
        &self,
        first: usize,
        wording: impl for<'a> Fn(&'a Command, &'a Timed) -> &'a Command,
    ) -> Vec<Repeat> {
        let branch = self.branch();
        let commands = branch
            .recording
            .commands
            .iter()
            .zip(&branch.deeds)
            .enumerate();
        let repeats = commands.skip(first).map(|(place, (timed, deed))| {
            let command = wording(branch.asked(place).unwrap_or(&timed.command), timed).clone();
            (
                Timed {
                    at: timed.at,
                    command,
                },
                deed.is_readers,
            )
        });
        repeats.collect()
    }

    fn repeat(&mut self, commands: Vec<Repeat>, now: Time, end: Time) -> Vec<String> {
        let mut refused = Vec::new();
        let branch = self.branch_mut();
        let reach = |branch: &mut Branch, until| {
            while matches!(branch.go_on(until), Moved::On | Moved::Violation) {}
        };
        for (Timed { at, command }, is_readers) in commands {
            reach(branch, at);
            match branch.act(&command) {
                Ok(_) => branch.attribute_last(is_readers),
                Err(why) => refused.push(format!("at {at} {command}: {why}")),
            }
        }
        reach(branch, end);
        self.seek(now);
        refused
    }
}
