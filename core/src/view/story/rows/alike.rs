//! Which facts are told in one row, and in which words.

use std::fmt;

use crate::client::ClientFact;
use crate::contract::{self, gated};
use crate::explain::Explain;
use crate::ids::{Endpoint, ServerId};
use crate::raft::{AppendRefusal, CampaignFact, Index, RaftFact};
use crate::server::ServerFact;
use crate::sim::{Death, Fact, Record, WorldFact, laden};
use crate::sorting::SharedSort;
use crate::zab::{Pair, ServerState, SyncPlan, ZabFact};
use crate::zookeeper::Zxid;

/// What a fact has in common with others.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Alike {
    /// Several servers do the same; `many` is how that is said of them, and `why` holds for all.
    Together {
        what: String,
        many: Option<String>,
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
        many: String,
        why: Option<String>,
    },
    /// One server does the same to several; the words before their names and after.
    ToMany {
        who: Option<Endpoint>,
        words: (String, String),
        whom: Vec<Endpoint>,
    },
    /// The same message to several runs into their cut links.
    LostAtCuts {
        what: String,
        whom: Vec<Endpoint>,
        is_repeated: bool,
    },
    /// A follower rejects its leader at every index from `highest` down to `lowest`.
    Rejections {
        leader: ServerId,
        follower: ServerId,
        highest: Index,
        lowest: Index,
    },
}

/// The first and the last of what is committed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Span {
    Entries(u64, u64),
    Transactions(Zxid, Zxid),
}

impl Alike {
    /// Whether it belongs into the same row.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Together { what, .. }, Self::Together { what: other, .. })
            | (Self::Echo { what }, Self::Echo { what: other }) => what == other,
            (
                Self::LostAtCuts {
                    what, is_repeated, ..
                },
                Self::LostAtCuts {
                    what: other,
                    is_repeated: theirs,
                    ..
                },
            ) => (what, is_repeated) == (other, theirs),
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
            // A heartbeat repeats the leader's latest try, so a rejection can come twice.
            (
                Self::Rejections {
                    leader,
                    follower,
                    highest,
                    lowest,
                },
                Self::Rejections {
                    leader: other,
                    follower: theirs,
                    lowest: next,
                    ..
                },
            ) => (leader, follower) == (other, theirs) && next.next() >= *lowest && next <= highest,
            _ => false,
        }
    }

    /// Whether it joins only the row right before it: what came between would be told out of order.
    pub(crate) const fn follows_directly(&self) -> bool {
        matches!(self, Self::Commits { .. } | Self::Again { .. })
    }

    pub(crate) fn absorb(&mut self, later: &Self) {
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
                Self::Again {
                    who,
                    what,
                    many,
                    why,
                },
                Self::Again {
                    who: other,
                    what: next,
                    many: plural,
                    why: reason,
                },
            ) => {
                if who != other {
                    *who = None;
                }
                what.clone_from(next);
                many.clone_from(plural);
                why.clone_from(reason);
            }
            (Self::ToMany { whom, .. }, Self::ToMany { whom: more, .. })
            | (Self::LostAtCuts { whom, .. }, Self::LostAtCuts { whom: more, .. }) => {
                whom.extend(more.iter().copied());
                whom.shared_sort();
                whom.dedup();
            }
            (Self::Rejections { lowest, .. }, Self::Rejections { lowest: next, .. }) => {
                *lowest = *next.min(lowest);
            }
            _ => {}
        }
    }

    /// The news and the reason of a row that stands for several facts. Nothing if that of the first
    /// stands for all of them.
    pub(crate) fn tell(&self, all: &[Endpoint], facts: usize) -> Option<(String, Option<String>)> {
        let who = List(all);
        match self {
            Self::Together { what, many, why } if all.len() > 1 => {
                let text = match many {
                    Some(many) => format!("{who} {many}"),
                    None => format!("each of {who} {what}"),
                };
                Some((text, why.clone()))
            }
            Self::Together { .. } | Self::Echo { .. } => None,
            Self::Commits { span, .. } => {
                let why = "it counts enough confirmations for each of them";
                Some((format!("{who} commits {span}"), Some(why.into())))
            }
            Self::Again { many, .. } if all.len() > 1 => {
                let why = "their election timers ran out at almost the same time";
                Some((format!("{who} {many}"), Some(why.into())))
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
            Self::LostAtCuts {
                what,
                whom,
                is_repeated,
            } => Some((
                format!(
                    "{what} to {} {}",
                    List(whom),
                    if *is_repeated {
                        "has to wait"
                    } else {
                        "is lost"
                    }
                ),
                Some("the links are cut".into()),
            )),
            Self::Rejections {
                leader,
                follower,
                highest,
                lowest,
            } => {
                let count = highest.next().number() - lowest.number();
                let text = format!(
                    "{follower} rejects {leader}'s AppendEntries at {count} indexes, from {highest} down to {lowest}"
                );
                let why = format!("{leader} lowers nextIndex by one each time");
                (count > 1).then_some((text, Some(why)))
            }
        }
    }
}

