//! While a majority works, its leader removes dead sessions, znodes whose time to live is over, and empty containers.
//!
//! The check reads neither the leader's timers nor its list of mortal znodes. A session is dead if none of its clients
//! can reach the leader, and a znode is mortal if a client was told that it has created such a znode. Every fault, repair
//! or election starts all waits again.

use std::sync::Arc;

use super::timing::{Timing, Unjudged, unheard_limit};
use crate::check::clients::history::{Call, History};
use crate::check::{Clash, Invariant, Property};
use crate::explain::Rule;
use crate::ids::{EventId, ServerId, Zxid};
use crate::inspect::InspectClient;
use crate::server::Server;
use crate::sim::World;
use crate::sim::health::{Health, leader_of};
use crate::time::{Duration, Time};
use crate::zookeeper::{CreateMode, Request, Response, Session, SessionId};

/// How many ticks lie between two looks at the leader.
const TICKS_BETWEEN_LOOKS: u64 = 5;

/// How many sessions and how many znodes are followed at once, so that a look costs the same in every run.
const MOST_FOLLOWED: usize = 32;

/// A container, or a znode with a time to live.
#[derive(Clone, Debug)]
struct Mortal {
    path: Arc<str>,
    created: Zxid,
    /// None for a container.
    ttl: Option<Duration>,
    /// Since when nothing has kept the znode, and its last change before that.
    due: Option<(Time, Zxid)>,
}

/// A leader with a working majority: its name, its term or epoch, and the latest fault or repair.
type Office = (ServerId, u64, Option<(Time, EventId)>);

#[derive(Clone, Debug, Default)]
pub(in crate::check) struct TimelyRemovals {
    next_look: Time,
    office: Option<Office>,
    /// The dead sessions, each with the first look that has found it dead.
    dead: Vec<(SessionId, Time)>,
    /// The newest mortal znodes.
    mortals: Vec<Mortal>,
    pub(in crate::check) unjudged: Unjudged,
}

impl Invariant for TimelyRemovals {
    const PROPERTY: Property = Property {
        name: "timely_removals",
        title: "Timely removals",
        rule: Rule {
            text: "while a majority works, dead sessions expire, and empty containers and znodes \
                   whose time to live is over are deleted",
            source: "ZooKeeper, Programmer's Guide: Sessions, Container Nodes, TTL Nodes",
        },
    };

    fn judge(&mut self, _history: &History, call: &Call) -> Result<(), Clash> {
        if let (Some(request), Some(Ok(response)), Some(zxid)) =
            (&call.request, call.reply(), call.zxid())
        {
            self.note_creations(request, response, zxid);
        }
        Ok(())
    }
}

impl TimelyRemovals {
    fn note_creations(&mut self, request: &Request, response: &Response, created: Zxid) {
        match (request, response) {
            (Request::Multi(parts), Response::Multi(responses)) => {
                for (part, response) in parts.iter().zip(responses) {
                    self.note_creations(part, response, created);
                }
            }
            (Request::Create { mode, .. }, Response::Created { path, .. })
                if *mode == CreateMode::Container || mode.ttl().is_some() =>
            {
                if self.mortals.len() == MOST_FOLLOWED {
                    self.mortals.remove(0);
                }
                self.mortals.push(Mortal {
                    path: path.clone(),
                    created,
                    ttl: (mode.ttl()).map(|millis| Duration::from_millis(millis.unsigned_abs())),
                    due: None,
                });
            }
            _ => {}
        }
    }

    pub(in crate::check) fn is_due(&self, world: &World) -> bool {
        self.next_look <= world.now()
            || (self.office).is_some_and(|(leader, ..)| is_dismissing(world, leader))
    }

