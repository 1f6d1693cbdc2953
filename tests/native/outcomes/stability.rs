//! A row of the story changes only while its outcome is open.

use quorumscope_core::history::Player;
use quorumscope_core::search::Dice;
use quorumscope_core::time::Duration;
use quorumscope_core::view::{Episode, NewsKind, Outcome, Tone};

use super::{episodes, random, story};
use crate::sample;

fn is_open(episode: &Episode) -> bool {
    let words = episode.row.to_string();
    let is_campaign = episode.row.line.tone == Tone::Vote
        && [
            "for election",
            "for a leader",
            "wins the election",
            " follow",
        ]
        .iter()
        .any(|part| episode.row.line.text.contains(part));
    let is_settled = episode
        .news()
        .is_some_and(|news| news.kind == NewsKind::Committed)
        || words.contains(" lost: ");
    is_campaign
        || episode.outcome == Some(Outcome::Pending)
        || episode.direct_write().is_some() && !is_settled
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
    let has_grown =
        own.time == line.time && own.who == line.who && later.row.facts > earlier.row.facts;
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
    is_same || has_result || has_grown || has_steps || later.inside.contains(line)
}

#[test]
fn a_settled_row_keeps_its_words() {
    let mut changes = Vec::new();
    for protocol in ["raft", "zab"] {
        for seed in 0..sample::size(6, 100) {
            let mut player = Player::open(&format!("protocol {protocol}\nseed {seed}")).unwrap();
            let (mut dice, mut rows, mut past) = (Dice::new(seed), Vec::new(), Vec::new());
            for _ in 0..50 {
                let line = if dice.percent(60) {
                    random::client_act(&mut dice)
                } else {
                    random::cluster_act(&mut dice)
                };
                player.run(&line).ok();
                player.advance(Duration::from_millis(random::pause(&mut dice) + 1));
                let earlier = std::mem::replace(&mut rows, episodes(&player));
                for old in earlier
                    .iter()
                    .filter(|old| !is_open(old) && !rows.iter().any(|row| keeps(row, old)))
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
