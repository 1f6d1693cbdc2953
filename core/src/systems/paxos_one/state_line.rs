//! What there is to say of the decision, and what to try next.

use std::collections::{BTreeMap, BTreeSet};

use super::{Ballot, Record, Server, State, Value};
use crate::ids::ServerId;
use crate::sentence::{Part, Sentence, Urgency, verb, words};
use crate::sorting::SharedSort;
use crate::systems::{Cluster, Idea, Program, Seat};

type Servers<'a> = Cluster<'a, Server>;

const NONE_STORED: &str = "No server has stored an accepted value yet.";

/// What each ballot's value was accepted by, as the disks say.
fn accepted(cluster: &Servers<'_>) -> BTreeMap<(Ballot, Value), BTreeSet<ServerId>> {
    let mut accepted: BTreeMap<_, BTreeSet<ServerId>> = BTreeMap::new();
    for seat in &cluster.seats {
        for record in seat.records {
            if let Record::Accepted(ballot, value) = *record {
                accepted.entry((ballot, value)).or_default().insert(seat.id);
            }
        }
    }
    accepted
}

fn majority(cluster: &Servers<'_>) -> usize {
    cluster.seats.len() / 2 + 1
}

pub(super) fn tell(cluster: &Servers<'_>) -> Vec<Sentence> {
    let mut sentences = Vec::from_iter(cluster.seats.iter().find_map(adoption));
    sentences.push(decision(cluster));
    match no_majority(cluster) {
        Some(sentence) => sentences.push(sentence),
        None => sentences.extend(cluster.seats.iter().find_map(|seat| cut_off(cluster, seat))),
    }
    sentences.extend(duel(cluster));
    sentences.shared_sort_by_key(|sentence| sentence.urgency);
    sentences
}

/// A proposer has given up its own value.
fn adoption(seat: &Seat<'_, Server>) -> Option<Sentence> {
    let (wanted, value) = seat.program?.proposer.adoption()?;
    let (wanted, value) = (wanted.word(), value.word());
    let what = format!(
        " proposes {value} instead of {wanted}, because a server that promised had already accepted {value}."
    );
    Some(Sentence::of_system(Urgency::Notable, words![seat.id, what]))
}

fn decision(cluster: &Servers<'_>) -> Sentence {
    let accepted = accepted(cluster);
    let need = majority(cluster);
    let chosen: Vec<_> = accepted.iter().filter(|(_, by)| by.len() >= need).collect();
    let Some(((ballot, value), by)) = chosen.first() else {
        return undecided(cluster, &accepted);
    };
    let name = value.word();
    if let Some(((_, other), _)) = chosen.iter().find(|((_, other), _)| other != value) {
        let parts = words![
            "Two values have been chosen: ",
            name,
            " and ",
            other.word(),
            ". The cluster will never agree."
        ];
        return Sentence::of_system(Urgency::Stuck, parts);
    }
    let know = cluster.servers(|seat| seat.program.is_some_and(|it| it.learned.is_some()));
    let by: Vec<ServerId> = by.iter().copied().collect();
    let holders = words![
        &by[..],
        " have accepted it in ballot ",
        ballot.to_string(),
        ". "
    ];
    if know.is_empty() {
        let parts = words![name, " is chosen: ", holders, "No server knows this yet."];
        return Sentence::of_system(Urgency::Notable, capital(parts));
    }
    let parts = if know.len() == cluster.seats.len() {
        words![name, " is chosen, and every server knows it."]
    } else {
        words![
            name,
            " is chosen: ",
            holders,
            &know[..],
            verb(know.len(), " knows", " know"),
            " this."
        ]
    };
    Sentence::of_system(Urgency::Calm, capital(parts))
}

/// The first letter is a capital one.
fn capital(mut parts: Vec<Part>) -> Vec<Part> {
    if let Some(Part::Text(text)) = parts.first_mut()
        && let Some(first) = text.get(..1).map(str::to_ascii_uppercase)
    {
        text.replace_range(..1, &first);
    }
    parts
}

fn undecided(
    cluster: &Servers<'_>,
    accepted: &BTreeMap<(Ballot, Value), BTreeSet<ServerId>>,
) -> Sentence {
    let need = majority(cluster);
    if let Some(((ballot, value), by)) = accepted.last_key_value() {
        let by: Vec<ServerId> = by.iter().copied().collect();
        let parts = words![
            &by[..],
            verb(by.len(), " has", " have"),
            " accepted ",
            value.word(),
            " in ballot ",
            ballot.to_string(),
            ". It is chosen as soon as ",
            need,
            " of ",
            cluster.seats.len(),
            " servers have."
        ];
        return Sentence::of_system(Urgency::Deciding, parts);
    }
    let proposals = cluster
        .seats
        .iter()
        .filter_map(|seat| seat.program?.proposer.proposal());
    if let Some((ballot, value)) = proposals.max() {
        let what = format!(" has proposed {} in ballot {ballot}. ", value.word());
        return Sentence::of_system(Urgency::Deciding, words![ballot.by, what, NONE_STORED]);
    }
    let proposers = cluster.servers(|seat| seat.program.is_some_and(Server::is_proposer));
    if proposers.is_empty() {
        return no_proposer(cluster);
    }
    let parts = words![
        &proposers[..],
        verb(proposers.len(), " asks", " ask"),
        " for promises. With those of ",
        need,
        " of ",
        cluster.seats.len(),
        " servers, ",
        verb(proposers.len(), "it", "one of them"),
        " may propose a value."
    ];
    Sentence::of_system(Urgency::Deciding, parts)
}

