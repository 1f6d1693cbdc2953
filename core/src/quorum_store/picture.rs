//! What a reader sees and can try: the state line, ideas, the stage and the board.

use std::collections::BTreeSet;

use super::QuorumStore;
use super::client::Session;
use super::config::Config;
use super::coordinator::Phase;
use super::language::{disks, key};
use super::version::{Resolution, Text, Versions};
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::kit::{self, ask};
use crate::scene::{Cell, Look, Place, Scene, Table, Tone};
use crate::sentence::{Sentence, Urgency, verb, words};
use crate::sim::World;
use crate::systems::Idea;

/// How many keys the board lists.
const SHOWN_KEYS: usize = 8;

/// The key that the stage and the state line are about: the one that a client has used last.
fn focus(world: &World) -> Text {
    let clients = world.clients_of::<QuorumStore>();
    let latest =
        clients.filter_map(|(_, it)| it.open().or(it.history.last().map(|it| &it.operation)));
    latest
        .max_by_key(|it| it.ticket.began)
        .map_or("cart", |it| key(&it.call))
        .into()
}

/// What one server has of a key.
pub(super) struct Holding {
    pub(super) server: ServerId,
    pub(super) versions: Versions,
    pub(super) is_replica: bool,
    /// The replica for which the server keeps a hint.
    hint_for: Option<ServerId>,
    /// Whether it is a replica, and another server has a version that it lacks.
    pub(super) is_behind: bool,
}

pub(super) fn holdings(world: &World, key: &Text) -> Vec<Holding> {
    let config = Config::of(world.settings());
    let (by, mut all) = (config.resolution(), Versions::default());
    for (_, versions) in disks(world).flat_map(|(_, disk)| disk.of_key(key)) {
        all.merge(versions, by);
    }
    let holding = |(server, disk): (ServerId, &super::disk::Disk)| {
        let mut versions = Versions::default();
        disk.of_key(key).for_each(|(_, it)| versions.merge(it, by));
        let is_replica = config.replicas(key).any(|it| it == server);
        Holding {
            server,
            is_replica,
            hint_for: disk.of_key(key).map(|(it, _)| it).find(|it| *it != server),
            is_behind: is_replica && versions.lacks(&all, by).is_some(),
            versions,
        }
    };
    disks(world).map(holding).collect()
}

impl Holding {
    fn tone(&self) -> Tone {
        match self {
            Self {
                is_behind: true, ..
            } => Tone::Warning,
            Self {
                hint_for: Some(_), ..
            } => Tone::Busy,
            _ if self.versions.0.is_empty() => Tone::Quiet,
            _ => Tone::Good,
        }
    }

    fn text(&self, by: Resolution) -> String {
        let versions = match &self.versions.0[..] {
            [one] if by != Resolution::VectorClocks => format!("{one} at {} ms", one.timestamp),
            _ => self.versions.to_string(),
        };
        match self.hint_for {
            Some(replica) => format!("{versions} for {replica}"),
            None if !self.is_replica => String::new(),
            None if self.is_behind => format!("{versions} (behind)"),
            None => versions,
        }
    }
}

/// A sentence for each request that a coordinator works on.
fn waiting(world: &World) -> impl Iterator<Item = Sentence> {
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
    requests.map(|(id, request)| {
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
            format!("'s {work} {}.", request.key)
        ];
        let (blocked, free): (Vec<_>, Vec<_>) = request
            .silent()
            .partition(|it| kit::obstacle(world, id.into(), *it).is_some());
        if count + free.len() < needed {
            Sentence::of_system(
                Urgency::Stuck,
                words![has, " It gets no reply from ", &blocked[..], "."],
            )
        } else {
            Sentence::of_system(Urgency::Deciding, has)
        }
    })
}

