//! Situations that everybody meets, and what the state line says in them; and all scenarios, in which
//! it must not contradict what else is shown.

use super::*;
use crate::base::sample;
use crate::history::{Player, Stop};
use crate::sentence::Part;
use crate::time::Duration;
use crate::view::{Scope, ServerView, View};

/// What is said after these lines.
fn said(header: &str, lines: &[&str]) -> Vec<String> {
    let mut player = Player::open(&format!("quorumscope 1\n{header}\n")).unwrap();
    for line in lines {
        player
            .run(line)
            .unwrap_or_else(|error| panic!("{line}: {error}"));
    }
    let state = state_of(player.world()).into_iter();
    state.map(|sentence| sentence.to_string()).collect()
}

/// Checks that the first sentence is this one.
fn first(header: &str, lines: &[&str], expected: &str) {
    let said = said(header, lines);
    assert_eq!(said[0], expected, "{said:#?}");
}

/// Checks that this sentence is among them.
fn among(header: &str, lines: &[&str], expected: &str) {
    let said = said(header, lines);
    assert!(
        said.iter().any(|it| it == expected),
        "{expected}: {said:#?}"
    );
}

const RAFT: &str = "seed 3";
const ZAB: &str = "protocol zab\nservers 5\nseed 3";
const A: [&str; 3] = [
    "until leader",
    "client A open leader",
    "until client A idle and caught up",
];

fn with<'a>(lines: &[&'a str]) -> Vec<&'a str> {
    [&A[..], lines].concat()
}

#[test]
fn a_client_that_is_ahead_of_its_server_is_said_to_be_refused() {
    let lines = [
        "timeout S1",
        "until S1 leader and caught up",
        "client A open S1 timeout 2s",
        "until client A idle and caught up",
        "cut S1 S3",
        "client A create /app",
        "until client A idle",
        "client A servers S3",
        "wait 20ms",
    ];
    let expected = "A tries to connect, but it has seen a newer state than S3 has, and S3 refuses such a client.";
    among("servers 3", &lines, expected);
}

#[test]
fn a_master_with_a_full_disk_is_not_said_to_lose_its_lease() {
    let lines = [
        "timeout S3",
        "until S3 leader and serving",
        "disk S3 full",
        "crash S1",
        "wait 1s",
    ];
    let expected = "S3 still has its master lease, which needs no write. But too few servers can store a new value: S1 is down, and S3 cannot write to its disk.";
    first("protocol chubby\nservers 3", &lines, expected);
}

#[test]
fn a_cell_without_a_master_tells_of_a_timer_and_promises_no_ballot() {
    let expected = "No master has a majority. S1's timer for phase 1 has at most 40 ms left.";
    first("protocol chubby\nservers 3", &["wait 10ms"], expected);
}

#[test]
fn a_cluster_without_a_leader_says_who_stands_or_whose_timer_is_next() {
    let next = "There is no leader. S3's election timer has at most 40 ms left.";
    first(RAFT, &[], next);
    let down = "No leader: S3 is down. S4's election timer has at most 90 ms left.";
    first(RAFT, &with(&["crash S3", "wait 100ms"]), down);
    let votes =
        "There is no leader. S3 stands for election in term 1 and has 1 of the 3 votes it needs.";
    first(RAFT, &["until S3 candidate"], votes);
    let at_once = "There is no leader. The election timers of S3 and S5 have at most 40 ms left.";
    first(RAFT, &["align timers"], at_once);
    let both = "There is no leader. S3 and S5 stand for election, and each needs 3 votes. S3 has 1 and S5 has 1.";
    first(
        RAFT,
        &["align timers", "until S3 candidate", "wait 2ms"],
        both,
    );
    let split = "There is no leader. The votes are split between S1 and S3, so neither has a majority. S1's election timer has at most 200 ms left.";
    first("servers 4\nseed 14", &["align timers", "wait 100ms"], split);
    first(
        ZAB,
        &["wait 5ms"],
        "There is no leader. 1 of 5 servers votes for S5, which needs 3.",
    );
}

