//! Puts a route into words: one step for each visit to a server or client.

use super::route::Route;
use super::trace::{Message, Moment, Trace, entry_at};
use super::{Hop, PathView, StepKind, StepView, is_same_request, key_of};
use crate::client::ClientFact;
use crate::explain::Weight;
use crate::ids::{ClientId, Endpoint};
use crate::sentence::{Topic, Urgency};
use crate::server::ServerFact;
use crate::sim::{Fact, Record, World};
use crate::sorting::SharedSort;
use crate::time::Duration;
use crate::view::story::{List, sentence};
use crate::view::{About, LineView, OperationView, line_of, state_of, story_of};

/// The most steps before the notifications. A longer path loses its middle.
const MAX_STEPS: usize = 12;
const MAX_NOTIFICATIONS: usize = 3;
/// A step says how long the request waited before it, from this long on.
const LONG_WAIT: Duration = Duration::from_millis(20);

type Request<'a> = (ClientId, &'a OperationView);

struct Teller<'a> {
    trace: &'a Trace,
    world: &'a World,
    route: &'a Route,
    request: Option<Request<'a>>,
}

pub(super) fn tell(
    trace: &Trace,
    world: &World,
    route: &Route,
    request: Option<Request<'_>>,
) -> PathView {
    let teller = Teller {
        trace,
        world,
        route,
        request,
    };
    let at = |place: &usize| trace.moments[*place].at;
    let visits: Vec<&[usize]> = route
        .spine
        .chunk_by(|one, next| at(one) == at(next))
        .collect();
    let mut steps: Vec<StepView> = (0..visits.len())
        .filter_map(|nth| teller.visit(&visits, nth))
        .collect();
    if steps.len() > MAX_STEPS {
        let surplus = steps
            .drain(MAX_STEPS / 3..steps.len() - 2 * MAX_STEPS / 3)
            .count();
        steps[MAX_STEPS / 3 - 1]
            .notes
            .push(format!("The next {surplus} steps are left out."));
    }
    steps.extend(teller.stop(steps.last()));
    steps.extend(teller.notifications());
    for step in &mut steps {
        step.text = teller.with_clients(&step.text);
    }
    PathView {
        request: None,
        steps,
        about: teller.about(),
    }
}

/// The row that says most about these records.
fn best_line<'a>(records: impl Iterator<Item = &'a Record>) -> Option<LineView> {
    let records: Vec<&Record> = records.collect();
    let is_of_client = records
        .iter()
        .all(|record| matches!(record.who, Some(Endpoint::Client(_))));
    // Only the key moments of a client are told in plain words.
    let plain = story_of(
        records.iter().copied().filter(|_| is_of_client),
        Weight::Turn,
        1,
    )
    .pop();
    let rows = story_of(records, Weight::Step, MAX_STEPS).into_iter().rev();
    let row = plain.or_else(|| rows.max_by_key(|row| (row.line.weight, row.all.len())));
    row.map(|row| row.line)
}

