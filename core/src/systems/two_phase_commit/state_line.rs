//! What there is to say of the latest transaction, and what to try next.

use super::{COORDINATOR, Phase, Record, Server, State, Txn};
use crate::ids::ServerId;
use crate::sentence::{Sentence, Urgency, verb, words};
use crate::sorting::SharedSort;
use crate::systems::{Cluster, Idea, Seat};

type Servers<'a> = Cluster<'a, Server>;

pub(super) fn tell(cluster: &Servers<'_>) -> Vec<Sentence> {
    let Some(txn) = latest(cluster) else {
        let participants = participants(cluster);
        let parts = words![
            COORDINATOR,
            " coordinates ",
            &participants[..],
            ". No transaction has begun."
        ];
        let mut sentences = vec![Sentence::of_system(Urgency::Calm, parts)];
        sentences.extend(outlook(cluster));
        sentences.shared_sort_by_key(|sentence| sentence.urgency);
        return sentences;
    };
    let mut sentences = Vec::new();
    sentences.extend(disagreement(cluster, txn));
    if sentences.is_empty() {
        match blocked(cluster, txn) {
            Some(blocked) => sentences.push(blocked),
            None => sentences.push(progress(cluster, txn)),
        }
        sentences.extend(away(cluster, txn));
    }
    sentences.extend(outlook(cluster));
    sentences.shared_sort_by_key(|sentence| sentence.urgency);
    sentences
}

/// What the next transaction will meet.
fn outlook(cluster: &Servers<'_>) -> Option<Sentence> {
    if cluster.program(COORDINATOR).is_none() {
        let parts = words![
            COORDINATOR,
            ", the coordinator, has crashed. Until it restarts, no transaction can begin."
        ];
        return Some(Sentence::of_system(Urgency::Notable, parts));
    }
    let refusing = cluster.servers(|seat| seat.program.is_some_and(|it| it.refuses));
    if refusing.is_empty() {
        return None;
    }
    let parts = words![&refusing[..], " will vote no on the next transaction."];
    Some(Sentence::of_system(Urgency::Notable, parts))
}

fn participants(cluster: &Servers<'_>) -> Vec<ServerId> {
    let ids = cluster.seats.iter().map(|seat| seat.id);
    ids.filter(|id| *id != COORDINATOR).collect()
}

/// The latest transaction that anybody knows of.
fn latest(cluster: &Servers<'_>) -> Option<Txn> {
    let in_memory = cluster.seats.iter().filter_map(|seat| seat.program);
    let in_memory = in_memory.filter_map(|program| Some(program.latest()?.0));
    let on_disk = cluster.seats.iter().flat_map(|seat| seat.records);
    let on_disk = on_disk.map(|record| record.txn());
    in_memory.chain(on_disk).max()
}

/// What a server's disk says that it has decided.
fn decided(seat: &Seat<'_, Server>, txn: Txn) -> Option<bool> {
    seat.records.iter().find_map(|record| match *record {
        Record::Decided(of, commit) if of == txn => Some(commit),
        Record::Refused(of) if of == txn => Some(false),
        _ => None,
    })
}

fn is_in_doubt(seat: &Seat<'_, Server>, txn: Txn) -> bool {
    let phase = seat.program.and_then(|it| it.transactions.get(txn));
    matches!(phase, Some(Phase::Prepared { .. }))
}

/// Servers that have decided differently: that cannot be mended.
fn disagreement(cluster: &Servers<'_>, txn: Txn) -> Option<Sentence> {
    let committed = cluster.servers(|seat| decided(seat, txn) == Some(true));
    let aborted = cluster.servers(|seat| decided(seat, txn) == Some(false));
    if committed.is_empty() || aborted.is_empty() {
        return None;
    }
    let parts = words![
        &committed[..],
        verb(committed.len(), " has", " have"),
        " committed ",
        txn.to_string(),
        ", but ",
        &aborted[..],
        verb(aborted.len(), " has", " have"),
        " aborted it. Their data differ for good.",
    ];
    Some(Sentence::of_system(Urgency::Stuck, parts))
}