#[test]
fn a_long_log_of_an_old_term_is_behind_and_not_shorter() {
    let lines = [
        "timeout S1",
        "until S1 leader and S1 committed 1 and caught up",
        "client A open S1",
        "until client A idle and caught up",
        "partition S1 | S2 S3",
        "client A create /a",
        "client A create /b",
        "until S1 log 4",
        "wait 2ms",
        "crash S1",
        "wait 20ms",
        "timeout S2",
        "until S2 leader and S2 committed 3 and caught up",
        "heal all",
        "crash S2",
        "restart S1",
        "wait 30ms",
        "timeout S1",
        "until S1 candidate",
    ];
    let behind = "There is no leader. S1 stands for election in term 2, but lacks a majority: S2 is down, and S1's log is behind that of S3.";
    assert!(said("servers 3\nseed 5", &lines)[0].starts_with(behind));
}

#[test]
fn an_entry_says_what_it_needs_and_whether_that_can_come() {
    let write = "client A create /app";
    let asked = with(&[write, "until S3 log 3"]);
    first(
        RAFT,
        &asked,
        "S3 can commit entry 3 when 3 of 5 servers have confirmed it. So far, S3 counts only itself.",
    );
    let crashes = [
        "crash S1",
        "crash S2",
        "crash S5",
        write,
        "until S3 log 3",
        "wait 40ms",
    ];
    let waits = "S3 cannot commit entry 3: 3 of 5 servers must confirm it, and only 2 can. S1, S2 and S5 are down.";
    first(RAFT, &with(&crashes), waits);
    let alone = with(&["partition S3 A | S1 S2 S4 S5", write, "until S3 log 3"]);
    let other = "S3 cannot commit entry 3: 3 of 5 servers must confirm it, and only 1 can. S3 reaches no other server.";
    first(RAFT, &alone, other);
    let crashes = [
        "disk S1 full",
        "disk S2 full",
        "disk S3 full",
        write,
        "wait 40ms",
    ];
    let waits = "S5 cannot commit transaction ⟨1, 2⟩: 3 of 5 servers must confirm it, and only 2 can. S1, S2 and S3 cannot write to their disks.";
    first(ZAB, &with(&crashes), waits);
}

#[test]
fn of_two_leaders_it_says_which_can_commit() {
    let parted = [
        "partition S3 S4 | S1 S2 S5",
        "until leader term 2 within 2s",
    ];
    let two = "Two leaders: S3 (term 1) reaches only S4, so it cannot commit anything. S5 (term 2) has a majority and can commit.";
    first(RAFT, &with(&parted), two);
    // The next sentence is about the other leader, too.
    let old = "S3 has not heard of S5 yet. When it does, it steps down.";
    assert_eq!(said(RAFT, &with(&parted))[1], old);
    let written = [
        "partition S3 S4 A | S1 S2 S5",
        "client A create /app",
        "until leader term 2 within 2s",
        "wait 100ms",
    ];
    let old = "S3 has not heard of S5 yet. When it does, it steps down and deletes its uncommitted entry 3.";
    assert_eq!(said(RAFT, &with(&written))[1], old);
    let parted = ["partition S5 S4 | S1 S2 S3", "wait 100ms"];
    let old = "S5 leads, but it reaches only S4. It needs 3 of 5 servers to commit anything.";
    first(ZAB, &with(&parted), old);
}

#[test]
fn without_a_majority_it_says_that_nobody_can_lead() {
    let crashes = ["crash S1", "crash S2", "crash S3", "wait 2s"];
    let none = "No leader: an election needs 3 of 5 votes, but only 2 servers can vote. S1, S2 and S3 are down.";
    first(RAFT, &with(&crashes), none);
    first(ZAB, &with(&crashes), none);
    let parted = ["crash S3", "partition S1 S2 | S4 S5", "wait 2s"];
    let none =
        "No leader: an election needs 3 of 5 votes, but cut links separate the voters. S3 is down.";
    first(RAFT, &with(&parted), none);
    let none = "No leader: an election needs 3 of 5 votes, but links that lose every message separate the voters.";
    first(ZAB, &with(&["network loss 100%", "wait 3s"]), none);
}

