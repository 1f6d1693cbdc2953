//! A Raft replica without a server around it.

use quorumscope_core::ids::ServerId;
use quorumscope_core::raft::{
    Configuration, Durable, Input, Output, Replica, Rules, Settings, Timer, Variant,
};
use quorumscope_core::random::Bits;
use quorumscope_core::time::Time;
use quorumscope_core::zookeeper::Command;

#[test]
fn a_replica_reports_each_deviation_to_its_host_once() {
    for variant in [None, Some(Variant::CandidateNeverRetries)] {
        let mut settings = Settings::default();
        settings.algorithm.variant = variant;
        let (ids, out) = ([1, 2, 3].map(ServerId::new), &mut Vec::new());
        let (voters, disk) = (Configuration::new(ids, []), Durable::<Command>::default());
        let (rules, start) = (Rules::default(), Time::ZERO);
        let mut replica = Replica::boot(ids[0], voters, settings, rules, disk, start, Bits(0), out);
        // The first timeout makes a candidate. At the later ones, correct Raft starts a new election.
        let deviations = [1, 2, 3].map(|seconds| {
            let now = Time::from_millis(1_000 * seconds);
            replica.step(now, Bits(0), Input::Timer(Timer::Election), out);
            for output in std::mem::take(out) {
                if let Output::Persist { token, .. } = output {
                    replica.step(now, Bits(0), Input::Stored(token), out);
                }
            }
            replica.take_deviation()
        });
        let variants = deviations.map(|deviation| Some(deviation?.variant));
        assert_eq!(variants, [None, variant, None]);
        assert!(
            deviations
                .iter()
                .flatten()
                .all(|deviation| deviation.words().contains("Correct Raft would"))
        );
    }
}
