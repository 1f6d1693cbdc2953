//! The state line: the requests that wait, and what the disks hold of the key that was used last.

use super::QuorumStore;
use super::client::Session;
use super::config::Config;
use super::coordinator::Phase;
use super::picture::{Holding, Purged, focus, holdings};
use super::version::{Resolution, Versions};
use crate::kit;
use crate::sentence::{Part, Sentence, Urgency, join, verb, words};
use crate::sim::{Node, World};
use crate::sorting::SharedSort;
use crate::time::Duration;

/// Why the last operation has failed.
fn failure(world: &World, config: &Config) -> Option<Sentence> {
    let last = kit::last_finished::<Session>(world)?;
    let (client, server) = (last.operation.ticket.client, last.server);
    let parts = match last.outcome() {
        "UNAVAILABLE" => {
            let limit = format!(" had no quorum after {} (quorum-timeout).", config.timeout);
            words![server, limit]
        }
        "TIMEOUT" if kit::client_of::<Session>(world, client)?.stub.coordinator == server => {
            words![
                client,
                " keeps asking ",
                server,
                " until you connect it to another server."
            ]
        }
        _ => return None,
    };
    Some(Sentence::of_system(Urgency::Notable, parts))
}

/// The clock that differs most from those of the other servers, if clocks decide which write stays.
fn skew(world: &World, config: &Config) -> Option<Sentence> {
    let offset = |node: &Node| node.clock().offset_us(world.now()) / 1_000;
    let mut offsets: Vec<_> = world.nodes().iter().map(offset).collect();
    offsets.shared_sort();
    let leads = world
        .nodes()
        .iter()
        .map(|node| (node.id(), offset(node) - offsets[offsets.len() / 2]));
    let (server, lead) = leads.max_by_key(|(_, lead)| lead.abs())?;
    let (side, effect) = match lead {
        _ if config.resolution() == Resolution::VectorClocks => return None,
        0 => return None,
        1.. => (" ahead", " can win against a later write."),
        _ => (" behind", " can lose against an earlier write."),
    };
    let span = Part::Span(Duration::from_millis(lead.unsigned_abs()));
    let parts = words![
        "The clock of ",
        server,
        " is about ",
        span,
        side,
        ". A write through ",
        server,
        effect
    ];
    Some(Sentence::of_system(Urgency::Notable, parts))
}

/// A sentence for each request that a coordinator works on.
fn waiting(world: &World, timeout: Duration) -> impl Iterator<Item = Sentence> {
    let servers = world
        .nodes()
        .iter()
        .filter_map(|it| Some((it.id(), it.server_of::<QuorumStore>()?)));
    let requests = servers.flat_map(|(id, it)| {
        it.coordinator
            .open
            .values()
            .map(move |request| (id, request))
    });
    requests.map(move |(id, request)| {
        let work = match request.phase {
            Phase::Read => "read of",
            Phase::Repair => "read, which repairs",
            Phase::Write => "write of",
        };
        let (count, needed, client) =
            (request.replies.len(), request.needed, request.ticket.client);
        let has = words![
            id,
            format!(" has {count} of {needed} replies for "),
            client,
            format!("'s {work} {}", request.key)
        ];
        let obstacle = |server| {
            let disk =
                || kit::slow_disk(world, server, timeout).filter(|_| request.phase != Phase::Read);
            kit::obstacle(world, id.into(), server, timeout).or_else(disk)
        };
        let obstacles: Vec<_> = request.silent().filter_map(obstacle).collect();
        if count + request.silent().count() - obstacles.len() >= needed {
            return Sentence::of_system(Urgency::Deciding, words![has, "."]);
        }
        let clauses = obstacles.into_iter().map(|obstacle| obstacle.clause);
        let limit = format!(" gives up after {timeout} (quorum-timeout).");
        let parts = words![
            has,
            ", but ",
            join(clauses.take(3).collect()),
            ". ",
            id,
            limit
        ];
        Sentence::of_system(Urgency::Stuck, parts)
    })
}

pub(super) fn tell(world: &World) -> Vec<Sentence> {
    let (config, key) = (Config::of(world.settings()), focus(world));
    let mut sentences: Vec<_> = waiting(world, config.timeout).collect();
    let all = holdings(world, &key);
    let those = |is_so: fn(&Holding) -> bool| {
        all.iter()
            .filter(|it| is_so(it))
            .map(|it| it.server)
            .collect::<Vec<_>>()
    };
    let (replicas, behind) = (those(|it| it.is_replica), those(|it| it.is_behind));
    // If every replica is behind, the newest version may also be a hint that conflicts with nothing.
    let mut merged = Versions::default();
    for it in &all {
        merged.merge(&it.versions, config.resolution());
    }
    let undead = those(|holding| holding.purged == Some(Purged::DeletedValue));
    if behind == replicas && merged.0.len() > 1 {
        let text = format!("The versions of {key} conflict, and no replica has them all.");
        sentences.push(Sentence::of_system(Urgency::Notable, words![text]));
    } else if !undead.is_empty() {
        let have = verb(undead.len(), " has", " have");
        let text = format!(" a value of {key} that was deleted. No tombstone is left.");
        sentences.push(Sentence::of_system(
            Urgency::Notable,
            words![&undead[..], have, text],
        ));
    } else if !behind.is_empty() {
        let lack = verb(behind.len(), " lacks", " lack");
        sentences.push(Sentence::of_system(
            Urgency::Notable,
            words![
                &behind[..],
                lack,
                format!(" a version of {key} that another server has.")
            ],
        ));
    }
    for (server, replica) in all.iter().filter_map(|it| Some((it.server, it.hint_for?))) {
        sentences.push(Sentence::of_system(
            Urgency::Notable,
            words![server, format!(" keeps {key} as a hint for "), replica, "."],
        ));
    }
    sentences.extend(kit::tell_clients::<Session>(world, |_, _| None));
    sentences.extend(failure(world, &config));
    sentences.extend(skew(world, &config));
    let (n, r, w) = (config.n, config.r, config.w);
    let held = all
        .iter()
        .find(|it| it.is_replica && !it.versions.0.is_empty() && behind.is_empty());
    sentences.push(Sentence::of_system(
        Urgency::Calm,
        match held {
            Some(it) => words![
                &replicas[..],
                verb(n, " has ", " have "),
                format!("{}.", it.versions.of(&key))
            ],
            None => words![
                &replicas[..],
                verb(n, " is the replica", " are the replicas"),
                format!(" of {key}. A write waits for {w} of {n}, a read for {r}.")
            ],
        },
    ));
    kit::tell_servers(world, sentences)
}
