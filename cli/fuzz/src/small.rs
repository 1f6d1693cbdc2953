//! A random run of a small system, or of a service other than ZooKeeper: faults and requests, and then the system's own check of its recovery.

use std::mem::discriminant;

use quorumscope_core::script::{ClientAction, Command, Header, Step};
use quorumscope_core::search::storm;
use quorumscope_core::spec::Ability;
use quorumscope_core::time::{Duration, Time};

use super::recovery::calm::{self, Failed};
use super::recovery::demands::demand;
use super::recovery::majority;
use super::subset::{Kind, Subset};
use super::trial::Trial;

pub(super) fn run(header: Header, duration: Duration) -> (Trial, Result<(), Failed>) {
    let mut trial = run_faults(header, duration);
    let end = if trial.is_safe() {
        recover(&mut trial)
    } else {
        Ok(())
    };
    (trial, end)
}

fn run_faults(header: Header, duration: Duration) -> Trial {
    let script = storm(&header, header.seed, duration);
    let mut subset = Subset::new(header.seed).filter(|_| header.protocol.runs_raft());
    let mut trial = Trial::new(header);
    trial.add_requests(duration);
    for step in script.steps {
        if let Step::Command {
            at: Some(at),
            command,
        } = step.value
            && subset
                .as_mut()
                .is_none_or(|subset| is_among(&command, subset))
            && advance(&mut trial, at)
        {
            trial.command(&command);
        }
    }
    advance(&mut trial, Time::ZERO + duration);
    trial
}

/// Whether a run with this subset carries out a command. Repairs, and the lines that start a client, always stay.
fn is_among(command: &Command, subset: &mut Subset) -> bool {
    match command {
        Command::Restart { .. }
        | Command::RestartAll
        | Command::Resume { .. }
        | Command::Heal { .. }
        | Command::HealEndpoint { .. }
        | Command::HealAll
        | Command::Add { .. }
        | Command::Client {
            action: ClientAction::Open { .. },
            ..
        } => true,
        // The other operations would have nothing to show without writes.
        Command::Call { call, .. } if call.name() == "put" => true,
        Command::Call { call, .. } => subset.has(Kind::Call(call.name())),
        Command::Client { action, .. } => subset.has(Kind::Act(discriminant(action))),
        command => subset.has(Kind::Command(discriminant(command))),
    }
}

/// Runs until a time or a violation. Returns whether all invariants hold.
fn advance(trial: &mut Trial, until: Time) -> bool {
    while trial.is_safe() && trial.event(until) {}
    trial.is_safe()
}

fn recover(trial: &mut Trial) -> Result<(), Failed> {
    if trial.world.settings().protocol.runs_raft() {
        majority::outlast(trial)?;
    }
    calm::end_faults(trial);
    if trial.world.settings().protocol.has(Ability::Membership) {
        calm::gather(trial)?;
        calm::catch_up(trial)?;
    }
    let lines = trial.world.recovery_check();
    demand(trial, &lines)
}

#[cfg(test)]
mod tests {
    use crate::sample;
    use quorumscope_core::check::lost_without;
    use quorumscope_core::machine::Protocol;
    use quorumscope_core::script::parse;
    use quorumscope_core::systems::System;

