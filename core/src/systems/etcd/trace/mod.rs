//! Replays steps that were recorded from a real etcd on a simulated cluster, for `quorumscope conform`.
//!
//! The recording used plain gRPC calls. The client library retries reads and resumes watches, so the replay takes the
//! first answer from a client's journal, and kills a client whose connection has ended.

mod observed;
mod step;
mod streams;

use super::api::{Error, KeyRange, Range, Reply, Request};
use super::client::Observation;
use super::language::Operation;
use super::{Etcd, client_of};
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::sim::host::{ClientEvent, Service};
use crate::sim::{Impossible, Node, Settings, World};
use crate::systems::{Protocol, System};
use crate::time::Duration;

pub use observed::Observed;
use observed::Outcome;
pub use step::Step;
use step::{Action, LeaseNames, Scalar};
use streams::Stream;

/// The protocol that a [`Replay`] runs.
pub const PROTOCOL: Protocol = Protocol::Of(System::Etcd);

/// How long the recording waited for an answer.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(7);
/// How long a cluster may take to elect a leader and serve again.
const PATIENCE: Duration = Duration::from_secs(60);
const HEARTBEAT: Duration = Duration::from_millis(100);
/// Several round trips and writes to disk.
const MOMENT: Duration = Duration::from_millis(5);
const MAX_SLEEP_MS: u64 = 3_600_000;

/// A cluster with etcd's own timing, on which the steps of one scenario run in order.
#[derive(Debug)]
pub struct Replay {
    world: World,
    /// The servers that the trace calls S1, S2 and so on. S1 led at the start.
    servers: Vec<ServerId>,
    leases: LeaseNames,
    streams: Vec<Stream>,
}

/// Why a step has no result.
enum Stop {
    Failed(Error),
    Invalid(String),
}

impl From<Error> for Stop {
    fn from(error: Error) -> Self {
        Self::Failed(error)
    }
}

impl From<String> for Stop {
    fn from(what: String) -> Self {
        Self::Invalid(what)
    }
}

impl From<Impossible> for Stop {
    fn from(impossible: Impossible) -> Self {
        Self::Invalid(impossible.to_string())
    }
}

impl Replay {
    /// A cluster of this many servers with an empty store and a leader.
    pub fn new(servers: u16) -> Self {
        let micros = Duration::from_micros;
        let mut settings = Settings {
            protocol: PROTOCOL,
            servers,
            client_latency: (micros(100), micros(200)),
            storage: micros(100),
            ..Settings::default()
        };
        Etcd::configure(&mut settings);
        settings.link.latency = (micros(400), micros(600));
        settings.raft.election_timeout = (Duration::from_secs(1), Duration::from_secs(2));
        settings.raft.heartbeat = HEARTBEAT;
        let mut world = World::new(settings);
        world.observe(false);
        let mut replay = Self {
            servers: world.nodes().iter().map(Node::id).collect(),
            world,
            leases: LeaseNames::default(),
            streams: Vec::new(),
        };
        for server in replay.servers.clone() {
            assert!(
                replay.wait_until_serving(server).is_ok(),
                "a cluster without faults serves"
            );
        }
        replay.servers.sort_by_key(|id| !replay.world.leads(*id));
        replay
    }

    /// Carries out a step, and waits for all that follows from it. The error says why the step makes no sense.
    pub fn step(&mut self, step: &Step) -> Result<Observed, String> {
        let mut seen = Observed::default();
        let answer = match self.act(step, &mut seen) {
            Ok(outcome) => Ok(outcome),
            Err(Stop::Failed(error)) => Err(error),
            Err(Stop::Invalid(what)) => return Err(what),
        };
        seen.answer(answer);
        self.settle();
        self.collect(&mut seen);
        Ok(seen)
    }

    fn act(&mut self, step: &Step, seen: &mut Observed) -> Result<Outcome, Stop> {
        let (args, server) = (
            &step.args,
            self.server(step.server.as_deref().unwrap_or("S1"))?,
        );
        let mut outcome = Outcome::default();
        match step.op {
            Action::Watch => return self.watch(&step.client, server, args),
            Action::WatchCancel => outcome.canceled = self.cancel(&args.watch)?,
            Action::WatchProgress => return self.progress(&step.client, server),
            Action::Disconnect => self.close_streams(|it| it.owner == step.client, seen),
            Action::Sleep if args.ms > MAX_SLEEP_MS => {
                return Err(format!("a sleep may last at most {MAX_SLEEP_MS} ms").into());
            }
            Action::Sleep => self.sleep(Duration::from_millis(args.ms), seen),
            Action::StopServer => {
                self.each(&args.servers, |it, id| Ok(it.world.crash(id, 0)?))?;
            }
            Action::StartServer => {
                self.each(&args.servers, |it, id| Ok(it.world.restart(id)?))?;
            }
            Action::WaitServing => self.each(&args.servers, Self::wait_until_serving)?,
            Action::Partition => self.partition(&args.groups)?,
            Action::Heal => self.heal(),
            Action::MoveLeader => self.move_leader(&args.to)?,
            Action::IsLeader => {
                let meant = args
                    .server
                    .as_deref()
                    .map_or(Ok(server), |it| self.server(it))?;
                let asked = args
                    .ask
                    .as_deref()
                    .map_or(Ok(meant), |it| self.server(it))?;
                outcome.leader =
                    self.world.outline(asked).ok_or(Error::Unreachable)?.leader == Some(meant);
            }
            action => {
                let reply =
                    self.call(server, args.request(action, &self.leases)?, REQUEST_TIMEOUT)?;
                outcome = Outcome::of_reply(&reply, &self.leases);
            }
        }
        Ok(outcome)
    }

