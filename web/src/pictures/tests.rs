//! What the pictures say must be true of the run.

use quorumscope_core::history::{Chronicler, Player};
use quorumscope_core::view::form::{Happening, overlap_of};
use quorumscope_core::view::{Judgement, Scope};

/// S1 leads, and every server has applied the session of A.
pub(super) const LED: &str =
    "timeout S1; until leader; client A open S1 timeout 9s; until client A idle and caught up";

pub(super) fn played(header: &str, lines: &str) -> Player {
    let mut player = Player::open(header).unwrap();
    for line in lines.split("; ") {
        player.run(line).unwrap();
    }
    player
}

#[test]
fn a_length_is_rounded_to_the_nearest_tenth() {
    assert_eq!(
        [1_049, 1_070, 1_960].map(super::length),
        ["1.0\u{a0}s", "1.1\u{a0}s", "2.0\u{a0}s"]
    );
}

#[test]
fn a_waiting_read_is_explained_instead_of_the_stale_one_before_it() {
    let lines = "client B open S3; client A create /a 1; wait 200ms; partition S3 B | S1 S2 A; \
                 client A set /a 2; wait 60ms; client B get /a";
    let mut player = played("servers 3", &format!("{LED}; {lines}"));
    for (line, judgement) in [
        ("until client B idle", Judgement::Stale),
        ("client B get /a linearizable", Judgement::Pending),
    ] {
        player.run(line).unwrap();
        let view = player.history_view(&player.view(&Scope::default()));
        let explained = super::history::explained(&view).unwrap();
        assert_eq!(view.operations[explained].judgement, judgement);
    }
}

#[test]
fn a_read_stays_beside_the_next_only_if_their_quorums_differ() {
    for (r, count) in [(2, 1), (3, 2)] {
        let lines = format!("client A get cart; wait 99ms; client A get cart --r {r}; wait 99ms");
        let player = played("protocol quorum-store", &lines);
        let overlap = overlap_of(player.world(), Chronicler::default().follow(&player));
        assert_eq!(overlap.brackets.len(), count);
    }
}

#[test]
fn a_file_server_is_seen_to_compare_in_the_words_of_its_service() {
    let lines =
        "until serving; client A acquire /a; until client A holds /a; client A upload x; wait 99ms";
    let player = played("protocol chubby\nset file-server-compares on", lines);
    let mut chronicler = Chronicler::default();
    let told = chronicler
        .follow(&player)
        .iter()
        .filter_map(|entry| match &entry.what {
            Happening::Note(_, text)
            | Happening::Standing(_, (text, _))
            | Happening::Sent {
                caption: (text, _), ..
            } => text.contains("sequencer").then_some(text),
            _ => None,
        });
    assert_eq!(
        told.collect::<Vec<_>>(),
        [
            "holds the lock, sequencer\u{a0}1",
            "\"x\", sequencer 1",
            "has seen no higher sequencer"
        ]
    );
}
