//! Measures the tests with a random draw of the small bugs that `cargo-mutants` can plant.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::Write;
use std::path::PathBuf;
use std::process::Command;

use crate::test::native::{EVERY_PROGRAM, WITHOUT_PAGE};
use anyhow::{Context, Result, bail, ensure};
use xtask::shell::{command, find, read, run, target};

const TOOL: &str = "cargo-mutants@27.1.0";

/// The number of mutants in a draw, unless the command line gives another.
pub(crate) const SIZE: usize = 120;

/// The modules of the nodes whose mutants are drawn. `.cargo/mutants.toml` excludes the code that decides nothing.
const MODULES: [&str; 3] = ["raft", "zab", "zookeeper"];

/// The tests that compare with a stored digest or text, or that expect a violation at a known seed. Their failure shows
/// only that something has changed.
const PINNED: [&str; 12] = [
    "digests::",
    "released::",
    "is_told_as_it_was",
    "every_script_is_recorded",
    "a_pinned_seed",
    "switched_off",
    "without_a_rule",
    "missing_rule",
    "that_is_not_discarded",
    "notice_each_broken_rule",
    "planted_mistake",
    "a_violation_of_the_cluster",
];

/// Tests the mutants of one draw, and prints the survivors.
pub(crate) fn measure(seed: u64, size: usize) -> Result<()> {
    if find("cargo-mutants").is_none() {
        println!("Installing {TOOL} with Cargo (some minutes)");
        run(&mut command("cargo", &["install", "--locked", TOOL]))?;
    }
    let list = read(cargo_mutants(&MODULES).arg("--list")).context("cannot list the mutants")?;
    let mutants = shuffle(list.lines().collect(), seed);
    let (drawn, others) = mutants.split_at(size.min(mutants.len()));
    println!("Drawn {} of {} mutants", drawn.len(), mutants.len());

    let _ = fs::remove_dir_all(results());
    fs::create_dir_all(results())?;
    skip(&others.join("\n"))?;

    let mut unviable = 0;
    for module in MODULES {
        let folder = format!("core/nodes/src/{module}/");
        if drawn.iter().any(|mutant| mutant.starts_with(&folder)) {
            let filter = format!("{module}::");
            test(&[module], 60, &["--lib"], &filter)?;
            unviable += outcome("unviable")?.len();
            // A test that hangs has caught its mutant, but the tool would try that mutant again.
            skip(&outcome("timeout")?.join("\n"))?;
        }
    }
    // With `--test-package`, the unmutated run would omit these packages, and their failing tests would catch every mutant.
    for targets in EVERY_PROGRAM {
        test(&MODULES, 600, &[&WITHOUT_PAGE, targets].concat(), "")?;
        unviable += outcome("unviable")?.len();
        skip(&outcome("timeout")?.join("\n"))?;
    }

    let survivors = outcome("missed")?;
    let viable = drawn.len() - unviable;
    ensure!(viable > 0, "no mutant of this draw compiles");
    let caught = viable - survivors.len();
    println!("The tests catch {caught} of the {viable} mutants that compile.");
    for survivor in survivors {
        println!("Survived: {survivor}");
    }
    Ok(())
}

/// Orders the mutants by a hash, so that an edit of one file leaves the rest of a draw as it was.
fn shuffle(mut mutants: Vec<&str>, seed: u64) -> Vec<&str> {
    mutants.sort_by_cached_key(|mutant| {
        let mut hasher = DefaultHasher::new();
        (seed, mutant).hash(&mut hasher);
        hasher.finish()
    });
    mutants
}

/// Keeps these mutants, one on each line, out of all later calls of the tool.
///
/// The option `--re` cannot exclude a mutant that deletes a field, but `--iterate` skips every mutant in this file.
fn skip(mutants: &str) -> Result<()> {
    let path = results().join("previously_caught.txt");
    let mut file = fs::File::options().create(true).append(true).open(path)?;
    for mutant in mutants.lines() {
        writeln!(file, "{mutant}")?;
    }
    Ok(())
}

/// Tests the mutants of these modules that no earlier call has caught. `targets` and `filter` choose the tests.
fn test(modules: &[&str], timeout_seconds: u32, targets: &[&str], filter: &str) -> Result<()> {
    let mut cargo = cargo_mutants(modules);
    // In a copy of the source, each call would begin with a complete optimized build.
    cargo.args(["--iterate", "--in-place", "--output"]);
    cargo.arg(target());
    cargo.arg(format!("--timeout={timeout_seconds}"));
    cargo.args(targets.iter().map(|target| format!("--cargo-arg={target}")));
    // The first `--` ends the tool's options, and the second ends Cargo's.
    cargo.args(["--", "--", filter]);
    cargo.args(PINNED.iter().flat_map(|test| ["--skip", test]));
    let status = cargo.status().context("cannot start cargo")?;
    match status.code() {
        // The codes 2 and 3 report a survivor and a test that hangs.
        Some(0 | 2 | 3) => Ok(()),
        _ => bail!("cargo mutants: {status}"),
    }
}

fn cargo_mutants(modules: &[&str]) -> Command {
    let mut cargo = command("cargo", &["mutants", "--package", "quorumscope-nodes"]);
    for module in modules {
        cargo.args(["--file", &format!("core/nodes/src/{module}/**")]);
    }
    cargo
}

/// The folder in which the tool leaves its lists and logs.
fn results() -> PathBuf {
    target().join("mutants.out")
}

/// The mutants that had this outcome in the last call of the tool.
fn outcome(name: &str) -> Result<Vec<String>> {
    let file = results().join(format!("{name}.txt"));
    let text = fs::read_to_string(&file);
    let text = text.with_context(|| format!("cannot read {}", file.display()))?;
    Ok(text.lines().map(str::to_owned).collect())
}

#[cfg(test)]
mod tests {
    use super::shuffle;

    #[test]
    fn a_draw_depends_on_its_seed_and_outlasts_the_removal_of_other_mutants() {
        let names: Vec<String> = (0..100).map(|line| format!("log.rs:{line}")).collect();
        let all: Vec<&str> = names.iter().map(String::as_str).collect();
        let first = shuffle(all.clone(), 1);
        assert_ne!(first[..10], shuffle(all.clone(), 2)[..10]);
        let fewer = all.into_iter().filter(|name| *name != first[50]).collect();
        assert_eq!(first[..10], shuffle(fewer, 1)[..10]);
    }
}
