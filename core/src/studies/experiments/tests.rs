//! The three shapes, the remedies, the engine's limits, and random runs under load.

mod random;

use super::*;
use crate::base::sample;
use crate::history::Player;
use crate::script::Script;
use crate::sim::World;
use crate::time::Duration;

const STORM: &str = EXAMPLES[2].script;

fn samples(sweep: &Sweep) -> Vec<Sample> {
    let runs = 0..sweep.runs();
    runs.map(|run| sweep.start(run).finish()).collect()
}

/// The median of each point, in whole units.
fn medians(script: &str, words: &str) -> Vec<u64> {
    let sweep = Sweep::new(script, words).unwrap();
    let summaries = sweep.summaries(&samples(&sweep)).into_iter();
    summaries
        .map(|it| it.unwrap().median.thousandths() / 1_000)
        .collect()
}

/// The player at the end of a script whose lines all hold.
fn played(script: &str) -> Player {
    let mut player = Player::open(&format!("{script}\npause")).unwrap();
    player.advance(Duration::from_secs(60));
    assert_eq!(player.failures(), []);
    assert!(player.waiting().is_some(), "the run has halted");
    player
}

fn said(world: &World) -> Vec<String> {
    crate::view::load::state_line(world)
        .iter()
        .map(ToString::to_string)
        .collect()
}

#[test]
fn reads_rise_and_writes_fall_from_3_to_13_servers() {
    let words = "throughput by servers 3 7 13 and load-writes 0% 100% seeds 1";
    let rates = medians(EXAMPLES[0].script, words);
    let (reads, writes) = rates.split_at(3);
    // A request costs 2 ms, so a server answers 500 a second at most.
    for (rate, servers) in reads.iter().zip([3, 7, 13]) {
        assert!((400 * servers..=505 * servers).contains(rate), "{rates:?}");
    }
    assert!(writes.is_sorted_by(|a, b| *a * 4 > *b * 5), "{rates:?}");
    assert!(writes[0] < reads[0] && writes[2] > 0, "{rates:?}");
}

#[test]
fn downtime_is_shortest_with_a_moderate_spread_of_timeouts() {
    let words =
        "downtime by election-timeout 150ms..150ms 150ms..151ms 150ms..200ms 150ms..900ms seeds 9";
    let script = EXAMPLES[1].script.replace("within 10s", "within 4s");
    let [none, tiny, moderate, wide] = medians(&script, words)[..] else {
        panic!("there are four points");
    };
    assert!(none > 2_000 && none > tiny, "{none} {tiny}");
    assert!(tiny > 2 * moderate, "{tiny} {moderate}");
    assert!(moderate < 200 && moderate < wide, "{moderate} {wide}");
}

#[test]
fn retries_keep_the_service_down_after_the_fault_and_each_remedy_cures_that() {
    let served =
        |script: &str, setting: &str| medians(script, &format!("served by {setting} seeds 1"));
    assert_eq!(served(STORM, "protocol raft zab"), [0, 0]);
    let without_fault = STORM.replace("pause S", "# ").replace("restart all", "");
    assert!(served(&without_fault, "retry-backoff 0ms")[0] >= 95);
    for remedy in sample::every(
        2,
        [
            "retry-backoff 2s",
            "retry-budget 10%",
            "queue-limit 20",
            "drop-abandoned on",
        ],
    ) {
        let share = served(STORM, remedy)[0];
        assert!(share >= 90, "{remedy}: {share}%");
    }
}

#[test]
fn stopping_the_load_ends_an_overload_and_the_state_line_tells_each_stage() {
    let storm = STORM.replace("wait 5s\nwait 2s", "wait 3s");
    let player = played(&format!("{storm}expect overloaded and not load served"));
    let view = load_of(player.world());
    let waiting: usize = view.queues.iter().map(|it| it.waiting).sum();
    let abandoned: usize = view.queues.iter().map(|it| it.abandoned).sum();
    assert!(waiting > abandoned && abandoned > 300, "{view:?}");
    assert_eq!(
        view.state[0].to_string(),
        format!(
            "S1, S2 and S3 are overloaded. Clients have given up on {abandoned} of {waiting} waiting requests."
        )
    );
    assert!(
        view.state[1]
            .to_string()
            .ends_with("and 0 answers in time.")
    );
    assert!(view.queues.iter().all(|it| it.busy >= 99), "{view:?}");

    let stopped = format!("{storm}load 0\nuntil not overloaded");
    assert_eq!(said(played(&stopped).world())[0], "The load is stopped.");
    let player = played(&format!("{stopped}\nload 300\nuntil load served for 1s"));
    let busy = load_of(player.world()).queues[0].busy;
    assert!((35..65).contains(&busy), "{busy}");
}

#[test]
fn a_crashed_server_is_not_the_busiest() {
    let script = "servers 1\nset request-cost 1ms\nset load 300\nuntil load served\n";
    let has_busiest = |script: &str| said(played(script).world()).concat().contains("busiest");
    assert!(has_busiest(script));
    assert!(!has_busiest(&format!("{script}crash S1\nwait 100ms")));
}

#[test]
fn a_client_with_a_letter_pays_the_costs_and_a_timer_does_not() {
    let script = "servers 3\nset latency 1ms\nset client-latency 1ms\nuntil leader\nclient A open leader\n\
                  until client A idle\nclient A get /\nclient A get /\nuntil client A idle";
    assert_eq!(
        medians(script, "time by request-cost 0ms 7ms seeds 1"),
        [2, 16]
    );
    // The candidate sends two requests. A voter receives one and answers, and the candidate receives the answer.
    let election = "servers 3\nset latency 1ms\nset storage 0ms\ntimeout S1\nuntil S1 leader";
    assert_eq!(
        medians(election, "time by message-cost 0ms 3ms seeds 1"),
        [2, 9]
    );
}

