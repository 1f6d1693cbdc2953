//! A late renewal also goes to the next server, over a connection of its own.
//!
//! A server with slow links to the leader answers every probe, so only the late renewal reveals it. The client does not
//! simply leave: if the leader itself is slow, the first renewal is still the one that can come back in time.

use std::sync::Arc;

use super::calls::Purpose;
use super::{Client, Context, Loss, Observation, tell};
use crate::etcd::api::{LeaseId, Request};
use crate::etcd::fact::ClientFact;
use crate::etcd::wire::{ToClient, ToServer};
use crate::ids::{ConnectionId, ServerId};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Detour {
    lease: LeaseId,
    server: ServerId,
}

impl Client {
    pub(super) fn begin_detour(&mut self, lease: LeaseId, server: ServerId, cx: &mut Context<'_>) {
        let call = self.next_call_id();
        let connection = self.link.open(self.id, server, cx);
        self.detours.insert(connection, Detour { lease, server });
        let request = Arc::new(Request::LeaseKeepAlive(lease));
        self.journal.push(Observation::Sent {
            call,
            request: request.clone(),
            fence: None,
        });
        let motive = Some("its own server has not renewed the lease for half of its time");
        tell(
            cx,
            ClientFact::Sent {
                server,
                request: request.clone(),
                motive,
            },
        );
        cx.send(connection, ToServer::Call { call, request });
    }

    /// If the other server has answered first, the client moves there.
    pub(super) fn on_detour_response(
        &mut self,
        connection: ConnectionId,
        response: ToClient,
        cx: &mut Context<'_>,
    ) {
        let ToClient::Return { call, result } = response else {
            return;
        };
        let Some(Detour { lease, server }) = self.detours.remove(&connection) else {
            return;
        };
        cx.close(connection);
        self.journal.push(Observation::Returned {
            call,
            result: result.clone(),
        });
        if result.is_ok() {
            self.abandon_calls(|purpose| *purpose == Purpose::Renew(lease));
            self.on_renewal(lease, &result, cx);
            if self.link.server() != Some(server) && !self.has_sent_write() {
                self.leave(Loss::Slow, server, cx.now, cx);
            }
        } else {
            self.continue_detour(Detour { lease, server }, cx);
        }
    }

    /// A detour has failed, so the renewal goes to the server after that one, until it would reach the client's own.
    pub(super) fn continue_detour(&mut self, failed: Detour, cx: &mut Context<'_>) {
        let next = self.link.server_after(failed.server);
        let is_late = self
            .leases
            .get(&failed.lease)
            .is_some_and(|kept| kept.is_late);
        if is_late && self.link.server().is_some_and(|own| own != next) {
            self.begin_detour(failed.lease, next, cx);
        }
    }

    /// Closes the detours of the leases that have been renewed, or that the client no longer keeps.
    pub(super) fn end_detours(&mut self, cx: &mut Context<'_>) {
        let is_over = |_: &ConnectionId, detour: &mut Detour| {
            self.leases
                .get(&detour.lease)
                .is_none_or(|kept| !kept.is_late)
        };
        for (connection, _) in self.detours.extract_if(.., is_over) {
            cx.close(connection);
        }
    }
}
