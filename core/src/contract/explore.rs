//! Visits every state that a small cluster can get into.
//!
//! Servers take in messages, timers, disk confirmations and requests in every order. A message that was sent once can
//! arrive at any time, more than once or never, so loss, doubling and overtaking are all in it. Time does not count:
//! a timer that is set may ring at once.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::{Cluster, Input, Named, Output, Program, Seat, Start, Timeouts, Turn};
use crate::digest::Digest;
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::random::Bits;
use crate::time::Time;

/// What can happen in the runs that are visited.
#[derive(Clone, Debug)]
pub struct Plan<P: Program> {
    /// How many servers there are.
    pub servers: u16,
    /// The rules that are in force.
    pub rules: P::Rules,
    /// What readers ask for: each request once, at any time.
    pub requests: Vec<(Endpoint, P::Request)>,
    /// How many times a server may crash, all together. It may restart at any time.
    pub crashes: usize,
    /// States in which this does not hold of every server are not visited.
    pub within: fn(&P) -> bool,
    /// Messages that never arrive: those that make no difference to what is looked for.
    pub lost: fn(&P::Message) -> bool,
    /// The most states that are visited.
    pub most: usize,
}

/// What came of it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Found {
    /// How many different states were visited.
    pub states: usize,
    /// Whether these were all.
    pub is_complete: bool,
    /// The first invariant that did not hold, and a shortest way to get there.
    pub violation: Option<(&'static str, Vec<String>)>,
}

/// One machine.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Machine<P: Program> {
    program: Option<P>,
    records: Vec<P::Record>,
    unsaved: VecDeque<P::Record>,
    timers: BTreeSet<P::Timer>,
}

/// One state of the whole cluster.
#[derive(Clone, Hash, Debug)]
struct State<P: Program> {
    /// The servers, and then the clients.
    machines: Vec<Machine<P>>,
    /// Every message that was ever sent, by its digest.
    sent: BTreeMap<u64, (Endpoint, Endpoint, P::Message)>,
    /// The requests that are still to come, by their place in the plan.
    requests: BTreeSet<usize>,
    crashes: usize,
    memory: P::Memory,
}

/// Something that can happen.
#[derive(Clone, Debug)]
enum Event<P: Program> {
    Arrives(Endpoint, Endpoint, P::Message),
    Rings(Endpoint, P::Timer),
    Stores(ServerId),
    Asks(usize, Endpoint, P::Request),
    Crashes(ServerId),
    Restarts(ServerId),
}

impl<P: Program> Plan<P> {
    /// The place of a server or client among the machines.
    fn place(&self, who: Endpoint) -> usize {
        match who {
            Endpoint::Server(server) => server.position(),
            Endpoint::Client(client) => usize::from(self.servers) + client.position(),
        }
    }
}

impl<P: Program> Event<P> {
    fn told(&self) -> String {
        match self {
            Self::Arrives(from, to, message) => format!("{from} → {to}: {message:?}"),
            Self::Rings(who, timer) => format!("{who}: timer {}", timer.name()),
            Self::Stores(server) => format!("{server}: the disk confirms a record"),
            Self::Asks(_, who, request) => format!("request {who} {}", request.name()),
            Self::Crashes(server) => format!("crash {server}"),
            Self::Restarts(server) => format!("restart {server}"),
        }
    }
}

