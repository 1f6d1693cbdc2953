//! Paxos for one decision: servers propose values, and at most one value is ever chosen.
//!
//! Every server proposes, accepts and learns (Lamport, "Paxos Made Simple", 2001). A proposer first asks for promises
//! with a ballot, and so learns which value may have been chosen already. Then it asks the acceptors to accept a value.
//! A value is chosen as soon as a majority has accepted it in the same ballot, whether anybody knows that or not.
//!
//! | file | what it is |
//! |---|---|
//! | `acceptor`, `proposer` | the two parts that every server plays |
//! | `backoff` | how much longer a proposer waits after timeouts |
//! | `ballot`, `message`, `record`, `fact`, `rules`, `invariants` | the tables and words of the system |
//! | `state_line` | what there is to say of a cluster, and what to try next |

mod acceptor;
mod backoff;
mod ballot;
mod fact;
mod invariants;
mod message;
mod proposer;
mod record;
mod rules;
mod state_line;
#[cfg(test)]
mod tests;

use super::{
    Cluster, Idea, Input, Invariant, Manual, Named, Outline, Program, Stance, Start, Turn, named,
};
use crate::ids::ServerId;
use crate::sentence::Sentence;

use acceptor::Acceptor;
pub use ballot::Ballot;
pub use fact::Fact;
pub use invariants::Memory;
pub use message::{Message, MessageKind};
use proposer::Proposer;
pub use record::Record;
pub use rules::Rules;

named! {
    /// The values that can be proposed, and what a reader asks for with their names.
    Value {
        Red "propose-red" "the server proposes red, unless it learns that another value may have been chosen";
        Green "propose-green" "the server proposes green, unless it learns that another value may have been chosen";
        Blue "propose-blue" "the server proposes blue, unless it learns that another value may have been chosen";
    }
}

impl Value {
    /// The number whose colour is the nearest to the value.
    const fn number(self) -> u64 {
        match self {
            Self::Blue => 1,
            Self::Red => 2,
            Self::Green => 3,
        }
    }

    /// The value alone: `red`.
    pub fn word(self) -> &'static str {
        let name = self.name();
        name.strip_prefix("propose-").unwrap_or(name)
    }
}

named! {
    /// The timers.
    Timer {
        Patience "patience" "a proposer waits for a majority before it tries again with a higher ballot";
    }
}

named! {
    /// What can be said of a server.
    State {
        Idle "idle" "the server has not taken part yet";
        Preparing "preparing" "the proposer collects promises for its ballot";
        Proposing "proposing" "the proposer asks all servers to accept a value";
        Promised "promised" "the acceptor has promised to ignore lower ballots";
        Accepted "accepted" "the acceptor has accepted a value";
        Learned "learned" "the server knows that a value has been chosen";
        Red "red" "the value that the server knows to be chosen, or else has accepted, is red";
        Green "green" "the value that the server knows to be chosen, or else has accepted, is green";
        Blue "blue" "the value that the server knows to be chosen, or else has accepted, is blue";
    }
}

/// A server: a proposer, an acceptor, and what it has learned.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Server {
    id: ServerId,
    servers: u16,
    rules: Rules,
    acceptor: Acceptor,
    proposer: Proposer,
    /// The value that it knows to be chosen.
    learned: Option<Value>,
}

impl Server {
    /// Every server, itself included.
    fn everybody(&self) -> impl Iterator<Item = ServerId> + use<> {
        (1..=self.servers).map(ServerId::new)
    }

    /// How many servers decide.
    fn quorum(&self) -> usize {
        let servers = usize::from(self.servers);
        if self.rules.ballot_majority {
            servers / 2 + 1
        } else {
            servers / 2
        }
    }

    /// Whether the server was asked to propose and has not learned the chosen value yet.
    fn is_proposer(&self) -> bool {
        self.learned.is_none() && self.proposer.wanted.is_some()
    }

    /// How many values a proposer has tried: explorations stop somewhere.
    pub fn ballots_tried(&self) -> u32 {
        self.proposer.tried()
    }

    fn learn(&mut self, value: Value, turn: &mut Turn<'_, Self>) {
        if self.learned.is_none() {
            self.learned = Some(value);
            self.proposer.rest();
            turn.stop(Timer::Patience);
            turn.tell(Fact::Learned { value });
        }
    }
}

impl Program for Server {
    type Message = Message;
    type Record = Record;
    type Request = Value;
    type Timer = Timer;
    type State = State;
    type Fact = Fact;
    type Rules = Rules;
    type Memory = Memory;

