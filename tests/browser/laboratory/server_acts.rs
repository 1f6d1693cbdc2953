//! The bar of acts that a click on a server or a node shows.

use quorumscope_tests::browser::{Scheme, Screen};
use serde_json::json;

use super::room::{place, see_whole};
use crate::page::Page;

/// What is wrong with the place of each server's bar. A link is sampled from centre to centre.
const FAULTS: &str = "
    const box = selector => $(selector).getBoundingClientRect();
    const centre = id => (({ x, y, width, height }) => [x + width / 2, y + height / 2])(box(`[data-server=${id}] .body`));
    const ids = $$('[data-server]').map(server => server.dataset.server), faults = [];
    for (const id of ids) {
        $(`[data-server=${id}]`).dispatchEvent(new MouseEvent('click', { bubbles: true, composed: true }));
        while (!$(`[data-near='crash ${id}']`)) await afterFrames(1);
        const [bar, stage, from] = [box('.near-acts'), box('.stage'), centre(id)];
        if (!bar.width || bar.left < stage.left || bar.right > stage.right || bar.top < stage.top || bar.bottom > stage.bottom) faults.push(`${id}: outside`);
        if ($$('.near-acts button').some(button => button.scrollWidth > button.clientWidth)) faults.push(`${id}: cut`);
        const tag = getComputedStyle($('.near-acts'), '::before'), tagTop = bar.top + $('.near-acts').clientTop + parseFloat(tag.top);
        if (tag.content !== JSON.stringify(id) || tagTop < stage.top - 0.5) faults.push(`${id}: no name`);
        const covers = ([x, y]) => bar.left < x && x < bar.right && bar.top < y && y < bar.bottom;
        for (const other of ids) {
            const to = centre(other), at = share => from.map((start, axis) => start + share * (to[axis] - start));
            if (Array.from({ length: 21 }, (_, step) => at(step / 20)).some(covers)) faults.push(`${id}: link to ${other}`);
        }
    }
    return [ids.length, faults];
";

#[test]
fn the_bar_is_inside_the_stage_and_covers_none_of_its_servers_links() {
    let page = Page::blank();
    for (width, height) in [(1920, 1080), (1366, 650), (390, 844)] {
        page.resize(width, height);
        for servers in [3, 5, 9, 13] {
            page.open(&format!("laboratory.html?paused&seed=5&servers={servers}"));
            page.see("[data-act=request]");
            page.wait_for_transitions();
            assert_eq!(page.execute(FAULTS, &[]), json!([servers, []]), "{width}");
        }
    }
}

#[test]
fn an_act_or_escape_returns_the_focus_from_the_bar_to_its_server() {
    for (query, half) in [("", ""), ("&compare", "[data-half=zab]")] {
        let page = Page::at(&format!("laboratory.html?paused&seed=5{query}"));
        page.advance(600);
        page.run("request leader");
        page.click(&format!("{half} [data-server=S2]"));
        page.click("[data-near='crash S2']");
        let has_returned = format!("!$('.near-acts') && $('{half} [data-server=S2]:focus')");
        page.wait_until(&has_returned);
        page.wait_until("!$('.log-caption').textContent.includes('matchIndex')");
        page.press("Enter");
        page.see("[data-near='restart S2']");
        page.eval("$('[data-near]').focus()");
        page.press("Escape");
        page.wait_until(&has_returned);
    }
}

#[test]
fn the_focus_follows_a_znode_from_its_creation_to_its_deletion() {
    for view in ["servers", "clients"] {
        let (page, _) = Page::led();
        page.click(&format!("[data-view={view}]"));
        page.click(".add");
        page.press("Enter");
        page.see(".add:focus");
        page.ask("cluster.pause()");
        for (tabs, request) in ["get /app", "get /app watch", "set", "delete"]
            .iter()
            .enumerate()
        {
            page.advance(300);
            page.see("[data-target='/app']:focus");
            // A new neighbour takes the znode's place in the tree.
            page.run(&format!("client A create /a{tabs}"));
            page.advance(300);
            page.see(&format!("[data-target='/a{tabs}']"));
            page.press("Enter");
            page.see("[data-acts-on='/app'] :focus");
            (0..tabs).for_each(|_| page.press("Tab"));
            page.see(&format!("[data-command^='client A {request}']:focus"));
            page.press("Enter");
            page.wait_until("!$('.node-bar')");
        }
        page.advance(300);
        page.run("client A get /a0");
        page.see(".add:focus");
    }
}

#[test]
fn a_bar_touches_its_znode_and_leaves_the_sessions_free() {
    let (page, _) = Page::led();
    for client in 'A'..='F' {
        page.run(&format!("client {client} create /{client}"));
    }
    page.advance(500);
    for (width, height) in [(1366, 650), (1920, 1080), (390, 844)] {
        page.resize(width, height);
        for (view, sessions) in [("clients", "[data-card=A]"), ("servers", ".sessions")] {
            page.click(&format!("[data-view={view}]"));
            for node in ["[data-target='/A']", "[data-target='/F']"] {
                page.wait_for_transitions();
                page.click(node);
                see_whole(&page, ".node-bar");
                let [bar, node, sessions] =
                    [".node-bar", node, sessions].map(|part| place(&page, part));
                let gap = (bar[1] - node[1] - node[3]).max(node[1] - bar[1] - bar[3]);
                assert!(gap.abs() < 4.0, "{view} at {width}: {gap}");
                assert!(bar[0] + bar[2] <= sessions[0] || bar[1] + bar[3] <= sessions[1] + 1.0);
                page.click(".node-menu summary");
                see_whole(&page, ".node-menu > div");
                page.click(&page.named(".node-menu button", "Sync"));
                page.wait_until("!$('.node-bar')");
            }
        }
    }
    page.click(".sessions [data-command='client A kill']");
    page.see(".sessions [data-command='client A']:focus");
}

#[test]
fn the_empty_stage_and_a_second_press_on_the_server_close_its_bar() {
    let (page, _) = Page::led();
    for (screen, is_touched) in [(Screen::LECTURE, false), (Screen::PHONE, true)] {
        page.show_on(screen, Scheme::Light);
        page.wait_for_transitions();
        let press = |selector: &str| {
            if is_touched {
                page.tap(selector);
            } else {
                page.click(selector);
            }
        };
        let server = "[data-server=S2] .body";
        press(server);
        page.see(".near-acts");
        let [left, top, ..] = place(&page, ".ring");
        page.drag_along(&[(left + 12.0, top + 12.0); 2]);
        page.wait_until("!$('.near-acts')");
        page.look_inside("S3");
        page.press("Escape");
        press(server);
        page.see(".near-acts");
        // A browser counts clicks by the time between them, so the test states the count. A double click keeps the bar.
        for (count, has_bar) in [(2, true), (1, false)] {
            page.eval(&format!(
                "$('{server}').dispatchEvent(new MouseEvent('click', {{ bubbles: true, composed: true, detail: {count} }}))"
            ));
            page.next_frame();
            page.wait_until(&format!("Boolean($('.near-acts')) === {has_bar}"));
        }
    }
}
