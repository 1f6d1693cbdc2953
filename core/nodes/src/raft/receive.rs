//! An incoming message: the comparison of terms that every message passes (Raft §5.1), and the way to its handler.

use super::election::vote::Candidacy;
use super::fact::RaftFact;
use super::figure_2::{self, AppendRequest, VoteRequest};
use super::io::{Output, Turn, tell};
use super::log::Payload;
use super::log::position::{LogPosition, Term};
use super::message::Message;
use super::reasons::StepDownReason;
use super::replication::AppendReply;
use super::role::Role;
use super::{Check, Replica};
use crate::ids::ServerId;

impl<P: Payload> Replica<P> {
    pub(super) fn receive(&mut self, from: ServerId, message: Message<P>, turn: &mut Turn<'_, P>) {
        // The term of a pre-vote is one that no server is in yet.
        if matches!(
            message,
            Message::PreVote { .. } | Message::PreVoteReply { .. }
        ) {
            return self.receive_about_pre_vote(from, &message, turn);
        }
        if self.ignores_out_of_loyalty(from, &message, turn) {
            return;
        }
        self.adopt_newer_term(from, message.term(), turn.out);
        if !self.ignores_stale_reply(from, &message, turn.out) {
            self.dispatch(from, message, turn);
        }
    }

    /// Converts to follower if `from` is in a later term, and returns whether it is. The server then forgets its leader,
    /// which belongs to an earlier term.
    pub(super) fn adopt_newer_term(
        &mut self,
        from: ServerId,
        term: Term,
        out: &mut Vec<Output<P>>,
    ) -> bool {
        let (previous, role) = (self.hard.term, self.role());
        let newer = figure_2::newer_term(previous, term);
        self.notes.check(newer.is_some(), || Check::NewerTerm {
            theirs: term,
            mine: previous,
            role,
        });
        let Some(hard) = newer else {
            return false;
        };
        self.enter_term(hard);
        let fact = if role == Role::Follower {
            RaftFact::TermAdopted {
                from,
                term,
                previous,
            }
        } else {
            let reason = StepDownReason::HigherTerm { from, term };
            RaftFact::SteppedDown { role, reason }
        };
        tell(out, fact);
        self.become_follower(None, out);
        true
    }

    /// A reply of an earlier term answers a question that this server no longer asks.
    fn ignores_stale_reply(
        &mut self,
        from: ServerId,
        message: &Message<P>,
        out: &mut Vec<Output<P>>,
    ) -> bool {
        if !message.is_reply() || self.variant_counts_old_vote(from, message) {
            return false;
        }
        let (theirs, mine) = (message.term(), self.hard.term);
        let is_stale = self.notes.check(theirs < mine, || Check::OlderTerm {
            theirs,
            mine,
            is_reply: true,
        });
        if is_stale {
            let kind = message.kind();
            tell(
                out,
                RaftFact::IgnoredStaleTerm {
                    from,
                    kind,
                    theirs,
                    mine,
                },
            );
        }
        is_stale
    }

    /// Notes the first step of every receiver implementation, which rejects a term below currentTerm.
    pub(super) fn note_stale_request(&mut self, is_stale: bool, theirs: Term) -> bool {
        let mine = self.hard.term;
        self.notes.check(is_stale, || Check::OlderTerm {
            theirs,
            mine,
            is_reply: false,
        })
    }

    fn dispatch(&mut self, from: ServerId, message: Message<P>, turn: &mut Turn<'_, P>) {
        let position = |term, index| LogPosition { term, index };
        match message {
            Message::RequestVote {
                term,
                last_index,
                last_term,
                priority,
                transfer,
            } => {
                let (candidate, last) = (from, position(last_term, last_index));
                let request = VoteRequest {
                    term,
                    candidate,
                    last,
                };
                self.handle_request_vote(
                    Candidacy {
                        request,
                        priority,
                        transfer,
                    },
                    turn,
                );
            }
            Message::RequestVoteReply { granted, .. } => self.count_vote(from, granted, turn),
            Message::AppendEntries {
                term,
                prev_index,
                prev_term,
                entries,
                commit,
                round,
            } => {
                let request = AppendRequest {
                    term,
                    leader: from,
                    prev: position(prev_term, prev_index),
                    entries,
                    leader_commit: commit,
                };
                self.handle_append_entries(request, round, turn);
            }
            Message::AppendEntriesReply {
                heartbeat,
                round,
                outcome,
                ..
            } => {
                self.note_answer(from, turn.now);
                self.handle_append_entries_reply(
                    from,
                    AppendReply {
                        heartbeat,
                        round,
                        outcome,
                    },
                    turn,
                );
            }
            Message::InstallSnapshot { .. } => self.receive_about_snapshot(from, message, turn),
            Message::InstallSnapshotReply { .. } => {
                self.note_answer(from, turn.now);
                self.receive_about_snapshot(from, message, turn);
            }
            Message::TimeoutNow { term } if term == self.hard.term => {
                self.handle_timeout_now(from, turn);
            }
            Message::PreVote { .. } | Message::PreVoteReply { .. } | Message::TimeoutNow { .. } => {
            }
            Message::ReadIndex { number, .. } => self.take_question(from, number),
            Message::ReadIndexReply { number, index, .. } => {
                self.take_answer(number, index, turn.out);
            }
        }
    }
}
