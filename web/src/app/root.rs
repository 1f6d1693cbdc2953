//! The root component: owns what lies on the desk, draws frames, and does what it is told.

use std::rc::Rc;

use quorumscope_core::view::{
    About, Parameter, Scope, Suggestion, View, complete_suggestions, tried_suggestions,
};
use wasm_bindgen::JsValue;
use yew::platform::{spawn_local, time::sleep};
use yew::prelude::*;

use super::experiments::Experiments;
use super::figure;
use super::first_frame::{FirstFrame, MAX_WAIT_MS};
use super::layout;
use super::listeners::Hands;
use super::room::Room;
use super::shell::Shell;
use crate::FULL;
use crate::browser::frames::{Frames, clock, millis};
use crate::browser::input_queue;
use crate::fixed::Fixed;
use crate::input::face::Face;
use crate::input::intent::Intent;
use crate::menus::offers;
use crate::pictures::registry::Pictures;
use crate::pictures::ring::{Ticker, explained};
use crate::state::action::Action;
use crate::state::beside::{self, Beside};
use crate::state::desk::{Desk, Theme};
use crate::state::disaster::Stage;
use crate::state::following::Following;
use crate::state::given::TypedLogs;
use crate::state::headline::ShownOutcome;
use crate::state::inside::Inside;
use crate::state::log_window::{LogWindow, end_of};
use crate::state::model::Model;
use crate::state::narrator::Narrator;
use crate::state::pace::{Pace, reaches_client};
use crate::state::pane::Pane;
use crate::state::scribe::Scribe;
use crate::state::snapshot::{self, Snapshot};
use crate::state::tries::Suggested;
use crate::widgets::words;

/// What the root component is made from.
#[derive(Properties, PartialEq)]
pub struct AppProps {
    /// The element.
    pub shell: Rc<Shell>,
    /// What it shows.
    pub face: Face,
    /// The theme it begins with.
    pub theme: Theme,
    /// The shipped script it begins with, if it is one.
    pub scenario: Option<&'static str>,
}

/// What the root component is told.
pub enum Msg {
    /// The browser draws a frame.
    Frame(f64),
    /// Something is to be done.
    Do(Action),
    /// The host page changed the run.
    Poked,
    /// The element came into sight, or went out of it.
    Seen(bool),
    /// The live region may speak again.
    Speak,
}

/// The root component.
pub struct App {
    pub(crate) desk: Desk,
    pub(crate) view: Rc<View>,
    pub(crate) snapshot: Fixed<Snapshot>,
    pub(crate) narrator: Narrator,
    pub(crate) on: Callback<Action>,
    pub(crate) on_intent: Callback<Intent>,
    pub(crate) on_window: Callback<LogWindow>,
    /// Kept, so that the tabs are not drawn anew in every frame.
    pub(crate) on_every: Callback<MouseEvent>,
    pub(crate) root: NodeRef,
    /// Takes the run down for the space-time diagram.
    pub(crate) scribe: Scribe,
    /// Side by side: the twin of the run, while both are watched.
    pub(crate) beside: Option<Box<Beside>>,
    pub(crate) following: Following,
    pub(super) inside: Inside,
    /// The tabs of the pane.
    pub(crate) tabs: Vec<Pane>,
    /// The main parameters with their values, and the run and branch that they were read from.
    pub(crate) parameters: Rc<[(Parameter, String)]>,
    pub(crate) parameters_of: Option<(u32, u32)>,
    /// Whether a scenario has set the speed, so that the next run must not keep it.
    pub(crate) has_scenario_speed: bool,
    pub(super) room: Room,
    pub(super) experiments: Experiments,
    pub(super) runs: super::runs::Runs,
    pub(crate) pictures: Pictures,
    /// What the current step of a figure marks.
    pub(super) marked: Option<Rc<About>>,
    pub(super) first_frame: Option<FirstFrame>,
    pub(super) ticker: Fixed<Ticker>,
    pub(super) typed_logs: TypedLogs,
    pub(super) outcome: ShownOutcome,
    pace: Pace,
    snapped_at: f64,
    suggested: Suggested,
    seen: bool,
    speaks_later: bool,
    frames: Frames,
    hands: Option<Hands>,
}

impl Component for App {
    type Message = Msg;
    type Properties = AppProps;

