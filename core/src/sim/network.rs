//! The network: links that can be cut either way, and messages on their way.
//!
//! Under Raft, servers send each other datagrams, which may be lost, doubled and reordered. Under
//! Zab they talk over connections, as clients do with servers: these carry frames in order or
//! break, as TCP does. Both kinds fly along links, and a cut link stops both at its middle, where
//! the wall stands. A datagram is lost there, and a frame waits (see `stall`).

pub(super) mod client_wires;
mod flying;
pub(super) mod in_flight;
pub(super) mod messages;
pub(super) mod peer_wires;
mod repair;
mod retransmission;
mod stall;
pub(super) mod steering;
pub(super) mod traffic;

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};

use self::flying::Flying;
use super::network::in_flight::{
    Body, DeadMessage, Death, Fate, InFlight, Lane, Parcel, PlannedLoss, Tag, run_into_wall,
};
use super::network::steering::{ClientLink, Steering};
use super::network::traffic::Traffic;
use super::queue::{Due, Queue};
use super::settings::{LinkSettings, Settings};
use crate::digest::Unhashed;
use crate::ids::{ConnectionId, Endpoint, MessageId};
use crate::machine::PeerMessage;
use crate::random::{Bits, Random, Stream};
use crate::sorted::{SortedMap, SortedSet};
use crate::sorting::SharedSort;
use crate::time::{Duration, Time};

/// How many dead messages are kept so that the view can draw them.
const REMEMBERED_DEATHS: usize = 64;

/// Stands in `busy` for a message that was lost, and still uses its time on the link. No message has this ID.
const LOST: MessageId = MessageId::new(0);

/// Links and what flies along them.
#[derive(Clone, Debug)]
pub struct Network {
    links: Vec<LinkSettings>,
    /// Whether any link has had a limited bandwidth in this run.
    pub(super) has_bandwidth: bool,
    servers: usize,
    client_link: ClientLink,
    cuts: SortedSet<(Endpoint, Endpoint)>,
    flying: Flying,
    /// When the last frame of a connection arrives, each way: a later one does not overtake it.
    lanes: SortedMap<(ConnectionId, Endpoint), Time>,
    /// For links with a bandwidth: the last message on each, and when its last byte has left.
    busy: SortedMap<(Endpoint, Endpoint), (MessageId, Time)>,
    next_id: MessageId,
    next_plan: u32,
    random: Random,
    connection_random: Random,
    deaths: VecDeque<DeadMessage>,
    /// The cut links at which a lost message has been reported.
    reported_cuts: SortedSet<(Endpoint, Endpoint)>,
    traffic: Traffic,
    steering: Steering,
}

impl Hash for Network {
    /// What decides the future.
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self {
            links,
            servers,
            client_link,
            cuts,
            flying,
            lanes,
            busy,
            next_id,
            next_plan,
            random,
            connection_random,
            steering,
            has_bandwidth,
            // Only looked at.
            deaths: _,
            reported_cuts: _,
            traffic: _,
        } = self;
        (links, servers, client_link, cuts, lanes, busy).hash(state);
        (next_id, next_plan, random, connection_random).hash(state);
        (steering, has_bandwidth).hash(state);
        // Messages that become due together by one act are planned in the order of their slots.
        flying.vacant_key().hash(state);
        for entry in flying.iter() {
            entry.hash(state);
        }
    }
}

impl Network {
    pub(super) fn new(settings: &Settings) -> Self {
        let servers = usize::from(settings.servers);
        Self {
            links: vec![settings.link; servers * servers],
            has_bandwidth: !settings.link.bandwidth.is_unlimited(),
            servers,
            client_link: ClientLink::new(settings.client_latency),
            cuts: SortedSet::new(),
            flying: Flying::default(),
            lanes: SortedMap::new(),
            busy: SortedMap::new(),
            next_id: MessageId::new(1),
            next_plan: 0,
            random: Random::new(settings.seed, Stream::Network),
            connection_random: Random::new(settings.seed, Stream::Connections),
            deaths: VecDeque::new(),
            reported_cuts: SortedSet::new(),
            traffic: Traffic::default(),
            steering: Steering::default(),
        }
    }

