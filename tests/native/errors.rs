//! A line that fails says what is so, or which line was meant.

use quorumscope_core::history::Player;
use quorumscope_core::script::parse;

use crate::play::{assert_passes, failures};

const WRITTEN: &str =
    "servers 3; timeout S1; until S1 leader; client A create /a one; until client A idle";
const RING: &str = "protocol chord; given bits 6 nodes 1 8 14 21 32 42";

#[test]
fn a_failed_condition_says_what_is_so() {
    #[rustfmt::skip]
    let cases = [
        (WRITTEN, "expect znode /a = \"two\"", "but /a holds \"one\" on S1"),
        (WRITTEN, "expect not znode /a", "but /a holds \"one\" on S1"),
        (WRITTEN, "expect znode /b", "but S1 has no znode /b (its parent has a)"),
        (WRITTEN, "expect S1 term = 7 and S2 up and S3 crashed", "but S1 has term 1; S3 is up as follower"),
        (WRITTEN, "expect S1 entry 1 term 4", "but entry 1 of S1 has term 1"),
        (WRITTEN, "expect no leader", "but S1 leads"),
        (WRITTEN, "expect client A answered NONODE", "but `create /a` of A was answered with /a"),
        (&format!("{WRITTEN}; client A get /a; client A kill"), "expect client A connected", "but A is killed, and has no answer to `get /a`"),
        (WRITTEN, "expect client A holds /l", "but A follows no recipe at /l"),
        (WRITTEN, "expect client A notified /a deleted", "but A has been told of no event"),
        (WRITTEN, "expect client B connected", "but client B has not started"),
        (WRITTEN, "until S2 crashed within 1s", "timed out after 1s: S2 is up as follower"),
        (WRITTEN, "until S1 leader for 2s within 1s", "S1 leader holds now, but not yet for 2s"),
        (WRITTEN, "until S1 leader for 100ms and S2 leader within 1s", "timed out after 1s: S2 is up as follower"),
        (WRITTEN, "until not (S1 leader for 5s) and S2 leader within 1s", "timed out after 1s: S2 is up as follower"),
        ("set file-server on", "expect file-server damaged", "but no file is stored"),
        (&format!("{RING}; client A open S2; client A lookup 40; until client A idle"), "expect client A path \"8\"", "the path was \"8 32\""),
        ("protocol cdn; client A get news; until client A idle; wait 20s", "expect fresh news", "expired on S2"),
        ("protocol etcd; client A put k v; until client A idle", "expect compare (version k = 2)", "k has the value v, version 1"),
        ("protocol chubby; client A; until client A safe", "expect client A jeopardy", "the session of A is safe"),
        (RING, "expect fingers S2 \"1 1 1 1 1 1\"", "14 14 14 21 32 42"),
        ("protocol etcd; client A put k v; until client A idle", "expect key k = w", "but k has the value v"),
    ];
    for (setup, line, reason) in cases {
        let said = failures(&format!("{setup}; {line}")).concat();
        assert!(said.contains(reason), "{line}: {said}");
    }
}

