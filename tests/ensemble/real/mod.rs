//! An ensemble of Debian's ZooKeeper with its Java clients, each in a process and a network namespace of its own.

mod client;
mod commands;
mod network;
mod process;
mod recipes;
mod server;

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, Receiver};
use std::time::{Duration, Instant, SystemTime};

use quorumscope_core::ids::{ClientId, Endpoint, ServerId};
use quorumscope_core::script::{
    ClientAction, Command, Counter, Fact, Script, ServerRef, ServerState,
};
use quorumscope_core::sim::Settings;
use quorumscope_core::time::{self, Time};
use quorumscope_core::zookeeper::Data;

use crate::outcome::{ClientLog, Tree};
use crate::play::{Cluster, commands};
use client::Client;
use network::Network;
use process::{Lines, Process};
pub(crate) use process::{compile, folder};
use server::{Server, Stage, State};

/// A real second for a simulated tick of 100 ms leaves room for the pauses of a busy machine.
const STRETCH: u32 = 10;

/// How long a process may take to start. This limit only stops a test that hangs.
const START_LIMIT: Duration = Duration::from_mins(3);

/// How often a condition is judged while no process reports anything. Packets on their way make no report.
const POLL: Duration = Duration::from_millis(15);

fn stretched(span: time::Duration) -> Duration {
    Duration::from_micros(span.as_micros()) * STRETCH
}

fn millis(span: time::Duration) -> String {
    stretched(span).as_millis().to_string()
}

fn id_of(server: ServerRef) -> ServerId {
    server.resolve(None).expect("the command is resolved")
}

pub(crate) struct Ensemble {
    settings: Settings,
    commands: Vec<Command>,
    folder: PathBuf,
    /// Everything that was ordered and reported, for the person who has to explain a difference.
    timeline: File,
    began: Instant,
    /// How many of the servers the script has started so far.
    count: u16,
    servers: BTreeMap<ServerId, Server>,
    clients: BTreeMap<ClientId, Client>,
    /// The processes of crashed servers, which may still hold their ports.
    killed: Vec<Process>,
    network: Network,
    lines: (Lines, Receiver<(u32, String)>),
}

impl Ensemble {
    /// Starts all processes that the script needs, and then lets the servers begin their first election.
    pub(crate) fn start(script: &Script, folder: &Path) -> Self {
        let settings = script.header.world().unwrap();
        let commands: Vec<_> = commands(script).cloned().collect();
        let mut endpoints: Vec<Endpoint> = (1..=settings.servers)
            .map(|number| ServerId::new(number).into())
            .collect();
        let mut has_read_only_clients = false;
        for command in &commands {
            match command {
                Command::Add { server } => endpoints.push((*server).into()),
                Command::Client { client, action } => {
                    endpoints.push((*client).into());
                    has_read_only_clients |= matches!(
                        action,
                        ClientAction::Open {
                            read_only: true,
                            ..
                        }
                    );
                }
                _ => {}
            }
        }
        endpoints.sort();
        endpoints.dedup();

        let _ = fs::remove_dir_all(folder);
        fs::create_dir_all(folder).unwrap();
        let hosts = endpoints
            .iter()
            .map(|end| format!("{} {end}", network::address(*end)));
        process::write_hosts(&folder.join("hosts"), &hosts.collect::<Vec<_>>().join("\n"));
        let mut ensemble = Self {
            network: Network::new(&endpoints, &settings),
            count: settings.servers,
            settings,
            commands,
            folder: folder.to_owned(),
            timeline: File::create(folder.join("timeline")).unwrap(),
            began: Instant::now(),
            servers: BTreeMap::new(),
            clients: BTreeMap::new(),
            killed: Vec::new(),
            lines: mpsc::channel(),
        };
        for endpoint in endpoints {
            if let Endpoint::Server(id) = endpoint {
                server::configure(folder, id, &ensemble.settings, has_read_only_clients);
            }
            ensemble.launch(endpoint);
        }
        ensemble.wait_for(|all| all.clients.values().all(|client| client.is_ready));
        ensemble.boot(&ensemble.servers());
        ensemble.began = Instant::now();
        ensemble
    }

