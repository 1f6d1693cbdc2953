//! The tool as a person or a script uses it: what it prints, and its exit code.

use std::io::Write;
use std::process::{Command, Output, Stdio};

const SCENARIO: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../scenarios/leader-crash.scope"
);

/// Runs the tool with `input` on its standard input.
fn tool(arguments: &[&str], input: &str) -> Output {
    let mut child = Command::new(env!("CARGO_BIN_EXE_quorumscope"))
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    // A tool that needs no input may be gone already.
    let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    child.wait_with_output().unwrap()
}

fn code(output: &Output) -> Option<i32> {
    output.status.code()
}

fn out(output: &Output) -> &str {
    std::str::from_utf8(&output.stdout).unwrap()
}

fn err(output: &Output) -> &str {
    std::str::from_utf8(&output.stderr).unwrap()
}

#[test]
fn a_run_is_told_and_a_script_that_holds_exits_0() {
    let run = tool(&["run", SCENARIO], "");
    assert_eq!(code(&run), Some(0), "{}", err(&run));
    assert!(out(&run).contains("becomes leader of term 1, because "));
    assert!(out(&run).contains("“The leader crashes, and another is elected”"));
    assert_eq!(err(&run), "");
}

#[test]
fn the_state_of_a_run_says_what_it_waits_for_and_what_to_try() {
    let script = "quorumscope 1\nseed 3\nuntil leader and caught up\ncrash S1\ncrash S2\ncrash S3\nwait 1s\n";
    let run = tool(&["run", "-", "--state"], script);
    assert_eq!(code(&run), Some(0), "{}", err(&run));
    let why = "it needs 3 of 5 votes, and only 2 servers can vote. S1, S2 and S3 are down.";
    let stuck = format!("No leader can be elected: {why}\n\nTry next:\n  restart all ");
    assert!(out(&run).starts_with(&stuck), "{}", out(&run));
    let run = tool(&["run", "-", "--json"], script);
    let view: serde_json::Value = serde_json::from_slice(&run.stdout).unwrap();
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
        assert_eq!(code(&run), Some(0), "{}", err(&run));
        let view: serde_json::Value = serde_json::from_slice(&run.stdout).unwrap();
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
    let view: serde_json::Value = serde_json::from_slice(&run.stdout).unwrap();
    let time = view["time"].as_f64().unwrap();
    assert!(time > 25.0 && time < 1_000.0, "{time}");
}

#[test]
fn what_does_not_hold_is_named_with_its_line_and_exits_1() {
    let script = "quorumscope 1\nexpect leader\ncrash S1\ncrash S1\nuntil S1 up within 50ms\n";
    let run = tool(&["run", "-"], script);
    assert_eq!(code(&run), Some(1));
    let lines: Vec<&str> = err(&run).lines().collect();
    assert_eq!(lines.len(), 3, "{lines:?}");
    assert!(lines[0].starts_with("<stdin>:2: at 0ms: expected leader"));
    assert!(lines[1].starts_with("<stdin>:4: at 0ms: S1 is down already"));
    assert!(lines[2].starts_with("<stdin>:5: at 50ms: waited 50ms"));
}

#[test]
fn every_error_of_a_script_is_named_with_line_and_column_and_exits_2() {
    let script = "quorumscope 1\nservers 3\noff be_nice\n\ncrash S9\ncarsh S1\n";
    for command in ["run", "link"] {
        let run = tool(&[command, "-"], script);
        assert_eq!(code(&run), Some(2), "{command}");
        assert_eq!(out(&run), "", "{command}");
        assert!(err(&run).contains("<stdin>:5:7: expected a server (S1 to S3)"));
        assert!(err(&run).contains("<stdin>:6:1: expected a command"));
        assert!(err(&run).starts_with("<stdin>:3:5: expected a rule"));
        assert_eq!(err(&run).lines().count(), 3);
    }
    let newer = tool(&["run", "-"], "quorumscope 99\n");
    assert_eq!(code(&newer), Some(2));
    assert!(err(&newer).contains("this script has format 99"));
    let settings = "quorumscope 1\nprotocol zab\nset observers 5\n";
    assert_eq!(code(&tool(&["run", "-"], settings)), Some(2));
}

