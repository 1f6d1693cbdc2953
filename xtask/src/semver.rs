//! The Rust API against the last release, by `cargo-semver-checks`.

use anyhow::{Context, Result, ensure};
use xtask::shell::{command, find, run};

/// The last release.
const BASELINE: &str = "b96f713a";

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
    let output = cargo.output().context("cannot start cargo")?;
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
            let name = item.split([' ', ':', '.']).nth(1);
            if !(ADDITIONS.contains(&lint) && GROWING.lines().any(|line| Some(line) == name)) {
                breaks.push(format!("{lint}: {item}"));
            }
        }
    }
    breaks
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_additions_to_listed_types_are_allowed() {
        let report = "--- failure enum_variant_added: … ---\n\nFailed in:\n  variant Setting:New in a\n  variant Input:New in b\n\n\
                      --- failure enum_variant_missing: … ---\n\nFailed in:\n  variant Setting::Old in c\n";
        let expected = [
            "enum_variant_added: variant Input:New in b",
            "enum_variant_missing: variant Setting::Old in c",
        ];
        assert_eq!(super::breaks(report), expected);
    }
}
