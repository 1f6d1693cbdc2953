//! The cases about sessions and watches hold for other seeds than their own.

use std::fs;

use quorumscope_core::ids::ClientId;
use quorumscope_core::time::Time;

use crate::play::{assert_passes, play};
use crate::sample;

/// The cases that hold under both protocols. They begin as Raft's cases, with S1 as the leader or with any leader.
const OF_BOTH: [&str; 10] = [
    "raft/consumer-outlives-its-queue",
    "raft/coordinator-sees-a-vote-against",
    "raft/follower-that-is-heard-late-sends-its-client-away",
    "raft/deletion-is-told-once",
    "raft/event-lost-behind-addauth",
    "raft/lock-below-a-read-only-znode",
    "raft/mute-follower-sends-its-client-away",
    "raft/session-lasts-after-its-connection-ends",
    "raft/session-survives-while-the-majority-is-down",
    "zab/deaf-client-loses-its-lock",
];

const OF_ONE: [&str; 9] = [
    "raft/claim-session-survives-its-server",
    "raft/double-barrier-keeps-the-event-of-ready",
    "raft/follower-without-entries-sends-its-clients-away",
    "raft/session-taken-over-by-a-process-that-dies",
    "raft/takeover-keeps-the-first-timeout",
    "zab/read-only-client-closes-during-its-search",
    "zab/read-only-client-is-admitted-after-a-truncation",
    "zab/read-only-client-returns-to-the-leader",
    "zab/read-waits-for-a-write-at-the-same-server",
];

/// The lines of a case, without its comments and its seed.
fn lines_of(case: &str) -> Vec<String> {
    let file = format!("{}/data/cases/{case}.scope", env!("CARGO_MANIFEST_DIR"));
    let text = fs::read_to_string(file).unwrap();
    let is_kept = |line: &&str| {
        !["#", "seed ", "quorumscope "]
            .iter()
            .any(|start| line.starts_with(start))
    };
    text.lines().filter(is_kept).map(str::to_owned).collect()
}

/// The same case under the other protocol. Zab elects S3, and has neither Raft's settings nor its `timeout`.
fn under_other_protocol(mut lines: Vec<String>) -> Vec<String> {
    if lines[0] == "protocol zab" {
        return lines.split_off(1);
    }
    lines.retain(|line| !line.starts_with("set ") && line != "timeout S1");
    for line in &mut lines {
        if line.starts_with("until S1 leader") {
            "until S3 leader and S1 serving and S2 serving".clone_into(line);
        }
    }
    lines.insert(0, "protocol zab".to_owned());
    lines
}

#[test]
fn the_cases_about_sessions_and_watches_hold_for_other_seeds() {
    let as_written = OF_BOTH.into_iter().chain(OF_ONE).map(lines_of);
    let ported = OF_BOTH.map(lines_of).map(under_other_protocol);
    for lines in as_written.chain(ported) {
        for seed in sample::size(100..102, 100..150) {
            assert_passes(&format!("seed {seed}; {}", lines.join("; ")));
        }
    }
}

/// The servers of nine that a client with a session tries, one after the other, while all of them are down.
fn attempts(header: &str, lines: &str, letter: char) -> Vec<u16> {
    let crashes: String = (1..=9)
        .flat_map(|number| ["; crash S".into(), number.to_string()])
        .collect();
    let (player, _) = play(&format!(
        "servers 9; {header}; until leader; wait 100ms; client {letter} open S1; until client {letter} connected; {lines}{crashes}"
    ));
    let (mut world, mut tried) = (player.world().clone(), vec![1]);
    while tried.len() < 18 {
        world.step_until(Time::from_millis(60_000)).unwrap();
        let client = world.client(ClientId::from_letter(letter).unwrap());
        tried.push(client.unwrap().process().server().number());
        tried.dedup();
    }
    tried
}

