//! The world and its event loop. The loop takes the next event that is due, hands it to its recipient, and carries
//! out the effects that the recipient asks for.

mod digest;

use std::sync::Arc;

use super::clients::ClientMachine;
use super::commit::Commit;
use super::diagnosis::Finding;
use super::fact::{Fact, Record, WorldFact};
use super::followed::{Followed, NoEffect};
use super::lies::Lie;
use super::network::Network;
use super::network::client_wires::Wire;
use super::network::in_flight::{Abandonment, Body, Death, Fate, InFlight, Parcel, Tag};
use super::network::messages::BodyKind;
use super::network::peer_wires::{PeerEnd, PeerWires};
use super::node::{Node, Waiting, place_of, timer_at};
use super::probe::Probe;
use super::queue::{Due, Queue};
use super::roster::Roster;
use super::settings::Settings;
use super::zookeeper::sockets::Socket;
use crate::file_server::FileServer;
use crate::ids::{ClientId, ConnectionId, Endpoint, EventId, MessageId, ServerId};
use crate::machine::{self, Input, Output, Timer};
use crate::message_kinds::Purpose;
use crate::raft::AnyReplica;
use crate::raft::Index;
use crate::random::Bits;
use crate::report::Report;
use crate::server::Server;
use crate::sorted::SortedMap;
use crate::spec::Ability;
use crate::time::Time;

/// The server that the last event happened at, and what it did to its log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Touched {
    /// The server.
    pub server: ServerId,
    /// The lowest index of its log that was written or removed.
    pub log_from: Option<Index>,
}

/// What an onlooker remembers of a run, and no server's state shows. Only views and checks read it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Past {
    /// The term and the position of the newest commit. Servers forget it when they restart.
    pub(crate) commit: (u64, u64),
    /// The clients' sessions whose expiry a server has applied. A tree does not show how a session has ended.
    pub(super) expired: Vec<crate::ids::SessionId>,
    /// The latest sessions that owned a znode when a leader found them silent, each with its znodes if they are few.
    pub(crate) silent_owners: std::collections::VecDeque<(crate::ids::SessionId, Arc<[Arc<str>]>)>,
    /// Under Raft: the states that crashed servers would reach again by a long replay.
    pub(super) applied_states: Vec<(ServerId, Arc<crate::server::AppliedState>)>,
    /// The latest sessions that clients have left behind when they were started again.
    pub(super) former_sessions: Vec<(crate::ids::SessionId, ClientId)>,
    /// Under Zab: the latest prospective leader, if a reconfiguration has named it without an election.
    pub(crate) named_leader: Option<ServerId>,
    /// A server that has skipped a client's write, with the numbers of that write and of the write that it applied instead.
    pub(crate) skipped_write: Option<(ServerId, i32, i32)>,
    /// The event of the latest request, and its server before each compaction in that event. A request completes several
    /// writes at once, so one may commit entries and the next compact them. The monitor reads those entries here.
    pub(crate) uncompacted: Vec<std::sync::Arc<(EventId, Node)>>,
    /// The latest requests that were refused for their version or by a list, the newest first.
    pub(super) conflicts: Arc<std::collections::VecDeque<super::zookeeper::conflicts::Conflict>>,
    pub(crate) disturbances: super::disturbances::Disturbances,
    /// The first values that commands have asked to store.
    pub(crate) values: super::values::Values,
    /// Whether an operator has written a configuration file, which can split the cluster in two.
    pub(crate) has_files: bool,
    /// The latest packet that was lost while it waited for its link.
    pub(crate) abandoned: Option<(MessageId, Abandonment)>,
    /// Whether the machine of a crashed server has reset a client's connection, because its first close was lost.
    pub(crate) has_reset_after_crash: bool,
    /// The messages that the reader has released, delayed or duplicated, until their outcome is told.
    pub(super) followed: Vec<Followed>,
    /// Under Raft: what each follower has missed while it was down or cut off.
    pub(super) missed: SortedMap<ServerId, super::catch_up::Missed>,
    /// Under Raft: the latest writes that servers have deleted, each with the server and its index there.
    pub(super) deleted_writes: Vec<(ServerId, u64, (crate::concern::CallKey, crate::raft::Term))>,
}

