//! The caller's stub: it binds to an account's server, and turns an operation into a call.

use super::language::{account, may_repeat, procedure};
use super::rules::RESTART_BREAKS_BINDINGS;
use super::wire::{Export, Invocation, Message, is_same};
use super::{CALL_ATTEMPTS, CALL_TIMEOUT, REGISTRY, Rpc, Rules};
use crate::gist::FactKind;
use crate::ids::ServerId;
use crate::kit::{Note, Operation, Reaction, Stub, Ticket};
use crate::rules::Switches;
use crate::sim::host::{ClientContext, ClientStart};
use crate::sorted::SortedMap;
use crate::time::{Duration, Time};

/// How long a procedure runs unless the call says otherwise.
const USUAL_TIME: Duration = Duration::from_millis(10);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Caller {
    rules: Rules,
    timeout: Duration,
    attempts: u32,
    /// The server of each account, and its export number once the server has told it.
    pub(super) bindings: SortedMap<&'static str, (ServerId, Option<Export>)>,
}

impl Caller {
    /// The ticket as servers see it.
    fn ticket(&self, operation: &Operation) -> Ticket {
        let life = if self.rules.new_life_new_identity {
            operation.ticket.life
        } else {
            0
        };
        Ticket {
            life,
            ..operation.ticket
        }
    }
}

impl Stub for Caller {
    type Service = Rpc;
    /// The balance after the call.
    type Answer = u64;

    fn new(start: &ClientStart<'_>) -> Self {
        Self {
            rules: Rules::without(&start.settings.system_rules_off),
            timeout: start.settings.service.duration(&CALL_TIMEOUT),
            attempts: start.settings.service.count(&CALL_ATTEMPTS),
            bindings: SortedMap::new(),
        }
    }

    fn timeout(&self) -> Duration {
        self.timeout
    }

    fn request(&mut self, operation: &Operation, _: Time) -> (ServerId, Message) {
        let call = &operation.call;
        match self.bindings.get(account(call)) {
            None => (REGISTRY, Message::Lookup(account(call))),
            Some(&(server, None)) => (server, Message::Bind),
            Some(&(server, Some(export))) => {
                let invocation = Invocation {
                    ticket: self.ticket(operation),
                    export,
                    procedure: procedure(call),
                    takes: call.duration("--takes").unwrap_or(USUAL_TIME),
                    may_repeat: may_repeat(call),
                };
                (server, Message::Call(invocation))
            }
        }
    }

    fn receive(
        &mut self,
        operation: &Operation,
        response: Message,
        cx: &mut ClientContext<'_, Rpc>,
    ) -> Reaction<u64> {
        let (wanted, own) = (account(&operation.call), self.ticket(operation));
        // A late answer must not change a complete binding, or an open call could reach two boots of its server.
        match (response, self.bindings.get(wanted).copied()) {
            (Message::Address(account, Some(server)), None) if account == wanted => {
                self.bindings.insert(account, (server, None));
                Reaction::Proceed
            }
            (Message::Bound(account, export), Some((server, None))) if account == wanted => {
                cx.tell(
                    Note::step(format!(
                        "binds to {account} on {server}, with export number {export}"
                    ))
                    .kind(FactKind::Connection),
                );
                self.bindings.insert(account, (server, Some(export)));
                Reaction::Proceed
            }
            (Message::Working(ticket), _) if is_same(ticket, own) => Reaction::Wait,
            (Message::Result(ticket, balance), _)
                if is_same(ticket, own) || !self.rules.match_results =>
            {
                Reaction::Finish(Ok(balance))
            }
            (Message::Refused(ticket, error), Some((_, Some(_)))) if is_same(ticket, own) => {
                self.bindings.remove(wanted);
                if !may_repeat(&operation.call) {
                    return Reaction::Finish(Err(error));
                }
                cx.tell(
                    Note::step("binds again")
                        .kind(FactKind::Retry)
                        .because("its call must run at least once")
                        .by(RESTART_BREAKS_BINDINGS),
                );
                Reaction::Proceed
            }
            _ => Reaction::Ignore,
        }
    }

    fn give_up(&mut self, operation: &Operation, unanswered: u32, _: Time) -> Option<&'static str> {
        let is_patient = unanswered < self.attempts && self.rules.send_call_again;
        if is_patient || may_repeat(&operation.call) {
            return None;
        }
        Some(match self.bindings.remove(account(&operation.call)) {
            Some((_, Some(_))) => "TIMEOUT",
            _ => "UNBOUND",
        })
    }

    fn limit(&self, operation: &Operation) -> Option<String> {
        let (attempts, timeout) = (self.attempts, self.timeout);
        (!may_repeat(&operation.call)).then(|| {
            if self.rules.send_call_again && attempts > 1 {
                format!(
                    "{attempts} unanswered attempts of {timeout} each (call-attempts, call-timeout)"
                )
            } else {
                format!("one attempt of {timeout} (call-timeout)")
            }
        })
    }
}
