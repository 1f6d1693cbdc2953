//! The key rows of the story: those at which a lecture or a figure stops, so that the audience sees them.

use super::Run;
use super::record::news::{Detail, EpochEnd, Incident};
use super::words::Clauses;
use crate::client::ClientFact;
use crate::client::recipes::Progress;
use crate::explain::Explain;
use crate::gist::FactKind;
use crate::ids::EventId;
use crate::raft::{RaftFact, Term};
use crate::sim::{Fact, Record};
use crate::sorting::SharedSort;
use crate::time::{Duration, Time};
use crate::view::change::Subject;
use crate::zab::{Phase, ServerState, ZabFact};

/// The kinds of key rows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Key {
    /// Zab's servers have agreed on a leader, which has no epoch yet.
    Election,
    /// The followers of Zab's new leader have accepted its epoch.
    Epoch,
    /// The followers of Zab's new leader have got its history.
    Sync,
    /// A server leads a new term, epoch or ballot.
    Leader,
    /// An election ends without a winner.
    NoLeader,
    /// Voters refuse a candidate whose log is behind theirs.
    Refused,
    SteppedDown,
    Deleted,
    Repaired,
    /// A client has lost its server, so its session is in danger.
    Danger,
    /// A client no longer knows whether it holds its lock.
    Doubt,
    /// A client learns that its session has survived, or that it has expired.
    Certainty,
    /// A session or a lease has run out.
    Expired,
    /// A process of a system without consensus gives up on a silent peer.
    Timeout,
    /// An invariant is violated, or a violation does harm.
    Harm,
}

