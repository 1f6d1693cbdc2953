//! Measures the experiments of the chapter "The same lock in three services" on its own figures, and compares the
//! results with its tables.

use quorumscope_core::figure;
use quorumscope_core::history::Player;
use quorumscope_core::time::Duration;
use quorumscope_core::view::{OperationView, Scope};

const CHAPTER: &str = include_str!("../../course/26-three-locks.md");
/// The figure of each service, with its words for writing and reading.
const SERVICES: [(&str, &str, &str); 3] = [
    ("zookeeper", "set", "get"),
    ("etcd", "put", "get"),
    ("chubby", "write", "read"),
];
const RUNS: u64 = 10;
const READS: usize = 20;

#[derive(Clone)]
struct Run {
    player: Player,
    write: String,
    read: String,
}

impl Run {
    fn of((id, write, read): (&str, &str, &str)) -> Self {
        let (_, rest) = CHAPTER.split_once(&format!("\nid {id}\n")).unwrap();
        let (settings, script) = rest
            .split_once("```")
            .unwrap()
            .0
            .split_once("\n\n")
            .unwrap();
        let start = settings.lines().find_map(|it| it.strip_prefix("start "));
        let mut player = Player::open(script).unwrap();
        figure::reach(&mut player, script, start.unwrap()).unwrap();
        Self {
            player,
            write: format!("client A {write} /config new"),
            read: format!("client C {read} /config"),
        }
    }

    fn run(&mut self, line: &str) {
        self.player
            .run(line)
            .unwrap_or_else(|error| panic!("{line}: {error}"));
    }

    /// The milliseconds that `act` takes.
    fn time(&mut self, act: impl FnOnce(&mut Self)) -> u64 {
        let start = self.player.now();
        act(self);
        self.player.now().since(start).as_millis()
    }

    /// The operations of the client at this place, oldest first.
    fn operations(&self, client: usize) -> Vec<OperationView> {
        self.player
            .view(&Scope::default())
            .clients
            .swap_remove(client)
            .operations
    }

    fn read_often(&mut self) {
        for _ in 0..READS {
            self.run(&self.read.clone());
            self.run("wait 50ms");
        }
    }

    fn messages(&self) -> u64 {
        let traffic = self.player.world().network().traffic();
        traffic.between_servers() + traffic.clients
    }
}

/// How long the write takes, how many reads are answered, and how many of them are stale.
fn cut_off_reader(mut run: Run) -> [u64; 3] {
    let start = run.player.now();
    run.run("partition S2 C | S1 S3 A B");
    run.run(&run.write.clone());
    run.read_often();
    run.run("until client A idle");
    let write = run.operations(0).pop().unwrap();
    assert_eq!(write.ok, Some(true));
    let written = write.answered.unwrap();
    let mut reads = run.operations(2);
    reads.retain(|it| it.invoked >= start && it.ok == Some(true));
    let is_stale =
        |it: &&OperationView| it.invoked > written && it.outcome.as_ref().unwrap().contains("old");
    let stale = reads.iter().filter(is_stale).count();
    [
        rounded(written.since(start).as_millis()),
        reads.len() as u64,
        stale as u64,
    ]
}

fn extra_messages(mut run: Run) -> [u64; 1] {
    let mut idle = run.clone();
    run.read_often();
    idle.player
        .advance(Duration::from_millis(50) * READS as u64);
    [run.messages().saturating_sub(idle.messages())]
}

/// How long B waits for the lock of a dead holder, how long writes stop without a leader, and whether A keeps its lock.
fn faults(mut run: Run) -> [u64; 3] {
    let handover = run.clone().time(|run| {
        run.run("client A kill");
        run.run("until client B holds /lock");
    });
    let outage = run.time(|run| {
        run.run("crash leader");
        loop {
            run.run(&run.write.clone());
            run.run("until client A idle");
            if run.operations(0).pop().unwrap().ok == Some(true) {
                break;
            }
        }
    });
    run.run("wait 1500ms");
    let keeps = run
        .player
        .run("until client A holds /lock and not client B holds /lock within 1ms");
    [rounded(handover), rounded(outage), keeps.is_ok().into()]
}

fn rounded(millis: u64) -> u64 {
    let step = if millis > 100 { 50 } else { 10 };
    (millis + step / 2) / step * step
}

/// One row for each of the experiment's results, with its name and its unit.
fn rows<const N: usize>(experiment: fn(Run) -> [u64; N], names: [(&str, &str); N]) -> String {
    let results = SERVICES.map(|service| {
        let mut run = Run::of(service);
        let results = (0..RUNS).map(|_| {
            run.run("wait 93ms");
            experiment(run.clone())
        });
        results.collect::<Vec<_>>()
    });
    let rows = names.iter().enumerate().map(|(place, (name, unit))| {
        let cells = results.iter().map(|runs| {
            let values = || runs.iter().map(|it| it[place]);
            match (*unit, values().min().unwrap(), values().max().unwrap()) {
                ("runs", ..) => format!("{} of {RUNS}", values().sum::<u64>()),
                (_, least, most) if least == most => format!("{least}{unit}"),
                (_, least, most) => format!("{least}–{most}{unit}"),
            }
        });
        format!("| {name} | {} |", cells.collect::<Vec<_>>().join(" | "))
    });
    rows.collect::<Vec<_>>().join("\n")
}

#[track_caller]
fn assert_in_chapter(rows: &str) {
    assert!(
        CHAPTER.contains(rows),
        "the chapter needs these rows:\n{rows}\n"
    );
}

#[test]
fn the_chapter_has_the_measured_reads_and_waits_across_a_cut() {
    let names = [
        ("A's write takes", " ms"),
        ("Reads that get a value", ""),
        ("Stale reads", ""),
    ];
    assert_in_chapter(&rows(cut_off_reader, names));
}

#[test]
fn the_chapter_has_the_measured_messages_of_reads() {
    assert_in_chapter(&rows(extra_messages, [("Messages for 20 reads", "")]));
}

#[test]
fn the_chapter_has_the_measured_waits_after_a_crash() {
    let names = [
        ("A dies: B gets the lock after", " ms"),
        ("The leader crashes: A can write again after", " ms"),
        ("The leader crashes: runs in which A keeps the lock", "runs"),
    ];
    assert_in_chapter(&rows(faults, names));
}
