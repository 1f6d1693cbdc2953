//! The story as requests, acts and incidents. The steps of the protocol are left to their [paths](super::Follower).

use super::{Player, act_words, news};
use crate::client::ClientFact;
use crate::explain::{Explain, Weight};
use crate::gist::FactKind;
use crate::history::Timed;
use crate::ids::{Endpoint, EventId};
use crate::raft::{ElectionReason, RaftFact, StepDownReason};
use crate::script::{ClientAction, Command};
use crate::sim::{Fact, Record, WorldFact};
use crate::sorting::SharedSort;
use crate::time::Time;
pub(super) use crate::view::story::words::acts::request_of;
use crate::view::{
    About, Episode, LineView, News, RequestId, RowView, Tone, View, is_heard, line_of,
    partition_words,
};

/// A row stands for so many facts at most, as a rule.
const FACTS_PER_ROW: usize = 8;
/// Of more campaigns than this in a row, the story tells only the latest of each server.
const MAX_CAMPAIGNS: usize = 256;

/// The subject of a sentence about a command that the reader has not given.
pub(super) const SCRIPT: &str = "the script";

impl Player {
    /// The latest `rows` requests, acts and incidents up to now, oldest first. `view` is the view of this instant.
    pub fn episodes(&self, view: &View, rows: usize) -> Vec<Episode> {
        let (mut episodes, is_cut) = self.incidents(rows);
        let since = episodes
            .first()
            .filter(|_| is_cut)
            .map_or(Time::ZERO, |first| first.row.line.time);
        let mut unclaimed: Vec<usize> = self.places_since(since).collect();
        self.add_requests(&mut episodes, view, since, &mut unclaimed);
        self.attribute(&mut episodes, &unclaimed);
        // The new rows stay apart, or each act of a burst would search through those of all the others.
        let mut added = Vec::new();
        for place in unclaimed {
            self.add_act(&mut episodes, &mut added, place);
            added.extend(self.refused_move(place));
        }
        episodes.append(&mut added);
        // An outcome stands before the campaign that its event begins, but after the act that has caused it.
        for outcome in self.outcome_rows(since) {
            let is_same = |other: &Episode| {
                other.row.line.event == outcome.row.line.event && other.row.line.who.is_some()
            };
            let place = episodes.iter().position(is_same).unwrap_or(episodes.len());
            episodes.insert(place, outcome);
        }
        episodes.extend(self.rejection_rows(since, rows));
        episodes.shared_sort_by_key(|episode| (episode.row.line.time, episode.row.line.event));
        // An act of several commands has one Undo, in the row of its last command.
        let deeds = &self.branch().deeds[..self.commands_done()];
        for episode in &mut episodes {
            episode
                .undo
                .take_if(|place| deeds.get(*place + 1).is_some_and(|next| next.continues));
        }
        let mut episodes = self.fold_direct_writes(Episode::fold_recipes(episodes));
        self.tell_spent_watches(&mut episodes, since);
        self.fold_reconnections(episodes)
    }

    /// The row for a server that has not taken the client which the command at `place` sent there. Other failed
    /// connections are routine.
    fn refused_move(&self, place: usize) -> Option<Episode> {
        let Command::Client {
            client,
            action: ClientAction::Connect { server: wanted },
        } = self.commands()[place].command
        else {
            return None;
        };
        let (journal, last) = (&self.branch().journal, self.branch().deeds[place].last);
        let later = journal.covers(last).then(|| journal.after(Some(last)))?;
        let end = later
            .take_while(|record| record.event <= self.world().event())
            .find(|record| {
                record.who == Some(client.into())
                    && matches!(
                        record.fact,
                        Fact::Client(
                            ClientFact::Connected { .. } | ClientFact::Disconnected { .. }
                        )
                    )
            })?;
        let is_refused = matches!(end.fact, Fact::Client(ClientFact::Disconnected { server, was_served: false, .. }) if wanted == server.into());
        let mut rows = self.fold(&mut is_refused.then_some(end).into_iter(), Weight::Step, 1);
        Some(Episode::of(rows.pop()?.row))
    }

    /// Rows of [`Self::story`] as episodes: a script's acts are told as the script's, and the reader's can be undone.
    pub fn episodes_of(&self, rows: Vec<RowView>) -> Vec<Episode> {
        let since = rows.first().map_or(Time::MAX, |row| row.line.time);
        let mut episodes: Vec<_> = rows.into_iter().map(Episode::of).collect();
        for episode in &mut episodes {
            let line = &episode.row.line;
            let mut acts = self.records_of(line.event).filter(|act| act.who.is_none());
            let own = acts.find(|act| line.who.is_none() && line_of(act).about == line.about);
            episode.fact = own.map(|act| act.fact.clone());
        }
        self.attribute(&mut episodes, &self.places_since(since).collect::<Vec<_>>());
        episodes
    }

