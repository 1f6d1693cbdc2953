//! A run as a lecture: its steps, and the step that is on the screen.
//!
//! Preparing a lecture plays the run beyond its last step. So every step lies in the past, where a lecturer's action
//! opens a branch and leaves the steps as they are.

mod actions;
mod bookmark;
mod sentences;
mod words;

use quorumscope_core::history::{Player, Position, Stop};
use quorumscope_core::ids::ClientId;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::sentence;

pub(crate) use self::bookmark::Bookmark;
use self::bookmark::ToldStep;
use super::model::Model;
use crate::svg::maths;

const INSTANT: Duration = Duration::from_micros(1);
/// A step plays this many times slower than real time, unless it would then take longer than [`MAX_STEP_MS`].
const SLOWDOWN: f64 = 80.0;
const MAX_STEP_MS: f64 = 5_000.0;
/// A longer pause between two frames counts as this long, so that a stall skips nothing.
const MAX_FRAME_MS: f64 = 100.0;

/// What the lecturer asks for.
#[doc(hidden)]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Wish {
    /// Present from the step at which the run stands.
    Enter,
    /// Present from the first step, as a link does.
    Open,
    Leave,
    /// Fill the screen, as a remote's F5 asks.
    Start,
    /// Blank the screen, or show it again.
    Blank,
    FirstStep,
    LastStep,
    /// Make slides of the steps from the first to the last number, or of all.
    Export(Format, Option<(usize, usize)>),
    /// The browser wants to see the slide with this number.
    Slide(usize),
    /// The browser has all slides, or has given up.
    Exported,
}

#[doc(hidden)]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Format {
    Print,
    Pictures,
    /// Only the picture that is on the screen.
    Clipboard,
}

#[derive(Clone)]
pub(crate) struct Step {
    /// Where the step begins to play, and where it stops.
    from: Position,
    at: Position,
    /// The actions that lead to it: `crash S3`.
    pub(crate) action: Option<String>,
    /// The author's or the search's words. Without any, the laboratory's headline tells the outcome.
    text: Option<String>,
    /// The search's reason, which stands below its words.
    reason: Option<String>,
    /// The answers to a question, each with its verdict once that is known.
    pub(crate) choices: Vec<(String, Option<bool>)>,
    is_harm: bool,
}

impl Step {
    const fn new(from: Position, at: Position, action: Option<String>) -> Self {
        Self {
            from,
            at,
            action,
            text: None,
            reason: None,
            choices: Vec::new(),
            is_harm: false,
        }
    }

    pub(crate) fn takes_time(&self) -> bool {
        self.from.time() < self.at.time()
    }
}

#[derive(Clone)]
pub(crate) struct Lecture {
    pub(crate) title: String,
    /// A live run has none.
    pub(crate) steps: Vec<Step>,
    /// The place of the step that is shown or being played.
    pub(crate) place: usize,
    /// The number of the run, and the branch that has the steps.
    pub(crate) run: u32,
    branch: u32,
    /// The end of that branch before it was played ahead. A run without commands has its first step there.
    begun: Time,
    /// The account that has made the steps, if the run is a disaster.
    account: Option<Vec<ToldStep>>,
    /// Where the lecture has left the run. If the run is elsewhere, the lecturer has taken over.
    at: Option<Position>,
    /// While the step plays: the time of its last frame, which is `f64::MAX` before the first.
    flight: Option<f64>,
    /// A script before it was played through, so that its cards and questions wait again after the lecture.
    unplayed: Option<Player>,
    /// How many actions the reader had done at that time.
    acts: u32,
}

impl Lecture {
    /// A lecture without steps, which leaves the run alone.
    pub(crate) fn of_instant(model: &Model) -> Self {
        let (player, protocol) = (model.player(), model.player().header().protocol.title());
        let title = player.notes().find(|note| note.is_title);
        let title = match (title, model.example()) {
            (Some(note), _) => note.text.clone(),
            _ if model.has_changed_rule() => format!("{protocol} with a changed rule"),
            (None, Some(example)) => example.name.to_owned(),
            (None, None) => protocol.to_owned(),
        };
        Self {
            title,
            steps: Vec::new(),
            place: 0,
            run: model.number(),
            branch: model.current_branch(),
            begun: player.end(),
            account: None,
            at: None,
            flight: None,
            unplayed: None,
            acts: model.acts,
        }
    }