/// A cluster, its clients, and everything around them, at one instant.
#[derive(Clone, Debug)]
pub struct World {
    pub(super) settings: Settings,
    pub(super) now: Time,
    pub(super) nodes: Vec<Node>,
    pub(super) clients: SortedMap<ClientId, ClientMachine>,
    pub(super) wires: SortedMap<ConnectionId, Wire>,
    pub(super) sockets: SortedMap<ConnectionId, Socket>,
    pub(super) peer_wires: PeerWires,
    pub(super) load: super::load::Slot,
    pub(super) network: Network,
    pub(super) queue: Queue,
    pub(super) roster: Roster,
    pub(super) file_server: Option<Arc<FileServer>>,
    pub(super) direct_writes: Arc<super::direct::DirectWrites>,
    /// The event that is happening, or happened last.
    pub(super) event: EventId,
    /// The latest recorded event that led to it.
    pub(super) cause: Option<EventId>,
    /// Whether a timer has begun it.
    pub(super) is_timer: bool,
    /// Whether it has a record.
    recorded: bool,
    pub(super) touched: Option<Touched>,
    /// The message that the event brought.
    pub(super) arrived: Option<Tag>,
    observed: bool,
    /// The first command that told a server to lie.
    pub(super) first_lie: Option<EventId>,
    /// Present in a replay that looks for exact causes.
    pub(super) probe: Option<Box<Probe>>,
    /// The last command that set an election timer. No link is to blame for that timeout.
    pub(crate) forced_timeout: Option<EventId>,
    commit: Option<Commit>,
    pub(crate) past: Past,
    /// See [`World::foremost`].
    pub(super) foremost: Option<Arc<Node>>,
    records: Vec<Record>,
    pub(super) outputs: Vec<Output>,
    /// What servers took in, while a test wants to know.
    #[cfg(test)]
    pub(super) taken_in: Option<Vec<(ServerId, Input)>>,
}

impl World {
    /// A world in which all servers have just booted, with empty disks or from the given state.
    ///
    /// # Panics
    /// If `settings.servers` is not between 1 and [`MAX_SERVERS`](super::MAX_SERVERS), or none of them
    /// is to vote, or the given state is one that [`script::read`](crate::script::read) refuses.
    pub fn new(settings: Settings) -> Self {
        assert!((1..=super::MAX_SERVERS).contains(&settings.servers));
        let ids = (1..=settings.servers).map(ServerId::new);
        let mut world = Self {
            now: Time::ZERO,
            nodes: ids.clone().map(|id| new_node(id, &settings)).collect(),
            clients: SortedMap::new(),
            wires: SortedMap::new(),
            sockets: SortedMap::new(),
            peer_wires: PeerWires::default(),
            load: super::load::Slot::default(),
            network: Network::new(&settings),
            queue: Queue::default(),
            roster: Roster::default(),
            file_server: settings.file_server.is_on().then(Arc::default),
            direct_writes: Arc::default(),
            event: EventId::new(0),
            cause: None,
            is_timer: false,
            recorded: false,
            touched: None,
            arrived: None,
            observed: true,
            first_lie: None,
            probe: None,
            forced_timeout: None,
            commit: None,
            past: Past::default(),
            foremost: None,
            records: Vec::new(),
            outputs: Vec::new(),
            #[cfg(test)]
            taken_in: None,
            settings,
        };
        let given = world.settings.given.complete(&world.settings);
        let given = given.expect("the given state was checked when its script was read");
        if given.is_empty() {
            let servers = world.settings.servers;
            world.tell(None, WorldFact::Started { servers });
        } else {
            world.write_given_disks(&given);
        }
        for id in ids {
            world.boot(id);
        }
        for server in given.iter().filter(|it| it.committed > 0) {
            world.recall_commit(server);
        }
        // Given replicas of Multi-Paxos all wait for a lease to end. Early timers would make them all stand at that instant.
        let has_slots = !given.is_empty() && world.settings.protocol.has(Ability::Slots);
        if world.settings.protocol.has(Ability::Campaigns) && !has_slots {
            world.hasten_first_timers();
        }
        world.start_load();
        if let Some(system) = world.settings.protocol.system() {
            world.start_system_clients(system);
        }
        world
    }

    /// Stops or starts keeping records. A run is the same either way.
    pub fn observe(&mut self, observed: bool) {
        self.observed = observed;
        self.records.clear();
    }

    /// Takes out what was recorded since the last time.
    pub fn take_records(&mut self) -> Vec<Record> {
        std::mem::take(&mut self.records)
    }

    /// What was recorded since it was last taken out.
    pub fn records(&self) -> &[Record] {
        &self.records
    }

    /// The latest commit of any leader.
    pub const fn latest_commit(&self) -> Option<&Commit> {
        self.commit.as_ref()
    }

