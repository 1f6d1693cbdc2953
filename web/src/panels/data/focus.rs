//! Keeps the keyboard's focus and the bar of acts with their node, while nodes come, move and go.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::browser::focus::focused_within;
use crate::browser::zoom::window_rect;
use crate::pictures::ring::focus;
use crate::svg::number::num;

/// A node in the servers' view and in the clients' view.
const NODE: &str = "[data-znode], .co-button[aria-pressed]";

fn find(panel: &Element, selector: &str) -> Option<Element> {
    panel.query_selector(selector).ok().flatten()
}

/// The drawn nodes with their paths.
fn nodes(panel: &Element) -> Vec<(String, Element)> {
    let Ok(list) = panel.query_selector_all(NODE) else {
        return Vec::new();
    };
    let node = |place| {
        let node: Element = list.item(place)?.unchecked_into();
        Some((node.get_attribute("data-target")?, node))
    };
    (0..list.length()).filter_map(node).collect()
}

/// What has the focus.
enum Focused {
    /// The node with this path, or its bar.
    Node(String),
    /// The form that creates this path.
    Form(String),
}

fn focused(panel: &Element) -> Option<Focused> {
    let selector = format!("{NODE}, .node-acts");
    let part = focused_within(panel)?.closest(&selector).ok()??;
    let path = |name| part.get_attribute(name);
    let node = path("data-target").or_else(|| path("data-acts-on"));
    node.map(Focused::Node)
        .or_else(|| path("data-creates").map(Focused::Form))
}

/// Focuses a node, or else its nearest ancestor, or else the button that creates nodes.
fn go_to(panel: &Element, path: &str) {
    let path = format!("{path}/");
    let nearest = nodes(panel)
        .into_iter()
        .rfind(|(own, _)| path.starts_with(&format!("{own}/")));
    if let Some(part) = nearest
        .map(|(_, node)| node)
        .or_else(|| find(panel, ".add"))
    {
        focus(&part);
    }
}

/// Mends the focus and places the bar after each drawing of the panel.
#[hook]
pub(super) fn use_node_focus(panel: &NodeRef) {
    // The path that is being created, and the nodes before that. A sequential znode's path only begins with it.
    let awaited = use_mut_ref(|| None::<(String, Vec<(String, Element)>)>);
    let before = panel.cast().as_ref().and_then(focused);
    let holder = panel.cast().as_ref().and_then(focused_within);
    let panel = panel.clone();
    use_effect(move || {
        let Some(panel) = panel.cast::<Element>() else {
            return;
        };
        place_bar(&panel);
        let is_lost = focused_within(&panel).is_none();
        match (before, focused(&panel)) {
            // The picture has reused the focused shape for another node.
            (Some(Focused::Node(path)), Some(Focused::Node(other)))
                if path != other && focused_within(&panel) == holder =>
            {
                go_to(&panel, &path);
            }
            (Some(Focused::Node(path)), _) if is_lost => go_to(&panel, &path),
            (Some(Focused::Form(path)), _) if is_lost => {
                go_to(&panel, "");
                awaited.replace(Some((path, nodes(&panel))));
            }
            _ => {}
        }
        if let Some((path, old)) = awaited.take()
            && focused_within(&panel) == find(&panel, ".add")
        {
            let is_new =
                |own: &String| own.starts_with(&path) && old.iter().all(|(known, _)| known != own);
            match nodes(&panel).iter().find(|(own, _)| is_new(own)) {
                Some((_, node)) => focus(node),
                None => *awaited.borrow_mut() = Some((path, old)),
            }
        }
    });
}

/// Puts the bar below its node, or above it where the list ends, so it never reaches the sessions.
/// The bar of a node that is out of sight is hidden.
pub(super) fn place_bar(panel: &Element) -> Option<()> {
    let bar: HtmlElement = find(panel, ".node-bar")?.unchecked_into();
    let node = find(
        panel,
        ".node[aria-selected=true], .co-button[aria-pressed=true]",
    );
    let column = bar.parent_element()?;
    let list = find(&column, ".tree").unwrap_or_else(|| column.clone());
    let [frame, column, list, own] = [&bar.offset_parent()?, &column, &list, &bar].map(window_rect);
    let path = node
        .as_ref()
        .and_then(|node| node.get_attribute("data-target"));
    let is_new = bar.get_attribute("data-for") != path;
    let _ = bar.set_attribute("data-for", &path.unwrap_or_default());
    let node = node.map(|node| window_rect(&node));
    let node = node.filter(|node| node.bottom() > list.top() && node.top() < list.bottom());
    // On a phone, the list scrolls behind the dock.
    let page = panel.closest(".qs").ok()??;
    let dock = window_rect(&find(&page, ".dock")?);
    let style = node.map_or("visibility:hidden".to_owned(), |node| {
        let bottom = node.bottom() + own.height();
        let behind_dock = bottom - dock.top();
        // Above one of the first nodes, the bar would cover the controls of another panel, so the page scrolls instead.
        let fits_above = node.top() - own.height() >= column.top();
        let top = if bottom <= column.bottom() && (behind_dock <= 0.0 || !fits_above) {
            if is_new && behind_dock > 0.0 {
                page.set_scroll_top(page.scroll_top() + behind_dock.ceil() as i32);
            }
            node.bottom()
        } else {
            node.top() - own.height()
        };
        // A percentage holds under any zoom.
        let share = (top - frame.top()) / frame.height();
        let _ = bar.toggle_attribute_with_force("data-high", share < 0.45);
        format!("top:{}%", num(100.0 * share))
    });
    bar.style().set_css_text(&style);
    Some(())
}