    /// Finds the steps of the current branch. With `resumes`, it shows the step at which the run stood, and else the first.
    pub(crate) fn prepare(model: &mut Model, resumes: bool) -> Self {
        let stood = model.player().position();
        let account = (model.account()).map(|own| own.steps.iter().map(ToldStep::of).collect());
        let mut lecture = Self::of_branch(model, model.player().end(), account);
        let steps = &lecture.steps;
        let place = steps.iter().position(|step| step.at == stood);
        let place = place.filter(|place| resumes && place + 1 < steps.len());
        lecture.show(model, place.unwrap_or(0));
        lecture
    }

    /// Plays the current branch ahead, and finds its steps.
    fn of_branch(model: &mut Model, begun: Time, account: Option<Vec<ToldStep>>) -> Self {
        if model.follows() {
            return Self::of_instant(model);
        }
        let example = model.example();
        let player = model.player_mut();
        let is_told = is_told(player);
        let unplayed = is_told.then(|| player.clone());
        words::play_script(player, |player| _ = player.go_on());
        let mut steps = match &account {
            Some(account) => of_account(player, account),
            None if is_told => words::steps(player),
            None => Vec::new(),
        };
        if steps.is_empty() {
            if let Some(example) = example {
                model.act_for_reader(|player| actions::complete(player, example));
            }
            steps = actions::steps(model.player_mut(), example, begun);
        }
        let player = model.player_mut();
        run_until(player, player.end() + INSTANT);
        Self {
            steps,
            begun,
            account,
            unplayed,
            ..Self::of_instant(model)
        }
    }

    /// Keeps the branch of the steps ahead of a run that has played past them, so that an action still opens a branch.
    pub(crate) fn stay_ahead(&self, model: &mut Model) {
        let is_at_end = self.branch == model.current_branch() && model.player().is_live();
        if is_at_end && !self.steps.is_empty() {
            let player = model.player_mut();
            let here = player.position();
            run_until(player, player.end() + INSTANT);
            player.go_to(here);
        }
    }

    /// Whether the run is where the steps have put it.
    pub(crate) fn is_followed(&self, model: &Model) -> bool {
        self.at == Some(model.player().position()) && self.branch == model.current_branch()
    }

    /// Whether the run is a script that was played through, and nothing more.
    pub(crate) fn is_played_ahead(&self, model: &Model) -> bool {
        let branches = model.player().branches().len();
        let unplayed = self.unplayed.as_ref();
        self.acts == model.acts && unplayed.is_some_and(|old| old.branches().len() == branches)
    }

    /// Where the actions of the shown step begin. The first step has only set the scene.
    pub(crate) fn step_start(&self, model: &Model) -> Option<Position> {
        let step = self.steps.get(self.place)?;
        (self.place > 0 && self.is_followed(model)).then_some(step.from)
    }

    /// The times at which the shown step begins and ends.
    pub(crate) fn stretch(&self, model: &Model) -> Option<(Time, Time)> {
        let step = self.steps.get(self.place)?;
        let from = self.step_start(model).unwrap_or(step.at);
        (self.is_followed(model)).then(|| (from.time(), step.at.time()))
    }

    pub(crate) fn is_playing(&self, model: &Model) -> bool {
        self.flight.is_some() && self.is_followed(model)
    }

    /// Stops on the outcome of a step.
    pub(crate) fn show(&mut self, model: &mut Model, place: usize) {
        if let Some(step) = self.steps.get(place) {
            self.place = place;
            self.go_to(model, step.at);
        }
    }

    fn go_to(&mut self, model: &mut Model, to: Position) {
        model.pause();
        if self.branch != model.current_branch() {
            model.switch(self.branch);
        }
        model.player_mut().go_to(to);
        (self.at, self.flight) = (Some(model.player().position()), None);
    }

    /// Plays the next step. A step that still plays, or that the lecturer has left, shows its outcome first.
    pub(crate) fn go_on(&mut self, model: &mut Model, is_animated: bool) {
        if self.flight.is_some() || !self.is_followed(model) {
            return self.show(model, self.place);
        }
        match self.steps.get(self.place + 1) {
            Some(next) if is_animated && next.takes_time() => {
                self.go_to(model, next.from);
                (self.place, self.flight) = (self.place + 1, Some(f64::MAX));
                model.play();
            }
            _ => self.show(model, self.place + 1),
        }
    }

