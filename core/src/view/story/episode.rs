//! A row of the story that stands for a whole request, act or incident.

use crate::client::ClientFact;
use crate::client::recipes::Call;
use crate::explain::Explain;
use crate::gist::FactKind;
use crate::ids::{ClientId, Endpoint};
use crate::sim::Fact;
use crate::time::Time;
use crate::view::{BarView, Judgement, LineView, News, OperationView, RequestId, RowView, Subject};
use crate::view::{Effect, Ending, recipe_words};
use crate::zookeeper::{ErrorCode, Request};

/// A request, an act or an incident.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Episode {
    /// Its words. A request stands at the time of its answer, or of its call while it has none. A change of a znode stands
    /// at the time of its commit.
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
    /// When the client got its answer.
    pub answered: Option<Time>,
    /// Whether the request asks for a change.
    pub is_write: bool,
    /// What has really come of a request that is in doubt, as sentences: see [`Self::conclude`].
    pub effect: Option<String>,
    /// The first fact of its row.
    pub(crate) fact: Option<Fact>,
    /// The recipe that may have made its request.
    pub(crate) recipe: Option<Box<Call>>,
    pub(crate) news: Option<News>,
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
        operation: &OperationView,
        verdict: Option<Judgement>,
        bar: Option<&BarView>,
        fact: Option<&Fact>,
    ) -> Self {
        match (verdict, bar.map(|bar| bar.judgement), operation.ok) {
            (Some(Judgement::Stale), ..) | (_, Some(Judgement::Stale), _) => Self::Stale,
            (Some(Judgement::Violation), ..) | (_, Some(Judgement::Violation), _) => {
                Self::Violation
            }
            // A read that has failed has changed nothing, so nothing is in doubt.
            (.., Some(false)) if matches!(fact, Some(Fact::Client(ClientFact::Answered { request: Some(request), reply: Err(ErrorCode::ConnectionLoss), .. })) if !request.is_write()) => {
                Self::Failed
            }
            (Some(Judgement::Unknown), ..) | (_, Some(Judgement::Unknown), _) => Self::Unknown,
            (.., None) => Self::Pending,
            (.., Some(true)) => Self::Answered,
            (.., Some(false)) => match operation.outcome.as_deref() {
                // The server may have run the request, and its answer was lost.
                Some("TIMEOUT" | "BROKEN_BINDING") => Self::Unknown,
                _ if matches!(
                    fact,
                    Some(Fact::Client(ClientFact::Answered {
                        request: Some(Request::Exists { .. }),
                        reply: Err(ErrorCode::NoNode),
                        ..
                    }))
                ) =>
                {
                    Self::Answered
                }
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
            answered: None,
            is_write: false,
            effect: None,
            fact: None,
            recipe: None,
            news: None,
        }
    }

    /// The settled outcome that it tells. Routine has none, and neither has a write that is still open.
    #[doc(hidden)]
    pub fn news(&self) -> Option<&News> {
        self.news.as_ref()
    }

    /// Whether it tells that a server becomes leader.
    #[doc(hidden)]
    pub fn is_victory(&self) -> bool {
        self.fact
            .as_ref()
            .is_some_and(|fact| fact.gist().kind == FactKind::Victory)
    }

    /// The number of the direct write that it tells. Of several, this is the last.
    #[doc(hidden)]
    pub fn direct_write(&self) -> Option<u32> {
        match &self.fact {
            Some(Fact::Diagnosis(finding)) => Some(finding.direct_write()?.1),
            _ => None,
        }
    }

    /// The request that it stands for.
    pub const fn request(&self) -> Option<RequestId> {
        match self.subject {
            Subject::Request(request) => Some(request),
            Subject::Event(..) | Subject::Entry(..) => None,
        }
    }

    /// Adds what has come of its request, unless that is still open or lies after `now`.
    pub fn conclude(&mut self, ending: &Ending, now: Time) {
        if ending.time <= now && ending.effect != Effect::Open {
            self.effect.clone_from(&ending.effect_text);
        }
    }

    /// Whether a recipe has only asked the same again, and got the same answer.
    fn repeats(&self, earlier: &Self) -> bool {
        let [own, other] =
            [self, earlier].map(|row| row.fact.as_ref().and_then(recipe_words::answer));
        !earlier.inside.is_empty() && own.is_some() && own == other
    }

    /// Puts the requests that a recipe makes into the row of their result: `A holds the lock`.
    pub(crate) fn fold_recipes(episodes: Vec<Self>) -> Vec<Self> {
        let mut folded: Vec<Self> = Vec::new();
        // For each client, the place in `folded` of the row that collects its recipe's requests.
        let mut open: Vec<(ClientId, usize)> = Vec::new();
        for mut episode in episodes {
            let line = &episode.row.line;
            let recipe = match (line.who, &episode.fact) {
                (
                    Some(Endpoint::Client(client)),
                    Some(Fact::Client(ClientFact::Recipe { call, .. })),
                ) => Some((client, call)),
                (Some(Endpoint::Client(client)), _) => {
                    episode.recipe.as_deref().map(|call| (client, call))
                }
                _ => None,
            };
            let is_step = matches!(episode.outcome, Some(Outcome::Answered | Outcome::Failed))
                && !episode.is_asked;
            let is_result = matches!(episode.fact, Some(Fact::Client(ClientFact::Recipe { .. })));
            if let Some((client, recipe)) = recipe.filter(|_| is_step || is_result) {
                let mut previous = None;
                let nth = open.iter().position(|(id, _)| *id == client);
                let repeated = || {
                    let last = folded
                        .iter()
                        .rposition(|own| own.row.line.who == line.who)?;
                    episode.repeats(&folded[last]).then_some(last)
                };
                if let Some(place) = nth.map(|nth| open.remove(nth).1).or_else(repeated) {
                    let earlier = folded.remove(place);
                    (episode.inside, previous) = (earlier.inside, earlier.fact);
                    open.iter_mut()
                        .filter(|(_, other)| *other > place)
                        .for_each(|(_, other)| *other -= 1);
                }
                if let Some(fact) = episode.fact.as_ref().filter(|_| is_step) {
                    episode.inside.push(episode.row.line.clone());
                    episode.row.line.why = None;
                    let (deed, stays) = recipe_words::step(recipe, fact, previous.as_ref());
                    episode.row.line.text = format!("{client} {deed}");
                    episode.outcome = Some(Outcome::Answered);
                    open.extend((!stays).then_some((client, folded.len())));
                }
            }
            folded.push(episode);
        }
        folded
    }
}
