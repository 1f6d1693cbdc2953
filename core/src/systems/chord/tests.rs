//! Rings driven by scripts. The random runs are in the tests of the command-line tool.

use super::circle::{Key, number_of};
use super::survey::Survey;
use super::wire::{Operation, Verb};
use super::*;
use crate::base::sample;
use crate::check::Monitor;
use crate::history::Player;
use crate::ids::ServerId;
use crate::scene::Place;
use crate::view::{Scope, state_of, suggestions_of};

/// Runs lines that are separated by semicolons. Only the invariants that they name may be violated.
#[track_caller]
fn play(header: &str, lines: &str) -> Player {
    let header = format!("protocol chord\n{}\n", header.replace("; ", "\n"));
    let mut player = Player::open(&header).unwrap();
    for line in lines.split(';') {
        let done = player.run(line);
        done.unwrap_or_else(|error| panic!("{line}: {error}"));
    }
    for property in Monitor::properties(System::Chord.into()) {
        let violated = format!("violated {}", property.name);
        let is_violated = player.run(&format!("expect {violated}")).is_ok();
        assert_eq!(is_violated, lines.contains(&violated), "{violated}");
    }
    player
}

/// The ring of this seed is S4, S3, S6, S5, S1, S2.
const SIX: &str = "servers 6; seed 33";

/// The mean path of 200 lookups from all servers, in hundredths of a hop. Each must end at the true owner.
fn mean_path(servers: u16, more: &str) -> u64 {
    const LOOKUPS: u16 = 200;
    let header = format!(
        "servers {servers}; set founders {servers}; set stabilize 100ms; set latency 1ms; {more}"
    );
    let mut world = play(&header, "until fingers right").world().clone();
    world.observe(false);
    let mut hops = 0;
    for batch in (0..LOOKUPS).step_by(20) {
        let clients = (0..20).filter_map(ClientId::from_position);
        for (number, client) in (batch..).zip(clients) {
            let (key, verb) = (Key::new(&format!("key{number}")), Verb::Lookup);
            world
                .submit::<Chord>(client, Operation { key, verb })
                .unwrap();
            // A client that moves sends its request again, to the new server.
            let server = ServerId::new(1 + number % servers);
            let moved = crate::sim::host::ClientEvent::Connect(server);
            world.instruct_client(client, moved).unwrap();
        }
        while world
            .clients_of::<Chord>()
            .any(|(_, it)| !it.waiting.is_empty())
        {
            world.run_until(world.now() + Duration::from_millis(10));
        }
        let survey = Survey::of(&world);
        for (_, client) in world.clients_of::<Chord>() {
            let job = client.finished.back().unwrap();
            let answer = job.answer().unwrap();
            assert_eq!(
                Some(answer.owner),
                survey.owner(job.request.operation.key.position)
            );
            hops += answer.hops() as u64;
        }
    }
    100 * hops / u64::from(LOOKUPS)
}

#[test]
fn the_mean_path_is_within_half_a_hop_of_half_the_logarithm() {
    for servers in [8, 16, 32, 64].into_iter().take(sample::size(2, 4)) {
        // With one successor, there is nothing to route by but fingers.
        let mean = mean_path(servers, "set successors 1");
        println!("{servers} nodes: {mean} hundredths of a hop");
        assert!(
            mean.abs_diff(50 * u64::from(servers.ilog2())) <= 50,
            "{servers}: {mean}"
        );
    }
}

#[test]
fn without_fingers_a_lookup_walks_half_the_ring() {
    let mean = mean_path(16, "set fingers off");
    assert!((650..850).contains(&mean), "{mean}");
}

#[test]
fn no_two_nodes_share_a_number() {
    let nodes = (1..=64).flat_map(|server| (0..8).map(move |index| (ServerId::new(server), index)));
    let numbers: std::collections::BTreeSet<_> = nodes
        .map(|(server, index)| number_of(1, server, index))
        .collect();
    assert_eq!(numbers.len(), 512);
}

#[test]
fn virtual_nodes_even_out_the_shares() {
    play("", "until settled; expect largest share >= 45");
    play(
        "set virtual-nodes 8",
        "until settled; expect largest share <= 25",
    );
}

#[test]
fn a_lookup_goes_round_a_dead_finger() {
    // No node stabilises in time to notice the crash, and S5 is the finger of S4 that is closest to apple.
    let lines = "until settled and fingers right within 1000s; client A open S4;
        crash S5; client A lookup apple; wait 400ms; expect client A owner S2 and successor S6 S5";
    play(&format!("{SIX}; set stabilize 60s"), lines);
}

#[test]
fn a_crash_destroys_the_keys_of_one_arc_and_the_ring_closes() {
    let lines = "until settled; client A open S4; client A put mango x; client A put apple y; until client A idle;
        crash S5; until settled; expect successor S6 S1;
        client A get mango; until client A idle; expect client A answered missing and client A owner S1;
        client A get apple; until client A idle; expect client A read y";
    play(SIX, lines);
}

#[test]
fn a_broken_assumption_is_reported_as_such_and_nothing_else_is_blamed() {
    for fault in ["isolate S5", "pause S5", "cut S6 S5"] {
        play(
            SIX,
            &format!("until settled; {fault}; until violated silence_is_death; wait 3s"),
        );
    }
    let lines = "until settled; crash S6; crash S5; expect violated few_failures";
    play(&format!("{SIX}; set successors 2"), lines);
}

#[test]
fn the_state_line_follows_a_join_and_a_crash() {
    let mut player = play(
        SIX,
        "crash S6; until fingers right; client A open S4; client A put cherry x; until client A idle",
    );
    let mut said = Vec::new();
    for act in ["restart S6", "crash S5"] {
        player.run(act).unwrap();
        let end = player.now() + Duration::from_secs(6);
        while player.now() < end {
            let state = state_of(player.world());
            let text = state
                .iter()
                .map(ToString::to_string)
                .find(|it| !it.starts_with("A's"));
            said.extend(text.filter(|it| !said.contains(it)));
            player.step();
        }
    }
    let mut said = said.iter();
    for expected in [
        "S6 has yet to join the ring.",
        "S6 has joined, but S3 still points past it, at S5.",
        "6 servers form one ring, and every pointer is right.",
        "S6 still points at S5, and has not noticed its crash. Its list has a live node to fall back on.",
        "Every first successor is right, but the predecessor of S1 is out of date.",
        "5 servers form one ring, and every pointer is right.",
    ] {
        assert!(said.any(|it| it == expected), "{expected}");
    }
    assert!(suggestions_of(player.world()).len() >= 2);
}

#[test]
fn the_view_of_32_nodes_has_their_places_and_few_links() {
    let player = play("servers 32; set founders 32", "wait 1s; cut S1 S2");
    let view = player.view(&Scope::default());
    assert!((33..70).contains(&view.links.len()), "{}", view.links.len());
    assert_eq!(view.links.iter().filter(|it| it.cut_from_a).count(), 1);
    let scene = view.scene.unwrap();
    assert_eq!(scene.servers[0].place, Place::Circle(7_808));
    assert_eq!(scene.arrows.iter().filter(|it| !it.on_demand).count(), 32);
    assert_eq!(view.servers[0].role, "member");
}

#[test]
fn an_empty_key_is_refused() {
    let error = crate::script::parse("protocol chord\nclient A put \"\" x").unwrap_err();
    assert!(error.to_string().contains("1 to 40 characters"), "{error}");
}
