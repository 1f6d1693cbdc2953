//! Puts a route into words: one step for each visit to a server or client.

use super::route::Route;
use super::step::{one_each, shorten};
use super::{PathView, StepKind, StepView};
use crate::concern::Concern;
use crate::explain::{Explain, Weight};
use crate::gist::FactKind;
use crate::ids::Endpoint;
use crate::message_kinds::Family;
use crate::sentence::{Topic, Urgency};
use crate::sim::{Record, World};
use crate::sorting::SharedSort;
use crate::time::Duration;
use crate::view::causes::{Message, Naming, Request, Trace, Trigger};
use crate::view::story::words::plain::absence_words;
use crate::view::{LineView, plain_line, sentence, state_of, story_of};

const MAX_NOTIFICATIONS: usize = 8;
/// A step says how long the request waited before it, from this long on.
pub(super) const LONG_WAIT: Duration = Duration::from_millis(20);

pub(super) struct Teller<'a> {
    pub(super) trace: &'a Trace,
    pub(super) world: &'a World,
    pub(super) route: &'a Route<'a>,
}

/// The order of the steps of one moment.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
    Notification,
    Arrival,
    Deletion,
    Request,
    Replication,
    Commit,
    Answer,
}

/// A step with its moment.
pub(super) type Placed = ((usize, Stage), StepView);