/// The servers that will learn the decision without a repair, if every server that `knows` it passes it on.
fn informed(cluster: &Servers<'_>, knows: impl Fn(&Server) -> bool) -> Vec<ServerId> {
    // The coordinator repeats its decision unasked, so one direction of a link is enough.
    let is_announced = cluster.seat(COORDINATOR).is_some_and(Seat::is_awake);
    let mut informed = cluster.servers(|seat| {
        is_announced && !cluster.cuts.contains(&(COORDINATOR, seat.id))
            || seat.program.is_some_and(&knows)
    });
    loop {
        let next = cluster.servers(|seat| {
            !informed.contains(&seat.id) && informed.iter().any(|peer| cluster.talk(seat.id, *peer))
        });
        if next.is_empty() {
            return informed;
        }
        informed.extend(next);
    }
}

/// Participants that have voted yes and can reach nobody who knows the decision.
fn blocked(cluster: &Servers<'_>, txn: Txn) -> Option<Sentence> {
    if !cluster.rules.wait_for_decision {
        return None;
    }
    let will_learn = informed(cluster, |server| {
        let phase = server.transactions.get(txn);
        matches!(
            phase,
            Some(Phase::Deciding(_) | Phase::Aborting(_) | Phase::Decided(..))
        )
    });
    let waiting = cluster.servers(|seat| {
        seat.is_awake() && is_in_doubt(seat, txn) && !will_learn.contains(&seat.id)
    });
    let may_abort = |server: &Server| server.transactions.get(txn).is_none();
    let may_learn = informed(cluster, may_abort);
    let stuck = cluster.servers(|seat| waiting.contains(&seat.id) && !may_learn.contains(&seat.id));
    if stuck.is_empty() {
        let peer = cluster.seats.iter().find(|seat| {
            seat.program.is_some_and(may_abort)
                && waiting.iter().any(|id| cluster.talk(*id, seat.id))
        })?;
        let parts = words![
            &waiting[..],
            verb(waiting.len(), " has", " have"),
            format!(" voted yes on transaction {txn} and cannot hear from "),
            COORDINATOR,
            ". ",
            peer.id,
            format!(" has not voted, so it can still abort {txn} and end the wait.")
        ];
        return Some(Sentence::of_system(Urgency::Deciding, parts));
    }
    let absence = match cluster.program(COORDINATOR) {
        None => " has crashed.",
        Some(_) => " cannot be reached.",
    };
    // A decision that was sent before the fault can arrive before the participants time out.
    let is_decided = (cluster.seat(COORDINATOR)).is_some_and(|seat| decided(seat, txn).is_some());
    let has_timed_out =
        |id: &ServerId| cluster.program(*id).map(Server::state) == Some(State::Blocked);
    if is_decided && !stuck.iter().all(has_timed_out) {
        let parts = words![
            &stuck[..],
            verb(stuck.len(), " has", " have"),
            format!(" voted yes on transaction {txn} and must wait for the decision, but "),
            COORDINATOR,
            absence
        ];
        return Some(Sentence::of_system(Urgency::Deciding, parts));
    }
    let one_of_them = verb(stuck.len(), "It has", "They have");
    let parts = words![
        &stuck[..],
        verb(stuck.len(), " is blocked. ", " are blocked. "),
        one_of_them,
        " voted yes on transaction ",
        txn.to_string(),
        ", so only the decision of ",
        COORDINATOR,
        " can free ",
        verb(stuck.len(), "it", "them"),
        ", and ",
        COORDINATOR,
        absence,
    ];
    Some(Sentence::of_system(Urgency::Stuck, parts))
}

