//! Random runs with the two faults that `fuzz` never injects, because only a reader commands them.

use quorumscope_core::history::Player;
use quorumscope_core::view::{Scope, View, state_of};

/// Gives a seeded choice of `commands`, and looks at the view after each. Those that are impossible now are skipped.
fn play_randomly(player: &mut Player, seed: u64, count: usize, commands: &[&str]) {
    let mut state = seed;
    for _ in 0..count {
        state = state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        let _ = player.run(commands[(state >> 33) as usize % commands.len()]);
        assert_eq!(View::of(player.world(), &Scope::default()).servers.len(), 3);
        assert!(!state_of(player.world()).is_empty());
    }
}

fn violated(player: &Player) -> Vec<String> {
    let violations = player.whole_view().view.violations;
    let names = violations
        .iter()
        .map(|violation| violation.invariant.to_string());
    names.collect()
}

#[test]
fn a_liar_is_caught_by_an_invariant_about_votes_or_commits() {
    #[rustfmt::skip]
    let commands = [
        "lie S2 votes", "lie S2 acks", "lie S2 none", "crash S2", "crash S3", "restart all", "cut S1 S3", "heal all",
        "timeout S1", "timeout S3", "timeout S2", "client A create /n- sequential", "snapshot S1", "wait 30ms", "wait 200ms",
    ];
    let mut first = std::collections::BTreeSet::new();
    for seed in 0..60 {
        let mut player = Player::open(&format!("servers 3\nseed {seed}")).unwrap();
        play_randomly(&mut player, seed, 80, &commands);
        first.extend(violated(&player).into_iter().take(1));
        if first.len() == 3 && !crate::sample::is_full() {
            break;
        }
    }
    assert_eq!(
        Vec::from_iter(first),
        ["election_safety", "leader_completeness", "quorum_commits"]
    );
}

#[test]
fn a_restart_repairs_any_fuzzy_snapshot() {
    #[rustfmt::skip]
    let commands = [
        "snapshot S2 copy /", "snapshot S2 copy /a", "snapshot S2 copy /a/b", "snapshot S2 copy /e", "wait 60ms", "wait 60ms",
        "client A create /a", "client A create /a/b x", "client A delete /a/b", "client A delete /a", "client A set /a/b y",
        "client A create /a/n- sequential", "client A multi [ delete /a/b | create /a/b z ]", "client A set /a 1",
        "client B create /e ephemeral", "client B close", "client B open S1",
    ];
    let (runs, mut torn) = (crate::sample::size(6, 60), 0);
    for seed in 0..runs {
        let header = format!("protocol zab\nservers 3\nseed {seed}");
        let mut player = Player::open(&header).unwrap();
        for line in [
            "until S3 leader",
            "client A open S3",
            "client A create /a",
            "until client A idle and caught up",
            "snapshot S2 copy /a",
        ] {
            player.run(line).unwrap();
        }
        play_randomly(&mut player, seed, 40, &commands);
        player.run("snapshot S2").unwrap();
        torn += usize::from(
            player
                .clone()
                .run("expect fuzzy-matches-no-instant")
                .is_ok(),
        );
        for line in [
            "wait 200ms",
            "crash S2",
            "restart S2",
            "until S2 serving and caught up",
            "client A create /end",
            "until znode /end on S2",
            "wait 50ms",
        ] {
            player
                .run(line)
                .unwrap_or_else(|error| panic!("seed {seed}: {line}: {error}"));
        }
        // After `/end`, `prefix_consistency` has compared the whole tree of S2 with that of the others.
        assert_eq!(violated(&player), [""; 0], "seed {seed}");
    }
    assert!(torn as u64 >= runs / 3, "{torn}");
}
