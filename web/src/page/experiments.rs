//! Puts the picture `load` and the panel of a sweep into a figure or the laboratory.

use quorumscope_core::experiments::{LoadView, has_load, load_of};
use quorumscope_core::view::{Part, Sentence, Urgency};
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::experiments::{Load, SharedBench, SweepPanel};
use crate::fixed::Fixed;
use crate::input::face::Face;
use crate::page::app::App;
use crate::page::switch::{Pictures, Position};
use crate::run::action::Action;
use crate::run::model::Model;
use crate::run::snapshot::Snapshot;

/// What the laboratory's header calls a run that was opened from a plot.
const SCENARIO: &str = "A run of the sweep";

const ABOUT: &str =
    "A sweep repeats a script with several values of a setting, and with many seeds.";

#[derive(Default)]
pub(crate) struct Experiments {
    pub(super) has_load: bool,
    load: Option<Fixed<LoadView>>,
    bench: SharedBench,
    shows_sweep: bool,
}

impl Experiments {
    /// The position of the laboratory's switch, if it is on one of these pictures.
    pub(super) const fn position(&self) -> Option<Position> {
        match self.load {
            _ if self.shows_sweep => Some(Position::Sweep),
            Some(_) => Some(Position::Load),
            None => None,
        }
    }
}

impl Pictures {
    /// Like [`Pictures::take`]. Until the switch is touched, the laboratory shows a sweep or a load if it has one.
    pub(super) fn take_experiments(
        &mut self,
        face: Option<Face>,
        host: &HtmlElement,
        model: &Model,
        snapshot: &mut Snapshot,
    ) {
        let (own, world) = (&mut self.experiments, model.player().world());
        let words = host.get_attribute("sweep");
        let is_figure = matches!(face, Some(Face::Figure(_)));
        own.bench
            .follow(words.as_deref(), model.source(), is_figure);
        own.has_load = has_load(world);
        let usual = if words.is_some() {
            Position::Sweep
        } else {
            Position::Load
        };
        let position = self.position.get().unwrap_or(usual);
        let shows_load;
        (shows_load, own.shows_sweep) = match face {
            Some(Face::Figure(parts)) => (parts.load, words.is_some()),
            Some(Face::Laboratory) => (
                position == Position::Load && own.has_load,
                position == Position::Sweep,
            ),
            None => (false, false),
        };
        if own.shows_sweep && !is_figure {
            // The run behind the plot is out of sight, so the state line explains the plot.
            snapshot.state = vec![Sentence::of_system(
                Urgency::Calm,
                vec![Part::Text(ABOUT.into())],
            )];
        }
        own.load = shows_load.then(|| {
            let view = load_of(world);
            snapshot.state.clone_from(&view.state);
            Fixed::new(view)
        });
    }
}

/// The sections, if any is shown.
pub(super) fn room(app: &App) -> Option<Html> {
    let own = &app.pictures.experiments;
    own.position()?;
    let position = app.pictures.position.clone();
    let on_open = app.on.reform(move |script| {
        position.set(Some(Position::Load));
        Action::Load(script, SCENARIO)
    });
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
