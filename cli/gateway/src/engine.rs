//! The event loop: it advances the run by the wall clock, and moves frames between sockets and world.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::mpsc::{Receiver, TryRecvError};
use std::time::{Duration as WallDuration, Instant, SystemTime};
use std::{io, mem};

use mio::net::TcpListener;
use mio::{Events, Interest, Poll, Token};
use quorumscope_core::ids::ServerId;
use quorumscope_core::script::{Located, ProgramAction, Step};
use quorumscope_core::sim::{MAX_SERVERS, Node};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::zookeeper::{ErrorCode, Request};

use crate::codec::{self, Malformed, Packet, Site};
use crate::connection::{Asked, Connection, Phase};
use crate::run::Run;
use crate::task::Task;
use crate::{Notice, Outcome, StartError, words};

/// The tokens before this one are the positions of the servers. The connections follow it.
pub(crate) const WAKER: Token = Token(MAX_SERVERS as usize);
/// More sockets are closed at once.
const MAX_CONNECTIONS: usize = 512;
/// The poller sleeps for whole milliseconds, so the loop does not sleep for an event that is this near.
const NEAR: Duration = Duration::from_micros(50);
/// How often idle connections and failed accepts get another look.
const SWEEP: Duration = Duration::from_secs(1);
/// The first election is not waited for in real time, unless it takes longer than this.
const HEAD_START: Time = Time::from_millis(2_000);

/// How long the end of a script waits for an open page to fetch the verdict.
const LINGER: WallDuration = WallDuration::from_secs(2);

/// Work that another thread hands to the engine.
pub(crate) type Job = Box<dyn FnOnce(&mut Engine) + Send>;

pub(crate) struct Engine {
    pub(crate) run: Run,
    pub(crate) tasks: Vec<Task>,
    pub(crate) is_stopped: bool,
    /// How many updates pages have fetched.
    pub(crate) updates: u64,
    poll: Poll,
    /// The address of S1. With port 0, each server takes any free port.
    first: SocketAddr,
    listeners: Vec<(ServerId, TcpListener)>,
    site: Site,
    connections: BTreeMap<Token, Connection>,
    next_token: Token,
    /// The connections that may have something to read or write.
    ready: BTreeSet<Token>,
    /// The same instant on both clocks.
    anchor: (Instant, Time),
}

impl Engine {
    pub(crate) fn new(
        run: Run,
        steps: Vec<Located<Step>>,
        poll: Poll,
        first: SocketAddr,
    ) -> Result<Self, StartError> {
        let mut engine = Self {
            run,
            tasks: vec![Task::new(steps, Time::ZERO, None)],
            is_stopped: false,
            updates: 0,
            poll,
            first,
            listeners: Vec::new(),
            site: Site::default(),
            connections: BTreeMap::new(),
            next_token: Token(WAKER.0 + 1),
            ready: BTreeSet::new(),
            anchor: (Instant::now(), Time::ZERO),
        };
        engine.listen()?;
        while engine.run.now() < HEAD_START && !engine.is_serving() && !engine.is_stopped {
            engine.advance_to(engine.run.now() + Duration::from_millis(1));
        }
        let now = engine.run.now();
        let unix = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
        engine.anchor = (Instant::now(), now);
        engine.site.epoch_ms = unix.as_millis() as i64 - now.since(Time::ZERO).as_millis() as i64;
        Ok(engine)
    }

    pub(crate) fn ports(&self) -> &[u16] {
        &self.site.ports
    }

    fn is_serving(&self) -> bool {
        let nodes = self.run.world().nodes().iter();
        nodes
            .filter_map(Node::server)
            .all(|server| server.leader().is_some())
    }

