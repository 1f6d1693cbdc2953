//! The copies make no progress. The guilty one has left a znode in the way, or waits for something that cannot come.

use super::Account;
use super::causes::{Cause, on_line};
use super::facts::{Call, Change, END, Effect, Facts, Verb, Waiter, parent};

impl Facts {
    pub(super) fn stuck(&self, waiters: &[Waiter], compete: bool) -> Option<Account> {
        let first = compete.then(|| self.queue(END).first().copied()).flatten();
        // The others are right to wait for the owner of the oldest znode.
        let owner = waiters
            .iter()
            .find(|waiter| first.is_some_and(|znode| znode.session == waiter.session));
        (waiters.iter().find_map(|waiter| self.outlived(waiter)))
            .or_else(|| self.left_behind(first?, owner.is_some()))
            .or_else(|| match owner {
                Some(owner) => self.waiting(owner, first),
                None => waiters.iter().find_map(|waiter| self.waiting(waiter, None)),
            })
            .or_else(|| {
                waiters
                    .iter()
                    .filter(|_| !compete)
                    .find_map(|waiter| self.spinning(waiter))
            })
    }

    fn outlived(
        &self,
        Waiter {
            session,
            function,
            line,
            ..
        }: &Waiter,
    ) -> Option<Account> {
        self.sessions[*session]
            .ended
            .filter(|_| !function.is_empty())?;
        let copy = self.copy(*session);
        let cause = self.ending(*session, "")
            .say(format!("{copy} stays in {function}(), with its last call{}.", on_line(*line)))
            .blame(*line, "A copy gets a new session only after its function returns or throws. End each loop and wait once zk.state is \"expired\".");
        Some(Account::new(
            copy,
            "it can go on with its session",
            "that session has expired, and its ephemeral znodes and watches are gone",
            cause,
        ))
    }

    /// The oldest znode stays, although its creator no longer uses it.
    fn left_behind(&self, znode: &Change, is_waiting: bool) -> Option<Account> {
        let (create, name) = (self.author(znode)?, &znode.name);
        let copy = create.copy;
        let later = || {
            self.recent(copy, END)
                .take_while(|call| call.id > create.id)
        };
        let second = later()
            .filter(|call| call.is_like(create) && call.zxid.is_some())
            .last();
        let delete = later().find(|call| call.verb == Verb::Delete && call.path == znode.path);
        let blocks = format!("{copy}'s {name} is still there, and blocks the queue");
        let (belief, truth, cause, note) = if self.sessions[znode.session].ended.is_some() {
            let cause = self
                .happening(znode)
                .then(self.ending(znode.session, ", but the znode stays"))
                .blame(
                    create.line,
                    "Only a znode that is created with { ephemeral: true } ends with its session.",
                );
            (
                "its znode goes away with its session",
                format!("{name} is not ephemeral, and blocks every copy"),
                cause,
                "has outlived its session".into(),
            )
        } else if let Some(delete) = delete {
            (
                "it has deleted its znode",
                blocks,
                self.given_up(delete)
                    .show([znode.at])
                    .say("No later delete succeeds."),
                "never deleted".into(),
            )
        } else if let Some(first) = self.unknown_create(znode) {
            let truth = format!(
                "{copy} has created two znodes, and the second, {name}, now blocks every copy"
            );
            (
                "its first create has failed",
                truth,
                self.repeated(first, create),
                format!("{copy}'s second znode"),
            )
        } else if let Some(second) = second {
            let belief = if create.error.is_some() {
                "its first create has failed"
            } else {
                "it needs a new znode"
            };
            let truth = format!("{copy} already owns {name}, which now blocks every copy");
            (
                belief,
                truth,
                self.repeated(create, second),
                format!("first, but {copy} does not know that it owns it"),
            )
        } else if is_waiting {
            return None;
        } else {
            let cause = self.happening(znode).say(format!("{copy} finishes its turn without a delete of that znode."))
                .blame(None, "An ephemeral znode stays as long as its session lives, unless a copy deletes it.");
            (
                "it has made way for the others",
                blocks,
                cause,
                "never deleted".into(),
            )
        };
        Some(Account::new(copy, belief, truth, cause).marking(&znode.path, note))
    }

    /// A create that has seemed to fail, and whose znode still existed when the same session created this one.
    fn unknown_create(&self, znode: &Change) -> Option<&Call> {
        let second = self.author(znode)?;
        let earlier = self.queue(znode.at).into_iter();
        let mut creates = earlier.filter_map(|earlier| self.author(earlier));
        creates.find(|first| {
            first.session == second.session && first.is_like(second) && first.error.is_some()
        })
    }

