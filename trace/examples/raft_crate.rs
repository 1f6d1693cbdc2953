//! Runs a cluster of the `raft` crate under random faults, and prints its trace. The same seed gives the same run.
//!
//! ```sh
//! cargo run -p quorumscope-trace --features raft-crate --example raft_crate -- 7 > run.jsonl
//! quorumscope trace run.jsonl
//! ```

#[path = "raft_crate/tracer.rs"]
mod tracer;

use std::collections::BTreeMap;
use std::error::Error;
use std::io::Write;

use raft::eraftpb::{Message, MessageType};
use raft::storage::MemStorage;
use raft::{Config, RawNode, SnapshotStatus, StateRole};
use serde_json::json;

use tracer::Tracer;

type Node = RawNode<MemStorage>;

const TICKS: u64 = 800;
const TICK_MICROS: u64 = 10_000;

struct Cluster<W> {
    tracer: Tracer<W>,
    random: fastrand::Rng,
    config: Config,
    disks: BTreeMap<u64, MemStorage>,
    running: BTreeMap<u64, Node>,
    /// The side of the partition that each server is on, as one bit.
    sides: u8,
    /// The messages in flight, by their time of arrival and their id.
    network: BTreeMap<(u64, u64), Message>,
}

fn main() -> Result<(), Box<dyn Error>> {
    let seed = std::env::args().nth(1).map_or(Ok(0), |seed| seed.parse());
    Ok(run(
        seed.or(Err("the seed must be a whole number"))?,
        std::io::stdout().lock(),
    )?)
}

fn run(seed: u64, out: impl Write) -> raft::Result<()> {
    let mut random = fastrand::Rng::with_seed(seed);
    let servers: Vec<u64> = (1..=random.u64(3..=5)).collect();
    let disk = || MemStorage::new_with_conf_state((servers.clone(), Vec::new()));
    let mut cluster = Cluster {
        tracer: Tracer::new(out, &servers),
        config: Config {
            heartbeat_tick: 4,
            pre_vote: random.bool(),
            check_quorum: random.bool(),
            max_size_per_msg: random.u64(0..200),
            ..Config::default()
        },
        random,
        disks: servers.iter().map(|id| (*id, disk())).collect(),
        running: BTreeMap::new(),
        sides: 0,
        network: BTreeMap::new(),
    };
    servers.iter().try_for_each(|id| cluster.start(*id))?;
    for tick in 1..=TICKS {
        cluster.deliver_until(tick * TICK_MICROS)?;
        if cluster.random.u8(..60) == 0 {
            cluster.partition_or_heal();
        }
        servers.iter().try_for_each(|id| cluster.tick(*id))?;
    }
    Ok(())
}

const fn is_linked(sides: u8, from: u64, to: u64) -> bool {
    (sides >> from) & 1 == (sides >> to) & 1
}

impl<W: Write> Cluster<W> {
    fn start(&mut self, id: u64) -> raft::Result<()> {
        self.tracer.event("start", json!({"node": id}));
        self.config.id = id;
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let node = Node::new(&self.config, self.disks[&id].clone(), &logger)?;
        self.handle_ready(node)
    }

    fn partition_or_heal(&mut self) {
        let before = self.sides;
        self.sides = if before == 0 { self.random.u8(..) } else { 0 };
        for &from in self.disks.keys() {
            for &to in self.disks.keys() {
                let up = is_linked(self.sides, from, to);
                if up != is_linked(before, from, to) {
                    self.tracer
                        .event("link", json!({"from": from, "to": to, "up": up}));
                }
            }
        }
    }

