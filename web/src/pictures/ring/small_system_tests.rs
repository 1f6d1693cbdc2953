//! What the page says of small systems.

use std::collections::BTreeSet;

use quorumscope_core::history::Player;
use quorumscope_core::script::parse;
use quorumscope_core::search::storm;
use quorumscope_core::systems::System;
use quorumscope_core::time::Duration;
use quorumscope_core::view::{Scope, View};

use super::explain;
use super::subject::Subject;
use crate::input::intent::Target;
use crate::inspector::facts;
use crate::pictures::log::words;

/// Phrases of the page that are true only of ZooKeeper's service on Raft or Zab.
const FOREIGN: [&str; 9] = [
    "election timer",
    "voted for:",
    "term:",
    "znodes",
    "session",
    "entries up to",
    "committed, as it knows",
    "takes part as",
    "tries another server",
];

/// Everything that a reader gets who points at, or clicks on, each thing in a view.
fn everything_said(view: &View) -> Vec<String> {
    let (mut targets, mut timers) = (Vec::new(), Vec::new());
    for server in &view.servers {
        targets.push(Target::Server(server.id));
        targets.extend(server.log.last().map(|entry| Target::Entry {
            server: server.id,
            index: entry.index,
        }));
        timers.push(Subject::Timer(server.id.into()));
    }
    for client in &view.clients {
        targets.push(Target::Client(client.id));
        timers.push(Subject::Timer(client.id.into()));
    }
    targets.extend(view.messages.iter().map(|it| Target::Message(it.id)));
    let mut said: Vec<String> = timers
        .iter()
        .filter_map(|timer| explain::explained(view, timer))
        .collect();
    for target in &targets {
        said.extend(explain::thing(view, target));
        said.extend(words::hint(view, target, None).map(|hint| hint.title + &hint.text));
        let facts = facts::facts(view, target, &[], &Vec::new());
        said.extend(facts.iter().map(|it| format!("{}: {}", it.name, it.value)));
    }
    said
}

#[test]
fn the_page_does_not_describe_a_small_system_in_the_words_of_raft() {
    // A system that is added later may have elections or sessions of its own.
    for system in [
        System::TwoPhaseCommit,
        System::PrimaryBackup,
        System::PaxosOne,
    ] {
        let header = parse(&format!("protocol {system}\n")).unwrap().header;
        let mut said = BTreeSet::new();
        for seed in 0..3 {
            let script = storm(&header, seed, Duration::from_secs(3));
            let mut player = Player::open(&script.to_string()).unwrap();
            for _ in 0..200 {
                player.advance(Duration::from_millis(15));
                said.extend(everything_said(&player.view(&Scope::default())));
            }
        }
        let is_said = |phrase: &&str| said.iter().any(|text| text.contains(phrase));
        assert!(
            ["has crashed", "timer:", "holds:"].iter().all(is_said),
            "{system}"
        );
        let foreign: Vec<_> = FOREIGN.into_iter().filter(is_said).collect();
        assert!(foreign.is_empty(), "{system}: {foreign:?}");
    }
}
