//! The words for the outcomes of elections and logs that no fact tells.

use super::{Clauses, Wording, writes};
use crate::explain::Explain;
use crate::ids::{Endpoint, ServerId};
use crate::raft::RaftFact;
use crate::sentence::{listed, verb};
use crate::sim::Fact;
use crate::view::causes::Naming;
use crate::view::story::record::Campaign;
use crate::view::story::record::news::{Deadlock, Detail, EpochEnd, Incident, Method, Objection};

/// The leader whose different entry has made a follower delete its own.
pub(super) fn conflicting_leader(fact: &Fact) -> Option<ServerId> {
    match *fact {
        Fact::Raft(RaftFact::Truncated {
            conflict, leader, ..
        }) => conflict.and(Some(leader)),
        _ => None,
    }
}

/// Why Raft's followers delete entries.
pub(super) fn conflict(leader: ServerId) -> String {
    format!("{leader}'s log has something else there")
}

impl Wording<'_> {
    pub(crate) fn incident(self, incident: &Incident) -> Clauses {
        let (record, who) = (&incident.record, listed(incident.record.who.as_slice()));
        let because = |text, why: &str| (text, Some(why.to_owned()));
        match &incident.detail {
            Detail::Deleted(cut) if !cut.committed.is_empty() => {
                let noun = verb(cut.committed.len(), "write", "writes");
                let values = writes::scattered_values(&cut.committed);
                (
                    format!("{who} deletes the committed {noun} {values}"),
                    record.fact.why(),
                )
            }
            Detail::Deleted(cut) => {
                let dropped = match &cut.writes[..] {
                    [] => format!(
                        "the end of its log, up to {}",
                        Naming::Zxid.name_at(cut.last)
                    ),
                    writes => writes::scattered_values(writes),
                };
                let text = format!("{who} drops {dropped}");
                let why = match cut.method {
                    Method::AppendEntries => {
                        return (text, conflicting_leader(&record.fact).map(conflict));
                    }
                    Method::Trunc => "its leader has told it to cut its log back (TRUNC)",
                    Method::Snap => {
                        "its leader has a different history, and replaces the log with a snapshot (SNAP)"
                    }
                };
                because(text, why)
            }
            Detail::Transactions(leader, count) => {
                let noun = verb(*count, "transaction", "transactions");
                because(
                    format!("{who} has caught up"),
                    &format!("{leader} sent it {count} missing {noun}"),
                )
            }
            Detail::Snapshot(leader) => {
                (format!("{who} catches up from {leader}'s snapshot"), None)
            }
            Detail::Refused(campaign, voters) => defeat(*campaign, voters),
            Detail::Ahead(client, seen, held) => because(
                format!("{who} refuses {client}"),
                &format!(
                    "{client} has seen zxid {seen}, and no running server has more than {held}"
                ),
            ),
            Detail::NoLeader(term, cause) => because(
                format!("the election of term {term} ends without a leader"),
                &deadlock(cause),
            ),
            Detail::EpochEnded(leader, epoch, EpochEnd::Resigned) => (
                format!("{leader} steps down as leader of epoch {epoch}"),
                record.fact.why(),
            ),
            Detail::EpochEnded(leader, epoch, EpochEnd::Crashed) => {
                let why =
                    format!("its leader {leader} went down, and {who} is the first to notice");
                because(format!("epoch {epoch} ends"), &why)
            }
            Detail::EpochEnded(leader, epoch, EpochEnd::Paused) => {
                let text = format!("{leader} loses its last follower in epoch {epoch}");
                because(text, "a paused leader sends no pings")
            }
            Detail::Elected(_)
            | Detail::Repaired
            | Detail::SteppedDown
            | Detail::Expired(_)
            | Detail::LeaseOver => {
                let line = self.line(record);
                (line.text, line.why)
            }
        }
    }
}

/// A lost election, with the reasons of its `voters`, which are sorted by their objections.
pub(super) fn defeat(campaign: Campaign, voters: &[(Objection, Endpoint)]) -> Clauses {
    let (candidate, term) = (campaign.candidate, campaign.term);
    let reasons = voters.chunk_by(|one, next| one.0 == next.0).map(|group| {
        let names: Vec<_> = group.iter().map(|(_, voter)| *voter).collect();
        let (who, were) = (listed(&names), verb(names.len(), "was", "were"));
        match group[0].0 {
            Objection::LogBehind if names.len() == 1 => {
                format!("{who} refuses, because {candidate}'s log is behind {who}'s")
            }
            Objection::LogBehind => format!("{who} refuse, because its log is behind theirs"),
            Objection::AlreadyVoted => format!("{who} had already voted in that term"),
            Objection::VotedFor(winner) => format!("{who} had already voted for {winner}"),
            Objection::TermOver => format!("{who} {were} already in a later term"),
        }
    });
    let round = if campaign.is_pre_vote {
        "pre-vote for"
    } else {
        "election of"
    };
    let why = reasons.reduce(|earlier, next| format!("{earlier}. {next}"));
    (format!("{candidate} loses the {round} term {term}"), why)
}

fn deadlock(deadlock: &Deadlock) -> String {
    match deadlock {
        Deadlock::TooFew { running, voters } => {
            let were = verb(*running, "was", "were");
            format!("only {running} of {voters} voters {were} running, which is not a majority")
        }
        Deadlock::Split(candidates, true) => format!(
            "{} split the votes. All servers have the same election timeout, so the split may repeat",
            listed(candidates)
        ),
        Deadlock::Split(candidates, false) => {
            let (who, none) = (
                listed(candidates),
                verb(candidates.len() - 1, "neither", "none"),
            );
            format!("{who} split the votes, and {none} got a majority")
        }
        Deadlock::Alone(candidate) => {
            format!("{candidate} did not collect a majority of the votes in time")
        }
    }
}