    fn server(&self, name: &str) -> Result<ServerId, String> {
        let place = name
            .strip_prefix('S')
            .and_then(|it| it.parse::<usize>().ok()?.checked_sub(1));
        let server = place.and_then(|place| self.servers.get(place).copied());
        server.ok_or_else(|| {
            format!(
                "expected a server from S1 to S{}, found `{name}`",
                self.servers.len()
            )
        })
    }

    /// Acts on the named servers, or on all if none is named.
    fn each(
        &mut self,
        names: &[String],
        act: fn(&mut Self, ServerId) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        if names.is_empty() {
            return self
                .servers
                .clone()
                .into_iter()
                .try_for_each(|id| act(self, id));
        }
        names
            .iter()
            .try_for_each(|name| act(self, self.server(name)?))
    }

    fn partition(&mut self, groups: &[Vec<String>]) -> Result<(), Stop> {
        let group = |names: &Vec<String>| {
            names
                .iter()
                .map(|it| self.server(it).map(Endpoint::Server))
                .collect()
        };
        let groups: Vec<Vec<_>> = groups.iter().map(group).collect::<Result<_, _>>()?;
        // A partition replaces the one before it.
        self.heal();
        Ok(self.world.partition(&groups)?)
    }

    fn heal(&mut self) {
        // The world refuses only if nothing is cut, which a trace may allow itself.
        self.world.heal_all(None).ok();
    }

    fn move_leader(&mut self, to: &Scalar) -> Result<(), Stop> {
        let Scalar::Text(name) = to else {
            return Err("expected a server in `to`".to_owned().into());
        };
        let to = self.server(name)?;
        let from = self.world.outline(to).ok_or(Error::Unreachable)?.leader;
        if from != Some(to) {
            self.world.transfer(from.ok_or(Error::NoLeader)?, to)?;
        }
        Ok(self.wait_for(REQUEST_TIMEOUT, |world| world.leads(to).then_some(()))?)
    }

    /// Runs until `found` finds something.
    fn wait_for<T>(
        &mut self,
        limit: Duration,
        found: impl Fn(&World) -> Option<T>,
    ) -> Result<T, Error> {
        let deadline = self.world.now() + limit;
        loop {
            if let Some(found) = found(&self.world) {
                return Ok(found);
            }
            self.world.step_until(deadline).ok_or(Error::Timeout)?;
        }
    }

    fn sleep(&mut self, span: Duration, seen: &mut Observed) {
        let end = self.world.now() + span;
        // A journal forgets its oldest entries, and progress notices keep coming.
        while self.world.now() < end {
            self.world
                .run_until(end.min(self.world.now() + Duration::from_secs(1)));
            self.collect(seen);
        }
    }

    /// Lets the servers apply the same entries. One that is cut off gets two heartbeats, and then stays behind.
    fn settle(&mut self) {
        self.world.run_until(self.world.now() + MOMENT);
        let agree = |world: &World| {
            let mut applied = world
                .nodes()
                .iter()
                .filter_map(|it| Some(world.outline(it.id())?.applied));
            let first = applied.next();
            applied.all(|it| Some(it) == first).then_some(())
        };
        self.wait_for(HEARTBEAT * 2, agree).ok();
        self.world.run_until(self.world.now() + MOMENT);
    }

    fn wait_until_serving(&mut self, server: ServerId) -> Result<(), Stop> {
        let deadline = self.world.now() + PATIENCE;
        loop {
            match self.call(
                server,
                Request::Range(Range::of(KeyRange::key("any"))),
                HEARTBEAT * 3,
            ) {
                Err(Stop::Failed(_)) if self.world.now() < deadline => {
                    self.world.run_until(self.world.now() + MOMENT);
                }
                answer => return answer.map(drop),
            }
        }
    }

    /// Starts a client that knows only one server.
    fn connect(&mut self, client: ClientId, server: ServerId) -> Result<(), Stop> {
        self.world.outline(server).ok_or(Error::Unreachable)?;
        self.world.start_client(client, Some(server), None)?;
        Ok(self
            .world
            .instruct_client(client, ClientEvent::Servers(vec![server]))?)
    }

    /// Makes one call. The clients of a trace share nothing but the store, so a new client makes each call.
    fn call(&mut self, server: ServerId, request: Request, limit: Duration) -> Result<Reply, Stop> {
        let caller = ClientId::from_position(0).expect("there is a client A");
        self.connect(caller, server)?;
        self.world
            .submit::<Etcd>(caller, Operation::Request(request))?;
        let answer = self.wait_for(limit, |world| {
            client_of(world, caller)?
                .journal()
                .since(0)
                .find_map(|it| match it {
                    Observation::Returned { result, .. } => Some(result.clone()),
                    _ => None,
                })
        });
        self.world.kill_client(caller)?;
        Ok(answer??)
    }
}
