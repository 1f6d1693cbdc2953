//! One node of the ring. It knows its own pointers and what messages tell it, and nothing else.
//!
//! A node asks by calls. A call is sent twice, and a node that answers neither copy is taken for dead.

mod keys;
mod lookup;
mod stabilize;

use imbl::OrdMap;

use super::circle::{BITS, Key, Peer, Position};
use super::fact::Fact;
use super::settings::Config;
use super::wire::{Body, Entry, Packet, Response};
use crate::ids::{ConnectionId, ServerId};
use crate::random::Bits;
use crate::sorted::SortedMap;
use crate::time::Time;

pub(super) use lookup::Errand;
use lookup::Lookup;

/// The clock and the outputs of a server, for one step of a node.
pub(super) struct Io<'a> {
    pub(super) now: Time,
    pub(super) random: Bits,
    pub(super) config: &'a Config,
    /// Since when each server runs that has crashed once; [`Time::MAX`] while it is down.
    pub(super) uptimes: &'a SortedMap<ServerId, Time>,
    pub(super) out: Vec<Effect>,
}

pub(super) enum Effect {
    Send(ServerId, Packet),
    Respond(ConnectionId, Response),
    Tell(Fact),
}

impl Io<'_> {
    fn tell(&mut self, fact: Fact) {
        self.out.push(Effect::Tell(fact));
    }

    /// The reliable failure detector of Zave's model. Only the end of a `lookup` uses it: the question whether
    /// the owner is alive is simulated only if the answer is no, so stored runs keep their timing.
    fn has_crashed(&self, peer: Peer) -> bool {
        self.uptimes
            .get(&peer.server)
            .is_some_and(|since| peer.boot() < *since)
    }
}

/// What the correctness of the ring depends on.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Pointers {
    pub(super) own: Peer,
    pub(super) predecessor: Peer,
    /// Empty until the node has joined.
    pub(super) successors: Vec<Peer>,
    /// The last successor that it took for dead.
    pub(super) dropped: Option<Peer>,
    pub(super) is_handing_over: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Node {
    pub(super) pointers: Pointers,
    pub(super) fingers: [Option<Peer>; BITS],
    pub(super) store: OrdMap<Key, Entry>,
    next_finger: usize,
    next_round: Time,
    calls: SortedMap<u64, Call>,
    calls_made: u64,
}

/// A question without an answer.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Call {
    server: ServerId,
    packet: Packet,
    deadline: Time,
    is_repeated: bool,
    task: Task,
}

/// What a call is for.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Task {
    /// Step 1 of stabilising.
    AskSuccessor,
    /// Step 2: the successor has named a closer node.
    AskCandidate,
    /// This node takes the predecessor's place if the predecessor is dead.
    CheckPredecessor(Peer),
    Handover,
    Hop(Lookup),
    /// The last step of an operation: the path so far, and the owner that is asked.
    Access(Errand, Vec<ServerId>, Peer),
    /// The last step of a `lookup`: the path so far, and the owner that is asked, followed by its successors.
    Confirm(Errand, Vec<ServerId>, Vec<Peer>),
}

impl Node {
    /// A node outside the ring. It tries to join in its first round.
    pub(super) fn new(own: Peer, first_round: Time) -> Self {
        Self {
            pointers: Pointers {
                own,
                predecessor: own,
                successors: Vec::new(),
                dropped: None,
                is_handing_over: false,
            },
            fingers: [None; BITS],
            store: OrdMap::new(),
            next_finger: 0,
            next_round: first_round,
            calls: SortedMap::new(),
            calls_made: 0,
        }
    }

    pub(super) const fn position(&self) -> Position {
        self.pointers.own.position
    }

    pub(super) const fn server(&self) -> ServerId {
        self.pointers.own.server
    }

    pub(super) const fn is_member(&self) -> bool {
        !self.pointers.successors.is_empty()
    }

    /// The first successor of a member.
    pub(super) fn successor(&self) -> Peer {
        self.pointers.successors[0]
    }

    /// The finger table that a reader sees, with one finger for each bit of the ring.
    pub(super) fn shown_fingers(&self) -> impl Iterator<Item = Option<Peer>> {
        self.fingers[self.pointers.own.shift.into()..]
            .iter()
            .copied()
    }

    pub(super) fn next_deadline(&self) -> Time {
        let deadlines = self.calls.values().map(|it| it.deadline);
        deadlines.fold(self.next_round, Time::min)
    }

