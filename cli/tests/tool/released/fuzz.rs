//! The results of searches, which `fuzz` resumes and `merge` adds up.

use std::fs;

use quorumscope_tests::released::{RELEASES, Release};
use serde_json::json;

use super::{Tool, assert_keeps, json, scratch};

/// Runs the second half of a search of two seeds, and merges it with the released half. Returns the search's exit code.
fn merge_with_new_share(release: &Release, search: &str) -> i32 {
    let share = scratch(&format!("{}-share-1.json", release.folder));
    let _ = fs::remove_file(&share);
    let fuzz = format!("fuzz {search} --partition 1/2 --resume");
    let (verdict, ..) = release.call(&fuzz, Some(&share));
    let (code, out, err) = release.call("merge fuzz/share-0.json", Some(&share));
    assert!(code == verdict && out.contains("2 seeds in "), "{out}{err}");
    verdict
}

#[test]
fn a_share_of_a_search_merges_with_a_new_share() {
    let searches = RELEASES
        .iter()
        .filter_map(|release| Some((release, release.search?)));
    let searches: Vec<_> = searches.collect();
    assert!(!searches.is_empty());
    for (release, search) in searches {
        assert_eq!(merge_with_new_share(release, search), 0, "{search}");
    }
}

#[test]
fn a_share_of_a_search_under_a_variant_merges_with_a_new_share() {
    let search = "--variant candidate-never-retries --no-op off --servers 3 --seeds 0..2 --duration 500ms --keep-going";
    // The followers of a variant no longer take correct Raft's shortcuts, so seed 1 is another run, which may get stuck.
    assert!(merge_with_new_share(Release::of("416c1da8"), search) < 2);
}

#[test]
fn a_fuzz_result_merges_with_a_new_share_and_a_finding_still_runs() {
    let release = Release::of("7384e89");
    let share = scratch("share-1.json");
    let line = "fuzz --seeds 0..8 --duration 1s --partition 1/2 --json";
    fs::write(&share, release.call(line, None).1).unwrap();
    let (code, out, err) = release.call("merge --json fuzz/share-0.json", Some(&share));
    assert_eq!(
        (code, &json(&out)["tally"]["runs"]),
        (0, &json!(8)),
        "{err}"
    );

    // This finding rests on a candidate that stands again before its slow disk has stored its term, which is corrected.
    let (code, out, _) = release.call("run --json fuzz/finding.scope", None);
    assert_eq!((code, json(&out)["time"].as_f64()), (0, Some(2_566.0)));
}

#[test]
fn released_fuzz_results_open_whole() {
    let release = Release::of("ac2cf1b");
    let merged = json(&release.tool("merge fuzz/share-0.json fuzz/share-1.json --json"));
    assert_eq!(merged["tally"]["runs"], 4);
    let (code, out, _) = release.call("merge fuzz/finding.json --json", None);
    let stored = json(&release.read("fuzz/finding.json"));
    assert_eq!((code, &json(&out)["findings"]), (1, &stored["findings"]));
    assert_keeps(&json(&out)["tally"], &stored["tally"], "tally");
}

#[test]
fn a_released_fuzz_result_is_resumed_and_merged_with_a_warning() {
    let release = Release::of("ac2cf1b");
    let file = scratch("share.json");
    fs::write(&file, "").unwrap();
    let (code, out, err) = release.call("merge fuzz/share-0.json", Some(&file));
    assert!(
        code == 2 && out.contains("2 seeds") && err.contains("has not started"),
        "{out}{err}"
    );

    let mut unfinished = json(&release.read("fuzz/share-1.json"));
    unfinished["parts"][0]["to"] = 6.into();
    unfinished["parts"][0]["complete"] = false.into();
    fs::write(&file, unfinished.to_string()).unwrap();
    let (code, out, err) = release.call(
        "fuzz --seeds 0..6 --duration 1s --partition 1/2 --json --resume",
        Some(&file),
    );
    assert!(code == 0 && err.contains("another release"), "{err}");
    assert_eq!(json(&out)["tally"]["runs"], 3);
    assert_eq!(json(&out)["mixed_releases"], true);
}
