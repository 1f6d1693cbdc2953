//! `request SERVER` makes one entry at once, sends it with the next heartbeat, and tells what has come of it.

use quorumscope_core::history::{Follower, Player};
use quorumscope_core::machine::Protocol;
use quorumscope_core::script::Command;
use quorumscope_core::systems::System;
use quorumscope_core::time::Duration;
use quorumscope_core::view::{Effect, Episode, PathView, Scope, logs, sentence, suggestions_of};
use quorumscope_fuzz::{Options, record_seed};

use crate::play::{assert_passes, state_line};

const PROTOCOLS: [&str; 3] = ["raft", "zab", "etcd"];

/// A cluster of five at rest, which S1 leads unless it runs Zab, after these acts of a reader.
fn after(protocol: &str, lines: &str) -> Player {
    let mut player = Player::open(&format!("protocol {protocol}\nservers 5")).unwrap();
    if protocol != "zab" {
        act(&mut player, "timeout S1");
    }
    act(&mut player, "until leader and caught up; wait 300ms");
    act(&mut player, lines);
    player
}

#[track_caller]
fn act(player: &mut Player, lines: &str) {
    for line in lines.split("; ") {
        player.run(line).expect(line);
    }
    assert_eq!(player.view(&Scope::default()).violations, []);
}

/// The numbers of the servers whose logs have an entry with this label.
fn holders(player: &Player, label: &str) -> Vec<u16> {
    let servers = player.view(&Scope::default()).servers.into_iter();
    let holders = servers.filter(|server| server.log.iter().any(|entry| entry.label == label));
    holders.map(|server| server.id.number()).collect()
}

fn leader(player: &Player) -> u16 {
    let view = player.view(&Scope::default());
    view.leader().unwrap().id.number()
}

fn episodes(player: &Player) -> Vec<Episode> {
    player.episodes(&player.view(&Scope::default()), 100)
}

#[track_caller]
fn assert_told(player: &Player, words: &str) {
    let rows: Vec<_> = (episodes(player)
        .iter()
        .map(|episode| episode.row.to_string()))
    .collect();
    assert!(rows.iter().any(|row| row.contains(words)), "{rows:#?}");
}

fn path(player: &Player, number: u32) -> PathView {
    let mut rows = episodes(player).into_iter();
    let row = rows.find(|episode| episode.direct_write() == Some(number));
    let mut follower = Follower::new(player, row.unwrap().subject);
    follower.path(player).unwrap()
}

#[test]
fn a_crash_right_after_a_request_leaves_the_entry_in_one_log_until_it_is_overwritten() {
    for protocol in PROTOCOLS {
        // The instants cover a whole heartbeat, so replies are on their way at some of them.
        for delay in (0..50).step_by(7) {
            let mut player = after(protocol, &format!("wait {delay}ms"));
            let old = leader(&player);
            act(&mut player, "request leader; crash leader");
            act(&mut player, "until leader and caught up; wait 100ms");
            assert_eq!(holders(&player, "x = 1"), [old], "{protocol} {delay}");
            assert_told(&player, &format!("without it. Only S{old} has it."));
            act(&mut player, "restart all; wait 2s");
            assert!(holders(&player, "x = 1").is_empty(), "{protocol} {delay}");
            assert_told(&player, "It is lost, because it never reached a majority");
            assert_eq!(path(&player, 1).ending.unwrap().effect, Effect::Discarded);
        }
    }
}

#[test]
fn only_a_heartbeat_or_a_later_write_takes_the_entry_along() {
    for protocol in PROTOCOLS {
        let write = if protocol == "etcd" {
            "put k v"
        } else {
            "create /k"
        };
        let mut player = after(protocol, "client A open leader; until client A idle");
        let (own, mut longest) = (leader(&player), Duration::ZERO);
        for number in 1..=10 {
            act(&mut player, "wait 17ms; request leader");
            let (start, label) = (player.now(), format!("x = {number}"));
            assert_eq!(holders(&player, &label), [own]);
            while player.view(&Scope::default()).labels.has_unsent_write() {
                assert_eq!(holders(&player, &label), [own]);
                player.step();
            }
            longest = longest.max(player.now().since(start));
            act(&mut player, "wait 16ms");
            assert_eq!(holders(&player, &label).len(), 5, "{protocol}");
        }
        let beat = Duration::from_millis(50);
        assert!((beat.fraction(1, 4)..=beat).contains(&longest), "{longest}");
        // The last heartbeat left 16 ms ago, so the next one cannot arrive within these 30 ms.
        act(
            &mut player,
            &format!("request leader; client A {write}; wait 30ms"),
        );
        assert_eq!(holders(&player, "x = 11").len(), 5, "{protocol}");
    }
}

