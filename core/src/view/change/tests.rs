//! The change of a stretch, beside the script that has made it.

use super::*;
use crate::history::Player;
use crate::view::EntryView;

/// Runs `before`, and returns the change that `stretch` makes, with the view at its end.
fn change(before: &str, stretch: &str) -> (Change, View) {
    change_about(Subject::Awaited, before, stretch)
}

fn change_about(subject: Subject, before: &str, stretch: &str) -> (Change, View) {
    let (header, lines) = before.split_once('|').unwrap();
    let mut player = Player::open(&header.replace("; ", "\n")).unwrap();
    let mut run = |lines: &str| {
        for line in lines.split_terminator(';') {
            player.run(line.trim()).unwrap();
        }
        player.position()
    };
    let (from, to) = (run(lines), run(stretch));
    let change = player.change(from, to, subject);
    (change, player.view(&Scope::default()))
}

fn sends(change: &Change) -> Vec<String> {
    change.sends.iter().map(Send::words).collect()
}

fn rows(change: &Change) -> Vec<String> {
    let words = |row: &TallyRow| {
        let chips: Vec<_> = row.chips.iter().map(|chip| chip.text.as_str()).collect();
        format!("{}: {}", row.name, chips.join(" "))
    };
    let tally = change.tally.as_ref().unwrap();
    tally.rows.iter().map(words).collect()
}

const LED: &str = "servers 3|timeout S1; until S1 leader and S1 committed 1 and caught up";

#[test]
fn a_repair_shows_the_entries_that_came_and_those_that_went() {
    let split = "isolate S1; request S1; request S1; wait 5ms; timeout S2; until S2 committed 2; request S2; until S2 committed 3";
    let (change, view) = change(&format!("{LED}; {split}"), "heal all; wait 200ms");
    assert_eq!(sends(&change), ["“entries 2, 3” from S2 to S1"]);
    let s1 = ServerId::new(1);
    assert_eq!(change.turns, [(s1, Turn::SteppedDown)]);
    let log = change.log(s1).unwrap();
    let gone = (log.deleted.iter()).map(|old| (old.index, old.operation.as_str()));
    assert_eq!(gone.collect::<Vec<_>>(), [(2, "x = 1"), (3, "x = 2")]);
    let added = |entry: &EntryView| log.has_added(entry);
    let added: Vec<_> = view.servers[0].log.iter().map(added).collect();
    assert_eq!(added, [false, true, true]);
}

#[test]
fn a_split_vote_has_its_tally_and_the_replies_to_each_rival() {
    let before = "servers 4|cut S1 S4; cut S2 S3";
    let (change, _) = change(before, "timeout S1; timeout S3; wait 40ms");
    assert_eq!(rows(&change), ["for S1: S1 S2", "for S3: S3 S4"]);
    assert_eq!(change.tally.as_ref().unwrap().majority, Some(3));
    let expected = [
        "“vote” from S2; “no: has voted” from S3",
        "“vote” from S4; “no: has voted” from S1",
    ];
    let sorted = |line: &str| crate::sorting::distinct(line.split("; ").map(str::to_owned));
    let found: Vec<_> = sends(&change).iter().map(|line| sorted(line)).collect();
    assert_eq!(found, expected.map(sorted));
}

#[test]
fn an_arrow_names_the_entries_of_all_terms() {
    let lines = "isolate S3; request S1; until S1 committed 2; timeout S2; until S2 committed 3; crash S3; heal all";
    let (change, _) = change(&format!("{LED}; {lines}"), "restart S3; wait 100ms");
    assert_eq!(sends(&change), ["“entries 2, 3” from S2 to S3"]);
}

#[test]
fn a_vote_that_is_lost_does_not_count() {
    let (change, _) = change("servers 3|cut S2 -> S1; cut S1 S3", "timeout S1; wait 40ms");
    let chips = &change.tally.unwrap().rows[0].chips;
    let states: Vec<_> = chips.iter().map(|chip| chip.state).collect();
    assert_eq!(states, [ChipState::Kept, ChipState::Open]);
}

