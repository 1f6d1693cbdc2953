//! The pickers of the header, the menu of a znode, and the room that the layout leaves to each part.

use quorumscope_core::script::Protocol;

use super::disaster::wait_for_disaster;
use crate::course::chapters;
use crate::page::{Page, znode};

fn height(page: &Page, selector: &str) -> f64 {
    page.see(selector);
    page.eval(&format!("$('{selector}').offsetHeight"))
        .as_f64()
        .unwrap()
}

#[test]
fn every_system_can_be_picked_and_runs_with_its_fewest_and_most_servers() {
    let page = Page::still();
    page.compare_protocols();
    for (name, _) in Protocol::NAMES.into_iter().rev() {
        page.choose("[data-picker=system]", name);
        for end in ["first", "last"] {
            let count = page.eval(&format!(
                "Number($('[data-picker=servers] :{end}-child').value)"
            ));
            page.choose("[data-picker=servers]", &count.to_string());
            let view = page.view();
            assert_eq!(view["protocol"], name);
            assert_eq!(count, view["servers"].as_array().unwrap().len(), "{name}");
        }
    }
}

#[test]
fn a_click_on_a_znode_in_a_figure_lets_any_client_watch_change_read_and_delete_it() {
    for (part, node) in [
        ("tree", "[data-znode='/a b']"),
        ("clients", "[data-target='/a b']"),
    ] {
        let (page, _) = Page::led();
        page.run("client A create \"/a b\"");
        page.ask(&format!("cluster.show = '{part}'"));
        page.advance(500);
        let pick = |name: &str| {
            page.click(node);
            page.next_frame();
            page.click(&format!("[role=menu] [aria-label='{name}']"));
            page.advance(500);
        };
        pick("Watch as A");
        pick("Change as B (new)");
        assert_eq!(page.ask("cluster.holds('client A notified')"), true);
        pick("Read as A");
        assert!(page.view()["clients"][0].to_string().contains("value 1"));
        pick("Delete as B");
        assert_eq!(znode(&page.view(), "/a b"), None);
    }
}

#[test]
fn nine_servers_side_by_side_keep_their_rings() {
    let page = Page::still();
    page.resize(1366, 860);
    page.choose("[data-picker=servers]", "9");
    page.compare_protocols();
    page.advance(500);
    assert!(height(&page, ".half .room-stage") > 280.0);
}

#[test]
fn a_phone_has_room_for_the_story_below_a_notice() {
    let page = Page::at("laboratory.html?servres=3");
    page.resize(390, 844);
    page.see(".notice");
    assert!(height(&page, ".panel") > 200.0);
    assert!(height(&page, ".course") > 0.0);
}

#[test]
fn a_disaster_leaves_the_answered_question_alone() {
    let page = Page::blank();
    chapters::open(&page, "rules");
    page.execute(chapters::ANSWER, &[1.into()]);
    page.eval("$('#behind').act('find disaster')");
    wait_for_disaster(&page, "#behind");
    assert_eq!(page.eval("$$('quorum-question >>> .right').length"), 1);
    page.eval("$('quorum-question >>> .retry').click()");
    page.wait_until("!$('#behind >>> .disaster') && !$('quorum-question >>> .right')");
}
