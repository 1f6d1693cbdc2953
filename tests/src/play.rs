//! Plays scripts whose lines are separated by semicolons.

use quorumscope_core::history::{Narration, Player, Stop};
use quorumscope_core::sim::World;
use quorumscope_core::view::state_of;

/// The run at its end, and its story.
pub fn play(script: &str) -> (Player, String) {
    let text = format!("{}\npause", script.replace("; ", "\n"));
    let mut player = Player::open(&text).unwrap_or_else(|errors| panic!("{script}\n{errors:?}"));
    let (mut narration, mut story) = (Narration::new(), Vec::new());
    let finished = player.run_to_end(None, |player| {
        story.extend(narration.go_on(player));
    });
    let story = story.join("\n");
    assert!(
        matches!(finished, Some(Stop::End | Stop::Waits)) || !player.failures().is_empty(),
        "{script}\n{finished:?}\n{story}"
    );
    (player, story)
}

/// What does not come out as the script says.
pub fn failures(script: &str) -> Vec<String> {
    let (player, _) = play(script);
    player
        .failures()
        .iter()
        .map(|failure| failure.what.clone())
        .collect()
}

/// Asserts that every line of a script holds.
#[track_caller]
pub fn assert_passes(script: &str) {
    assert_eq!(failures(script), [""; 0], "{script}");
}

/// Runs lines that are separated by semicolons. Each must succeed.
#[track_caller]
pub fn run(player: &mut Player, lines: &str) {
    for line in lines.split(';') {
        let outcome = player.run(line.trim());
        outcome.unwrap_or_else(|error| panic!("{line}: {error}"));
    }
}

/// The state line's sentences, joined by spaces.
pub fn state_line(world: &World) -> String {
    let sentences: Vec<_> = state_of(world).iter().map(ToString::to_string).collect();
    sentences.join(" ")
}
