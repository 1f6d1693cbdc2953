//! Locks and ephemeral nodes, held against what clients believe.

use super::{Checker, DELAY_KEPT, EPHEMERALS, ONE_HOLDER, Verdict, server_of, violated};
use crate::chubby::api::Path;
use crate::chubby::client::{Client, Phase};
use crate::chubby::database::{Change, Command};
use crate::chubby::live_clients;
use crate::chubby::settings::Timing;
use crate::ids::{ClientId, ServerId};
use crate::sim::World;

/// The clients whose library would tell the application that its session is safe.
fn safe_clients(world: &World) -> impl Iterator<Item = (ClientId, &Client)> {
    live_clients(world).filter(|(_, it)| it.phase() == Phase::Safe && it.lease_end() > world.now())
}

/// Holds the locks of one client against those of all others.
pub(super) fn check_holders(world: &World, id: ClientId) -> Verdict {
    let own = safe_clients(world).filter(|(it, _)| *it == id);
    for (path, handle) in own.flat_map(|(_, it)| it.handles()) {
        let Some(lock) = &handle.lock else {
            continue;
        };
        for (other, client) in safe_clients(world).filter(|(it, _)| *it != id) {
            let theirs = client
                .handle(path)
                .filter(|it| it.handle.instance == handle.handle.instance);
            if let Some(rival) = theirs
                .and_then(|it| it.lock.as_ref())
                .filter(|it| it.mode.conflicts_with(lock.mode))
            {
                let facts = [(other, rival), (id, lock)].map(|(client, lock)| {
                    (
                        server_of(world, client),
                        format!("serves {client}, which holds {lock}"),
                    )
                });
                return violated(
                    ONE_HOLDER,
                    format!(
                        "{other} and {id} both hold the lock {path}, and neither is in jeopardy"
                    ),
                    facts,
                );
            }
        }
    }
    Ok(())
}

impl Checker {
    pub(super) fn time_delays(
        &mut self,
        world: &World,
        command: &Command,
        changes: &[Change],
        by: ServerId,
    ) -> Verdict {
        for change in changes {
            if let Change::Delayed(path, delay) = change {
                let end = world.now() + Timing::of(world.settings()).at_least(delay.duration);
                self.delays.insert((path.clone(), delay.session), end);
            }
        }
        if let Command::EndDelay(path, session) = command
            && let Some(end) = self.delays.remove(&(path.clone(), *session))
            && world.now() < end
        {
            let facts = [
                (
                    by,
                    format!("promised {} a lock-delay until {end}", session.client),
                ),
                (by, format!("ends the lock-delay at {}", world.now())),
            ];
            return violated(
                DELAY_KEPT,
                format!(
                    "the lock-delay of {path} ends {} too early",
                    end.since(world.now())
                ),
                facts,
            );
        }
        Ok(())
    }

    pub(super) fn check_collection(&self, world: &World, path: &Path, by: ServerId) -> Verdict {
        let node = self
            .model
            .node(path)
            .filter(|_| self.model.is_collectable(path));
        let instance = node.map(|it| it.stat.instance);
        let has_open = |client: &Client| {
            client
                .handle(path)
                .is_some_and(|it| it.is_open() && Some(it.handle.instance) == instance)
        };
        let Some((id, _)) = safe_clients(world).find(|(_, it)| has_open(it)) else {
            return Ok(());
        };
        let facts = [
            (
                server_of(world, id),
                format!("serves {id}, which has {path} open"),
            ),
            (by, format!("deletes {path}")),
        ];
        violated(
            EPHEMERALS,
            format!("the ephemeral node {path} is deleted while {id} has it open"),
            facts,
        )
    }
}
