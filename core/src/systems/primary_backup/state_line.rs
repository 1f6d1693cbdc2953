//! What there is to say of the two copies, and what to try next.

use super::invariants::same_results;
use super::{COPIES, DISK, Memory, Server, State, has_crashed};
use crate::ids::{ClientId, ServerId};
use crate::sentence::{Sentence, Urgency, verb, words};
use crate::sorting::SharedSort;
use crate::systems::{Cluster, Idea, Seat};

type Servers<'a> = Cluster<'a, Server>;

fn state(cluster: &Servers<'_>, id: ServerId) -> Option<State> {
    match cluster.program(id)? {
        Server::Copy(copy) => Some(copy.state()),
        _ => None,
    }
}

pub(super) fn tell(cluster: &Servers<'_>) -> Vec<Sentence> {
    let mut sentences = vec![copies(cluster)];
    // “Follows it in everything” is no longer true then.
    if let Err(clash) = same_results(cluster, &mut Memory) {
        sentences.retain(|sentence| sentence.urgency != Urgency::Calm);
        let parts = words!["The copies have diverged: ", clash.what, "."];
        sentences.push(Sentence::of_system(Urgency::Stuck, parts));
    }
    sentences.extend(waiting(cluster));
    sentences.extend(disk(cluster));
    sentences.shared_sort_by_key(|sentence| sentence.urgency);
    sentences
}

fn copies(cluster: &Servers<'_>) -> Sentence {
    let is = |wanted: &[State]| {
        let is_so = |id: &ServerId| state(cluster, *id).is_some_and(|it| wanted.contains(&it));
        COPIES.into_iter().filter(is_so).collect::<Vec<ServerId>>()
    };
    let serving = is(&[State::Primary, State::Alone]);
    if let [one, other] = serving[..] {
        let parts = words![
            one,
            " and ",
            other,
            " both believe that they serve the clients."
        ];
        return Sentence::of_system(Urgency::Notable, parts);
    }
    let is_paused = |id: &ServerId| cluster.seat(*id).is_some_and(|seat| seat.is_paused);
    let successors = is(&[State::Claiming, State::Backup]);
    let next_to_serve = if serving.is_empty() {
        &successors
    } else {
        &serving
    };
    if let Some(first) = next_to_serve.first()
        && next_to_serve.iter().all(is_paused)
    {
        let parts = words![*first, " is paused, so no copy serves the clients now."];
        return Sentence::of_system(Urgency::Notable, parts);
    }
    let Some(primary) = serving.first().copied() else {
        let mut claiming = is(&[State::Claiming]);
        claiming.retain(|id| !is_paused(id));
        return nobody_serves(cluster, &claiming);
    };
    let other = COPIES[usize::from(primary == COPIES[0])];
    if state(cluster, primary) == Some(State::Alone) {
        let parts = words![
            primary,
            " serves the clients alone. If it dies now, ",
            other,
            " cannot take over."
        ];
        return Sentence::of_system(Urgency::Notable, parts);
    }
    if !cluster.talk(primary, other) {
        let parts = words![
            primary,
            " has lost contact with ",
            other,
            match (cluster.rules.output_rule, cluster.rules.test_and_set) {
                (false, _) => ", but it does not hold back any tickets.",
                (true, false) => ", so it will soon go on alone.",
                (true, true) =>
                    ", so it holds back every ticket that its backup has not acknowledged. \
                     To go on alone, it needs the shared disk.",
            }
        ];
        return Sentence::of_system(Urgency::Deciding, parts);
    }
    if state(cluster, other) != Some(State::Backup) {
        let parts = words![
            primary,
            " acts as the primary, but ",
            other,
            " is not its backup now."
        ];
        return Sentence::of_system(Urgency::Deciding, parts);
    }
    let parts = words![
        primary,
        " is the primary, and ",
        other,
        " follows it in everything."
    ];
    Sentence::of_system(Urgency::Calm, parts)
}

