//! Random runs. Few files and locks, so that clients get in each other's way.

mod paxos;

use crate::sim::Settings;
use crate::sim::host::{Dice, RandomRun};
use crate::time::Duration;

const FILES: [&str; 4] = ["/a", "/a", "/b", "/d/c"];
const LOCKS: [&str; 3] = ["/l", "/l", "/a"];
const EPHEMERALS: [&str; 2] = ["/e", "/d/e"];
/// A client beside the usual three. It only reads, so its cache is full and it never waits behind a write.
const READER: &str = "D";

/// A few operations that one client issues in a row.
pub(super) fn operations(dice: &mut Dice) -> Vec<String> {
    let (file, lock, ephemeral) = (dice.one(&FILES), dice.one(&LOCKS), dice.one(&EPHEMERALS));
    let (node, value) = (dice.one(&[file, lock, ephemeral, "/d"]), dice.below(100));
    let delay = dice.one(&["", "--lock-delay 300ms", "--lock-delay 1s"]);
    let script = match dice.below(100) {
        0..18 => format!("write {file} {value}"),
        18..20 => format!("write {file} {value} --generation {}", dice.below(4)),
        20..38 => format!("read {file}"),
        38..42 => format!("stat {node}"),
        42..45 => format!("ls {}", dice.one(&["/", "/d"])),
        45..50 => format!("delete {}", dice.one(&[file, file, node])),
        50..53 => format!("create /d --directory {}", dice.one(&["", "--ephemeral"])),
        53..58 => format!("open-handle {ephemeral} --create --ephemeral"),
        58..61 => format!("watch {node}"),
        61..63 => format!("close-handle {node}; open-handle {file} --create"),
        63..64 => format!("poison {node}; close-handle {node}; open-handle {node}"),
        64..76 => format!("acquire {lock} {delay}"),
        76..80 => format!("try-acquire {lock} --shared {delay}"),
        80..87 => format!("release {lock}"),
        87..93 => format!("write {file} {value} --sequencer {lock}"),
        93..96 => format!("check-sequencer {lock}"),
        96..97 => format!("set-sequencer {file} {lock}"),
        97..98 => format!(
            "write {file} {value} --size {}",
            dice.one(&[1_000, 300_000])
        ),
        _ => format!(
            "create /acl --directory; write /acl/x {}; set-acl /b --read {}",
            dice.one(&["A", "\"B D\""]),
            dice.one(&["x", "everyone"])
        ),
    };
    script.split("; ").map(str::to_owned).collect()
}

pub(super) fn random_settings(dice: &mut Dice) -> Vec<String> {
    let mut settings = paxos::random_settings(dice);
    settings.push(format!(
        "session-lease {}",
        dice.one(&["300ms", "600ms", "600ms"])
    ));
    settings.push(format!("busy-sessions {}", dice.one(&[2, 8, 8])));
    settings.push(format!("ephemeral-wait {}", dice.one(&["100ms", "3s"])));
    // A master serves only if a round trip fits into its lease, and keeps its epoch through a boost only if two do.
    let boosts = !settings.iter().any(|it| it == "boost-every 0ms");
    let slowest = if boosts { "5ms..20ms" } else { "2ms..40ms" };
    settings.push(format!(
        "latency {}",
        dice.one(&["1ms..5ms", "10ms..15ms", slowest])
    ));
    if boosts {
        settings.retain(|it| !it.starts_with("master-lease"));
        settings.push("master-lease 400ms".into());
    }
    settings
}

/// The faults of Paxos, the reader, and clients that sleep or are cut off for about as long as a lease or a grace period.
pub(super) fn random_run(dice: &mut Dice, settings: &Settings, length: Duration) -> RandomRun {
    let mut lines = paxos::faults(dice, settings, length);
    let (mut at, gap) = (200, dice.one(&[60, 200]));
    while at < length.as_millis() {
        at += 1 + dice.below(gap);
        lines.push((at, format!("client {READER} read {}", dice.one(&FILES))));
    }
    let (mut at, gap) = (500, dice.one(&[1_000, 4_000]));
    while at < length.as_millis() {
        at += dice.below(gap);
        let client = dice.one(&["A", "B", READER, READER]);
        let longest = dice.one(&[400, 1_500, 3_500]);
        let end = at + 100 + dice.below(longest);
        let (start, stop) = match dice.below(3) {
            0 => (format!("pause {client}"), format!("resume {client}")),
            1 => (format!("isolate {client}"), "heal all".into()),
            // The client still gets the answer to the KeepAlive that the master holds.
            _ => (format!("cut {client} -> leader"), "heal all".into()),
        };
        lines.extend([(at, start), (end, stop)]);
        if dice.percent(30) {
            lines.extend([
                (at + dice.below(100), "crash leader".into()),
                (end, "restart all".into()),
            ]);
        }
    }
    if dice.percent(50) {
        let at = 300 + dice.below(length.as_millis());
        lines.extend(strand_a_reader(at, dice.percent(50)));
    }
    if dice.percent(40) {
        lines.extend(slow_links(dice, settings.servers, length.as_millis()));
    }
    RandomRun::usual(lines)
}

/// Slows all links, or those of one server, to around or beyond the master lease. They are fast again when the run ends.
fn slow_links(dice: &mut Dice, servers: u16, length: u64) -> Vec<(u64, String)> {
    let latency = dice.one(&["2ms..40ms", "40ms..90ms", "80ms", "20ms..300ms", "400ms"]);
    let at = dice.below(length);
    let end = (at + dice.one(&[500, 2_000, length])).min(length.saturating_sub(1));
    let mut lines = Vec::new();
    if dice.percent(50) {
        lines.push((at, format!("network latency {latency}")));
    } else {
        let slow = |number| (at, format!("link leader S{number} latency {latency}"));
        lines.extend((1..=servers).map(slow));
    }
    lines.push((end, "network normal".into()));
    lines
}

/// E caches a file, is cut off and goes on reading it, while F writes the file, perhaps at a new master.
fn strand_a_reader(at: u64, crashes_master: bool) -> Vec<(u64, String)> {
    let mut lines = vec![
        (0, "client F write /s old"),
        (350, "isolate E"),
        (360, "client F write /s new"),
        (1_800, "heal all"),
    ];
    if crashes_master {
        lines.extend([(350, "crash leader"), (1_800, "restart all")]);
    }
    lines.extend(
        (200..1_800)
            .step_by(40)
            .map(|after| (after, "client E read /s")),
    );
    lines
        .into_iter()
        .map(|(after, line)| (at + after, line.to_owned()))
        .collect()
}
