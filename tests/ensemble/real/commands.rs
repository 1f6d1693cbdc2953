//! What each command of a script does to a real ensemble.

use quorumscope_core::ids::{ClientId, Endpoint, ServerId};
use quorumscope_core::script::{
    ClientAction, ClientState, Command, Disk, EndpointRef, Fact, ServerRef, ServerState, Span,
};

use super::server::{self, Server, Stage};
use super::{Ensemble, id_of};
use crate::play::Cluster;

fn end_of(endpoint: EndpointRef) -> Endpoint {
    endpoint.resolve(None).expect("the command is resolved")
}

impl Ensemble {
    pub(super) fn carry_out(&mut self, command: &Command) {
        let leads = |server: ServerRef| {
            self.is_so(&Fact::Server {
                server,
                state: ServerState::Leader,
            })
        };
        match *command {
            Command::Crash { server, .. } => self.crash(id_of(server)),
            Command::Restart { server } => self.restart(vec![id_of(server)]),
            Command::RestartAll => {
                self.restart(self.servers());
                for id in self.servers() {
                    self.set_paused(id.into(), false);
                }
            }
            Command::Pause { endpoint } => self.set_paused(end_of(endpoint), true),
            Command::Resume { endpoint } => self.set_paused(end_of(endpoint), false),
            Command::Add { server } => {
                self.count += 1;
                self.boot(&[server]);
            }
            Command::Disk { server, disk } => {
                let server = self.server(id_of(server));
                server.is_disk_full = disk == Disk::Full;
                if server.state.is_some() {
                    server.tell(&["full", &server.is_disk_full.to_string()]);
                }
            }
            Command::Reconfigure {
                ref voters,
                ref learners,
                via: Some(via),
                ..
            } if leads(via) => {
                let members = voters.iter().chain(learners);
                let members: Vec<_> = members
                    .map(|id| server::member(id_of(*id), voters.contains(id)))
                    .collect();
                self.server(id_of(via))
                    .tell(&["reconfigure", &members.join(",")]);
            }
            Command::NamedWrite {
                server, assignment, ..
            } if leads(server) => {
                let path = format!("/{}", assignment.key());
                let verb = if self.tree(id_of(server)).contains_key(&path) {
                    "set"
                } else {
                    "create"
                };
                self.server(id_of(server))
                    .tell(&[verb, &path, assignment.value()]);
            }
            Command::Reconfigure { .. } | Command::NamedWrite { .. } => {}
            Command::Client { client, ref action } => self.tell_client(client, action),
            _ => self.change_network(command),
        }
    }

    fn crash(&mut self, id: ServerId) {
        let server = self.servers.get_mut(&id).unwrap();
        if let Some(mut process) = server.process.take() {
            process.kill();
            self.killed.push(process);
        }
        *server = Server {
            is_disk_full: server.is_disk_full,
            ..Server::default()
        };
        // Java starts too slowly to wait for the restart.
        let restarts = |command| matches!(command, &Command::Restart { .. } | &Command::RestartAll);
        if self.commands.iter().any(restarts) {
            self.launch(id.into());
        }
    }

    fn restart(&mut self, mut ids: Vec<ServerId>) {
        ids.retain(|id| self.servers[id].stage <= Stage::Ready);
        self.boot(&ids);
    }

    fn set_paused(&mut self, endpoint: Endpoint, is_paused: bool) {
        let process = match endpoint {
            Endpoint::Server(id) if self.servers[&id].state.is_none() => return,
            Endpoint::Server(id) => {
                self.server(id).is_paused = is_paused;
                &self.servers[&id].process
            }
            Endpoint::Client(id) => &self.clients[&id].process,
        };
        if let Some(process) = process {
            process.set_paused(is_paused);
        }
    }

    fn tell_client(&mut self, id: ClientId, action: &ClientAction) {
        let (server, timeout, read_only) = match *action {
            ClientAction::Open {
                server,
                timeout,
                read_only,
            } => (server, timeout, read_only),
            _ => (None, None, false),
        };
        let opens = matches!(action, ClientAction::Open { .. });
        let state = self.clients[&id]
            .session
            .as_ref()
            .map(|session| session.state);
        if state.is_none()
            || opens && matches!(state, Some(ClientState::Expired | ClientState::Closed))
        {
            self.wait_for(|all| all.clients[&id].is_ready);
            let any = ServerId::from_position(id.position() % usize::from(self.count));
            let servers = (server.map_or(any, id_of), self.count);
            let timeout = timeout.unwrap_or(self.settings.session_timeout);
            self.clients.get_mut(&id).unwrap().open(
                id,
                servers,
                timeout,
                read_only,
                self.settings.shuffle_servers,
            );
        }
        if !opens {
            self.clients.get_mut(&id).unwrap().act(action);
        }
        if self.clients[&id].process.is_none() {
            self.launch(id.into());
        }
    }

    fn change_network(&mut self, command: &Command) {
        let network = &mut self.network;
        let between = |one: EndpointRef, other: EndpointRef, both: bool| {
            let link = (end_of(one), end_of(other));
            move |from, to| (from, to) == link || both && (to, from) == link
        };
        let around = |endpoint: Endpoint| move |from, to| from == endpoint || to == endpoint;
        let bounds = |latency: Option<Span>| latency.map(|span| (span.least(), span.most()));
        match *command {
            Command::Cut { from, to, both } => network.set_cut(true, between(from, to, both)),
            Command::Heal { from, to, both } => network.set_cut(false, between(from, to, both)),
            Command::Isolate { endpoint } => network.set_cut(true, around(end_of(endpoint))),
            Command::HealEndpoint { endpoint } => network.set_cut(false, around(end_of(endpoint))),
            Command::HealAll => network.set_cut(false, |_, _| true),
            Command::Partition { ref groups } => {
                let side =
                    |end: Endpoint| groups.iter().position(|group| group.contains(&end.into()));
                network.set_cut(true, |from, to| {
                    side(from)
                        .zip(side(to))
                        .is_some_and(|(one, other)| one != other)
                });
            }
            Command::Link {
                from,
                to,
                both,
                quality,
            } => {
                network.set_latency(
                    bounds(quality.latency),
                    between(from.into(), to.into(), both),
                );
            }
            Command::ClientLatency { client, latency } => {
                network.set_latency(bounds(latency), around(client.into()));
            }
            _ => unreachable!("`playable` admits no other command"),
        }
    }
}
