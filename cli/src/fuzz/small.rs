//! A random run of a small system, or of a service other than ZooKeeper: faults and requests, and then the system's own check of its recovery.

use quorumscope_core::script::{Header, Step};
use quorumscope_core::search::storm;
use quorumscope_core::spec::Ability;
use quorumscope_core::time::{Duration, Time};

use super::calm::{self, Failed};
use super::trial::Trial;

/// How long each step of the recovery may take: many times the longest backoff of a Paxos proposer.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(60);

pub(super) fn run(header: Header, duration: Duration) -> (Trial, Result<(), Failed>) {
    let script = storm(&header, header.seed, duration);
    let mut trial = Trial::new(header);
    for step in script.steps {
        if let Step::Command {
            at: Some(at),
            command,
        } = step.value
            && advance(&mut trial, at)
        {
            trial.command(&command);
        }
    }
    let end = if advance(&mut trial, Time::ZERO + duration) {
        recover(&mut trial)
    } else {
        Ok(())
    };
    (trial, end)
}

/// Runs until a time or a violation. Returns whether all invariants hold.
fn advance(trial: &mut Trial, until: Time) -> bool {
    while trial.is_safe() && trial.event(until) {}
    trial.is_safe()
}

fn recover(trial: &mut Trial) -> Result<(), Failed> {
    calm::end_faults(trial);
    if trial.world.settings().protocol.has(Ability::Membership) {
        calm::gather(trial)?;
        calm::catch_up(trial)?;
    }
    for line in trial.world.recovery_check() {
        if let Some(condition) = line.strip_prefix("until ") {
            calm::wait_until(trial, condition, RECOVERY_TIMEOUT)?;
        } else if trial.is_safe() {
            trial.order(&line);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use quorumscope_core::script::parse;
    use quorumscope_core::server::Protocol;
    use quorumscope_core::systems::System;

    use super::*;
    use crate::fuzz::trial::shows;
    use crate::fuzz::{Options, run_seed, run_seeds};

    fn options(system: System) -> Options {
        Options {
            protocol: Protocol::Of(system),
            ..Options::default()
        }
    }

    #[test]
    fn every_rule_that_is_off_causes_a_violation_within_2000_seeds() {
        for system in System::ALL {
            for rule in system.rules() {
                let options = Options {
                    off: vec![rule.name.into()],
                    ..options(*system)
                };
                let finding = (0..2_000).find_map(|seed| run_seed(seed, &options).finding);
                let finding = finding.expect(rule.name);
                println!("{}: seed {}", rule.name, finding.seed);
                assert_ne!(finding.property, "liveness", "{}", rule.name);
                assert!(shows(&finding), "{}", rule.name);
            }
        }
    }

    #[test]
    fn every_system_recovers_and_clients_get_many_answers() {
        for system in System::ALL {
            let summary = run_seeds(0..12, &options(*system), false, |_| {});
            assert_eq!(summary.findings.values().next(), None, "{system}");
            if *system == System::PrimaryBackup {
                assert!(summary.tally.answers > 200, "{:?}", summary.tally);
            }
        }
    }

    #[test]
    fn a_refusal_that_outlasts_one_transaction_is_no_finding() {
        for seed in [3_000_167, 3_003_663, 3_004_939] {
            let outcome = run_seed(seed, &options(System::TwoPhaseCommit));
            assert_eq!(outcome.finding, None);
        }
    }

    #[test]
    fn a_system_that_makes_no_progress_is_a_finding_that_replays() {
        for header in [
            "protocol paxos-one\nservers 3\nset latency 500ms\nset ballot-timeout 900ms\nset max-backoff 1",
            "protocol 2pc\nset vote-timeout 5ms",
            "protocol primary-backup\nset client-latency 60s\nset client-retry 60s",
            "protocol token-ring\nset token-hold 60s",
        ] {
            let (trial, end) = run(parse(header).unwrap().header, Duration::from_millis(1));
            let finding = trial.outcome(1, end.err()).finding.expect(header);
            assert_eq!(finding.property, "liveness", "{header}");
            assert!(shows(&finding), "{header}");
        }
    }
}
