//! `quorumscope trace`, and the traces that `run --trace` writes.

mod gaps;

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

use quorumscope_cli::trace_seed;
use quorumscope_core::raft::Rules;
use quorumscope_core::time::Duration;
use quorumscope_fuzz::Options;
use quorumscope_trace::{Body, EventKind, Report, Role, check, read};
use serde_json::{Value, json};

use crate::process::{Output, command, output};

const SAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../trace/samples");
const DAMAGED: &str = "{\"raft_trace\":1,\"servers\":[1,2,3]}\n{\"t\":0,\"e\":\"recv\",\"id\":9}\n";

fn sample(name: &str) -> String {
    fs::read_to_string(Path::new(SAMPLES).join(name)).unwrap()
}

fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("trace-{name}"));
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(folder.join("inner")).unwrap();
    folder
}

fn tool(folder: impl AsRef<Path>, line: &str, input: &str) -> Output {
    output(command(line).current_dir(folder), input)
}

fn objects(text: &str) -> Vec<Value> {
    text.lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

fn written(name: &str, script: &str) -> String {
    let folder = folder(name);
    let ran = tool(&folder, "run - --verdict --trace out", script);
    assert_ne!(ran.code, 2, "{name}: {ran:?}");
    fs::read_to_string(folder.join("out")).unwrap()
}

#[test]
fn each_sample_is_the_trace_of_its_script_and_breaks_its_rule() {
    for (name, rule) in [
        ("healthy", None),
        ("double-vote", Some("one_vote_per_term")),
        ("old-term-commit", Some("commit_own_term")),
        ("outdated-candidate", Some("vote_up_to_date")),
        ("lost-entries", Some("acknowledged_stays")),
        ("stuck", None),
    ] {
        let text = written(name, &sample(&format!("{name}.scope")));
        // The first line may have a checksum.
        let events = |trace: &str| trace.split_once('\n').unwrap().1.to_owned();
        assert_eq!(
            events(&text),
            events(&sample(&format!("{name}.jsonl"))),
            "quorumscope run {name}.scope --trace {name}.jsonl"
        );
        let checked = tool(SAMPLES, "trace --json -", &text);
        let object = &objects(&checked.out)[0];
        assert_eq!(object.get("rule"), Some(&json!(rule)), "{name}");
        assert_eq!(object["line"].is_u64(), rule.is_some());
        assert_eq!(checked.code, i32::from(rule.is_some()));
    }
}

#[test]
fn a_run_that_the_format_cannot_describe_leaves_no_file() {
    let folder = folder("refused");
    for (script, reason) in [
        ("protocol zab", "has `protocol zab`"),
        ("servers 16", "at most 15"),
        ("given S1 log 1", "`given`"),
        ("crash S1\nwipe S1", "`wipe S1` at 0"),
        ("lie S1 votes", "do not lie"),
        ("until leader\nadd S6", "fixed voters"),
        (
            "set reconfig on\nuntil leader\nclient A addauth digest super:secret\nuntil client A idle\n\
             client A reconfig leaving S5\nwait 2s",
            "changes the members",
        ),
    ] {
        let ran = tool(&folder, "run - --trace out", script);
        assert!(ran.code == 2 && ran.err.contains(reason), "{ran:?}");
        assert!(!folder.join("out").exists());
    }
}

#[test]
fn replies_name_their_requests_despite_a_pause_a_slow_disk_and_duplicates() {
    let lines = objects(&written(
        "pairs",
        "servers 3\nset duplicate 30%\nset election-timeout 2s..3s\ntimeout S1\nuntil S1 committed 1\nclient A open S1\nuntil client A connected\n\
         disk S2 120ms\npause S2\nclient A create /x\nclient A create /y\nwait 200ms\nresume S2\nwait 1s\ncrash S1\nwait 100ms",
    ));
    let with =
        |field: &'static str, value: Value| lines.iter().filter(move |line| line[field] == value);
    let (mut duplicates, mut longest_wait) = (0, 0);
    for request in with("type", json!("append")) {
        let arrivals = with("id", request["id"].clone()).count() - 1;
        assert_eq!(
            with("re", request["id"].clone()).count(),
            arrivals,
            "{request}"
        );
        duplicates += arrivals / 2;
        for reply in with("re", request["id"].clone()).filter(|reply| reply["ok"] == true) {
            let number = |value: &Value| value.as_u64().unwrap();
            if let Some(count) = request["entries"][0][1].as_u64() {
                assert!(
                    number(&reply["match"]) >= number(&request["prev"][0]) + count,
                    "{request} {reply}"
                );
            }
            longest_wait = longest_wait.max(number(&reply["t"]) - number(&request["t"]));
        }
    }
    assert!(duplicates > 5 && longest_wait > 300_000);
}

#[test]
fn one_file_gets_its_proof_or_its_stalls() {
    let text = sample("double-vote.jsonl") + "{\"t\":0,\"e\":\"recv\"}\n";
    let broken = tool(SAMPLES, "trace -", &text);
    let damage = format!("damaged further on. Line {}", text.lines().count());
    for part in [
        "one_vote_per_term is broken",
        "1. Line ",
        "2. Line ",
        "§5.2",
        &damage,
    ] {
        assert!(broken.code == 1 && broken.out.contains(part), "{broken:?}");
    }
    let stuck = tool(SAMPLES, "trace stuck.jsonl", "");
    assert!(stuck.out.contains("without a leader, lines"), "{stuck:?}");
    assert!(stuck.code == 0 && stuck.out.contains("timeout drawn anew"));
    assert!(!tool(SAMPLES, "trace healthy.jsonl", "").out.contains('?'));
}

#[test]
fn a_summary_names_the_stuck_runs() {
    let out = tool(SAMPLES, "trace healthy.jsonl stuck.jsonl", "").out;
    assert!(
        out.contains("stuck: 1 of 2 files") && out.contains("  stuck.jsonl: "),
        "{out}"
    );
    let rows = objects(&tool(SAMPLES, "trace --json healthy.jsonl stuck.jsonl", "").out);
    assert!(rows[0]["stuck"].is_null() && rows[1]["stuck"]["from"] == 54);
}

#[test]
fn all_questions_of_the_tracer_are_shown_once() {
    let folder = folder("questions");
    for name in ["a.jsonl", "b.jsonl"] {
        let text = format!(
            "rafttrace: {name} is not recorded.\nWhich term?\n\t\"Entry.term\": \"FIELD\",\nWhich index?\u{1b}\n"
        );
        fs::write(folder.join(name), text).unwrap();
    }
    let ran = tool(&folder, "trace .", "");
    let questions = "\nWhich term?\n    \"Entry.term\": \"FIELD\",\nWhich index?\\u001b\n";
    assert_eq!(
        (ran.code, ran.err.matches(questions).count()),
        (2, 1),
        "{ran:?}"
    );
}

#[test]
fn a_merged_finding_names_the_file_and_line_of_its_process() {
    let folder = folder("merged");
    let files = gaps::split(&objects(&sample("double-vote.jsonl")));
    for (server, text) in (1..).zip(&files) {
        fs::write(folder.join(format!("{server}.jsonl")), text).unwrap();
    }
    let apart = tool(&folder, "trace .", "");
    assert!(
        apart.code == 2 && apart.err.contains("--merge"),
        "{apart:?}"
    );
    let is_second_vote = |line: &Value| line["ok"] == true && line["to"] == 3;
    let line = 1 + objects(&files[1]).iter().position(is_second_vote).unwrap();
    let merged = tool(&folder, "trace --merge .", "");
    let verdict = format!("2.jsonl:{line}: one_vote_per_term");
    assert!(
        merged.code == 1 && merged.out.contains(&verdict),
        "{merged:?}"
    );
    let rows = objects(&tool(&folder, "trace --merge --json 3.jsonl 2.jsonl 1.jsonl", "").out);
    assert!(rows[0]["line"] == line && rows[0]["line_file"] == "2.jsonl");
}

#[test]
fn a_folder_is_summed_up_in_natural_order_past_an_unreadable_file() {
    let folder = folder("many");
    for path in ["inner", "missing"] {
        let refused = tool(&folder, &format!("trace {path}"), "");
        assert!(refused.code == 2 && refused.err.starts_with(path));
    }
    let vote = sample("double-vote.jsonl");
    let packed = fs::File::create(folder.join("run-10.jsonl.gz")).unwrap();
    flate2::write::GzEncoder::new(packed, flate2::Compression::fast())
        .write_all(vote.as_bytes())
        .unwrap();
    for (name, text) in [
        ("run-1.jsonl", DAMAGED),
        ("run-2.jsonl", &vote),
        ("run.log", &vote),
        ("inner/a.jsonl", &sample("healthy.jsonl")),
    ] {
        fs::write(folder.join(name), text).unwrap();
    }
    let all = tool(&folder, "trace .", "");
    assert!(all.code == 2 && all.err.contains("run-1.jsonl: Line 2"));
    assert_eq!(all.out.matches("1. Line").count(), 1);
    assert!(all.out.contains("one_vote_per_term: 2 of 4 files"));
    assert!(
        all.out
            .ends_with("2 with a broken rule, 1 without, 1 unreadable.\n")
    );

    let rows = objects(&tool(&folder, "trace --json . run.log", "").out);
    let names: Vec<_> = rows
        .iter()
        .filter_map(|row| Path::new(row["file"].as_str()?).file_name())
        .collect();
    assert_eq!(
        names,
        [
            "a.jsonl",
            "run-1.jsonl",
            "run-2.jsonl",
            "run-10.jsonl.gz",
            "run.log"
        ]
    );
    assert!(rows[1]["rule"].is_null() && rows[1]["line"] == 2 && rows[1]["error"].is_string());
}

#[test]
fn every_form_of_the_verdict_counts_the_lines_that_are_left_out() {
    let (folder, healthy) = (folder("left-out"), sample("healthy.jsonl"));
    fs::write(folder.join("a.jsonl"), format!("{healthy}PASS\nok\n")).unwrap();
    fs::write(folder.join("b.jsonl"), healthy).unwrap();
    for (line, words) in [
        ("trace a.jsonl", "but 2 of 201 lines are left out"),
        ("trace .", "2 without (1 of them with lines left out)"),
        ("trace --json a.jsonl", "\"lines_left_out\":2"),
    ] {
        let said = tool(&folder, line, "");
        assert!(said.code == 0 && said.out.contains(words), "{said:?}");
        assert!(!said.out.contains("no rule is broken"), "{said:?}");
    }
}

#[test]
fn a_name_cannot_steer_the_terminal() {
    let name = "a\u{1b}[2J\u{9b}\u{202e}\n";
    let [plain, json] = ["trace", "trace --json"].map(|line| output(command(line).arg(name), ""));
    for text in [&plain.err, &json.out] {
        assert!(text.contains(r"a\u001b[2J\u009b\u202e") && text.lines().count() == 1);
    }
    assert_eq!(objects(&json.out)[0]["file"], name);
}

#[test]
fn a_closed_pipe_keeps_the_exit_code() {
    let (reader, writer) = std::io::pipe().unwrap();
    drop(reader);
    let status = command("trace").arg(SAMPLES).stdout(writer).status();
    assert_eq!(status.unwrap().code(), Some(1));
}

/// A script that needs one of Raft's switches, and the rule that its trace breaks without that switch.
/// The reference says why messages cannot show the others.
fn story_without(switch: &str) -> Option<(String, &'static str)> {
    let three = |steps: &str| format!("off {switch}\nservers 3\ntimeout S1\n{steps}");
    Some(match switch {
        "up_to_date_vote" => (sample("outdated-candidate.scope"), "vote_up_to_date"),
        "commit_only_own_term" => (sample("old-term-commit.scope"), "commit_own_term"),
        "sync_before_reply" => (sample("lost-entries.scope"), "acknowledged_stays"),
        "persist_vote" => (sample("double-vote.scope"), "one_vote_per_term"),
        "majority_quorum" => (
            format!("off {switch}\nservers 4\npartition S1 S2 | S3 S4\nwait 1s"),
            "elected_by_majority",
        ),
        "truncate_only_on_conflict" => (
            three("drop all AppendEntriesReply\nwait 200ms"),
            "acknowledged_stays",
        ),
        "snapshot_only_applied" => (
            three("until S1 leader\nisolate S1\nsnapshot S1"),
            "quorum_commits",
        ),
        "commit_bound_by_new_entries" => (
            "set batch 1\nset quick-reconnect off\nset shuffle-servers off\noff serve_only_with_majority\n".to_owned()
                + &three(
                    "client A open S1\nuntil client A connected\npartition S1 A | S2 S3\n\
                   client A create /x\nuntil S2 committed 3\nheal all\nwait 200ms",
                ),
            "state_machine_safety",
        ),
        "term_and_vote_together" => (
            three(
                "timeout S3\nwait 2ms\nhold m3\ncrash S2\ntimeout S3\nuntil S1 term 2\ncrash S1 keep 1\n\
                   restart S1\nrelease m3\nwait 10ms\nexpect violated one_vote_per_term",
            ),
            "one_vote_per_term",
        ),
        "count_own_entries_when_durable" => (
            three(
                "isolate S3\nwait 5ms\ndisk S1 1s\nuntil S2 committed 1\ncrash S1\ncrash S2\ndisk S1 ok\n\
                   restart S1\nheal all\nuntil leader\nexpect violated committed_stays_committed",
            ),
            "leader_completeness",
        ),
        "deduplicate"
        | "snapshot_carries_configuration"
        | "own_term_commit_before_change"
        | "joint_majorities"
        | "one_change_at_a_time"
        | "configuration_at_append"
        | "read_after_own_term_commit"
        | "read_fresh_acks"
        | "read_waits_for_apply"
        | "lease_bounds_drift"
        | "sticky_voters_under_lease" => return None,
        _ => panic!("which rule does a trace break without {switch}?"),
    })
}

#[test]
fn each_switch_of_raft_is_caught_when_it_is_off_and_only_then() {
    for switch in Rules::NAMES {
        let Some((off, rule)) = story_without(switch) else {
            continue;
        };
        let on = off.replace(&format!("off {switch}\n"), "");
        for (script, expected) in [(off, Some(rule)), (on, None)] {
            let report = check(&read(written(switch, &script).as_bytes()).unwrap()).unwrap();
            assert_eq!(
                report.findings.first().map(|finding| finding.rule.name()),
                expected,
                "{script}"
            );
        }
    }
}

fn random_trace(seed: u64) -> String {
    let options = Options {
        duration: Duration::from_secs(3),
        ..Options::default()
    };
    trace_seed(seed, &options).unwrap_or_else(|error| panic!("seed {seed}: {error}"))
}

/// Checks one random run. Returns whether it has two elections, a commit, a crash and an installed snapshot.
fn random_run(seed: u64) -> [bool; 4] {
    let text = random_trace(seed);
    let trace = read(text.as_bytes()).unwrap();
    let Report { findings, hint, .. } = check(&trace).unwrap();
    assert!(
        findings.is_empty() && hint.is_none(),
        "seed {seed}: {findings:?} {hint:?}"
    );
    let body = |message: usize| &trace.messages[message].body;
    let (mut seen, mut first_term) = ([false; 4], None);
    for event in &trace.events {
        match event.kind {
            EventKind::State {
                role: Role::Leader,
                term,
                ..
            } => seen[0] |= term != *first_term.get_or_insert(term),
            EventKind::Apply { .. } => seen[1] = true,
            EventKind::Crash(_) => seen[2] = true,
            EventKind::Send(message)
                if let Body::Reply {
                    request,
                    ok: Some(true),
                    reach: 1..,
                } = body(message) =>
            {
                seen[3] |= matches!(body(*request), Body::Snapshot { .. });
            }
            _ => {}
        }
    }
    seen
}

fn assert_no_alarm(runs: usize) {
    let seen = crate::sample::on_all_cores(0..runs as u64, random_run);
    let counts = [0, 1, 2, 3].map(|kind| seen.iter().filter(|run| run[kind]).count());
    println!("runs with two elections, a commit, a crash, a snapshot: {counts:?}");
    assert!(counts.iter().all(|count| *count >= runs / 4));
}

#[test]
fn a_duplicated_reply_takes_no_request_from_an_equal_reply_in_the_same_step() {
    // In these runs, a follower's disk releases two equal replies with a ReadIndex between them.
    for seed in [632, 1358] {
        random_run(seed);
    }
}

#[test]
fn a_few_random_runs_raise_no_alarm() {
    assert_no_alarm(crate::sample::size(2, 12));
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn two_thousand_random_runs_raise_no_alarm() {
    assert_no_alarm(2_000);
}

#[test]
fn the_example_of_each_unsafe_variant_breaks_its_rule() {
    for (name, rule) in [
        ("append-clears-vote", "one_vote_per_term"),
        ("heartbeat-skips-check", "state_machine_safety"),
        ("index-only-check", "state_machine_safety"),
        ("longest-log-wins", "vote_up_to_date"),
        ("last-term-only", "vote_up_to_date"),
        ("old-votes-count", "election_safety"),
        ("match-own-log", "quorum_commits"),
    ] {
        let script = sample(&format!("../../scenarios/variant-{name}.scope")) + "wait 20ms\n";
        let checked = tool(SAMPLES, "trace --json -", &written(name, &script));
        assert_eq!(objects(&checked.out)[0]["rule"], rule, "{name}");
    }
}
