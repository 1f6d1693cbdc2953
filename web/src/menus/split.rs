//! The partitions that the button "Split" offers.

use quorumscope_core::ids::{ClientId, Endpoint, ServerId};
use quorumscope_core::view::View;

use super::offers;

/// The servers and clients that can be put on two sides.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Sides {
    pub(crate) servers: Vec<ServerId>,
    /// The running clients, each with the server that it uses.
    pub(crate) clients: Vec<(ClientId, Option<ServerId>)>,
    leader: Option<ServerId>,
    /// The leader's voters in the order of the ring, beginning with the leader. Empty while they change.
    voters: Vec<ServerId>,
    /// Whether ZooKeeper's clients A and B could open sessions now.
    can_add_clients: bool,
    is_cut: bool,
}

impl Sides {
    /// `is_live` says that the run happens in `quorumscope serve`, where no line can wait for another.
    pub(crate) fn of(view: &View, is_live: bool) -> Self {
        let leader = view.leader().filter(|_| !offers::is_system(view));
        let voters = leader.and_then(|leader| {
            let mut voters = leader.configuration.voters.clone();
            let place = voters.iter().position(|id| *id == leader.id)?;
            voters.rotate_left(place);
            leader.configuration.outgoing.is_none().then_some(voters)
        });
        let clients = view.clients.iter().filter(|client| offers::runs(client));
        Self {
            servers: view.servers.iter().map(|server| server.id).collect(),
            clients: clients.map(|client| (client.id, client.server)).collect(),
            leader: leader.map(|leader| leader.id),
            voters: voters.unwrap_or_default(),
            is_cut: super::cluster::has_cut_link(view),
            can_add_clients: !is_live
                && offers::has_znodes(view)
                && view.clients.is_empty()
                && !super::cluster::has_stopped_server(view)
                && !super::cluster::has_cut_link(view),
        }
    }

    /// The usual partitions, each with its name and its lines. The last line splits.
    pub(crate) fn usual(&self) -> Vec<(&'static str, Vec<String>)> {
        let split = |name, side: &[ServerId]| {
            // A partition only adds cuts, so earlier cuts would make its name false.
            let mut lines = Vec::from_iter(self.is_cut.then(|| "heal all".to_owned()));
            lines.push(self.line(&self.with_clients(side))?);
            Some((name, lines))
        };
        let few = self.voters.len().saturating_sub(1) / 2;
        let (first, last) = (&self.voters[..few], &self.voters[self.voters.len() - few..]);
        let is_even = self.servers.len().is_multiple_of(2);
        let halves = if is_even {
            "Two equal halves"
        } else {
            "A smaller and a larger side"
        };
        [
            split("The leader in the minority", first),
            self.with_new_clients(first)
                .map(|lines| ("The same, with a client on each side", lines)),
            split("The leader in the majority", last),
            split("The leader alone", self.leader.as_slice()).filter(|_| few != 1),
            split(halves, &self.servers[..self.servers.len() / 2]).filter(|_| is_even || few == 0),
        ]
        .into_iter()
        .flatten()
        .collect()
    }

    /// A minority can open no session, so its client has to connect before the split.
    fn with_new_clients(&self, minority: &[ServerId]) -> Option<Vec<String>> {
        let (near, far) = (
            *minority.first().filter(|_| self.can_add_clients)?,
            self.voters[self.voters.len() - 1],
        );
        let clients = vec![
            (ClientId::from_letter('A')?, Some(near)),
            (ClientId::from_letter('B')?, Some(far)),
        ];
        let majority: Vec<_> = self.voters[minority.len()..]
            .iter()
            .map(ToString::to_string)
            .collect();
        let later = Self {
            clients,
            ..self.clone()
        };
        Some(vec![
            format!("client A open {near}"),
            format!("client B open {far}"),
            // Otherwise B would try the minority after the election, and its session might expire meanwhile.
            format!("client B servers {}", majority.join(" ")),
            "until client A connected and client B connected and caught up".to_owned(),
            later.line(&later.with_clients(minority))?,
        ])
    }

    /// These servers, and the clients that use them.
    pub(crate) fn with_clients(&self, servers: &[ServerId]) -> Vec<Endpoint> {
        let clients = self
            .clients
            .iter()
            .filter(|(_, server)| server.is_some_and(|server| servers.contains(&server)));
        servers
            .iter()
            .map(|id| (*id).into())
            .chain(clients.map(|(id, _)| (*id).into()))
            .collect()
    }

    pub(crate) fn endpoints(&self) -> impl Iterator<Item = Endpoint> {
        let servers = self.servers.iter().map(|id| (*id).into());
        servers.chain(self.clients.iter().map(|(id, _)| (*id).into()))
    }

    /// The line that parts `side` from all others, if each side has a server.
    pub(crate) fn line(&self, side: &[Endpoint]) -> Option<String> {
        let names = |is_chosen| {
            let own: Vec<_> = self
                .endpoints()
                .filter(|end| side.contains(end) == is_chosen)
                .collect();
            let names: Vec<_> = own.iter().map(ToString::to_string).collect();
            matches!(own.first(), Some(Endpoint::Server(_))).then(|| names.join(" "))
        };
        Some(format!("partition {} | {}", names(true)?, names(false)?))
    }
}