#[test]
fn a_run_under_load_replays_from_its_recording_and_seeks_to_the_same_state() {
    let mut player = played("servers 3\nuntil leader\nload 100\nwait 1s\ncrash leader\nwait 1s");
    let recording = player.script();
    let (end, digest) = (player.now(), player.world().digest());
    assert!(player.world().load().unwrap().counts().answered > 100);
    let mut again = Player::open(&recording).unwrap();
    again.advance(end.since(crate::time::Time::ZERO));
    assert_eq!(
        (again.failures(), again.world().digest()),
        (&[][..], digest)
    );
    player.seek(end - Duration::from_millis(700));
    assert_ne!(player.world().digest(), digest);
    player.seek(end);
    assert_eq!(player.world().digest(), digest);
}

#[test]
fn the_script_of_a_point_is_the_run_that_was_measured() {
    let sweep = Sweep::new(EXAMPLES[1].script, "time by servers 3 7 seeds 5..8").unwrap();
    let sample = sweep.start(3).finish();
    let script: Script = sweep.script(3);
    assert_eq!((script.header.servers, script.header.seed), (7, 6));
    let mut player = Player::open(&script.to_string()).unwrap();
    player.set_up();
    let start = player.now();
    player.advance(Duration::from_secs(60));
    let took = player.now().since(start).as_micros();
    assert_eq!(sample.amount.map(Amount::thousandths), Some(took));

    let mut run = sweep.start(3);
    let sliced = std::iter::repeat_with(|| run.go_on(7)).flatten().next();
    assert_eq!(sliced, Some(sample));
}

#[test]
fn the_csv_says_how_each_run_ended() {
    let script = "wait 1s\ncrash S1\ncrash S2\nuntil leader within 1500ms";
    let sweep = Sweep::new(script, "downtime by servers 3 seeds 1").unwrap();
    let row = |sweep: &Sweep| sweep.csv_row(&sweep.start(0).finish());
    assert_eq!(sweep.csv_header(), "run,servers,seed,downtime_ms,outcome\n");
    assert_eq!(row(&sweep), "0,3,1,1500,timed out\n");
    let sweep = Sweep::new("restart S1\nwait 1s", "time by heartbeat 20 ms").unwrap();
    assert_eq!(
        row(&sweep),
        "0,20ms,1,,failed: `restart S1` is refused: S1 is up; only a crashed server can be restarted\n"
    );
    let sweep = Sweep::new("expect S1 leader\nwait 1s", "time by persist_vote off").unwrap();
    assert_eq!(sweep.script(0).header.rules_off, ["persist_vote"]);
    assert_eq!(
        row(&sweep),
        "0,off,1,,\"failed: expected S1 leader, but S1 is up as follower\"\n"
    );
}

#[test]
fn an_impossible_sweep_is_refused_with_its_reason() {
    let many = format!("time by servers{}", " 3".repeat(MAX_VALUES + 1));
    for (script, words, reason) in [
        ("wait 1s", "", "names a measure"),
        (
            "wait 1s",
            "dowtime by servers 3",
            "did you mean `downtime`?",
        ),
        (
            "wait 1s",
            "time by servers",
            "needs a setting and its values",
        ),
        (
            "wait 1s",
            "time by hartbeat 1ms",
            "did you mean \"heartbeat\"?",
        ),
        (
            "wait 1s",
            "time by servers 3 100",
            "with servers 100: the number of servers must be from 1 to 99",
        ),
        ("wait 1s", "time by load 1,000", "with load 1,000"),
        (
            "crash S5\nwait 1s",
            "time by servers 5 3",
            "with servers 3: ",
        ),
        ("wait 1s", "time by seed 1 2", "`seeds 20`"),
        ("wait 1s", "time by servers 3 seeds 0", "a count above 0"),
        (
            "wait 1s",
            "time by servers 3 seeds 1 2",
            "`seeds` comes last",
        ),
        ("wait 1s", "time by servers 3 and servers 5", "twice"),
        (
            "wait 1s",
            "time by servers 3 5 seeds 50001",
            "100002 runs, but the limit is 100000",
        ),
        (
            "wait 1s",
            "time by servers 3 5 seeds 0..18446744073709551615",
            "the limit is 100000",
        ),
        ("wait 1s", &many, "32 at most"),
        (
            "wait 3601s",
            "time by servers 3",
            "the limit for a sweep is 3600s",
        ),
        ("crash S1", "time by servers 3", "this script has none"),
        ("wait 1s", "throughput by servers 3", "needs a load"),
        (
            "protocol 2pc\nwait 1s",
            "downtime by servers 3",
            "2pc has none",
        ),
        ("protocol etcd\nwait 1s", "time by load 3", "with load 3: "),
    ] {
        let error = Sweep::new(script, words).unwrap_err().to_string();
        assert!(error.contains(reason), "{words}: {error}");
    }
    for example in EXAMPLES {
        Sweep::new(example.script, example.sweep).unwrap();
    }
}

#[test]
fn the_manual_has_every_setting_condition_and_measure() {
    let page = include_str!("../../../../docs/reference/load-and-sweeps.md");
    let spec = crate::script::Protocol::default().spec();
    let settings = spec.settings.iter().map(|it| it.name);
    let conditions = spec.conditions.iter().map(|it| it.name);
    let measures = Measure::ALL.iter().map(|it| it.name());
    for name in settings.chain(conditions).chain(measures) {
        assert!(page.contains(&format!("| `{name}` |")), "{name}");
    }
}
