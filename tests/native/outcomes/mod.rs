//! The record of outcomes: each lesson has its row, the news is true, and a settled row keeps its words.

mod headlines;
mod random;
mod stability;
mod truth;
mod variants;
mod violations;

use quorumscope_core::history::Player;
use quorumscope_core::view::{Episode, NewsKind, Outcome, Scope, logs};

use crate::play::{play, run};

fn episodes(player: &Player) -> Vec<Episode> {
    player.episodes(&player.view(&Scope::default()), 10_000)
}

fn story(player: &Player) -> String {
    let rows = episodes(player).into_iter().map(|episode| {
        let news = episode
            .news()
            .map(|news| format!(" [{} {news}]", news.time));
        format!(
            "{} {}{}",
            episode.row.line.time,
            episode.row,
            news.unwrap_or_default()
        )
    });
    rows.collect::<Vec<_>>().join("\n")
}

#[track_caller]
fn assert_told_once(player: &Player, sentences: &[&str]) {
    let story = story(player);
    println!("{story}\n");
    for words in sentences {
        assert_eq!(story.matches(words).count(), 1, "{words}");
    }
}

#[test]
fn a_repair_and_a_refused_candidate_have_their_rows() {
    let (player, _) = play(
        "seed 5; at 252.564ms crash S3; at 300.184ms crash S4; at 350.49ms crash S5; at 380.932ms request S1; \
         at 388.432ms request S1; at 396.099ms request S1; at 499.391ms restart S3; at 746.831ms request S1; request S1; \
         crash S1; restart S4; at 1607.547ms request S3; at 1668.544ms restart S1; at 2113.294ms crash S3; restart S5; \
         timeout S5; wait 500ms",
    );
    assert_told_once(
        &player,
        &[
            "x = 1 is committed as entry 2: 3 of 5 servers had confirmed it.",
            "S4 has caught up: S3 sent it the missing entries 2 to 5.",
            "x = 4 and x = 5 are lost, because they never reached a majority and S3 became leader without them. S1 has deleted the last copies.",
            "S5 loses the election of term 2. S1 refuses, because S5's log is behind S1's. S2 and S4 had already voted in that term.",
        ],
    );
}

#[test]
fn the_followers_of_figure_7_that_only_lack_entries_are_repaired() {
    let (player, _) = play(
        "servers 7; given S1 log 1 1 1 4 4 5 5 6 6 6; given S2 log 1 1 1 4 4 5 5 6 6; given S3 log 1 1 1 4; \
         given S4 log 1 1 1 4 4 5 5 6 6 6 6; given S5 log 1 1 1 4 4 5 5 6 6 6 7 7; given S6 log 1 1 1 4 4 4 4; \
         given S7 log 1 1 1 2 2 2 3 3 3 3 3; timeout S1; until S1 committed 11 and caught up",
    );
    assert_told_once(
        &player,
        &[
            "S2 has caught up: S1 sent it the missing entries 10 and 11.",
            "S3 has caught up: S1 sent it the missing entries 5 to 11.",
        ],
    );
    // For the other followers, the deletion is the news.
    let rows = episodes(&player);
    let news = rows.iter().filter_map(Episode::news);
    assert_eq!(
        news.filter(|news| news.kind == NewsKind::Repaired).count(),
        2
    );
}

