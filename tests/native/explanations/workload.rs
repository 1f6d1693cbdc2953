//! Seeded scripts in which every write has the same key, amid losses and changes of leader.

use quorumscope_core::random::{Bits, Random, Stream};

pub(super) struct Workload {
    /// Every write has the same value.
    pub(super) script: String,
    /// The same run, in which each write has its own value: its place in `writes`. The logs of this twin tell the oracle
    /// which request an entry carries.
    pub(super) twin: String,
    /// The client of each write, and its time in microseconds.
    pub(super) writes: Vec<(char, u64)>,
}

/// The lines that prepare a run, a write, a write that fails when it is applied, and a read. `#` stands for the value.
fn operations(protocol: &str) -> (&'static str, [&'static str; 3]) {
    match protocol {
        "raft" | "zab" => (
            "client W create /k\nclient W addwatch /k",
            ["set /k v#", "set /k v# version 999", "get /k"],
        ),
        "etcd" => (
            "client W watch k",
            ["put k v#", "put k v# --lease 99", "get k"],
        ),
        "chubby" => (
            "client W create /k x\nclient W watch /k",
            ["write /k v#", "write /k v# --generation 999", "read /k"],
        ),
        "rpc" => ("", ["deposit alice #", "deposit alice #", "balance alice"]),
        "quorum-store" | "chord" => ("", ["put k v#", "put k v#", "get k"]),
        "cdn" => ("", ["publish news", "get news", "get news"]),
        "mapreduce" => ("", ["count"; 3]),
        _ => panic!("{protocol} needs a workload"),
    }
}

pub(super) fn workload(protocol: &str, seed: u64) -> Workload {
    let mut random = Random::new(seed, Stream::Client(25));
    let mut below = |bound: u64| Bits(random.draw()).below(bound);
    let (setup, operations) = operations(protocol);
    let has_log = !setup.is_empty();
    let servers = if has_log { 3 + 2 * below(2) } else { 3 };
    let mut lines = vec![format!("protocol {protocol}\nseed {seed}")];
    lines.extend(has_log.then(|| format!("servers {servers}\nuntil leader\n{setup}")));
    let (mut twin, mut writes, mut now) = (lines.clone(), Vec::new(), 2_000_000);
    let mut repairs = Vec::new();
    for _ in 0..36 {
        // Short gaps pipeline the requests, and let a fault hit them on their way.
        now += 1 + [300, 8_000, 30_000, 500_000].map(&mut below)[below(4) as usize];
        let (client, server) = (
            ['A', 'B', 'C'][below(3) as usize],
            format!("S{}", 1 + below(servers)),
        );
        let line = match (below(10), repairs.pop()) {
            (0..=2, Some(line)) => String::from(line),
            (0..=3, None) => {
                let target = if has_log && below(3) > 0 {
                    "leader"
                } else {
                    &server
                };
                let others: Vec<_> = (1..=servers)
                    .map(|number| format!("S{number}"))
                    .filter(|other| *other != server)
                    .collect();
                let (fault, undo) = match below(9) {
                    // The leader dies with entries that no other server has.
                    7 | 8 if has_log => {
                        repairs.extend(["restart all", "network loss 0%"]);
                        ("network loss 100%".into(), "crash leader")
                    }
                    0 | 1 => (format!("crash {target}"), "restart all"),
                    2 => (format!("pause {target}"), "restart all"),
                    3 => (format!("isolate {target}"), "heal all"),
                    4 | 5 => (
                        format!("partition {server} {client} | {}", others.join(" ")),
                        "heal all",
                    ),
                    _ => ("network loss 20%".into(), "network loss 0%"),
                };
                repairs.push(undo);
                fault
            }
            (_, open) => {
                repairs.extend(open);
                format!(
                    "client {client} {}",
                    operations[[0, 0, 0, 0, 1, 2][below(6) as usize]]
                )
            }
        };
        let values = if protocol == "rpc" {
            ["1".into(), (1 + writes.len()).to_string()]
        } else {
            ["99".into(), format!("{:02}", writes.len())]
        };
        writes.extend(line.contains('#').then_some((client, now)));
        for (lines, value) in [&mut lines, &mut twin].into_iter().zip(values) {
            lines.push(format!("at {now}us {}", line.replace('#', &value)));
        }
    }
    repairs.reverse();
    let end = format!("wait 300ms\n{}\nwait 4s\npause", repairs.join("\n"));
    let [script, twin] = [lines, twin].map(|lines| format!("{}\n{end}\n", lines.join("\n")));
    Workload {
        script,
        twin,
        writes,
    }
}