#[test]
fn the_logs_stay_when_they_decide_an_election() {
    let before = format!("{LED}; isolate S3; request S1; until S1 committed 2; crash S1; heal all");
    let (change, _) = change(&before, "timeout S3; wait 40ms");
    let expected = [
        "“vote for me” to S2; lost on its way to S1",
        "“no: your log lags” from S2 to S3",
    ];
    assert_eq!(sends(&change), expected);
    assert_eq!(change.tally, None);
}

#[test]
fn a_heal_shows_its_links_and_no_message_that_the_cut_has_lost() {
    let (change, _) = change(&format!("{LED}; isolate S3"), "wait 30ms; heal all");
    assert_eq!((sends(&change), change.healed.len()), (Vec::new(), 2));
}

#[test]
fn a_wipe_outranks_the_restart_that_follows_it() {
    let (change, _) = change(LED, "crash S3; wipe S3; restart S3");
    assert_eq!(change.turns, [(ServerId::new(3), Turn::Wiped)]);
}

#[test]
fn a_clients_answer_comes_with_its_request_and_without_the_servers_work() {
    let before = format!("{LED}; client A open S2; until client A connected; wait 200ms");
    let (change, _) = change(&before, "client A create /a; until client A idle");
    let [request, answer] = &sends(&change)[..] else {
        panic!("{:?}", sends(&change));
    };
    assert_eq!(request, "“create /a” from A to S2");
    assert!(answer.ends_with("from S2 to A"), "{answer}");
}

#[test]
fn a_candidate_asks_all_others_and_each_request_has_its_fate() {
    let (change, _) = change("servers 5|cut S3 S4", "timeout S3; wait 3ms");
    let [send] = &change.sends[..] else {
        panic!("{:?}", sends(&change));
    };
    let receivers: Vec<_> = send.arrows.iter().map(|own| own.to.to_string()).collect();
    assert_eq!(receivers, ["S1", "S2", "S4", "S5"]);
    assert_eq!(
        send.words(),
        "“vote for me” on its way to S1, S2 and S5; blocked on its way to S4"
    );
    assert!(change.is_about_timers);
}

#[test]
fn two_new_candidates_ask_for_votes_before_their_disks_have_the_term() {
    let (change, _) = change("servers 3|wait 1ms", "timeout S1; timeout S3; wait 100us");
    let expected = [
        "“vote for me” about to go to S2 and S3",
        "“vote for me” about to go to S1 and S2",
    ];
    assert_eq!(sends(&change), expected);
}

#[test]
fn a_wait_for_a_leader_shows_its_votes_and_not_its_first_entry() {
    let (change, _) = change("servers 3|wait 1ms", "timeout S1; until leader");
    let expected = [
        "“vote for me” to S2 and S3",
        "“vote” from S3; later from S2",
    ];
    assert_eq!(sends(&change), expected);
}

#[test]
fn a_commit_shows_its_entry_and_then_the_confirmations() {
    let (change, _) = change(
        &format!("{LED}; crash S3"),
        "request S1; until S1 committed 2",
    );
    let expected = [
        "“entry 2” to S2; lost on its way to S3",
        "“stored” from S2 to S1",
    ];
    assert_eq!(sends(&change), expected);
    assert!(!change.is_about_timers);
    let holders = [1, 2].map(ServerId::new).to_vec();
    assert_eq!(change.majority, Some(Majority { index: 2, holders }));
}

#[test]
fn a_step_counts_the_voters_behind_its_entry_or_its_candidate() {
    let lagging = "isolate S3; request S1; until S1 committed 2; crash S1; heal all";
    for (before, stretch, expected) in [
        (
            "crash S3",
            "request S1; until S1 committed 2",
            Some("2 of 3 are a majority: entry 2 is committed"),
        ),
        (
            "isolate S1",
            "request S1; wait 100ms",
            Some("entry 2 is on 1 of 3 voters: not a majority"),
        ),
        (
            "crash S3",
            "request S1; until S2 log 2",
            Some("entry 2 is on 2 of 3 voters, but not known to be committed"),
        ),
        (
            lagging,
            "timeout S3; wait 40ms",
            Some("S3 has 1 of 3 votes: not a majority"),
        ),
        (
            lagging,
            "timeout S2; until S2 leader",
            Some("S2 has 2 of 3 votes: a majority"),
        ),
        (lagging, "timeout S2; wait 3ms", None),
        (lagging, "timeout S2; until S3 term 2", None),
    ] {
        let (change, _) = change(&format!("{LED}; {before}"), stretch);
        let words = change.count.as_ref().map(Count::words);
        assert_eq!(words.as_deref(), expected, "{stretch}");
    }
}

