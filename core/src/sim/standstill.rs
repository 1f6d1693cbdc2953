//! Client processes that stand still, as in a long garbage collection, and go on.
//!
//! Nothing tells such a process that time has passed. When it goes on, it first does what its
//! application had begun, and believes what it believed before. Then it sees which of its timers have
//! run down. What arrived meanwhile has waited in its socket, and is read last. This is the order of
//! ZooKeeper's Java client, which compares how long its server was silent with the limit before it
//! reads a whole packet.

use std::collections::VecDeque;

use super::clients::ClientMachine;
use super::fact::WorldFact;
use super::faults::Impossible;
use super::queue::Due;
use super::world::World;
use crate::ids::{ClientId, EventId};
use crate::machine::ClientInput;
use crate::time::Time;

/// Whether a client's process gets anything done.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
enum Pace {
    #[default]
    Runs,
    StandsStill,
    /// It goes on, and has not yet taken in everything that waits.
    CatchesUp,
}

/// An input, and the event that it came from.
type Waiting = (ClientInput, Option<EventId>);

/// What waits for a client that stands still. Both queues are empty while it runs.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Standstill {
    pace: Pace,
    /// What its application wants.
    asked: VecDeque<Waiting>,
    /// What has arrived in its socket.
    received: VecDeque<Waiting>,
}

impl Standstill {
    /// Whether a new input has to wait.
    pub(super) fn holds_up(&self) -> bool {
        self.pace != Pace::Runs
    }

    /// What has arrived in the socket and is not read yet.
    pub(super) fn unread(&self) -> impl Iterator<Item = &ClientInput> {
        self.received.iter().map(|(input, _)| input)
    }

    /// The commands that wait for the process.
    pub(super) fn asked(&self) -> impl Iterator<Item = &ClientInput> {
        self.asked.iter().map(|(input, _)| input)
    }

    /// Whether it takes in what has waited.
    pub(super) fn catches_up(&self) -> bool {
        self.pace == Pace::CatchesUp
    }
}

impl ClientMachine {
    /// Whether its process stands still.
    pub(super) fn is_paused(&self) -> bool {
        self.standstill.pace == Pace::StandsStill
    }

    /// The next thing that a client takes in that goes on after a standstill.
    fn next_waiting(&mut self, now: Time) -> Option<Waiting> {
        if let Some(asked) = self.standstill.asked.pop_front() {
            return Some(asked);
        }
        for nth in 0..self.alarms.len() as u8 {
            let place = self.program.timer_after_pause(nth);
            let alarm = &mut self.alarms[usize::from(place)];
            let cause = alarm.cause();
            if alarm.rings_late(now) {
                return Some((self.program.timer(place), cause));
            }
        }
        self.standstill.received.pop_front()
    }
}

impl World {
    /// A client's process stands still: it does nothing, and notices nothing.
    pub fn pause_client(&mut self, id: ClientId) -> Result<(), Impossible> {
        if self.check_client(id)?.is_paused() {
            return Err(Impossible::AlreadyPaused(id.into()));
        }
        self.begin_act();
        if let Some(node) = self.clients.get_mut(&id) {
            node.standstill.pace = Pace::StandsStill;
        }
        self.tell(None, WorldFact::Paused { who: id.into() });
        Ok(())
    }

    /// A client's process goes on.
    pub fn resume_client(&mut self, id: ClientId) -> Result<(), Impossible> {
        if !self.check_client(id)?.is_paused() {
            return Err(Impossible::NotPaused(id.into()));
        }
        self.begin_act();
        let Some(node) = self.clients.get_mut(&id) else {
            return Ok(());
        };
        node.standstill.pace = Pace::CatchesUp;
        let waiting = node.standstill.received.len();
        self.queue.push(self.now, Due::CatchUp(id));
        let who = id.into();
        self.tell(None, WorldFact::Resumed { who, waiting });
        self.send_unsent(id)
    }

    /// Something that a client's application wants: done at once, or when the process goes on.
    pub(super) fn ask_process(&mut self, id: ClientId, input: ClientInput) {
        match self.held_up(id) {
            Some((standstill, cause)) => {
                standstill.asked.push_back((input, cause));
                self.tell(None, WorldFact::AskedWhilePaused { client: id });
            }
            None => self.step_client(id, input),
        }
    }

    /// Something arrives at a client: read at once, or when the process goes on.
    pub(super) fn reach_process(&mut self, id: ClientId, input: ClientInput) {
        match self.held_up(id) {
            Some((standstill, cause)) => standstill.received.push_back((input, cause)),
            None => self.step_client(id, input),
        }
    }

    /// The queues of a client that cannot take an input now, and the cause to store with that input.
    fn held_up(&mut self, id: ClientId) -> Option<(&mut Standstill, Option<EventId>)> {
        let cause = self
            .clients
            .get(&id)?
            .standstill
            .holds_up()
            .then(|| self.defer())?;
        Some((&mut self.clients.get_mut(&id)?.standstill, cause))
    }

