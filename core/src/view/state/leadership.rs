//! The leaders, whether each of them can commit anything, and the servers that are cut off from them.

use super::challenge;
use super::commit;
use super::election;
use super::ground::{Count, Ground, Obstacle, hindrances, reaches_only};
use crate::ids::ServerId;
use crate::sentence::{Say, Sentence, Topic, Urgency, verb, words};
use crate::sim::Node;

/// Numbers as words, where a sentence begins with one.
const NUMBERS: [&str; 6] = ["No", "One", "Two", "Three", "Four", "Five"];

pub(super) fn tell(ground: Ground<'_>, out: &mut Vec<Sentence>) {
    let leaders = ground.leaders();
    let Some(latest) = leaders.last().copied() else {
        return election::tell(ground, out);
    };
    if leaders.len() > 1 {
        out.push(several(ground, &leaders));
        let former = leaders.iter().filter(|leader| **leader != latest);
        out.extend(former.map(|leader| superseded(ground, *leader, latest)));
    }
    let waits = commit::tell(ground, latest);
    let has_entry = waits.is_some();
    out.extend(waits);
    if ground.can_commit(latest) {
        if !has_entry {
            out.push(calm(ground, latest));
        }
        out.extend(reserve(ground, latest));
        out.extend(left_out(ground, latest));
        out.extend(super::delays::not_serving(ground, latest));
    } else if leaders.len() == 1 && !has_entry {
        out.push(powerless(ground, latest));
    }
    out.extend(challenge::tell(ground, latest));
}

fn calm(ground: Ground<'_>, leader: ServerId) -> Sentence {
    let what = ground.protocol().traits().entry;
    // A reader meets a cluster without clients before the log has been explained.
    let parts = match ground.world.clients().next() {
        None => words![leader, " leads, and the cluster is ready for writes."],
        Some(_) => words![leader, " leads, and every ", what, " is committed."],
    };
    Sentence {
        topic: Topic::Leadership,
        urgency: Urgency::Calm,
        parts,
    }
}

/// A leader that finds no majority.
fn powerless(ground: Ground<'_>, leader: ServerId) -> Sentence {
    let mut parts = if ground.is_awake(leader) {
        let why = ground.why_no_majority(leader, "it");
        let need = ground.count(leader, |_| true).map(Count::quorum);
        let need = need.unwrap_or_else(|| ground.quorum_word().into());
        let idle = format!(". It needs {need} to commit anything.");
        words![leader, " leads, but ", why, idle]
    } else {
        words![leader, " leads, but it is paused and does nothing."]
    };
    if steps_down(ground, leader) {
        " It will step down soon.".say(&mut parts);
    }
    Sentence {
        topic: Topic::Leadership,
        urgency: Urgency::Stuck,
        parts,
    }
}

/// Whether a leader will notice by itself that no majority answers it, and give up.
pub(super) fn steps_down(ground: Ground<'_>, leader: ServerId) -> bool {
    let checks = match ground.raft(leader) {
        Some(replica) => replica.settings().check_quorum,
        None => true,
    };
    // To say that one is there takes no disk.
    let answers = |voter| {
        let obstacle = ground.obstacle(leader, voter);
        obstacle.is_none_or(|obstacle| obstacle == Obstacle::DiskFull)
    };
    checks && ground.is_awake(leader) && !ground.decide(leader, answers)
}

/// Several servers lead: at most one of them can commit, unless quorums need not meet.
fn several(ground: Ground<'_>, leaders: &[ServerId]) -> Sentence {
    let number = NUMBERS.get(leaders.len()).copied().unwrap_or("Many");
    let mut parts = words![number, " leaders:"];
    for &leader in leaders {
        let term = ground.world.outline(leader).map_or(0, |server| server.term);
        let named = words![" ", leader, format!(" ({} {term})", ground.term_word())];
        if ground.can_commit(leader) {
            let can = format!(" has {} and can commit.", ground.quorum_word());
            words![named, can].say(&mut parts);
        } else if !ground.is_awake(leader) {
            words![named, " is paused."].say(&mut parts);
        } else if let Some(reached) = ground.reach(leader) {
            let nothing = ", so it cannot commit anything.";
            words![named, reaches_only(&reached), nothing].say(&mut parts);
        } else {
            let why = ground.why_no_majority(leader, leader);
            words![named, " cannot commit anything, because ", why, "."].say(&mut parts);
        }
    }
    Sentence {
        topic: Topic::Leadership,
        urgency: Urgency::Stuck,
        parts,
    }
}