#[test]
fn votes_of_an_earlier_term_make_no_majority() {
    let before = "servers 3; set latency 10ms|timeout S1; until message RequestVoteReply S2 -> S1";
    let (change, view) = change(before, "timeout S1; wait 10ms");
    assert!(view.leader().is_none());
    assert_eq!(change.count, None);
}

#[test]
#[cfg(feature = "zab")]
fn a_candidate_of_zab_has_no_votes_that_cannot_reach_it() {
    let before = "protocol zab; servers 3; set latency 10ms|";
    for fault in ["crash S3", "isolate S3"] {
        let stretch = format!("until message NOTIFICATION S3 -> S1; wait 11ms; {fault}; wait 20ms");
        let (change, _) = change_about(Subject::Election, before, &stretch);
        assert_eq!(change.count, None, "{fault}");
        assert!(
            !sends(&change).concat().contains("before the cut"),
            "{fault}"
        );
    }
}

#[test]
fn the_copy_of_a_deciding_reply_does_not_make_it_late() {
    let before =
        "servers 3; set duplicate 100%|timeout S1; until S1 committed 1 and caught up; crash S3";
    let stretch = "request S1; until S1 committed 2; wait 20ms";
    let (change, _) = change_about(Subject::Writes, before, stretch);
    assert_eq!(sends(&change)[1], "“stored” from S2 to S1");
}

#[test]
fn a_reply_that_comes_after_the_majority_is_told_apart() {
    let before = format!("{LED}; link S1 S3 latency 20ms");
    let stretch = "request S1; until S1 committed 2; wait 25ms";
    let (change, _) = change_about(Subject::Writes, &before, stretch);
    assert_eq!(sends(&change)[1], "“stored” from S2; later from S3");
}

#[test]
#[cfg(feature = "zab")]
fn a_phase_of_zab_shows_what_the_leader_sends_to_each_follower_at_its_own_time() {
    for (phase, expected) in [
        (
            Phase::Discovery,
            &["“epoch 1” to S1 and S2", "“accepted” from S1 and S2"][..],
        ),
        (Phase::Synchronisation, &["“empty DIFF” to S1 and S2"]),
    ] {
        let before = "protocol zab; servers 3|";
        let (change, _) = change_about(Subject::Phase(phase), before, "until leader");
        assert_eq!(sends(&change), expected);
    }
}

#[test]
fn the_no_op_of_a_new_leader_is_not_the_news_of_its_election() {
    let (change, _) = change(LED, "timeout S2; until S2 leader");
    assert!(!change.logs.is_empty() && !change.is_about_logs());
}

#[test]
fn a_wait_that_ends_at_once_shows_its_message_and_the_votes_instead_of_empty_logs() {
    let script = "servers 3\nset no-op off\ntimeout S1\nuntil S1 leader\nuntil message Heartbeat S1 -> S2\nsay \"S1 sends a heartbeat.\"";
    let mut player = Player::open(script).unwrap();
    player.play_script();
    let awaited = player.notes().last().unwrap().time;
    player.seek(awaited);
    let change = player.change(player.position(), player.position(), Subject::Awaited);
    assert_eq!(sends(&change), ["“heartbeat” on its way to S2 and S3"]);
    assert!(rows(&change)[0].starts_with("for S1: S1 "));
}

#[test]
fn a_server_that_is_behind_a_client_refuses_its_handshake() {
    let before = format!(
        "{LED}; client A open S1; until client A connected; cut S1 S2; client A create /a; until client A idle"
    );
    let (change, _) = change(&before, "client A connect S2; wait 15ms");
    let refusal = &change.sends[1].arrows[0];
    assert_eq!(
        (refusal.cargo, &refusal.says[..]),
        (Cargo::Refusal, "refused")
    );
}

#[test]
fn heartbeats_change_nothing() {
    let (change, _) = change(&format!("{LED}; wait 200ms"), "wait 500ms");
    assert_eq!(
        change,
        Change {
            is_step: true,
            ..Change::default()
        }
    );
}

