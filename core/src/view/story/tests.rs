//! The story of runs that everybody sees first.

use crate::explain::Weight;
use crate::history::Player;

fn told(header: &str, lines: &[&str], least: Weight) -> Vec<String> {
    let mut player = Player::open(&format!("quorumscope 1\n{header}\n")).unwrap();
    for line in lines {
        player.run(line).unwrap();
    }
    let rows = player.story(least, 100).into_iter();
    rows.map(|row| row.to_string()).collect()
}

const ELECTED: [&str; 1] = ["until leader and caught up"];

#[test]
fn a_first_election_is_a_handful_of_rows() {
    for seed in 1..=12 {
        let raft = told(&format!("seed {seed}"), &ELECTED, Weight::Turn);
        assert!(raft.len() <= 6, "{seed}: {raft:#?}");
        for servers in [3, 5] {
            let header = format!("protocol zab\nservers {servers}\nseed {seed}");
            let zab = told(&header, &ELECTED, Weight::Turn);
            assert!(zab.len() <= 8, "{seed}: {zab:#?}");
        }
    }
    let rows = [
        "5 servers start with empty disks.",
        "S3 stands for election in term 1.",
        "S3 becomes leader of term 1.",
    ];
    let raft = told("seed 3", &ELECTED, Weight::Turn);
    assert_eq!(raft.len(), rows.len(), "{raft:#?}");
    assert!(
        raft.iter()
            .zip(rows)
            .all(|(told, row)| told.starts_with(row)),
        "{raft:#?}"
    );
    let zab = told("protocol zab\nservers 3\nseed 3", &ELECTED, Weight::Turn);
    assert_eq!(zab[1], "S1, S2 and S3 look for a leader in round 1.");
}

const WRITTEN: [&str; 3] = [
    "until leader and caught up",
    "client A create /app",
    "until client A idle and caught up",
];

#[test]
fn what_servers_do_alike_is_one_row() {
    let steps = told("seed 3", &WRITTEN, Weight::Step);
    let append = "S1, S2, S4 and S5 append entry 3 of term 1.";
    assert!(steps.iter().any(|row| row == append), "{steps:#?}");
    let everything = told("seed 3", &WRITTEN, Weight::Quiet);
    assert!(everything.len() > 2 * steps.len(), "{everything:#?}");
}

#[test]
fn of_a_write_the_commit_and_the_answer_are_told() {
    let moments = told("seed 3", &WRITTEN, Weight::Turn);
    let [.., commit, answer] = &moments[..] else {
        panic!("{moments:#?}")
    };
    assert!(
        commit.starts_with("S3 commits entry 3. S3, S4 and S5 have it: "),
        "{commit}"
    );
    assert_eq!(answer, "A learns that it has created /app.");
    assert!(
        moments
            .iter()
            .any(|row| row.starts_with("S3 commits entries 1 and 2."))
    );
}

#[test]
fn a_candidate_that_tries_in_vain_takes_one_row() {
    let alone = ["until leader and caught up", "isolate S1", "wait 3s"];
    let moments = told("seed 3", &alone, Weight::Turn);
    let tries = moments
        .iter()
        .filter(|row| row.starts_with("S1 stands for election"));
    let tries: Vec<_> = tries.collect();
    let last = "S1 stands for election in term 13 (attempt 12). \
                Its election timer ran out before a majority had voted for it in term 12.";
    assert_eq!(tries, [last]);
}

#[test]
fn what_a_cut_off_leader_sends_in_vain_is_one_row() {
    let lines = [
        "until leader and caught up",
        "client A open leader",
        "until client A connected",
        "isolate S3",
        "heal A",
        "client A create /a",
        "wait 1s",
    ];
    let steps = told("seed 3", &lines, Weight::Step);
    let lost = steps.iter().filter(|row| row.starts_with("AppendEntries"));
    let row = "AppendEntries with entry 3 from S3 to S1, S2, S4 and S5 is lost. The links are cut.";
    assert_eq!(lost.collect::<Vec<_>>(), [row], "{steps:#?}");
}

#[test]
fn a_candidate_that_loses_says_who_had_voted_for_the_other() {
    let mut defeats = 0;
    for seed in 1..=30 {
        let lines = ["align timers", "until leader and caught up"];
        let moments = told(&format!("seed {seed}"), &lines, Weight::Turn);
        for (place, row) in moments.iter().enumerate() {
            let Some((_, why)) = row.split_once(" loses the election of term ") else {
                continue;
            };
            defeats += 1;
            let (voters, winner) = why.split_once(" had already voted for ").unwrap();
            let winner = winner.trim_end_matches('.');
            let elected = format!("{winner} becomes leader of term ");
            let won = moments[..place]
                .iter()
                .rfind(|row| row.starts_with(&elected));
            let won = won.unwrap_or_else(|| panic!("{moments:#?}"));
            for voter in voters
                .split([' ', ','])
                .filter(|word| word.starts_with('S'))
            {
                assert!(won.contains(voter), "{row}: {won}");
            }
        }
    }
    assert!(defeats > 3, "only {defeats} candidates lost");
}

#[test]
fn a_log_that_is_behind_is_a_reason_to_lose() {
    let lines = [
        "until leader and caught up",
        "client A open leader",
        "isolate S1",
        "client A create /app",
        "until client A idle",
        "wait 60ms",
        "crash S3",
        "heal all",
        "timeout S1",
        "wait 3ms",
        "timeout S2",
        "wait 200ms",
    ];
    let moments = told("seed 3", &lines, Weight::Turn);
    let lost = moments
        .iter()
        .find(|row| row.starts_with("S1 loses the election"));
    assert!(
        lost.is_some_and(|row| row.contains("log is behind")),
        "{moments:#?}"
    );
}

#[test]
fn key_moments_are_in_words_and_keep_the_exact_form_beside_them() {
    let lines = [
        "until leader and caught up",
        "client A create /app hello",
        "until client A idle",
        "client B open leader",
        "client B get /app watch",
        "client B create /app/alive ephemeral",
        "until client B idle",
        "client A set /app bye",
        "client A delete /none",
        "until client A idle",
        "wait 100ms",
        "client B kill",
        "wait 2s",
    ];
    let moments = told("seed 3", &lines, Weight::Turn);
    for sentence in [
        "A learns that it has created /app.",
        "B reads /app: \"hello\", and sets a watch. The watch will tell B of the next change to the znode.",
        "B learns that it has created the ephemeral znode /app/alive. It will be deleted when B's session ends.",
        "B's watch on /app fires: its data changed.",
        "A learns that it has changed /app to \"bye\".",
        "A cannot delete /none. There is no such znode.",
        "B's session ends, and its ephemeral znode /app/alive is deleted. A majority has committed the end of the session. Before that, the leader heard nothing from the client for the whole session timeout.",
    ] {
        assert!(
            moments.iter().any(|row| row == sentence),
            "{sentence}: {moments:#?}"
        );
    }
    assert!(
        moments
            .iter()
            .all(|row| !row.contains("0x") && !row.contains("Node"))
    );
    let steps = told("seed 3", &lines, Weight::Step);
    assert!(
        steps
            .iter()
            .any(|row| row.starts_with("A: create /app → /app"))
    );
}
