//! A follower catches up over a narrow link in at most twice the time that the link allows.

use std::collections::BTreeMap;

use quorumscope_core::ids::{ClientId, ServerId};
use quorumscope_core::script::{Step, execute, holds, parse_command, parse_line, read};
use quorumscope_core::sim::World;
use quorumscope_core::time::Duration;
use quorumscope_sample as sample;

const HEADER_BYTES: u64 = 80;
const HEARTBEAT_MS: u64 = 50;
const SNAPSHOT: &str = "snapshot S2\nsnapshot S3\nwait 50ms";

/// Runs lines of a script. Returns whether every `until` came true in time.
#[must_use]
fn run(world: &mut World, lines: &str) -> bool {
    for line in lines.lines() {
        match parse_line(line, 1).unwrap().unwrap() {
            Step::Wait(span) => world.run_until(world.now() + span),
            Step::Until { condition, within } => {
                let deadline = world.now() + within.unwrap_or(Duration::from_secs(10));
                while !holds(&condition, &*world) {
                    if world.step_until(deadline).is_none() {
                        return false;
                    }
                }
            }
            _ => drop(execute(world, &parse_command(line).unwrap()).unwrap()),
        }
    }
    true
}

/// Three servers, of which S1 is down and has missed `count` znodes of `size` bytes. The last is `/n0`.
fn lagging(settings: &str, count: usize, size: usize) -> World {
    let (_, settings) = read(&format!("quorumscope 1\nservers 3\n{settings}")).unwrap();
    let mut world = World::new(settings);
    assert!(run(
        &mut world,
        "until leader\nwait 200ms\ncrash S1\nuntil leader\nwait 200ms"
    ));
    let data = "x".repeat(size);
    for number in (0..count).rev() {
        assert!(run(
            &mut world,
            &format!("client A create /n{number} {data}")
        ));
    }
    assert!(run(
        &mut world,
        "until znode /n0 on S2 and znode /n0 on S3\nwait 100ms"
    ));
    world
}

/// The term of S2, and the bytes of its snapshot or else of its log.
fn term_and_bytes(world: &World) -> (u64, u64) {
    let replica = world
        .server(ServerId::from_position(1))
        .unwrap()
        .raft()
        .unwrap();
    let log = replica.log();
    let entries = log.range(log.first_index(), log.last_index());
    let in_log = entries.map(|entry| entry.size() as u64).sum();
    (
        replica.term().number(),
        replica.snapshot().map_or(in_log, |snapshot| snapshot.size),
    )
}

/// The milliseconds for `bytes` in the bandwidth that heartbeats leave free, plus one heartbeat
/// interval and two round trips to find the follower and to tell it what is committed.
fn ideal_ms(bytes: u64, kb_per_second: u64, latency_ms: u64) -> u64 {
    let free = (kb_per_second * 1000) - HEADER_BYTES * 1000 / HEARTBEAT_MS;
    bytes * 1000 / free + HEARTBEAT_MS + 4 * (latency_ms + HEADER_BYTES / kb_per_second)
}

/// Restarts S1 behind links of a quality. Returns the world if S1 catches up within `limit_ms`.
fn catch_up(world: &World, quality: &str, limit_ms: u64) -> Option<World> {
    let mut world = world.clone();
    let lines = format!(
        "link S1 S2 {quality}\nlink S1 S3 {quality}\nrestart S1\n\
         until znode /n0 on S1 and S1 serving within {limit_ms}ms"
    );
    run(&mut world, &lines).then_some(world)
}

