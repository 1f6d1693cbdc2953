//! The tool as a person or a script uses it: what it prints, and its exit code.

use crate::process::{Output, command, output};
use crate::sample;

const SCENARIO: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../scenarios/leader-crash.scope"
);

/// Runs the tool with `input` on its standard input.
fn tool(arguments: &[&str], input: &str) -> Output {
    output(command("").args(arguments), input)
}

#[test]
fn a_run_is_told_and_a_script_that_holds_exits_0() {
    let run = tool(&["run", SCENARIO], "");
    assert_eq!(run.code, 0, "{}", run.err);
    assert!(run.out.contains("becomes leader of term 1, because "));
    assert!(
        run.out
            .contains("“The leader crashes, and another is elected”")
    );
    assert_eq!(run.err, "");
}

#[test]
fn the_state_of_a_run_says_what_it_waits_for_and_what_to_try() {
    let script = "quorumscope 1\nseed 3\nuntil leader and caught up\ncrash S1\ncrash S2\ncrash S3\nwait 1s\n";
    let run = tool(&["run", "-", "--state"], script);
    assert_eq!(run.code, 0, "{}", run.err);
    let why =
        "an election needs 3 of 5 votes, but only 2 servers can vote. S1, S2 and S3 are down.";
    let stuck = format!("No leader: {why}\n\nTry next:\n  restart all ");
    assert!(run.out.starts_with(&stuck), "{}", run.out);
    let one_down = tool(
        &["run", "-", "--state"],
        "until leader\ncrash S2\nwait 1s\n",
    )
    .out;
    assert!(one_down.contains("\n  restart S2\n"), "{one_down}");
    let run = tool(&["run", "-", "--json"], script);
    let view: serde_json::Value = serde_json::from_slice(run.out.as_bytes()).unwrap();
    assert_eq!(view["state"][0]["urgency"], "stuck");
    let named = &view["state"][0]["parts"][1];
    assert_eq!(
        (&named["text"], &named["server"]),
        (&"S1".into(), &"S1".into())
    );
    assert_eq!(view["suggestions"][0]["line"], "restart all");
}

#[test]
fn the_json_of_a_run_is_the_view_and_time_stops_where_it_was_told_to() {
    for (until, time) in [("350ms", 350.0), ("5s", 5_000.0)] {
        let run = tool(&["run", SCENARIO, "--until", until, "--json"], "");
        assert_eq!(run.code, 0, "{}", run.err);
        let view: serde_json::Value = serde_json::from_slice(run.out.as_bytes()).unwrap();
        assert_eq!(view["version"], 1);
        assert_eq!(view["time"].as_f64(), Some(time));
        assert_eq!(view["protocol"], "raft");
        for list in ["servers", "clients", "messages", "znodes", "violations"] {
            assert!(view[list].is_array(), "{list}");
        }
        let server = &view["servers"][0];
        for field in ["id", "up", "role", "term"] {
            assert!(!server[field].is_null(), "{field}");
        }
    }
}

#[test]
fn a_script_that_does_not_end_itself_ends_with_its_last_step() {
    let script = "quorumscope 1\nuntil leader\nwait 25ms\n";
    let run = tool(&["run", "-", "--json"], script);
    let view: serde_json::Value = serde_json::from_slice(run.out.as_bytes()).unwrap();
    let time = view["time"].as_f64().unwrap();
    assert!(time > 25.0 && time < 1_000.0, "{time}");
}

#[test]
fn what_does_not_hold_is_named_with_its_line_and_exits_1() {
    let script = "quorumscope 1\nexpect leader\ncrash S1\ncrash S1\nuntil S1 up within 50ms\n";
    let run = tool(&["run", "-"], script);
    assert_eq!(run.code, 1);
    let lines: Vec<&str> = run.err.lines().collect();
    assert_eq!(lines.len(), 3, "{lines:?}");
    assert!(lines[0].starts_with("<stdin>:2: at 0ms: expected leader"));
    assert!(lines[1].starts_with("<stdin>:4: at 0ms: S1 is down already"));
    assert!(lines[2].starts_with("<stdin>:5: at 50ms: `until S1 up` timed out after 50ms"));
}

