//! Chubby's state line speaks of the chosen state, and names the link, the clock or the limit that causes trouble.

use quorumscope_core::history::Player;
use quorumscope_core::script::{Step, parse};
use quorumscope_core::search::{draw_service_settings, storm};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::state_of;

use crate::play::run;
use crate::sample;

const HOLDS: &str = "client A acquire /l; until client A holds /l";

fn state(player: &Player) -> String {
    let sentences = state_of(player.world());
    let sentences: Vec<_> = sentences.iter().map(ToString::to_string).collect();
    sentences.join("\n")
}

fn open(settings: &str) -> Player {
    Player::open(&format!("protocol chubby\nservers 3\n{settings}\n")).unwrap()
}

/// Runs lines in a cell whose master is S1, and looks for the words in the state line.
#[track_caller]
fn assert_says(lines: &str, words: &str) -> Player {
    let mut player = open("");
    run(&mut player, &format!("timeout S1; until serving; {lines}"));
    assert!(state(&player).contains(words), "{}", state(&player));
    player
}

#[test]
fn a_chosen_lock_is_held_although_no_running_server_has_executed_it() {
    let all = "crash S1; crash S2; crash S3";
    for faults in [
        "crash S1",
        all,
        &format!("{all}; restart all"),
        "crash S1; crash S2; wipe S2",
    ] {
        let player = assert_says(&format!("{HOLDS}; {faults}"), "A holds the lock /l.");
        assert!(!state(&player).contains("lost it"), "{faults}");
    }
}

#[test]
fn a_value_that_only_the_old_master_has_accepted_is_not_in_the_cell() {
    let lines = "client A open; until client A safe; isolate S2; isolate S3; client A write /f 1; wait 30ms; crash S1";
    assert_says(lines, "The cell has no files");
}

#[test]
fn a_lock_delay_is_named_with_what_it_bars_and_also_without_a_master() {
    let delayed = |mode| {
        format!(
            "client A acquire /l {mode} --lock-delay 2s; until client A holds /l; client A kill; until lock-delayed /l"
        )
    };
    assert_says(
        &format!(
            "{}; client C acquire /l --shared; until client C holds /l",
            delayed("--shared")
        ),
        "C holds the lock /l in shared mode. A lock-delay keeps other clients from taking it exclusively. The master's timer for the delay has at most",
    );
    assert_says(
        &format!("{}; crash S1", delayed("")),
        "A lock-delay keeps other clients from it until a master ends the delay.",
    );
}

#[test]
fn absences_and_directories_in_a_cache_are_not_called_files() {
    let reads = "client A read /nope; client B ls /; wait 200ms";
    assert_says(
        reads,
        "A caches that /nope is missing, and B caches the directory /.",
    );
    assert_says(
        &format!("{reads}; client A read /never; wait 50ms"),
        "A and B cache 1 directory and the absence of 2 files.",
    );
}

#[test]
fn links_that_are_too_slow_for_the_master_lease_are_named() {
    let slow = "the links are too slow. A round trip to a majority takes 160 ms or more, and a master can count on its lease for only 147 ms.";
    assert_says(
        "network latency 80ms; wait 2s",
        &format!("No master has a lease: {slow}"),
    );
    let lines = "link S1 S2 latency 80ms; link S1 S3 latency 80ms; wait 250ms";
    let mut player = assert_says(lines, &format!("It answers nothing: {slow}"));
    run(&mut player, "until epoch = 2 within 1s");
    let story = player.lines(1_000);
    assert!(
        story
            .iter()
            .any(|line| line.text.contains("has timed out on a slow link"))
    );
}

#[test]
fn settings_that_leave_no_master_lease_get_a_warning() {
    let warning = "line 3: these settings are unlikely to work: a round trip takes 160ms or more, and the master lease is 150ms, \
                   of which a master counts on 147ms: no master could answer. Use a longer `master-lease`";
    assert_eq!(open("set latency 80ms").warnings(), [warning]);
    for settings in [
        "set latency 70ms",
        "set latency 80ms\nset master-lease 400ms",
    ] {
        let mut player = open(settings);
        assert_eq!(player.warnings(), [""; 0]);
        run(
            &mut player,
            "until serving; client A write /f x; until file /f = x; wait 3s; expect epoch = 1",
        );
    }
}