#[test]
fn a_reconfiguration_shows_its_members() {
    let (change, _) = change(LED, "reconfigure S1 S2; wait 200ms");
    assert_eq!(rows(&change), ["voters: S1 S2 S3"]);
    assert_eq!(
        change.tally.unwrap().rows[0].chips[2].state,
        ChipState::Gone
    );
}

#[test]
#[cfg(feature = "zab")]
fn a_new_leader_of_zab_shows_the_epochs() {
    let before = "protocol zab; servers 3|until leader and caught up; wait 200ms";
    let (change, _) = change(before, "crash S3; until S2 leader");
    assert_eq!(sends(&change), ["“empty DIFF” from S2 to S1"]);
    let changed = [1, 2].map(|id| (ServerId::new(id), [true, true]));
    assert_eq!((&change.epochs[..], change.tally), (&changed[..], None));
    assert!(change.is_about_recovery);
}

#[test]
#[cfg(feature = "zab")]
fn a_write_under_zab_is_not_about_the_recovery_before_it() {
    let before = "protocol zab; servers 3|wait 1ms";
    let (change, _) = change(before, "wait 1s; request S3; until message COMMIT");
    assert!(!change.epochs.is_empty() && !change.is_about_recovery);
    assert_eq!(change.majority.map(|majority| majority.index), Some(1));
}

/// The oracle compares whole logs by what they hold, and knows nothing of places or terms.
#[test]
fn the_marks_turn_the_old_logs_into_the_new_ones() {
    let mut deletions = 0;
    for (protocol, seed) in ["raft", "zab"]
        .into_iter()
        .flat_map(|own| (1..=3).map(move |seed| (own, seed)))
    {
        let mut player =
            Player::open(&format!("protocol {protocol}\nservers 3\nseed {seed}")).unwrap();
        let lines = "until leader; wait 200ms; request leader; wait 100ms; isolate leader; request leader; wait 2s; request leader; wait 100ms; heal all; wait 3s";
        for line in lines.split("; ") {
            let (from, before) = (player.position(), player.view(&Scope::default()));
            player.run(line).unwrap();
            let change = player.change(from, player.position(), Subject::Awaited);
            let after = player.view(&Scope::default());
            for (old, new) in before.servers.iter().zip(&after.servers) {
                let log = change.log(new.id);
                let gone = log.map_or(&[][..], |log| &log.deleted);
                let kept = old
                    .log
                    .iter()
                    .filter(|entry| gone.iter().all(|gone| gone.index != entry.index));
                let added = new
                    .log
                    .iter()
                    .filter(|entry| log.is_some_and(|log| log.has_added(entry)));
                let expected: Vec<_> = kept
                    .chain(added)
                    .filter(|entry| entry.index > new.snapshot.base)
                    .map(|entry| &entry.label)
                    .collect();
                let actual: Vec<_> = new.log.iter().map(|entry| &entry.label).collect();
                assert_eq!(
                    expected, actual,
                    "{protocol}, seed {seed}, {line}, {}",
                    new.id
                );
                deletions += gone.len();
            }
        }
    }
    assert!(deletions >= 6, "{deletions}");
}

#[test]
fn followers_that_catch_up_at_different_times_share_one_send() {
    let before = "servers 5|timeout S1; until S1 committed 1 and caught up; crash S4; request S1; wait 100ms; crash S5; request S1; wait 100ms";
    let (change, _) = change(before, "restart S4; wait 100ms; restart S5; until S5 log 3");
    let [send] = &change.sends[..] else {
        panic!("{:?}", sends(&change));
    };
    let receivers = send.arrows.iter().map(|own| own.to.to_string());
    assert_eq!(receivers.collect::<Vec<_>>(), ["S5", "S4"]);
}

#[test]
fn a_message_that_has_arrived_before_a_cut_says_so() {
    let stretch = "request S1; until S3 log 2; cut S1 S3; wait 1ms";
    let (change, _) = change_about(Subject::Entries, LED, stretch);
    let arrows = &change.sends[0].arrows;
    let to_s3 = arrows.iter().find(|own| own.to == ServerId::new(3).into());
    assert_eq!(to_s3.unwrap().fate, Fate::BeforeCut);
}
