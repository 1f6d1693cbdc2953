//! Rules of `ARCHITECTURE.md` that the compiler does not enforce.

use std::fs;
use std::path::{Path, PathBuf};

/// The Rust files in a folder and below it, without tests.
pub(crate) fn sources(path: &Path) -> Vec<PathBuf> {
    if path.file_stem().is_some_and(|name| name == "tests") {
        Vec::new()
    } else if path.is_dir() {
        let entries = quorumscope_folder::read_dir(path).unwrap();
        entries
            .flat_map(|entry| sources(&entry.unwrap().path()))
            .collect()
    } else {
        let is_rust = path.extension().is_some_and(|it| it == "rs");
        is_rust.then(|| path.to_owned()).into_iter().collect()
    }
}

/// Fails with every line of code in `folders` that has one of the `forbidden` texts. `exempt` lists paths within the folders.
#[track_caller]
fn assert_absent(folders: &[&str], exempt: &[&str], forbidden: &[&str]) {
    let mut found = Vec::new();
    for folder in folders {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("..")
            .join(folder);
        let mut files = sources(&folder);
        files.retain(|file| !exempt.iter().any(|it| file.starts_with(folder.join(it))));
        assert!(!files.is_empty(), "{} has no code", folder.display());
        for file in files {
            let text = fs::read_to_string(&file).unwrap();
            let code = text.lines().take_while(|line| *line != "mod tests {");
            for (number, line) in (1..).zip(code.map(str::trim)) {
                if !line.starts_with("//") && forbidden.iter().any(|it| line.contains(it)) {
                    found.push(format!("{}:{number}: {line}", file.display()));
                }
            }
        }
    }
    assert!(found.is_empty(), "\n{}", found.join("\n"));
}

#[test]
fn the_invariants_of_raft_know_no_service() {
    let services = [
        "zookeeper",
        "ZooKeeper",
        "crate::server",
        ".server(",
        "etcd",
    ];
    assert_absent(&["core/src/check/raft"], &[], &services);
}

#[test]
fn the_world_carries_clients_and_frames_without_looking_into_them() {
    // These three files only list the settings, rules and facts of all rooms.
    let exempt = ["zookeeper", "settings.rs", "rules.rs", "fact.rs"];
    let of_service = [
        "crate::zookeeper",
        "crate::client",
        "ToServer::",
        "ToClient::",
        "ClientInput::Service",
        "ClientProgram::Service",
    ];
    // The load is a client of ZooKeeper's service.
    let exempt = [&exempt[..], &["load/session.rs"]].concat();
    assert_absent(&["core/src/sim"], &exempt, &of_service);
}

/// Ask `Protocol::traits`, or match every protocol by name. After "is this Zab?", a new protocol would pass for Raft.
#[test]
fn no_code_takes_one_protocol_to_be_the_opposite_of_another() {
    let questions = [
        "== Protocol::Raft",
        "!= Protocol::Raft",
        "== Protocol::Zab",
        "!= Protocol::Zab",
        "== \"raft\"",
        "== \"zab\"",
        "zab.is_some()",
        "zab().is_some()",
        "zab().is_none()",
        "raft().is_some()",
        "raft().is_none()",
    ];
    assert_absent(
        &[
            "core/src",
            "core/nodes/src",
            "cli/src",
            "cli/fuzz/src",
            "web/src",
        ],
        &[],
        &questions,
    );
}

/// Whether the `mod.rs` beside a file declares it under `#[cfg(test)]`.
fn is_only_for_tests(file: &Path) -> bool {
    let parent = fs::read_to_string(file.with_file_name("mod.rs")).unwrap_or_default();
    let declaration = format!("mod {};", file.file_stem().unwrap().display());
    let lines: Vec<_> = parent.lines().collect();
    lines
        .windows(2)
        .any(|pair| pair[0] == "#[cfg(test)]" && pair[1].ends_with(&declaration))
}

/// The path and the code of each file in a folder, without comments and tests.
pub(crate) fn code_in(folder: &str) -> Vec<(String, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut files = sources(&root.join(folder));
    files.retain(|file| !is_only_for_tests(file));
    let files = files.into_iter().map(|file| {
        let text = fs::read_to_string(&file).unwrap();
        let lines = text.lines().take_while(|line| *line != "mod tests {");
        let code: Vec<_> = lines
            .filter(|line| !line.trim().starts_with("//"))
            .collect();
        let path = file.strip_prefix(&root).unwrap().to_string_lossy();
        (path.replace('\\', "/"), code.join("\n"))
    });
    files.filter(|(path, _)| !path.contains("tests")).collect()
}

#[test]
fn no_library_of_the_tool_imports_a_command() {
    assert_absent(
        &["cli/src"],
        &["commands", "lib.rs"],
        &["commands::", "clap"],
    );
}

/// A file that two crates compile has two sets of imports and of dead code. Shared code belongs in a crate.
#[test]
fn no_crate_of_the_product_includes_a_module_by_its_path() {
    let folders = ["core", "cli", "trace", "web", "xtask"];
    assert_absent(&folders, &["benches", "examples"], &["#[path"]);
}
