//! One pass over the events, which stops at the first line that breaks a rule.

mod bounds;
mod commits;
mod elections;
mod logs;
mod progress;
mod replication;
mod tracer;

pub(crate) use bounds::{Owed, Shown};
pub use logs::Logs;
pub(crate) use progress::{Progress, Refusal, Stretch};

use crate::explain::{Proof, Words};
use crate::{
    Body, EventKind, Finding, Index, Line, Message, Position, ReadError, Report, Role, Rule,
    Server, Term, Trace, explain,
};
use bounds::{Commits, Maximum, Promises};
use std::collections::BTreeMap;

/// Judges a trace. The error says why it cannot be judged: it lacks too much, or is damaged before any broken rule.
pub fn check(trace: &Trace) -> Result<Report, ReadError> {
    tracer::check_file(trace).map_err(|error| trace.damage.clone().unwrap_or(error))?;
    let mut checker = Checker::new(trace);
    let mut progress = Progress::new(trace);
    for event in &trace.events {
        checker.line = event.line;
        checker.handle(&event.kind);
        if let Some(finding) = checker.findings.values().next() {
            checker.check_tracer(finding)?;
            return Ok(Report {
                findings: checker.findings.into_values().collect(),
                hint: None,
                stuck: None,
                stalls: Vec::new(),
                logs: checker.logs,
            });
        }
        progress.handle(event, &checker);
    }
    if let Some(damage) = &trace.damage {
        return Err(damage.clone());
    }
    Ok(Report {
        findings: Vec::new(),
        hint: explain::hint(&checker, &progress),
        stuck: explain::stuck(&checker, &progress),
        stalls: progress.finish(trace),
        logs: checker.logs,
    })
}

/// What the lines so far prove.
pub(crate) struct Checker<'a> {
    pub(crate) trace: &'a Trace,
    pub(crate) line: Line,
    pub(crate) servers: Vec<ServerState<'a>>,
    pub(crate) leaders: BTreeMap<Term, Leader<'a>>,
    pub(crate) logs: Logs,
    /// The indexes that the leaders have had the right to commit.
    justified: Commits,
    /// The highest index that is justified by confirmations whose arrival a line shows.
    heard: Index,
    /// The first line that would break a rule if replies counted only from their arrival, with its term or index.
    pub(crate) doubt: Option<(Rule, Shown)>,
    /// An entry of a leader's own term that a majority has confirmed to it: the first one that awaits its commit, if any does.
    pub(crate) due: Shown,
    /// The commits that leaders have announced as their own.
    announced: Commits,
    /// The highest commit in any line.
    pub(crate) claimed: Index,
    values: BTreeMap<Position, (&'a str, Line)>,
    applied: BTreeMap<Index, (&'a str, Line)>,
    /// For each append, how many of its arrivals have no answer yet.
    unanswered: Vec<u32>,
    findings: BTreeMap<Rule, Finding>,
}

#[derive(Default)]
pub(crate) struct ServerState<'a> {
    /// The terms that it has sent or accepted. These must be on its disk, unlike the term of a `state` line.
    pub(crate) term: Maximum,
    term_at_crash: Shown,
    /// The highest term that it may have met.
    pub(crate) met: Maximum,
    /// The line of its last `start`, or 0.
    pub(crate) started: Line,
    /// The arrivals of the appends and snapshots that it does not refuse.
    taken: Vec<(Line, &'a Message)>,
    pub(crate) votes: BTreeMap<Term, Vote>,
    pub(crate) campaigns: BTreeMap<Term, Campaign<'a>>,
    /// The terms in which a vote request or a `state` line shows it as a candidate, each with the first such line and
    /// the end of its log. No rule may use these, because a crash can undo the vote of a `state` line.
    pub(crate) candidacies: BTreeMap<Term, (Line, Position)>,
    pub(crate) last_led: Term,
    promises: Promises,
    /// The ends of the runs of entries that it may have stored, with the number of appends that brought each.
    pub(crate) offered: BTreeMap<Position, u32>,
    /// The highest index of a snapshot that has reached it.
    pub(crate) snapshot: Index,
    /// The highest index that it may know as committed, and so may have compacted.
    pub(crate) compactable: Index,
}

/// A vote, or a candidate's request for one.
#[derive(Clone, Copy)]
pub(crate) struct Vote {
    pub(crate) candidate: Server,
    pub(crate) line: Line,
}

pub(crate) struct Campaign<'a> {
    /// The candidate's first vote request of the term.
    pub(crate) request: &'a Message,
    /// The other servers whose votes count, each with the line from which it does.
    pub(crate) grants: Vec<(Server, Line)>,
    /// A bit for each server whose vote has arrived, and the line at which these became a majority.
    heard: u16,
    pub(crate) elected: Option<Line>,
}

