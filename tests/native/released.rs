//! Recordings across releases. See `tests/released/README.md`.

use std::path::Path;

use quorumscope_core::history::{BEHAVIOUR, Player, RELEASE, Replay, Stop, release_of};
use quorumscope_core::script::{link, parse_duration};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::digest_of;
use quorumscope_tests::released::{
    CORRECTED, KEPT_BY_SETTING, RELEASES, Release, SENT_AWAY, SLOW_CLIENT, assert_state,
    assert_view, read, read_json, root, samples,
};
use serde_json::json;

fn replayed(script: &str) -> Player {
    let mut player = Player::open(script).unwrap();
    // A recording may end at or after a violation, and its digest is compared after that.
    while player.run_to_end(None, |_| {}) == Some(Stop::Violation) {}
    player
}

/// The script of a sample, without the corrections of sessions if it meets them. They must be all that has changed it.
fn as_released(name: &str, script: String) -> String {
    if let Some((_, setting)) = KEPT_BY_SETTING.iter().find(|(known, _)| *known == name) {
        return script.replacen("\nservers ", &format!("\nset {setting}\nservers "), 1);
    }
    if !SENT_AWAY.contains(&name) {
        return script;
    }
    let header = "\nset quick-reconnect off\nset shuffle-servers off\noff serve_only_with_majority\nservers ";
    let script = format!("\n{script}");
    assert!(script.contains("\nservers "), "{name}");
    script.replacen("\nservers ", header, 1)
}

/// How many files lie at a path or below it.
fn file_count(path: &Path) -> usize {
    quorumscope_folder::read_dir(path).map_or(1, |entries| {
        entries
            .map(|entry| file_count(&entry.unwrap().path()))
            .sum()
    })
}

#[test]
fn each_release_has_a_row_and_all_its_samples() {
    for entry in quorumscope_folder::read_dir(root()).unwrap() {
        let name = entry.unwrap().file_name().into_string().unwrap();
        // The tool's tests of files open the few scripts of 709ade7.
        let needs_row = !["README.md", "709ade7"].contains(&name.as_str());
        let has_row = RELEASES.iter().any(|release| release.folder == name);
        assert_eq!(has_row, needs_row, "{name}");
    }
    for release in RELEASES {
        assert_eq!(
            file_count(&release.path()),
            release.file_count,
            "{}",
            release.folder
        );
    }
}

#[test]
fn a_link_whose_client_is_now_sent_away_runs_all_its_lines_and_says_so() {
    let script = read(&format!("{}.scope", SENT_AWAY[0]));
    let player = replayed(&script);
    let commands = script.lines().filter(|line| line.starts_with("at "));
    assert_eq!(player.commands_done(), commands.count());
    assert_eq!(player.failures(), []);
    assert_eq!(player.replay(), Some(Replay::Changed));
    assert!(player.release_notice().is_some());
}

#[test]
fn a_corrected_sample_runs_to_its_end_and_says_that_it_has_changed() {
    for name in CORRECTED {
        let player = replayed(&read(&format!("{name}.scope")));
        assert_eq!(player.now(), Time::from_micros(810_177), "{name}");
        assert_eq!((player.commands_done(), player.failures().len()), (3, 0));
        assert_eq!(player.replay(), Some(Replay::Changed), "{name}");
        let notice = player.release_notice().unwrap();
        assert!(notice.contains("recorded with release 0.1.6"), "{notice}");
        let violations = player.whole_view().view.violations;
        assert_eq!(violations[0].invariant, "leader_completeness");
    }
}

#[test]
fn released_links_replay_to_their_state() {
    for name in samples(&["links"], ".url") {
        let url = read(&format!("{name}.url"));
        let mut parts = url.trim().split_once("#run=").unwrap().1.split("&at=");
        let script = link::decode(parts.next().unwrap()).unwrap();
        assert_eq!(script, read(&format!("{name}.scope")));
        if CORRECTED.contains(&name.as_str()) {
            continue;
        }
        let mut player = replayed(&as_released(&name, script));
        let expected = match Release::of(&name).folder {
            "ac2cf1b" => (Some(Replay::Unverified), true),
            _ => (Some(Replay::Same), false),
        };
        let has_notice = player.release_notice().is_some();
        assert_eq!((player.replay(), has_notice), expected, "{name}");
        if let Some(at) = parts.next() {
            player.seek(Time::ZERO + parse_duration(at).unwrap());
        }
        assert_state(&name, &serde_json::to_value(player.whole_view()).unwrap());
    }
}

#[test]
fn saved_runs_and_their_stored_branches_replay_to_their_end() {
    for run in samples(&["runs"], ".scope") {
        let release = Release::of(&run);
        let storage = release.read_json("browser/localStorage-runs.json");
        let state = read_json(&format!("{run}.state.json"));
        let view = replayed(&read(&format!("{run}.scope"))).whole_view();
        assert_view(&run, &serde_json::to_value(view).unwrap(), &state["end"]);

        let key = format!("quorumscope.run:{}", state["id"].as_str().unwrap());
        let record: serde_json::Value = storage[key].as_str().unwrap().parse().unwrap();
        let branches = record["run"]["branches"].as_array().unwrap();
        for branch in branches {
            let replay = replayed(branch["script"].as_str().unwrap()).replay();
            assert_eq!(replay, Some(Replay::Same), "{run}: {}", branch["name"]);
        }
        if let Some(lectures) = state["lectures"].as_array() {
            assert_eq!(branches.len(), lectures.len(), "{run}");
            for (branch, steps) in branches.iter().zip(lectures) {
                let lecture = steps.as_str().unwrap().replace(".steps.json", ".scope");
                let deck = branch["deck"].as_str().unwrap();
                assert!(release.read(&lecture).contains(deck), "{lecture}");
            }
        }
    }
}