    const MANUAL: Manual = Manual {
        title: "Paxos, one decision",
        about: "Servers propose values, and the cluster chooses one of them for good",
        servers: 3..=u16::MAX,
    };
    const INVARIANTS: &'static [Invariant<Self>] = &invariants::ALL;

    fn boot(start: Start<'_, Self>, _: &mut Turn<'_, Self>) -> Self {
        let mut server = Self {
            id: start.id,
            servers: start.servers,
            rules: start.rules,
            acceptor: Acceptor::default(),
            proposer: Proposer::default(),
            learned: None,
        };
        for record in start.records {
            match *record {
                Record::Tried(ballot) => server.proposer.recall(ballot),
                Record::Promised(ballot) => server.acceptor.promised = Some(ballot),
                Record::Accepted(ballot, value) => {
                    server.acceptor.promised = server.acceptor.promised.max(Some(ballot));
                    server.acceptor.accepted = Some((ballot, value));
                    server.acceptor.is_saved = true;
                }
            }
        }
        server
    }

    fn step(&mut self, input: Input<Self>, turn: &mut Turn<'_, Self>) {
        match input {
            Input::Request(value) => self.propose(value, turn),
            Input::Timer(Timer::Patience) => self.try_again(turn),
            Input::Stored(Record::Tried(ballot)) => self.ask_for_promises(ballot, turn),
            Input::Stored(answer) => self.answer_is_stored(answer, turn),
            Input::Message { from, message } => match message {
                Message::Prepare(ballot) => self.take_prepare(from, ballot, turn),
                Message::Promise(ballot, accepted) => {
                    self.count_promise(from, ballot, accepted, turn);
                }
                Message::Accept(ballot, value) => self.take_accept(from, ballot, value, turn),
                Message::Accepted(ballot, value) => self.count_accepted(from, ballot, value, turn),
                Message::Refuse(ballot, promised) => {
                    self.take_refusal(from, ballot, promised, turn);
                }
                Message::Chosen(value) => self.learn(value, turn),
            },
        }
    }

    fn requests(&self) -> &'static [Value] {
        Value::ALL
    }

    fn outline(&self) -> Outline<State> {
        let mut states = Vec::new();
        states.extend(self.learned.map(|_| State::Learned));
        states.extend(self.proposer.state());
        states.extend(self.acceptor.state());
        if states.is_empty() {
            states.push(State::Idle);
        }
        let value = self
            .learned
            .or(self.acceptor.accepted.map(|(_, value)| value));
        states.extend(value.map(|value| match value {
            Value::Red => State::Red,
            Value::Green => State::Green,
            Value::Blue => State::Blue,
        }));
        Outline {
            part: "server",
            badge: value.map_or_else(|| "–".into(), |value| value.word().into()),
            number: value.map_or(0, Value::number),
            stance: match states[0] {
                State::Preparing => Stance::Undecided,
                State::Proposing => Stance::Leads,
                _ => Stance::Calm,
            },
            states,
        }
    }

    fn volatile(&self) -> Vec<String> {
        let learned = self
            .learned
            .map(|it| format!("the news that {} is chosen", it.word()));
        let proposal = self.proposer.wanted.filter(|_| learned.is_none());
        let proposal = proposal.map(|it| format!("the request to propose {}", it.word()));
        learned.into_iter().chain(proposal).collect()
    }

    fn number_of(record: &Record) -> u64 {
        match record {
            Record::Accepted(_, value) => value.number(),
            Record::Tried(_) | Record::Promised(_) => 0,
        }
    }

    fn tell(cluster: &Cluster<'_, Self>) -> Vec<Sentence> {
        state_line::tell(cluster)
    }

    fn ideas(cluster: &Cluster<'_, Self>) -> Vec<Idea> {
        state_line::ideas(cluster)
    }

    /// Proposers finish by themselves. Every other server learns the value when it is asked to propose.
    fn recovery_check(cluster: &Cluster<'_, Self>) -> Vec<String> {
        let proposers = cluster.servers(|seat| seat.program.is_some_and(Self::is_proposer));
        let mut lines: Vec<_> = proposers
            .iter()
            .map(|id| format!("until {id} learned"))
            .collect();
        // With one of three or more servers silent, S1 still has a majority.
        if let [_, _, .., last] = &cluster.seats[..] {
            lines.push(format!("silence {}", last.id));
            let decide = ["request S1 propose-blue", "until S1 learned"];
            let mend = ["restart all", "heal all", "network normal"];
            lines.extend(decide.into_iter().chain(mend).map(str::to_owned));
        }
        for seat in &cluster.seats {
            lines.push(format!("request {} propose-blue", seat.id));
            lines.push(format!("until {} learned", seat.id));
        }
        lines
    }
}
