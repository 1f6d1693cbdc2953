//! The check of each claim about etcd, with the conditions of the language as the judge.

use quorumscope_core::etcd::claim::{Claim, Obstacle};
use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::script::holds;
use quorumscope_core::sim::World;
use quorumscope_core::time::Duration;
use quorumscope_core::view::ClientView;

use super::experiment::{Experiment, has_leader, leaders, order, servers, write};
use super::{Verdict, clients};

/// The time that a leader has to commit the revocation of a lease.
const COMMIT: Duration = Duration::from_secs(2);

#[allow(
    clippy::too_many_lines,
    reason = "the table has one row for each kind of claim"
)]
pub(super) fn check(now: &Experiment<'_>, claim: &Claim) -> Verdict {
    macro_rules! is {
        ($($text:tt)*) => { now.is(&format!($($text)*)) };
    }
    let world = now.world;
    match claim {
        Claim::Store { revision, keys, .. } => {
            ensure!(is!("revision = {revision} and keys \"\" = {keys}"));
        }
        Claim::Compacted(revision) => ensure!(is!("compacted = {revision}")),
        Claim::Unapplied(revision) => {
            ensure!(servers(world).all(|id| !is!("revision = {revision} on {id}")));
        }
        Claim::Watch {
            client: id, last, ..
        } => ensure!(
            is!("client {id} watching = 1"),
            last.is_none() || is!("client {id} events > 0")
        ),
        Claim::Watches(ids, watches) => {
            let count = |id| (1..=*watches).find(|count| is!("client {id} watching = {count}"));
            ensure!(ids.iter().map(count).sum::<Option<usize>>() == Some(*watches));
        }
        Claim::LostWatch { client: id, .. } => ensure!(!client(now, *id).operations.is_empty()),
        Claim::Removed(ids) => ensure!(ids.iter().all(|id| {
            // An entry that adds the server again can be in every log, while no leader is there to commit it.
            servers(world).any(|other| !world.configuration_of(other).unwrap().contains(*id))
                || !has_leader(world) && refuses_clients(now, *id)
        })),
        Claim::Failed {
            client: id, error, ..
        } => ensure!(is!("client {id} answered {error}")),
        Claim::Read { client: id, .. } => ensure!(is!("client {id} answered ok")),
        Claim::MissingKey(id, key) => {
            ensure!(is!("client {id} answered FAILURE and not key {key}"));
        }
        Claim::Paused { client: id, .. } => ensure!(client(now, *id).paused),
        Claim::Connecting {
            client: id,
            server: at,
            obstacle,
        } => {
            ensure!(is!("client {id} disconnected"));
            has_obstacle(now, *id, *at, *obstacle)?;
        }
        Claim::Waiting {
            client: id,
            server: at,
            obstacle,
            ..
        } => {
            ensure!(is!("client {id} at {at} and not client {id} idle"));
            has_obstacle(now, *id, *at, *obstacle)?;
            if let Some(obstacle) = *obstacle {
                waits_in_vain(now, *id, *at, obstacle)?;
            }
        }
        Claim::Lags {
            client: id,
            server: at,
            own,
            latest,
            has_watches,
        } => {
            ensure!(
                own < latest,
                is!("client {id} at {at} and revision = {own} on {at} and revision = {latest}")
            );
            ensure!(*has_watches == is!("client {id} watching > 0"));
        }
        Claim::LeasesWait => ensure!(!has_leader(world)),
        Claim::FastClock(id, _) => ensure!(world.leads(*id), now.node(*id).clock().drift_ppm() > 0),
        Claim::SlowClient {
            client: id,
            ttl,
            round_trip,
        } => {
            let server = client(now, *id).server.unwrap();
            ensure!(
                world.network().link((*id).into(), server.into()).latency.0 * 2 == *round_trip,
                *round_trip * 2 > *ttl
            );
        }
        Claim::Revoking {
            leader: id,
            lease,
            keys,
        } => {
            ensure!(
                world.leads(*id),
                now.outline(*id).last > now.outline(*id).applied,
                is!("lease {lease} on {id}")
            );
            ensure!(keys.iter().all(|key| is!("key {key}")));
        }
        Claim::Expires {
            lease,
            within: left,
            ..
        } if now.runs_on && !is!("message LeaseQuery") => {
            let leader = leaders(world)
                .max_by_key(|id| now.outline(*id).term)
                .unwrap();
            let lives = now.condition(&format!("lease {lease}"));
            ensure!(holds(&lives, world));
            // A renewal restarts the timer, as the sentence allows, so none may be on its way or come later.
            let clients = now.fields().clients;
            let silence = |copy: &mut World| {
                for client in &clients {
                    order(copy, &format!("isolate {}", client.id));
                }
            };
            ensure!(now.after(silence, |copy| {
                copy.within(*left + COMMIT, |later| {
                    !holds(&lives, later) || now.is_over(leader, later)
                })
            }));
        }
        Claim::Expires { lease, .. } => ensure!(is!("lease {lease}")),
        Claim::Lock(name, line) => {
            ensure!(
                line.holds.len() <= 1,
                line.holds
                    .iter()
                    .chain(&line.mistaken)
                    .all(|id| is!("client {id} holds {name}"))
            );
            ensure!(
                line.waits
                    .iter()
                    .all(|id| is!("not client {id} holds {name}"))
            );
            ensure!(line.holds.is_empty() || is!("keys {name}/ > 0"));
        }
        Claim::ForeignKey { name, key, .. } => ensure!(key.starts_with(name), is!("key {key}")),
    }
    Ok(())
}

