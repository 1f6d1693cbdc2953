//! The scenarios that each release has shipped, and the record of how they ended.

use std::collections::HashSet;
use std::fs;
use std::path::Path;

use quorumscope_core::history::{is_comparable, release_of};
use quorumscope_tests::released::{
    DISRUPTION, Release, WITH_CUT_CLIENTS, WITH_MOVING_CLIENTS, releases_with,
};

use super::{Tool, files_with, scratch};
use crate::{process, sample};

fn file_of(scenario: &str) -> String {
    format!("scenarios/{scenario}.scope")
}

/// The files of the scenarios that no longer end as a release has recorded.
fn changed_files(release: &Release) -> Vec<String> {
    release
        .changed_scenarios
        .concat()
        .into_iter()
        .map(file_of)
        .collect()
}

/// Asserts that scenarios pass without a remark, except that each changed one is said to run differently.
fn assert_run_as_recorded(release: &Release, files: &[String]) {
    let line = format!("check {} --against scenario-digests.json", files.join(" "));
    let (code, out, err) = release.call(&line, None);
    let listed = changed_files(release);
    let (changed, same): (Vec<_>, Vec<_>) = files.iter().partition(|file| listed.contains(file));
    assert_eq!(
        files_with("failed", &out),
        changed,
        "{}: {out}",
        release.name
    );
    assert_eq!(files_with("ok", &out), same, "{}: {out}", release.name);
    let notice = format!("release {} then", release.name);
    assert_eq!(out.matches(&notice).count(), changed.len(), "{out}");
    // Any further line would be a complaint about the scenario itself.
    assert_eq!(out.lines().count(), files.len() + changed.len(), "{out}");
    assert_eq!((code, &*err), (i32::from(!changed.is_empty()), ""));
}

/// Most scenarios have the same text and the same entry in the records of several releases. Each of those runs only
/// once, for the newest release.
#[test]
fn scenarios_pass_and_end_as_recorded_unless_they_meet_a_correction() {
    let (mut seen, mut batches) = (HashSet::new(), Vec::new());
    for release in releases_with("scenarios").into_iter().rev() {
        let record = release.read_json("scenario-digests.json");
        let behaviour = record["behaviour"].as_u64().unwrap() as u32;
        assert_eq!(release_of(behaviour), format!("release {}", release.name));
        let (mut files, changed) = (release.files("scenarios"), changed_files(release));
        assert!(
            changed.iter().all(|file| files.contains(file)),
            "{changed:?}"
        );
        files.retain(|file| {
            let entry = record["figures"].get(file).expect(file);
            let entry = ["script", "digest", "answers"].map(|field| entry[field].to_string());
            is_comparable(behaviour)
                && *file != file_of(DISRUPTION)
                && seen.insert((release.read(file), entry, changed.contains(file)))
        });
        if !files.is_empty() {
            batches.push((release, files));
        }
    }
    assert!(!batches.is_empty());
    sample::on_all_cores(batches, |(release, files)| {
        assert_run_as_recorded(release, &files);
    });
}

#[test]
fn a_record_of_internal_digests_raises_no_alarm_and_says_what_is_not_compared() {
    let release = Release::of("ac2cf1b");
    let mut scenarios = release.files("scenarios");
    scenarios.retain(|file| *file != file_of(DISRUPTION));
    let scenarios = scenarios.join(" ");
    let out = release.tool(&format!(
        "check {scenarios} --against scenario-digests.json"
    ));
    let notice = out.lines().next().unwrap();
    assert!(notice.contains("cannot compare its digests"), "{notice}");
    assert_eq!(files_with("ok", &out).len(), 76);
}

/// Asserts that scenarios of a release end as recorded once their headers have a setting.
fn assert_brought_back(release: &str, scenarios: &[&str], setting: &str) {
    let (release, folder) = (Release::of(release), scratch(&setting.replace(' ', "-")));
    fs::create_dir_all(folder.join("scenarios")).unwrap();
    let files: Vec<_> = scenarios.iter().copied().map(file_of).collect();
    for file in &files {
        let script = release.read(file);
        let older = script.replacen("\n\n", &format!("\nset {setting}\n\n"), 1);
        fs::write(folder.join(file), older).unwrap();
    }
    let mut check = process::command(&format!("check {} --against", files.join(" ")));
    check.arg(release.path().join("scenario-digests.json"));
    let out = process::output(check.current_dir(folder), "").out;
    assert_eq!(files_with("ok", &out), files, "{out}");
}

#[test]
fn a_setting_brings_back_the_scenarios_that_meet_its_correction() {
    assert_brought_back("69e80d55", WITH_CUT_CLIENTS, "behaviour-16 on");
    assert_brought_back("e0a49b40", WITH_MOVING_CLIENTS, "shuffle-servers off");
    assert_brought_back("e0a49b40", &[DISRUPTION], "ignore-outsiders off");
}

#[test]
fn every_scenario_is_still_listed() {
    for release in releases_with("scenarios") {
        let list = release.tool("scenarios");
        for file in release.files("scenarios") {
            let name = Path::new(&file).file_stem().unwrap().display();
            assert!(list.contains(&format!("\n  {name} ")), "{name}");
        }
    }
}
