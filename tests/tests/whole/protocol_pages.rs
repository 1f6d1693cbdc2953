//! The pages about Raft, Zab and the service agree with the code, in both directions.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use quorumscope_core::check::{Monitor, lost_without};
use quorumscope_core::explain::RuleInfo;
use quorumscope_core::server::Protocol;
use quorumscope_core::{raft, zab, zookeeper};

const RAFT: &str = include_str!("../../../docs/raft.md");
const ZAB: &str = include_str!("../../../docs/zab.md");
const SERVICE: &str = include_str!("../../../docs/zookeeper.md");

const PAGES: [(&str, &[RuleInfo]); 3] = [
    (RAFT, raft::Rules::list()),
    (ZAB, zab::Rules::list()),
    (SERVICE, zookeeper::Rules::list()),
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
        let entries = fs::read_dir(path).unwrap();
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
    let (_, table) = RAFT.split_once("| etcd/raft | here |\n").unwrap();
    let rows = table.lines().skip(1).take_while(|line| !line.is_empty());
    rows.map(|row| (named(row).next().unwrap(), named(row).nth(1).unwrap()))
        .collect()
}

#[test]
fn every_name_in_snake_case_is_a_test_a_rule_or_an_invariant() {
    let mut tests = tests_in(&root().join("core/src"));
    tests.extend(tests_in(&root().join("tests/tests")));
    let rules = PAGES.iter().flat_map(|(_, rules)| *rules);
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
    for (page, _) in PAGES {
        let names = named(page).filter(is_name);
        let unknown: Vec<_> = names.filter(|name| !known.contains(name)).collect();
        assert_eq!(unknown, [""; 0]);
    }
}

/// `scenarios.rs` runs every scenario, and `cli/tests/tool/commands.rs` every case.
#[test]
fn every_script_and_file_that_is_named_exists() {
    let mut paths = Vec::new();
    for word in PAGES.iter().flat_map(|(page, _)| named(page)) {
        if ["core/", "cli/", "tests/"]
            .iter()
            .any(|it| word.starts_with(it))
        {
            paths.push(word.to_owned());
        } else if let Some(name) = word.strip_suffix(".scope") {
            paths.push(format!("scenarios/{word}"));
            paths.push(format!("tests/golden/{name}.snap"));
        }
    }
    assert!(paths.len() > 100, "{paths:?}");
    paths.retain(|path| !root().join(path).exists());
    assert_eq!(paths, [""; 0]);
}

#[test]
fn every_rule_has_a_row_with_its_invariants_and_its_source() {
    for (page, rules) in PAGES {
        for RuleInfo { name, text, source } in rules {
            let lost = match lost_without(name) {
                [] => "none".to_owned(),
                lost => format!("`{}`", lost.join("`, `")),
            };
            let row = format!("\n| `{name}` | {lost} | {text} ({source}) |");
            assert!(page.contains(&row), "the page needs:{row}");
        }
    }
}

#[test]
fn the_pages_count_the_invariants_of_their_protocols() {
    for (page, protocol) in [(RAFT, Protocol::Raft), (ZAB, Protocol::Zab)] {
        let count = format!(" {} invariants", Monitor::properties(protocol).count());
        assert!(page.contains(&count), "{protocol} has{count}");
    }
}

#[test]
fn each_known_mistake_of_raft_has_tests_and_its_row_names_them_all() {
    let tests = tests_in(&root().join("core/src/raft"));
    for number in 1..=22 {
        let (start, prefix) = (format!("| {number}. "), format!("gotcha_{number}_"));
        let row = RAFT.lines().find(|line| line.starts_with(&start)).unwrap();
        let is_own = |name: &&str| name.starts_with(&prefix);
        let in_code: BTreeSet<_> = tests.iter().map(String::as_str).filter(is_own).collect();
        assert!(!in_code.is_empty(), "{row}");
        assert_eq!(named(row).filter(is_own).collect::<BTreeSet<_>>(), in_code);
    }
}

#[test]
fn every_interaction_test_of_etcd_has_a_scenario_of_its_own() {
    let scenarios: BTreeSet<_> = (etcd_rows().into_iter())
        .map(|(_, ours)| root().join("scenarios").join(ours))
        .filter(|path| path.is_file())
        .collect();
    assert_eq!((etcd_rows().len(), scenarios.len()), (28, 28));
}