    /// One more server, with links like the others' at the beginning.
    pub(super) fn add_server(&mut self, link: LinkSettings) {
        let (before, now) = (self.servers, self.servers + 1);
        let mut links = vec![link; now * now];
        for (from, row) in self.links.chunks(before).enumerate() {
            links[from * now..][..before].copy_from_slice(row);
        }
        (self.links, self.servers) = (links, now);
    }

    /// Sends a datagram between servers.
    pub(super) fn send(&mut self, now: Time, parcel: Parcel, queue: &mut Queue) {
        let link = *self.link(parcel.from, parcel.to);
        let leaves = self.leaves_at(now, &link, &parcel);
        self.send_datagram(now, leaves, &link, parcel, queue);
    }

    /// Four draws each time, whatever comes of it.
    #[inline]
    fn send_datagram(
        &mut self,
        now: Time,
        leaves: Time,
        link: &LinkSettings,
        parcel: Parcel,
        queue: &mut Queue,
    ) {
        let latency = Bits(self.random.draw());
        let (loss, duplicate) = split(self.random.draw());
        let (reorder, where_lost) = split(self.random.draw());
        let second_latency = Bits(self.random.draw());
        let mut flight = leaves.since(now) + latency.between(link.latency.0, link.latency.1);
        if reorder.chance(link.reorder_ppm) {
            flight = flight + link.latency.1;
        }
        if duplicate.chance(link.duplicate_ppm) {
            let arrives = leaves + second_latency.between(link.latency.0, link.latency.1);
            self.launch(now, parcel.clone(), arrives, None, queue);
        }
        let mut is_lost = loss.chance(link.loss_ppm);
        // A report of live sessions travels as in ZooKeeper: over TCP.
        if is_lost && matches!(parcel.body, Body::Peer(PeerMessage::Touch(_))) {
            let timeout = second_latency.between(link.latency.0, link.latency.1);
            if let Some(delay) = retransmission::delay(loss, link.loss_ppm, timeout) {
                (flight, is_lost) = (flight + delay, false);
            }
        }
        let loss = is_lost.then(|| PlannedLoss {
            at: now + flight.fraction(200 + where_lost.below(600), 1_000),
            why: Death::Lost,
        });
        self.launch(now, parcel, now + flight, loss, queue);
    }

    /// Sends a frame over a connection: it arrives after all that were sent before it.
    pub(super) fn send_frame(
        &mut self,
        now: Time,
        connection: ConnectionId,
        parcel: Parcel,
        queue: &mut Queue,
    ) {
        let latency = Bits(self.connection_random.draw());
        let (least, most) = self.latency_between(parcel.from, parcel.to);
        let flight = latency.between(least, most);
        let lane = self.lanes.get_or_default((connection, parcel.from));
        *lane = (*lane).max(now + flight);
        let arrives = *lane;
        self.launch(now, parcel, arrives, None, queue);
    }

    /// Sends a datagram between a client and a server. Only those of a service suffer random loss.
    pub(super) fn send_beside(&mut self, now: Time, parcel: Parcel, queue: &mut Queue) {
        if matches!(&parcel.body, Body::Peer(it) if it.of_service().is_some()) {
            // No command names the link from S1 to itself, so it has the quality of the network as a whole.
            let link = LinkSettings {
                latency: self.latency_between(parcel.from, parcel.to),
                ..self.links[0]
            };
            return self.send_datagram(now, now, &link, parcel, queue);
        }
        let latency = Bits(self.connection_random.draw());
        let (least, most) = self.latency_between(parcel.from, parcel.to);
        let flight = latency.between(least, most);
        self.launch(now, parcel, now + flight, None, queue);
    }

    /// Sends a packet over a connection between servers: it arrives after all that were sent
    /// before it. One that the link loses is repeated. Three draws each time, whatever comes of it.
    pub(super) fn send_in_order(
        &mut self,
        now: Time,
        connection: ConnectionId,
        parcel: Parcel,
        queue: &mut Queue,
    ) {
        let link = *self.link(parcel.from, parcel.to);
        let mut latency = || Bits(self.random.draw()).between(link.latency.0, link.latency.1);
        let (first, second) = (latency(), latency());
        let loss = Bits(self.random.draw());
        let leaves = self.leaves_at(now, &link, &parcel);
        let delay = retransmission::delay(loss, link.loss_ppm, second);
        let lane = self.lanes.get_or_default((connection, parcel.from));
        *lane = (*lane).max(leaves + first + delay.unwrap_or(Duration::ZERO));
        let arrives = *lane;
        let loss = delay.is_none().then(|| PlannedLoss {
            at: now + arrives.since(now).fraction(1, 2),
            why: Death::Lost,
        });
        self.launch(now, parcel, arrives, loss, queue);
    }