#[test]
fn released_scripts_end_in_their_state() {
    for name in samples(&["scripts", "serve"], ".state.json") {
        let script = read(&format!("{name}.scope"));
        // As in `quorumscope run`, time stops after the last line of a script that has no `end`.
        let stop = if script.contains("\nend ") {
            ""
        } else {
            "pause"
        };
        assert!(
            replayed(&(script.clone() + stop)).failures().is_empty(),
            "{name}"
        );
        if name == SLOW_CLIENT {
            continue;
        }
        let player = replayed(&as_released(&name, script + stop));
        assert!(player.failures().is_empty(), "{name}");
        assert_state(&name, &serde_json::to_value(player.whole_view()).unwrap());
    }
}

#[test]
fn shared_questions_keep_their_words_their_instant_and_their_verdict() {
    for name in samples(&["questions"], ".url") {
        let state = read_json(&format!("{name}.state.json"));
        let mut player = Player::open(&read(&format!("{name}.scope"))).unwrap();
        player.advance(Duration::from_secs(10));
        assert_view(&name, &json!(player.whole_view()), &state["shown"]);
        assert!(player.answer(0), "{name}");
        player.run_to_end(None, |_| {});
        if !CORRECTED.contains(&name.as_str()) {
            assert_view(&name, &json!(player.whole_view()), &state["end"]);
            assert_eq!(player.replay(), Some(Replay::Same), "{name}");
        }

        let quiz = player.quiz().unwrap();
        let verdict = quiz.verdict.unwrap();
        let right: Vec<_> = (0..verdict.len()).filter(|index| verdict[*index]).collect();
        let choices: Vec<_> = quiz.choices.iter().map(|choice| &choice.text).collect();
        assert_eq!(
            json!([quiz.question, choices, right, quiz.reason]),
            json!(["question", "choices", "right", "reason"].map(|key| &state[key]))
        );
    }
}

/// Recordings hold these digests. If this fails while the test above passes, undo the change of `digest_of`.
#[test]
fn the_digest_of_recordings_is_frozen() {
    let digest =
        |name: &String| digest_of(replayed(&read(&format!("{name}.scope"))).world()).to_string();
    let links = samples(&["links"], ".url");
    let digests: Vec<_> = links.iter().take(10).map(digest).collect();
    assert_eq!(
        digests,
        [
            "946757b8d5b45a23",
            "6e0b56604e015ca9",
            "7ce5f9d87c10c547",
            "e0d1360bbfabf32a",
            "b92faffddcd90ca7",
            "5c64fbb510841b5e",
            "bad82e7166a251c3",
            "d4157d5640588f13",
            "00bc0331826026a3",
            "5e09e6db1ddb09fa"
        ]
    );
}

#[test]
fn a_recording_ignores_hidden_state_and_notices_visible_state() {
    let script = "servers 3\nat 500ms client A create /a one\nat 999ms cut S1 S2\nend 1s";
    let recording = replayed(script).script();
    let edited = |from: &str, to: &str| replayed(&recording.replacen(from, to, 1));
    let hidden = edited("\n\n", "\nset snapshot-keep 7\n\n");
    assert_ne!(hidden.world().digest(), replayed(script).world().digest());
    assert_eq!(hidden.replay(), Some(Replay::Same));
    for (from, to) in [
        ("one", "two"),
        ("/a", "/b"),
        ("S1 S2", "S1 S3"),
        ("\nend", "\npause S3\nend"),
        ("\nend", "\npause A\nend"),
    ] {
        let changed = edited(from, to);
        assert_eq!(
            (changed.replay(), changed.failures().len()),
            (Some(Replay::Changed), 1),
            "{to}"
        );
    }
}

#[test]
fn another_release_is_named_and_its_digest_fails_no_run() {
    let cases = [
        (3, Replay::Unverified, "release 709ade7"),
        (8, Replay::Unverified, "an earlier release"),
        (9, Replay::Unverified, "release ac2cf1b"),
        (10, Replay::Changed, "release 0.1.1"),
        (BEHAVIOUR + 1, Replay::Unverified, "a later release"),
    ];
    for (behaviour, replay, name) in cases {
        let run = replayed(&format!(
            "behaviour {behaviour}\nend 1s digest 0123456789abcdef"
        ));
        assert_eq!((run.replay(), run.failures().len()), (Some(replay), 0));
        let notice = run.release_notice().unwrap();
        assert!(
            notice.contains(name) && notice.contains(RELEASE),
            "{notice}"
        );
    }
    assert!(
        release_of(BEHAVIOUR).starts_with("release "),
        "add the new behaviour to `RELEASES`"
    );
}