#[test]
fn requests_without_a_majority_wait_in_two_logs_and_are_committed_when_a_server_returns() {
    let mut player = after("raft", "crash S3; crash S4; crash S5");
    act(&mut player, "request S1; request S1; request S1");
    assert_told(
        &player,
        "You asked S1 to write x = 1 to x = 3. S1 will send them to the other servers with its next heartbeat.",
    );
    act(
        &mut player,
        "wait 5s; expect S1 committed = 1 and not znode /x",
    );
    assert_told(
        &player,
        "They are not committed so far. S1 and S2 have them.",
    );
    act(&mut player, "restart S3; until znode /x = 3 on S3");
    assert_told(&player, "They are committed as entries 2 to 4: 3 of 5");
    assert_told(&player, "S3 has caught up. S1 sent it the missing");
}

#[test]
fn of_two_leaders_only_the_one_with_a_majority_commits_its_request() {
    for protocol in PROTOCOLS {
        let mut player = after(protocol, "partition leader-in-minority; request leader");
        let old = leader(&player);
        act(
            &mut player,
            "wait 2s; until leader; request leader; wait 200ms",
        );
        assert_ne!(leader(&player), old);
        assert_eq!(holders(&player, "x = 1").len(), 2, "{protocol}");
        act(&mut player, "heal all; wait 10s");
        assert!(holders(&player, "x = 1").is_empty(), "{protocol}");
        let mut view = player.view(&Scope::default());
        player.add_grid(&mut view, None);
        let values = view.labels.applied_values().iter();
        assert!(
            values.map(|(_, value)| value).eq(["x = 2"; 5]),
            "{protocol}"
        );
    }
}

#[test]
fn a_server_that_does_not_lead_refuses_and_uses_up_no_number() {
    for protocol in PROTOCOLS {
        let mut player = after(protocol, "wait 1ms");
        let (own, digest) = (leader(&player), player.world().digest());
        let refusal = player.run("request S3").unwrap_err().to_string();
        assert!(refusal.ends_with(&format!("knows is S{own}")), "{refusal}");
        assert_eq!(player.world().digest(), digest);
        act(&mut player, "request leader");
        assert_eq!(holders(&player, "x = 1"), [own]);
    }
    let mut player = Player::open("").unwrap();
    let refusal = player.run("request S2").unwrap_err().to_string();
    assert!(refusal.ends_with("it knows no leader"), "{refusal}");
    assert!(Player::open("protocol chubby\nrequest S1").is_err());
    assert!(Player::open("protocol 2pc\nrequest S1").is_err());
}

#[test]
fn a_slow_or_full_disk_does_not_store_a_request_at_once() {
    for fault in ["disk S1 50ms", "disk S1 full"] {
        let player = after("raft", &format!("{fault}; request S1; crash S1"));
        assert!(holders(&player, "x = 1").is_empty(), "{fault}");
        assert_told(&player, "no log has it");
    }
}

#[test]
fn a_snapshot_that_is_being_written_does_not_delay_a_request() {
    for protocol in ["raft", "zab"] {
        let mut player = after(protocol, "client A create /big size 3kB; wait 200ms");
        let old = leader(&player);
        act(&mut player, "snapshot leader; request leader; crash leader");
        assert_eq!(holders(&player, "x = 1"), [old], "{protocol}");
    }
}

