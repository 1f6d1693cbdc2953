//! A cell and its clients, driven by scripts. `docs/systems/chubby.md` names the test of each rule.

mod files;
mod locks;
mod rules;
mod sessions;
mod telling;

use crate::check::Monitor;
use crate::history::Player;
use crate::systems::System;
use crate::view::state_of;

/// `A: read /f -> NOT_FOUND` is an operation with its outcome, and any other line is one of the language.
#[track_caller]
fn go_on(player: &mut Player, lines: &str) {
    for line in lines.split([';', '\n']).map(str::trim) {
        let commands = match line.split_once(": ") {
            Some((client, rest)) => {
                let (operation, outcome) = rest.split_once(" -> ").unwrap_or((rest, "ok"));
                vec![
                    format!("client {client} {operation}"),
                    format!("until client {client} idle"),
                    format!("expect client {client} answered {outcome}"),
                ]
            }
            None => vec![line.to_owned()],
        };
        for command in commands {
            if let Err(error) = player.run(&command) {
                panic!("{line}: {error}\n{:#?}", state(player));
            }
        }
    }
}

/// Runs lines on three servers. S1 is the master when they begin. Only the invariants that they name may be violated.
#[track_caller]
fn play(header: &str, lines: &str) -> Player {
    let header = format!(
        "protocol chubby\nservers 3\n{}\n",
        header.replace("; ", "\n")
    );
    let mut player = Player::open(&header).unwrap();
    go_on(&mut player, "timeout S1; until S1 leader and serving");
    go_on(&mut player, lines);
    for property in Monitor::properties(System::Chubby.into()) {
        let violated = format!("violated {}", property.name);
        let is_violated = player.run(&format!("expect {violated}")).is_ok();
        assert_eq!(is_violated, lines.contains(&violated), "{violated}");
    }
    player
}

fn state(player: &Player) -> Vec<String> {
    state_of(player.world())
        .iter()
        .map(ToString::to_string)
        .collect()
}

/// How many lines of the story contain these words.
fn told(player: &Player, words: &str) -> usize {
    player
        .lines(10_000)
        .iter()
        .filter(|it| it.text.contains(words))
        .count()
}
