//! Random runs. They stay within Chord's assumptions, because the usual faults would only show that Chord needs them.

use super::settings::Config;
use super::state_line::FRUITS;
use crate::sim::Settings;
use crate::sim::host::{Dice, RandomRun};
use crate::time::Duration;

pub(super) fn operation(dice: &mut Dice) -> String {
    let key = dice.one(&FRUITS);
    match dice.below(10) {
        0..2 => format!("lookup {key}"),
        2..5 => format!("put {key} {}", dice.below(100)),
        _ => format!("get {key}"),
    }
}

/// The network loses nothing, and a message takes far less than the timeout.
pub(super) fn settings(dice: &mut Dice, servers: u16) -> Vec<String> {
    // At least one server must be free to crash.
    let successors = (2 + dice.below(2)).min(u64::from(servers).saturating_sub(2).max(1));
    let virtual_nodes = if successors > 2 {
        dice.one(&[1, 1, 2])
    } else {
        1
    };
    vec![
        format!("successors {successors}"),
        format!("founders {}", successors + 2),
        format!("virtual-nodes {virtual_nodes}"),
        format!("fingers {}", dice.one(&["on", "on", "on", "off"])),
        format!("stabilize {}ms", dice.one(&[60, 150])),
        "peer-timeout 160ms".into(),
        "latency 2ms..20ms".into(),
        "loss 0%".into(),
        "reorder 0%".into(),
    ]
}

/// Bursts of crashes, too few to empty a list, each followed by enough time to repair the lists. The last r + 1
/// founders never crash, so they stay principals (Zave's stable base).
pub(super) fn faults(dice: &mut Dice, settings: &Settings, length: Duration) -> RandomRun {
    let config = Config::of(settings);
    let (period, timeout) = (config.period.as_millis(), config.timeout.as_millis());
    let successors = config.successors as u64;
    let base = config.contacts - config.successors as u16..=config.contacts;
    let victims: Vec<_> = (1..=settings.servers)
        .filter(|it| !base.contains(it))
        .collect();
    let most = (successors - 1) / u64::from(config.virtual_nodes);
    let server = |dice: &mut Dice| 1 + dice.below(settings.servers.into());
    let (mut lines, mut at) = (Vec::new(), 1 + dice.below(3 * period));
    while at < length.as_millis() && !victims.is_empty() {
        // Restarts come just before and after the crashes, where they meet the repairs.
        for _ in 0..=dice.below(3) {
            lines.push((at + dice.below(4 * period), "restart all".into()));
        }
        for _ in 0..most {
            lines.push((
                at + dice.below(2 * period),
                format!("crash S{}", dice.one(&victims)),
            ));
        }
        at += (2 * successors + 4) * period + (successors + 1) * timeout;
        // One fault that is shorter than the wait before a call is repeated.
        let (one, other) = (server(dice), server(dice));
        let (start, end) = if one == other {
            (format!("pause S{one}"), format!("resume S{one}"))
        } else {
            (format!("cut S{one} S{other}"), "heal all".into())
        };
        lines.extend([(at, start), (at + timeout / 8, end)]);
        // Once the repeated calls are answered, the link gets so slow that calls are repeated, but do not fail.
        let (slow, fast) = (at + timeout, at + 2 * timeout);
        if one != other && fast < length.as_millis() {
            let link = |latency| format!("link S{one} S{other} latency {latency}");
            lines.extend([(slow, link("45ms")), (fast, link("2ms..20ms"))]);
        }
        at += timeout + dice.below(4 * period);
    }
    RandomRun {
        lines,
        usual_faults: false,
        usual_clients: true,
    }
}

/// Every server must join one right ring. It must also close round a server that stays down, and then serve a new client,
/// also one that is cut off from its first server, and over slow links.
pub(super) fn recovery_check(settings: &Settings) -> Vec<String> {
    let config = Config::of(settings);
    let mut lines = vec!["until settled and fingers right"];
    let is_outside_base = usize::from(config.contacts) > config.successors + 1;
    if is_outside_base && config.successors > config.virtual_nodes.into() {
        lines.extend(["crash S1", "until settled"]);
    }
    lines.extend([
        "client Z put recovered yes",
        "client Z get recovered",
        "until client Z read yes",
        // A call that the last cut has lost must be over, or its one repetition would come too late.
        "wait 200ms",
        "network latency 70ms",
        "client Y open S2",
        "cut Y S2",
        "client Y get recovered",
        "until client Y read yes",
    ]);
    lines.into_iter().map(str::to_owned).collect()
}