/// Visits all states, those that are fewest steps away first, until an invariant does not hold.
pub fn explore<P: Program>(plan: &Plan<P>) -> Found {
    let mut first = State {
        machines: Vec::new(),
        sent: BTreeMap::new(),
        requests: (0..plan.requests.len()).collect(),
        crashes: plan.crashes,
        memory: P::Memory::default(),
    };
    let machine = |program| Machine {
        program,
        records: Vec::new(),
        unsaved: VecDeque::new(),
        timers: BTreeSet::new(),
    };
    let servers = (0..plan.servers).map(|_| machine(None));
    let clients = P::CLIENTS
        .into_iter()
        .flat_map(|it| it.all(plan.servers, plan.rules));
    let clients = clients.map(|(_, client)| machine(Some(client)));
    first.machines.extend(servers.chain(clients));
    for number in 1..=plan.servers {
        first.boot(plan, ServerId::new(number));
    }
    first.settle(plan);
    let mut seen = BTreeSet::from([Digest::of(&first)]);
    // How each state was reached: from which one, and by what.
    let mut ways: Vec<Option<(usize, Event<P>)>> = vec![None];
    let mut waiting = VecDeque::from([(0, first)]);
    while let Some((place, state)) = waiting.pop_front() {
        for event in state.events(plan) {
            let mut next = state.clone();
            next.take(plan, &event);
            next.settle(plan);
            let mut programs = next.machines.iter().filter_map(|it| it.program.as_ref());
            if !programs.all(plan.within) || !seen.insert(Digest::of(&next)) {
                continue;
            }
            ways.push(Some((place, event)));
            let violated = next.check(plan);
            let is_complete = ways.len() < plan.most;
            if violated.is_some() || !is_complete {
                return Found {
                    states: ways.len(),
                    is_complete: is_complete && violated.is_none(),
                    violation: violated.map(|name| (name, way_to(&ways, ways.len() - 1))),
                };
            }
            waiting.push_back((ways.len() - 1, next));
        }
    }
    Found {
        states: ways.len(),
        is_complete: true,
        violation: None,
    }
}

fn way_to<P: Program>(ways: &[Option<(usize, Event<P>)>], mut place: usize) -> Vec<String> {
    let mut way = Vec::new();
    while let Some((before, event)) = &ways[place] {
        way.push(event.told());
        place = *before;
    }
    way.reverse();
    way
}

impl<P: Program> State<P> {
    /// Everything that can happen now.
    fn events(&self, plan: &Plan<P>) -> Vec<Event<P>> {
        let mut events = Vec::new();
        let is_up = |who: Endpoint| self.machines[plan.place(who)].program.is_some();
        for (from, to, message) in self.sent.values().filter(|(_, to, _)| is_up(*to)) {
            events.push(Event::Arrives(*from, *to, message.clone()));
        }
        for (place, machine) in self.machines.iter().enumerate() {
            let who = Endpoint::at(place, plan.servers);
            events.extend(machine.timers.iter().map(|timer| Event::Rings(who, *timer)));
            let Endpoint::Server(id) = who else {
                continue;
            };
            if machine.program.is_none() {
                events.push(Event::Restarts(id));
                continue;
            }
            if !machine.unsaved.is_empty() {
                events.push(Event::Stores(id));
            }
            if self.crashes > 0 {
                events.push(Event::Crashes(id));
            }
        }
        for place in &self.requests {
            let (who, request) = plan.requests[*place];
            if is_up(who) {
                events.push(Event::Asks(*place, who, request));
            }
        }
        events
    }

    fn take(&mut self, plan: &Plan<P>, event: &Event<P>) {
        match event {
            Event::Arrives(from, to, message) => {
                let message = message.clone();
                match *from {
                    Endpoint::Server(from) => {
                        self.step(plan, *to, Input::Message { from, message });
                    }
                    Endpoint::Client(client) => self.turn(plan, *to, |program, turn| {
                        if let Some(clients) = P::CLIENTS {
                            (clients.serve)(program, client, message, turn);
                        }
                    }),
                }
            }
            Event::Rings(who, timer) => {
                self.machines[plan.place(*who)].timers.remove(timer);
                self.step(plan, *who, Input::Timer(*timer));
            }
            Event::Stores(server) => {
                let machine = &mut self.machines[server.position()];
                if let Some(record) = machine.unsaved.pop_front() {
                    machine.records.push(record.clone());
                    self.step(plan, (*server).into(), Input::Stored(record));
                }
            }
            Event::Asks(place, who, request) => {
                self.requests.remove(place);
                self.step(plan, *who, Input::Request(*request));
            }
            Event::Crashes(server) => {
                self.crashes -= 1;
                let machine = &mut self.machines[server.position()];
                machine.program = None;
                machine.unsaved.clear();
                machine.timers.clear();
            }
            Event::Restarts(server) => self.boot(plan, *server),
        }
    }

