//! What an invariant may look at after an event.

use super::Past;
use crate::ids::ServerId;
use crate::raft::{Entry, Index, Log, Payload, RaftServer, ReadsOutline, Role, Snapshot, Term};
use crate::sim::{RaftCluster, World};

/// The world, and what an event changed at the one server it happened at.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Glance<'a, C: RaftCluster> {
    /// The world after the event.
    pub(in crate::check) world: &'a World,
    /// What was seen so far, this event included.
    pub(in crate::check) past: &'a Past<C::Command>,
    /// The server.
    pub(in crate::check) server: ServerId,
    /// What the server was like when it was last looked at.
    pub(in crate::check) before: Outline,
    /// What it is like now.
    pub(in crate::check) now: Outline,
    /// The last applied entry that needs no further look.
    pub(in crate::check) judged: Index,
    /// The lowest index of its log that was written or removed.
    pub(in crate::check) log_from: Option<Index>,
}

/// What of a server can be compared at a glance. While it is down, term, vote and log are those
/// that its disk holds.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(in crate::check) struct Outline {
    /// Whether it runs.
    pub(in crate::check) up: bool,
    /// Whether it leads.
    pub(in crate::check) leads: bool,
    /// Its term.
    pub(in crate::check) term: Term,
    /// The candidate that it voted for in that term.
    pub(in crate::check) vote: Option<ServerId>,
    /// What its service has applied.
    pub(in crate::check) applied: Index,
    /// The last index of its log.
    pub(in crate::check) last: Index,
    /// The last entry that its snapshot stands for.
    pub(in crate::check) snapshot: Index,
    /// How many writes its disk has not confirmed.
    pub(in crate::check) unconfirmed: usize,
    /// The entry that holds the configuration it goes by.
    pub(in crate::check) configured: Index,
    /// The linearizable reads that its clients have asked for.
    pub(in crate::check) reads: ReadsOutline,
}

impl Outline {
    /// What a server is like.
    pub(in crate::check) fn of<C: RaftCluster>(world: &World, id: ServerId) -> Option<Self> {
        let node = world.node(id)?;
        let disk = node.disk();
        let Some(server) = C::server(node) else {
            let image = C::disk(node)?;
            return Some(Self {
                up: false,
                leads: false,
                term: image.hard.term,
                vote: image.hard.voted_for,
                applied: Index::ZERO,
                last: image.log.last_index(),
                snapshot: end_of(image.snapshot.as_deref()),
                unconfirmed: 0,
                configured: image.log.configurations().next().unwrap_or_default(),
                reads: ReadsOutline::default(),
            });
        };
        let replica = server.replica();
        Some(Self {
            up: true,
            leads: replica.role() == Role::Leader,
            term: replica.term(),
            vote: replica.voted_for(),
            applied: server.applied(),
            last: replica.log().last_index(),
            snapshot: end_of(replica.snapshot()),
            unconfirmed: disk.pending(),
            configured: replica.configured_at(),
            reads: server.reads(),
        })
    }
}

impl<'a, C: RaftCluster> Glance<'a, C> {
    /// The server, while it runs.
    pub(super) fn running(&self) -> Option<&'a impl RaftServer<C::Command>> {
        C::server(self.world.node(self.server)?)
    }

    /// Whether the event made the server a leader.
    pub(in crate::check) fn was_elected(&self) -> bool {
        let led = self.before.leads && self.before.term == self.now.term;
        self.now.leads && !led
    }

    /// The server's log.
    pub(in crate::check) fn log(&self) -> &'a Log<C::Command> {
        log_of::<C>(self.world, self.server)
    }

    /// What the event let the server's service apply. A long replay of entries that were judged before is left out.
    pub(in crate::check) fn applied(
        &self,
    ) -> impl Iterator<Item = &'a Entry<C::Command>> + use<'a, C> {
        let first = self.judged.next();
        self.log().range(first, self.now.applied)
    }
}

/// The last entry that a snapshot stands for; zero without one.
fn end_of(snapshot: Option<&Snapshot<impl Payload>>) -> Index {
    snapshot.map_or(Index::ZERO, |snapshot| snapshot.last.index)
}

/// The log that a server has, or would boot with.
pub(in crate::check) fn log_of<C: RaftCluster>(world: &World, id: ServerId) -> &Log<C::Command> {
    let node = &world.nodes()[id.position()];
    match C::server(node) {
        Some(server) => server.replica().log(),
        None => {
            &C::disk(node)
                .expect("only servers that run Raft are looked at")
                .log
        }
    }
}

/// Whether a server could win an election, as the logs are: a quorum of the configuration that it
/// goes by has logs that are no more up-to-date than its own (Raft §5.4.1). Whatever its term is, it
/// can reach a later one. A retired server neither stands nor votes.
pub(in crate::check) fn can_be_elected<C: RaftCluster>(world: &World, id: ServerId) -> bool {
    let own = log_of::<C>(world, id).last_position();
    let grants =
        |voter| log_of::<C>(world, voter).last_position() <= own && !world.is_retired(voter);
    let configuration = world.configuration_of(id);
    let quorum = world.settings().rules.quorum();
    !world.is_retired(id)
        && configuration.is_some_and(|configuration| configuration.is_quorum(quorum, grants))
}

/// Those who lead, or believe to, each with its term.
pub(in crate::check) fn leaders<C: RaftCluster>(
    world: &World,
) -> impl Iterator<Item = (ServerId, Term)> {
    world.nodes().iter().filter_map(|node| {
        let replica = C::server(node)?.replica();
        (replica.role() == Role::Leader).then(|| (node.id(), replica.term()))
    })
}
