//! What the tool and the page say about sessions, watches and Zab's phases. Both tell the same events.

use quorumscope_core::history::Player;
use quorumscope_core::view::{Scope, state_of, suggestions_of};

use crate::play::{assert_passes, play};

const ZAB: &str = "protocol zab; servers 3; until S3 leader and S1 serving and S2 serving";

/// The rows of the page's story, each with its reason.
fn rows(player: &Player) -> Vec<String> {
    let episodes = player.episodes(&player.view(&Scope::default()), 200);
    let lines = episodes.into_iter().map(|episode| episode.row.line);
    lines
        .map(|line| format!("{}: {}", line.text, line.why.unwrap_or_default()))
        .collect()
}

/// Runs a script, and returns the tool's lines and the page's rows.
fn told(script: &str) -> (Player, String, String) {
    let (player, lines) = play(script);
    assert_eq!(player.failures().len(), 0, "{script}\n{lines}");
    let rows = rows(&player).join("\n");
    (player, lines, rows)
}

#[track_caller]
fn assert_says(text: &str, words: &str) {
    assert!(text.contains(words), "{words}\n{text}");
}

fn state_line(player: &Player) -> String {
    let sentences = state_of(player.world());
    let shown: Vec<_> = sentences.iter().take(2).map(ToString::to_string).collect();
    shown.join(" ")
}

#[test]
fn a_server_counts_the_clients_of_each_event() {
    let (_, lines, _) = told(&format!(
        "{ZAB}; client A open S1; client B open S1; client A create /ü; client A create /ü/x; until client A idle; \
         client A children /ü watch; client A get /ü/x watch; client B get /ü/x watch; until client B idle; \
         client A delete /ü/x; until client A idle"
    ));
    assert_says(&lines, "S1 tells 2 clients with watches: NodeDeleted /ü/x");
    assert_says(
        &lines,
        "S1 tells a client with a watch: NodeChildrenChanged /ü",
    );
}

#[test]
fn a_path_keeps_its_letters_in_every_row() {
    let (_, lines, rows) = told(&format!(
        "{ZAB}; client A open S1; client A exists /ü watch; until client A idle; crash S1; until client A at S2 or client A at S3; \
         client B recipe lock /ü; until client B holds /ü; client B release /ü; wait 200ms"
    ));
    assert_says(&rows, "A's watch on /ü fires");
    assert!(!(lines + &rows).contains("\\u{"), "{rows}");
}

#[test]
fn a_server_that_knows_its_leader_names_the_phase_that_keeps_clients_out() {
    for (message, phase) in [
        ("FOLLOWERINFO S1 -> S3", "discovery and synchronisation"),
        ("NEWLEADER S3 -> S1", "synchronisation"),
    ] {
        let (_, lines, _) = told(&format!(
            "{ZAB}; crash S1; disk S1 250ms; restart S1; until message {message}; wait 15ms; client A open S1; wait 15ms"
        ));
        let reason = format!("S1 closed the connection: it has not finished {phase} yet");
        assert_says(&lines, &reason);
    }
}

#[test]
fn an_expiry_names_the_server_that_has_heard_the_client() {
    let unreported = "S1 has heard from the client, but could not report that";
    for (fault, is_heard) in [("cut S1 S2; cut S1 S3", true), ("pause A", false)] {
        let (_, lines, rows) = told(&format!(
            "protocol zab; servers 3; set sync-limit 10; until S3 leader and S1 serving; client A open S1; \
             client A create /a ephemeral; until client A idle; {fault}; until not znode /a on S3"
        ));
        assert_eq!(lines.contains(unreported), is_heard, "{lines}");
        assert_eq!(rows.contains(unreported), is_heard, "{rows}");
    }
}

