//! One pass over the events, which stops at the first line that breaks a rule.

mod bounds;
mod commits;
mod elections;
mod logs;
mod progress;
mod replication;
mod tracer;
mod violation;

pub(crate) use bounds::{Owed, Shown};
pub use logs::Logs;
pub(crate) use progress::{Refusals, Stretch};
pub(crate) use violation::{Violation, Vote};

use crate::{
    Body, EventKind, Index, Line, Message, Position, ReadError, Report, Server, Term, Trace,
    explain,
};
use bounds::{Commits, Maximum, Promises};
use progress::Progress;
use std::collections::BTreeMap;

/// Judges a trace. The error is a damaged line before any broken rule, or a fault of the tracer that could explain one.
pub fn check(trace: &Trace) -> Result<Report, ReadError> {
    let mut checker = Checker::new(trace);
    let mut progress = Progress::new(trace);
    for event in &trace.events {
        checker.line = event.line;
        checker.handle(&event.kind);
        if !checker.violations.is_empty() {
            return checker.report(trace.actor(event));
        }
        progress.handle(event, &checker);
    }
    if let Some(damage) = &trace.damage {
        return Err(damage.clone());
    }
    let (refusals, stretches) = progress.finish();
    Ok(Report {
        findings: Vec::new(),
        hint: refusals.map(|refusals| explain::hint(trace, &refusals)),
        stalls: stretches
            .iter()
            .map(|stretch| explain::stall(trace, stretch))
            .collect(),
        logs: checker.logs,
    })
}

/// What the lines so far prove.
pub(crate) struct Checker<'a> {
    pub(crate) trace: &'a Trace,
    pub(crate) line: Line,
    pub(crate) servers: Vec<ServerState<'a>>,
    pub(crate) leaders: BTreeMap<Term, Leader<'a>>,
    logs: Logs,
    /// The indexes that the leaders have had the right to commit.
    justified: Commits,
    /// The highest entry that a majority has confirmed to the leader of its own term, which Figure 2 tells to commit it.
    due: Shown,
    /// The commits that messages have announced.
    announced: Commits,
    /// The highest commit in any line.
    claimed: Index,
    /// The length of the logs that the servers began with, which should be 0.
    preloaded: Shown,
    values: BTreeMap<Position, (&'a str, Line)>,
    applied: BTreeMap<Index, (&'a str, Line)>,
    /// For each append, how many of its arrivals have no answer yet.
    unanswered: Vec<u32>,
    violations: Vec<Violation<'a>>,
}

#[derive(Default)]
pub(crate) struct ServerState<'a> {
    /// The terms that it has sent or accepted. These must be on its disk, unlike the term of a `state` line.
    term: Maximum,
    term_at_crash: Shown,
    votes: BTreeMap<Term, Vote>,
    pub(crate) campaigns: BTreeMap<Term, Campaign<'a>>,
    last_led: Term,
    promises: Promises,
    /// The ends of the runs of entries that it may have stored, with the number of appends that brought each.
    offered: BTreeMap<Position, u32>,
    /// The highest index of a snapshot that has reached it.
    snapshot: Index,
    /// The highest index that it may know as committed, and so may have compacted.
    pub(crate) compactable: Index,
}

pub(crate) struct Campaign<'a> {
    /// The candidate's first vote request of the term.
    pub(crate) request: &'a Message,
    /// The other servers whose votes have arrived, each with that line.
    pub(crate) grants: Vec<(Server, Line)>,
}

pub(crate) struct Leader<'a> {
    /// Its first append or snapshot.
    pub(crate) first: &'a Message,
    /// For each server, the highest index whose confirmation has arrived. The leader counts for every index.
    pub(crate) confirmed: Vec<Shown>,
    /// The highest index that a majority has confirmed.
    replicated: Index,
}

impl<'a> Checker<'a> {
    fn new(trace: &'a Trace) -> Self {
        Checker {
            trace,
            line: 0,
            servers: trace
                .servers
                .iter()
                .map(|_| ServerState::default())
                .collect(),
            leaders: BTreeMap::new(),
            logs: Logs::default(),
            justified: Commits::default(),
            due: Shown::default(),
            announced: Commits::default(),
            claimed: 0,
            preloaded: Shown::default(),
            values: BTreeMap::new(),
            applied: BTreeMap::new(),
            unanswered: vec![0; trace.messages.len()],
            violations: Vec::new(),
        }
    }

