//! Every check, in the order in which a mistake shows soonest.

use crate::{apt, browser, build, clients, hosts, scripts, semver};
use anyhow::{Context, Result, bail, ensure};
use std::env::consts::EXE_SUFFIX;
use std::fmt;
use std::thread;
use std::time::{Duration, Instant};
use xtask::shell::{EVERYTHING, FEATURES, command, find, root, run, run_and_read, target};
use xtask::tools::{self, WASM_TARGET};

/// One part of the checks.
struct Step {
    /// What `--only` takes.
    name: &'static str,
    holds: &'static str,
    tier: Tier,
    check: fn(&mut Tests) -> Result<()>,
}

/// When a step runs without being named.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Tier {
    Always,
    /// With `--all`.
    Slow,
    /// Never: the step needs the repository's history, and a tool that takes a quarter of an hour to compile.
    OnRequest,
}

const STEPS: [Step; 16] = [
    Step {
        name: "format",
        holds: "rustfmt has nothing to change",
        tier: Tier::Always,
        check: format,
    },
    Step {
        name: "scripts",
        holds: "ESLint and the type checker find nothing in the JavaScript files; the oldest browsers have all the CSS",
        tier: Tier::Always,
        check: |_| scripts::check(),
    },
    Step {
        name: "lint",
        holds: "clippy finds nothing, natively and for WebAssembly",
        tier: Tier::Always,
        check: lint,
    },
    Step {
        name: "native",
        holds: "the tests that need no set-up",
        tier: Tier::Always,
        check: native,
    },
    Step {
        name: "kazoo",
        holds: "kazoo's own tests pass against `quorumscope serve`, under Zab and Raft",
        tier: Tier::Always,
        check: |tests| clients::run_scripts("kazoo_", |line| tests.read(line)),
    },
    Step {
        name: "page",
        holds: "the page builds and is packed; its weight against the budget",
        tier: Tier::Always,
        check: |_| build::package(),
    },
    Step {
        name: "browser",
        holds: "the tests that drive the built page, in headless Chromium",
        tier: Tier::Always,
        check: in_browser,
    },
    Step {
        name: "doc",
        holds: "the documentation builds without a warning",
        tier: Tier::Slow,
        check: doc,
    },
    Step {
        name: "searches",
        holds: "long random runs and exhaustive searches",
        tier: Tier::Slow,
        check: |tests| {
            let random = ignored_tests(
                "--tests",
                &["--skip", REAL_ETCD, "--skip", GO_TRACER],
                tests,
            );
            random.and(ignored_tests(EXPLORERS, &[], tests))
        },
    },
    Step {
        name: "etcd",
        holds: "the simulator's members answer as three real members of etcd do",
        tier: Tier::Slow,
        check: |tests| {
            clients::install_etcd()?;
            // One cluster at a time, so that no two are given the same free port.
            ignored_tests("--tests", &[REAL_ETCD, "--test-threads", "1"], tests)
        },
    },
    Step {
        name: "java",
        holds: "zkCli and Curator survive a crashed leader of `quorumscope serve`",
        tier: Tier::Slow,
        check: |tests| {
            clients::install_java()?;
            clients::run_scripts("java_", |line| tests.read(line))
        },
    },
    Step {
        name: "go",
        holds: "the Go tracer passes gofmt, go vet and its tests, and the checker reads what it writes",
        tier: Tier::Slow,
        check: go,
    },
    Step {
        name: "wasm",
        holds: "the tests that are compiled to WebAssembly, in headless Chromium",
        tier: Tier::Slow,
        check: wasm,
    },
    Step {
        name: "windows",
        holds: "everything compiles for Windows",
        tier: Tier::Slow,
        check: windows,
    },
    Step {
        name: "hosts",
        holds: "the recipes for course sites, other browsers, accessibility",
        tier: Tier::Slow,
        check: in_hosts,
    },
    Step {
        name: "semver",
        holds: "the Rust API holds all that the last release had",
        tier: Tier::OnRequest,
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

fn select(all: bool, only: &[String]) -> Vec<&'static Step> {
    let is_chosen = |step: &&Step| match step.tier {
        _ if only.iter().any(|name| name == step.name) => true,
        Tier::Always => all || only.is_empty(),
        Tier::Slow => all,
        Tier::OnRequest => false,
    };
    STEPS.iter().filter(is_chosen).collect()
}

/// Runs the usual steps, all steps, or only those named; an error if one failed.
pub(crate) fn run_steps(all: bool, only: &[String]) -> Result<()> {
    let steps = select(all, only);
    let named = |name| steps.iter().copied().find(|step| step.name == name);
    // A question about packages comes now, while the person is still watching.
    if let Some(Err(error)) = named("browser").map(|_| browser::install()) {
        println!("{error:#}\nThe other steps run all the same.");
    }
    // The page keeps only one core busy, so it is built beside the steps before it. The target is installed first,
    // because two steps must not install it at once.
    let page = named("page").filter(|_| tools::install_target().is_ok());
    let mut page = page.map(|step| thread::spawn(|| step.run()));
    let mut outcomes = Vec::new();
    for step in &steps {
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
    run(&mut command("cargo", &["fmt", "--all", "--check"]))
}

/// The features of benchmarks, of the second model checker and of release builds, which the linter must see.
const RARE_FEATURES: &str =
    "quorumscope-tests/benches,quorumscope-tests/cross-check,xtask-page/zopfli";

/// Selects the exhaustive searches of Raft and Zab.
const EXPLORERS: &str = "--test=*explore";

/// Runs a task of Cargo on every native target.
fn on_native_targets(task: &str, options: &[&str]) -> Result<()> {
    // `--all-targets` leaves out the test programs that run only on demand.
    for targets in [&["--all-targets"][..], &["--test=browser", EXPLORERS]] {
        let mut cargo = command("cargo", &[task, "--locked", "--features", FEATURES]);
        run(cargo.args(NATIVE).args(targets).args(options))?;
    }
    Ok(())
}

fn lint(_: &mut Tests) -> Result<()> {
    tools::install_target()?;
    on_native_targets("clippy", &["--features", RARE_FEATURES, "--", "-Dwarnings"])?;
    let mut page = command("cargo", &["clippy", "--locked", "--all-targets"]);
    run(page.args(PAGE).args(["--", "-Dwarnings"]))
}

fn doc(_: &mut Tests) -> Result<()> {
    let mut cargo = command("cargo", &["doc", "--locked", "--no-deps", "--workspace"]);
    cargo.args(["--features", FEATURES]);
    run(cargo.env("RUSTDOCFLAGS", "-D warnings"))
}

fn native(tests: &mut Tests) -> Result<()> {
    // Of the page these are the tests that need no browser: geometry, playback, what is offered and said.
    let results = [&EVERYTHING, build::PAGE].map(|packages| {
        let mut cargo = command("cargo", &["test", "--locked", "--no-fail-fast"]);
        run_and_read(cargo.args(packages), |line| tests.read(line))
    });
    results.into_iter().collect()
}

/// The module of the tests that need a real etcd.
const REAL_ETCD: &str = "etcd_real";

/// Runs the native tests that are marked `#[ignore]` and pass the filter.
fn ignored_tests(targets: &str, filter: &[&str], tests: &mut Tests) -> Result<()> {
    let mut cargo = command("cargo", &["test", "--locked", "--no-fail-fast", targets]);
    cargo.args(EVERYTHING);
    cargo.args(["--features", "quorumscope-tests/cross-check"]);
    cargo.args(["--", "--ignored"]).args(filter);
    run_and_read(&mut cargo, |line| tests.read(line))
}

/// Part of the name of the test that needs Go.
const GO_TRACER: &str = "go_tracer";

fn go(tests: &mut Tests) -> Result<()> {
    if find("go").is_none() {
        apt::install(&["golang-go"]).context("install Go")?;
    }
    let mut formatted = true;
    run_and_read(&mut command("gofmt", &["-l", "trace/go"]), |_| {
        formatted = false;
    })?;
    ensure!(formatted, "run `gofmt -w trace/go`");
    run(command("go", &["vet"]).current_dir(root().join("trace/go")))?;
    let mut cargo = command("cargo", &["test", "--locked", "--test=go"]);
    cargo.args(["--package", "quorumscope-trace", "--", "--ignored"]);
    run_and_read(&mut cargo, |line| tests.read(line))
}

fn windows(_: &mut Tests) -> Result<()> {
    const TARGET: &str = "x86_64-pc-windows-gnu";
    tools::add_target(TARGET)?;
    on_native_targets("check", &["--target", TARGET])
}

fn wasm(tests: &mut Tests) -> Result<()> {
    tools::install_target()?;
    let driver = browser::install()?;
    let mut runner = command("cargo", &["build", "--locked", "--features", "test-runner"]);
    run(runner.args(build::PAGE))?;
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
        build::package()?;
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
    use super::{STEPS, Tests, select};

    fn names(all: bool, only: &[&str]) -> Vec<&'static str> {
        let only: Vec<_> = only.iter().map(|&name| name.to_owned()).collect();
        select(all, &only).iter().map(|step| step.name).collect()
    }

    #[test]
    fn slow_steps_run_with_all_or_by_name() {
        assert_eq!(
            names(false, &[]).join(" "),
            "format scripts lint native kazoo page browser"
        );
        assert_eq!(names(false, &["hosts", "lint"]), ["lint", "hosts"]);
        assert_eq!(names(true, &["semver"]).len(), STEPS.len());
    }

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
