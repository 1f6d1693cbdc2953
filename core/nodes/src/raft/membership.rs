//! Changes of the cluster's membership (Raft §6, dissertation §4).
//!
//! A configuration is an entry of the log, and a server goes by the latest one that its log holds,
//! committed or not; when that entry is deleted, by the one before it. A change that moves at most
//! one voter is a single entry; any other passes through a *joint* configuration, in which the old
//! voters and the new ones decide by separate majorities. New servers receive the log as non-voting
//! learners before they become voters.

pub(super) mod configuration;
pub(super) mod fact;
pub(super) mod forced;
pub(super) mod reconfiguration;
pub(super) mod shares;

use std::borrow::Cow;

use self::configuration::Configuration;
use self::fact::{Cause, MembershipFact};
use self::forced::Forced;
use self::reconfiguration::{Reconfiguration, Transition};
use super::Replica;
use super::fact::RaftFact;
use super::io::{Output, Turn, tell};
use super::log::position::Index;
use super::log::{Content, Payload};
use super::reasons::StepDownReason;
use super::replication::progress::Progress;
use super::role::{Role, Standing};
use super::settings::Membership;
use super::snapshot::Snapshot;
use crate::ids::ServerId;
use crate::sorting::SharedSort;
use crate::time::Time;

/// How many rounds newcomers get to catch up, each to store what the leader had when it began
/// (dissertation §4.2.1, which suggests this number).
const ROUNDS: u32 = 10;

/// For how many election timeouts a newcomer may make no progress, and so hold up every other change. Figure 4.1 of the
/// dissertation allows only one. Here a single message to a newcomer can take longer than that on a slow link.
const MAX_IDLE_TIMEOUTS: u64 = 10;

/// The configurations that a server knows, and the change that it prepares.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Configurations {
    /// The server goes by this one: the latest in its log.
    pub(super) latest: Configuration,
    /// The entry that holds `latest`, or the base of the log if none does.
    pub(super) latest_at: Index,
    /// The configuration as of the base of the log.
    pub(super) base: Configuration,
    staged: Option<Staged>,
    forced: Option<Box<Forced>>,
}

impl Configurations {
    /// For a server that has not yet read the entries after its log's base, which is at `index`.
    pub(super) fn booted(base: Configuration, index: Index) -> Self {
        Self {
            latest: base.clone(),
            latest_at: index,
            base,
            staged: None,
            forced: None,
        }
    }
}

/// A change that waits for its newcomers; there only while the server leads.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Staged {
    pub(super) target: Configuration,
    transition: Transition,
    newcomers: Vec<ServerId>,
    round: u32,
    /// When the round began.
    began: Time,
    /// What the leader had then.
    through: Index,
    /// The round of heartbeats that the newcomers must answer, because an older answer may come from a server that has
    /// since crashed. It is 0 if none of them was a member before.
    roll_call: u64,
    /// See [`Replica::set_fallback`].
    fallback: Option<Configuration>,
}

impl<P: Payload> Replica<P> {
    /// An operator asks for another configuration.
    pub(super) fn reconfigure(&mut self, change: &Reconfiguration, turn: &mut Turn<'_, P>) {
        if let Err(error) = self.check_reconfiguration(change) {
            return tell(turn.out, MembershipFact::Refused { error }.into());
        }
        let target = change.target();
        let newcomers = self.newcomers(&target, turn.now);
        if newcomers.is_empty() {
            return self.begin_change(target, change.transition, turn.now, turn.out);
        }
        let mut roll_call = 0;
        if newcomers
            .iter()
            .any(|server| self.progress(*server).is_some())
        {
            self.begin_round(turn.now);
            self.send_round(turn.out);
            roll_call = self.round();
        }
        let current = &self.configurations.latest;
        let learners = current.learners().iter().chain(&newcomers).copied();
        let with_newcomers = Configuration::new(current.voters().iter().copied(), learners);
        tell(
            turn.out,
            MembershipFact::WaitsForNewcomers {
                newcomers: newcomers.clone(),
                through: self.log.last_index(),
                round: 1,
            }
            .into(),
        );
        self.configurations.staged = Some(Staged {
            target,
            transition: change.transition,
            newcomers,
            round: 1,
            began: turn.now,
            through: self.log.last_index(),
            roll_call,
            fallback: None,
        });
        if with_newcomers != *current {
            self.append_configuration(with_newcomers, Cause::Newcomers, turn.now, turn.out);
        }
    }

