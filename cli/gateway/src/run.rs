//! The world with its checks, its recording and the connections of its programs. There is no I/O here.

use std::collections::BTreeMap;
use std::sync::mpsc::SyncSender;

use mio::Token;
use quorumscope_core::check::Monitor;
use quorumscope_core::client::Handshake;
use quorumscope_core::history::MAX_COMMANDS;
use quorumscope_core::ids::{ClientId, ConnectionId, Endpoint, ServerId};
use quorumscope_core::script::limits::MAX_SCRIPT_BYTES;
use quorumscope_core::script::{Command, Header, ProgramAction, Refused, Seen, execute};
use quorumscope_core::sim::{Settings, World};
use quorumscope_core::time::Time;
use quorumscope_core::zookeeper::frame::ToClient;

use crate::recording::{Recording, Update};
use crate::report::Report;
use crate::{Notice, names};

/// The socket that stands behind a program's simulated connection.
struct Link {
    token: Token,
    connection: ConnectionId,
    /// How many of the program's frames were passed on.
    received: u64,
}

pub(crate) struct Run {
    world: World,
    /// The checks end with the recording, because their memory grows with the run.
    monitor: Option<Monitor>,
    recording: Recording,
    links: BTreeMap<ClientId, Link>,
    /// The frames that have reached programs, in order. `None` closes the socket.
    pub(crate) deliveries: Vec<(Token, Option<ToClient>)>,
    notices: SyncSender<Notice>,
    violated: Vec<&'static str>,
    is_violation_expected: bool,
    has_failed_step: bool,
    pub(crate) report: Report,
}

impl Run {
    pub(crate) fn new(header: Header, settings: Settings, notices: SyncSender<Notice>) -> Self {
        let mut world = World::new(settings);
        world.observe(false);
        Self {
            monitor: Some(Monitor::new(&world)),
            world,
            recording: Recording::new(header),
            links: BTreeMap::new(),
            deliveries: Vec::new(),
            notices,
            violated: Vec::new(),
            is_violation_expected: false,
            has_failed_step: false,
            report: Report::default(),
        }
    }

    pub(crate) fn world(&self) -> &World {
        &self.world
    }

    pub(crate) fn now(&self) -> Time {
        self.world.now()
    }

