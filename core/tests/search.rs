//! Disasters are found, become short, and do not happen with the rule.

use quorumscope_core::check::lost_without;
use quorumscope_core::history::Player;
use quorumscope_core::history::{Attempt, Ended};
use quorumscope_core::script::{Header, Script, Step, parse, parse_command};
use quorumscope_core::search::{Progress, Search, Shrinker, Unbroken};
use quorumscope_core::time::{Duration, Time};
use quorumscope_sample as sample;

/// The first disaster of a cluster of so many servers without a rule, after so many random runs.
fn disaster(rule: &str, servers: u16) -> (u64, Script) {
    let header = Header {
        servers,
        rules_off: vec![rule.into()],
        ..Header::default()
    };
    let mut search = Search::new(header).unwrap();
    let mut tried = 0;
    loop {
        match search.go_on(1_000) {
            Progress::Trying(runs) => tried = runs,
            Progress::Shortening(_) => {}
            Progress::Found(script) => return (tried, script),
        }
        assert!(tried < 1_000, "{rule}: nothing was found");
    }
}

fn violated(script: &Script) -> Option<&'static str> {
    let mut attempt = Attempt::new(script.clone(), Time::from_millis(6_000)).unwrap();
    loop {
        match attempt.go_on(1_000) {
            None => {}
            Some(Ended::Held) => return None,
            Some(Ended::Violated(violation)) => return Some(violation.invariant),
        }
    }
}

#[test]
fn a_short_disaster_is_found_without_each_rule_of_the_course_and_the_rule_prevents_it() {
    let rules = [
        ("majority_quorum", 5),
        ("persist_vote", 3),
        ("up_to_date_vote", 3),
        ("sync_before_reply", 3),
        ("read_fresh_acks", 3),
        ("deduplicate", 3),
        ("close_deletes_ephemerals", 3),
    ];
    for (rule, servers) in rules.into_iter().take(sample::size(1, usize::MAX)) {
        let (runs, script) = disaster(rule, servers);
        println!("{rule}: after {runs} runs\n{script}");
        assert!(violated(&script).is_some(), "{rule}");
        assert!(script.steps.len() <= 12, "{rule}: {script}");
        let mut with_rule = script.clone();
        with_rule.header.rules_off.clear();
        assert_eq!(violated(&with_rule), None, "{rule}: {with_rule}");
    }
}

#[test]
fn the_same_search_finds_the_same() {
    let (rule, servers) = sample::size(("majority_quorum", 5), ("up_to_date_vote", 3));
    assert_eq!(disaster(rule, servers), disaster(rule, servers));
}

#[test]
fn what_is_not_needed_is_left_out_and_what_is_left_violates_the_same() {
    let (rule, servers) = sample::size(("majority_quorum", 5), ("persist_vote", 3));
    let (_, found) = disaster(rule, servers);
    let property = violated(&found).unwrap();
    assert!(lost_without(rule).contains(&property));
    // The same among lines that have nothing to do with it.
    let mut steps: Vec<Step> = found.steps.iter().map(|step| step.value.clone()).collect();
    for line in ["heal all", "restart S1", "resume S2", "heal S1 S2"] {
        let command = parse_command(line).unwrap();
        steps.insert(0, Step::Command { at: None, command });
    }
    let at = Time::from_millis(6_000);
    steps.push(Step::End { at, digest: None });
    let long = Script::new(found.header.clone(), steps);
    let mut shrinker = Shrinker::new(long).unwrap();
    assert_eq!(shrinker.property(), property);
    while shrinker.go_on(1_000) {}
    assert!(shrinker.best().steps.len() <= found.steps.len());
    let (short, test) = (shrinker.script(false), shrinker.script(true));
    assert_eq!(violated(&short), Some(property));
    // As a test it passes.
    let mut player = Player::open(&test.to_string()).unwrap();
    player.advance(Duration::from_secs(10));
    assert_eq!(player.failures(), []);
    assert!(player.progress().0 == player.progress().1);
}

#[test]
fn a_run_without_a_violation_has_nothing_to_shorten() {
    let calm = parse("quorumscope 1\n\nuntil leader\ncrash leader\nwait 1s\n").unwrap();
    assert_eq!(Shrinker::new(calm).unwrap_err(), Unbroken);
}