#[test]
fn an_entry_that_another_server_has_kept_has_not_returned() {
    let mut player = after(
        "raft",
        "partition S1 S2 | S3 S4 S5; request S1; until S2 log 2; timeout S5; until S5 leader",
    );
    act(
        &mut player,
        "isolate S5; heal S1 S5; until S1 entry 2 term 2; crash S5; heal all",
    );
    act(
        &mut player,
        "timeout S2; timeout S2; until znode /x = 1 on S1",
    );
    let mut view = player.view(&Scope::default());
    player.mark_deletions(&mut view);
    assert!(!logs::deletions(&view).is_empty());
    assert_eq!(logs::returned(&view), None);
}

#[test]
fn without_the_split_a_request_goes_to_the_first_leader() {
    let mut player = after(
        "raft",
        "partition leader-in-minority; wait 1s; request leader; request leader y=5; wait 100ms",
    );
    assert_ne!(leader(&player), 1);
    assert_eq!(player.undo(1).unwrap(), [""; 0]);
    assert_told(
        &player,
        "You asked S1 to write x = 1 and y = 5. They are committed",
    );
}

#[test]
fn a_follower_catches_up_after_its_entry_was_dropped() {
    let player = after(
        "raft",
        "request S1; until message AppendEntries S1 -> S2; drop AppendEntries S1 -> S2; wait 300ms",
    );
    assert_told(&player, "S2 has caught up. S1 sent it the missing entry 2.");
}

#[test]
fn a_request_that_was_never_sent_is_not_said_to_have_perhaps_happened() {
    let player = after(
        "zab",
        "client A; wait 200ms; isolate A; wait 450ms; client A get /a; wait 500ms",
    );
    let row = episodes(&player)
        .into_iter()
        .rfind(|episode| episode.request().is_some());
    let path = Follower::new(&player, row.unwrap().subject)
        .path(&player)
        .unwrap();
    assert!(path.conclusion().unwrap().contains("never sent"));
    assert!(path.steps.iter().all(|step| step.notes.is_empty()));
}

#[test]
fn clients_watch_read_and_change_what_requests_write() {
    for protocol in ["raft", "zab"] {
        assert_passes(&format!(
            "protocol {protocol}; until leader; client A exists /x watch; until client A idle; request leader; \
             until client A notified /x created; client A get /x; until client A idle; expect client A read /x = 1; \
             client A delete /x; until client A idle; request leader; request leader; until znode /x = 3 and caught up; \
             client A set /x own version 1; until client A idle; expect client A answered ok; \
             client A create /n- sequential; client A children /; until client A idle; expect znode /n-0000000002"
        ));
    }
    assert_passes(
        "protocol etcd; until leader; client A watch x; wait 300ms; request leader; until client A events = 1; \
         client A get x; until client A idle; expect client A read x = 1",
    );
}

#[test]
fn a_single_voter_commits_at_once_and_its_learners_follow() {
    assert_passes("servers 1; until leader; wait 100ms; request S1; expect znode /x = 1");
    assert_passes(
        "protocol zab; servers 2; set observers 1; until leader and caught up; request leader; until znode /x = 1 on S2",
    );
}

#[test]
fn a_zab_follower_that_joins_while_a_request_waits_gets_it_once() {
    for delay in (0..160).step_by(8) {
        let requests = "request leader; wait 3ms; ".repeat(8);
        assert_passes(&format!(
            "protocol zab; servers 3; until leader and caught up; crash S1; wait 300ms; restart S1; wait {delay}ms; \
             {requests}until znode /x = 8 on S1 within 1s"
        ));
    }
}

#[test]
fn the_path_of_a_request_has_two_rounds_and_ends_with_its_fate() {
    let player = after("raft", "request S1; wait 1s");
    let path = path(&player, 1);
    let steps: Vec<_> = path.steps.iter().map(|step| &*step.text).collect();
    assert_eq!(
        steps,
        [
            "S1 appends entry 2 of term 1.",
            "S2, S3, S4 and S5 append entry 2 of term 1.",
            "S1 commits entry 2.",
            "S2, S3, S4 and S5 learn that entry 2 is committed.",
        ]
    );
    assert_eq!(path.steps[0].hops.len(), 4);
    assert_eq!(
        path.conclusion().unwrap(),
        "It is committed as entry 2: 3 of 5 servers had confirmed it."
    );
}