    /// Makes the next event happen. `None` when nothing will ever happen again by itself.
    pub fn step(&mut self) -> Option<EventId> {
        while let Some((at, due)) = self.queue.pop() {
            if self.handle(at, due) {
                return Some(self.event);
            }
        }
        None
    }

    /// Makes the next event happen if it is due by `until`; if there is none, it is `until` now.
    pub fn step_until(&mut self, until: Time) -> Option<EventId> {
        while self.queue.next_at().is_some_and(|at| at <= until) {
            let (at, due) = self.queue.pop()?;
            if self.handle(at, due) {
                return Some(self.event);
            }
        }
        self.now = self.now.max(until);
        None
    }

    /// Makes everything happen that is due by `until`, and then it is `until`.
    pub fn run_until(&mut self, until: Time) {
        while self.step_until(until).is_some() {}
    }

    /// Handles what came up in the queue; whether it was an event.
    fn handle(&mut self, at: Time, due: Due) -> bool {
        // A frame can be overdue, because it was held or waited behind another frame. It arrives or dies now.
        let at = at.max(self.now);
        match due {
            Due::Message { slot, plan } if self.stall(at, slot as usize, plan).is_some() => {}
            Due::Message { slot, plan } => {
                let Some(fate) = self.network.decide_fate(at, slot as usize, plan) else {
                    return false;
                };
                let message = self.network.take(slot as usize);
                self.begin(at, message.cause);
                match fate {
                    Fate::Arrives if self.is_followed(message.id) => self.arrive_followed(message),
                    Fate::Arrives => self.arrive(message),
                    Fate::Dies(why) => self.die(&message, why),
                }
            }
            Due::ServerTimer { server, timer } => {
                let alarm = &mut self.nodes[server.position()].alarms[usize::from(timer)];
                let cause = alarm.cause();
                if !alarm.rings(at, due, &mut self.queue) {
                    return false;
                }
                self.begin(at, cause);
                self.is_timer = true;
                self.input(server, Input::Timer(timer_at(timer)));
            }
            Due::Stored(server) => {
                let Some((token, cause)) = self.nodes[server.position()].disk.finish(at) else {
                    return false;
                };
                self.begin(at, cause);
                self.report_snapshot(server);
                self.input(server, Input::Stored(token));
            }
            Due::ClientTimer { client, timer } => {
                return self.client_timer(at, client, timer, due);
            }
            Due::CatchUp(client) => return self.catch_up(at, client),
            Due::Load => return self.load().is_some() && self.handle_load(at),
            Due::Backlog(server) => {
                let node = &mut self.nodes[server.position()];
                if node.paused {
                    return false;
                }
                let Some((waiting, cause)) = node.backlog.pop_front() else {
                    return false;
                };
                if !node.backlog.is_empty() {
                    self.queue.push(at, due);
                }
                self.begin(at, cause);
                match waiting {
                    Waiting::Input(input) => self.step_server(server, *input),
                    Waiting::Packet(message) => self.take_packet(*message),
                }
            }
        }
        true
    }

    /// A new event begins.
    pub(super) fn begin(&mut self, at: Time, cause: Option<EventId>) {
        debug_assert!(self.now <= at, "time does not go back");
        self.now = at;
        self.event = self.event.next();
        self.cause = cause;
        self.is_timer = false;
        self.recorded = false;
        self.touched = None;
        self.arrived = None;
    }

    /// What later events that follow from the present one name as their cause.
    pub(crate) fn origin(&self) -> Option<EventId> {
        if self.recorded || self.probe.is_some() {
            Some(self.event)
        } else {
            self.cause
        }
    }

    /// Records what happened.
    pub(super) fn record(&mut self, who: Option<Endpoint>, fact: Fact) {
        self.recorded = true;
        self.past.disturbances.note(self.now, self.event, &fact);
        if self.observed {
            let (event, time, cause) = (self.event, self.now, self.cause);
            let record = Record {
                event,
                time,
                who,
                cause,
                fact,
            };
            let diagnosis = self.diagnose(&record);
            self.records.push(record);
            self.records.extend(diagnosis);
        }
    }

    /// Puts a record among those of this event. Unlike [`Self::record`], it makes the event no cause of later ones.
    pub(super) fn insert_diagnosis(&mut self, place: usize, record: Record) {
        if self.observed {
            self.records.insert(place, record);
        }
    }

