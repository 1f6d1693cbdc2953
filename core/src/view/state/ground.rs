//! The facts behind every sentence about one instant, beyond those that `sim` knows. The interface is the same for Raft
//! and Zab.

use crate::ids::{Endpoint, ServerId};
use crate::quorum::Quorum;
use crate::raft::AnyMessage;
use crate::sentence::{Part, Say, join, verb, words};
use crate::server::{PeerMessage, ServerRole};
use crate::sim::{Body, InFlight, Node, Packet};
use crate::sorted::SortedSet;
use crate::sorting::SharedSort;
use crate::zookeeper::Service;

pub(super) use crate::sim::ground::{Ground, Obstacle};

/// How many servers agree, how many must, and how many voters there are.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Count {
    pub(super) have: usize,
    pub(super) need: usize,
    pub(super) of: usize,
}

impl Count {
    pub(super) const fn missing(self) -> usize {
        self.need.saturating_sub(self.have)
    }

    /// `3 of 5 servers`: the quorum of so many voters.
    pub(super) fn quorum(self) -> String {
        format!("{} of {} servers", self.need, self.of)
    }
}

impl<'a> Ground<'a> {
    /// What a leader needs, in two words.
    pub(super) fn quorum_word(self) -> &'static str {
        match self.quorum() {
            Quorum::Majority => "a majority",
            Quorum::Half => "a quorum",
        }
    }

    /// What the time of one leader is called.
    pub(super) fn term_word(self) -> &'static str {
        self.protocol().traits().term
    }

    /// Whether it runs and does not stand still.
    pub(super) fn is_awake(self, id: ServerId) -> bool {
        let node = self.world.node(id);
        node.is_some_and(|node| node.is_up() && !node.is_paused())
    }

    /// Servers that run and lead, by term or epoch, the latest last.
    pub(super) fn leaders(self) -> Vec<ServerId> {
        let led = |node: &'a Node| {
            let server = self.world.outline(node.id()).filter(|it| it.leads)?;
            Some((server.term, node.id()))
        };
        let mut leaders: Vec<_> = self.nodes().filter_map(led).collect();
        leaders.shared_sort_by_key(|it| *it);
        leaders.into_iter().map(|(_, leader)| leader).collect()
    }

    /// Whether both get messages to each other.
    pub(super) fn talk(self, one: impl Into<Endpoint>, other: impl Into<Endpoint>) -> bool {
        let (one, other) = (one.into(), other.into());
        self.carries(one, other) && self.carries(other, one)
    }

    /// How many agree, of how many that must; none while two sets of voters decide, the old and the
    /// new.
    pub(super) fn count(self, of: ServerId, agrees: impl Fn(ServerId) -> bool) -> Option<Count> {
        let is_joint = match (self.raft(of), self.zab(of)) {
            (Some(replica), _) => replica.configuration().is_joint(),
            (_, Some(replica)) => replica.membership().pending().is_some(),
            _ => true,
        };
        let voters = self.voters(of);
        (!is_joint).then(|| Count {
            have: voters.iter().filter(|voter| agrees(**voter)).count(),
            need: self.quorum().least(voters.len()),
            of: voters.len(),
        })
    }

    /// Whether this server, leading, could commit something now.
    pub(super) fn can_commit(self, leader: ServerId) -> bool {
        self.is_awake(leader) && self.decide(leader, |voter| self.obstacle(leader, voter).is_none())
    }

    /// The voters that cannot take part in what this server decides, and why.
    pub(super) fn hindered(self, of: ServerId) -> Vec<(ServerId, Obstacle)> {
        let voters = self.voters(of).into_iter();
        let hindered = voters.filter_map(|voter| Some((voter, self.obstacle(of, voter)?)));
        hindered.collect()
    }

    /// What is on its way from one server to another and may arrive. Nothing here looks ahead: a
    /// message that will be lost counts until it is.
    pub(super) fn between(
        self,
        from: ServerId,
        to: ServerId,
    ) -> impl Iterator<Item = &'a PeerMessage> {
        let flying = self.world.network().flying();
        let ends = (Endpoint::from(from), Endpoint::from(to));
        let concerned = move |message: &&InFlight| (message.from, message.to) == ends;
        let moving = flying.filter(concerned).filter(|message| !message.held);
        moving.filter_map(|message| match &message.body {
            Body::Peer(message) | Body::Wire(_, Packet::Frame(message)) => Some(message),
            _ => None,
        })
    }

    /// The Raft messages among those of [`Self::between`].
    pub(super) fn raft_between(
        self,
        from: ServerId,
        to: ServerId,
    ) -> impl Iterator<Item = &'a dyn AnyMessage> {
        self.between(from, to)
            .filter_map(|message| self.world.raft_message(message))
    }

    /// Whether a server hears a leader of its own term or a later one, and so will not stand.
    pub(super) fn hears_leader(self, id: ServerId) -> bool {
        let leads = |peer: &ServerId| self.world.leads(*peer);
        let mut leaders = self.nodes().map(Node::id).filter(leads);
        leaders.any(|leader| {
            self.is_awake(leader)
                && self.term(leader) >= self.term(id)
                && (leader == id || self.carries(leader, id))
        })
    }

    fn role(self, id: ServerId) -> Option<ServerRole> {
        Some(self.world.outline(id)?.role)
    }

    /// Whether a server stands for election, or asks whether it should.
    pub(super) fn campaigns(self, id: ServerId) -> bool {
        matches!(
            self.role(id),
            Some(ServerRole::Candidate | ServerRole::PreCandidate)
        )
    }

    /// Whether it only asks who would vote for it.
    pub(super) fn is_pre_candidate(self, id: ServerId) -> bool {
        self.role(id) == Some(ServerRole::PreCandidate)
    }

    /// The servers that a server still reaches, if cut links keep it from the others, or some of them, and
    /// the rest is down.
    pub(super) fn reach(self, of: ServerId) -> Option<Vec<ServerId>> {
        let hindered = self.hindered(of);
        let is_out_of_reach =
            |(_, obstacle): &(_, Obstacle)| matches!(obstacle, Obstacle::Cut | Obstacle::Down);
        let is_cut = |(_, obstacle): &(_, Obstacle)| *obstacle == Obstacle::Cut;
        if !hindered.iter().any(is_cut) || !hindered.iter().all(is_out_of_reach) {
            return None;
        }
        let mut reached = self.voters(of);
        reached.retain(|peer| *peer != of && hindered.iter().all(|(cut, _)| cut != peer));
        Some(reached)
    }

    /// Why a server finds no majority, as a clause; `called` stands for the server in it.
    pub(super) fn why_no_majority(self, of: ServerId, called: impl Say) -> Vec<Part> {
        match self.reach(of) {
            Some(reached) => words![called, reaches_only(&reached)],
            None => hindrances(&self.hindered(of), of, self.term_word()),
        }
    }

    /// Whether two servers belong to separate ensembles. Under Zab, different configuration files can make two of one.
    pub(super) fn are_apart(self, one: ServerId, other: ServerId) -> bool {
        let ensemble = |id| {
            let leader = self
                .zab(id)?
                .leader()
                .filter(|leader| self.world.leads(*leader) && self.can_commit(*leader))?;
            Some(self.voters(leader))
        };
        ensemble(one)
            .zip(ensemble(other))
            .is_some_and(|(own, theirs)| !own.iter().any(|voter| theirs.contains(voter)))
    }

    /// The latest leader of a server's ensemble, if that leader can commit.
    pub(super) fn leader_for(self, server: ServerId) -> Option<ServerId> {
        let leader = self
            .leaders()
            .into_iter()
            .rfind(|leader| !self.are_apart(server, *leader));
        leader.filter(|leader| self.can_commit(*leader))
    }

    /// The newest tree within a server's ensemble.
    pub(super) fn newest_service(self, server: ServerId) -> Option<&'a Service> {
        let members = self
            .nodes()
            .filter(|node| !self.are_apart(server, node.id()));
        members
            .filter_map(|node| Some(node.server()?.service()))
            .max_by_key(|service| service.last_zxid())
    }
}

