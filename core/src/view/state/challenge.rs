//! Under Raft: servers that stand for election, or soon will, although there is a leader.

use super::election::{next_try, outlook};
use super::ground::Ground;
use super::leadership::stands;
use crate::ids::ServerId;
use crate::raft;
use crate::sentence::{Sentence, Topic, Urgency, words};
use crate::sim::Node;

pub(super) fn tell(ground: Ground<'_>, leader: ServerId) -> Option<Sentence> {
    let (urgency, parts) = match candidate(ground, leader) {
        Some(candidate) if disturbs(ground, candidate) => {
            let why = if is_deaf(ground, leader, candidate) {
                words![", because it does not hear ", leader, "."]
            } else {
                words![", although ", leader, " leads."]
            };
            let who = stands(ground, candidate);
            (Urgency::Deciding, words![candidate, who, why])
        }
        Some(candidate) => {
            let (who, why) = (stands(ground, candidate), outlook(ground, candidate));
            (Urgency::Notable, words![candidate, who, why, "."])
        }
        None => {
            let (next, wait) = next_try(ground)?;
            if !is_deaf(ground, leader, next) || !disturbs(ground, next) {
                return None;
            }
            let will = " and will stand for election within ";
            let parts = words![next, " does not hear ", leader, will, wait, "."];
            (Urgency::Deciding, parts)
        }
    };
    Some(Sentence {
        topic: Topic::Leadership,
        urgency,
        parts,
    })
}

/// The candidates in a later term than the leader's. A candidate of an earlier term will hear of the leader.
fn candidate(ground: Ground<'_>, leader: ServerId) -> Option<ServerId> {
    let term = |id: ServerId| ground.raft(id).map(raft::AnyReplica::term);
    let candidates = ground.nodes().map(Node::id);
    let candidates = candidates.filter(|id| ground.is_awake(*id) && ground.campaigns(*id));
    candidates
        .filter(|id| ground.is_pre_candidate(*id) || term(*id) > term(leader))
        .max_by_key(|id| term(*id))
}

fn is_deaf(ground: Ground<'_>, leader: ServerId, id: ServerId) -> bool {
    !ground.is_awake(leader) || !ground.carries(leader, id)
}

/// Whether a candidate's later term gets to a leader that works, or to its followers; or there is none
/// to disturb.
fn disturbs(ground: Ground<'_>, id: ServerId) -> bool {
    let peers = || ground.nodes().map(Node::id).filter(|peer| *peer != id);
    let leads = |peer: &ServerId| ground.world.leads(*peer);
    let works = peers().any(|peer| leads(&peer) && ground.can_commit(peer));
    let follows = |peer: &ServerId| ground.is_awake(*peer) && ground.hears_leader(*peer);
    !works || peers().filter(follows).any(|peer| ground.carries(id, peer))
}
