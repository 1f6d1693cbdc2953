//! The settings and faults of random runs that put the rules of Multi-Paxos to the test.

use crate::dice::Dice;
use crate::sim::Settings;
use crate::time::Duration;

/// Each as the words after `set`.
pub(crate) fn random_settings(dice: &mut Dice) -> Vec<String> {
    let (alpha, drift) = (dice.one(&[1, 2, 4, 8]), dice.one(&[1, 10, 30]));
    let (lease, boost) = (dice.one(&[150, 150, 400]), dice.one(&[0, 0, 0, 400]));
    // A boost that outlasts the lease begins a new epoch, so regular boosts need a long lease.
    let boost = if lease == 400 && drift < 30 { boost } else { 0 };
    vec![
        format!("alpha {alpha}"),
        format!("max-drift {drift}%"),
        format!("master-lease {lease}ms"),
        format!("boost-every {boost}ms"),
        format!("snapshot-every {}", dice.one(&[0, 5, 20])),
    ]
}

/// Commands with their times in milliseconds. Clocks drift as far as the settings allow, and one disk at most is lost.
pub(crate) fn faults(dice: &mut Dice, settings: &Settings, length: Duration) -> Vec<(u64, String)> {
    let (servers, end) = (u64::from(settings.servers), length.as_millis());
    let server = |dice: &mut Dice| format!("S{}", 1 + dice.below(servers));
    let drift = settings.raft.max_drift_ppm;
    let mut lines = Vec::new();
    // A cell of one or two servers cannot do without any disk.
    let mut may_wipe = servers >= 3 && dice.percent(40);
    let (mut at, gap) = (300, dice.one(&[500, 1_500, 4_000]));
    loop {
        at += 300 + dice.below(gap);
        if at + 700 >= end {
            return lines;
        }
        let mut add = |after: u64, line: String| lines.push((at + after, line));
        let (victim, other) = (server(dice), server(dice));
        match dice.below(5) {
            0 => {
                // The master's clock is as slow as allowed, and all others are as fast.
                for number in 1..=servers {
                    add(0, format!("clock S{number} drift {drift}ppm"));
                }
                add(0, format!("clock leader drift -{drift}ppm"));
                add(100, "isolate leader".into());
                add(700, "heal all".into());
            }
            1 => {
                // The followers restart at once, while the master's lease runs.
                add(0, "isolate leader".into());
                for number in (1..=servers).filter(|_| dice.percent(70)) {
                    add(1, format!("crash S{number}"));
                }
                add(2, "restart all".into());
                add(2, format!("timeout {victim}"));
                add(500, "heal all".into());
            }
            2 if std::mem::take(&mut may_wipe) => {
                // One server misses some values, and another forgets them just as the master is cut off.
                add(0, format!("isolate {other}"));
                add(400, "heal all".into());
                add(400, "isolate leader".into());
                add(401, format!("crash {victim}"));
                add(401, format!("wipe {victim}"));
                add(402, format!("restart {victim}"));
                add(1_000, "heal all".into());
            }
            3 => {
                // One log gets holes.
                add(0, format!("drop all Accept leader -> {victim}"));
                add(20 + dice.below(200), "drop none".into());
            }
            _ => {
                // One master strands values. The next gets others chosen for the same slots, and cannot tell anybody.
                add(0, "drop all Accept".into());
                add(250, "crash leader".into());
                add(250, "drop none".into());
                add(250, "drop all Chosen".into());
                add(250, "drop all Heartbeat".into());
                add(580, "heal all".into());
                add(580, "isolate leader".into());
                add(580, "restart all".into());
                add(1_000, "heal all".into());
            }
        }
    }
}
