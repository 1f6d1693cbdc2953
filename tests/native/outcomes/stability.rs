//! A row of the story changes only while its outcome is open.

use quorumscope_core::history::Player;
use quorumscope_core::raft::RaftFact;
use quorumscope_core::search::Dice;
use quorumscope_core::sim::Fact;
use quorumscope_core::time::Duration;
use quorumscope_core::view::{Episode, LineView, NewsKind, Outcome, Scope};
use quorumscope_core::zab::ZabFact;

use super::{episodes, random, story};
use crate::sample;

/// Whether a row may still change: a campaign, a request without an answer, or a write that is undecided or still in a log.
fn is_open(episode: &Episode, player: &Player) -> bool {
    let is_campaign = matches!(
        episode.fact(),
        Some(
            Fact::Raft(RaftFact::StoodForElection { .. })
                | Fact::Zab(ZabFact::ElectionStarted { .. } | ZabFact::ElectionEnded { .. })
        )
    );
    let is_logged = |number: u32| {
        let (_, label) = &player.direct_requests()[number as usize - 1];
        let servers = player
            .view(&Scope {
                log: (1, 200),
                details: false,
            })
            .servers;
        servers
            .iter()
            .flat_map(|server| &server.log)
            .any(|entry| entry.label == *label)
    };
    let is_open_write = |number| match episode.news().map(|news| news.kind) {
        Some(NewsKind::Lost) => is_logged(number),
        kind => kind.is_none(),
    };
    is_campaign
        || episode.outcome == Some(Outcome::Pending)
        || episode.direct_write().is_some_and(is_open_write)
}

/// Whether `later` tells what `earlier` has told, and further facts of the same kind.
fn has_grown(later: &Episode, earlier: &Episode) -> bool {
    let (own, row) = (&later.row, &earlier.row);
    let kind = |episode: &Episode| episode.news().map(|news| news.kind);
    // A recipe's step, which names a znode, moves on to the row of the recipe's result.
    let is_kept = |line: &LineView| line.about.znode.is_some() || later.inside.contains(line);
    let tells_it = match later.direct_write().zip(earlier.direct_write()) {
        Some((last, old)) => {
            let first = |last: u32, facts: usize| last as usize - facts;
            first(last, own.facts) <= first(old, row.facts)
                && old <= last
                && kind(later) == kind(earlier)
        }
        // A leader brings further learners up to date in the same way.
        None if let Some(Fact::Zab(ZabFact::SyncChosen { learner, .. })) = earlier.fact() => {
            later.fact() == earlier.fact() && own.line.text.contains(&learner.to_string())
        }
        // The same actors get the same words, and only a new actor may change them.
        None if own.all == row.all && later.inside.is_empty() => {
            later.fact() == earlier.fact()
                && (&own.line, later.news()) == (&row.line, earlier.news())
        }
        None => {
            later.fact() == earlier.fact()
                && row.all.iter().all(|actor| own.all.contains(actor))
                && earlier.inside.iter().all(is_kept)
                && (own.line.rule, own.line.about.entries)
                    == (row.line.rule, row.line.about.entries)
                && (own.line.text == row.line.text
                    || own
                        .all
                        .iter()
                        .all(|actor| own.line.text.contains(&actor.to_string())))
        }
    };
    (own.line.time, own.line.who) == (row.line.time, row.line.who)
        && own.facts > row.facts
        && tells_it
}

/// Whether `later` is the same row, or has folded it together with further facts.
fn keeps(later: &Episode, earlier: &Episode) -> bool {
    let words = |episode: &Episode| {
        (
            episode.row.line.time,
            episode.row.to_string(),
            episode.outcome,
        )
    };
    let (line, own) = (&earlier.row.line, &later.row.line);
    let is_same =
        own.time == line.time && words(later) == words(earlier) && later.news() == earlier.news();
    let has_steps = !earlier.inside.is_empty()
        && later.inside.starts_with(&earlier.inside)
        && later.row.line.event >= line.event
        && later.subject != earlier.subject;
    // A recipe's step goes on, and its result joins a row of reconnections.
    let has_result = !earlier.inside.is_empty()
        && earlier.request().is_some()
        && later.row.all.len() > 1
        && later
            .inside
            .iter()
            .any(|inner| inner.who == line.who && inner.event >= line.event);
    is_same || has_result || has_grown(later, earlier) || has_steps || later.inside.contains(line)
}

#[test]
fn a_settled_row_keeps_its_words() {
    let mut changes = Vec::new();
    for protocol in ["raft", "zab"] {
        for seed in 0..sample::size(6, 100) {
            let mut player = Player::open(&format!("protocol {protocol}\nseed {seed}")).unwrap();
            let (mut dice, mut settled, mut past) = (Dice::new(seed), Vec::new(), Vec::new());
            for _ in 0..50 {
                let line = if dice.percent(60) {
                    random::client_act(&mut dice)
                } else {
                    random::cluster_act(&mut dice)
                };
                player.run(&line).ok();
                player.advance(Duration::from_millis(random::pause(&mut dice) + 1));
                let rows = episodes(&player);
                for old in settled
                    .iter()
                    .filter(|old| !rows.iter().any(|row| keeps(row, old)))
                {
                    let time = old.row.line.time;
                    let now: Vec<_> = rows
                        .iter()
                        .filter(|row| row.row.line.time == time)
                        .map(|row| row.row.to_string())
                        .collect();
                    changes.push(format!(
                        "{protocol} {seed}, {time}, after `{line}`: {} → {now:?}",
                        old.row
                    ));
                }
                settled = rows;
                settled.retain(|row| !is_open(row, &player));
                past.extend(dice.percent(4).then(|| (player.now(), story(&player))));
                player.advance(Duration::from_micros(1));
            }
            for (time, told) in past.into_iter().rev() {
                player.seek(time);
                assert_eq!(story(&player), told, "{protocol} {seed} in the past");
                player.fork(format!("at {time}")).unwrap();
                assert_eq!(story(&player), told, "{protocol} {seed} on a branch");
            }
        }
    }
    assert!(changes.is_empty(), "{}", changes.join("\n"));
}
