//! The one place that chooses the words of a fact.

pub(crate) mod acts;
pub(crate) mod circumstance;
pub(crate) mod plain;
mod reasons;
pub(crate) mod recipes;
pub(crate) mod writes;

use self::plain::Memory;
use crate::raft::RaftFact;
use crate::server::ServerFact;
use crate::sim::{Fact, Record, World, rules};
use crate::view::circumstance::{Circumstance, link_words};
use crate::view::{LineView, line_of};
use crate::zab::{Pair, ZabFact};

/// A line, and the fact's exact form if the line has plain words instead.
pub(crate) type Worded = (LineView, Option<String>);

/// Words a record. With `memory`, it gets the plain words of a key moment.
///
/// `run` gives only what no later event changes: the settings, and the event of the first lie.
pub(crate) fn word(
    record: &Record,
    run: Option<&World>,
    circumstance: Option<&Circumstance>,
    memory: Option<&Memory<'_>>,
) -> Worded {
    let (own, settings) = (line_of(record), run.map(World::settings));
    let session = match circumstance {
        Some(Circumstance::Session(session)) => Some(*session),
        _ => memory.and_then(|memory| memory.session(&record.fact)),
    };
    let keeps_ephemerals = settings.is_some_and(|run| !run.service_rules.close_deletes_ephemerals)
        && session.is_some_and(|session| session.has_ephemerals)
        && matches!(record.fact, Fact::Server(ServerFact::SessionExpired { .. }));
    let (plain_text, plain_why) = memory
        .and_then(|memory| memory.tell(record, session))
        .unzip();
    let exact = plain_text.is_some().then(|| own.text.clone());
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
            plain_text.unwrap_or(own.text) + " (a stale read)"
        }
        _ => plain_text.unwrap_or(own.text),
    };
    let why = match circumstance {
        // A step joins its reason with "because", and a link's new settings are no cause.
        Some(Circumstance::Link(link, usual)) => memory.map(|_| link_words(link, usual)),
        _ => circumstance.and_then(|circumstance| circumstance.why(record)),
    };
    let why = why
        .or_else(|| reasons::reason(run?, record))
        .or(plain_why.unwrap_or(own.why))
        .filter(|_| !is_variant || has_observed_reason(&record.fact));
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
    (
        LineView {
            text,
            why,
            rule,
            ..own
        },
        exact,
    )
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
    let circumstance = Circumstance::in_world(world, record);
    word(
        record,
        Some(world),
        circumstance.as_ref(),
        Some(&Memory::default()),
    )
    .0
}
