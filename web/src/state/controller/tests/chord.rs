//! A service that describes its own picture, and clusters of more than 9 servers.

use super::page::Page;

#[test]
fn chord_has_a_circle_and_tables_and_nothing_of_a_leader() {
    let mut page = Page::at("?paused&protocol=chord&servers=64");
    page.run("until settled and fingers right");
    assert_eq!(page.count("[data-pointer*=successor]"), 64);
    assert_eq!(page.count(".ring [data-server]"), 64);
    assert_eq!(page.count("[data-table=Ring] tbody tr"), 64);
    assert!(page.count("[data-link]") < 64);
    page.lacks(".room-logs, .crown, [data-pointer*=finger]");
    assert_eq!(page.text(".lower .tabs"), "ArcsHistory");

    page.run("client A open S1");
    page.open_menu("[data-client=A]");
    page.click("[role=menu] [data-command='client A put apple ripe']");
    page.run("until client A answered ok");
    page.reads("[data-table=Lookups]", "stored on S4");
    page.see("[data-pointer$='owner S4']");

    page.look_inside("S4");
    assert!(page.count("[data-pointer^=\"S4 finger\"]") >= 3);
    let inspector = page.text(".inspector");
    assert!(
        inspector.contains("apple") && !inspector.contains("disk"),
        "{inspector}"
    );
}

#[test]
fn thirteen_servers_show_only_the_links_that_are_cut_busy_or_selected() {
    let mut page = Page::at("?paused&servers=13");
    page.run("cut S12 S13");
    assert_eq!(page.count("[data-link]"), 1);
    page.click("[data-server=S1]");
    assert_eq!(page.count("[data-link]"), 13);
    page.run("until message RequestVote");
    assert_eq!(page.count(".ring [data-server]"), 13);
    assert!(page.count("[data-message]") >= 11);
}
