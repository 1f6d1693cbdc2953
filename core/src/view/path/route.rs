//! Picks the moments of one path from the record of causes.

use crate::concern::Concern;
use crate::explain::{Explain, Weight};
use crate::gist::{FactKind, Gist};
use crate::ids::Endpoint;
use crate::sim::{Fact, Record, World};
use crate::sorting::distinct;
use crate::spec::Ability;
use crate::view::causes::{Entry, Message, Request, Trace, Trigger};

pub(super) struct Route<'a> {
    pub(super) request: Option<&'a Request>,
    /// The entries whose replication is told.
    pub(super) entries: Vec<&'a Entry>,
    /// The other moments of the path, in order.
    pub(super) moments: Vec<usize>,
    /// Whether the path goes through the log. Only messages and facts that name the request then belong to it.
    pub(super) is_logged: bool,
    /// Whether it is a read in a service with a log. The changes that its server applies meanwhile are not its own.
    is_read: bool,
}

impl<'a> Route<'a> {
    pub(super) fn of_request(trace: &'a Trace, world: &World, request: &'a Request) -> Self {
        let entries: Vec<_> = trace.entries_of(request).collect();
        let is_logged = request.write.is_some() || !entries.is_empty();
        let mut route = Self {
            request: Some(request),
            entries,
            moments: Vec::new(),
            is_logged,
            is_read: !is_logged && world.settings().protocol.has(Ability::Leader),
        };
        route.moments = if is_logged {
            route.named_moments(trace, request)
        } else {
            route.caused_moments(trace, request)
        };
        route
    }

    pub(super) fn of_entries(trace: &'a Trace, entries: Vec<&'a Entry>) -> Self {
        let mut moments = Vec::new();
        for entry in &entries {
            for moment in trace.chain(entry.created) {
                moments.push(moment);
                // A batch has left for the sake of another request, and an election has its own path.
                let is_foreign = |message: &Message| {
                    message.kind.row().is_reply
                        || message.is_routine()
                        || message.calls().any(|call| Some(call) != entry.call)
                };
                if trace.arrival(moment).is_some_and(is_foreign) {
                    break;
                }
            }
            moments.extend(entry.executions.first());
        }
        Self {
            request: None,
            entries,
            moments: distinct(moments),
            is_logged: true,
            is_read: false,
        }
    }

    pub(super) fn of_moment(trace: &Trace, moment: usize) -> Self {
        let mut moments: Vec<_> = trace.chain(moment).collect();
        moments.reverse();
        Self {
            request: None,
            entries: Vec::new(),
            moments,
            is_logged: false,
            is_read: false,
        }
    }

    pub(super) fn owns(&self, message: &Message) -> bool {
        self.request.is_some_and(|request| request.owns(message))
    }

    /// Whether a step may tell a fact of one of its moments. One event can serve several requests.
    pub(super) fn may_tell(&self, fact @ (record, gist): &(Record, Gist)) -> bool {
        let Some(request) = self.request else {
            // The row above the path tells the act of a direct write.
            return gist.kind != FactKind::Loss
                && (gist.kind != FactKind::Act || matches!(record.fact, Fact::World(_)))
                && (!self.is_logged
                    || gist.kind == FactKind::Victory
                    || gist.positions.is_none()
                        && gist.call.is_none()
                        && record.fact.weight() == Weight::Turn);
        };
        let is_foreign =
            matches!(gist.peer, Some(Endpoint::Client(client)) if client != request.id.client);
        let is_plain = if gist.is_protocol || self.is_read {
            matches!(
                gist.kind,
                FactKind::Other | FactKind::Wait | FactKind::Reply
            )
        } else {
            record.who.is_some()
        };
        request
            .is_named_by(fact)
            .unwrap_or(!self.is_logged && is_plain && !is_foreign)
    }

    /// The moments that send a write or its answer, or that hold it up.
    fn named_moments(&self, trace: &Trace, request: &Request) -> Vec<usize> {
        let mut ways = Vec::new();
        let mut is_news = |message: &Message| {
            let call = message.calls().find(|call| request.calls.contains(call));
            let way = (message.from, message.to, message.kind, call);
            let is_first = !ways.contains(&way);
            ways.extend(is_first.then_some(way));
            // A server passes a request on again and again until it is committed.
            is_first
                || matches!(message.from, Endpoint::Client(_))
                || message.is_reply()
                || self
                    .entries
                    .iter()
                    .any(|entry| Some(entry.created) == message.receiver())
        };
        let is_step = |moment: &usize| {
            let mut facts = trace.moments[*moment]
                .facts
                .iter()
                .filter(|(_, gist)| gist.kind == FactKind::Wait);
            trace
                .sent(*moment)
                .filter(|message| request.owns(message))
                .any(&mut is_news)
                || facts.any(|fact| self.may_tell(fact))
        };
        (0..trace.len()).filter(is_step).collect()
    }

