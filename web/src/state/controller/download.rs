//! Puts an action off until the full module is there. `state::pending` says which actions need it.

use super::{Controller, Effect, Host, Pictures};
use crate::state::action::Action;
use crate::state::model::Model;
use crate::state::pane::Pane;
use crate::state::pending::Pending;

/// The reader's wait for the full module.
pub(crate) struct Download {
    /// What is being loaded, in the reader's words.
    pub(crate) subject: &'static str,
    pub(crate) pending: Pending,
}

impl<P: Pictures> Controller<P> {
    /// Returns whether the action has to wait.
    pub(super) fn defer(&mut self, model: &Model, host: &impl Host, action: &Action) -> bool {
        if host.has_all_systems() {
            return false;
        }
        let Some((pending, protocol)) = Pending::of(action, model) else {
            return false;
        };
        self.begin_download(protocol.title(), pending);
        true
    }

    /// A click, a scenario, a stored run and a file can each choose the pane of sweeps, so the desk is asked.
    pub(super) fn defer_sweep(&mut self, host: &impl Host) {
        if !host.has_all_systems() && self.desk.pane == Some(Pane::Sweep) {
            self.desk.pane = None;
            self.begin_download("the sweep", Pending::Sweep);
        }
    }

    fn begin_download(&mut self, subject: &'static str, pending: Pending) {
        self.download = Some(Download { subject, pending });
        self.effects.push(Effect::Download);
    }

    pub(super) fn handle_failed_download(&mut self, model: &mut Model, why: &str) {
        if let Some(Download { subject, .. }) = self.download.take() {
            // The gallery or the settings would cover the notice.
            self.close_dialog(model);
            let title = format!("The page cannot load {subject}. The run goes on as it was.");
            model.warn(&title, why);
        }
    }

    fn close_dialog(&mut self, model: &mut Model) {
        if self.desk.dialog.take().is_some() {
            model.look_away();
        }
    }
}
