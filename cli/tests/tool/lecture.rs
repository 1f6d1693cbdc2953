//! `quorum-store`, `rpc`, `cdn` and `mapreduce` from outside: random runs, what their rules save, state lines, errors and their pages.

use quorumscope_cli::{Finished, run_to_end};
use quorumscope_core::check::{Monitor, lost_without};
use quorumscope_core::history::Player;
use quorumscope_core::machine::Protocol;
use quorumscope_core::script::{self, Step};
use quorumscope_core::search::storm;
use quorumscope_core::sentence::Part;
use quorumscope_core::sim::World;
use quorumscope_core::systems::System;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::{acts_of, board_of, details_of, state_of, suggestions_of};
use quorumscope_fuzz::{Options, run_seed, run_seeds};

use crate::sample;

const SYSTEMS: [(System, &str); 4] = [
    (
        System::QuorumStore,
        include_str!("../../../docs/systems/quorum-store.md"),
    ),
    (System::Rpc, include_str!("../../../docs/systems/rpc.md")),
    (System::Cdn, include_str!("../../../docs/systems/cdn.md")),
    (
        System::MapReduce,
        include_str!("../../../docs/systems/mapreduce.md"),
    ),
];

/// A seed that shows each rule. The rules that only save time or load have measuring tests instead.
const SEEDS: &[(&str, u64)] = &[
    ("wait_for_quorum", 0),
    ("repair_before_answer", 4),
    ("keep_conflicting_versions", 0),
    ("break_ties_by_writer", 1),
    ("compare_in_background", 0),
    ("hand_back_hints", 1),
    ("keep_tombstones", 0),
    ("send_call_again", 0),
    ("recognise_duplicates", 0),
    ("restart_breaks_bindings", 0),
    ("new_life_new_identity", 0),
    ("match_results", 0),
    ("refuse_forgotten_calls", 3),
    ("expire_copies", 0),
    ("pass_age_on", 0),
    ("collapse_misses", 0),
    ("share_nothing_private", 0),
    ("map_to_live_edges", 0),
    ("mappings_expire", 0),
    ("redo_lost_maps", 0),
    ("ignore_second_completion", 2),
    ("write_then_rename", 0),
    ("reduce_needs_all_maps", 0),
    ("deterministic_maps", 0),
];
const MEASURED: [&str; 2] = ["ask_parent", "backup_tasks"];

fn options(system: System, off: &[&str]) -> Options {
    Options {
        protocol: Protocol::Of(system),
        off: off.iter().map(ToString::to_string).collect(),
        ..Options::default()
    }
}

/// Runs a script, whose lines may also end with `; `. All its expectations and invariants must hold.
#[track_caller]
fn run(script: &str) -> World {
    let mut player = Player::open(&(script.replace("; ", "\n") + "\npause")).unwrap();
    let finished = run_to_end(&mut player, None, |_| {});
    assert!(
        finished == Finished::Done && player.failures().is_empty(),
        "{script}: {finished:?} {:?}",
        player.failures()
    );
    player.world().clone()
}

#[test]
fn random_runs_find_each_rule_that_is_off() {
    for (system, _) in SYSTEMS {
        for rule in system
            .rules()
            .iter()
            .map(|it| it.name)
            .filter(|it| !MEASURED.contains(it))
        {
            let (_, seed) = SEEDS.iter().find(|(name, _)| *name == rule).expect(rule);
            let finding = run_seed(*seed, &options(system, &[rule]))
                .finding
                .expect(rule);
            assert!(
                lost_without(rule).contains(&finding.property.as_str()),
                "{rule}: {}",
                finding.property
            );
            if sample::is_full() {
                let control = run_seed(*seed, &options(system, &[]));
                assert_eq!(control.finding, None, "{rule}");
            }
        }
    }
}

#[test]
fn random_runs_are_clean_and_recover() {
    for (system, _) in SYSTEMS {
        let (seeds, least) = sample::size((100..102, 3), (100..112, 40));
        let summary = run_seeds(seeds, &options(system, &[]), false, |_| {});
        assert_eq!(summary.findings.values().next(), None, "{system}");
        assert!(
            summary.tally.answers > least,
            "{system}: {:?}",
            summary.tally
        );
    }
}

#[test]
fn the_parent_keeps_the_load_of_the_origin_independent_of_the_edges() {
    for edges in [2, 9] {
        let gets = ('A'..)
            .take(edges)
            .map(|it| format!("client {it} get news; "))
            .collect::<Vec<_>>()
            .concat();
        for (off, fetches) in [("", 1), ("off ask_parent", edges)] {
            run(&format!(
                "protocol cdn; servers {}; {off}; {gets}wait 500ms; expect fetches = {fetches}",
                3 + edges
            ));
        }
    }
}

