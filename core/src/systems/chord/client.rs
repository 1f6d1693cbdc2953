//! A client: it sends one operation at a time to any server, and repeats it after a failure.

use std::collections::VecDeque;

use super::Chord;
use super::fact::{Fact, count};
use super::settings::Config;
use super::wire::{Answer, Failure, Operation, Request, Verb};
use crate::ids::{ClientId, ConnectionId, ServerId};
use crate::sim::host::{
    self, ClientContext, ClientEvent, ClientInput, ClientOutline, ClientStart, ClientState,
    OperationOutline,
};
use crate::time::{Duration, Time};

const TIMEOUT: Duration = Duration::from_secs(5);
/// Together the attempts outlast the repair of a ring with the default settings.
pub(super) const ATTEMPTS: u32 = 6;
const BACKOFF: Duration = Duration::from_millis(300);
const REMEMBERED: usize = 50;

type Context<'a> = ClientContext<'a, Chord>;

/// An operation, and what became of it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Job {
    pub(super) request: Request,
    pub(super) invoked: Time,
    pub(super) end: Option<(Time, Result<Answer, Failure>)>,
}

impl Job {
    pub(super) fn answer(&self) -> Option<&Answer> {
        self.end.as_ref()?.1.as_ref().ok()
    }

    /// Its result in a few words.
    pub(super) fn outcome(&self) -> Option<Result<String, String>> {
        let answer = match &self.end.as_ref()?.1 {
            Ok(answer) => answer,
            Err(failure) => return Some(Err(failure.text().into())),
        };
        let what = match (&self.request.operation.verb, &answer.entry) {
            (Verb::Lookup, _) => "owned by".into(),
            (Verb::Put(_), _) => "stored on".into(),
            (Verb::Get, Some(entry)) => format!("\"{}\" from", entry.value),
            (Verb::Get, None) => "not found on".into(),
        };
        let (owner, hops) = (answer.owner.server, count(answer.hops(), "hop"));
        Some(Ok(format!("{what} {owner}, {hops}")))
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Client {
    id: ClientId,
    servers: Vec<ServerId>,
    pub(super) server: ServerId,
    connection: Option<ConnectionId>,
    opened: u64,
    pub(super) timeout: Duration,
    is_closed: bool,
    /// Whether the first waiting operation is at the server.
    is_sent: bool,
    failures: u32,
    issued: u64,
    shift: u8,
    pub(super) waiting: VecDeque<Job>,
    pub(super) finished: VecDeque<Job>,
}

impl host::Client<Chord> for Client {
    fn start(start: ClientStart<'_>, cx: &mut Context<'_>) -> Self {
        let random = start.servers[cx.random.below(start.servers.len() as u64) as usize];
        let mut client = Self {
            id: start.id,
            server: start.first.unwrap_or(random),
            servers: start.servers,
            connection: None,
            opened: start.connections,
            timeout: start.timeout.unwrap_or(TIMEOUT),
            is_closed: false,
            is_sent: false,
            failures: 0,
            issued: 0,
            shift: Config::of(start.settings).shift(),
            waiting: VecDeque::new(),
            finished: VecDeque::new(),
        };
        client.proceed(cx);
        client
    }

    fn step(&mut self, input: ClientInput<Chord>, cx: &mut Context<'_>) {
        match input {
            _ if self.is_closed => {}
            ClientEvent::Operation(operation) => self.issue(operation, cx),
            ClientEvent::Response {
                connection,
                response,
            } if self.is_sent && self.connection == Some(connection) => match response.result {
                Ok(answer) => self.finish(Ok(answer), cx),
                Err(failure) => self.fail(failure, cx),
            },
            ClientEvent::Disconnected(connection) if self.connection == Some(connection) => {
                self.connection = None;
                self.fail(Failure::Silent, cx);
            }
            ClientEvent::Response { .. } | ClientEvent::Disconnected(_) => {}
            ClientEvent::Timer(_) if self.is_sent => self.fail(Failure::Silent, cx),
            ClientEvent::Timer(_) => self.proceed(cx),
            ClientEvent::Connect(server) => self.move_to(server, cx),
            ClientEvent::Servers(servers) => {
                if let Some(first) = servers.first().filter(|_| !servers.contains(&self.server)) {
                    self.move_to(*first, cx);
                }
                self.servers = servers;
            }
            ClientEvent::Close => {
                self.is_closed = true;
                self.hang_up(cx);
                while !self.waiting.is_empty() {
                    self.finish(Err(Failure::Closed), cx);
                }
            }
        }
    }

    fn outline(&self) -> ClientOutline {
        ClientOutline {
            state: match self.connection {
                _ if self.is_closed => ClientState::Closed,
                Some(_) => ClientState::Connected,
                None => ClientState::Disconnected,
            },
            server: (!self.is_closed).then_some(self.server),
            pending: self.waiting.len(),
            events: 0,
        }
    }

    fn operations(&self) -> Vec<OperationOutline> {
        let outline = |job: &Job| OperationOutline {
            number: job.request.number,
            text: job.request.operation.to_string(),
            key: Some((
                job.request.operation.key.to_string(),
                matches!(job.request.operation.verb, Verb::Put(_)),
            )),
            reads_data: job.request.operation.verb == Verb::Get,
            invoked: job.invoked,
            answer: job.end.as_ref().map(|(at, _)| *at).zip(job.outcome()),
        };
        let waiting = self.waiting.iter().take(REMEMBERED);
        self.finished.iter().chain(waiting).map(outline).collect()
    }

    fn issued(&self) -> u64 {
        self.issued
    }

    fn operation_of(&self, request: &Request) -> Option<u64> {
        Some(request.number)
    }
}

impl Client {
    fn issue(&mut self, mut operation: Operation, cx: &mut Context<'_>) {
        operation.key = operation.key.shifted(self.shift);
        self.issued += 1;
        let number = self.issued;
        self.waiting.push_back(Job {
            request: Request { number, operation },
            invoked: cx.now,
            end: None,
        });
        if self.waiting.len() == 1 {
            self.proceed(cx);
        }
    }

    /// Connects, and sends the first waiting operation.
    fn proceed(&mut self, cx: &mut Context<'_>) {
        cx.cancel_timer(0);
        if self.is_closed {
            return;
        }
        let connection = *self.connection.get_or_insert_with(|| {
            self.opened += 1;
            let connection = ConnectionId::of_client(self.id, self.opened);
            cx.open(connection, self.server);
            connection
        });
        if let Some(job) = self.waiting.front() {
            self.is_sent = true;
            cx.send(connection, job.request.clone());
            cx.set_timer(0, cx.now + self.timeout);
        }
    }

    fn finish(&mut self, result: Result<Answer, Failure>, cx: &mut Context<'_>) {
        (self.is_sent, self.failures) = (false, 0);
        if let Some(mut job) = self.waiting.pop_front() {
            job.end = Some((cx.now, result));
            cx.tell(Fact::Finished(Box::new(job.clone())));
            self.finished.push_back(job);
        }
        if self.finished.len() > REMEMBERED {
            self.finished.pop_front();
        }
        self.proceed(cx);
    }

    fn fail(&mut self, failure: Failure, cx: &mut Context<'_>) {
        let was_sent = std::mem::take(&mut self.is_sent);
        // A new connection also keeps a late answer from being taken for that of the next attempt.
        if matches!(failure, Failure::Silent | Failure::NotInRing) {
            self.hang_up(cx);
            let mut later = self.servers.iter().skip_while(|it| **it != self.server);
            self.server = *later
                .nth(1)
                .or(self.servers.first())
                .unwrap_or(&self.server);
        }
        if was_sent {
            self.failures += 1;
            if self.failures == ATTEMPTS {
                return self.finish(Err(failure), cx);
            }
            cx.tell(Fact::Retries(failure));
        }
        cx.set_timer(0, cx.now + BACKOFF);
    }

    fn move_to(&mut self, server: ServerId, cx: &mut Context<'_>) {
        self.hang_up(cx);
        self.server = server;
        self.proceed(cx);
    }

    fn hang_up(&mut self, cx: &mut Context<'_>) {
        self.is_sent = false;
        if let Some(connection) = self.connection.take() {
            cx.close(connection);
        }
    }
}