impl Key {
    pub(crate) const fn is_belief(self) -> bool {
        matches!(self, Self::Doubt | Self::Certainty)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct KeyRow {
    pub(crate) key: Key,
    /// The event that settles it.
    pub(crate) event: EventId,
    /// When it began, and when a picture shows it best.
    pub(crate) begun: Time,
    pub(crate) time: Time,
    /// Its words, if the story has no such row at that time.
    pub(crate) words: Option<Clauses>,
}

impl KeyRow {
    pub(crate) const fn subject(&self) -> Subject {
        match self.key {
            Key::NoLeader | Key::Refused | Key::Election => Subject::Election,
            Key::Epoch => Subject::Phase(Phase::Discovery),
            Key::Sync => Subject::Phase(Phase::Synchronisation),
            _ => Subject::Event(self.event),
        }
    }

    pub(crate) const fn new(key: Key, event: EventId, time: Time) -> Self {
        Self {
            key,
            event,
            begun: time,
            time,
            words: None,
        }
    }
}

impl Run<'_> {
    /// The key rows after an event and up to now, oldest first.
    pub(crate) fn key_rows(self, after: EventId) -> Vec<KeyRow> {
        let now = self.world.event();
        let moments = self.moments.until(now);
        let moments = moments.take_while(|record| record.event > after);
        let mut rows: Vec<_> = moments
            .filter_map(|record| self.of_moment(record))
            .collect();
        let incidents = self.outcomes.incidents.until(now);
        let incidents = incidents.take_while(|incident| incident.record.event > after);
        rows.extend(incidents.filter_map(|incident| self.of_incident(incident)));
        let damages = self.damages.iter().filter(|damage| damage.event > after);
        rows.extend(damages.map(|damage| KeyRow::new(Key::Harm, damage.event, damage.time)));
        if cfg!(feature = "zab") {
            rows.extend(self.epochs(after));
        }
        rows.shared_sort_by_key(|row| row.event);
        rows
    }

    /// The rows that lead up to a key row: Zab's phases, and the changes of the clients' beliefs. The earliest comes first.
    pub(crate) fn lead_ins(self) -> Vec<KeyRow> {
        let mut rows = self.changes_of_belief();
        for phase in self.phases(Time::ZERO) {
            let key = match phase.next.phase {
                Phase::Election | Phase::Discovery => Key::Election,
                Phase::Synchronisation => Key::Epoch,
                Phase::Broadcast => {
                    // A long series of turns may leave out the victory, but a recovery needs its end.
                    rows.push(KeyRow::new(Key::Leader, phase.next.event, phase.next.begun));
                    Key::Sync
                }
            };
            rows.push(KeyRow {
                begun: phase.stage.begun,
                words: Some(self.phase_words(&phase)),
                ..KeyRow::new(key, phase.next.event, phase.shown)
            });
        }
        rows.shared_sort_by_key(|row| row.time);
        rows
    }

    fn changes_of_belief(self) -> Vec<KeyRow> {
        let moments: Vec<_> = self.moments.until(self.world.event()).collect();
        let (mut rows, mut doubters) = (Vec::new(), Vec::new());
        for record in moments.into_iter().rev() {
            let key = match record.fact {
                Fact::Client(ClientFact::Recipe {
                    progress: Progress::Unsure,
                    ..
                }) if self.moments.was_holder(record) => Key::Doubt,
                // While a holder is in doubt, the return of another client is no news.
                Fact::Client(ClientFact::Connected { resumed: true, .. })
                    if doubters.is_empty() || doubters.contains(&record.who) =>
                {
                    Key::Certainty
                }
                Fact::Client(ClientFact::Expired) => Key::Certainty,
                _ => continue,
            };
            doubters.retain(|other| *other != record.who);
            doubters.extend((key == Key::Doubt).then_some(record.who));
            rows.push(KeyRow::new(key, record.event, record.time));
        }
        rows
    }

    fn of_moment(self, record: &Record) -> Option<KeyRow> {
        let key = match (record.fact.gist().kind, &record.fact) {
            (
                _,
                Fact::Zab(ZabFact::ElectionEnded {
                    state: ServerState::Leading,
                    ..
                }),
            ) => return Some(self.in_own_words(Key::Election, record)),
            (_, Fact::Client(ClientFact::Disconnected { .. })) => Key::Danger,
            (FactKind::Victory, _) => Key::Leader,
            (FactKind::StepDown, _) => Key::SteppedDown,
            (FactKind::Discard, _) => Key::Deleted,
            (FactKind::Expiry, _) => Key::Expired,
            (FactKind::Timeout, Fact::System(_)) => Key::Timeout,
            _ => return None,
        };
        Some(KeyRow::new(key, record.event, record.time))
    }

    fn in_own_words(self, key: Key, record: &Record) -> KeyRow {
        let line = self.key_wording().line(record);
        KeyRow {
            words: Some((line.text, line.why)),
            ..KeyRow::new(key, record.event, record.time)
        }
    }

    fn of_incident(self, incident: &Incident) -> Option<KeyRow> {
        let Record { event, time, .. } = incident.record;
        let is_established =
            |own: &Record| matches!(own.fact, Fact::Zab(ZabFact::Established { .. }));
        let key = match incident.detail {
            Detail::NoLeader(term, _) => {
                let start = |term| self.start_of_term(term, event).unwrap_or(time);
                // Once the next term begins, the picture no longer shows the votes.
                let last = start(term.next()) - Duration::from_micros(1);
                return Some(KeyRow {
                    begun: start(term),
                    words: Some(self.wording().incident(incident)),
                    ..KeyRow::new(Key::NoLeader, event, last)
                });
            }
            // A refused candidate may learn of its defeat only in the next term, which the picture must not show yet.
            Detail::Refused(campaign, _)
                if let Some(next) = self.start_of_term(campaign.term.next(), event) =>
            {
                return Some(KeyRow {
                    words: Some(self.wording().incident(incident)),
                    ..KeyRow::new(Key::Refused, event, next - Duration::from_micros(1))
                });
            }
            // The first server to notice a crash is no news, and the other incidents are key moments themselves.
            Detail::EpochEnded(.., EpochEnd::Crashed)
            | Detail::Elected(_)
            | Detail::SteppedDown
            | Detail::Ahead(..)
            | Detail::LeaseOver => return None,
            // The step of the new leader shows the expiries that its epoch commits.
            Detail::Expired(_) if self.moments.of(event).any(is_established) => return None,
            Detail::EpochEnded(..) => Key::SteppedDown,
            Detail::Deleted(_) => Key::Deleted,
            Detail::Repaired | Detail::Transactions(..) | Detail::Snapshot(_) => Key::Repaired,
            Detail::Refused(..) => Key::Refused,
            Detail::Expired(_) => Key::Expired,
        };
        Some(KeyRow::new(key, event, time))
    }

    /// When the latest campaigns before `event` first reached a term.
    fn start_of_term(self, wanted: Term, event: EventId) -> Option<Time> {
        let campaigns = self
            .moments
            .until(event)
            .filter_map(|record| match record.fact {
                Fact::Raft(RaftFact::StoodForElection { term, .. }) => Some((term, record.time)),
                _ => None,
            });
        let (_, time) = campaigns.take_while(|(term, _)| *term >= wanted).last()?;
        Some(time)
    }

    /// The epochs that Zab's leaders have begun. The story leaves them out, so only the journal has them.
    fn epochs(self, after: EventId) -> impl Iterator<Item = KeyRow> {
        let records = self.journal.after(Some(after));
        let records = records.take_while(move |record| record.event <= self.world.event());
        let begun =
            records.filter(|record| matches!(record.fact, Fact::Zab(ZabFact::EpochBegun { .. })));
        begun.map(move |record| self.in_own_words(Key::Epoch, record))
    }
}
