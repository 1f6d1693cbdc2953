//! Leader election (Raft §5.2): the timer, the candidate's side, and the changes of role. `vote` has the voter's side.

pub(super) mod fact;
pub(super) mod lease;
pub(super) mod prevote;
pub(super) mod transfer;
pub(super) mod vote;

use self::fact::CampaignFact;
use self::transfer::Transfer;
use super::fact::RaftFact;
use super::figure_2::{self, LeaderContact};
use super::io::{Output, Timer, Turn, tell};
use super::log::position::{LogPosition, Term};
use super::log::{Content, Payload};
use super::membership::shares::Shares;
use super::message::Message;
use super::reads::rounds::Rounds;
use super::reasons::{ElectionReason, StepDownReason};
use super::replication::progress::Progress;
use super::role::{Ballot, Role, Standing};
use super::settings::PreVote;
use super::{Check, Configuration, HardState, Replica};
use crate::ids::ServerId;
use crate::time::{Duration, Time};

/// The election timer, and what else decides when a server stands or votes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Election {
    /// When the election timer runs out. A leader has no such timer.
    pub(super) deadline: Option<Time>,
    /// The timeout that was last drawn for the timer.
    pub(super) timeout: Duration,
    /// When the server last stood for election, or was told to.
    pub(super) stood_at: Time,
    /// When the server last heard from a leader. Only loyal voters, strict pre-votes and `ignore_outsiders` need this.
    pub(super) leader_heard_at: Option<Time>,
    /// When the server last heard of a transfer of leadership. Only `ignore_outsiders` needs this.
    pub(super) transfer_heard_at: Option<Time>,
    /// An operator sets this.
    pub(super) priority: u8,
}

impl<P: Payload> Replica<P> {
    /// A whole election timeout of silence makes a follower give up on its leader, and stand for election (Raft §5.2).
    /// A candidate stands again.
    pub(super) fn election_timer_ran_down(&mut self, turn: &mut Turn<'_, P>) {
        let may_stand = self.may_stand();
        if self.notes.exception(!may_stand, || Check::NotVoter) {
            return self.stand_aside(turn);
        }
        if self.awaits_own_vote(turn.now) {
            return self.reset_election_timer(turn);
        }
        let Some(reason) = figure_2::election_timeout(&self.standing, self.hard.term) else {
            return;
        };
        self.notes.step(|| Check::Timeout { reason });
        if self.variant_keeps_waiting(turn) {
            return;
        }
        if self.must_not_campaign_yet(turn.now) {
            self.put_campaign_off(turn);
        } else if self.settings.pre_vote != PreVote::Off {
            self.ask_for_pre_votes(reason, turn);
        } else {
            self.start_election(reason, turn);
        }
    }

    /// Whether a candidate's disk has not stored its term within an election timeout. The candidate has then asked nobody
    /// yet. If it stood again, its term would run ahead of its disk, and each late reply would depose another leader.
    pub(super) fn awaits_own_vote(&self, now: Time) -> bool {
        let (least, _) = self.settings.election_timeout;
        self.role() == Role::Candidate
            && self.storage.awaits_hard_state().is_some()
            && now.since(self.election.stood_at) >= least
    }

    /// Makes this server a candidate of the next term. It takes its own vote, and asks all other voters for theirs at
    /// once (Raft §5.2).
    pub(super) fn start_election(&mut self, reason: ElectionReason, turn: &mut Turn<'_, P>) {
        self.enter_term(figure_2::start_election(self.hard.term, self.id));
        let term = self.hard.term;
        self.notes.step(|| Check::Stand { term });
        self.election.stood_at = turn.now;
        let electorate = self.configurations.latest.electorate();
        self.standing = Standing::Candidate {
            ballots: electorate
                .map(|voter| (voter, Ballot::Unanswered))
                .collect(),
            transfer: matches!(reason, ElectionReason::Transfer { .. }),
        };
        tell(turn.out, RaftFact::StoodForElection { term, reason });
        self.save_hard_state(turn.out);
        self.reset_election_timer(turn);
        self.start_heartbeat_timer(turn);
        self.request_votes(turn.out);
    }