#[test]
fn every_error_of_a_script_is_named_with_line_and_column_and_exits_2() {
    let script = "quorumscope 1\nservers 3\noff be_nice\n\ncrash S9\ncarsh S1\n";
    for command in ["run", "link"] {
        let run = tool(&[command, "-"], script);
        assert_eq!(run.code, 2, "{command}");
        assert_eq!(run.out, "", "{command}");
        assert!(
            run.err
                .contains("<stdin>:5:7: expected a server (S1 to S3)")
        );
        assert!(run.err.contains("<stdin>:6:1: unknown command"));
        assert!(run.err.starts_with("<stdin>:3:5: expected a rule"));
        assert_eq!(run.err.lines().count(), 3);
    }
    let newer = tool(&["run", "-"], "quorumscope 99\n");
    assert_eq!(newer.code, 2);
    assert!(newer.err.contains("this script has format 99"));
    let settings = "quorumscope 1\nprotocol zab\nset observers 5\n";
    assert_eq!(tool(&["run", "-"], settings).code, 2);
}

#[test]
fn check_says_of_each_file_whether_it_holds_and_exits_with_the_worst() {
    let both = tool(&["check", SCENARIO, "-"], "quorumscope 1\nexpect leader\n");
    assert_eq!(both.code, 1);
    let lines: Vec<&str> = both.out.lines().collect();
    assert!(
        lines[0].starts_with("ok ") && lines[1].starts_with("failed "),
        "{lines:?}"
    );
    assert!(lines[2].contains("<stdin>:2: "), "{lines:?}");
    let missing = tool(&["check", "no/such.scope", SCENARIO], "");
    assert_eq!(missing.code, 2);
    assert!(missing.out.contains("no/such.scope: "));
}

/// Situations that people who run such services have reported, each as a script that ends with what
/// the real system does.
#[test]
fn every_case_from_the_field_comes_out_as_in_the_real_system() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/data/cases");
    let systems = quorumscope_folder::read_dir(folder).unwrap();
    let cases =
        systems.flat_map(|system| quorumscope_folder::read_dir(system.unwrap().path()).unwrap());
    let mut cases: Vec<_> = cases.map(|case| case.unwrap().path()).collect();
    cases.sort();
    assert!(!cases.is_empty());
    let mut cases: Vec<_> = cases.iter().filter_map(|case| case.to_str()).collect();
    // The cases about overload take ten times as long as all others together.
    cases.retain(|case| {
        sample::is_full()
            || !case
                .rsplit(['/', '\\'])
                .next()
                .unwrap()
                .starts_with("load-")
    });
    let checked = tool(&[&["check"], &cases[..]].concat(), "");
    assert_eq!(checked.code, 0, "{}", checked.out);
}

#[test]
fn a_link_gives_its_script_back() {
    let script = "quorumscope 1\nservers 3\n\nuntil leader\ncrash leader\n";
    let page = "https://example.org/scope/";
    let link = tool(&["link", "-", "--page", page], script);
    assert_eq!(link.code, 0);
    let url = link.out.trim();
    assert!(url.starts_with("https://example.org/scope/#run="), "{url}");
    assert_eq!(tool(&["unlink", url], "").out, script);
    let (_, bare) = url.split_once("#run=").unwrap();
    assert_eq!(tool(&["unlink", bare], "").out, script);
    let cut = tool(&["unlink", &url[..url.len() - 5]], "");
    assert_eq!(cut.code, 2);
    assert!(cut.err.contains("cut off"), "{}", cut.err);
}