    fn shown(&self, value: u64) -> Shown {
        Shown {
            value,
            line: self.line,
        }
    }

    fn handle(&mut self, event: &'a EventKind) {
        match *event {
            EventKind::Send(message) => self.handle_send(&self.trace.messages[message]),
            EventKind::Receive(message) => self.handle_receive(message),
            EventKind::Crash(server) => {
                self.servers[server].term_at_crash = self.servers[server].term.now();
            }
            EventKind::Apply {
                server,
                index,
                ref value,
            } => self.handle_apply(server, index, value),
            EventKind::State {
                server,
                term,
                last,
                commit,
                ..
            } => {
                self.check_term(term, self.servers[server].term.now());
                self.check_last(server, last, Term::MAX);
                self.check_claim(term, commit);
            }
            EventKind::Start(_) | EventKind::Link { .. } => {}
        }
    }

    fn handle_send(&mut self, message: &'a Message) {
        match message.body {
            Body::Other { .. } => return,
            Body::Reply { request, ok, reach } => {
                return self.handle_reply(message, request, ok, reach);
            }
            Body::Vote { last } => self.handle_vote_request(message, last),
            Body::Append { commit, .. }
            | Body::Snapshot {
                last: Position { index: commit, .. },
            } => {
                if self.check_leader(message) {
                    self.check_entries(message);
                    self.check_claim(message.term, commit);
                    self.announce(message, commit);
                }
            }
        }
        // A request may be written long after it was made, but not after a crash.
        self.check_term(message.term, self.servers[message.from].term_at_crash);
        self.servers[message.from]
            .term
            .raise(message.term, self.line);
    }

    fn handle_reply(&mut self, reply: &Message, place: usize, ok: Option<bool>, reach: Index) {
        let request = &self.trace.messages[place];
        let is_accepted = ok == Some(true);
        let shown = self.servers[reply.from].term.before(request.arrival());
        if is_accepted && request.term < shown.value {
            self.violations
                .push(Violation::StaleAccepted { request, shown });
        } else if reply.term != 0 {
            // Many handlers leave the term of a reply unset where the caller does not need it.
            self.check_term(reply.term, shown);
        }
        match request.body {
            Body::Vote { last } if is_accepted => self.handle_grant(request, last),
            Body::Append { prev, ref runs, .. } => {
                self.withdraw_offer(place, runs);
                if is_accepted {
                    self.handle_acceptance(request, prev, reach);
                    self.offer(reply.from, runs);
                } else if reply.term == request.term {
                    self.handle_refusal(request, prev);
                }
            }
            _ => {}
        }
        let adopted = if is_accepted { request.term } else { 0 };
        self.servers[reply.from]
            .term
            .raise(reply.term.max(adopted), self.line);
    }

    fn handle_receive(&mut self, place: usize) {
        let message = &self.trace.messages[place];
        let receiver = &mut self.servers[message.to];
        match message.body {
            Body::Append {
                commit, ref runs, ..
            } => {
                receiver.promises.hear_leader(message.term, &self.logs);
                receiver.compactable = receiver.compactable.max(commit);
                self.unanswered[place] += 1;
                self.offer(message.to, runs);
            }
            Body::Snapshot { last } => {
                receiver.promises.hear_leader(message.term, &self.logs);
                receiver.compactable = receiver.compactable.max(last.index);
                receiver.snapshot = receiver.snapshot.max(last.index);
            }
            _ => match self
                .trace
                .answer(message)
                .filter(|answer| answer.is_positive)
            {
                Some(answer) if answer.is_vote() => self.count_vote(answer.request),
                Some(answer) => self.count_replica(answer.request, answer.reach),
                None => {}
            },
        }
    }

    fn check_term(&mut self, term: Term, shown: Shown) {
        if term < shown.value {
            self.violations.push(Violation::TermFell { term, shown });
        }
    }

    fn report(mut self, server: Server) -> Result<Report, ReadError> {
        self.violations.sort_by_key(Violation::rule);
        self.violations.dedup_by_key(|violation| violation.rule());
        self.check_tracer(server, self.violations[0])?;
        let findings = self
            .violations
            .iter()
            .map(|violation| explain::finding(&self, server, *violation));
        Ok(Report {
            findings: findings.collect(),
            hint: None,
            stalls: Vec::new(),
            logs: self.logs,
        })
    }
}