/// The client's operation does not succeed at this server while the obstacle lasts.
fn waits_in_vain(now: &Experiment<'_>, id: ClientId, at: ServerId, obstacle: Obstacle) -> Verdict {
    if !now.runs_on {
        return Ok(());
    }
    let operations = |world: &World| client(&Experiment { world, ..*now }, id).operations;
    let first = operations(now.world)
        .into_iter()
        .find(|operation| operation.answered.is_none())
        .ok_or("no operation is open")?;
    let is_there = now.condition(&format!("client {id} at {at}"));
    let is_serving = now.condition(&format!("{at} serving"));
    let has_succeeded = |later: &World| {
        let mut all = operations(later).into_iter();
        all.any(|later| later.number == first.number && later.ok == Some(true))
    };
    let is_over = |later: &World| {
        !holds(&is_there, later)
            || !matches!(obstacle, Obstacle::Unreachable(_)) && holds(&is_serving, later)
    };
    ensure!(now.never_before(&has_succeeded, &is_over));
    Ok(())
}

/// Whether a new client cannot connect to a server before there is a leader.
fn refuses_clients(now: &Experiment<'_>, id: ServerId) -> bool {
    now.after(
        |copy| write(copy, id),
        |copy| {
            let connected = copy.condition(&format!("client P connected and client P at {id}"));
            copy.never_before(&|later| holds(&connected, later), &has_leader)
        },
    )
}

fn client(now: &Experiment<'_>, id: ClientId) -> ClientView {
    now.fields()
        .clients
        .into_iter()
        .find(|client| client.id == id)
        .unwrap()
}

fn has_obstacle(
    now: &Experiment<'_>,
    id: ClientId,
    at: ServerId,
    obstacle: Option<Obstacle>,
) -> Verdict {
    match obstacle {
        None => {}
        Some(Obstacle::Unreachable(hitch)) => clients::has_hitch(now, id, at, hitch)?,
        Some(Obstacle::NoMember) => ensure!(
            servers(now.world).any(|other| !now
                .world
                .configuration_of(other)
                .unwrap()
                .contains(at))
        ),
        Some(Obstacle::Starting) => ensure!(now.node(at).is_up()),
        Some(Obstacle::NoLeader) => ensure!(now.outline(at).leader.is_none()),
    }
    Ok(())
}
