//! A script that is being run: where it stands and what it waits for.

use super::cursor::Frontier;
use crate::check::{Monitor, Violation};
use crate::digest::Digest;
use crate::script::limits::UNTIL_LIMIT;
use crate::script::{
    Choice, Command, Condition, Located, Patience, Script, Step, execute, holds, named_messages,
};
use crate::script::{Fact, ServerState};
use crate::sim::World;
use crate::time::{Duration, Time};
use crate::view::change::Wait;
use crate::view::what_is_so;

/// A line of a script that did not come out as it says.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Failure {
    /// The line, from 1.
    pub line: u32,
    /// The simulated time at which the line failed.
    pub time: Time,
    /// What is wrong, as a sentence without its full stop.
    pub what: String,
}

/// Something that a lesson tells its reader.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Note {
    /// The simulated time at which the note appears.
    pub time: Time,
    /// Whether it is the title of what follows.
    pub is_title: bool,
    /// Whether it is a [part](Lesson) of the lesson; otherwise it is a title, or was said by hand.
    pub is_part: bool,
    /// The words shown to the reader.
    pub text: String,
}

/// How far a reader is in a lesson. Its parts are its sentences, cards and questions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Lesson {
    /// The part that was told last, from 1; 0 before the first.
    pub part: usize,
    /// How many parts the lesson has.
    pub parts: usize,
    /// The reader is on a branch of their own, where the lesson does not go on.
    pub is_left: bool,
}

/// What a lesson waits for.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Waiting {
    /// The reader to go on; a card may say something.
    Reader(Option<String>),
    /// The reader to choose an answer.
    Answer {
        /// The question.
        question: String,
        /// The answers.
        choices: Vec<Choice>,
    },
}

impl Waiting {
    /// What the reader sees meanwhile.
    pub(super) fn text(&self) -> Option<&str> {
        match self {
            Self::Reader(text) => text.as_deref(),
            Self::Answer { question, .. } => Some(question),
        }
    }
}

/// Whether a step is a part of a lesson.
const fn is_part(step: &Step) -> bool {
    matches!(step, Step::Say(_) | Step::Pause(Some(_)) | Step::Ask { .. })
}

/// A reader's answer to a question of the script. The cluster judges it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Prediction {
    /// The question.
    pub question: String,
    /// The answers that there were to choose from.
    pub choices: Vec<Choice>,
    /// The place of the reader's own among them.
    pub chosen: usize,
    /// When the reader chose it.
    pub since: Time,
    /// Which answers were right, once that is known.
    pub verdict: Option<Verdict>,
}

impl Prediction {
    /// A condition is judged only after some time has passed. The author's own marks need no time.
    fn can_be_judged(&self, now: Time) -> bool {
        self.since < now || self.choices.iter().all(|choice| choice.mark().is_some())
    }
}

/// Which answers to a question were right.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Verdict {
    /// When the cluster was asked.
    pub time: Time,
    /// Whether each answer was right, in their order.
    pub right: Vec<bool>,
}

/// How long after the end of a script the cluster may still decide an answer.
const VERDICT_LIMIT: Duration = Duration::from_secs(1);

/// What a program wants next.
pub(super) enum Want {
    /// Events up to this time, and then to be asked again.
    Time(Time),
    /// Events until something is true, up to this time, and then to be asked again; it must be
    /// asked after every event.
    Event(Time),
    /// A command carried out; then [`Program::done`].
    Do(Command),
    /// Something said; then [`Program::done`].
    Say(Note),
    /// The reader; then [`Program::done`].
    Wait(Waiting),
    /// The state compared with a digest, if there is one; then [`Program::done`].
    End(Option<Digest>),
    /// Nothing more.
    Nothing,
}

/// A script that is being run. `since` is when the present step began.
#[derive(Clone, Debug)]
pub(super) struct Program {
    steps: Vec<Located<Step>>,
    position: usize,
    since: Time,
    /// Judges what the present step waits for.
    patience: Patience,
    pub(super) failures: Vec<Failure>,
    /// The reader's latest prediction.
    pub(super) prediction: Option<Prediction>,
    /// The answers that were right when the script ended, if it ended at the instant of the prediction.
    right_at_end: Option<Vec<bool>>,
    /// Each `until` that has ended. The author's next step is about it.
    pub(super) awaited: Vec<Wait>,
}

impl Program {
    pub(super) fn new(script: Script) -> Self {
        Self {
            steps: script.steps,
            position: 0,
            since: Time::ZERO,
            patience: Patience::default(),
            failures: Vec::new(),
            prediction: None,
            right_at_end: None,
            awaited: Vec::new(),
        }
    }

