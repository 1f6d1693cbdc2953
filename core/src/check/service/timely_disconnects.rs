//! A client has lost its connection by the time that its session's ephemeral znodes are deleted.
//!
//! A client pings after a third of its timeout. A server that cannot report those pings must send the client away
//! within the other two thirds. ZooKeeper manages that for faults that begin at one instant. A second fault can swallow
//! the server's close, and a process that resumes acts on old news, so the check then waits until both have worn off.

use super::expiries::{Expiry, Stage};
use super::timing::{Timing, Unjudged, is_past, unheard_limit};
use crate::check::{Clash, Invariant, Property};
use crate::client::{Client, State};
use crate::explain::Rule;
use crate::inspect::InspectClient;
use crate::server::Server;
use crate::sim::health::Health;
use crate::sim::{ClientNode, World};
use crate::time::{Duration, Time};

/// A client that was still connected when its session expired.
#[derive(Clone, Debug)]
struct Believer {
    expiry: Expiry,
    expired_at: Time,
    /// The client is judged once a tick, because an excuse can last for the rest of the run.
    next_look: Time,
}

#[derive(Clone, Debug, Default)]
pub(in crate::check) struct TimelyDisconnects {
    believers: Vec<Believer>,
    pub(in crate::check) unjudged: Unjudged,
}

impl Invariant for TimelyDisconnects {
    const PROPERTY: Property = Property {
        name: "timely_disconnects",
        title: "Timely disconnects",
        rule: Rule {
            text: "a running client loses its connection before its session expires, so it never \
                   counts on a lock or an ephemeral znode that is gone",
            source: "ZooKeeper, Consistency Guarantees: Timeliness",
        },
    };

    fn follow_expiry(&mut self, world: &World, stage: &Stage) -> Result<(), Clash> {
        if let Stage::Committed(expiry) = stage
            && expiry.ephemeral.is_some()
        {
            self.believers.push(Believer {
                expiry: expiry.clone(),
                expired_at: world.now(),
                next_look: world.now(),
            });
        }
        Ok(())
    }
}

impl TimelyDisconnects {
    pub(in crate::check) const fn has_believers(&self) -> bool {
        !self.believers.is_empty()
    }

    /// Judges the clients that still count on an expired session.
    pub(in crate::check) fn follow(&mut self, world: &World) -> Result<(), Clash> {
        self.believers
            .retain(|believer| believer.client(world).is_some());
        for believer in &mut self.believers {
            if believer.next_look <= world.now() {
                believer.next_look = world.now() + world.settings().tick;
                believer.judge(world, &mut self.unjudged)?;
            }
        }
        Ok(())
    }
}

impl Believer {
    /// The client, as long as it counts on the session.
    fn client<'a>(&self, world: &'a World) -> Option<&'a Client> {
        let node = world.client(self.expiry.client)?;
        let client = node.process();
        let believes = client.state() == State::Connected
            && client.session()?.session == self.expiry.session
            && !client.has_local_session()
            && !client.is_closing();
        (believes && !node.is_killed()).then_some(client)
    }

    fn judge(&self, world: &World, unjudged: &mut Unjudged) -> Result<(), Clash> {
        let (Some(process), Some(path)) = (self.client(world), &self.expiry.ephemeral) else {
            return Ok(());
        };
        let aftermath = unheard_limit(world.settings()) * 3 + process.timeout() * 2;
        if !self.should_know(world, process, aftermath) {
            return Ok(());
        }
        let timing = Timing::of(world, aftermath);
        if timing.is_none_or(|timing| timing.short_session(process.timeout()).is_some()) {
            unjudged.note(world);
            return Ok(());
        }
        let Expiry { client, leader, .. } = self.expiry;
        let server = process.server();
        Err(Clash {
            what: format!(
                "the session of client {client} has expired, but {client} is still connected to {server} and counts on {path}"
            ),
            facts: [
                (server, format!("has not disconnected client {client}")),
                (
                    leader,
                    format!("has expired the session of client {client}, and deleted {path}"),
                ),
            ],
        })
    }

    /// Whether a client of ZooKeeper would have lost its connection by now, in a run that meets the assumptions on time. An
    /// earlier fault has worn off after `aftermath`.
    fn should_know(&self, world: &World, process: &Client, aftermath: Duration) -> bool {
        let (client, server) = (self.expiry.client, process.server());
        let disturbances = world.past.disturbances;
        if world.client(client).is_some_and(ClientNode::is_paused)
            || disturbances.has_shared_session
            || !is_past(world, disturbances.earlier, aftermath)
        {
            return false;
        }
        let health = Health { world };
        let can_be_told = health.fault(server, server).is_none()
            && health.carries(server, client)
            && health.carries(client, server);
        // Otherwise the client's own timer decides. It runs from the last answer, which may never have been reported.
        if !can_be_told && world.now() < self.expired_at + world.settings().tick {
            return false;
        }
        // A Zab leader counts a learner that is still synchronising for all of `init-limit`.
        let leader = world.server(server).and_then(Server::leader);
        let replica = leader.and_then(|leader| health.zab(leader));
        replica.is_none_or(|leader| leader.learners().all(|(.., is_up_to_date)| is_up_to_date))
    }
}
