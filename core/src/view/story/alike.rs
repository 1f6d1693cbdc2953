//! Which facts are told in one row, and in which words.

use std::fmt;

use crate::client::ClientFact;
use crate::contract::{self, gated};
use crate::explain::Explain;
use crate::ids::{Endpoint, ServerId};
use crate::raft::{CampaignFact, RaftFact};
use crate::server::ServerFact;
use crate::sim::{Death, Fact, Record, WorldFact};
use crate::sorting::SharedSort;
use crate::zab::{Pair, ServerState, SyncPlan, ZabFact};
use crate::zookeeper::Zxid;

/// What a fact has in common with others.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Alike {
    /// Several servers do the same; `many` is how that is said of them, and `why` holds for all.
    Together {
        what: String,
        many: String,
        why: Option<String>,
    },
    /// Several servers report one and the same thing: it is told of the first.
    Echo { what: String },
    /// One leader commits one after the other.
    Commits { who: Option<Endpoint>, span: Span },
    /// One server stands for election repeatedly, or several stand at once. With several, `who` is `None`.
    Again {
        who: Option<Endpoint>,
        what: String,
        why: Option<String>,
    },
    /// One server does the same to several; the words before their names and after.
    ToMany {
        who: Option<Endpoint>,
        words: (String, String),
        whom: Vec<Endpoint>,
    },
    /// The same message to several runs into their cut links.
    LostAtCuts { what: String, whom: Vec<Endpoint> },
}

/// The first and the last of what is committed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Span {
    Entries(u64, u64),
    Transactions(Zxid, Zxid),
}

impl Alike {
    /// Whether it belongs into the same row.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Together { what, .. }, Self::Together { what: other, .. })
            | (Self::Echo { what }, Self::Echo { what: other })
            | (Self::LostAtCuts { what, .. }, Self::LostAtCuts { what: other, .. }) => {
                what == other
            }
            (Self::Commits { who, .. }, Self::Commits { who: other, .. }) => who == other,
            (
                Self::Again { who, what, .. },
                Self::Again {
                    who: other,
                    what: theirs,
                    ..
                },
            ) => who == other || what == theirs,
            (
                Self::ToMany { who, words, .. },
                Self::ToMany {
                    who: other,
                    words: theirs,
                    ..
                },
            ) => (who, words) == (other, theirs),
            _ => false,
        }
    }

    /// Whether it joins only the row right before it: what came between would be told out of order.
    pub(super) const fn follows_directly(&self) -> bool {
        matches!(self, Self::Commits { .. } | Self::Again { .. })
    }

    pub(super) fn absorb(&mut self, later: &Self) {
        match (self, later) {
            (Self::Commits { span, .. }, Self::Commits { span: next, .. }) => {
                *span = match (*span, *next) {
                    (Span::Entries(first, _), Span::Entries(_, last)) => Span::Entries(first, last),
                    (Span::Transactions(first, _), Span::Transactions(_, last)) => {
                        Span::Transactions(first, last)
                    }
                    (_, next) => next,
                }
            }
            (
                Self::Again { who, what, why },
                Self::Again {
                    who: other,
                    what: next,
                    why: reason,
                },
            ) => {
                if who != other {
                    *who = None;
                }
                what.clone_from(next);
                why.clone_from(reason);
            }
            (Self::ToMany { whom, .. }, Self::ToMany { whom: more, .. })
            | (Self::LostAtCuts { whom, .. }, Self::LostAtCuts { whom: more, .. }) => {
                whom.extend(more.iter().copied());
                whom.shared_sort();
                whom.dedup();
            }
            _ => {}
        }
    }

    /// The news and the reason of a row that stands for several facts. Nothing if that of the first
    /// stands for all of them.
    pub(super) fn tell(&self, all: &[Endpoint], facts: usize) -> Option<(String, Option<String>)> {
        let who = List(all);
        match self {
            Self::Together { many, why, .. } if all.len() > 1 => {
                Some((format!("{who} {many}"), why.clone()))
            }
            Self::Together { .. } | Self::Echo { .. } => None,
            Self::Commits { span, .. } => {
                let why = "enough servers have confirmed each of them";
                Some((format!("{who} commits {span}"), Some(why.into())))
            }
            Self::Again { what, .. } if all.len() > 1 => {
                let why = "their election timers ran out at almost the same time";
                Some((format!("{who} {}", plural(what)), Some(why.into())))
            }
            Self::Again { what, why, .. } => {
                Some((format!("{who} {what} (attempt {facts})"), why.clone()))
            }
            Self::ToMany {
                words: (before, after),
                whom,
                ..
            } => Some((format!("{who} {before}{}{after}", List(whom)), None)),
            Self::LostAtCuts { whom, .. } if whom.len() < 2 => None,
            Self::LostAtCuts { what, whom } => Some((
                format!("{what} to {} is lost", List(whom)),
                Some("the links are cut".into()),
            )),
        }
    }
}