    /// Makes sure that the change which waits for its newcomers ends in the log. If they are too slow, the leader goes
    /// ahead when a quorum of the new voters keeps up with it, and otherwise appends `fallback`.
    pub(crate) fn set_fallback(&mut self, fallback: Configuration) {
        if let Some(staged) = &mut self.configurations.staged {
            staged.fallback = Some(fallback);
        }
    }

    /// An operator ends a joint configuration.
    pub(super) fn leave_joint(&mut self, turn: &mut Turn<'_, P>) {
        match self.check_leave_joint() {
            Ok(()) => {
                let left = self.configurations.latest.left();
                self.append_configuration(left, Cause::LeftByOperator, turn.now, turn.out);
            }
            Err(error) => tell(turn.out, MembershipFact::Refused { error }.into()),
        }
    }

    /// Advances membership changes on a leader after every step. Every leader does this, so a new
    /// leader finishes a change that its predecessor left in the log. Work that cannot be done in one
    /// step is retried in the next.
    pub(super) fn attend_to_membership(&mut self, turn: &mut Turn<'_, P>) {
        if self.role() != Role::Leader {
            self.configurations.staged = None;
            return;
        }
        self.keep_records_of_members(turn.out);
        if self.forced_at(self.log.last_index()).is_some()
            && self.may_append_configuration().is_ok()
        {
            self.append_configuration(self.configurations.latest.clone(), None, turn.now, turn.out);
        }
        if self.transfer_target().is_none() {
            self.promote_newcomers(turn);
            self.leave_joint_by_itself(turn.now, turn.out);
        }
        self.step_down_when_removed(turn.out);
    }

    /// The future voters that must first show that they run and have the log. Otherwise they might keep the cluster
    /// from committing (dissertation §4.2.1). A non-voting leader that is to become a voter has nothing to show.
    ///
    /// A learner has shown it if it has the committed log and has just answered. It may have crashed since, so that
    /// suffices only while the present voters can commit without it.
    fn newcomers(&self, target: &Configuration, now: Time) -> Vec<ServerId> {
        if !self.settings.catch_up_first {
            return Vec::new();
        }
        let has_just_answered = |server| {
            let answered = self
                .progress(server)
                .and_then(|progress| progress.answered_at);
            answered.is_some_and(|answered| now.since(answered) <= self.settings.heartbeat)
        };
        let can_do_without = target.is_majority(|voter| {
            voter == self.id
                || self.configurations.latest.is_voter(voter) && has_just_answered(voter)
        });
        let is_ready = |server| {
            let stores = self.progress(server).map(Progress::match_index);
            can_do_without && has_just_answered(server) && stores >= Some(self.commit_index)
        };
        let is_new = |server| !self.configurations.latest.is_voter(server) && server != self.id;
        let voters = target.voters().iter().copied();
        voters
            .filter(|server| is_new(*server) && !is_ready(*server))
            .collect()
    }

    /// Since when a newcomer has kept the leader waiting without progress. `None` if it has finished the round.
    fn idle_since(&self, staged: &Staged, newcomer: ServerId, now: Time) -> Option<Time> {
        let Some(progress) = self.progress(newcomer) else {
            return Some(staged.began);
        };
        let last_sign = if progress.match_index() < staged.through {
            progress.advanced_at
        } else if progress.acknowledged() < staged.roll_call
            || !self.has_answered_lately(progress, now)
        {
            progress.answered_at
        } else {
            return None;
        };
        Some(last_sign.map_or(staged.began, |sign| sign.max(staged.began)))
    }

