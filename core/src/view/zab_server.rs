//! What a screen may know of a server that runs Zab, beside what every server has.

use serde::Serialize;

use crate::ids::ServerId;
use crate::zab::{Ballot, Decider, Epoch, Phase, ServerState, SyncMode, Vote};
use crate::zookeeper::Zxid;

/// What a server that runs Zab knows of the protocol.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct ZabView {
    /// What it is doing; none while it is down.
    pub state: Option<ServerState>,
    /// How far it has come; none while it is down.
    pub phase: Option<Phase>,
    /// Its round of elections.
    pub round: u64,
    /// Its vote, or the one by which it found its leader.
    pub vote: Option<Vote>,
    /// It has a quorum for its vote, and waits for a better one.
    pub finalizing: bool,
    /// While it looks for a leader: the votes of its round that it has heard of.
    pub votes: Vec<ZabVoteView>,
    /// The last epoch whose leader it has accepted.
    pub accepted_epoch: Epoch,
    /// The last epoch whose history it has.
    pub current_epoch: Epoch,
    /// The last transaction in its state, or the start of its epoch.
    pub last_zxid: Zxid,
    /// The last transaction of its log,
    pub logged: Zxid,
    /// the last that its disk has confirmed,
    pub durable: Zxid,
    /// and the last that it knows to be committed.
    pub committed: Zxid,
    /// As a leader that does not broadcast yet: the servers that have answered in the current step. The leader
    /// collects accepted epochs, then promises, then acknowledgements of its history.
    pub gathered: Vec<ServerId>,
    /// As leader: what is proposed and not committed, in order.
    pub outstanding: Vec<ProposalView>,
    /// As learner: what waits for its commit, in order.
    pub pending: Vec<Zxid>,
    /// As leader: its learners.
    pub learners: Vec<LearnerView>,
}

/// A vote that a looking server has heard of.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct ZabVoteView {
    /// The server that cast the vote.
    pub from: ServerId,
    /// It, with its round and what its sender was doing.
    pub ballot: Ballot,
    /// What decides between it and the server's own.
    pub decider: Decider,
}

/// A proposal that is not committed yet.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct ProposalView {
    /// Its zxid.
    pub zxid: Zxid,
    /// The servers that have acknowledged the proposal.
    pub acks: Vec<ServerId>,
}

/// A learner, as its leader sees it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct LearnerView {
    /// The ID of the learner.
    pub server: ServerId,
    /// How it is being brought up to date, while it is.
    pub mode: Option<SyncMode>,
    /// Whether it has been told that it is up to date.
    pub up_to_date: bool,
}
