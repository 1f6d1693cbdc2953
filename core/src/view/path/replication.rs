//! The steps of a log entry: its proposal, its copies, and its commit or deletion.

use super::StepView;
use super::step::{names, one_each};
use super::steps::{LONG_WAIT, Placed, Stage, Teller};
use crate::concern::{Applied, Concern};
use crate::gist::{FactKind, Gist};
use crate::ids::{Endpoint, ServerId};
use crate::sentence::verb;
use crate::sim::{Record, World};
use crate::sorting::SharedSort;
use crate::view::causes::{Entry, Message, Naming, Trace, Trigger};
use crate::view::plain_line;
use crate::view::story::words::{steps::EntryStage, writes};

impl Teller<'_> {
    pub(super) fn replication(&self, entry: &Entry, notifications: &[Placed]) -> Vec<Placed> {
        let trace = self.trace;
        // The path is drawn through the follower whose acknowledgement has completed the quorum.
        let decider = entry
            .commit()
            .and_then(|commit| trace.arrival(commit))
            .map(|ack| ack.from);
        let mut steps = vec![self.proposal(entry, decider)];
        if entry.result != Some(Applied::Duplicate) {
            let source = |copy: usize| trace.arrival(copy).map(|message| message.from);
            let rounds = entry.copies.chunk_by(|one, next| {
                source(one.1) == source(next.1) && one.0 != next.0 && self.is_soon(one.1, next.1)
            });
            let losses: Vec<_> = (entry.deletions.iter())
                .map(|(server, moment)| ((*server).into(), *moment))
                .collect();
            let rounds = rounds.flat_map(|round| split_at_effects(round, &losses));
            steps.extend(rounds.map(|copies| self.copies(entry, copies, decider)));
        }
        steps.extend(entry.commit().and_then(|commit| self.commit(entry, commit)));
        // Of the several entries of a lock or a retry, only the last has its second round told.
        if self.route.entries.last().map(|last| last.id) == Some(entry.id) {
            steps.extend(
                self.second_round(entry, notifications)
                    .into_iter()
                    .flatten(),
            );
        }
        // A copy that one server loses after the commit changes nothing.
        let matters = |moment: usize| {
            entry.holders.is_empty() || entry.commit().is_none_or(|commit| moment < commit)
        };
        let deletions = entry
            .deletions
            .iter()
            .filter(|(_, moment)| matters(*moment));
        steps.extend(deletions.map(|(server, moment)| self.deletion(entry, *server, *moment)));
        steps
    }

    /// Whether two moments are close enough to be told as one step.
    fn is_soon(&self, first: usize, second: usize) -> bool {
        self.trace.moments[second]
            .time
            .since(self.trace.moments[first].time)
            < LONG_WAIT
    }

    fn proposal(&self, entry: &Entry, decider: Option<Endpoint>) -> Placed {
        let (trace, leader, name) = (
            self.trace,
            Endpoint::from(entry.leader),
            self.trace.naming.name(entry),
        );
        let clause = match trace.naming {
            Naming::Index => format!("{leader} appends {name} of term {}", entry.id.term),
            Naming::Zxid => format!("{leader} proposes {name}"),
            Naming::Slot => format!("{leader} proposes a value for {name}"),
        };
        let end = entry.commit().unwrap_or(trace.len());
        let heartbeat = writes::heartbeat(self.world);
        let carries_it = |message: &&Message| {
            message.from == leader && message.concerns.contains(&Concern::Entry(entry.id))
        };
        // A direct write leaves later than it is appended.
        let left = (entry.created..end)
            .take_while(|moment| entry.is_direct() || *moment == entry.created)
            .find(|moment| trace.sent(*moment).any(|message| carries_it(&message)));
        let start = left.unwrap_or(entry.created);
        let mut sent = one_each(
            (start..end)
                .take_while(|moment| self.is_soon(start, *moment))
                .flat_map(|moment| trace.sent(moment))
                .filter(carries_it),
        );
        sent.shared_sort_by_key(|message| Some(message.to) != decider);
        let why = (entry.result == Some(Applied::Duplicate)).then(|| {
            "this is a second copy of the request, and applying it changes nothing".to_owned()
        });
        let wait = entry.is_direct().then(|| {
            format!("the leader sends the entry with its next {heartbeat}, or earlier with a client's write")
        });
        (
            (entry.created, Stage::Replication),
            StepView::new(trace, entry.created, leader, &clause)
                .because(why.or(wait))
                .sending(&sent),
        )
    }

    fn copies(
        &self,
        entry: &Entry,
        copies: &[(ServerId, usize)],
        decider: Option<Endpoint>,
    ) -> Placed {
        let (trace, (server, last)) = (self.trace, copies[copies.len() - 1]);
        let (who, name) = (
            names(copies.iter().map(|(server, _)| (*server).into())),
            trace.naming.name(entry),
        );
        let append = verb(copies.len(), "appends", "append");
        let clause = match trace.naming {
            Naming::Index => format!("{who} {append} {name} of term {}", entry.id.term),
            Naming::Zxid => format!("{who} {append} {name}"),
            Naming::Slot => format!(
                "{who} {} the value for {name}",
                verb(copies.len(), "accepts", "accept")
            ),
        };
        let source = trace
            .arrival(last)
            .map(|message| message.from)
            .filter(|source| *source != entry.leader.into());
        let is_resent = (entry.created..last)
            .flat_map(|moment| trace.sent(moment))
            .any(|message| {
                message.to == server.into()
                    && message.is_lost()
                    && message.concerns.contains(&Concern::Entry(entry.id))
            });
        let mut acks: Vec<_> = copies
            .iter()
            .filter_map(|(_, copy)| self.acknowledgement(*copy))
            .collect();
        acks.shared_sort_by_key(|ack| Some(ack.from) != decider);
        let step = StepView::new(trace, last, server.into(), &clause).because(
            source
                .map(|source| format!("the copy comes from {source}"))
                .or_else(|| is_resent.then(|| format!("{} has sent it again", entry.leader))),
        );
        ((last, Stage::Replication), step.sending(&acks))
    }

    /// The reply that a follower sends once a copy is on its disk.
    fn acknowledgement(&self, copy: usize) -> Option<&Message> {
        let (trace, leader) = (self.trace, self.trace.arrival(copy)?.from);
        let is_stored = |index: &usize| {
            *index == copy
                || (trace.moments[*index].trigger, trace.moments[*index].parent)
                    == (Trigger::Local, Some(copy))
        };
        (copy..trace.len())
            .filter(is_stored)
            .flat_map(|moment| trace.sent(moment))
            .find(|reply| reply.to == leader && reply.kind.row().is_reply)
    }

    fn commit(&self, entry: &Entry, commit: usize) -> Option<Placed> {
        let (trace, at) = (self.trace, self.trace.moments[commit].at?);
        let (clause, why) = commit_words(trace, self.world, entry)?;
        let answers = entry
            .executions
            .iter()
            .filter(|moment| **moment > commit && self.route.moments.contains(moment));
        let news: Vec<_> = answers
            .filter_map(|moment| trace.arrival(*moment))
            .filter(|message| message.from == at)
            .take(1)
            .collect();
        let successor = (at != entry.leader.into())
            .then(|| format!("{at} has taken over from {}", entry.leader));
        Some((
            (commit, Stage::Commit),
            StepView::new(trace, commit, at, &clause)
                .because(successor)
                .because(why)
                .sending(&news),
        ))
    }

    /// The steps in which the first followers learn of the commit.
    fn second_round(&self, entry: &Entry, notifications: &[Placed]) -> Option<Vec<Placed>> {
        let (trace, (_, first)) = (self.trace, *entry.learners.first()?);
        let source = trace.arrival(first)?.from;
        let mut learners = entry.learners.clone();
        learners.retain(|(_, moment)| {
            // The follower that answers the client has a step of its own.
            let answers = self.route.moments.contains(moment) && entry.executions.contains(moment);
            let is_told = trace
                .arrival(*moment)
                .is_some_and(|news| news.from == source);
            is_told && !answers && self.is_soon(first, *moment)
        });
        let visits = (self.route.moments.iter())
            .filter_map(|moment| Some((trace.moments[*moment].at?, *moment)));
        let events = (notifications.iter())
            .filter_map(|((moment, _), _)| Some((trace.arrival(*moment)?.from, *moment)));
        let effects: Vec<_> = visits.chain(events).collect();
        let groups = split_at_effects(&learners, &effects).into_iter();
        groups.map(|group| self.learning(entry, group)).collect()
    }

    fn learning(&self, entry: &Entry, learners: &[(ServerId, usize)]) -> Option<Placed> {
        let trace = self.trace;
        let news = one_each(
            learners
                .iter()
                .filter_map(|(_, moment)| trace.arrival(*moment)),
        );
        let last = news.last()?;
        let source = last.from;
        let why = match trace.naming {
            Naming::Index => format!("a second AppendEntries carries {source}'s commit index"),
            Naming::Zxid => format!("{source} has sent COMMIT"),
            Naming::Slot => return None,
        };
        let clause = format!(
            "{} {} that {} is committed",
            names(news.iter().map(|message| message.to)),
            verb(news.len(), "learns", "learn"),
            trace.naming.name(entry)
        );
        let moment = last.receiver()?;
        let step = StepView::new(trace, moment, last.to, &clause);
        Some((
            (moment, Stage::Commit),
            step.because(Some(why)).sending(&news),
        ))
    }

    fn deletion(&self, entry: &Entry, server: ServerId, index: usize) -> Placed {
        let (trace, name) = (self.trace, self.trace.naming.name(entry));
        let (action, why) = match EntryStage::of_loss(trace, index) {
            EntryStage::Deleted(_) if trace.naming == Naming::Slot => {
                (format!("{server} replaces its value for"), None)
            }
            stage => stage.words(self.world, trace, &[server.into()]),
        };
        let step = StepView::new(trace, index, server.into(), &format!("{action} {name}"));
        ((index, Stage::Deletion), step.because(why))
    }
}

