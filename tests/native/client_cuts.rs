//! A client's connection outlasts a cut, as with TCP, and older recordings keep the behaviour of their time.

use quorumscope_core::history::{BEHAVIOUR, Player, Restorer, Tracer};
use quorumscope_core::ids::ClientId;
use quorumscope_core::time::Duration;
use quorumscope_core::view::{Scope, WatchStatus, coordination_of, digest_of};

use crate::play::{assert_passes, failures, play, run, state_line};
use crate::sample;

/// A has a session at S1, and gives up on a silent server after 1,333 ms.
const SESSION: &str = "until leader and S1 serving and S2 serving and S3 serving; client A open S1 timeout 2s; \
                       client B open S2; client A create /a; until client A idle and client B idle; wait 50ms";

/// Both protocols, each with several seeds.
fn headers() -> impl Iterator<Item = String> {
    ["zab", "raft"].into_iter().flat_map(|protocol| {
        let seeds = sample::every(3, 1..=9);
        seeds
            .into_iter()
            .map(move |seed| format!("protocol {protocol}; servers 3; seed {seed}"))
    })
}

#[track_caller]
fn passes_in_a_session(steps: &str) {
    for header in headers() {
        assert_passes(&format!("{header}; {SESSION}; {steps}"));
    }
}

/// The kinds of the frames that wait at a cut when a script has ended, oldest first.
fn waiting_after(script: &str) -> Vec<&'static str> {
    let (player, story) = play(script);
    assert!(player.failures().is_empty(), "{script}\n{story}");
    let view = player.view(&Scope::default());
    let stalled = view.messages.iter().filter(|frame| view.is_stalled(frame));
    stalled.map(|frame| frame.kind.name()).collect()
}

/// A script that ends by dropping the frame of this kind which A sends or is about to receive.
fn dropping(kind: &str, script: &str) -> String {
    let (player, _) = play(script);
    let a = ClientId::from_letter('A').unwrap().into();
    let mut flying = player.world().network().flying();
    let frame = flying
        .find(|frame| frame.body.kind().name() == kind && [frame.from, frame.to].contains(&a));
    format!("{script}; drop {}", frame.unwrap().id)
}

fn connections_of_a(player: &Player) -> u64 {
    let client = player.world().client(ClientId::from_letter('A').unwrap());
    client.unwrap().process().connections_opened()
}

#[test]
fn a_client_notices_nothing_of_a_short_cut() {
    for fault in [
        "isolate A",
        "cut A -> S1",
        "cut S1 -> A",
        "isolate A; wait 50ms; heal all; isolate A",
    ] {
        for header in headers() {
            let script = format!(
                "{header}; {SESSION}; client A exists /b watch; until client A idle; {fault}; client B create /b; \
                 client A create /w 1; client A set /w 2; wait 300ms; expect not client A idle; heal all; \
                 until client A idle within 200ms; expect client A answered ok; \
                 wait 3s; expect znode /w = 2 and client A notified /b created"
            );
            let (player, story) = play(&script);
            assert!(player.failures().is_empty(), "{script}\n{story}");
            assert_eq!(connections_of_a(&player), 1, "{script}\n{story}");
        }
    }
}

#[test]
fn the_clients_of_etcd_and_chubby_notice_nothing_of_a_short_cut() {
    for (protocol, write) in [("etcd", "put k"), ("chubby", "write /k")] {
        for seed in sample::every(3, 1..=9) {
            let steps = format!(
                "seed {seed}; until leader; client A {write} 1; until client A idle; isolate A; client A {write} 2; \
                 wait 30ms; heal all; until client A idle within 100ms; expect client A answered ok"
            );
            assert_passes(&format!("protocol {protocol}; {steps}"));
            let older = failures(&format!("protocol {protocol}; behaviour 16; {steps}"));
            assert_ne!(older, [""; 0], "{protocol}, seed {seed}");
        }
    }
}

