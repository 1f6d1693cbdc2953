//! Puts the picture `load` and the panel of a sweep into a figure or the laboratory.

use quorumscope_core::experiments::{LoadView, load_of};
use quorumscope_core::view::{Part, Sentence, Urgency};
use yew::prelude::*;

use super::root::App;
use crate::fixed::Fixed;
use crate::pictures::load::Load;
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
    load: Option<Fixed<LoadView>>,
    bench: SharedBench,
    shows_sweep: bool,
}

impl Experiments {
    /// The script and the words of the sweep, if the reader looks at one.
    pub(super) fn shown_sweep(&self) -> Option<(String, String)> {
        self.shows_sweep.then(|| self.bench.texts())
    }

    /// Takes the picture of the load and the sweep, where they are shown. `words` are those of the attribute `sweep`.
    pub(super) fn take(
        &mut self,
        desk: &Desk,
        words: Option<&str>,
        model: &Model,
        snapshot: &mut Snapshot,
    ) {
        let parts = desk.face.parts();
        self.bench.follow(words, model.source(), parts.is_some());
        let shows_load = parts.map_or(desk.panes.contains(&Pane::Load), |parts| parts.load);
        self.shows_sweep = parts.map_or(desk.panes == [Pane::Sweep], |_| words.is_some());
        if self.shows_sweep && parts.is_none() {
            // The run behind the plot is out of sight, so the state line explains the plot.
            snapshot.state = vec![Sentence::of_system(
                Urgency::Calm,
                vec![Part::Text(ABOUT.into())],
            )];
        }
        self.load = shows_load.then(|| {
            let view = load_of(model.player().world());
            snapshot.state.clone_from(&view.state);
            Fixed::new(view)
        });
    }
}

/// The sections, if any is shown.
pub(super) fn room(app: &App) -> Option<Html> {
    let own = &app.pictures.experiments;
    if !own.shows_sweep && own.load.is_none() {
        return None;
    }
    let on_open = app.on.reform(|script| Action::Load(script, SCENARIO));
    Some(html! {
        <>
            if own.shows_sweep {
                <SweepPanel handle={own.bench.handle()} {on_open} />
            }
            if let Some(view) = own.load.clone() {
                <section class="room-picture" role="group" aria-label="Load">
                    <Load {view} lit={app.desk.light.clone()} on={app.on_intent.clone()} />
                </section>
            }
        </>
    })
}