#[test]
fn each_client_tries_the_servers_in_an_order_of_its_own_unless_it_is_given_one() {
    let by_number: Vec<_> = (1..=9).cycle().take(18).collect();
    let orders = [("seed 1", 'A'), ("seed 1", 'B'), ("seed 2", 'A')];
    let orders = orders.map(|(seed, letter)| attempts(seed, "wait 1ms", letter));
    for (place, order) in orders.iter().enumerate() {
        assert!(*order != by_number && !orders[..place].contains(order));
        assert_eq!(order[..9], order[9..]);
        assert!((1..=9).all(|number| order.contains(&number)));
    }
    for header in ["set shuffle-servers off", "behaviour 18"] {
        assert_eq!(attempts(header, "wait 1ms", 'A'), by_number);
    }
    let written = attempts("seed 1", "client A servers S7 S1 S4", 'A');
    assert_eq!(written, [1, 4, 7].repeat(6));
}

#[test]
fn a_server_without_a_majority_serves_on_for_three_ticks_or_heartbeats() {
    for (header, millis) in [
        ("seed 1", 300),
        ("set heartbeat 200ms", 600),
        ("set majority-timeout 1s", 1_000),
        ("behaviour 18", 3_000),
    ] {
        assert_passes(&format!(
            "servers 3; set election-timeout 2s..3s; {header}; timeout S1; until S1 leader and caught up; \
             client A open S1 timeout 2s; wait 1s; partition S1 A | S2 S3; pause S2; pause S3; \
             wait {}ms; expect client A at S1; until client A disconnected within 450ms",
            millis - 220
        ));
    }
}

#[test]
fn the_story_says_why_a_timeout_differs_a_handshake_fails_and_a_znode_goes() {
    for (lines, reason) in [
        (
            "client A open timeout 9s",
            "a server grants at most 20 ticks",
        ),
        (
            "client A open timeout 150ms",
            "a server grants at least 2 ticks",
        ),
        (
            "client A open S1; cut S1 -> A",
            "the link S1 → A is cut, and a connection needs both directions",
        ),
        (
            "client A create /t ttl 1s",
            "it has no children, and was not changed for its time to live of 1000 ms",
        ),
    ] {
        let (_, story) = play(&format!(
            "servers 3; until leader; wait 100ms; {lines}; wait 4s"
        ));
        assert!(story.contains(reason), "{story}");
    }
}

#[test]
fn a_producer_whose_queue_is_gone_does_not_claim_that_its_element_was_never_there() {
    let (_, story) = play(
        "servers 3; until leader; client A open S2 timeout 2s; client B open S1 timeout 2s; client B create /q; \
         until client A idle and client B idle; client A recipe produce /q x; until client A answered NODEEXISTS; \
         cut S2 -> A; client B recipe consume /q; wait 400ms; client B release /q; client B delete /q; wait 2s",
    );
    assert!(story.contains("ends with CONNECTIONLOSS"), "{story}");
}

#[test]
fn a_watcher_that_was_away_is_told_of_a_change_like_one_that_stayed() {
    let watches = [
        "get /a",
        "children /a",
        "exists /a/new",
        "exists /a/b",
        "children /a/b",
    ];
    let changes = ["set /a x", "create /a/new", "delete /a/b", "set /a/b x"];
    let mut told = 0;
    for watch in watches {
        for change in changes {
            let script = format!(
                "servers 1; until leader; client A create /a; client A create /a/b; until client A idle; \
                 client B open timeout 2s; client B {watch} watch; client C {watch} watch; \
                 until client B idle and client C idle; isolate B; until client B disconnected; \
                 client A {change}; until client A idle; heal all; until client B connected; wait 100ms"
            );
            let (player, _) = play(&script);
            assert_eq!(player.failures().len(), 0, "{script}");
            let [away, stayed] = ['B', 'C'].map(|letter| {
                let client = player
                    .world()
                    .client(ClientId::from_letter(letter).unwrap());
                let notices = client.unwrap().process().notices();
                notices
                    .map(|notice| notice.event.clone())
                    .collect::<Vec<_>>()
            });
            assert_eq!(away, stayed, "{watch}, {change}");
            told += away.len();
        }
    }
    assert_eq!(told, 7);
}
