//! The bar of acts that a click on a server shows.

use serde_json::json;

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
fn escape_returns_the_focus_from_the_bar_to_its_server() {
    for (query, half) in [("", ""), ("&compare", "[data-half=zab]")] {
        let page = Page::at(&format!("laboratory.html?paused&seed=5{query}"));
        page.advance(600);
        page.run("request leader");
        page.click(&format!("{half} [data-server=S2]"));
        page.click("[data-near='crash S2']");
        page.see("[data-near='restart S2']:focus ~ [data-act=inside]");
        page.press("Escape");
        page.wait_until(&format!(
            "!$('.near-acts') && $('{half} [data-server=S2]:focus')"
        ));
    }
}