    fn boot(&mut self, plan: &Plan<P>, id: ServerId) {
        let mut outputs = Vec::new();
        let mut turn = turn(&mut outputs);
        let machine = &mut self.machines[id.position()];
        let start = Start {
            id,
            servers: plan.servers,
            records: &machine.records,
            rules: plan.rules,
        };
        machine.program = Some(P::boot(start, &mut turn));
        self.carry_out(plan, id.into(), outputs);
    }

    /// Where no server can crash any more, nobody can tell a slow disk from a slow message: records are confirmed
    /// at once.
    fn settle(&mut self, plan: &Plan<P>) {
        while self.crashes == 0 {
            let mut machines = self.machines.iter_mut().enumerate();
            let next = machines.find_map(|(position, machine)| {
                let record = machine.unsaved.pop_front()?;
                machine.records.push(record.clone());
                Some((ServerId::from_position(position), record))
            });
            let Some((id, record)) = next else {
                return;
            };
            self.step(plan, id.into(), Input::Stored(record));
        }
    }

    fn step(&mut self, plan: &Plan<P>, who: Endpoint, input: Input<P>) {
        self.turn(plan, who, |program, turn| program.step(input, turn));
    }

    /// Lets a program that is up do something.
    fn turn(&mut self, plan: &Plan<P>, who: Endpoint, does: impl FnOnce(&mut P, &mut Turn<'_, P>)) {
        let mut outputs = Vec::new();
        if let Some(program) = &mut self.machines[plan.place(who)].program {
            does(program, &mut turn(&mut outputs));
        }
        self.carry_out(plan, who, outputs);
    }

    fn carry_out(&mut self, plan: &Plan<P>, who: Endpoint, outputs: Vec<Output<P>>) {
        let machine = &mut self.machines[plan.place(who)];
        for output in outputs {
            match output {
                Output::Send(_, message) if (plan.lost)(&message) => {}
                Output::Send(to, message) => {
                    let sent = (who, to, message);
                    self.sent.insert(Digest::of(&sent).0, sent);
                }
                Output::Timer(timer, Some(_)) => {
                    machine.timers.insert(timer);
                }
                Output::Timer(timer, None) => {
                    machine.timers.remove(&timer);
                }
                Output::Write(record) => machine.unsaved.push_back(record),
                Output::Fact(_) | Output::Done(_) => {}
            }
        }
    }

    /// The first invariant that does not hold.
    fn check(&mut self, plan: &Plan<P>) -> Option<&'static str> {
        let (servers, clients) = self.machines.split_at(plan.servers.into());
        let seats = servers.iter().enumerate().map(|(position, machine)| Seat {
            id: ServerId::from_position(position),
            program: machine.program.as_ref(),
            is_paused: false,
            records: &machine.records,
        });
        let clients = clients
            .iter()
            .enumerate()
            .filter_map(|(position, machine)| {
                let id = ClientId::from_position(position)?;
                Some((id, machine.program.as_ref()?))
            });
        let cluster = Cluster {
            seats: seats.collect(),
            clients: clients.collect(),
            cuts: Vec::new(),
            rules: plan.rules,
        };
        let memory = &mut self.memory;
        let mut all = P::INVARIANTS.iter();
        let violated = all.find(|invariant| (invariant.check)(&cluster, memory).is_err());
        violated.map(|invariant| invariant.property.name)
    }
}

/// Time stands still: a timer may ring whenever it is set.
fn turn<P: Program>(outputs: &mut Vec<Output<P>>) -> Turn<'_, P> {
    let (now, random) = (Time::ZERO, Bits(0));
    Turn {
        now,
        random,
        timeouts: Timeouts::default(),
        outputs,
    }
}
