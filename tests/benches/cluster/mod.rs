//! A cluster of a service under measurement, and the clocks and gauges that the benchmarks of services share.

use std::process::ExitCode;
use std::sync::OnceLock;
use std::time::Instant;

use quorumscope_core::check::Monitor;
use quorumscope_core::script::{self, Command, Names};
use quorumscope_core::sim::World;
use quorumscope_core::time::Duration;

/// The fastest round counts, because other processes can only slow a round down.
const ROUNDS: usize = 5;
/// The time between two operations: about as long as a write through a follower takes.
const PACE: Duration = Duration::from_millis(100);
const MAX_MEMORY_GROWTH: f64 = 1.2;

/// A cluster with a leader, whose invariants are checked after every event if it has a monitor.
pub(crate) struct Cluster {
    world: World,
    pub(crate) monitor: Option<Monitor>,
}

impl Cluster {
    pub(crate) fn new(protocol: &str, servers: u16) -> Self {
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
    pub(crate) fn run(&mut self, count: usize, operation: impl Fn(usize) -> String) -> f64 {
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

    /// The processor seconds that a long time without requests takes.
    pub(crate) fn idle(&mut self, scale: usize) -> f64 {
        fastest(|| {
            let start = running();
            self.wait(Duration::from_secs(1000 / scale as u64));
            running() - start
        })
    }

    /// The processor seconds that alternating writes and reads of `/k` take.
    pub(crate) fn busy(&mut self, scale: usize, write: &str, read: &str) -> f64 {
        let operation = |turn| match turn % 2 {
            0 => format!("{write} /k v{turn}"),
            _ => read.to_owned(),
        };
        fastest(|| self.run(5000 / scale, operation))
    }

    pub(crate) fn expect(&self, condition: &str) {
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

pub(crate) fn fastest(mut round: impl FnMut() -> f64) -> f64 {
    (0..ROUNDS).map(|_| round()).fold(f64::MAX, f64::min)
}

/// The resident memory of this process in kB, where the system tells it.
fn resident() -> Option<f64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status
        .lines()
        .find_map(|line| line.strip_prefix("VmRSS:"))?;
    line.split_whitespace().next()?.parse().ok()
}

/// Compares the memory early and late in a run. `work` does more operations, and returns their total so far.
pub(crate) fn memory_stays_flat(
    title: &str,
    unit: &str,
    mut work: impl FnMut(usize) -> usize,
) -> bool {
    let mut after = |operations| Some((work(operations), resident()?));
    let (Some((few, early)), Some((many, late))) = (after(25_000), after(75_000)) else {
        println!("memory: this system does not report it");
        return true;
    };
    let ratio = late / early;
    println!(
        "{title}: {early} kB after {few} {unit}, {late} kB after {many}, ratio {ratio:.2} (at most {MAX_MEMORY_GROWTH})"
    );
    ratio <= MAX_MEMORY_GROWTH
}

/// Runs the parts of a benchmark in order. Each part takes the divisor of its sizes, and returns whether its bound holds.
pub(crate) fn measure(parts: [fn(usize) -> bool; 3]) -> ExitCode {
    let has = |flag| std::env::args().any(|argument| argument == flag);
    let scale = if has("--small") { 10 } else { 1 };
    if has("--list") || parts.map(|part| part(scale)) == [true; 3] {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}
