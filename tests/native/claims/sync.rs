//! The story names exactly the transactions that a SNAP or TRUNC costs a learner.

use quorumscope_core::ids::ServerId;

use crate::play::play;

/// The old leader S3 commits some writes, and proposes more behind a cut. Its tree afterwards shows which of them it has lost.
#[test]
fn a_snap_or_trunc_names_the_whole_range_that_the_learner_loses() {
    let requests = |server, keys: &str| -> String {
        let lines = keys
            .chars()
            .map(|key| format!("request {server} {key}=1; "));
        lines.collect()
    };
    for (header, committed, proposed, later, way) in [
        ("seed 1", "", "xyz", "", "SNAP"),
        ("seed 2", "", "x", "m", "SNAP"),
        ("seed 3", "ab", "xyz", "", "TRUNC"),
        ("seed 4", "ab", "xy", "mn", "SNAP"),
        ("set committed-log 1", "a", "xyz", "mn", "SNAP"),
        (
            "set committed-log 1; set log-sync-limit 0",
            "a",
            "xy",
            "mn",
            "SNAP",
        ),
        ("seed 5", "", "", "m", "SNAP"),
    ] {
        let (player, story) = play(&format!(
            "protocol zab; servers 3; {header}; until S3 leader; wait 200ms; {}wait 200ms; isolate S3; {}until S2 leader; \
             {}wait 200ms; heal all; until S3 follower and S3 serving",
            requests("S3", committed),
            requests("S3", proposed),
            requests("S2", later),
        ));
        let tree = (player.world().server(ServerId::new(3)).unwrap().service()).tree();
        let lost: Vec<_> = (1..)
            .zip(committed.chars().chain(proposed.chars()))
            .filter(|(_, key)| {
                tree.iter()
                    .all(|(path, _)| path.to_string() != format!("/{key}"))
            })
            .map(|(counter, _)| format!("⟨1, {counter}⟩"))
            .collect();
        let range = match &lost[..] {
            [] => None,
            [only] => Some(only.clone()),
            [first, .., last] => Some(format!("{first} to {last}")),
        };
        let line = story.lines().find(|line| line.contains("S2 brings S3"));
        let line = line.expect(&story);
        let told = line.split_once("So S3 loses ").map(|(_, told)| told);
        assert!(line.contains(way), "{line}");
        assert_eq!(told, range.as_deref(), "{line}");
    }
}