pub(crate) struct Leader<'a> {
    /// Its first append or snapshot.
    pub(crate) first: &'a Message,
    /// For each server, the highest index whose confirmation counts. The leader counts for every index.
    pub(crate) confirmed: Vec<Shown>,
    /// The same for the confirmations that have arrived.
    heard: Vec<Index>,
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
            heard: 0,
            doubt: None,
            values: BTreeMap::new(),
            applied: BTreeMap::new(),
            unanswered: vec![0; trace.messages.len()],
            findings: BTreeMap::new(),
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
            // A killed process writes no `crash`, so `start` marks a restart.
            EventKind::Start(server) => {
                self.servers[server].started = self.line;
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
                role,
                last,
                commit,
            } => {
                if role == Role::Candidate {
                    self.note_candidacy(server, term, last);
                }
                self.check_term(term, self.servers[server].term.now());
                self.check_last(server, last, Term::MAX);
                self.check_claim(term, commit, Term::MAX);
                self.meet(server, term);
            }
            EventKind::Crash(_) | EventKind::Link { .. } => {}
        }
    }

    fn meet(&mut self, server: Server, term: Term) {
        self.servers[server].met.raise(term, self.line);
    }

    fn handle_send(&mut self, message: &'a Message) {
        self.meet(message.from, message.term);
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
            self.accuse(Rule::StaleTermRefused, |proof| {
                proof.stale_accepted(request, shown)
            });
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
        // A missing `recv` does not prove that a reply was lost, and a later one may belong to a second copy.
        if reply.received.is_none() || self.trace.has_duplicates {
            self.count_reply(reply);
        }
        let adopted = if is_accepted { request.term } else { 0 };
        self.servers[reply.from]
            .term
            .raise(reply.term.max(adopted), self.line);
    }

    fn handle_receive(&mut self, place: usize) {
        let message = &self.trace.messages[place];
        self.meet(message.to, message.term);
        let receiver = &mut self.servers[message.to];
        if message.is_from_leader() && message.is_accepted != Some(false) {
            receiver.taken.push((self.line, message));
        }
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
            _ => self.count_reply(message),
        }
    }

    fn count_reply(&mut self, reply: &Message) {
        self.meet(reply.to, reply.term);
        let has_arrived = reply.sent < self.line;
        match self.trace.answer(reply).filter(|answer| answer.is_positive) {
            Some(answer) if answer.is_vote() => self.count_vote(answer.request, has_arrived),
            Some(answer) => self.count_replica(answer.request, answer.reach, has_arrived),
            None => {}
        }
    }

    fn check_term(&mut self, term: Term, shown: Shown) {
        if term < shown.value {
            self.accuse(Rule::TermNeverFalls, |proof| proof.term_fell(term, shown));
        }
    }

    /// Notes that the present line breaks a rule. Only the first proof of each rule is kept.
    fn accuse(&mut self, rule: Rule, prove: impl FnOnce(&mut Proof) -> Words) {
        if !self.findings.contains_key(&rule) {
            let finding = explain::finding(self, rule, prove);
            self.findings.insert(rule, finding);
        }
    }
}
