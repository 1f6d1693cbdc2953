//! The experiment for a slow link or disk that a sentence gives as the reason for a wait.

use quorumscope_core::ids::ServerId;
use quorumscope_core::sim::World;
use quorumscope_core::time::Duration;
use quorumscope_core::view::claim::{Bottleneck, Claim};

use super::Verdict;
use super::cluster::{commits_more, number};
use super::experiment::{Experiment, order, servers, write};

/// A wait is watched for so long.
const HORIZON: Duration = Duration::from_secs(5);
/// A wait that is shorter than this needs no explanation, and repairs may shift a wait by this much.
const BRIEF: Duration = Duration::from_millis(300);

/// A disk is a link from a server to itself.
type Part = (ServerId, ServerId);
type Goal = Box<dyn Fn(&World) -> bool>;

/// Makes a link or disk fast. Cuts and full disks stay, because other sentences name them.
fn speed_up(world: &mut World, (from, to): Part) {
    if from == to {
        order(world, &format!("disk {from} bandwidth unlimited"));
        order(world, &format!("disk {from} 1ms"));
    } else if world.network().link(from.into(), to.into()).loss_ppm < 1_000_000 {
        let quality = "latency 10ms loss 0% bandwidth unlimited";
        order(world, &format!("link {from} -> {to} {quality}"));
    }
}

/// Repairing the named links and disks shortens the wait, and repairing all the others does not help as much.
pub(super) fn holds_up(now: &Experiment<'_>, wait: &Claim, named: &[Bottleneck]) -> Verdict {
    let world = now.world;
    let (leader, has_ended): (_, Goal) = match *wait {
        Claim::Awaits { leader, entry, .. } => (
            leader,
            Box::new(move |later| later.outline(leader).unwrap().committed >= number(entry)),
        ),
        Claim::Leads(leader) => (leader, Box::new(commits_more(world, leader))),
        // The other claims have an experiment of their own, or say nothing of how long the wait is.
        _ => return Ok(()),
    };
    if !now.runs_on {
        return Ok(());
    }
    // The wait has no length if the leader's work ends first.
    let length = |repaired: &[Part]| {
        let mut copy = world.clone();
        for part in repaired {
            speed_up(&mut copy, *part);
        }
        if matches!(wait, Claim::Leads(_)) {
            write(&mut copy, leader);
        }
        while !has_ended(&copy) && copy.step_until(world.now() + HORIZON).is_some() {
            if now.is_over(leader, &copy) {
                return None;
            }
        }
        Some(if has_ended(&copy) {
            copy.now().since(world.now())
        } else {
            HORIZON
        })
    };
    let named_parts: Vec<_> = named.iter().copied().map(Bottleneck::ends).collect();
    let all = servers(world).flat_map(|from| servers(world).map(move |to| (from, to)));
    let others: Vec<_> = all.filter(|part| !named_parts.contains(part)).collect();
    let (Some(untouched), Some(with_named)) = (length(&[]), length(&named_parts)) else {
        return Ok(());
    };
    ensure!(with_named < untouched || untouched < BRIEF);
    // A repair changes which messages a lossy link loses, so the two runs cannot be compared.
    let is_chance = named
        .iter()
        .any(|named| matches!(named, Bottleneck::Loss(..)));
    if let Some(with_others) = length(&others).filter(|_| !is_chance) {
        ensure!(with_named < with_others || untouched < with_others + BRIEF);
    }
    Ok(())
}
