//! What etcd costs, as ratios in one run: its simulation beside ZooKeeper's on Raft, a put and a get as the store
//! grows, and memory under compaction. `-- --small` divides the sizes by 10, to try the benchmark itself.

mod cluster;

use std::process::ExitCode;

use cluster::{Cluster, fastest, resident, running};
use quorumscope_core::time::Duration;

const MIN_SPEED: f64 = 0.8;
/// From 1,000 to 100,000 keys, the logarithm grows by 1.67. The rest allows for cache misses.
const MAX_SLOWDOWN: f64 = 2.5;
const MAX_MEMORY_GROWTH: f64 = 1.2;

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