    pub(super) fn on_timer(&mut self, io: &mut Io<'_>) {
        let now = io.now;
        let is_due = |_: &u64, call: &mut Call| call.deadline <= now;
        let due: Vec<_> = self.calls.extract_if(.., is_due).collect();
        for (number, mut call) in due {
            if call.is_repeated {
                self.on_silence(call, io);
            } else {
                (call.is_repeated, call.deadline) = (true, now + io.config.timeout.fraction(1, 2));
                io.out.push(Effect::Send(call.server, call.packet.clone()));
                self.calls.insert(number, call);
            }
        }
        if self.next_round <= now {
            // The spread keeps nodes from running in step.
            let quarters = |count| io.config.period.fraction(count, 4);
            self.next_round = now + io.random.between(quarters(3), quarters(5));
            if self.is_member() {
                self.stabilize(io);
                self.fix_finger(io);
            } else {
                self.join(io);
            }
        }
    }

    pub(super) fn on_message(&mut self, packet: Packet, io: &mut Io<'_>) {
        let answer = match packet.body {
            Body::Find { target, for_finger } => Body::Route {
                route: self.route(target),
                for_finger,
            },
            Body::Stabilize => Body::Neighbors {
                predecessor: self.pointers.predecessor,
                successors: self.pointers.successors.clone(),
            },
            Body::Notify => return self.rectify(packet.from, io),
            Body::Handover(entries) => self.take_over(entries, io),
            Body::Access(operation) => self.access(operation, io),
            _ => return self.on_answer(packet, io),
        };
        self.send(packet.from, packet.call, answer, io);
    }

    fn on_answer(&mut self, answer: Packet, io: &mut Io<'_>) {
        let Some(call) = self.calls.remove(&answer.call) else {
            return;
        };
        let from = answer.from;
        match (call.task, answer.body) {
            (Task::Hop(lookup), Body::Route { route, .. }) => {
                self.handle_route(lookup, from, route, io);
            }
            (
                Task::AskSuccessor | Task::AskCandidate,
                Body::Neighbors {
                    predecessor,
                    successors,
                },
            ) => self.handle_neighbors(from, predecessor, &successors, io),
            (Task::Handover, _) => self.finish_handover(&call.packet.body, io),
            (Task::Access(errand, path, owner), body) => errand.finish(path, owner, body, io),
            (Task::Confirm(errand, path, _), _) => errand.finish(path, from, Body::Done(None), io),
            _ => {}
        }
    }

    fn on_silence(&mut self, call: Call, io: &mut Io<'_>) {
        let silent = call.packet.to;
        for finger in &mut self.fingers {
            finger.take_if(|it| Some(it.position) == silent);
        }
        match call.task {
            Task::AskSuccessor => self.drop_successor(io),
            Task::AskCandidate => self.notify(io),
            Task::CheckPredecessor(candidate) => {
                if silent == Some(self.pointers.predecessor.position) {
                    self.set_predecessor(candidate, true, io);
                }
            }
            Task::Handover => self.restart_handover(io),
            Task::Hop(lookup) => self.next_hop(lookup, io),
            Task::Access(errand, ..) => errand.fail(io),
            Task::Confirm(errand, path, owners) => {
                io.tell(Fact::PassedOver(call.server, errand.clone()));
                self.confirm_owner(errand, path, &owners[1..], io);
            }
        }
    }

    fn send(&self, to: Peer, call: u64, body: Body, io: &mut Io<'_>) {
        let packet = Packet {
            from: self.pointers.own,
            to: Some(to.position),
            call,
            body,
        };
        io.out.push(Effect::Send(to.server, packet));
    }

    fn call(&mut self, to: Peer, body: Body, task: Task, io: &mut Io<'_>) {
        self.call_server(to.server, Some(to.position), body, task, io);
    }

    fn call_server(
        &mut self,
        server: ServerId,
        to: Option<Position>,
        body: Body,
        task: Task,
        io: &mut Io<'_>,
    ) {
        self.calls_made += 1;
        let packet = Packet {
            from: self.pointers.own,
            to,
            call: self.calls_made,
            body,
        };
        io.out.push(Effect::Send(server, packet.clone()));
        let call = Call {
            server,
            packet,
            deadline: io.now + io.config.timeout.fraction(1, 2),
            is_repeated: false,
            task,
        };
        self.calls.insert(self.calls_made, call);
    }

    fn is_waiting(&self, is_task: impl Fn(&Task) -> bool) -> bool {
        self.calls.values().any(|it| is_task(&it.task))
    }
}
