//! The rows of clients' requests. An ended request of ZooKeeper comes from the record of outcomes.

use super::Player;
use super::episodes::row;
use crate::client::ClientFact;
use crate::explain::Explain;
use crate::gist::FactKind;
use crate::ids::ClientId;
use crate::sim::{ClientNode, Fact};
use crate::spec::Ability;
use crate::time::{Duration, Time};
use crate::view::standing::OperationStanding;
use crate::view::story::record::EndedRequest;
use crate::view::{
    ClientStatus, Episode, HistoryView, Judgement, OperationView, Outcome, RequestId, Subject,
    View, effect_words, key_of, operation_view, operations_of,
};
use crate::zookeeper::Response;

/// A recipe's request gets a row of its own once it has waited this long.
const LONG_WAIT: Duration = Duration::from_millis(200);

/// What the row of a request is made from.
struct Asked<'a> {
    client: ClientId,
    operation: &'a OperationView,
    /// The key that it names, and whether it asks to change it.
    key: Option<(String, bool)>,
    verdict: Option<Judgement>,
    ended: Option<&'a EndedRequest>,
}

impl Player {
    /// Adds the requests that are open, or have ended from `since` on. It takes their commands out of `unclaimed`.
    pub(super) fn add_requests(
        &self,
        episodes: &mut Vec<Episode>,
        view: &View,
        since: Time,
        unclaimed: &mut Vec<usize>,
    ) {
        let is_judged = !view.clients.is_empty() && !view.protocol.has(Ability::Znodes);
        let history = is_judged.then(|| self.history_view(view));
        let mut add = |asked: Asked<'_>| {
            let request = RequestId::of(asked.client, asked.operation);
            let nth = unclaimed
                .iter()
                .rposition(|place| self.asks_for(*place, request));
            let place = nth.map(|nth| unclaimed.remove(nth));
            self.add_request(episodes, asked, place, history.as_ref());
        };
        for client in &view.clients {
            let is_recorded = self.world().client(client.id).is_some();
            let is_killed = client.status() == ClientStatus::Killed;
            let outlines = std::cell::LazyCell::new(|| operations_of(self.world(), client.id));
            for operation in client.operations.iter().rev() {
                let has_ended = is_killed || operation.answered.is_some();
                if is_recorded && has_ended || operation.answered.is_some_and(|at| at < since) {
                    continue;
                }
                let outline = outlines
                    .iter()
                    .find(|outline| outline.number == operation.number);
                add(Asked {
                    client: client.id,
                    operation,
                    key: outline.and_then(|outline| outline.key.clone()),
                    verdict: (is_killed && operation.answered.is_none())
                        .then_some(Judgement::Unknown),
                    ended: None,
                });
            }
        }
        let latest = self.branch().outcomes.requests.until(self.world().event());
        for ended in latest.take_while(|ended| ended.time >= since) {
            let (client, operation) = (ended.client, &ended.operation);
            // A later check may still find an answer wrong.
            let calls = self.branch().frontier.monitor.history();
            let call = calls
                .find(client, operation.invoked, operation.number)
                .filter(|_| operation.answer.is_some());
            add(Asked {
                client,
                operation: &operation_view(operation, true),
                key: operation.request.as_ref().and_then(key_of),
                verdict: call
                    .map(|call| call.verdict)
                    .or(ended.verdict)
                    .map(Judgement::of_verdict),
                ended: Some(ended),
            });
        }
    }

    /// Makes the row of an operation's answer a request, or adds a row for it. `place` is that of its command.
    fn add_request(
        &self,
        episodes: &mut Vec<Episode>,
        asked: Asked<'_>,
        place: Option<usize>,
        history: Option<&HistoryView>,
    ) {
        let Asked {
            client: id,
            operation,
            key,
            verdict,
            ended,
        } = asked;
        let text = &operation.text;
        let is_answer = |episode: &Episode| {
            let line = &episode.row.line;
            episode.request().is_none()
                && (line.who, Some(line.time)) == (Some(id.into()), operation.answered)
                && episode
                    .fact
                    .as_ref()
                    .map(Explain::gist)
                    .is_some_and(|gist| {
                        gist.kind == FactKind::Answer
                            && gist
                                .operation
                                .is_none_or(|number| number == operation.number)
                    })
        };
        let nth = episodes.iter().rposition(is_answer).or_else(|| {
            let is_late =
                operation.answered.is_none() && self.now().since(operation.invoked) >= LONG_WAIT;
            let text = match &operation.outcome {
                _ if place.is_none() && !is_late => return None,
                Some(outcome) => format!("{id} gets the answer to `{text}`: {outcome}"),
                None if verdict == Some(Judgement::Unknown) => {
                    format!("{id} never gets an answer to `{text}`")
                }
                None if self.is_unsent(id, operation.number) => {
                    format!("{id} waits for a connection, to send `{text}`")
                }
                None => format!("{id} waits for an answer to `{text}`"),
            };
            let latest = ended.map_or(self.world().event(), |ended| ended.event);
            let event = place.map_or(latest, |place| self.branch().deeds[place].last);
            let time = operation.answered.unwrap_or(operation.invoked);
            episodes.push(Episode::of(row(event, time, Some(id.into()), text)));
            Some(episodes.len() - 1)
        });
        let Some(nth) = nth else { return };
        let (episode, request) = (&mut episodes[nth], RequestId::of(id, operation));
        let mut bars = history.into_iter().flat_map(|history| &history.operations);
        let bar = bars.find(|bar| {
            (bar.client, bar.number) == (id, operation.number) && bar.invoked >= operation.invoked
        });
        let outcome = Outcome::of(operation, verdict, bar, episode.fact.as_ref());
        if let Some(bar) = bar.filter(|_| matches!(outcome, Outcome::Stale | Outcome::Violation)) {
            episode.row.line.why = Some(bar.why.trim_end_matches('.').to_owned());
        }
        if let Some((key, is_write)) = key {
            (episode.row.line.about.znode, episode.is_write) = (Some(key), is_write);
        }
        // A sequential znode has a longer name than its request.
        if let Some(Fact::Client(ClientFact::Answered {
            reply: Ok(Response::Created { path, .. }),
            ..
        })) = &episode.fact
        {
            episode.row.line.about.znode = Some(path.to_string());
        }
        episode.answered = operation.answered;
        if let Some(ended) = ended {
            episode.recipe.clone_from(&ended.recipe);
            self.place_at_commit(episode, ended);
        }
        (episode.subject, episode.outcome) = (Subject::Request(request), Some(outcome));
        episode.is_asked = place.is_some();
        episode.undo = place.filter(|place| self.can_undo(*place));
        // The request has started its client, and one row is enough for both.
        if let Some(deed) = place.map(|place| self.branch().deeds[place]) {
            episodes
                .retain(|other| other.row.line.who.is_some() || !deed.covers(other.row.line.event));
        }
    }

    fn is_unsent(&self, id: ClientId, number: u64) -> bool {
        let client = self.world().client(id).map(ClientNode::process);
        let standing = client.and_then(|client| {
            Some(OperationStanding::of(
                self.world(),
                id,
                client,
                client.operation(number)?,
            ))
        });
        standing == Some(OperationStanding::Unsent)
    }

    /// Moves the row of a changed znode from the answer to the commit, and words it as the change.
    fn place_at_commit(&self, episode: &mut Episode, ended: &EndedRequest) -> Option<()> {
        let Some(Fact::Client(ClientFact::Answered {
            request: Some(request),
            reply: Ok(response),
            ..
        })) = &episode.fact
        else {
            return None;
        };
        let zxid = ended
            .operation
            .zxid
            .filter(|_| request.is_write())?
            .number();
        let line = &mut episode.row.line;
        let earlier = self
            .branch()
            .moments
            .until(line.event)
            .take_while(|record| record.time >= ended.operation.invoked);
        let commit = earlier
            .filter(|record| {
                let gist = record.fact.gist();
                gist.kind == FactKind::Commit
                    && gist
                        .positions
                        .is_some_and(|(first, last)| (first..=last).contains(&zxid))
            })
            .last()?;
        line.time = commit.time;
        line.text = effect_words(ended.client, request, response)?;
        Some(())
    }
}