#[test]
fn a_write_can_arrive_after_its_client_has_given_up_or_died() {
    // Only the link to the old server heals, because the write has no effect if the session moves first.
    for end in ["until client A answered CONNECTIONLOSS", "client A kill"] {
        passes_in_a_session(&format!(
            "isolate A; client A create /w; wait 50ms; {end}; wait 10ms; expect not znode /w; heal A S1; until znode /w within 200ms"
        ));
    }
}

#[test]
fn a_late_write_has_no_effect_once_its_session_has_moved_or_expired() {
    for steps in [
        "cut A S1; client A set /a old; until client A at S2 or client A at S3; client A set /a new; until client A idle",
        "isolate A; client A set /a old; client B set /a new; wait 3s",
    ] {
        passes_in_a_session(&format!(
            "{steps}; heal all; wait 500ms; expect znode /a = new"
        ));
    }
}

#[test]
fn a_handshake_waits_for_both_directions() {
    for (fault, repair) in [
        ("cut C S1", "heal all"),
        ("cut C -> S1", "heal all"),
        ("cut S1 -> C", "heal all"),
        ("cut C S1", "heal C -> S1; wait 50ms; heal S1 -> C"),
        ("cut C S1", "heal S1 -> C; wait 50ms; heal C -> S1"),
    ] {
        for header in headers() {
            let opens =
                format!("{header}; {SESSION}; {fault}; client C open S1 timeout 2s; wait 200ms");
            assert_eq!(waiting_after(&opens), ["Connect"], "{opens}");
            assert_passes(&format!(
                "{opens}; {repair}; until client C at S1 within 150ms"
            ));
        }
    }
}

#[test]
fn a_handshake_that_its_client_has_given_up_never_arrives() {
    for fault in ["cut C S1", "cut S1 -> C"] {
        for header in headers() {
            let opens = format!("{header}; {SESSION}; {fault}; client C open S1 timeout 2s");
            assert_eq!(waiting_after(&format!("{opens}; wait 50ms")), ["Connect"]);
            assert_eq!(
                waiting_after(&format!("{opens}; until client C connected")),
                [""; 0]
            );
        }
    }
}

#[test]
fn a_crash_behind_a_cut_is_noticed_when_the_link_heals() {
    for steps in [
        "cut A S1; crash S1; wait 30ms",
        "crash S1; cut A S1; wait 30ms",
        "cut S1 -> A; crash S1; wait 30ms; restart S1; wait 30ms",
    ] {
        passes_in_a_session(&format!(
            "{steps}; expect client A at S1; heal all; until client A disconnected within 10ms"
        ));
    }
}

#[test]
fn the_machine_of_a_crashed_server_resets_a_connection_whose_close_was_lost() {
    for header in headers() {
        for loss in [
            dropping("Closed", &format!("{header}; {SESSION}; crash S1")),
            format!("{header}; behaviour 16; {SESSION}; cut A S1; crash S1; wait 30ms; heal all"),
        ] {
            assert_passes(&format!(
                "{loss}; client A exists /a; until client A disconnected within 15ms"
            ));
        }
    }
}

#[test]
fn a_dropped_frame_still_breaks_its_connection() {
    for (before, after) in [
        ("client A create /w", "client A exists /a"),
        ("isolate A; client A create /w; wait 50ms", "heal all"),
    ] {
        for header in headers() {
            let dropped = dropping("Request", &format!("{header}; {SESSION}; {before}"));
            assert_passes(&format!(
                "{dropped}; {after}; until client A answered CONNECTIONLOSS within 50ms; wait 1s; expect not znode /w"
            ));
        }
    }
}

#[test]
fn frames_do_not_pile_up_during_a_long_cut() {
    for (fault, seconds, most) in [("isolate A", 30, 2), ("cut A S1; pause A", 125, 0)] {
        let (player, _) = play(&format!(
            "protocol zab; servers 3; {SESSION}; client B close; client A create /w; {fault}"
        ));
        let mut world = player.world().clone();
        world.observe(false);
        world.run_until(world.now() + Duration::from_secs(seconds));
        let waiting = world.network().flying().filter(|frame| frame.is_stalled());
        assert!(waiting.count() <= most, "{fault}");
    }
}