fn nobody_serves(cluster: &Servers<'_>, claiming: &[ServerId]) -> Sentence {
    if let Some(claimant) = claiming.first() {
        let parts = if cluster.talk(*claimant, DISK) {
            words![
                claiming,
                verb(claiming.len(), " asks", " ask"),
                " the shared disk, ",
                DISK,
                ", which copy may go on alone."
            ]
        } else {
            words![
                claiming,
                verb(claiming.len(), " needs", " need"),
                " the shared disk, ",
                DISK,
                ", to say that no other copy goes on, but cannot reach it."
            ]
        };
        let urgency = if cluster.talk(*claimant, DISK) {
            Urgency::Deciding
        } else {
            Urgency::Stuck
        };
        return Sentence::of_system(urgency, parts);
    }
    if COPIES
        .into_iter()
        .any(|id| state(cluster, id) == Some(State::Backup))
    {
        let parts =
            words!["The primary is gone. The backup notices when its failover timeout runs out."];
        return Sentence::of_system(Urgency::Deciding, parts);
    }
    if COPIES
        .into_iter()
        .any(|id| state(cluster, id) == Some(State::Starting))
    {
        return Sentence::of_system(Urgency::Passing, words!["The two copies start."]);
    }
    // Such a copy never had the state, and starts afresh.
    if let Some(id) = COPIES.into_iter().find(|id| {
        cluster
            .seat(*id)
            .is_some_and(|seat| seat.records.is_empty())
    }) {
        let parts = words![
            "No copy serves the clients. ",
            id,
            " is down, and its disk is empty."
        ];
        return Sentence::of_system(Urgency::Stuck, parts);
    }
    let parts = match COPIES.into_iter().position(|id| !has_crashed(cluster, id)) {
        Some(halted) => words![
            "No copy has the state any more: ",
            COPIES[1 - halted],
            " was allowed to go on alone and then crashed. ",
            COPIES[halted],
            " dropped its own state when it halted."
        ],
        None => words![
            "No copy has the state any more: both had it in memory only, and both have crashed."
        ],
    };
    Sentence::of_system(Urgency::Stuck, parts)
}

/// Clients that wait for their tickets.
fn waiting(cluster: &Servers<'_>) -> Option<Sentence> {
    let clients = cluster.clients.iter();
    let clients = clients.filter_map(|(id, program)| match program {
        Server::Client(client) if client.is_waiting() => Some(*id),
        _ => None,
    });
    let clients: Vec<ClientId> = clients.collect();
    if clients.is_empty() {
        return None;
    }
    let parts = words![
        &clients[..],
        verb(clients.len(), " waits", " wait"),
        " for a ticket."
    ];
    Some(Sentence::of_system(Urgency::Deciding, parts))
}

/// Without the shared disk, no copy can go on alone.
fn disk(cluster: &Servers<'_>) -> Option<Sentence> {
    let cut_off = cluster.servers(|seat| {
        COPIES.contains(&seat.id) && seat.is_awake() && !cluster.talk(seat.id, DISK)
    });
    let first = *cut_off.first().filter(|_| cluster.rules.test_and_set)?;
    if cut_off.len() == 1 && cluster.seat(DISK).is_some_and(Seat::is_awake) {
        let parts = words![
            first,
            " cannot reach the shared disk, ",
            DISK,
            ", which it needs for a takeover."
        ];
        return Some(Sentence::of_system(Urgency::Notable, parts));
    }
    let parts = words![
        "The shared disk, ",
        DISK,
        ", does not answer. A takeover needs its permission."
    ];
    Some(Sentence::of_system(Urgency::Notable, parts))
}

pub(super) fn ideas(cluster: &Servers<'_>) -> Vec<Idea> {
    let mut ideas = Vec::new();
    if let Some((client, _)) = cluster.clients.first() {
        let line = format!("request {client} buy");
        ideas.push(Idea::new("buy a ticket", line));
    }
    let is_up = |id: &ServerId| state(cluster, *id).is_some();
    let serves = |id: &ServerId| matches!(state(cluster, *id), Some(State::Primary | State::Alone));
    if let Some(primary) = COPIES.iter().find(|id| serves(id)) {
        ideas.push(Idea::new("crash the primary", format!("crash {primary}")));
    }
    if COPIES.iter().all(is_up) {
        ideas.push(Idea::new("part the two copies", "cut S1 S2"));
    }
    ideas.push(Idea::new("crash the shared disk", "crash S3"));
    ideas
}
