//! What kept happening between a run's last fault and its end. Before that, the faults explain any wait.

mod elections;
mod replication;

use super::progress::{account, duration};
use crate::check::{Checker, Progress};
use crate::{EventKind, Line, MAX_SERVERS, Message, Server, Stuck, Trace};

/// Healthy clusters, too, repeat a step a few times, but not so often.
const OFTEN: usize = 5;
/// A wait counts from this many microseconds on, so that a burst of messages does not.
const LONG: u64 = 1_000_000;

/// A headline, advice, and the lines that show what repeats.
type Symptom = (String, &'static str, Vec<Line>);

const NO_SUSPECT: &str = "The lines point to no part of the code. Slow disks and lost or late messages delay a correct Raft, too.";

/// The stretch after the last fault.
struct Calm<'a> {
    checker: &'a Checker<'a>,
    trace: &'a Trace,
    from: Line,
    to: Line,
    /// Whether both servers are up, and the first one's requests can reach the second.
    reaches: [[bool; MAX_SERVERS]; MAX_SERVERS],
    /// The servers that have done nothing since their link began to count as cut. A killed process writes no `crash`.
    is_silent: [bool; MAX_SERVERS],
}

pub(crate) fn stuck<'a>(checker: &'a Checker<'a>, progress: &Progress<'a>) -> Option<Stuck> {
    let calm = Calm::new(checker)?;
    let Calm {
        trace, from, to, ..
    } = calm;
    let tell = |(headline, advice, lines): Symptom, source| {
        Some(account(trace, (headline, advice), source, &lines))
    };
    let mut servers = 0..trace.servers.len();
    let mut explanation = calm
        .refused(progress)
        .or_else(|| servers.find_map(|server| tell(calm.unanswered(server)?, "Raft Figure 2")))
        .or_else(|| tell(calm.changing_leaders()?, "Raft §5.2"))
        .or_else(|| tell(calm.leaderless()?, "Raft §5.2"))
        .or_else(|| tell(calm.uncommitted(progress)?, "Raft §5.3"))?;
    let steps = &mut explanation.steps;
    if let Err(place) = steps.binary_search_by_key(&from, |step| step.line) {
        steps.insert(place, trace.describe(from));
    }
    Some(Stuck {
        from,
        to,
        micros: calm.micros(from, to),
        explanation,
    })
}

impl<'a> Calm<'a> {
    fn new(checker: &'a Checker<'a>) -> Option<Self> {
        let trace = checker.trace;
        // Crashes and cuts in the last moments only shut the cluster down.
        let last = trace.events.last()?;
        let mut to = last.line;
        for event in trace.events.iter().rev() {
            match event.kind {
                _ if last.time - event.time > LONG / 2 => break,
                EventKind::Start(_) | EventKind::Link { up: true, .. } => break,
                EventKind::Crash(_) | EventKind::Link { .. } => to = event.line,
                _ => {}
            }
        }
        let mut calm = Calm {
            checker,
            trace,
            from: trace.events[0].line,
            to,
            reaches: [[true; MAX_SERVERS]; MAX_SERVERS],
            is_silent: [false; MAX_SERVERS],
        };
        let mut is_up = [true; MAX_SERVERS];
        for event in trace.between(0, to) {
            match event.kind {
                EventKind::Link { from, to, up } => calm.reaches[from][to] = up,
                EventKind::Start(server) => is_up[server] = true,
                EventKind::Crash(server) => is_up[server] = false,
                _ => continue,
            }
            calm.from = event.line;
        }
        // Faults need not be traced, so a link also counts as cut if its last requests are all lost.
        let arrived = calm
            .requests(calm.from)
            .rfind(|request| request.received.is_some());
        let transit = arrived.map_or(0, |request| calm.micros(request.sent, request.arrival()));
        let mut lost = [[0; MAX_SERVERS]; MAX_SERVERS];
        for message @ &Message { from, to, .. } in trace.sent(calm.from..to + 1) {
            if trace.answer(message).is_none() && calm.reaches[from][to] && is_up[to] {
                // A request that left just before the end may still be on its way.
                let is_overdue = || usize::from(calm.micros(message.sent, calm.to) >= transit);
                lost[from][to] = message
                    .received
                    .map_or_else(|| lost[from][to] + is_overdue(), |_| 0);
                calm.is_silent[to] |= lost[from][to] == OFTEN;
            }
            calm.is_silent[to] &= message.received.is_none();
            calm.is_silent[from] = false;
        }
        for (from, row) in calm.reaches.iter_mut().enumerate() {
            for (to, reaches) in row.iter_mut().enumerate() {
                *reaches &=
                    is_up[from] && is_up[to] && !calm.is_silent[to] && lost[from][to] < OFTEN;
            }
        }
        (trace.servers.len() > 1).then_some(calm)
    }

    fn micros(&self, from: Line, to: Line) -> u64 {
        let time = |line| self.trace.events[self.trace.event_at(line)].time;
        time(to).saturating_sub(time(from))
    }

    /// The requests from a line on, with the messages of the type `other`.
    fn requests(&self, from: Line) -> impl DoubleEndedIterator<Item = &'a Message> + Clone {
        let sent = self.trace.sent(from..self.to + 1);
        sent.filter(|message| self.trace.answer(message).is_none())
    }

    /// The other servers with which a server can exchange messages.
    fn peers(&self, server: Server) -> impl Iterator<Item = Server> {
        let others = (0..self.trace.servers.len()).filter(move |peer| *peer != server);
        others.filter(move |peer| self.reaches[server][*peer] && self.reaches[*peer][server])
    }

    fn has_majority(&self, server: Server) -> bool {
        self.peers(server).count() + 1 >= self.trace.majority()
    }

    /// A server that has stopped answering. A correct server may ignore a stale request, or a candidate while it has a leader.
    fn unanswered(&self, server: Server) -> Option<Symptom> {
        let (term, mut lines) = (self.checker.servers[server].term.now().value, Vec::new());
        for request in self.requests(self.from).rev() {
            let is_own_append = request.from == server && request.is_from_leader();
            if request.is_accepted.is_some() && (request.to == server || is_own_append) {
                break;
            } else if request.to == server && request.term >= term.max(1) {
                let is_connected = self.peers(server).any(|peer| peer == request.from);
                lines.extend(request.received.filter(|_| is_connected));
            }
        }
        let (name, first) = (self.trace.servers[server], *lines.last()?);
        let wait = self.micros(first, self.to);
        let headline = format!(
            "For the last {}, no line shows server {name} answering the requests that reach it.",
            duration(wait)
        );
        let advice = "If the server runs and its replies are traced, does a handler wait for a lock? Is that lock held during an RPC or a send on a channel, or not released before a return? \
            A slow disk has the same effect, because a reply waits for its write.";
        let limit = if lines.len() < OFTEN { 2 * LONG } else { LONG };
        (wait >= limit).then(|| (headline, advice, vec![first, lines[0]]))
    }
}
