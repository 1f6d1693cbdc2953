//! One story for each mechanism, and for each rule a story that goes wrong without it.

use super::cluster::{Cluster, Number, s, voters};
use crate::paxos::MessageKind::{Accept, Accepted, Chosen, Heartbeat, Prepare};
use crate::paxos::*;
use crate::time::Duration;

/// Election timers run down only by hand.
fn settings() -> Settings {
    let never = Duration::from_secs(1_000);
    Settings {
        election_timeout: (never, never),
        ..Settings::default()
    }
}

impl Cluster {
    /// Three voters and two spare servers. S1 is master, and slot 1 holds its epoch.
    fn led(settings: Settings, rules: Rules) -> Self {
        let mut cluster = Self::new(3, 2, settings, rules, 1);
        cluster.elect(1);
        cluster
    }

    fn wait(&mut self, millis: u64) {
        self.run(Duration::from_millis(millis));
    }

    /// A server times out, waits for the lease that it has granted, and gets its answers.
    fn elect(&mut self, number: u16) {
        self.step(number, Input::Timer(Timer::Election));
        self.wait(300);
    }

    fn write(&mut self, master: u16, command: u64) {
        assert!(self.propose(master, command));
        self.wait(25);
    }

    /// Only these servers hear each other, and only the others hear each other.
    fn part(&mut self, numbers: &[u16]) {
        for number in self.numbers() {
            self.at(number).side = u64::from(numbers.contains(&number));
        }
    }

    fn restart(&mut self, number: u16) {
        self.crash(number);
        self.boot(number);
    }

    /// S1 and S2 choose a command that S3 misses. Then S1 is cut off.
    fn leave_s3_behind(&mut self) {
        self.part(&[3]);
        self.write(1, 7);
        self.part(&[1]);
    }

    /// S1 is cut off with a command that only it has accepted, and S2 takes over.
    fn strand_a_command(&mut self) {
        self.part(&[1]);
        self.write(1, 7);
        self.elect(2);
    }

    fn values(&self, number: u16) -> Vec<String> {
        let entries = self.replica(number).log().from(Slot::ZERO);
        entries
            .map(|(slot, it)| format!("{slot} {} {}", it.ballot, it.value))
            .collect()
    }
}

/// The story breaks nothing with all rules, and `invariant` without `rule`.
#[track_caller]
fn needs(rule: &str, invariant: &str, story: fn(&mut Cluster)) {
    let violated = |on| {
        let mut rules = Rules::default();
        rules.switch(rule, on).unwrap();
        let mut cluster = Cluster::led(
            Settings {
                max_drift_ppm: 300_000,
                ..settings()
            },
            rules,
        );
        story(&mut cluster);
        cluster.violated
    };
    assert_eq!(violated(true), [""; 0]);
    let found = violated(false);
    assert!(found.contains(&invariant), "{found:?}");
}

#[test]
fn a_promise_survives_a_restart() {
    needs("promise_on_disk", "promises_never_fall", |it| it.restart(2));
}

#[test]
fn a_chosen_value_survives_a_power_failure() {
    needs("acceptance_on_disk", "chosen_on_majority", |it| {
        it.write(1, 7);
        (1..=3).for_each(|number| it.restart(number));
    });
}

#[test]
fn an_acceptor_that_missed_phase_one_promises_by_accepting() {
    needs("accept_raises_promise", "promises_never_fall", |it| {
        it.part(&[3]);
        it.restart(1);
        it.elect(1);
        it.part(&[]);
        it.write(1, 7);
    });
}

#[test]
fn a_master_that_was_behind_keeps_the_chosen_values() {
    needs("adopt_reported_values", "one_chosen_value", |it| {
        it.leave_s3_behind();
        it.elect(3);
    });
}

#[test]
fn the_value_of_the_highest_ballot_wins_over_the_masters_own() {
    needs("adopt_highest_ballot", "one_chosen_value", |it| {
        it.dropped = vec![Chosen, Heartbeat];
        it.strand_a_command();
        it.part(&[2]);
        it.restart(1);
        it.elect(1);
        it.elect(1);
    });
}

#[test]
fn a_restarted_master_takes_a_new_ballot() {
    needs("fresh_ballot", "ballots_used_once", |it| {
        it.restart(1);
        it.elect(1);
    });
}

