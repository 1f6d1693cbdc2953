//! The ring: what is drawn there, and what it says of itself.

use crate::page::Page;

#[test]
fn a_partition_is_one_line_and_pressing_it_heals_the_network() {
    let page = Page::still();
    page.run("partition S4 S5 | S1 S2 S3");
    page.see("[data-parting='S4 S5']");
    assert_eq!(page.eval("$$('.ring .parting').length"), 1);
    assert_eq!(page.eval("$$('.ring .wall').length"), 0);
    page.execute("$('.ring .parting').focus()", &[]);
    page.press("Enter");
    page.wait_until("$('.ring .parting') === null && $('[data-cut=both]') === null");
}

#[test]
fn a_cut_link_has_a_wall_and_one_way_of_it_half_a_wall() {
    let page = Page::still();
    page.run("cut S1 S2");
    page.wait_until("$$('[data-link=S1-S2] .wall').length === 2");
    page.run("cut S3 -> S4");
    page.wait_until("$$('[data-link=S3-S4] .wall').length === 1");
    assert_eq!(page.eval("$('.ring .parting')"), serde_json::Value::Null);
}

#[test]
fn a_candidate_shows_its_term_inside_and_answers_only_when_it_has_them() {
    let page = Page::still();
    // No election timer runs out before 150 ms.
    page.advance(140);
    let mut answered = 0;
    for _ in 0..100 {
        page.advance(2);
        page.next_frame();
        assert_eq!(
            page.eval("$$('[data-server]').every(one => one.textContent === one.dataset.term)"),
            true
        );
        let marked = page
            .eval("$$('.ring .ballot.have, .ring .ballot.no').length")
            .as_u64();
        let view = page.view();
        let servers = view["servers"].as_array().unwrap();
        let ballots = servers
            .iter()
            .flat_map(|one| one["ballots"].as_array().unwrap());
        let known = ballots.filter(|ballot| ballot["answered"] == true).count() as u64;
        if servers.iter().any(|one| one["role"] == "leader") {
            break;
        }
        assert_eq!(marked, Some(known));
        answered += known;
    }
    assert!(answered > 0);
}

#[test]
fn a_paused_picture_keeps_the_moment_of_a_commit() {
    let (page, leader) = Page::led();
    page.run(&format!("client A open {leader}"));
    for _ in 0..200 {
        page.advance(1);
        if page.view()["commit"].is_object() {
            break;
        }
    }
    page.see(&format!(".agreed [data-holds={leader}]"));
    assert!(page.eval("$$('.agreed [data-holds]').length").as_u64() >= Some(3));
    page.advance(11);
    page.wait_until("$('.ring .agreed') === null");
}

#[test]
fn what_is_pointed_at_explains_itself() {
    let page = Page::still();
    page.hover("[data-server=S2]");
    page.see(".tip");
    let text = page.text(".tip");
    assert!(text.contains("S2's election timer"), "{text}");
    page.hover("[data-link=S1-S2]");
    page.wait_until("$('.tip').textContent.includes('between S1 and S2')");
}

#[test]
fn the_picture_needs_no_inline_styles() {
    let (page, leader) = Page::led();
    page.run(&format!("client A open {leader}"));
    page.run("cut S1 S2");
    page.advance(40);
    page.see("[data-client=A]");
    assert_eq!(page.eval("$$('.ring [style]').length"), 0);
}
