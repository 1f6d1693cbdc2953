//! The Rust API against the last release, by `cargo-semver-checks`.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use xtask::processor;
use xtask::shell::{command, find, run};

/// The last release.
const BASELINE: &str = "69e80d55";

/// Every library of the product. The modules of the workshop and of `trace.html` are each a `cdylib`, which no Rust program can import.
const LIBRARIES: [&str; 7] = [
    "quorumscope-core",
    "quorumscope",
    "quorumscope-gateway",
    "quorumscope-picture",
    "quorumscope-site",
    "quorumscope-trace",
    "quorumscope-web",
];

/// The tool's version, which must be able to read this toolchain's documentation format.
const TOOL: &str = "cargo-semver-checks@0.51.0";

/// The types that may gain fields or variants. The tool can allow that only for all types or for none.
const GROWING: &str = include_str!("../../tests/released/growing-types.txt");

/// The tool's names for such additions.
const ADDITIONS: [&str; 2] = ["enum_variant_added", "constructible_struct_adds_field"];

/// Fails if a program for the last release could stop compiling.
pub(crate) fn check() -> Result<()> {
    if find("cargo-semver-checks").is_none() {
        println!("Installing {TOOL} with Cargo (a quarter of an hour)");
        run(&mut command("cargo", &["install", "--locked", TOOL]))?;
    }
    println!("Comparing the API with {BASELINE} (some minutes)");
    let mut cargo = command("cargo", &["semver-checks", "--baseline-rev", BASELINE]);
    cargo.args(LIBRARIES.iter().flat_map(|name| ["--package", name]));
    cargo.args([
        "--default-features",
        "--release-type",
        "minor",
        "--color",
        "never",
    ]);
    let output = processor::output(&mut cargo).context("cannot start cargo")?;
    let [report, log] =
        [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    print!("{log}");
    ensure!(
        log.matches(" Checked ").count() == LIBRARIES.len(),
        "the tool did not check every library"
    );
    ensure!(
        output.status.success() || report.contains("--- failure "),
        "{report}"
    );
    let breaks = breaks(&report);
    ensure!(breaks.is_empty(), "{}", breaks.join("\n  "));
    Ok(())
}

/// The failures in the tool's report, without additions to the types that may grow.
fn breaks(report: &str) -> Vec<String> {
    let mut breaks = Vec::new();
    for section in report.split("--- failure ").skip(1) {
        let lint = section.split(':').next().unwrap_or_default();
        let items = section
            .split_once("Failed in:\n")
            .map_or(section, |(_, items)| items);
        for item in items
            .lines()
            .map(str::trim)
            .take_while(|item| !item.is_empty())
        {
            if !(ADDITIONS.contains(&lint) && may_grow(item)) {
                breaks.push(format!("{lint}: {item}"));
            }
        }
    }
    breaks
}

/// The name and the file of each type that may grow.
fn growing() -> impl Iterator<Item = (&'static str, &'static str)> {
    GROWING.lines().filter_map(|line| {
        let (path, file) = line.split_once(' ')?;
        Some((path.rsplit_once("::")?.1, file.trim()))
    })
}

/// Whether an addition, such as `field View.time in /repo/core/src/view/mod.rs:140`, is to a type that may grow.
///
/// The tool prints no module, so the file tells types of one name apart. A macro's type has the file that calls the macro.
fn may_grow(addition: &str) -> bool {
    let name = addition.split([' ', ':', '.']).nth(1);
    let place = addition.split_once(" in ");
    let place = place.and_then(|(_, place)| place.rsplit_once(':'));
    place.is_some_and(|(found, _line)| {
        growing().any(|(listed, file)| Some(listed) == name && Path::new(found).ends_with(file))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_additions_to_listed_types_are_allowed() {
        let report = "--- failure enum_variant_added: … ---

Failed in:
  variant Message:New in /my repo/core/src/contract/list.rs:30
  variant Message:New in /my repo/core/src/raft/message.rs:20

--- failure constructible_struct_adds_field: … ---

Failed in:
  field View.new in core/src/view/mod.rs:140
  field Scope.new in core/src/view/mod.rs:90

--- failure enum_variant_marked_non_exhaustive: … ---

Failed in:
  variant Fact::Old in core/src/sim/fact.rs:40
";
        let expected = [
            "enum_variant_added: variant Message:New in /my repo/core/src/raft/message.rs:20",
            "constructible_struct_adds_field: field Scope.new in core/src/view/mod.rs:90",
            "enum_variant_marked_non_exhaustive: variant Fact::Old in core/src/sim/fact.rs:40",
        ];
        assert_eq!(breaks(report), expected);
    }

    #[test]
    fn each_growing_type_has_a_path_and_a_file() {
        let workspace = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        assert_eq!(growing().count(), GROWING.lines().count());
        for (name, file) in growing() {
            assert!(workspace.join(file).is_file(), "{name} has left {file}");
        }
    }
}
