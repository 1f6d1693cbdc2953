//! The story as requests, acts and incidents. The steps of the protocol are left to their [paths](super::Follower).

use super::Player;
use crate::client::ClientFact;
use crate::explain::{Explain, Weight};
use crate::gist::FactKind;
use crate::history::Timed;
use crate::ids::{ClientId, Endpoint, EventId};
use crate::script::{ClientAction, Command};
use crate::sim::{Fact, Record, WorldFact};
use crate::sorting::SharedSort;
use crate::spec::Ability;
use crate::time::{Duration, Time};
use crate::view::{
    About, ClientView, Episode, HistoryView, LineView, OperationView, Outcome, RequestId, RowView,
    Subject, Tone, View, effect_words, is_heard, operations_of,
};
use crate::zookeeper::Response;

/// A row stands for so many facts at most, as a rule.
const FACTS_PER_ROW: usize = 8;
/// A recipe's request gets a row of its own once it has waited this long.
const LONG_WAIT: Duration = Duration::from_millis(200);

impl Player {
    /// The latest `rows` requests, acts and incidents up to now, oldest first. `view` is the view of this instant.
    pub fn episodes(&self, view: &View, rows: usize) -> Vec<Episode> {
        let mut episodes = self.incidents(rows);
        let since = episodes
            .first()
            .filter(|_| episodes.len() == rows)
            .map_or(Time::ZERO, |first| first.row.line.time);
        let mut unclaimed: Vec<usize> = self.places_since(since).collect();
        // ZooKeeper's verdicts are in the view.
        let is_judged = !view.clients.is_empty() && !view.protocol.has(Ability::Znodes);
        let history = is_judged.then(|| self.history_view(view));
        for client in &view.clients {
            let outlines = operations_of(self.world(), client.id);
            let operations = client.operations.iter().rev();
            for operation in
                operations.filter(|operation| operation.answered.is_none_or(|at| at >= since))
            {
                let is_its_command =
                    |place: &usize| self.asks_for(*place, RequestId::of(client.id, operation));
                let place = unclaimed
                    .iter()
                    .rposition(is_its_command)
                    .map(|nth| unclaimed.remove(nth));
                let key = outlines
                    .iter()
                    .find(|outline| outline.number == operation.number)
                    .and_then(|outline| outline.key.clone());
                self.add_request(
                    &mut episodes,
                    (client, operation, key),
                    place,
                    history.as_ref(),
                );
            }
        }
        self.attribute(&mut episodes, &unclaimed);
        for place in unclaimed {
            self.add_act(&mut episodes, place);
        }
        episodes.shared_sort_by_key(|episode| (episode.row.line.time, episode.row.line.event));
        Episode::fold_recipes(episodes, self.world())
    }

    /// Rows of [`Self::story`] as episodes: a script's acts are told as the script's, and the reader's can be undone.
    pub fn episodes_of(&self, rows: Vec<RowView>) -> Vec<Episode> {
        let since = rows.first().map_or(Time::MAX, |row| row.line.time);
        let mut episodes: Vec<_> = rows.into_iter().map(Episode::of).collect();
        self.attribute(&mut episodes, &self.places_since(since).collect::<Vec<_>>());
        episodes
    }

    fn places_since(&self, since: Time) -> std::ops::Range<usize> {
        let done = &self.commands()[..self.commands_done()];
        done.partition_point(|timed| timed.at < since)..done.len()
    }

