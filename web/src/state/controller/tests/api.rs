//! What the element's attributes and methods do to the run.

use super::page::Page;

#[test]
fn the_same_advance_leads_to_the_same_view() {
    let [one, other] = [1_000, 10].map(|step| {
        let mut page = Page::at("?paused&seed=11");
        for _ in 0..1_000 / step {
            page.advance(step);
        }
        page.view()
    });
    assert_eq!(one, other);
}

#[test]
fn run_says_who_was_meant() {
    let (mut page, leader) = Page::led();
    let done = page.call(|model| model.run("crash leader"));
    assert_eq!(done.unwrap(), format!("crash {leader}"));
}

#[test]
fn load_starts_over() {
    let mut page = Page::at("?paused");
    page.advance(100);
    page.load("quorumscope 1\nservers 3\nseed 9\n");
    assert_eq!(page.count("[data-server]"), 3);
    let view = page.view();
    assert_eq!((&view["seed"], &view["time"]), (&9.into(), &0.into()));
}

#[test]
fn a_link_of_an_unknown_version_says_so() {
    let mut page = Page::still();
    let before = page.view();
    let notice = page
        .call(|model| model.load("quorumscope 99\n", &[]))
        .unwrap_err();
    assert!(notice.errors.concat().contains("99"), "{notice:?}");
    assert_eq!(page.view(), before);
}

#[test]
fn a_link_or_setting_of_no_use_is_named_and_the_default_cluster_runs() {
    for (address, named) in [
        ("#run=garbage", "The link cannot be used"),
        ("#run=", "The link cannot be used"),
        ("?servers=77", "77"),
        ("?servers=0", "servers=0"),
        ("?servers=many", "servers=many"),
        ("?protocol=nonsense", "protocol=nonsense"),
        ("?seed=-1", "seed=-1"),
        ("?latency=fast", "latency=fast"),
    ] {
        let mut page = Page::at(address);
        page.reads(".notice[role=alert]", named);
        assert_eq!(page.screen.view.servers.len(), 5, "{address}");
        page.pause();
        page.elect();
    }
}

#[test]
fn an_unknown_protocol_in_the_address_gets_a_notice() {
    let page = Page::at("?paused&protocol=paxos");
    page.reads(".notice", "protocol=paxos cannot be used");
}

#[test]
fn every_number_of_servers_from_one_to_nine_elects_a_leader() {
    for servers in 1..=9 {
        let mut page = Page::at(&format!("?servers={servers}&paused"));
        assert_eq!(page.count("[data-server]"), servers);
        let leader = page.elect();
        page.see(&format!("[data-server={leader}][data-role=leader]"));
    }
}
