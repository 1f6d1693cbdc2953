//! When the client leaves a server, and whether it then asks one server or all of them.

use super::{Client, Context, Renewal, tell};
use crate::chubby::fact::ClientFact;
use crate::chubby::wire::ToClient;
use crate::ids::{ConnectionId, ServerId};
use crate::sim::host::ClientState;

impl Client {
    /// Leaves a server that is down or is not the master.
    pub(super) fn leave(&mut self, hint: Option<ServerId>, cx: &mut Context<'_>) {
        let (has_session, lease) = (
            self.session().is_some(),
            self.timing.at_least(self.timing.lease),
        );
        if has_session && self.link.is_too_slow_in_turn(lease) {
            return self.ask_all(cx);
        }
        if self.link.state() == ClientState::Connected {
            tell(cx, ClientFact::LostMaster(self.link.server));
        }
        self.forget_connection();
        self.link.leave(hint, has_session, cx);
    }

    pub(super) fn ask_all(&mut self, cx: &mut Context<'_>) {
        tell(cx, ClientFact::AsksAll(self.link.server));
        self.forget_connection();
        self.link.ask_all(cx);
    }

    /// Leaves a server that has missed its deadline.
    pub(super) fn leave_if_silent(&mut self, cx: &mut Context<'_>) {
        match (self.link.times_out(cx.now), self.session()) {
            (true, Some(_)) => self.ask_all(cx),
            (true, None) => self.leave(None, cx),
            (false, _) => {}
        }
    }

    /// Opens the connections that are due.
    pub(super) fn search(&mut self, cx: &mut Context<'_>) {
        match (self.link.is_asking_all(), self.session()) {
            (true, Some(_)) => self.link.ask_all_if_due(&self.keep_alive(true), cx),
            (true, None) => self.leave(None, cx),
            (false, _) => self.link.connect_if_due(cx),
        }
    }

    /// Takes a frame from another connection than the present one. It counts only while the client asks all servers.
    pub(super) fn on_other_frame(
        &mut self,
        connection: ConnectionId,
        frame: ToClient,
        cx: &mut Context<'_>,
    ) {
        if let ToClient::NewMembers(_, members) = &frame {
            self.link.add_members(members);
        }
        if matches!(frame, ToClient::NotMaster(_) | ToClient::NewMembers(..)) {
            self.link.rule_out(connection, cx);
        } else if let Some(sent) = self.link.stay(connection, cx) {
            tell(cx, ClientFact::FoundMaster(self.link.server));
            self.renewal.sent = Some(sent);
            if self.link.connection() == Some(connection) {
                self.on_frame(frame, cx);
            }
        }
    }

    /// Everything that has no answer yet must be sent again.
    pub(super) fn forget_connection(&mut self) {
        self.renewal = Renewal::default();
        for pending in self.calls.values_mut() {
            pending.is_sent = false;
        }
    }
}