#[test]
fn a_class_is_graded_and_a_bad_link_is_named_with_its_line() {
    use quorumscope_cli::examination::{Answer, HandIn, Situation, draw, edition};
    use quorumscope_core::history::BEHAVIOUR;
    use quorumscope_core::script::link::encode;
    let text = include_str!("../../../course/examination.md");
    let answers = draw(7).into_iter().enumerate().map(|(place, drawn)| {
        let situation = Situation::new(drawn);
        let right = situation.right().iter().position(|right| *right);
        let answer = match right {
            Some(choice) => Answer::Choice(choice),
            None => Answer::Acts(situation.solution().unwrap()),
        };
        Some(answer).filter(|_| place != 3)
    });
    let hand_in = HandIn {
        edition: edition(text),
        behaviour: BEHAVIOUR,
        number: 7,
        name: String::new(),
        answers: answers.collect(),
    };
    let packed = encode(&serde_json::to_string(&hand_in).unwrap());
    let class = format!("name,link\n\"Ada\",https://x.org/examination.html#hand-in={packed}\n");
    let graded = tool(&["grade", "-"], &class);
    assert_eq!((graded.code, &*graded.err), (0, ""));
    assert!(
        graded.out.contains("Ada   7            9 of 10   4\n"),
        "{}",
        graded.out
    );
    let graded = tool(
        &["grade", "--csv", "-"],
        &format!("{class}Bob,#hand-in=abc\n"),
    );
    assert_eq!(graded.code, 2);
    assert_eq!(graded.out, "name,examination,right,wrong\n\"Ada\",7,9,4\n");
    assert!(graded.err.starts_with("<stdin>:3: "), "{}", graded.err);
}

#[test]
fn a_fuzzer_that_finds_the_bug_exits_1_with_a_script_that_shows_it() {
    let bug = tool(
        &["fuzz", "--seeds", "0..1000", "--off", "up_to_date_vote"],
        "",
    );
    assert_eq!(bug.code, 1, "{}", bug.err);
    assert!(!bug.out.contains("does not reproduce it"));
    let url = bug.out.lines().find(|line| line.contains("#run="));
    let script = tool(&["unlink", url.unwrap()], "");
    assert!(script.out.contains("\noff up_to_date_vote\n"));
    let shown = tool(&["check", "-"], &script.out);
    assert_eq!(shown.code, 1);
    assert!(shown.out.contains(" is violated: "), "{}", shown.out);
}

#[test]
fn a_long_finding_shrinks_to_a_few_lines_that_violate_the_same() {
    let bug = tool(
        &["fuzz", "--seeds", "10..1000", "--off", "persist_vote"],
        "",
    );
    let url = bug.out.lines().find(|line| line.contains("#run="));
    let long = tool(&["unlink", url.unwrap()], "");
    let short = tool(&["shrink", "-"], &long.out);
    assert_eq!(short.code, 0, "{}", short.err);
    assert!(short.err.contains(" still violate one_vote_per_term ("));
    let [before, after] = [&long, &short].map(|script| script.out.lines().count());
    assert!(before > 100 && after < 20, "{}", short.out);
    let shown = tool(&["run", "-"], &short.out);
    assert_eq!(shown.code, 1);
    assert!(shown.err.contains("one_vote_per_term is violated"));
    let calm = tool(&["shrink", SCENARIO], "");
    assert_eq!(calm.code, 2);
    assert!(
        calm.err
            .ends_with("leader-crash.scope: nothing is violated in this run\n")
    );
}