#[test]
fn without_fast_backtracking_one_row_counts_the_rejections_of_each_follower() {
    for seed in 1..=5 {
        let (player, _) = play(&format!(
            "seed {seed}; servers 5; set no-op off; set fast-backtracking off; given S1 S4 S5 term 7 log 1 1 1 4 4 5 5 6 6 6; \
             given S2 term 7 log 1 1 1 2 2 2 3 3 3 3 3; given S3 term 7 log 1 1 1 4 4 5 5 6; timeout S1; wait 1s"
        ));
        let rows = [
            "S2 rejects S1's AppendEntries at 7 indexes, from 10 down to 4. S1 lowers nextIndex by one each time.",
            "S3 rejects S1's AppendEntries at 2 indexes, from 10 down to 9.",
        ];
        assert_told_once(&player, &rows);
        assert_eq!(story(&player).matches("rejects").count(), 2);
        let steps = player.story(quorumscope_core::explain::Weight::Step, 99);
        let steps: String = steps.iter().map(ToString::to_string).collect();
        assert!(rows.iter().all(|row| steps.contains(row)), "{steps}");
        assert_eq!(steps.matches("rejects").count(), 2, "{steps}");
    }
}

#[test]
fn after_a_restart_or_a_heal_the_newest_news_is_the_loss() {
    for protocol in ["raft", "zab", "etcd"] {
        for (acts, lost) in [
            ("request leader; crash leader; wait 1s; restart all", 1),
            (
                "request leader; wait 200ms; request leader; crash leader; wait 1s; restart all",
                2,
            ),
            (
                "partition leader-in-minority; request leader; wait 1s; request leader; wait 200ms; heal all",
                1,
            ),
        ] {
            let mut player = Player::open(&format!("protocol {protocol}\nservers 5")).unwrap();
            run(&mut player, &format!("until leader; wait 300ms; {acts}"));
            let (repaired, clause, mut is_marked) =
                (player.now(), format!("x = {lost} is lost"), false);
            for _ in 0..8 {
                run(&mut player, "wait 400ms");
                let mut view = player.view(&Scope::default());
                player.mark_deletions(&mut view);
                is_marked |=
                    !logs::deletions(&view).is_empty() && logs::lost(&view) == Some(&clause);
            }
            assert_told_once(&player, &[&clause]);
            let rows = episodes(&player);
            let newest = rows
                .iter()
                .filter_map(Episode::news)
                .max_by_key(|news| (news.time, news.kind == NewsKind::Lost))
                .unwrap();
            assert!(is_marked && newest.kind == NewsKind::Lost && newest.time > repaired);
            assert_eq!(
                story(&player).contains(&format!("drops x = {lost}.")),
                protocol == "zab"
            );
        }
    }
}

#[test]
fn each_incident_is_told_once_with_its_reason() {
    for (script, words) in [
        (
            "timeout S1; wait 200ms; crash S5; request S1; wait 200ms; crash S1; restart S5; timeout S5; wait 1s",
            "S5 loses the election of term 2: S2, S3 and S4 refuse, because its log is behind theirs.",
        ),
        (
            "timeout S1; wait 200ms; crash S1; crash S2; crash S3; wait 3s",
            "ends without a leader. Only 2 of 5 voters were running",
        ),
        (
            "servers 4; partition S1 S2 | S3 S4; timeout S1; timeout S3; wait 2s",
            "term 1 ends without a leader. S1 and S3 split the votes",
        ),
        (
            "protocol zab; until S5 leader; wait 200ms; crash S5; wait 1s",
            "Epoch 1 ends. Its leader S5 went down",
        ),
        (
            "protocol zab; until S5 leader; wait 200ms; isolate S5; wait 1s",
            "S5 steps down as leader of epoch 1. It hears from no other voter.",
        ),
        (
            "protocol zab; until S5 leader; wait 200ms; pause S5; wait 1s",
            "S5 loses its last follower in epoch 1. A paused leader",
        ),
        (
            "protocol etcd; servers 5; timeout S1; wait 300ms; crash S5; request S1; wait 200ms; crash S1; restart S5; crash S2; crash S3; crash S4; restart S2; restart S3; restart S4; timeout S5; wait 1s",
            "S5 loses the pre-vote for term 2. S2, S3 and S4 refuse",
        ),
        (
            "link S1 -> S2 latency 200ms; wait 1ms; link S1 -> S2 normal",
            "changed the link from S1 to S2. It is now slow: a message takes 200 ms.",
        ),
        (
            "until leader; client A; wait 200ms; client A kill; client A open S1; wait 3s",
            "A's old session has expired",
        ),
    ] {
        assert_told_once(&play(script).0, &[words]);
    }
}