    /// Appends a `pause`, unless the script has an `end`.
    pub(super) fn pause_at_end(&mut self) {
        if self.end().is_none() {
            let line = self.steps.last().map_or(1, |step| step.line + 1);
            let value = Step::Pause(None);
            self.steps.push(Located { line, value });
        }
    }

    /// A program that has nothing to do.
    pub(super) fn empty() -> Self {
        Self {
            steps: Vec::new(),
            position: 0,
            since: Time::ZERO,
            patience: Patience::default(),
            failures: Vec::new(),
            prediction: None,
            right_at_end: None,
            awaited: Vec::new(),
        }
    }

    pub(super) fn is_finished(&self) -> bool {
        self.position == self.steps.len()
    }

    pub(super) fn steps(&self) -> impl DoubleEndedIterator<Item = &Step> {
        self.steps.iter().map(|step| &step.value)
    }

    /// How many parts the lesson has.
    pub(super) fn parts(&self) -> usize {
        self.steps().filter(|step| is_part(step)).count()
    }

    /// How many steps are done, and how many there are.
    pub(super) fn progress(&self) -> (usize, usize) {
        (self.position, self.steps.len())
    }

    /// The steps that are not done yet, as they would be written at `now`.
    pub(super) fn rest(&self, now: Time) -> Vec<Step> {
        let mut rest: Vec<_> = self.steps[self.position..]
            .iter()
            .map(|step| step.value.clone())
            .collect();
        if let Some(Step::Wait(span)) = rest.first_mut() {
            *span = (self.since + *span).since(now);
        }
        rest
    }

    /// When the script ends, if it says.
    pub(super) fn end(&self) -> Option<Time> {
        match self.steps.last()?.value {
            Step::End { at, .. } => Some(at),
            _ => None,
        }
    }

    /// The line of the present step.
    pub(super) fn line(&self) -> u32 {
        self.steps.get(self.position).map_or(0, |step| step.line)
    }

    /// The present step is done.
    pub(super) fn done(&mut self, now: Time) {
        self.position += 1;
        self.since = now;
        self.patience = Patience::default();
    }

    /// The present step did not come out as it says.
    pub(super) fn fail(&mut self, time: Time, what: String) {
        self.failures.push(Failure {
            line: self.line(),
            time,
            what,
        });
    }

    /// Whether a step that is not done yet expects this invariant to be violated.
    pub(super) fn expects_violation(&self, invariant: &str) -> bool {
        let to_do = self.steps[self.position..].iter();
        let mut to_do = to_do.map(|step| &step.value);
        to_do.any(|step| step.expects_violation(invariant))
    }

    /// The reader has answered the present step, which asks.
    pub(super) fn predict(
        &mut self,
        question: String,
        choices: Vec<Choice>,
        chosen: usize,
        since: Time,
    ) {
        self.prediction = Some(Prediction {
            question,
            choices,
            chosen,
            since,
            verdict: None,
        });
        self.right_at_end = None;
    }

    /// Judges the open prediction by the world as it is, unless it is too early for that.
    fn judge(&mut self, place: &Frontier) {
        let now = place.now();
        if let Some(open) = self
            .open_prediction()
            .filter(|open| open.can_be_judged(now))
        {
            let right = rights(open, place);
            open.verdict = Some(Verdict { time: now, right });
        }
    }

    fn open_prediction(&mut self) -> Option<&mut Prediction> {
        self.prediction
            .as_mut()
            .filter(|made| made.verdict.is_none())
    }

    /// What is wanted when no step is left. A prediction that the script left no time for is judged as
    /// soon as another answer is right than at the end, or after a while.
    fn want_verdict(&mut self, place: &Frontier) -> Want {
        let ended = self.since;
        let Some(open) = self.open_prediction() else {
            return Want::Nothing;
        };
        let right = rights(open, place);
        let deadline = ended + VERDICT_LIMIT;
        let is_due = open.can_be_judged(ended) || place.now() >= deadline;
        let at_end = self.right_at_end.get_or_insert_with(|| right.clone());
        // Between two states there may be an instant at which no answer is right.
        let has_changed = *at_end != right && right.contains(&true);
        if !is_due && !has_changed {
            return Want::Event(deadline);
        }
        self.judge(place);
        Want::Nothing
    }