    /// Asks everyone who has not answered. Requests for votes announce a term, so they wait for it
    /// to be durable; the candidate's own vote is counted then, too. Questions for pre-votes bind
    /// nobody.
    pub(super) fn request_votes(&mut self, out: &mut Vec<Output<P>>) {
        let LogPosition { term, index } = self.log.last_position();
        let awaited = self.storage.awaits_hard_state();
        let unanswered = |(_, ballot): &(ServerId, Ballot)| *ballot == Ballot::Unanswered;
        let open: Vec<ServerId> = self
            .ballots()
            .filter(unanswered)
            .map(|(to, _)| to)
            .collect();
        for to in open {
            if to == self.id {
                continue;
            }
            if let Standing::Candidate { transfer, .. } = self.standing {
                let message = Message::RequestVote {
                    term: self.hard.term,
                    last_index: index,
                    last_term: term,
                    priority: self.election.priority,
                    transfer,
                };
                self.send_when_durable(awaited, to, message, out);
            } else {
                let message = Message::PreVote {
                    term: self.hard.term.next(),
                    last_index: index,
                    last_term: term,
                    priority: self.election.priority,
                };
                out.push(Output::Send { to, message });
            }
        }
    }

    /// Requests and their answers may be lost, so a candidate asks the silent voters again (Raft §5.1).
    pub(super) fn repeat_vote_requests(&mut self, turn: &mut Turn<'_, P>) {
        self.start_heartbeat_timer(turn);
        // Those that wait for the disk have not even left yet.
        if self.storage.awaits_hard_state().is_none() {
            self.notes.step(|| Check::AskAgain);
            self.request_votes(turn.out);
        }
    }

    /// A candidate's own vote counts once it is durable.
    pub(super) fn count_own_vote(&mut self, turn: &mut Turn<'_, P>) {
        if self.storage.awaits_hard_state().is_none() {
            self.count_vote(self.id, true, turn);
        }
    }

    /// Counts the answer to a request for a vote or a pre-vote.
    pub(super) fn count_vote(&mut self, from: ServerId, granted: bool, turn: &mut Turn<'_, P>) {
        if !self.record_ballot(from, granted) {
            return;
        }
        let wins =
            figure_2::wins_election(&self.deciders(), self.rules.quorum(), self.ballot_slice());
        self.report_ballot(from, granted, wins, turn.out);
        if wins && self.role() == Role::Candidate {
            self.become_leader(turn);
        } else if wins {
            self.start_election(ElectionReason::PreVotes, turn);
        }
    }

    /// Records a voter's answer, and returns whether this server has waited for it.
    fn record_ballot(&mut self, from: ServerId, granted: bool) -> bool {
        // All attempts at a pre-vote are about one term, so a refusal may be a late answer to an earlier attempt.
        let overrules = granted && self.role() == Role::PreCandidate;
        let (Standing::Candidate { ballots, .. } | Standing::PreCandidate { ballots }) =
            &mut self.standing
        else {
            self.notes.step(|| Check::Unawaited);
            return false;
        };
        let open = |(voter, ballot): &&mut (ServerId, Ballot)| {
            *voter == from
                && (*ballot == Ballot::Unanswered || overrules && *ballot == Ballot::Refused)
        };
        let Some((_, ballot)) = ballots.iter_mut().find(open) else {
            self.notes.exception(from != self.id, || Check::Unawaited);
            return false;
        };
        *ballot = if granted {
            Ballot::Granted
        } else {
            Ballot::Refused
        };
        true
    }

    fn report_ballot(
        &mut self,
        from: ServerId,
        granted: bool,
        wins: bool,
        out: &mut Vec<Output<P>>,
    ) {
        let (own, votes) = (
            from == self.id,
            self.votes_among(&self.configurations.latest),
        );
        let is_pre_vote = self.role() == Role::PreCandidate;
        let fact = if is_pre_vote {
            RaftFact::Campaign(CampaignFact::PreVoteReceived {
                from,
                own,
                granted,
                votes,
            })
        } else {
            RaftFact::VoteReceived {
                from,
                own,
                granted,
                votes,
            }
        };
        tell(out, fact);
        if self.notes.is_open() {
            let votes = self.votes_among(&self.deciders());
            self.notes.check(wins, || Check::EnoughVotes {
                voter: from,
                is_granted: granted,
                votes,
                is_pre_vote,
            });
        }
    }

    /// Whose votes a candidate has.
    fn granted(&self) -> impl Iterator<Item = ServerId> {
        let granted = |(voter, ballot)| (ballot == Ballot::Granted).then_some(voter);
        self.ballots().filter_map(granted)
    }

    /// How many votes a candidate has among these voters.
    fn votes_among(&self, voters: &Configuration) -> Shares {
        voters.shares(self.rules.quorum(), |voter| {
            self.granted().any(|granter| granter == voter)
        })
    }

