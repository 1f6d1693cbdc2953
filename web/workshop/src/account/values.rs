//! A function returns a wrong value, or throws. The guilty copy has lost or repeated a write, or has trusted an old answer.

use super::Account;
use super::causes::{ATOMIC, EPHEMERAL, on_line};
use super::facts::{Call, Change, END, Effect, Facts, Increment, Moment, Setting, Verb};
use super::turns::ORDER;

/// The copy that publishes configurations.
const PUBLISHER: char = 'A';

impl Facts {
    /// The read before a write, and another copy's change between the two.
    pub(super) fn overwritten(&self, change: &Change) -> Option<(&Call, &Change)> {
        let write = self
            .author(change)
            .filter(|_| change.effect == Effect::Written && !change.data.is_empty())?;
        let read = self
            .recent(write.copy, write.sent)
            .find(|call| call.id < write.id && call.verb == Verb::Get && call.covers(change))?;
        let other = self.state(&change.path, change.zxid - 1)?;
        (read.misses(other) && self.copy(other.session) != write.copy).then_some((read, other))
    }

    /// An earlier write of the same task that has done the same.
    pub(super) fn twin(&self, second: &Call) -> Option<&Call> {
        self.calls[..second.id].iter().rfind(|first| {
            first.task == second.task && first.is_like(second) && self.effect(first).is_some()
        })
    }

    pub(super) fn vanished(&self, deletion: &Change) -> Option<Account> {
        if deletion.call.is_some() {
            return None;
        }
        let znode = self
            .bids()
            .rfind(|znode| znode.path == deletion.path && znode.zxid < deletion.zxid);
        let create = self.author(znode?)?;
        let cause = self
            .outcome(create)
            .then(self.happening(deletion))
            .blame(create.line, EPHEMERAL);
        let truth = format!("{} was ephemeral, and is gone", deletion.name);
        Some(
            Account::new(create.copy, "its write will last", truth, cause)
                .marking(&deletion.path, "gone with its session"),
        )
    }

    pub(super) fn lost(&self, increments: &[Increment], since: Moment) -> Option<Account> {
        let changes = || self.changes.iter().filter(|change| change.at >= since);
        let overwrite = changes().find_map(|change| {
            let ((read, other), write) = (self.overwritten(change)?, self.author(change)?);
            let cause = self.outdated(read, other).then(self.happening(change))
                .blame(write.line, "Pass the stat.version of the very read that gave you the value. After BADVERSION, read again.");
            let truth = format!("{} has written in between, and {} overwrites that increment", self.copy(other.session), write.copy);
            Some(Account::new(write.copy, format!("{} is unchanged since its read", change.name), truth, cause))
        });
        overwrite
            .or_else(|| {
                increments
                    .iter()
                    .find_map(|increment| self.uncounted(increment))
            })
            .or_else(|| changes().rev().find_map(|change| self.vanished(change)))
    }

    /// Whether a program could take a later call as a sign that it need not repeat a failed write.
    fn may_confirm(&self, later: &Call, write: &Call) -> bool {
        // A refusal leaves no doubt, unless the write only made sure that a znode exists.
        let is_refused = write.zxid.is_some() && write.error.as_deref() != Some("NODEEXISTS");
        let is_related = later.path == write.path
            || later.verb != Verb::Get
            || self.found(later).is_none_or(|change| change.call.is_some());
        !is_refused && is_related
    }

    /// An increment has returned without all of its writes.
    fn uncounted(
        &self,
        &Increment {
            copy,
            task,
            returned,
        }: &Increment,
    ) -> Option<Account> {
        let calls = || self.recent(copy, returned).filter(|call| call.task == task);
        let last = calls().next()?;
        let done = calls().find(|call| self.effect(call).is_some());
        let failed = self.abandoned(copy, task);
        let (truth, cause) = if let Some(done) = done {
            // Other increments show which write follows this one.
            let sequel = || {
                self.calls.iter().find(|call| {
                    call.is_write()
                        && self.effect(call).is_some()
                        && calls().all(|own| own.line != call.line)
                        && self
                            .recent(call.copy, call.sent)
                            .any(|before| before.task == call.task && before.line == done.line)
                })
            };
            let missing = failed
                .filter(|call| call.id > done.id)
                .or_else(|| done.error.as_ref().and_then(|_| sequel()))?;
            let mut cause = self.outcome(done);
            for call in calls()
                .filter(|call| call.id > done.id && [missing.id, last.id].contains(&call.id))
                .collect::<Vec<_>>()
                .into_iter()
                .rev()
            {
                cause = cause.then(self.outcome(call));
            }
            let truth = format!(
                "its {} has taken effect, but not the {}{}",
                done.method,
                missing.method,
                on_line(missing.line)
            );
            (truth, cause.blame(done.line, ATOMIC))
        } else {
            let attempts = || calls().filter(|call| call.is_write());
            let truth = match attempts().count() {
                0 => "that increment has written nothing".into(),
                1 => "its only write has not taken effect".into(),
                count => format!("none of its {count} writes has taken effect"),
            };
            let mut cause = failed
                .filter(|write| write.id != last.id)
                .map(|write| {
                    if self.may_confirm(last, write) {
                        self.outcome(write)
                    } else {
                        self.given_up(write)
                    }
                })
                .unwrap_or_default();
            if let Some(other) = self.found(last).filter(|change| change.call.is_some()) {
                cause = if Some(other.zxid) <= failed.and_then(|write| write.zxid) {
                    self.happening(other).then(cause)
                } else {
                    cause.then(self.happening(other))
                };
            }
            cause = cause.then(if last.is_write() {
                self.given_up(last)
            } else {
                self.outcome(last)
            });
            (
                truth,
                cause.blame(
                    last.line,
                    "An increment may return only when a write with its own id has taken effect.",
                ),
            )
        };
        let cause = cause
            .say(format!("{copy} then returns from increment()."))
            .show([returned]);
        Some(Account::new(
            copy,
            format!("its increment {copy}-{task} has counted"),
            truth,
            cause,
        ))
    }

