//! Every wrong program is broken, and no right one is.

use quorumscope_core::history::Player;
use serde_json::json;

use super::{CHAPTER, Workshop, programs};
use crate::page::Page;
use crate::sample;

const EXERCISES: [&str; 4] = ["lock", "election", "counter", "configuration"];

/// Tries the chapter's draft and solution, and the exercise's programs. The first line of a wrong program is a comment
/// that starts with words of its verdict, up to a colon. The line that the explanation must name ends with `// blamed`.
fn judge(exercise: &str, protocol: &str) {
    let page = Page::blank();
    page.open(CHAPTER);
    let workshop = Workshop::of(&page, exercise);
    let arguments = [json!(workshop.part("select")), json!(protocol)];
    page.execute("$(arguments[0]).value = arguments[1];", &arguments);
    workshop.try_to_break().assert_fails_with("of 200 failed");

    let (mut wrong, mut right) = (programs(exercise, "wrong"), programs(exercise, "right"));
    wrong.sort();
    assert!(wrong.len() >= 5 && right.len() >= 3);
    for (name, source) in sample::every(3, wrong) {
        let (words, _) = source[3..].split_once(':').unwrap();
        workshop.write(&source);
        let verdict = workshop.try_to_break();
        if protocol == "zab" {
            verdict.assert_fails_with(words);
            if let Some(index) = source.lines().position(|line| line.ends_with("// blamed")) {
                verdict.assert_fails_with(&format!("Look at line {}.", index + 1));
            }
        } else if name == "wrong-no-sync.js" {
            // Under Raft a session moves through the log, which does the work of a `sync`.
            assert!(verdict.has_passed, "{verdict:?}");
        } else {
            // Under Raft another run fails first, and may show the mistake from another side.
            verdict.assert_fails_with("failed");
            // A program that makes no call has no belief to explain.
            assert_eq!(
                verdict.text.contains("In fact,"),
                name != "wrong-idle.js",
                "{name}: {verdict:?}"
            );
        }
    }
    // A right program takes every run, so the small size tries only the solution, and in fewer runs.
    if !sample::is_full() {
        right.clear();
        page.eval(&format!(
            "$('#workshop-{exercise}').setAttribute('runs', 40)"
        ));
    }
    right.push(("the solution".to_owned(), workshop.given("solution")));
    for (name, source) in right {
        workshop.write(&source);
        let verdict = workshop.try_to_break();
        assert!(verdict.has_passed, "{name}: {verdict:?}");
        assert!(verdict.text.contains("no proof"), "{verdict:?}");
        // Every kind of fault has struck.
        assert!(!verdict.text.contains(" no lost") && !verdict.text.contains(", no "));
        assert!(verdict.text.contains("lagging servers") && !verdict.text.contains(" no lag"));
        let recording = workshop.recording();
        assert!(recording.contains(&format!("protocol {protocol}")));
    }
}

#[test]
fn locks_are_judged_rightly() {
    judge("lock", "zab");
}

#[test]
fn elections_are_judged_rightly() {
    judge("election", "zab");
}

#[test]
fn counters_are_judged_rightly() {
    judge("counter", "zab");
}

#[test]
fn configurations_are_judged_rightly() {
    judge("configuration", "zab");
}

#[test]
fn the_verdicts_are_the_same_under_raft() {
    let count = sample::size(1, EXERCISES.len());
    for exercise in &EXERCISES[..count] {
        judge(exercise, "raft");
    }
}

#[test]
fn a_program_that_does_nothing_fails_every_exercise() {
    let page = Page::blank();
    page.open(CHAPTER);
    let names = ["lock", "lead", "increment", "publish", "read"];
    for exercise in EXERCISES {
        let workshop = Workshop::of(&page, exercise);
        for body in ["", "await new Promise(() => {})", "return 0"] {
            let source = names.map(|name| format!("async function {name}() {{ {body} }}\n"));
            let verdict = workshop.run(&source.concat());
            assert!(!verdict.has_passed, "{exercise}, {body}: {verdict:?}");
        }
        workshop
            .run("// empty")
            .assert_fails_with("has no function");
    }
}

