//! The registry, and the servers that run calls.

use super::rules::{RECOGNISE_DUPLICATES, REFUSE_FORGOTTEN_CALLS, RESTART_BREAKS_BINDINGS};
use super::wire::{Export, Invocation, Message, Procedure, is_same};
use super::{ACCOUNTS, FORGET_AFTER, REGISTRY, Rpc, Rules};
use crate::gist::FactKind;
use crate::ids::{ClientId, ServerId};
use crate::kit::{self, DEADLINE, Journal, Mirror, Note, Record, TICK, Ticket};
use crate::machine::Token;
use crate::rules::Switches;
use crate::server::ServerOutline;
use crate::sim::host::{self, Boot, ServerInput, Storage};
use crate::sorted::SortedMap;
use crate::time::{Duration, Time};

type Context<'a> = host::Context<'a, Rpc>;

/// How often a server registers its account, because the registry keeps nothing on disk.
const REGISTER_EVERY: Duration = Duration::from_millis(250);

/// The disk of an account: every call that has run, with the balance after it.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Ledger(pub(super) Journal<(Invocation, u64)>);

impl Ledger {
    pub(super) fn balance(&self) -> u64 {
        self.0.last().map_or(0, |(_, balance)| *balance)
    }
}

impl Storage for Ledger {
    type Write = Record<Invocation>;