    pub(super) fn doubled(&self, &Increment { copy, task, .. }: &Increment) -> Option<Account> {
        let writes = self
            .recent(copy, END)
            .filter(|call| call.task == task && self.effect(call).is_some());
        // A program that locks the counter repeats the lock's writes, too.
        let pairs = writes.filter_map(|second| Some((self.twin(second)?, second)));
        let (first, second) =
            pairs.min_by_key(|(first, _)| matches!(first.verb, Verb::Create | Verb::Delete))?;
        let truth = format!(
            "its first {} has taken effect, so the second one counts again",
            first.method
        );
        Some(Account::new(
            copy,
            format!("its increment {copy}-{task} has not counted yet"),
            truth,
            self.repeated(first, second),
        ))
    }

    /// The latest read that has given a copy this value, and the change that had stored it.
    fn source(&self, copy: char, setting: &Setting) -> Option<(&Call, &Change)> {
        self.recent(copy, END)
            .filter(|call| call.verb == Verb::Get)
            .find_map(|read| {
                let change = self.found(read)?;
                (self.author(change)?.task == setting.number
                    && change.data.contains(&setting.value))
                .then_some((read, change))
            })
    }

    pub(super) fn mixed(&self, copy: char, old: &Setting, new: &Setting) -> Option<Account> {
        let ((stale, _), (fresh, written)) = (self.source(copy, old)?, self.source(copy, new)?);
        let is_atomic = self
            .missed(stale)
            .and_then(|change| self.author(change))
            .is_some_and(|write| write.verb == Verb::Multi);
        let mut cause = if stale.zxid < Some(written.zxid) {
            self.outdated(stale, written).then(self.outcome(fresh))
        } else {
            let [first, second] = if stale.id < fresh.id {
                [stale, fresh]
            } else {
                [fresh, stale]
            };
            self.happening(written)
                .then(self.outcome(first))
                .then(self.outcome(second))
        };
        // A reader may guard its reads with a look at a znode that the publisher deletes meanwhile.
        let guards: Vec<_> = self
            .recent(copy, END)
            .filter(|call| call.verb == Verb::Exists && self.finds_znode(call))
            .collect();
        if let Some(guard) = guards
            .iter()
            .find(|guard| guard.id < stale.id.min(fresh.id))
            && let Some(change) = self
                .missed(guard)
                .filter(|change| change.zxid < written.zxid)
        {
            cause = self.outdated(guard, change);
            let (sentence, line) = match guards
                .first()
                .filter(|again| again.id > stale.id.max(fresh.id) && again.path == guard.path)
            {
                Some(again) => {
                    cause = cause
                        .show(self.found(again).map(|change| change.at))
                        .show(again.ended);
                    (
                        format!(
                            "{again} finds a newer {}, and {copy} accepts that.",
                            again.name
                        ),
                        again.line,
                    )
                }
                None => (
                    format!("{copy} does not check {} again.", guard.name),
                    guard.line,
                ),
            };
            cause = cause.say(format!("{copy} reads while {PUBLISHER} publishes.")).show(stale.ended).show(fresh.ended).say(sentence)
                .blame(line, "A check holds only for its instant. Check again after the reads, and compare the two stat.mzxid.");
        }
        let cause = if is_atomic {
            cause.blame(fresh.line, "A write can come between two reads. Read one znode, or read again until all answers have the same stat.mzxid.")
        } else {
            cause.blame(self.author(written)?.line, "A reader can come between two writes, and a write between two reads. Publish in one write, and check that all reads saw that one.")
        };
        let truth = format!(
            "the {} is from configuration {}, and the {} from configuration {}",
            old.key, old.number, new.key, new.number
        );
        Some(Account::new(
            copy,
            "its values belong together",
            truth,
            cause,
        ))
    }

