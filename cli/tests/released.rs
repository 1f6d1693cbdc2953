//! What users stored with earlier releases still opens with the same result. See `tests/released/README.md`.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

fn released() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../tests/released/ac2cf1b")
}

fn read(file: &str) -> String {
    fs::read_to_string(released().join(file)).unwrap()
}

/// The files of a folder that have an extension, as paths below the release's folder.
fn files(folder: &str, extension: &str) -> Vec<String> {
    let entries = fs::read_dir(released().join(folder)).unwrap();
    let names = entries.map(|entry| format!("{folder}/{}", entry.unwrap().file_name().display()));
    let mut names: Vec<_> = names.filter(|name| name.ends_with(extension)).collect();
    names.sort();
    assert!(!names.is_empty());
    names
}

/// The output of a command line that must succeed without a warning.
fn tool(line: &str) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorumscope"));
    let output = command
        .args(line.split_whitespace())
        .current_dir(released())
        .output()
        .unwrap();
    let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    assert!(output.status.success() && err.is_empty(), "{out}{err}");
    out
}

#[test]
fn released_scenarios_run_as_they_did() {
    let scenarios = files("scenarios", ".scope").join(" ");
    let out = tool(&format!(
        "check {scenarios} --against scenario-digests.json"
    ));
    assert_eq!(out.lines().count(), 77, "{out}");
}

#[test]
fn saved_figures_run_as_they_did() {
    let links = files("links", ".scope").join(" ");
    let out = tool(&format!(
        "check own-chapter.md {links} --against figures.json"
    ));
    assert_eq!(
        out.lines().filter(|line| line.starts_with("ok")).count(),
        11
    );
}

#[test]
fn released_examinations_keep_their_scores() {
    assert_eq!(
        tool("grade examination/class.txt"),
        read("examination/grade.txt")
    );
    assert_eq!(
        tool("grade examination/class.txt --csv"),
        read("examination/grade.csv")
    );
}
