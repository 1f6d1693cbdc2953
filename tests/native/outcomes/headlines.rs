//! A headline may shorten its row, but it never gives another reason.

use std::collections::BTreeSet;

use quorumscope_core::history::Player;
use quorumscope_core::search::Dice;
use quorumscope_core::time::Duration;

use super::{episodes, random};
use crate::sample;

/// All that follows the first "because" or colon of a headline, as a reader would find it.
fn reason(headline: &str) -> Option<&str> {
    let rests = [", because ", ": "].map(|joint| Some(headline.split_once(joint)?.1));
    let longest = rests.into_iter().flatten().max_by_key(|rest| rest.len());
    longest?.strip_suffix('.')
}

#[test]
fn the_reason_of_a_headline_is_that_of_its_row() {
    let (mut wrong, mut kinds) = (BTreeSet::new(), BTreeSet::new());
    for protocol in ["raft", "zab", "etcd"] {
        for seed in 0..sample::size(3, 50) {
            let header = format!("protocol {protocol}\nservers 5\nseed {seed}");
            let (mut player, mut dice) = (Player::open(&header).unwrap(), Dice::new(seed));
            for _ in 0..50 {
                let line = if dice.percent(20) {
                    random::client_act(&mut dice)
                } else {
                    random::cluster_act(&mut dice)
                };
                player.run(&line).ok();
                player.advance(Duration::from_millis(random::pause(&mut dice)));
                for episode in episodes(&player) {
                    let Some(news) = episode.news() else { continue };
                    let headline = news.to_string();
                    let Some(reason) = reason(&headline) else {
                        continue;
                    };
                    kinds.insert(format!("{:?}", news.kind));
                    if !episode.row.line.why.iter().any(|why| why.contains(reason)) {
                        wrong.insert(format!("{protocol} {seed}: {headline} / {}", episode.row));
                    }
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
    // A victory is the only kind whose headline gives no reason.
    assert_eq!(kinds.len(), 8, "{kinds:?}");
}