    use super::*;
    use crate::dice::Dice;
    use crate::trial::shows;
    use crate::{Options, plan, run_seed, run_seeds};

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
                let known = match rule.name {
                    "keep_promise" => 20,
                    "log_before_answer" => 141,
                    "new_ballot_after_restart" => 123,
                    _ => 0,
                };
                let finding = sample::known_first(known, 2_000)
                    .find_map(|seed| run_seed(seed, &options).finding);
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
            let (runs, least) = sample::size((3, 30), (12, 200));
            let summary = run_seeds(0..runs, &options(*system), false, |_| {});
            assert_eq!(summary.findings.values().next(), None, "{system}");
            if *system == System::PrimaryBackup {
                assert!(summary.tally.answers > least, "{:?}", summary.tally);
            }
        }
    }

    /// Seeds that show each of etcd's rules, and some of Raft's under etcd.
    const ETCD_SEEDS: [(&str, u64); 18] = [
        ("reads_ask_majority", 21),
        ("apply_reads_everywhere", 1),
        ("never_retry_writes", 0),
        ("new_leader_extends_leases", 0),
        ("only_leader_expires_leases", 0),
        ("renewals_ask_majority", 163),
        ("resume_from_next_revision", 0),
        ("cancel_compacted_watches", 5),
        ("compaction_keeps_tombstones", 11),
        ("watches_keep_their_place", 21),
        ("waiter_checks_own_key", 0),
        ("fence_checks_revision", 0),
        ("up_to_date_vote", 6),
        ("sync_before_reply", 6),
        ("commit_bound_by_new_entries", 2),
        ("joint_majorities", 10),
        ("one_change_at_a_time", 3),
        ("read_fresh_acks", 34),
    ];

    #[test]
    fn etcd_needs_each_of_its_rules_and_those_of_raft() {
        for rule in System::Etcd.rules() {
            let is_pinned = ETCD_SEEDS.iter().any(|(name, _)| *name == rule.name);
            assert!(is_pinned, "{}", rule.name);
        }
        for (rule, seed) in ETCD_SEEDS {
            let options = Options {
                off: vec![rule.into()],
                ..options(System::Etcd)
            };
            let finding = run_seed(seed, &options).finding.expect(rule);
            let is_expected = lost_without(rule).contains(&finding.property.as_str());
            assert!(is_expected, "{rule}: {}", finding.property);
            assert!(!sample::is_full() || shows(&finding), "{rule}");
        }
    }

    #[test]
    fn etcd_recovers_from_random_faults_and_answers_many_operations() {
        let (runs, least) = sample::size((4, 150), (32, 1_500));
        let summary = run_seeds(0..runs, &options(System::Etcd), false, |_| {});
        assert_eq!(summary.findings.values().next(), None);
        assert!(summary.tally.answers > least, "{:?}", summary.tally);
    }

    /// For each of Chubby's rules, the seed at which the search for a violation begins.
    const CHUBBY_SEEDS: [(&str, u64); 14] = [
        ("write_waits_for_caches", 0),
        ("uncachable_during_write", 0),
        ("invalidate_absence", 0),
        ("jeopardy_empties_cache", 20),
        ("lease_counts_from_request", 31),
        ("reject_old_epochs", 7),
        ("failover_extends_leases", 19),
        ("failover_empties_caches", 10),
        ("failover_waits_for_sessions", 8),
        ("ephemerals_wait_for_handles", 2),
        ("store_every_session", 29),
        ("remember_last_call", 0),
        ("lock_delay", 0),
        ("sequencer_checks_generation", 3),
    ];

    #[test]
    fn chubby_needs_each_of_its_rules() {
        let names = CHUBBY_SEEDS.map(|(name, _)| name);
        assert_eq!(names, quorumscope_core::chubby::Rules::NAMES);
        for (rule, first) in CHUBBY_SEEDS {
            let options = Options {
                off: vec![rule.into()],
                ..options(System::Chubby)
            };
            let finding = (first..first + 500).find_map(|seed| run_seed(seed, &options).finding);
            let finding = finding.expect(rule);
            println!("{rule}: seed {}", finding.seed);
            let is_expected = lost_without(rule).contains(&finding.property.as_str());
            assert!(is_expected, "{rule}: {}", finding.property);
            assert!(!sample::is_full() || shows(&finding), "{rule}");
        }
    }

    #[test]
    fn chubby_recovers_from_random_faults_and_answers_many_operations() {
        let (runs, least) = sample::size((2, 200), (16, 2_000));
        let summary = run_seeds(0..runs, &options(System::Chubby), false, |_| {});
        assert_eq!(summary.findings.values().next(), None);
        assert!(summary.tally.answers > least, "{:?}", summary.tally);
    }

    #[test]
    fn a_refusal_that_outlasts_one_transaction_is_no_finding() {
        for seed in [3_000_167, 3_003_663, 3_004_939] {
            let options = options(System::TwoPhaseCommit);
            assert_eq!(run_seed(seed, &options).finding, None);

            // The seed is only of use while the second transaction after its faults aborts.
            let header = plan::header(seed, &options, &mut Dice::new(seed));
            let mut trial = run_faults(header, options.duration);
            calm::end_faults(&mut trial);
            let mut lines = trial.world.recovery_check();
            lines.truncate(3 * trial.world.nodes().len() + 2);
            lines.push("expect S1 aborted".to_owned());
            assert!(demand(&mut trial, &lines).is_ok(), "seed {seed}");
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
