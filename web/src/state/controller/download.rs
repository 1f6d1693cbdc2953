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
    /// What the reader can do, if the download has failed.
    pub(crate) failure: Option<String>,
}

impl<P: Pictures> Controller<P> {
    /// Returns whether the action has to wait.
    pub(super) fn defer(&mut self, model: &mut Model, host: &impl Host, action: &Action) -> bool {
        if host.has_all_systems() {
            return false;
        }
        if *action == Action::AwaitDownload(true) {
            self.begin_download(model, "this run", Pending::Address);
            return true;
        }
        let Some((pending, protocol)) = Pending::of(action, model) else {
            return false;
        };
        self.begin_download(model, protocol.title(), pending);
        true
    }

    /// A click, a scenario, a stored run and a file can each choose the pane of sweeps, so the desk is asked.
    pub(super) fn defer_sweep(&mut self, model: &mut Model, host: &impl Host) {
        if !host.has_all_systems() && self.desk.pane == Some(Pane::Sweep) {
            // The picture that was drawn last stays, in case the download does not come.
            self.desk.pane = self.desk.shown_pane;
            self.desk.shows_clients = self.desk.in_clients_view;
            self.begin_download(model, "the sweep", Pending::Sweep);
        }
    }

    fn begin_download(&mut self, model: &mut Model, subject: &'static str, pending: Pending) {
        // A lecture cannot move to the other module, and it must give its run back before that run moves.
        self.leave(model);
        self.presenting.range = None;
        let is_for_address = pending == Pending::Address;
        self.download = Some(Download {
            subject,
            pending,
            failure: None,
        });
        self.effects.push(Effect::Download { is_for_address });
    }

    pub(super) fn fail_download(&mut self, advice: String) {
        if let Some(download) = &mut self.download {
            download.failure = Some(advice);
        }
    }
}
