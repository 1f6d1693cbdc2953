//! Ten times the requests cost about ten times the work. Work is counted and not timed, so a loaded machine passes too.

mod bursts;

use quorumscope_core::history::{Narration, Player};
use quorumscope_core::sim::log_lookups;
use quorumscope_core::time::Duration;
use quorumscope_core::view::{Scope, leader_of, state_of};

use crate::play::{play, run};
use crate::sample;

/// A cost that grows with the square would give 100.
const MAX_RATIO: u64 = 15;
const MEASURES: [&str; 3] = ["allocations", "allocated bytes", "lookups in logs"];

/// Almost every step of a run allocates or reads a log, so a repeated step shows in one of the [`MEASURES`].
fn count(work: impl FnOnce()) -> [u64; 3] {
    let before = log_lookups();
    let heap = allocation_counter::measure(work);
    [heap.count_total, heap.bytes_total, log_lookups() - before]
}

/// What the page asks of the core for one frame.
fn draw(player: &Player) {
    let mut view = player.view(&Scope::default());
    player.add_grid(&mut view, None);
    assert!(!state_of(player.world()).is_empty());
    assert!(!player.episodes(&view, 120).is_empty());
}

/// The work of a reader's burst with its frames, and of the story that the tool prints.
fn work(start: &Player, requests: usize, after: &str) -> [u64; 3] {
    let mut player = start.clone();
    count(|| {
        for _ in 0..requests {
            run(&mut player, "request leader");
        }
        draw(&player);
        for line in after.lines() {
            run(&mut player, line);
            draw(&player);
        }
        let mut narration = Narration::new();
        player.run_to_end(None, |player| drop(narration.go_on(player)));
    })
}

fn assert_linear(protocol: &str) {
    let few = sample::size(30, 300);
    for (name, before, after) in bursts::BURSTS {
        let (start, _) = play(&bursts::cluster(protocol, before));
        // The work of an idle cluster would hide a square.
        let [idle, few, many] =
            [1, 1 + few, 1 + 10 * few].map(|requests| work(&start, requests, after));
        for (place, measure) in MEASURES.iter().enumerate() {
            let [few, many] = [few, many].map(|work| work[place].saturating_sub(idle[place]));
            assert!(
                many <= MAX_RATIO * few,
                "{protocol}, {name}: {few} and {many} {measure}"
            );
        }
    }
}

#[test]
fn a_burst_costs_linear_work_under_raft() {
    assert_linear("raft");
}

#[test]
fn a_burst_costs_linear_work_under_zab() {
    assert_linear("zab");
}

#[test]
fn a_burst_costs_linear_work_under_etcd() {
    assert_linear("etcd");
}

/// Each crash lengthens the log by the clients' reconnections, and a restarted server needs the state after all of it.
#[test]
fn leader_crashes_with_clients_cost_linear_work_under_raft() {
    let crash = |player: &mut Player| {
        let leader = leader_of(player.world()).unwrap();
        run(player, &format!("crash {leader}"));
        player.advance(Duration::from_secs(1));
        run(player, "restart all");
        player.advance(Duration::from_millis(400));
    };
    let work = |entries: usize| {
        let writes =
            ("client A set /a x; ".repeat(50) + "until client A idle; ").repeat(entries / 50);
        let (mut player, _) = play(&format!(
            "servers 3; until leader; client A create /a; {writes}until caught up"
        ));
        // The first command after a script has a cost of its own, which grows with the script.
        crash(&mut player);
        let work = count(|| (0..4).for_each(|_| crash(&mut player)));
        let servers = player.world().nodes().iter();
        let states: Vec<_> = servers
            .map(|node| node.server().unwrap().service())
            .collect();
        assert!(states.iter().all(|state| *state == states[0]));
        work
    };
    let (short, long) = (work(1_100), work(4_400));
    for (place, measure) in MEASURES.iter().enumerate() {
        let (short, long) = (short[place], long[place]);
        assert!(long < 2 * short, "{short} and {long} {measure}");
    }
}
