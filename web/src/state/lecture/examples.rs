//! Completes an example, so that its lecture has all of its acts.

use quorumscope_core::history::Player;
use quorumscope_core::view::Scope;

use super::run_until;
use crate::menus::examples::Example;

/// Does the acts of an example that the reader has not done yet, each when the previous one is over.
pub(super) fn complete(player: &mut Player, example: &'static Example) {
    for _ in example.labels() {
        if example.has_begun(player) {
            run_until(player, player.end_of_consequences());
        }
        let view = player.view(&Scope::default());
        let Some(act) = example.progress(player, &view).next else {
            return;
        };
        let first = player.commands().len();
        let is_done = act.line.lines().all(|line| player.run(line).is_ok());
        player.join_commands(first);
        if !is_done {
            return;
        }
    }
}
