//! Accounts of a run that is safe but makes no progress.

use super::sent;
use crate::check::{Refusals, Stretch};
use crate::{Body, EventKind, Explanation, Line, Stall, StallKind, Trace};
use std::collections::{BTreeMap, BTreeSet};

pub(crate) fn hint(trace: &Trace, refusals: &Refusals) -> Explanation {
    let Refusals {
        prev,
        count,
        first,
        last,
        ..
    } = *refusals;
    let (leader, follower) = (trace.servers[first.0.from], trace.servers[first.0.to]);
    let (advice, source) = if refusals.has_higher_term {
        (
            "The first refusal carries a higher term. Does the leader step down when it sees one in a reply?",
            "Raft §5.1",
        )
    } else {
        (
            "Does every refusal lower nextIndex? If the follower suggests an index, can that lead back to the same request?",
            "Raft §5.3",
        )
    };
    Explanation {
        headline: format!(
            "Server {follower} refuses prevLogIndex {} from server {leader} in term {}, {count} times in turn.",
            prev.index, first.0.term
        ),
        advice: advice.into(),
        source,
        steps: [first.0.sent, first.1, last.0.sent, last.1]
            .map(|line| trace.describe(line))
            .into(),
    }
}

/// The lines of a stretch, by what happens in them.
#[derive(Default)]
struct Activity {
    elections: Vec<Line>,
    leaders: Vec<Line>,
    granted: Vec<Line>,
    denied: Vec<Line>,
    refused: Vec<Line>,
    unanswered: Vec<Line>,
    crashes: Vec<Line>,
    lost: Vec<Line>,
    messages: usize,
    /// How many of the messages have the type `other`.
    others: usize,
    /// Whether any server hears from a majority, itself included, in the second half. Old messages still arrive in the first.
    is_connected: bool,
}

impl Activity {
    fn of(trace: &Trace, stretch: &Stretch) -> Self {
        let mut activity = Activity::default();
        let start = stretch.from.line;
        let end = stretch.to.line + usize::from(stretch.lasts_to_end);
        let events = trace.between(start - 1, end);
        let answers = trace
            .messages
            .iter()
            .filter_map(|reply| trace.answer(reply));
        let answered: BTreeSet<Line> = answers
            .map(|answer| answer.request.sent)
            .filter(|line| (start..end).contains(line))
            .collect();
        for message in sent(trace, events) {
            activity.messages += 1;
            activity.others += usize::from(matches!(message.body, Body::Other { .. }));
            if message.received.is_none() {
                activity.lost.push(message.sent);
            }
            match trace
                .answer(message)
                .map(|answer| (answer.is_vote(), answer.is_positive))
            {
                Some((true, true)) => activity.granted.push(message.sent),
                Some((true, false)) => activity.denied.push(message.sent),
                Some((false, false)) => activity.refused.push(message.sent),
                None if message.term > 0
                    && message.received.is_some()
                    && !answered.contains(&message.sent) =>
                {
                    activity.unanswered.push(message.sent);
                }
                _ => {}
            }
        }
        let late =
            sent(trace, &events[events.len() / 2..]).filter(|message| message.received.is_some());
        let routes: BTreeSet<_> = late.map(|message| (message.to, message.from)).collect();
        activity.is_connected = (0..trace.servers.len()).any(|server| {
            routes.range((server, 0)..(server + 1, 0)).count() + 1 >= trace.majority()
        });
        // An election or a leadership counts only if its first request lies in the stretch.
        let mut firsts = BTreeMap::new();
        for request in sent(trace, trace.between(0, end))
            .filter(|message| message.term > 0 && trace.answer(message).is_none())
        {
            firsts
                .entry((request.term, request.from, request.is_from_leader()))
                .or_insert(request.sent);
        }
        for ((_, _, is_leader), line) in firsts.into_iter().filter(|(_, line)| *line >= start) {
            if is_leader {
                &mut activity.leaders
            } else {
                &mut activity.elections
            }
            .push(line);
        }
        let crashes = events
            .iter()
            .filter(|event| matches!(event.kind, EventKind::Crash(_)));
        activity.crashes = crashes.map(|event| event.line).collect();
        activity
    }

    fn kinds(&self) -> [(&[Line], &'static str, &'static str); 7] {
        [
            (&self.elections, "election", "elections"),
            (&self.granted, "granted vote", "granted votes"),
            (&self.denied, "refused vote", "refused votes"),
            (&self.leaders, "new leader", "new leaders"),
            (&self.refused, "refused append", "refused appends"),
            (
                &self.unanswered,
                "unanswered request",
                "unanswered requests",
            ),
            (&self.crashes, "crash", "crashes"),
        ]
    }

    fn summary(&self) -> String {
        let counts = self
            .kinds()
            .into_iter()
            .filter_map(|(lines, one, many)| match lines.len() {
                0 => None,
                1 => Some(format!("1 {one}, ")),
                count => Some(format!("{count} {many}, ")),
            });
        let messages = match (self.messages, self.lost.len()) {
            (0, _) => "no message".into(),
            (1, 0) => "1 message".into(),
            (1, _) => "1 message, which never arrived".into(),
            (all, 0) => format!("{all} messages, none lost"),
            (all, lost) => format!("{all} messages, of which {lost} never arrived"),
        };
        format!("In that time: {}{messages}.", counts.collect::<String>())
    }

