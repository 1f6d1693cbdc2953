//! What has really happened in a run, from its final logs and from its network. Nothing here asks the record of causes.

use std::collections::BTreeMap;

use quorumscope_core::history::Player;
use quorumscope_core::ids::{Endpoint, ServerId, Zxid};
use quorumscope_core::raft::{Content, Index};
use quorumscope_core::time::Time;
use quorumscope_core::view::{EntryView, Scope, leader_of};
use quorumscope_core::zookeeper::{Data, Request, Service, Txn, Update};

pub(super) fn run(script: &str) -> Player {
    let mut player = Player::open(script).unwrap_or_else(|errors| panic!("{script}\n{errors:?}"));
    player.run_to_end(None, |_| {});
    player
}

/// A committed entry of the final log.
pub(super) struct Committed {
    pub(super) view: EntryView,
    /// What the page calls it.
    pub(super) name: String,
    /// The place of its write in the workload, where the log shows the value.
    pub(super) write: Option<usize>,
    /// The zxid or revision of its change, if it has changed the key.
    pub(super) change: Option<u64>,
    /// Whether a snapshot has replaced it in the last leader's log.
    pub(super) is_compacted: bool,
}

/// The last leader of a twin run, and its committed entries.
pub(super) fn final_log(twin: &Player, protocol: &str) -> Option<(ServerId, Vec<Committed>)> {
    let (leader, mut log) = leaders_log(twin, protocol)?;
    // Under Zab, a server that has caught up by SNAP lacks the older entries. Earlier leaders have had them.
    let begin = twin
        .world()
        .server(leader)
        .and_then(|server| Some(server.zab()?.log().begin()));
    let mut earlier = twin.clone();
    for command in twin.commands().iter().filter(|_| begin > Some(Zxid::ZERO)) {
        earlier.seek(Time::from_micros(command.at.as_micros() - 1));
        for entry in leaders_log(&earlier, protocol)
            .into_iter()
            .flat_map(|(_, log)| log)
        {
            if entry.view.zxid <= begin && log.iter().all(|known| known.name != entry.name) {
                log.push(Committed {
                    is_compacted: true,
                    ..entry
                });
            }
        }
    }
    Some((leader, log))
}

fn leaders_log(twin: &Player, protocol: &str) -> Option<(ServerId, Vec<Committed>)> {
    let leader = leader_of(twin.world())?;
    let server = twin.world().server(leader);
    let place = |data: &Option<Data>| {
        String::from_utf8_lossy(&data.as_ref()?.bytes()[1..])
            .parse()
            .ok()
    };
    let (mut service, mut revision) = (Service::new(), 1);
    let log = twin
        .view(&Scope::default())
        .servers
        .remove(leader.position())
        .log;
    let entries = log.into_iter().filter(|entry| entry.committed).map(|view| {
        let (mut name, mut write, mut change) = (format!("entry {}", view.index), None, None);
        if let Some(zxid) = view.zxid {
            name = format!("⟨{}, {}⟩", zxid.epoch(), zxid.counter());
            let mut log = server.unwrap().zab().unwrap().log().iter();
            if let Txn::SetData { data, .. } =
                &log.find(|entry| entry.zxid == zxid).unwrap().txn.txn
            {
                (write, change) = (place(data), Some(zxid.number()));
            }
        } else if let Some(server) = server {
            if let Content::Command(command) = &server
                .raft()
                .unwrap()
                .log()
                .get(Index::new(view.index))
                .unwrap()
                .content
            {
                let mut changes = Vec::new();
                service.execute(command, Zxid::of_number(view.index), &mut changes);
                if let Update::Write(Request::Set { data, .. }) = &command.update {
                    (write, change) = (place(data), changes.first().map(|_| view.index));
                }
            }
        } else if protocol == "chubby" {
            name = format!("slot {}", view.index);
        } else if let Some(rest) = view.label.strip_prefix("put k v") {
            let is_plain = rest.len() == 2;
            revision += u64::from(is_plain);
            (write, change) = (rest[..2].parse().ok(), is_plain.then_some(revision));
        }
        Committed {
            view,
            name,
            write,
            change,
            is_compacted: false,
        }
    });
    Some((leader, entries.collect()))
}

pub(super) struct Flight {
    pub(super) from: Endpoint,
    pub(super) to: Endpoint,
    pub(super) sent: Time,
    pub(super) arrived: Option<Time>,
}

/// Every message of a run, in the order of sending.
pub(super) fn flights(player: &Player) -> Vec<Flight> {
    let (mut replay, mut flights) = (player.clone(), BTreeMap::new());
    replay.seek(Time::ZERO);
    loop {
        let world = replay.world();
        for message in world.network().flying() {
            flights.entry(message.id).or_insert(Flight {
                from: message.from,
                to: message.to,
                sent: message.sent,
                arrived: None,
            });
        }
        if let Some(flight) = world.arrived().and_then(|tag| flights.get_mut(&tag.id)) {
            flight.arrived = Some(world.now());
        }
        if world.event() >= player.last_event() || !replay.step() {
            return flights.into_values().collect();
        }
    }
}

/// The earliest time at which each process can have heard of what `origin` did at `time`.
pub(super) fn light_cone(
    flights: &[Flight],
    origin: Endpoint,
    time: Time,
) -> BTreeMap<Endpoint, Time> {
    let mut informed = BTreeMap::from([(origin, time)]);
    for flight in flights {
        if let Some(arrived) = flight.arrived
            && informed
                .get(&flight.from)
                .is_some_and(|since| *since <= flight.sent)
        {
            let since = informed.entry(flight.to).or_insert(arrived);
            *since = arrived.min(*since);
        }
    }
    informed
}