#[test]
fn a_calm_cluster_says_so_and_how_many_servers_it_can_lose() {
    first(RAFT, &A, "S3 leads, and every entry is committed.");
    first(ZAB, &A, "S5 leads, and every transaction is committed.");
    let one = ["crash S1", "wait 100ms"];
    among(
        RAFT,
        &with(&one),
        "S1 is down. The cluster still works, because 3 of 5 servers are enough.",
    );
    let two = ["crash S1", "pause S2", "wait 100ms"];
    let last = "S1 is down, and S2 is paused. If one more server fails, nothing can be committed.";
    first(RAFT, &with(&two), last);
    let parted = ["partition S1 S2 | S3 S4 S5", "wait 100ms"];
    let cut = "S1 and S2 are cut off from S3. 2 of 5 servers are not a majority: too few to elect a leader or commit writes.";
    first(RAFT, &with(&parted), cut);
    let parted = ["partition S1 S2 | S3 S4 S5", "until S1 candidate"];
    let vain = "S1 stands for election in term 2, but lacks a majority: it reaches only S2.";
    among(RAFT, &with(&parted), vain);
}

#[test]
fn clients_say_what_they_wait_for_and_when_their_session_ends() {
    let alone = with(&[
        "partition S3 A | S1 S2 S4 S5",
        "client A create /app",
        "wait 10ms",
    ]);
    among(
        RAFT,
        &alone,
        "A waits for an answer to create /app, but no leader has a majority.",
    );
    let replaced = with(&[
        "partition S1 S3 A | S2 S4 S5",
        "until S4 leader",
        "client A create /app",
    ]);
    among(
        RAFT,
        &replaced,
        "A waits for an answer to create /app, but S3 is cut off from the new leader S4.",
    );
    let killed = [
        "client A create /app ephemeral",
        "until client A idle",
        "client A kill",
    ];
    let ends = "A was killed. A's session timer has at most 650 ms left. If the session expires, /app is deleted.";
    first(RAFT, &with(&killed), ends);
    let kept = "A was killed. A's session timer has at most 650 ms left.";
    let off = "seed 3\noff close_deletes_ephemerals";
    first(off, &with(&killed), kept);
    let paused = "A is paused. A's session timer has at most 700 ms left.";
    first(RAFT, &with(&["pause A"]), paused);
    let cut = ["isolate A", "wait 400ms"];
    let ends = "S5 has not heard from A lately. A's session timer has at most 300 ms left.";
    among(ZAB, &with(&cut), ends);
}

#[test]
fn a_session_that_a_new_leader_has_not_applied_yet_has_not_expired() {
    let replaced = [
        "until leader",
        "client A open S1",
        "until client A idle",
        "partition S1 S2 A | S3 S4 S5",
        "until S3 leader",
    ];
    let said = said("seed 5", &replaced);
    assert!(!said.iter().any(|it| it.contains("expired")), "{said:#?}");
}

#[test]
fn a_client_of_a_server_that_is_behind_reads_an_old_state() {
    let header = "seed 3\nset session-timeout 2s";
    let behind = [
        "client B open S4",
        "until client B connected",
        "cut S3 S4",
        "client A create /app",
        "until client A idle",
    ];
    among(
        header,
        &with(&behind),
        "B is connected to S4, which has not applied entry 4 yet. If B reads now, it may see old data.",
    );
}

#[test]
fn a_lock_says_who_holds_it_and_who_waits() {
    let locks = [
        "client B open leader",
        "client A recipe lock /lock",
        "until client A holds /lock",
        "client B recipe lock /lock",
        "wait 300ms",
    ];
    let held = "A holds the lock /lock. B waits for it.";
    first(RAFT, &with(&locks), held);
    first(ZAB, &with(&locks), held);
    let late = [
        "pause A",
        "until client B holds /lock within 5s",
        "wait 50ms",
    ];
    let late = [&with(&locks)[..], &late].concat();
    let both = "A still believes that it holds the lock /lock, but its session has expired. B holds it now.";
    among(RAFT, &late, both);
    let awake = [&late[..], &["resume A", "wait 1ms"]].concat();
    let unsure = "B holds the lock /lock. A does not know whether it still holds it.";
    among(RAFT, &awake, unsure);
}

