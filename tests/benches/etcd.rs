//! What etcd costs, as ratios in one run: its simulation beside ZooKeeper's on Raft, a put and a get as the store
//! grows, and memory under compaction. `-- --small` divides the sizes by 10, to try the benchmark itself.

use std::process::ExitCode;
use std::sync::OnceLock;
use std::time::Instant;

use quorumscope_core::check::Monitor;
use quorumscope_core::script::{self, Command, Names};
use quorumscope_core::sim::World;
use quorumscope_core::time::Duration;

const MIN_SPEED: f64 = 0.8;
/// From 1,000 to 100,000 keys, the logarithm grows by 1.67. The rest allows for cache misses.
const MAX_SLOWDOWN: f64 = 2.5;
const MAX_MEMORY_GROWTH: f64 = 1.2;
/// The fastest round counts, because other processes can only slow a round down.
const ROUNDS: usize = 5;
/// The time between two operations: about as long as a write through a follower takes.
const PACE: Duration = Duration::from_millis(100);

/// A cluster with a leader, whose invariants are checked after every event if it has a monitor.
struct Cluster {
    world: World,
    monitor: Option<Monitor>,
}

impl Cluster {
    fn new(protocol: &str, servers: u16) -> Self {
        // In chunks of the usual size, a snapshot of 100,000 keys would block the simulated disk until requests time out.
        let script = script::parse(&format!(
            "protocol {protocol}\nservers {servers}\nset snapshot-every 1000\nset snapshot-chunk 1073741824"
        ))
        .unwrap();
        let mut world = World::new(script.header.world().unwrap());
        world.observe(false);
        let monitor = Some(Monitor::new(&world));
        let mut cluster = Self { world, monitor };
        cluster.wait(Duration::from_secs(2));
        cluster
    }

    fn check(&mut self) {
        if let Some(monitor) = &mut self.monitor {
            monitor.after_event(&self.world);
        }
    }

    fn wait(&mut self, span: Duration) {
        let until = self.world.now() + span;
        while self.world.step_until(until).is_some() {
            self.check();
        }
    }

    /// Gives client A one operation after another, and returns the processor seconds that they took.
    fn run(&mut self, count: usize, operation: impl Fn(usize) -> String) -> f64 {
        let names = Names {
            protocol: Some(self.world.settings().protocol),
            ..Names::default()
        };
        let parse = |turn| {
            script::parse_command_with(&format!("client A {}", operation(turn)), &names).unwrap()
        };
        let commands: Vec<Command> = (0..count).map(parse).collect();
        let start = running();
        for command in &commands {
            script::execute(&mut self.world, command).unwrap();
            self.check();
            self.wait(PACE);
        }
        self.wait(Duration::from_secs(1));
        let seconds = running() - start;
        self.expect("client A idle and client A answered ok");
        seconds
    }

    fn expect(&self, condition: &str) {
        let protocol = self.world.settings().protocol;
        let script = script::parse(&format!("protocol {protocol}\nexpect {condition}")).unwrap();
        let holds = matches!(&script.steps[0].value, script::Step::Expect(it) if script::holds(it, &self.world));
        assert!(holds, "{protocol}: {condition}");
    }
}

/// The seconds that this thread has run on a processor, or real seconds where the system does not tell.
fn running() -> f64 {
    static START: OnceLock<Instant> = OnceLock::new();
    let stats = std::fs::read_to_string("/proc/thread-self/schedstat").unwrap_or_default();
    match stats.split(' ').next().map(str::parse::<f64>) {
        Some(Ok(nanos)) => nanos / 1e9,
        _ => START.get_or_init(Instant::now).elapsed().as_secs_f64(),
    }
}

fn fastest(mut round: impl FnMut() -> f64) -> f64 {
    (0..ROUNDS).map(|_| round()).fold(f64::MAX, f64::min)
}

