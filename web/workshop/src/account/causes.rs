//! The ways in which a copy's knowledge parts from the log, whatever the exercise: a write without a reply, an answer that
//! goes out of date, and a watch that no longer reports.

use std::fmt;

use serde::Serialize;

use super::facts::{Call, Change, END, Effect, Facts, Loss, Moment, Verb};

pub(super) const IN_DOUBT: &str = "A write without a reply may have taken effect or not. The copy must find out which, or make it safe to repeat.";
pub(super) const EPHEMERAL: &str =
    "An ephemeral znode ends with its session, and a new session does not get it back.";
pub(super) const ATOMIC: &str =
    "A copy can be interrupted between two writes. zk.multi makes both or neither.";
const SYNC: &str = "A server may lag behind a write whose reply never came. Call sync before you look for that write.";
const WATCH: &str = "A watch reports one change, and only a later one. Set a new watch with each read that you rely on.";
const MAX_DATA: usize = 24;

/// Sentences in the order of events. Each brings its moments along, so the figure's steps show what the text says.
#[derive(Serialize, Default)]
pub(super) struct Cause {
    sentences: Vec<String>,
    steps: Vec<Moment>,
    /// The line of the call at which belief and truth part.
    line: Option<usize>,
    /// The rule of ZooKeeper that the program has overlooked.
    rule: Option<&'static str>,
}

impl Cause {
    pub(super) fn say(mut self, sentence: impl Into<String>) -> Self {
        self.sentences.push(sentence.into());
        self
    }

    pub(super) fn show(mut self, moments: impl IntoIterator<Item = Moment>) -> Self {
        self.steps.extend(moments);
        self
    }

    pub(super) fn then(mut self, next: Self) -> Self {
        self.sentences.extend(next.sentences);
        self.line = self.line.or(next.line);
        self.rule = self.rule.or(next.rule);
        self.show(next.steps)
    }

    /// The first blame stays, because it comes from the closest look at the facts.
    pub(super) fn blame(self, line: Option<usize>, rule: &'static str) -> Self {
        self.then(Self {
            line,
            rule: Some(rule),
            ..Self::default()
        })
    }
}

pub(super) fn on_line(line: Option<usize>) -> String {
    line.map(|line| format!(" on line {line}"))
        .unwrap_or_default()
}

impl fmt::Display for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}'s {}{}", self.copy, self.method, on_line(self.line))
    }
}

impl Facts {
    /// What has come of a call.
    pub(super) fn outcome(&self, call: &Call) -> Cause {
        self.outcome_with(call, "")
    }

    /// The same, with a `remark` before the full stop.
    pub(super) fn outcome_with(&self, call: &Call, remark: &str) -> Cause {
        let Call { name, answer, .. } = call;
        let effect = self.effect(call);
        let result = match (call.loss, &call.error, effect) {
            (Some((Loss::Reply, _)), _, Some(_)) => "succeeds, but the reply is lost".into(),
            (_, Some(error), Some(_)) => format!("gets {error}, but takes effect all the same"),
            (Some((Loss::Request, _)), Some(error), _) => {
                format!("never reaches a server, and gets {error}")
            }
            (_, Some(error), _) if call.is_write() => {
                format!("gets {error}, and has changed nothing")
            }
            (_, Some(error), _) => format!("gets {error}"),
            (_, _, Some(change)) => return self.happening(change),
            _ if call.zxid.is_none() => "has no answer yet".into(),
            _ => match call.verb {
                Verb::Exists if self.finds_znode(call) => format!("finds {name}"),
                Verb::Exists => format!("finds no {name}"),
                Verb::Get => format!("reads {answer} from {name}"),
                Verb::Children => format!("returns {answer}"),
                _ => "succeeds".into(),
            },
        };
        let end = call.loss.map(|(_, at)| at).or(call.ended);
        Cause::default()
            .say(format!("{call} {result}{remark}."))
            .show(effect.map(|change| change.at))
            .show(end)
    }