#[test]
fn a_failed_wait_is_shortened_to_its_cause_and_keeps_the_faults_that_last() {
    // Without check-quorum, S1 stays leader although it hears nobody. Without `restart S2`, the wait would fail, too.
    let long = "servers 3\nat 0ms timeout S1\nat 300ms pause S3\nat 350ms resume S3\nat 400ms crash S2\n\
        at 450ms restart S2\nat 460ms snapshot S1\nat 600ms network loss 0%\nat 700ms cut S2 -> S1\n\
        at 700ms cut S3 -> S1\nat 800ms client A create /a\nuntil client A answered ok within 1s\n";
    let short = tool(&["shrink", "-"], long);
    assert_eq!(short.code, 0, "{}", short.err);
    assert!(short.err.contains(" still violate liveness ("));
    for gone in ["pause", "crash", "snapshot"] {
        assert!(!short.out.contains(gone), "{}", short.out);
    }
    for kept in ["cut S2 -> S1", "cut S3 -> S1", "create /a"] {
        assert!(short.out.contains(kept), "{}", short.out);
    }
    let shown = tool(&["run", "-"], &short.out);
    assert!(shown.err.contains("timed out after 1s"), "{}", shown.err);
}

#[test]
fn a_fuzzer_that_finds_nothing_exits_0_and_says_how_fast_it_was() {
    let clean = tool(&["fuzz", "--seeds", "0..5", "--duration", "1s"], "");
    assert_eq!(clean.code, 0);
    assert!(clean.out.starts_with("5 seeds in "), "{}", clean.out);
    assert!(clean.out.contains(" a second"));
    assert!(clean.out.ends_with("no violation\n"));
}

#[test]
fn a_snapshot_that_replaces_a_conflicting_log_is_told_with_the_writes_that_are_lost() {
    let script =
        include_str!("../../../tests/data/cases/raft/snapshot-replaces-a-conflicting-log.scope");
    let told = tool(&["run", "-"], script).out;
    let conflict = "because its own entry 4 is of another term, so it discards its whole log";
    assert!(told.contains(conflict), "{told}");
    assert!(told.contains("S1 loses 6 uncommitted writes"), "{told}");
}

/// A file for a test to write to, which is not there yet.
fn fresh(name: &str) -> String {
    let file = format!("{}/{name}", env!("CARGO_TARGET_TMPDIR"));
    let _ = std::fs::remove_file(&file);
    file
}

/// A result without what no two runs have in common.
fn result(json: &[u8]) -> serde_json::Value {
    let mut result: serde_json::Value = serde_json::from_slice(json).unwrap();
    result.as_object_mut().unwrap().remove("seconds").unwrap();
    result
}

#[test]
fn the_shares_of_a_range_add_up_to_what_one_machine_finds() {
    let fuzz = ["fuzz", "--seeds", "0..7", "--duration", "1s", "--json"];
    let whole = result(tool(&fuzz, "").out.as_bytes());
    let files: Vec<_> = (0..3)
        .map(|share| {
            let partition = format!("{share}/3");
            let part = tool(&[&fuzz[..], &["--partition", &partition]].concat(), "");
            assert_eq!(part.code, 0, "{}", part.err);
            let file = fresh(&format!("share-{share}.json"));
            std::fs::write(&file, part.out.as_bytes()).unwrap();
            file
        })
        .collect();
    let files: Vec<&str> = files.iter().map(String::as_str).collect();
    let sum = tool(&[&["merge", "--json"], &files[..]].concat(), "");
    assert_eq!(sum.code, 0, "{}", sum.err);
    assert_eq!(result(sum.out.as_bytes())["tally"], whole["tally"]);
    let told = tool(&[&["merge"], &files[..]].concat(), "");
    assert!(told.out.starts_with("7 seeds in "), "{}", told.out);
    let some = tool(&["merge", files[0], files[2]], "");
    assert_eq!(some.code, 2);
    assert_eq!(some.err, "1/3 of 0..7 is missing\n");
    let twice = tool(&["merge", files[0], files[0]], "");
    assert_eq!(twice.code, 2);
    assert!(twice.err.contains("counted already"), "{}", twice.err);
}