    /// The key moments without commits, and without the campaigns that an election has ended.
    fn incidents(&self, rows: usize) -> Vec<Episode> {
        let replayed = self.world().records();
        let journal = self.branch().journal.until(self.world().event());
        let records = journal
            .take(if replayed.is_empty() { usize::MAX } else { 0 })
            .chain(replayed.iter().rev());
        let mut is_decided = false;
        let told = records.filter(|record| is_heard(record, Weight::Turn)).filter(|record| {
            let gist = record.fact.gist();
            match gist.kind {
                FactKind::Commit | FactKind::Defeat if gist.is_protocol => return false,
                FactKind::Campaign | FactKind::Connection if gist.is_protocol => return !is_decided,
                FactKind::Victory => is_decided = true,
                // A campaign before a repair is an incident of its own.
                _ => is_decided &= !matches!(&record.fact, Fact::World(fact) if !matches!(fact, WorldFact::ClientStarted { .. })),
            }
            true
        });
        let told: Vec<_> = told.take(rows * FACTS_PER_ROW).collect();
        let mut episodes = Vec::new();
        let mut changes = Vec::new();
        for folded in self.fold(&mut told.into_iter().rev(), Weight::Turn, rows) {
            // The writer's own row waits for its answer, which can come after the watch event.
            for change in self
                .changes_behind(folded.first)
                .filter(|change| !changes.contains(&&change.fact))
                .collect::<Vec<_>>()
            {
                changes.push(&change.fact);
                episodes.extend(
                    self.fold(&mut std::iter::once(change), Weight::Step, 1)
                        .into_iter()
                        .map(|folded| Episode::of(folded.row)),
                );
            }
            episodes.push(Episode {
                fact: Some(folded.first.fact.clone()),
                ..Episode::of(folded.row)
            });
        }
        episodes.split_off(episodes.len().saturating_sub(rows))
    }

    /// The writes that a server applied when it sent a watch event, unless they are key moments anyway.
    fn changes_behind(&self, record: &Record) -> impl Iterator<Item = &Record> {
        let cause = record
            .cause
            .filter(|_| record.fact.gist().kind == FactKind::Notification);
        let records = cause.into_iter().flat_map(|cause| self.records_of(cause));
        records.filter(|change| {
            change.fact.gist().kind == FactKind::Effect && change.fact.weight() == Weight::Step
        })
    }

    /// Moves the row of a changed znode from the answer to the commit, and words it as the change.
    fn place_at_commit(&self, episode: &mut Episode, id: RequestId) -> Option<()> {
        let Some(Fact::Client(ClientFact::Answered {
            request: Some(request),
            reply: Ok(response),
            ..
        })) = &episode.fact
        else {
            return None;
        };
        let mut operations = self.world().client(id.client)?.process().operations();
        let zxid = operations
            .find(|operation| operation.number == id.number && request.is_write())?
            .zxid?
            .number();
        let line = &mut episode.row.line;
        let earlier = self
            .branch()
            .journal
            .until(line.event)
            .take_while(|record| record.time >= id.invoked);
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
        line.text = effect_words(id.client, request, response)?;
        Some(())
    }

    /// Whether the command at `place` has asked for a request.
    pub(super) fn asks_for(&self, place: usize, request: RequestId) -> bool {
        let (deed, at) = (&self.branch().deeds[place], self.commands()[place].at);
        deed.operation == Some((request.client, request.number))
            && (at == request.invoked || deed.is_delayed && at < request.invoked)
    }

    /// Puts the script in the place of the reader, in the words for an act of the script.
    pub(super) fn name_actor(&self, event: EventId, text: &mut String) {
        let deeds = &self.branch().deeds;
        let deed = deeds.get(deeds.partition_point(|deed| deed.last < event));
        // In a live run, the reader's acts come back as lines of the recording.
        if deed.is_some_and(|deed| deed.covers(event) && !deed.is_readers && !self.follows)
            && let Some(rest) = text.strip_prefix("you ")
        {
            *text = format!("the script {rest}");
        }
    }