/// No disk holds a value, and no server is trying to change that.
fn no_proposer(cluster: &Servers<'_>) -> Sentence {
    let records = cluster.seats.iter().flat_map(|seat| seat.records);
    let Some(ballot) = records.map(|record| record.ballot()).max() else {
        return Sentence::of_system(Urgency::Calm, words!["No value has been proposed yet."]);
    };
    // Without `log_before_answer`, a proposer can finish before any disk does.
    let parts = if cluster
        .program(ballot.by)
        .is_some_and(|it| it.learned.is_some())
    {
        words![NONE_STORED]
    } else {
        words![
            ballot.by,
            format!(" began ballot {ballot} and then crashed. "),
            NONE_STORED
        ]
    };
    Sentence::of_system(Urgency::Notable, parts)
}

/// A proposer that reaches neither enough acceptors nor a server that knows the chosen value.
fn cut_off(cluster: &Servers<'_>, seat: &Seat<'_, Server>) -> Option<Sentence> {
    let proposer = seat
        .program
        .filter(|it| seat.is_awake() && it.is_proposer())?;
    let reached = cluster.servers(|peer| cluster.talk(seat.id, peer.id));
    let knows = |id: &ServerId| cluster.program(*id).is_some_and(|it| it.learned.is_some());
    if reached.len() >= proposer.quorum() || reached.iter().any(knows) {
        return None;
    }
    let needs = format!(
        " cannot reach a majority: it needs {} of {} servers, and only ",
        proposer.quorum(),
        cluster.seats.len()
    );
    let parts = words![seat.id, needs, &reached[..], " can answer it."];
    Some(Sentence::of_system(Urgency::Stuck, parts))
}

fn no_majority(cluster: &Servers<'_>) -> Option<Sentence> {
    let down = cluster.servers(|seat| !seat.is_awake());
    let left = cluster.seats.len() - down.len();
    if left >= majority(cluster) {
        return None;
    }
    let parts = words![
        "No new ballot can succeed now: only ",
        left,
        " of ",
        cluster.seats.len(),
        " servers ",
        verb(left, "answers", "answer"),
        ", and a majority is ",
        majority(cluster),
        "."
    ];
    Some(Sentence::of_system(Urgency::Stuck, parts))
}

/// Two proposers that outbid each other.
fn duel(cluster: &Servers<'_>) -> Option<Sentence> {
    let proposers = cluster.servers(|seat| {
        seat.program
            .is_some_and(|it| it.learned.is_none() && it.proposer.current().is_some())
            && seat.is_awake()
            && cut_off(cluster, seat).is_none()
    });
    if proposers.len() < 2 {
        return None;
    }
    let parts = words![
        &proposers[..],
        " compete: each new ballot makes the servers refuse the earlier ones."
    ];
    Some(Sentence::of_system(Urgency::Notable, parts))
}

pub(super) fn ideas(cluster: &Servers<'_>) -> Vec<Idea> {
    let states = |seat: &Seat<'_, Server>| seat.program.map(|it| it.outline().states);
    #[expect(
        clippy::redundant_closure_for_method_calls,
        reason = "the method alone is not general enough"
    )]
    let awake = cluster.servers(|seat| seat.is_awake());
    let busy = cluster.seats.iter().filter(|seat| {
        states(seat).is_some_and(|states| {
            states.contains(&State::Preparing) || states.contains(&State::Proposing)
        })
    });
    let busy: Vec<ServerId> = busy.map(|seat| seat.id).collect();
    let mut ideas = Vec::new();
    if let Some(proposer) = busy.first() {
        if let Some(rival) = awake.iter().rev().find(|id| !busy.contains(id)) {
            let line = format!("request {rival} propose-green");
            ideas.push(Idea::new(format!("let {rival} propose green, too"), line));
        }
        ideas.push(Idea::new(
            format!("crash {proposer}, the proposer"),
            format!("crash {proposer}"),
        ));
        return ideas;
    }
    let knows = |id: &&ServerId| cluster.program(**id).is_some_and(|it| it.learned.is_some());
    let undecided = awake.iter().filter(|id| !knows(id));
    for (server, value) in undecided.zip([Value::Red, Value::Green]) {
        let name = value.word();
        let line = format!("request {server} propose-{name}");
        ideas.push(Idea::new(format!("let {server} propose {name}"), line));
    }
    if let Some(last) = awake.last() {
        ideas.push(Idea::new(format!("crash {last}"), format!("crash {last}")));
    }
    ideas
}