    fn create(ctx: &Context<Self>) -> Self {
        let shell = &ctx.props().shell;
        *shell.tell.borrow_mut() = ctx.link().callback(|msg| msg);
        // The first refresh adds the details that the panels need.
        ctx.link().send_message(Msg::Poked);
        let props = ctx.props();
        let desk = Desk::new(props.face, props.theme, props.scenario);
        let mut model = shell.model.borrow_mut();
        let view = Rc::new(model.player().view(&Scope {
            details: false,
            ..Scope::default()
        }));
        let snapshot = match props.face {
            Face::Laboratory => snapshot::of_stage(model.player(), &view),
            Face::Figure(_) => snapshot::take(&mut model, &desk, &view),
        };
        let mut scribe = Scribe::default();
        if desk.shows_time() {
            scribe.follow(model.player(), model.number(), false);
        }
        let on = ctx.link().callback(|action| {
            input_queue::enqueue();
            Msg::Do(action)
        });
        let mut app = Self {
            desk,
            view,
            snapshot: Fixed::new(snapshot.without_spoilers(&model, shell.is_unanswered())),
            narrator: Narrator::default(),
            on_intent: on.reform(Action::Intent),
            on,
            on_window: ctx
                .link()
                .callback(|window| Msg::Do(Action::LogWindow(window))),
            on_every: ctx.link().callback(|_| Msg::Do(Action::EveryEvent)),
            root: NodeRef::default(),
            scribe,
            beside: None,
            following: Following::default(),
            inside: Inside::default(),
            tabs: Vec::new(),
            parameters: Rc::new([]),
            parameters_of: None,
            has_scenario_speed: false,
            room: Room::default(),
            experiments: Experiments::default(),
            runs: super::runs::Runs::default(),
            pictures: Pictures::default(),
            marked: None,
            first_frame: None,
            ticker: Fixed::new(Ticker::default()),
            typed_logs: Fixed::new(None.into()),
            outcome: ShownOutcome::default(),
            pace: Pace::default(),
            snapped_at: 0.0,
            suggested: Suggested::default(),
            seen: true,
            speaks_later: false,
            frames: Frames::new(ctx.link().callback(Msg::Frame)),
            hands: None,
        };
        if FULL && props.face == Face::Laboratory {
            app.first_frame = Some(FirstFrame::default());
            app.stage_scenario(&mut model);
            // The first picture has its final layout, so the ring is laid out once.
            app.arrange(&mut model, shell);
        }
        app
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let shell = ctx.props().shell.clone();
        let redraw = match msg {
            // The browser paints right after this message, and before any timer.
            Msg::Frame(_) if FULL && let Some(first_frame) = &mut self.first_frame => {
                first_frame.end_in(0, &shell);
                return false;
            }
            Msg::Frame(now) => self.draw_frame(ctx, &shell, now),
            Msg::Do(action) if action.only_lights() => {
                self.act(&shell, action);
                true
            }
            Msg::Do(action) => {
                self.act(&shell, action);
                self.refresh(ctx, &shell)
            }
            Msg::Poked => self.refresh(ctx, &shell),
            Msg::Seen(seen) => {
                self.seen = seen;
                shell.model.borrow_mut().playback.forget();
                false
            }
            Msg::Speak => {
                self.speaks_later = false;
                self.narrate(ctx);
                true
            }
        };
        let behind = self.beside.as_ref().is_some_and(|beside| beside.is_behind);
        if self.seen && (behind || shell.model.borrow().playback.playing) {
            self.frames.ask();
        }
        redraw
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let (shell, protocol) = (&ctx.props().shell, self.view.protocol);
        match self.desk.face {
            Face::Laboratory if !FULL => Html::default(),
            Face::Laboratory => {
                (self.runs).around(shell, words::under(protocol, layout::page(self, shell)))
            }
            Face::Figure(parts) => {
                let figure = figure::figure(self, parts, shell);
                if FULL && offers::is_system(&self.view) {
                    words::under(protocol, figure)
                } else {
                    figure
                }
            }
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, first: bool) {
        let shell = &ctx.props().shell;
        if FULL && let Some(first_frame) = &mut self.first_frame {
            if first {
                first_frame.end_in(MAX_WAIT_MS, shell);
                self.frames.ask();
            }
            return;
        }
        if self.hands.is_some() {
            let has_steps = shell.model.borrow().performance().is_some();
            if has_steps {
                shell.drawn();
            }
            return;
        }
        let redo = super::runs::redo(shell);
        self.hands = Some(Hands::with_redo(shell, self.on.clone(), redo));
        if shell.model.borrow().playback.playing {
            self.frames.ask();
        }
        shell.drawn();
    }
}

impl App {
    /// The cluster in one sentence, for those who cannot see it.
    pub(crate) fn summary(&self) -> String {
        let state = self.snapshot.state.first();
        state.map(ToString::to_string).unwrap_or_default()
    }

