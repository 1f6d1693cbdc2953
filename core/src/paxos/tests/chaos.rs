//! Random runs of the replicas alone, with every kind of fault.

use std::ops::Range;

use super::cluster::{Cluster, voters};
use crate::paxos::{Input, Rules, Settings, Timer};
use crate::time::Duration;

const DRIFT_PERCENT: i64 = 30;

fn storm(seed: u64) -> Cluster {
    let settings = Settings {
        max_drift_ppm: DRIFT_PERCENT as u32 * 10_000,
        alpha: 1 + seed % 4,
        snapshot_every: [0, 3, 10][(seed % 3) as usize],
        snapshot_keep: seed % 5,
        boost_every: Duration::from_millis(if seed.is_multiple_of(7) { 200 } else { 0 }),
        ..Settings::default()
    };
    let founders = if seed % 5 < 3 { 3 } else { 5 };
    let mut cluster = Cluster::new(founders, 2, settings, Rules::default(), seed);
    let count = u64::from(founders) + 2;
    for number in cluster.numbers() {
        let drift = DRIFT_PERCENT * (cluster.below(3) as i64 - 1);
        cluster.set_drift(number, drift);
    }
    cluster.is_rough = seed.is_multiple_of(2);
    let (wipes, reconfigures) = (seed % 11 < 4, seed % 13 < 5);
    for command in 0..150 {
        let (any, master) = (1 + cluster.below(count) as u16, cluster.master());
        match cluster.below(40) {
            0 => cluster.crash(any),
            1 => {
                let number = master.filter(|_| command % 2 == 0).unwrap_or(any);
                cluster.crash(number);
                cluster.boot(number);
                cluster.step(number, Input::Timer(Timer::Election));
            }
            2 | 3 => cluster.numbers().for_each(|it| cluster.boot(it)),
            4 | 5 => cluster.at(master.unwrap_or(any)).side = 1,
            6 => cluster.at(any).side = cluster.below(2),
            7 | 8 => cluster.machines.iter_mut().for_each(|it| it.side = 0),
            9 if wipes && cluster.machines.iter().all(|it| it.disk.lost_disks == 0) => {
                cluster.wipe(any);
            }
            10 if reconfigures => {
                let chosen = [0, 1, 2].map(|it| (any + it) % count as u16 + 1);
                cluster.step(master.unwrap_or(any), Input::Reconfigure(voters(&chosen)));
            }
            11 => cluster.step(any, Input::Timer(Timer::Election)),
            _ => cluster
                .numbers()
                .for_each(|it| _ = cluster.propose(it, command * 10 + u64::from(it))),
        }
        let pause = cluster.below(50);
        cluster.run(Duration::from_millis(pause));
        if !cluster.violated.is_empty() {
            break;
        }
    }
    cluster
}

fn assert_safe_and_live(seeds: Range<u64>) {
    for seed in seeds {
        let mut cluster = storm(seed);
        cluster.is_rough = false;
        for number in cluster.numbers() {
            cluster.at(number).side = 0;
            cluster.boot(number);
        }
        cluster.run(Duration::from_secs(4));
        assert_eq!(cluster.violated, [""; 0], "seed {seed}");
        let master = cluster
            .master()
            .unwrap_or_else(|| panic!("seed {seed}: no master"));
        assert!(cluster.propose(master, 9_999), "seed {seed}");
        cluster.run(Duration::from_millis(400));
        let applied = cluster.at(master).applied.clone();
        assert_eq!(applied.last(), Some(&9_999), "seed {seed}");
        for voter in cluster.replica(master).members().clone().voters() {
            assert_eq!(
                cluster.at(voter.number()).applied,
                applied,
                "seed {seed}, {voter}"
            );
            assert!(
                cluster.replica(voter.number()).votes(),
                "seed {seed}, {voter}"
            );
        }
    }
}

#[test]
fn random_faults_break_no_invariant_and_the_cluster_recovers() {
    assert_safe_and_live(0..crate::base::sample::size(10, 20));
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn thousands_of_random_runs_are_safe_and_recover() {
    assert_safe_and_live(0..3_000);
}
