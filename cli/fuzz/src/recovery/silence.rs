//! One server of a healthy cluster falls silent. Unlike a crash, that closes no connection, so only timeouts reveal it.

use quorumscope_core::ids::ServerId;
use quorumscope_core::spec::Ability;
use quorumscope_core::view::leader_of;

use crate::dice::Dice;
use crate::trial::Trial;

/// Latencies of a slow server's links, in milliseconds: below an election timeout, above it, and above most timeouts.
const SLOW_LINKS: [u64; 3] = [100, 400, 2_000];

/// Pauses, isolates or slows one of the `candidates`: `leader`, or names such as `S2`.
pub(crate) fn silence(trial: &mut Trial, dice: &mut Dice, candidates: &[&str]) {
    let victim = match (dice.one(candidates), leader_of(&trial.world)) {
        ("leader", Some(leader)) => leader.to_string(),
        (name, _) => name.to_owned(),
    };
    let others = (1..=trial.world.servers()).map(|number| ServerId::new(number).to_string());
    let others: Vec<String> = others.filter(|other| *other != victim).collect();
    let each_link = |fault: &dyn Fn(&String) -> String| others.iter().map(fault).collect();
    let lines: Vec<String> = match dice.below(4) {
        0 => vec![format!("pause {victim}")],
        1 => vec![format!("isolate {victim}")],
        // The server still hears its clients, so they get no sign from their connections.
        2 => each_link(&|other| format!("cut {victim} {other}")),
        _ => {
            let latency = dice.one(&SLOW_LINKS);
            // `link` brings back the header's loss. On links that are both slow and lossy, ZooKeeper 3.9.5, too, elects
            // the same server again and again.
            let loss = if trial.world.settings().protocol.has(Ability::Epochs) {
                " loss 0%"
            } else {
                ""
            };
            each_link(&|other| format!("link {victim} {other} latency {latency}ms{loss}"))
        }
    };
    for line in lines {
        trial.order(&line);
    }
}