    /// A newcomer catches up in rounds, each of which copies what the leader had at its start. A round that is shorter
    /// than an election timeout shows that the newcomer can keep pace, so it gets its vote (dissertation §4.2.1).
    fn promote_newcomers(&mut self, turn: &mut Turn<'_, P>) {
        let Some(staged) = &self.configurations.staged else {
            return;
        };
        let newcomers = staged.newcomers.iter();
        let idle_since = newcomers
            .filter_map(|server| self.idle_since(staged, *server, turn.now))
            .min();
        let caught_up = idle_since.is_none();
        let took = turn.now.since(staged.began);
        let election_timeout = self.settings.election_timeout.0;
        let given_up = idle_since
            .is_some_and(|since| turn.now.since(since) > election_timeout * MAX_IDLE_TIMEOUTS);
        if !given_up && (!caught_up || self.may_append_configuration().is_err()) {
            return;
        }
        let Staged {
            target,
            transition,
            newcomers,
            round,
            fallback,
            ..
        } = staged.clone();
        if caught_up && took < election_timeout {
            self.configurations.staged = None;
            let fact = MembershipFact::NewcomersCaughtUp { newcomers, round };
            tell(turn.out, fact.into());
            self.begin_change(target, transition, turn.now, turn.out);
        } else if given_up || round == ROUNDS {
            self.configurations.staged = None;
            let is_in_step = |voter| self.in_step().any(|server| server == voter);
            match fallback.filter(|_| self.may_append_configuration().is_ok()) {
                Some(_) if target.is_majority(is_in_step) => {
                    self.begin_change(target, transition, turn.now, turn.out);
                }
                Some(fallback) => self.append_configuration(fallback, None, turn.now, turn.out),
                None => tell(
                    turn.out,
                    MembershipFact::NewcomersTooSlow { newcomers, round }.into(),
                ),
            }
        } else {
            let (round, through) = (round + 1, self.log.last_index());
            let fact = MembershipFact::WaitsForNewcomers {
                newcomers,
                through,
                round,
            };
            tell(turn.out, fact.into());
            if let Some(staged) = &mut self.configurations.staged {
                (staged.round, staged.began, staged.through) = (round, turn.now, through);
            }
        }
    }

    /// Begins a change: with its target, where every majority of the old voters meets every
    /// majority of the new ones, or with the joint configuration of both.
    fn begin_change(
        &mut self,
        target: Configuration,
        transition: Transition,
        now: Time,
        out: &mut Vec<Output<P>>,
    ) {
        let current = &self.configurations.latest;
        let differ = current.voters_that_differ(&target);
        let joint = match self.settings.membership {
            Membership::JointWhenNeeded => differ > 1 || transition != Transition::AsNeeded,
            Membership::AlwaysJoint => true,
            Membership::SingleServer => false,
        };
        if joint {
            let by_itself = transition != Transition::Explicit;
            let joint = Configuration::joint(current, &target, by_itself);
            self.append_configuration(joint, Cause::Asked { voters: differ }, now, out);
        } else {
            self.append_configuration(target, Cause::Asked { voters: differ }, now, out);
        }
    }

    /// After the commit of C-old,new, the old voters can no longer decide alone. So the leader may go on to C-new (Raft
    /// §6).
    fn leave_joint_by_itself(&mut self, now: Time, out: &mut Vec<Output<P>>) {
        if self.configurations.latest.leaves_by_itself() && self.may_append_configuration().is_ok()
        {
            let left = self.configurations.latest.left();
            self.append_configuration(left, Cause::Left, now, out);
        }
    }

    /// A leader that C-new leaves out stays in office until C-new is committed, and then becomes a follower (Raft §6).
    /// If it left during the joint configuration, no other server might ever propose the end of the change (cockroach
    /// #105578).
    fn step_down_when_removed(&mut self, out: &mut Vec<Output<P>>) {
        let is_settled = self.commit_index >= self.configurations.latest_at;
        if !self.settings.step_down_on_removal
            || !is_settled
            || self.configurations.latest.is_voter(self.id)
        {
            return;
        }
        let index = self.configurations.latest_at;
        let reason = StepDownReason::Removed { index };
        let role = Role::Leader;
        tell(out, RaftFact::SteppedDown { role, reason });
        self.become_follower(None, out);
    }