    /// Opens a port for each server that has none yet.
    fn listen(&mut self) -> Result<(), StartError> {
        while self.site.ports.len() < self.run.world().nodes().len() {
            let position = self.site.ports.len();
            let server = ServerId::from_position(position);
            // A server whose port cannot be opened is tried only once.
            self.site.ports.push(0);
            let port = match self.first.port() {
                0 => Some(0),
                first => first.checked_add(position as u16),
            };
            let address = SocketAddr::new(self.first.ip(), port.ok_or(StartError::NoPort(server))?);
            let mut listener = TcpListener::bind(address)
                .map_err(|error| StartError::of(server, address, error))?;
            let registry = self.poll.registry();
            registry.register(&mut listener, Token(position), Interest::READABLE)?;
            self.site.ports[position] = listener.local_addr()?.port();
            self.listeners.push((server, listener));
        }
        Ok(())
    }

    /// Serves until a job or the script stops the engine, or no handle is left.
    pub(crate) fn serve(mut self, jobs: &Receiver<Job>) -> io::Result<Outcome> {
        let mut events = Events::with_capacity(256);
        let mut next_sweep = Time::ZERO;
        while !self.is_stopped {
            let due = self.advance();
            self.deliver();
            let wait = due.min(next_sweep).since(self.wall_clock());
            let is_busy = wait <= NEAR || !self.ready.is_empty() || self.is_stopped;
            let wait = WallDuration::from_micros(if is_busy { 0 } else { wait.as_micros() });
            match self.poll.poll(&mut events, Some(wait)) {
                Err(error) if error.kind() != io::ErrorKind::Interrupted => return Err(error),
                _ => {}
            }
            for event in &events {
                if let Some(connection) = self.connections.get_mut(&event.token()) {
                    connection.is_readable |=
                        event.is_readable() || event.is_read_closed() || event.is_error();
                    self.ready.insert(event.token());
                } else if event.token() < WAKER {
                    self.accept();
                }
            }
            for token in mem::take(&mut self.ready) {
                self.tend(token);
            }
            self.take_jobs(jobs);
            if self.run.now() >= next_sweep {
                next_sweep = self.run.now() + SWEEP;
                self.sweep();
            }
        }
        if self.run.report.has_ended && self.updates > 0 {
            self.linger(jobs);
        }
        Ok(Outcome {
            recording: self.run.script(),
            has_failed: self.run.has_failed(),
        })
    }

    /// Serves two more updates. A page asks for the second only when it has shown the first.
    fn linger(&mut self, jobs: &Receiver<Job>) {
        let (start, enough) = (Instant::now(), self.updates + 2);
        while self.updates < enough
            && start.elapsed() < LINGER
            && let Ok(job) = jobs.recv_timeout(LINGER.saturating_sub(start.elapsed()))
        {
            job(self);
        }
    }

    fn take_jobs(&mut self, jobs: &Receiver<Job>) {
        loop {
            match jobs.try_recv() {
                Ok(job) => {
                    self.advance();
                    job(self);
                }
                Err(error) => {
                    self.is_stopped |= error == TryRecvError::Disconnected;
                    return;
                }
            }
        }
    }

    fn wall_clock(&self) -> Time {
        self.anchor.1 + Duration::from_micros(self.anchor.0.elapsed().as_micros() as u64)
    }

    fn advance(&mut self) -> Time {
        self.advance_to(self.wall_clock())
    }

    /// Makes all events and steps happen that are due by `target`. Returns when the next one is due.
    fn advance_to(&mut self, target: Time) -> Time {
        loop {
            let due = self.poll_tasks();
            if self.is_stopped || !self.run.step(due.min(target)) && due > target {
                return due.min(self.run.world().next_event_at().unwrap_or(Time::MAX));
            }
        }
    }

    fn poll_tasks(&mut self) -> Time {
        let mut due = Time::MAX;
        for task in &mut self.tasks {
            due = due.min(task.poll(&mut self.run));
        }
        self.is_stopped |= self.run.report.has_ended;
        self.tasks.retain(|task| !task.is_done());
        // A step may have added a server.
        if let Err(error) = self.listen() {
            self.run.notify(Notice::Warning(error.to_string()));
        }
        due
    }

    fn deliver(&mut self) {
        for (token, frame) in self.run.deliveries.drain(..) {
            if let Some(connection) = self.connections.get_mut(&token) {
                match frame {
                    Some(frame) => connection.deliver(frame),
                    None => connection.close(),
                }
                self.ready.insert(token);
            }
        }
    }