#[test]
fn a_sender_gives_up_when_too_many_frames_wait() {
    let reads = "client A exists /a; ".repeat(1_000);
    let (player, _) = play(&format!(
        "protocol zab; servers 3; {SESSION}; isolate A; {reads}wait 10ms; expect client A at S1; \
         client A exists /a; wait 10ms; expect client A disconnected"
    ));
    assert!(player.failures().is_empty(), "{:?}", player.failures());
    let flying = player.world().network().flying();
    assert!(flying.filter(|frame| frame.is_stalled()).count() <= 2);
}

#[test]
fn the_pictures_and_the_story_show_waiting_frames() {
    for protocol in ["zab", "raft"] {
        let (mut player, story) = play(&format!(
            "protocol {protocol}; servers 3; {SESSION}; client A get /a watch; until client A idle; isolate A; \
             client A create /w; client B set /a 1; wait 200ms"
        ));
        let waits = "Request with `create /w` from A to S1 has to wait";
        assert!(
            story.contains(waits) && !story.contains("is lost"),
            "{story}"
        );
        let view = player.view(&Scope::default());
        let stalled = view.messages.iter().filter(|frame| view.is_stalled(frame));
        let kinds: Vec<_> = stalled.map(|frame| frame.kind.name()).collect();
        assert_eq!(kinds, ["Request", "Event"]);
        let mut tracer = Tracer::default();
        tracer.follow(&player);
        let diagram = tracer.diagram().unwrap();
        let mut arrows = diagram.arrows.iter();
        let request = arrows.find(|arrow| arrow.id == view.stalled[0]).unwrap();
        assert!(request.has_waited && request.impact.is_none());
        let cards = coordination_of(player.world()).clients;
        assert_eq!(cards[0].watches[0].status, WatchStatus::Stalled);
        let line = state_line(player.world());
        assert!(line.contains("the link between A and S1 is cut"), "{line}");
        run(&mut player, "heal all");
        assert_eq!(player.view(&Scope::default()).stalled, []);
    }
}

#[test]
fn an_older_recording_loses_its_write_also_when_it_is_shared_again() {
    for (header, connections) in [
        ("behaviour 16", 2),
        ("behaviour 14", 2),
        ("set behaviour-16 on", 2),
        ("set behaviour-14 on", 2),
        ("behaviour 14; set behaviour-14 off", 2),
        ("behaviour 16; set behaviour-16 off", 1),
        ("behaviour 17", 1),
    ] {
        let (mut player, _) = play(&format!(
            "servers 3; {header}; {SESSION}; isolate A; client A create /w; wait 300ms; heal all; wait 2s"
        ));
        let mut shared = Player::open(&player.script()).unwrap();
        shared.advance(Duration::from_secs(9));
        for run in [player, shared] {
            assert_eq!(connections_of_a(&run), connections, "{header}");
        }
    }
}

#[test]
fn an_older_stored_run_keeps_its_end_although_its_source_names_no_behaviour() {
    let mut old = Player::open("protocol etcd\nset behaviour-16 on\n").unwrap();
    for (wait, act) in [
        (500, "client A put k 1"),
        (200, "isolate A; client A put k 2"),
        (30, "heal all"),
        (900, "pause S1"),
    ] {
        old.advance(Duration::from_millis(wait));
        run(&mut old, act);
    }
    let stored = serde_json::to_string(&old.archive()).unwrap();
    let stored = (stored.replace("set behaviour-16 on\\n", ""))
        .replace(&format!("behaviour {BEHAVIOUR}"), "behaviour 16");
    let mut restorer = Restorer::new(serde_json::from_str(&stored).unwrap()).unwrap();
    assert!(restorer.advance(u32::MAX));
    let (restored, differences) = restorer.finish();
    assert_eq!(differences, [""; 0]);
    assert_eq!(digest_of(restored.world()), digest_of(old.world()));
}
