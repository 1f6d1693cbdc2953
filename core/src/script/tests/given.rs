//! Runs that start from a given state, and states that are refused.

use crate::base::sample;
use crate::compare::{Comparison, under};
use crate::dice::Dice;
use crate::history::{Attempt, Player};
use crate::script::{Protocol, parse, read};
use crate::time::{Duration, Time};
use crate::view::{digest_of, line_of, state_of};

/// Runs the lines one after the other, so that a false `expect` fails at once.
#[track_caller]
pub(super) fn played(header: &str, lines: &str) -> Player {
    let mut player = Player::open(&header.replace("; ", "\n")).unwrap();
    for line in lines.split("; ") {
        player
            .run(line)
            .unwrap_or_else(|error| panic!("{line}: {error}"));
    }
    player
}

#[test]
fn raft_boots_with_the_given_terms_votes_logs_and_commit_index() {
    played(
        "given S1 term 4 vote S2 committed 2 log 1 1 2; given S2 term 4 log [1, 1]; servers 3",
        "expect S1 term = 4 and S1 voted S2 and S1 committed = 2 and S1 applied = 2 and S1 entry 3 term 2; \
         expect S2 voted S2 and S2 log = 2 and S2 committed = 0 and not S2 entry 3 term >= 1; \
         expect S3 term = 2 and S3 log = 0 and not S3 voted; \
         crash S1; expect S1 voted and not S1 voted S1 and S1 entry 1 term < 2 and not S1 entry 3 term 1; \
         restart S1; expect S1 log = 3 and S1 committed = 0; crash S1; wipe S1; expect not S1 entry 1 term 1",
    );
}

#[test]
fn a_term_with_entries_gets_no_second_leader() {
    played(
        "servers 3; given S1 log 1 2; given S2 log 1; given S3 term 1 log 1",
        "expect S2 voted S1; timeout S3; wait 35ms; expect S3 candidate and S3 term = 2",
    );
}

#[test]
fn zab_elects_the_latest_history_and_truncates_the_others() {
    played(
        "protocol zab; servers 3; given S1 log 1 1 1; given S2 accepted-epoch 5 log 1 1 2; given S3 log 1 1",
        "expect S1 epoch = 1 and S3 epoch = 2 and S1 accepted-epoch = 2 and S1 entry 3 epoch 1; \
         until S2 leader and S1 serving; expect S1 epoch = 6 and S3 entry 3 epoch 2 and not S1 entry 3 epoch 1; \
         create /a; until client A answered ok",
    );
}

#[test]
fn a_proposer_adopts_the_given_value_and_uses_no_ballot_twice() {
    let player = played(
        "protocol paxos-one; servers 3; given S1 accepted 2.S3 red; given S2 promised 3.S3",
        "expect S1 red and S2 promised and not chosen; crash S2; request S3 propose-blue; until chosen; \
         expect chosen red and not chosen blue and not S3 learned",
    );
    let disk = format!("{:?}", player.world().nodes()[0].disk().image());
    assert!(disk.contains("round: 4"), "{disk}");
}

