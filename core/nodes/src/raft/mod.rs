//! The Raft replica: a pure state machine.
//!
//! Paper: Diego Ongaro and John Ousterhout, "In Search of an Understandable Consensus Algorithm",
//! USENIX ATC 2014, cited as Raft §n; its Figure 2 is the summary that this module spells out.
//!
//! A [`Replica`] takes one [`Input`] at a time and says what it wants done as [`Output`]s. It owns
//! no clock, socket or disk: time and randomness come with each step, timers are asked for, and
//! writes go out with a [`Token`] that comes back when the disk has confirmed them. One
//! single-threaded step at a time is part of the algorithm: where heartbeats were handled beside
//! it, entries got the wrong term (hashicorp/raft #695).
//!
//! To read Raft, begin with `figure_2`. It has the paper's rules as short functions that only decide. The other files
//! carry those decisions out, and add what the paper leaves to an implementation.
//!
//! | in the paper or the dissertation | file |
//! |---|---|
//! | Figure 2, the rules | `figure_2` |
//! | Figure 2, the state and the RPCs | [`Replica`]'s fields, `log`, `message` |
//! | Figure 4, roles; §5.1, terms | `role`, `receive` |
//! | §5.2, elections; §5.4.1, the election restriction | `election` for the candidate, `election/vote` for the voter |
//! | §5.3 and Figure 7, log replication | `replication` for the leader, `replication/follower` |
//! | §5.4.2 and Figure 8, commitment | `replication/commit` |
//! | §6, membership changes; dissertation §4 | `membership` |
//! | §7 and Figure 13, snapshots | `snapshot`, `snapshot/install` |
//! | §8, reads; dissertation §6.4 | `reads` |
//! | dissertation §3.10, leadership transfer | `election/transfer` |
//! | dissertation §4.2.3, §6.2 and §6.4.1, check-quorum and leases | `election/lease` |
//! | dissertation §9.6, pre-vote | `election/prevote` |
//! | dissertation §10.2.2, batching and pipelining | `replication/flow`, `replication/progress` |
//!
//! | not in the paper | file |
//! |---|---|
//! | inputs and outputs; what can be switched and set | `io`; `rules`, `settings` |
//! | late messages, slow links and full disks | `replication/late`, `replication/pacer`, `replication/stall` |
//! | what a replica reports, and the checks that it notes | `fact`, `reasons`, `narrate`, `check` |
//! | read-only access for checks and views | `inspect`, `fields` |
//! | classic mistakes; a call of `variant_…` does nothing in correct Raft, so you can skip it | `variant` |

use crate::base::notes::Notes;
use crate::digest::Unhashed;
use crate::ids::ServerId;
use crate::random::Bits;
use crate::report::Report;
use crate::time::{Duration, Time};

mod check;
mod election;
mod fact;
mod fields;
mod figure_2;
mod gist;
mod inspect;
mod io;
mod log;
mod membership;
mod message;
mod message_kind;
mod narrate;
mod reads;
mod reasons;
mod receive;
mod replication;
mod role;
pub mod rules;
mod settings;
mod snapshot;
#[cfg(test)]
mod tests;
mod variant;

pub use crate::explain::RuleInfo;
pub use check::Check;
pub use election::fact::CampaignFact;
pub use election::transfer::{ForgetError, TransferError};
pub use fact::RaftFact;
pub use inspect::{
    AnyLog, AnyMessage, AnyReplica, ContentKind, Persistent, RaftServer, ReadsOutline, SnapshotMeta,
};
pub use io::{Input, Output, Timer};
pub use log::durable::{Durable, HardState, Token, Write};
pub use log::position::{Index, LogPosition, Term};
pub use log::{Content, Entry, Log, Payload};
pub use membership::configuration::Configuration;
pub use membership::fact::{Cause, MembershipFact};
pub use membership::forced::Forced;
pub use membership::reconfiguration::{Reconfiguration, ReconfigureError, Transition};
pub use membership::shares::{Share, Shares};
pub use message::{AppendOutcome, InstallOutcome, Message};
pub use message_kind::MessageKind;
pub use reads::fact::ReadFact;
pub use reasons::{
    AppendRefusal, BackUpReason, Conflict, ElectionReason, StepDownReason, VoteRefusal,
};
pub use replication::progress::{Progress, ProgressState};
pub use role::{Ballot, ProposeError, Role};
pub use rules::Rules;
pub use settings::{Membership, PreVote, Settings, SettingsError};
pub use snapshot::fact::SnapshotFact;
pub use snapshot::{CompactError, PartialSnapshot, Snapshot};
pub use variant::deviation::Decision;
pub use variant::deviation::Deviation;
pub use variant::{Algorithm, Variant};
pub use variant::{FigurePart, Harm};

