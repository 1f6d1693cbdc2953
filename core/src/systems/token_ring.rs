//! A token ring: the servers pass a token on, and only the server that has it may print.

use std::fmt;

use super::{
    Cluster, Idea, Input, Invariant, Manual, Outline, Program, Speech, Stance, Start, Turn, named,
};
use crate::explain::{Clash, Explain, Property, Rule, Weight};
use crate::ids::ServerId;
use crate::message_kinds::message_kinds;
use crate::rules::rules;
use crate::sentence::{Sentence, Urgency, words};

/// The only message: the token, with the number of times that it was passed on.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Message(pub u32);

message_kinds! {
    /// The kind of a message.
    MessageKind {
        /// The token.
        Token = asks("Token", "T", Family::Append, Purpose::Replication),
            "F gives the token to T.";
    }
}

impl Speech for Message {
    type Kind = MessageKind;

    fn kind(&self) -> MessageKind {
        MessageKind::Token
    }

    fn says_yes(&self) -> Option<bool> {
        None
    }

    fn number(&self) -> u64 {
        self.0.into()
    }

    fn fields(&self) -> Vec<(&'static str, String)> {
        vec![("pass", self.0.to_string())]
    }
}

/// What a server writes to its disk: how often the token had been passed on when the server got it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Record(pub u32);

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "token {}", self.0)
    }
}

named! {
    /// What a reader can ask a server to do.
    Request {
        Print "print" "the server prints as soon as it has the token";
    }
}

named! {
    /// The timers.
    Timer {
        Pass "pass" "the server keeps the token, or waits for a sign that the next one has it";
    }
}

named! {
    /// What can be said of a server.
    State {
        Holds "holds" "the server has the token and may print";
        Waits "waits" "the server does not have the token";
    }
}

rules! {
    /// Without it, a token that the network delivers twice becomes two tokens.
    newest_token NEWEST_TOKEN
        "a server takes a token only if it was passed on more often than the last one that the server had",
        "docs/development/your-own-system.md";
}

/// Something that happened in a server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[allow(missing_docs)] // the sentence of each variant, below, says what it is
pub enum Fact {
    Took,
    Passed { to: ServerId },
    Printed,
}

impl Explain for Fact {
    fn what(&self) -> String {
        match self {
            Self::Took => "has the token".into(),
            Self::Passed { to } => format!("passes the token on to {to}"),
            Self::Printed => "prints".into(),
        }
    }

    fn why(&self) -> Option<String> {
        matches!(self, Self::Printed).then(|| "it has the token".into())
    }

    fn weight(&self) -> Weight {
        match self {
            Self::Printed => Weight::Turn,
            _ => Weight::Step,
        }
    }
}

/// A server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Server {
    id: ServerId,
    next: ServerId,
    rules: Rules,
    /// How often the last token was passed on that it had.
    passes: u32,
    holds: bool,
    wants: bool,
}

impl Server {
    /// The token arrives. The server writes that down first: a server that restarts must know which token it had.
    fn receive(&mut self, passes: u32, turn: &mut Turn<'_, Self>) {
        if passes > self.passes || !self.rules.newest_token {
            self.passes = self.passes.max(passes);
            turn.write(Record(passes));
            turn.stop(Timer::Pass);
        }
    }

    fn take(&mut self, turn: &mut Turn<'_, Self>) {
        self.holds = true;
        turn.tell(Fact::Took);
        if std::mem::take(&mut self.wants) {
            turn.tell(Fact::Printed);
        }
        turn.set(Timer::Pass, turn.timeouts.token_hold);
    }

