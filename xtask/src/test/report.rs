//! What the steps report, and their summary.

use anyhow::{Result, bail};
use std::fmt;
use std::time::Duration;

/// How a step ended.
pub(super) struct Outcome {
    pub(super) name: &'static str,
    pub(super) passed: bool,
    pub(super) time: Duration,
    /// The time of the step's own child processes, on systems that report it.
    pub(super) processor_time: Option<Duration>,
    pub(super) tests: Tests,
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = if self.passed { "passed" } else { "FAILED" };
        let seconds = self.time.as_secs_f64();
        write!(f, "{:<23} {word} in {seconds:>6.1} s", self.name)?;
        if let Some(time) = self.processor_time {
            write!(f, ", processor {:>6.1} s", time.as_secs_f64())?;
        }
        if self.tests != Tests::default() {
            write!(f, "  {}", self.tests)?;
        }
        Ok(())
    }
}

pub(super) fn summarise(outcomes: &[Outcome]) -> Result<()> {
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
pub(super) struct Tests {
    pub(super) passed: u32,
    failed: u32,
    ignored: u32,
}

impl Tests {
    /// Counts what a test program reports in a line such as
    /// `test result: ok. 3 passed; 0 failed; 1 ignored; …`.
    pub(super) fn read(&mut self, line: &str) {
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
