//! A cluster without a leader: which servers are candidates, which will stand next, and whether any can win.

use super::ground::{Count, Ground, Obstacle, hindrances};
use super::leadership::stands;
use super::zab_election;
use crate::contract::gated;
use crate::ids::ServerId;
use crate::raft::{AnyMessage, AnyReplica, Ballot, MessageKind, Role};
use crate::sentence::{Part, Sentence, Topic, Urgency, join, verb, words};
use crate::sim::Node;
use crate::sorting::SharedSort;
use crate::spec::Replication;
use crate::time::{Duration, Time};

pub(super) fn tell(ground: Ground<'_>, out: &mut Vec<Sentence>) {
    let under_way = match ground.protocol().spec().replication {
        Replication::Raft => voting(ground),
        Replication::Zab => gated!("zab", zab_election::under_way(ground)),
        Replication::Own => return,
    };
    let (urgency, parts) = if let Some(why) = votes_too_late(ground) {
        (Urgency::Stuck, why)
    } else if let Some(parts) = super::delays::epoch_too_late(ground).or(under_way) {
        (Urgency::Deciding, parts)
    } else if let Some(why) = impossible(ground) {
        (Urgency::Stuck, why)
    } else {
        let next = match candidates(ground) {
            candidates if candidates.is_empty() => next(ground),
            candidates => in_vain(ground, &candidates),
        };
        (Urgency::Deciding, next)
    };
    out.push(Sentence {
        topic: Topic::Leadership,
        urgency,
        parts,
    });
}

/// Candidates of the latest term that anybody stands in.
fn candidates(ground: Ground<'_>) -> Vec<ServerId> {
    let campaigning = ground.nodes().map(Node::id);
    let campaigning = campaigning.filter(|id| ground.is_awake(*id) && ground.campaigns(*id));
    let campaigning: Vec<ServerId> = campaigning.collect();
    let term = |id: &ServerId| ground.raft(*id).map(AnyReplica::term);
    let latest = campaigning.iter().map(term).max();
    let of_latest = |id: &ServerId| Some(term(id)) == latest;
    campaigning.into_iter().filter(of_latest).collect()
}

/// An election that somebody can still win.
fn voting(ground: Ground<'_>) -> Option<Vec<Part>> {
    let candidates = candidates(ground);
    if !candidates.iter().any(|id| can_still_win(ground, *id)) {
        return None;
    }
    if let [candidate] = candidates[..] {
        let (who, votes) = (stands(ground, candidate), votes(ground, candidate));
        return Some(words![
            "No leader yet. ",
            candidate,
            who,
            " and has ",
            votes,
            "."
        ]);
    }
    let each = candidates.iter().map(|id| {
        let count = granted(ground, *id);
        words![*id, " has ", count.map_or(0, |count| count.have)]
    });
    let need = granted(ground, candidates[0]);
    let need = need.map_or_else(
        || ". ".into(),
        |count| format!(", and each needs {} votes. ", count.need),
    );
    let stand = " stand for election";
    let tallies = join(each.collect());
    Some(words![
        "No leader yet. ",
        &candidates[..],
        stand,
        need,
        tallies,
        "."
    ])
}

/// How many votes a candidate has. Its own counts when it is on its disk, which takes no time worth
/// telling.
fn granted(ground: Ground<'_>, candidate: ServerId) -> Option<Count> {
    ground.count(candidate, |voter| {
        voter == candidate || ballot(ground, candidate, voter) == Some(Ballot::Granted)
    })
}

/// `2 of the 3 votes it needs`.
fn votes(ground: Ground<'_>, candidate: ServerId) -> Vec<Part> {
    match granted(ground, candidate) {
        Some(count) => {
            let votes = format!("{} of the {} votes it needs", count.have, count.need);
            words![votes]
        }
        None => words!["no majority of both the old and the new voters yet"],
    }
}

fn ballot(ground: Ground<'_>, candidate: ServerId, voter: ServerId) -> Option<Ballot> {
    let mut ballots = ground.raft(candidate)?.ballots().iter().copied();
    ballots.find_map(|(id, ballot)| (id == voter).then_some(ballot))
}

/// Whether a candidate may yet get the votes of a majority, as far as an onlooker can tell who sees
/// every server and every message.
fn can_still_win(ground: Ground<'_>, candidate: ServerId) -> bool {
    ground.decide(candidate, |voter| match ballot(ground, candidate, voter) {
        Some(Ballot::Granted) => true,
        Some(Ballot::Refused) | None => false,
        Some(Ballot::Unanswered) => may_vote(ground, candidate, voter),
    })
}