#[test]
fn check_says_of_each_file_whether_it_holds_and_exits_with_the_worst() {
    let both = tool(&["check", SCENARIO, "-"], "quorumscope 1\nexpect leader\n");
    assert_eq!(code(&both), Some(1));
    let lines: Vec<&str> = out(&both).lines().collect();
    assert!(
        lines[0].starts_with("ok ") && lines[1].starts_with("failed "),
        "{lines:?}"
    );
    assert!(lines[2].contains("<stdin>:2: "), "{lines:?}");
    let missing = tool(&["check", "no/such.scope", SCENARIO], "");
    assert_eq!(code(&missing), Some(2));
    assert!(out(&missing).contains("no/such.scope: "));
}

/// Situations that people who run such services have reported, each as a script that ends with what
/// the real system does.
#[test]
fn every_case_from_the_field_comes_out_as_in_the_real_system() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/data/cases");
    let systems = std::fs::read_dir(folder).unwrap();
    let cases = systems.flat_map(|system| system.unwrap().path().read_dir().unwrap());
    let mut cases: Vec<_> = cases.map(|case| case.unwrap().path()).collect();
    cases.sort();
    assert!(!cases.is_empty());
    let cases: Vec<_> = cases.iter().filter_map(|case| case.to_str()).collect();
    let checked = tool(&[&["check"], &cases[..]].concat(), "");
    assert_eq!(code(&checked), Some(0), "{}", out(&checked));
}

#[test]
fn a_link_gives_its_script_back() {
    let script = "quorumscope 1\nservers 3\n\nuntil leader\ncrash leader\n";
    let page = "https://example.org/scope/";
    let link = tool(&["link", "-", "--page", page], script);
    assert_eq!(code(&link), Some(0));
    let url = out(&link).trim();
    assert!(url.starts_with("https://example.org/scope/#run="), "{url}");
    assert_eq!(out(&tool(&["unlink", url], "")), script);
    let (_, bare) = url.split_once("#run=").unwrap();
    assert_eq!(out(&tool(&["unlink", bare], "")), script);
    let cut = tool(&["unlink", &url[..url.len() - 5]], "");
    assert_eq!(code(&cut), Some(2));
    assert!(err(&cut).contains("cut off"), "{}", err(&cut));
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
    assert_eq!((code(&graded), err(&graded)), (Some(0), ""));
    assert!(
        out(&graded).contains("Ada   7            9 of 10   4\n"),
        "{}",
        out(&graded)
    );
    let graded = tool(
        &["grade", "--csv", "-"],
        &format!("{class}Bob,#hand-in=abc\n"),
    );
    assert_eq!(code(&graded), Some(2));
    assert_eq!(
        out(&graded),
        "name,examination,right,wrong\n\"Ada\",7,9,4\n"
    );
    assert!(err(&graded).starts_with("<stdin>:3: "), "{}", err(&graded));
}

#[test]
fn a_fuzzer_that_finds_the_bug_exits_1_with_a_script_that_shows_it() {
    let bug = tool(
        &["fuzz", "--seeds", "0..1000", "--off", "up_to_date_vote"],
        "",
    );
    assert_eq!(code(&bug), Some(1), "{}", err(&bug));
    assert!(!out(&bug).contains("does not show it again"));
    let url = out(&bug).lines().find(|line| line.contains("#run="));
    let script = tool(&["unlink", url.unwrap()], "");
    assert!(out(&script).contains("\noff up_to_date_vote\n"));
    let shown = tool(&["check", "-"], out(&script));
    assert_eq!(code(&shown), Some(1));
    assert!(out(&shown).contains(" is violated: "), "{}", out(&shown));
}