    /// The first index of the logs that is drawn.
    pub(crate) fn log_first(&self) -> u64 {
        let window = self.desk.log;
        window.fitted(window.count, end_of(&self.view)).first
    }

    /// Simulates what is due and draws it; the panels follow at their own pace.
    fn draw_frame(&mut self, ctx: &Context<Self>, shell: &Shell, now: f64) -> bool {
        if !self.seen {
            return false;
        }
        self.following.step = self
            .following
            .step
            .filter(|_| !shell.model.borrow().playback.playing);
        let progress = |model: &Model| {
            model
                .performance()
                .map(|performance| (performance.step, performance.has_arrived()))
        };
        let before = progress(&shell.model.borrow());
        let (moved, playing) = {
            let mut model = shell.model.borrow_mut();
            let own = self
                .pictures
                .shown()
                .find_map(|picture| picture.is_eventful);
            let of_clients = self.room.shows_clients.then(|| reaches_client(&self.view));
            let is_read = FULL && self.outcome.is_being_read(&model.playback);
            let is_eventful = is_read.then_some(true).or(own).or(of_clients);
            let is_laboratory = FULL && self.desk.face == Face::Laboratory;
            self.pace
                .adapt(&mut model, &self.view, is_eventful, is_laboratory);
            let moved = match &mut self.beside {
                Some(beside) if FULL => beside.frame(&mut model, now, clock),
                _ => model.frame(now, clock),
            };
            (moved, model.playback.playing)
        };
        let is_new_step = before != progress(&shell.model.borrow());
        if !playing || is_new_step || now - self.snapped_at >= snapshot::INTERVAL_MS {
            return self.refresh(ctx, shell);
        }
        if moved {
            let model = shell.model.borrow();
            if FULL && self.only_ring_moves(&model) {
                self.ticker.tick(model.player().now().since(self.view.time));
                return false;
            }
            self.look(&model, false);
            if FULL {
                self.update_pictures(&model, Pictures::take_form);
            }
        }
        moved
    }

    /// Whether the view still holds, apart from the places of messages and timers on the laboratory's ring.
    fn only_ring_moves(&self, model: &Model) -> bool {
        let (player, view) = (model.player(), &self.view);
        // The other panes move with time, and so does the time bar's handle in the past.
        (self.desk.shown_pane == Some(Pane::Log) || self.room.shows_clients)
            && self.desk.face == Face::Laboratory
            && player.is_live()
            && view.event == Some(player.world().event())
            && view.commit.is_none()
    }

    /// Takes the view that the stage draws; the panels want details as well.
    fn look(&mut self, model: &Model, details: bool) {
        self.ticker.reset();
        // The end of the logs decides which part of them is wanted, and only the new view knows it.
        loop {
            let first = self.log_first();
            let log = (first, self.desk.log.count);
            let mut view = model.player().view(&Scope { log, details });
            if FULL
                && self.desk.face == Face::Laboratory
                && !(self.desk.shows_clients && self.room.shows_clients)
            {
                self.add_to_logs(model, &mut view, first);
            }
            self.view = Rc::new(view);
            if self.log_first() == first {
                break;
            }
        }
        if !details || self.desk.face != Face::Laboratory {
            self.scribe_follow(model, !details);
        }
        if FULL && let Some(beside) = &mut self.beside {
            beside.look(details);
        }
    }

    fn scribe_follow(&mut self, model: &Model, in_frame: bool) {
        if self.desk.shows_time() {
            self.scribe.follow(model.player(), model.number(), in_frame);
        }
    }

    /// What to try next.
    fn suggest(&mut self, model: &Model, taken: &Snapshot) -> Vec<Suggestion> {
        if !FULL || self.desk.face != Face::Laboratory {
            return Vec::new();
        }
        let make = || {
            let mut acts = tried_suggestions(model.player().world());
            if let Some(beside) = self.beside.as_ref().filter(|_| model.is_compared()) {
                acts = complete_suggestions(model.player().world(), None, acts);
                acts.retain(|act| beside.understands(&act.line));
                for act in &mut acts {
                    beside::for_both(act, &self.view);
                }
                acts.dedup_by(|one, other| one.line == other.line);
            }
            acts
        };
        self.suggested.note_commands(model.player().commands_done());
        self.suggested.take(
            &self.view,
            &taken.state,
            model.playback.playing,
            clock(),
            make,
        )
    }

