//! Two copies have got in each other's way at the file. The guilty one lacks the oldest znode, or has deleted the other's.

use super::Account;
use super::causes::{Cause, on_line};
use super::facts::{Call, Change, Facts, Moment, Turn, Verb, parent};

pub(super) const ORDER: &str = "Children come in any order. Only the ten digits at the end of a name give its place in the queue.";
const PLACE: &str = "It is a copy's turn exactly when its znode has the lowest number in the list. Check which place you test for, and how you sort.";
const RACE: &str = "Another copy can act between a read and a write. Let the write itself decide, by a version, a fixed name or a sequence number.";

impl Cause {
    /// Blames a list's line only if the program's order does not begin with the `oldest` znode. No call shows the line that
    /// tests a copy's place.
    pub(super) fn blame_order(self, list: &Call, oldest: &Change) -> Self {
        let head = list.head.as_deref();
        if head.is_some_and(|head| oldest.path.rsplit('/').next() != Some(head)) {
            self.blame(list.line, ORDER)
        } else {
            self.blame(None, PLACE)
        }
    }
}

impl Facts {
    pub(super) fn conflict(&self, role: &str, earlier: &Turn, later: &Turn) -> Option<Account> {
        let checks = [
            (later, later.began),
            (earlier, earlier.began),
            (earlier, earlier.ended),
            (later, later.ended),
        ];
        let belief = format!("it {role}");
        let mut account = checks
            .into_iter()
            .find_map(|(turn, at)| self.out_of_turn(&belief, turn, at))
            .or_else(|| self.race(&belief, later, earlier))
            .or_else(|| self.race(&belief, earlier, later))
            .or_else(|| self.bad_token(earlier, later))?;
        account.cause = account.cause.show([earlier.claimed, later.claimed]);
        Some(account)
    }

    fn out_of_turn(&self, belief: &str, turn: &Turn, at: Moment) -> Option<Account> {
        self.bids().next()?;
        let copy = self.copy(turn.session);
        // No copy can know in time that its session has expired, so it is judged by the place that it had until then.
        let expiry = self.sessions[turn.session]
            .ended
            .filter(|ended| *ended < at);
        let at = expiry.unwrap_or(at);
        let queue = self.queue(at);
        let Some(own) = queue.iter().rfind(|znode| znode.session == turn.session) else {
            return self.without_znode(belief, turn, at);
        };
        let first = queue
            .iter()
            .find(|znode| parent(&znode.path) == parent(&own.path))?;
        if first.session == turn.session {
            return None;
        }
        let ahead = format!("{}'s {}", self.copy(first.session), first.name);
        let truth = match expiry {
            Some(_) => format!(
                "{ahead} was ahead of {copy}'s {} until {copy}'s session expired",
                own.name
            ),
            None => format!("{ahead} is ahead of {copy}'s {} in the queue", own.name),
        };
        let cause = self.overlooked(turn, first)?;
        Some(
            Account::new(copy, belief, truth, cause)
                .marking(&own.path, format!("{copy} acts before this is first")),
        )
    }

    fn without_znode(&self, belief: &str, turn: &Turn, at: Moment) -> Option<Account> {
        let copy = self.copy(turn.session);
        let former = self
            .bids()
            .rfind(|znode| self.copy(znode.session) == copy && znode.at < at);
        let attempt = self
            .recent(copy, turn.began)
            .find(|call| matches!(call.verb, Verb::Create | Verb::Multi));
        let truth = format!("{copy}'s session owns no znode");
        if let Some(attempt) =
            attempt.filter(|call| Some(call.id) > former.and_then(|znode| znode.call))
        {
            let rival = self
                .queue(at)
                .into_iter()
                .find(|znode| znode.path == attempt.path);
            let mut cause = self.given_up(attempt);
            if let Some(read) = self
                .recent(copy, turn.began)
                .next()
                .filter(|call| call.has_read())
            {
                cause = cause.then(self.outcome(read));
            }
            let truth = rival.map_or(truth, |znode| {
                format!(
                    "{} was created by {}, in another session",
                    znode.name,
                    self.copy(znode.session)
                )
            });
            let account = Account::new(
                copy,
                belief,
                truth,
                cause.say(format!("{copy} goes ahead all the same.")),
            );
            return Some(match rival {
                Some(znode) => account.marking(&znode.path, format!("{copy} takes it for its own")),
                None => account,
            });
        }
        let Some((former, deletion)) =
            former.and_then(|znode| Some((znode, self.deletion(znode)?)))
        else {
            let last = self.recent(copy, turn.began).next()?;
            let cause = self.outcome(last).say(format!(
                "{copy} goes ahead without a create in this session."
            ));
            return Some(Account::new(
                copy,
                belief,
                truth,
                cause.blame(
                    last.line,
                    "A znode that exists may be another session's. Its stat.ephemeralOwner tells.",
                ),
            ));
        };
        let mut cause = self.happening(deletion);
        match self.author(deletion) {
            Some(delete) if delete.copy != copy => return Some(self.theft(delete, former)),
            Some(delete) => cause = cause.blame(delete.line, "A copy that deletes its znode gives up its place. It must stop working first, and queue again with a new znode."),
            None => cause = cause.blame(self.author(former)?.line, "An ephemeral znode ends with its session. In a new session, forget the old name and create a new znode."),
        }
        if let Some(read) = self
            .recent(copy, turn.began)
            .find(|call| call.covers(deletion) && !call.misses(deletion))
        {
            cause = cause.then(self.outcome(read));
        }
        let cause = cause.show([former.at]).say(format!(
            "{copy} goes on, and does not repeat the create{}.",
            on_line(self.author(former)?.line)
        ));
        Some(
            Account::new(copy, belief, truth, cause)
                .marking(&former.path, format!("gone, but {copy} goes on")),
        )
    }

