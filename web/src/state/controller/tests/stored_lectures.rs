//! Stored lectures keep their words and their skipped steps, although the automatic steps have changed since.

use quorumscope_core::time::Time;

use super::lecture_steps::{presented, steps_of};

/// Runs, each with the microseconds at which release 0.1.8 ended its steps.
const RUNS: [(&str, &[u64]); 4] = [
    (
        "protocol zab; seed 1; at 282.226ms request S5; at 475.736ms crash S1; at 501.271ms request S5; at 667.125ms partition S2 S5 | S1 S3 S4; at 667.125ms request S5; at 707.104ms crash S5; at 707.104ms restart S1; at 1191.149ms heal all; at 1792.933ms request S4; end 1793ms",
        &[
            263_299, 382_668, 499_687, 629_579, 696_030, 1_011_822, 1_079_085, 1_178_717,
            1_789_659, 1_903_105,
        ],
    ),
    (
        "protocol zab; seed 1; at 400ms client A open S5; at 400ms client A recipe lock /lock; at 800ms client B open S1; at 800ms client B recipe lock /lock; at 1100ms partition S4 S5 A | S1 S2 S3 B; at 2800ms heal all; end 2801ms",
        &[
            400_000, 508_380, 1_001_302, 1_454_839, 1_461_158, 1_526_952, 1_624_530, 2_304_898,
            3_647_295,
        ],
    ),
    (
        "protocol zab; seed 1; at 400ms client A recipe lock /lock; at 800ms client B recipe lock /lock; at 1100ms isolate A; at 2300ms heal A; end 2301ms",
        &[399_753, 583_903, 929_274, 1_386_270, 1_839_532, 2_335_801],
    ),
    (
        "servers 3; seed 2; at 400ms client A open leader timeout 2s; at 400ms client A create /alive ephemeral; at 900ms crash leader; end 901ms",
        &[400_000, 469_966, 1_230_001],
    ),
];

/// In the third run, A's waits no longer double, so A learns of its expiry only now. That moment gets a step of its own.
const LATER_RECONNECTION: Time = Time::from_micros(2_391_442);

/// The steps of a run whose script has these `slide` lines. Like every stored lecture, it names a release's behaviour.
fn steps_with(run: &str, lines: impl Iterator<Item = String>) -> Vec<(Time, String)> {
    let (commands, end) = run.rsplit_once("; ").unwrap();
    let lines = lines.collect::<Vec<_>>().join("; ");
    steps_of(&mut presented(&format!(
        "behaviour 18; {commands}; {lines}; {end}"
    )))
}

#[test]
fn a_lecture_that_words_or_skips_each_step_of_0_1_8_has_exactly_its_own_steps() {
    for ((run, ends), parity) in RUNS.iter().flat_map(|run| [(run, 0), (run, 1)]) {
        let line = |(place, end): (usize, &u64)| match place % 2 {
            own if own == parity => format!("slide {end}us \"Mine at {end}\""),
            _ => format!("slide {end}us skip"),
        };
        let worded = ends.iter().skip(parity).step_by(2);
        let expected = worded.map(|end| (Time::from_micros(*end), format!("Mine at {end}")));
        let mut steps = steps_with(run, ends.iter().enumerate().map(line));
        steps.retain(|(time, _)| *time != LATER_RECONNECTION);
        assert_eq!(steps, expected.collect::<Vec<_>>(), "{run}");
    }
}