    pub(crate) fn go_back(&mut self, model: &mut Model) {
        let back = usize::from(self.is_followed(model));
        self.show(model, self.place.saturating_sub(back));
    }

    /// Plays a frame of the step at `now` on the window's clock.
    pub(crate) fn frame(&mut self, model: &mut Model, now: f64) {
        let last = self.flight.replace(now).unwrap_or(now);
        let Step { from, at, .. } = self.steps[self.place];
        let length = u32::try_from(at.time().since(from.time()).as_millis()).unwrap_or(u32::MAX);
        let speed = (f64::from(length) / MAX_STEP_MS).max(1.0 / SLOWDOWN);
        let passed = maths::clamp(now - last, 0.0, MAX_FRAME_MS);
        let due = Duration::from_micros((1_000.0 * speed * passed) as u64);
        let player = model.player_mut();
        if player.now() + due >= at.time() {
            return self.show(model, self.place);
        }
        player.advance(due);
        self.at = Some(player.position());
    }

    /// The large and the small words that take the place of the headline, and whether they tell of harm. A step that plays
    /// hides its outcome.
    pub(crate) fn headline(
        &self,
        model: &Model,
        is_client: impl Fn(ClientId) -> bool,
    ) -> Option<([String; 2], bool)> {
        let step = self.steps.get(self.place)?;
        let told = |step: &Step| {
            let text = step.text.as_deref()?;
            let (large, small) = match &step.reason {
                Some(reason) => (text, reason.as_str()),
                None => sentences::split_first(text, &is_client),
            };
            Some(([large.to_owned(), small.to_owned()], step.is_harm))
        };
        match self.flight {
            _ if !self.is_followed(model) => None,
            None => told(step),
            Some(_) => told(&self.steps[self.place - 1])
                .or_else(|| Some(([sentence(step.action.as_ref()?), String::new()], false))),
        }
    }

    /// Leaves the run at the step that is shown.
    pub(crate) fn end(self, model: &mut Model) {
        let is_followed = self.is_followed(model);
        if is_followed {
            model.pause();
        }
        // What the lecturer has done on the spot exists only in the run that was played through.
        let is_untouched = is_followed && self.is_played_ahead(model);
        if let Some(mut player) = self.unplayed.filter(|_| is_untouched) {
            let to = model.player().position();
            player.go_to(to);
            while player.position() < to && player.go_on() {
                player.go_to(to);
            }
            if player.is_live() {
                player.advance(Duration::ZERO);
            }
            model.put_back(player);
        }
    }
}

/// Whether the script's words make the steps. Once the reader has acted on the branch, each action is a step instead.
pub(crate) fn is_told(player: &Player) -> bool {
    let mut end = player.clone();
    end.go_live();
    player.lesson().is_some_and(|lesson| !lesson.is_left) && end.last_act().is_none()
}

fn of_account(player: &mut Player, account: &[ToldStep]) -> Vec<Step> {
    let first = Time::from_micros(account.first().map_or(0, |step| step.time));
    let acted = player.commands().first().map_or(first, |timed| timed.at);
    let start = position(player, just_before(first.min(acted)), 0);
    let mut steps = vec![Step::new(start, start, None)];
    for told in account {
        steps.push(Step {
            text: Some(told.text.clone()),
            reason: told.reason.clone(),
            is_harm: told.is_harm,
            ..step_to(player, Time::from_micros(told.time), usize::MAX)
        });
    }
    steps
}

/// The step from where the player is to [`position`].
fn step_to(player: &mut Player, time: Time, commands: usize) -> Step {
    let (from, done) = (player.position(), player.commands_done());
    let at = position(player, time, commands);
    let given = player.commands().get(done..player.commands_done());
    Step::new(from, at, actions::label(given.unwrap_or_default()))
}

/// Goes to `time`, but not beyond the first so many commands, because several may share an instant.
fn position(player: &mut Player, time: Time, commands: usize) -> Position {
    if player.now() != time || player.commands_done() < commands {
        player.seek(time);
    }
    while player.commands_done() > commands && player.step_back() {}
    player.position()
}

fn just_before(time: Time) -> Time {
    Time::ZERO + time.since(Time::ZERO).saturating_sub(INSTANT)
}

/// Lets the branch grow up to `end`, through any violations.
fn run_until(player: &mut Player, end: Time) {
    player.go_live();
    while let Some(Stop::End | Stop::Violation) = player.advance(end.since(player.now())).stop {}
}
