//! What a cell must do once the faults of a random run have ended.

use super::client::{Client, Phase};
use super::settings::Timing;
use super::{leased_master, live_clients};
use crate::ids::ClientId;
use crate::sim::World;
use crate::time::Duration;

/// Once the old clients are gone, their locks must pass on and their ephemeral nodes vanish.
const NEW_CLIENTS: [&str; 11] = [
    "client Z acquire /l",
    "until client Z holds /l",
    "client Y watch /l",
    "client Y read /recovered",
    "until client Y caches /recovered",
    "client Z write /recovered yes --sequencer /l",
    "client Z write /l yes",
    "until client Y events = 1",
    "client Y read /recovered",
    "until client Y read yes",
    "until not file /e and not file /d/e and not session A and not session B and not session C",
];

pub(super) fn check(world: &World) -> Vec<String> {
    let timing = Timing::of(world.settings());
    let mut lines = Vec::new();
    let clients: Vec<_> = live_clients(world).collect();
    lines.extend(clients.iter().map(|(id, _)| format!("resume {id}")));
    // By then, every lease from the time of the faults has been renewed or has ended.
    let settled = timing.max_lease + timing.lease;
    lines.extend(["until serving".to_owned(), format!("wait {settled}")]);
    let survivors = clients
        .iter()
        .filter(|(_, client)| must_survive(world, client, timing));
    lines.extend(survivors.map(|(id, _)| format!("expect not client {id} expired")));
    for (id, _) in &clients {
        lines.extend(served(*id));
    }
    lines.extend(clients.iter().map(|(id, _)| format!("client {id} kill")));
    lines.extend(NEW_CLIENTS.map(str::to_owned));
    if world.servers() >= 3 {
        lines.extend(all_vote(world));
        lines.extend(silent_server(world, timing));
    }
    lines
}

/// Whether the faults have left a client its session. They may have kept it from the master until its lease there, or
/// its grace period, is over or too short for a search. Then a real session ends, too (§2.8), as in
/// `tests/data/cases/chubby/chubby-client-cut-off-for-a-lease.scope`.
fn must_survive(world: &World, client: &Client, timing: Timing) -> bool {
    let end_at_master = leased_master(world).and_then(|(id, _, master)| {
        let end = master.session(client.session()?)?.lease_end;
        Some(world.node(id)?.clock().true_time(end))
    });
    end_at_master.is_some_and(|end| match client.phase() {
        Phase::Jeopardy { until } => world.now() + timing.lease.fraction(1, 2) < end.min(until),
        _ => world.now() < client.lease_end(),
    })
}

/// An old client must get an answer, in a new session if the faults have ended its last.
fn served(id: ClientId) -> [String; 3] {
    [
        format!("until client {id} connected and not client {id} jeopardy or client {id} closed"),
        format!("client {id} read /probe"),
        format!("until client {id} caches /probe or client {id} closed"),
    ]
}

/// A change of members that was still under way when the faults ended may have left too few voters to spare one.
fn all_vote(world: &World) -> [String; 3] {
    let names: Vec<_> = world
        .nodes()
        .iter()
        .map(|node| node.id().to_string())
        .collect();
    [
        "until serving".into(),
        format!("reconfigure {}", names.join(" ")),
        format!(
            "until {} voter and serving and caught up",
            names.join(" voter and ")
        ),
    ]
}

/// One server falls silent. The holder Z, the waiter X and the reader Y must keep their sessions.
fn silent_server(world: &World, timing: Timing) -> [String; 10] {
    // The moment within the rhythm of the `KeepAlive`s differs from seed to seed.
    let moment = Duration::from_millis(world.settings().seed % timing.lease.as_millis());
    [
        "client X acquire /l".into(),
        "until client X waits /l".into(),
        format!("wait {moment}"),
        "silence leader leader S1 S2".into(),
        "client Y write /silence yes".into(),
        format!("wait {}", timing.lease * 2 + timing.grace),
        "expect not client X expired and not client Y expired and not client Z expired".into(),
        // A fail-over waits for the sessions of the killed clients, whose leases may be long (§2.9).
        "until not session D and not session E and not session F".into(),
        "until client Z holds /l and locked /l by Z and client X waits /l and file /silence = yes within 1s".into(),
        "expect client Y answered ok".into(),
    ]
}