#[test]
fn execution_waits_at_a_hole() {
    needs("execute_in_order", "executed_without_gaps", |it| {
        it.part(&[3]);
        it.write(1, 7);
        it.part(&[]);
        it.write(1, 8);
        it.wait(200);
    });
}

#[test]
fn a_candidate_without_promises_proposes_nothing() {
    needs("prepare_before_accept", "one_chosen_value", |it| {
        it.dropped = vec![Prepare, Chosen];
        it.leave_s3_behind();
        it.elect(3);
    });
}

#[test]
fn a_returning_master_does_not_execute_its_stranded_command() {
    needs("chosen_only_own_ballot", "one_chosen_value", |it| {
        it.strand_a_command();
        it.part(&[]);
        it.wait(200);
    });
}

#[test]
fn an_empty_disk_does_not_help_to_elect_a_server_that_is_behind() {
    needs("lost_disk_abstains", "one_chosen_value", |it| {
        it.leave_s3_behind();
        it.wipe(2);
        it.boot(2);
        it.elect(3);
    });
}

#[test]
fn a_slow_master_gives_up_its_lease_before_fast_replicas_do() {
    needs("master_lease_margin", "one_master_lease", |it| {
        (1..=3).for_each(|number| it.set_drift(number, if number == 1 { -30 } else { 30 }));
        it.wait(300);
        it.write(1, 7);
        it.part(&[1]);
        it.wait(10);
        it.elect(2);
    });
}

#[test]
fn a_master_that_is_cut_off_stops_answering() {
    needs(
        "read_within_lease",
        "one_master_lease",
        Cluster::strand_a_command,
    );
}

#[test]
fn restarted_replicas_wait_for_the_lease() {
    needs("lease_survives_restart", "one_master_lease", |it| {
        it.set_drift(1, -30);
        it.write(1, 7);
        it.part(&[1]);
        (2..=3).for_each(|number| it.restart(number));
        it.elect(2);
    });
}

#[test]
fn new_members_decide_nothing_before_the_old_ones_have_chosen_them() {
    needs("members_change_after_alpha", "one_chosen_value", |it| {
        it.part(&[2, 3]);
        it.step(1, Input::Reconfigure(voters(&[1, 4, 5])));
        it.elect(2);
    });
}

#[test]
fn a_new_master_fills_gaps_and_proposes_old_values_in_its_own_ballot() {
    let mut it = Cluster::led(settings(), Rules::default());
    it.part(&[1]);
    it.write(1, 7);
    it.part(&[]);
    it.write(1, 8);
    assert!(it.replica(1).is_chosen(Slot::new(3)) && !it.replica(1).is_chosen(Slot::new(2)));
    it.crash(1);
    it.elect(2);
    let log = [
        "1 1.S1 new epoch of S1",
        "2 2.S2 no-op",
        "3 2.S2 8",
        "4 2.S2 new epoch of S2",
    ];
    assert_eq!(it.values(3), log);
    assert_eq!(it.at(3).applied, [8]);
}

#[test]
fn at_most_alpha_slots_are_open() {
    let mut it = Cluster::led(settings(), Rules::default());
    it.dropped = vec![Accepted];
    (1..=6).for_each(|command| it.write(1, command));
    assert_eq!(
        (it.replica(2).log().last(), it.replica(1).waiting()),
        (Slot::new(5), 2)
    );
    it.dropped.clear();
    it.wait(200);
    assert_eq!(it.at(2).applied, [1, 2, 3, 4, 5, 6]);
}

#[test]
fn all_members_can_be_replaced_at_once() {
    let mut it = Cluster::led(settings(), Rules::default());
    it.write(1, 7);
    it.step(1, Input::Reconfigure(voters(&[4, 5])));
    it.wait(300);
    let (from, members) = (Slot::new(3 + 4), voters(&[4, 5]));
    assert!(
        it.at(1)
            .facts
            .contains(&Fact::MembersChange { from, members })
    );
    assert_eq!(it.master(), None);
    assert_eq!(it.replica(1).role(), Role::Follower);
    (1..=3).for_each(|number| it.crash(number));
    it.elect(4);
    it.write(4, 8);
    assert_eq!(it.at(4).applied, [7, 8]);
    assert_eq!(it.violated, [""; 0]);
}