#[test]
fn a_guess_gets_the_lines_that_work() {
    #[rustfmt::skip]
    let guesses: [(&str, &str, &[&str]); 31] = [
        ("until leader; request leader", "until x = 1", &["until znode /x = 1"]),
        ("until leader; request leader y=5", "until y=5 on S3", &["until znode /y = 5 on S3"]),
        ("protocol etcd; until leader; request leader", "until x=1", &["until key x = 1"]),
        ("crash S1", "start S1", &["restart S1"]),
        ("protocol zab", "observers 2", &["set observers 2"]),
        ("servers 3", "kill S1", &["crash S1"]),
        ("servers 3", "at 1s stop S1", &["at 1s crash S1"]),
        ("servers 3", "sleep 1s", &["wait 1s"]),
        ("servers 3; until leader; wait 1s", "remove S3", &["reconfigure S1 S2"]),
        ("protocol etcd; until leader", "remove S3", &["member remove S3"]),
        ("servers 3; until leader; wait 1s", "reconfig -add S4", &["add S4", "reconfigure S1 S2 S3 S4"]),
        ("servers 3", "A create /a", &["client A create /a"]),
        ("servers 3", "client A lock /l", &["client A recipe lock /l"]),
        ("servers 3", "set tickTime 2000", &["set tick 2000ms"]),
        ("servers 3", "tickTime=2000", &["set tick 2000ms"]),
        ("protocol zab", "syncLimit=2", &["set sync-limit 2"]),
        ("protocol zab", "set initLimit = 10", &["set init-limit 10"]),
        ("protocol zab", "autopurge.snapRetainCount=3", &["set snapshots-kept 3"]),
        ("protocol zab", "reconfigEnabled=true", &["set reconfig on"]),
        ("seed 1", "initLimit=10", &["protocol zab", "set init-limit 10"]),
        ("servers 3", "crash S1 S2", &["crash S1", "crash S2"]),
        ("servers 3", "crash all", &["crash S1", "crash S2", "crash S3"]),
        ("servers 3", "link S1 latency 200ms", &["link S1 S2 latency 200ms", "link S1 S3 latency 200ms"]),
        (RING, "expect successor N1 N8", &["expect successor S1 S2"]),
        ("seed 1", "observers 2", &["protocol zab", "set observers 2"]),
        ("client C", "crash client C", &["client C kill"]),
        ("client C", "client C crash", &["client C kill"]),
        ("client C; client C kill", "restart client C", &["client C open"]),
        ("client C", "pause client C", &["pause C"]),
        ("servers 3", "crash server S1", &["crash S1"]),
        ("servers 3", "start A", &["client A open"]),
    ];
    for (setup, guess, meant) in guesses {
        let said = error_of(&format!("{setup}; {guess}"));
        let (_, suggestion) = said.split_once("did you mean").expect(&said);
        let (suggestion, _) = suggestion.split_once('?').expect(&said);
        let suggested: Vec<_> = suggestion.split('"').skip(1).step_by(2).collect();
        assert_eq!(suggested, meant, "{said}");
        assert!(said.len() < 200, "{said}");
        assert_passes(&format!("{setup}; {}", meant.join("; ")));
    }
}

#[test]
fn a_line_that_would_not_do_what_was_asked_is_not_suggested() {
    for guess in ["remove /a", "protocol etcd; set tickTime 2000", "start S9"] {
        let said = error_of(guess);
        assert!(
            ["reconfigure S", "set tick", "\"stat\"?"]
                .iter()
                .all(|wrong| !said.contains(wrong)),
            "{said}"
        );
    }
}

#[test]
fn chord_says_how_a_node_joins() {
    let said = error_of("protocol chord; servers 5; add S6");
    for line in ["servers 6", "crash S6", "restart S6"] {
        assert!(said.contains(line), "{said}");
    }
    assert_passes("protocol chord; servers 6; crash S6; wait 1s; restart S6; until joined S6");
}

#[test]
fn a_follower_can_be_hit_without_its_name() {
    for protocol in ["raft", "zab"] {
        for fault in ["crash", "pause", "isolate"] {
            assert_passes(&format!(
                "protocol {protocol}; servers 3; until leader and caught up; wait 1s; {fault} follower; until leader for 1s within 1001ms; \
                 {fault} follower; expect not quorum"
            ));
        }
    }
}

#[test]
fn a_state_of_paxos_that_cannot_arise_runs_with_a_warning() {
    let given = "protocol paxos-one\nservers 3\ngiven S1 promised 2.S3 accepted 1.S1 red\ngiven S2 promised 1.S1\ngiven S3 promised 2.S3 accepted 2.S3 ";
    for (value, warned) in [("blue", vec![5]), ("red", vec![])] {
        let run = Player::open(&format!("{given}{value}")).unwrap();
        let lines = run.located_warnings().iter().map(|warning| warning.line);
        assert_eq!(lines.collect::<Vec<_>>(), warned, "{:?}", run.warnings());
    }
}

fn error_of(script: &str) -> String {
    let errors = parse(&script.replace("; ", "\n")).expect_err(script);
    errors.to_string()
}
