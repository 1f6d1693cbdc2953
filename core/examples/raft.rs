//! Three Raft replicas keep a counter, without the simulator. The leader crashes, restarts from its disk, and catches up.
//!
//! ```text
//! cargo run -p quorumscope-core --example raft
//! ```

use quorumscope_core::ids::ServerId;
use quorumscope_core::raft::{
    Configuration, Content, Durable, Index, Input, Output, Payload, ProposeError, Replica, Role,
    Rules, Settings,
};
use quorumscope_core::random::{Bits, Random, Stream};
use quorumscope_core::time::{Duration, Time};

const IDS: [ServerId; 3] = [ServerId::new(1), ServerId::new(2), ServerId::new(3)];
const LATENCY: Duration = Duration::from_millis(5);

/// The only command of our state machine.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Add(u64);

impl Payload for Add {
    /// A snapshot holds the counter.
    type Image = u64;

    fn image_size(_: &u64) -> u64 {
        8
    }

    fn size(&self) -> usize {
        8
    }
}

/// Everything that a server loses in a crash.
struct Process {
    replica: Replica<Add>,
    counter: u64,
    applied: Index,
}

/// The clock, network and disks, which a replica does not own.
struct Host {
    now: Time,
    random: Random,
    /// Messages, timers and confirmations from the disks, each with the time at which it is due.
    queue: Vec<(Time, ServerId, Input<Add>)>,
    disks: [Durable<Add>; 3],
    processes: [Option<Process>; 3],
}

fn main() -> Result<(), ProposeError> {
    let mut host = Host {
        now: Time::ZERO,
        random: Random::new(1, Stream::Workload),
        queue: Vec::new(),
        disks: Default::default(),
        processes: Default::default(),
    };
    for id in IDS {
        host.boot(id);
    }
    host.run_for_a_second();
    let leader = host.propose(Add(5))?;
    host.run_for_a_second();
    assert_eq!(host.counters(), [5, 5, 5]);

    println!("{leader} crashes");
    host.processes[leader.position()] = None;
    host.queue.retain(|(_, id, _)| *id != leader);
    host.run_for_a_second();
    host.propose(Add(7))?;
    host.run_for_a_second();
    assert_eq!(host.counters(), [12, 12]);

    host.boot(leader);
    host.run_for_a_second();
    assert_eq!(host.counters(), [12, 12, 12]);
    Ok(())
}

impl Host {
    fn boot(&mut self, id: ServerId) {
        let disk = self.disks[id.position()].clone();
        println!(
            "{id} starts with {} entries on its disk",
            disk.log.last_index()
        );
        let voters = Configuration::new(IDS, []);
        let (settings, rules) = (Settings::default(), Rules::default());
        let (bits, mut out) = (Bits(self.random.draw()), Vec::new());
        let replica = Replica::boot(id, voters, settings, rules, disk, self.now, bits, &mut out);
        self.processes[id.position()] = Some(Process {
            replica,
            counter: 0,
            applied: Index::ZERO,
        });
        self.carry_out(id, out);
    }

    /// Gives a command to the leader, and returns the leader's id.
    fn propose(&mut self, command: Add) -> Result<ServerId, ProposeError> {
        let mut running = self.processes.iter_mut().flatten();
        let leader = running.find(|process| process.replica.role() == Role::Leader);
        let leader = leader.ok_or(ProposeError::NotLeader { leader: None })?;
        let (id, mut out) = (leader.replica.id(), Vec::new());
        let (term, index) = leader.replica.propose(self.now, command, &mut out)?;
        println!("{id}, the leader of term {term}, proposes entry {index}");
        self.carry_out(id, out);
        Ok(id)
    }

    /// Jumps from one input to the next, where a real host would sleep.
    fn run_for_a_second(&mut self) {
        let end = self.now + Duration::from_secs(1);
        while self.now < end {
            self.queue.sort_by_key(|(due, ..)| *due);
            let (due, id, input) = self.queue.remove(0);
            self.now = due;
            if let Some(process) = &mut self.processes[id.position()] {
                let (bits, mut out) = (Bits(self.random.draw()), Vec::new());
                process.replica.step(due, bits, input, &mut out);
                self.carry_out(id, out);
            }
        }
    }

    fn carry_out(&mut self, id: ServerId, outputs: Vec<Output<Add>>) {
        for output in outputs {
            // A new timer replaces the running timer of its kind.
            if let Output::SetTimer { timer, .. } | Output::CancelTimer { timer } = output {
                self.queue
                    .retain(|(_, owner, input)| (*owner, input) != (id, &Input::Timer(timer)));
            }
            match output {
                Output::Send { to, message } => {
                    let input = Input::Message { from: id, message };
                    self.queue.push((self.now + LATENCY, to, input));
                }
                Output::SetTimer { timer, at } => self.queue.push((at, id, Input::Timer(timer))),
                Output::Persist { token, write } => {
                    self.disks[id.position()].apply(&write);
                    self.queue.push((self.now, id, Input::Stored(token)));
                }
                Output::Commit { through } => self.apply(id, through),
                Output::CancelTimer { .. } | Output::Fact(_) => {}
                Output::Install { .. } | Output::Read { .. } => {
                    unreachable!("this host asks for no snapshots and no reads")
                }
            }
        }
    }

    fn apply(&mut self, id: ServerId, through: Index) {
        let process = self.processes[id.position()].as_mut();
        let process = process.expect("only a running server commits");
        for entry in process.replica.log().range(process.applied.next(), through) {
            // Raft has entries of its own, such as the no-op of a new leader.
            if let Content::Command(Add(amount)) = entry.content {
                process.counter += amount;
                println!("{id} adds {amount}, so its counter is {}", process.counter);
            }
        }
        process.applied = through;
    }

    fn counters(&self) -> Vec<u64> {
        let running = self.processes.iter().flatten();
        running.map(|process| process.counter).collect()
    }
}

#[test]
fn the_counter_survives_the_crash_of_its_leader() {
    main().unwrap();
}