#[test]
fn a_state_that_cannot_arise_is_refused_at_its_place_with_the_reason() {
    let (zab, paxos) = (
        "protocol zab; servers 3; given",
        "protocol paxos-one; servers 3; given",
    );
    let raft = "protocol raft; servers 3; given";
    let (chubby, chord) = (
        "protocol chubby; servers 3; given",
        "protocol chord; seed 2; given",
    );
    #[rustfmt::skip]
    let cases = [
        (raft, "S1 log 1 3 2", (3, 18), "never decrease"),
        (raft, "S1 log 1 3 term 2", (3, 16), "only in term 2"),
        (raft, "S1 log 0", (3, 14), "from 1 to 9999"),
        (raft, "S1 log 1 1 3; given S2 log 1 2 3", (4, 16), "entry 2 has term 1 on S1 and term 2 on S2"),
        (raft, "S1 log 1 2; given S2 log 1 1 2", (4, 16), "two leaders in term 2"),
        (raft, "S1 log 1 2; given S2 S3 term 1", (3, 16), "only 1 of 3 servers"),
        (raft, "S1 S2 log 1 1 term 2; given S3 log 1 2", (4, 16), "less up-to-date"),
        (raft, "S1 log 1; given S2 log 2; given S3 log 3", (5, 14), "less up-to-date"),
        (raft, "S1 vote S1 log 1 term 1; given S2 term 1 vote S2; given S3 term 1 vote S3", (3, 22), "with these votes"),
        (raft, "S1 term 1 vote S1 vote S2", (3, 25), "only one vote"),
        (raft, "S1 term 2 vote S2; given S2 term 1", (3, 22), "S2 is only in term 1"),
        (raft, "S1 vote S1 term 0", (3, 15), "the first election is in term 1"),
        (raft, "S1 term 1 vote S2; given S2 S3 term 1 vote S3", (3, 22), "votes for itself"),
        (raft, "S1 committed 2 log 1", (3, 20), "last index is 1"),
        (raft, "S1 committed 1 log 1", (3, 20), "only 1 of 3"),
        (raft, "S1 S2 term 4 committed 2 log 1 2; given S3 log 1 3", (3, 30), "Figure 8"),
        (raft, "S1 S2 committed 2 log 1 2; given S3 log 1 3", (3, 23), "Figure 8"),
        (raft, "S4 log 1", (3, 7), "there is no S4"),
        (raft, "S1 term 1 vote S9", (3, 22), "there is no S9"),
        (raft, "S1 term 1; given S1 term 2", (4, 1), "already given"),
        (raft, "S1 leader", (3, 10), "a role cannot be given"),
        (raft, &format!("S1 log{}", " 1".repeat(65)), (3, 142), "at most 64 entries"),
        ("servers 3; wait 1s; given", "S1 log 1", (3, 1), "belongs in the header"),
        ("protocol 2pc; given", "S1 log 1", (2, 1), "cannot start from a given state"),
        (zab, "S1 epoch 1 log 1 2", (3, 24), "only in epoch 1"),
        (zab, "S1 epoch 2 accepted-epoch 1", (3, 33), "has accepted only epoch 1"),
        (zab, "S1 epoch 2; given S2 S3 accepted-epoch 1", (3, 16), "only 1 of 3 voters can have accepted"),
        (zab, "S1 log 1 2; given S2 epoch 2 log 1 1", (4, 16), "another history than S1"),
        (zab, "S1 log 1 2", (3, 16), "only 1 of 3 voters can have synchronised"),
        (zab, "S1 S2 log 1 2; given S3 epoch 3", (4, 7), "lacks transaction 1 of S1"),
        (paxos, "S1 promised 1.S1 accepted 2.S1 red", (3, 19), "promised only 1.S1"),
        (paxos, "S1 accepted 1.S1 red; given S2 accepted 1.S1 blue", (4, 19), "only one value"),
        (paxos, "S1 accepted 2.S1 red; given S2 S3 promised 1.S1", (3, 19), "only 1 of 3"),
        (paxos, "S1 S2 accepted 1.S1 red; given S3 accepted 2.S3 blue", (4, 19), "red is chosen"),
        (paxos, "S1 promised 1.S4", (3, 19), "there is no S4"),
        (chubby, "S1 promised 1.S1 slot 2 2.S1 add", (3, 19), "promised only 1.S1"),
        (chubby, "S1 slot 1 1.S1 add; given S2 slot 1 1.S1 sub", (4, 17), "only one value"),
        (chubby, "S1 S2 slot 2 1.S1 add; given S3 slot 2 2.S3 sub", (4, 17), "add is chosen"),
        (chubby, "S1 S2 slot 1 2.S3 add; given S3 promised 1.S1", (3, 20), "promises its own ballot first"),
        (chubby, "S1 slot 1 1.S1 a; given S2 slot 1 2.S2 b; given S3 promised 1.S1", (4, 17), "had to adopt a"),
        (chubby, "S1 slot 5 1.S1 add", (3, 17), "set alpha 5"),
        (chubby, "S1 slot 1 1.S1 add slot 1 1.S1 add", (3, 31), "only one value in a slot"),
        (chubby, "S1 slot 13 1.S1 add", (3, 15), "from 1 to 12"),
        (chubby, "S1 slot 1 1.S1 subtraction", (3, 22), "at most 8 bytes"),
        (chord, "bits 3 nodes 1 4 8", (3, 24), "from 0 to 7"),
        (chord, "bits 3 nodes 1 4 1", (3, 24), "two nodes have the number 1"),
        (chord, "bits 3 nodes 1 4", (3, 20), "at least 3 nodes"),
        (chord, "bits 16 nodes 1 4 6", (3, 12), "from 2 to 15"),
        (chord, "bits 3 nodes 0 1 3; servers 4", (3, 20), "these are 3 nodes, but there are 4 servers"),
        (chord, "bits 3 nodes 0 1 3; set virtual-nodes 2", (3, 20), "one given number"),
    ];
    for (header, lines, place, reason) in cases {
        let errors = read(&format!("{header} {lines}").replace("; ", "\n")).expect_err(lines);
        let error = &errors.errors[0];
        assert_eq!((error.line, error.column), place, "{lines}: {errors}");
        assert!(errors.to_string().contains(reason), "{lines}: {errors}");
    }
}

