//! Steps of the language that run in real time: those of the served script, or one line that a caller waits for.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::Sender;

use quorumscope_core::script::limits::UNTIL_LIMIT;
use quorumscope_core::script::{Patience, Step, execute, holds};
use quorumscope_core::time::Time;
use quorumscope_core::view::what_is_so;

use crate::batch::BatchId;
use crate::faults::Fate;
use crate::line::{Line, Word};
use crate::run::Run;
use crate::{LineError, Notice};

/// The thread that waits for a single line.
pub(crate) struct Caller {
    pub(crate) result: Sender<Result<String, LineError>>,
    /// Set when nobody waits for the result any more.
    pub(crate) has_left: Arc<AtomicBool>,
    /// The request that has announced this line.
    pub(crate) batch: Option<BatchId>,
}

pub(crate) struct Task {
    steps: VecDeque<Line>,
    /// When the first of the steps began.
    since: Time,
    patience: Patience,
    /// A script has none: its results are notices.
    caller: Option<Caller>,
}

enum Progress {
    /// The step needs another look after every event, and at this time.
    Waits(Time),
    Done(Result<String, String>),
}

impl Task {
    pub(crate) fn new(steps: Vec<Line>, now: Time, caller: Option<Caller>) -> Self {
        Self {
            steps: steps.into(),
            since: now,
            patience: Patience::default(),
            caller,
        }
    }

    pub(crate) fn is_done(&self) -> bool {
        self.steps.is_empty()
    }

    /// The faults among the steps that are still to run, unless a request has announced them.
    pub(crate) fn unreached_faults(&self) -> impl Iterator<Item = Fate> {
        let steps = self.steps.iter().filter(|_| self.batch().is_none());
        steps.filter_map(Line::fault).map(Fate::unreached)
    }

    fn batch(&self) -> Option<BatchId> {
        self.caller.as_ref()?.batch
    }

    /// Runs the steps that are due. Returns when the next one is due, unless an event brings it about earlier.
    pub(crate) fn poll(&mut self, run: &mut Run) -> Time {
        let has_left = |caller: &Caller| caller.has_left.load(Ordering::Relaxed);
        if run.is_strict && self.caller.as_ref().is_some_and(has_left) {
            self.steps.clear();
        }
        while let Some(step) = self.steps.pop_front() {
            match self.try_step(&step, run) {
                Progress::Waits(until) => {
                    self.steps.push_front(step);
                    return until;
                }
                Progress::Done(result) => self.report(&step, result, run),
            }
            (self.since, self.patience) = (run.now(), Patience::default());
        }
        Time::MAX
    }

    fn report(&self, line: &Line, result: Result<String, String>, run: &mut Run) {
        // A caller that has left cannot hear that its fault was refused.
        if let Some(batch) = self.batch().filter(|_| result.is_ok()) {
            run.batches.pass(batch, line.number);
        }
        match (&self.caller, result) {
            (Some(caller), result) => drop(caller.result.send(result.map_err(LineError::Failed))),
            (None, Err(what)) => run.notify(Notice::Failure {
                line: Some(line.number),
                text: format!("at {}: {what}", run.now()),
            }),
            (None, Ok(text)) if line.step.speaks() && !text.is_empty() => {
                run.report.said.clone_from(&text);
                run.notify(Notice::Info(text));
            }
            (None, Ok(text)) if matches!(line.step, Step::Command { .. }) => {
                run.notify(Notice::Info(format!("at {} {text}", run.now())));
            }
            (None, Ok(_)) => {}
        }
    }

    fn try_step(&mut self, line: &Line, run: &mut Run) -> Progress {
        let (step, is_about_faults) = (&line.step, line.word == Some(Word::Fired));
        let due = match step {
            Step::Command { at: Some(at), .. } | Step::End { at, .. } => *at,
            Step::Wait(span) => self.since + *span,
            _ => self.since,
        };
        if run.now() < due {
            return Progress::Waits(due);
        }
        let expected = |is_so: bool| {
            let step = line.spell(step);
            let failed = format!("`{step}` failed");
            is_so.then_some(step).ok_or(failed)
        };
        let result = match step {
            Step::Command { command, .. } => run.command(command).map(|done| done.to_string()),
            Step::Until { .. } | Step::Expect(_) if is_about_faults && run.have_all_fired() => {
                expected(true)
            }
            Step::Expect(_) if is_about_faults => expected(false),
            Step::Until { condition, .. }
                if !is_about_faults && self.patience.holds(condition, run.seen()) =>
            {
                expected(true)
            }
            Step::Until { condition, within } => {
                // A script may wait for a person to start a program, which can take any time.
                let limit = within.or(self.caller.as_ref().map(|_| UNTIL_LIMIT));
                let deadline = limit.map_or(Time::MAX, |limit| self.since + limit);
                if run.now() < deadline {
                    let ripens = self.patience.ripens(condition, run.now());
                    return Progress::Waits(ripens.map_or(deadline, |at| at.min(deadline)));
                }
                let (awaited, limit) = (line.spell(condition), deadline.since(self.since));
                let actual =
                    (!is_about_faults).then(|| format!(": {}", what_is_so(condition, run.seen())));
                Err(format!(
                    "`until {awaited}` timed out after {limit}{}",
                    actual.unwrap_or_default()
                ))
            }
            Step::Expect(condition) => expected(holds(condition, run.seen()))
                .map_err(|failed| format!("{failed}: {}", what_is_so(condition, run.seen()))),
            Step::ExpectViolated(invariant) => expected(run.expect_violation(invariant)),
            Step::ExpectRefused(command) => {
                expected(execute(&mut run.world().clone(), command).is_err())
            }
            Step::Title(text) | Step::Say(text) | Step::Ask { question: text, .. } => {
                Ok(text.clone())
            }
            // The programs would lose their sessions during a pause.
            Step::Pause(text) => Ok(text.clone().unwrap_or_default()),
            Step::Wait(_) | Step::About(_) => expected(true),
            Step::End { .. } => {
                run.report.has_ended = true;
                expected(true)
            }
        };
        Progress::Done(result.map_err(|what| if is_about_faults { unfired(run) } else { what }))
    }
}

/// Names each fault that has not fired, with the reason.
fn unfired(run: &Run) -> String {
    let fates = run.fates().into_iter();
    let sentence = |fate: Fate| {
        Some(format!(
            "`{}` has not fired: {}",
            fate.line,
            fate.fired.err()?
        ))
    };
    fates.filter_map(sentence).collect::<Vec<_>>().join("; ")
}