    /// Starts a process, which waits for its first order.
    fn launch(&mut self, endpoint: Endpoint) {
        let log = self.folder.join(format!("{endpoint}.log"));
        let host = &self.network.hosts[&endpoint];
        let start =
            |arguments: &[String]| Some(host.start_java(arguments, &log, self.lines.0.clone()));
        match endpoint {
            Endpoint::Server(id) => {
                let server = self.servers.entry(id).or_default();
                server.process = start(&server::arguments(&self.settings));
                server.stage = Stage::Loading;
            }
            Endpoint::Client(id) => {
                self.clients.entry(id).or_default().process = start(&["Client".to_owned()]);
            }
        }
    }

    fn boot(&mut self, ids: &[ServerId]) {
        let have_reached =
            |stage| move |all: &Self| ids.iter().all(|id| all.servers[id].stage >= stage);
        self.killed.clear();
        self.wait_for(have_reached(Stage::Ready));
        for id in ids {
            let file = server::configuration_file(&self.folder, *id);
            let server = self.server(*id);
            server.tell(&["full", &server.is_disk_full.to_string()]);
            server.tell(&["boot", file.to_str().unwrap()]);
        }
        self.wait_for(have_reached(Stage::Booted));
        for id in ids.iter().rev() {
            self.server(*id).tell(&["vote"]);
        }
        self.wait_for(have_reached(Stage::Running));
    }

    fn wait_for(&mut self, is_done: impl Fn(&Self) -> bool) {
        let limit = Instant::now() + START_LIMIT;
        while !is_done(self) {
            assert!(
                Instant::now() < limit,
                "a process does not start; see {}",
                self.folder.display()
            );
            self.listen(POLL);
        }
    }

    /// Takes in the next line of any process. The lines of a killed process are ignored.
    fn listen(&mut self, limit: Duration) {
        let Ok((sender, line)) = self.lines.1.recv_timeout(limit) else {
            return;
        };
        let fields: Vec<_> = line.split('\t').collect();
        let is_sender =
            |process: &Option<Process>| process.as_ref().is_some_and(|own| own.id() == sender);
        if let Some((&id, server)) = self
            .servers
            .iter_mut()
            .find(|(_, server)| is_sender(&server.process))
        {
            server.hear(&fields);
            self.note(&format!("    {id} {line}"));
        } else if let Some((&id, client)) = self
            .clients
            .iter_mut()
            .find(|(_, client)| is_sender(&client.process))
        {
            client.hear(&fields);
            self.note(&format!("        {id} {line}"));
        }
    }

    /// A line has the minute and second as in Java's logs, and then the script's time.
    fn note(&mut self, text: &str) {
        let wall = SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis();
        let (minute, second, milli) = (wall / 60_000 % 60, wall / 1000 % 60, wall % 1000);
        let line = format!(
            "{minute:02}:{second:02}.{milli:03} {:5}ms {text}\n",
            self.now().as_micros() / 1000
        );
        self.timeline.write_all(line.as_bytes()).unwrap();
    }

    fn server(&mut self, id: ServerId) -> &mut Server {
        self.servers.get_mut(&id).unwrap()
    }

    fn state(&self, server: ServerRef) -> Option<&State> {
        self.servers
            .get(&server.resolve(self.leader()).ok()?)?
            .state
            .as_ref()
    }

    fn has_majority(&self, leader: &State) -> bool {
        let voters = leader
            .voters
            .iter()
            .filter_map(|id| self.state((*id).into()));
        2 * voters
            .filter(|voter| voter.serves && voter.epoch == leader.epoch)
            .count()
            > leader.voters.len()
    }