    /// The message may be lost, so it is sent again until the token has come round.
    fn pass(&mut self, turn: &mut Turn<'_, Self>) {
        if std::mem::take(&mut self.holds) {
            turn.tell(Fact::Passed { to: self.next });
        }
        turn.send(self.next, Message(self.passes + 1));
        turn.set(Timer::Pass, turn.timeouts.token_resend);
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
    type Memory = ();

    const MANUAL: Manual = Manual {
        title: "Token ring",
        about: "The servers pass a token on, and only the server that has it may print",
        servers: 2..=u16::MAX,
    };
    const INVARIANTS: &'static [Invariant<Self>] = &[Invariant {
        property: Property {
            name: "one_token",
            title: "One token",
            rule: Rule {
                text: "at most one server has the token",
                source: "docs/development/your-own-system.md",
            },
        },
        check: one_token,
    }];

    fn boot(start: Start<'_, Self>, turn: &mut Turn<'_, Self>) -> Self {
        let mut server = Self {
            id: start.id,
            next: ServerId::new(start.id.number() % start.servers + 1),
            rules: start.rules,
            passes: 0,
            holds: false,
            wants: false,
        };
        match start.records.last() {
            // It may have passed the token on before it crashed, or not. Its neighbour knows.
            Some(Record(passes)) => {
                server.passes = *passes;
                server.pass(turn);
            }
            // The token begins at S1.
            None if server.id == ServerId::new(1) => server.receive(1, turn),
            None => {}
        }
        server
    }

    fn step(&mut self, input: Input<Self>, turn: &mut Turn<'_, Self>) {
        match input {
            Input::Message { message, .. } => self.receive(message.0, turn),
            Input::Stored(_) => self.take(turn),
            Input::Timer(Timer::Pass) => self.pass(turn),
            Input::Request(Request::Print) if self.holds => turn.tell(Fact::Printed),
            Input::Request(Request::Print) => self.wants = true,
        }
    }

    fn requests(&self) -> &'static [Request] {
        &[Request::Print]
    }

    fn outline(&self) -> Outline<State> {
        Outline {
            part: "server",
            states: vec![if self.holds {
                State::Holds
            } else {
                State::Waits
            }],
            badge: if self.holds { "T" } else { "–" }.into(),
            number: self.passes.into(),
            stance: if self.holds {
                Stance::Leads
            } else {
                Stance::Calm
            },
        }
    }

    fn number_of(record: &Record) -> u64 {
        record.0.into()
    }

    fn tell(cluster: &Cluster<'_, Self>) -> Vec<Sentence> {
        let programs = cluster.seats.iter().filter_map(|seat| seat.program);
        let holder = programs.into_iter().find(|program| program.holds);
        let parts = match holder {
            Some(holder) => words![holder.id, " has the token and may print."],
            None => words!["The token is on its way, or lost."],
        };
        vec![Sentence::of_system(Urgency::Calm, parts)]
    }

    fn ideas(cluster: &Cluster<'_, Self>) -> Vec<Idea> {
        let ids = cluster.seats.iter().map(|seat| seat.id);
        ids.map(|id| Idea::new(format!("crash {id}"), format!("crash {id}")))
            .collect()
    }

    fn recovery_check(cluster: &Cluster<'_, Self>) -> Vec<String> {
        let ids = cluster.seats.iter().map(|seat| seat.id);
        ids.map(|id| format!("until {id} holds")).collect()
    }
}

fn one_token(cluster: &Cluster<'_, Server>, (): &mut ()) -> Result<(), Clash> {
    let seats = cluster.seats.iter();
    let mut holders = seats.filter(|seat| seat.program.is_some_and(|it| it.holds));
    let (Some(first), Some(second)) = (holders.next(), holders.next()) else {
        return Ok(());
    };
    let fact = || "has the token".to_owned();
    Err(Clash {
        what: format!("{} and {} both have the token", first.id, second.id),
        facts: [(first.id, fact()), (second.id, fact())],
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::systems::Plan;
    use crate::systems::tests::{S3, every_rule_is_needed};

    #[test]
    fn there_is_one_token_in_every_order_and_not_without_the_rule() {
        every_rule_is_needed::<Server>(|_| Plan {
            servers: 3,
            rules: Rules::default(),
            requests: vec![(S3, Request::Print)],
            crashes: 1,
            within: |server| server.passes <= 5,
            lost: |_| false,
            most: 500_000,
        });
    }
}