#[test]
fn backup_tasks_keep_a_straggler_from_delaying_the_job() {
    let took = |start| {
        let job = "client A count; until client A counted the = 6 within 30s";
        run(&format!("protocol mapreduce; {start}; {job}"))
            .now()
            .since(Time::ZERO)
    };
    let (healthy, helped, alone) = (
        took(""),
        took("disk S5 5s"),
        took("off backup_tasks; disk S5 5s"),
    );
    assert!(
        helped < healthy * 2 && alone > Duration::from_secs(5),
        "{healthy} {helped} {alone}"
    );
}

#[test]
fn calls_end_as_the_manual_says() {
    for script in [
        // Answers to probes keep a long call alive, and none of the copies runs.
        "client A deposit alice 1 --takes 2s; until client A got = 1; wait 3s; expect runs alice = 1",
        "crash S1; client A deposit alice 1; until client A answered UNBOUND",
        "drop all Result; client A deposit alice 1; until client A answered TIMEOUT; expect balance alice = 1",
        "client A set alice 1; until client A idle; crash S2; restart S2; client A set alice 2; \
         until client A answered BROKEN_BINDING; client A balance alice; until client A got = 1",
        "client A set alice 1; until client A idle; crash S2; client A set alice 2 --at-least-once; wait 2s; restart S2; \
         until client A got = 2",
        "set forget-after 50ms; set call-attempts 9; drop all Result; client A deposit alice 1; until runs alice = 1; \
         pause A; wait 1s; drop none; resume A; until client A answered TOO_LATE; expect runs alice = 1",
        // A late copy of a `set` that may repeat undoes a newer write.
        "client A set alice 1 --at-least-once; until message Result; cut S2 -> A; pause A; client B set alice 2; \
         until client B got = 2; heal all; resume A; until client A idle; expect balance alice = 1",
        "set loss 100%; client A balance alice; wait 50ms; expect not message Address",
    ] {
        run(&format!("protocol rpc; {script}"));
    }
}

#[test]
fn a_cdn_outlasts_its_parent_and_gives_each_client_its_own_private_page() {
    run("protocol cdn; crash S2; client A get news; until client A got = 1");
    run(
        "protocol cdn; client A get news; until client A idle; crash S1; client A get news; until client A idle; \
         expect client A got = 1; wait 1s; client A get news; until client A answered TIMEOUT",
    );
    run(
        "protocol cdn; client B open S4; client A get my/inbox; client B get my/inbox; \
         until client A got = 1 and client B got = 1; expect fetches = 2 and not fresh my/inbox",
    );
}

#[test]
fn the_state_line_names_what_a_run_waits_for() {
    for (script, line) in [
        ("rpc", "The account alice has 0 on S2 and bob has 0 on S3."),
        (
            "rpc; crash S1; client A balance bob; wait 150ms",
            "A waits for S1 to name the server of bob (attempt 2), but S1 is down.",
        ),
        (
            "rpc; client A set bob 3; until message Call; cut S3 -> A",
            "A waits for S3 to answer “set bob 3”, but the link S3 → A is cut.",
        ),
        (
            "rpc; drop all Result; client A set bob 3; until client A idle; drop none",
            "A got the error TIMEOUT for “set bob 3”. It gave up after 5 unanswered attempts of 100ms each \
             (call-attempts, call-timeout). A cannot know whether that call ran.",
        ),
        (
            "cdn; pause S1; client A get news; client B get news; wait 100ms",
            "S2 waits for S1 to send news, but S1 is paused.",
        ),
        (
            "cdn; client A get news; client A publish news; until client A idle",
            "The origin has version 2 of news, but S2 and S4 still have older copies that count as fresh.",
        ),
        (
            "mapreduce; client A count --maps 3; until mapped = 3; crash S5; wait 50ms",
            "S3 needs the output of map 3, but S5 is down.",
        ),
        (
            "mapreduce; client A count \"b a B\"; until client A idle",
            "A has the answer to “count \"b a B\"”: b ×2, a ×1.",
        ),
    ] {
        let sentences: Vec<_> = state_of(&run(&format!("protocol {script}")))
            .iter()
            .map(ToString::to_string)
            .collect();
        assert!(
            sentences.join(" ").starts_with(line),
            "{script}: {sentences:?}"
        );
    }
}

