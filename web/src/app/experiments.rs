//! Puts the panel of a sweep into a figure or the laboratory.

use quorumscope_core::view::{Part, Sentence, Urgency};
use yew::prelude::*;

use super::root::App;
use crate::pictures::sweep::SweepPanel;
use crate::pictures::sweep::bench::SharedBench;
use crate::state::action::Action;
use crate::state::desk::Desk;
use crate::state::model::Model;
use crate::state::pane::Pane;
use crate::state::snapshot::Snapshot;

/// What the laboratory's header calls a run that was opened from a plot.
pub(super) const SCENARIO: &str = "A run of the sweep";

const ABOUT: &str =
    "A sweep repeats a script with several values of a setting, and with many seeds.";

#[derive(Default)]
pub(crate) struct Experiments {
    bench: SharedBench,
    shows_sweep: bool,
}

impl Experiments {
    /// The script and the words of the sweep, if the reader looks at one.
    pub(super) fn shown_sweep(&self) -> Option<(String, String)> {
        self.shows_sweep.then(|| self.bench.texts())
    }

    /// Takes the sweep, where it is shown. `words` are those of the attribute `sweep`.
    pub(super) fn take(
        &mut self,
        desk: &Desk,
        words: Option<&str>,
        model: &Model,
        snapshot: &mut Snapshot,
    ) {
        let parts = desk.face.parts();
        self.bench.follow(words, model.source(), parts.is_some());
        self.shows_sweep = parts.map_or(desk.shown_pane == Some(Pane::Sweep), |_| words.is_some());
        if self.shows_sweep && parts.is_none() {
            // The run behind the plot is out of sight, so the state line explains the plot.
            snapshot.state = vec![Sentence::of_system(
                Urgency::Calm,
                vec![Part::Text(ABOUT.into())],
            )];
        }
    }
}

/// The panel, if it is shown.
pub(super) fn room(app: &App) -> Option<Html> {
    app.experiments.shows_sweep.then(|| {
        let on_open = app.on.reform(|script| Action::Load(script, SCENARIO));
        html! { <SweepPanel handle={app.experiments.bench.handle()} {on_open} /> }
    })
}