/// ` reaches only S4`, ` reaches no other server`.
pub(super) fn reaches_only(reached: &[ServerId]) -> Vec<Part> {
    match reached {
        [] => words![" reaches no other server"],
        _ => words![" reaches only ", reached],
    }
}

/// `S2 and S3 are down, S4 is paused and S5 is cut off from S1`.
pub(super) fn hindrances(
    hindered: &[(ServerId, Obstacle)],
    from: ServerId,
    term: &str,
) -> Vec<Part> {
    let mut kinds = SortedSet::new();
    kinds.extend(hindered.iter().map(|(_, obstacle)| *obstacle));
    let clause = |kind: Obstacle| {
        let of_kind = hindered.iter().filter(|(_, obstacle)| *obstacle == kind);
        let servers: Vec<ServerId> = of_kind.map(|(server, _)| *server).collect();
        let (who, count) = (&servers[..], servers.len());
        let are = verb(count, " is ", " are ");
        match kind {
            Obstacle::Down => words![who, are, "down"],
            Obstacle::Paused => words![who, are, "paused"],
            Obstacle::DiskFull => {
                let disks = verb(count, "its disk", "their disks");
                words![who, " cannot write to ", disks]
            }
            Obstacle::Cut => words![who, are, "cut off from ", from],
            Obstacle::Deaf => words![who, verb(count, " does", " do"), " not hear ", from],
            Obstacle::Mute => words![who, " cannot answer ", from],
            Obstacle::Later => words![who, are, "in a later ", term],
        }
    };
    join(kinds.into_iter().map(clause).collect())
}
