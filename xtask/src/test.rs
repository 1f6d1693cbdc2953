//! Every check, in the order in which a mistake shows soonest.

use crate::{browser, build, hosts, scripts, semver};
use anyhow::{Result, bail};
use std::env::consts::EXE_SUFFIX;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};
use std::{fmt, fs};
use xtask::shell::{EVERYTHING, FEATURES, command, run, run_and_read, target};
use xtask::tools::{self, WASM_TARGET};

/// One part of the checks.
struct Step {
    /// What `--only` takes.
    name: &'static str,
    holds: &'static str,
    check: fn(&mut Tests) -> Result<()>,
}

const STEPS: [Step; 10] = [
    Step {
        name: "format",
        holds: "rustfmt has nothing to change",
        check: format,
    },
    Step {
        name: "scripts",
        holds: "ESLint and the type checker find nothing in the JavaScript files",
        check: |_| scripts::check(),
    },
    Step {
        name: "lint",
        holds: "clippy finds nothing, natively and for WebAssembly",
        check: lint,
    },
    Step {
        name: "doc",
        holds: "the documentation builds without a warning",
        check: doc,
    },
    Step {
        name: "native",
        holds: "the tests that need no set-up",
        check: native,
    },
    Step {
        name: "wasm",
        holds: "the tests that are compiled to WebAssembly, in headless Chromium",
        check: wasm,
    },
    Step {
        name: "page",
        holds: "the page builds and is packed; its weight against the budget",
        check: |_| build::package_with(build::PAGE_AND_TESTS),
    },
    Step {
        name: "browser",
        holds: "the tests that drive the built page, in headless Chromium",
        check: in_browser,
    },
    Step {
        name: HOSTS,
        holds: "the recipes for course sites, other browsers, accessibility",
        check: in_hosts,
    },
    Step {
        name: SEMVER,
        holds: "the Rust API holds all that the last release had",
        check: |_| semver::check(),
    },
];

/// Refuses a word that names no step.
pub(crate) fn check_name(name: &str) -> Result<()> {
    if STEPS.iter().all(|step| step.name != name) {
        let names = STEPS.map(|step| step.name).join(", ");
        bail!("there is no step `{name}`; there are {names}");
    }
    Ok(())
}

/// Runs every step, or only those named; an error if one failed.
pub(crate) fn run_steps(only: &[String]) -> Result<()> {
    let chosen = |step: &&Step| {
        let asked = only.iter().any(|name| name == step.name);
        asked || (only.is_empty() && ![HOSTS, SEMVER].contains(&step.name))
    };
    let steps: Vec<_> = STEPS.iter().filter(chosen).collect();
    let named = |name| steps.iter().copied().find(|step| step.name == name);
    let mut outcomes = Vec::new();
    let mut page: Option<JoinHandle<Outcome>> = None;
    for step in &steps {
        // The page keeps only one core busy, so it is built beside the native tests. The set-up comes first, because
        // two steps must not install the same thing at once. If it fails, a later step says why.
        if step.name == "native"
            && let Some(later) = named("page")
            && tools::install_target().and(browser::install()).is_ok()
        {
            page = Some(thread::spawn(|| later.run()));
        }
        outcomes.push(match page.take_if(|_| step.name == "page") {
            Some(page) => page.join().expect("a step returns its errors"),
            None => step.run(),
        });
    }
    summarise(&outcomes)
}

/// How a step ended.
struct Outcome {
    name: &'static str,
    passed: bool,
    time: Duration,
    tests: Tests,
}

impl Step {
    fn run(&self) -> Outcome {
        println!("\n== {}: {}", self.name, self.holds);
        let mut tests = Tests::default();
        let start = Instant::now();
        let result = (self.check)(&mut tests);
        if let Err(error) = &result {
            println!("  {error:#}");
        }
        let outcome = Outcome {
            name: self.name,
            passed: result.is_ok(),
            time: start.elapsed(),
            tests,
        };
        println!("== {outcome}");
        outcome
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = if self.passed { "passed" } else { "FAILED" };
        let seconds = self.time.as_secs_f64();
        write!(f, "{:<8} {word} in {seconds:>6.1} s", self.name)?;
        if self.tests != Tests::default() {
            write!(f, "  {}", self.tests)?;
        }
        Ok(())
    }
}

fn summarise(outcomes: &[Outcome]) -> Result<()> {
    let mut sum = Tests::default();
    println!("\n== summary");
    for outcome in outcomes {
        println!("  {outcome}");
        sum.passed += outcome.tests.passed;
        sum.failed += outcome.tests.failed;
        sum.ignored += outcome.tests.ignored;
    }
    println!("  tests in all: {sum}");
    let failed = outcomes.iter().filter(|outcome| !outcome.passed);
    let failed: Vec<_> = failed.map(|outcome| outcome.name).collect();
    if failed.is_empty() {
        println!("  everything passed");
        Ok(())
    } else {
        bail!("failed: {}", failed.join(", "))
    }
}

/// How many tests a step ran, summed over its test programs.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
struct Tests {
    passed: u32,
    failed: u32,
    ignored: u32,
}

impl Tests {
    /// Counts what a test program reports in a line such as
    /// `test result: ok. 3 passed; 0 failed; 1 ignored; …`.
    fn read(&mut self, line: &str) {
        let Some((_, report)) = line.split_once("test result: ") else {
            return;
        };
        let words: Vec<_> = report
            .split([' ', ';', '.'])
            .filter(|word| !word.is_empty())
            .collect();
        for pair in words.windows(2) {
            let Ok(number) = pair[0].parse::<u32>() else {
                continue;
            };
            match pair[1] {
                "passed" => self.passed += number,
                "failed" => self.failed += number,
                "ignored" => self.ignored += number,
                _ => {}
            }
        }
    }
}

