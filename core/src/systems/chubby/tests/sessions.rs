//! Leases, jeopardy and the fail-over.

use super::{play, told};

#[test]
fn a_session_and_its_lock_survive_a_gap_between_masters_that_is_longer_than_a_lease() {
    let player = play(
        "",
        "A: acquire /l; A: create /e --ephemeral; A: watch /l; A: read /l; crash S1; crash S2
         until client A jeopardy within 700ms; expect not client A caches /l and not client A holds /l
         client A read /l; wait 1s; restart S2; until client A idle; expect client A holds /l and epoch = 2
         B: write /l x; until client A events = 1; wait 3500ms; expect file /e",
    );
    assert_eq!(
        told(&player, "rejects a request of A and tells it the new epoch"),
        1
    );
}

#[test]
fn a_client_gives_up_after_the_grace_period() {
    play(
        "",
        "A: acquire /l; crash S1; crash S2; until client A jeopardy; client A read /l; wait 2249ms; expect client A jeopardy
         wait 2ms; expect client A expired and client A answered SESSION_EXPIRED
         client A read /f; until client A answered UNAVAILABLE within 2300ms; restart all; A: acquire /l",
    );
}

#[test]
fn a_new_master_waits_for_a_silent_session_and_later_deletes_its_ephemeral_file() {
    play(
        "",
        "A: create /e --ephemeral; B: write /f 1; client A kill; crash S1; until failing-over; client B write /f 2
         wait 550ms; expect failing-over and file /f = 1; until client B idle within 200ms
         wait 2800ms; expect file /e; until not file /e within 300ms",
    );
}

#[test]
fn a_write_whose_answer_is_lost_with_the_master_happens_once() {
    let player = play(
        "",
        "A: write /f 1; client A write /f 2 --generation 1; until file /f = 2 on S1; crash S1
         until client A idle; expect client A answered ok",
    );
    assert_eq!(told(&player, "repeats its answer"), 1);
}

#[test]
fn an_ephemeral_file_whose_creation_is_repeated_at_a_new_master_stays() {
    play(
        "set ephemeral-wait 20ms",
        "client A create /e --ephemeral; until file /e on S1; crash S1; until client A idle; wait 300ms
         expect file /e and client A events = 0",
    );
}

#[test]
fn leases_grow_with_the_sessions_and_a_new_master_honours_the_longer_ones() {
    let player = play(
        "set busy-sessions 1",
        "A: acquire /l; B: read /l; C: read /l; wait 1s; pause A; crash S1; until failing-over; wait 1700ms; expect session A
         until not session A within 200ms; client B close; wait 2s",
    );
    assert_eq!(told(&player, "assumes a lease of 1800 ms"), 1);
    assert_eq!(
        told(&player, "changes the length of session leases to 600 ms"),
        1
    );
}

#[test]
fn an_idle_session_ends_unless_it_has_a_handle() {
    play(
        "",
        "A: write /f 1; B: open-handle /f; wait 2800ms; expect session A; wait 400ms; expect not session A and session B; A: read /f",
    );
}

#[test]
fn a_client_that_cannot_hear_the_master_does_not_hold_up_a_write_for_ever() {
    play(
        "",
        "A: write /f 1; B: read /f; cut S1 -> B; client A write /f 2; until client A idle within 700ms",
    );
}

#[test]
fn a_short_lapse_of_the_master_lease_delays_reads_and_disturbs_no_session() {
    let player = play(
        "set election-timeout 1s..2s",
        "A: write /f 1; cut S1 S2; cut S1 S3; wait 160ms; client A read /f; wait 40ms; expect not client A idle
         heal all; until client A read 1 within 150ms; expect epoch = 1",
    );
    assert_eq!(told(&player, "A loses contact"), 0);
}

#[test]
fn the_times_can_be_the_papers() {
    play(
        "set paper-times on; set grace-period 5s; set heartbeat 100ms",
        "A: acquire /l --lock-delay 60s; isolate A; wait 11500ms; expect client A safe; until client A jeopardy within 500ms
         until client A expired within 5001ms",
    );
}

#[test]
fn a_master_whose_clock_is_faster_than_the_bound_lets_a_cache_go_stale() {
    play(
        "",
        "clock S1 drift 400000ppm; A: write /f 1; B: read /f; isolate B; A: write /f 2; client B read /f; expect violated fresh_caches",
    );
}