/// Splits the servers that would share a step. A shared step stands at the moment of its last server, so it must end
/// before the path tells what one of its servers has gone on to do. `effects` are those later steps.
fn split_at_effects<'a>(
    mut servers: &'a [(ServerId, usize)],
    effects: &[(Endpoint, usize)],
) -> Vec<&'a [(ServerId, usize)]> {
    let mut groups = Vec::new();
    while !servers.is_empty() {
        let is_too_late = |next: &usize| {
            servers[..*next].iter().any(|(server, own)| {
                effects.iter().any(|(at, moment)| {
                    *at == (*server).into() && (*own..servers[*next].1).contains(moment)
                })
            })
        };
        let end = (1..servers.len()).find(is_too_late);
        let (group, rest) = servers.split_at(end.unwrap_or(servers.len()));
        groups.push(group);
        servers = rest;
    }
    groups
}

/// The fact with which a leader commits an entry.
pub(crate) fn commit_fact<'a>(trace: &'a Trace, entry: &Entry) -> Option<&'a (Record, Gist)> {
    let covers = |(first, last)| (first..=last).contains(&entry.position);
    (trace.moments[entry.commit()?].facts.iter()).find(|(_, gist)| {
        matches!(gist.kind, FactKind::Commit | FactKind::Victory)
            && gist.positions.is_some_and(covers)
    })
}

/// The commit of one entry as a clause, and its reason. The leader's own fact may cover a whole batch.
pub(crate) fn commit_words(
    trace: &Trace,
    world: &World,
    entry: &Entry,
) -> Option<(String, Option<String>)> {
    let (moment, name) = (&trace.moments[entry.commit()?], trace.naming.name(entry));
    let (record, gist) = commit_fact(trace, entry)?;
    let (at, line) = (moment.at?, plain_line(world, record));
    Some(match trace.naming {
        _ if gist.kind == FactKind::Victory => (
            format!("{}, and so commits {name}", line.text),
            Some("a new leader commits its whole history".into()),
        ),
        Naming::Slot => (format!("{at} sees that {name} is chosen"), None),
        Naming::Index
            if let Some((_, last)) = gist.positions
                && trace.entries.iter().any(|later| {
                    later.position == last
                        && later.commit() == entry.commit()
                        && later.id.term > entry.id.term
                }) =>
        {
            (
                format!("{at} commits {name}"),
                Some(
                    "it commits a later entry of its own term, and with that all earlier ones"
                        .into(),
                ),
            )
        }
        _ => (format!("{at} commits {name}"), line.why),
    })
}
