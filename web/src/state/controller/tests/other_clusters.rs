//! Actions that are repeated in another cluster, and partitions while servers are stopped.

use quorumscope_core::history::Restorer;
use quorumscope_core::ids::ServerId;
use quorumscope_core::script::Command;
use quorumscope_core::time::Duration;
use quorumscope_core::view::leader_of;

use super::page::Page;
use crate::state::action::{Action, Request};

/// A laboratory in which the reader has given `lines`, which `; ` separates.
fn after(query: &str, lines: &str) -> Page {
    let mut page = Page::at(&format!("?paused&{query}"));
    lines.split("; ").for_each(|line| page.run(line));
    page
}

/// The first word of each command, with the time since the first command.
fn rhythm(page: &Page) -> Vec<(Duration, String)> {
    let commands = page.model.player().commands();
    let words = commands.iter().map(|timed| {
        let line = timed.command.to_string();
        let word = line.split(' ').next().unwrap().to_owned();
        (timed.at.since(commands[0].at), word)
    });
    words.collect()
}

#[test]
fn an_early_action_waits_for_the_leader_of_another_cluster() {
    let actions = [
        "crash leader",
        "request leader",
        "pause follower",
        "partition leader-in-minority",
        "client A open leader",
    ];
    let mut waits = 0;
    for (seed, action) in actions.into_iter().enumerate() {
        for servers in [None, Some("3"), Some("9")] {
            let lines = format!("until leader; {action}; wait 40ms; client B open S1; wait 5ms");
            let mut page = after(&format!("seed={seed}"), &lines);
            let (before, now) = (rhythm(&page), page.now());
            match servers {
                Some(servers) => page.choose("[data-picker=servers]", servers),
                None => page.click("[data-protocol=zab]"),
            }
            assert_eq!(page.model.notices(), [], "{action}, {servers:?}");
            assert_eq!(rhythm(&page), before, "{action}, {servers:?}");
            assert_eq!(page.model.player().commands_done(), 2);
            waits += usize::from(page.now() > now);
        }
    }
    assert!(waits >= actions.len(), "{waits}");
}

#[test]
fn an_action_that_no_waiting_makes_possible_is_left_out_and_delays_nothing() {
    let lines = "wait 1s; crash S1; crash S2; wait 2s; crash leader; wait 1s; restart S1";
    let mut page = after("seed=5", lines);
    let now = page.now();
    page.choose("[data-picker=servers]", "3");
    page.reads(".notice", "crash leader: there is no leader now");
    let last = page.model.player().commands().last().unwrap();
    assert_eq!((last.at, page.now()), (now, now));
}

#[test]
fn undo_takes_back_a_switch_of_protocol_also_in_a_stored_run() {
    let mut page = after("seed=5", "until leader; crash leader; wait 10ms");
    page.click("[data-protocol=zab]");
    let mut restorer = Restorer::new(page.model.player().archive()).unwrap();
    assert!(restorer.advance(1_000_000));
    let (restored, differences) = restorer.finish();
    assert!(restored.is_just_varied() && differences.is_empty());

    page.run("restart all");
    for (protocol, commands) in [("zab", 1), ("raft", 1), ("raft", 0)] {
        page.click(".undo-last");
        page.see(&format!("[data-protocol={protocol}][aria-pressed=true]"));
        assert_eq!(page.model.player().commands().len(), commands);
    }
    page.act(Action::Runs(Request::Redo));
    page.act(Action::Runs(Request::Redo));
    page.see("[data-protocol=zab][aria-pressed=true]");
}

#[test]
fn switching_to_and_fro_opens_one_branch_although_an_action_has_waited() {
    let mut page = after("seed=5", "until leader; crash leader; wait 10ms");
    for protocol in ["zab", "raft", "zab", "raft"] {
        page.click(&format!("[data-protocol={protocol}]"));
        assert_eq!(page.model.player().commands().len(), 1);
    }
    assert_eq!(page.model.player().branches().len(), 2);
}

#[test]
fn a_new_action_is_not_mistaken_for_one_that_was_left_out() {
    let mut page = after("seed=5", "wait 1s; crash S5; wait 10ms");
    page.choose("[data-picker=servers]", "3");
    page.run("crash S2");
    page.click(".undo-last");
    assert_eq!(page.count(".ring [data-server][data-up=true]"), 3);
}

fn leader(page: &Page) -> ServerId {
    leader_of(page.model.player().world()).unwrap()
}

fn split(page: &mut Page, name: &str) {
    let mut usual = page.screen.snapshot.sides.usual.iter();
    let sides = usual
        .find(|own| own.name == name)
        .expect(name)
        .sides
        .clone();
    page.pick("split-menu", &sides);
}

/// The entries of Split that name the leader's side as a minority or a majority.
fn named_splits(page: &Page) -> [bool; 2] {
    let menu = page.text(".split-menu");
    ["in the minority", "in the majority"].map(|name| menu.contains(name))
}

#[test]
fn the_majority_of_a_split_elects_and_commits_whichever_server_is_stopped() {
    for protocol in ["raft", "zab", "etcd"] {
        for (fault, stopped) in [
            ("crash", 1),
            ("pause", 2),
            ("crash", 3),
            ("pause", 4),
            ("crash", 5),
        ] {
            for side in ["minority", "majority"] {
                let lines = format!("wait 3s; {fault} S{stopped}; wait 5s");
                let mut page = after(&format!("seed=5&servers=5&protocol={protocol}"), &lines);
                let first = leader(&page);
                split(&mut page, &format!("The leader in the {side}"));
                page.run("wait 5s");
                let case = format!("{protocol}, {fault} S{stopped}, {side}");
                assert_eq!(leader(&page) == first, side == "majority", "{case}");
                let (second, world) = (leader(&page), page.model.player().world());
                let reached = world.nodes().iter().filter(|node| {
                    let is_cut = world.network().is_cut(second.into(), node.id().into());
                    node.is_up() && !node.is_paused() && !is_cut
                });
                assert_eq!(reached.count(), 3, "{case}");
            }
        }
    }
}