    /// What is to be done next. Steps that need nothing of the world are done on the way.
    pub(super) fn want(&mut self, place: &Frontier) -> Want {
        let world = &place.cursor.world;
        let now = world.now();
        while let Some(step) = self.steps.get(self.position) {
            if step.value.speaks() || matches!(step.value, Step::End { at, .. } if at <= now) {
                // By then its reader has seen what came of a prediction.
                self.judge(place);
            }
            match &self.steps[self.position].value {
                Step::Command { at: Some(at), .. } | Step::End { at, .. } if *at > now => {
                    return Want::Time(*at);
                }
                Step::Command { command, .. } => return Want::Do(command.clone()),
                Step::Wait(span) if self.since + *span > now => {
                    return Want::Time(self.since + *span);
                }
                Step::Wait(_) | Step::About(_) => self.done(now),
                Step::Until { condition, within } => {
                    let deadline = self.since + within.unwrap_or(UNTIL_LIMIT);
                    if self.patience.holds(condition, place.seen()) {
                        self.awaited.push(awaited(condition, world));
                    } else {
                        if now < deadline {
                            let ripens = self.patience.ripens(condition, now);
                            return Want::Event(ripens.map_or(deadline, |at| at.min(deadline)));
                        }
                        let (limit, actual) = (
                            within.unwrap_or(UNTIL_LIMIT),
                            what_is_so(condition, place.seen()),
                        );
                        let what = format!("`until {condition}` timed out after {limit}: {actual}");
                        self.fail(now, what);
                    }
                    self.done(now);
                }
                Step::Expect(condition) => {
                    if !holds(condition, place.seen()) {
                        let actual = what_is_so(condition, place.seen());
                        self.fail(now, format!("expected {condition}, but {actual}"));
                    }
                    self.done(now);
                }
                Step::ExpectRefused(command) => {
                    if let Some(refusal) = refusal(command, world) {
                        return say(now, &refusal);
                    }
                    let what = format!("expected `{command}` to be refused, but it is possible");
                    self.fail(now, what);
                    self.done(now);
                }
                Step::ExpectViolated(invariant) => {
                    if let Some(told) = told_violation(invariant, &place.monitor) {
                        return say(now, &told);
                    }
                    self.fail(
                        now,
                        format!("expected {invariant} to be violated, but it holds"),
                    );
                    self.done(now);
                }
                Step::Title(text) => {
                    return Want::Say(Note {
                        time: now,
                        is_title: true,
                        is_part: false,
                        text: text.clone(),
                    });
                }
                Step::Say(text) => return Want::Say(Note::part(now, text)),
                Step::Pause(card) => return Want::Wait(Waiting::Reader(card.clone())),
                Step::Ask { question, choices } => {
                    return Want::Wait(Waiting::Answer {
                        question: question.clone(),
                        choices: choices.clone(),
                    });
                }
                Step::End { digest, .. } => return Want::End(*digest),
            }
        }
        self.want_verdict(place)
    }
}

/// Which answers are right now.
fn rights(prediction: &Prediction, place: &Frontier) -> Vec<bool> {
    let choices = prediction.choices.iter();
    let is_right = |choice: &Choice| holds(&choice.right, place.seen());
    choices.map(is_right).collect()
}

/// Why a cluster does not carry out a command now, as a sentence; `None` if it would.
pub(super) fn refusal(command: &Command, world: &World) -> Option<String> {
    let refused = execute(&mut world.clone(), command).err()?;
    Some(format!("`{command}` is refused: {refused}."))
}

/// What violated an invariant, as a sentence; `None` if it has held so far.
pub(super) fn told_violation(invariant: &str, monitor: &Monitor) -> Option<String> {
    let Violation { time, what, .. } = monitor.first_breach(invariant)?;
    Some(format!("`{invariant}` is violated since {time}: {what}."))
}

impl Note {
    /// A part of a lesson.
    pub(super) fn part(time: Time, text: &str) -> Self {
        Self {
            time,
            is_title: false,
            is_part: true,
            text: text.into(),
        }
    }
}

/// The entry of [`Program::awaited`] for a condition that has just come true.
pub(super) fn awaited(condition: &Condition, world: &World) -> Wait {
    Wait {
        event: world.event(),
        time: world.now(),
        messages: named_messages(condition, world),
        is_for_leader: asks_for_leader(condition),
    }
}

fn asks_for_leader(condition: &Condition) -> bool {
    match condition {
        Condition::Is(Fact::Leader) => true,
        Condition::Is(Fact::Server { state, .. }) => *state == ServerState::Leader,
        Condition::All(parts) => parts.iter().any(asks_for_leader),
        _ => false,
    }
}

/// Says what came of a step that is no part of the lesson.
fn say(time: Time, text: &str) -> Want {
    Want::Say(Note {
        is_part: false,
        ..Note::part(time, text)
    })
}