    fn append_configuration(
        &mut self,
        configuration: Configuration,
        cause: impl Into<Option<Cause>>,
        now: Time,
        out: &mut Vec<Output<P>>,
    ) {
        let content = Content::Configuration(configuration.clone());
        let position = self.append_as_leader(content, out);
        let (index, term) = (position.index, position.term);
        let fact = match cause.into() {
            Some(cause) => MembershipFact::Appended {
                index,
                configuration,
                cause,
            }
            .into(),
            None => RaftFact::Appended {
                first: index,
                last: index,
                term,
                from: None,
            },
        };
        tell(out, fact);
        self.keep_records_of_members(out);
        self.replicate(now, out);
    }

    /// A configuration counts from the moment at which it is in the log, and does not wait for its commit (Raft §6). So
    /// this runs whenever the log has grown or was cut, and when more of it is committed.
    pub(super) fn follow_configurations(&mut self, out: &mut Vec<Output<P>>) {
        let through = if self.rules.configuration_at_append {
            self.log.last_index()
        } else {
            self.commit_index
        };
        let (index, configuration) = match self.log.last_configuration(through) {
            Some((index, _)) if index == self.configurations.latest_at => return,
            Some((index, configuration)) => (index, configuration.clone()),
            None if self.configurations.latest_at == self.log.base().index => return,
            None => (self.log.base().index, self.configurations.base.clone()),
        };
        if let Some(forced) = self.forced_at(through) {
            (self.configurations.latest, self.configurations.latest_at) = (forced.clone(), index);
            return;
        }
        let fell_back = index < self.configurations.latest_at;
        let from = self.configurations.latest_at;
        (self.configurations.latest, self.configurations.latest_at) =
            (configuration.clone(), index);
        if fell_back {
            let fact = MembershipFact::FellBack {
                from,
                configuration,
            };
            tell(out, fact.into());
        } else if self.role() != Role::Leader {
            let fact = MembershipFact::TakenUp {
                index,
                configuration,
            };
            tell(out, fact.into());
        }
    }

    /// What a leader's snapshot says of the configuration takes the place of all that the log said
    /// (Raft §7).
    pub(super) fn begin_configurations_with(
        &mut self,
        snapshot: &Snapshot<P>,
        out: &mut Vec<Output<P>>,
    ) {
        self.configurations.base = snapshot.configuration.clone();
        self.configurations.latest_at = snapshot.last.index;
        let forced = self.configurations.forced.as_ref();
        if let Some(forced) =
            forced.and_then(|forced| forced.over(snapshot.last.index, Some(snapshot.last.term)))
        {
            self.configurations.latest = forced.clone();
        } else if self.configurations.latest != snapshot.configuration {
            self.configurations.latest = snapshot.configuration.clone();
            let fact = MembershipFact::CameWithSnapshot {
                index: snapshot.last.index,
                configuration: snapshot.configuration.clone(),
            };
            tell(out, fact.into());
        }
    }

    /// The configuration that a log which ends at `index` goes by: what a snapshot of that place
    /// must carry (dissertation §5.1).
    pub fn configuration_at(&self, index: Index) -> &Configuration {
        let last = self.log.last_configuration(index);
        last.map_or(&self.configurations.base, |(_, configuration)| {
            configuration
        })
    }

    /// The entry that the configuration comes from, or the base of the log.
    pub const fn configured_at(&self) -> Index {
        self.configurations.latest_at
    }

    /// The change that a leader is holding back: the target configuration, and the new voters that
    /// have to catch up first.
    pub fn staged_change(&self) -> Option<(&Configuration, &[ServerId])> {
        let staged = self.configurations.staged.as_ref()?;
        Some((&staged.target, &staged.newcomers))
    }

