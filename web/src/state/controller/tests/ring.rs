//! The ring: what is drawn there, and what it says of itself.

use super::page::Page;

#[test]
fn a_cut_link_has_a_wall_and_one_way_of_it_half_a_wall() {
    let mut page = Page::still();
    page.run("cut S1 S2");
    assert_eq!(page.count("[data-link=S1-S2] .wall"), 2);
    page.run("cut S3 -> S4");
    assert_eq!(page.count("[data-link=S3-S4] .wall"), 1);
    page.lacks(".ring .parting");
}

#[test]
fn a_candidate_shows_its_term_inside_and_answers_only_when_it_has_them() {
    let mut page = Page::still();
    // No election timer runs out before 150 ms.
    page.advance(140);
    let mut answered = 0;
    for _ in 0..100 {
        page.advance(2);
        assert_eq!(
            page.texts("[data-server]"),
            page.attributes("[data-server]", "data-term")
        );
        let marked = page.count(".ring .ballot.have, .ring .ballot.no");
        let view = page.view();
        let servers = view["servers"].as_array().unwrap();
        let ballots = servers
            .iter()
            .flat_map(|one| one["ballots"].as_array().unwrap());
        let known = ballots.filter(|ballot| ballot["answered"] == true).count();
        if servers.iter().any(|one| one["role"] == "leader") {
            break;
        }
        assert_eq!(marked, known);
        answered += known;
    }
    assert!(answered > 0);
}

#[test]
fn a_paused_picture_keeps_the_moment_of_a_commit() {
    let (mut page, leader) = Page::led();
    page.run(&format!("client A open {leader}"));
    for _ in 0..200 {
        page.advance(1);
        if page.view()["commit"].is_object() {
            break;
        }
    }
    page.see(&format!(".agreed [data-holds={leader}]"));
    assert!(page.count(".agreed [data-holds]") >= 3);
    page.advance(11);
    page.lacks(".ring .agreed");
}
