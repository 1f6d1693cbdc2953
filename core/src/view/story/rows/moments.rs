//! Which key moments get a row.

use super::{FACTS_PER_ROW, Row, Run, Topic, fold, is_heard};
use crate::explain::{Explain, Weight};
use crate::gist::FactKind;
use crate::sim::{Fact, Record, WorldFact};
use crate::time::Time;
use crate::view::story::record::Campaign;
use crate::view::story::record::news::Incident;

/// Of more campaigns than this in a row, the story tells only the latest of each server.
const MAX_CAMPAIGNS: usize = 256;

impl<'a> Run<'a> {
    /// The latest rows of the key moments, and the time from which they are complete.
    pub(super) fn key_moments(self, limit: usize) -> (Vec<Row<'a>>, Time) {
        let mut told = shorten_campaigns(self.told_moments(), limit * FACTS_PER_ROW);
        told.reverse();
        let (mut rows, mut changes) = (Vec::new(), Vec::new());
        for group in fold(&told, Weight::Turn, limit, Some(self.world)) {
            // The writer's own row waits for its answer, which can come after the watch event.
            for change in self.changes_behind(group.first()) {
                if !changes.contains(&&change.fact) {
                    changes.push(&change.fact);
                    rows.push(Row::of_step(change));
                }
            }
            rows.push(Row::of(group, Topic::Moments));
        }
        let is_cut = told.len() >= limit * FACTS_PER_ROW || rows.len() >= limit;
        rows.drain(..rows.len().saturating_sub(limit));
        let since = rows.first().filter(|_| is_cut).map(|first| first.time);
        (rows, since.unwrap_or(Time::ZERO))
    }

    /// The key moments that get a row, newest first: no commits, and no campaigns that an election has ended.
    fn told_moments(self) -> impl Iterator<Item = &'a Record> {
        let mut is_decided = false;
        let records = self.moments.until(self.world.event());
        let heard = records.filter(|record| is_heard(record, Weight::Turn));
        heard.filter(move |record| {
            let gist = record.fact.gist();
            let may_be_replaced =
                gist.kind == FactKind::Discard || matches!(record.fact, Fact::Zab(_));
            let incident = may_be_replaced.then(|| self.outcomes.incident(record));
            match (gist.kind, &record.fact) {
                (FactKind::Commit, _) if gist.is_protocol => return false,
                _ if incident.flatten().is_some_and(Incident::replaces_row) => return false,
                (FactKind::Defeat, _) if gist.is_protocol => return self.is_defeat_told(record),
                (FactKind::Campaign | FactKind::Connection, _) if gist.is_protocol => {
                    return !is_decided || self.is_provoked(record) || self.is_aligned(record);
                }
                (FactKind::Victory, _) => is_decided = true,
                // A campaign before a repair is an incident of its own.
                (_, Fact::World(act)) => {
                    is_decided &= matches!(act, WorldFact::ClientStarted { .. });
                }
                _ => {}
            }
            true
        })
    }

    /// A defeat gets a row if a command has provoked the campaign, or a voter has found the candidate's log behind.
    /// It gets none if the refusals have their own row already.
    fn is_defeat_told(self, defeat: &Record) -> bool {
        let Some(campaign) = self.campaign_before(defeat) else {
            return false;
        };
        let Some((lost, _)) = Campaign::lost_by(defeat) else {
            return self.is_provoked(campaign);
        };
        let earlier = self.moments.until(defeat.event);
        let mut since = earlier.take_while(|record| record.event > campaign.event);
        (since.any(|record| lost.refuser(record).is_some()) || self.is_provoked(campaign))
            && !self.outcomes.is_refused(lost, defeat.event)
    }

    pub(crate) fn campaign_before(self, end: &Record) -> Option<&'a Record> {
        let mut earlier = self.moments.until(end.event);
        earlier.find(|record| record.who == end.who && is_campaign(record))
    }

    /// Whether a command has made the candidate's timer run out. At time zero, scripts only choose their first leader that way.
    fn is_provoked(self, campaign: &Record) -> bool {
        let events = campaign.cause.into_iter().chain([campaign.event]);
        let mut causes = events.flat_map(|event| self.moments.of(event));
        causes.any(|cause| match cause.fact {
            Fact::World(WorldFact::TimerSet { server, .. }) => {
                cause.time > Time::ZERO && campaign.who == Some(server.into())
            }
            _ => false,
        })
    }

    /// Whether a command has made another timer run out at the instant of this campaign, as `align timers` does.
    fn is_aligned(self, campaign: &Record) -> bool {
        let mut earlier = self.moments.until(campaign.event).take(FACTS_PER_ROW);
        is_campaign(campaign) && earlier.any(|act| {
            matches!(act.fact, Fact::World(WorldFact::TimerSet { rings_in, .. }) if act.time > Time::ZERO && act.time + rings_in == campaign.time)
        })
    }

    /// The writes that a server applied when it sent a watch event, unless they are key moments anyway.
    fn changes_behind(self, record: &Record) -> impl Iterator<Item = &'a Record> + use<'a> {
        let is_event = record.fact.gist().kind == FactKind::Notification;
        let cause = record.cause.filter(|_| is_event).into_iter();
        let records = cause.flat_map(move |cause| self.records_of(cause));
        records.filter(|change| {
            change.fact.gist().kind == FactKind::Effect && change.fact.weight() == Weight::Step
        })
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