    /// Looks at the leader, and objects to a session or a znode that should be gone.
    #[cold]
    pub(in crate::check) fn look(&mut self, world: &World) -> Result<(), Clash> {
        self.next_look = world.now() + world.settings().tick * TICKS_BETWEEN_LOOKS;
        let office = office(world);
        if self.office != office {
            self.office = office;
            self.dead.clear();
            for mortal in &mut self.mortals {
                mortal.due = None;
            }
        }
        let Some(leader) = office.and_then(|(leader, ..)| world.server(leader)) else {
            return Ok(());
        };
        self.look_at_sessions(world, leader)?;
        self.look_at_znodes(world, leader)
    }

    fn look_at_sessions(&mut self, world: &World, leader: &Server) -> Result<(), Clash> {
        let known = std::mem::take(&mut self.dead);
        for session in leader.service().sessions().take(MOST_FOLLOWED) {
            let id = session.id();
            if can_be_heard(world, id, leader.id()) {
                continue;
            }
            let earlier = known.iter().find(|(dead, _)| *dead == id);
            let since = earlier.map_or(world.now(), |(_, since)| *since);
            self.dead.push((id, since));
            let wait = longest_timeout(world, session);
            if is_overdue(world, leader, (since, wait), &mut self.unjudged) {
                let reason = format!("has heard nothing of session {id} since {since} or earlier");
                return Err(still_there(leader, &format!("session {id}"), reason));
            }
        }
        Ok(())
    }

    fn look_at_znodes(&mut self, world: &World, leader: &Server) -> Result<(), Clash> {
        let service = leader.service();
        let stat_of = |mortal: &Mortal| {
            let stat = service.tree().get(&mortal.path)?.stat();
            (stat.czxid == mortal.created).then_some(stat)
        };
        self.mortals
            .retain(|mortal| stat_of(mortal).is_some() || service.last_zxid() < mortal.created);
        let clock = world.nodes()[leader.id().position()].clock();
        let wall = clock.read(world.now()).wall;
        for mortal in &mut self.mortals {
            let earlier = mortal.due.take();
            let Some(stat) = stat_of(mortal).filter(|stat| stat.num_children == 0) else {
                continue;
            };
            let (is_over, state) = match mortal.ttl {
                Some(ttl) => (wall.since(stat.mtime) > ttl, "past its time to live"),
                None => (stat.pzxid > stat.czxid, "an empty container"),
            };
            if !is_over {
                continue;
            }
            let changed = stat.mzxid.max(stat.pzxid);
            let earlier = earlier.filter(|(_, known)| *known == changed);
            let since = earlier.map_or(world.now(), |(since, _)| since);
            mortal.due = Some((since, changed));
            if is_overdue(
                world,
                leader,
                (since, world.settings().sweep),
                &mut self.unjudged,
            ) {
                let reason = format!("{} has been {state} since {since} or earlier", mortal.path);
                return Err(still_there(leader, &mortal.path, reason));
            }
        }
        Ok(())
    }
}

/// The leader, if a majority follows it and can reach it.
fn office(world: &World) -> Option<Office> {
    let (health, leader) = (Health { world }, leader_of(world)?);
    let works = |voter| health.obstacle(leader, voter).is_none() && world.is_led_by(voter, leader);
    let office = (leader, health.term(leader), world.past.disturbances.latest);
    (health.elects(leader, works) && !is_dismissing(world, leader)).then_some(office)
}

/// A Raft leader that cannot commit, as while new voters catch up, serves no client. Afterwards it starts all waits again.
fn is_dismissing(world: &World, leader: ServerId) -> bool {
    world.server(leader).and_then(Server::dismissal).is_some()
}

/// Whether a running client of the session has a way to the leader. A program chooses its servers by itself.
fn can_be_heard(world: &World, session: SessionId, leader: ServerId) -> bool {
    let health = Health { world };
    world.clients().any(|(client, node)| {
        let process = node.process();
        let reports = |server: &ServerId| {
            world.server(*server).is_some()
                && health.carries(client, *server)
                && health.carries(*server, leader)
        };
        process.session().is_some_and(|own| own.session == session)
            && !(node.is_killed() || node.is_paused() || process.state().is_over())
            && (process.is_program()
                || reports(&process.server())
                || process.servers().iter().any(reports))
    })
}