#[test]
fn a_change_of_members_and_a_server_that_catches_up_are_told() {
    let add = ["add S6", "reconfigure S1 S2 S3 S4 S5 S6"];
    among(
        RAFT,
        &with(&add),
        "S3 waits for S6 to catch up before it makes it a voter.",
    );
    let handing = "S3 is transferring leadership to S1. Meanwhile, it accepts no writes.";
    among(RAFT, &with(&["transfer S3 -> S1"]), handing);
    let late = [
        "crash S1",
        "client A create /a",
        "client A create /b",
        "until client A idle",
        "restart S1",
        "until message DIFF S5 -> S1 within 2s",
    ];
    let diff = "S1 is behind S5: it gets the missing transactions (DIFF).";
    among(ZAB, &with(&late), diff);
}

/// Whether a server leads and may propose, as the view has it.
fn leads(server: &ServerView) -> bool {
    let is_established = server.zab.as_ref().is_none_or(|zab| {
        let phase = zab.phase.map(|phase| format!("{phase:?}"));
        phase.as_deref() == Some("Broadcast")
    });
    server.up && server.role == "leader" && is_established
}

/// What a sentence says of servers that the view denies.
fn contradiction(view: &View, sentence: &Sentence) -> Option<String> {
    let text = sentence.to_string();
    let leaders = view.servers.iter().filter(|server| leads(server)).count();
    let number = if ["No leader", "No server", "There is no leader"]
        .iter()
        .any(|start| text.starts_with(start))
    {
        0
    } else if text.starts_with("Two leaders") {
        2
    } else {
        leaders
    };
    if number != leaders {
        return Some(format!("{leaders} servers lead"));
    }
    let mut named = Vec::new();
    for part in &sentence.parts {
        match part {
            Part::Server(id) => named.extend(view.servers.iter().find(|it| it.id == *id)),
            Part::Text(text) if text == ", " || text == " and " => {}
            Part::Text(text) => {
                for server in named.drain(..) {
                    let is_so = match text.as_str() {
                        it if it.starts_with(" is down") || it.starts_with(" are down") => {
                            !server.up
                        }
                        it if it.starts_with(" is paused") => server.paused,
                        it if it.starts_with(" leads") => leads(server),
                        it if it.starts_with(" stands for") => server.role == "candidate",
                        it if it.starts_with(" cannot write") => server.disk.full,
                        it if it.starts_with(" can commit ")
                            || it.starts_with(" cannot commit ") =>
                        {
                            leads(server) && server.commit < server.last
                        }
                        it if it.starts_with(" is behind") || it.starts_with(" are behind") => {
                            server.up && !leads(server)
                        }
                        _ => true,
                    };
                    if !is_so {
                        return Some(format!("{} is {}", server.id, server.role));
                    }
                }
            }
            _ => named.clear(),
        }
    }
    None
}

#[test]
fn in_no_scenario_does_a_sentence_contradict_the_view() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios");
    let (step, mut sentences) = (sample::size(49, 7), 0);
    for file in quorumscope_folder::read_dir(folder).unwrap() {
        let file = file.unwrap().path();
        if file.extension().is_none_or(|it| it != "scope") {
            continue;
        }
        let mut player = Player::open(&std::fs::read_to_string(&file).unwrap()).unwrap();
        loop {
            let stop = player.advance(Duration::from_millis(step)).stop;
            let view = player.view(&Scope::default());
            for sentence in state_of(player.world()) {
                let wrong = contradiction(&view, &sentence);
                let at = player.now();
                assert_eq!(wrong, None, "{} at {at}: {sentence}", file.display());
                sentences += 1;
            }
            let (done, steps) = player.progress();
            if stop == Some(Stop::Waits) {
                player.go_on();
            } else if done == steps {
                break;
            }
        }
    }
    assert!(sentences > 35_000 / step, "only {sentences} sentences");
}

#[test]
fn a_leader_speaks_only_of_its_own_log_while_another_has_a_stray_entry() {
    let lines = [
        "partition leader-alone",
        "client A create /a",
        "wait 30ms",
        "crash leader",
        "wait 2s",
    ];
    for header in [RAFT, ZAB] {
        let said = said(header, &with(&lines));
        assert!(
            said.iter()
                .any(|sentence| sentence.ends_with(" in its log is committed.")),
            "{said:#?}"
        );
    }
}
