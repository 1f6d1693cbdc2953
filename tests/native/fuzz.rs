//! Single seeds of the random runs, each of which meets a rare situation that the checks must judge correctly.

use quorumscope_core::machine::Protocol;
use quorumscope_fuzz::{Options, run_seed};

use crate::sample;

#[test]
fn a_cluster_that_recovers_slowly_for_a_good_reason_is_not_called_stuck() {
    let runs = [
        (
            500_349,
            "nothing is committed until the followers have caught up",
        ),
        (2_005_331, "a late request removes a server"),
        (2_013_207, "followers catch up by one entry a message"),
        (2_014_035, "a session expires at a paused leader"),
        (3_000_889, "the retries of one client overload slow disks"),
    ];
    for (seed, reason) in runs.into_iter().take(sample::size(1, usize::MAX)) {
        let outcome = run_seed(seed, &Options::default());
        assert_eq!(outcome.finding.map(|it| it.what), None, "{reason}");
    }
}

#[test]
fn a_session_that_ends_at_a_second_silent_server_is_excused() {
    let options = Options {
        protocol: Protocol::Zab,
        servers: Some(9),
        ..Options::default()
    };
    let outcome = run_seed(293, &options);
    assert_eq!(outcome.finding.map(|finding| finding.what), None);
    assert_eq!(outcome.tally.excused, 1);
}

#[test]
fn a_single_voter_may_lose_a_session_or_its_lead_to_the_other_members() {
    let runs = [
        (1_221, "most of a client's servers are silent"),
        (1_328, "a learner that hears nobody stands for election"),
    ];
    for (seed, reason) in runs.into_iter().take(sample::size(1, usize::MAX)) {
        let outcome = run_seed(seed, &Options::default());
        assert_eq!(
            outcome.finding.map(|finding| finding.what),
            None,
            "{reason}"
        );
        assert_eq!(outcome.tally.excused, 1, "{reason}");
    }
}

#[test]
fn two_processes_of_one_session_may_give_their_requests_the_same_number() {
    let options = Options {
        protocol: Protocol::Zab,
        ..Options::default()
    };
    let outcome = run_seed(9_400_812, &options);
    assert_eq!(outcome.finding.map(|finding| finding.what), None);
}

#[test]
fn linearizability_is_decided_among_many_requests_without_an_answer() {
    let options = Options {
        protocol: Protocol::Zab,
        ..Options::default()
    };
    for (seed, reason) in sample::every(
        2,
        [
            (925, "only a snapshot has delivered a write"),
            (468, "a request does not fit the place of its hint"),
        ],
    ) {
        let outcome = run_seed(seed, &options);
        assert_eq!(outcome.finding.map(|finding| finding.what), None);
        assert_eq!(outcome.tally.undecided, 0, "{reason}");
    }
}

#[test]
fn the_operator_wipes_no_disk_while_the_end_of_a_lease_is_being_replicated() {
    let options = Options {
        protocol: Protocol::of_name("etcd").unwrap(),
        ..Options::default()
    };
    let outcome = run_seed(1_047, &options);
    assert_eq!(outcome.finding.map(|finding| finding.what), None);
}

#[test]
fn linearizability_is_decided_where_the_log_is_a_poor_guide() {
    for (seed, reason) in [
        (1_270, "one event commits and compacts entries"),
        (1_251, "two processes of a session use the same number"),
        (88, "a client asks for a session that was never opened"),
    ] {
        let outcome = run_seed(seed, &Options::default());
        assert_eq!(outcome.finding.map(|finding| finding.what), None);
        assert_eq!(outcome.tally.undecided, 0, "{reason}");
    }
}
