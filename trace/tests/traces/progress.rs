//! Runs that are safe but stuck.

use crate::run::Run;
use quorumscope_trace::StallKind;

#[test]
fn the_hint_needs_fifty_refusals_in_turn() {
    let mut run = Run::replicated();
    let replies: Vec<_> = (0..60)
        .map(|_| run.append([0, 2], 1, [2, 1]).answer(false).line())
        .collect();
    for reply in replies {
        run.receive(reply);
    }
    for _ in 1..50 {
        assert!(run.is_clean().hint.is_none());
        run.append([0, 2], 1, [2, 1]).answer(false).arrive();
    }
    assert_eq!(
        run.is_clean().hint.unwrap().headline,
        "Server 2 refuses prevLogIndex 2 from server 0 in term 1, 50 times in turn."
    );
}

#[test]
fn split_votes_are_counted_from_the_last_append_also_beside_a_cut_off_server() {
    let mut run = Run::replicated();
    run.apply(0, 2, "x").restart(0);
    for term in 2..8 {
        run.vote([0, 2], term, [2, 1])
            .vote([1, 2], term, [2, 1])
            .vote([2, 0], term, [0, 0]);
        run.vote([0, 1], term, [2, 1]).answer(false).arrive();
    }
    let stall = run.is_clean().stalls.remove(0);
    assert_eq!(
        (stall.kind, stall.from, stall.to, stall.micros),
        (StallKind::NoLeader, 7, 54, 47_000)
    );
    assert!(stall.lasts_to_end);
    let advice = stall.explanation.advice;
    assert!(advice.contains("Such losses delay a correct Raft") && !advice.contains("wait ended"));
    assert!(
        advice.contains(
            "18 elections, 6 refused votes, 1 crash, 31 messages, of which 18 never arrived"
        ),
        "{advice}"
    );
    assert!(
        advice.contains("Is each election timeout drawn anew?"),
        "{advice}"
    );
}

#[test]
fn a_commit_is_missed_only_while_an_entry_waits() {
    let idle = |commit| {
        let mut run = Run::replicated();
        for _ in 0..20 {
            run.append([0, 1], 1, [2, 1])
                .with("commit", commit)
                .answer(true)
                .arrive();
        }
        run.is_clean()
            .stalls
            .into_iter()
            .find(|stall| stall.kind == StallKind::NoCommit)
            .unwrap()
    };
    assert_eq!((idle(2).from, idle(2).to, idle(0).to), (6, 10, 89));
    assert!(
        idle(2)
            .explanation
            .advice
            .contains("none lost. The wait ended")
    );
    assert!(
        idle(0)
            .explanation
            .advice
            .contains("raise matchIndex and commitIndex")
    );
}

#[test]
fn a_leader_that_rightly_waits_with_an_old_entry_is_not_told_to_commit() {
    let mut run = Run::new();
    run.vote([0, 1], 1, [0, 0])
        .answer(true)
        .arrive()
        .vote([0, 1], 2, [1, 1])
        .answer(true)
        .arrive();
    for follower in [1, 2].repeat(20) {
        run.append([0, follower], 2, [0, 0])
            .with("entries", [[1, 1]])
            .answer(true)
            .arrive();
    }
    assert!(
        run.is_clean().stalls[0]
            .explanation
            .advice
            .contains("no entry of its own term")
    );
}

#[test]
fn silent_followers_are_told_from_a_leader_that_is_cut_off() {
    let (mut silent, mut cut_off) = (Run::replicated(), Run::replicated());
    for _ in 0..20 {
        silent
            .append([0, 1], 1, [2, 1])
            .with("entries", [[1, 1]])
            .with("commit", 2)
            .arrive();
        cut_off.append([0, 1], 1, [2, 1]).with("commit", 2);
    }
    assert!(
        silent.is_clean().stalls[0]
            .explanation
            .advice
            .contains("Requests arrive, but get no answer")
    );
    assert!(
        cut_off.is_clean().stalls[0]
            .explanation
            .advice
            .contains("No election starts")
    );
}

#[test]
fn timers_are_not_suspected_while_servers_send_pre_votes() {
    let mut run = Run::replicated();
    run.apply(0, 2, "x");
    for _ in 0..20 {
        run.send("other", [1, 2], 0).arrive();
    }
    let advice = run.is_clean().stalls.remove(0).explanation.advice;
    assert!(advice.contains("If these are pre-votes"), "{advice}");
}