use election::Election;
use io::Turn;
use log::storage::Storage;
use membership::Configurations;
use reads::Reads;
use replication::flow::Flow;
use replication::pacer::Pacing;
use replication::stall::Stall;
use role::Standing;
use snapshot::Snapshots;
use variant::deviation::Deviations;

/// One server's part in Raft.
///
/// What holds between its fields after every step:
/// - a leader has no running election timer, and every other server has one, although the owner can
///   cancel it until the next step with `stop_campaigning`;
/// - `hard` is what was last handed to the disk, though perhaps not yet on it;
/// - nothing has left that relies on term, vote or entries which the disk has not confirmed: it
///   waits in `held`;
/// - the durable index is at or below the last index of the log;
/// - base of the log ≤ last entry of the snapshot ≤ commit index ≤ last index of the log, unless a changed
///   rule has let a leader overwrite committed entries;
/// - `snapshots.transfers` names exactly the followers whose progress is that of a snapshot.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Replica<P: Payload> {
    id: ServerId,
    settings: Settings,
    rules: Rules,

    /// `currentTerm` and `votedFor`. This field and the next three are the box "State" of Figure 2.
    hard: HardState,
    log: Log<P>,
    /// Volatile, and only ever rises.
    commit_index: Index,
    /// The role, with a candidate's votes or a leader's `nextIndex` and `matchIndex`.
    standing: Standing,

    storage: Storage,
    held: Vec<Held<P>>,
    stall: Stall,

    election: Election,
    flow: Flow,
    configurations: Configurations,
    snapshots: Snapshots<P>,
    reads: Reads,

    /// The first command that a snapshot has covered before it was applied, which only a broken rule allows.
    skipped: Unhashed<Option<Index>>,
    notes: Notes<Check>,
    deviations: Unhashed<Deviations>,
}

/// A message that waits for the disk.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Held<P: Payload> {
    token: Token,
    to: ServerId,
    message: Message<P>,
}

impl<P: Payload> Replica<P> {
    /// A server that starts, for the first time or again: a follower with what its disk holds and
    /// nothing else. `configuration` is that of a cluster whose log says nothing of its members.
    /// `random` is used for its first election timeout.
    // A boot names all that a replica is made of, once; a builder would only hide that.
    #[allow(clippy::too_many_arguments)]
    pub fn boot(
        id: ServerId,
        configuration: Configuration,
        settings: Settings,
        rules: Rules,
        durable: Durable<P>,
        now: Time,
        random: Bits,
        out: &mut Vec<Output<P>>,
    ) -> Self {
        let Durable {
            hard,
            snapshot,
            partial,
            log,
        } = durable;
        let (configuration, applied) = match &snapshot {
            Some(snapshot) => (snapshot.configuration.clone(), snapshot.last.index),
            None => (configuration, Index::ZERO),
        };
        let mut replica = Self {
            id,
            settings,
            rules,
            configurations: Configurations::booted(configuration, log.base().index),
            storage: Storage::booted(hard, log.last_index()),
            hard,
            log,
            commit_index: applied,
            standing: Standing::Follower { leader: None },
            held: Vec::new(),
            election: Election {
                // After a restart, the server cannot know whether a leader's lease still relies on it.
                leader_heard_at: settings.lease_reads.then_some(now),
                ..Election::default()
            },
            flow: Flow::default(),
            stall: Stall::default(),
            snapshots: Snapshots::booted(snapshot, partial),
            reads: Reads::booted(random),
            skipped: Unhashed(None),
            notes: Notes::CLOSED,
            deviations: Unhashed::default(),
        };
        replica.follow_configurations(out);
        replica.reset_election_timer(&mut Turn { now, random, out });
        replica
    }

    /// Takes one input and appends to `out` what is to be done, in order. `random` is one draw,
    /// used or not.
    pub fn step(&mut self, now: Time, random: Bits, input: Input<P>, out: &mut Vec<Output<P>>) {
        let turn = &mut Turn { now, random, out };
        match input {
            Input::Message { from, message } => self.receive(from, message, turn),
            Input::Timer(Timer::Election) => self.election_timer_ran_down(turn),
            Input::Timer(Timer::Heartbeat) => self.heartbeat_timer_ran_down(turn),
            Input::Stored(token) => self.stored(token, turn),
            Input::SetElectionTimer { at } => self.set_election_timer(at, turn.out),
            Input::Reconfigure(change) => self.reconfigure(&change, turn),
            Input::LeaveJoint => self.leave_joint(turn),
            Input::Transfer { to } => self.begin_transfer(to, turn),
            Input::ForgetLeader => self.forget_leader(turn.out),
            Input::SetPriority { priority } => self.set_priority(priority, turn.out),
            Input::Read { read } => self.reads.arrive(read),
        }
        self.attend_to_membership(turn);
        self.save_hard_state(turn.out);
        self.tend_transfer(turn.out);
        self.tend_reads(turn);
        // A leader that stepped down waits for others from here on.
        if self.election.deadline.is_none() && self.role() != Role::Leader {
            self.reset_election_timer(turn);
        }
        let last = self.log.last_index();
        debug_assert!(
            self.durable_index() <= last,
            "the disk confirms only entries of the log"
        );
        debug_assert!(
            self.commit_index <= last || !self.has_safe_rules(),
            "the log holds every committed entry"
        );
    }

