//! The words for direct writes and their fates.

use crate::base::direct::path_of;
use crate::ids::{Endpoint, ServerId, Zxid};
use crate::sentence::verb;
use crate::sim::{DirectWrite, World};
use crate::spec::Ability;
use crate::view::causes::{Decision, Naming};
use crate::view::{LineView, List};

/// The znode or key that these writes set, if they all set the same one.
pub(crate) fn key(world: &World, writes: &[DirectWrite]) -> Option<String> {
    let key = writes.first()?.assignment.key();
    if writes.iter().any(|write| write.assignment.key() != key) {
        None
    } else if world.settings().protocol.has(Ability::Znodes) {
        Some(path_of(key))
    } else {
        Some(key.to_owned())
    }
}

/// The message with which a leader shows that it lives.
pub(crate) fn heartbeat(world: &World) -> &'static str {
    if world.settings().protocol.runs_raft() {
        "heartbeat"
    } else {
        "ping"
    }
}

/// How far a direct write has come. Writes in a row that have the same progress are told together.
#[derive(PartialEq, Eq)]
pub(crate) enum Progress {
    Unsent,
    Committed,
    /// A snapshot hides whether it was committed.
    Unknown,
    /// These servers have it, and it may still be committed.
    Open(Vec<Endpoint>),
    /// These servers still have it, although it can never be committed.
    Overruled(Vec<Endpoint>),
}

impl Progress {
    pub(crate) fn of(world: &World, write: &DirectWrite) -> Self {
        let holders = || {
            let servers = world.nodes().iter().map(crate::sim::Node::id);
            let holders = servers.filter(|id| write.entry.is_in_log(world, *id) == Some(true));
            holders.map(Endpoint::from).collect::<Vec<_>>()
        };
        let is_hidden = || {
            let mut nodes = world.nodes().iter();
            nodes.any(|node| write.entry.is_in_log(world, node.id()).is_none())
        };
        match write.decision {
            Some(Decision::Committed) => Self::Committed,
            Some(Decision::Hidden) => Self::Unknown,
            Some(Decision::Overruled) if world.may_commit_overruled() && !holders().is_empty() => {
                Self::Open(holders())
            }
            Some(Decision::Overruled) => Self::Overruled(holders()),
            None if world.is_unsent(write) => Self::Unsent,
            None if holders().is_empty() && is_hidden() => Self::Unknown,
            None => Self::Open(holders()),
        }
    }
}

/// `x = 3`, or `x = 3, y = 1 and x = 3`. Values that count up read `x = 3 to x = 9`.
pub(crate) fn values(writes: &[DirectWrite]) -> String {
    const MAX_NAMED: usize = 5;
    let label = |write: &DirectWrite| write.assignment.to_string();
    let number = |write: &DirectWrite| write.assignment.value().parse::<u32>().ok();
    let counts_up = writes.windows(2).all(|pair| {
        pair[0].assignment.key == pair[1].assignment.key
            && number(&pair[0]).is_some_and(|first| number(&pair[1]) == Some(first + 1))
    });
    let (named, rest) = match writes.len() {
        _ if counts_up => return span(writes, label),
        count @ ..=MAX_NAMED => (count - 1, label(&writes[count - 1])),
        count => (
            MAX_NAMED - 1,
            format!("{} more writes", count + 1 - MAX_NAMED),
        ),
    };
    let labels: Vec<_> = writes[..named].iter().map(label).collect();
    format!("{} and {rest}", labels.join(", "))
}

fn span(writes: &[DirectWrite], name: impl Fn(&DirectWrite) -> String) -> String {
    match writes {
        [] => String::new(),
        [only] => name(only),
        [first, last] => format!("{} and {}", name(first), name(last)),
        [first, .., last] => format!("{} to {}", name(first), name(last)),
    }
}

/// What has come of writes in a row that have the same [`Progress`], as the reason of a row.
pub(crate) fn fate(world: &World, writes: &[DirectWrite], progress: Progress) -> String {
    let word = |one, many| verb(writes.len(), one, many);
    let (them, naming) = (word("it", "them"), Naming::of(world));
    let held = |holders: &[Endpoint]| {
        let have = verb(holders.len(), "has", "have");
        format!("{} {have} {them}", List(holders))
    };
    match progress {
        Progress::Unsent => {
            let leave = word("it leaves", "they leave");
            format!("{leave} with the next {}", heartbeat(world))
        }
        Progress::Committed => {
            let places = places(naming, writes);
            format!("{} committed as {places}", word("it was", "they were"))
        }
        Progress::Unknown => "a snapshot hides the outcome".to_owned(),
        Progress::Open(holders) => {
            let open = format!("{} not committed so far", word("it is", "they are"));
            match &holders[..] {
                [] => format!("{open}, and no log has {them}"),
                holders => format!("{open}. {}", held(holders)),
            }
        }
        Progress::Overruled(holders) if holders.is_empty() => format!(
            "{} lost: a later leader went on without {them}",
            word("it is", "they are")
        ),
        Progress::Overruled(holders) => format!(
            "{} never be committed, because a later leader has gone on without {them}. Only {}",
            word("it will", "they will"),
            held(&holders)
        ),
    }
}

