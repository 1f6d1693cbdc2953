//! Runs whose leader gets no further.

use super::{Calm, LONG, NO_SUSPECT, OFTEN, Symptom, duration};
use crate::Explanation;
use crate::check::{Leader, Progress, Shown};
use crate::explain::progress::refusals;

impl<'a> Calm<'a> {
    /// The latest leader, if it can reach a majority and no line shows that it has stepped down.
    pub(super) fn leader(&self) -> Option<&'a Leader<'a>> {
        let (term, leader) = self.checker.leaders.last_key_value()?;
        let server = &self.checker.servers[leader.first.from];
        let remains = server.term.now().value == *term && server.started < leader.first.sent;
        (remains && self.has_majority(leader.first.from)).then_some(leader)
    }

    /// The longest series of refusals that lasts to the end.
    pub(super) fn refused(&self, progress: &Progress) -> Option<Explanation> {
        let series = progress.refusals.iter().filter_map(|series| {
            let turns = &series[series.partition_point(|turn| turn.append.sent < self.from)..];
            let (first, last) = (turns.first()?.line, turns.last()?.line);
            (turns.len() >= OFTEN
                && self.micros(first, last) >= LONG.max(self.micros(last, self.to)))
            .then_some(turns)
        });
        let turns = series.max_by_key(|turns| turns.len())?;
        let last = *turns.last()?;
        // A leader may back up for a while before it gets caught at one index.
        let repeats = Some(last.repeats).filter(|repeats| (OFTEN..turns.len()).contains(repeats));
        let turns = &turns[repeats.map_or(0, |repeats| turns.len() - repeats)..];
        Some(refusals(self.trace, [turns[0], last], turns.len()))
    }

    /// A leader that withholds a commit, or a follower's entries, or that waits for some other reason.
    pub(super) fn uncommitted(&self, progress: &Progress) -> Option<Symptom> {
        let (leader, due, claimed) = (self.leader()?, self.checker.due, self.checker.claimed);
        let (first, name) = (leader.first, self.trace.servers[leader.first.from]);
        let sent = self.requests(first.sent.max(self.from));
        let appends = sent.filter(|append| append.is_from_leader() && append.term == first.term);
        let beyond = |index| {
            appends
                .clone()
                .filter(move |append| append.body.end().index > index)
        };
        let last = appends.clone().next_back()?.sent;
        let age = |line| self.micros(self.from.max(line), last);
        if due.value > claimed && due.line > first.sent && age(due.line) >= LONG {
            let headline = format!(
                "A majority has confirmed entry {} to server {name}, the leader, but no line shows its commit.",
                due.value
            );
            let advice = "Does the leader raise matchIndex, count itself, raise commitIndex as soon as more than half of all servers have an entry of its term, and send leaderCommit? \
                A slow disk has the same effect, because the leader counts itself only once it has stored the entry.";
            return Some((headline, advice, vec![due.line, last]));
        }
        for peer in self.peers(first.from) {
            let (Shown { value, line }, follower) =
                (leader.confirmed[peer], self.trace.servers[peer]);
            let news = beyond(value).rfind(|append| append.to == peer);
            if let Some(news) = news.or_else(|| beyond(value).next())
                && age(news.sent.max(line)) >= 2 * LONG
            {
                let headline = format!(
                    "Server {follower} has confirmed the log only up to index {value}, but server {name}, the leader, is not sending it the later entries."
                );
                let advice = "Does the leader keep sending each follower all entries from its nextIndex, or a snapshot, even without a new command or a reply? Does each success raise nextIndex, also after a snapshot?";
                let latest = appends.clone().rfind(|append| append.to == peer);
                return Some((
                    headline,
                    advice,
                    vec![news.sent, latest.map_or(last, |append| append.sent)],
                ));
            }
        }
        let waiting = beyond(claimed).next()?.sent;
        let wait = age(waiting.max(progress.awaits_commit()?));
        let advice = if progress.frontier?.body.end().term < first.term {
            "The leader has sent no entry of its own term, and may commit older entries only together with such an entry (§5.4.2). Did it get a new command?"
        } else {
            NO_SUSPECT
        };
        let headline = format!(
            "For the last {}, server {name} leads, but no line shows a commit of entry {}.",
            duration(wait),
            claimed + 1
        );
        (wait >= 2 * LONG).then(|| (headline, advice, vec![waiting, last]))
    }
}