/// A program or a second process may have asked for another timeout than the session was opened with.
fn longest_timeout(world: &World, session: &Session) -> Duration {
    let has_program = world.clients().any(|(_, node)| node.process().is_program());
    if has_program || world.past.disturbances.has_shared_session {
        world.settings().session_timeouts().1
    } else {
        session.timeout()
    }
}

/// Whether the leader has had `wait` since then, and time to spare, and has committed all that it has proposed.
fn is_overdue(
    world: &World,
    leader: &Server,
    (since, wait): (Time, Duration),
    unjudged: &mut Unjudged,
) -> bool {
    let waited = world.now().since(since);
    let is_idle = || match leader.zab() {
        Some(replica) => replica.outstanding().next().is_none(),
        None => leader.outline().applied == leader.outline().last,
    };
    if waited <= wait + unheard_limit(world.settings()) * 2 || !is_idle() {
        return false;
    }
    // A leader that refuses a proposal for this limit tries again only after another wait.
    let is_judged =
        world.settings().raft.max_uncommitted_bytes == 0 && Timing::of(world, waited).is_some();
    if !is_judged {
        unjudged.note(world);
    }
    is_judged
}

fn still_there(leader: &Server, what: &str, reason: String) -> Clash {
    let leader = leader.id();
    Clash {
        what: format!("{leader} leads a working majority, but has not removed {what} in time"),
        facts: [(leader, reason), (leader, format!("still has {what}"))],
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Player;

    /// The world at the end of a script in which A creates `/a`, and a child of `/a` that it deletes again.
    fn world_after(protocol: &str, lines: &str) -> World {
        let script = format!(
            "protocol {protocol}\nservers 3\nuntil leader\nclient A open timeout 2s\nclient A create /a\n\
             client A create /a/b\nclient A delete /a/b\nuntil client A idle\nwait 3s\n{lines}"
        );
        let mut player = Player::open(&script).unwrap();
        player.check().unwrap();
        player.world().clone()
    }

    #[test]
    fn a_mortal_znode_that_stays_is_found_only_while_a_majority_works() {
        for protocol in ["raft", "zab"] {
            for (mode, lines, is_right) in [
                (CreateMode::Container, "", false),
                (CreateMode::PersistentWithTtl(1_000), "", false),
                (CreateMode::PersistentWithTtl(60_000), "", true),
                (CreateMode::Container, "client A create /a/c", true),
                (CreateMode::Container, "partition S1 | S2 | S3", true),
            ] {
                // The check is told that the persistent `/a` is mortal, so it sees a leader that fails to sweep.
                let mut world = world_after(protocol, lines);
                let tree = world.nodes()[0].server().unwrap().service().tree();
                let created = tree.get("/a").unwrap().stat().czxid;
                let (path, stat) = ("/a".into(), None);
                let mut removals = TimelyRemovals::default();
                let request = Request::create("/a", None, mode);
                removals.note_creations(&request, &Response::Created { path, stat }, created);
                let is_accepted = (0..6).all(|_| {
                    world.run_until(world.now() + Duration::from_secs(1));
                    removals.look(&world).is_ok()
                });
                assert_eq!(is_accepted, is_right, "{protocol}, {mode:?}, {lines}");
            }
        }
    }

    #[test]
    fn a_session_that_stays_is_found_only_if_its_client_cannot_be_heard() {
        for protocol in ["raft", "zab"] {
            for (line, is_right) in [
                ("client A kill", false),
                ("pause A", false),
                ("isolate A", false),
                ("cut A -> S1", true),
            ] {
                // The check is told that the session has been dead since the run began.
                let world = world_after(protocol, line);
                let sessions = world.clients_by_session().into_keys();
                let mut removals = TimelyRemovals {
                    office: office(&world),
                    dead: sessions.map(|session| (session, Time::ZERO)).collect(),
                    ..TimelyRemovals::default()
                };
                let verdict = removals.look(&world);
                assert_eq!(verdict.is_ok(), is_right, "{protocol}, {line}");
            }
        }
    }
}