    /// The event changed a machine without a step of its server.
    pub(super) fn touch(&mut self, server: ServerId) {
        self.touched = Some(Touched {
            server,
            log_from: None,
        });
    }

    pub(super) fn tell(&mut self, who: Option<Endpoint>, fact: WorldFact) {
        self.record(who, Fact::World(fact));
    }

    pub(super) fn arrive(&mut self, message: InFlight) {
        self.arrived = Some(message.tag());
        let (Endpoint::Server(from), Endpoint::Server(to)) = (message.from, message.to) else {
            return match message.connection() {
                None => self.arrive_beside(message),
                Some(_) => self.arrive_over_connection(message),
            };
        };
        if matches!(message.body, Body::Wire(..)) {
            return self.arrive_between_servers(message);
        }
        if !self.nodes[to.position()].is_up() {
            return self.die(&message, Death::DeadServer);
        }
        if let Body::Peer(message) = message.body {
            self.input(to, Input::Peer { from, message });
        }
    }

    /// A message dies, and is seen to.
    pub(super) fn die(&mut self, message: &InFlight, why: Death) {
        let place = message.place(self.now);
        self.past.abandoned = message.abandonment().map(|cause| (message.id, cause));
        self.note_death(message.tag(), place, why, || message.body.cargo());
        // The receiver had closed the connection, so nothing breaks: what it sent before still arrives.
        if why != Death::ConnectionClosed {
            self.break_connection_of(message);
        }
        self.network
            .advance_lane(self.now, message.lane(), &mut self.queue);
    }

    /// A message's death is told, with what it carried, and to be seen for a while.
    pub(super) fn note_death(
        &mut self,
        message: Tag,
        place: u16,
        why: Death,
        cargo: impl FnOnce() -> Option<String>,
    ) {
        let Tag { id, from, to, kind } = message;
        self.note_missed(message, why);
        // A cut link is reported once. Lost requests, answers and events are reported each time, because nobody sends them again.
        let is_sent_again = match kind {
            BodyKind::Frame(frame) => !frame.has_cargo(),
            _ => {
                kind.row().purpose != Purpose::Client
                    || !self.settings.protocol.has(Ability::ClientConnections)
            }
        };
        let told_before = why == Death::Cut
            && is_sent_again
            && !kind.row().is_routine
            && !self.network.report_cut(from, to);
        // The link has only made such a packet wait. The end of its connection has lost it.
        let why = match self.past.abandoned {
            Some((abandoned, _)) if abandoned == id => Death::ConnectionClosed,
            _ => why,
        };
        let cargo = if self.observed { cargo() } else { None };
        self.tell(
            None,
            WorldFact::MessageDied {
                message: id,
                kind,
                from,
                to,
                why,
                cargo,
                told_before,
            },
        );
        self.tell_followed_death(id, why);
        self.network.bury(self.now, message, place, why);
    }

    /// Something for a server: taken in at once, or when it can.
    pub(super) fn input(&mut self, server: ServerId, input: Input) {
        if self.load.queues(&input) {
            return self.enqueue(server, Waiting::Input(Box::new(input)));
        }
        if self.nodes[server.position()].is_busy() {
            let waiting = (Waiting::Input(Box::new(input)), self.defer());
            self.nodes[server.position()].backlog.push_back(waiting);
        } else {
            self.step_server(server, input);
        }
    }

    /// Tells a server that its disk is full, once a write has waited so long that a real server would have exited.
    fn report_full_disk(&mut self, id: ServerId) {
        let limit = if self.settings.protocol.has(Ability::Epochs) {
            let zab = self.settings.zab_settings();
            zab.init_time().max(zab.sync_time())
        } else {
            self.settings.raft.stall_limit()
        };
        if !self.nodes[id.position()]
            .disk
            .has_failed_for(limit, self.now)
        {
            return;
        }
        let has_withdrawn = |world: &Self| world.replica(id).is_some_and(AnyReplica::has_withdrawn);
        let had_withdrawn = has_withdrawn(self);
        if let Some(occupant) = &mut self.nodes[id.position()].occupant {
            occupant.process_mut().report(Report::WriteFailed);
        }
        if has_withdrawn(self) && !had_withdrawn {
            self.record(Some(id.into()), Finding::Withdrawn(limit).into());
        }
    }

