//! The laboratory's grid tells entries apart by what they are, not by their labels.

use quorumscope_core::history::Player;
use quorumscope_core::time::Duration;
use quorumscope_core::view::logs::{is_on_majority, versions};
use quorumscope_core::view::{Scope, View};
use quorumscope_tests::scripts::scenarios;

use crate::play::play;
use crate::sample;

fn grid(player: &Player) -> View {
    let mut view = player.view(&Scope::default());
    player.add_grid(&mut view, None);
    view
}

#[test]
fn two_writes_of_one_term_differ_although_their_labels_are_the_same() {
    let (player, _) = play(
        "servers 4; off majority_quorum; partition S1 S2 | S3 S4; timeout S1; timeout S3; wait 100ms; \
         client A open S1; client B open S3; wait 200ms; client A create /a one; client B create /a two; wait 200ms; \
         expect violated election_safety",
    );
    let view = grid(&player);
    let last = view.servers[0].log.last().unwrap();
    let [left, right] = &versions(&view, last.index)[..] else {
        panic!("the two sides have one entry each");
    };
    assert_eq!(
        (last.term, &last.label),
        (right.entry.term, &right.entry.label)
    );
    let requests = [left, right].map(|side| view.labels.entry_request(side.servers[0], last.index));
    assert_eq!(requests, [r#" with "one" for A"#, r#" with "two" for B"#]);
}

#[test]
fn the_copies_of_an_entry_are_one_version_in_every_scenario_without_a_violation() {
    let mut majorities = 0;
    for (name, script) in sample::every(4, scenarios()) {
        let mut player = Player::open(&script).unwrap();
        if player.header().protocol.system().is_some() {
            continue;
        }
        player.set_up();
        for _ in 0..8 {
            player.go_on();
            player.advance(Duration::from_millis(150));
            let view = grid(&player);
            for server in view.servers.iter().filter(|_| view.violations.is_empty()) {
                for entry in &server.log {
                    let versions = versions(&view, entry.index);
                    let alike = versions.iter().filter(|version| {
                        (version.entry.term, &version.entry.label) == (entry.term, &entry.label)
                    });
                    assert!(alike.count() <= 1, "{name}: {entry:?}");
                    majorities += usize::from(is_on_majority(&view, server, entry));
                }
            }
        }
    }
    assert!(majorities > 0);
}
