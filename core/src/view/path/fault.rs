//! The path of a fault or a repair: what it stopped, and how the cluster recovered.
//!
//! A fault acts mostly by silence, and silence sends no message. So a timeout counts as its consequence if the fault has
//! kept a message from that process, or has silenced the peer whose last message set the timer.

use super::step::{MAX_STEPS, names, shorten};
use super::{Answer, Ending, Hop, PathView, StepView};
use crate::concern::Concern;
use crate::explain::{Explain, Weight};
use crate::gist::FactKind;
use crate::ids::{Endpoint, ServerId};
use crate::server::ServerFact;
use crate::sim::{Death, Fact, World, WorldFact};
use crate::sorting::{SharedSort, distinct};
use crate::spec::Ability;
use crate::view::causes::{Message, Request, Trace, Trigger};
use crate::view::story::rows::{fold, is_told};
use crate::view::story::words::Wording;
use crate::view::{state_of, story::line::about};

const MAX_REQUESTS: usize = 3;

struct Fault<'a> {
    trace: &'a Trace,
    world: &'a World,
    start: usize,
    /// The act that has undone it.
    repair: Option<usize>,
}

impl PathView {
    /// The path of the command at the moment `start`. `wording` adds what only the player knows, such as who gave a command.
    pub(crate) fn of_act(trace: &Trace, world: &World, start: usize, wording: Wording<'_>) -> Self {
        let fault = Fault {
            trace,
            world,
            start,
            repair: repair_of(trace, start),
        };
        let (caused, mut steps) = (fault.consequences(), Vec::new());
        let facts = (start..trace.len())
            .filter(|moment| caused[*moment])
            .flat_map(|moment| &trace.moments[moment].facts);
        let told = facts.filter(|(record, gist)| match gist.kind {
            FactKind::Act | FactKind::Recovery => true,
            // A server that catches up repeats a change that others have long made.
            FactKind::Effect
                if world.settings().protocol.has(Ability::Leader)
                    && !trace.entries.iter().any(|entry| {
                        entry.executions.first().copied() == trace.moment_of(record.event)
                    }) =>
            {
                false
            }
            FactKind::Routine
            | FactKind::Commit
            | FactKind::Defeat
            | FactKind::Answer
            | FactKind::Loss => false,
            _ => {
                is_told(record, Weight::Turn)
                    || gist.kind == FactKind::Connection && gist.is_protocol
            }
        });
        let told: Vec<_> = told.map(|(record, _)| record).collect();
        let mut rows = fold(&told, Weight::Step, usize::MAX, None);
        // The reconnections of many clients would crowd out the election.
        if rows.len() + MAX_REQUESTS > MAX_STEPS {
            rows.retain(|row| {
                !matches!(row.first().who, Some(Endpoint::Client(_)))
                    || row.first().fact.gist().kind == FactKind::Status
            });
        }
        for folded in rows {
            let Some(moment) = trace.moment_of(folded.last.event) else {
                continue;
            };
            let line = wording.row(&folded).line;
            let at = folded
                .last
                .who
                .or(line.about.endpoints.first().copied())
                .unwrap_or(ServerId::new(1).into());
            steps.push((
                moment,
                StepView::new(trace, moment, at, &line.text).because(line.why),
            ));
        }
        steps.extend(fault.losses());
        steps.extend(
            trace
                .requests
                .iter()
                .filter_map(|request| fault.victim(request, &caused))
                .take(MAX_REQUESTS),
        );
        steps.shared_sort_by_key(|(moment, _)| *moment);
        let mut steps: Vec<_> = steps.into_iter().map(|(_, step)| step).collect();
        shorten(&mut steps);
        if let Some((last, state)) = steps.last_mut().zip(state_of(world).first())
            && !(start..trace.len()).any(|moment| fault.is_other_act(moment))
        {
            last.notes.push(format!("Afterwards: {state}"));
        }
        Self {
            steps,
            ..Self::default()
        }
    }
}

