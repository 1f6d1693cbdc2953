//! Two-phase commit: one coordinator, and participants that all commit a transaction or all abort it.
//!
//! In the first phase S1 asks every participant whether it can commit. In the second phase it tells them what it
//! has decided: to commit if everybody has voted yes, else to abort (Gray, "Notes on Data Base Operating Systems",
//! 1978, §5.8.3.3). A participant that has voted yes may not decide by itself any more. If the coordinator is gone,
//! it asks the others (Bernstein, Hadzilacos and Goodman, "Concurrency Control and Recovery in Database Systems",
//! 1987, §7.4). If they know nothing, either, all of them are blocked.
//!
//! | file | what it is |
//! |---|---|
//! | `coordinator`, `participant` | the two parts |
//! | `message`, `record`, `fact`, `rules`, `invariants` | the tables and words of the system |
//! | `state_line` | what there is to say of a cluster, and what to try next |

mod coordinator;
mod fact;
mod invariants;
mod message;
mod participant;
mod record;
mod rules;
mod state_line;
#[cfg(test)]
mod tests;
mod transactions;

use std::collections::BTreeSet;

use super::{
    Cluster, Idea, Input, Invariant, Manual, Outline, Program, Stance, Start, Turn, named,
};
use crate::ids::ServerId;
use crate::sentence::Sentence;

pub use fact::Fact;
pub(crate) use fact::Reason;
pub use invariants::Memory;
pub use message::{Message, MessageKind};
pub use record::{Record, Txn};
pub use rules::Rules;
use transactions::Transactions;

/// The server that coordinates.
const COORDINATOR: ServerId = ServerId::new(1);

named! {
    /// What a reader can ask a server to do.
    Request {
        Commit "commit" "the coordinator begins a transaction and asks all participants whether they can commit it";
        Refuse "refuse" "the participant votes no on the next transaction";
    }
}

named! {
    /// The timers.
    Timer {
        Patience "patience" "the server waits for an answer";
        Resend "resend" "the coordinator repeats its decision for participants that have not acknowledged it";
    }
}

named! {
    /// What can be said of a server: where its latest transaction stands.
    State {
        Idle "idle" "the server knows of no transaction";
        Asking "asking" "the coordinator waits for votes";
        Preparing "preparing" "the participant writes down that it can commit";
        Prepared "prepared" "the participant has voted yes and waits for the decision";
        Blocked "blocked" "the participant has voted yes, has waited in vain, and may not decide by itself";
        Deciding "deciding" "the decision is being written to the disk";
        Committed "committed" "the server has committed the transaction";
        Aborted "aborted" "the server has aborted the transaction";
    }
}

/// Where a transaction stands at one server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Phase {
    /// The coordinator writes down that the transaction has begun.
    Begins,
    /// The coordinator has these votes for it.
    Asking(BTreeSet<ServerId>),
    /// A participant writes down that it is prepared.
    Prepares,
    /// A participant has voted yes; `in_vain` once it has waited too long for the decision.
    Prepared { in_vain: bool },
    /// The decision is being written.
    Deciding(bool),
    /// It is decided. At the coordinator, these participants have acknowledged that.
    Decided(bool, BTreeSet<ServerId>),
    /// A participant that has not voted writes down that it aborts. These participants wait for its answer.
    Aborting(BTreeSet<ServerId>),
}

/// A server. S1 coordinates, all others take part.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Server {
    id: ServerId,
    servers: u16,
    rules: Rules,
    transactions: Transactions,
    /// Whether a participant votes no on the next transaction.
    refuses: bool,
}

impl Server {
    /// All other servers.
    fn others(&self) -> impl Iterator<Item = ServerId> + use<> {
        let id = self.id;
        let all = (1..=self.servers).map(ServerId::new);
        all.filter(move |other| *other != id)
    }

    /// Stops the timer, unless another transaction waits for an answer.
    fn stop_waiting(&self, turn: &mut Turn<'_, Self>) {
        let waits = |phase: &Phase| matches!(phase, Phase::Asking(_) | Phase::Prepared { .. });
        if !self.transactions.open().any(|(_, phase)| waits(phase)) {
            turn.stop(Timer::Patience);
        }
    }

    /// Its latest transaction.
    fn latest(&self) -> Option<(Txn, &Phase)> {
        let (txn, phase) = self.transactions.last()?;
        Some((*txn, phase))
    }

    /// What it has decided about a transaction.
    fn decision(&self, txn: Txn) -> Option<bool> {
        match self.transactions.get(txn)? {
            Phase::Decided(commit, _) => Some(*commit),
            _ => None,
        }
    }

