//! Pairs each reply of a server with its request, because our messages carry no request id.
//!
//! A server decides its replies in the order in which the requests arrived. They may leave in another order, because
//! some wait for the disk. So a reply is paired in the step that decides it.

use std::collections::VecDeque;

use quorumscope_core::ids::ServerId;
use quorumscope_core::raft::{Input, MessageKind, Output, Token};
use quorumscope_core::random::Bits;
use quorumscope_core::time::Time;

use super::{Message, Replica};

/// A message with its receiver.
pub(super) type Addressed = (ServerId, Message);

/// A request that has arrived, and that the server has yet to handle.
struct Request {
    id: u64,
    from: ServerId,
    kind: MessageKind,
}

/// Each kind of request with the kind of its reply.
const CALLS: [(MessageKind, MessageKind); 5] = [
    (MessageKind::PreVote, MessageKind::PreVoteReply),
    (MessageKind::RequestVote, MessageKind::RequestVoteReply),
    (MessageKind::Heartbeat, MessageKind::HeartbeatReply),
    (MessageKind::AppendEntries, MessageKind::AppendEntriesReply),
    (
        MessageKind::InstallSnapshot,
        MessageKind::InstallSnapshotReply,
    ),
];

/// The open calls at one server since its last start.
#[derive(Default)]
pub(super) struct Replies {
    inbox: VecDeque<Request>,
    /// The replies that wait for the disk, each with the id of its request.
    held: Vec<(Addressed, u64)>,
}

impl Replies {
    /// Notes an arrival. A server that handles it at once has handled all earlier ones, even those that got no reply.
    pub(super) fn arrive(&mut self, id: u64, from: ServerId, kind: MessageKind, at_once: bool) {
        if at_once {
            self.inbox.clear();
        }
        if CALLS.iter().any(|(request, _)| *request == kind) {
            self.inbox.push_back(Request { id, from, kind });
        }
    }

    /// The server hears a leader, and so leaves a candidate's request unanswered.
    pub(super) fn ignore(&mut self, candidate: ServerId) {
        self.take(candidate, |kind| {
            matches!(kind, MessageKind::PreVote | MessageKind::RequestVote)
        });
    }

    /// The replies that left in the server's last step, each with the id of its request.
    pub(super) fn after_step(
        &mut self,
        replica: &Replica,
        now: Time,
        sent: &[Addressed],
    ) -> Vec<(Addressed, u64)> {
        if self.inbox.is_empty() && self.held.is_empty() {
            return Vec::new();
        }
        let mut left = std::mem::take(&mut self.held);
        let held = held_replies(replica, now);
        if held.len() > left.len() {
            left.extend(held.last().and_then(|reply| self.pair(reply)));
        } else if held.len() == left.len() {
            self.held = left;
            return sent
                .iter()
                .find_map(|reply| self.pair(reply))
                .into_iter()
                .collect();
        }
        // Of two equal replies, the later one waits longer.
        for reply in held.iter().rev() {
            let place = left.iter().rposition(|(other, _)| other == reply);
            self.held.extend(place.map(|place| left.remove(place)));
        }
        self.held.reverse();
        left
    }

    fn pair(&mut self, reply: &Addressed) -> Option<(Addressed, u64)> {
        let id = self.take(reply.0, |kind| CALLS.contains(&(kind, reply.1.kind())))?;
        Some((reply.clone(), id))
    }

    fn take(&mut self, from: ServerId, fits: impl Fn(MessageKind) -> bool) -> Option<u64> {
        let place = self
            .inbox
            .iter()
            .position(|request| request.from == from && fits(request.kind))?;
        self.inbox
            .drain(..=place)
            .next_back()
            .map(|request| request.id)
    }
}

/// The replies that wait for the disk, oldest first. A copy of the replica sends them when all its writes are confirmed.
fn held_replies(replica: &Replica, now: Time) -> Vec<Addressed> {
    let (mut copy, mut outputs) = (replica.clone(), Vec::new());
    copy.step(
        now,
        Bits(0),
        Input::Stored(Token::new(u64::MAX)),
        &mut outputs,
    );
    let sent = outputs.into_iter().filter_map(|output| match output {
        Output::Send { to, message } => Some((to, message)),
        _ => None,
    });
    sent.filter(|(_, message)| CALLS.iter().any(|(_, reply)| *reply == message.kind()))
        .collect()
}
