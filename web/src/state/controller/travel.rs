//! Moves within the run: by events, by key moments, and by the parts of a lesson.

use quorumscope_core::history::{MarkKind, Player};
use quorumscope_core::time::Time;

use super::{Controller, Host, Pictures};
use crate::FULL;
use crate::state::action::Action;
use crate::state::model::Model;

impl<P: Pictures> Controller<P> {
    /// Moves the run with `go`, unless the second run of a comparison knows how to move both for this action.
    pub(super) fn travel(
        &mut self,
        model: &mut Model,
        action: &Action,
        go: impl FnOnce(&mut Model),
    ) {
        self.following.step = None;
        let beside = self.beside.as_mut().filter(|_| FULL);
        if !beside.is_some_and(|beside| beside.travel(model, action)) {
            go(model);
        }
        if FULL {
            model.print_answers();
        }
    }

    /// Pauses, and moves the player with `go`.
    pub(super) fn jump(&mut self, model: &mut Model, action: &Action, go: fn(&mut Player) -> bool) {
        self.travel(model, action, |model| {
            model.pause();
            go(model.player_mut());
        });
    }

    /// Moves `by` steps of a figure, or of the path at one of whose steps the run stands. Any other run moves with `go`.
    pub(super) fn step(
        &mut self,
        model: &mut Model,
        action: &Action,
        by: isize,
        go: fn(&mut Player) -> bool,
    ) {
        let of_figure = model.performance().map(|performance| performance.step);
        if of_figure.is_some_and(|step| model.go_to_step(step.saturating_add_signed(by))) {
            return;
        }
        match self.following.step.filter(|_| FULL) {
            Some(step) => self.go_to_step(model, step.saturating_add_signed(by)),
            None => self.jump(model, action, go),
        }
    }
}

/// The times at which the script has spoken.
fn notes(player: &Player) -> impl DoubleEndedIterator<Item = Time> {
    let marks = player.tape().marks.iter();
    marks.filter_map(|mark| (mark.kind == MarkKind::Note).then_some(mark.at))
}

/// A reader who has gone back sees again what led to the next part of a lesson.
pub(super) fn next_note(model: &mut Model, host: &impl Host) {
    if model.player().quiz().is_some() {
        return model.skip_to_verdict(|| host.clock());
    }
    model.pause();
    let now = model.player().now();
    let next = notes(model.player()).find(|at| *at > now);
    match next {
        Some(at) => model.play_until(at),
        None => model.pass_over(),
    }
}

pub(super) fn previous_note(model: &mut Model) {
    model.pause();
    let now = model.player().now();
    let previous = notes(model.player()).rfind(|at| *at < now);
    if let Some(at) = previous {
        model.seek(at);
    }
}