/// How far the transaction has come.
fn progress(cluster: &Servers<'_>, txn: Txn) -> Sentence {
    let name = txn.to_string();
    let coordinator = cluster.program(COORDINATOR);
    let phase = coordinator.and_then(|it| it.transactions.get(txn));
    if let Some(Phase::Begins | Phase::Asking(_)) = phase {
        let has_voted =
            |id: ServerId| matches!(phase, Some(Phase::Asking(votes)) if votes.contains(&id));
        let missing: Vec<ServerId> = participants(cluster)
            .into_iter()
            .filter(|id| !has_voted(*id))
            .collect();
        let parts = words![
            COORDINATOR,
            " has asked whether everybody can commit ",
            name,
            ". ",
            verb(missing.len(), "The vote of ", "The votes of "),
            &missing[..],
            verb(
                missing.len(),
                " has not arrived yet.",
                " have not arrived yet."
            ),
        ];
        return Sentence::of_system(Urgency::Deciding, parts);
    }
    if let Some(Phase::Deciding(commit)) = phase {
        let parts = words![
            COORDINATOR,
            " has decided to ",
            if *commit { "commit " } else { "abort " },
            name,
            ", and writes that down before it tells anybody."
        ];
        return Sentence::of_system(Urgency::Deciding, parts);
    }
    let all = cluster.seats.len();
    for (commit, done, what) in [
        (true, " committed ", "commit "),
        (false, " aborted ", "abort "),
    ] {
        let agree = cluster.servers(|seat| decided(seat, txn) == Some(commit));
        if agree.len() == all {
            let all = if all == 2 {
                "Both".to_owned()
            } else {
                format!("All {all}")
            };
            let parts = words![all, " servers have", done, name, "."];
            return Sentence::of_system(Urgency::Calm, parts);
        }
        if !agree.is_empty() {
            let parts = words![
                "The decision is to ",
                what,
                name,
                ". ",
                &agree[..],
                verb(agree.len(), " has", " have"),
                " done so."
            ];
            return Sentence::of_system(Urgency::Deciding, parts);
        }
    }
    let parts = words!["Nothing has been decided about ", name, " yet."];
    Sentence::of_system(Urgency::Deciding, parts)
}

/// Servers that are down and will have to catch up.
fn away(cluster: &Servers<'_>, txn: Txn) -> Option<Sentence> {
    let away = cluster.servers(|seat| {
        seat.program.is_none() && seat.id != COORDINATOR && decided(seat, txn).is_none()
    });
    if away.is_empty() {
        return None;
    }
    let promised = cluster
        .servers(|seat| away.contains(&seat.id) && seat.records.contains(&Record::Prepared(txn)));
    let parts = if promised.is_empty() {
        // Without these rules, a missing record does not prevent a commit.
        if !(cluster.rules.log_before_vote && cluster.rules.unanimous_vote) {
            return None;
        }
        words![
            &away[..],
            verb(
                away.len(),
                " has crashed, and its disk holds no vote on ",
                " have crashed, and their disks hold no vote on "
            ),
            txn.to_string(),
            ". A commit needs every vote.",
        ]
    } else {
        words![
            &promised[..],
            verb(promised.len(), " has", " have"),
            " crashed after voting yes on transaction ",
            txn.to_string(),
            ". After a restart, ",
            verb(promised.len(), "it asks", "they ask"),
            " for the decision.",
        ]
    };
    Some(Sentence::of_system(Urgency::Notable, parts))
}

pub(super) fn ideas(cluster: &Servers<'_>) -> Vec<Idea> {
    let state = |id| cluster.program(id).map(Server::state);
    let mut ideas = Vec::new();
    let participants = participants(cluster);
    let last = participants.last().copied();
    match state(COORDINATOR) {
        Some(State::Asking) => {
            ideas.push(Idea::new("crash the coordinator now", "crash S1"));
        }
        Some(_) => {
            ideas.push(Idea::new("commit a transaction", "request S1 commit"));
            if let Some(last) = last.filter(|last| state(*last).is_some()) {
                let line = format!("request {last} refuse");
                ideas.push(Idea::new(format!("let {last} refuse the next one"), line));
            }
            ideas.push(Idea::new("crash the coordinator", "crash S1"));
        }
        None => {}
    }
    ideas
}
