//! One connection at a time, to one of the servers that the client knows.

use super::{Client, Context, Observation, tell};
use crate::etcd::fact::ClientFact;
use crate::etcd::wire::ToServer;
use crate::ids::{ClientId, ConnectionId, ServerId};
use crate::sim::host::{ClientStart, ClientState};
use crate::time::{Duration, Time};

/// After repeated failures, a client waits up to 2 to the power of this times as long.
const MAX_DOUBLINGS: u32 = 4;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Link {
    servers: Vec<ServerId>,
    /// The server that the client uses, or tries next.
    server: ServerId,
    phase: Phase,
    /// How many connections all processes of this client have opened.
    opened: u64,
    /// How many attempts to connect have failed in a row.
    failures: u32,
    /// How long the last handshake took.
    pub(super) round_trip: Duration,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Phase {
    Waiting {
        until: Time,
    },
    Dialing {
        connection: ConnectionId,
        since: Time,
    },
    /// Nothing has arrived `since` then. The time restarts with a probe, and when the client begins to expect something.
    Up {
        connection: ConnectionId,
        since: Time,
        probed: bool,
    },
    Closed,
}

/// Why a client leaves a server.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Loss {
    Broken,
    Silent,
    /// The server answers, but cannot reach a leader.
    Unavailable,
    /// Another server has confirmed a renewal first.
    Slow,
    Learner,
    Moved,
}

impl Link {
    pub(super) fn new(start: ClientStart<'_>, cx: &Context<'_>) -> Self {
        let random = start.servers[cx.random.below(start.servers.len() as u64) as usize];
        Self {
            server: start.first.unwrap_or(random),
            phase: Phase::Waiting { until: cx.now },
            opened: start.connections,
            failures: 0,
            round_trip: start.settings.client_latency.1 * 2,
            servers: start.servers,
        }
    }

    pub(super) const fn state(&self) -> ClientState {
        match self.phase {
            Phase::Waiting { .. } => ClientState::Disconnected,
            Phase::Dialing { .. } => ClientState::Connecting,
            Phase::Up { .. } => ClientState::Connected,
            Phase::Closed => ClientState::Closed,
        }
    }

    pub(super) fn server(&self) -> Option<ServerId> {
        (self.phase != Phase::Closed).then_some(self.server)
    }

    const fn connection(&self) -> Option<ConnectionId> {
        match self.phase {
            Phase::Dialing { connection, .. } | Phase::Up { connection, .. } => Some(connection),
            Phase::Waiting { .. } | Phase::Closed => None,
        }
    }

    pub(super) fn uses(&self, connection: ConnectionId) -> bool {
        self.connection() == Some(connection)
    }

    pub(super) fn has_alternative(&self) -> bool {
        self.servers.iter().any(|it| *it != self.server)
    }

    pub(super) const fn servers(&self) -> usize {
        self.servers.len()
    }

    pub(super) fn next_server(&self) -> ServerId {
        self.server_after(self.server)
    }

    pub(super) fn server_after(&self, previous: ServerId) -> ServerId {
        let place = self.servers.iter().position(|server| *server == previous);
        self.servers[place.map_or(0, |place| place + 1) % self.servers.len()]
    }

    pub(super) fn open(
        &mut self,
        client: ClientId,
        server: ServerId,
        cx: &mut Context<'_>,
    ) -> ConnectionId {
        let connection = ConnectionId::of_client(client, self.opened);
        self.opened += 1;
        cx.open(connection, server);
        connection
    }

    /// Sends a frame if the client is connected.
    pub(super) fn send(&self, frame: ToServer, cx: &mut Context<'_>) {
        if let Phase::Up { connection, .. } = self.phase {
            cx.send(connection, frame);
        }
    }

    /// The client was idle, so the server's silence until now means nothing.
    pub(super) fn begin_to_expect(&mut self, now: Time) {
        if let Phase::Up {
            since,
            probed: false,
            ..
        } = &mut self.phase
        {
            *since = now;
        }
    }