    fn places_since(&self, since: Time) -> std::ops::Range<usize> {
        let done = &self.commands()[..self.commands_done()];
        done.partition_point(|timed| timed.at < since)..done.len()
    }

    /// The latest rows of the key moments, and whether there may be earlier ones.
    fn incidents(&self, rows: usize) -> (Vec<Episode>, bool) {
        let told = shorten_campaigns(self.key_moments(), rows * FACTS_PER_ROW);
        let is_cut = told.len() >= rows * FACTS_PER_ROW;
        let mut episodes = Vec::new();
        let mut changes = Vec::new();
        for mut folded in self.fold(&mut told.into_iter().rev(), Weight::Turn, rows) {
            self.add_timeout(folded.first, &mut folded.row.line);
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
                news: self
                    .news_of(folded.first)
                    .filter(|news| !news::has_own_row(news))
                    .and_then(|news| self.headline_news(news)),
                ..Episode::of(folded.row)
            });
        }
        let is_cut = is_cut || episodes.len() >= rows;
        let latest = episodes.split_off(episodes.len().saturating_sub(rows));
        (latest, is_cut)
    }

    /// The key moments that get a row, newest first: no commits, and no campaigns that an election has ended.
    fn key_moments(&self) -> impl Iterator<Item = &Record> {
        let mut is_decided = false;
        let records = self.branch().moments.until(self.world().event());
        records.filter(|record| is_heard(record, Weight::Turn)).filter(move |record| {
            let gist = record.fact.gist();
            match gist.kind {
                FactKind::Commit if gist.is_protocol => return false,
                kind if (kind == FactKind::Discard || matches!(record.fact, Fact::Zab(_))) && self.news_of(record).is_some_and(news::replaces_row) => return false,
                FactKind::Defeat if gist.is_protocol => return self.is_defeat_told(record),
                FactKind::Campaign | FactKind::Connection if gist.is_protocol => return !is_decided || self.is_provoked(record) || self.is_aligned(record),
                FactKind::Victory => is_decided = true,
                // A campaign before a repair is an incident of its own.
                _ => is_decided &= !matches!(&record.fact, Fact::World(fact) if !matches!(fact, WorldFact::ClientStarted { .. })),
            }
            true
        })
    }

    fn news_of(&self, record: &Record) -> Option<&News> {
        let mut noted = self.branch().outcomes.incidents.of(record.event);
        noted.find(|news| news.record == *record)
    }

    /// A defeat gets a row if a command has provoked the campaign, or a voter has found the candidate's log behind.
    /// It gets none if the refusals have their own row already.
    fn is_defeat_told(&self, defeat: &Record) -> bool {
        let Some(campaign) = self.campaign_before(defeat) else {
            return false;
        };
        let (
            Fact::Raft(RaftFact::SteppedDown {
                reason: StepDownReason::LeaderElected { term, .. },
                ..
            }),
            Some(Endpoint::Server(loser)),
        ) = (&defeat.fact, defeat.who)
        else {
            return self.is_provoked(campaign);
        };
        let earlier = self.branch().moments.until(defeat.event);
        let is_behind = earlier.take_while(|record| record.event > campaign.event).any(|record| {
            matches!(record.fact, Fact::Raft(RaftFact::VoteDenied { to, .. }) if to == loser)
        });
        (is_behind || self.is_provoked(campaign))
            && !self
                .branch()
                .outcomes
                .is_refused(loser, *term, defeat.event)
    }

    /// A campaign has no row once it is won, so the winner's row says how it began.
    fn add_timeout(&self, record: &Record, line: &mut LineView) {
        if let (Fact::Raft(RaftFact::BecameLeader { .. }), Some(votes)) =
            (&record.fact, &mut line.why)
            && let Some(campaign) = self.campaign_before(record)
            && let Fact::Raft(RaftFact::StoodForElection { reason, .. }) = campaign.fact
            && matches!(
                reason,
                ElectionReason::SilentLeader { .. }
                    | ElectionReason::NoLeader
                    | ElectionReason::NoMajority { .. }
                    | ElectionReason::PreVotes
            )
        {
            votes.insert_str(0, "its election timer ran out, and then ");
        }
    }

    fn campaign_before(&self, defeat: &Record) -> Option<&Record> {
        let mut earlier = self.branch().moments.until(defeat.event);
        earlier.find(|record| record.who == defeat.who && is_campaign(record))
    }

    /// Whether a command has made the candidate's timer run out. At time zero, scripts only choose their first leader that way.
    fn is_provoked(&self, campaign: &Record) -> bool {
        let events = campaign.cause.into_iter().chain([campaign.event]);
        let mut causes = events.flat_map(|event| self.branch().moments.of(event));
        causes.any(|cause| match cause.fact {
            Fact::World(WorldFact::TimerSet { server, .. }) => {
                cause.time > Time::ZERO && campaign.who == Some(server.into())
            }
            _ => false,
        })
    }

    /// Whether a command has made another timer run out at the instant of this campaign, as `align timers` does.
    fn is_aligned(&self, campaign: &Record) -> bool {
        let mut earlier = self
            .branch()
            .moments
            .until(campaign.event)
            .take(FACTS_PER_ROW);
        is_campaign(campaign) && earlier.any(|act| {
            matches!(act.fact, Fact::World(WorldFact::TimerSet { rings_in, .. }) if act.time > Time::ZERO && act.time + rings_in == campaign.time)
        })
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

    /// Whether the command at `place` has asked for a request.
    pub(super) fn asks_for(&self, place: usize, request: RequestId) -> bool {
        let (deed, at) = (&self.branch().deeds[place], self.commands()[place].at);
        deed.operation == Some((request.client, request.number))
            && (at == request.invoked || deed.is_delayed && at < request.invoked)
    }

    /// Words an act of the script as the script's. `is_plain` says whether the line has the words of a key moment.
    pub(crate) fn name_actor(&self, record: &Record, is_plain: bool, line: &mut LineView) {
        self.name_actor_of(record.event, &record.fact, is_plain, line);
    }

    /// Whether an event belongs to a command of the script. In a live run, the reader's acts come back as such lines.
    pub(super) fn is_scripts(&self, event: EventId) -> bool {
        let deeds = &self.branch().deeds;
        let deed = deeds.get(deeds.partition_point(|deed| deed.last < event));
        !self.follows && deed.is_some_and(|deed| deed.covers(event) && !deed.is_readers)
    }

    fn name_actor_of(&self, event: EventId, fact: &Fact, is_plain: bool, line: &mut LineView) {
        if !self.is_scripts(event) {
            return;
        }
        let text = match fact {
            Fact::World(WorldFact::Partitioned { groups })
                if is_plain && let Some(text) = partition_words(SCRIPT, groups) =>
            {
                Some(text)
            }
            Fact::World(fact) => Some(fact.told_of(SCRIPT)),
            Fact::Diagnosis(fact) => fact.told_of(SCRIPT),
            _ => None,
        };
        if let Some(text) = text {
            line.text = text;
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
            if !deeds.get(place).is_some_and(|deed| deed.covers(line.event)) {
                continue;
            }
            episode.is_asked = line.who.is_none();
            if self.can_undo(place) && undone != Some(place) && places.contains(&place) {
                (episode.undo, undone) = (Some(place), Some(place));
            }
            if let Some(fact) = &episode.fact {
                self.name_actor_of(line.event, fact, episode.row.exact.is_some(), line);
            }
        }
    }

    /// Gives an act of the reader a row if it has none, so that every act can be undone.
    fn add_act(&self, episodes: &mut Vec<Episode>, added: &mut Vec<Episode>, place: usize) {
        let (deed, Timed { at, command }) = (self.branch().deeds[place], &self.commands()[place]);
        if !self.can_undo(place) {
            return;
        }
        let actor = if deed.is_readers { "you" } else { SCRIPT };
        let own = episodes
            .iter()
            .position(|episode| episode.undo == Some(place));
        let asked = act_words::asked(command).map(|asked| format!("{actor} {asked}"));
        let is_move = matches!(
            command,
            Command::Client {
                action: ClientAction::Connect { .. },
                ..
            }
        );
        let (nth, rows) = match (own, asked) {
            (Some(own), Some(asked)) if episodes[own].is_asked => {
                episodes[own].row.line.text = asked;
                return;
            }
            // That row only tells what the move has cost the client, so the move stands before it.
            (Some(own), _) if is_move && !episodes[own].is_asked => {
                episodes[own].undo = None;
                (own, episodes)
            }
            (Some(_), _) => return,
            (None, _) => (added.len(), added),
        };
        let text = act_words::done(actor, command);
        let act = Episode {
            undo: Some(place),
            is_asked: true,
            ..Episode::of(row(deed.last, *at, None, text))
        };
        rows.insert(nth, act);
    }
}

fn is_campaign(record: &Record) -> bool {
    record.fact.gist().kind == FactKind::Campaign
}

/// At most `limit` of `records`, newest first, with long series of campaigns shortened.
fn shorten_campaigns<'a>(
    records: impl Iterator<Item = &'a Record>,
    limit: usize,
) -> Vec<&'a Record> {
    let (mut kept, mut records) = (Vec::new(), records.peekable());
    while kept.len() < limit && records.peek().is_some() {
        let series = std::iter::from_fn(|| records.next_if(|record| is_campaign(record)));
        let mut series: Vec<_> = series.collect();
        if series.len() > MAX_CAMPAIGNS {
            let mut candidates = Vec::new();
            series.retain(|record| {
                let is_latest = !candidates.contains(&record.who);
                candidates.extend(is_latest.then_some(record.who));
                is_latest
            });
        }
        kept.extend(series.into_iter().chain(records.next()));
    }
    kept
}

/// A row that no fact tells.
pub(super) fn row(event: EventId, time: Time, who: Option<Endpoint>, text: String) -> RowView {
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