    /// When a link with a bandwidth has sent all that waits for it.
    pub(crate) fn free_at(&self, now: Time, ends: (Endpoint, Endpoint)) -> Time {
        let before = self.busy.get(&ends);
        let free = before
            .filter(|(last, at)| *at > now && (*last == LOST || self.message(*last).is_some()));
        free.map_or(now, |(_, at)| *at)
    }

    /// When the last byte of a message has left its sender: at once, unless the link has a bandwidth. Then
    /// it goes after the message before it, unless that was cut off or dropped meanwhile.
    #[inline]
    fn leaves_at(&mut self, now: Time, link: &LinkSettings, parcel: &Parcel) -> Time {
        if link.bandwidth.is_unlimited() {
            return now;
        }
        let ends = (parcel.from, parcel.to);
        let leaves = self.free_at(now, ends) + link.bandwidth.time_for(parcel.body.bytes());
        self.busy.insert(ends, (self.next_id, leaves));
        leaves
    }

    fn launch(
        &mut self,
        now: Time,
        parcel: Parcel,
        arrives: Time,
        loss: Option<PlannedLoss>,
        queue: &mut Queue,
    ) {
        self.traffic.note(&parcel.body);
        let id = self.next_id;
        self.next_id = id.next();
        // A message is large, so it is built in its slot and changed there.
        let slot = self.flying.insert(InFlight {
            id,
            from: parcel.from,
            to: parcel.to,
            body: parcel.body,
            sent: now,
            arrives,
            held: false,
            cause: parcel.cause,
            loss,
            plan: 0,
            stalled: false,
            abandoned: Unhashed(None),
        });
        let message = &mut self.flying[slot];
        if !self.cuts.is_empty() && self.cuts.contains(&(message.from, message.to)) {
            run_into_wall(message);
        }
        if self.steering.drops(message) {
            let (at, why) = (message.middle(), Death::Dropped);
            message.loss = Some(PlannedLoss { at, why });
        }
        self.schedule(slot, queue);
    }

    /// Plans what happens next to the message in a slot; an earlier plan for it is void.
    fn schedule(&mut self, slot: usize, queue: &mut Queue) {
        self.next_plan = self.next_plan.wrapping_add(1);
        let message = &mut self.flying[slot];
        message.plan = self.next_plan;
        let due = Due::Message {
            slot: slot as u32,
            plan: message.plan,
        };
        queue.push(message.due(), due);
    }

    /// A message came up in the queue: what comes of it, unless the plan is void. The caller must then
    /// [take](Self::take) the message.
    pub(super) fn decide_fate(&mut self, now: Time, slot: usize, plan: u32) -> Option<Fate> {
        let message = self
            .flying
            .get(slot)
            .filter(|m| m.plan == plan && !m.held)?;
        if self.waits_for_earlier(message) {
            return None;
        }
        let loss = message.loss.filter(|loss| loss.at <= now);
        if loss.is_some_and(|loss| loss.why == Death::Lost)
            && let Some((last, leaves)) = self.busy.get_mut(&(message.from, message.to))
            && *last == message.id
            && *leaves > now
        {
            *last = LOST;
        }
        Some(loss.map_or(Fate::Arrives, |loss| Fate::Dies(loss.why)))
    }

    /// Takes the message out of its slot. A message is large, and would be copied twice more as a part of its [`Fate`].
    pub(super) fn take(&mut self, slot: usize) -> InFlight {
        self.flying.remove(slot)
    }

    /// Whether the entry of the queue that comes up at `at` will take the message out of its slot, as
    /// things are at `now`.
    pub(super) fn is_planned(&self, now: Time, at: Time, slot: u32, plan: u32) -> bool {
        let message = self.flying.get(slot as usize);
        let message = message.filter(|message| message.plan == plan && !message.held);
        message.is_some_and(|message| at > now || !self.waits_for_earlier(message))
    }

