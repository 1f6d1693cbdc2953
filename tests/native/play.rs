//! Plays scripts whose lines are separated by semicolons.

use quorumscope_cli::{Finished, Narration, run_to_end};
use quorumscope_core::history::Player;
use quorumscope_core::sim::World;
use quorumscope_core::view::state_of;

/// The run at its end, and its story.
pub(crate) fn play(script: &str) -> (Player, String) {
    let text = format!("{}\npause", script.replace("; ", "\n"));
    let mut player = Player::open(&text).unwrap_or_else(|errors| panic!("{script}\n{errors:?}"));
    let (mut narration, mut story) = (Narration::new(), Vec::new());
    let finished = run_to_end(&mut player, None, |player| {
        story.extend(narration.go_on(player));
    });
    let story = story.join("\n");
    assert!(
        finished == Finished::Done || !player.failures().is_empty(),
        "{script}\n{finished:?}\n{story}"
    );
    (player, story)
}

/// What does not come out as the script says.
pub(crate) fn failures(script: &str) -> Vec<String> {
    let (player, _) = play(script);
    player
        .failures()
        .iter()
        .map(|failure| failure.what.clone())
        .collect()
}

#[track_caller]
pub(crate) fn assert_passes(script: &str) {
    assert_eq!(failures(script), [""; 0], "{script}");
}

/// Runs lines that are separated by semicolons. Each must succeed.
#[track_caller]
pub(crate) fn run(player: &mut Player, lines: &str) {
    for line in lines.split(';') {
        let outcome = player.run(line.trim());
        outcome.unwrap_or_else(|error| panic!("{line}: {error}"));
    }
}

pub(crate) fn state_line(world: &World) -> String {
    let sentences: Vec<_> = state_of(world).iter().map(ToString::to_string).collect();
    sentences.join(" ")
}
