//! Undo, and the same acts under other settings.

use super::paths::{episodes, played};
use crate::compare::first_difference;
use crate::history::Player;
use crate::view::{Outcome, digest_of};

const ACTS: &str = "wait 700ms; client A create /a; wait 90ms; crash leader; client A create /b; wait 400ms; isolate S2; restart all; wait 5ms; client B get /a; wait 300ms; heal all; wait 200ms";

#[test]
fn undoing_any_act_gives_the_run_of_the_script_without_it() {
    for protocol in ["raft", "zab"] {
        let mut player = played(&format!("protocol {protocol}"), ACTS);
        let script = player.script();
        for place in 0..player.commands().len() {
            let line = script
                .lines()
                .filter(|line| line.starts_with("at "))
                .nth(place)
                .unwrap();
            let mut without = Player::open(&script.replace(&format!("{line}\n"), "")).unwrap();
            while without.now() < player.now() {
                without.advance(player.now().since(without.now()));
            }
            let mut undone = player.clone();
            undone.undo(place).unwrap();
            assert_eq!(
                digest_of(undone.world()),
                digest_of(without.world()),
                "{line}"
            );
            assert_eq!(undone.commands(), without.commands(), "{line}");
            // The old run is kept.
            undone.switch(0).unwrap();
            assert_eq!(undone.script(), script);
        }
    }
}

#[test]
fn an_undo_names_its_branch_and_reports_the_acts_that_it_makes_impossible() {
    let mut player = played(
        "",
        "wait 1s; crash S2; wait 1s; restart S2; cut S1 S3; wait 1s",
    );
    let refused = player.undo(0).unwrap();
    assert_eq!(refused.len(), 1);
    assert!(refused[0].starts_with("at 2s restart S2: "), "{refused:?}");
    assert_eq!(player.branches()[1].name, "without crash S2");
    assert_eq!(player.last_act(), Some(0));
    player.undo(0).unwrap();
    assert_eq!(player.last_act(), None);
    assert!(player.undo(0).is_err());
}

#[test]
fn undoing_the_act_that_left_a_lesson_returns_to_the_lesson() {
    let mut player = Player::open("wait 1s\npause \"Look.\"\ncrash S1").unwrap();
    player.set_up();
    player.step();
    player.run("crash S2").unwrap();
    player.undo(0).unwrap();
    assert!(player.waiting().is_some());
    assert_eq!(player.branches().len(), 2);
}

#[test]
fn other_quorums_replay_the_same_acts_and_the_comparison_finds_the_answer() {
    let header =
        |read: u8| format!("protocol quorum-store\nset read-quorum {read}\nset write-quorum 1");
    let acts = "client A open S1; client B open S4; cut S1 S4; client A put cart eggs; wait 100ms; client B get cart; wait 100ms";
    let mut player = played(&header(1), acts);
    let old = episodes(&player);
    assert_eq!(old.last().unwrap().outcome, Some(Outcome::Stale));
    assert_eq!(first_difference([&old, &old]), None);

    assert!(player.vary("set nonsense 1", "wrong").is_err());
    assert_eq!(player.branches().len(), 1);
    player.vary(&header(3), "read-quorum 3").unwrap();
    assert_eq!(player.script(), played(&header(3), acts).script());
    let new = episodes(&player);
    assert_eq!(new.last().unwrap().outcome, Some(Outcome::Answered));
    assert_eq!(first_difference([&old, &new]).unwrap()[0], old.len() - 1);
}