    /// Advances a server's clock. By chance the server also restarts, crashes, compacts its log or gets a command.
    fn tick(&mut self, id: u64) -> raft::Result<()> {
        let chance = self.random.u8(..200);
        let Some(mut node) = self.running.remove(&id) else {
            return if chance < 8 { self.start(id) } else { Ok(()) };
        };
        match chance {
            0 => {
                self.tracer.event("crash", json!({"node": id}));
                return Ok(());
            }
            1..5 => node.store().wl().compact(node.raft.raft_log.applied)?,
            5..30 if node.raft.state == StateRole::Leader => {
                node.propose(Vec::new(), format!("x={}", self.random.u16(..)).into())?;
            }
            _ => {}
        }
        // The crate's own timeouts come from a generator that takes no seed.
        let least = self.config.election_tick;
        node.raft
            .set_randomized_election_timeout(self.random.usize(least..2 * least));
        node.tick();
        self.handle_ready(node)
    }

    fn deliver_until(&mut self, end: u64) -> raft::Result<()> {
        while let Some(next) = self
            .network
            .first_entry()
            .filter(|next| next.key().0 <= end)
        {
            let ((arrival, id), message) = next.remove_entry();
            self.tracer.now = arrival;
            if is_linked(self.sides, message.from, message.to)
                && let Some(mut node) = self.running.remove(&message.to)
            {
                self.tracer.receive(id, &message);
                node.step(message)?;
                self.handle_ready(node)?;
            }
        }
        self.tracer.now = end;
        Ok(())
    }

    /// Stores, sends and applies what a node has ready, and puts the node back among the running ones.
    fn handle_ready(&mut self, mut node: Node) -> raft::Result<()> {
        while node.has_ready() {
            let mut ready = node.ready();
            let mut disk = self.disks[&node.raft.id].wl();
            if !ready.snapshot().is_empty() {
                disk.apply_snapshot(ready.snapshot().clone())?;
            }
            disk.append(ready.entries())?;
            if let Some(state) = ready.hs() {
                disk.set_hardstate(state.clone());
            }
            drop(disk);
            let messages = [ready.take_messages(), ready.take_persisted_messages()];
            let committed = ready.take_committed_entries();
            let mut rest = node.advance(ready);
            if let Some(commit) = rest.commit_index() {
                node.store().wl().mut_hard_state().commit = commit;
            }
            for message in messages.into_iter().flatten().chain(rest.take_messages()) {
                if message.get_msg_type() == MessageType::MsgSnapshot {
                    node.report_snapshot(message.to, SnapshotStatus::Finish);
                }
                self.send(&message);
            }
            for entry in committed.iter().chain(rest.committed_entries()) {
                self.tracer.apply(node.raft.id, entry);
            }
            node.advance_apply();
        }
        self.running.insert(node.raft.id, node);
        Ok(())
    }

    /// Of twenty messages, one is lost, one is duplicated, and one may arrive after the next election.
    fn send(&mut self, message: &Message) {
        let id = self.tracer.send(message);
        let (copies, ticks) = match self.random.u8(..20) {
            0 => (0, 0),
            1 => (2, 5),
            2 => (1, 60),
            _ => (1, 2),
        };
        for _ in 0..copies {
            let arrival = self.tracer.now + self.random.u64(1_000..ticks * TICK_MICROS);
            self.network.insert((arrival, id), message.clone());
        }
    }
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn two_hundred_random_runs_raise_no_alarm() {
    let text_of = |seed| {
        let mut bytes = Vec::new();
        run(seed, &mut bytes).unwrap();
        String::from_utf8(bytes).unwrap()
    };
    assert_eq!(text_of(7), text_of(7));
    let mut runs_with = [
        ("apply", 0),
        ("crash", 0),
        ("link", 0),
        ("snapshot_reply", 0),
        ("MsgRequestPreVote", 0),
    ];
    for seed in 0..200 {
        let text = text_of(seed);
        let trace = quorumscope_trace::read(text.as_bytes()).unwrap();
        let report = quorumscope_trace::check(&trace).unwrap();
        assert!(
            report.findings.is_empty() && report.hint.is_none(),
            "seed {seed}: {:?} {:?}",
            report.findings,
            report.hint
        );
        for (word, runs) in &mut runs_with {
            *runs += u32::from(text.contains(*word));
        }
    }
    println!("{runs_with:?}");
    assert!(runs_with.iter().all(|(_, runs)| *runs > 70));
}