    /// How a change has come about.
    pub(super) fn happening(&self, change: &Change) -> Cause {
        let Change { name, data, .. } = change;
        let sentence = match (self.author(change), change.effect) {
            (None, Effect::Deleted) => {
                return self.ending(change.session, &format!(", which deletes {name}"));
            }
            (None, _) => return Cause::default().say(format!("{name} exists from the start.")),
            (Some(call), effect) => {
                let deed = match effect {
                    Effect::Created => "creates".into(),
                    Effect::Deleted => "deletes".into(),
                    Effect::Written
                        if (1..=MAX_DATA).contains(&data.len()) && !data.contains('"') =>
                    {
                        format!("writes \"{data}\" to")
                    }
                    Effect::Written => "overwrites".into(),
                };
                format!("{} {deed} {name}{}.", call.copy, on_line(call.line))
            }
        };
        Cause::default().say(sentence).show([change.at])
    }

    pub(super) fn ending(&self, session: usize, consequence: &str) -> Cause {
        let session = &self.sessions[session];
        let how = if session.is_shut_down {
            " is shut down"
        } else {
            "'s session expires"
        };
        Cause::default()
            .say(format!("{}{how}{consequence}.", session.copy))
            .show(session.ended)
    }

    /// Why a read's answer lacks a change.
    pub(super) fn outdated(&self, read: &Call, change: &Change) -> Cause {
        match self.author(change) {
            Some(write) if write.copy == read.copy && write.id < read.id => self
                .outcome(write)
                .say(format!(
                    "{read} misses that write, because its server has not applied it yet."
                ))
                .show(read.ended)
                .blame(read.line, SYNC),
            _ if Some(change.at) < read.ended => {
                let late = self.outcome_with(read, ", an answer from before that change");
                self.happening(change).then(late)
            }
            _ => self.outcome(read).then(self.happening(change)),
        }
    }

    /// Why a copy never learns of a change after its last read.
    pub(super) fn unnoticed(&self, read: &Call, change: &Change) -> Cause {
        let copy = read.copy;
        let asks_again = |call: &&Call| call.id >= read.id && call.path == read.path;
        let watch = self.recent(copy, END).find(|call| {
            call.watches && call.misses(change) && call.fired.is_none_or(|at| at > change.at)
        });
        let Some(watch) = watch else {
            let cause = self.outdated(read, change);
            let other = self
                .recent(copy, END)
                .next()
                .filter(|call| call.watches && call.has_read() && call.fired.is_none());
            return match other {
                Some(late) if late.covers(change) => cause.say(format!("{late} sets its watch too late for that change.")).show(late.ended).blame(late.line, WATCH),
                Some(other) => cause.say(format!("{other} watches {}, and does not report that change.", other.name)).show(other.ended)
                    .blame(other.line, "Watch the very znode that you wait for. Only getChildren watches a znode's children, and it does not watch their data."),
                None => cause.say(format!("{copy} has no watch for that change, and gets no newer answer.")).blame(read.line, WATCH),
            };
        };
        if watch.fired.is_none() && self.sessions[watch.session].ended.is_some() {
            return self.outcome(watch)
                .then(self.ending(watch.session, ", which ends that call's watch"))
                .say(format!("So {copy} never hears that {} has changed.", read.name))
                .show([change.at])
                .blame(watch.line, "Watches end with their session. In a new session, read again and set a new watch.");
        }
        let cause = self.happening(change).show(read.ended);
        let Some(fired) = watch.fired else {
            return cause;
        };
        let cause = cause
            .say(format!("The watch of {watch} fires."))
            .show([fired]);
        match self.recent(copy, END).find(asks_again).filter(|call| call.error.is_some()) {
            Some(failed) => cause.then(self.outcome(failed))
                .say(format!("{copy} has no watch now, and never reads {} again.", read.name))
                .blame(failed.line, "A watch fires once, and a read that fails sets no new one. Repeat that read until it succeeds."),
            None => cause.say(format!("{copy} never reads {} again.", read.name))
                .blame(watch.line, "A watch fires once, and carries no data. After its event, read again and set a new watch."),
        }
    }