#[test]
fn a_slow_client_and_a_wrong_clock_are_named() {
    assert_says(
        &format!("{HOLDS}; link A latency 100ms; until client A jeopardy"),
        "Its round trip of 200 ms is too slow for the session lease of 600 ms.",
    );
    assert_says(
        "clock S1 drift -300000ppm",
        "The clock of S1 runs 30% slow, but max-drift allows for only 1%.",
    );
}

#[test]
fn new_members_that_lack_the_chosen_slots_are_named() {
    let change = "add S4; add S5; isolate S4; isolate S5; reconfigure S4 S5; wait 200ms";
    let player = assert_says(
        &format!("{HOLDS}; {change}; crash S1; crash S2; crash S3; heal all"),
        "S4 and S5 lack the chosen slots that make them voters",
    );
    assert!(state(&player).contains("The cell has 1 file"));
}

/// Adds K to a random run. K acquires /0 once, and nobody else touches that file. No fault is aimed at K, and its grace
/// period outlasts them all, so it must keep the lock. Returns whether it got the lock during the faults.
fn watch_a_storm(seed: u64) -> bool {
    let length = Duration::from_secs(4);
    let text = format!(
        "protocol chubby\nservers {}\nseed {seed}\nset grace-period 60s",
        3 + seed % 2 * 2
    );
    let mut header = parse(&text).unwrap().header;
    draw_service_settings(&mut header);
    let mut script = storm(&header, seed, length);
    let steps = std::mem::take(&mut script.steps).into_iter();
    let mut commands = steps
        .filter_map(|step| match step.value {
            Step::Command { at, command } => Some((at?, command)),
            _ => None,
        })
        .peekable();
    let mut player = Player::open(&script.to_string()).unwrap();
    run(&mut player, "client K acquire /0");
    let mut is_granted = false;
    while player.now() < Time::ZERO + length {
        while let Some((_, command)) = commands.next_if(|(at, _)| *at <= player.now()) {
            // The cell refuses some commands of a storm, such as the crash of a leader that it does not have.
            let _ = player.run(&command.to_string());
        }
        player.advance(Duration::from_millis(if is_granted { 10 } else { 2 }));
        if !is_granted && player.run("expect client K holds /0").is_ok() {
            is_granted = true;
            let _ = player.run("crash leader");
        }
        if is_granted {
            let state = state(&player);
            for denial in ["has no files", "K has lost it", "lock /0 is free"] {
                assert!(
                    !state.contains(denial),
                    "seed {seed} at {}: {state}",
                    player.now()
                );
            }
        }
    }
    let disks = (1..=player.world().servers()).map(|number| format!("disk S{number} ok"));
    for line in disks.chain(["heal all", "network normal", "restart all"].map(String::from)) {
        let _ = player.run(&line);
    }
    run(&mut player, "wait 4s");
    let keeps = player.run("expect client K holds /0 and locked /0 by K");
    assert!(keeps.is_ok(), "seed {seed}");
    is_granted
}

#[test]
fn in_random_runs_the_state_line_denies_no_lock_and_no_file_that_a_client_has() {
    let (runs, least) = sample::size((2, 1), (60, 50));
    let watched = (0..runs).filter(|seed| watch_a_storm(*seed)).count();
    assert!(watched >= least, "{watched}");
}

#[test]
fn a_master_is_promised_nothing_that_messages_on_their_way_can_undo() {
    let mut player = assert_says(
        "wait 1s; crash S2; wipe S2; restart S2; wait 70ms; crash S3",
        "left, unless it is renewed.",
    );
    run(&mut player, "wait 2s");
    assert!(state(&player).contains("S1 is the master of epoch 1"));
    assert_says(
        "wait 1s; add S4; add S5; link S1 S4 latency 100ms; link S1 S5 latency 100ms; reconfigure S4 S5; wait 70ms",
        "S1 is no longer a voter. It waits for the new voters to catch up.",
    );
}
