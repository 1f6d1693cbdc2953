//! How a lecturer announces an action: `crash S3`. The words tell what is asked for, and not what comes of it.

use crate::history::Timed;
use crate::script::{ClientAction, Command};
use crate::view::imperative_of;

/// Two announcements with more letters would not fit on a button.
const MAX_LETTERS: usize = 46;

/// Whether a command only starts a client, which is no lesson of its own.
pub(super) const fn is_set_up(timed: &Timed) -> bool {
    matches!(
        timed.command,
        Command::Client {
            action: ClientAction::Open { .. } | ClientAction::Servers(_),
            ..
        }
    )
}

/// The announcement of several commands. A repeated command counts once.
pub(super) fn label(commands: &[Timed]) -> Option<String> {
    let has_more = !commands.iter().all(is_set_up);
    let repeats = commands.chunk_by(|one, next| one.command == next.command);
    let repeats = repeats.filter(|same| !(has_more && is_set_up(&same[0])));
    let mut wishes = repeats.map(|same| match same.len() {
        1 => imperative_of(&same[0].command),
        2 => format!("{} twice", imperative_of(&same[0].command)),
        times => format!("{} {times} times", imperative_of(&same[0].command)),
    });
    let first = wishes.next()?;
    Some(match (wishes.next(), wishes.next()) {
        (None, _) => first,
        (Some(second), None) if first != second && first.len() + second.len() <= MAX_LETTERS => {
            format!("{first}, then {second}")
        }
        _ => format!("{first}, and more"),
    })
}
