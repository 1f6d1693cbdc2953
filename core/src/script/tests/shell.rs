//! The lines of `zkCli.sh`, data by size, and standing orders for the network.

use super::given::played;
use crate::history::Player;
use crate::ids::ClientId;
use crate::script::{Command, Step, parse, parse_command};
use crate::time::Duration;
use crate::view::{digest_of, state_of, suggestions_of};
use crate::zookeeper::ErrorCode;

#[test]
fn a_line_is_recorded_as_the_command_that_it_stands_for() {
    #[rustfmt::skip]
    let cases = [
        ("create -e -s /a/n- hi", "client A create /a/n- \"hi\" ephemeral sequential"),
        ("create /a -c", "client A create /a container"),
        ("create -s -t 1500 /a 'x' world:anyone:r", "client A create /a \"x\" ttl 1.5s sequential acl world:anyone:r"),
        ("create /a host:80/x", "client A create /a \"host:80/x\""),
        ("create /a \u{201c}b\u{201d}", "client A create /a \"b\""),
        ("set -v 3 /a -5", "client A set /a \"-5\" version 3"),
        ("set /a x -v -1", "client A set /a \"x\""),
        ("ls -s -w /", "client A children / watch"),
        ("ls -w -R /", "client A ls -R -w /"),
        ("get -w -s /a", "client A get /a watch"),
        ("stat -w /a", "client A exists /a watch"),
        ("delete -v 2 /a", "client A delete /a version 2"),
        ("getAllChildrenNumber /a", "client A descendants /a"),
        ("addWatch /a", "client A addwatch /a recursive"),
        ("addWatch -m PERSISTENT /a", "client A addwatch /a"),
        ("removewatches /a -d", "client A removewatch /a data"),
        ("client B deleteall /a", "client B deleteall /a"),
        ("deleteall /a -b 10", "client A deleteall /a"),
        ("client B deleteall -b 1000 /a", "client B deleteall /a"),
        ("client B create -e /a", "client B create /a ephemeral"),
        ("client B create /a -e", "client B create /a \"-e\""),
        ("client B create /a size", "client B create /a \"size\""),
        ("client B create /a size ephemeral", "client B create /a \"size\" ephemeral"),
        ("client B create /a size 10 kB ephemeral", "client B create /a size 10kB ephemeral"),
        ("client B set /a size 1.5KiB version 1", "client B set /a size 1536B version 1"),
        ("ls /a true", "client A children /a watch"),
        ("client B stat /a watch", "client B exists /a watch"),
        ("quit", "client A close"),
        ("create -es /a k=v", "client A create /a \"k=v\" ephemeral sequential"),
        ("set /a 'two words'", "client A set /a \"two words\""),
        ("client B set /a {\"a\":1} # JSON", r#"client B set /a "{\"a\":1}""#),
        (r"set /a 'C:\temp'", r#"client A set /a "C:\\temp""#),
        ("addauth digest a:p@ss!", "client A addauth digest \"a:p@ss!\""),
        ("removewatches /a -r", "client A removewatch /a recursive"),
        ("removewatches /a -l -p", "client A removewatches -p -l /a"),
        ("create \u{2013}e /a k=v", "client A create /a \"k=v\" ephemeral"),
        ("set -v0 /a x", "client A set /a \"x\" version 0"),
        ("set -b /a aGk=", "client A set /a \"hi\""),
        ("setAcl /a world:anyone:", "client A setacl /a world:anyone:"),
        ("set /a size 3B", "client A set /a \"xxx\""),
    ];
    for (typed, recorded) in cases {
        let command = parse_command(typed).unwrap_or_else(|error| panic!("{typed}: {error}"));
        assert_eq!(command.to_string(), recorded);
        assert_eq!(parse_command(recorded), Ok(command));
    }
}

#[test]
fn unquoted_data_beyond_the_limit_names_the_limit() {
    let line = format!("create /a k={}", "v".repeat(2_000_000));
    let error = parse_command(&line).unwrap_err().to_string();
    assert!(error.contains("the data of a znode"), "{error:.200}");
}

#[test]
fn a_wrong_line_is_refused_at_its_place() {
    for (line, column, reason) in [
        ("create -c -e /a", 11, "cannot be combined"),
        ("create /a -x", 11, "\"-e\""),
        ("rmr /a", 1, "\"deleteall /a\""),
        ("ls2 /a", 1, "\"ls -s /a\""),
        ("set /a x 3", 10, "\"set -v 3 /a x\""),
        ("delete /a 3", 11, "\"delete -v 3 /a\""),
        (
            "create /a x ephemeral",
            13,
            "\"client A create /a x ephemeral\"",
        ),
        ("connect localhost:2182", 1, "\"client A connect S2\""),
        (
            "reconfig -remove 3 -add server.2=h:1:2;3",
            1,
            "\"client A reconfig joining S2 leaving S3\"",
        ),
        ("setquota -n 2 /a", 1, "\"getAllChildrenNumber /a\""),
        ("deleteall /a -b", 16, "a batch size"),
        ("dataDir=/var/lib/zookeeper", 1, "leave this line out"),
        ("server.1=zoo1:2888:3888", 1, "\"servers 3\""),
        ("ls", 3, "a path"),
        ("set /a", 7, "data"),
        ("set /a 'b c", 8, "closing quote"),
        ("create /a size 2MB", 16, "at most 1048576 bytes"),
        (
            "create /a size 99999999999999999999GB",
            16,
            "at most 1048576 bytes",
        ),
        ("create /a size 0.5B", 16, "finer than a byte"),
        ("create /a size 10", 16, "a size such as"),
        ("link A loss 5%", 8, "\"latency\""),
    ] {
        let error = parse_command(line).expect_err(line);
        assert_eq!(error.column, column, "{line}: {error}");
        assert!(error.to_string().contains(reason), "{line}: {error}");
    }
}

#[test]
fn a_line_that_the_real_shell_reads_differently_gets_a_warning() {
    for (line, warnings) in [
        ("create /c #fff", 1),
        ("create /c # a comment", 0),
        (r#"create /c "C:\temp\new""#, 1),
        (r#"create /c "say \"hi\"""#, 0),
        ("ls / false", 1),
        ("deleteall /a -b 10", 1),
        ("deleteall /a -b 1000", 0),
        ("printwatches on", 1),
    ] {
        assert_eq!(
            Player::open(line).unwrap().warnings().len(),
            warnings,
            "{line}"
        );
    }
}

#[test]
fn set_is_a_setting_before_a_name_and_a_write_before_a_path() {
    let script = parse("set latency 5ms\nset /a 1\nset -v 0 /a 2").unwrap();
    assert_eq!((script.header.settings.len(), script.steps.len()), (1, 2));
    assert!(matches!(
        script.steps[0].value,
        Step::Command {
            command: Command::Client { .. },
            ..
        }
    ));
}

fn last_walk(player: &Player) -> Option<Result<String, ErrorCode>> {
    let client = player.world().client(ClientId::from_letter('A')?)?;
    let outcome = client.process().walks().next_back()?.outcome()?;
    Some(outcome.map(|paths| paths.join(" ")))
}

#[test]
fn a_subtree_is_listed_and_deleted_by_ordinary_requests() {
    for protocol in ["protocol raft", "protocol zab"] {
        let mut player = played(
            protocol,
            "until leader; create /a; create /a/b; create /a/b/c; create /a/d; create /ab; ls -R /a; until client A idle",
        );
        assert_eq!(last_walk(&player), Some(Ok("/a /a/b /a/d /a/b/c".into())));
        for line in [
            "pause A",
            "deleteall /a",
            "resume A",
            "wait 200ms",
            "expect znode /ab and not znode /a",
            "deleteall /a",
            "wait 50ms",
        ] {
            player.run(line).unwrap();
        }
        assert_eq!(last_walk(&player), Some(Err(ErrorCode::NoNode)));
        assert_replays(player);
    }
}

fn assert_replays(mut player: Player) {
    let mut replay = Player::open(&player.script()).unwrap();
    replay.advance(Duration::from_secs(60));
    assert_eq!(replay.failures(), []);
    assert_eq!(digest_of(replay.world()), digest_of(player.world()));
}

#[test]
fn messages_are_dropped_by_kind_once_or_until_further_notice() {
    assert_replays(played(
        "servers 3",
        "timeout S1; until message RequestVote S1 -> S3; drop RequestVote S1 -> S3; \
         expect message RequestVote S1 -> S2 and not message RequestVote S1 -> S3; \
         drop all AppendEntries S1 -> S2; until S1 committed 1; wait 100ms; expect S2 log = 0 and S3 log = 1; \
         heal all; until S2 log 1 within 1s",
    ));
    assert_replays(played(
        "protocol zab; servers 3",
        "drop all LEADERINFO; wait 2s; expect not S1 serving; drop none; until S1 serving",
    ));
}

#[test]
fn one_client_has_a_latency_of_its_own() {
    assert_replays(played(
        "servers 3",
        "until leader; link A latency 50ms; client A; client B; until client A idle and client B idle; \
         client A get /; client B get /; wait 99ms; expect client B idle and not client A idle; wait 1ms; \
         expect client A idle; link A normal; wait 60ms; get /; until client A idle within 12ms",
    ));
}

#[test]
fn the_state_line_names_what_is_dropped_and_offers_to_end_it() {
    let player = played(
        "servers 3",
        "drop all RequestVote; drop all PreVote S1 -> S2; wait 1s",
    );
    assert_eq!(
        state_of(player.world())[1].to_string(),
        "The network loses every RequestVote and every PreVote from S1 to S2."
    );
    assert_eq!(suggestions_of(player.world())[0].line, "drop none");
}

#[test]
fn large_data_are_stored_whole_and_told_by_their_size() {
    let player = played(
        "servers 3",
        "until leader; create /a size 10kB; get /a; until client A idle",
    );
    let client = player
        .world()
        .client(ClientId::from_letter('A').unwrap())
        .unwrap();
    let read = client.process().operations().next_back().unwrap();
    let told = read.answer.clone().unwrap().1.unwrap().to_string();
    assert_eq!(
        told,
        format!("\"{}\"… (10000 bytes) version 0", "x".repeat(100))
    );
}