/// The same backlog under Raft, in the log and in a snapshot.
fn log_and_snapshot(settings: &str, count: usize, size: usize) -> [(&'static str, World); 2] {
    let log = lagging(&format!("set snapshot-keep 0\n{settings}"), count, size);
    let mut snapshot = log.clone();
    assert!(run(&mut snapshot, SNAPSHOT));
    [("log", log), ("snapshot", snapshot)]
}

#[test]
fn raft_catches_up_in_twice_the_ideal_time_without_an_election() {
    let mut failures = Vec::new();
    for (count, size) in sample::every(3, [(6, 20), (24, 20), (16, 200), (100, 10), (100, 200)]) {
        for (source, world) in log_and_snapshot("", count, size) {
            let (term, bytes) = term_and_bytes(&world);
            for rate in [3, 5, 10, 30, 100] {
                for (least, most) in [(1, 3), (10, 15), (40, 50)] {
                    let quality = format!("bandwidth {rate}kB/s latency {least}ms..{most}ms");
                    let limit = 2 * ideal_ms(bytes, rate, u64::midpoint(least, most));
                    let after =
                        catch_up(&world, &quality, limit).map(|world| term_and_bytes(&world).0);
                    if after != Some(term) {
                        failures.push(format!(
                            "{source} of {count} x {size}, {quality}: term {after:?}"
                        ));
                    }
                }
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn raft_catches_up_in_twice_the_ideal_time_despite_loss_duplicates_and_reordering() {
    for seed in 1..=4 {
        for (source, world) in log_and_snapshot(&format!("seed {seed}"), 40, 200) {
            let limit = 2 * ideal_ms(term_and_bytes(&world).1, 10, 12);
            for fault in ["loss 5%", "duplicate 10% reorder 20%"] {
                let caught_up = catch_up(&world, &format!("bandwidth 10kB/s {fault}"), limit);
                assert!(caught_up.is_some(), "seed {seed}, {source}, {fault}");
            }
        }
    }
}

#[test]
fn with_pre_vote_raft_catches_up_on_entries_that_each_outlast_the_election_timeout() {
    let world = lagging("set pre-vote on", 6, 1000);
    let limit = 2 * ideal_ms(term_and_bytes(&world).1, 3, 12);
    assert!(catch_up(&world, "bandwidth 3kB/s", limit).is_some());
}

#[test]
fn a_lost_message_still_uses_its_time_on_the_link() {
    let mut world = lagging("set election-timeout 2s..3s", 1, 1);
    assert!(run(
        &mut world,
        "network bandwidth 1250B/s latency 1ms loss 100%"
    ));
    let start = world.now();
    let mut arrivals = BTreeMap::new();
    while world.step_until(start + Duration::from_secs(1)).is_some() {
        for message in world.network().flying() {
            if message.sent > start && message.body.kind().name() == "Heartbeat" {
                arrivals.insert((message.to, message.id), message.arrives);
            }
        }
    }
    assert!(arrivals.len() > 30);
    // A heartbeat takes 64 ms on this link.
    for (((to, _), first), ((next_to, _), second)) in arrivals.iter().zip(arrivals.iter().skip(1)) {
        assert!(to != next_to || second.since(*first) >= Duration::from_millis(64));
    }
}

#[test]
fn zab_catches_up_in_twice_the_ideal_time_if_init_limit_covers_the_transfer() {
    let (diff, snap) = ("", "set committed-log 1\nset log-sync-limit 0");
    for mode in [diff, snap] {
        let world = lagging(
            &format!("protocol zab\nset init-limit 100\n{mode}"),
            40,
            300,
        );
        for rate in [3, 5, 10, 30, 100] {
            // A znode takes about 360 bytes. Election and discovery add about 100 ms.
            let limit = 2 * (ideal_ms(40 * 360, rate, 12) + 100);
            let caught_up = catch_up(&world, &format!("bandwidth {rate}kB/s"), limit);
            assert!(caught_up.is_some(), "{rate} kB/s {mode}");
        }
    }
    let world = lagging(&format!("protocol zab\n{snap}"), 40, 300);
    assert!(catch_up(&world, "bandwidth 5kB/s", 20_000).is_none());
}

#[test]
fn the_link_of_a_client_has_its_latency_in_both_directions() {
    let (_, settings) = read("set client-latency 7ms").unwrap();
    let mut world = World::new(settings);
    assert!(run(&mut world, "link A latency 30ms"));
    for (letter, millis) in [('A', 30), ('B', 7)] {
        let client = ClientId::from_letter(letter).unwrap().into();
        let (server, latency) = (ServerId::new(1).into(), Duration::from_millis(millis));
        for (from, to) in [(client, server), (server, client)] {
            assert_eq!(world.network().link(from, to).latency, (latency, latency));
        }
    }
}
