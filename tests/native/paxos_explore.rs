//! Three Multi-Paxos replicas in every order of events, within small bounds.
//!
//! Time stands still and leases have no length, so that any replica may campaign at any moment. A lost message is one
//! that has not arrived yet.

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::rc::Rc;
use std::sync::Arc;

use quorumscope_core::digest::Digest;
use quorumscope_core::ids::ServerId;
use quorumscope_core::paxos::{
    Configuration, Durable, Input, Message, Output, Payload, Replica, Rules, Settings, Slot, Timer,
    Token, Value, Write,
};
use quorumscope_core::random::Bits;
use quorumscope_core::time::{Duration, Time};
use quorumscope_tests::search::{Explored, Reach, System, Violation, explore};

const SERVERS: usize = 3;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Command(u8);

impl Payload for Command {
    type Image = ();

    fn size(&self) -> usize {
        1
    }

    fn image_size((): &()) -> u64 {
        0
    }
}

/// How many more events of each kind may happen.
#[derive(Clone, Copy, Hash, Debug, Default)]
struct Left {
    timeouts: u8,
    commands: u8,
    crashes: u8,
    wipes: u8,
    heartbeats: u8,
}

#[derive(Clone, Copy, Debug)]
struct Bounds {
    rules: Rules,
    /// Whether S1 is master at the start, with nothing on its way.
    is_led: bool,
    left: Left,
}

#[derive(Clone, Copy, Debug)]
enum Event {
    Deliver(Digest),
    Timeout(usize),
    Heartbeat(usize),
    Propose(usize),
    Store(usize),
    Restart(usize),
    Wipe(usize),
}

#[derive(Clone, Hash)]
struct Server {
    replica: Replica<Command>,
    disk: Durable<Command>,
    writes: Vec<(Token, Write<Command>)>,
}

type Letter = (ServerId, ServerId, Message<Command>);

#[derive(Clone)]
struct Cell {
    /// Each with its digest, because an event changes only one.
    servers: [(Digest, Rc<Server>); SERVERS],
    network: BTreeMap<Digest, Rc<Letter>>,
    left: Left,
    /// The value that was first executed in each slot.
    chosen: Vec<Arc<Value<Command>>>,
    violation: Option<Violation>,
}

impl Hash for Cell {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let servers = self.servers.iter().map(|(digest, _)| digest);
        servers
            .chain(self.network.keys())
            .for_each(|it| it.hash(state));
        (self.left, &self.chosen, &self.violation).hash(state);
    }
}

fn boot(position: usize, rules: Rules, disk: Durable<Command>) -> Server {
    let mut settings = Settings::default();
    (settings.lease, settings.alpha) = (Duration::ZERO, 2);
    let id = ServerId::from_position(position);
    let members = Configuration::new((0..SERVERS).map(ServerId::from_position), []);
    let out = &mut Vec::new();
    let replica = Replica::boot(
        id,
        members,
        settings,
        rules,
        disk.clone(),
        Time::ZERO,
        Bits(0),
        out,
    );
    Server {
        replica,
        disk,
        writes: Vec::new(),
    }
}

impl Server {
    fn step(&mut self, input: Input<Command>, out: &mut Vec<Output<Command>>) {
        self.replica.step(Time::ZERO, Bits(0), input, out);
    }

    fn store(&mut self, out: &mut Vec<Output<Command>>) {
        let writes = std::mem::take(&mut self.writes);
        for (_, write) in &*writes {
            self.disk.apply(write);
        }
        if let Some((token, _)) = writes.last() {
            self.step(Input::Stored(*token), out);
        }
    }
}

impl Cell {
    fn act(&mut self, position: usize, act: impl FnOnce(&mut Server, &mut Vec<Output<Command>>)) {
        let (mut server, mut out) = ((*self.servers[position].1).clone(), Vec::new());
        act(&mut server, &mut out);
        loop {
            for output in out.drain(..) {
                match output {
                    Output::Persist { token, write } => server.writes.push((token, write)),
                    Output::Send { to, message } => {
                        let letter = (server.replica.id(), to, message);
                        self.network.insert(Digest::of(&letter), Rc::new(letter));
                    }
                    _ => {}
                }
            }
            // A slow disk differs from a slow network only if a crash can still come.
            if self.left.crashes > 0 || server.writes.is_empty() {
                break;
            }
            server.store(&mut out);
        }
        self.compare(&server.replica);
        self.servers[position] = (Digest::of(&server), Rc::new(server));
    }

    fn compare(&mut self, replica: &Replica<Command>) {
        for (place, slot) in (1..=replica.executed().number()).enumerate() {
            let value = replica.log().get(Slot::new(slot)).map(|it| &it.value);
            let property = match (value, self.chosen.get(place)) {
                (None, _) => "executed without gaps",
                (Some(value), Some(chosen)) if value != chosen => "one chosen value",
                (Some(value), None) => {
                    self.chosen.push(value.clone());
                    continue;
                }
                _ => continue,
            };
            let what = format!("{} has executed {value:?} in slot {slot}", replica.id());
            self.violation = Some(Violation { property, what });
            return;
        }
    }