/// The first later act that restarts, resumes or reconnects what the act at `start` has stopped.
fn repair_of(trace: &Trace, start: usize) -> Option<usize> {
    let undoes = |fault: &WorldFact, act: &WorldFact| match (fault, act) {
        (WorldFact::Crashed { server, .. }, WorldFact::Restarted { server: other })
        | (
            WorldFact::DiskFull { server, full: true },
            WorldFact::DiskFull {
                server: other,
                full: false,
            },
        ) => server == other,
        (WorldFact::Paused { who }, WorldFact::Resumed { who: other, .. })
        | (WorldFact::Isolated { end: who }, WorldFact::Rejoined { end: other }) => who == other,
        (WorldFact::Cut { .. }, WorldFact::Healed { from, to, .. }) => blocks(fault, *from, *to),
        (
            WorldFact::Cut { .. } | WorldFact::Isolated { .. } | WorldFact::Partitioned { .. },
            WorldFact::HealedAll,
        ) => true,
        _ => false,
    };
    let facts = |moment: usize| trace.moments[moment].world_facts();
    (start + 1..trace.len())
        .find(|later| facts(*later).any(|act| facts(start).any(|fault| undoes(fault, act))))
}

/// Whether a fault keeps messages from passing between two processes.
fn blocks(fault: &WorldFact, from: Endpoint, to: Endpoint) -> bool {
    let is_end = |end: Endpoint| end == from || end == to;
    match *fault {
        WorldFact::Crashed { server, .. } => is_end(server.into()),
        WorldFact::ClientKilled { client } => is_end(client.into()),
        WorldFact::Paused { who } | WorldFact::Isolated { end: who } => is_end(who),
        WorldFact::Cut {
            from: one,
            to: other,
            both,
        } => (one, other) == (from, to) || both && (other, one) == (from, to),
        WorldFact::Partitioned { ref groups } => {
            let group = |end| groups.iter().position(|group| group.contains(&end));
            group(from)
                .zip(group(to))
                .is_some_and(|(one, other)| one != other)
        }
        _ => false,
    }
}

