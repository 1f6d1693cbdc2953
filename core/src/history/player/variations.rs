//! Branches that repeat a run with one difference: without one act, or under other settings.

use serde::{Deserialize, Serialize};

use super::super::branch::Branch;
use super::super::repeat::Repeat;
use super::{Player, Position, RunError};
use crate::script::{Command, Header, Protocol};
use crate::time::Time;

/// An undoing: the branch that it left, the branch that it went to, and how many commands that one had then.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct Undone {
    pub(super) from: usize,
    pub(super) to: usize,
    commands: usize,
    /// The reader's places before and after it. An archive does not keep them.
    #[serde(skip)]
    places: Option<(Position, Position)>,
}

impl Undone {
    /// The undoing as the archive of `player` holds it.
    pub(super) fn archived(&self, player: &Player) -> Self {
        Self {
            from: player.archived_id(self.from as u32) as usize,
            to: player.archived_id(self.to as u32) as usize,
            places: None,
            ..*self
        }
    }
}

/// Whether two headers give the same cluster, whichever release has recorded them.
pub(super) fn is_same_cluster(one: &Header, other: &Header) -> bool {
    let behaviour = one.behaviour;
    *one == Header {
        behaviour,
        ..other.clone()
    }
}

fn as_meant(branch: &Branch) -> impl Iterator<Item = (Time, Option<Command>)> {
    let commands = branch.recording.commands.iter().enumerate();
    commands.map(|(place, timed)| (timed.at, branch.meant(place)))
}

impl Player {
    /// Lets the reader undo the commands of the opened script, too. That suits a recording, whose commands were somebody's acts.
    pub const fn let_undo_script(&mut self) {
        self.undoes_script = true;
    }

    /// Makes the commands from the place `first` on one act, which is undone as a whole. If one of them says `leader`, the
    /// servers that they name keep their places beside the leader when the act is repeated in another cluster.
    pub fn join_commands(&mut self, first: usize) {
        let done = self.commands_done();
        for execution in self.branch_mut().executions[..done]
            .iter_mut()
            .skip(first + 1)
        {
            execution.continues |= execution.is_readers;
        }
    }

    /// What the command at `place` means at the end of `other`, which began with as many servers. If it means
    /// nothing there, the command comes as it was meant here, with the reason.
    pub(crate) fn adapted(&self, place: usize, other: &Self) -> Option<(Command, Option<String>)> {
        let asked = self.branch().meant(place)?;
        let (world, founders) = (
            &other.branch().frontier.cursor.world,
            other.header().servers,
        );
        let adapted = self.branch().origin(place).adapt(&asked, world, founders);
        Some(match adapted {
            Ok(command) => (command, None),
            Err(unmatched) => (asked, Some(unmatched.to_string())),
        })
    }

    /// The place in [`Self::commands`] of the latest command up to now that can be undone.
    pub fn last_undoable(&self) -> Option<usize> {
        (0..self.commands_done()).rfind(|place| self.as_run().can_undo(*place))
    }

    /// Whether the reader has acted or opened a branch, so that the run is more than its script.
    pub fn is_edited(&self) -> bool {
        let executions = &self.branches[0].executions;
        self.kept_branches().count() > 1
            || executions
                .last()
                .is_some_and(|execution| execution.is_readers)
    }

    /// Whether [`Self::undo`] has led to this branch, and the reader has not acted since.
    pub fn can_redo(&self) -> bool {
        let here = (self.current, self.commands().len());
        let last = self.undone.last();
        last.is_some_and(|undone| (undone.to, undone.commands) == here)
    }

    /// Returns to the branch that the latest [`Self::undo`] has left, at the same instant. Returns whether there is one.
    pub fn redo(&mut self) -> bool {
        let can_redo = self.can_redo();
        let Some(undone) = self.undone.pop_if(|_| can_redo) else {
            return false;
        };
        match undone.places {
            // Several moves may share an instant, and a script's pause may have kept the undo from reaching that instant.
            Some((before, after)) if after == self.position() => {
                self.current = undone.from;
                self.go_live();
                self.go_to(before);
            }
            _ => self.join(undone.from),
        }
        true
    }

    /// Goes to this instant on another branch, which grows if it is shorter.
    fn join(&mut self, branch: usize) {
        let now = self.now();
        self.current = branch;
        self.go_live();
        self.advance(now.since(self.now()));
        self.seek(now);
    }

    /// The place in [`Self::commands`] of the reader's latest act up to now.
    pub fn last_act(&self) -> Option<usize> {
        let done = &self.branch().executions[..self.commands_done()];
        done.iter().rposition(|execution| execution.is_readers)
    }

    /// Goes to the run of this branch's script without the act at `place`, at the same instant. The old branch is
    /// kept. Returns a sentence for each later command that is refused now.
    pub fn undo(&mut self, place: usize) -> Result<Vec<String>, RunError> {
        self.undo_by(|player| player.leave_out(place))
    }

    /// Whether the reader's latest change is that of [`Self::vary`] or [`Self::cross`], with no act after it.
    pub fn is_just_varied(&self) -> bool {
        self.varied_from().is_some()
    }

    /// Returns to the cluster from before that change, at the same instant. [`Self::redo`] takes that back.
    pub fn undo_variation(&mut self) {
        if let Some(branch) = self.varied_from() {
            // Going to a branch that exists does not fail.
            let _ = self.undo_by(|player| {
                player.join(branch);
                Ok(Vec::new())
            });
        }
    }

