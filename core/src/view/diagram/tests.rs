use super::{Diagram, Fate, State};
use crate::history::{Player, Tracer};
use crate::ids::{Endpoint, ServerId};
use crate::time::{Duration, Time};
use crate::view::Family;

fn traced(player: &Player) -> Diagram {
    let mut tracer = Tracer::default();
    tracer.follow(player);
    tracer.diagram().unwrap().clone()
}

fn after(lines: &[&str]) -> Player {
    let mut player = Player::open("").unwrap();
    for line in lines {
        player.run(line).unwrap();
    }
    player
}

#[test]
fn an_election_is_a_fan_of_votes_and_a_reign() {
    let player = after(&["until leader"]);
    let diagram = traced(&player);
    assert_eq!(diagram.from, Time::ZERO);
    let terms: Vec<_> = diagram
        .lanes
        .iter()
        .filter(|lane| lane.spans.iter().any(|span| span.state == State::Leads))
        .collect();
    let [term] = terms[..] else {
        panic!("{terms:?}")
    };
    let votes = diagram.arrows.iter().filter(|arrow| {
        arrow.to == term.end
            && arrow.kind.name() == "RequestVoteReply"
            && arrow.fate == Fate::Arrived
    });
    assert!(votes.filter(|arrow| arrow.positive == Some(true)).count() >= 2);
}

#[test]
fn a_message_dies_where_and_why_the_network_says() {
    let player = after(&["until leader", "partition S1 S2 | S3 S4 S5", "wait 100ms"]);
    let diagram = traced(&player);
    let side = |end: Endpoint| {
        [1, 2]
            .map(ServerId::new)
            .iter()
            .any(|one| end == (*one).into())
    };
    let across = diagram
        .arrows
        .iter()
        .filter(|arrow| side(arrow.from) != side(arrow.to) && arrow.fate != Fate::Flies);
    let cut = |fate| {
        matches!(
            fate,
            Fate::Died {
                place: 490..=510,
                why: "cut"
            }
        )
    };
    assert!(across.filter(|arrow| cut(arrow.fate)).count() > 4);
    assert_eq!(
        diagram.acts.last().unwrap().what,
        "cut S1 and S2 off from S3, S4 and S5"
    );
}

#[test]
fn a_commit_joins_exactly_the_servers_that_make_the_majority() {
    for protocol in ["raft", "zab"] {
        let mut player = Player::open(&format!("quorumscope 1\nprotocol {protocol}\n")).unwrap();
        for line in [
            "until leader",
            "wait 300ms",
            "client A create /app",
            "wait 500ms",
        ] {
            player.run(line).unwrap();
        }
        let diagram = traced(&player);
        let commit = diagram.commits.last().unwrap();
        assert_eq!(commit.holders.len(), 3, "{protocol}: {commit:?}");
        assert!(commit.holders.contains(&commit.leader));
    }
}

#[test]
fn under_zab_a_cluster_goes_through_four_phases() {
    let mut player = Player::open("quorumscope 1\nprotocol zab\n").unwrap();
    player.run("until leader").unwrap();
    player.run("wait 1s").unwrap();
    let phases = traced(&player).phases();
    let states: Vec<_> = phases.iter().map(|(_, state)| *state).collect();
    assert_eq!(
        states,
        [
            State::Stands,
            State::Discovers,
            State::Synchronises,
            State::Leads
        ]
    );
}

#[test]
fn a_quiet_stretch_is_folded_and_its_heartbeats_are_forgotten() {
    let player = after(&["until leader", "wait 60s", "crash leader", "wait 500ms"]);
    let mut followed = Player::open("").unwrap();
    let mut tracer = Tracer::default();
    while followed.now() < Time::from_millis(60_000) {
        followed.advance(Duration::from_millis(100));
        tracer.follow(&followed);
    }
    let resting = tracer.diagram().unwrap();
    assert!(resting.arrows.len() < 3_000, "{}", resting.arrows.len());
    let fold = resting.last_fold().unwrap();
    assert!(fold.to.since(fold.from) > Duration::from_secs(55));

    let diagram = traced(&player);
    let fold = diagram.folds.last().unwrap();
    let hidden = diagram
        .arrows
        .iter()
        .filter(|arrow| arrow.sent > fold.from && arrow.ends < fold.to);
    assert_eq!(
        hidden.filter(|arrow| arrow.family == Family::Beat).count(),
        0
    );
}

#[test]
fn what_is_replayed_from_a_keyframe_is_what_was_followed() {
    let mut player = after(&["until leader", "client A create /app", "wait 1s"]);
    let mut followed = Tracer::default();
    followed.follow(&player);
    player.run("wait 30s").unwrap();
    player.run("crash leader").unwrap();
    player.run("wait 400ms").unwrap();
    followed.follow(&player);
    let (one, other) = (followed.diagram().unwrap(), traced(&player));
    let since = other.folds.last().unwrap().to;
    let late = |diagram: &Diagram| -> Vec<_> {
        let late = diagram.arrows.iter().filter(|arrow| arrow.sent >= since);
        late.copied().collect()
    };
    assert!(late(one).len() > 20);
    assert_eq!(late(one), late(&other));
}

#[test]
fn the_past_of_a_victory_holds_the_votes_and_not_what_came_later() {
    let player = after(&["until leader", "wait 200ms"]);
    let diagram = traced(&player);
    let leads = |lane: &&super::Lane| lane.spans.iter().any(|span| span.state == State::Leads);
    let leader = diagram.lanes.iter().find(leads).unwrap();
    let victory = leader
        .spans
        .iter()
        .find(|span| span.state == State::Leads)
        .unwrap();
    let past = diagram.past_of(leader.end, victory.from);
    let votes = diagram.arrows.iter().filter(|arrow| {
        arrow.kind.name() == "RequestVoteReply"
            && arrow.to == leader.end
            && arrow.ends <= victory.from
    });
    let mut count = 0;
    for vote in votes {
        let lane = diagram.lane_of(vote.from).unwrap();
        assert!(past.holds(lane, vote.sent));
        assert!(!past.holds(lane, diagram.to));
        count += 1;
    }
    assert!(count >= 2);
}

#[test]
fn a_reader_who_goes_back_sees_what_was_there() {
    let mut player = after(&["until leader", "wait 120s", "crash leader", "wait 2s"]);
    let mut tracer = Tracer::default();
    tracer.follow(&player);
    assert!(tracer.diagram().unwrap().from > Time::from_millis(10_000));
    player.seek(Time::from_millis(300));
    tracer.follow(&player);
    let diagram = tracer.diagram().unwrap();
    assert_eq!(diagram.from, Time::ZERO);
    assert!(
        diagram
            .arrows
            .iter()
            .any(|arrow| arrow.family == Family::Vote)
    );
}
