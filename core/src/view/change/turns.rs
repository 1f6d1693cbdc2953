//! What has happened to each server. The ring alone shows only the state that follows.

use super::Stretch;
use crate::gist::FactKind;
use crate::ids::ServerId;
use crate::raft::{CampaignFact, RaftFact, SnapshotFact};
use crate::server::ServerRole;
use crate::sim::{Fact, WorldFact};
use crate::view::{ServerView, ViolationView};
use crate::zab::ZabFact;

/// The most important thing that has happened to a server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Turn {
    /// An invariant names it as a witness.
    Violation,
    Crashed,
    Restarted,
    Added,
    Paused,
    Resumed,
    Campaigned,
    Elected,
    SteppedDown,
    Wiped,
    TookSnapshot,
    Forgot(ServerId),
    Ignored(ServerId),
}

impl Turn {
    /// `violations` are those of the stretch.
    pub(super) fn of(
        stretch: &Stretch<'_>,
        violations: &[ViolationView],
        before: Option<&ServerView>,
        after: &ServerView,
    ) -> Option<Self> {
        let mut witnesses = violations.iter().flat_map(|violation| &violation.facts);
        if witnesses.any(|(witness, _)| *witness == after.id) {
            return Some(Self::Violation);
        }
        let Some(before) = before else {
            return Some(Self::Added);
        };
        let told = Self::of_facts(stretch, after.id);
        let was_wiped = stretch.facts().any(
            |fact| matches!(fact, Fact::World(WorldFact::Wiped { server }) if *server == after.id),
        );
        // A master of Multi-Paxos may raise its ballot without an election.
        let mut moments = stretch.trace.moments[stretch.moments.clone()].iter();
        let has_won = moments
            .any(|moment| moment.at == Some(after.id.into()) && moment.has(FactKind::Victory));
        let has_same_term = before.term == after.term;
        let role = after.running_role();
        // An observer also looks for a leader, but it begins no election.
        let seeks_leader = matches!(role, Some(ServerRole::Candidate | ServerRole::Looking))
            && !after.configuration.learners.contains(&after.id);
        match (before.up, after.up) {
            _ if was_wiped => Some(Self::Wiped),
            (true, false) => Some(Self::Crashed),
            _ if after.leads() && (has_won || !before.leads()) => Some(Self::Elected),
            (_, true) if told == Some(Self::Restarted) || !before.up => Some(Self::Restarted),
            _ if before.leads() && !after.leads() && role != Some(ServerRole::Candidate) => {
                Some(Self::SteppedDown)
            }
            _ if after.paused && !before.paused => Some(Self::Paused),
            _ if before.paused && !after.paused => Some(Self::Resumed),
            _ if seeks_leader && !(role == before.running_role() && has_same_term) => {
                Some(Self::Campaigned)
            }
            _ => told.filter(|_| after.up),
        }
    }

    /// The latest turn that leaves no trace in a server's role.
    fn of_facts(stretch: &Stretch<'_>, id: ServerId) -> Option<Self> {
        let moments = &stretch.trace.moments[stretch.moments.clone()];
        let mut records = moments.iter().flat_map(|moment| &moment.facts).rev();
        records.find_map(|(record, _)| match record.fact {
            Fact::World(WorldFact::Restarted { server }) if server == id => Some(Self::Restarted),
            _ if record.who != Some(id.into()) => None,
            Fact::Raft(RaftFact::Campaign(CampaignFact::ForgotLeader { leader })) => {
                Some(Self::Forgot(leader))
            }
            Fact::Raft(RaftFact::Campaign(
                CampaignFact::Ignored { candidate, .. }
                | CampaignFact::IgnoredOutsider { candidate },
            )) => Some(Self::Ignored(candidate)),
            Fact::Raft(RaftFact::Snapshot(SnapshotFact::Taken { .. }))
            | Fact::Zab(ZabFact::SnapshotTaken { .. }) => Some(Self::TookSnapshot),
            _ => None,
        })
    }

    /// The words that take the place of the server's role. `None` if the role tells the turn already.
    pub fn label(self) -> Option<String> {
        let words = match self {
            Self::Forgot(leader) => return Some(format!("forgets {leader}")),
            Self::Ignored(candidate) => return Some(format!("ignores {candidate}")),
            Self::Violation => "violation",
            Self::Crashed | Self::Campaigned | Self::Elected => return None,
            Self::Restarted => "restarts",
            Self::Added => "starts",
            Self::Paused => "paused",
            Self::Resumed => "resumes",
            Self::SteppedDown => "steps down",
            Self::Wiped => "disk lost",
            Self::TookSnapshot => "snapshot",
        };
        Some(words.to_owned())
    }
}