    pub(super) fn step_server(&mut self, id: ServerId, input: Input) {
        if self.nodes[id.position()].disk.is_full() {
            self.report_full_disk(id);
        }
        let (followed, first_record) = (self.take_followed_input(id, &input), self.records.len());
        let node = &mut self.nodes[id.position()];
        let Some(occupant) = &mut node.occupant else {
            return;
        };
        #[cfg(test)]
        if let Some(taken_in) = &mut self.taken_in {
            taken_in.push((id, input.clone()));
        }
        let random = Bits(node.random.draw());
        let clocks = node.clock.read(self.now);
        let mut outputs = std::mem::take(&mut self.outputs);
        let process = occupant.process_mut();
        if self.network.has_bandwidth {
            process.report(Report::LimitedBandwidth);
        }
        if let Some(probe) = &mut self.probe {
            probe.before_step(id, process, &input);
        }
        if followed.is_some() {
            NoEffect::open_notes(process);
        }
        let told_lie = match node.lie {
            Lie::None => {
                process.step(clocks, random, input, &mut outputs);
                Lie::None
            }
            lie => lie.step(process, clocks, random, input, &mut outputs),
        };
        let followed = followed.map(|message| (message, NoEffect::noted_by(process, told_lie)));
        if let Some(probe) = &mut self.probe {
            probe.after_step(id, process, told_lie, &outputs);
        }
        if followed.is_some() {
            NoEffect::close_notes(process);
        }
        self.touched = Some(Touched {
            server: id,
            log_from: None,
        });
        self.carry_out(id, &mut outputs);
        self.outputs = outputs;
        if let Some((message, no_effect)) = followed {
            self.tell_handled(&message, no_effect, first_record);
        }
    }

    /// Does what a server asked for.
    pub(super) fn carry_out(&mut self, id: ServerId, outputs: &mut Vec<Output>) {
        if self.load().is_some() {
            self.charge_outputs(id, outputs);
        }
        // Most replies to a heartbeat lead to nothing, and `drain` is slow in a module that is compiled for size.
        if outputs.is_empty() {
            return;
        }
        self.recorded |= outputs
            .iter()
            .any(|output| matches!(output, Output::Fact(_)));
        let cause = self.origin();
        let from = Endpoint::Server(id);
        for output in outputs.drain(..) {
            match output {
                Output::Send { to, message } => {
                    let parcel = Parcel {
                        from,
                        to: to.into(),
                        body: Body::Peer(message),
                        cause,
                    };
                    self.network.send(self.now, parcel, &mut self.queue);
                }
                Output::Answer { client, message } => {
                    match message.of_service().and_then(|it| it.connection) {
                        Some(connection) => {
                            self.send_to_client(connection, Body::Peer(message), cause);
                        }
                        None => self.send_beside(from, client.into(), message),
                    }
                }
                Output::Connect { to, channel } => self.dial(PeerEnd::new(id, to, channel)),
                Output::Disconnect { peer, channel } => {
                    self.hang_up(PeerEnd::new(id, peer, channel));
                }
                Output::SendOver {
                    to,
                    channel,
                    message,
                } => self.send_over(PeerEnd::new(id, to, channel), message),
                Output::SetTimer { timer, at } => {
                    self.forget_ring(id, timer);
                    self.set_server_timer(id, timer, at);
                }
                Output::CancelTimer(timer) => {
                    self.forget_ring(id, timer);
                    self.nodes[id.position()].alarms[place_of(timer)].cancel();
                }
                Output::Persist { token, write } => {
                    self.note_write(&write);
                    let disk = &mut self.nodes[id.position()].disk;
                    if let Some(due) = disk.write(self.now, token, write, cause) {
                        self.queue.push(due, Due::Stored(id));
                    }
                    self.report_snapshot(id);
                }
                Output::Frame { connection, frame } => {
                    self.note_conflict(id, connection, &frame);
                    self.send_to_client(connection, Body::ToClient(connection, frame), cause);
                }
                Output::Close(connection) => self.server_closes(connection, cause),
                Output::Fact(fact) => self.take_fact(id, fact),
            }
        }
    }

    /// Tells a server whether its snapshot is still being written. Confirmations cannot, because the log passes a snapshot.
    pub(super) fn report_snapshot(&mut self, id: ServerId) {
        let node = &mut self.nodes[id.position()];
        if let Some(occupant) = &mut node.occupant
            && !self.settings.behaviour_14
        {
            let is_writing = node.disk.is_writing_in_background();
            (occupant.process_mut()).report(Report::WritingSnapshot(is_writing));
        }
    }