#[test]
fn a_follower_that_campaigns_alone_leaves_no_term_without_a_leader() {
    let (player, _) = play("timeout S1; wait 200ms; isolate S2; wait 2s");
    assert!(!story(&player).contains("without a leader"));
}

#[test]
fn a_client_that_opens_again_leaves_its_old_rows_alone() {
    let mut player = Player::open("seed 5").unwrap();
    run(
        &mut player,
        "until leader; client A open S1 timeout 500ms; client A create /app; until client A idle; client A kill; wait 3s",
    );
    let before = story(&player);
    run(&mut player, "client A open S1; wait 1s");
    assert_told_once(&player, &[&before, "S1 ends A's session", "A creates /app"]);
}

#[test]
fn the_row_of_a_lost_write_keeps_the_reason_of_its_headline() {
    let (player, _) =
        play("seed 5; wait 1s; request leader; crash leader; wait 1s; restart all; wait 1s");
    let reason = "lost, because it never reached a majority and S4 became leader without it.";
    assert_told_once(
        &player,
        &[&format!("It is {reason}"), &format!("x = 1 is {reason}")],
    );
}

#[test]
fn a_write_that_comes_after_the_next_election_is_lost_for_being_late() {
    let (player, _) = play(
        "timeout S1; wait 100ms; partition S1 S2 | S3 S4 S5; timeout S4; until S4 leader; request S1; wait 100ms; \
         heal all; wait 300ms",
    );
    assert_told_once(
        &player,
        &[
            "x = 1 is lost, because S1 took it when a newer leader had already taken over.",
            "has deleted the last copy.]",
            "delete entry 2: S4's log has something else there.",
        ],
    );
}

#[test]
fn the_elections_and_expiries_of_services_are_news() {
    for (protocol, call) in [("etcd", "lease grant 2"), ("chubby", "write /a v")] {
        let (player, _) = play(&format!(
            "protocol {protocol}; servers 3; until leader; client A {call}; until client A idle; client A kill; wait 30s"
        ));
        let rows = episodes(&player);
        let kinds = rows.iter().filter_map(|row| Some(row.news()?.kind));
        assert_eq!(
            kinds.collect::<Vec<_>>(),
            [NewsKind::Elected, NewsKind::Expired]
        );
    }
}

#[test]
fn a_client_of_a_service_that_starts_again_leaves_its_old_requests_alone() {
    for (protocol, write, read) in [
        ("etcd", "put k v", "get k"),
        ("chubby", "write /a v", "read /a"),
    ] {
        let mut player = Player::open(&format!("protocol {protocol}")).unwrap();
        run(
            &mut player,
            &format!(
                "until leader; client A {write}; until client A idle; client A {read}; until client A idle; isolate A; client A {write}; wait 10ms; client A kill"
            ),
        );
        let requests = |player: &Player| {
            let mut rows = episodes(player);
            rows.retain(|row| row.request().is_some());
            rows
        };
        let before = requests(&player);
        let outcomes: Vec<_> = before.iter().filter_map(|row| row.outcome).collect();
        assert_eq!(
            outcomes,
            [Outcome::Answered, Outcome::Answered, Outcome::Unknown]
        );
        run(
            &mut player,
            &format!("heal all; client A open S1; client A {read}; wait 1s"),
        );
        assert_eq!(requests(&player)[..3], before, "{protocol}");
    }
}