    /// The nearest branch with another protocol or other settings that this one comes from, if this one only repeats its acts.
    fn varied_from(&self) -> Option<usize> {
        let mut place = self.branch().from?.0 as usize;
        while is_same_cluster(&self.branches[place].recording.header, self.header()) {
            place = self.branches[place].from?.0 as usize;
        }
        let earlier = &self.branches[place];
        (!earlier.is_removed && self.branch().only_repeats(earlier)).then_some(place)
    }

    /// Lets `leave` go to another branch, and notes the way back for [`Self::redo`].
    fn undo_by(
        &mut self,
        leave: impl FnOnce(&mut Self) -> Result<Vec<String>, RunError>,
    ) -> Result<Vec<String>, RunError> {
        let (from, before, continues) = (self.current, self.position(), self.can_redo());
        let refused = leave(self)?;
        if !continues {
            self.undone.clear();
        }
        self.undone.push(Undone {
            from,
            to: self.current,
            commands: self.commands().len(),
            places: Some((before, self.position())),
        });
        Ok(refused)
    }

    fn leave_out(&mut self, place: usize) -> Result<Vec<String>, RunError> {
        let Some(undone) = self.commands().get(place) else {
            return Err(RunError::NotSo(format!(
                "this branch has a command {}",
                place + 1
            )));
        };
        let name = format!("without {}", undone.command);
        let (now, end) = (self.now(), self.end());
        let mut kept = self.commands().to_vec();
        let act = self.branch().act_at(place);
        kept.drain(act.clone());
        let is_same = |branch: &Branch| {
            !branch.is_removed
                && branch.recording.commands == kept
                && branch.recording.header == *self.header()
        };
        if let Some(same) = self.branches.iter().position(is_same) {
            self.join(same);
            return Ok(Vec::new());
        }
        self.check_room()?;
        let later = self.branch().repeats(act.end, false);
        self.seek_move(self.branch().executions[act.start].moves);
        self.fork(name)?;
        Ok(self.repeat(later, now, end))
    }

    /// Opens a branch with the header of the script `header`, repeats this branch's commands on it at their times, and
    /// goes to the same instant. A command that comes too early there waits, and all that follows it is later by as much.
    /// Returns a sentence for each command that is refused nevertheless.
    pub fn vary(&mut self, header: &str, name: &str) -> Result<Vec<String>, RunError> {
        let opened = Self::open_header(header)?;
        // Other settings may elect another server, so `crash leader` keeps its word.
        let all = self.branch().repeats(0, true);
        self.repeat_on(opened, name, all)
    }

    /// Like [`Self::vary`], for a cluster that understands only the commands that `keeps` accepts. If a branch with that
    /// header and these commands exists, the reader goes there, and so back to where an untouched crossing came from.
    pub fn cross(
        &mut self,
        header: &str,
        name: &str,
        keeps: &dyn Fn(&Command) -> bool,
    ) -> Result<Vec<String>, RunError> {
        let opened = Self::open_header(header)?;
        let mut kept = self.branch().repeats(0, true);
        // The caller knows the commands as they were asked for.
        let mut asked = (0..kept.len()).filter_map(|place| self.asked(place));
        kept.retain(|_| asked.next().is_some_and(keeps));
        let is_same = |branch: &Branch| {
            let is_crossing = branch.from == Some((self.current as u32, Time::ZERO))
                && branch.recording.commands.len() == kept.len()
                && branch.only_repeats(self.branch());
            let commands = kept.iter().map(|own| (own.at, Some(own.command.clone())));
            !branch.is_removed
                && is_same_cluster(&branch.recording.header, opened.header())
                && (is_crossing || as_meant(branch).eq(commands))
        };
        let origin = self.crossed_from(opened.header().protocol);
        if let Some(same) = origin.or_else(|| self.branches.iter().rposition(is_same)) {
            self.join(same);
            return Ok(Vec::new());
        }
        self.repeat_on(opened, name, kept)
    }

    /// The branch that this one has left, if it runs `protocol` and has every command of this one.
    fn crossed_from(&self, protocol: Protocol) -> Option<usize> {
        let place = self.branch().from?.0 as usize;
        let parent = &self.branches[place];
        let has_all = !parent.is_removed && self.branch().only_repeats(parent);
        (has_all && parent.recording.header.protocol == protocol).then_some(place)
    }

    /// Makes the current branch of another run a branch of this one, and goes to the place of that run's reader.
    pub fn graft(&mut self, mut other: Self, name: &str) -> Result<(), RunError> {
        self.check_room()?;
        self.branches.push(Branch {
            name: name.to_owned(),
            from: Some((self.current as u32, Time::ZERO)),
            inherited: 0,
            // The title is the run's, but no step of another cluster has the words of this one.
            deck: self.deck().filtered(|_| false),
            ..other.branches.swap_remove(other.current)
        });
        (self.current, self.past) = (self.branches.len() - 1, other.past);
        self.revision += 1;
        Ok(())
    }

    fn open_header(header: &str) -> Result<Self, RunError> {
        Self::open(header).map_err(|errors| RunError::Line(errors.errors[0].clone()))
    }

    fn repeat_on(
        &mut self,
        opened: Self,
        name: &str,
        commands: Vec<Repeat>,
    ) -> Result<Vec<String>, RunError> {
        let (now, end) = (self.now(), self.end());
        self.graft(opened, name)?;
        Ok(self.repeat(commands, now, end))
    }

    fn repeat(&mut self, commands: Vec<Repeat>, now: Time, end: Time) -> Vec<String> {
        let (refused, now) = self.branch_mut().repeat(commands, now, end);
        self.seek(now);
        refused
    }
}