    /// Records what a server reports, and notes what an onlooker remembers of it.
    fn take_fact(&mut self, id: ServerId, fact: machine::Fact) {
        self.note_stale(&fact);
        self.note_expiry(id, &fact);
        let expiries = if cfg!(feature = "zab") {
            self.note_new_leader(id, &fact)
        } else {
            Vec::new()
        };
        self.past.commit = self
            .past
            .commit
            .max(Commit::of_zab(&fact).unwrap_or_default());
        if let Some(commit) = Commit::of(&fact, id, self.now) {
            self.commit = Some(commit);
            let reached = self
                .outline(id)
                .map(|leader| (leader.term, leader.committed));
            self.past.commit = self.past.commit.max(reached.unwrap_or_default());
            self.note_committed_members(id);
        }
        let fact = match fact {
            machine::Fact::Raft(fact) => Fact::Raft(fact),
            machine::Fact::Zab(fact) => Fact::Zab(fact),
            machine::Fact::Server(fact) => Fact::Server(fact),
            machine::Fact::System(fact) => Fact::System(fact),
            machine::Fact::Lie(fact) => Fact::Lie(fact),
        };
        if let Fact::Raft(fact) = &fact {
            self.note_repair(id, fact);
        }
        if let Fact::Server(crate::server::ServerFact::SkippedWrite {
            skipped, applied, ..
        }) = fact
        {
            self.past.skipped_write = Some((id, skipped.number(), applied.number()));
        }
        if !self.direct_writes().is_empty() {
            self.decide_direct_writes(id, &fact);
        }
        self.record(Some(id.into()), fact);
        for session in expiries {
            let expiry = crate::server::ServerFact::SessionExpired { session };
            self.take_fact(id, machine::Fact::Server(expiry));
        }
    }

    fn set_server_timer(&mut self, id: ServerId, timer: Timer, local: Time) {
        let cause = self.origin();
        let node = &mut self.nodes[id.position()];
        let place = place_of(timer);
        let deadline = node.clock.true_time(local).max(self.now);
        let due = Due::ServerTimer {
            server: id,
            timer: place as u8,
        };
        node.alarms[place].set(local, deadline, cause, due, &mut self.queue);
    }

    /// A timer that is stopped or set anew has not rung, even if a server that stood still has yet to hear it.
    fn forget_ring(&mut self, id: ServerId, timer: Timer) {
        let node = &mut self.nodes[id.position()];
        // One that is set has not rung since.
        if !node.backlog.is_empty() && !node.alarms[place_of(timer)].is_set() {
            node.backlog
                .retain(|(waiting, _)| !waiting.is_ring_of(timer));
        }
    }

    /// A clock drifts differently: its timers ring at other true times.
    pub(super) fn plan_timers_anew(&mut self, id: ServerId) {
        for place in 0..self.nodes[id.position()].alarms.len() {
            let alarm = self.nodes[id.position()].alarms[place];
            if alarm.is_set() {
                self.set_server_timer(id, timer_at(place as u8), alarm.local());
            }
        }
    }

    /// The time, in microseconds since the run began.
    pub fn now(&self) -> Time {
        self.now
    }

    /// The event that happened last.
    pub fn event(&self) -> EventId {
        self.event
    }

    pub(crate) const fn cause(&self) -> Option<EventId> {
        self.cause
    }

    pub(crate) const fn is_timer(&self) -> bool {
        self.is_timer
    }

    /// The server that the last event happened at, if it happened at one.
    pub fn touched(&self) -> Option<Touched> {
        self.touched
    }

    /// The message that the last event brought to its receiver, if it brought one.
    pub fn arrived(&self) -> Option<Tag> {
        self.arrived
    }

    /// What the run depends on besides its commands.
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// The machines, S1 first.
    pub fn nodes(&self) -> &[Node] {
        &self.nodes
    }

    /// How many servers there are now; they are called S1 to this one.
    pub fn servers(&self) -> u16 {
        self.nodes.last().map_or(0, |node| node.id().number())
    }

    /// The machine of a server, if the ensemble has it.
    pub fn node(&self, id: ServerId) -> Option<&Node> {
        self.nodes.get(id.position())
    }

    /// A server, while it runs.
    pub fn server(&self, id: ServerId) -> Option<&Server> {
        self.node(id)?.server()
    }

    /// The network.
    pub fn network(&self) -> &Network {
        &self.network
    }
}

/// A machine of an ensemble that begins.
fn new_node(id: ServerId, settings: &Settings) -> Node {
    let blank = settings.blank_disk(id);
    Node::new(id, blank, settings)
}