    fn state(&self) -> State {
        match self.latest().map(|(_, phase)| phase) {
            None => State::Idle,
            Some(Phase::Begins | Phase::Asking(_)) => State::Asking,
            Some(Phase::Prepares) => State::Preparing,
            Some(Phase::Prepared { in_vain: false }) => State::Prepared,
            Some(Phase::Prepared { in_vain: true }) => State::Blocked,
            Some(Phase::Deciding(_) | Phase::Aborting(_)) => State::Deciding,
            Some(Phase::Decided(true, _)) => State::Committed,
            Some(Phase::Decided(false, _)) => State::Aborted,
        }
    }
}

impl Program for Server {
    type Message = Message;
    type Record = Record;
    type Request = Request;
    type Timer = Timer;
    type State = State;
    type Fact = Fact;
    type Rules = Rules;
    type Memory = Memory;

    const MANUAL: Manual = Manual {
        title: "Two-phase commit",
        about: "A coordinator asks all participants whether they can commit a transaction, and all of them commit it or none does",
        servers: 2..=u16::MAX,
    };
    const INVARIANTS: &'static [Invariant<Self>] = &invariants::ALL;

    fn boot(start: Start<'_, Self>, turn: &mut Turn<'_, Self>) -> Self {
        let mut server = Self {
            id: start.id,
            servers: start.servers,
            rules: start.rules,
            transactions: Transactions::default(),
            refuses: false,
        };
        for record in start.records {
            server.recall(*record);
        }
        if server.id == COORDINATOR {
            server.go_on_coordinating(turn);
        } else {
            server.go_on_taking_part(turn);
        }
        server
    }

    fn step(&mut self, input: Input<Self>, turn: &mut Turn<'_, Self>) {
        if self.id == COORDINATOR {
            self.coordinate(input, turn);
        } else {
            self.take_part(input, turn);
        }
    }

    fn requests(&self) -> &'static [Request] {
        if self.id == COORDINATOR {
            &[Request::Commit]
        } else {
            &[Request::Refuse]
        }
    }

    fn outline(&self) -> Outline<State> {
        let state = self.state();
        let is_coordinator = self.id == COORDINATOR;
        Outline {
            part: if is_coordinator {
                "coordinator"
            } else {
                "participant"
            },
            states: vec![state],
            badge: match state {
                State::Idle => "–",
                State::Asking | State::Prepared | State::Blocked => "?",
                State::Preparing | State::Deciding => "…",
                State::Committed => "✓",
                State::Aborted => "✗",
            }
            .into(),
            number: self.latest().map_or(0, |(txn, _)| txn.0.into()),
            stance: match state {
                State::Blocked => Stance::Blocked,
                State::Preparing | State::Prepared | State::Deciding => Stance::Undecided,
                _ if is_coordinator => Stance::Leads,
                _ => Stance::Calm,
            },
        }
    }

    fn volatile(&self) -> Vec<String> {
        let open = self
            .transactions
            .open()
            .find_map(|(txn, phase)| match phase {
                Phase::Asking(_) => Some(format!("the votes for {txn}")),
                _ => None,
            });
        let refusal = self.refuses.then(|| "the request to vote no".to_owned());
        open.into_iter().chain(refusal).collect()
    }

    fn number_of(record: &Record) -> u64 {
        record.txn().0.into()
    }

    fn tell(cluster: &Cluster<'_, Self>) -> Vec<Sentence> {
        state_line::tell(cluster)
    }

    fn ideas(cluster: &Cluster<'_, Self>) -> Vec<Idea> {
        state_line::ideas(cluster)
    }

    /// No server stays blocked. Each participant may still have a refusal pending, which aborts one transaction.
    /// The transaction after those must commit.
    fn recovery_check(cluster: &Cluster<'_, Self>) -> Vec<String> {
        let mut lines = Vec::new();
        let mut stages: Vec<&[&str]> = vec![&["committed", "aborted", "idle"]];
        stages.resize(cluster.seats.len(), &["committed", "aborted"]);
        stages.push(&["committed"]);
        for states in stages {
            if !lines.is_empty() {
                lines.push(format!("request {COORDINATOR} commit"));
            }
            for seat in &cluster.seats {
                let any: Vec<_> = states
                    .iter()
                    .map(|state| format!("{} {state}", seat.id))
                    .collect();
                lines.push(format!("until {}", any.join(" or ")));
            }
        }
        lines
    }
}