    fn accept(&mut self) {
        for (server, listener) in &self.listeners {
            while let Ok((mut stream, _)) = listener.accept() {
                let token = self.next_token;
                let interest = Interest::READABLE | Interest::WRITABLE;
                let host: io::Result<IpAddr> = (stream.set_nodelay(true))
                    .and_then(|()| self.poll.registry().register(&mut stream, token, interest))
                    .and_then(|()| Ok(stream.local_addr()?.ip()));
                if let Some(host) = host
                    .ok()
                    .filter(|_| self.connections.len() < MAX_CONNECTIONS)
                {
                    self.next_token.0 += 1;
                    let connection = Connection::new(stream, host, *server);
                    self.connections.insert(token, connection);
                    self.ready.insert(token);
                }
            }
        }
    }

    fn sweep(&mut self) {
        self.connections.retain(|_, it| !it.is_overdue());
        self.accept();
        self.run.make_room("");
    }

    /// Writes what waits for a connection, and takes the frames that it has sent.
    fn tend(&mut self, token: Token) {
        let Some(mut connection) = self.connections.remove(&token) else {
            return;
        };
        let mut is_alive = connection.flush(&self.site);
        connection.fill();
        while is_alive && connection.takes_frames() {
            match self.take_frame(token, &mut connection) {
                Ok(true) => {}
                Ok(false) => break,
                Err(Malformed) => connection.close(),
            }
        }
        if connection.has_ended {
            connection.close();
        }
        is_alive = is_alive && connection.flush(&self.site);
        if let Some(id) = connection.program
            && (!is_alive || connection.phase == Phase::Closing)
        {
            self.advance();
            self.run.disconnect(id, token);
        }
        if is_alive {
            if connection.has_work() {
                self.ready.insert(token);
            }
            self.connections.insert(token, connection);
        }
    }

    /// Takes the connection's next frame. Returns false if it has none, or the frame has to wait.
    fn take_frame(&mut self, token: Token, connection: &mut Connection) -> Result<bool, Malformed> {
        if connection.phase == Phase::New
            && let Some(word) = words::word(connection.unread())
        {
            self.advance();
            let answer = words::answer(self.run.world(), connection.server, word);
            connection.close_with(&answer);
            return Ok(false);
        }
        let Some(frame) = codec::frame(connection.unread())? else {
            return Ok(false);
        };
        let length = frame.len() + 4;
        self.advance();
        let Some(id) = connection.program else {
            let handshake = codec::handshake(frame)?;
            connection.program = self.run.connect(token, connection.server, handshake);
            match connection.program {
                Some(_) => connection.phase = Phase::Connecting,
                None => connection.close(),
            }
            connection.consume(length);
            return Ok(true);
        };
        // The simulated connection may just have ended. Its last frames and its end are still to be delivered.
        self.run.settle();
        if !self.run.is_linked(id, token) {
            return Ok(false);
        }
        let (header, packet) = codec::packet(frame)?;
        let is_config = matches!(&packet, Packet::Request(request) if reads_config(request));
        let asked = Asked { header, is_config };
        let mut send = |action| {
            let sent = self.run.act(id, action);
            // The world refuses only a change of the ensemble that names a server which it does not have.
            sent.map_err(|_| Err(ErrorCode::NewConfigNoQuorum))
        };
        let sent = match packet {
            Packet::Request(request) => send(ProgramAction::Request(request)),
            Packet::Ping => send(ProgramAction::Ping),
            Packet::Close => send(ProgramAction::Close),
            Packet::Answered(reply) => Err(reply),
        };
        match sent {
            Ok(()) => connection.asked.push_back(asked),
            Err(reply) if connection.asked.is_empty() => connection.answer(asked, reply),
            // Replies keep the order of their requests.
            Err(_) => return Ok(false),
        }
        connection.consume(length);
        Ok(true)
    }
}

fn reads_config(request: &Request) -> bool {
    match request {
        Request::Get { path, .. } => &**path == "/zookeeper/config",
        request => matches!(request, Request::Reconfig(_)),
    }
}