    /// The configuration whose majorities are needed for a decision.
    pub(super) fn deciders(&self) -> Cow<'_, Configuration> {
        if self.rules.joint_majorities {
            Cow::Borrowed(&self.configurations.latest)
        } else {
            Cow::Owned(self.configurations.latest.left())
        }
    }

    /// Whether this server may stand for election. A learner may not, nor a server that knows of no cluster or has left
    /// it. A server that an uncommitted C-new removes still may, because its log may be the only one that can win
    /// (dissertation §4.2.2).
    pub(super) fn may_stand(&self) -> bool {
        let before = || self.configuration_in_force(self.configurations.latest_at.prev());
        self.configurations.latest.is_voter(self.id)
            || self.commit_index < self.configurations.latest_at && before().is_voter(self.id)
    }

    /// Its election timer ran down, and it has no part in elections.
    pub(super) fn stand_aside(&mut self, turn: &mut Turn<'_, P>) {
        let fact = MembershipFact::StoodAside {
            learner: self.configurations.latest.contains(self.id),
        };
        tell(turn.out, fact.into());
        self.become_follower(None, turn.out);
        self.reset_election_timer(turn);
    }

    /// A leader keeps a record of every member; and of those who leave, until their leave is
    /// committed.
    fn keep_records_of_members(&mut self, out: &mut Vec<Output<P>>) {
        if !self.has_a_record_of_each_member() {
            self.renew_records(out);
        }
    }

    #[cold]
    fn renew_records(&mut self, out: &mut Vec<Output<P>>) {
        let leaving = if self.commit_index < self.configurations.latest_at {
            self.configuration_at(self.configurations.latest_at.prev())
                .members()
        } else {
            &[]
        };
        let members = self.configurations.latest.members();
        let own_id = self.id;
        let is_follower =
            |id: ServerId| id != own_id && (members.contains(&id) || leaving.contains(&id));
        let Standing::Leader { progress, .. } = &self.standing else {
            return;
        };
        let known = |id: ServerId| progress.iter().any(|(follower, _)| *follower == id);
        let missing: Vec<ServerId> = members
            .iter()
            .copied()
            .filter(|id| *id != own_id && !known(*id))
            .collect();
        if missing.is_empty() && progress.iter().all(|(id, _)| is_follower(*id)) {
            return;
        }
        // The entry that makes them members is the first that they are offered.
        let unknown = Progress::unknown(self.log.last_index().prev());
        let (mut records, gone): (Vec<_>, Vec<_>) = progress
            .iter()
            .cloned()
            .partition(|(id, _)| is_follower(*id));
        records.extend(missing.into_iter().map(|id| (id, unknown.clone())));
        records.shared_sort_by_key(|(id, _)| *id);
        for (position, (id, _)) in progress.clone().iter().enumerate() {
            if gone.iter().any(|(left, _)| left == id) {
                self.bid_farewell(position, out);
            }
        }
        if let Standing::Leader { progress, .. } = &mut self.standing {
            *progress = records;
        }
        let has_left = |id: ServerId| gone.iter().any(|(left, _)| *left == id);
        self.snapshots.transfers.retain(|(to, _)| !has_left(*to));
    }

    /// Whether the records are those of the members and of nobody else, as they nearly always are:
    /// this is asked after every input.
    fn has_a_record_of_each_member(&self) -> bool {
        let members = self.configurations.latest.members().iter();
        let followers = members.filter(|id| **id != self.id);
        followers.eq(self.standing.followers().iter().map(|(id, _)| id))
    }

    /// Sends a removed server its missing entries and the commit index for a last time. Safety
    /// does not depend on their arrival. However, a server that is unaware of its removal stands for
    /// election and disrupts the others (dissertation §4.2.3).
    fn bid_farewell(&mut self, position: usize, out: &mut Vec<Output<P>>) {
        let Some(progress) = self.follower(position) else {
            return;
        };
        // The first message makes up for lost entries. A server that has committed more takes it for a late one, and
        // ignores it, so the second begins where that server may be.
        let stored = progress.match_index();
        let told = Some(progress.told_commit()).filter(|told| *told > stored);
        for prev in [stored].into_iter().chain(told) {
            let entries = self.log.batch(
                prev.next(),
                self.settings.max_entries_per_message,
                self.settings.max_bytes_per_message,
            );
            self.send_append_entries(position, prev, entries, out);
        }
    }
}