/// What may be told together with others.
pub(super) fn alike(record: &Record) -> Option<Alike> {
    let who = record.who;
    match &record.fact {
        Fact::Raft(fact) => raft(fact, who),
        Fact::Zab(fact) => gated!("zab", zab(fact, who)),
        Fact::Server(fact @ ServerFact::SessionExpired { .. }) => {
            Some(Alike::Echo { what: fact.what() })
        }
        Fact::World(WorldFact::MessageDied {
            kind,
            cargo,
            from,
            to,
            why: Death::Cut,
            ..
        }) => {
            let cargo = cargo
                .as_ref()
                .map(|cargo| format!(" {cargo}"))
                .unwrap_or_default();
            Some(Alike::LostAtCuts {
                what: format!("{kind}{cargo} from {from}"),
                whom: vec![*to],
            })
        }
        // A client that does the same again has something new to tell.
        Fact::System(contract::Fact::Service(_)) if matches!(who, Some(Endpoint::Client(_))) => {
            None
        }
        Fact::System(fact) => Some(together(fact.explain())),
        // A slow link causes one timeout after the other.
        Fact::Diagnosis(fact) => {
            let what = format!("{} {}", who?, fact.slow_peer()?);
            Some(Alike::Echo { what })
        }
        Fact::Server(_) | Fact::Client(_) | Fact::World(_) => None,
    }
}

/// Servers that do the same are told in the words for one of them.
fn together(fact: &dyn Explain) -> Alike {
    let what = fact.what();
    let many = plural(&what);
    let why = None;
    Alike::Together { what, many, why }
}

/// Servers that delete what no majority had, and why each of them does.
fn delete(fact: &RaftFact, leader: ServerId) -> Alike {
    let what = fact.what();
    Alike::Together {
        many: plural(&what),
        why: Some(format!("{leader}'s log has something else there")),
        what,
    }
}

/// `appends entry 3 to its log` as several do it: `append entry 3 to their log`.
fn plural(what: &str) -> String {
    let (verb, rest) = what.split_once(' ').unwrap_or((what, ""));
    let mut before = "";
    let words = rest.split(' ').map(|word| {
        let is_object = matches!(before, "for" | "to" | "with" | "from" | "of");
        let is_master = before == "grants";
        let is_verb = before == "and";
        before = word;
        match word {
            "has" if is_verb => "have",
            "grants" if is_verb => "grant",
            "its" => "their",
            "it" if is_master => "it",
            "it" if is_object => "them",
            "it" => "they",
            word => word,
        }
    });
    let verb = plural_verb(verb);
    let all = std::iter::once(verb.as_str()).chain(words);
    all.collect::<Vec<_>>().join(" ")
}

fn plural_verb(verb: &str) -> String {
    const HISSES: [&str; 5] = ["ches", "shes", "sses", "xes", "oes"];
    match verb {
        "is" => return "are".into(),
        "has" => return "have".into(),
        _ => {}
    }
    if let Some(stem) = verb.strip_suffix("ies") {
        return format!("{stem}y");
    }
    let hisses = HISSES.iter().any(|ending| verb.ends_with(ending));
    let ending = if hisses { "es" } else { "s" };
    verb.strip_suffix(ending).unwrap_or(verb).to_owned()
}