impl fmt::Display for Tests {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Tests {
            passed,
            failed,
            ignored,
        } = self;
        write!(
            f,
            "{passed} tests passed, {failed} failed, {ignored} ignored"
        )
    }
}

/// Everything but the page, which is compiled for WebAssembly only.
const NATIVE: [&str; 3] = ["--workspace", "--exclude", "quorumscope-web"];
const PAGE: [&str; 4] = ["--package", "quorumscope-web", "--target", WASM_TARGET];

fn format(_: &mut Tests) -> Result<()> {
    run(&mut command("cargo", &["fmt", "--all", "--check"]))?;
    // A macro declares the folders of the small systems, and `cargo fmt` does not see them.
    let mut rustfmt = command("rustfmt", &["--edition", "2024", "--check"]);
    for entry in fs::read_dir("core/src/systems")? {
        let path = entry?.path();
        let file = if path.is_dir() {
            path.join("mod.rs")
        } else {
            path
        };
        rustfmt.arg(file);
    }
    run(&mut rustfmt)
}

fn lint(_: &mut Tests) -> Result<()> {
    tools::install_target()?;
    let deny = ["--all-targets", "--", "-D", "warnings"];
    let mut native = command("cargo", &["clippy", "--locked", "--features", FEATURES]);
    native.args(["--features", "quorumscope-tests/benches"]);
    run(native.args(NATIVE).args(deny))?;
    let mut browser = command("cargo", &["clippy", "--locked"]);
    // No selection of all targets includes the tests that drive the page.
    browser.args(["--features", FEATURES, "--test", "browser"]);
    browser.args(["--features", "quorumscope-tests/benches"]);
    browser.args(NATIVE);
    run(browser.args(["--", "-D", "warnings"]))?;
    run(command("cargo", &["clippy", "--locked"])
        .args(PAGE)
        .args(deny))
}

fn doc(_: &mut Tests) -> Result<()> {
    tools::install_target()?;
    let native = ["doc", "--locked", "--no-deps", "--features", FEATURES];
    let page = ["doc", "--locked", "--no-deps"];
    run(command("cargo", &native)
        .args(NATIVE)
        .env("RUSTDOCFLAGS", "-D warnings"))?;
    run(command("cargo", &page)
        .args(PAGE)
        .env("RUSTDOCFLAGS", "-D warnings"))
}

fn native(tests: &mut Tests) -> Result<()> {
    // Of the page these are the tests that need no browser: geometry, playback, what is offered and said.
    let mut cargo = command("cargo", &["test", "--locked"]);
    run_and_read(cargo.args(EVERYTHING), |line| tests.read(line))?;
    let mut cargo = command("cargo", &["test", "--locked"]);
    run_and_read(cargo.args(build::PAGE_AND_TESTS), |line| tests.read(line))
}

fn wasm(tests: &mut Tests) -> Result<()> {
    tools::install_target()?;
    let driver = browser::install()?;
    run(command("cargo", &["build", "--locked"]).args(build::PAGE_AND_TESTS))?;
    let mut cargo = command("cargo", &["test", "--locked"]);
    // These few tests take longer to compile than to run.
    for package in ["core", "tests", "web"] {
        let plain = format!("profile.dev.package.quorumscope-{package}.opt-level=0");
        cargo.args(["--config", &plain]);
    }
    cargo
        .args(["--test", "digests", "--test", "page"])
        .args(PAGE);
    cargo.env(
        "CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER",
        target().join(format!("debug/test-runner{EXE_SUFFIX}")),
    );
    cargo.env("CHROMEDRIVER", driver);
    run_and_read(&mut cargo, |line| tests.read(line))
}

/// The step that installs site generators and two more browsers, and is run only when it is asked for.
const HOSTS: &str = "hosts";

/// The step that compiles `cargo-semver-checks` and an earlier release, and is run only when it is asked for.
const SEMVER: &str = "semver";

fn in_browser(tests: &mut Tests) -> Result<()> {
    drive(tests, &[], &["--skip", "hosts::"])
}

fn in_hosts(tests: &mut Tests) -> Result<()> {
    if let Err(error) = hosts::install() {
        println!("  {error:#}");
    }
    drive(
        tests,
        &["--features", "quorumscope-tests/hosts"],
        &["hosts::"],
    )
}

/// Runs those of the browser tests that `filter` leaves, built with more `features`.
fn drive(tests: &mut Tests, features: &[&str], filter: &[&str]) -> Result<()> {
    if !build::dist().exists() {
        build::package_with(build::PAGE_AND_TESTS)?;
    }
    let driver = browser::install()?;
    let mut cargo = command("cargo", &["test", "--locked"]);
    cargo.args(EVERYTHING).args(features);
    cargo.args(["--test", "browser"]);
    // Two browsers at a time: more of them starve each other where there is no graphics card.
    cargo.args(["--", "--test-threads=2"]).args(filter);
    run_and_read(cargo.env("CHROMEDRIVER", driver), |line| tests.read(line))
}

#[cfg(test)]
mod tests {
    use super::Tests;

    #[test]
    fn reports_of_several_test_programs_add_up() {
        let mut tests = Tests::default();
        tests.read("running 4 tests");
        tests.read(
            "test result: FAILED. 3 passed; 1 failed; 0 ignored; 0 measured; finished in 0.12s",
        );
        tests.read("test result: ok. 40 passed; 0 failed; 2 ignored; 0 filtered out");
        assert_eq!(
            tests,
            Tests {
                passed: 43,
                failed: 1,
                ignored: 2
            }
        );
    }
}
