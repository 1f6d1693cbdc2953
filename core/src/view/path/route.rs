//! Picks the moments of one path from a trace.
//!
//! Usually a chain of direct causes leads from a request to its answer. Batches, heartbeats and retransmissions break
//! that chain. The route then goes on with an earlier moment of the same process, which is a cause in the sense of
//! Lamport ("Time, Clocks, and the Ordering of Events in a Distributed System").

use super::trace::{Moment, Trace};
use crate::client::ClientFact;
use crate::ids::{ClientId, Endpoint, EventId};
use crate::sim::{BodyKind, Fact, World};
use crate::spec::Ability;
use crate::view::{Family, OperationView};
use crate::zookeeper::FrameKind;

#[derive(Default)]
pub(super) struct Route {
    /// The moments of the path, in order.
    pub(super) spine: Vec<usize>,
    /// For each moment of the trace, whether the spine has caused it directly.
    pub(super) caused: Vec<bool>,
    /// Whether the spine reaches the answer, or the event that was asked for.
    pub(super) is_complete: bool,
    /// The moment at which the client gave up.
    pub(super) given_up: Option<usize>,
}

pub(super) fn of_request(
    trace: &Trace,
    world: &World,
    client: ClientId,
    operation: &OperationView,
) -> Route {
    let own = |place: &usize| {
        let moment = &trace.moments[*place];
        moment.client() == Some(client)
            && moment.time >= operation.invoked
            && operation.answered.is_none_or(|at| moment.time <= at)
    };
    let own: Vec<usize> = (0..trace.len()).filter(own).collect();
    let end = end_of(trace, &own, operation);
    let before_end = |place: &usize| end.is_none_or(|end| *place < end);
    let own: Vec<usize> = own.into_iter().filter(before_end).collect();
    let Some(start) = start_of(trace, world, &own, operation) else {
        // A cache answers at once, and a client without a connection sends nothing.
        return Route {
            given_up: end.filter(|_| operation.ok == Some(false)),
            spine: Vec::from_iter(end.filter(|_| operation.ok == Some(true))),
            is_complete: operation.ok == Some(true),
            caused: vec![false; trace.len()],
        };
    };
    // With a leader, a timer starts an election or a heartbeat, and neither belongs to a request.
    let follows_timers = !world.settings().protocol.has(Ability::Leader);
    let direct = descendants(trace, &[start], end, follows_timers);
    let is_answer = |end: &usize| {
        let message = trace.moments[*end]
            .arrived
            .map(|place| &trace.messages[place]);
        operation.ok == Some(true)
            || message.is_some_and(|message| message.kind.row().is_reply && !message.is_close)
    };
    let answered = end.filter(is_answer);
    let last = answered.unwrap_or_else(|| furthest(trace, &direct, start, end));
    let spine = walk_back(trace, &direct, start, last);
    Route {
        caused: descendants(trace, &spine, end, follows_timers),
        spine,
        is_complete: answered.is_some(),
        given_up: end.filter(|_| answered.is_none()),
    }
}

pub(super) fn of_event(trace: &Trace, event: EventId) -> Route {
    let Some(place) = trace.moment_of(event) else {
        return Route::default();
    };
    let root = trace.ancestors(place).last().unwrap_or(place);
    let direct = descendants(trace, &[root], None, false);
    // A proposal goes on to its commit.
    let is_commit = |next: &usize| direct[*next] && trace.moments[*next].is_commit;
    let commit = (place..trace.len())
        .find(is_commit)
        .filter(|_| trace.moments[place].appended.is_some());
    let spine = walk_back(trace, &direct, root, commit.unwrap_or(place));
    Route {
        caused: descendants(trace, &spine, None, false),
        spine,
        is_complete: true,
        given_up: None,
    }
}

fn has_fact(moment: &Moment, is_wanted: impl Fn(&ClientFact) -> bool) -> bool {
    let mut records = moment.records.iter();
    records.any(|record| matches!(&record.fact, Fact::Client(fact) if is_wanted(fact)))
}

/// The client's moment at which the operation ended.
fn end_of(trace: &Trace, own: &[usize], operation: &OperationView) -> Option<usize> {
    let answered = operation.answered?;
    let then = || {
        let places = own.iter().copied();
        places.filter(move |place| trace.moments[*place].time == answered)
    };
    let is_own = |fact: &ClientFact| matches!(fact, ClientFact::Answered { number, .. } if *number == operation.number);
    then()
        .find(|place| has_fact(&trace.moments[*place], is_own))
        .or_else(|| then().find(|place| trace.moments[*place].has_turn()))
        .or_else(|| then().next_back())
}

