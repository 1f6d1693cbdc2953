//! Rules of `ARCHITECTURE.md` that the compiler does not enforce.

use std::fs;
use std::path::{Path, PathBuf};

/// The Rust files in a folder and below it, without tests.
pub(crate) fn sources(path: &Path) -> Vec<PathBuf> {
    if path.file_stem().is_some_and(|name| name == "tests") {
        Vec::new()
    } else if path.is_dir() {
        let entries = fs::read_dir(path).unwrap();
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
fn a_protocol_imports_no_service_and_no_simulation() {
    let outside = [
        "crate::zookeeper",
        "crate::server",
        "crate::client",
        "crate::sim",
    ];
    assert_absent(
        &["core/src/raft", "core/src/zab", "core/src/paxos"],
        &[],
        &outside,
    );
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
    let exempt = ["service", "settings.rs", "rules.rs", "fact.rs"];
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
    assert_absent(&["core/src", "cli/src", "web/src"], &[], &questions);
}

/// The modules of the core up to the world. Each may import only those before it.
const CORE_LAYERS: &str = "defaults erased sorting time bandwidth ids digest random dice explain sentence scene rules message_kinds \
    traits quorum raft zab paxos zookeeper spec file_server systems client machine server sim";

/// This file imports the folders of the services, as the macro in `systems/list.rs` does.
const REGISTRY: &str = "core/src/sim/host/registry.rs";

/// Code that belongs to ZooKeeper, to a list of all protocols, or to the comparison of Raft with Zab.
const NOT_SHARED: &[&str] = &[
    "core/src/server/",
    "core/src/systems/",
    "core/src/spec/",
    "core/src/compare/",
    "core/src/check/clients/",
    "core/src/check/service/",
    "core/src/check/zab/",
    "cli/src/bench.rs",
    "etcd",
    "chubby",
    "quorum_store",
    "chord",
    "core/src/rpc/",
    "core/src/cdn/",
    "mapreduce",
];

/// The path and the code of each file in a folder, without comments and tests.
fn code_in(folder: &str) -> Vec<(String, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let files = sources(&root.join(folder)).into_iter().map(|file| {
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

/// The first segment of each path that follows `root`, also within a group: `crate::{a::{b, c}, d}` gives `a` and `d`.
fn imports<'a>(code: &'a str, root: &str) -> Vec<&'a str> {
    let name = |text: &'a str| {
        text.trim_start()
            .split(|c: char| !c.is_alphanumeric() && c != '_')
            .next()
    };
    let mut names = Vec::new();
    for rest in code.split(root).skip(1) {
        names.extend(name(rest));
        let mut depth = 0;
        for (at, c) in rest.char_indices() {
            depth += i32::from(c == '{') - i32::from(c == '}');
            match (depth, c) {
                (0, _) => break,
                (1, '{' | ',') => names.extend(name(&rest[at + 1..])),
                _ => {}
            }
        }
    }
    names.retain(|name| !name.is_empty());
    names
}

#[test]
fn imports_point_one_way_from_the_world_down() {
    assert_eq!(
        imports("use crate::{a::{b, c},\n d}; crate::e::f(g, h)", "crate::"),
        ["a", "d", "e"]
    );
    let layer = |name: &str| CORE_LAYERS.split(' ').position(|it| it == name);
    let mut found = Vec::new();
    for (path, code) in code_in("core/src") {
        let module = path.trim_end_matches(".rs").trim_end_matches("/mod");
        let segments: Vec<_> = module.split('/').skip(2).collect();
        let Some(own) = layer(segments[0]).filter(|_| path != REGISTRY) else {
            continue;
        };
        for root in ["crate::", &"super::".repeat(segments.len())] {
            let names = imports(&code, root).into_iter();
            let upward = names.filter(|name| layer(name).is_none_or(|it| it > own));
            found.extend(upward.map(|name| format!("{path} imports {name}")));
        }
    }
    assert!(found.is_empty(), "\n{}", found.join("\n"));
}

/// The lines of shared code that name a variant of an enum, import its variants, or rename it.
fn shared_lines_naming(name: &str) -> Vec<String> {
    let patterns =
        ["::Raft", "::Zab", "::Of", "::Own", "::*", "::{", " as "].map(|it| format!("{name}{it}"));
    let mut found = Vec::new();
    for (path, code) in ["core/src", "cli/src", "web/src", "cli/picture/src"]
        .into_iter()
        .flat_map(code_in)
    {
        if NOT_SHARED.iter().all(|it| !path.contains(it)) {
            let code = code.replace("ByProtocol", "");
            let lines = code
                .lines()
                .filter(|line| patterns.iter().any(|it| line.contains(it)));
            found.extend(lines.map(|line| format!("{path}: {}", line.trim())));
        }
    }
    found
}

/// Ask for an `Ability` instead. Code that shows the inside of a replica matches on `Replication`.
#[test]
fn shared_code_rarely_names_a_protocol_and_never_joins_two_in_one_arm() {
    for (name, limit) in [("Protocol", 25), ("Replication", 40)] {
        let lines = shared_lines_naming(name);
        assert!(
            lines.len() <= limit,
            "{} lines:\n{}",
            lines.len(),
            lines.join("\n")
        );
        let joined = lines
            .iter()
            .find(|line| line.contains(&format!(" | {name}::")));
        assert_eq!(joined, None);
    }
}
