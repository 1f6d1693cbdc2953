//! Steps of the language that run in real time: those of the served script, or one line that a caller waits for.

use std::collections::VecDeque;
use std::sync::mpsc::Sender;

use quorumscope_core::script::limits::UNTIL_LIMIT;
use quorumscope_core::script::{Located, Patience, Step, execute, holds};
use quorumscope_core::time::Time;

use crate::run::Run;
use crate::{LineError, Notice};

pub(crate) struct Task {
    steps: VecDeque<Located<Step>>,
    /// When the first of the steps began.
    since: Time,
    patience: Patience,
    /// Receives the result of a single line. A script's results are notices.
    caller: Option<Sender<Result<String, LineError>>>,
}

enum Progress {
    /// The step needs another look after every event, and at this time.
    Waits(Time),
    Done(Result<String, String>),
}

impl Task {
    pub(crate) fn new(
        steps: Vec<Located<Step>>,
        now: Time,
        caller: Option<Sender<Result<String, LineError>>>,
    ) -> Self {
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

    /// Runs the steps that are due. Returns when the next one is due, unless an event brings it about earlier.
    pub(crate) fn poll(&mut self, run: &mut Run) -> Time {
        while let Some(step) = self.steps.pop_front() {
            match self.try_step(&step.value, run) {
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

    fn report(&self, step: &Located<Step>, result: Result<String, String>, run: &mut Run) {
        match (&self.caller, result) {
            (Some(caller), result) => drop(caller.send(result.map_err(LineError::Failed))),
            (None, Err(what)) => run.notify(Notice::Failure {
                line: Some(step.line),
                text: format!("at {}: {what}", run.now()),
            }),
            (None, Ok(text)) if step.value.speaks() && !text.is_empty() => {
                run.report.said.clone_from(&text);
                run.notify(Notice::Info(text));
            }
            (None, Ok(text)) if matches!(step.value, Step::Command { .. }) => {
                run.notify(Notice::Info(format!("at {} {text}", run.now())));
            }
            (None, Ok(_)) => {}
        }
    }

    fn try_step(&mut self, step: &Step, run: &mut Run) -> Progress {
        let due = match step {
            Step::Command { at: Some(at), .. } | Step::End { at, .. } => *at,
            Step::Wait(span) => self.since + *span,
            _ => self.since,
        };
        if run.now() < due {
            return Progress::Waits(due);
        }
        let expected = |is_so: bool| {
            let failed = || format!("`{step}` failed");
            is_so.then(|| step.to_string()).ok_or_else(failed)
        };
        Progress::Done(match step {
            Step::Command { command, .. } => match run.command(command) {
                Ok(done) => Ok(done.to_string()),
                Err(refused) => Err(refused.to_string()),
            },
            Step::Until { condition, .. } if self.patience.holds(condition, run.seen()) => {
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
                Err(format!(
                    "{condition} did not come about in {}",
                    deadline.since(self.since)
                ))
            }
            Step::Expect(condition) => expected(holds(condition, run.seen())),
            Step::ExpectViolated(invariant) => expected(run.expect_violation(invariant)),
            Step::ExpectRefused(command) => {
                expected(execute(&mut run.world().clone(), command).is_err())
            }
            Step::Title(text) | Step::Say(text) | Step::Ask { question: text, .. } => {
                Ok(text.clone())
            }
            // The programs would lose their sessions during a pause.
            Step::Pause(text) => Ok(text.clone().unwrap_or_default()),
            Step::Wait(_) => expected(true),
            Step::End { .. } => {
                run.report.has_ended = true;
                expected(true)
            }
        })
    }
}