    /// Whether an earlier frame of the same connection and direction is still under way.
    fn waits_for_earlier(&self, message: &InFlight) -> bool {
        let first = message
            .connection()
            .and_then(|connection| self.frames(connection, message.from).next());
        first.is_some_and(|first| first.id < message.id)
    }

    /// The frames that `from` has sent over a connection and that are still under way, oldest first.
    fn frames(
        &self,
        connection: ConnectionId,
        from: Endpoint,
    ) -> impl DoubleEndedIterator<Item = &InFlight> {
        self.flying
            .lane(connection, from)
            .map(|slot| &self.flying[slot])
    }

    /// Whether the news that `from` has closed a connection is under way.
    fn is_closing(&self, connection: ConnectionId, from: Endpoint) -> bool {
        let mut latest_first = self.frames(connection, from).rev();
        latest_first.any(|frame| frame.body.is_close())
    }

    /// A frame has left its lane: those behind it that were due wait no longer.
    pub(super) fn advance_lane(&mut self, now: Time, left: Lane, queue: &mut Queue) {
        let Some(connection) = left.connection else {
            return;
        };
        let next = self.flying.lane(connection, left.from).next();
        if let Some(slot) = next
            && self.flying[slot].due() <= now
        {
            self.flying[slot].arrives = now;
            self.schedule(slot, queue);
        }
    }

    /// Remembers a death for a while.
    pub(super) fn bury(&mut self, now: Time, message: Tag, place: u16, why: Death) {
        if self.deaths.len() == REMEMBERED_DEATHS {
            self.deaths.pop_front();
        }
        self.deaths.push_back(DeadMessage {
            message,
            at: now,
            place,
            why,
        });
    }

    /// Notes a lost message at a cut link. Returns whether it is the first since the link was cut.
    pub(super) fn report_cut(&mut self, from: Endpoint, to: Endpoint) -> bool {
        self.reported_cuts.insert((from, to))
    }

    fn slot_of(&self, id: MessageId) -> Option<usize> {
        self.flying
            .iter()
            .find(|(_, message)| message.id == id)
            .map(|(slot, _)| slot)
    }

    /// Takes a message out of the network.
    pub(super) fn remove(&mut self, id: MessageId) -> Option<InFlight> {
        self.slot_of(id).map(|slot| self.flying.remove(slot))
    }

    /// Holds a message back where it is, or lets it go on with the way it had left.
    pub(super) fn set_held(&mut self, now: Time, id: MessageId, held: bool, queue: &mut Queue) {
        let Some(slot) = self.slot_of(id) else { return };
        let message = &mut self.flying[slot];
        message.held = held;
        if !held {
            message.arrives = message.arrives.max(now);
            self.schedule(slot, queue);
        }
    }

    /// Plans the arrival of a message anew.
    pub(super) fn set_arrival(
        &mut self,
        now: Time,
        id: MessageId,
        arrives: Time,
        queue: &mut Queue,
    ) {
        let Some(slot) = self.slot_of(id) else { return };
        let message = &mut self.flying[slot];
        message.arrives = arrives;
        message.held = false;
        // A message that the reader delivers crosses a cut, whether or not it has reached the wall.
        if message.is_stalled() && arrives <= now {
            message.rescue();
        }
        self.schedule(slot, queue);
    }

    /// Sends a second copy of a message along.
    pub(super) fn duplicate(&mut self, now: Time, id: MessageId, queue: &mut Queue) {
        let Some(slot) = self.slot_of(id) else { return };
        let InFlight {
            from,
            to,
            body,
            arrives,
            cause,
            ..
        } = self.flying[slot].clone();
        let arrives = arrives + arrives.since(now).fraction(1, 4);
        self.launch(
            now,
            Parcel {
                from,
                to,
                body,
                cause,
            },
            arrives,
            None,
            queue,
        );
    }

    /// Nothing gets from `from` to `to` any more; what has passed the middle arrives.
    pub(super) fn cut(&mut self, now: Time, from: Endpoint, to: Endpoint, queue: &mut Queue) {
        self.cuts.insert((from, to));
        for slot in self.slots_between(from, to) {
            let message = &mut self.flying[slot];
            if message.middle() >= now && !message.is_stalled() {
                run_into_wall(message);
                self.schedule(slot, queue);
            }
        }
    }