#[test]
fn an_earlier_answer_is_not_told_while_its_client_waits() {
    let has_answer = |script: &str| {
        let state = state_of(&run(script));
        state.iter().any(|it| it.to_string().contains("the answer"))
    };
    let read = "protocol cdn; client A get news; until client A idle; crash S4";
    assert!(has_answer(read));
    assert!(!has_answer(&format!(
        "{read}; client A get news; wait 10ms"
    )));
}

/// Whatever a random run does, the sentences about servers and links are true, and tables and menus are well formed.
#[test]
fn pictures_stay_true_in_random_runs() {
    for (system, _) in SYSTEMS {
        let header = script::parse(&format!("protocol {system}")).unwrap().header;
        let names = script::Names::for_grammar(header.protocol);
        let mut claims = 0;
        for run in (0..3).map(|seed| storm(&header, seed, Duration::from_secs(4))) {
            let mut world = World::new(run.header.world().unwrap());
            for step in run.steps {
                let Step::Command {
                    at: Some(at),
                    command,
                } = step.value
                else {
                    unreachable!("a random run has only timed commands");
                };
                world.run_until(at);
                let _ = script::execute(&mut world, &command);
                for sentence in state_of(&world) {
                    for pair in sentence.parts.windows(2) {
                        let is_true = match (&pair[0], pair[1].to_string()) {
                            (Part::Server(id), text) if text.contains(" down") => {
                                !world.node(*id).unwrap().is_up()
                            }
                            (Part::Server(id), text) if text.contains(" paused") => {
                                world.node(*id).unwrap().is_paused()
                            }
                            (Part::Link(from, to), text) if text.contains(" slow") => {
                                !world.network().is_cut(*from, *to)
                            }
                            (Part::Link(from, to), _) => world.network().is_cut(*from, *to),
                            _ => continue,
                        };
                        assert!(is_true, "{sentence}");
                        claims += 1;
                    }
                }
                for table in board_of(&world) {
                    assert!(
                        table.rows.iter().all(|it| it.len() == table.columns.len()),
                        "{}",
                        table.title
                    );
                }
            }
            let client = quorumscope_core::ids::ClientId::from_letter('A').unwrap();
            for end in world
                .nodes()
                .iter()
                .map(|it| it.id().into())
                .chain([client.into()])
            {
                assert!(
                    details_of(&world, end)
                        .iter()
                        .all(|(name, _)| !name.is_empty())
                );
                for act in acts_of(&world, end) {
                    script::parse_command_with(&act.line, &names).unwrap();
                }
            }
        }
        assert!(claims > 20, "{system}: {claims}");
        let ideas = suggestions_of(&run(&format!("protocol {system}")));
        assert!(
            ideas.len() >= 2 && ideas[0].line.starts_with("client A "),
            "{ideas:?}"
        );
    }
}

#[test]
fn impossible_settings_and_operations_are_refused_with_their_limits() {
    let long = format!("mapreduce; client A count {}", "x".repeat(100_001));
    for (script, error) in [
        ("rpc; servers 5", "2 to 4"),
        ("rpc; set call-attempts 0", "1 to 1000"),
        ("rpc; client A deposit alice -1", "from 0 to 9999"),
        ("rpc; client A deposit dave 1", "alice"),
        ("cdn; servers 4", "5 to 12"),
        ("cdn; set ttl 0ms", "1ms"),
        (
            "cdn; set edge-timeout 100ms",
            "cannot be above edge-timeout",
        ),
        ("cdn; client A get \"\"", "1 to 40 characters"),
        (
            "mapreduce; set worker-ping 1s",
            "cannot be above worker-timeout",
        ),
        ("mapreduce; client A count --maps 0", "from 1 to 32"),
        ("mapreduce; client A count --reduces 9", "from 1 to 8"),
        (&long, "at most 100000 bytes"),
    ] {
        let found = Player::open(&format!("protocol {script}").replace("; ", "\n"))
            .expect_err(script)
            .to_string();
        assert!(found.contains("line 2") && found.contains(error), "{found}");
    }
}

#[test]
fn each_page_names_all_words_of_its_system() {
    for (system, page) in SYSTEMS {
        let spec = Protocol::Of(system).spec();
        let signatures = [spec.operations, spec.conditions, spec.client_conditions].concat();
        let names = (signatures.iter().map(|it| it.name))
            .chain(Monitor::properties(system.into()).map(|it| it.name));
        let code: Vec<_> = page
            .split('`')
            .skip(1)
            .step_by(2)
            .flat_map(str::split_whitespace)
            .collect();
        for name in names {
            assert!(code.contains(&name), "{system}: {name}");
        }
    }
}
