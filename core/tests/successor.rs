//! The recovery of Zab after a reconfiguration has named the next leader.

use quorumscope_core::history::Player;
use quorumscope_core::view::Scope;
use quorumscope_core::zab::Phase;

#[test]
fn a_named_successor_was_not_chosen_by_votes_whichever_server_learns_first() {
    for seed in 0..8 {
        let mut player = Player::open(&format!("protocol zab\nservers 4\nseed {seed}")).unwrap();
        for line in [
            "until leader and caught up",
            "reconfigure S1 S2 S3",
            "wait 400ms",
        ] {
            player.run(line).unwrap();
        }
        let summary = player.recovery().unwrap().summary(Phase::Election);
        assert!(summary.ends_with("is the successor"), "{seed}: {summary}");
        let episodes = player.episodes(&player.view(&Scope::default()), 100);
        let mut texts = episodes.iter().map(|episode| &episode.row.line.text);
        let election = texts.rfind(|text| text.starts_with("election:")).unwrap();
        assert!(election.ends_with("without a vote"), "{seed}: {election}");
    }
}