fn may_vote(ground: Ground<'_>, candidate: ServerId, voter: ServerId) -> bool {
    let granted = |message: &dyn AnyMessage| {
        message.granted() == Some(true)
            && matches!(
                message.kind(),
                MessageKind::RequestVoteReply | MessageKind::PreVoteReply
            )
    };
    if ground.raft_between(voter, candidate).any(granted) {
        return true;
    }
    let (Some(standing), Some(there)) = (ground.raft(candidate), ground.raft(voter)) else {
        return false;
    };
    let choice = there
        .voted_for()
        .filter(|_| there.term() == standing.term());
    let is_free = match choice {
        Some(for_) if standing.role() == Role::Candidate => for_ == candidate,
        _ => is_up_to_date(ground, candidate, voter),
    };
    let obstacle = ground.obstacle(candidate, voter);
    // To say again what is on its disk takes no write.
    let is_on_disk = choice == Some(candidate) && obstacle == Some(Obstacle::DiskFull);
    is_free && (obstacle.is_none() || is_on_disk && voter != candidate)
}

/// Whether a voter would find nothing wrong with a candidate's log (Raft §5.4.1).
fn is_up_to_date(ground: Ground<'_>, candidate: ServerId, voter: ServerId) -> bool {
    let (Some(standing), Some(there)) = (ground.raft(candidate), ground.raft(voter)) else {
        return false;
    };
    let (theirs, mine) = (standing.log().last_position(), there.log().last_position());
    let outranked = theirs == mine && standing.priority() < there.priority();
    candidate == voter || !outranked && (theirs >= mine || !there.rules().up_to_date_vote)
}

/// Whether a server could ask another for its vote, now or later, and be answered.
fn could_ask(ground: Ground<'_>, candidate: ServerId, voter: ServerId) -> bool {
    let obstacle = ground.obstacle(candidate, voter);
    obstacle.is_none_or(|obstacle| obstacle == Obstacle::Later)
}

/// Under Raft: servers reach a majority, but links and disks are too slow for any of them to collect its votes in time.
fn votes_too_late(ground: Ground<'_>) -> Option<Vec<Part>> {
    let world = ground.world;
    let timeout = world.settings().raft.election_timeout.1;
    // Candidate and voter each write to their disk before they send.
    let one_way = |from: ServerId, to: ServerId| {
        world
            .node(from)
            .map_or(Duration::ZERO, |it| it.disk().latency())
            + super::delays::latency(ground, from, to)
    };
    let is_in_time = |candidate: &Node, voter| {
        let (id, clock) = (candidate.id(), candidate.clock());
        let deadline = clock.true_time(clock.local(world.now()) + timeout);
        id == voter || world.now() + one_way(id, voter) + one_way(voter, id) <= deadline
    };
    let mut able = ground
        .nodes()
        .filter(|node| {
            let id = node.id();
            ground.raft(id).is_some()
                && ground.is_awake(id)
                && ground.decide(id, |voter| could_ask(ground, id, voter))
        })
        .peekable();
    let first = able.peek()?.id();
    let can_win = |node: &Node| {
        ground.decide(node.id(), |voter| {
            could_ask(ground, node.id(), voter) && is_in_time(node, voter)
        })
    };
    let why = "No leader: links or disks are too slow. The votes of a majority cannot come back within the longest election timeout, ";
    (!able.any(can_win)).then(|| {
        words![
            why,
            format!("{} ms. ", timeout.as_millis()),
            super::delays::slowest(ground, first, &ground.voters(first))
        ]
    })
}

/// Whether no server can find a majority, and why.
fn impossible(ground: Ground<'_>) -> Option<Vec<Part>> {
    let awake = ground.nodes().map(Node::id);
    let awake: Vec<ServerId> = awake.filter(|id| ground.is_awake(*id)).collect();
    if awake.is_empty() {
        let nothing = "No server is running. Nothing happens until you bring one back.";
        return Some(words![nothing]);
    }
    let finds_majority = |id: &ServerId| ground.decide(*id, |peer| could_ask(ground, *id, peer));
    if awake.iter().any(finds_majority) {
        return None;
    }
    // The one that reaches most speaks for all.
    let reach = |id: &&ServerId| {
        let voters = ground.voters(**id).into_iter();
        voters.filter(|peer| could_ask(ground, **id, *peer)).count()
    };
    let speaker = awake.iter().max_by_key(reach).copied()?;
    let voters = ground.voters(speaker);
    let failed = ground
        .hindered(speaker)
        .into_iter()
        .filter(|(_, why)| matches!(why, Obstacle::Down | Obstacle::Paused | Obstacle::DiskFull));
    let failed: Vec<_> = failed.collect();
    let need = ground.quorum().least(voters.len());
    let able = voters.len() - failed.len();
    let must = format!(
        "No leader can be elected: it needs {need} of {} votes",
        voters.len()
    );
    Some(if able < need {
        let only = match able {
            0 => ", and no server can vote. ".to_owned(),
            1 => ", and only 1 server can vote. ".to_owned(),
            _ => format!(", and only {able} servers can vote. "),
        };
        let why = hindrances(&failed, speaker, ground.term_word());
        words![must, only, why, "."]
    } else if ground.world.network().cuts().next().is_none() {
        words!["No leader can be elected: no server can get enough votes."]
    } else {
        words![must, ", and cut links keep every server from getting them."]
    })
}

/// The server whose election timer rings first, of those that hear no leader.
pub(super) fn next_try(ground: Ground<'_>) -> Option<(ServerId, Duration)> {
    let (servers, wait) = next_tries(ground)?;
    Some((*servers.first()?, wait))
}