#[test]
fn split_offers_a_majority_exactly_if_enough_voters_run() {
    let led = "timeout S1; until S1 leader; wait 500ms";
    let learners = "reconfigure S1 S2 S3 learner S4 S5; wait 1s";
    for (lines, expected) in [
        ("crash S3; pause S4".to_owned(), [false, true]),
        ("crash S3; pause S4; crash S5".to_owned(), [false, false]),
        (format!("{learners}; crash S4; crash S5"), [true, true]),
        (format!("{learners}; crash S2"), [false, true]),
    ] {
        let page = after("seed=5", &format!("{led}; {lines}"));
        assert_eq!(named_splits(&page), expected, "{lines}");
    }
}

#[test]
fn a_split_round_a_crashed_leader_keeps_its_meaning_in_another_cluster() {
    for (from, to) in [("raft", "zab"), ("zab", "raft")] {
        for seed in 1..=4 {
            let query = format!("seed={seed}&protocol={from}");
            let mut page = after(&query, "wait 1s; crash leader; wait 2s");
            split(&mut page, "The leader in the minority");
            page.pause();
            page.click(&format!("[data-protocol={to}]"));
            let first = leader(&page);
            page.run("wait 5s");
            assert_ne!(leader(&page), first, "{query}");
        }
    }
}

/// How many running servers the leader reaches, itself included.
fn reached(page: &Page, leader: ServerId) -> usize {
    let world = page.model.player().world();
    let is_reached = |id: ServerId| !world.network().is_cut(leader.into(), id.into());
    let nodes = world.nodes().iter();
    nodes
        .filter(|node| node.is_up() && is_reached(node.id()))
        .count()
}

#[test]
fn the_first_pages_split_replaces_earlier_cuts_and_leaves_a_running_majority() {
    for protocol in ["raft", "zab"] {
        let mut page = after(
            &format!("seed=5&protocol={protocol}"),
            "wait 1s; crash leader",
        );
        let refusal = |page: &mut Page| page.model.follow_link("split", "").unwrap_err().text;
        assert!(refusal(&mut page).contains("no leader"));
        page.run("wait 2s");
        for _ in 0..3 {
            let first = leader(&page);
            page.call(|model| model.follow_link("split", "")).unwrap();
            page.run("wait 3s");
            assert_ne!(leader(&page), first, "{protocol}");
            assert_eq!(reached(&page, leader(&page)), 3, "{protocol}");
        }
        for line in ["heal all", "wait 2s", "crash leader", "wait 3s"] {
            page.run(line);
        }
        assert!(refusal(&mut page).contains("too few servers"));
    }
}

#[test]
fn chosen_sides_replace_earlier_cuts_and_no_split_changes_a_clients_servers() {
    let mut page = after("seed=5", "wait 1s");
    split(&mut page, "The same, with a client on each side");
    assert!(!page.script().contains("client B servers"));
    let sides = page.screen.snapshot.sides.clone();
    let lines = sides.lines(&[ServerId::new(1).into()]).unwrap();
    page.act(Action::Try(lines));
    assert_eq!(reached(&page, ServerId::new(2)), 4);
}

/// For each request of the run, whether its server was with a majority. The run must still be split.
fn sides_of_requests(page: &Page) -> Vec<bool> {
    let player = page.model.player();
    let commands = player.commands().iter();
    let servers = commands.filter_map(|timed| match timed.command {
        Command::DirectWrite { server } => server.resolve(None).ok(),
        _ => None,
    });
    let half = usize::from(player.world().servers() / 2);
    servers.map(|server| reached(page, server) > half).collect()
}

#[test]
fn a_request_keeps_its_side_in_another_cluster_or_is_named_in_a_notice() {
    let mut complete = 0;
    for seed in 1..=4 {
        for sides in [[false, true], [true, false]] {
            for servers in [None, Some("3"), Some("9")] {
                let mut page = after(&format!("seed={seed}"), "wait 1s");
                let old = leader(&page);
                split(&mut page, "The leader in the minority");
                page.pause();
                while leader(&page) == old {
                    page.model.run("wait 10ms").unwrap();
                }
                for is_majority in sides {
                    let server = if is_majority { leader(&page) } else { old };
                    page.run(&format!("request {server}"));
                }
                match servers {
                    Some(servers) => page.choose("[data-picker=servers]", servers),
                    None => page.click("[data-protocol=zab]"),
                }
                let case = format!("seed {seed}, {sides:?}, {servers:?}");
                if page.model.notices().is_empty() {
                    assert_eq!(sides_of_requests(&page), sides, "{case}");
                    complete += usize::from(servers.is_none());
                } else {
                    // Zab's cut-off leader steps down before the majority elects another.
                    assert_eq!(
                        (servers, sides_of_requests(&page)),
                        (None, vec![true]),
                        "{case}"
                    );
                    page.reads(".notice", "the minority's side, which has no leader");
                }
            }
        }
    }
    // Under Zab, both outcomes occur.
    assert!((1..8).contains(&complete), "{complete}");
}