fn speed(scale: usize) -> bool {
    let (mut etcd, mut zookeeper) = (Cluster::new("etcd", 5), Cluster::new("raft", 5));
    let idle = |cluster: &mut Cluster| {
        fastest(|| {
            let start = running();
            cluster.wait(Duration::from_secs(1000 / scale as u64));
            running() - start
        })
    };
    let at_rest = idle(&mut zookeeper) / idle(&mut etcd);
    zookeeper.run(1, |_| "create /k 0".into());
    let busy = |cluster: &mut Cluster, write: &str, read: &str| {
        let operation = |turn| {
            if turn % 2 == 0 {
                format!("{write} /k v{turn}")
            } else {
                read.to_owned()
            }
        };
        fastest(|| cluster.run(5000 / scale, operation))
    };
    let loaded =
        busy(&mut zookeeper, "set", "get /k linearizable") / busy(&mut etcd, "put", "get /k");
    println!(
        "speed beside Raft with ZooKeeper: {at_rest:.2} at rest, {loaded:.2} with a client (at least {MIN_SPEED})"
    );
    at_rest.min(loaded) >= MIN_SPEED
}

/// One server, so that replication hides as little of the store's cost as possible.
fn growth(scale: usize) -> bool {
    const BATCH: usize = 20;
    let count = 5000 / scale;
    let costs = [1_000, 10_000, 100_000].map(|keys| {
        let (keys, mut cluster) = (keys / scale, Cluster::new("etcd", 1));
        cluster.run(keys / BATCH, |turn| {
            let puts = (0..BATCH).map(|place| format!("(put k{} v)", turn * BATCH + place));
            format!("txn then {}", puts.collect::<Vec<_>>().join(" "))
        });
        cluster.expect(&format!("keys k = {keys}"));
        let put = fastest(|| cluster.run(count, |turn| format!("put k{} w", turn * 7_919 % keys)));
        let get = fastest(|| cluster.run(count, |turn| format!("get k{}", turn * 7_919 % keys)));
        let micros = 1e6 / f64::from(count as u32);
        println!(
            "{keys} keys: put {:.1} µs, get {:.1} µs",
            put * micros,
            get * micros
        );
        (put, get)
    });
    let (put, get) = (costs[2].0 / costs[0].0, costs[2].1 / costs[0].1);
    println!(
        "100 times the keys: put {put:.2}, get {get:.2} times as long (at most {MAX_SLOWDOWN})"
    );
    put.max(get) <= MAX_SLOWDOWN
}

/// The resident memory of this process in kB, where the system tells it.
fn resident() -> Option<f64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status
        .lines()
        .find_map(|line| line.strip_prefix("VmRSS:"))?;
    line.split_whitespace().next()?.parse().ok()
}

fn memory(scale: usize) -> bool {
    const BATCH: usize = 100;
    let mut cluster = Cluster::new("etcd", 3);
    // The invariants remember every committed entry, because they must judge the servers that forget it.
    cluster.monitor = None;
    let mut revision = 1;
    let mut after = |puts: usize| {
        for _ in 0..puts / scale / BATCH {
            cluster.run(BATCH, |turn| format!("put k{turn} {revision:0100}"));
            revision += BATCH;
            cluster.run(1, |_| format!("compact {revision}"));
        }
        Some((revision - 1, resident()?))
    };
    let (Some((few, early)), Some((many, late))) = (after(25_000), after(75_000)) else {
        println!("memory: this system does not report it");
        return true;
    };
    let ratio = late / early;
    println!(
        "memory under compaction: {early} kB after {few} puts, {late} kB after {many}, ratio {ratio:.2} (at most {MAX_MEMORY_GROWTH})"
    );
    ratio <= MAX_MEMORY_GROWTH
}

fn main() -> ExitCode {
    let has = |flag| std::env::args().any(|argument| argument == flag);
    let scale = if has("--small") { 10 } else { 1 };
    // Memory comes first, because freed memory of the other parts would hide its growth.
    if has("--list") || [memory(scale), speed(scale), growth(scale)] == [true; 3] {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}