    /// A timer of a client came up in the queue; whether it rings now.
    pub(super) fn client_timer(&mut self, at: Time, id: ClientId, place: u8, due: Due) -> bool {
        let Some(node) = self.clients.get_mut(&id) else {
            return false;
        };
        let is_held_up = node.standstill.holds_up();
        let alarm = &mut node.alarms[usize::from(place)];
        let cause = alarm.cause();
        if is_held_up {
            alarm.passes(at, due, &mut self.queue);
            return false;
        }
        if !alarm.rings(at, due, &mut self.queue) {
            return false;
        }
        let input = node.program.timer(place);
        self.begin(at, cause);
        self.is_timer = true;
        self.step_client(id, input);
        true
    }

    /// A client that goes on takes in one more thing; whether there was one.
    pub(super) fn catch_up(&mut self, at: Time, id: ClientId) -> bool {
        let Some(node) = self.clients.get_mut(&id) else {
            return false;
        };
        if node.standstill.pace != Pace::CatchesUp {
            return false;
        }
        let Some((input, cause)) = node.next_waiting(at) else {
            node.standstill.pace = Pace::Runs;
            return false;
        };
        self.queue.push(at, Due::CatchUp(id));
        self.begin(at, cause);
        self.step_client(id, input);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::{a, create, elected, ms, pass, served};
    use super::*;
    use crate::client::State;
    use crate::sim::Settings;
    use crate::zookeeper::{CreateMode, ErrorCode};

    fn state(world: &World) -> State {
        world.client(a()).unwrap().process().state()
    }

    fn served_client() -> World {
        served(Settings::default(), None).0
    }

    #[test]
    fn a_client_that_stands_still_believes_what_it_believed_though_its_session_expires() {
        let mut world = served_client();
        let before = world.client(a()).unwrap().process().clone();
        world.pause_client(a()).unwrap();
        pass(&mut world, 2_000);
        let session = before.session().unwrap().session;
        for node in world.nodes() {
            let service = node.server().unwrap().service();
            assert!(service.sessions().all(|one| one.id() != session));
        }
        assert_eq!(*world.client(a()).unwrap().process(), before);
        world.resume_client(a()).unwrap();
        assert_eq!(*world.client(a()).unwrap().process(), before);
        pass(&mut world, 0);
        assert_eq!(state(&world), State::Disconnected);
        pass(&mut world, 300);
        assert_eq!(state(&world), State::Expired);
    }

    #[test]
    fn after_a_short_standstill_a_client_goes_on_with_its_session() {
        let mut world = served_client();
        let session = world.client(a()).unwrap().process().session();
        world.pause_client(a()).unwrap();
        pass(&mut world, 300);
        world.resume_client(a()).unwrap();
        pass(&mut world, 1_000);
        assert_eq!(state(&world), State::Connected);
        assert_eq!(world.client(a()).unwrap().process().session(), session);
    }

    #[test]
    fn what_its_application_wants_meanwhile_is_done_first_and_over_the_old_connection() {
        let mut world = served_client();
        world.pause_client(a()).unwrap();
        let write = create("/n", CreateMode::Persistent);
        world.tell_client(a(), write).unwrap();
        let asked = |world: &World| world.client(a()).unwrap().process().operations().count();
        pass(&mut world, 2_000);
        assert_eq!(asked(&world), 0);
        world.resume_client(a()).unwrap();
        pass(&mut world, 0);
        let process = world.client(a()).unwrap().process();
        let write = process.operations().next().unwrap();
        let (_, answer) = write.answer.as_ref().unwrap();
        assert_eq!(*answer, Err(ErrorCode::ConnectionLoss));
        assert_eq!(write.invoked, world.now());
    }

    #[test]
    fn what_arrives_meanwhile_is_read_when_the_client_goes_on() {
        let mut world = served_client();
        let write = create("/n", CreateMode::Persistent);
        world.tell_client(a(), write).unwrap();
        world.pause_client(a()).unwrap();
        pass(&mut world, 200);
        let waiting = |world: &World| world.client(a()).unwrap().process().waiting();
        assert_eq!(waiting(&world), 1);
        world.resume_client(a()).unwrap();
        pass(&mut world, 0);
        assert_eq!(waiting(&world), 0);
        assert_eq!(state(&world), State::Connected);
    }

    #[test]
    fn only_a_client_that_runs_can_be_paused_and_only_a_paused_one_goes_on() {
        let (mut world, _) = elected(Settings::default());
        let nobody = Err(Impossible::NoSuchClient(a()));
        assert_eq!(world.pause_client(a()), nobody);
        world.start_client(a(), None, None).unwrap();
        let end = a().into();
        assert_eq!(world.resume_client(a()), Err(Impossible::NotPaused(end)));
        world.pause_client(a()).unwrap();
        assert_eq!(world.pause_client(a()), Err(Impossible::AlreadyPaused(end)));
        world.kill_client(a()).unwrap();
        world.start_client(a(), None, None).unwrap();
        world.run_until(world.now() + ms(200));
        assert_eq!(state(&world), State::Connected);
    }
}