/// The same, followed by the servers whose timers ring before the first one can have asked them for their
/// votes: all of them will stand. Nobody can say while a message is on its way that will set a timer anew.
fn next_tries(ground: Ground<'_>) -> Option<(Vec<ServerId>, Duration)> {
    let waiting = ground.nodes().filter_map(|node| {
        let replica = ground.raft(node.id())?;
        let stands = replica.configuration().is_voter(node.id()) && !node.is_paused();
        let deadline = replica.election_deadline().filter(|_| stands)?;
        let rings = node.clock().true_time(deadline);
        (!ground.hears_leader(node.id())).then_some((rings, node.id()))
    });
    let mut waiting: Vec<_> = waiting.collect();
    waiting.shared_sort_by_key(|it| *it);
    let (rings, _) = *waiting.first()?;
    let is_certain = waiting.iter().all(|(_, id)| !is_about_to_hear(ground, *id));
    let stands = |(rings, id): &&(Time, ServerId)| {
        let mut earlier = waiting.iter().take_while(|(_, other)| other != id);
        earlier.all(|(asks, other)| {
            let link = ground.world.network().link((*other).into(), (*id).into());
            *rings < *asks + link.latency.0
        })
    };
    let standing = waiting.iter().filter(stands).map(|(_, id)| *id);
    is_certain.then(|| (standing.collect(), rings.since(ground.world.now())))
}

/// Whether a message is on its way to a server that may set its election timer anew.
fn is_about_to_hear(ground: Ground<'_>, id: ServerId) -> bool {
    ground.nodes().any(|node| {
        ground.raft_between(node.id(), id).any(|message| {
            matches!(
                message.kind(),
                MessageKind::AppendEntries
                    | MessageKind::Heartbeat
                    | MessageKind::InstallSnapshot
                    | MessageKind::RequestVote
                    | MessageKind::TimeoutNow
            )
        })
    })
}

/// Nobody stands for election yet.
fn next(ground: Ground<'_>) -> Vec<Part> {
    let mut followed = ground
        .nodes()
        .filter_map(|node| ground.world.outline(node.id())?.leader);
    let down = followed.find(|leader| ground.world.outline(*leader).is_none());
    let news = match down {
        Some(leader) => words!["No leader: ", leader, " is down."],
        None => words!["No leader yet."],
    };
    let Some((mut standing, wait)) = next_tries(ground) else {
        let unaware = if down.is_some() {
            " The other servers have not noticed yet."
        } else {
            ""
        };
        return words![news, unaware];
    };
    let next = standing[0];
    let outlook = outlook(ground, next);
    if standing.len() > 1 && outlook.is_empty() {
        standing.shared_sort_by_key(|it| *it);
        let at_once = " will stand for election at almost the same time, within ";
        let split = ". They may split the votes.";
        return words![news, " ", &standing[..], at_once, wait, split];
    }
    let stands = " will stand for election within ";
    words![news, " ", next, stands, wait, outlook, "."]
}

/// What a server that will stand for election has to expect, if that is nothing.
pub(super) fn outlook(ground: Ground<'_>, next: ServerId) -> Vec<Part> {
    let reaches = |voter| could_ask(ground, next, voter);
    if !ground.decide(next, reaches) {
        let why = ground.why_no_majority(next, "it");
        return words![", but it cannot win: ", why];
    }
    let grants = |voter| reaches(voter) && is_up_to_date(ground, next, voter);
    if ground.decide(next, grants) {
        return Vec::new();
    }
    let voters = ground.voters(next).into_iter();
    let ahead: Vec<ServerId> = voters.filter(|it| reaches(*it) && !grants(*it)).collect();
    let last = |id: ServerId| ground.raft(id).map(|it| it.log().last_position());
    let cannot = ", but it cannot win: ";
    if ahead.iter().all(|it| last(*it) > last(next)) {
        let behind = verb(
            ahead.len(),
            "its log is behind that of ",
            "its log is behind those of ",
        );
        words![cannot, behind, &ahead[..]]
    } else {
        words![cannot, &ahead[..], " will not vote for it"]
    }
}

/// Some stand for election, and none of them can win.
fn in_vain(ground: Ground<'_>, candidates: &[ServerId]) -> Vec<Part> {
    let again = match next_try(ground) {
        Some((next, wait)) if candidates.contains(&next) => {
            words![" ", next, " will stand again within ", wait, "."]
        }
        Some((next, wait)) => words![" ", next, " will stand for election within ", wait, "."],
        None => Vec::new(),
    };
    let [candidate] = candidates else {
        let split = "No leader yet. The votes are split between ";
        let none = format!(", so none has {}.", ground.quorum_word());
        return words![split, candidates, none, again];
    };
    let why = match outlook(ground, *candidate) {
        why if why.is_empty() => words![", but it cannot win"],
        why => why,
    };
    let who = stands(ground, *candidate);
    words!["No leader yet. ", *candidate, who, why, ".", again]
}