    fn apply(&mut self, Record(call): &Self::Write) {
        let balance = match call.procedure {
            Procedure::Deposit(amount) => self.balance().saturating_add(amount),
            Procedure::Set(amount) => amount,
            Procedure::Balance => self.balance(),
        };
        self.0.push((*call, balance));
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Server {
    Registry(SortedMap<&'static str, ServerId>),
    Exporter(Box<Exporter>),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Exporter {
    rules: Rules,
    forget_after: Duration,
    account: &'static str,
    pub(super) export: Export,
    pub(super) callers: SortedMap<ClientId, LastCall>,
    /// When the newest of the forgotten calls began.
    forgotten: Option<Time>,
    /// The calls that run, in the order in which they will end.
    pub(super) running: Vec<(Time, Invocation)>,
    pub(super) disk: Mirror<Ledger>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct LastCall {
    pub(super) ticket: Ticket,
    /// `None` while the call runs.
    pub(super) result: Option<u64>,
    active: Time,
}

impl Server {
    pub(super) fn exporter(&self) -> Option<&Exporter> {
        match self {
            Self::Exporter(exporter) => Some(exporter),
            Self::Registry(_) => None,
        }
    }
}

impl host::Server<Rpc> for Server {
    fn boot(boot: Boot<'_>, disk: &Ledger, cx: &mut Context<'_>) -> Self {
        if boot.id == REGISTRY {
            return Self::Registry(SortedMap::new());
        }
        let mut exporter = Exporter {
            rules: Rules::without(&boot.settings.system_rules_off),
            forget_after: boot.settings.service.duration(&FORGET_AFTER),
            account: ACCOUNTS[boot.id.position() - 1],
            export: Export(cx.now),
            callers: SortedMap::new(),
            forgotten: None,
            running: Vec::new(),
            disk: Mirror::of(disk),
        };
        cx.tell(
            Note::step(format!(
                "exports {} with export number {}",
                exporter.account, exporter.export
            ))
            .kind(FactKind::Recovery),
        );
        exporter.tick(cx);
        Self::Exporter(Box::new(exporter))
    }

    fn step(&mut self, input: ServerInput<Rpc>, cx: &mut Context<'_>) {
        match (self, input) {
            (
                Self::Registry(servers),
                ServerInput::Message {
                    from,
                    message: Message::Register(account),
                },
            ) => {
                servers.insert(account, from);
            }
            (
                Self::Registry(servers),
                ServerInput::Request {
                    connection,
                    request: Message::Lookup(account),
                },
            ) => {
                let address = Message::Address(account, servers.get(account).copied());
                cx.send_datagram(kit::sender(connection), address);
            }
            (
                Self::Exporter(it),
                ServerInput::Request {
                    connection,
                    request,
                },
            ) => match request {
                Message::Bind => cx.send_datagram(
                    kit::sender(connection),
                    Message::Bound(it.account, it.export),
                ),
                Message::Call(call) => it.on_call(call, cx),
                _ => {}
            },
            (Self::Exporter(it), ServerInput::Timer(TICK)) => it.tick(cx),
            (Self::Exporter(it), ServerInput::Timer(_)) => it.end_calls(cx),
            (Self::Exporter(it), ServerInput::Stored(token)) => it.return_results(token, cx),
            _ => {}
        }
    }

    fn outline(&self) -> ServerOutline {
        kit::OUTLINE
    }
}

impl Exporter {
    fn on_call(&mut self, call: Invocation, cx: &mut Context<'_>) {
        let ticket = call.ticket;
        if call.export != self.export && self.rules.restart_breaks_bindings {
            let note = Note::turn(format!("refuses call {ticket}"))
                .kind(FactKind::Refusal)
                .of(ticket);
            cx.tell(
                note.because("it has restarted, and cannot know whether the call ran before")
                    .by(RESTART_BREAKS_BINDINGS),
            );
            return cx.send_datagram(ticket.client, Message::Refused(ticket, "BROKEN_BINDING"));
        }
        if call.may_repeat || !self.rules.recognise_duplicates || self.admit(ticket, cx) {
            let end = cx.now + call.takes;
            let place = self.running.partition_point(|(other, _)| *other <= end);
            self.running.insert(place, (end, call));
            cx.set_timer(DEADLINE, self.running[0].0);
        }
    }

    /// Whether a call is surely new. If it is not, its caller gets the answer that it is due.
    fn admit(&mut self, ticket: Ticket, cx: &mut Context<'_>) -> bool {
        let skips = || {
            Note::turn(format!("does not run this copy of call {ticket}"))
                .kind(FactKind::Refusal)
                .of(ticket)
                .by(RECOGNISE_DUPLICATES)
        };
        match self.callers.get_mut(&ticket.client) {
            Some(last) if is_same(last.ticket, ticket) => {
                last.active = cx.now;
                let (answer, why) = match last.result {
                    Some(balance) => (
                        Message::Result(ticket, balance),
                        "it already has a result under that number",
                    ),
                    None => (Message::Working(ticket), "the call still runs"),
                };
                cx.tell(skips().because(why));
                cx.send_datagram(ticket.client, answer);
            }
            Some(last) if last.ticket > ticket => {
                cx.tell(skips().because("the caller has made a later call"));
            }
            None if self.rules.refuse_forgotten_calls && Some(ticket.began) <= self.forgotten => {
                let note = Note::turn(format!("refuses call {ticket}"))
                    .kind(FactKind::Refusal)
                    .of(ticket);
                cx.tell(
                    note.because("it has forgotten calls that are as old")
                        .by(REFUSE_FORGOTTEN_CALLS),
                );
                cx.send_datagram(ticket.client, Message::Refused(ticket, "TOO_LATE"));
            }
            _ => {
                let (result, active) = (None, cx.now);
                self.callers.insert(
                    ticket.client,
                    LastCall {
                        ticket,
                        result,
                        active,
                    },
                );
                return true;
            }
        }
        false
    }

    fn end_calls(&mut self, cx: &mut Context<'_>) {
        // The timer is set for the first call. A drifting clock may show a little less when it rings.
        let due = self
            .running
            .partition_point(|(end, _)| *end <= cx.now)
            .max(1);
        for (_, call) in self.running.drain(..due.min(self.running.len())) {
            self.disk.write(Record(call), cx);
        }
        if let Some((end, _)) = self.running.first() {
            cx.set_timer(DEADLINE, *end);
        }
    }

    fn return_results(&mut self, token: Token, cx: &mut Context<'_>) {
        while let Some(Record(Invocation {
            ticket, procedure, ..
        })) = self.disk.confirm(token)
        {
            let balance = self.disk.stored.balance();
            cx.tell(
                Note::turn(format!(
                    "has run call {ticket}, {procedure}: {} has {balance}",
                    self.account
                ))
                .kind(FactKind::Effect)
                .of(ticket),
            );
            if let Some(last) = self.callers.get_mut(&ticket.client)
                && is_same(last.ticket, ticket)
            {
                (last.result, last.active) = (Some(balance), cx.now);
            }
            cx.send_datagram(ticket.client, Message::Result(ticket, balance));
        }
    }

    fn tick(&mut self, cx: &mut Context<'_>) {
        self.callers.retain(|client, last| {
            let is_kept = last.result.is_none() || cx.now < last.active + self.forget_after;
            if !is_kept {
                self.forgotten = self.forgotten.max(Some(last.ticket.began));
                cx.tell(
                    Note::step(format!("forgets call {}", last.ticket))
                        .kind(FactKind::Routine)
                        .because(format!("{client} has been silent")),
                );
            }
            is_kept
        });
        cx.send(REGISTRY, Message::Register(self.account));
        cx.set_timer(TICK, cx.now + REGISTER_EVERY);
    }
}
