//! A client that works on one operation at a time, and repeats its request until its [`Stub`] has the answer or gives up.

use std::fmt::Display;
use std::sync::Arc;

use super::{Journal, Note, Ticket, brief};
use crate::gist::FactKind;
use crate::ids::{ClientId, ServerId};
use crate::sim::host::{
    Client, ClientContext, ClientEvent, ClientInput, ClientOutline, ClientStart, ClientState,
    OperationOutline, Service, Value,
};
use crate::spec::Call;
use crate::time::{Duration, Time};

/// How many finished and how many waiting operations a reader sees.
const SHOWN: usize = 12;

/// The part of a client that knows the protocol.
pub(crate) trait Stub: Value {
    type Service: Service<Client = Requester<Self>, Fact = Note, Operation = Arc<Call>>;
    type Answer: Value + Display;

    fn new(start: &ClientStart<'_>) -> Self;

    /// How long the client waits before it sends again.
    fn timeout(&self) -> Duration;

    /// The request that brings the operation forward now, and its receiver.
    fn request(
        &mut self,
        operation: &Operation,
        now: Time,
    ) -> (ServerId, <Self::Service as Service>::Request);

    fn receive(
        &mut self,
        operation: &Operation,
        response: <Self::Service as Service>::Response,
        cx: &mut ClientContext<'_, Self::Service>,
    ) -> Reaction<Self::Answer>;

    /// The name of the error, if the operation ends after so many requests in a row without an answer.
    fn give_up(
        &mut self,
        operation: &Operation,
        unanswered: u32,
        now: Time,
    ) -> Option<&'static str>;

    /// The limit behind [`Self::give_up`], if the operation has one. It completes "A gives up after …".
    fn limit(&self, operation: &Operation) -> Option<String>;

    /// The application prefers this server from now on.
    fn prefer(&mut self, _server: ServerId) {}
}

/// What a response means for the open operation.
pub(crate) enum Reaction<A> {
    Ignore,
    /// The server is alive, and the operation takes longer.
    Wait,
    /// The next request can be sent.
    Proceed,
    Finish(Result<A, &'static str>),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Operation {
    pub(crate) ticket: Ticket,
    pub(crate) call: Arc<Call>,
    /// The start of the call's text.
    pub(crate) label: Arc<str>,
    invoked: Time,
}

/// An operation with the answer that its client saw.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Finished<A> {
    pub(crate) operation: Operation,
    pub(crate) ended: Time,
    /// The server that the client asked last.
    pub(crate) server: ServerId,
    pub(crate) result: Result<A, &'static str>,
    /// The limit at which the client gave up.
    pub(crate) limit: Option<String>,
}

impl<A: Display> Finished<A> {
    /// `ok`, or the name of the error.
    pub(crate) fn outcome(&self) -> &'static str {
        self.result.as_ref().err().copied().unwrap_or("ok")
    }

