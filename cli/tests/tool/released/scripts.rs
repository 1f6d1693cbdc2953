//! Scripts and recordings, as `run` ends them. `tests/native/released.rs` replays those of all releases without the tool.

use std::fs;
use std::path::Path;

use quorumscope_tests::released::{
    KEPT_BY_SETTING, Release, SLOW_CLIENT, assert_view, read_json, root, samples_since,
};
use serde_json::{Value, json};

use super::{Tool, json, scratch};
use crate::process::{self, Output};

/// The first release whose samples say in which state `run --json` ends.
const FIRST: &str = "69e80d55";

/// The view at which `run --json` ends, which must not have diverged from its recording. A disaster exits with 1.
fn last_view(script: &Path) -> Value {
    let Output { code, out, err } = process::output(process::command("run --json").arg(script), "");
    let view = json(&out);
    let is_disaster = view["violations"][0]["expected"] == false;
    assert_eq!(code, i32::from(is_disaster), "{}: {err}", script.display());
    assert!(view["diverged"].is_null(), "{}", script.display());
    view
}

#[test]
fn scripts_end_in_their_state() {
    for script in samples_since(FIRST, &["links", "questions", "runs", "scripts"], ".scope") {
        let view = last_view(&root().join(format!("{script}.scope")));
        // `tests/native/released.rs` compares the scripts that need a setting now.
        if script == SLOW_CLIENT || KEPT_BY_SETTING.iter().any(|(name, _)| *name == script) {
            continue;
        }
        let state = read_json(&format!("{script}.state.json"));
        assert_view(&script, &view, state.get("end").unwrap_or(&state));
    }
}

#[test]
fn lectures_run_to_their_digests() {
    for lecture in samples_since(FIRST, &["lectures"], ".scope") {
        last_view(&root().join(format!("{lecture}.scope")));
    }
}

#[test]
fn every_stored_branch_runs_with_its_deck() {
    let file = scratch("branch.scope");
    for storage in samples_since(FIRST, &["browser"], "-runs.json") {
        let records = read_json(&format!("{storage}-runs.json"));
        for record in records.as_object().unwrap().values() {
            let record = json(record.as_str().unwrap());
            for branch in record["run"]["branches"].as_array().unwrap() {
                let deck = format!("\n\n{}", branch["deck"].as_str().unwrap_or_default());
                let script = branch["script"].as_str().unwrap();
                fs::write(&file, script.replacen("\n\n", &deck, 1)).unwrap();
                last_view(&file);
            }
        }
    }
}

#[test]
fn a_recording_of_real_clients_replays_to_their_znodes() {
    for (folder, subtree) in [("7384e89", "/"), ("f1b7b890", "/shop")] {
        let release = Release::of(folder);
        let view = json(&release.tool("run serve/recording.scope --json"));
        let znodes = view["znodes"].as_array().unwrap().iter();
        let znodes = znodes
            .filter(|znode| znode["path"].as_str().unwrap().starts_with(subtree))
            .map(|znode| json!([znode["path"], znode["data"], znode["version"]]));
        assert_eq!(
            znodes.collect::<Value>(),
            release.read_json("serve/znodes.json")
        );
    }
}

#[test]
fn a_recording_of_real_clients_passes_and_tells_what_one_client_did() {
    let release = Release::of("f1b7b890");
    release.tool("run serve/recording.scope --verdict");
    let own = release.tool("run serve/recording.scope --client B");
    assert!(own.contains("/shop/baker"), "{own}");
}

#[test]
fn disasters_keep_their_violations() {
    let (code, out, _) = Release::of("f1b7b890").call("check links/02-liar-violation.scope", None);
    assert!(code == 1 && out.contains("quorum_commits"), "{out}");
    for script in ["lectures/03-disaster.scope", "shrink/short.scope"] {
        let (_, out, _) = Release::of("4cd22f5d").call(&format!("run --json {script}"), None);
        let violated = &json(&out)["violations"][0]["invariant"];
        assert_eq!(violated, "leader_completeness", "{script}");
    }
}

#[test]
fn an_undecided_run_passes() {
    let release = Release::of("416c1da8");
    let (code, out, err) = release.call("run --verdict links/05-undecided-under-load.scope", None);
    assert!(code == 0 && (out + &err).contains("linearizability"));
}

#[test]
fn an_output_is_replaced_unless_somebody_has_edited_it() {
    let release = Release::of("4cd22f5d");
    let [brief, other, output] =
        ["brief.scope", "other.scope", "output"].map(|name| scratch(&format!("4cd22f5d-{name}")));
    fs::write(&brief, "end 10ms\n").unwrap();
    let long = release.read("shrink/long.scope");
    fs::write(&other, long.replace("seed 156", "seed 157")).unwrap();
    let serve = "--port 0 --http-port 0 --save";
    for (sample, command, input, options) in [
        ("serve/recording.scope", "serve", &brief, serve),
        ("serve/killed.scope", "serve", &brief, serve),
        ("shrink/short.scope", "shrink", &other, "-o"),
        ("traces/sound.jsonl", "run", &brief, "--trace"),
    ] {
        for (note, code) in [("", 0), ("# My own note.\n", 2)] {
            let old = format!("{note}{}", release.read(sample));
            fs::write(&output, &old).unwrap();
            let mut call = release.command(command);
            call.arg(input).args(options.split(' ')).arg(&output);
            assert_eq!(call.output().unwrap().status.code(), Some(code), "{sample}");
            let is_kept = fs::read_to_string(&output).unwrap() == old;
            assert_eq!(is_kept, code == 2, "{sample}");
        }
    }
}
