//! The pickers of the header, and the menu of a znode.

use quorumscope_core::script::Protocol;

use super::page::{Page, znode};

#[test]
fn every_system_can_be_picked_and_runs_with_its_fewest_and_most_servers() {
    let mut page = Page::still();
    page.click("[data-protocol=both]");
    for (name, _) in Protocol::NAMES.into_iter().rev() {
        page.choose("[data-picker=system]", name);
        for end in ["first", "last"] {
            let option = format!("[data-picker=servers] :{end}-child");
            let count = page.attribute(&option, "value").unwrap();
            page.choose("[data-picker=servers]", &count);
            let view = page.view();
            assert_eq!(view["protocol"], name);
            let servers = view["servers"].as_array().unwrap();
            assert_eq!(count, servers.len().to_string(), "{name}");
        }
    }
}

#[test]
fn a_click_on_a_znode_in_a_figure_lets_any_client_watch_change_read_and_delete_it() {
    for (part, node) in [
        ("tree", "[data-znode='/a b']"),
        ("clients", "[data-target='/a b']"),
    ] {
        let (mut page, _) = Page::led();
        page.run("client A create \"/a b\"");
        page.show_parts(part);
        page.advance(500);
        let pick = |page: &mut Page, name: &str| {
            page.click(node);
            page.click(&format!("[role=menu] [aria-label='{name}']"));
            page.advance(500);
        };
        pick(&mut page, "Watch as A");
        pick(&mut page, "Change as B (new)");
        assert!(page.holds("client A notified"));
        pick(&mut page, "Read as A");
        assert!(page.view()["clients"][0].to_string().contains("value 1"));
        pick(&mut page, "Delete as B");
        assert_eq!(znode(&page.view(), "/a b"), None);
    }
}