    pub(crate) fn text(&self) -> String {
        self.result
            .as_ref()
            .map_or_else(ToString::to_string, ToString::to_string)
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Requester<T: Stub> {
    id: ClientId,
    pub(crate) life: u64,
    pub(crate) stub: T,
    /// The first operation is the open one.
    queue: imbl::Vector<Operation>,
    pub(crate) history: Journal<Finished<T::Answer>>,
    /// The server that the client asked last.
    pub(crate) server: ServerId,
    /// How many requests in a row have had no answer.
    pub(crate) unanswered: u32,
    is_closed: bool,
}

impl<T: Stub> Requester<T> {
    pub(crate) fn open(&self) -> Option<&Operation> {
        self.queue.front()
    }

    /// The answer to the last operation, unless that was an error.
    pub(crate) fn last_answer(&self) -> Option<&T::Answer> {
        self.history.last()?.result.as_ref().ok()
    }

    fn enqueue(&mut self, call: Arc<Call>, cx: &mut ClientContext<'_, T::Service>) {
        let ticket = Ticket {
            client: self.id,
            life: self.life,
            number: self.issued() + 1,
            began: cx.now,
        };
        self.queue.push_back(Operation {
            ticket,
            label: brief(&call.to_string()).into(),
            call,
            invoked: cx.now,
        });
        if self.queue.len() == 1 {
            self.begin(cx);
        }
    }

    fn begin(&mut self, cx: &mut ClientContext<'_, T::Service>) {
        self.unanswered = 0;
        let Some(operation) = self.queue.front_mut() else {
            return cx.cancel_timer(0);
        };
        operation.ticket.began = cx.now;
        cx.tell(
            Note::step(format!("begins `{}`", operation.label))
                .kind(FactKind::Request)
                .of(operation.ticket),
        );
        self.transmit(cx);
    }

    fn transmit(&mut self, cx: &mut ClientContext<'_, T::Service>) {
        let (server, request) = self.stub.request(&self.queue[0], cx.now);
        if self.unanswered > 0 && server == self.server {
            cx.tell(
                Note::step(format!("asks {server} again"))
                    .kind(FactKind::Retry)
                    .because("it still lacks the answer"),
            );
        }
        self.server = server;
        self.unanswered = self.unanswered.saturating_add(1);
        cx.send_datagram(server, request);
        cx.set_timer(0, cx.now + self.stub.timeout());
    }

    fn finish(
        &mut self,
        result: Result<T::Answer, &'static str>,
        limit: Option<String>,
        cx: &mut ClientContext<'_, T::Service>,
    ) {
        let finished = Finished {
            operation: self.queue.pop_front().expect("an operation is open"),
            ended: cx.now,
            server: self.server,
            result,
            limit,
        };
        let (label, text) = (&finished.operation.label, finished.text());
        let note = Note::turn(match finished.result {
            Ok(_) => format!("gets the answer to `{label}`: {text}"),
            Err(_) => format!("ends `{label}` with the error {text}"),
        })
        .kind(FactKind::Answer)
        .of(finished.operation.ticket);
        cx.tell(match &finished.limit {
            Some(limit) => note.because(format!("it gives up after {limit}")),
            None => note,
        });
        self.history.push(finished);
        self.begin(cx);
    }
}

impl<T: Stub> Client<T::Service> for Requester<T> {
    fn start(start: ClientStart<'_>, _: &mut ClientContext<'_, T::Service>) -> Self {
        Self {
            id: start.id,
            life: start.incarnation,
            stub: T::new(&start),
            queue: imbl::Vector::new(),
            history: Journal::default(),
            server: start.first.unwrap_or(ServerId::new(1)),
            unanswered: 0,
            is_closed: false,
        }
    }

    fn step(&mut self, input: ClientInput<T::Service>, cx: &mut ClientContext<'_, T::Service>) {
        match (input, self.queue.front()) {
            _ if self.is_closed => {}
            (ClientEvent::Operation(call), _) => self.enqueue(call, cx),
            (ClientEvent::Response { response, .. }, Some(open)) => {
                match self.stub.receive(open, response, cx) {
                    Reaction::Ignore => {}
                    Reaction::Wait => self.unanswered = 0,
                    Reaction::Proceed => {
                        self.unanswered = 0;
                        self.transmit(cx);
                    }
                    Reaction::Finish(result) => self.finish(result, None, cx),
                }
            }
            (ClientEvent::Timer(_), Some(open)) => {
                match self.stub.give_up(open, self.unanswered, cx.now) {
                    Some(error) => self.finish(Err(error), self.stub.limit(open), cx),
                    None => self.transmit(cx),
                }
            }
            (ClientEvent::Connect(server), _) => self.stub.prefer(server),
            (ClientEvent::Servers(servers), _) if !servers.is_empty() => {
                self.stub.prefer(servers[0]);
            }
            (ClientEvent::Close, _) => {
                self.is_closed = true;
                self.queue.clear();
                cx.cancel_timer(0);
            }
            _ => {}
        }
    }

    fn outline(&self) -> ClientOutline {
        ClientOutline {
            state: if self.is_closed {
                ClientState::Closed
            } else {
                ClientState::Connected
            },
            server: (!self.is_closed).then_some(self.server),
            pending: self.queue.len(),
            events: 0,
        }
    }

    fn operations(&self) -> Vec<OperationOutline> {
        let outline = |operation: &Operation, answer| OperationOutline {
            number: operation.ticket.number,
            text: operation.label.to_string(),
            key: operation
                .call
                .texts()
                .next()
                .map(|key| (key.to_owned(), false)),
            reads_data: operation.call.name() == "get",
            invoked: operation.invoked,
            answer,
        };
        let finished = self.history.latest(SHOWN).map(|it| {
            let result = if it.result.is_ok() {
                Ok(it.text())
            } else {
                Err(it.text())
            };
            outline(&it.operation, Some((it.ended, result)))
        });
        let waiting = self.queue.iter().take(SHOWN).map(|it| outline(it, None));
        finished.chain(waiting).collect()
    }

    fn issued(&self) -> u64 {
        (self.history.len() + self.queue.len()) as u64
    }

    fn operation_of(&self, _: &<T::Service as Service>::Request) -> Option<u64> {
        Some(self.open()?.ticket.number)
    }
}