    /// Makes the row of an operation's answer a request, or adds a row for it. `place` is that of its command.
    fn add_request(
        &self,
        episodes: &mut Vec<Episode>,
        (client, operation, key): (&ClientView, &OperationView, Option<(String, bool)>),
        place: Option<usize>,
        history: Option<&HistoryView>,
    ) {
        let (id, text) = (client.id, &operation.text);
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
                None if client.state == "killed" => {
                    format!("{id} never gets an answer to `{text}`")
                }
                None => format!("{id} waits for an answer to `{text}`"),
            };
            let event = place.map_or(self.world().event(), |place| {
                self.branch().deeds[place].last
            });
            let time = operation.answered.unwrap_or(operation.invoked);
            episodes.push(Episode::of(row(event, time, Some(id), text)));
            Some(episodes.len() - 1)
        });
        let Some(nth) = nth else { return };
        let (episode, request) = (&mut episodes[nth], RequestId::of(id, operation));
        let mut bars = history.into_iter().flat_map(|history| &history.operations);
        let bar = bars.find(|bar| {
            (bar.client, bar.number) == (id, operation.number) && bar.invoked >= operation.invoked
        });
        let outcome = Outcome::of(client, operation, bar, episode.fact.as_ref());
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
        self.place_at_commit(episode, request);
        (episode.subject, episode.outcome) = (Subject::Request(request), Some(outcome));
        episode.is_asked = place.is_some();
        episode.undo = place.filter(|place| self.branch().deeds[*place].is_readers);
        // The request has started its client, and one row is enough for both.
        if let Some(deed) = place.map(|place| self.branch().deeds[place]) {
            episodes
                .retain(|other| other.row.line.who.is_some() || !deed.covers(other.row.line.event));
        }
    }

    /// Says who gave the commands at `places`, in the rows that tell of them.
    fn attribute(&self, episodes: &mut [Episode], places: &[usize]) {
        let deeds = &self.branch().deeds;
        let mut undone = None;
        for episode in episodes
            .iter_mut()
            .filter(|episode| episode.request().is_none())
        {
            let line = &mut episode.row.line;
            let place = deeds.partition_point(|deed| deed.last < line.event);
            let Some(deed) = deeds.get(place).filter(|deed| deed.covers(line.event)) else {
                continue;
            };
            episode.is_asked = line.who.is_none();
            if deed.is_readers && undone != Some(place) && places.contains(&place) {
                (episode.undo, undone) = (Some(place), Some(place));
            }
            self.name_actor(line.event, &mut line.text);
        }
    }

    /// Gives an act of the reader a row if it has none, so that every act can be undone.
    fn add_act(&self, episodes: &mut Vec<Episode>, place: usize) {
        let (deed, Timed { at, command }) = (self.branch().deeds[place], &self.commands()[place]);
        if !deed.is_readers {
            return;
        }
        let own = episodes
            .iter_mut()
            .find(|episode| episode.undo == Some(place));
        let asked = asker(command)
            .map(|client| format!("you asked {client} for `{}`", request_of(command, client)));
        match (own, asked) {
            (Some(episode), Some(asked)) if episode.is_asked => episode.row.line.text = asked,
            (Some(_), _) => {}
            (None, asked) => episodes.push(Episode {
                undo: Some(place),
                is_asked: true,
                ..Episode::of(row(
                    deed.last,
                    *at,
                    None,
                    asked.unwrap_or_else(|| format!("you ran `{command}`")),
                ))
            }),
        }
    }
}

/// The client that a command asks for an operation or a recipe.
const fn asker(command: &Command) -> Option<ClientId> {
    match command {
        Command::Client {
            client,
            action:
                ClientAction::Request(_)
                | ClientAction::Recipe(_)
                | ClientAction::Release { .. }
                | ClientAction::Close,
        }
        | Command::Call { client, .. } => Some(*client),
        _ => None,
    }
}

/// A command without the name of its client.
pub(super) fn request_of(command: &Command, client: ClientId) -> String {
    let line = command.to_string();
    let request = line.strip_prefix(&format!("client {client} "));
    request.unwrap_or(&line).to_owned()
}

/// A row that no fact tells.
fn row(event: EventId, time: Time, client: Option<ClientId>, text: String) -> RowView {
    let who = client.map(Endpoint::from);
    RowView {
        line: LineView {
            event,
            time,
            who,
            tone: Tone::Client,
            text,
            why: None,
            rule: None,
            weight: Weight::Turn,
            cause: None,
            about: About {
                endpoints: Vec::from_iter(who),
                ..About::default()
            },
        },
        all: Vec::from_iter(who),
        facts: 1,
        exact: None,
    }
}
