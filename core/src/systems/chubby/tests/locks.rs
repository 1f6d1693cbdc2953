//! Locks, lock-delays and sequencers.

use super::play;

#[test]
fn a_lock_is_advisory_and_passes_to_its_waiters_in_order() {
    play(
        "",
        "A: acquire /l --lock-delay 3s; B: write /l anyone; client B acquire /l; until client B waits /l
         client C acquire /l --shared; until client C waits /l; client D acquire /l --shared; until client D waits /l
         A: acquire /l --shared -> OTHER_MODE; A: release /l; until client B holds /l within 100ms
         expect client C waits /l; B: close-handle /l; until client C holds /l and client D holds /l within 200ms",
    );
}

#[test]
fn release_close_and_poison_cancel_a_waiting_acquire() {
    for cancel in ["release", "close-handle", "poison"] {
        let lines = format!(
            "A: acquire /l; client B acquire /l; until client B waits /l; B: {cancel} /l
             A: release /l; wait 200ms; expect not locked /l"
        );
        play("", &lines);
    }
}

#[test]
fn a_poisoned_handle_keeps_its_lock_until_it_is_closed() {
    play(
        "",
        "A: acquire /l; A: poison /l; A: read /l -> POISONED_HANDLE; wait 100ms; expect locked /l by A
         A: close-handle /l; expect not locked /l",
    );
}

#[test]
fn a_lock_delay_bars_other_clients_and_survives_a_fail_over() {
    play(
        "",
        "A: acquire /l --lock-delay 1s; client A kill; until lock-delayed /l; B: try-acquire /l -> LOCK_DELAYED
         client A open; A: try-acquire /l; A: release /l; client B acquire /l; crash S1
         wait 1s; expect not locked /l; until client B holds /l within 1s",
    );
}

#[test]
fn a_client_that_closes_leaves_no_lock_delay() {
    play(
        "",
        "A: acquire /l --lock-delay 3s; client A close; until not session A within 100ms; B: try-acquire /l",
    );
}

#[test]
fn a_holder_that_has_slept_is_refused_with_its_old_sequencer() {
    play(
        "",
        "A: acquire /l; C: open-handle /f --create; C: set-sequencer /f /l:exclusive:1; C: write /f 1; C: read /f
         pause A; B: acquire /l; expect client A holds /l; C: read /f -> STALE_SEQUENCER
         resume A; until client A expired; A: write /l me -> SESSION_EXPIRED
         A: write /f 2 --sequencer /l -> STALE_SEQUENCER; A: check-sequencer /l -> STALE_SEQUENCER
         B: check-sequencer /l; B: release /l; A: acquire /l; A: write /f 3 --sequencer /l",
    );
}
