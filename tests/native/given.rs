//! `given` accepts the logs that Raft reaches.

use quorumscope_core::history::Player;
use quorumscope_core::script::parse;
use quorumscope_core::search::Dice;
use quorumscope_core::view::Scope;

use crate::play::assert_passes;
use crate::sample;

/// Many leaders crash right after a request. That makes logs with many branches.
fn random_act(dice: &mut Dice, servers: u64) -> String {
    let server = format!("S{}", 1 + dice.below(servers));
    match dice.below(8) {
        0..=3 => {
            format!("restart all; timeout {server}; wait 35ms; request {server}; crash {server}")
        }
        4 => format!("request leader; isolate {server}"),
        5 => "restart all; heal all".to_owned(),
        _ => format!("timeout {server}; wait {}ms", 30 + dice.below(70)),
    }
}

/// The header that gives each server its present log, with these words before the log.
fn header(player: &Player, words: impl Fn(u64) -> String) -> String {
    let servers = player.view(&Scope::default()).servers;
    let mut header = format!("servers {}\n", servers.len());
    for server in servers.iter().filter(|server| !server.log.is_empty()) {
        let terms = server.log.iter().map(|entry| entry.term.to_string());
        let (words, terms) = (words(server.commit), terms.collect::<Vec<_>>().join(" "));
        header.extend([format!("given {} {words} log {terms}\n", server.id)]);
    }
    header
}

#[test]
fn the_logs_of_random_runs_are_accepted_without_terms_and_votes() {
    let mut raised = 0;
    for seed in 0..sample::size(12, 2_000) {
        let (mut dice, servers) = (Dice::new(seed), [3, 5, 4][seed as usize % 3]);
        let no_op = ["off", "on"][seed as usize % 2];
        let script = format!("servers {servers}\nseed {seed}\nset no-op {no_op}\nset batch 1");
        let mut player = Player::open(&script).unwrap();
        for _ in 0..20 {
            for line in random_act(&mut dice, servers).split("; ") {
                // A command that is impossible just now changes nothing.
                let _ = player.run(line);
            }
            let bare = header(&player, |_| String::new());
            let with_commits = header(&player, |commit| format!("committed {commit}"));
            let [opened, _] = [bare, with_commits].map(|header| {
                let script = parse(&header);
                assert!(script.is_ok(), "seed {seed}: {script:?}\n{header}");
                Player::open(&header).unwrap().view(&Scope::default())
            });
            let mut entries = opened.servers.iter().flat_map(|server| &server.log);
            let term = opened.servers[0].term;
            raised += u32::from(term > 0 && entries.all(|entry| entry.term < term));
        }
    }
    assert!(raised > 0, "no run has needed a later term");
}

#[test]
fn an_omitted_term_rises_only_as_far_as_the_state_needs() {
    for (lines, term) in [
        ("given S1 log 1 1; given S2 log 1; given S3 log 1 2", 2),
        ("given S1 S2 log 1 1; given S3 log 1 2", 3),
        ("given S1 term 7 vote S2 log 1", 7),
    ] {
        assert_passes(&format!("servers 3; {lines}; expect S2 term = {term}"));
    }
}
