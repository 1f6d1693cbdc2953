//! A row of the story that stands for a whole request, act or incident.

use super::{BarView, ClientView, Judgement, LineView, OperationView, RequestId, RowView, Subject};
use crate::contract;
use crate::ids::{ClientId, Endpoint};
use crate::machine::Protocol;
use crate::paxos;
use crate::raft::{CampaignFact, RaftFact, Role, StepDownReason};
use crate::sim::Fact;
use crate::zab::ZabFact;

/// A request, an act or an incident.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Episode {
    /// Its words. A request stands at the time of its answer, or of its call while it has none.
    pub row: RowView,
    /// What a reader follows to see its steps.
    pub subject: Subject,
    /// What has come of a request.
    pub outcome: Option<Outcome>,
    /// Whether a command of the reader or the script has asked for it.
    pub is_asked: bool,
    /// For an act of the reader: the place of its command, for [`Player::undo`](crate::history::Player::undo).
    pub undo: Option<usize>,
    /// The requests that a recipe has made for it.
    pub inside: Vec<LineView>,
}

/// What has come of a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Outcome {
    /// It has no answer yet.
    Pending,
    /// It has an answer, and nothing is known against that answer.
    Answered,
    /// It was refused.
    Failed,
    /// The client cannot know whether it took effect.
    Unknown,
    /// The answer was out of date before the call, and the service allows that.
    Stale,
    /// The answer breaks a promise of the service.
    Violation,
}

impl Outcome {
    pub(crate) fn of(
        client: &ClientView,
        operation: &OperationView,
        bar: Option<&BarView>,
    ) -> Self {
        let verdict = operation.verdict.as_ref().map(|verdict| verdict.word);
        match (verdict, bar.map(|bar| bar.judgement), operation.ok) {
            (Some("stale"), ..) | (_, Some(Judgement::Stale), _) => Self::Stale,
            (Some("violation"), ..) | (_, Some(Judgement::Violation), _) => Self::Violation,
            (Some("unknown"), ..) | (_, Some(Judgement::Unknown), _) => Self::Unknown,
            (.., None) if client.state == "killed" => Self::Unknown,
            (.., None) => Self::Pending,
            (.., Some(true)) => Self::Answered,
            (.., Some(false)) => match operation.outcome.as_deref() {
                // The server may have run the request, and its answer was lost.
                Some("TIMEOUT" | "BROKEN_BINDING") => Self::Unknown,
                Some("NONODE") if operation.text.starts_with("exists ") => Self::Answered,
                _ => Self::Failed,
            },
        }
    }

    /// A word that warns the reader. A plain answer needs none.
    pub const fn warning(self) -> Option<&'static str> {
        match self {
            Self::Answered => None,
            Self::Pending => Some("waiting"),
            Self::Failed => Some("failed"),
            Self::Unknown => Some("in doubt"),
            Self::Stale => Some("stale"),
            Self::Violation => Some("wrong"),
        }
    }
}

impl Episode {
    pub(crate) const fn of(row: RowView) -> Self {
        Self {
            subject: Subject::Event(row.line.event, row.line.time),
            row,
            outcome: None,
            is_asked: false,
            undo: None,
            inside: Vec::new(),
        }
    }

    /// The request that it stands for.
    pub const fn request(&self) -> Option<RequestId> {
        match self.subject {
            Subject::Request(request) => Some(request),
            Subject::Event(..) => None,
        }
    }

    /// Puts the requests that a recipe makes into the row of their result: `A holds the lock`.
    pub(crate) fn fold_recipes(episodes: Vec<Self>, clients: &[ClientView]) -> Vec<Self> {
        let mut folded: Vec<Self> = Vec::new();
        // For each client, the place in `folded` of the row that collects its recipe's requests.
        let mut open: Vec<(ClientId, usize)> = Vec::new();
        for mut episode in episodes {
            let line = &episode.row.line;
            let client = clients
                .iter()
                .find(|client| line.who == Some(Endpoint::from(client.id)));
            let is_about = |path: &str| {
                line.about
                    .znode
                    .as_ref()
                    .is_some_and(|own| own.starts_with(path) || path.starts_with(own))
            };
            let recipe = client
                .and_then(|client| client.recipes.iter().rfind(|recipe| is_about(&recipe.path)));
            let is_step = matches!(episode.outcome, Some(Outcome::Answered | Outcome::Failed))
                && !episode.is_asked;
            let is_result = episode
                .row
                .exact
                .as_ref()
                .zip(recipe)
                .is_some_and(|(exact, recipe)| exact.contains(&recipe.text));
            if let Some((client, recipe)) = client.zip(recipe).filter(|_| is_step || is_result) {
                if let Some(nth) = open.iter().position(|(id, _)| *id == client.id) {
                    let (_, place) = open.remove(nth);
                    episode.inside = folded.remove(place).inside;
                    open.iter_mut()
                        .filter(|(_, other)| *other > place)
                        .for_each(|(_, other)| *other -= 1);
                }
                if is_step {
                    episode.inside.push(episode.row.line.clone());
                    let watches = episode
                        .row
                        .line
                        .why
                        .take()
                        .is_some_and(|why| why.contains("watch"));
                    let (id, path) = (client.id, recipe.path.escape_default());
                    episode.row.line.text = match (watches, recipe.held) {
                        (true, "holds the lock") => format!("{id} waits for the lock {path}"),
                        (true, _) => format!("{id} waits in the recipe {} at {path}", recipe.kind),
                        (false, _) => format!("{id} works on the recipe {} at {path}", recipe.kind),
                    };
                    episode.outcome = Some(Outcome::Answered);
                    // A wait keeps its row.
                    open.extend((!watches).then_some((id, folded.len())));
                }
            }
            folded.push(episode);
        }
        folded
    }
}

/// The part of a key moment in the work of a protocol.
#[derive(PartialEq, Eq)]
pub(crate) enum Phase {
    /// A majority has an entry.
    Commit,
    /// A candidate gives way to the winner.
    Defeat,
    /// A server tries to be elected.
    Campaign,
    /// A server is elected.
    Victory,
    Other,
}

pub(crate) fn phase_of(fact: &Fact, protocol: Protocol) -> Phase {
    match fact {
        Fact::Raft(RaftFact::Committed { .. }) | Fact::Zab(ZabFact::Committed { .. }) => {
            Phase::Commit
        }
        Fact::Raft(RaftFact::SteppedDown {
            role: Role::Candidate | Role::PreCandidate,
            reason: StepDownReason::LeaderElected { .. },
            ..
        }) => Phase::Defeat,
        Fact::Raft(
            RaftFact::StoodForElection { .. }
            | RaftFact::Campaign(CampaignFact::AsksForPreVotes { .. }),
        )
        | Fact::Zab(
            ZabFact::ElectionStarted { .. }
            | ZabFact::ElectionEnded { .. }
            | ZabFact::EpochChosen { .. },
        ) => Phase::Campaign,
        Fact::Raft(RaftFact::BecameLeader { .. }) | Fact::Zab(ZabFact::Established { .. }) => {
            Phase::Victory
        }
        Fact::System(contract::Fact::Service(fact)) => {
            match protocol.paxos().and_then(|paxos| paxos.any_fact(fact)) {
                Some(paxos::Fact::Chosen { .. }) => Phase::Commit,
                Some(
                    paxos::Fact::Campaigns { .. }
                    | paxos::Fact::SteppedDown {
                        was_master: false, ..
                    },
                ) => Phase::Campaign,
                Some(paxos::Fact::Elected { .. }) => Phase::Victory,
                _ => Phase::Other,
            }
        }
        _ => Phase::Other,
    }
}