    /// Takes several inputs that are there at the same moment, such as all messages that have arrived.
    /// A leader tells its followers once of what is committed by them, and not after each. `random` is
    /// one draw for all.
    pub fn step_all(
        &mut self,
        now: Time,
        random: Bits,
        inputs: impl IntoIterator<Item = Input<P>>,
        out: &mut Vec<Output<P>>,
    ) {
        let announces = std::mem::replace(&mut self.settings.announce_commit, false);
        for input in inputs {
            self.step(now, random, input, out);
        }
        self.settings.announce_commit = announces;
        self.announce_commit(out);
    }

    /// Takes what the host knows of its disk and its links.
    pub const fn report(&mut self, report: Report) {
        match report {
            Report::LimitedBandwidth => self.flow.pacing = Pacing::On,
            Report::WriteFailed => self.stall.has_failed_write = true,
            Report::WritingSnapshot(is_writing) => self.snapshots.is_writing = is_writing,
        }
    }

    /// Appends a command to the leader's log and sends it on. The place it is given is where it
    /// will be committed, if it ever is: a later leader may put another entry there.
    pub fn propose(
        &mut self,
        now: Time,
        payload: P,
        out: &mut Vec<Output<P>>,
    ) -> Result<(Term, Index), ProposeError> {
        let position = self.append_command(payload, out)?;
        self.replicate(now, out);
        Ok((position.term, position.index))
    }

    /// Like [`Self::propose`], but the entry leaves only with the next heartbeat, or with a later entry that is sent.
    pub(crate) fn propose_unsent(
        &mut self,
        payload: P,
        out: &mut Vec<Output<P>>,
    ) -> Result<Index, ProposeError> {
        // A refused write leaves no fact behind.
        let known = out.len();
        let appended = self.append_command(payload, out);
        let index = appended.inspect_err(|_| out.truncate(known))?.index;
        self.flow.unsent.get_or_insert(index);
        Ok(index)
    }

    /// As leader: the first of the entries that wait for the next heartbeat.
    pub(crate) fn first_unsent(&self) -> Option<Index> {
        self.flow.unsent.filter(|_| self.role() == Role::Leader)
    }

    fn append_command(
        &mut self,
        payload: P,
        out: &mut Vec<Output<P>>,
    ) -> Result<LogPosition, ProposeError> {
        let leads = self.role() == Role::Leader;
        if self.notes.exception(!leads, || Check::NotLeader) {
            return Err(ProposeError::NotLeader {
                leader: self.leader(),
            });
        }
        if let Some(to) = self.transfer_target() {
            self.notes.step(|| Check::HandsOver { to });
            return Err(ProposeError::Transferring { to });
        }
        self.check_room_for(&payload, out)?;
        let position = self.append_as_leader(Content::Command(payload), out);
        self.notes.step(|| Check::Propose { position });
        io::tell(
            out,
            RaftFact::Appended {
                first: position.index,
                last: position.index,
                term: position.term,
                from: None,
            },
        );
        Ok(position)
    }

    /// The disk confirms a write: what waited for it may leave, and what a server counts of
    /// itself may be counted.
    fn stored(&mut self, token: Token, turn: &mut Turn<'_, P>) {
        self.storage.confirm(token);
        self.stall = Stall::default();
        let before = turn.out.len();
        for Held { to, message, .. } in self.held.extract_if(.., |held| held.token <= token) {
            turn.out.push(Output::Send { to, message });
        }
        let count = turn.out.len() - before;
        self.notes
            .exception(count > 0, || Check::Released { count });
        match self.role() {
            Role::Follower | Role::PreCandidate => {}
            Role::Candidate => self.count_own_vote(turn),
            Role::Leader => {
                self.notes.step(|| Check::OwnCopy {
                    durable: self.storage.durable_index(),
                    is_enforced: self.rules.count_own_entries_when_durable,
                });
                if self.advance_commit_index(turn.out) {
                    self.announce_commit(turn.out);
                }
            }
        }
    }