    /// The attempts of a request that needs no log, each with the chain of causes to its answer or its last news.
    fn caused_moments(&self, trace: &Trace, request: &Request) -> Vec<usize> {
        let concerned = concerned(trace, request);
        let client = Some(request.id.client.into());
        let has_log = self.is_read;
        // Without a reply, the path ends at the last news. What follows a reply serves later requests.
        let is_unanswered = !request.is_ok()
            && !trace
                .messages
                .iter()
                .any(|message| has_log && message.is_reply() && request.owns(message));
        let is_goal = |index: &usize| {
            let moment = &trace.moments[*index];
            let is_told = |message: &Message| {
                !message.is_routine() && !message.kind.row().is_routine
                    || message.receiver().is_some() && message.receiver() == request.ended
            };
            let meets_client = |message: &Message| {
                [Some(message.from), Some(message.to)].contains(&client)
                    && (request.owns(message) || !has_log && message.concerns.is_empty())
            };
            let mut facts = moment.facts.iter().filter(|fact| self.may_tell(fact));
            trace
                .sent(*index)
                .any(|message| is_told(message) && meets_client(message))
                || moment.client().is_none()
                    && facts.any(|(record, gist)| {
                        !has_log && record.fact.weight() == Weight::Turn
                            || is_unanswered && gist.kind != FactKind::Routine
                    })
                || is_unanswered
                    && trace
                        .arrival(*index)
                        .is_some_and(|message| Some(message.from) == client && is_told(message))
        };
        let mut picked = vec![false; trace.len()];
        for index in (0..trace.len()).rev().filter(|index| concerned[*index]) {
            let moment = &trace.moments[index];
            picked[index] = picked[index] || is_goal(&index);
            if !picked[index] || moment.client().is_some() {
                continue;
            }
            // If another request or a timer has triggered this moment, the request was waiting in the same process.
            let waiting = || {
                (0..index)
                    .rfind(|earlier| concerned[*earlier] && trace.moments[*earlier].at == moment.at)
            };
            if let Some(cause) = moment
                .parent
                .filter(|parent| concerned[*parent])
                .or_else(waiting)
            {
                picked[cause] = true;
            }
        }
        (0..trace.len()).filter(|index| picked[*index]).collect()
    }
}

/// Marks the moments that work for a request: those that name it, and those that they trigger without naming another one.
pub(super) fn concerned(trace: &Trace, request: &Request) -> Vec<bool> {
    let (mut request, mut seen) = (request.clone(), Vec::new());
    let mut concerned = vec![false; trace.len()];
    for (index, moment) in trace
        .moments
        .iter()
        .enumerate()
        .filter(|(_, moment)| moment.at.is_some())
    {
        // A client goes on with its next request, so only its own calls lead further.
        let inherits = moment
            .parent
            .is_some_and(|parent| concerned[parent] && trace.moments[parent].client().is_none());
        // A client that is started again counts from 1, so a number alone names the request only while it is open.
        let is_open = request.ended.is_none_or(|end| index <= end);
        concerned[index] = match trace.arrival(index) {
            Some(message) if !message.concerns.is_empty() => request.owns(message),
            // A server that answers the client goes on with the next request in the same step.
            Some(message)
                if message.sender.is_some_and(|sender| {
                    trace
                        .sent(sender)
                        .any(|reply| reply.to == request.id.client.into() && request.owns(reply))
                }) =>
            {
                false
            }
            _ => {
                inherits
                    && moment.trigger != Trigger::Timer
                    && moment
                        .client()
                        .is_none_or(|client| client == request.id.client)
            }
        } || trace.sent(index).any(|message| request.owns(message))
            || moment.facts.iter().any(|fact| {
                request.is_named_by(fact) == Some(true) && (is_open || fact.1.call.is_some())
            });
        for concern in trace.sent(index).flat_map(|message| &message.concerns) {
            if let Concern::Subcall(call) = concern
                && !seen.contains(call)
            {
                seen.push(*call);
                let is_asked = trace
                    .arrival(index)
                    .is_some_and(|message| request.owns(message) && !message.is_reply());
                request.calls.extend(is_asked.then_some(call));
            }
        }
    }
    concerned
}