/// What may be told together with others.
pub(crate) fn alike(record: &Record) -> Option<Alike> {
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
        }) => Some(Alike::LostAtCuts {
            what: format!("{kind}{} from {from}", laden(cargo.as_ref())),
            whom: vec![*to],
            is_repeated: false,
        }),
        Fact::Diagnosis(fact) if let Some((message, cargo, Death::Cut)) = fact.stalled() => {
            Some(Alike::LostAtCuts {
                what: format!("{}{} from {}", message.kind, laden(cargo), message.from),
                whom: vec![message.to],
                is_repeated: true,
            })
        }
        // A client that does the same again has something new to tell.
        Fact::System(contract::Fact::Service(_)) if matches!(who, Some(Endpoint::Client(_))) => {
            None
        }
        Fact::System(fact) => Some(together(fact.explain(), fact.explain().plural())),
        // A slow link causes one timeout after the other.
        Fact::Diagnosis(fact) => {
            let what = format!("{} {}", who?, fact.slow_peer()?);
            Some(Alike::Echo { what })
        }
        Fact::Server(_) | Fact::Client(_) | Fact::World(_) => None,
    }
}

/// A rejection, or a leader's reaction to it, in a run in which leaders go back by one entry at a time.
pub(crate) fn rejection(record: &Record) -> Option<Alike> {
    let (Fact::Raft(fact), Some(Endpoint::Server(server))) = (&record.fact, record.who) else {
        return None;
    };
    let (leader, follower, index) = match *fact {
        RaftFact::AppendRejected {
            from,
            refusal: AppendRefusal::Missing { prev, .. } | AppendRefusal::Differs { prev, .. },
        } => (from, server, prev.index),
        RaftFact::BackedUp { follower, next } => (server, follower, next),
        _ => return None,
    };
    Some(Alike::Rejections {
        leader,
        follower,
        highest: index,
        lowest: index,
    })
}

fn together(fact: &dyn Explain, many: Option<String>) -> Alike {
    let (what, why) = (fact.what(), None);
    Alike::Together { what, many, why }
}

fn raft(fact: &RaftFact, who: Option<Endpoint>) -> Option<Alike> {
    let again = |many| Alike::Again {
        who,
        what: fact.what(),
        many,
        why: fact.why(),
    };
    let all = |many| together(fact, Some(many));
    let entries = |first: &Index, last: &Index| Span::Entries(first.number(), last.number());
    Some(match fact {
        RaftFact::StoodForElection { term, .. } => {
            again(format!("stand for election in term {term}"))
        }
        RaftFact::Campaign(CampaignFact::AsksForPreVotes { term, .. }) => again(format!(
            "ask whether a majority would vote for them in term {term}"
        )),
        RaftFact::VoteGranted {
            to, term, again, ..
        } => {
            let again = if *again { " again" } else { "" };
            all(format!("vote for {to} in term {term}{again}"))
        }
        RaftFact::FollowsLeader { leader, term } => {
            all(format!("follow {leader}, leader of term {term}"))
        }
        RaftFact::Appended {
            from: Some(_),
            first,
            last,
            term,
            ..
        } => all(format!("append {} of term {term}", entries(first, last))),
        RaftFact::CommitLearned { first, through, .. } => {
            let are = if first == through { "is" } else { "are" };
            all(format!(
                "learn that {} {are} committed",
                entries(first, through)
            ))
        }
        RaftFact::Truncated {
            from,
            through,
            leader,
            ..
        } => Alike::Together {
            what: fact.what(),
            many: Some(format!("delete {}", entries(from, through))),
            why: Some(format!("{leader}'s log has something else there")),
        },
        RaftFact::Committed { first, through, .. } => Alike::Commits {
            who,
            span: entries(first, through),
        },
        _ => return None,
    })
}

fn zab(fact: &ZabFact, who: Option<Endpoint>) -> Option<Alike> {
    let all = |many| Some(together(fact, Some(many)));
    match fact {
        // Each votes for itself.
        ZabFact::ElectionStarted { round, .. } => Some(Alike::Together {
            what: format!("round {round}"),
            many: Some(format!("look for a leader in round {round}")),
            why: None,
        }),
        ZabFact::ElectionEnded { vote, state, .. } => match state {
            ServerState::Leading => None,
            ServerState::Observing => all(format!("follow {} as observers", vote.leader)),
            _ => all(format!("follow {}", vote.leader)),
        },
        ZabFact::EpochAccepted {
            leader,
            epoch,
            again,
        } => {
            let again = if *again { " again" } else { "" };
            all(format!("accept epoch {epoch} of {leader}{again}"))
        }
        ZabFact::HistorySaved { epoch, last, mode } => all(format!(
            "save the history of epoch {epoch} up to {}, which they got by {mode}",
            Pair(*last)
        )),
        ZabFact::UpToDate { leader, epoch } => {
            all(format!("are up to date with {leader} in epoch {epoch}"))
        }
        ZabFact::ProposalAccepted { zxid } => all(format!("append {} to their logs", Pair(*zxid))),
        ZabFact::CommitLearned { zxid, .. } => all(format!("apply {}", Pair(*zxid))),
        ZabFact::Reconfigured { .. } => Some(together(fact, None)),
        ZabFact::SyncChosen { learner, plan, .. } => Some(Alike::ToMany {
            who,
            words: (
                "brings ".into(),
                format!(" up to date with {}", plan.words()),
            ),
            whom: vec![Endpoint::from(*learner)],
        }),
        ZabFact::Committed { zxid, .. } => Some(Alike::Commits {
            who,
            span: Span::Transactions(*zxid, *zxid),
        }),
        _ => None,
    }
}

/// What is no moment of its own though it is told as a turn: what follows from it is.
pub(crate) fn is_routine(fact: &Fact) -> bool {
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