    /// Why a copy makes a write again that has taken effect. Its reads between the two show what it has looked for.
    pub(super) fn repeated(&self, first: &Call, second: &Call) -> Cause {
        let reads = || {
            self.calls[first.id..second.id]
                .iter()
                .rev()
                .filter(|call| call.copy == first.copy)
        };
        let traces = || {
            self.changes
                .iter()
                .filter(|change| change.call == Some(first.id))
        };
        let look =
            traces().find_map(|trace| Some((reads().find(|read| read.covers(trace))?, trace)));
        let before_second = self
            .effect(second)
            .map(|change| change.zxid - 1)
            .or(second.zxid);
        let until = look
            .map_or(before_second, |(read, _)| read.zxid)
            .unwrap_or_default();
        let erasure = traces()
            .filter(|trace| look.is_some() || trace.effect == Effect::Created)
            .find_map(|trace| {
                self.state(&trace.path, until)
                    .filter(|change| change.zxid > trace.zxid)
            });
        let mut cause = self.outcome(first);
        match (look, erasure) {
            (Some((read, trace)), _) if read.misses(trace) => cause = self.outdated(read, trace),
            (_, Some(erasure)) if erasure.call.is_none() => {
                cause = cause
                    .then(self.happening(erasure))
                    .blame(first.line, EPHEMERAL);
            }
            (Some((read, _)), Some(erasure)) if first.error.is_some() => {
                cause = cause.then(self.happening(erasure)).then(self.outcome(read))
                    .blame(first.line, "A write without a reply may have succeeded. Store its id in the same write, where no other copy overwrites it, and look for that id.");
            }
            (Some((read, _)), None) if first.error.is_some() => {
                cause = cause
                    .say(format!(
                        "{read} shows that write, but {} does not take it for its own.",
                        read.copy
                    ))
                    .show(read.ended);
            }
            _ => {
                let is_interrupted = |call: &&Call| call.error.is_some() && call.zxid.is_none();
                if let Some(call) = reads()
                    .rfind(is_interrupted)
                    .filter(|call| call.id != first.id)
                {
                    cause = cause.then(self.outcome(call));
                }
                if let Some(read) = reads().find(|call| call.has_read() && !self.finds_znode(call))
                {
                    cause = cause.then(self.outcome(read)).blame(first.line, ATOMIC);
                }
            }
        }
        let refusal = second
            .error
            .as_ref()
            .map(|error| format!(", and gets {error}"))
            .unwrap_or_default();
        let cause = cause
            .say(format!(
                "{} calls {} again{}{refusal}.",
                second.copy,
                second.method,
                on_line(second.line)
            ))
            .show(self.effect(second).map(|change| change.at).or(second.ended));
        if first.error.is_some() {
            let rule = if self.effect(second).is_none() {
                "When you repeat a write, its first attempt may be the reason for the error. Check whether that one has taken effect."
            } else if first.verb == Verb::Create {
                "A create without a reply may have succeeded. Give the znode a name that you can recognise, and look for it before you create another."
            } else {
                IN_DOUBT
            };
            return cause.blame(first.line, rule);
        }
        cause
            .blame(second.line, "A write stays when its function starts again. Look for the earlier write before you make another.")
    }

    /// Why a write that a copy relies on has not happened.
    pub(super) fn given_up(&self, write: &Call) -> Cause {
        let rule = match (&write.error, write.zxid) {
            (None, _) => "A write is done only when its reply has come. Await it.",
            (_, None) => IN_DOUBT,
            _ => "A refused write has changed nothing. Go on only after an attempt has succeeded.",
        };
        self.outcome(write).blame(write.line, rule)
    }
}