fn raft(fact: &RaftFact, who: Option<Endpoint>) -> Option<Alike> {
    match fact {
        RaftFact::StoodForElection { .. }
        | RaftFact::Campaign(CampaignFact::AsksForPreVotes { .. }) => Some(Alike::Again {
            who,
            what: fact.what(),
            why: fact.why(),
        }),
        RaftFact::VoteGranted { .. }
        | RaftFact::FollowsLeader { .. }
        | RaftFact::Appended { from: Some(_), .. }
        | RaftFact::CommitLearned { .. } => Some(together(fact)),
        RaftFact::Truncated { leader, .. } => Some(delete(fact, *leader)),
        RaftFact::Committed { first, through, .. } => Some(Alike::Commits {
            who,
            span: Span::Entries(first.number(), through.number()),
        }),
        _ => None,
    }
}

fn zab(fact: &ZabFact, who: Option<Endpoint>) -> Option<Alike> {
    match fact {
        // Each votes for itself.
        ZabFact::ElectionStarted { round, .. } => Some(Alike::Together {
            what: format!("round {round}"),
            many: format!("look for a leader in round {round}"),
            why: None,
        }),
        ZabFact::ElectionEnded { state, .. } if *state != ServerState::Leading => {
            Some(together(fact))
        }
        ZabFact::EpochAccepted { .. }
        | ZabFact::HistorySaved { .. }
        | ZabFact::UpToDate { .. }
        | ZabFact::ProposalAccepted { .. }
        | ZabFact::CommitLearned { .. }
        | ZabFact::Reconfigured { .. } => Some(together(fact)),
        ZabFact::SyncChosen { learner, .. } => {
            let what = fact.what();
            let (before, after) = what.split_once(&learner.to_string())?;
            Some(Alike::ToMany {
                who,
                words: (before.into(), after.into()),
                whom: vec![Endpoint::from(*learner)],
            })
        }
        ZabFact::Committed { zxid, .. } => Some(Alike::Commits {
            who,
            span: Span::Transactions(*zxid, *zxid),
        }),
        _ => None,
    }
}

/// What is no moment of its own though it is told as a turn: what follows from it is.
pub(super) fn is_routine(fact: &Fact) -> bool {
    match fact {
        Fact::Zab(fact) => match fact {
            ZabFact::EpochBegun { .. }
            | ZabFact::SyncChosen {
                plan: SyncPlan::EmptyDiff,
                ..
            } => true,
            // Each new leader puts the members in force that there were.
            ZabFact::Reconfigured { version, .. } => version.counter() == 0,
            _ => false,
        },
        // It goes on to the next server by itself.
        Fact::Client(ClientFact::Disconnected { was_served, .. }) => !was_served,
        _ => false,
    }
}

/// `S1, S2 and S3`.
pub(crate) struct List<'a>(pub(crate) &'a [Endpoint]);

impl fmt::Display for List<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, who) in self.0.iter().enumerate() {
            let before = match place {
                0 => "",
                _ if place + 1 == self.0.len() => " and ",
                _ => ", ",
            };
            write!(f, "{before}{who}")?;
        }
        Ok(())
    }
}

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Entries(first, last) if first == last => write!(f, "entry {first}"),
            Self::Entries(first, last) if last == first + 1 => {
                write!(f, "entries {first} and {last}")
            }
            Self::Entries(first, last) => write!(f, "entries {first} to {last}"),
            Self::Transactions(first, last) if first == last => Pair(first).fmt(f),
            Self::Transactions(first, last) => write!(f, "{} to {}", Pair(first), Pair(last)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_one_server_does_can_be_said_of_many() {
        for (one, many) in [
            ("appends entry 3 of term 1", "append entry 3 of term 1"),
            ("is up to date with S3", "are up to date with S3"),
            ("applies ⟨1, 2⟩", "apply ⟨1, 2⟩"),
            ("reaches S3", "reach S3"),
            ("votes for S3 in term 2", "vote for S3 in term 2"),
            (
                "asks whether a majority would vote for it",
                "ask whether a majority would vote for them",
            ),
            ("refuses S2", "refuse S2"),
        ] {
            assert_eq!(plural(one), many);
        }
    }
}