    /// Hands term and vote to the disk if they changed: one record for both, and before anything
    /// that is written or said in the new term.
    fn save_hard_state(&mut self, out: &mut Vec<Output<P>>) {
        if self.hard != self.storage.saved() {
            self.write_hard_state(out);
        }
    }

    #[cold]
    fn write_hard_state(&mut self, out: &mut Vec<Output<P>>) {
        let mut record = self.hard;
        if !self.rules.persist_vote {
            record.voted_for = None;
        }
        let before = self.storage.saved();
        if !self.rules.term_and_vote_together && record.term != before.term {
            // The vote is written first, so after a crash it may be read as a vote in the old term.
            let vote = HardState {
                term: before.term,
                voted_for: record.voted_for,
            };
            let token = self.storage.save(vote);
            let write = Write::HardState(vote);
            out.push(Output::Persist { token, write });
        }
        let token = self.storage.save(self.hard);
        let write = Write::HardState(record);
        out.push(Output::Persist { token, write });
    }

    /// Sends a message that relies on the write `awaited`, as soon as the disk has confirmed that write. Otherwise, a
    /// crash could undo what the message promises (Figure 2, State).
    fn send_when_durable(
        &mut self,
        awaited: Option<Token>,
        to: ServerId,
        message: Message<P>,
        out: &mut Vec<Output<P>>,
    ) {
        let is_enforced = self.rules.sync_before_reply;
        self.notes
            .exception(awaited.is_some(), || Check::Unconfirmed { is_enforced });
        match awaited {
            Some(token) if is_enforced => {
                self.held.push(Held { token, to, message });
            }
            _ => out.push(Output::Send { to, message }),
        }
    }
}

impl<P: Payload> Replica<P> {
    /// Where it notes its checks.
    pub(crate) const fn notes(&mut self) -> &mut Notes<Check> {
        &mut self.notes
    }

    /// This server.
    pub const fn id(&self) -> ServerId {
        self.id
    }

    /// The configuration it goes by: the latest in its log, committed or not.
    pub const fn configuration(&self) -> &Configuration {
        &self.configurations.latest
    }

    /// The settings it was booted with.
    pub const fn settings(&self) -> &Settings {
        &self.settings
    }

    /// The rules it follows.
    pub const fn rules(&self) -> &Rules {
        &self.rules
    }

    /// Its current term.
    pub const fn term(&self) -> Term {
        self.hard.term
    }

    /// The candidate that this server voted for in the current term.
    pub const fn voted_for(&self) -> Option<ServerId> {
        self.hard.voted_for
    }

    /// Its role in the current term.
    pub const fn role(&self) -> Role {
        self.standing.role()
    }

    /// The leader of the current term, as far as this server knows.
    pub const fn leader(&self) -> Option<ServerId> {
        match &self.standing {
            Standing::Follower { leader } => *leader,
            Standing::PreCandidate { .. } | Standing::Candidate { .. } => None,
            Standing::Leader { .. } => Some(self.id),
        }
    }

    /// Its log, in memory.
    pub const fn log(&self) -> &Log<P> {
        &self.log
    }

    /// Entries up to here are committed, as far as it knows.
    pub const fn commit_index(&self) -> Index {
        self.commit_index
    }

    /// Entries of its log up to here are on its disk.
    pub const fn durable_index(&self) -> Index {
        self.storage.durable_index()
    }

    /// When it stands for election; `None` for a leader.
    pub const fn election_deadline(&self) -> Option<Time> {
        self.election.deadline
    }

    /// The timeout that was last drawn for the election timer.
    pub const fn election_timeout(&self) -> Duration {
        self.election.timeout
    }

    /// How many linearizable reads of its own wait to be served.
    pub fn pending_reads(&self) -> usize {
        self.reads.pending()
    }

    /// A candidate's votes, or those that it would get, in ascending order of the voters; nothing otherwise.
    pub fn ballots(&self) -> impl Iterator<Item = (ServerId, Ballot)> {
        self.ballot_slice().iter().copied()
    }

    fn ballot_slice(&self) -> &[(ServerId, Ballot)] {
        match &self.standing {
            Standing::PreCandidate { ballots } | Standing::Candidate { ballots, .. } => {
                ballots.as_slice()
            }
            _ => &[],
        }
    }

    /// What a leader knows of a follower's log; `None` for itself and from anyone else.
    pub fn progress(&self, follower: ServerId) -> Option<&Progress> {
        let mut followers = self.standing.followers().iter();
        let found = followers.find(|(id, _)| *id == follower);
        found.map(|(_, progress)| progress)
    }
}