#[test]
fn a_run_that_was_stopped_goes_on_where_it_was_and_comes_to_the_same() {
    let file = fresh("resumed.json");
    let runs = sample::size(4, 60);
    let seeds = format!("0..{runs}");
    let fuzz = [
        "fuzz",
        "--seeds",
        &seeds,
        "--off",
        "up_to_date_vote",
        "--json",
    ];
    let kept = ["--resume", &file];
    let stopped = tool(&[&fuzz[..], &kept].concat(), "");
    assert_eq!(stopped.code, 1, "{}", stopped.err);
    let done = result(stopped.out.as_bytes())["parts"][0]["done"]
        .as_u64()
        .unwrap();
    assert!(done < runs, "{done}");
    let went_on = tool(&[&fuzz[..], &kept, &["--keep-going"]].concat(), "");
    let at_once = tool(&[&fuzz[..], &["--keep-going"]].concat(), "");
    assert_eq!(
        result(went_on.out.as_bytes()),
        result(at_once.out.as_bytes())
    );
    assert_eq!(
        result(&std::fs::read(&file).unwrap()),
        result(at_once.out.as_bytes())
    );
    let other = tool(&["fuzz", "--seeds", &seeds, "--resume", &file], "");
    assert_eq!(other.code, 2);
    assert!(other.err.contains("other runs"), "{}", other.err);
}

#[test]
fn rules_are_listed_with_their_sources_or_names_alone() {
    let rules = tool(&["rules", "raft"], "");
    assert_eq!(rules.code, 0);
    assert!(rules.out.contains("(Raft §5.4.1)"));
    let names = tool(&["rules", "raft", "--names"], "");
    assert!(names.out.lines().any(|line| line == "up_to_date_vote"));
    assert!(!names.out.contains(' '));
    let of_service = tool(&["rules", "service", "--names"], "");
    assert!(names.out.ends_with(&of_service.out));
    assert!(
        of_service
            .out
            .lines()
            .any(|line| line == "one_shot_watches")
    );
    assert!(!of_service.out.contains("up_to_date_vote"));
}

#[test]
fn a_rule_of_the_service_can_be_switched_off_on_any_protocol() {
    let arguments = ["fuzz", "--seeds", "0..50", "--protocol", "raft", "--off"];
    let found = tool(&[&arguments[..], &["all_or_nothing"]].concat(), "");
    assert_eq!(found.code, 1);
    assert!(
        found.out.contains("failed_writes is violated"),
        "{}",
        found.out
    );
}

#[test]
fn wrong_usage_exits_2_and_says_what_would_be_right() {
    for (arguments, hint) in [
        (&["fuzz", "--seeds", "5..5"][..], "half open"),
        (&["fuzz", "--seeds", "x"], "0..1000"),
        (
            &["fuzz", "--seeds", "0..1", "--off", "be_nice"],
            "up_to_date_vote",
        ),
        (&["fuzz", "--seeds", "0..1", "--servers", "0"], "1..=99"),
        (&["fuzz", "--seeds", "0..9", "--partition", "3/3"], "2/3"),
        (&["merge", "no/such.json"], "no/such.json: "),
        (&["merge", SCENARIO], "not a result"),
        (&["fuzz", "--seeds", "0..1", "--protocol", "paxos"], "zab"),
        (
            &[
                "fuzz",
                "--seeds",
                "0..1",
                "--protocol",
                "zab",
                "--off",
                "up_to_date_vote",
            ],
            "abort_when_behind",
        ),
        (&["run", SCENARIO, "--until", "soon"], "1.5s"),
        (&["run", "no/such.scope"], "no/such.scope: "),
        (&["link", SCENARIO, "--page", "x#y"], "no #"),
        (&["unlink", "index.html"], "#run="),
        (&["dance"], "Usage"),
        (&[], "Usage"),
    ] {
        let wrong = tool(arguments, "");
        assert_eq!(wrong.code, 2, "{arguments:?}");
        assert!(wrong.err.contains(hint), "{arguments:?}: {}", wrong.err);
    }
}

