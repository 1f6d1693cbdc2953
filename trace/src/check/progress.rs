//! Where a safe run makes no progress. Nothing here is a broken rule, because a bad enough network stops any Raft.

use super::{Checker, Shown};
use crate::{Body, Event, EventKind, Index, Line, Message, Position, StallKind, Trace};
use std::cmp::Reverse;

/// How many refusals in turn earn the hint.
const HINT_REFUSALS: usize = 50;

/// Refusals of the same `prev` in one term, where each append was sent after the previous refusal had arrived.
#[derive(Clone, Copy)]
pub(crate) struct Refusals<'a> {
    pub(crate) prev: Position,
    pub(crate) count: usize,
    /// The first and the last append, each with the line at which its refusal arrived.
    pub(crate) first: (&'a Message, Line),
    pub(crate) last: (&'a Message, Line),
    pub(crate) has_higher_term: bool,
}

#[derive(Clone, Copy)]
pub(crate) struct Stretch<'a> {
    pub(crate) kind: StallKind,
    pub(crate) from: &'a Event,
    pub(crate) to: &'a Event,
    pub(crate) lasts_to_end: bool,
    /// The highest commit that had been shown at its start.
    pub(crate) committed: Index,
    /// The first higher index that a leader should have committed in it.
    pub(crate) due: Option<Shown>,
    /// Whether the latest leader had sent no entry of its own term by its end.
    pub(crate) lacks_own_entry: bool,
}

impl Stretch<'_> {
    pub(crate) fn micros(&self) -> u64 {
        self.to.time - self.from.time
    }
}

#[derive(Default)]
pub(super) struct Progress<'a> {
    /// The latest leader's append that reaches farthest.
    frontier: Option<&'a Message>,
    /// The present stretch and the longest one, for each [`StallKind`].
    open: [Option<Stretch<'a>>; 2],
    longest: [Option<Stretch<'a>>; 2],
    /// The present refusals, for each pair of leader and follower.
    refusals: Vec<Option<Refusals<'a>>>,
    most_refusals: Option<Refusals<'a>>,
}

impl<'a> Progress<'a> {
    pub(super) fn new(trace: &Trace) -> Self {
        Progress {
            refusals: vec![None; trace.servers.len().pow(2)],
            ..Progress::default()
        }
    }

    /// Follows an event that the checker has just handled.
    pub(super) fn handle(&mut self, event: &'a Event, checker: &Checker<'a>) {
        let trace = checker.trace;
        match event.kind {
            EventKind::Send(message) if trace.messages[message].is_from_leader() => {
                let appends = self.frontier.into_iter().chain([&trace.messages[message]]);
                self.frontier = appends.max_by_key(|append| (append.term, append.body.end().index));
            }
            EventKind::Receive(message)
                if is_from_current_leader(&trace.messages[message], checker) =>
            {
                self.track(StallKind::NoLeader, false, event, checker);
            }
            EventKind::Receive(message) => {
                self.count_refusal(trace, &trace.messages[message], event.line);
            }
            _ => {}
        }
        // A single server leads without sending anything.
        self.track(StallKind::NoLeader, trace.servers.len() > 1, event, checker);
        if self.open[StallKind::NoCommit as usize]
            .is_some_and(|stretch| stretch.committed < checker.claimed)
        {
            self.track(StallKind::NoCommit, false, event, checker);
        }
        // A new leader's first heartbeat need not show its log, so only a commit ends the wait.
        if self.open[StallKind::NoCommit as usize].is_some()
            || self
                .frontier
                .is_some_and(|append| append.body.end().index > checker.claimed)
        {
            self.track(StallKind::NoCommit, true, event, checker);
        }
    }

    fn track(&mut self, kind: StallKind, is_waiting: bool, event: &'a Event, checker: &Checker) {
        let open = &mut self.open[kind as usize];
        if is_waiting {
            let stretch = open.get_or_insert(Stretch {
                kind,
                from: event,
                to: event,
                lasts_to_end: true,
                committed: checker.claimed,
                due: None,
                lacks_own_entry: false,
            });
            stretch.to = event;
            stretch.lacks_own_entry = self
                .frontier
                .is_some_and(|append| append.body.end().term < append.term);
            if checker.due.value > stretch.committed {
                stretch.due.get_or_insert(checker.due);
            }
        } else if let Some(stretch) = open.take() {
            self.keep_if_longest(Stretch {
                to: event,
                lasts_to_end: false,
                ..stretch
            });
        }
    }

    fn keep_if_longest(&mut self, stretch: Stretch<'a>) {
        let longest = &mut self.longest[stretch.kind as usize];
        if stretch.micros() > longest.map_or(0, |longest| longest.micros()) {
            *longest = Some(stretch);
        }
    }

    fn count_refusal(&mut self, trace: &'a Trace, reply: &'a Message, line: Line) {
        let Some(answer) = trace.answer(reply) else {
            return;
        };
        let request = answer.request;
        let Body::Append { prev, .. } = request.body else {
            return;
        };
        let slot = &mut self.refusals[request.from * trace.servers.len() + request.to];
        // The leader sent this append before it could learn from the last refusal.
        if slot.is_some_and(|refusals| request.sent < refusals.last.1) {
            return;
        }
        let same =
            slot.filter(|refusals| refusals.prev == prev && refusals.last.0.term == request.term);
        if answer.is_positive {
            // An accepted heartbeat without `prev` repairs nothing.
            slot.take_if(|_| answer.reach > 0 || same.is_some());
            return;
        }
        let refusals = slot.insert(Refusals {
            prev,
            count: same.map_or(1, |refusals| refusals.count + 1),
            first: same.map_or((request, line), |refusals| refusals.first),
            last: (request, line),
            has_higher_term: same.map_or(reply.term > request.term, |refusals| {
                refusals.has_higher_term
            }),
        });
        if refusals.count
            >= self
                .most_refusals
                .map_or(HINT_REFUSALS, |most| most.count + 1)
        {
            self.most_refusals = Some(*refusals);
        }
    }

    pub(super) fn finish(mut self) -> (Option<Refusals<'a>>, Vec<Stretch<'a>>) {
        for stretch in self.open.into_iter().flatten() {
            self.keep_if_longest(stretch);
        }
        let mut stretches: Vec<_> = self.longest.into_iter().flatten().collect();
        stretches.sort_by_key(|stretch| Reverse(stretch.micros()));
        (self.most_refusals, stretches)
    }
}

/// Whether a message comes from a leader whose term neither it nor too many others have left.
fn is_from_current_leader(message: &Message, checker: &Checker) -> bool {
    let remains = |server: &usize| checker.servers[*server].term.now().value <= message.term;
    message.is_from_leader()
        && remains(&message.from)
        && (0..checker.servers.len()).filter(remains).count() >= checker.trace.majority()
}
