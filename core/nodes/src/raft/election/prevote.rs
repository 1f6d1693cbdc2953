//! Pre-vote: a server that would not win an election does not raise its term (dissertation §9.6).
//!
//! A pre-vote request names the term that its sender *would* stand in, so no server adopts that term.
//! A granted pre-vote repeats the term. A refusal carries the refusing server's own term, which the
//! receiver adopts if it is later. Otherwise, servers with the longer log and servers in the later
//! term could refuse each other for ever (etcd #8501, openraft #1796).

use super::fact::CampaignFact;
use super::vote::Candidacy;
use crate::ids::ServerId;
use crate::raft::fact::RaftFact;
use crate::raft::figure_2::{self, VoteRequest};
use crate::raft::io::{Turn, tell};
use crate::raft::log::Payload;
use crate::raft::log::position::{LogPosition, Term};
use crate::raft::message::Message;
use crate::raft::reasons::{ElectionReason, VoteRefusal};
use crate::raft::role::{Ballot, Role, Standing};
use crate::raft::settings::PreVote;
use crate::raft::{Check, Replica};
use crate::time::Time;

impl<P: Payload> Replica<P> {
    /// Asks the voters for pre-votes. The server forgets its leader but keeps its term and its vote.
    pub(in crate::raft) fn ask_for_pre_votes(
        &mut self,
        reason: ElectionReason,
        turn: &mut Turn<'_, P>,
    ) {
        let electorate = self.configurations.latest.electorate();
        self.standing = Standing::PreCandidate {
            ballots: electorate
                .map(|voter| (voter, Ballot::Unanswered))
                .collect(),
        };
        self.election.leader_heard_at = None;
        let term = self.hard.term.next();
        self.notes.step(|| Check::AskForPreVotes { term });
        let fact = CampaignFact::AsksForPreVotes { term, reason };
        tell(turn.out, RaftFact::Campaign(fact));
        self.reset_election_timer(turn);
        self.start_heartbeat_timer(turn);
        self.request_votes(turn.out);
        self.count_vote(self.id, true, turn);
    }

    /// What carries no term that anyone is in.
    pub(in crate::raft) fn receive_about_pre_vote(
        &mut self,
        from: ServerId,
        message: &Message<P>,
        turn: &mut Turn<'_, P>,
    ) {
        match *message {
            Message::PreVote {
                term,
                last_index: index,
                last_term,
                priority,
            } => {
                let last = LogPosition {
                    term: last_term,
                    index,
                };
                let candidacy = Candidacy {
                    request: VoteRequest {
                        term,
                        candidate: from,
                        last,
                    },
                    priority,
                    transfer: false,
                };
                self.handle_pre_vote(candidacy, turn);
            }
            Message::PreVoteReply { term, granted } => {
                self.handle_pre_vote_reply(from, term, granted, turn);
            }
            _ => {}
        }
    }

    /// A server asks whether it would get this one's vote. Whatever the answer, neither term nor
    /// vote nor timer changes here.
    fn handle_pre_vote(&mut self, candidacy: Candidacy, turn: &mut Turn<'_, P>) {
        let (term, to) = (candidacy.request.term, candidacy.request.candidate);
        if term > self.hard.term && self.stays_loyal(turn.now) {
            return self.ignore_candidate(to, turn);
        }
        // The server answers as it would after it had entered the candidate's term.
        let voter = figure_2::newer_term(self.hard.term, term).unwrap_or(self.hard);
        let refusal = self
            .refuses_vote(voter, candidacy)
            .or_else(|| self.refuses_for_leader(turn.now));
        let fact = match refusal {
            Some(reason) => CampaignFact::PreVoteDenied { to, term, reason },
            None => CampaignFact::PreVoteGranted { to, term },
        };
        tell(turn.out, RaftFact::Campaign(fact));
        let granted = self
            .notes
            .exception(refusal.is_none(), || Check::GrantPreVote);
        let reply = Message::PreVoteReply {
            term: if granted { term } else { self.hard.term },
            granted,
        };
        let awaited = self.storage.awaits_hard_state();
        self.send_when_durable(awaited, to, reply, turn.out);
    }

    /// A voter refuses a strict pre-vote while it has heard its leader within the shortest election timeout
    /// (dissertation §9.6).
    fn refuses_for_leader(&mut self, now: Time) -> Option<VoteRefusal> {
        let refuses = self.settings.pre_vote == PreVote::Strict && self.hears_leader(now);
        self.notes
            .exception(refuses, || Check::HearsLeader)
            .then(|| VoteRefusal::HearsLeader {
                leader: self.leader().unwrap_or(self.id),
            })
    }

    /// Counts a promise for the term that this server would stand in now, or a refusal.
    pub(in crate::raft) fn handle_pre_vote_reply(
        &mut self,
        from: ServerId,
        term: Term,
        granted: bool,
        turn: &mut Turn<'_, P>,
    ) {
        if !granted && self.adopt_newer_term(from, term, turn.out) {
            return;
        }
        let is_current = !granted || term == self.hard.term.next();
        if self.role() == Role::PreCandidate && is_current {
            self.count_vote(from, granted, turn);
        } else {
            self.notes.step(|| Check::Unawaited);
        }
    }
}