impl Teller<'_> {
    pub(super) fn path(&self) -> PathView {
        let moments = &self.trace.moments;
        // A write to the disk goes on with the visit that has asked for it.
        let goes_on = |one: &usize, next: &usize| {
            !self.route.is_logged
                && moments[*one].at == moments[*next].at
                && moments[*next].trigger == Trigger::Local
                && self.sent(*one).is_empty()
        };
        let notifications = self.notifications();
        let mut placed: Vec<_> = self
            .route
            .moments
            .chunk_by(goes_on)
            .filter_map(|visit| self.visit(visit, &notifications))
            .flatten()
            .collect();
        placed.extend(
            self.route
                .entries
                .iter()
                .flat_map(|entry| self.replication(entry, &notifications)),
        );
        placed.extend(
            self.route
                .request
                .and_then(|request| self.local_end(request)),
        );
        placed.extend(notifications);
        placed.shared_sort_by_key(|(order, _)| *order);
        placed.dedup_by(|(_, later), (_, earlier)| later == earlier);
        let mut steps = placed.into_iter().map(|(_, step)| step).collect();
        shorten(&mut steps);
        PathView {
            steps,
            entries: self.route.entries.iter().map(|entry| entry.id).collect(),
            ..PathView::default()
        }
    }

    /// The step of a visit, and a second one for its answer if a watch event reaches the client first.
    fn visit(&self, visit: &[usize], notifications: &[Placed]) -> Option<Vec<Placed>> {
        let (trace, last) = (self.trace, *visit.last()?);
        let (at, sent, line) = (trace.moments[last].at?, self.sent(last), self.line(visit));
        let request = self.route.request;
        let answer = sent.first().filter(|message| {
            message.is_reply()
                && request.is_some_and(|request| message.to == request.id.client.into())
        });
        let applies = self
            .route
            .entries
            .iter()
            .find(|entry| entry.executions.contains(&last));
        let late = answer.and_then(|answer| self.answer_after_event(answer, notifications));
        let (clause, why) = match (line, request, sent.first()) {
            (_, Some(request), Some(first)) if at == request.id.client.into() => {
                self.attempt(request, last, first)
            }
            (Some((line, names_client)), ..) => {
                match answer.filter(|_| !names_client && late.is_none()) {
                    Some(answer) => (format!("{}. It answers {}", line.text, answer.to), line.why),
                    None => (line.text, line.why),
                }
            }
            (None, ..) if let Some((entry, answer)) = applies.zip(answer) => {
                let (name, to) = (trace.naming.name(entry), answer.to);
                let learns = entry.learners.iter().any(|(_, moment)| *moment == last);
                let clause = match (learns, &late) {
                    (true, None) => {
                        format!("{at} learns of the commit, applies {name}, and answers {to}")
                    }
                    (true, Some(_)) => format!("{at} learns of the commit, and applies {name}"),
                    (false, None) => format!("{at} applies {name}, and answers {to}"),
                    (false, Some(_)) => format!("{at} applies {name}"),
                };
                (clause, None)
            }
            (None, Some(request), Some(first))
                if self.route.is_logged
                    && first.kind.row().family == Family::Forward
                    && !first.is_reply() =>
            {
                let (client, to) = (request.id.client, first.to);
                (format!("{at} passes {client}'s request on to {to}"), None)
            }
            (None, _, first) => {
                let arrival = first?.receiver().into_iter();
                let mut facts = arrival.flat_map(|moment| &trace.moments[moment].facts);
                let absence = facts.find_map(|(record, _)| absence_words(at, record));
                (absence.unwrap_or(message_words(first?)), None)
            }
        };
        let stage = if answer.is_some() || applies.is_some() {
            Stage::Answer
        } else {
            Stage::Request
        };
        let step = StepView::new(trace, last, at, &clause).because(why);
        Some(match late {
            Some(late) => vec![((last, stage), step), late],
            None => vec![((last, stage), step.sending(&sent))],
        })
    }

    /// The step of an answer that is under way when its client gets a watch event. An event is numbered by its arrival, so
    /// an answer that is numbered by its departure would seem to come first.
    fn answer_after_event(&self, answer: &Message, notifications: &[Placed]) -> Option<Placed> {
        let (from, to) = (answer.from, answer.to);
        let ((event, _), _) = notifications.iter().rfind(|((moment, _), step)| {
            let is_ahead = match answer.receiver() {
                Some(arrival) => *moment < arrival,
                None => self
                    .trace
                    .arrival(*moment)
                    .is_some_and(|event| event.id < answer.id),
            };
            step.at == to && answer.sender < Some(*moment) && is_ahead
        })?;
        let (moment, clause) = match answer.receiver() {
            Some(arrival) => (
                arrival,
                format!("{to} gets {from}'s answer, after the event"),
            ),
            None => (
                *event,
                format!("{from} has sent its answer after the event"),
            ),
        };
        let step = StepView::new(self.trace, moment, to, &clause);
        // The client may send its next call in the same moment.
        Some(((moment, Stage::Arrival), step.sending(&[answer])))
    }

    /// What a client does when it sends a message for its request, and why.
    fn attempt(
        &self,
        request: &Request,
        moment: usize,
        message: &Message,
    ) -> (String, Option<String>) {
        let (client, text, to) = (request.id.client, &request.operation.text, message.to);
        let earlier: Vec<_> = self
            .trace
            .messages
            .iter()
            .filter(|other| {
                other.sender < Some(moment) && other.from == message.from && request.owns(other)
            })
            .collect();
        let is_same = |other: &&Message| {
            other.kind == message.kind
                && other
                    .calls()
                    .map(|call| call.number)
                    .eq(message.calls().map(|call| call.number))
        };
        let waited = self.trace.moments[moment].time.since(request.id.invoked);
        let why = (earlier.is_empty() && waited >= LONG_WAIT).then(|| {
            format!(
                "before that, the request waited {} ms at {client}",
                waited.as_millis()
            )
        });
        let mut all = self
            .trace
            .messages
            .iter()
            .filter(|other| other.from == message.from && request.owns(other));
        let proceeds = self
            .trace
            .arrival(moment)
            .is_some_and(|reply| reply.says_yes && request.owns(reply));
        let clause = if earlier.iter().any(is_same) && !proceeds {
            format!("{client} tries again, at {to}")
        } else if self.route.is_logged && !earlier.is_empty() {
            format!("{client} sends the next call for `{text}` to {to}")
        } else if all.all(|other| other.kind == message.kind) && !request.calls[0].is_anonymous() {
            format!("{client} sends `{text}` to {to}")
        } else if earlier.is_empty() {
            // The first message may only look for a server.
            format!("for `{text}`, {}", message_words(message))
        } else {
            message_words(message)
        };
        (clause, why)
    }

    /// The weightiest fact of a visit, and whether that fact says what the client is told.
    fn line(&self, visit: &[usize]) -> Option<(LineView, bool)> {
        let facts = |moment: &usize| {
            self.trace.moments[*moment]
                .facts
                .iter()
                .filter(|fact| self.route.may_tell(fact))
        };
        let (record, gist) = visit
            .iter()
            .flat_map(facts)
            .rev()
            .max_by_key(|(record, gist)| {
                (
                    record.fact.weight(),
                    !matches!(gist.kind, FactKind::Routine | FactKind::Act),
                )
            })?;
        let mut line = plain_line(self.world, record);
        let peers = self.peers(visit);
        let alike = peers
            .iter()
            .flat_map(facts)
            .filter(|(_, other)| other.kind == gist.kind)
            .map(|(record, _)| record);
        let records: Vec<&Record> = std::iter::once(record).chain(alike).collect();
        if let Some(row) = story_of(records, Weight::Step, usize::MAX)
            .into_iter()
            .next()
            .filter(|row| row.all.len() > 1)
        {
            line = row.line;
        }
        Some((line, matches!(gist.kind, FactKind::Reply | FactKind::Wait)))
    }

    /// The moments, up to the end of a visit, at which other servers have handled copies of its message.
    fn peers(&self, visit: &[usize]) -> Vec<usize> {
        let Some((asked, sender)) = self
            .trace
            .arrival(visit[0])
            .and_then(|asked| Some((asked, asked.sender?)))
        else {
            return Vec::new();
        };
        let copies = self.trace.sent(sender).filter(|copy| {
            copy.kind == asked.kind && copy.to != asked.to && copy.concerns == asked.concerns
        });
        let end = if self.route.is_logged {
            0
        } else {
            visit[visit.len() - 1]
        };
        let mut peers: Vec<_> = copies
            .filter_map(Message::receiver)
            .filter(|peer| *peer < end)
            .collect();
        for index in sender..end {
            let moment = &self.trace.moments[index];
            if moment.trigger == Trigger::Local
                && moment.parent.is_some_and(|parent| peers.contains(&parent))
            {
                peers.push(index);
            }
        }
        peers.retain(|peer| !self.route.moments.contains(peer));
        peers
    }

    /// The message with which the path leaves a moment, and its copies to other servers.
    fn sent(&self, moment: usize) -> Vec<&Message> {
        let (route, all) = (self.route, || self.trace.sent(moment));
        let is_own = |message: &&Message| route.owns(message);
        let leads_on = |message: &&Message| {
            let is_foreign = route.is_logged
                && (route.request.is_some()
                    || matches!(message.concerns[..], [Concern::Entry(_), ..]));
            !is_foreign
                && message
                    .receiver()
                    .is_some_and(|receiver| route.moments.contains(&receiver))
        };
        let is_attempt = |message: &&Message| {
            route.request.is_some()
                && !route.is_logged
                && message.concerns.is_empty()
                && !message.is_close
                && (!message.is_routine() || message.is_lost())
        };
        let answer = all()
            .filter(is_own)
            .find(|message| matches!(message.to, Endpoint::Client(_)));
        let first = answer
            .or_else(|| all().filter(is_own).find(leads_on))
            .or_else(|| all().find(leads_on))
            .or_else(|| all().find(is_own))
            .or_else(|| all().find(is_attempt));
        let is_copy = |other: &&Message| {
            first.is_some_and(|first| {
                other.kind == first.kind
                    && other.concerns == first.concerns
                    && matches!(other.to, Endpoint::Server(_))
            })
        };
        one_each(first.into_iter().chain(all().filter(is_copy)))
    }

    /// The last step of a request that its client ends without a reply.
    fn local_end(&self, request: &Request) -> Option<Placed> {
        let end = request.ended.filter(|end| {
            !self
                .trace
                .arrival(*end)
                .is_some_and(|reply| request.owns(reply))
        })?;
        let (client, moment) = (request.id.client, &self.trace.moments[end]);
        let own = moment
            .facts
            .iter()
            .rfind(|fact| request.is_named_by(fact) == Some(true));
        let line = own.map(|(record, _)| plain_line(self.world, record));
        let step = |clause: &str| StepView::new(self.trace, end, client.into(), clause);
        let step = match &request.operation.answer {
            None => step(&format!("{client} stops before it has an answer")).stops(),
            // The request's own row says what the error means.
            Some((_, Err(error))) => step(&format!("{client} gives up with {error}")).stops(),
            Some(_) => line.map(|line| step(&line.text).because(line.why))?,
        };
        Some(((end, Stage::Answer), step))
    }

    /// The last step of a request that has waited for long, with what the state line says about that.
    pub(super) fn obstacle(&self) -> Option<StepView> {
        let request = self
            .route
            .request
            .filter(|request| request.ended.is_none())?;
        let client = request.id.client;
        let entry = self
            .route
            .entries
            .last()
            .filter(|entry| entry.commit().is_none() && !entry.holders.is_empty());
        let (at, time, clause) = match (entry, self.route.moments.last()) {
            (Some(entry), _) => {
                let last = entry.copies.last().map_or(entry.created, |(_, copy)| *copy);
                let clause = self.uncommitted(&self.trace.naming.name(entry));
                (entry.leader.into(), self.trace.moments[last].time, clause)
            }
            (None, Some(last)) => (
                client.into(),
                self.trace.moments[*last].time,
                format!("{client} waits"),
            ),
            (None, None) => (
                client.into(),
                request.id.invoked,
                format!("{client} has not sent the request yet"),
            ),
        };
        let mut state = state_of(self.world);
        // Trouble elsewhere holds up neither a committed write, nor an unsent one while a leader can commit.
        let is_committed = self
            .route
            .entries
            .last()
            .is_some_and(|entry| entry.commit().is_some());
        let health = crate::sim::health::Health { world: self.world };
        let works = || crate::view::leader_of(self.world).is_some_and(|id| health.is_backed(id));
        let is_local = is_committed || self.route.moments.is_empty() && works();
        state.retain(|said| !is_local || said.names(client.into()));
        state.retain(|said| {
            let is_near =
                said.names(at) || said.names(client.into()) || said.topic == Topic::Leadership;
            said.urgency == Urgency::Stuck || said.urgency < Urgency::Calm && is_near
        });
        let is_stuck = !state.is_empty() && self.world.now().since(time) >= LONG_WAIT;
        (is_stuck || self.route.moments.is_empty()).then(|| StepView {
            // The notes come from the state at the end of the trace.
            time: self.world.now(),
            at,
            text: sentence(&clause),
            notes: state.iter().take(2).map(ToString::to_string).collect(),
            hops: Vec::new(),
            kind: StepKind::Stop,
        })
    }

    /// The clause can head the state line without its notes, so it names the most important obstacle itself.
    fn uncommitted(&self, entry: &str) -> String {
        let leader = match self.trace.naming {
            Naming::Slot => "master",
            Naming::Index | Naming::Zxid => "leader",
        };
        match crate::view::leader_of(self.world) {
            Some(_) => format!("{entry} is not committed"),
            None => format!("{entry} is not committed, and there is no {leader} to commit it"),
        }
    }

    /// A step for each watch that an entry of the path has fired.
    fn notifications(&self) -> Vec<Placed> {
        let trace = self.trace;
        let step = |index: usize| {
            let moment = &trace.moments[index];
            let (client, message) = (moment.client()?, trace.arrival(index)?);
            let entry = trace
                .changes(index)
                .flatten()
                .find(|entry| self.route.entries.iter().any(|own| own.id == entry.id))?;
            let mut events = moment
                .facts
                .iter()
                .filter(|(_, gist)| gist.kind == FactKind::Notification);
            let clause = match (events.next()?, events.next()) {
                ((record, _), None) => plain_line(self.world, record).text,
                _ => format!("{client} hears of the change, among other events"),
            };
            let why = format!("{} has applied {}", message.from, trace.naming.name(entry));
            let step = StepView::new(trace, index, client.into(), &clause)
                .because(Some(why))
                .sending(&[message]);
            let kind = StepKind::Notification(client);
            Some(((index, Stage::Notification), StepView { kind, ..step }))
        };
        let mut steps: Vec<_> = (0..trace.len()).filter_map(step).collect();
        if steps.len() > MAX_NOTIFICATIONS + 1 {
            let surplus = steps.drain(MAX_NOTIFICATIONS..).count();
            steps[MAX_NOTIFICATIONS - 1]
                .1
                .notes
                .push(format!("{surplus} more watches fire."));
        }
        steps
    }
}

/// What a message does, as a clause.
fn message_words(message: &Message) -> String {
    let (from, to, kind) = (message.from, message.to, message.kind);
    if message.is_echo {
        format!("{from} answers the {kind} of {to}")
    } else if message.is_routine() {
        // On a path, a heartbeat has another purpose than its usual one: it confirms a read.
        format!("{from} sends {kind} to {to}")
    } else {
        kind.clause(message.says_yes, &from.to_string(), &to.to_string())
    }
}