#[test]
fn a_long_finding_shrinks_to_a_few_lines_that_violate_the_same() {
    let bug = tool(&["fuzz", "--seeds", "0..1000", "--off", "persist_vote"], "");
    let url = out(&bug).lines().find(|line| line.contains("#run="));
    let long = tool(&["unlink", url.unwrap()], "");
    let short = tool(&["shrink", "-"], out(&long));
    assert_eq!(code(&short), Some(0), "{}", err(&short));
    assert!(err(&short).contains(" still violate one_vote_per_term ("));
    let [before, after] = [&long, &short].map(|script| out(script).lines().count());
    assert!(before > 100 && after < 20, "{}", out(&short));
    let shown = tool(&["run", "-"], out(&short));
    assert_eq!(code(&shown), Some(1));
    assert!(err(&shown).contains("one_vote_per_term is violated"));
    let calm = tool(&["shrink", SCENARIO], "");
    assert_eq!(code(&calm), Some(2));
    assert!(err(&calm).ends_with("leader-crash.scope: nothing is violated in this run\n"));
}

#[test]
fn a_fuzzer_that_finds_nothing_exits_0_and_says_how_fast_it_was() {
    let clean = tool(&["fuzz", "--seeds", "0..5", "--duration", "1s"], "");
    assert_eq!(code(&clean), Some(0));
    assert!(out(&clean).starts_with("5 seeds in "), "{}", out(&clean));
    assert!(out(&clean).contains(" a second"));
    assert!(out(&clean).ends_with("no violation\n"));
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
    let whole = result(&tool(&fuzz, "").stdout);
    let files: Vec<_> = (0..3)
        .map(|share| {
            let partition = format!("{share}/3");
            let part = tool(&[&fuzz[..], &["--partition", &partition]].concat(), "");
            assert_eq!(code(&part), Some(0), "{}", err(&part));
            let file = fresh(&format!("share-{share}.json"));
            std::fs::write(&file, &part.stdout).unwrap();
            file
        })
        .collect();
    let files: Vec<&str> = files.iter().map(String::as_str).collect();
    let sum = tool(&[&["merge", "--json"], &files[..]].concat(), "");
    assert_eq!(code(&sum), Some(0), "{}", err(&sum));
    assert_eq!(result(&sum.stdout)["tally"], whole["tally"]);
    let told = tool(&[&["merge"], &files[..]].concat(), "");
    assert!(out(&told).starts_with("7 seeds in "), "{}", out(&told));
    let some = tool(&["merge", files[0], files[2]], "");
    assert_eq!(code(&some), Some(2));
    assert_eq!(err(&some), "1/3 of 0..7 is missing\n");
    let twice = tool(&["merge", files[0], files[0]], "");
    assert_eq!(code(&twice), Some(2));
    assert!(err(&twice).contains("counted already"), "{}", err(&twice));
}

#[test]
fn a_run_that_was_stopped_goes_on_where_it_was_and_comes_to_the_same() {
    let file = fresh("resumed.json");
    let fuzz = [
        "fuzz",
        "--seeds",
        "0..60",
        "--off",
        "up_to_date_vote",
        "--json",
    ];
    let kept = ["--resume", &file];
    let stopped = tool(&[&fuzz[..], &kept].concat(), "");
    assert_eq!(code(&stopped), Some(1), "{}", err(&stopped));
    let done = result(&stopped.stdout)["parts"][0]["done"]
        .as_u64()
        .unwrap();
    assert!(done < 60, "{done}");
    let went_on = tool(&[&fuzz[..], &kept, &["--keep-going"]].concat(), "");
    let at_once = tool(&[&fuzz[..], &["--keep-going"]].concat(), "");
    assert_eq!(result(&went_on.stdout), result(&at_once.stdout));
    assert_eq!(
        result(&std::fs::read(&file).unwrap()),
        result(&at_once.stdout)
    );
    let other = tool(&["fuzz", "--seeds", "0..60", "--resume", &file], "");
    assert_eq!(code(&other), Some(2));
    assert!(err(&other).contains("other runs"), "{}", err(&other));
}

#[test]
fn rules_are_listed_with_their_sources_or_names_alone() {
    let rules = tool(&["rules", "raft"], "");
    assert_eq!(code(&rules), Some(0));
    assert!(out(&rules).contains("(Raft §5.4.1)"));
    let names = tool(&["rules", "raft", "--names"], "");
    assert!(out(&names).lines().any(|line| line == "up_to_date_vote"));
    assert!(!out(&names).contains(' '));
    let of_service = tool(&["rules", "service", "--names"], "");
    assert!(out(&names).ends_with(&out(&of_service)));
    assert!(
        out(&of_service)
            .lines()
            .any(|line| line == "one_shot_watches")
    );
    assert!(!out(&of_service).contains("up_to_date_vote"));
}