#[test]
fn a_crash_is_suggested_only_until_the_request_has_left() {
    let mut player = after("raft", "request S1");
    let suggests = |player: &Player| {
        let mut ideas = suggestions_of(player.world()).into_iter();
        ideas.any(|idea| idea.label == "crash S1 before it sends x = 1")
    };
    assert!(suggests(&player));
    act(&mut player, "wait 50ms");
    assert!(!suggests(&player));
}

#[test]
fn a_clients_write_that_was_overwritten_is_seen_to_return() {
    let mut player = after(
        "raft",
        "client A open S1 timeout 2s; client A servers S1 S2 S3 S4 S5; until client A idle",
    );
    act(
        &mut player,
        "partition leader-in-minority; client A create /left; timeout S5; wait 150ms",
    );
    act(&mut player, "heal all; until znode /left");
    let mut view = player.view(&Scope::default());
    player.mark_deletions(&mut view);
    let returned = logs::returned(&view).unwrap();
    assert_eq!(
        (&*returned.label, returned.origin.number()),
        ("create /left", 1)
    );
    let leader = view.leader().unwrap();
    assert_eq!(leader.entry(returned.index).unwrap().label, returned.label);
}

#[test]
fn the_story_says_that_a_watch_fires_once_unless_it_is_set_again() {
    let start = "client A create /app; wait 200ms; client B get /app watch; wait 200ms; client A set /app 1; wait 200ms";
    for (between, is_spent) in [
        ("wait 1ms", true),
        ("client B get /app", true),
        ("client B get /app watch", false),
        ("client B addwatch /app", false),
        ("client B close", false),
    ] {
        let lines = format!("{start}; {between}; wait 200ms; client A set /app 2; wait 200ms");
        let rows = episodes(&after("raft", &lines));
        let told = rows.iter().filter(|episode| {
            let why = episode.row.line.why.as_deref().map(sentence);
            why.as_deref() == Some("B is not told: a watch fires once.")
        });
        let texts: Vec<_> = told.map(|episode| &*episode.row.line.text).collect();
        let expected = is_spent.then_some("A changes /app to \"2\"");
        assert_eq!(texts, Vec::from_iter(expected), "{between}");
    }
}

#[test]
fn a_request_is_told_by_the_key_and_value_that_it_names() {
    for protocol in PROTOCOLS {
        let mut player = after(protocol, "request leader y=5");
        assert!(state_line(player.world()).contains("has appended y = 5 as"));
        act(&mut player, "request leader; request leader y = 5; wait 1s");
        assert_told(
            &player,
            "to write y = 5, x = 2 and y = 5. They are committed",
        );
        assert_eq!(holders(&player, "y = 5").len(), 5, "{protocol}");
        assert!(path(&player, 3).about.znode.unwrap().ends_with('y'));
        // The same value again is another write, with its own fate.
        act(
            &mut player,
            "request leader y=5; crash leader; wait 2s; restart all; wait 2s",
        );
        assert_eq!(path(&player, 3).ending.unwrap().effect, Effect::Applied);
        assert_eq!(path(&player, 4).ending.unwrap().effect, Effect::Discarded);
        act(&mut player, &["request leader z=on"; 7].join("; "));
        assert_told(&player, "z = on, z = on and 3 more writes.");
        let mut view = player.view(&Scope::default());
        player.add_grid(&mut view, None);
        assert_eq!(view.labels.applied_values()[0].1, "x = 2, y = 5, z unset");
    }
}

#[test]
fn random_runs_make_requests() {
    for protocol in [Protocol::Raft, Protocol::Zab, Protocol::Of(System::Etcd)] {
        let options = Options {
            protocol,
            duration: Duration::from_secs(2),
            ..Options::default()
        };
        let mut commands = (0..20).flat_map(|seed| record_seed(seed, &options).commands);
        assert!(commands.any(|timed| matches!(timed.command, Command::DirectWrite { .. })));
    }
}