/// `entries 2 to 4`, or `⟨1, 1⟩`.
fn places(naming: Naming, writes: &[DirectWrite]) -> String {
    match (naming, writes) {
        (Naming::Index, [_, _, ..]) => format!(
            "entries {}",
            span(writes, |write| write.entry.position.to_string())
        ),
        _ => span(writes, |write| naming.name_at(write.entry.position)),
    }
}

/// Like [`values`], for writes between which the run has had others.
pub(crate) fn scattered_values(writes: &[DirectWrite]) -> String {
    let series = writes.chunk_by(|one, next| one.number + 1 == next.number);
    series.map(values).collect::<Vec<_>>().join(" and ")
}

/// `x = 1 is lost`.
pub(crate) fn lost(writes: &[DirectWrite]) -> String {
    format!(
        "{} {} lost",
        scattered_values(writes),
        verb(writes.len(), "is", "are")
    )
}

/// The outcome of a direct write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum WriteEnd {
    Committed(Naming, Confirmation),
    /// The reason, and the server that has since deleted the last copy.
    Lost(Loss, Option<Endpoint>),
}

/// What a leader has committed a write by.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Confirmation {
    Counted {
        count: usize,
        voters: usize,
        do_all_vote: bool,
    },
    /// The leader is the only voter, the members are changing, or a variant miscounts.
    Uncounted,
    /// This new leader of Zab has committed its whole history.
    Inherited(ServerId),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Loss {
    /// This server took the write when its successor had already gone on.
    Late(ServerId),
    Overruled {
        leader: ServerId,
        had_majority: bool,
    },
}

impl WriteEnd {
    /// The outcome of writes in a row, and its reason.
    pub(crate) fn clauses(self, writes: &[DirectWrite]) -> (String, Option<String>) {
        let [they, them, are] = [("it", "they"), ("it", "them"), ("is", "are")]
            .map(|(one, many)| verb(writes.len(), one, many));
        match self {
            Self::Committed(naming, confirmation) => {
                let why = match confirmation {
                    Confirmation::Counted {
                        count,
                        voters,
                        do_all_vote,
                    } => {
                        let noun = if do_all_vote { "servers" } else { "voters" };
                        Some(format!("{count} of {voters} {noun} had confirmed {them}"))
                    }
                    Confirmation::Uncounted => None,
                    Confirmation::Inherited(leader) => {
                        Some(format!("{leader} became leader with {them} in its history"))
                    }
                };
                (
                    format!(
                        "{} {are} committed as {}",
                        values(writes),
                        places(naming, writes)
                    ),
                    why,
                )
            }
            Self::Lost(loss, deleter) => {
                let why = match loss {
                    Loss::Late(server) => {
                        format!("{server} took {them} when a newer leader had already taken over")
                    }
                    Loss::Overruled {
                        leader,
                        had_majority: false,
                    } => {
                        format!(
                            "{they} never reached a majority and {leader} became leader without {them}"
                        )
                    }
                    Loss::Overruled { leader, .. } => {
                        format!("{leader} became leader without {them}")
                    }
                };
                let deletion = deleter.map(|server| format!(". {server} has deleted {them}"));
                (lost(writes), Some(why + &deletion.unwrap_or_default()))
            }
        }
    }
}

/// Adds the fate, the key and the entries of writes in a row to the line that tells their act.
pub(crate) fn amend(
    world: &World,
    writes: &[DirectWrite],
    progress: Progress,
    line: &mut LineView,
) {
    let column = |write: &DirectWrite| match Naming::of(world) {
        Naming::Zxid => crate::view::zab::place_of(world, Zxid::of_number(write.entry.position)),
        _ => write.entry.position,
    };
    // A write that is lost has left its column to another entry.
    let is_logged = |write: &&DirectWrite| write.entry.is_in_log(world, write.server) == Some(true);
    let ends = writes.first().zip(writes.last().filter(is_logged));
    line.why = Some(fate(world, writes, progress));
    line.about.znode = key(world, writes);
    line.about.entries = ends.map(|(first, last)| (column(first), column(last)));
}