/// Two scenarios, the second of which expects of the service what it never answers.
const TRACE: &str = r#"{"scenario":"good","step":0,"op":"begin","cluster":"standalone","tags":[],"strict":true}
{"scenario":"good","step":1,"session":"A","op":"open","args":{"timeout_ms":4000},"result":{"timeout_ms":4000}}
{"scenario":"bad","step":0,"op":"begin","cluster":"standalone","tags":[],"strict":true}
{"scenario":"bad","step":1,"session":"A","op":"open","args":{"timeout_ms":4000},"result":{"timeout_ms":7}}
"#;

/// Replays the trace that reads `text`.
fn conform(name: &str, text: &[u8], arguments: &[&str]) -> Output {
    let file = format!("{}/{name}.jsonl", env!("CARGO_TARGET_TMPDIR"));
    std::fs::write(&file, text).unwrap();
    tool(&[&["conform", &*file], arguments].concat(), "")
}

#[test]
fn a_replay_says_what_differs_and_exits_1_for_a_strict_difference_only() {
    let replay = conform("differs", TRACE.as_bytes(), &[]);
    assert_eq!(replay.code, 1, "{}", replay.err);
    let told = "failed     bad\n           step 1\n           \
                want {\"result\":{\"timeout_ms\":7}}\n           \
                got  {\"result\":{\"timeout_ms\":4000}}\n\
                strict: 1 passed, 1 failed; not strict: 0 alike, 0 differing\n";
    assert_eq!(replay.out, told);
    let lenient = TRACE.replace(r#""strict":true"#, r#""strict":false"#);
    let replay = conform("lenient", lenient.as_bytes(), &[]);
    assert_eq!(replay.code, 0);
    assert!(replay.out.ends_with("not strict: 1 alike, 1 differing\n"));
    let replay = conform("only", TRACE.as_bytes(), &["--only", "good"]);
    assert_eq!(replay.code, 0);
}

#[test]
fn what_is_no_trace_exits_2_and_says_where_and_what() {
    let good = TRACE.lines().take(2).collect::<Vec<_>>().join("\n");
    let cut = &good.as_bytes()[..good.len() - 30];
    for (name, text, arguments, told) in [
        ("empty", &b""[..], &[][..], ": there is no scenario in it\n"),
        ("blank", b"\n \r\n", &[], ": there is no scenario in it\n"),
        ("cut", cut, &[], ":2: EOF while parsing an object (column "),
        (
            "text",
            b"servers 5\n",
            &[],
            ":1: expected value (column 1)\n",
        ),
        (
            "latin",
            b"{\"scenario\":\"\xe9\"}",
            &[],
            "read as windows-1252",
        ),
        (
            "none",
            good.as_bytes(),
            &["--only", "x"],
            ": no scenario is called `x`\n",
        ),
    ] {
        let wrong = conform(name, text, arguments);
        assert_eq!(wrong.code, 2, "{name}");
        assert!(wrong.err.contains(told), "{name}: {}", wrong.err);
        assert_eq!(wrong.out, "", "{name}");
    }
    let missing = tool(&["conform", "no/such.jsonl"], "");
    assert_eq!(missing.code, 2);
    assert!(missing.err.starts_with("error: no/such.jsonl: "));
}

#[test]
fn a_scenario_that_cannot_be_replayed_is_named_and_the_others_are_replayed() {
    let frob = r#"{"scenario":"odd","step":0,"op":"begin","cluster":"standalone","tags":[]}
{"scenario":"odd","step":1,"session":"A","op":"frob"}
"#;
    let good = TRACE.lines().take(2).collect::<Vec<_>>().join("\r\n");
    let text = format!("\u{feff}{frob}\r\n{good}\r\n");
    let replay = conform("odd", text.as_bytes(), &[]);
    assert_eq!(replay.code, 2, "{}", replay.out);
    assert!(
        replay
            .err
            .ends_with("odd.jsonl:2: no operation is called `frob`\n")
    );
    let told = "strict: 1 passed, 0 failed; not strict: 0 alike, 0 differing; not replayed: 1\n";
    assert_eq!(replay.out, told);
    // A difference weighs more.
    let replay = conform("both", format!("{frob}{TRACE}").as_bytes(), &[]);
    assert_eq!(replay.code, 1);
}

#[test]
#[cfg(feature = "picture")]
fn a_picture_is_drawn_of_the_moment_that_is_asked_for() {
    let run = tool(
        &[
            "picture",
            SCENARIO,
            "--at",
            "leader",
            "--show",
            "state,ring",
        ],
        "",
    );
    assert_eq!(run.code, 0, "{}", run.err);
    assert!(run.out.starts_with("<svg xmlns="), "{}", run.out);
    assert!(
        run.out
            .contains("<title>5 servers; S3 leads term 1</title>")
    );
    let run = tool(&["picture", "-", "--at", "settled"], "protocol chord\n");
    assert_eq!(run.code, 0, "{}", run.err);
    let script = "quorumscope 1\nservers 1\ncrash S1\n";
    let run = tool(&["picture", "-", "--at", "leader"], script);
    assert_eq!(run.code, 1, "{}", run.err);
    assert!(
        run.err.contains("The picture cannot start at"),
        "{}",
        run.err
    );
}

#[test]
#[cfg(not(feature = "picture"))]
fn a_tool_that_cannot_draw_says_how_to_get_one_that_can() {
    let run = tool(&["picture", SCENARIO], "");
    assert_eq!(run.code, 2);
    assert!(run.err.contains("--features page,picture"), "{}", run.err);
}

#[test]
fn compare_counts_the_time_of_a_cluster_that_never_has_a_leader() {
    for faults in ["crash S1\ncrash S2", "set loss 100%"] {
        let script = format!("servers 3\n{faults}\nwait 2s");
        let json: serde_json::Value =
            serde_json::from_str(&tool(&["compare", "-", "--json"], &script).out).unwrap();
        assert_eq!(
            [
                &json["raft"]["leaderless_us"],
                &json["zab"]["longest_leaderless_us"]
            ],
            [2_000_000; 2]
        );
    }
}

#[test]
fn the_table_of_compare_is_aligned_and_repeats_no_row() {
    let table = tool(&["compare", "-"], "wait 1s").out;
    let rows = || table.lines().take_while(|line| !line.is_empty());
    assert!(rows().all(|row| row.chars().count() == 58), "{table}");
    assert_eq!(table.matches("per commit").count(), 1, "{table}");
}

#[test]
fn random_runs_without_fast_backtracking_are_clean_and_recover() {
    let fuzz = |options: &str| {
        let line = format!("fuzz --fast-backtracking off {options}");
        crate::process::output(&mut crate::process::command(&line), "")
    };
    let script = fuzz("--seeds 1 --script").out;
    assert!(script.contains("set fast-backtracking off\n"), "{script}");
    let ran = fuzz(crate::sample::size(
        "--seeds 1 --duration 1s",
        "--seeds 500",
    ));
    assert_eq!(ran.code, 0, "{ran:?}");
    // A removed server deposes each leader before the follower S4 has the entry that removes it.
    let ran = fuzz("--seeds 80..81");
    assert!(
        ran.code == 0 && ran.out.contains("kept deposing leaders"),
        "{ran:?}"
    );
}

#[test]
fn fuzz_puts_a_variant_into_its_runs_and_only_under_raft() {
    let fuzz = |options: &str| {
        let line = format!("fuzz --seeds 0..1 --duration 1s --variant {options}");
        crate::process::output(&mut crate::process::command(&line), "")
    };
    let ran = fuzz("match-own-log --no-op off --script");
    assert!(
        ran.out
            .contains("set variant match-own-log\nset no-op off\n"),
        "{ran:?}"
    );
    for (options, error) in [
        ("longest", "longest-log-wins"),
        ("match-own-log --protocol etcd", "needs --protocol raft"),
    ] {
        let refused = fuzz(options);
        assert!(
            refused.code == 2 && refused.err.contains(error),
            "{refused:?}"
        );
    }
}
