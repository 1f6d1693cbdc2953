//! One real server: its files, its process, and what the process reports. `Server.java` is the other end.

use std::fs;
use std::path::{Path, PathBuf};

use quorumscope_core::ids::ServerId;
use quorumscope_core::script::{Counter, ServerState};
use quorumscope_core::sim::Settings;
use quorumscope_core::zookeeper::{Identity, Zxid};

use super::client::unhex;
use super::millis;
use super::network::{ELECTION_PORT, QUORUM_PORT};
use super::process::Process;
use crate::outcome::{Tree, Znode};

/// How far a process has come. It is started early, and boots only when the script starts its server.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub(super) enum Stage {
    #[default]
    Loading,
    Ready,
    Booted,
    Running,
    Ended,
}

#[derive(Default)]
pub(super) struct Server {
    pub(super) process: Option<Process>,
    pub(super) stage: Stage,
    pub(super) is_paused: bool,
    pub(super) is_disk_full: bool,
    /// The latest report of a running process.
    pub(super) state: Option<State>,
}

pub(super) struct State {
    role: ServerState,
    pub(super) serves: bool,
    pub(super) epoch: u64,
    accepted: u64,
    applied: Zxid,
    logged: Zxid,
    pub(super) voters: Vec<ServerId>,
    pub(super) members: Vec<ServerId>,
    pub(super) tree: Tree,
}

impl Server {
    pub(super) fn tell(&mut self, fields: &[&str]) {
        self.process.as_mut().unwrap().tell(fields);
    }

    pub(super) fn hear(&mut self, fields: &[&str]) {
        (self.stage, self.state) = match fields {
            ["ready"] => (Stage::Ready, None),
            ["booted"] => (Stage::Booted, None),
            ["state", state @ ..] => (Stage::Running, Some(State::read(state))),
            ["ended"] => (Stage::Ended, None),
            _ => panic!("a server says {fields:?}"),
        };
    }

    pub(super) fn is(&self, id: ServerId, wanted: ServerState) -> bool {
        let Some(state) = &self.state else {
            return wanted == ServerState::Crashed;
        };
        match wanted {
            ServerState::Up => true,
            ServerState::Paused => self.is_paused,
            ServerState::Serving => state.serves && !self.is_paused,
            ServerState::Voter => state.voters.contains(&id),
            ServerState::Leader => state.serves && state.role == wanted,
            _ => state.role == wanted,
        }
    }
}

impl State {
    fn read(fields: &[&str]) -> Self {
        let number = |at: usize| fields[at].parse::<u64>().unwrap();
        let servers = |at: usize| {
            let numbers = fields[at].split(',');
            numbers
                .map(|number| ServerId::new(number.parse().unwrap()))
                .collect()
        };
        let znodes = fields[8..].chunks(4).map(|znode| {
            let found = Znode {
                data: unhex(znode[1]),
                version: znode[2].parse().unwrap(),
                is_ephemeral: znode[3] == "true",
            };
            (znode[0].to_owned(), found)
        });
        Self {
            role: match fields[0] {
                "LEADING" => ServerState::Leader,
                "FOLLOWING" => ServerState::Follower,
                "OBSERVING" => ServerState::Observer,
                _ => ServerState::Looking,
            },
            serves: fields[1] == "true",
            epoch: number(2),
            accepted: number(3),
            applied: Zxid::of_number(number(4)),
            logged: Zxid::of_number(number(5)),
            voters: servers(6),
            members: servers(7),
            tree: znodes.collect(),
        }
    }

    /// As in the command language, transactions count from the start of the server's epoch.
    pub(super) fn count(&self, counter: Counter) -> u64 {
        let zxid = match counter {
            Counter::Epoch => return self.epoch,
            Counter::AcceptedEpoch => return self.accepted,
            Counter::Applied => self.applied,
            Counter::Log => self.logged.max(self.applied),
            _ => unreachable!("`playable` admits no other counter"),
        };
        let is_current = u64::from(zxid.epoch()) == self.epoch;
        if is_current { zxid.counter().into() } else { 0 }
    }
}

/// A server's line in a configuration.
pub(super) fn member(id: ServerId, votes: bool) -> String {
    let role = if votes { "participant" } else { "observer" };
    format!(
        "server.{}={id}:{QUORUM_PORT}:{ELECTION_PORT}:{role};2181",
        id.number()
    )
}

pub(super) fn configuration_file(folder: &Path, id: ServerId) -> PathBuf {
    folder.join(format!("{id}/zoo.cfg"))
}

/// Writes a server's first files. A server that is added later names the first members and itself.
pub(super) fn configure(
    folder: &Path,
    id: ServerId,
    settings: &Settings,
    has_read_only_clients: bool,
) {
    let file = configuration_file(folder, id);
    let data = file.with_file_name("data");
    fs::create_dir_all(&data).unwrap();
    fs::write(data.join("myid"), id.number().to_string()).unwrap();
    let mut lines = vec![
        format!("dataDir={}", data.display()),
        format!("tickTime={}", millis(settings.tick)),
        format!("initLimit={}", settings.zab.init_limit),
        format!("syncLimit={}", settings.zab.sync_limit),
        "reconfigEnabled=true\nstandaloneEnabled=false\nlocalSessionsUpgradingEnabled=true"
            .to_owned(),
        format!("localSessionsEnabled={has_read_only_clients}"),
    ];
    let voters = settings.servers - settings.observers;
    lines.extend(
        (1..=settings.servers).map(|number| member(ServerId::new(number), number <= voters)),
    );
    lines.extend((id.number() > settings.servers).then(|| member(id, true)));
    fs::write(file, lines.join("\n")).unwrap();
}

/// Java's arguments for a server with these settings.
pub(super) fn arguments(settings: &Settings) -> Vec<String> {
    let zab = &settings.zab;
    let waits = [
        ("zookeeper.fastleader.minNotificationInterval", zab.resend.0),
        ("zookeeper.fastleader.maxNotificationInterval", zab.resend.1),
        (
            "zookeeper.leaderConnectDelayDuringRetryMs",
            zab.connect_retry,
        ),
        ("znode.container.checkIntervalMs", settings.sweep),
    ];
    let mut arguments = Vec::from(waits.map(|(name, wait)| format!("-D{name}={}", millis(wait))));
    arguments.push(format!("-DcommittedLog={}", zab.committed_log));
    if zab.log_sync_limit == 0 {
        arguments.push("-Dzookeeper.snapshotSizeFactor=-1".to_owned());
    }
    let superuser = Identity::from_password("super:secret").id;
    arguments.push(format!(
        "-Dzookeeper.DigestAuthenticationProvider.superDigest={superuser}"
    ));
    let always = [
        "-Dreadonlymode.enabled=true",
        "-Dzookeeper.extendedTypesEnabled=true",
        "Server",
    ];
    arguments.extend(always.map(str::to_owned));
    arguments
}