/// A leader of an earlier term that has not heard of the latest one, and what becomes of its entries.
fn superseded(ground: Ground<'_>, leader: ServerId, latest: ServerId) -> Sentence {
    let steps_down = words![
        leader,
        " has not heard of ",
        latest,
        " yet. When it does, it steps down"
    ];
    let parts = match commit::doomed(ground, leader, latest) {
        _ if ground.are_apart(leader, latest) => words![
            &[leader, latest][..],
            " have different configurations. Each leads its own ensemble, so neither steps down."
        ],
        // This happens only while a rule is off.
        _ if ground.term(leader) == ground.term(latest) => {
            let same = words![" lead in the same ", ground.term_word()];
            words![
                &[leader, latest][..],
                same,
                ", so neither makes the other step down."
            ]
        }
        Some(entry) => words![steps_down, " and deletes its uncommitted ", entry, "."],
        None => words![steps_down, "."],
    };
    Sentence {
        topic: Topic::Leadership,
        urgency: Urgency::Stuck,
        parts,
    }
}

/// How many servers more may fail, once some have.
fn reserve(ground: Ground<'_>, leader: ServerId) -> Option<Sentence> {
    let mut failed = ground.hindered(leader);
    failed.retain(|(_, obstacle)| {
        matches!(
            obstacle,
            Obstacle::Down | Obstacle::Paused | Obstacle::DiskFull
        )
    });
    if failed.is_empty() {
        return None;
    }
    let able = ground.count(leader, |voter| ground.obstacle(leader, voter).is_none())?;
    let what = hindrances(&failed, leader, ground.term_word());
    let (urgency, parts) = if able.have > able.need {
        let enough = format!(
            ". The cluster still works, because {} are enough.",
            able.quorum()
        );
        (Urgency::Calm, words![what, enough])
    } else {
        let next = ". If one more server fails, nothing can be committed.";
        (Urgency::Notable, words![what, next])
    };
    Some(Sentence {
        topic: Topic::Servers,
        urgency,
        parts,
    })
}

/// Voters that run, but neither hear the leader nor reach anybody who does.
fn left_out(ground: Ground<'_>, leader: ServerId) -> Option<Sentence> {
    let (lost, others): (Vec<ServerId>, Vec<ServerId>) = ground
        .nodes()
        .map(Node::id)
        .filter(|id| ground.is_awake(*id))
        .partition(|id| is_lost(ground, leader, *id));
    let voters = ground.voters(leader);
    let walled_off = |id: &ServerId| {
        let gets_out = others.iter().any(|other| ground.talk(*id, *other));
        let elects = ground.decide(*id, |peer| lost.contains(&peer));
        voters.contains(id) && !elects && (ground.has_connections() || !gets_out)
    };
    let cut_off: Vec<ServerId> = lost.iter().copied().filter(walled_off).collect();
    if cut_off.is_empty() {
        return None;
    }
    let (are, they) = match cut_off.len() {
        1 => (" is cut off from ", "it"),
        _ => (" are cut off from ", "they"),
    };
    let few = format!(
        ". {} of {} servers {} no majority, so {they} cannot elect a leader or commit writes.",
        cut_off.len(),
        voters.len(),
        verb(cut_off.len(), "is", "are"),
    );
    Some(Sentence {
        topic: Topic::Servers,
        urgency: Urgency::Notable,
        parts: words![&cut_off[..], are, leader, few],
    })
}

/// Whether the leader is out of reach for a server that follows nobody else, either.
fn is_lost(ground: Ground<'_>, leader: ServerId, id: ServerId) -> bool {
    if id == leader || ground.world.leads(id) {
        return false;
    }
    if ground.has_connections() {
        !ground.talk(leader, id)
    } else {
        !ground.carries(leader, id) && !ground.hears_leader(id)
    }
}

/// ` stands for election in term 3`.
pub(super) fn stands(ground: Ground<'_>, candidate: ServerId) -> String {
    let Some(replica) = ground.raft(candidate) else {
        return String::new();
    };
    let term = replica.term();
    if ground.is_pre_candidate(candidate) {
        format!(
            " asks whether {} would vote for it in term {}",
            ground.quorum_word(),
            term.next()
        )
    } else {
        format!(" stands for election in term {term}")
    }
}