    pub(crate) fn seen(&self) -> Seen<'_> {
        match &self.monitor {
            Some(monitor) => Seen::watched(&self.world, monitor),
            None => Seen::from(&self.world),
        }
    }

    /// Whether an invariant was violated. A script that asks has expected it, so the run does not fail for it.
    pub(crate) fn expect_violation(&mut self, invariant: &str) -> bool {
        self.is_violation_expected = true;
        self.violated.contains(&invariant)
    }

    pub(crate) fn has_failed(&self) -> bool {
        self.has_failed_step || !self.violated.is_empty() && !self.is_violation_expected
    }

    /// A notice is dropped if too many wait, so that a blocked terminal cannot stop the ensemble.
    pub(crate) fn notify(&mut self, notice: Notice) {
        self.has_failed_step |= matches!(notice, Notice::Failure { line: Some(_), .. });
        if let Notice::Failure { line, text } = &notice {
            self.report.fail(*line, text);
        }
        let _ = self.notices.try_send(notice);
    }

    /// Makes the next event happen if it is due by `until`; otherwise it is `until` now.
    pub(crate) fn step(&mut self, until: Time) -> bool {
        if self.world.step_until(until).is_none() {
            return false;
        }
        if (self.monitor.as_mut()).is_some_and(|it| it.after_event(&self.world)) {
            self.report_violations();
        }
        if let Some(Endpoint::Client(id)) = self.world.arrived().map(|it| it.to) {
            self.collect(id);
        }
        true
    }

    /// A recorded command runs after all events of its instant, so these must happen first.
    pub(crate) fn settle(&mut self) {
        while self.step(self.now()) {}
    }

    /// Runs a person's command, and returns it as it is recorded.
    pub(crate) fn command(&mut self, command: &Command) -> Result<Command, Refused> {
        self.settle();
        // A command of several parts may be refused halfway.
        let resolved = execute(&mut self.world.clone(), command)?;
        self.execute(&resolved)?;
        for id in self.links.keys().copied().collect::<Vec<_>>() {
            self.collect(id);
        }
        Ok(resolved)
    }

    fn execute(&mut self, command: &Command) -> Result<(), Refused> {
        self.settle();
        let line = (!self.recording.is_full()).then(|| format!("at {} {command}", self.now()));
        let line = line.filter(|line| self.make_room(line));
        execute(&mut self.world, command)?;
        if let Some(line) = line {
            self.recording.push(&line);
        }
        if (self.monitor.as_mut()).is_some_and(|it| it.after_command(&self.world)) {
            self.report_violations();
        }
        Ok(())
    }

    /// Whether the recording can take this line. If it cannot, it ends here.
    pub(crate) fn make_room(&mut self, line: &str) -> bool {
        if !self.recording.is_full() && !self.recording.has_room(line, self.now()) {
            self.settle();
            self.recording.close(&self.world);
            self.monitor = None;
            self.notify(Notice::Warning(format!(
                "the recording is full and ends at {}: it holds at most {MAX_COMMANDS} commands, {} MiB and 29 days. \
                 The ensemble goes on, but it is no longer recorded or checked",
                self.now(),
                MAX_SCRIPT_BYTES >> 20,
            )));
        }
        !self.recording.is_full()
    }

    fn report_violations(&mut self) {
        let all = self.monitor.as_ref().map_or(&[][..], Monitor::violations);
        let new = all[self.violated.len()..].to_vec();
        for it in new {
            self.violated.push(it.invariant);
            let text = format!("at {}: {} is violated: {}", it.time, it.invariant, it.what);
            self.notify(Notice::Failure { line: None, text });
        }
    }

    /// Passes on what has reached a program.
    fn collect(&mut self, id: ClientId) {
        let (Some(link), Some(node)) = (self.links.get_mut(&id), self.world.client(id)) else {
            return;
        };
        let process = node.process();
        let mut notice = None;
        if let Some((count, frame)) = process.last_received().filter(|it| it.0 > link.received) {
            link.received = *count;
            self.deliveries.push((link.token, Some(frame.clone())));
            if let (1, ToClient::Connected { session, .. }) = (count, frame) {
                let (session, server) = (session.session, process.server());
                notice = Some(format!("program {id} has session {session} at {server}"));
            }
        }
        if node.is_killed() || process.connection() != Some(link.connection) {
            self.deliveries.push((link.token, None));
            self.links.remove(&id);
        }
        if let Some(text) = notice {
            self.notify(Notice::Info(text));
        }
    }

    /// A socket has sent its handshake. Returns the program's name, if there is room for it.
    pub(crate) fn connect(
        &mut self,
        token: Token,
        server: ServerId,
        handshake: Handshake,
    ) -> Option<ClientId> {
        self.settle();
        let Some(id) = names::choose(&self.world, &handshake) else {
            let text = "a connection was closed, because all 255 names of clients are in use";
            self.notify(Notice::Warning(text.into()));
            return None;
        };
        if let Some(earlier) = self.links.remove(&id) {
            self.deliveries.push((earlier.token, None));
        }
        let running = self.world.client(id).filter(|it| names::is_running(*it));
        if running.is_some_and(|it| it.process().session() != handshake.session) {
            self.act(id, ProgramAction::Exit).ok()?;
        }
        self.act(id, ProgramAction::Connect(server, handshake))
            .ok()?;
        let process = self.world.client(id)?.process();
        let link = Link {
            token,
            connection: process.connection()?,
            received: process.last_received().map_or(0, |it| it.0),
        };
        self.links.insert(id, link);
        Some(id)
    }

    /// Whether a socket still speaks for this program.
    pub(crate) fn is_linked(&self, id: ClientId, token: Token) -> bool {
        self.links.get(&id).is_some_and(|link| link.token == token)
    }

    pub(crate) fn act(&mut self, client: ClientId, action: ProgramAction) -> Result<(), Refused> {
        self.execute(&Command::Program { client, action })
    }

    /// A program's socket is gone.
    pub(crate) fn disconnect(&mut self, id: ClientId, token: Token) {
        self.settle();
        if self.is_linked(id, token) {
            self.links.remove(&id);
            let done = self.act(id, ProgramAction::Disconnect);
            debug_assert_eq!(done, Ok(()), "a linked program has a connection");
        }
    }

    pub(crate) fn script(&mut self) -> String {
        self.settle();
        self.recording.script(&self.world)
    }

    pub(crate) fn since(&self, offset: usize) -> Update {
        let mut report = self.report.clone();
        // A violation is no failure once the script has expected it.
        report.failure.take_if(|_| !self.has_failed());
        self.recording.since(offset, self.now(), report)
    }
}
