use super::*;
use crate::history::Player;
use crate::view::suggest::carry_out;

fn play(script: &str) -> Player {
    let mut player = Player::open(script.split("---").next().unwrap()).unwrap();
    for line in script.split("---").nth(1).unwrap().split(';') {
        player.run(line.trim()).unwrap();
    }
    player
}

fn labels(compartment: &CompartmentView) -> Vec<&str> {
    compartment.records.iter().map(|it| &*it.label).collect()
}

fn slow_write(protocol: &str) -> Player {
    play(&format!(
        "protocol {protocol}\nservers 3\n--- until leader; client A open leader; until client A idle and caught up; \
         wait 20ms; disk S1 80ms; disk S2 80ms; disk S3 80ms; client A create /order; wait 50ms"
    ))
}

#[test]
fn a_write_moves_from_memory_to_the_disk() {
    for (protocol, name) in [("raft", "entry 3"), ("zab", "transaction ⟨1, 2⟩")] {
        let mut player = slow_write(protocol);
        let view = storage_of(player.world());
        let s2 = &view.servers[1];
        assert_eq!(labels(&s2.memory), ["create /order"]);
        assert!(!labels(&s2.disk).contains(&"create /order"));
        let loss = format!("If S2 crashes now, it loses {name}. It also loses ");
        assert!(s2.loss.starts_with(&loss), "{}", s2.loss);
        let news = format!("S1, S2 and S3 are still writing {name} to disk.");
        assert_eq!(view.state[0].to_string(), news);

        player.run("wait 150ms").unwrap();
        let s2 = &storage_of(player.world()).servers[1];
        assert_eq!(labels(&s2.disk).last(), Some(&"create /order"));
        assert_eq!(s2.unsaved, None);
        assert!(s2.loss.ends_with("its copy of /order."), "{}", s2.loss);
    }
}

#[test]
fn a_paused_server_keeps_what_its_disk_finishes_meanwhile() {
    let paxos = play("protocol paxos-one\n--- disk S2 80ms; request S1 propose-red; wait 40ms");
    for mut player in [slow_write("raft"), slow_write("zab"), paxos] {
        assert!(storage_of(player.world()).servers[1].unsaved.is_some());
        player.run("pause S2").unwrap();
        player.run("wait 100ms").unwrap();
        assert_eq!(storage_of(player.world()).servers[1].unsaved, None);
    }
}

#[test]
fn a_crash_empties_the_memory_and_leaves_the_disk_as_drawn() {
    let writes =
        "until leader; client A open leader; disk S2 30ms; client A create /a; client A create /b";
    for (protocol, lines) in [
        ("raft", writes),
        ("zab", writes),
        ("2pc", "disk S2 30ms; request S1 commit"),
        ("paxos-one", "disk S2 30ms; request S1 propose-red"),
        ("primary-backup", "disk S2 30ms; crash S2; restart S2"),
    ] {
        let player = play(&format!("protocol {protocol}\nservers 3\n--- {lines}"));
        let mut world = player.world().clone();
        let (end, mut at_risk) = (world.now() + Duration::from_millis(300), 0);
        while world.step_until(end).is_some() {
            let before = storage_of(&world).servers.swap_remove(1);
            let mut crashed = world.clone();
            assert!(carry_out(&mut crashed, "crash S2"));
            let after = storage_of(&crashed).servers.swap_remove(1);
            assert_eq!(after.disk, before.disk, "{protocol}");
            assert_eq!(after.memory, CompartmentView::default(), "{protocol}");
            let is_idle = world.nodes()[1].disk().pending() == 0;
            assert!(!is_idle || before.unsaved.is_none(), "{before:?}");
            at_risk += usize::from(before.unsaved.is_some());
        }
        assert!(at_risk > 0, "{protocol}");
    }
}

#[test]
fn an_entry_that_replaces_one_on_the_disk_is_unsaved() {
    let mut player = play(
        "servers 3\n--- timeout S1; until S1 committed 1 and caught up; client A open S1; until client A idle and caught up; \
         partition S1 A | S2 S3; client A create /lost; wait 20ms; client A kill; timeout S2; until S2 committed 3; \
         disk S1 full; heal all; until S1 term 2; wait 120ms",
    );
    let s1 = &storage_of(player.world()).servers[0];
    assert_eq!(s1.latency, None);
    assert_eq!(s1.unsaved.as_deref(), Some("term 2"));
    for line in ["disk S1 ok", "wait 2ms", "disk S1 full", "wait 100ms"] {
        player.run(line).unwrap();
    }
    let s1 = &storage_of(player.world()).servers[0];
    assert_eq!(labels(&s1.disk).last(), Some(&"create /lost"));
    assert_eq!(s1.unsaved.as_deref(), Some("entries 3 and 4"));
    assert_eq!(labels(&s1.memory)[0], "no-op");
}

#[test]
fn a_long_log_is_counted_and_not_listed() {
    for (protocol, entries) in [("raft", 22), ("zab", 21)] {
        let writes = "client A create /n- sequential;".repeat(20);
        let player = play(&format!(
            "protocol {protocol}\nservers 3\n--- until leader; client A open leader; {writes} wait 500ms"
        ));
        let disk = &storage_of(player.world()).servers[0].disk;
        assert_eq!(disk.records.len(), MAX_RECORDS);
        assert_eq!(disk.omitted_records, entries - MAX_RECORDS as u64);
    }
}
