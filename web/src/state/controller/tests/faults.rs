//! Breaking the cluster by hand: servers, links and messages.

use super::page::{Page, server};

#[test]
fn a_leader_crashed_by_click_is_replaced_by_another() {
    let (mut page, first) = Page::led();
    let term = server(&page.view(), &first)["term"].as_u64();
    page.see(&format!(
        "[data-server={first}][data-role=leader][data-up=true]"
    ));

    page.look_inside(&first);
    page.click(&format!(".inspector [data-command='crash {first}']"));
    page.see(&format!(
        "[data-server={first}][data-role=crashed][data-up=false]"
    ));

    let second = page.elect();
    assert_ne!(second, first);
    page.see(&format!(
        "[data-server={second}][data-role=leader][data-up=true]"
    ));
    let view = page.view();
    assert!(server(&view, &second)["term"].as_u64() > term);
    assert_eq!(server(&view, &first)["up"], false);
}

#[test]
fn the_context_menu_crashes_a_server_and_boots_it_again() {
    let (mut page, leader) = Page::led();
    page.context_click(&format!("[data-server={leader}]"));
    page.click(&format!("[role=menu] [data-command='crash {leader}']"));
    page.see(&format!("[data-server={leader}][data-up=false]"));
    page.advance(1_000);

    page.context_click(&format!("[data-server={leader}]"));
    page.click(&format!("[role=menu] [data-command='restart {leader}']"));
    page.see(&format!("[data-server={leader}][data-up=true]"));
    page.advance(1_000);
    page.see(&format!("[data-server={leader}][data-role=follower]"));
}

#[test]
fn the_menu_of_a_link_cuts_one_way_of_it() {
    let mut page = Page::still();
    page.context_click("[data-link='S1-S2']");
    page.click("[role=menu] [data-command='cut S2 -> S1']");
    page.see("[data-link='S1-S2'][data-cut='S2->S1']");
    let view = page.view();
    let links = view["links"].as_array().unwrap();
    let link = links
        .iter()
        .find(|link| link["a"] == "S1" && link["b"] == "S2");
    let link = link.unwrap();
    assert_eq!(
        (&link["cut_from_a"], &link["cut_from_b"]),
        (&false.into(), &true.into())
    );
}

#[test]
fn a_message_dropped_from_its_menu_does_not_arrive() {
    let (mut page, _) = Page::led();
    page.see("[data-message]");
    let id = page.attribute("[data-message]", "data-message").unwrap();
    page.context_click(&format!("[data-message={id}]"));
    page.click(&format!("[role=menu] [data-command='drop {id}']"));
    page.lacks(&format!("[data-message={id}]:not(.dead)"));
    let view = page.view();
    assert!(
        view["messages"]
            .as_array()
            .unwrap()
            .iter()
            .all(|message| message["id"] != id.as_str())
    );
    let deaths = view["deaths"].as_array().unwrap();
    assert!(deaths.iter().any(|death| death["id"] == id.as_str()));
}
