//! What `MapReduce`, the CDN, RPC, Chord and the quorum store say about silent servers, and that their state lines agree
//! with what clients saw.

use quorumscope_core::explain::Weight;
use quorumscope_core::history::Player;
use quorumscope_core::script::{Step, parse};
use quorumscope_core::search::storm;
use quorumscope_core::time::Duration;
use quorumscope_core::view::{OperationView, Scope, View};

use crate::play::state_line;

/// Plays a script whose lines are separated by semicolons, until its end or a violation.
fn play(script: &str) -> Player {
    let text = format!("protocol {}\npause", script.replace("; ", "\n"));
    let mut player = Player::open(&text).unwrap();
    player.run_to_end(None, |_| {});
    assert!(player.failures().is_empty(), "{script}");
    player
}

/// Each script must end with a text in what `tell` makes of it. All mismatches are reported together.
fn assert_told(cases: &[(&str, &str)], tell: impl Fn(&Player) -> String) {
    let mismatches = cases.iter().filter_map(|(script, expected)| {
        let told = tell(&play(script));
        (!told.contains(expected))
            .then(|| format!("{script}\n  expected: {expected}\n  told: {told}\n"))
    });
    assert_eq!(mismatches.collect::<String>(), "");
}

const SLOW_ORIGIN: &str =
    "cdn; link S1 S2 latency 2s; link S1 S4 latency 2s; client A get news; wait 3600ms";
const SKEW: &str = "quorum-store; set last-writer-wins on; set sloppy on; clock S1 +2s; client A open S1; client B open S3; \
    client A put cart milk; until client A idle; client B put cart eggs; client B get cart; until client B idle";

#[test]
#[rustfmt::skip]
fn the_state_line_names_the_silent_server_and_the_limit() {
    assert_told(&[
        (SLOW_ORIGIN, "A got the error TIMEOUT for “get news”. It gave up after 3s."),
        (SLOW_ORIGIN, "the link S4 → S1 is slow: a round trip takes up to 4s. S4 waits up to 3s"),
        ("cdn; pause S3; client A get news; wait 1s", "but S3 is paused. A gives up after 3s."),
        ("cdn; disk S1 full; client A publish news; wait 1s", "but the disk of S1 is full."),
        ("mapreduce; cut S3 S4; client A count --maps 3; wait 500ms", "is cut. After 1.05s without it, S3 runs that map itself."),
        ("mapreduce; pause S3; client A count; wait 100ms", "The master takes S3 for dead after 350ms of silence (worker-timeout)."),
        ("mapreduce; disk S2 full; client A count; wait 2s", "wants to write its output, but the disk of S2 is full."),
        ("mapreduce; pause S1; client A count; wait 1s", "but S1 is paused. A gives up after 2.5s without an answer."),
        ("mapreduce; client A count; until reduced = 1; crash S2; wipe S2; wait 1ms", "S2 has lost the output of reduce"),
        ("rpc; link A latency 1s; client A balance bob; wait 150ms", "up to 2s. A gives up after 5 unanswered attempts of 100ms each"),
        ("rpc; pause S2; client A balance alice --at-least-once; wait 2s", "A never gives up."),
        ("rpc; disk S2 full; client A balance alice; wait 2s", "but the disk of S2 is full. No limit ends a call"),
        ("rpc; cut S1 S2; client A balance alice; wait 200ms", "S1 waits for S2 to register alice, but the link S1 → S2 is cut."),
        ("quorum-store; pause S2; disk S3 full; client A put cart tea; wait 200ms", "but S2 is paused and the disk of S3 is full. S1 gives up after 400ms"),
        ("quorum-store; network latency 300ms; client A get cart; until client A idle", "S1 had no quorum after 400ms (quorum-timeout)."),
        ("quorum-store; pause S1; client A get cart; until client A idle", "A keeps asking S1 until you connect it to another server."),
        (SKEW, "The clock of S1 is about 2 s ahead."),
        ("quorum-store; set last-writer-wins on; clock S3 -1s", "The clock of S3 is about 1 s behind."),
        ("chord; client A open S4; wait 1s; isolate A; client A get apple; wait 1s", "is cut. A waits up to 5s for each server"),
        ("chord; until settled; pause S2; wait 1ms", "takes a node for dead after 200ms of silence (peer-timeout)."),
    ], |player| state_line(player.world()));
}

