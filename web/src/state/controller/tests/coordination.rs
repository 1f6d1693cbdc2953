//! The picture of the clients answers a student's questions about watches and locks.

use super::page::{Page, client};
use crate::input::intent::{Intent, Target};
use crate::state::action::Action;

fn server_of_a(page: &Page) -> String {
    let view = page.view();
    client(&view, "A")["server"].as_str().unwrap().to_owned()
}

/// A laboratory in which A watches a setting.
fn watching() -> Page {
    let (mut page, _) = Page::led();
    page.run("client A open leader timeout 2s");
    page.run("client A create /app");
    page.run("client A create /app/colour blue");
    page.run("client A get /app/colour watch");
    page.advance(1_000);
    page
}

/// Turns a laboratory into a figure of the clients.
fn cards(mut page: Page) -> Page {
    page.pause();
    page.show_parts("state clients");
    page.see(".coordination");
    page
}

#[test]
fn a_watch_names_its_server_moves_after_a_crash_and_ends_on_the_card() {
    let mut page = cards(watching());
    let first = server_of_a(&page);
    assert_eq!(page.text(".co-watch .co-tag"), format!("watch at {first}"));
    page.click(&format!("[data-target={first}]"));
    page.click(&format!("[role=menu] [data-command='crash {first}']"));
    page.see(".co-lost[data-line='A /app/colour']");
    page.advance(2_000);
    let second = server_of_a(&page);
    assert_ne!(first, second);
    assert_eq!(page.text(".co-watch .co-tag"), format!("watch at {second}"));

    page.click("[data-target='/app/colour']");
    page.click("[role=menu] [data-command^='client A set']");
    page.advance(2_000);
    assert!(
        page.text(".co-heard")
            .contains("was told that /app/colour changed")
    );
    page.lacks("[data-line='A /app/colour']");
}

#[test]
fn a_refusal_below_a_later_answer_is_marked_as_earlier() {
    let mut page = Page::still();
    page.load(
        "servers 3\nclient A create /a\nuntil client A idle\npause \"Created.\"\n\
        client A create /a\nuntil client A idle\npause \"Refused.\"\n\
        client A get /a watch\nuntil client A idle\npause \"Read.\"\n",
    );
    page.click("[data-view=clients]");
    let mut cards = Vec::new();
    super::change::present(&mut page, |page| cards.extend(page.texts(".coordination")));
    let [.., refused, read] = &cards[..] else {
        panic!("{cards:?}");
    };
    assert!(
        refused.contains("could not create") && !refused.contains("earlier"),
        "{refused}"
    );
    assert!(read.contains("earlier: could not create"), "{read}");
}

#[test]
fn the_client_that_is_called_next_gets_the_lock() {
    let (mut page, _) = Page::led();
    page.open_example("A lock without the herd effect");
    let mut page = cards(page);
    let (holder, next) = (page.text(".news p"), page.text(".news p + p"));
    assert!(next.contains("is next, because"), "{next}");
    page.run(&format!("client {} release /lock", &holder[..1]));
    page.advance(500);
    let card = page.text(&format!("[data-target='Client {}']", &next[..1]));
    assert!(card.contains("holds the lock"), "{card}");
}

#[test]
fn the_panels_show_a_watch_that_a_follower_holds() {
    let (mut page, leader) = Page::led();
    let follower = if leader == "S5" { "S4" } else { "S5" };
    page.run(&format!("client A open {leader}"));
    page.run(&format!("client B open {follower}"));
    page.run("client A create /app");
    page.advance(500);
    page.click("[data-znode='/app']");
    page.act_on_node("/app", "B", "Watch");
    page.advance(200);
    let (path, server) = ("/app".to_owned(), Some(page.screen.snapshot.tree_of));
    page.act(Action::Intent(Intent::Select(Target::Znode {
        path,
        server,
    })));
    let facts = page.text(".inspector");
    assert!(facts.contains(&format!("B at {follower}")), "{facts}");
    assert!(facts.contains("S1, S2, S3, S4"), "{facts}");
    assert!(page.text("[data-watcher=B]").contains(follower));
    page.show("Operations");
    assert!(
        page.text(".panel")
            .contains(&format!("watches /app at {follower}"))
    );
}

#[test]
fn a_suggestion_fires_the_watch_and_a_read_renews_the_copy() {
    let mut page = watching();
    page.push("fire A's watch");
    page.advance(1_000);
    page.show_parts("state clients");
    page.see(".co-heard");
    page.see(".co-stale");
    page.run("client A get /app/colour");
    page.advance(200);
    page.lacks(".co-stale");
}

#[test]
fn a_new_client_stands_for_an_election_from_its_znode() {
    let mut page = Page::still();
    page.open_example("Electing a leader");
    page.act_on_node("/election", "D", "Stand for election");
    page.advance(500);
    assert!(page.holds("znode /election/D1x1-n_0000000003"));
}