    pub(super) fn close(&mut self, cx: &mut Context<'_>) {
        if let Some(connection) = self.connection() {
            cx.close(connection);
        }
        self.phase = Phase::Closed;
    }
}

impl Client {
    /// Any frame shows that the connection works.
    pub(super) fn on_frame(&mut self, cx: &mut Context<'_>) {
        let (before, Some(connection)) = (self.link.phase, self.link.connection()) else {
            return;
        };
        self.link.phase = Phase::Up {
            connection,
            since: cx.now,
            probed: false,
        };
        if let Phase::Dialing { since, .. } = before {
            (self.link.failures, self.link.round_trip) = (0, cx.now.since(since));
            tell(
                cx,
                ClientFact::Connected {
                    server: self.link.server,
                },
            );
            self.ask_for_progress(cx);
        }
    }

    /// A cut link holds frames up silently, so a client that expects something probes a silent server, as gRPC does.
    pub(super) fn next_link_due(&self) -> Option<Time> {
        let patience = self.timing.election + self.link.round_trip;
        match self.link.phase {
            Phase::Waiting { until } => Some(until),
            Phase::Dialing { since, .. } => {
                Some(since + patience * (1 << self.link.failures.min(MAX_DOUBLINGS)))
            }
            Phase::Up { since, probed, .. } if probed || !self.calls.is_empty() => {
                Some(since + patience)
            }
            Phase::Up { since, .. } if self.running.is_some() || !self.watchers.is_empty() => {
                Some(since + patience * 4)
            }
            Phase::Up { .. } | Phase::Closed => None,
        }
    }

    pub(super) fn tend_connection(&mut self, cx: &mut Context<'_>) {
        if self.next_link_due().is_none_or(|due| cx.now < due) {
            return;
        }
        match self.link.phase {
            Phase::Waiting { .. } => {
                let connection = self.link.open(self.id, self.link.server, cx);
                self.link.phase = Phase::Dialing {
                    connection,
                    since: cx.now,
                };
                cx.send(connection, ToServer::Dial);
            }
            Phase::Up {
                connection,
                probed: false,
                ..
            } => {
                self.link.phase = Phase::Up {
                    connection,
                    since: cx.now,
                    probed: true,
                };
                cx.send(connection, ToServer::Probe);
            }
            _ => self.fail_over(Loss::Silent, cx),
        }
    }

    /// Tries the next server. After each round of failures, the client waits longer.
    pub(super) fn fail_over(&mut self, loss: Loss, cx: &mut Context<'_>) {
        let link = &mut self.link;
        let next = link.next_server();
        link.failures += u32::from(link.state() != ClientState::Connected);
        let rounds = link.failures / link.servers.len() as u32;
        let backoff = self
            .timing
            .election
            .fraction((1 << rounds.min(MAX_DOUBLINGS)) - 1, 8);
        self.leave(loss, next, cx.now + backoff, cx);
    }

    pub(super) fn move_to(&mut self, server: ServerId, cx: &mut Context<'_>) {
        if server != self.link.server || self.link.connection().is_none() {
            self.leave(Loss::Moved, server, cx.now, cx);
        }
    }

    pub(super) fn use_servers(&mut self, servers: Vec<ServerId>, cx: &mut Context<'_>) {
        if let Some(&first) = servers.first() {
            let stays = servers.contains(&self.link.server);
            self.link.servers = servers;
            if !stays {
                self.move_to(first, cx);
            }
        }
    }

    pub(super) fn leave(&mut self, loss: Loss, next: ServerId, until: Time, cx: &mut Context<'_>) {
        let (server, was_up) = (
            self.link.server,
            self.link.state() == ClientState::Connected,
        );
        self.link.close(cx);
        (self.link.server, self.link.phase) = (next, Phase::Waiting { until });
        if was_up || loss != Loss::Moved {
            tell(
                cx,
                ClientFact::Left {
                    server,
                    loss,
                    was_up,
                },
            );
        }
        if was_up {
            self.journal.push(Observation::Disconnected);
            self.suspend_watches();
            self.break_calls(cx);
        }
    }
}