#[test]
#[rustfmt::skip]
fn the_state_line_tells_absence_from_values() {
    let conflict = "quorum-store; client A put cart a; client B put cart b; client C delete cart; wait 2s";
    assert_told(&[
        (conflict, "have cart = \"a\" and \"b\" (in conflict with a deletion)."),
        ("quorum-store; client A delete cart; wait 1s", "S2, S3 and S4 have the deletion of cart."),
        ("quorum-store; client A put cart deleted; wait 1s", "have cart = \"deleted\"."),
        ("cdn; crash S6; client A get \"S6 is down\"; until client A idle", "S6 is down. A has the answer"),
        ("chord; until settled; client A get apple; until client A idle", "A found no value there."),
        (
            "chord; servers 6; seed 33; crash S6; until fingers right; isolate S2; until violated silence_is_death",
            "for dead and points past it",
        ),
    ], |player| state_line(player.world()));
}

#[test]
fn a_value_does_not_pass_for_the_badge_of_a_deletion() {
    let badge = |operation| {
        let player = play(&format!("quorum-store; client A {operation}; wait 1s"));
        player.view(&Scope::default()).scene.unwrap().servers[1]
            .badge
            .clone()
    };
    assert_ne!(badge("put cart del"), badge("delete cart"));
}

#[test]
#[rustfmt::skip]
fn the_story_names_limits_clocks_and_wipes() {
    let wipe = "quorum-store; cut S1 S4; client A delete cart; until client A idle; crash S2; crash S3; wipe S2; restart S2; \
        client B get cart; until violated writes_are_read";
    assert_told(&[
        (SLOW_ORIGIN, "up a fetch of news after 3s"),
        (SLOW_ORIGIN, "it gives up after 3s"),
        (SKEW, "ms by the clock of S1)"),
        (wipe, "although a deletion was confirmed before the read began. Before that, the disk of S2 was wiped"),
    ], |player| format!("{:?} {:?}", player.story(Weight::Step, 1_000), player.view(&Scope::default()).violations));
}

#[test]
fn the_history_blames_a_fast_clock_and_not_sloppy_quorums() {
    let player = play(SKEW);
    let mut history = player.history_view(&player.view(&Scope::default()));
    let why = history.operations.pop().unwrap().why;
    assert!(why.contains("clocks differ"), "{why}");
}

/// Calls `judge` with the state line and the view during and after some random runs. It returns how many claims it
/// has compared, so that a reworded sentence cannot make the test empty.
fn sample(protocol: &str, judge: impl Fn(&str, &View) -> usize) {
    let (start, mut claims) = (format!("protocol {protocol}\n"), 0);
    let (runs, least) = crate::sample::size((1, 10), (6, 100));
    for seed in 0..runs {
        let script = storm(&parse(&start).unwrap().header, seed, Duration::from_secs(8));
        let mut player = Player::open(&format!("{start}seed {seed}\n")).unwrap();
        for step in script.steps {
            let Step::Command {
                at: Some(at),
                command,
            } = step.value
            else {
                panic!("a storm has only commands with times");
            };
            player.advance(at.since(player.now()));
            assert_eq!(player.now(), at, "seed {seed} has stopped");
            claims += judge(&state_line(player.world()), &player.view(&Scope::default()));
            // Without `set`, the balances of RPC only rise. A storm also holds commands that its world refuses.
            player
                .run(&command.to_string().replace(" set ", " deposit "))
                .ok();
        }
        player.run("heal all").ok();
        player.run("restart all").ok();
        for _ in 0..100 {
            player.advance(Duration::from_millis(150));
            claims += judge(&state_line(player.world()), &player.view(&Scope::default()));
        }
    }
    assert!(claims > least, "{claims}");
}

