//! Locks and elections on a path that other programs use, too.

use std::fmt::Write as _;

use quorumscope_core::history::Goal;
use quorumscope_core::script::Names;
use quorumscope_core::search::Dice;
use quorumscope_core::view::state_of;

use crate::play::{assert_passes, play};
use crate::sample;

const KINDS: [&str; 7] = [
    "lock",
    "revocablelock",
    "writelock",
    "revocablewritelock",
    "election",
    "readlock",
    "revocablereadlock",
];

const START: &str = "servers 3; until leader; client X create /l; until client X idle";

#[test]
fn each_kind_waits_for_each_other_unless_both_read() {
    for first in KINDS.into_iter().chain(["simplelock"]) {
        for second in KINDS {
            let shares = first.contains("read") && second.contains("read");
            let not = if shares { "" } else { "not " };
            assert_passes(&format!(
                "{START}; client A recipe {first} /l; until client A holds /l; client B recipe {second} /l; wait 500ms; \
                 expect {not}client B holds /l; client A release /l; until client B holds /l within 500ms"
            ));
        }
    }
}

#[test]
fn foreign_children_keep_nobody_waiting() {
    let children = "client X create /l/0; client X create /l/item- sequential; client X create /l/lock; \
        client X create /l/0000000000 ephemeral; client X create /l/write-ahead-log; until client X idle";
    for kind in KINDS {
        assert_passes(&format!(
            "{START}; {children}; client A recipe {kind} /l; until client A holds /l within 500ms"
        ));
    }
}

#[test]
fn contenders_of_kazoo_and_curator_are_respected() {
    for (name, reader_waits) in [
        ("9f__lock__", true),
        ("9f__rlock__", false),
        ("_c_9f-lock-", true),
        ("_c_9f-__WRIT__", true),
        ("_c_9f-__READ__", false),
    ] {
        let not = if reader_waits { "not " } else { "" };
        assert_passes(&format!(
            "{START}; client X create /l/{name} ephemeral sequential; until client X idle; client A recipe readlock /l; \
             wait 500ms; expect {not}client A holds /l; client A release /l; client B recipe lock /l; wait 500ms; \
             expect not client B holds /l; client X close; until client B holds /l within 500ms"
        ));
    }
}

#[test]
fn a_parent_that_is_deleted_at_any_moment_is_created_again() {
    for kind in sample::every(4, ["lock", "readlock", "election", "simplelock"]) {
        for delay in (0..160).step_by(8) {
            assert_passes(&format!(
                "{START}; client A; until client A connected; client A recipe {kind} /l/m; wait {delay}ms; \
                 client X delete /l/m; client X delete /l; until client A holds /l/m within 1s"
            ));
        }
    }
}

#[test]
fn everybody_gets_a_turn_among_random_strangers() {
    for seed in 0..sample::size(4, 40) {
        let mut dice = Dice::new(seed);
        let protocol = dice.one(&["raft", "zab"]);
        let mut script = format!("protocol {protocol}; seed {seed}; {START}");
        for client in ["A", "B", "C"] {
            let kind = dice.one(&KINDS);
            write!(script, "; client {client} recipe {kind} /l").unwrap();
            for _ in 0..3 {
                let act = dice.one(&[
                    "deleteall /l",
                    "delete /l",
                    "create /l/0",
                    "create /l/job- sequential",
                    "recipe lock /l/1",
                ]);
                write!(script, "; wait {}ms; client X {act}", dice.below(150)).unwrap();
            }
        }
        // Each holder in turn releases the lock, until A, B and C have all held it.
        script += "; client X close; wait 1s";
        let mut waiting = vec!["A", "B", "C"];
        while !waiting.is_empty() {
            let (run, story) = play(&script);
            let holds = |client: &&str| {
                let goal = Goal::parse(&format!("client {client} holds /l"), &Names::default());
                run.holds(goal.unwrap().condition())
            };
            let holder = waiting
                .iter()
                .position(holds)
                .unwrap_or_else(|| panic!("{script}\n{story}"));
            write!(
                script,
                "; client {} release /l; wait 1s",
                waiting.remove(holder)
            )
            .unwrap();
        }
    }
}

#[test]
fn the_state_line_names_a_holder_whose_znode_is_deleted() {
    for kind in ["lock", "simplelock", "election"] {
        let (run, _) = play(&format!(
            "{START}; client A recipe {kind} /l; until client A holds /l; client B recipe {kind} /l; wait 200ms; \
             client X deleteall /l; wait 1s; expect client B holds /l"
        ));
        let said: Vec<_> = state_of(run.world())
            .iter()
            .map(ToString::to_string)
            .collect();
        assert!(
            said.concat()
                .contains("but its znode has been deleted. B holds it now."),
            "{said:?}"
        );
        let view = run.whole_view().view;
        assert_eq!(view.clients[0].recipes[0].held, "znode deleted");
        assert_ne!(view.clients[1].recipes[0].held, "znode deleted");
    }
}
