//! The words of the story. They are made last, from typed rows, and nothing reads them afterwards.
//!
//! This file chooses the words of one fact: its own (`Explain`), the `plain` words of a key moment, or those of its
//! `circumstance`. `groups` words facts that share a row, `incidents`, `phases` and `writes` word outcomes, and `acts` and
//! `wishes` word commands. `rows` puts these together for each row of the laboratory, and `steps` for each step of a figure.

pub(crate) mod acts;
mod circumstance;
mod damage;
mod groups;
mod incidents;
mod phases;
pub(crate) mod plain;
mod reasons;
pub(crate) mod recipes;
mod rows;
pub(crate) mod steps;
mod wishes;
pub(crate) mod writes;

use super::Run;
use super::record::{Circumstance, Execution, MAX_SEARCHED, Moments, Outcomes};
use super::rows::{Group, fold, is_told};
use crate::client::ClientFact;
use crate::client::recipes::Progress;
use crate::explain::{Explain, Weight};
use crate::gist::FactKind;
use crate::ids::EventId;
use crate::raft::RaftFact;
use crate::server::ServerFact;
use crate::sim::{Fact, Record, World, rules};
use crate::view::{LineView, RowView, line_of};
use crate::zab::{Pair, ZabFact};

/// What happens, and why. Neither clause has a capital or a full stop.
pub(crate) type Clauses = (String, Option<String>);

/// All that the words of a fact may depend on. With less of it, they say less.
#[derive(Clone, Copy, Default)]
pub(crate) struct Wording<'a> {
    /// Gives the settings and the event of the first lie, which no later event changes. Without `outcomes`, it must be
    /// the world shortly after the fact.
    pub(crate) world: Option<&'a World>,
    pub(crate) moments: Option<&'a Moments>,
    pub(crate) outcomes: Option<&'a Outcomes>,
    /// The acts of the script among these are told as the script's. Any other act is the reader's.
    pub(crate) executions: &'a [Execution],
    /// Whether a fact gets the words of a key moment.
    pub(crate) is_plain: bool,
}

impl<'a> Run<'a> {
    pub(crate) fn wording(self) -> Wording<'a> {
        Wording {
            world: Some(self.world),
            moments: Some(self.moments),
            outcomes: Some(self.outcomes),
            ..Wording::default()
        }
    }

    pub(crate) fn naming_the_script(self) -> Wording<'a> {
        Wording {
            executions: if self.follows { &[] } else { self.executions },
            ..self.wording()
        }
    }

    /// The words of key moments and acts.
    pub(crate) fn key_wording(self) -> Wording<'a> {
        self.naming_the_script().plain_if(true)
    }
}

impl<'a> Wording<'a> {
    /// For the facts of a replay that has come as far as `world`.
    pub(crate) fn of_replay(world: &'a World) -> Self {
        Self {
            world: Some(world),
            ..Self::default()
        }
    }

    pub(crate) const fn plain_if(self, is_plain: bool) -> Self {
        Self { is_plain, ..self }
    }

    pub(crate) fn is_scripts(self, event: EventId) -> bool {
        Execution::place_of(self.executions, event)
            .is_some_and(|place| !self.executions[place].is_readers)
    }