    /// Why a copy waits in vain. `first` is its own znode, if that is the oldest.
    fn waiting(&self, waiter: &Waiter, first: Option<&Change>) -> Option<Account> {
        let copy = self.copy(waiter.session);
        let last = self.recent(copy, END).find(|call| call.ended.is_some())?;
        if waiter.silent
            && last.watches
            && last.fired.is_none()
            && last.error.is_none()
            && !self.finds_znode(last)
        {
            let deletion = self.found(last).map(|change| self.happening(change));
            let truth = if deletion.is_some() {
                "that znode is gone already"
            } else {
                "that znode has never existed"
            };
            let cause = deletion.unwrap_or_default().then(self.outcome(last)).say(format!("{copy} waits all the same."))
                .blame(last.line, "No event will come for a missing znode, unless a copy creates it. Look at the stat before you wait.");
            return Some(
                Account::new(
                    copy,
                    format!("an event for {} will come", last.name),
                    truth,
                    cause,
                )
                .marking(&last.path, "does not exist"),
            );
        }
        // The copy may have set its watch with a later read, and ignored that one's answer.
        let mut reads = self.recent(copy, END).filter(|call| call.has_read());
        let read = reads.next()?;
        let relied = reads
            .next()
            .filter(|before| read.watches && !before.watches && before.is_like(read));
        let missed = [Some(read), relied]
            .into_iter()
            .flatten()
            .filter(|_| waiter.silent)
            .find_map(|read| {
                let counts = |change: &&Change| {
                    read.misses(change) && (first.is_none() || change.effect == Effect::Deleted)
                };
                Some((read, self.changes.iter().find(counts)?))
            });
        let Some(first) = first else {
            let (read, change) = missed?;
            return Some(Account::new(
                copy,
                "it must go on waiting",
                format!("{} has changed since {copy} read it", read.name),
                self.unnoticed(read, change),
            ));
        };
        let cause = match missed {
            Some((read, change)) => self.unnoticed(read, change),
            None => self.misread(first, last)?,
        };
        let truth = format!(
            "{copy}'s own {} is the oldest znode in {}",
            first.name,
            parent(&first.path)
        );
        Some(
            Account::new(copy, "another copy is ahead of it", truth, cause)
                .marking(&first.path, format!("first, but {copy} waits")),
        )
    }

    /// Why a copy does not see that its znode is first.
    fn misread(&self, own: &Change, last: &Call) -> Option<Cause> {
        let (copy, create) = (last.copy, self.author(own)?);
        let list = self
            .recent(copy, END)
            .find(|call| call.verb == Verb::Children && call.covers(own));
        let read = list.unwrap_or(last);
        if let Some(deletion) = self
            .changes
            .iter()
            .rfind(|change| change.effect == Effect::Deleted && read.misses(change))
        {
            return Some(self.unnoticed(read, deletion));
        }
        let cause = self.outcome(create).then(self.outcome(read));
        Some(
            if last.watches
                && last.verb != Verb::Children
                && last.path != own.path
                && self.finds_znode(last)
            {
                cause
                    .say(format!(
                        "{copy} then watches {}{}.",
                        last.name,
                        on_line(last.line)
                    ))
                    .show(last.ended)
                    .blame_order(read, own)
            } else {
                cause.say(format!("{copy} does not take its turn after that answer."))
                .blame(read.line, "A copy must recognise its own znode: by stat.ephemeralOwner, or by its name, which getChildren gives without the path.")
            },
        )
    }

    /// Why a copy repeats its calls without end.
    fn spinning(&self, waiter: &Waiter) -> Option<Account> {
        let copy = self.copy(waiter.session);
        let last = self
            .recent(copy, END)
            .find(|call| call.zxid.is_some())
            .filter(|_| !waiter.silent)?;
        if last.error.is_some() {
            return self.refused(last);
        }
        let latest = self.changes.last()?;
        let polls = |change: &Change| {
            self.recent(copy, END)
                .take_while(|call| call.sent > latest.at)
                .any(|call| call.covers(change))
        };
        let mut polled = self.changes.iter().rev().filter(|change| polls(change));
        let repeats = format!(
            "Now {copy} repeats its {}{} without end.",
            last.method,
            on_line(last.line)
        );
        let mut account = polled.find_map(|change| {
            let Some(second) = self.author(change) else {
                return self.vanished(change);
            };
            let first = self.twin(second)?;
            let truth = format!(
                "it has changed {} twice, which raises the version twice",
                change.name
            );
            Some(
                Account::new(
                    first.copy,
                    "repeating a write leaves no trace",
                    truth,
                    Cause::default().blame(second.line, "A version counts writes, also repeated ones. Change znodes that belong together in one zk.multi.").then(self.repeated(first, second)),
                )
                .marking(&change.path, "written twice"),
            )
        })?;
        account.cause = account.cause.say(repeats);
        Some(account)
    }
}
