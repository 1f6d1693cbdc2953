//! Links and clocks that the master lease does not allow for.

use super::{hindered, local, reaches_majority, until};
use crate::ids::ServerId;
use crate::paxos::AnyReplica;
use crate::quorum::Quorum;
use crate::script::Percent;
use crate::sentence::{Part, words};
use crate::sim::World;
use crate::sorting::SharedSort;
use crate::time::Duration;
use crate::view::state::health::Health;

/// The shortest time in which a majority can answer a proposer, and how long its lease lasts, if that is no longer.
fn late_round_trip(health: Health<'_>, proposer: &dyn AnyReplica) -> Option<(Duration, Duration)> {
    let (world, id) = (health.world, proposer.id());
    let limit = world.settings().master_round_trip_limit()?;
    let lease = until(health, id, local(health, id) + limit);
    let one_way =
        |from: ServerId, to: ServerId| world.network().link(from.into(), to.into()).latency.0;
    let mut round_trips: Vec<_> = proposer
        .members()
        .voters()
        .iter()
        .copied()
        .filter(|voter| {
            hindered(health, proposer)
                .iter()
                .all(|(server, _)| server != voter)
        })
        .map(|voter| {
            if voter == id {
                Duration::ZERO
            } else {
                one_way(id, voter) + one_way(voter, id)
            }
        })
        .collect();
    round_trips.shared_sort();
    let needed = Quorum::Majority.least(proposer.members().voters().len());
    let round_trip = *round_trips.get(needed.checked_sub(1)?)?;
    (needed > 1 && round_trip >= lease).then_some((round_trip, lease))
}

fn explain((round_trip, lease): (Duration, Duration)) -> Vec<Part> {
    words![format!(
        "the links are too slow. A round trip to a majority takes {} ms or more, and a master can count on its lease for only {} ms.",
        round_trip.as_millis(),
        lease.as_millis()
    )]
}

/// Why this master cannot renew its lease, if slow links are the reason.
pub(super) fn too_slow(health: Health<'_>, master: &dyn AnyReplica) -> Option<Vec<Part>> {
    late_round_trip(health, master).map(explain)
}

/// The same, if it is so for every server that could be elected.
pub(super) fn nobody_in_time(
    health: Health<'_>,
    replicas: &[&dyn AnyReplica],
) -> Option<Vec<Part>> {
    let able = replicas
        .iter()
        .filter(|replica| replica.may_campaign() && reaches_majority(health, **replica));
    let late: Option<Vec<_>> = able
        .map(|replica| late_round_trip(health, *replica))
        .collect();
    late?.into_iter().min().map(explain)
}

/// The running server whose clock drifts the most, if it drifts further than leases allow for.
pub(super) fn wrong_clock(world: &World) -> Option<Vec<Part>> {
    let running = world.nodes().iter().filter(|node| node.is_up());
    let node = running.max_by_key(|node| node.clock().drift_ppm().unsigned_abs())?;
    let (drift, allowed) = (
        node.clock().drift_ppm(),
        world.settings().raft.max_drift_ppm,
    );
    (drift.unsigned_abs() > allowed).then(|| {
        let how = format!(
            " runs {} {}, but max-drift allows for only {}. Leases are not safe.",
            Percent::from_ppm(drift.unsigned_abs()),
            if drift < 0 { "slow" } else { "fast" },
            Percent::from_ppm(allowed)
        );
        words!["The clock of ", node.id(), how]
    })
}