    /// A copy has deleted another's znode.
    fn theft(&self, delete: &Call, znode: &Change) -> Account {
        let (copy, owner) = (delete.copy, self.copy(znode.session));
        // A copy that was robbed itself deletes the next holder's znode in good faith.
        if let Some(own) = self.bids().rfind(|own| {
            own.session == delete.session && own.path == znode.path && own.zxid < znode.zxid
        }) && let Some(earlier) = self.deletion(own).and_then(|change| self.author(change))
            && earlier.copy != copy
        {
            return self.theft(earlier, own);
        }
        let mut writes = self
            .recent(copy, delete.sent)
            .filter(|call| call.id < delete.id && call.is_write());
        let before = writes
            .next()
            .filter(|call| call.is_like(delete) && call.error.is_some());
        let cause = before.map(|call| self.outcome(call)).unwrap_or_default()
            .then(self.happening(znode))
            .then(self.outcome(delete))
            .blame(delete.line, "A delete removes whichever znode has that path now. Before you delete, sync and check that stat.ephemeralOwner is your session.");
        let truth = format!("that znode belongs to {owner}, which still relies on it");
        Account::new(copy, format!("it may delete {}", znode.name), truth, cause)
            .marking(&znode.path, format!("{copy} has deleted {owner}'s"))
    }

    /// Why a copy goes ahead although the znode `first` is older than its own.
    fn overlooked(&self, turn: &Turn, first: &Change) -> Option<Cause> {
        let copy = self.copy(turn.session);
        let last = self.recent(copy, turn.claimed).next()?;
        let list = self
            .recent(copy, turn.claimed)
            .find(|call| call.covers(first));
        if let Some(list) = list.filter(|list| list.misses(first)) {
            return Some(
                self.outdated(list, first)
                    .say(format!("{copy} goes ahead on that answer."))
                    .blame(list.line, RACE),
            );
        }
        let fired = last.fired.filter(|at| *at < turn.claimed);
        let has_expired = self.sessions[turn.session]
            .ended
            .is_some_and(|at| at < turn.claimed);
        let cause = match self.missed(last).filter(|_| fired.is_some()) {
            Some(change) => self
                .happening(change)
                .say(format!("That fires the watch of {last}."))
                .show(fired),
            None if last.verb == Verb::Children && last.has_read() => {
                let sentence = format!(
                    "{copy} goes ahead, although {} in that list is older than its own znode.",
                    first.name
                );
                return Some(self.outcome(last).say(sentence).blame_order(last, first));
            }
            None if last.watches && self.finds_znode(last) && has_expired => self
                .outcome(last)
                .then(self.ending(turn.session, ", which also ends the wait for an event")).blame(last.line, "An event does not mean that it is your turn. Go ahead only when getChildren shows that your znode is first."),
            None if last.watches && self.finds_znode(last) => {
                let sentence = format!("{copy} goes ahead before that call's watch has fired.");
                return Some(self.outcome(last).say(sentence).blame(last.line, "A holder may take any time. Await the watch's event, and then read the children again."));
            }
            None => match self
                .found(last)
                .filter(|_| last.has_read() && !self.finds_znode(last))
            {
                Some(deletion) => self.happening(deletion).then(self.outcome(last)),
                None => self.outcome(last),
            },
        };
        Some(cause.say(format!("{copy} goes ahead without a new list of the children."))
            .blame(last.line, "A znode can also leave from the middle of the queue. Go ahead only when getChildren shows that yours is first."))
    }

    /// In a lock that is kept in a znode's data, one copy has overwritten the other's claim.
    fn race(&self, belief: &str, turn: &Turn, rival: &Turn) -> Option<Account> {
        let copy = self.copy(turn.session);
        let write = self.recent(copy, turn.began).find(|call| call.is_write())?;
        let (read, change) = self
            .overwritten(self.effect(write)?)
            .filter(|(_, change)| change.session == rival.session)?;
        let truth = format!(
            "{} has claimed {} first",
            self.copy(rival.session),
            change.name
        );
        Some(Account::new(
            copy,
            belief,
            truth,
            self.outdated(read, change)
                .then(self.outcome(write))
                .blame(write.line, RACE),
        ))
    }

    /// Each copy had its turn, so the tokens do not follow the order of the turns.
    fn bad_token(&self, earlier: &Turn, later: &Turn) -> Option<Account> {
        let expiry = self.sessions[earlier.session]
            .ended
            .filter(|at| *at < earlier.ended);
        if expiry.is_none() && earlier.ended >= later.began {
            return None;
        }
        let (old, new) = (self.copy(earlier.session), self.copy(later.session));
        let takes = |turn: &Turn| {
            let copy = self.copy(turn.session);
            (
                turn.claimed,
                Cause::default().say(format!("{copy} begins to write with token {}.", turn.token)),
            )
        };
        let mut events = vec![takes(earlier), takes(later)];
        events.extend(expiry.map(|at| (at, self.ending(earlier.session, ""))));
        events.sort_by_key(|(at, _)| *at);
        // The line of a `return` is unknown, and the last call before it has not chosen the token.
        let line = later.line.filter(|_| {
            self.recent(new, later.began)
                .all(|call| call.line != later.line)
        });
        let cause = events.into_iter().fold(Cause::default(), |cause, (_, next)| cause.then(next))
            .blame(line, "A token must grow with each turn, so the servers must choose it. Use the znode's sequence number or its stat.czxid.");
        let truth =
            format!("{old} has had an earlier turn, and {new} has no higher token than that one");
        Some(Account::new(
            new,
            "its token shuts out every earlier turn",
            truth,
            cause,
        ))
    }
}