    /// Takes everything anew and tells the host page.
    fn refresh(&mut self, ctx: &Context<Self>, shell: &Shell) -> bool {
        let fresh = {
            let mut model = shell.model.borrow_mut();
            if FULL && self.desk.face == Face::Laboratory {
                self.attend_to_runs(&ctx.props().shell, &mut model);
            }
            if shell.is_unanswered() {
                model.hold_at_start();
            }
            self.first_frame
                .take_if(|first_frame| first_frame.is_over());
            if FULL && self.first_frame.is_some() {
                self.look(&model, false);
                return true;
            }
            let before = self.beside.is_some();
            if FULL {
                beside::attend(&mut self.beside, &mut model, &self.on);
            }
            if before != self.beside.is_some() {
                self.desk.compare(before, !before);
                self.suggested = Suggested::default();
            }
            if FULL && let Some(beside) = &mut self.beside {
                beside.catch_up(&mut model, clock);
            }
            if FULL {
                self.look_inside(&mut model, shell);
            }
            self.look(&model, true);
            let sweep = FULL.then(|| shell.host.get_attribute("sweep")).flatten();
            let is_laboratory = FULL && self.desk.face == Face::Laboratory;
            if is_laboratory {
                self.arrange(&mut model, shell);
                self.scribe_follow(&model, false);
            }
            let mut taken = snapshot::take(&mut model, &self.desk, &self.view);
            if FULL && let Some(beside) = &mut self.beside {
                beside.read(&mut model);
                taken.tapes = beside.tapes(taken.tapes);
                taken.difference = beside.shown.stories.parting();
                if self.desk.of_twin {
                    taken = beside.snapshot(&mut model, &self.desk, taken);
                }
            }
            let menu = self.desk.menu.as_ref();
            taken.explained = menu.and_then(|menu| explained(&taken.view, &menu.target));
            taken.suggestions = self.suggest(&model, &taken);
            if FULL {
                self.take_parameters(&model);
                self.update_pictures(&model, Pictures::take);
                if let Some(state) = self.pictures.state() {
                    taken.state.clone_from(state);
                }
                self.experiments
                    .take(&self.desk, sweep.as_deref(), &model, &mut taken);
            }
            if is_laboratory {
                self.complete(&model, &mut taken);
            } else {
                self.headline(&model, shell, &mut taken);
            }
            self.snapshot = Fixed::new(taken.without_spoilers(&model, shell.is_unanswered()));
            model.fresh_violations(&self.view)
        };
        // The run has stopped, and the drawer says why. A disaster has its own steps, and needs the logs in sight.
        self.desk.drawer |= fresh > 0 && shell.model.borrow().disaster.is_none();
        self.snapped_at = clock();
        self.narrate(ctx);
        self.tell_host(shell, fresh);
        true
    }

    fn tell_host(&self, shell: &Shell, fresh_violations: usize) {
        let model = shell.model.borrow();
        let (playing, run, steps) = (model.playback.playing, model.number(), model.performance());
        let time = JsValue::from_f64(millis(self.view.time));
        let mut detail = vec![
            ("time", time.clone()),
            ("playing", playing.into()),
            ("run", run.into()),
            ("disaster", model.disaster.is_some().into()),
        ];
        if model.acts > 0 {
            detail.push(("acts", model.acts.into()));
        }
        if let Some(steps) = steps {
            detail.extend([
                ("steps", steps.direction.cues.len().into()),
                ("step", steps.step.into()),
                ("arrived", steps.has_arrived().into()),
                ("done", steps.is_done.into()),
            ]);
        }
        if FULL {
            // The caption stands outside the part of the element that is drawn here.
            let is_found = (model.disaster.as_ref())
                .is_some_and(|disaster| matches!(disaster.stage, Stage::Found { .. }));
            let _ = shell
                .root
                .toggle_attribute_with_force("data-disaster", is_found);
        }
        // `static/element/questions.js` adds this sentence to its verdict.
        let _ = match model.correction() {
            Some(sentence) => shell.root.set_attribute("data-correction", &sentence),
            None => shell.root.remove_attribute("data-correction"),
        };
        drop(model);
        shell.emit("quorum-change", &detail);
        for violation in self.view.violations.iter().rev().take(fresh_violations) {
            let invariant = JsValue::from_str(violation.invariant);
            shell.emit(
                "quorum-violation",
                &[
                    ("time", time.clone()),
                    ("invariant", invariant),
                    ("what", violation.what.as_str().into()),
                ],
            );
        }
    }

    fn narrate(&mut self, ctx: &Context<Self>) {
        let wait = self.narrator.hear(&self.snapshot.story, clock());
        let Some(wait) = wait.filter(|_| !self.speaks_later) else {
            return;
        };
        self.speaks_later = true;
        let speak = ctx.link().callback(|()| Msg::Speak);
        spawn_local(async move {
            sleep(std::time::Duration::from_millis(wait.ceil() as u64)).await;
            speak.emit(());
        });
    }
}