    /// The key moments up to and with `record`, newest first.
    fn until(self, record: &Record) -> impl Iterator<Item = &'a Record> + Clone {
        let all = (self.moments.into_iter()).flat_map(|moments| moments.until(record.event));
        let is_later = |other: &&Record| other.event == record.event && other.fact != record.fact;
        all.skip_while(is_later).take(MAX_SEARCHED)
    }

    /// The exact words of an act with its actor. `None` for any other fact.
    fn act(self, record: &Record) -> Option<String> {
        match &record.fact {
            Fact::World(fact) => Some(fact.deed()?.told_of(self.actor(record))),
            Fact::Arranged(fact) => fact.is_act().then(|| fact.told_of(self.actor(record))),
            Fact::Diagnosis(finding) => finding.told_of(self.actor(record)),
            _ => None,
        }
    }

    fn actor(self, act: &Record) -> &'static str {
        acts::actor(self.is_scripts(act.event))
    }

    /// The latest `limit` rows of the `records` that weigh at least `least`.
    pub(super) fn story(self, records: &[&Record], least: Weight, limit: usize) -> Vec<RowView> {
        let wording = self.plain_if(least == Weight::Turn);
        let groups = fold(records, least, limit, self.world);
        groups.iter().map(|group| wording.row(group)).collect()
    }

    pub(crate) fn line(self, record: &Record) -> LineView {
        self.fact(record).0
    }

    pub(crate) fn row(self, group: &Group<'_>) -> RowView {
        let (mut line, exact) = self.fact(group.first());
        let anchor = group.anchor();
        (line.event, line.time, line.cause) = (anchor.event, anchor.time, anchor.cause);
        line.about = group.about();
        if let Some(clauses) = groups::clauses(group, self.world.map(World::settings)) {
            (line.text, line.why) = clauses;
        }
        let (all, facts) = (group.actors.clone(), group.records.len());
        RowView {
            line,
            all,
            facts,
            exact,
        }
    }

    /// The line of a record, and the fact's exact form if the line has plain words instead.
    fn fact(self, record: &Record) -> (LineView, Option<String>) {
        let (own, settings) = (line_of(record), self.world.map(World::settings));
        let shown = match (self.world, self.outcomes) {
            (Some(world), None) if self.is_plain => Circumstance::in_world(world, record),
            (_, outcomes) => outcomes.and_then(|outcomes| outcomes.circumstance(record).cloned()),
        };
        let circumstance = shown.as_ref();
        let session = match circumstance {
            Some(Circumstance::Session(session)) => Some(session.clone()),
            _ => self.session(record).filter(|_| self.is_plain),
        };
        let session = session.as_ref();
        let keeps_ephemerals = settings
            .is_some_and(|run| !run.service_rules.close_deletes_ephemerals)
            && session.is_some_and(|session| session.has_ephemerals)
            && matches!(record.fact, Fact::Server(ServerFact::SessionExpired { .. }));
        let plain = self.is_plain.then(|| self.plain(record, session));
        let (plain_text, plain_why) = plain.flatten().unzip();
        let own_text = self.act(record).unwrap_or(own.text);
        let exact = plain_text.is_some().then(|| own_text.clone());
        let is_variant = matches!(record.fact, Fact::Raft(_))
            && settings.is_some_and(|run| run.raft.algorithm.variant.is_some());
        let text = match (&record.fact, record.who, session) {
            (_, Some(who), _) if keeps_ephemerals => {
                format!("{who} ends an expired session, but its ephemeral znodes stay")
            }
            (Fact::Server(ServerFact::SessionExpired { .. }), Some(who), Some(session))
                if !session.has_ephemerals =>
            {
                format!("{who} ends {session}")
            }
            (Fact::Zab(ZabFact::AckCounted { zxid, from, .. }), Some(who), _)
                if settings.is_some_and(|run| !run.zab_rules.sync_before_ack) =>
            {
                format!(
                    "{who} counts the acknowledgement of {from} for {}",
                    Pair(*zxid)
                )
            }
            (Fact::Raft(RaftFact::AppendAccepted { by, through }), Some(who), _) if is_variant => {
                format!("{who} raises {by}'s matchIndex to {through}")
            }
            _ if matches!(circumstance, Some(Circumstance::Stale(..))) => {
                format!("{} (a stale read)", plain_text.unwrap_or(own_text))
            }
            (_, Some(who), _)
                if self.is_plain && matches!(circumstance, Some(Circumstance::Replaced(_))) =>
            {
                format!("{who} syncs with a leader that has been replaced")
            }
            _ => plain_text.unwrap_or_else(|| self.with_doubt(own_text, record)),
        };
        let why = match circumstance {
            // A step joins its reason with "because", and a link's new settings are no cause.
            Some(Circumstance::Link(link, usual)) => {
                self.is_plain.then(|| circumstance::link_words(link, usual))
            }
            _ => circumstance.and_then(|circumstance| circumstance.why(record)),
        };
        let why = why
            .or_else(|| reasons::reason(self.world?, record))
            .or(plain_why.unwrap_or(own.why))
            .filter(|_| !is_variant || has_observed_reason(&record.fact));
        let why = (why.into_iter())
            .chain(circumstance.and_then(Circumstance::sequel))
            .reduce(|reason, sequel| format!("{reason}. {sequel}"));
        let is_unsent = matches!(
            circumstance,
            Some(Circumstance::NeverConnected | Circumstance::ClosedUnconnected)
        );
        let rule = own.rule.filter(|cited| {
            let is_off = settings.is_some_and(|run| {
                rules(run.protocol).any(|rule| rule.rule() == *cited && run.is_off(rule.name))
            });
            !(is_off || is_variant || is_unsent || keeps_ephemerals)
        });
        let line = LineView {
            text,
            why,
            rule,
            ..own
        };
        (self.with_effect(line, record), exact)
    }

    /// Adds what a lost connection means for a client that has held a lock. A waiter has nothing to lose.
    fn with_doubt(self, text: String, record: &Record) -> String {
        match &record.fact {
            Fact::Client(ClientFact::Recipe {
                progress: Progress::Unsure,
                ..
            }) if self.moments.is_some_and(|all| all.was_holder(record)) => {
                text + ", and maybe what it held"
            }
            _ => text,
        }
    }

    /// Adds to the arrival of a released, delayed or duplicated message what its receiver does, unless the reader sees
    /// that fact's own line next.
    fn with_effect(self, line: LineView, arrival: &Record) -> LineView {
        let effect = match &arrival.fact {
            Fact::Diagnosis(finding) => finding.effect_of_delivery(),
            _ => None,
        };
        let Some(fact) = effect.cloned() else {
            return line;
        };
        let effect = Record { fact, ..*arrival };
        let has_own_line = if self.is_plain {
            is_told(&effect, Weight::Turn) && effect.fact.gist().kind != FactKind::Commit
        } else {
            is_told(&effect, Weight::Step)
        };
        if has_own_line {
            return line;
        }
        let effect = self.line(&effect);
        LineView {
            text: format!("{}. {}", line.text, effect.text),
            why: effect.why,
            rule: effect.rule,
            ..line
        }
    }
}

/// Most of Raft's reasons are conclusions, such as "the logs match", which need every rule. Under a variant, a line
/// keeps only a reason that the server has observed itself.
const fn has_observed_reason(fact: &Fact) -> bool {
    matches!(
        fact,
        Fact::Raft(
            RaftFact::StoodForElection { .. }
                | RaftFact::VoteDenied { .. }
                | RaftFact::TermAdopted { .. }
                | RaftFact::AppendRejected { .. }
                | RaftFact::Truncated { .. }
                | RaftFact::IgnoredStaleTerm { .. }
        )
    )
}

/// One fact of a replay in the words of a key moment. `world` is that of the replay.
pub(crate) fn plain_line(world: &World, record: &Record) -> LineView {
    Wording::of_replay(world).plain_if(true).line(record)
}