#[test]
fn a_snapshot_reaches_a_follower_and_also_a_candidate() {
    for is_candidate in [false, true] {
        let compacting = Settings {
            snapshot_every: 3,
            snapshot_keep: 0,
            ..settings()
        };
        let mut it = Cluster::led(compacting, Rules::default());
        it.part(&[3]);
        (1..=6).for_each(|command| it.write(1, command));
        it.wait(200);
        it.part(if is_candidate { &[1] } else { &[] });
        it.elect(if is_candidate { 3 } else { 1 });
        let (from, through) = (s(1 + u16::from(is_candidate)), Slot::new(6));
        assert!(it.at(3).facts.contains(&Fact::Installed { from, through }));
        assert_eq!(it.at(3).applied, [1, 2, 3, 4, 5, 6]);
    }
}

#[test]
fn a_boost_keeps_the_master_and_its_epoch() {
    let mut it = Cluster::led(settings(), Rules::default());
    it.part(&[3]);
    it.elect(3);
    it.part(&[]);
    it.wait(200);
    assert_eq!(it.replica(1).reign(), Some(1));
    assert_eq!(it.replica(3).promised(), Ballot::new(3, s(1)));
}

#[test]
fn a_command_of_an_earlier_epoch_is_chosen_but_not_executed() {
    let mut it = Cluster::led(settings(), Rules::default());
    it.part(&[1]);
    it.write(1, 6);
    it.strand_a_command();
    it.part(&[2]);
    it.wait(200);
    it.elect(1);
    assert_eq!(it.replica(1).reign(), Some(3));
    let chosen = it.replica(3).log().get(Slot::new(3)).unwrap();
    assert_eq!(
        *chosen.value,
        Value::Command {
            epoch: 1,
            command: Number(7)
        }
    );
    assert_eq!(it.at(3).applied, [0; 0]);
}

#[test]
fn a_replica_with_a_new_disk_votes_once_the_others_have_chosen_without_it() {
    let mut it = Cluster::led(settings(), Rules::default());
    it.wipe(2);
    it.boot(2);
    it.part(&[3]);
    it.write(1, 7);
    it.wait(200);
    assert!(!it.replica(2).votes() && it.at(1).applied.is_empty());
    it.part(&[]);
    it.wait(300);
    it.restart(2);
    assert!(it.replica(2).votes());
    assert_eq!(it.at(2).applied, [7]);
}

#[test]
fn a_promise_from_a_disk_that_is_lost_does_not_count() {
    let mut it = Cluster::new(5, 0, settings(), Rules::default(), 1);
    it.elect(1);
    // S4 promises a ballot to S5, forgets that with its disk, and rejoins under S1.
    it.part(&[4, 5]);
    it.elect(5);
    assert!(it.replica(5).has_promise(s(4)));
    it.wipe(4);
    it.boot(4);
    it.part(&[5]);
    it.wait(400);
    assert!(it.replica(4).votes());
    it.dropped = vec![Accept];
    it.part(&[3, 5]);
    it.wait(400);
    assert!(it.replica(5).has_promise(s(3)));
    assert_eq!(it.replica(5).role(), Role::Candidate);
}

#[test]
fn a_single_replica_is_its_own_majority() {
    let mut it = Cluster::new(1, 0, settings(), Rules::default(), 1);
    it.elect(1);
    it.write(1, 7);
    assert!(it.replica(1).holds_lease(it.clock(1)));
    assert_eq!(it.at(1).applied, [7]);
}

#[test]
fn candidates_back_off_until_a_round_trip_fits_into_their_timeout() {
    let election_timeout = (Duration::from_millis(150), Duration::from_millis(170));
    for seed in 0..10 {
        let settings = Settings {
            election_timeout,
            ..Settings::default()
        };
        // A master that needs its lease would step down on these links.
        let rules = Rules {
            read_within_lease: false,
            ..Rules::default()
        };
        let mut it = Cluster::new(5, 0, settings, rules, seed);
        it.latency = 100;
        it.wait(5_000);
        let master = it.master().unwrap_or_else(|| panic!("seed {seed}"));
        let reign = it.replica(master).reign();
        it.wait(2_000);
        assert_eq!(it.replica(master).reign(), reign, "seed {seed}");
    }
}