pub(super) fn state_line(world: &World) -> Vec<Sentence> {
    let (config, key) = (Config::of(world.settings()), focus(world));
    let mut sentences: Vec<_> = waiting(world).collect();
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
    if behind == replicas && merged.0.len() > 1 {
        let text = format!("The versions of {key} conflict, and no replica has them all.");
        sentences.push(Sentence::of_system(Urgency::Notable, words![text]));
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
                format!("{key} = {}.", it.versions)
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

fn write(world: &World, client: ClientId) -> Idea {
    const VALUES: [&str; 5] = ["milk", "eggs", "tea", "rice", "jam"];
    let done: usize = world
        .clients_of::<QuorumStore>()
        .map(|(_, it)| it.history.len())
        .sum();
    let value = VALUES[done % VALUES.len()];
    ask(
        client,
        format!("put {value} into cart as {client}"),
        &format!("put cart {value}"),
    )
}

fn read(client: ClientId) -> Idea {
    ask(client, format!("read cart as {client}"), "get cart")
}

pub(super) fn ideas(world: &World) -> Vec<Idea> {
    let (Some(first), Some(second)) = (kit::free_client(world, 0), kit::free_client(world, 1))
    else {
        return Vec::new();
    };
    let mut ideas = vec![write(world, first), read(second)];
    let replicas = Config::of(world.settings()).replicas("cart");
    let running = replicas
        .filter(|it| world.node(*it).is_some_and(crate::sim::Node::is_up))
        .last();
    ideas.extend(
        running.map(|it| Idea::new(format!("crash the replica {it}"), format!("crash {it}"))),
    );
    ideas
}

pub(super) fn acts(world: &World, on: Endpoint) -> Vec<Idea> {
    match on {
        Endpoint::Client(client) => vec![
            write(world, client),
            read(client),
            ask(client, "delete cart", "delete cart"),
        ],
        Endpoint::Server(server) => {
            let client = kit::free_client(world, 0);
            let connect = client.map(|it| match kit::client_of::<Session>(world, it) {
                Some(_) => ask(
                    it,
                    format!("coordinate the requests of {it}"),
                    &format!("connect {server}"),
                ),
                None => ask(it, format!("start {it} here"), &format!("open {server}")),
            });
            let clock = Idea::new("set its clock 1 s ahead", format!("clock {server} +1s"));
            connect
                .into_iter()
                .chain(
                    Config::of(world.settings())
                        .last_writer_wins
                        .then_some(clock),
                )
                .collect()
        }
    }
}

pub(super) fn scene(world: &World) -> Scene {
    let look = |it: Holding| {
        let (role, meaning) = match it.hint_for {
            _ if it.is_replica => (
                "replica",
                "One of the N servers that hold the key that was used last",
            ),
            Some(_) => ("stand-in", "It keeps a copy for a replica that was silent"),
            None => (
                "other keys",
                "It holds no copy of the key that was used last, but it can coordinate a request",
            ),
        };
        let badge = match &it.versions.0[..] {
            [] => "–".to_owned(),
            [one] => one
                .value
                .as_deref()
                .unwrap_or("del")
                .chars()
                .take(5)
                .collect(),
            several => format!("{}×", several.len()),
        };
        Look::new(Place::Even, role, meaning).badge(badge, it.tone())
    };
    let servers = holdings(world, &focus(world))
        .into_iter()
        .map(look)
        .collect();
    Scene {
        servers,
        ..Scene::default()
    }
}

pub(super) fn board(world: &World) -> Vec<Table> {
    let stored = disks(world).flat_map(|(_, disk)| disk.copies.keys().take(SHOWN_KEYS));
    let stored: BTreeSet<_> = stored.map(|(key, _)| key.clone()).collect();
    let keys: BTreeSet<_> = stored
        .into_iter()
        .take(SHOWN_KEYS - 1)
        .chain([focus(world)])
        .collect();
    let columns = keys
        .iter()
        .map(|it| holdings(world, it))
        .collect::<Vec<_>>();
    let by = Config::of(world.settings()).resolution();
    let rows = disks(world).enumerate().map(|(row, (id, _))| {
        let cells = columns
            .iter()
            .map(|it| Cell::new(it[row].text(by)).tone(it[row].tone()));
        std::iter::once(Cell::of(id)).chain(cells).collect()
    });
    let headings = std::iter::once("Server").chain(keys.iter().map(|it| &**it));
    vec![
        Table::new("Copies", headings, rows, ""),
        kit::operations_table::<Session>(world, 5),
    ]
}

pub(super) fn inspect(world: &World, of: Endpoint) -> Vec<(&'static str, String)> {
    let key = focus(world);
    let own = holdings(world, &key)
        .into_iter()
        .filter(|it| Endpoint::from(it.server) == of);
    let row = |it: super::version::Version| {
        let clock: Vec<_> = it
            .clock
            .iter()
            .map(|((client, _), number)| format!("{client}: {number}"))
            .collect();
        (
            "version",
            format!(
                "{key} = {it}, vector clock [{}], time {} ms",
                clock.join(", "),
                it.timestamp
            ),
        )
    };
    own.flat_map(|it| it.versions.0.to_vec()).map(row).collect()
}