impl Fault<'_> {
    fn blocks(&self, moment: usize, from: Endpoint, to: Endpoint) -> bool {
        moment >= self.start
            && self.repair.is_none_or(|repair| moment < repair)
            && self.trace.moments[self.start]
                .world_facts()
                .any(|fault| blocks(fault, from, to))
    }

    /// The moment at which the fault has stopped a message.
    fn loss(&self, message: &Message) -> Option<usize> {
        let (moment, why) = message.stop()?;
        // Two faults can lie on one way, and the kind of the loss tells which of them has struck.
        let explains = |fault: &WorldFact| match *fault {
            WorldFact::Crashed { server, .. } => why != Death::Cut && message.to == server.into(),
            WorldFact::Cut { .. } | WorldFact::Isolated { .. } | WorldFact::Partitioned { .. } => {
                why == Death::Cut
            }
            _ => false,
        };
        let is_blocked = self.blocks(moment, message.from, message.to)
            && self.trace.moments[self.start].world_facts().any(explains);
        (moment == self.start || is_blocked).then_some(moment)
    }

    /// Marks the moments that the act or its repair has brought about.
    fn consequences(&self) -> Vec<bool> {
        let trace = self.trace;
        let mut caused = vec![false; trace.len()];
        let (mut reopened, mut candidates) = (Vec::new(), Vec::new());
        for (index, moment) in trace.moments.iter().enumerate().skip(self.start) {
            let inherits = moment.parent.is_some_and(|parent| caused[parent]);
            caused[index] = match (moment.trigger, moment.at) {
                (Trigger::Command, _) => self.is_own(index),
                // An election that the fault has begun is its consequence until it is decided.
                (_, Some(at)) if candidates.contains(&at) => true,
                (Trigger::Timer, Some(at)) if moment.has(FactKind::Expiry) => {
                    self.silences_client(index, at, &caused)
                }
                (Trigger::Timer, Some(at)) => {
                    inherits && self.goes_on(index)
                        || !moment.facts.is_empty()
                            && (self.silences_peer(index, at) || self.is_slowed(index))
                }
                (Trigger::Message(message), _) => {
                    let lost = self.loss(&trace.messages[message]).is_some();
                    let Message { from, to, .. } = trace.messages[message];
                    reopened.extract_if(.., |way| *way == (from, to)).count() > 0
                        || inherits
                        || lost
                }
                _ => inherits,
            };
            if self.is_own(index) {
                reopened = self.reopened_by(index);
            } else if self.is_other_act(index) {
                reopened.clear();
            }
            for (record, gist) in moment.facts.iter().filter(|(_, gist)| gist.is_protocol) {
                match gist.kind {
                    FactKind::Campaign if caused[index] => candidates.extend(record.who),
                    FactKind::Victory | FactKind::Connection => {
                        candidates.retain(|candidate| Some(*candidate) != record.who);
                    }
                    _ => {}
                }
            }
        }
        caused
    }

    fn is_own(&self, moment: usize) -> bool {
        moment == self.start || Some(moment) == self.repair
    }

    /// Whether a moment is another fault or repair.
    fn is_other_act(&self, moment: usize) -> bool {
        let mut acts = self.trace.moments[moment].world_facts();
        !self.is_own(moment)
            && acts.any(|fact| {
                !matches!(
                    fact,
                    WorldFact::MessageDied { .. } | WorldFact::ClientStarted { .. }
                )
            })
    }

    /// Whether a timer continues the work of the moment that set it. Heartbeats and election timers would do so for ever.
    fn goes_on(&self, timer: usize) -> bool {
        let moments = &self.trace.moments;
        moments[timer].parent.is_some_and(|setter| {
            self.is_own(setter)
                || !moments[setter].facts.is_empty() && !moments[timer].has(FactKind::Campaign)
        })
    }

    /// Whether a timer runs out at a process because the fault keeps a peer's messages from it.
    fn silences_peer(&self, timer: usize, at: Endpoint) -> bool {
        use FactKind::{Answer, Connection, Retry, Status, StepDown, Timeout};
        let (trace, moment) = (self.trace, &self.trace.moments[timer]);
        let last_heard = moment.parent.and_then(|setter| trace.arrival(setter));
        let gives_up = moment.facts.iter().any(|(_, gist)| {
            matches!(gist.kind, StepDown | Timeout)
                || !gist.is_protocol && matches!(gist.kind, Retry | Status | Connection | Answer)
        });
        let peer = moment
            .facts
            .iter()
            .find_map(|(_, gist)| gist.peer.filter(|peer| matches!(peer, Endpoint::Server(_))));
        let is_missed = |message: &Message| {
            let ends = [message.from, message.to];
            ends.contains(&at)
                && peer.is_none_or(|peer| ends.contains(&peer))
                && self.loss(message).is_some_and(|loss| loss < timer)
                && self.blocks(timer, message.from, message.to)
        };
        last_heard.is_some_and(|message| self.blocks(timer, message.from, at))
            || gives_up && trace.messages.iter().any(is_missed)
    }

    /// The ways that a repair opens. The first message on each is its consequence.
    fn reopened_by(&self, act: usize) -> Vec<(Endpoint, Endpoint)> {
        let mut ways = Vec::new();
        for message in &self.trace.messages {
            let way = (message.from, message.to);
            let was_cut = matches!(message.stop(), Some((moment, Death::Cut)) if moment < act);
            let opens = |fact: &WorldFact| match *fact {
                WorldFact::Restarted { server } | WorldFact::ServerAdded { server } => {
                    message.to == server.into()
                }
                WorldFact::Resumed { who, .. } => message.to == who,
                WorldFact::Rejoined { end } => end == way.0 || end == way.1,
                WorldFact::Healed { from, to, both } => {
                    way == (from, to) || both && way == (to, from)
                }
                WorldFact::HealedAll => was_cut,
                _ => false,
            };
            // A way that was never used before says nothing about the repair.
            if message.sender < Some(act)
                && !ways.contains(&way)
                && self.trace.moments[act].world_facts().any(opens)
            {
                ways.push(way);
            }
        }
        ways
    }

    /// Whether the act has changed a link, and the simulator blames a slow link for this timeout.
    fn is_slowed(&self, moment: usize) -> bool {
        let mut facts = self.trace.moments[moment].facts.iter();
        facts.any(|(record, _)| matches!(&record.fact, Fact::Diagnosis(found) if found.slow_peer().is_some()))
            && self.trace.moments[self.start].world_facts().any(|act| matches!(act, WorldFact::LinkChanged { .. }))
    }

    /// Whether a session expires at `leader` whose client the fault has cut off, killed or disconnected.
    fn silences_client(&self, index: usize, leader: Endpoint, caused: &[bool]) -> bool {
        let moments = &self.trace.moments;
        moments[index]
            .facts
            .iter()
            .filter(|(_, gist)| gist.kind == FactKind::Expiry)
            .any(|(record, gist)| {
                let client = match &record.fact {
                    Fact::Server(ServerFact::SessionSilent { session }) => self
                        .world
                        .clients_by_session()
                        .get(session)
                        .map(|client| (*client).into()),
                    _ => gist.peer,
                };
                // A lease of etcd has no owner. It counts if the act names a client.
                let named = || {
                    about(moments[self.start].fact(FactKind::Act)?)
                        .endpoints
                        .into_iter()
                        .find(|end| {
                            matches!(end, Endpoint::Client(_)) && self.blocks(index, *end, leader)
                        })
                };
                client.or_else(named).is_some_and(|client| {
                    let last =
                        (self.start..index).rfind(|moment| moments[*moment].at == Some(client));
                    self.blocks(index, client, leader) || last.is_some_and(|last| caused[last])
                })
            })
    }

    /// One step for all messages that the fault has stopped.
    fn losses(&self) -> Option<(usize, StepView)> {
        let lost: Vec<_> = self
            .trace
            .messages
            .iter()
            .filter(|message| {
                self.loss(message).is_some_and(|moment| moment > self.start) && !message.is_close
            })
            .collect();
        // The sender that has lost the most receivers says most about the fault.
        let ways = distinct(lost.iter().map(|message| (message.from, message.to)));
        let (sender, _) = ways
            .chunk_by(|one, next| one.0 == next.0)
            .rev()
            .max_by_key(|ways| ways.len())?[0];
        let first = *lost.iter().find(|message| message.from == sender)?;
        let moment = self.loss(first)?;
        let same: Vec<_> = lost
            .iter()
            .filter(|message| message.from == first.from)
            .collect();
        let clause = format!(
            "messages from {} no longer reach {}",
            first.from,
            names(same.iter().map(|message| message.to))
        );
        let mut step = StepView::new(self.trace, moment, first.from, &clause).stops();
        for hop in same.iter().map(|message| Hop::of(message)) {
            step.hops.extend((!step.hops.contains(&hop)).then_some(hop));
        }
        Some((moment, step))
    }

    /// A step for a request that has failed through the fault, with what came of it.
    fn victim(&self, request: &Request, caused: &[bool]) -> Option<(usize, StepView)> {
        let trace = self.trace;
        let end = request.ended.filter(|end| {
            *end >= self.start && !request.is_ok() && request.id.invoked > trace.moments[0].time
        })?;
        let carries_it = |message: &Message| {
            request.owns(message)
                || trace
                    .entries_of(request)
                    .any(|entry| message.concerns.contains(&Concern::Entry(entry.id)))
        };
        let ending = Ending::of(trace, self.world, request, true);
        let is_hit = caused[end]
            || trace
                .messages
                .iter()
                .any(|message| self.loss(message).is_some() && carries_it(message));
        let client = request.id.client;
        let mut step = StepView::new(
            trace,
            end,
            client.into(),
            &format!("{client} gets no answer to `{}`", request.operation.text),
        )
        .stops();
        step.notes.extend(ending.effect_text);
        (is_hit && ending.answer == Answer::Missing).then_some((end, step))
    }
}
