//! The judge of a task's goal sees every event, however far a run advances at a time.

use quorumscope_core::history::{Goal, Paper, Player, TaskMark};
use quorumscope_core::script::Names;
use quorumscope_core::time::{Duration, Time};

const SETUP: &str = "servers 3\ntimeout S1\nuntil S1 committed 1 and caught up\n";

fn start(goal: &str) -> (Player, Goal, Time) {
    let mut run = Player::open(SETUP).unwrap();
    quorumscope_core::figure::reach(&mut run, SETUP, "200ms").unwrap();
    let (goal, from) = (Goal::parse(goal, &Names::default()).unwrap(), run.now());
    assert_eq!(run.watch(&goal, from).reached, None);
    (run, goal, from)
}

#[test]
fn a_goal_that_holds_only_briefly_is_reached_at_the_same_time_at_any_speed() {
    let reached = [1, 7, 2_000].map(|step| {
        let (mut run, goal, from) = start("S2 candidate or S3 candidate");
        run.run("crash S1").unwrap();
        while run.now() < Time::from_millis(2_000) {
            run.advance(Duration::from_millis(step));
        }
        assert!(!run.holds(goal.condition()));
        run.watch(&goal, from).reached.unwrap()
    });
    assert_eq!(reached, [reached[0]; 3]);
}

#[test]
fn a_span_starts_again_after_the_shortest_break() {
    for (lines, reached) in [
        ("crash S3; wait 2s", Some(1_200)),
        ("crash S3; wait 999ms", None),
        (
            "crash S3; wait 550ms; restart S3; wait 1ms; crash S3; wait 550ms",
            None,
        ),
        (
            "crash S3; wait 550ms; restart S3; wait 1ms; crash S3; wait 1s; restart S3; wait 1s",
            Some(1_751),
        ),
    ] {
        let (mut run, goal, from) = start("S3 crashed for 1s");
        let setup = run.script();
        for line in lines.split("; ") {
            run.run(line).unwrap();
        }
        assert_eq!(
            run.watch(&goal, from).reached,
            reached.map(Time::from_millis),
            "{lines}"
        );
        let mark = if reached.is_some() {
            TaskMark::Right
        } else {
            TaskMark::Wrong
        };
        for paper in [Paper::Assignment, Paper::Examination] {
            assert_eq!(goal.mark(paper, &setup, &run.script()), mark, "{lines}");
        }
    }
}
