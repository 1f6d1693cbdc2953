//! One script for each rule. It is harmless with the rule, and violates an invariant without it.

use super::{go_on, play};
use crate::check::lost_without;
use crate::chubby::Rules;

/// B caches `/f`, and a new master is elected while B cannot hear of it.
const LONELY: &str = "A: write /f 1; B: read /f; isolate B; crash S1; timeout S2";

#[rustfmt::skip]
const SCRIPTS: [(&str, &str, &str); 14] = [
    ("write_waits_for_caches", "fresh_caches", "A: write /f 1; B: read /f; isolate B; A: write /f 2; client B read /f"),
    ("uncachable_during_write", "fresh_caches", "A: write /f 1; B: read /f; pause B; client A write /f 2; until write-waits /f; C: read /f; until client A idle; client C read /f"),
    ("invalidate_absence", "fresh_caches", "B: read /f -> NOT_FOUND; A: write /f 1; client B read /f"),
    ("jeopardy_empties_cache", "fresh_caches", "A: write /f 1; B: read /f; isolate B; A: write /f 2; client B read /f"),
    ("lease_counts_from_request", "no_conflicting_holders", "A: acquire /l; cut A -> S1; client B acquire /l; wait 1500ms"),
    ("reject_old_epochs", "fresh_caches", "A: write /f 0; B: read /f; A: write /f 1; B: read /f; crash S1; timeout S2; A: write /f 2; client B read /f"),
    ("failover_extends_leases", "fresh_caches", "LONELY; A: write /f 2; client B read /f"),
    ("failover_empties_caches", "fresh_caches", "A: write /f 1; B: read /f; crash S1; timeout S2; A: write /f 2; client B read /f"),
    ("failover_waits_for_sessions", "fresh_caches", "LONELY; A: write /f 2; client B read /f"),
    ("ephemerals_wait_for_handles", "open_ephemerals_stay", "A: create /e --ephemeral; crash S1; timeout S2; wait 600ms"),
    ("store_every_session", "fresh_caches", "LONELY; A: write /f 2; client B read /f"),
    ("remember_last_call", "calls_once", "client A write /f 1; until file /f on S1; crash S1; wait 1s"),
    ("lock_delay", "lock_delay_kept", "A: acquire /l --lock-delay 2s; client A kill; client B acquire /l; wait 1s"),
    ("sequencer_checks_generation", "stale_sequencers_fail", "A: acquire /l; A: release /l; B: acquire /l; client A write /f 1 --sequencer /l; wait 100ms"),
];

#[test]
fn each_rule_prevents_a_violation() {
    assert_eq!(SCRIPTS.map(|(rule, _, _)| rule), Rules::NAMES);
    for (rule, property, lines) in SCRIPTS {
        println!("{rule}");
        assert!(lost_without(rule).contains(&property));
        // A fail-over must fit into a lease for the cache to outlast it.
        let long = if lines.contains("timeout S2") {
            "set session-lease 2s"
        } else {
            ""
        };
        let lines = lines.replace("LONELY", LONELY);
        play(long, &lines);
        let mut player = play(&format!("{long}; off {rule}"), "wait 0ms");
        let (before, last) = lines.rsplit_once("; ").unwrap();
        go_on(&mut player, before);
        // A violation stops the run, and so may refuse the rest of the last line.
        let _ = player.run(last);
        go_on(&mut player, &format!("expect violated {property}"));
    }
}
