//! The whole ring, as only an onlooker sees it. Invariants, conditions and views use it, and no node does.

use super::Chord;
use super::circle::{BITS, Key, Peer, Position};
use super::node::Node;
use super::settings::Config;
use crate::ids::ServerId;
use crate::sim::World;
use crate::sorting::SharedSort;

/// The nodes of a server, while it runs.
pub(super) fn nodes_of(world: &World, server: ServerId) -> &[Node] {
    let server = world.node(server).and_then(|it| it.server_of::<Chord>());
    server.map_or(&[], |it| &it.nodes)
}

pub(super) struct Survey<'a> {
    pub(super) config: Config,
    /// The live nodes that have joined, in the order of the circle. An index means a place in this list.
    pub(super) members: Vec<&'a Node>,
    /// The running servers with a node that has not joined.
    pub(super) joining: Vec<ServerId>,
}

impl<'a> Survey<'a> {
    pub(super) fn of(world: &'a World) -> Self {
        let nodes = world.nodes().iter().flat_map(|it| nodes_of(world, it.id()));
        let (mut members, outside): (Vec<_>, Vec<_>) = nodes.partition(|it| it.is_member());
        members.shared_sort_by_key(|it| it.position());
        let mut joining: Vec<_> = outside.into_iter().map(Node::server).collect();
        joining.dedup();
        Self {
            config: Config::of(world.settings()),
            members,
            joining,
        }
    }

    /// How many members lie before a point.
    pub(super) fn rank(&self, point: Position) -> usize {
        self.members.partition_point(|it| it.position() < point)
    }

    /// The member at an index, counted round the circle.
    pub(super) fn at(&self, index: usize) -> Peer {
        self.members[index % self.members.len()].pointers.own
    }

    pub(super) fn owner(&self, point: Position) -> Option<Peer> {
        (!self.members.is_empty()).then(|| self.at(self.rank(point)))
    }

    pub(super) fn is_live(&self, peer: Peer) -> bool {
        self.owner(peer.position) == Some(peer)
    }

    /// The index of a node's first live successor, which Zave calls its best successor.
    pub(super) fn best_successor(&self, node: &Node) -> Option<usize> {
        let mut successors = node.pointers.successors.iter();
        let best = successors.find(|it| self.is_live(**it))?;
        Some(self.rank(best.position))
    }

    /// The cycles of best successors, each in the order of its pointers.
    pub(super) fn rings(&self) -> Vec<Vec<usize>> {
        let mut is_seen = vec![false; self.members.len()];
        let mut rings = Vec::new();
        for start in 0..self.members.len() {
            let (mut walk, mut next) = (Vec::new(), Some(start));
            while let Some(index) = next.filter(|it| !is_seen[*it]) {
                is_seen[index] = true;
                walk.push(index);
                next = self.best_successor(self.members[index]);
            }
            if let Some(entry) = walk.iter().position(|it| Some(*it) == next) {
                rings.push(walk.split_off(entry));
            }
        }
        rings
    }

    /// The members whose first successor is wrong, each with the right one.
    pub(super) fn wrong_successors(&self) -> impl Iterator<Item = (&'a Node, Peer)> {
        let members = self.members.iter().enumerate();
        let with_next = members.map(|(index, node)| (*node, self.at(index + 1)));
        with_next.filter(|(node, next)| node.successor() != *next)
    }

    pub(super) fn has_right_predecessor(&self, index: usize) -> bool {
        self.members[index].pointers.predecessor == self.at(index + self.members.len() - 1)
    }

    pub(super) fn has_right_list(&self, index: usize) -> bool {
        let right = (1..=self.config.successors).map(|steps| self.at(index + steps));
        right.eq(self.members[index].pointers.successors.iter().copied())
    }

    /// Whether all first successors and predecessors are right, and no node is handing keys over.
    pub(super) fn is_consistent(&self) -> bool {
        let is_right = |index| {
            self.has_right_predecessor(index) && !self.members[index].pointers.is_handing_over
        };
        !self.members.is_empty()
            && self.wrong_successors().next().is_none()
            && (0..self.members.len()).all(is_right)
    }

    /// Whether every running server has joined, and only fingers may still change.
    pub(super) fn is_settled(&self) -> bool {
        self.joining.is_empty()
            && self.is_consistent()
            && (0..self.members.len()).all(|it| self.has_right_list(it))
    }

    /// How many members have a finger that is missing or out of date.
    pub(super) fn with_stale_fingers(&self) -> usize {
        let is_stale = |node: &Node, index| {
            node.fingers[index] != self.owner(node.position().finger_start(index))
        };
        let has_stale =
            |node: &&&Node| self.config.fingers && (0..BITS).any(|it| is_stale(node, it));
        self.members.iter().filter(has_stale).count()
    }

    /// A key that a member holds for another owner. Keys are in the order of the circle, so each member needs two probes.
    pub(super) fn misplaced_key(&self) -> Option<(&'a Key, ServerId, Peer)> {
        self.members.iter().enumerate().find_map(|(index, node)| {
            let before = self.at(index + self.members.len() - 1).position;
            let mut after = node.store.range(Key::first_after(node.position())..);
            let (key, _) = after.next().or_else(|| node.store.iter().next())?;
            let owner = self.owner(key.position)?;
            (!key.position.is_within(before, node.position())).then_some((
                key,
                node.server(),
                owner,
            ))
        })
    }

    /// The part of the circle that a server owns, in 65,536ths.
    pub(super) fn share(&self, server: ServerId) -> u64 {
        let arc = |index: usize| {
            let before = self.at(index + self.members.len() - 1).position.number();
            let length = self.at(index).position.number().wrapping_sub(before);
            u64::from(length.wrapping_sub(1)) + 1
        };
        let own = (0..self.members.len()).filter(|it| self.at(*it).server == server);
        own.map(arc).sum()
    }
}
