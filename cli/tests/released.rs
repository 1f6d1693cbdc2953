//! What users stored with earlier releases still opens with the same result. See `tests/released/README.md`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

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

/// Exit code, output and error output of a command line, with a file as its last argument.
fn call(line: &str, file: Option<&Path>) -> (i32, String, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorumscope"));
    command.args(line.split_whitespace()).args(file);
    let output = command.current_dir(released()).output().unwrap();
    let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    (output.status.code().unwrap(), out, err)
}

/// The output of a command line that must succeed without a warning.
fn tool(line: &str) -> String {
    let (code, out, err) = call(line, None);
    assert!(code == 0 && err.is_empty(), "{out}{err}");
    out
}

/// The scenarios that meet a corrected fault. In both, a ping overtook a write that was stuck.
const CORRECTED: [&str; 2] = [
    "scenarios/zab-minority-leader.scope",
    "scenarios/zab-truncated.scope",
];

#[test]
fn released_scenarios_run_as_they_did() {
    let scenarios = files("scenarios", ".scope").join(" ");
    assert_eq!(tool(&format!("check {scenarios}")).lines().count(), 77);
    let (_, out, _) = call(
        &format!("check {scenarios} --against scenario-digests.json"),
        None,
    );
    let changed: Vec<_> = out
        .lines()
        .filter_map(|line| line.strip_prefix("failed  "))
        .collect();
    assert_eq!(changed, CORRECTED, "{out}");
    assert_eq!(out.matches("release ac2cf1b then").count(), CORRECTED.len());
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

#[test]
fn released_flags_and_rules_still_exist() {
    for (file, query) in [
        ("callers/flags.txt", "{} -h"),
        ("callers/rules.txt", "rules {} --names"),
    ] {
        for line in read(file).lines() {
            let (subject, names) = line.split_once(' ').unwrap();
            let listed = tool(&query.replace("{}", subject));
            for name in names.split(' ') {
                assert!(
                    listed.split([' ', ',', '\n']).any(|word| word == name),
                    "{subject} {name}"
                );
            }
        }
    }
}

/// Asserts that JSON holds all that a release printed. Fields may be added, and sentences may be reworded.
fn assert_extends(now: &Value, then: &Value, path: &str) {
    match then {
        Value::Object(fields) => {
            for (key, then) in fields {
                let path = format!("{path}.{key}");
                assert_extends(now.get(key).expect(&path), then, &path);
            }
        }
        // A reworded sentence may be cut into other parts, but it still links to all that it named.
        Value::Array(parts) if path.rsplit('.').next() == Some("parts") => {
            let is_link = |part: &&Value| part.as_object().is_some_and(|it| it.len() > 1);
            for link in parts.iter().filter(is_link) {
                assert!(now.as_array().expect(path).contains(link), "{path}: {link}");
            }
        }
        Value::Array(items) => {
            for (place, then) in items.iter().enumerate() {
                // New invariants may stand between the released ones.
                let mut all = now.as_array().expect(path).iter();
                let now = match then.get("name") {
                    Some(name) => all.find(|item| item["name"] == *name),
                    None => all.nth(place),
                };
                assert_extends(now.expect(path), then, &format!("{path}[{place}]"));
            }
        }
        Value::String(text) if text.contains(' ') => assert!(now.is_string(), "{path}"),
        _ => assert_eq!(now, then, "{path}"),
    }
}

fn json(text: &str) -> Value {
    serde_json::from_str(text).unwrap()
}

#[test]
fn the_json_of_a_run_holds_all_that_it_held() {
    for file in files("callers", ".json") {
        let script = file.replace("callers", "links").replace(".json", ".scope");
        assert_extends(
            &json(&tool(&format!("run {script} --json"))),
            &json(&read(&file)),
            &file,
        );
    }
}

#[test]
fn released_fuzz_results_open_whole() {
    let merged = json(&tool("merge fuzz/share-0.json fuzz/share-1.json --json"));
    assert_eq!(merged["tally"]["runs"], 4);
    let (code, out, _) = call("merge fuzz/finding.json --json", None);
    let stored = json(&read("fuzz/finding.json"));
    assert_eq!((code, &json(&out)["findings"]), (1, &stored["findings"]));
    assert_extends(&json(&out)["tally"], &stored["tally"], "tally");
}

#[test]
fn a_released_fuzz_result_is_resumed_and_merged_with_a_warning() {
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("released-share.json");
    fs::write(&file, "").unwrap();
    let (code, out, err) = call("merge fuzz/share-0.json", Some(&file));
    assert!(
        code == 2 && out.contains("2 seeds") && err.contains("has not started"),
        "{out}{err}"
    );

    let mut unfinished = json(&read("fuzz/share-1.json"));
    unfinished["parts"][0]["to"] = 6.into();
    unfinished["parts"][0]["complete"] = false.into();
    fs::write(&file, unfinished.to_string()).unwrap();
    let (code, out, err) = call(
        "fuzz --seeds 0..6 --duration 1s --partition 1/2 --json --resume",
        Some(&file),
    );
    assert!(code == 0 && err.contains("another release"), "{err}");
    assert_eq!(json(&out)["tally"]["runs"], 3);
    assert_eq!(json(&out)["mixed_releases"], true);
}

#[test]
fn the_version_names_the_release() {
    assert_eq!(
        tool("--version").trim(),
        format!("quorumscope {}", quorumscope_core::history::RELEASE)
    );
}
