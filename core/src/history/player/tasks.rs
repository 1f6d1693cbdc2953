//! Watches the goals of tasks, and tries their solutions.

use super::{Player, RunError};
use crate::history::{Goal, GoalProgress};
use crate::time::Time;

/// The most cards and questions of a script that a solution passes over.
const MAX_PAUSES: usize = 1_000;

impl Player {
    /// How far the run is towards a goal. From the first call on, this branch and those that fork from it judge the
    /// goal after every event that is not before `from`.
    pub fn watch(&mut self, goal: &Goal, from: Time) -> GoalProgress {
        let now = self.now();
        let branch = &mut self.branches[self.current];
        branch.goals.add(goal, from, branch.frontier.seen());
        branch.goals.progress(goal, now)
    }

    /// How many of the watched goals the branch has reached.
    pub fn goals_reached(&self) -> usize {
        self.branch().goals.count_reached()
    }

    /// Runs lines until a goal is reached, and then waits for it for up to [`Goal::TIMEOUT`]. Returns how many lines
    /// it has run. An error comes with the index of its line, or without one if the goal does not come about.
    pub fn solve(
        &mut self,
        goal: &Goal,
        lines: &[&str],
    ) -> Result<usize, (Option<usize>, RunError)> {
        let start = self.now();
        let is_reached = |run: &mut Self| run.watch(goal, start).reached.is_some();
        for (index, line) in lines.iter().enumerate() {
            if is_reached(self) {
                return Ok(index);
            }
            self.run(line).map_err(|error| (Some(index), error))?;
        }
        let deadline = self.now() + Goal::TIMEOUT;
        for _ in 0..MAX_PAUSES {
            if is_reached(self) || self.now() >= deadline {
                break;
            }
            self.go_on();
            self.advance(deadline.since(self.now()));
        }
        if is_reached(self) {
            return Ok(lines.len());
        }
        Err((None, self.not_yet(&goal.awaited(), Goal::TIMEOUT)))
    }
}