    /// The way from `from` to `to` is open again, also for what has not reached the wall yet.
    pub(super) fn heal(&mut self, from: Endpoint, to: Endpoint, queue: &mut Queue) -> bool {
        let was_cut = self.cuts.remove(&(from, to));
        self.reported_cuts.remove(&(from, to));
        // A client's handshake is reported in its own direction, even if only the way back is cut.
        if matches!(to, Endpoint::Client(_)) && !self.is_cut(to, from) {
            self.reported_cuts.remove(&(to, from));
        }
        for slot in self.slots_between(from, to) {
            let message = &mut self.flying[slot];
            if message.loss.is_some_and(|loss| loss.why == Death::Cut) && !message.is_stalled() {
                message.loss = None;
                self.schedule(slot, queue);
            }
        }
        was_cut
    }

    fn slots_between(&self, from: Endpoint, to: Endpoint) -> Vec<usize> {
        let on_the_way = |m: &InFlight| m.from == from && m.to == to;
        self.flying
            .iter()
            .filter(|(_, m)| on_the_way(m))
            .map(|(slot, _)| slot)
            .collect()
    }

    /// A connection is gone: its frames die, and nobody waits behind them.
    pub(super) fn clear_connection(&mut self, connection: ConnectionId, from: Endpoint) {
        self.lanes.remove(&(connection, from));
    }

    /// Takes out every frame of a connection that is still on its way from `from`.
    pub(super) fn take_frames(
        &mut self,
        connection: ConnectionId,
        from: Endpoint,
    ) -> Vec<InFlight> {
        let mut slots: Vec<usize> = self.flying.lane(connection, from).collect();
        // The order in which slots become free decides the slots of later messages.
        slots.shared_sort_by_key(|slot| *slot);
        slots
            .into_iter()
            .map(|slot| self.flying.remove(slot))
            .collect()
    }

    /// Whether nothing gets from `from` to `to`.
    pub fn is_cut(&self, from: Endpoint, to: Endpoint) -> bool {
        self.cuts.contains(&(from, to))
    }

    /// All cuts, each one way.
    pub fn cuts(&self) -> impl Iterator<Item = (Endpoint, Endpoint)> + '_ {
        self.cuts.iter().copied()
    }

    /// The settings of the link from one server to another; of a client's link, its latency alone.
    /// Servers must be those of this run.
    pub fn link(&self, from: Endpoint, to: Endpoint) -> &LinkSettings {
        let (Endpoint::Server(from), Endpoint::Server(to)) = (from, to) else {
            return self.client_link(from, to);
        };
        debug_assert!(
            to.position() < self.servers,
            "{from} sends to {to}, but there is no such server"
        );
        &self.links[from.position() * self.servers + to.position()]
    }

    /// Changes the settings of the link from one server to another.
    pub(super) fn link_mut(&mut self, from: usize, to: usize) -> &mut LinkSettings {
        &mut self.links[from * self.servers + to]
    }

    /// The shortest and longest time that a frame takes between client and server.
    pub fn client_latency(&self) -> (Duration, Duration) {
        self.client_link.0.latency
    }

    /// Everything on its way, in no order.
    pub fn flying(&self) -> impl Iterator<Item = &InFlight> {
        self.flying.iter().map(|(_, message)| message)
    }

    pub(crate) fn flying_count(&self) -> usize {
        self.flying.len()
    }

    /// A message on its way.
    pub fn message(&self, id: MessageId) -> Option<&InFlight> {
        self.flying().find(|message| message.id == id)
    }

    /// The name that the next message will have.
    pub const fn next_message(&self) -> MessageId {
        self.next_id
    }

    /// How many messages were sent so far.
    pub const fn traffic(&self) -> Traffic {
        self.traffic
    }

    /// Messages that died lately, oldest first.
    pub fn deaths(&self) -> impl DoubleEndedIterator<Item = &DeadMessage> {
        self.deaths.iter()
    }
}

/// One draw as two choices of 32 bits each.
fn split(draw: u64) -> (Bits, Bits) {
    (Bits(draw & 0xffff_ffff_0000_0000), Bits(draw << 32))
}
