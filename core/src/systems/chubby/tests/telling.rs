//! The language, the state line, the ideas and the history.

use super::{go_on, play, state};
use crate::chubby::SPEC;
use crate::script::parse;
use crate::view::{Judgement, Scope, suggestions_of};

#[test]
fn every_example_parses_and_the_manual_names_everything() {
    let manual = include_str!("../../../../../docs/systems/chubby.md");
    let tables = [
        ("client A ", SPEC.operations),
        ("expect client A ", SPEC.client_conditions),
        ("expect ", SPEC.conditions),
    ];
    for (start, table) in tables {
        for row in table {
            parse(&format!("protocol chubby\n{start}{}", row.example)).expect(row.example);
            assert!(
                manual.contains(&format!(
                    "{}{}",
                    if start.len() > 9 { "A " } else { "`" },
                    row.name
                )),
                "{}",
                row.name
            );
        }
    }
    let errors = crate::chubby::error::OUTCOMES.iter().copied();
    for name in errors.chain(SPEC.settings.iter().map(|it| it.name)) {
        assert!(manual.contains(&format!("`{name}`")), "{name}");
    }
}

#[test]
fn a_mistaken_line_is_refused_with_what_was_expected() {
    for (line, error) in [
        (
            "client A read config",
            "column 15: expected a path that begins with /",
        ),
        ("client A read /a//b", "parts are not empty"),
        (
            "client A write /f x --size 2000000",
            "a size from 0 to 1048576 bytes",
        ),
        (
            "client A write /f x --generation -1",
            "a generation of 0 or more",
        ),
        (
            "client A create /d x --directory",
            "either contents or --directory",
        ),
        ("client A open-handle /e --ephemeral", "--create"),
        ("client A set-acl /f", "--read, --write or --change"),
        (
            "client A check-sequencer /l:mine:3",
            "such as /primary:exclusive:3",
        ),
        ("client A get /f", "read PATH"),
        ("expect locked /l by S1", "a client from A to Z"),
    ] {
        let found = parse(&format!("protocol chubby\n{line}"))
            .unwrap_err()
            .to_string();
        assert!(found.contains(error), "{line}: {found}");
    }
}

#[test]
fn the_state_line_says_whom_a_write_waits_for_and_until_when() {
    let player = play(
        "",
        "A: write /f 1; B: read /f; pause B; client A write /f 2; until write-waits /f; wait 200ms",
    );
    assert_eq!(
        state(&player)[0],
        "A's write to /f waits for B to acknowledge the cache invalidation, or for its lease at the master to end. That lease has at most 400 ms left."
    );
}

#[test]
fn the_state_line_says_who_holds_a_lock_and_who_only_believes_it() {
    let mut player = play(
        "",
        "A: acquire /l --lock-delay 500ms; client B acquire /l; until client B waits /l",
    );
    for (lines, sentence) in [
        ("pause A", "A holds the lock /l. B waits for it."),
        (
            "until lock-delayed /l",
            "The lock /l is free. A has lost it, but still believes that it holds it. A lock-delay keeps other clients from it. The master's timer for the delay has at most 500 ms left. B waits for it.",
        ),
        (
            "until client B holds /l",
            "B holds the lock /l. A has lost it, but still believes that it holds it.",
        ),
        ("resume A; until client A expired", "B holds the lock /l."),
    ] {
        go_on(&mut player, lines);
        assert!(
            state(&player)[..2].contains(&sentence.to_owned()),
            "{:#?}",
            state(&player)
        );
    }
}

#[test]
fn a_client_that_has_given_up_is_not_called_the_holder() {
    let player = play(
        "",
        "A: acquire /l; crash S1; crash S2; until client A expired",
    );
    let sentence = "A has given up its session and lost the lock /l. The cell still lists the lock until a master ends the session.";
    let state = state(&player);
    assert!(state.iter().any(|it| it == sentence), "{state:#?}");
    assert!(!state.iter().any(|it| it.contains("holds the lock")));
}

fn follow(first: &str, ideas: &[(&str, &str)]) {
    let mut player = play("", first);
    for (label, then) in ideas {
        let ideas = suggestions_of(player.world());
        let idea = ideas.iter().find(|it| it.label == *label);
        player
            .run(&idea.unwrap_or_else(|| panic!("{label}: {ideas:?}")).line)
            .unwrap();
        go_on(&mut player, then);
    }
}

#[test]
fn following_the_ideas_leads_to_a_write_that_waits() {
    follow(
        "wait 0ms",
        &[
            ("let A write /config", "wait 200ms"),
            ("let A read and cache /config", "wait 100ms"),
            ("pause A, which caches /config", "wait 0ms"),
            ("let B write /config", "until write-waits /config on A"),
        ],
    );
}

#[test]
fn following_the_ideas_leads_to_a_stale_sequencer() {
    follow(
        "A: acquire /primary",
        &[
            ("let B wait for the lock", "wait 200ms"),
            ("pause the holder, A", "until client B holds /primary"),
            ("resume A", "wait 100ms"),
            (
                "let A write with its old sequencer",
                "until client A answered STALE_SEQUENCER",
            ),
        ],
    );
}

#[test]
fn the_history_judges_reads_from_a_cache() {
    for (header, last, judgement) in [
        (
            "",
            "B: read /f; B: read /f -> cached",
            Judgement::Linearizable,
        ),
        (
            "off invalidate_absence",
            "wait 1ms; client B read /f; expect violated fresh_caches",
            Judgement::Violation,
        ),
    ] {
        let player = play(
            header,
            &format!("B: read /f -> NOT_FOUND; A: write /f 1; {last}"),
        );
        let view = player.history_view(&player.view(&Scope::default()));
        let read = view.operations.last().unwrap();
        assert_eq!(read.judgement, judgement);
        assert_eq!(
            read.misses,
            (judgement == Judgement::Violation).then_some(1)
        );
        assert!(read.result.as_ref().unwrap().ends_with("from the cache"));
        assert_eq!(view.copies[0].value.as_deref(), Some("\"1\""));
    }
}
