//! Puts the news of the record of outcomes into the story, and marks its deletions in the logs.

use super::Player;
use super::episodes::row;
use crate::explain::{Explain, Weight};
use crate::ids::Endpoint;
use crate::sim::Fact;
use crate::sorting::SharedSort;
use crate::time::{Duration, Time};
use crate::view::logs::{Deletion, Returned};
use crate::view::news::{Detail, EpochEnd, Method};
use crate::view::{Episode, News, NewsKind, Tone, View, direct};
use crate::zab::ZabFact;

impl Player {
    /// The news of incidents up to now, newest first.
    fn incident_news(&self) -> impl Iterator<Item = &News> {
        self.branch().outcomes.incidents.until(self.world().event())
    }

    /// The rows of the outcomes from `since` on that no fact tells, oldest first.
    pub(super) fn outcome_rows(&self, since: Time) -> Vec<Episode> {
        let latest = self.incident_news().take_while(|news| news.time >= since);
        let mut rows: Vec<_> = latest
            .filter(|news| has_own_row(news))
            .map(|news| self.outcome_row(news))
            .collect();
        rows.reverse();
        rows
    }

    /// One row for each series of rejections from `since` on. Without fast backtracking, they take most of a repair's time.
    pub(super) fn rejection_rows(&self, since: Time, rows: usize) -> impl Iterator<Item = Episode> {
        let rejections = &self.branch().outcomes.rejections;
        let latest = rejections.until(self.world().event());
        let latest: Vec<_> = latest.take_while(|record| record.time >= since).collect();
        let folded = self.fold(&mut latest.into_iter().rev(), Weight::Step, rows);
        folded.into_iter().map(|folded| Episode::of(folded.row))
    }

    /// The fate of a write is the only news of its event, so the deletion or the victory behind it cannot hide it.
    pub(super) fn headline_news(&self, news: &News) -> Option<News> {
        let writes = &self.branch().outcomes.writes;
        (!writes.has_news_at(news.record.event)).then(|| news.clone())
    }

    fn outcome_row(&self, news: &News) -> Episode {
        let (record, (text, why)) = (&news.record, news.clauses());
        let who = match news.detail {
            Detail::Refused { candidate, .. } => Some(candidate.into()),
            _ => record.who,
        };
        let mut row = row(record.event, news.time, who, text);
        (row.line.why, row.line.cause) = (why, record.cause);
        row.line.rule = self.line(record).rule;
        row.line
            .about
            .endpoints
            .extend(record.fact.gist().peer.filter(|peer| Some(*peer) != who));
        row.line.tone = match news.kind {
            NewsKind::Deleted | NewsKind::Repaired => Tone::Append,
            _ => Tone::Vote,
        };
        Episode {
            news: self.headline_news(news),
            ..Episode::of(row)
        }
    }

    /// Adds the recent deletions to the view of this instant. Without a mark, an overwritten entry only changes its colour.
    #[doc(hidden)]
    pub fn mark_deletions(&self, view: &mut View) {
        const RECENT: Duration = Duration::from_millis(600);
        let (world, labels, mut lost) = (self.world(), &mut view.labels, Vec::new());
        labels.deletions.clear();
        for news in self
            .incident_news()
            .take_while(|news| self.now() < news.time + RECENT)
        {
            if let (Detail::Deleted(cut), Some(Endpoint::Server(server))) =
                (&news.detail, news.record.who)
            {
                labels.deletions.push(Deletion::of(world, server, cut));
                let overruled = cut
                    .writes
                    .iter()
                    .filter_map(|write| world.direct_write(write.number))
                    .filter(|write| {
                        matches!(
                            direct::Progress::of(world, write),
                            direct::Progress::Overruled(_)
                        )
                    });
                lost.extend(overruled.copied());
            }
        }
        lost.shared_sort_by_key(|write| write.number);
        lost.dedup();
        labels.lost = (!lost.is_empty()).then(|| direct::lost(&lost));
        labels.returned = labels
            .deletions
            .iter()
            .find_map(|cut| Returned::after(world, cut));
    }
}

/// Whether the row of the news's record says too little, or does not exist.
pub(super) fn has_own_row(news: &News) -> bool {
    match &news.detail {
        Detail::Refused { .. } | Detail::NoLeader(..) | Detail::EpochEnded(..) => true,
        Detail::Deleted(cut) if !cut.committed.is_empty() => true,
        // A given write has no request whose row could tell its loss.
        Detail::Deleted(cut) if cut.writes.iter().any(|write| write.is_given) => true,
        Detail::Deleted(cut) if cut.method == Method::Trunc => !cut.writes.is_empty(),
        _ => matches!(news.record.fact, Fact::Zab(ZabFact::HistorySaved { .. })),
    }
}

/// Whether the news's own row says all that the row of its record would.
pub(super) fn replaces_row(news: &News) -> bool {
    has_own_row(news)
        && matches!(
            news.detail,
            Detail::Deleted(_) | Detail::EpochEnded(.., EpochEnd::Resigned)
        )
}
