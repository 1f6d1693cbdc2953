//! The servers answer what Apache ZooKeeper 3.8 was recorded answering.

use quorumscope_cli::conform::{Scenario, difference, etcd, parse, replay};
use quorumscope_core::machine::Protocol;

use crate::sample;

/// Recorded from a real server.
const SAMPLES: &str = include_str!("../../../tests/data/conformance/samples.jsonl");
/// Written down from what ZooKeeper's documentation and sources say, where no sample shows it.
const BY_REFERENCE: &str = include_str!("../../../tests/data/conformance/by-reference.jsonl");

fn scenarios() -> Vec<Scenario> {
    let traces = [SAMPLES, BY_REFERENCE].into_iter();
    traces
        .flat_map(|trace| parse(trace).expect("it is a trace"))
        .collect()
}

/// The strict scenarios that come out differently on so many servers.
fn failures(servers: Option<u16>, protocol: Protocol) -> Vec<String> {
    let mut failures = Vec::new();
    // Of more than three servers, two are no majority that could be missed.
    let is_larger = servers.is_some_and(|servers| servers > 3);
    let fits = |it: &&Scenario| it.strict && !(is_larger && it.name == "quorum");
    for scenario in scenarios().iter().filter(fits) {
        let actual = replay(scenario, servers, protocol);
        if let Some(found) = difference(scenario, &actual) {
            failures.push(format!("{}: {found:?}", scenario.name));
        }
    }
    failures
}

#[test]
fn every_strict_scenario_is_answered_as_it_was_recorded() {
    assert_eq!(failures(None, Protocol::Raft), Vec::<String>::new());
}

#[test]
fn the_answers_do_not_depend_on_the_protocol() {
    for servers in sample::every(3, [None, Some(3), Some(5)]) {
        assert_eq!(failures(servers, Protocol::Zab), Vec::<String>::new());
    }
}

#[test]
fn the_answers_do_not_depend_on_the_number_of_servers() {
    assert_eq!(failures(Some(3), Protocol::Raft), Vec::<String>::new());
}

#[test]
fn a_replay_does_what_the_trace_says_and_would_notice_anything_else() {
    let scenarios = scenarios();
    assert!(scenarios.len() > 40);
    let mut noticed = 0;
    for scenario in scenarios.iter().take(5) {
        let mut actual = replay(scenario, None, Protocol::Raft);
        let last = actual.len() - 1;
        actual[last]["result"] = "something else".into();
        noticed += usize::from(difference(scenario, &actual).is_some());
    }
    assert_eq!(noticed, 5);
}

/// Written down from etcd's documented behaviour.
const ETCD: &str = include_str!("../../../tests/data/conformance/etcd.jsonl");

/// The name and step of each scenario of etcd that comes out differently.
fn etcd_failures(trace: &str) -> Vec<(String, u64)> {
    let failure = |scenario: Scenario| {
        let actual = etcd::replay(&scenario, None).expect("it can be replayed");
        let found = etcd::difference(&scenario, &actual)?;
        Some((scenario.name, found.step))
    };
    let scenarios = etcd::parse(trace).expect("it is a trace");
    scenarios.into_iter().filter_map(failure).collect()
}

#[test]
fn the_scenarios_of_etcd_are_answered_as_they_were_written() {
    assert_eq!(etcd_failures(ETCD), []);
}

#[test]
fn a_different_outcome_of_etcd_is_found_at_its_step() {
    let changed = ETCD
        .replacen(r#""error": "TIMEOUT""#, r#""error": "COMPACTED""#, 1)
        .replacen(
            r#""ttl": 12, "granted_ttl""#,
            r#""ttl": 3, "granted_ttl""#,
            1,
        )
        .replacen(r#", "broken": ["w"]"#, "", 1)
        .replacen(r#""watch": {"later""#, r#""watch": {"deletes""#, 1)
        .replacen(r#""more": true"#, r#""more": false"#, 1);
    let steps: Vec<_> = etcd_failures(&changed)
        .iter()
        .map(|(_, step)| *step)
        .collect();
    assert_eq!(steps, [3, 7, 4, 5, 6]);
}

#[test]
fn a_step_of_etcd_that_cannot_be_replayed_is_named_with_its_line() {
    let header = r#"{"scenario": "s", "step": 0, "cluster": "single"}"#;
    for (step, error) in [
        (r#""op": "create""#, "2: unknown variant `create`"),
        (
            r#""op": "put", "server": "S2""#,
            "2: expected a server from S1 to S1",
        ),
        (
            r#""op": "put", "args": {"lease": "L"}"#,
            "2: no earlier step has granted a lease as `L`",
        ),
        (
            r#""op": "put", "args": {"value": {"repeat": "x", "count": 99999999999}}"#,
            "2: a repeated text",
        ),
        (
            r#""op": "sleep", "args": {"ms": 99999999999}"#,
            "2: a sleep may last at most",
        ),
    ] {
        let trace = format!("{header}\n{{\"scenario\": \"s\", \"step\": 1, {step}}}");
        let found = etcd::replay(&etcd::parse(&trace).unwrap()[0], None).unwrap_err();
        assert!(found.to_string().starts_with(error), "{found}");
    }
    let damage = parse(header).unwrap().remove(0).damage.unwrap();
    assert!(damage.what.contains("--protocol etcd"), "{damage}");
}
