//! The goal of a task beside a figure. The core judges it; this only tells it where the task starts.

use quorumscope_core::history::{Goal, GoalProgress};
use quorumscope_core::script::Names;
use quorumscope_core::time::Time;

use super::Model;

impl Model {
    /// Reads the text after a task's `until`.
    pub(crate) fn goal(&self, until: &str) -> Result<Goal, String> {
        let names = Names::for_grammar(self.player.world().settings().protocol);
        Goal::parse(until, &names).map_err(|error| error.problem.to_string())
    }

    /// How far the run is towards a goal. From now on it is watched, also after "Start again".
    pub(crate) fn watch(&mut self, goal: &Goal) -> GoalProgress {
        // A cluster that has not begun meets many a goal, such as `no leader`.
        let from = self.origin.now().max(Time::from_micros(1));
        self.origin.watch(goal, from);
        self.player.watch(goal, from)
    }
}