#[test]
fn an_old_entry_is_committed_with_a_later_one_on_a_majority() {
    played(
        "servers 3; given S1 S2 committed 2 log 1 2 4; given S3 log 1 3",
        "expect S2 committed = 2",
    );
}

#[test]
fn a_recording_and_the_past_keep_the_given_state() {
    let mut player = played(
        "servers 3; given S2 S3 log 1 2; given S1 term 1 log 1 1",
        "until leader and S1 committed 3; crash S1; wait 50ms",
    );
    let script = player.script();
    assert!(
        script.contains("\ngiven S3 log 1 2\ngiven S1 term 1 log 1 1\n"),
        "{script}"
    );
    let mut replay = Player::open(&script).unwrap();
    replay.advance(Duration::from_secs(9));
    assert_eq!(digest_of(replay.world()), digest_of(player.world()));
    player.seek(Time::ZERO);
    player.run("expect S1 entry 2 term 1").unwrap();
    let start = crate::sim::World::new(player.world().settings().clone());
    assert_eq!(
        line_of(&start.records()[0]).text,
        "3 servers start from the given state"
    );
}

#[test]
fn the_console_and_the_other_protocol_refuse_a_given_state() {
    let mut player = played("servers 3; given S1 S2 log 1", "wait 1s");
    let before = player.world().digest();
    assert_eq!(
        player.run("given S1 log 2 1").unwrap_err().place(),
        Some((16, 1))
    );
    let error = player.run("given S1 log 1").unwrap_err();
    assert!(
        error.to_string().contains("belongs in the header"),
        "{error}"
    );
    assert_eq!(player.world().digest(), before);
    let refusal = Comparison::beside(&player).unwrap_err().to_string();
    assert!(refusal.contains("Remove its `given` lines"), "{refusal}");
    let left = under(Protocol::Zab, &player.script()).left;
    assert_eq!(left, ["given S1 log 1", "given S2 log 1"]);
}

/// One random line for each server. Logs are prefixes of a common trunk with a tail of their own, so that many are accepted.
fn random_state(protocol: &str, dice: &mut Dice) -> String {
    let mut below = |bound| dice.below(bound);
    let lines = (1..=3).map(|server| {
        let mut words = vec![format!("given S{server}")];
        let mut maybe = |chance, part: String| words.extend((chance == 0).then_some(part));
        if protocol == "paxos-one" {
            let value = ["red", "blue"][below(2) as usize];
            maybe(
                below(2),
                format!("promised {}.S{}", 1 + below(3), 1 + below(3)),
            );
            maybe(
                below(2),
                format!("accepted {}.S{} {value}", 1 + below(2), 1 + below(3)),
            );
        } else {
            let trunk = "1 1 2 2 ".split_at(2 * below(5) as usize).0;
            let tail = format!("{} ", 2 + below(3)).repeat(below(3) as usize);
            if protocol == "zab" {
                maybe(below(3), format!("epoch {}", below(6)));
                maybe(below(3), format!("accepted-epoch {}", below(6)));
            } else {
                maybe(below(2), format!("term {}", below(6)));
                maybe(below(5), format!("vote S{}", 1 + below(3)));
                maybe(below(3), format!("committed {}", below(4)));
            }
            words.push(format!("log {trunk}{tail}"));
        }
        words.join(" ") + "\n"
    });
    lines.collect()
}

#[test]
fn no_accepted_state_leads_to_a_violation_or_keeps_the_cluster_from_working() {
    let write = "heal all\nwait 700ms\ncreate /a\nuntil client A answered ok within 3s";
    let propose =
        "request S1 propose-green\nwait 300ms\nheal all\nrequest S3 propose-blue\nuntil S3 learned";
    for (protocol, work) in [("raft", write), ("zab", write), ("paxos-one", propose)] {
        let (mut dice, mut accepted) = (Dice::new(7), 0);
        while accepted < sample::size(10, 60) {
            let state = random_state(protocol, &mut dice);
            let away = 1 + accepted % 3;
            let text = format!(
                "protocol {protocol}\nservers 3\nseed {accepted}\n{state}isolate S{away}\nwait 400ms\n{work}\npause"
            );
            let Ok(mut player) = Player::open(&text) else {
                assert!(parse(&text).map_or(true, |it| Attempt::new(it, Time::MAX).is_none()));
                continue;
            };
            accepted += 1;
            assert!(!state_of(player.world()).is_empty(), "{text}");
            let stop = player.advance(Duration::from_secs(20)).stop;
            assert_eq!(
                (stop, player.failures()),
                (Some(crate::history::Stop::Waits), &[][..]),
                "{text}"
            );
        }
    }
}