/// The client's moment at which the request left.
fn start_of(
    trace: &Trace,
    world: &World,
    own: &[usize],
    operation: &OperationView,
) -> Option<usize> {
    let sends = |place: &usize| {
        let mut sent = trace.messages[trace.moments[*place].sent.clone()].iter();
        sent.any(|message| !message.is_routine())
    };
    let mut sending = own.iter().copied().filter(sends);
    let protocol = world.settings().protocol;
    if protocol.has(Ability::Znodes) {
        // This client has several requests under way. They leave at once, or else when its session is confirmed.
        let is_own = |fact: &ClientFact| matches!(fact, ClientFact::Invoked { number, .. } if *number == operation.number);
        let asked = own
            .iter()
            .find(|place| has_fact(&trace.moments[**place], is_own));
        let is_connected = |fact: &ClientFact| matches!(fact, ClientFact::Connected { .. });
        let carries_it = |place: &usize| {
            let moment = &trace.moments[*place];
            let mut sent = trace.messages[moment.sent.clone()].iter();
            has_fact(moment, is_connected)
                || Some(place) == asked
                    && sent.any(|message| message.kind != BodyKind::Frame(FrameKind::Connect))
        };
        return sending.find(carries_it);
    }
    // The other clients work on one operation at a time.
    let earlier = world.client_operations(trace.moments[*own.first()?].client()?);
    let earlier = earlier
        .iter()
        .rfind(|other| other.number < operation.number);
    let free = match earlier {
        Some(earlier) => earlier.answer.as_ref()?.0,
        None => operation.invoked,
    };
    let mut sending = sending.filter(|place| trace.moments[*place].time >= free);
    if protocol.has(Ability::Leader) {
        // The messages before the last one find a server and open a session.
        sending.next_back()
    } else {
        sending.next()
    }
}

/// Marks `roots` and all that they caused directly. What follows from `end` belongs to the client's next request.
fn descendants(
    trace: &Trace,
    roots: &[usize],
    end: Option<usize>,
    follows_timers: bool,
) -> Vec<bool> {
    let mut caused = vec![false; trace.len()];
    for root in roots {
        caused[*root] = true;
    }
    let asker = roots.first().and_then(|root| trace.moments[*root].client());
    let first = roots.first().map_or(trace.len(), |root| root + 1);
    for (place, moment) in trace.moments.iter().enumerate().skip(first) {
        let passes_on = |parent: usize| {
            let client = trace.moments[parent].client();
            caused[parent]
                && (client.is_none() || client == asker && end.is_none_or(|end| parent < end))
        };
        caused[place] |= moment.parent.is_some_and(passes_on)
            && (follows_timers || !moment.is_timer)
            && trace.is_notable(moment);
    }
    caused
}

/// The last moment that a request without an answer has reached.
fn furthest(trace: &Trace, direct: &[bool], start: usize, end: Option<usize>) -> usize {
    let asker = trace.moments[start].at;
    let is_reached = |place: &usize| {
        let moment = &trace.moments[*place];
        direct[*place] && (moment.client().is_none() || moment.at == asker)
    };
    let mut reached = (start..end.unwrap_or(trace.len())).filter(is_reached);
    // After a commit, only the messages that tell of it lead on. Late acknowledgements do not.
    let commit = reached
        .clone()
        .find(|place| trace.moments[*place].is_commit);
    commit.or_else(|| reached.next_back()).unwrap_or(start)
}

/// The moments from `start` to `last`, each a cause of the next.
fn walk_back(trace: &Trace, direct: &[bool], start: usize, last: usize) -> Vec<usize> {
    let after_start = future_of(trace, start, last);
    let mut spine = vec![last];
    let mut has_commit = false;
    let mut place = last;
    while place > start {
        let moment = &trace.moments[place];
        has_commit |= moment.is_commit;
        let parent = moment.parent.filter(|parent| after_start[*parent]);
        let earlier = |is_wanted: &dyn Fn(usize, &Moment) -> bool| {
            (start..place).rfind(|other| {
                let candidate = &trace.moments[*other];
                candidate.at == moment.at && after_start[*other] && is_wanted(*other, candidate)
            })
        };
        let family = moment
            .arrived
            .map(|message| trace.messages[message].kind.row().family);
        // An answer, or a message that moves the log on, matters even if another request has caused it.
        let is_progress = place == last
            || !moment.records.is_empty() && matches!(family, Some(Family::Append | Family::Beat));
        // A late acknowledgement can trigger the message that tells of a commit. The path goes through the commit itself.
        let cause = earlier(&|other, at| !has_commit && at.is_commit && direct[other])
            .or(parent.filter(|parent| {
                direct[place] && direct[*parent] || is_progress && !moment.is_timer
            }))
            .or_else(|| {
                earlier(&|_, at| {
                    !has_commit && at.is_commit && earlier(&|other, _| direct[other]).is_some()
                })
            })
            .or_else(|| earlier(&|other, at| direct[other] && at.appended.is_some()))
            .or_else(|| earlier(&|other, _| direct[other]))
            .or(parent)
            .or_else(|| earlier(&|_, at| trace.is_notable(at)));
        place = cause.unwrap_or(start);
        spine.push(place);
    }
    spine.reverse();
    spine
}

/// Marks the moments up to `last` that `start` can have influenced.
fn future_of(trace: &Trace, start: usize, last: usize) -> Vec<bool> {
    let mut future = vec![false; trace.len()];
    let mut informed: Vec<Endpoint> = Vec::from_iter(trace.moments[start].at);
    for (place, moment) in trace.moments.iter().enumerate().take(last + 1).skip(start) {
        let Some(at) = moment.at else { continue };
        let is_told =
            moment.arrived.is_some() && moment.parent.is_some_and(|parent| future[parent]);
        if is_told && !informed.contains(&at) {
            informed.push(at);
        }
        future[place] = informed.contains(&at);
    }
    future
}