impl Teller<'_> {
    fn moment(&self, place: usize) -> &Moment {
        &self.trace.moments[place]
    }

    fn arrival(&self, place: usize) -> Option<&Message> {
        Some(&self.trace.messages[self.moment(place).arrived?])
    }

    fn is_lost(&self, message: &Message) -> bool {
        !message.has_arrived && self.world.network().message(message.id).is_none()
    }

    fn hop(&self, message: &Message) -> Hop {
        Hop {
            from: message.from,
            to: message.to,
            is_lost: self.is_lost(message),
        }
    }

    fn visit(&self, visits: &[&[usize]], nth: usize) -> Option<StepView> {
        let (visit, is_last) = (visits[nth], nth + 1 == visits.len());
        let at = self.moment(visit[0]).at?;
        // The step before has told the answer.
        if is_last && nth > 0 && self.request.is_some() && self.route.is_complete {
            return None;
        }
        let sent = self.sent(visits, nth);
        let line = best_line(
            self.moments_of(visits, nth)
                .flat_map(|moment| &moment.records),
        );
        let receivers: Vec<Endpoint> = sent.iter().map(|message| message.to).collect();
        let mut all = receivers.clone();
        all.shared_sort();
        all.dedup();
        let all = List(&all).to_string();
        let mut notes = Vec::new();
        let asker = self.request.map(|(client, _)| Endpoint::from(client));
        let text = match (line, self.request, receivers.first()) {
            (_, Some((_, operation)), Some(to)) if nth == 0 => {
                let waited = self.moment(visit[0]).time.since(operation.invoked);
                if waited >= LONG_WAIT {
                    notes.push(format!(
                        "Before that, the request waited {} ms at {at}.",
                        waited.as_millis()
                    ));
                }
                format!("{at} sends `{}` to {to}.", operation.text)
            }
            (Some(line), _, to) => {
                notes.extend(
                    line.why
                        .filter(|_| line.weight == Weight::Turn)
                        .map(|why| sentence(&why)),
                );
                match to.filter(|to| Some(**to) == asker && !line.text.contains(" answers ")) {
                    Some(to) => sentence(&format!("{}, and answers {to}", line.text)),
                    None => sentence(&line.text),
                }
            }
            (None, _, to) => {
                sent.first()?
                    .kind
                    .sentence(sent[0].says_yes, &at.to_string(), &to?.to_string())
            }
        };
        notes.extend(
            sent.get(1)
                .map(|message| format!("It sends {} to {all}.", message.kind)),
        );
        notes.extend(self.losses(&sent));
        let last = sent
            .first()
            .map_or(visit[visit.len() - 1], |message| message.sender);
        Some(StepView {
            time: self.moment(last).time,
            at,
            text,
            notes,
            hops: sent.iter().map(|message| self.hop(message)).collect(),
            kind: StepKind::Forward,
        })
    }

    /// The moments of a visit. If a server has asked several others, their moments before its next visit belong to it.
    fn moments_of(&self, visits: &[&[usize]], nth: usize) -> impl Iterator<Item = &Moment> {
        let at = |nth: usize| visits.get(nth).map(|visit| self.moment(visit[0]).at);
        let mut places = visits[nth].to_vec();
        if nth > 0 && at(nth - 1) == at(nth + 1) {
            let asked = self.sent(visits, nth - 1);
            let is_peer = |place: &usize| {
                let mut peers = asked.iter().skip(1);
                self.route.caused[*place]
                    && peers.any(|message| Some(message.to) == self.moment(*place).at)
            };
            places.extend((visits[nth - 1][0]..visits[nth + 1][0]).filter(is_peer));
        }
        places.into_iter().map(|place| self.moment(place))
    }

    /// The message with which the path leaves a visit. Its copies to other servers follow if their replies count.
    fn sent(&self, visits: &[&[usize]], nth: usize) -> Vec<&Message> {
        let of = |place: usize| &self.trace.messages[self.moment(place).sent.clone()];
        let own = self.moment(visits[nth][0]).at;
        let first = match visits.get(nth + 1) {
            Some(next) => self
                .arrival(next[0])
                .filter(|message| Some(message.from) == own),
            None if self.route.is_complete => None,
            None => {
                let all = visits[nth].iter().flat_map(|place| of(*place));
                let news = all.filter(|message| !message.is_routine());
                news.max_by_key(|message| matches!(message.to, Endpoint::Client(_)))
            }
        };
        let Some(first) = first else {
            return Vec::new();
        };
        let returns = visits
            .get(nth + 2)
            .map_or(!self.route.is_complete, |visit| {
                self.moment(visit[0]).at == own
            });
        let is_copy = |other: &&Message| {
            returns
                && other.kind == first.kind
                && other.to != first.to
                && matches!(other.to, Endpoint::Server(_))
        };
        std::iter::once(first)
            .chain(of(first.sender).iter().filter(is_copy))
            .collect()
    }

    fn losses(&self, sent: &[&Message]) -> Option<String> {
        let lost: Vec<&&Message> = sent
            .iter()
            .filter(|message| self.is_lost(message))
            .collect();
        let why = |message: &Message| {
            message
                .loss
                .clone()
                .unwrap_or_else(|| "the connection is closed".into())
        };
        let mut receivers: Vec<Endpoint> = lost.iter().map(|message| message.to).collect();
        receivers.shared_sort();
        receivers.dedup();
        let receivers = List(&receivers);
        Some(match lost[..] {
            [] => return None,
            [one] => format!("The message to {receivers} is lost, because {}.", why(one)),
            _ => format!("The messages to {receivers} are lost."),
        })
    }

    /// The last step of a request that has no answer: where it has stopped, and why.
    fn stop(&self, last: Option<&StepView>) -> Option<StepView> {
        let (client, operation) = self.request.filter(|_| !self.route.is_complete)?;
        let is_flying = |(place, moment): (usize, &Moment)| {
            let mut sent = self.trace.messages[moment.sent.clone()].iter();
            self.route.caused[place]
                && sent.any(|message| {
                    !message.is_routine() && !message.has_arrived && !self.is_lost(message)
                })
        };
        let reached = self.route.spine.last().map(|place| self.moment(*place));
        let at = reached
            .and_then(|moment| moment.at)
            .unwrap_or(client.into());
        let (time, text, notes) = if let Some(end) =
            self.route.given_up.map(|place| self.moment(place))
        {
            let outcome = operation.outcome.as_deref().unwrap_or_default();
            let text = match at {
                Endpoint::Server(_) => format!(
                    "The request gets no further than {at}, and {client} gives up with {outcome}."
                ),
                Endpoint::Client(_) => {
                    format!("No server answers, and {client} gives up with {outcome}.")
                }
            };
            let why = best_line(end.records.iter()).and_then(|line| line.why);
            (
                end.time,
                text,
                Vec::from_iter(why.map(|why| sentence(&why))),
            )
        } else if self.trace.moments.iter().enumerate().any(is_flying) {
            return None;
        } else {
            let text = match (last, at) {
                (Some(_), Endpoint::Server(_)) => {
                    format!("The request has got no further than {at}.")
                }
                (Some(_), Endpoint::Client(_)) => format!("{client} still waits for the result."),
                (None, _) => format!("{client} has not sent the request yet."),
            };
            let mut state = state_of(self.world);
            state.retain(|said| {
                let names = |endpoint| {
                    said.parts
                        .iter()
                        .any(|part| part.about().endpoints.contains(&endpoint))
                };
                let is_near = names(at) || names(client.into()) || said.topic == Topic::Leadership;
                said.urgency == Urgency::Stuck || said.urgency < Urgency::Calm && is_near
            });
            // A disk that is writing is no obstacle.
            if state.is_empty()
                && reached.is_some_and(|moment| self.world.now().since(moment.time) < LONG_WAIT)
            {
                return None;
            }
            let notes = state.iter().take(2).map(ToString::to_string).collect();
            (
                reached.map_or(operation.invoked, |moment| moment.time),
                text,
                notes,
            )
        };
        Some(StepView {
            time,
            at,
            text,
            notes,
            hops: Vec::new(),
            kind: StepKind::Stop,
        })
    }

    /// A step for each other client that hears of the change, such as a watcher.
    fn notifications(&self) -> impl Iterator<Item = StepView> {
        let asker = self.request.map(|(client, _)| client);
        let step = move |(place, moment): (usize, &Moment)| {
            let is_news =
                self.route.caused[place] && moment.has_turn() && !self.route.spine.contains(&place);
            let client = moment
                .client()
                .filter(|client| is_news && Some(*client) != asker)?;
            let message = self.arrival(place)?;
            // A commit can complete the requests of several clients.
            if self.is_answer(client, moment) {
                return None;
            }
            let line = best_line(moment.records.iter())?;
            let before = self
                .arrival(message.sender)
                .filter(|_| !self.route.spine.contains(&message.sender));
            let sender = self.moment(message.sender).records.iter();
            let mut fired = sender.filter(|record| {
                matches!(record.fact, Fact::Server(ServerFact::WatchesFired { .. }))
            });
            let cause = fired.next().map(|_| {
                format!(
                    "{} sends the event when it applies the change",
                    message.from
                )
            });
            Some(StepView {
                time: moment.time,
                at: client.into(),
                text: sentence(&line.text),
                notes: Vec::from_iter(cause.or(line.why).map(|why| sentence(&why))),
                hops: std::iter::once(message)
                    .chain(before)
                    .map(|message| self.hop(message))
                    .collect(),
                kind: StepKind::Notification(client),
            })
        };
        self.trace
            .moments
            .iter()
            .enumerate()
            .filter_map(step)
            .take(MAX_NOTIFICATIONS)
    }

    fn is_answer(&self, client: ClientId, moment: &Moment) -> bool {
        let mut answers = self
            .world
            .client_operations(client)
            .into_iter()
            .filter_map(|operation| operation.answer);
        let mut facts = moment.records.iter().map(|record| &record.fact);
        answers.any(|(at, _)| at == moment.time)
            || facts.any(|fact| matches!(fact, Fact::Client(ClientFact::Answered { .. })))
    }

    /// The first new entry that describes the request. In a batch, the event of another request can append it.
    fn own_entry<'a>(&self, mut moments: impl Iterator<Item = &'a Moment>) -> Option<u64> {
        let (_, operation) = self.request?;
        moments.find_map(|moment| {
            let (Endpoint::Server(server), last) = moment.at.zip(moment.appended)? else {
                return None;
            };
            (moment.log_end + 1..=last).find(|index| {
                entry_at(self.world, server, *index)
                    .is_some_and(|(_, label)| is_same_request(&label, &operation.text))
            })
        })
    }

    /// All moments from the first of the spine to its last.
    fn meanwhile(&self) -> impl Iterator<Item = &Moment> {
        let ends = self.route.spine.first().zip(self.route.spine.last());
        ends.into_iter()
            .flat_map(|(first, last)| &self.trace.moments[*first..=*last])
    }

    fn about(&self) -> About {
        let spine = || self.route.spine.iter().map(|place| self.moment(*place));
        let mut caused =
            (self.trace.moments.iter().zip(&self.route.caused)).filter(|(_, caused)| **caused);
        let key = self
            .request
            .and_then(|(_, operation)| key_of(&operation.text));
        let mut named = || {
            caused.find_map(|(moment, _)| {
                moment
                    .records
                    .iter()
                    .find_map(|record| line_of(record).about.znode)
            })
        };
        let on_spine = spine().find_map(|moment| moment.appended);
        // Two clients can ask for the same at once, and then only the spine tells their entries apart.
        let entry = self
            .own_entry(spine())
            .or_else(|| self.own_entry(self.meanwhile()))
            .or(on_spine);
        About {
            entries: entry.map(|index| (index, index)),
            znode: key
                .map(str::to_owned)
                .or_else(|| entry.and_then(|_| named())),
            ..About::default()
        }
    }

    /// Names the client in place of the number of its session.
    fn with_clients(&self, text: &str) -> String {
        let mut text = text.to_owned();
        for (client, node) in self.world.clients() {
            if let Some(credentials) = node.process().session() {
                text = text.replace(
                    &format!("session {}", credentials.session),
                    &format!("{client}'s session"),
                );
            }
        }
        text
    }
}