    pub(super) fn behind(&self, copy: char, old: &Setting, last: usize) -> Option<Account> {
        if let Some(write) = self
            .abandoned(PUBLISHER, last)
            .filter(|write| write.verb != Verb::Create)
        {
            let cause = self
                .given_up(write)
                .say(format!("{PUBLISHER} returns from publish() all the same."));
            let truth = format!("{copy} still finds configuration {}", old.number);
            return Some(Account::new(
                PUBLISHER,
                format!("it has published configuration {last}"),
                truth,
                cause,
            ));
        }
        // The value may lie behind a pointer or a list, so any answer that the copy has not renewed can be the old one.
        let mut renewed = Vec::new();
        let mut reads = self
            .recent(copy, END)
            .filter(|call| call.has_read())
            .filter(|call| {
                let is_latest = !renewed.contains(&(call.verb, &call.path));
                renewed.extend(is_latest.then_some((call.verb, &call.path)));
                is_latest
            });
        let cause =
            if let Some((read, change)) = reads.find_map(|read| Some((read, self.missed(read)?))) {
                self.unnoticed(read, change)
            } else {
                let list = self
                    .recent(copy, END)
                    .find(|call| call.verb == Verb::Children && call.has_read())?;
                let (read, _) = self.source(copy, old).filter(|(read, _)| {
                    read.sent > self.changes.last().map_or(0, |change| change.at)
                })?;
                self.outcome(list)
                    .say(format!("{read} picks {}.", read.name))
                    .show(read.ended)
                    .blame(list.line, ORDER)
            };
        let truth = format!("{PUBLISHER} has published configuration {last}");
        Some(Account::new(
            copy,
            format!("configuration {} is the latest", old.number),
            truth,
            cause,
        ))
    }

    /// Whether the program goes on to create a znode after this write's line. The run may end before the write's own task does so.
    fn precedes_create(&self, write: &Call) -> bool {
        let calls = || self.recent(write.copy, END);
        calls()
            .filter(|call| call.line == write.line && call.is_like(write))
            .any(|write| {
                calls().any(|later| {
                    matches!(later.verb, Verb::Create | Verb::Multi)
                        && !later.is_like(write)
                        && later.task == write.task
                        && later.id > write.id
                })
            })
    }

    fn never_created(&self, call: &Call) -> Option<Account> {
        if call.error.as_deref() != Some("NONODE")
            || matches!(call.verb, Verb::Create | Verb::Multi)
        {
            return None;
        }
        // The copy may have the path from another znode's data.
        let reads = self
            .recent(call.copy, call.sent)
            .filter(|read| read.verb == Verb::Get);
        let mut answers = reads.filter_map(|read| Some((read, self.found(read)?)));
        let pointer = answers.find(|(_, change)| {
            change.data.len() > 1
                && call.path.contains(&change.data)
                && self
                    .author(change)
                    .is_some_and(|write| self.precedes_create(write))
        });
        let cause = pointer.and_then(|(read, change)| {
            Some(self.happening(change).then(self.outcome(read)).blame(
                self.author(change)?.line,
                "Others may see each write at once. Create a znode before you publish its path.",
            ))
        });
        let cause = cause.unwrap_or_default().then(self.outcome(call)).blame(
            call.line,
            "Check the path, and create that znode first or catch this error.code.",
        );
        Some(Account::new(
            call.copy,
            format!("{} exists", call.path),
            "its server has never had that znode",
            cause,
        ))
    }

    /// The servers refuse a call, and the program has not expected that.
    pub(super) fn refused(&self, call: &Call) -> Option<Account> {
        let name = &call.name;
        let Some(change) = self.found(call) else {
            return self.never_created(call);
        };
        let (belief, truth) = match (call.error.as_deref()?, change.effect) {
            ("NONODE", Effect::Deleted) if call.verb != Verb::Create => {
                ("still exists", "has been deleted")
            }
            ("NODEEXISTS", _) => ("does not exist yet", "exists"),
            ("BADVERSION", _) => (
                "still has the version that the call names",
                "has another version",
            ),
            _ => return None,
        };
        let read = self
            .recent(call.copy, call.sent)
            .find(|read| read.id < call.id && read.covers(change));
        let cause = match (self.author(change), read) {
            (Some(first), _)
                if first.is_like(call) && first.error.is_some() && first.id < call.id =>
            {
                self.repeated(first, call)
            }
            (_, Some(read)) if read.misses(change) => {
                self.outdated(read, change).then(self.outcome(call))
            }
            _ => self.happening(change).then(self.outcome(call)),
        };
        let cause = cause.blame(call.line, "A znode can change at any time, even just after a read. Catch this error.code, and then read again.");
        Some(Account::new(
            call.copy,
            format!("{name} {belief}"),
            format!("that znode {truth}"),
            cause,
        ))
    }
}
