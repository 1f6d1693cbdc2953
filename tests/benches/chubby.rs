//! What Chubby costs, as ratios in one run: its simulation beside etcd's, a write and a read as the cell grows, and
//! memory over a long run. `-- --small` divides the sizes by 10, to try the benchmark itself.

mod cluster;

use std::process::ExitCode;

use cluster::{Cluster, fastest, memory_stays_flat};

const MIN_SPEED: f64 = 0.5;
/// From 500 to 50,000 files, the logarithm grows by 1.74. The rest allows for cache misses.
const MAX_SLOWDOWN: f64 = 2.5;

fn speed(scale: usize) -> bool {
    let (mut chubby, mut etcd) = (Cluster::new("chubby", 5), Cluster::new("etcd", 5));
    let at_rest = etcd.idle(scale) / chubby.idle(scale);
    // Each write empties the cache, so each read asks the master.
    let loaded = etcd.busy(scale, "put", "get /k") / chubby.busy(scale, "write", "read /k");
    println!(
        "speed beside etcd: {at_rest:.2} at rest, {loaded:.2} with a client (at least {MIN_SPEED})"
    );
    at_rest.min(loaded) >= MIN_SPEED
}

/// One server, so that replication hides as little of the database's cost as possible. All files share one directory.
fn growth(scale: usize) -> bool {
    let count = 5000 / scale;
    let costs = [500, 5_000, 50_000].map(|files| {
        let (files, mut cluster) = (files / scale, Cluster::new("chubby", 1));
        cluster.run(files, |turn| format!("write /f{turn} v"));
        cluster.expect(&format!("file /f{} = v", files - 1));
        let write =
            fastest(|| cluster.run(count, |turn| format!("write /f{} w", turn * 7_919 % files)));
        let read =
            fastest(|| cluster.run(count, |turn| format!("read /f{}", turn * 7_919 % files)));
        let micros = 1e6 / f64::from(count as u32);
        println!(
            "{files} files: write {:.1} µs, read {:.1} µs",
            write * micros,
            read * micros
        );
        (write, read)
    });
    let (write, read) = (costs[2].0 / costs[0].0, costs[2].1 / costs[0].1);
    println!(
        "100 times the files: write {write:.2}, read {read:.2} times as long (at most {MAX_SLOWDOWN})"
    );
    write.max(read) <= MAX_SLOWDOWN
}

fn memory(scale: usize) -> bool {
    const BATCH: usize = 500;
    let mut cluster = Cluster::new("chubby", 3);
    // The invariants of Paxos remember every chosen value, because they must judge the servers that forget it.
    cluster.monitor = None;
    let mut done = 0;
    memory_stays_flat("memory", "operations", |operations: usize| {
        for _ in 0..operations / scale / BATCH {
            cluster.run(BATCH, |turn| match turn % 5 {
                0 => format!("acquire /l{}", turn / 5),
                1 => format!("release /l{}", turn / 5),
                2 => format!("read /missing{}", done + turn),
                3 => format!("create /e{} --ephemeral", done + turn),
                _ => format!("close-handle /e{}", done + turn - 1),
            });
            done += BATCH;
        }
        done
    })
}

fn main() -> ExitCode {
    // Memory comes first, because freed memory of the other parts would hide its growth.
    cluster::measure([memory, speed, growth])
}
