//! Keeps the change that the ring and the logs show. Finding it takes a replay, so it outlasts a frame.

use std::sync::Arc;

use quorumscope_core::history::{Cue, Player, Position};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::change::{Change, Subject};
use quorumscope_core::view::{PathView, Scope, View};

use super::log_window::end_of;
use super::model::Model;

/// At how many steps of a lecture the logs are measured.
const MAX_MEASURED: usize = 24;

/// The part of the run whose change is shown.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Stretch {
    /// A step that rests, from its start to its end.
    Step(Position, Position, Subject),
    /// The first step of a lecture, which ends here.
    Opening(Position),
    /// The instants of the path of a row of the story.
    Row(Vec<Time>),
}

impl Stretch {
    /// The stretch of a row's path, once the run has passed it.
    pub(crate) fn of_row(path: &PathView, now: Time) -> Option<Self> {
        let times: Vec<_> = path.steps.iter().map(|step| step.time).collect();
        (*times.last()? <= now).then_some(Self::Row(times))
    }

    fn change(&self, player: &Player) -> Option<Change> {
        match *self {
            Self::Step(from, to, subject) => Some(player.change(from, to, subject)),
            Self::Opening(to) => {
                let from = position_at(player, Time::ZERO).min(to);
                Some(player.change(from, to, Subject::Scene))
            }
            // The ring shows the row's messages already, as the numbered arrows of its path.
            Self::Row(ref times) => {
                let own = times.iter().map(|time| change_during(player, *time, *time));
                change_during(player, *times.first()?, *times.last()?).of_path(own.collect())
            }
        }
    }
}

/// The change from the beginning of one instant to the end of another.
fn change_during(player: &Player, first: Time, last: Time) -> Change {
    let earlier = first.since(Time::ZERO);
    let before = Time::ZERO + earlier.saturating_sub(Duration::from_micros(1));
    let [from, to] = [before, last].map(|time| position_at(player, time));
    player.change(from, to, Subject::Situation)
}

fn position_at(player: &Player, time: Time) -> Position {
    let mut copy = player.clone();
    copy.seek(time);
    copy.position()
}

/// What the logs of a lecture must have room for, so that all its steps have one scale.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Scale {
    /// The last place of the longest log.
    pub(crate) end: u64,
    /// How many keys the applied values name.
    pub(crate) keys: usize,
    /// Whether Zab loses its first leader.
    pub(crate) recovers: bool,
}

/// The number of a run, and that of its branch.
type Branch = (u32, u32);

#[derive(Default)]
pub(crate) struct Source {
    change: Option<(Branch, Stretch, Option<Arc<Change>>)>,
    scale: Option<(Branch, Scale)>,
}

impl Source {
    /// Adds the change of `stretch` to the view.
    pub(crate) fn mark(&mut self, model: &Model, stretch: Stretch, view: &mut View) {
        let branch = (model.number(), model.current_branch());
        self.change
            .take_if(|(old, known, _)| *old != branch || *known != stretch);
        let (.., change) = self.change.get_or_insert_with(|| {
            let change = stretch.change(model.player());
            (branch, stretch, change.map(Arc::new))
        });
        if let Some(change) = change {
            change.mark(view);
        }
    }

    /// Measures the logs at the `steps` of a lecture, and where its branch ends.
    pub(crate) fn measure(&mut self, model: &Model, steps: &[Cue]) {
        let branch = (model.number(), model.current_branch());
        if self.scale.is_some_and(|(known, _)| known == branch) {
            return;
        }
        let mut walker = model.player().clone();
        let mut longest = 0;
        // A repair may shorten the logs, but a long lecture has more entries than any scale shows.
        for step in steps.iter().take(MAX_MEASURED) {
            walker.go_to(step.at);
            longest = longest.max(end_of(&walker.view(&Scope::of_log(1, 0))));
        }
        walker.go_live();
        let mut view = walker.view(&Scope::of_log(1, 0));
        walker.add_grid(&mut view, None);
        let scale = Scale {
            end: longest.max(end_of(&view)),
            keys: view.labels.applied_keys(),
            recovers: (walker.recovery())
                .is_some_and(|latest| latest.epoch.is_none_or(|epoch| epoch.number() > 1)),
        };
        self.scale = Some((branch, scale));
    }

    pub(crate) fn forget_scale(&mut self) {
        self.scale = None;
    }

    pub(crate) fn scale(&self) -> Option<Scale> {
        self.scale.map(|(_, scale)| scale)
    }
}