    /// The new leader knows nothing of the others' logs, and begins its term with a no-op: only
    /// an entry of its own term lets it commit what earlier leaders left (Raft §5.4.2, §8).
    fn become_leader(&mut self, turn: &mut Turn<'_, P>) {
        let fact = RaftFact::BecameLeader {
            term: self.hard.term,
            votes: self.granted().collect(),
            shares: self.votes_among(&self.configurations.latest),
        };
        tell(turn.out, fact);
        let last = self.log.last_index();
        let unknown = Progress::unknown(self.variant_first_probe().unwrap_or(last));
        let members = self.configurations.latest.members().iter();
        let followers = members.filter(|member| **member != self.id);
        self.standing = Standing::Leader {
            progress: followers
                .map(|follower| (*follower, unknown.clone()))
                .collect(),
            rounds: Rounds::new(turn.now, self.settings.check_quorum),
            questions: Vec::new(),
            transfer: Transfer::default(),
        };
        self.election.deadline = None;
        turn.out.push(Output::CancelTimer {
            timer: Timer::Election,
        });
        if self.settings.algorithm.no_op {
            let LogPosition { term, index } = self.append_as_leader(Content::Noop, turn.out);
            self.notes.step(|| Check::Lead {
                term,
                noop: Some(index),
            });
            tell(turn.out, RaftFact::NoopAppended { term, index });
            self.replicate(turn.now, turn.out);
            self.start_heartbeat_timer(turn);
        } else {
            let term = self.hard.term;
            self.notes.step(|| Check::Lead { term, noop: None });
            self.send_heartbeats(turn);
        }
    }

    /// A term begins with its vote: a candidate's own, or none given yet. Requests for votes of
    /// an earlier term that still wait for the disk are withdrawn.
    pub(super) fn enter_term(&mut self, hard: HardState) {
        assert!(hard.term > self.hard.term, "a server's term only rises");
        self.hard = hard;
        self.held.retain(|held| held.message.is_reply());
    }

    /// Recognizes the sender of a request of this term as the leader (Raft §5.2).
    pub(super) fn follow(&mut self, leader: ServerId, turn: &mut Turn<'_, P>) {
        let (term, role) = (self.hard.term, self.role());
        self.notes.step(|| Check::Follow { leader, role });
        self.note_leader_heard(turn.now);
        let news = match figure_2::hear_leader(role) {
            LeaderContact::StaysFollower if self.leader() == Some(leader) => None,
            LeaderContact::StaysFollower => Some(RaftFact::FollowsLeader { leader, term }),
            LeaderContact::ConvertsToFollower => {
                let reason = StepDownReason::LeaderElected { leader, term };
                Some(RaftFact::SteppedDown { role, reason })
            }
            LeaderContact::Rival => unreachable!("a leader ignores a rival of its own term"),
        };
        if let Some(fact) = news {
            tell(turn.out, fact);
            self.become_follower(Some(leader), turn.out);
        }
        self.reset_election_timer(turn);
    }

    /// Whether a request of `term` comes from a second leader of this server's term. Neither follows the other.
    pub(super) fn ignores_rival(&mut self, term: Term) -> bool {
        let is_rival =
            term == self.hard.term && figure_2::hear_leader(self.role()) == LeaderContact::Rival;
        self.notes.exception(is_rival, || Check::RivalLeader)
    }

    pub(super) fn become_follower(&mut self, leader: Option<ServerId>, out: &mut Vec<Output<P>>) {
        if self.role() != Role::Follower {
            out.push(Output::CancelTimer {
                timer: Timer::Heartbeat,
            });
        }
        self.standing = Standing::Follower { leader };
        self.stall.lags_since = None;
        self.snapshots.transfers.clear();
    }

    /// Gives up a campaign, and cancels the election timer. The replica's next step starts the timer again.
    pub fn stop_campaigning(&mut self, out: &mut Vec<Output<P>>) {
        if self.election.deadline.take().is_some() {
            self.become_follower(self.leader(), out);
            let timer = Timer::Election;
            out.push(Output::CancelTimer { timer });
        }
    }

    /// Each start of the timer draws a fresh timeout, so that two servers seldom stand at once and split the votes
    /// (Raft §5.2).
    pub(super) fn reset_election_timer(&mut self, turn: &mut Turn<'_, P>) {
        let (least, most) = self.settings.election_timeout;
        self.election.timeout = turn.random.between(least, most);
        self.start_election_timer(turn.now + self.election.timeout, turn.out);
    }

    /// A hand from outside on the timer; a leader has none.
    pub(super) fn set_election_timer(&mut self, at: Time, out: &mut Vec<Output<P>>) {
        if self.election.deadline.is_some() {
            self.election.stood_at = at;
            self.start_election_timer(at, out);
        }
    }

    fn start_election_timer(&mut self, at: Time, out: &mut Vec<Output<P>>) {
        self.election.deadline = Some(at);
        let timer = Timer::Election;
        out.push(Output::SetTimer { timer, at });
    }
}