    fn happen(&mut self, event: Event, rules: Rules) {
        let left = &mut self.left;
        match event {
            Event::Deliver(digest) => {
                let (from, to, message) = (*self.network.remove(&digest).unwrap()).clone();
                self.act(to.position(), |it, out| {
                    it.step(Input::Message { from, message }, out);
                });
            }
            Event::Timeout(at) => {
                left.timeouts -= 1;
                self.act(at, |it, out| it.step(Input::Timer(Timer::Election), out));
            }
            Event::Heartbeat(at) => {
                left.heartbeats -= 1;
                self.act(at, |it, out| it.step(Input::Timer(Timer::Heartbeat), out));
            }
            Event::Propose(at) => {
                left.commands -= 1;
                let command = Command(left.commands);
                self.act(at, |it, out| {
                    it.replica.propose(Time::ZERO, command, out).unwrap();
                });
            }
            Event::Store(at) => self.act(at, Server::store),
            Event::Restart(at) => {
                left.crashes -= 1;
                self.act(at, |it, _| *it = boot(at, rules, it.disk.clone()));
            }
            Event::Wipe(at) => {
                left.wipes -= 1;
                self.act(at, |it, _| *it = boot(at, rules, it.disk.replacement()));
            }
        }
    }
}

impl System for Cell {
    type Bounds = Bounds;
    type Event = Event;

    fn start(bounds: &Bounds) -> Self {
        let servers = std::array::from_fn(|position| {
            let server = boot(position, bounds.rules, Durable::default());
            (Digest::of(&server), Rc::new(server))
        });
        let mut cell = Self {
            servers,
            network: BTreeMap::new(),
            left: Left {
                timeouts: 1,
                ..Left::default()
            },
            chosen: Vec::new(),
            violation: None,
        };
        if bounds.is_led {
            cell.happen(Event::Timeout(0), bounds.rules);
            while let Some(&digest) = cell.network.keys().next() {
                cell.happen(Event::Deliver(digest), bounds.rules);
            }
        }
        Self {
            left: bounds.left,
            ..cell
        }
    }

    fn events(&self, mut visit: impl FnMut(Event)) {
        self.network
            .keys()
            .for_each(|digest| visit(Event::Deliver(*digest)));
        for (at, (_, server)) in self.servers.iter().enumerate() {
            let (left, reigns) = (self.left, server.replica.reign().is_some());
            let has_timer = server.replica.election_deadline().is_some();
            let events = [
                (left.timeouts > 0 && has_timer, Event::Timeout(at)),
                (left.heartbeats > 0 && !has_timer, Event::Heartbeat(at)),
                (left.commands > 0 && reigns, Event::Propose(at)),
                (!server.writes.is_empty(), Event::Store(at)),
                (left.crashes > 0, Event::Restart(at)),
                (left.wipes > 0, Event::Wipe(at)),
            ];
            events
                .into_iter()
                .filter(|(may, _)| *may)
                .for_each(|(_, event)| visit(event));
        }
    }

    fn after(&self, event: &Event, bounds: &Bounds) -> Option<Self> {
        let mut next = self.clone();
        next.happen(*event, bounds.rules);
        Some(next)
    }

    fn violation(&self) -> Option<Violation> {
        self.violation.clone()
    }

    fn reach(&self) -> Reach {
        let epochs = self
            .chosen
            .iter()
            .filter(|it| matches!(***it, Value::Epoch { .. }));
        Reach {
            committed: self.chosen.len(),
            led: epochs.count(),
        }
    }
}

/// The counts are those of [`Left`], in its order.
fn search(is_led: bool, counts: [u8; 5], without: Option<&str>) -> Explored<Event> {
    let [timeouts, commands, crashes, wipes, heartbeats] = counts;
    let left = Left {
        timeouts,
        commands,
        crashes,
        wipes,
        heartbeats,
    };
    let mut rules = Rules::default();
    if let Some(rule) = without {
        rules.switch(rule, false).unwrap();
    }
    let explored = explore::<Cell>(&Bounds {
        rules,
        is_led,
        left,
    });
    println!(
        "led: {is_led}, {left:?}, without {without:?}: {} states",
        explored.states
    );
    explored
}

fn assert_safe(is_led: bool, counts: [u8; 5]) {
    let explored = search(is_led, counts, None);
    assert!(explored.violation.is_none(), "{:?}", explored.violation);
    // The search went as far as its bounds allow: in some run, every candidate began an epoch.
    let masters = usize::from(counts[0]) + usize::from(is_led);
    assert_eq!(explored.reach.led, masters);
    assert!(explored.reach.committed >= masters + usize::from(counts[1]));
}

fn assert_found(rule: &str, counts: [u8; 5], property: &str) {
    let found = search(true, counts, Some(rule)).violation;
    assert_eq!(found.map(|(it, _)| it.property), Some(property), "{rule}");
}

#[test]
fn no_order_of_a_few_events_lets_two_values_be_chosen() {
    for counts in [
        [0, 2, 0, 0, 0],
        [0, 1, 1, 0, 0],
        [1, 0, 1, 0, 0],
        [1, 0, 0, 1, 0],
    ] {
        assert_safe(true, counts);
    }
}

#[test]
fn the_search_finds_what_four_rules_are_for() {
    assert_found("execute_in_order", [0, 2, 0, 0, 0], "executed without gaps");
    for rule in [
        "adopt_reported_values",
        "prepare_before_accept",
        "chosen_only_own_ballot",
    ] {
        assert_found(rule, [1, 1, 0, 0, 0], "one chosen value");
    }
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn no_order_of_more_events_lets_two_values_be_chosen() {
    assert_safe(false, [1, 1, 0, 0, 0]);
    for counts in [[1, 1, 0, 0, 0], [0, 1, 0, 1, 1], [1, 1, 0, 1, 0]] {
        assert_safe(true, counts);
    }
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn the_search_finds_what_the_rules_about_disks_are_for() {
    assert_found("promise_on_disk", [1, 1, 1, 0, 0], "one chosen value");
    assert_found("acceptance_on_disk", [1, 1, 1, 0, 0], "one chosen value");
    assert_found("lost_disk_abstains", [1, 1, 0, 1, 0], "one chosen value");
}
