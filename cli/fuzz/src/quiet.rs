//! A quiet run, for the bugs that a busy one hides.
//!
//! A client that keeps asking loses its connection whenever its server is in trouble, and a cluster that always has a
//! session always has a timer running. Here the clients only set watches and wait, and in the end no session is left. The
//! invariants judge the run, so it makes no demand of its own.

use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::script::{Header, Setting};
use quorumscope_core::time::Duration;
use quorumscope_core::view::leader_of;

use crate::dice::{Beside, Dice};
use crate::trial::Trial;

const WATCHERS: [char; 3] = ['A', 'B', 'C'];
const WRITER: char = 'W';
const PATHS: [&str; 4] = ["/q", "/q/a", "/q/a/x", "/q/b"];
const ROUNDS: usize = 6;

/// How each kind of watch is set: the words before the path, and those after it.
const WATCHES: [(&str, &str); 5] = [
    ("get", " watch"),
    ("exists", " watch"),
    ("children", " watch"),
    ("addwatch", ""),
    ("addwatch", " recursive"),
];

/// What happens to a watcher while the writer changes the znodes.
#[derive(Clone, Copy)]
enum Trouble {
    None,
    Moves,
    /// The client is cut off until it has lost its connection.
    Away,
    /// Its server hears nothing from the leader, too briefly to notice. The leader may take a snapshot meanwhile.
    ServerLags,
    ServerCrashes,
}

const TROUBLES: [(u64, Trouble); 5] = [
    (2, Trouble::None),
    (3, Trouble::Moves),
    (2, Trouble::Away),
    (4, Trouble::ServerLags),
    (1, Trouble::ServerCrashes),
];

struct Quiet {
    trial: Trial,
    dice: Dice,
}

/// Runs the cluster of `header` with watchers, and then without sessions.
pub(crate) fn run(mut header: Header) -> Trial {
    // A follower that has missed a single entry then needs the leader's snapshot.
    let short_log = Some(Setting::SnapshotKeep(0));
    (header.settings).extend(short_log.filter(|setting| setting.applies_to(header.protocol)));
    let mut quiet = Quiet {
        dice: Beside::Quiet.dice(header.seed),
        trial: Trial::new(header),
    };
    quiet.open_sessions();
    for _ in 0..ROUNDS {
        quiet.round();
    }
    quiet.read_everything();
    quiet.leave_znodes_behind();
    quiet.trial
}

impl Quiet {
    /// Gives a command, unless the run has found its violation already.
    fn order(&mut self, line: &str) {
        if self.trial.is_safe() {
            self.trial.order(line);
        }
    }

    /// Waits for a condition, but only for two seconds, because drawn settings may never meet it.
    fn wait_for(&mut self, condition: &str) {
        for _ in 0..100 {
            if self.trial.holds(condition) {
                return;
            }
            self.trial.pass(Duration::from_millis(20));
        }
    }

    fn wait_for_answers(&mut self) {
        for client in WATCHERS.into_iter().chain([WRITER]) {
            self.wait_for(&format!("client {client} idle"));
        }
    }

    fn any_server(&mut self) -> ServerId {
        let servers = self.trial.world.servers();
        ServerId::new(1 + self.dice.below(servers.into()) as u16)
    }

    fn open_sessions(&mut self) {
        self.wait_for("leader");
        let (_, timeout) = self.trial.world.settings().session_timeouts();
        for client in WATCHERS.into_iter().chain([WRITER]) {
            self.order(&format!("client {client} open timeout {timeout}"));
        }
        for path in &PATHS[..2] {
            self.order(&format!("client {WRITER} create {path}"));
        }
        self.wait_for_answers();
    }

    /// Some watchers set several watches on one path. One watcher then has trouble while the znodes change.
    fn round(&mut self) {
        for client in WATCHERS {
            let path = self.dice.one(&PATHS);
            for _ in 0..self.dice.one(&[0, 1, 1, 2, 3]) {
                let (verb, option) = self.dice.one(&WATCHES);
                self.order(&format!("client {client} {verb} {path}{option}"));
            }
        }
        self.wait_for_answers();
        let client = self.dice.one(&WATCHERS);
        self.trouble(client);
        self.wait_for(&format!("client {client} connected"));
        self.trial.pass(Duration::from_millis(100));
        if self.dice.percent(50) {
            self.read_everything();
        }
        self.write();
    }

    fn trouble(&mut self, client: char) {
        let world = &self.trial.world;
        let node = ClientId::from_letter(client).and_then(|id| world.client(id));
        let (Some(node), Some(leader)) = (node, leader_of(world)) else {
            return;
        };
        let server = node.process().server();
        match self.dice.weighted(&TROUBLES) {
            Trouble::None => self.write(),
            Trouble::ServerLags if server == leader => self.write(),
            Trouble::Moves => {
                let next = self.any_server();
                self.order(&format!("client {client} connect {next}"));
                self.write();
            }
            Trouble::Away => {
                self.order(&format!("isolate {client}"));
                self.order(&format!("client {client} connect {server}"));
                self.write();
                self.order("heal all");
            }
            Trouble::ServerLags => {
                self.order(&format!("cut {leader} -> {server}"));
                self.write();
                if self.dice.percent(70) {
                    self.order(&format!("snapshot {leader}"));
                }
                self.order("heal all");
            }
            Trouble::ServerCrashes => {
                self.order(&format!("crash {server}"));
                self.write();
                self.order(&format!("restart {server}"));
            }
        }
    }

    /// A few writes, and about the time for their commit. Many fail, and some rounds have none.
    fn write(&mut self) {
        for _ in 0..self.dice.below(4) {
            let path = self.dice.one(&PATHS);
            let (verb, data) = (self.dice).one(&[("create", ""), ("set", " x"), ("delete", "")]);
            self.order(&format!("client {WRITER} {verb} {path}{data}"));
        }
        self.trial.pass(Duration::from_millis(70));
    }

    /// An answer shows how far a client's server has come, and so which events it has lost.
    fn read_everything(&mut self) {
        self.wait_for_answers();
        for client in WATCHERS {
            for path in PATHS {
                self.order(&format!("client {client} exists {path}"));
            }
        }
        self.wait_for_answers();
    }

    /// The leader must remove an emptied container and an outlived znode even while it has no session to watch.
    fn leave_znodes_behind(&mut self) {
        let mortals = [
            &["/box container", "/box/child ephemeral"][..],
            &["/brief ttl 500ms"],
        ];
        for znode in self.dice.one(&mortals) {
            self.order(&format!("client {WRITER} create {znode}"));
        }
        self.wait_for_answers();
        for client in WATCHERS.into_iter().chain([WRITER]) {
            self.order(&format!("client {client} close"));
        }
        self.trial.pass(Duration::from_millis(300));
        if let Some(leader) = leader_of(&self.trial.world).filter(|_| self.dice.percent(50)) {
            self.order(&format!("crash {leader}"));
            self.order(&format!("restart {leader}"));
        }
        self.trial.pass(self.trial.world.settings().sweep * 3);
    }
}