    /// Where to look, if one thing kept happening.
    fn advice(&self, trace: &Trace, stretch: &Stretch) -> Option<&'static str> {
        /// Healthy clusters, too, repeat a step a few times.
        const OFTEN: usize = 5;
        let lacks_commit = stretch.kind == StallKind::NoCommit;
        let is_long = self.messages >= 2 * OFTEN * trace.servers.len();
        let is_withheld = stretch.due.filter(|_| lacks_commit).is_some_and(|due| {
            let EventKind::Receive(reply) = trace.events[trace.event_at(due.line)].kind else {
                return false;
            };
            let term = trace
                .answer(&trace.messages[reply])
                .map(|answer| answer.request.term);
            let later = sent(trace, trace.between(due.line, stretch.to.line));
            later
                .filter(|message| Some(message.term) == term && message.is_from_leader())
                .count()
                >= OFTEN * trace.servers.len()
        });
        Some(if is_withheld && stretch.lasts_to_end {
            "A majority confirmed a later entry to a leader. Does the leader raise matchIndex and commitIndex, and send leaderCommit?"
        } else if self.unanswered.len() >= OFTEN + trace.servers.len() * self.crashes.len()
            && stretch.lasts_to_end
        {
            "Requests arrive, but get no answer. Does a handler wait for a lock that is held during an RPC, or during a send on a channel?"
        } else if !lacks_commit && stretch.lasts_to_end && self.elections.is_empty() {
            if self.others > 0 {
                "No election starts, but other messages are sent. If these are pre-votes, do they reach a majority, and are they granted?"
            } else {
                "No election starts. If a majority is up and connected, do the timers for heartbeats and elections run, or do they wait for a lock?"
            }
        } else if !self.is_connected && is_long && self.lost.len() >= OFTEN {
            "Were too many servers down or cut off? While no majority can exchange messages, even a correct Raft waits."
        } else if self.leaders.len() >= OFTEN + self.crashes.len() {
            "Leaders keep changing. Are heartbeats much more frequent than election timeouts, and does each one reset the follower's timer?"
        } else if self.elections.len() >= OFTEN
            && self.leaders.len() <= 1
            && self.denied.len() > self.granted.len()
        {
            "Most votes are refused. Is each election timeout drawn anew? Does a higher term clear votedFor? Does a refused request leave the timer running?"
        } else if !lacks_commit && self.elections.len() >= OFTEN && self.granted.len() >= OFTEN {
            "Does a candidate count each vote as it arrives, and send heartbeats as soon as it has a majority? Is the timeout longer than a round trip?"
        } else if lacks_commit && self.refused.len() >= OFTEN * trace.servers.len() {
            "Followers keep refusing appends. Does nextIndex fall quickly enough, by a whole term for each refusal?"
        } else if lacks_commit && stretch.lacks_own_entry && is_long {
            "The latest leader has sent no entry of its own term. Until it gets one, even a correct Raft commits nothing new."
        } else {
            return None;
        })
    }
}

pub(crate) fn stall(trace: &Trace, stretch: &Stretch) -> Stall {
    let Stretch {
        kind, lasts_to_end, ..
    } = *stretch;
    let (from, to, micros) = (stretch.from.line, stretch.to.line, stretch.micros());
    let (lack, source) = match (kind, stretch.committed) {
        (StallKind::NoLeader, _) => ("no server hears from a current leader".into(), "Raft §5.2"),
        (StallKind::NoCommit, 0) => (
            "no commit appears, although a leader held an entry".into(),
            "Raft §5.3",
        ),
        (StallKind::NoCommit, index) => (
            format!("no commit beyond entry {index} appears, although a leader held later entries"),
            "Raft §5.3",
        ),
    };
    let span = if lasts_to_end { "For the last" } else { "For" };
    let activity = Activity::of(trace, stretch);
    let examples = activity
        .kinds()
        .map(|(lines, ..)| lines)
        .into_iter()
        .chain([&activity.lost[..]]);
    let mut lines: BTreeSet<Line> = examples
        .filter_map(|lines| lines.get(lines.len() / 2).copied())
        .take(5)
        .collect();
    lines.extend([from, to]);
    lines.extend(
        stretch
            .due
            .filter(|_| kind == StallKind::NoCommit)
            .map(|due| due.line),
    );
    let steps = lines.into_iter().map(|line| {
        let mut step = trace.describe(line);
        if activity.lost.contains(&line) {
            step.text += " No line shows its arrival.";
        }
        step
    });
    // A tester's faults make correct servers wait, so the advice must not read as a finding.
    let summary = activity.summary();
    let advice = [
        Some(summary.as_str()),
        (2 * activity.lost.len() > activity.messages)
            .then_some("Such losses delay a correct Raft, too."),
        (!lasts_to_end).then_some("The wait ended, so look into it only if a test failed."),
        activity.advice(trace, stretch),
    ];
    let explanation = Explanation {
        headline: format!("{span} {}, {lack}.", duration(micros)),
        advice: advice.into_iter().flatten().collect::<Vec<_>>().join(" "),
        source,
        steps: steps.collect(),
    };
    Stall {
        kind,
        from,
        to,
        micros,
        lasts_to_end,
        explanation,
    }
}

fn duration(micros: u64) -> String {
    match micros {
        0..1_000 => format!("{micros} µs"),
        1_000..1_000_000 => format!("{} ms", micros / 1_000),
        _ => format!("{}.{} s", micros / 1_000_000, micros / 100_000 % 10),
    }
}