    /// A new leader's zxid jumps to the start of its epoch, so the trees are compared, too.
    fn is_caught_up(&self) -> bool {
        let members = self
            .state(ServerRef::Leader)
            .map_or_else(|| self.servers(), |leader| leader.members.clone());
        let states = members.into_iter().filter_map(|id| self.state(id.into()));
        let places: Vec<_> = states
            .map(|state| (state.epoch, state.count(Counter::Applied), &state.tree))
            .collect();
        places.iter().all(|place| *place == places[0])
    }
}

impl Cluster for Ensemble {
    fn now(&self) -> Time {
        Time::from_micros((self.began.elapsed() / STRETCH).as_micros() as u64)
    }

    fn advance(&mut self, limit: Time) {
        self.listen(stretched(limit.since(self.now().min(limit))).min(POLL));
    }

    fn execute(&mut self, command: &Command) {
        self.note(&command.to_string());
        self.carry_out(command);
    }

    fn is_so(&self, fact: &Fact) -> bool {
        let resolve = |server: ServerRef| server.resolve(self.leader()).ok();
        let session = |id| {
            self.clients
                .get(id)
                .and_then(|client: &Client| client.session.as_ref())
        };
        match fact {
            Fact::Leader => self
                .state(ServerRef::Leader)
                .is_some_and(|leader| self.has_majority(leader)),
            Fact::NoLeader => self.leader().is_none(),
            Fact::CaughtUp => self.is_caught_up(),
            Fact::AllUp => self
                .servers()
                .into_iter()
                .all(|id| self.state(id.into()).is_some()),
            Fact::Constant(value) => *value,
            Fact::Server { server, state } => {
                resolve(*server).is_some_and(|id| self.servers[&id].is(id, *state))
            }
            Fact::Count {
                server,
                counter,
                comparison,
                value,
            } => (self.state(*server))
                .is_some_and(|state| comparison.compares(state.count(*counter), *value)),
            Fact::Znode { path, data, server } => {
                let state = self.state(server.unwrap_or(ServerRef::Leader));
                let znode = state.and_then(|state| state.tree.get(path));
                znode.is_some_and(|znode| {
                    data.is_none() || znode.data.as_ref().and_then(Data::text) == data.as_deref()
                })
            }
            Fact::Message { kind, ends: None } => self.network.carries(kind.name(), None),
            Fact::Message {
                kind,
                ends: Some((from, to)),
            } => (resolve(*from).zip(resolve(*to))).is_some_and(|(from, to)| {
                self.network
                    .carries(kind.name(), Some((from.into(), to.into())))
            }),
            Fact::At { client, server } => {
                session(client).is_some_and(|session| session.is_at(resolve(*server)))
            }
            Fact::Client { client, .. }
            | Fact::Notified { client, .. }
            | Fact::Holds { client, .. }
            | Fact::Caches { client, .. }
            | Fact::Answered { client, .. }
            | Fact::Read { client, .. } => {
                session(client).is_some_and(|session| session.is_so(fact))
            }
            _ => unreachable!("`playable` admits no other fact"),
        }
    }

    fn servers(&self) -> Vec<ServerId> {
        (1..=self.count).map(ServerId::new).collect()
    }

    fn leader(&self) -> Option<ServerId> {
        let leaders = self
            .servers
            .iter()
            .filter(|(id, server)| server.is(**id, ServerState::Leader));
        leaders.map(|(id, _)| *id).max_by_key(|id| self.epoch(*id))
    }

    fn epoch(&self, id: ServerId) -> u64 {
        self.servers[&id].state.as_ref().unwrap().epoch
    }

    fn tree(&self, id: ServerId) -> Tree {
        self.servers[&id].state.as_ref().unwrap().tree.clone()
    }

    fn logs(&self) -> Vec<(ClientId, &ClientLog)> {
        self.clients
            .iter()
            .map(|(id, client)| (*id, &client.log))
            .collect()
    }
}