#[test]
fn an_expiry_that_a_new_epoch_commits_is_told_once() {
    let (_, lines, rows) = told(&format!(
        "{ZAB}; client A create /worker ephemeral; until client A idle and caught up; client A kill; \
         until message PROPOSAL; wait 16ms; crash S3; until leader; expect not znode /worker; \
         wait 100ms; crash leader; restart all; until leader"
    ));
    let end = "A's session ends, and its ephemeral znode /worker is deleted";
    assert_eq!(rows.matches(end).count(), 1, "{rows}");
    assert_eq!(lines.matches("S2 ends session").count(), 1, "{lines}");
}

#[test]
fn a_restarted_client_is_told_that_its_old_session_is_in_the_way() {
    let created = format!("{ZAB}; client A create /a ephemeral; until client A idle");
    let (player, lines, rows) = told(&format!(
        "{created}; client A kill; client A open; client A create /a; until client A idle"
    ));
    let reason = "the znode belongs to A's old session, and is deleted when that session expires";
    assert_says(&lines, reason);
    assert_says(&rows, reason);
    assert_says(&state_line(&player), "A's old session still owns /a");
    let (_, lines, _) = told(&format!(
        "{created}; client B create /a; until client B idle"
    ));
    assert_says(&lines, "a znode of that name exists already");
}

#[test]
fn a_client_that_is_ahead_of_every_server_is_told_both_zxids_and_a_way_out() {
    let (player, lines) = play(&format!(
        "{ZAB}; client A create /a; until client A idle and caught up; crash S1; crash S2; crash S3; \
         wipe S1; wipe S2; wipe S3; expect violated committed_log_durability; restart all; until leader; wait 1s"
    ));
    assert_says(
        &lines,
        "A has seen zxid 0x100000002, and S3 has only 0x100000000",
    );
    let rows = rows(&player).join("\n");
    let refusal =
        "refuses A: A has seen zxid 0x100000002, and no running server has more than 0x100000000";
    assert_eq!(rows.matches(refusal).count(), 1, "{rows}");
    assert_says(&state_line(&player), "A has seen zxid 0x100000002");
    assert_eq!(suggestions_of(player.world())[0].line, "client A close");
}

#[test]
fn a_new_leader_restarts_the_timers_in_the_tool_and_in_the_page() {
    let outage = "crash S1; crash S2; crash S3; wait 3s; restart all";
    for (protocol, fault) in [
        ("raft", "crash leader"),
        ("zab", "crash leader"),
        ("raft", outage),
    ] {
        let (_, lines, rows) = told(&format!(
            "protocol {protocol}; servers 3; until leader; client A create /a; until client A idle; wait 100ms; \
             {fault}; until leader"
        ));
        for text in [lines, rows] {
            let renewals = text.matches("The timeout of A's session starts anew");
            assert_eq!(renewals.count(), 1, "{text}");
        }
    }
}

#[test]
fn the_bounds_of_session_timeouts_can_be_set() {
    for protocol in ["raft", "zab"] {
        let header = format!(
            "protocol {protocol}; servers 3; set min-session-timeout 1s; set max-session-timeout 4s; until leader"
        );
        for (asked, granted, bound) in [("90s", 4_000, "max"), ("300ms", 1_000, "min")] {
            let (_, lines, _) = told(&format!(
                "{header}; client A open timeout {asked}; client A create /a ephemeral; until client A idle; \
                 client A kill; wait {}ms; expect znode /a; wait 500ms; expect not znode /a",
                granted - 100
            ));
            assert_says(&lines, &format!("a session timeout of {granted} ms"));
            assert_says(&lines, &format!("the servers' {bound}-session-timeout"));
        }
    }
    let errors = Player::open("set min-session-timeout 3s").err().unwrap();
    assert_says(&errors.to_string(), "is above the longest");
}

