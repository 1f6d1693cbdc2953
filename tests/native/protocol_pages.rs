//! The pages about the protocols, and the indexes of their tests in `tests/index`, agree with the code.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use quorumscope_core::check::Monitor;
use quorumscope_core::explain::RuleInfo;
use quorumscope_core::machine::Protocol;
use quorumscope_core::{paxos, raft, zab, zookeeper};

const RAFT: &str = include_str!("../../docs/systems/raft.md");
const ZAB: &str = include_str!("../../docs/systems/zab.md");
const SERVICE: &str = include_str!("../../docs/systems/zookeeper.md");
const RAFT_INDEX: &str = include_str!("../index/raft.md");

/// The texts that name tests, rules, invariants and files.
const TEXTS: [&str; 6] = [
    RAFT,
    ZAB,
    SERVICE,
    RAFT_INDEX,
    include_str!("../index/zab.md"),
    include_str!("../index/chubby.md"),
];

const RULES: [&[RuleInfo]; 4] = [
    raft::Rules::list(),
    zab::Rules::list(),
    zookeeper::Rules::list(),
    paxos::Rules::list(),
];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// The words that a text sets as code.
fn named(text: &str) -> impl Iterator<Item = &str> {
    text.split('`').skip(1).step_by(2)
}

/// The functions that have the attribute `#[test]`, in a file or folder.
fn tests_in(path: &Path) -> BTreeSet<String> {
    if path.is_dir() {
        let entries = quorumscope_folder::read_dir(path).unwrap();
        return entries
            .flat_map(|entry| tests_in(&entry.unwrap().path()))
            .collect();
    }
    let code = fs::read_to_string(path).unwrap();
    let mut lines = code.lines().map(str::trim);
    let mut tests = BTreeSet::new();
    while lines.any(|line| line == "#[test]") {
        let name = lines.find_map(|line| line.strip_prefix("fn ")?.split_once('('));
        tests.extend(name.map(|(name, _)| name.to_owned()));
    }
    tests
}

/// The name of each interaction test of etcd/raft, and the first of its counterparts here.
fn etcd_rows() -> Vec<(&'static str, &'static str)> {
    let (_, table) = RAFT_INDEX.split_once("| etcd/raft | here |\n").unwrap();
    let rows = table.lines().skip(1).take_while(|line| !line.is_empty());
    rows.map(|row| (named(row).next().unwrap(), named(row).nth(1).unwrap()))
        .collect()
}

#[test]
fn every_name_in_snake_case_is_a_test_a_rule_or_an_invariant() {
    let mut tests = tests_in(&root().join("core/src"));
    for folder in [
        "core/nodes/src",
        "cli/src",
        "cli/fuzz/src",
        "cli/tests",
        "tests/headless",
        "tests/native",
        "tests/exhaustive",
        "tests/browser",
    ] {
        tests.extend(tests_in(&root().join(folder)));
    }
    let rules = RULES.into_iter().flatten();
    let known: BTreeSet<_> = (tests.iter().map(String::as_str))
        .chain(rules.map(|rule| rule.name))
        .chain(Monitor::every_property().map(|(property, _)| property.name))
        .chain(etcd_rows().into_iter().map(|(theirs, _)| theirs))
        .collect();
    let is_name = |word: &&str| {
        word.contains('_')
            && word
                .chars()
                .all(|c| matches!(c, 'a'..='z' | '0'..='9' | '_'))
    };
    for text in TEXTS {
        let names = named(text).filter(is_name);
        let unknown: Vec<_> = names.filter(|name| !known.contains(name)).collect();
        assert_eq!(unknown, [""; 0]);
    }
}

/// `tests/headless/scenarios.rs` runs every scenario, and `cli/tests/tool/commands.rs` every case.
#[test]
fn every_script_and_file_that_is_named_exists() {
    let mut paths = Vec::new();
    for word in TEXTS.into_iter().flat_map(named) {
        if ["core/", "cli/", "tests/"]
            .iter()
            .any(|it| word.starts_with(it))
        {
            paths.push(word.to_owned());
        } else if let Some(case) = Protocol::NAMES
            .iter()
            .map(|(system, _)| format!("tests/data/cases/{system}/{word}"))
            .find(|case| root().join(case).is_file())
        {
            paths.push(case);
        } else if let Some(name) = word.strip_suffix(".scope") {
            paths.push(format!("scenarios/{word}"));
            paths.push(format!("tests/data/golden/{name}.snap"));
        }
    }
    assert!(!paths.is_empty());
    paths.retain(|path| !root().join(path).exists());
    assert_eq!(paths, [""; 0]);
}

#[test]
fn the_table_of_systems_has_every_protocol() {
    let page = include_str!("../../docs/systems/README.md");
    let rows = page.lines().filter(|line| line.starts_with("| `"));
    let listed: BTreeSet<_> = rows.filter_map(|row| named(row).next()).collect();
    let names = BTreeSet::from(Protocol::NAMES.map(|(name, _)| name));
    assert_eq!(listed, names);
}

#[test]
fn the_index_names_every_test_of_a_known_mistake_of_raft() {
    let listed: BTreeSet<_> = named(RAFT_INDEX).collect();
    let mut tests = tests_in(&root().join("core/nodes/src/raft"));
    tests.retain(|name| name.starts_with("gotcha_"));
    assert!(!tests.is_empty());
    tests.retain(|name| !listed.contains(name.as_str()));
    assert_eq!(tests, BTreeSet::new());
}

#[test]
fn every_interaction_test_of_etcd_has_a_scenario_of_its_own() {
    let mut taken = BTreeSet::new();
    for (theirs, ours) in etcd_rows() {
        assert!(root().join("scenarios").join(ours).is_file(), "{theirs}");
        assert!(taken.insert(ours), "{theirs} shares {ours}");
    }
}
