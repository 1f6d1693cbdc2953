//! What etcd costs, as ratios in one run: its simulation beside ZooKeeper's on Raft, a put and a get as the store
//! grows, and memory under compaction. `-- --small` divides the sizes by 10, to try the benchmark itself.

mod cluster;

use std::process::ExitCode;

use cluster::{Cluster, fastest, memory_stays_flat};

const MIN_SPEED: f64 = 0.8;
/// From 1,000 to 100,000 keys, the logarithm grows by 1.67. The rest allows for cache misses.
const MAX_SLOWDOWN: f64 = 2.5;

fn speed(scale: usize) -> bool {
    let (mut etcd, mut zookeeper) = (Cluster::new("etcd", 5), Cluster::new("raft", 5));
    let at_rest = zookeeper.idle(scale) / etcd.idle(scale);
    zookeeper.run(1, |_| "create /k 0".into());
    let loaded =
        zookeeper.busy(scale, "set", "get /k linearizable") / etcd.busy(scale, "put", "get /k");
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
    memory_stays_flat("memory under compaction", "puts", |puts: usize| {
        for _ in 0..puts / scale / BATCH {
            cluster.run(BATCH, |turn| format!("put k{turn} {revision:0100}"));
            revision += BATCH;
            cluster.run(1, |_| format!("compact {revision}"));
        }
        revision - 1
    })
}

fn main() -> ExitCode {
    // Memory comes first, because freed memory of the other parts would hide its growth.
    cluster::measure([memory, speed, growth])
}