#[test]
fn a_stale_read_of_etcd_stays_marked_however_many_requests_follow() {
    let mut player = Player::open("protocol etcd\nservers 3").unwrap();
    run(
        &mut player,
        "timeout S1; until S1 leader; client A open S1; client B open S3; client A put k old; wait 300ms; cut S1 S3; \
         client A put k new; until client A idle; wait 1ms; client B get k --consistency=s; until client B idle; heal all",
    );
    let stale = |player: &Player| {
        let mut rows = episodes(player).into_iter();
        rows.find(|row| row.outcome == Some(Outcome::Stale))
    };
    let before = stale(&player).unwrap();
    run(
        &mut player,
        &["client A get k; until client A idle"; 20].join("; "),
    );
    assert_eq!(stale(&player), Some(before));
}

#[test]
fn a_recap_says_that_it_leaves_earlier_acts_out() {
    let mut player = Player::open("servers 5").unwrap();
    run(&mut player, "crash S2; crash S3; crash S4");
    assert_eq!(
        player.recap().unwrap(),
        "S2 crashes. Then S3 crashes. Then S4 crashes."
    );
    run(&mut player, "timeout S1");
    assert_eq!(
        player.recap().unwrap(),
        "After earlier steps, S3 crashes. Then S4 crashes. Then S1 times out."
    );
}

#[test]
fn the_causal_past_does_not_blame_the_reader_for_a_command_of_the_script() {
    let (player, _) = play("timeout S1; until S1 leader");
    let causes = player.causes(player.world().event());
    let starts = |words| causes.iter().any(|line| line.text.starts_with(words));
    assert!(starts("the script") && !starts("you"), "{causes:#?}");
}

#[test]
fn the_story_names_the_script_before_its_rows_become_episodes() {
    let mut player = Player::open("servers 3\nwait 10ms\npartition S1 | S2 S3").unwrap();
    player.advance(quorumscope_core::time::Duration::from_millis(20));
    player.run("crash S2").unwrap();
    let rows = player.story(quorumscope_core::explain::Weight::Turn, 2);
    assert_eq!(rows[0].line.text, "the script cut S1 off from S2 and S3");
    assert_eq!(rows[1].line.text, "you crashed S2");
    let episodes = player.episodes_of(rows.clone());
    assert!(episodes.iter().map(|episode| &episode.row).eq(&rows));
}

#[test]
fn a_recap_tells_faults_in_the_words_of_a_figure() {
    for (lines, recap) in [
        (
            "partition S3 S4 S5 | S1 S2; request S3; request S3",
            "S1 and S2 are cut off from S3, S4 and S5. Then S3 gets a request twice.",
        ),
        (
            "partition S1 | S2 | S3 S4; heal all",
            "The network separates S1 from S2 from S3 and S4. Then the network heals.",
        ),
        (
            "pause S2; resume S2; isolate S2",
            "S2 is paused. Then S2 wakes up. Then S2 is cut off.",
        ),
        (
            "cut S1 -> S2; timeout S4",
            "The link from S1 to S2 is cut. Then S4 times out.",
        ),
        ("client A open; client A kill", "A starts. Then A dies."),
    ] {
        let mut player = Player::open("seed 3").unwrap();
        run(&mut player, "until S3 leader");
        run(&mut player, lines);
        assert_eq!(player.recap().unwrap(), recap);
    }
}

#[test]
fn facts_of_a_system_share_a_row_only_if_they_are_equal() {
    let mut player = Player::open("protocol paxos-one\nservers 3").unwrap();
    run(
        &mut player,
        "request S1 propose-red; wait 14ms; request S2 propose-blue; until S1 proposing; wait 2ms; \
         request S1 propose-red; wait 14ms",
    );
    // S2 has promised ballot 3.S1, and the others 2.S2.
    let rows = player.story(quorumscope_core::explain::Weight::Step, 100);
    let texts = rows.iter().map(|row| row.line.text.as_str());
    let refusals: Vec<_> = texts.filter(|text| text.contains(" refuse")).collect();
    assert_eq!(
        refusals,
        ["S2 refuses ballot 1.S1", "S1 and S3 refuse ballot 1.S1"]
    );
}