/// The operations that have succeeded, each with its answer.
fn successes(view: &View) -> impl Iterator<Item = (&OperationView, &str)> {
    let operations = view.clients.iter().flat_map(|client| &client.operations);
    operations
        .filter(|operation| operation.ok == Some(true))
        .filter_map(|operation| Some((operation, operation.outcome.as_deref()?)))
}

fn number_after(text: &str, start: &str) -> Option<u64> {
    text.split_once(start)?.1.split(' ').next()?.parse().ok()
}

#[test]
fn the_origin_is_never_said_to_be_behind_a_client() {
    sample("cdn", |line, view| {
        let said = number_after(line, "The origin has version ").unwrap();
        let about_page = successes(view).filter(|(operation, _)| {
            let page = operation.text.split_once(' ').unwrap().1.trim_matches('"');
            line.contains(&format!("The origin has version {said} of {page}"))
        });
        about_page
            .inspect(|(_, answer)| {
                assert!(number_after(answer, "version ").unwrap() <= said, "{line}");
            })
            .count()
    });
}

#[test]
fn a_balance_is_never_said_to_lack_a_confirmed_deposit() {
    sample("rpc", |line, view| {
        let said = number_after(line, "The account alice has ").unwrap();
        let calls = successes(view).filter(|(operation, _)| operation.text.contains("alice"));
        calls
            .inspect(|(_, answer)| assert!(answer.parse::<u64>().unwrap() <= said, "{line}"))
            .count()
    });
}

#[test]
fn the_replicas_are_never_said_to_have_a_value_that_its_writer_has_replaced() {
    sample("quorum-store", |line, view| {
        let Some((_, said)) = line.split_once(" have cart = ") else {
            return 0;
        };
        let mut claims = 0;
        for client in &view.clients {
            let writes = client.operations.iter().filter(|operation| {
                operation.text.contains(" cart") && !operation.text.starts_with("get")
            });
            let before_last_success = writes
                .rev()
                .skip_while(|write| write.ok != Some(true))
                .skip(1);
            for value in
                before_last_success.filter_map(|write| write.text.strip_prefix("put cart "))
            {
                assert!(
                    !said.contains(&format!("{:?}", value.trim_matches('"'))),
                    "{value}: {line}"
                );
                claims += 1;
            }
        }
        claims
    });
}

#[test]
fn a_job_whose_counts_a_client_has_is_never_said_to_be_lost_or_unfinished() {
    sample("mapreduce", |line, view| {
        assert!(!line.contains("has lost"), "{line}");
        let operations = view.clients.iter().flat_map(|client| &client.operations);
        let is_last_job_answered = |last: &OperationView| last.ok == Some(true);
        let all_idle = operations.clone().all(|job| job.answered.is_some());
        let last = operations.max_by_key(|job| job.answered);
        if !all_idle || !last.is_some_and(is_last_job_answered) {
            return 0;
        }
        let answer = last.unwrap().outcome.as_deref().unwrap();
        assert!(line.contains(answer), "{answer}: {line}");
        assert!(!line.contains("Maps done"), "{line}");
        1
    });
}

#[test]
fn chord_says_that_a_read_found_nothing_exactly_when_its_client_saw_that() {
    sample("chord", |line, view| {
        assert!(!line.contains("for dead and points past it"), "{line}");
        let living = view.clients.iter().filter(|client| client.server.is_some());
        let answers = living
            .filter_map(|client| Some((client.id, client.operations.last()?.outcome.as_ref()?)));
        answers
            .inspect(|(id, answer)| {
                let is_said = line.contains(&format!("{id} found no value"));
                assert_eq!(is_said, answer.starts_with("not found"), "{answer}: {line}");
            })
            .count()
    });
}
