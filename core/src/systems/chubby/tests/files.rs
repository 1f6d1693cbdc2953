//! Nodes, handles, access control and events.

use super::{go_on, play, told};
use crate::chubby::api::{Path, Stat};
use crate::chubby::newest;
use crate::history::Player;

fn stat(player: &Player, path: &str) -> Stat {
    let database = newest(player.world()).unwrap().database();
    database
        .node(&Path::parse(path).unwrap())
        .unwrap()
        .stat
        .clone()
}

fn numbers(player: &Player, path: &str) -> [u64; 4] {
    let it = stat(player, path);
    [
        it.instance,
        it.content_generation,
        it.lock_generation,
        it.acl_generation,
    ]
}

#[test]
fn each_of_the_four_numbers_rises_with_its_own_change() {
    let mut player = play(
        "",
        "A: create /d --directory; A: write /d/f one; A: write /ls/local/d/f two
         A: acquire /d/f --shared; B: acquire /d/f --shared; A: set-acl /d/f --change everyone",
    );
    assert_eq!(
        (numbers(&player, "/d"), numbers(&player, "/d/f")),
        ([1, 0, 0, 0], [2, 2, 1, 1])
    );
    go_on(
        &mut player,
        "C: delete /d/f; C: acquire /d/f; C: check-sequencer /d/f:exclusive:1 -> STALE_SEQUENCER",
    );
    assert_eq!(numbers(&player, "/d/f"), [3, 1, 2, 0]);
}

#[test]
fn a_refused_operation_changes_nothing() {
    let mut player = play(
        "",
        "A: create /d --directory; A: write /d/f x --size 262144; A: acquire /l; A: release /l
         A: open-handle /c --create; A: close-handle /c; B: read /d/f",
    );
    let before = newest(player.world()).unwrap().database().clone();
    go_on(
        &mut player,
        "A: write /d/f y --size 262145 -> TOO_LARGE; A: create /g --size 262145 -> TOO_LARGE
         A: write /d/f y --sequencer /l -> STALE_SEQUENCER; A: write /d/f y --sequencer /m -> NO_SEQUENCER
         A: write /c y -> CLOSED_HANDLE; A: acquire /c -> CLOSED_HANDLE; A: close-handle /d -> NO_HANDLE
         A: write /d/f y --generation 2 -> WRONG_GENERATION; A: create /d -> EXISTS; A: delete /d -> NOT_EMPTY
         A: write /x/y z -> NO_PARENT; A: write /d/f/g z -> NOT_DIRECTORY; A: write /d z -> IS_DIRECTORY
         A: read /d -> IS_DIRECTORY; A: ls /d/f -> NOT_DIRECTORY; A: delete /x -> NOT_FOUND
         A: delete / -> PERMISSION_DENIED; A: release /l -> NOT_HELD; A: acquire /m --lock-delay 4s -> LOCK_DELAY_TOO_LONG
         wait 100ms; expect client B caches /d/f = x",
    );
    assert_eq!(*newest(player.world()).unwrap().database(), before);
}

#[test]
fn a_handle_belongs_to_one_instance() {
    play(
        "",
        "A: open-handle /f --create; B: delete /f; B: write /f new; A: read /f -> INVALID_HANDLE
         A: open-handle /f; A: read /f; expect client A read new",
    );
}

#[test]
fn permissions_are_inherited_and_checked_when_a_handle_is_opened() {
    play(
        "",
        "A: create /acl --directory; A: write /acl/staff \"A B\"; A: create /d --directory
         A: set-acl /d --read staff --write staff --change staff; A: write /d/f secret; B: read /d/f; B: open-handle /d/f
         C: read /d/f -> PERMISSION_DENIED; C: acquire /d/f -> PERMISSION_DENIED; C: write /d/g x -> PERMISSION_DENIED
         A: write /acl/staff A; B: write /d/f still; B: read /d/f; B: open-handle /d/f -> PERMISSION_DENIED
         A: open-handle /d/f --read-only; A: write /d/f x -> PERMISSION_DENIED; A: acquire /d/f -> PERMISSION_DENIED",
    );
}

#[test]
fn an_ephemeral_node_lasts_while_any_client_has_it_open() {
    play(
        "",
        "A: create /d --directory --ephemeral; A: create /d/e --ephemeral; B: open-handle /d/e
         A: close-handle /d; A: close-handle /d/e; wait 300ms; expect file /d/e
         client B kill; until not file /d/e within 1s; until not file /d within 100ms",
    );
}

#[test]
fn a_handle_gets_the_events_that_it_subscribes_to() {
    let player = play(
        "",
        "A: write /f 1; B: watch /f --events contents; C: watch / --events children; D: watch /f --events lock
         A: write /f 2; until client B events = 1; B: read /f; expect client B read 2
         D: acquire /f; A: try-acquire /f -> LOCK_BUSY; A: write /g 1; A: delete /f; wait 100ms
         expect client B events = 2 and client C events = 3 and client D events = 3 and not client D holds /f",
    );
    assert_eq!(
        told(&player, "D hears that another client wants its lock /f"),
        1
    );
}

#[test]
fn a_cache_answers_without_the_master_also_for_a_missing_node() {
    play(
        "",
        "A: write /f 1; B: read /f; B: read /g -> NOT_FOUND; B: ls /; crash S1
         client B read /f; expect client B answered cached and client B read 1
         client B read /g; expect client B answered cached and client B answered NOT_FOUND
         until serving; B: ls /; B: read /g -> NOT_FOUND; A: write /g 2; expect not client B caches /g and not client B caches /",
    );
}

#[test]
fn a_write_waits_one_round_trip_for_a_client_that_runs_and_a_lease_for_one_that_sleeps() {
    play(
        "",
        "A: write /f 1; B: read /f; client A write /f 2; until client A idle within 60ms
         B: read /f; pause B; client A write /f 3; until write-waits /f on B
         C: read /f; expect client C read 2 and not client C caches /f
         wait 450ms; expect file /f = 2; until client A idle within 200ms; expect not session B",
    );
}

#[test]
fn a_repeated_answer_does_not_revive_a_handle_on_a_deleted_node() {
    play(
        "set session-lease 2s",
        "A: stat /; client A open-handle /f --create; until file /f on S1; isolate A; B: delete /f; B: write /f new
         heal all; client A connect S1; until client A idle; until client A events = 1 within 100ms
         A: read /f -> INVALID_HANDLE",
    );
}

#[test]
fn a_cache_is_bounded() {
    let reads: Vec<_> = (0..260).map(|it| format!("client A read /f{it}")).collect();
    let player = play("", &(reads.join(";") + "; until client A idle; wait 50ms"));
    let (_, client) = crate::chubby::live_clients(player.world()).next().unwrap();
    assert_eq!(client.cache().len(), 256);
}