#[test]
fn a_rule_of_the_service_can_be_switched_off_on_any_protocol() {
    let arguments = ["fuzz", "--seeds", "0..50", "--protocol", "raft", "--off"];
    let found = tool(&[&arguments[..], &["all_or_nothing"]].concat(), "");
    assert_eq!(code(&found), Some(1));
    assert!(
        out(&found).contains("failed_writes is violated"),
        "{}",
        out(&found)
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
        assert_eq!(code(&wrong), Some(2), "{arguments:?}");
        assert!(err(&wrong).contains(hint), "{arguments:?}: {}", err(&wrong));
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
    assert_eq!(code(&replay), Some(1), "{}", err(&replay));
    let told = "failed     bad\n           step 1\n           \
                want {\"result\":{\"timeout_ms\":7}}\n           \
                got  {\"result\":{\"timeout_ms\":4000}}\n\
                strict: 1 passed, 1 failed; not strict: 0 alike, 0 differing\n";
    assert_eq!(out(&replay), told);
    let lenient = TRACE.replace(r#""strict":true"#, r#""strict":false"#);
    let replay = conform("lenient", lenient.as_bytes(), &[]);
    assert_eq!(code(&replay), Some(0));
    assert!(out(&replay).ends_with("not strict: 1 alike, 1 differing\n"));
    let replay = conform("only", TRACE.as_bytes(), &["--only", "good"]);
    assert_eq!(code(&replay), Some(0));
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
        assert_eq!(code(&wrong), Some(2), "{name}");
        assert!(err(&wrong).contains(told), "{name}: {}", err(&wrong));
        assert_eq!(out(&wrong), "", "{name}");
    }
    let missing = tool(&["conform", "no/such.jsonl"], "");
    assert_eq!(code(&missing), Some(2));
    assert!(err(&missing).starts_with("no/such.jsonl: "));
}

#[test]
fn a_scenario_that_cannot_be_replayed_is_named_and_the_others_are_replayed() {
    let frob = r#"{"scenario":"odd","step":0,"op":"begin","cluster":"standalone","tags":[]}
{"scenario":"odd","step":1,"session":"A","op":"frob"}
"#;
    let good = TRACE.lines().take(2).collect::<Vec<_>>().join("\r\n");
    let text = format!("\u{feff}{frob}\r\n{good}\r\n");
    let replay = conform("odd", text.as_bytes(), &[]);
    assert_eq!(code(&replay), Some(2), "{}", out(&replay));
    assert!(err(&replay).ends_with("odd.jsonl:2: no operation is called `frob`\n"));
    let told = "strict: 1 passed, 0 failed; not strict: 0 alike, 0 differing; not replayed: 1\n";
    assert_eq!(out(&replay), told);
    // A difference weighs more.
    let replay = conform("both", format!("{frob}{TRACE}").as_bytes(), &[]);
    assert_eq!(code(&replay), Some(1));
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
    assert_eq!(code(&run), Some(0), "{}", err(&run));
    assert!(out(&run).starts_with("<svg xmlns="), "{}", out(&run));
    assert!(out(&run).contains("<title>5 servers; S3 leads term 1</title>"));
    let run = tool(&["picture", "-", "--at", "settled"], "protocol chord\n");
    assert_eq!(code(&run), Some(0), "{}", err(&run));
    let script = "quorumscope 1\nservers 1\ncrash S1\n";
    let run = tool(&["picture", "-", "--at", "leader"], script);
    assert_eq!(code(&run), Some(1), "{}", err(&run));
    assert!(
        err(&run).contains("The picture cannot start at"),
        "{}",
        err(&run)
    );
}

#[test]
#[cfg(not(feature = "picture"))]
fn a_tool_that_cannot_draw_says_how_to_get_one_that_can() {
    let run = tool(&["picture", SCENARIO], "");
    assert_eq!(code(&run), Some(2));
    assert!(err(&run).contains("--features picture"), "{}", err(&run));
}