#[test]
fn a_given_log_may_have_zxids_as_zookeeper_writes_them() {
    let header = |log: &str| {
        let player = Player::open(&format!(
            "protocol zab\nservers 3\ngiven S1 S2 S3 log {log}"
        ));
        (player.map(|player| player.header().clone())).map_err(|errors| errors.to_string())
    };
    let by_epochs = header("5 5:x=1 10").unwrap();
    assert_eq!(
        header("0x500000001 0x500000002:x=1 0xa00000001"),
        Ok(by_epochs)
    );
    let gap = header("0x500000001 0x500000003").unwrap_err();
    assert_says(&gap, "this one is 0x500000002, not 0x500000003");
}

#[test]
fn a_sync_at_a_replaced_leader_is_not_called_a_catching_up() {
    let (_, lines, rows) = told(include_str!("../../scenarios/zab-sync-at-old-leader.scope"));
    assert_says(&rows, "A syncs with a leader that has been replaced");
    assert_says(&lines, "So A's next read may be stale");
    let (_, _, rows) = told(&format!("{ZAB}; client A sync /; until client A idle"));
    assert_says(&rows, "A syncs: its server has caught up with the leader");
}

/// Whether a row names a client as its subject, alone or among others, and has one of these verbs.
fn tells(row: &str, client: char, verbs: [&str; 2]) -> bool {
    let subject = verbs.iter().find_map(|verb| row.split_once(verb));
    subject.is_some_and(|(subject, _)| subject.contains(client))
}

#[test]
fn no_client_reconnects_before_it_has_lost_its_connection() {
    // C leaves its crashed server at once. B notices its paused server only after C is back.
    let (player, ..) = told(
        "servers 5; timeout S1; wait 200ms; client B open S2; client B servers S2 S4; \
         client C open S3; client C servers S3 S4; until client B connected and client C connected; \
         crash S3; pause S2; until client B at S4; wait 50ms",
    );
    let rows = rows(&player);
    let place = |verbs| rows.iter().position(|row| tells(row, 'B', verbs)).unwrap();
    let loss = place([" loses its connection", " lose their connections"]);
    assert!(loss < place([" continues its", " reconnect"]), "{rows:#?}");
}

#[test]
fn a_lock_is_given_up_before_the_next_client_holds_it() {
    let (player, lines, _) = told(
        "servers 3; timeout S1; wait 200ms; client A open S2 timeout 2s; client B open S1; \
         client A recipe lock /m; until client A holds /m; client B recipe lock /m; wait 200ms; \
         link S1 -> S2 latency 80ms; client A release /m; wait 400ms",
    );
    assert!(lines.find("B lock /m: holds").unwrap() < lines.find("A lock /m: done").unwrap());
    let rows = rows(&player);
    let place = |words| rows.iter().position(|row| row.starts_with(words)).unwrap();
    assert!(place("A gives up") < place("B holds"), "{rows:#?}");
}

#[test]
fn only_a_holder_may_have_lost_something_with_its_connection() {
    let (_, lines, _) = told(&format!(
        "{ZAB}; client A open S1; client B open S1; client A recipe lock /m; until client A holds /m; \
         client B recipe lock /m; wait 200ms; crash S1; wait 20ms"
    ));
    assert_says(
        &lines,
        "A lock /m: has lost its connection, and maybe what it held",
    );
    assert_says(&(lines + "\n"), "B lock /m: has lost its connection\n");
}

#[test]
fn a_member_that_hears_nobody_is_named_as_the_reason_why_no_session_expires() {
    let deaf = "servers 3; timeout S1; client A create /a ephemeral; until client A idle; cut S1 -> S3; cut S2 -> S3";
    for wait in (1_000..1_400).step_by(50) {
        let (player, ..) = told(&format!("{deaf}; wait 300ms; client A kill; wait {wait}ms"));
        assert_says(
            &state_line(&player),
            "Each election restarts the sessions' timers",
        );
        let mut all = state_of(player.world()).into_iter();
        assert!(all.all(|sentence| !sentence.to_string().contains("expires within")));
        assert_eq!(suggestions_of(player.world())[0].line, "heal all");
    }
    assert_passes(&format!(
        "{deaf}; client A kill; wait 1s; heal all; until not znode /a"
    ));
}
