//! The cases of Raft and Zab: situations from public reports and from the sources, which end as in the real system.

use std::fs;
use std::path::Path;

use quorumscope_core::check_script;

use crate::sample;

fn assert_cases_hold(protocol: &str) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("data/cases");
    let files = quorumscope_folder::read_dir(folder.join(protocol)).unwrap();
    let mut files: Vec<_> = files.map(Result::unwrap).collect();
    // The cases about overload take ten times as long as all others together.
    files.retain(|file| {
        sample::is_full() || !file.file_name().to_string_lossy().starts_with("load-")
    });
    assert!(!files.is_empty());
    let errors = sample::on_all_cores(files, |file| {
        let script = fs::read_to_string(file.path()).unwrap();
        let error = check_script(&script).err()?;
        Some(format!("{}: {error}", file.path().display()))
    });
    let errors: Vec<_> = errors.into_iter().flatten().collect();
    assert!(errors.is_empty(), "\n{}", errors.join("\n"));
}

#[test]
fn every_case_of_raft_holds() {
    assert_cases_hold("raft");
}

#[test]
fn every_case_of_zab_holds() {
    assert_cases_hold("zab");
}