#[test]
fn one_seed_gives_one_run_whatever_the_program_asks_the_clock_or_the_dice() {
    let source = "let count = 0;
        async function lock(zk) {
          globalThis.shared = (globalThis.shared ?? 0) + 1;
          const start = Date.now();
          await new Promise((done) => setTimeout(done, 1000 + Math.random()));
          const facts = [++count, shared, Date.now() - start >= 1000, new Date().getFullYear(), Math.random(), crypto.randomUUID()];
          return zk.create('/lock/n-', facts.join(), { ephemeral: true, sequential: true });
        }";
    let page = Page::blank();
    page.open(CHAPTER);
    let workshop = Workshop::of(&page, "lock");
    let recordings = [0, 1].map(|_| {
        workshop.run(source);
        workshop.recording()
    });
    assert_eq!(recordings[0], recordings[1]);
    // Each copy has counted for itself.
    let creates = recordings[0].matches("/lock/n- \"1,1,true,2030,0.");
    assert!(creates.count() >= 2, "{}", recordings[0]);
}

#[test]
fn a_failure_replays_without_its_program() {
    let page = Page::blank();
    page.open(CHAPTER);
    page.prefer(&[("prefers-reduced-motion", "reduce")]);
    let workshop = Workshop::of(&page, "lock");
    workshop.try_to_break();
    let recording = workshop.recording();
    assert!(recording.contains("lose reply create") && !recording.contains("await"));
    assert!(Player::open(&recording).is_ok());
    let titles = "return $$(arguments[0]).map((znode) => znode.title.split(',')[0]);";
    let drawn = page.execute(titles, &[json!(workshop.part(".depth-1 .znode"))]);
    assert_eq!(drawn.as_array().unwrap().len(), 4);

    let link = workshop.part("a[target][href]");
    page.open(&page.attribute(&link, "href").unwrap());
    page.ready();
    let view = page.view();
    for path in drawn.as_array().unwrap() {
        let found = crate::page::znode(&view, path.as_str().unwrap());
        assert!(found.is_some(), "{path} is not in the replay");
    }
}

#[test]
fn a_locks_order_its_test_of_the_place_and_its_missing_sync_are_told_apart() {
    let page = Page::blank();
    page.open(CHAPTER);
    page.prefer(&[("prefers-reduced-motion", "reduce")]);
    let workshop = Workshop::of(&page, "lock");
    let solution = workshop.given("solution");
    let judge = |source: &str| {
        workshop.write(source);
        workshop.try_to_break()
    };

    let sorting = solution.lines().position(|line| line.contains(".sort("));
    let verdict = judge(&solution.replace(".sort(byNumber)", ".sort()"));
    verdict.assert_fails_with(&format!("Look at line {}.", sorting.unwrap() + 1));

    let lax = solution.replace("place === 0", "place <= 1");
    let lax = lax.replace("`${zk.sessionId}-`", "`client-${zk.sessionId}_`");
    for sort in [".sort(", ".toSorted("] {
        let verdict = judge(&lax.replace(".sort(", sort));
        verdict.assert_fails_with("which place you test for");
        assert!(!verdict.text.contains("Look at line"), "{verdict:?}");
        let marks = format!("$$('{}').length", workshop.part(".marked"));
        assert_eq!(page.eval(&marks), 0);
        // The names differ in their sessions, and not only in their numbers.
        let names = verdict.text.split("client-").skip(1);
        let mut sessions = names.map(|name| name.split_once('_').unwrap().0);
        let (first, second) = (sessions.next().unwrap(), sessions.next().unwrap());
        assert!(first != second && first.contains('…'), "{verdict:?}");
    }

    let verdict = judge(include_str!("../../data/workshop/lock/wrong-no-sync.js"));
    verdict.assert_fails_with("has created two znodes");
    verdict.assert_fails_with("Look at line 7.");
    verdict.assert_fails_with("Call sync");
}
