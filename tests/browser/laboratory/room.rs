//! How the laboratory shares its window: the ring, the logs, dividers, large trees, panes and a phone.

use quorumscope_tests::browser::{Scheme, Screen};
use serde_json::json;

use crate::page::{Page, server};

/// Left, top, width and height of a part.
#[track_caller]
pub(super) fn place(page: &Page, selector: &str) -> [f64; 4] {
    page.see(selector);
    page.next_frame();
    let script = format!(
        "(box => [box.x, box.y, box.width, box.height])($({selector:?}).getBoundingClientRect())"
    );
    serde_json::from_value(page.eval(&script)).unwrap()
}

/// Waits until a part is whole in the window, and nothing covers its middle.
#[track_caller]
pub(super) fn see_whole(page: &Page, selector: &str) {
    page.wait_until(&format!(
        "(part => {{
            const {{ top, left, bottom, right }} = part?.getBoundingClientRect() ?? {{}};
            return top >= -1 && left >= 0 && bottom <= innerHeight && right <= innerWidth
                && part.contains(part.getRootNode().elementFromPoint((left + right) / 2, (top + bottom) / 2));
        }})($({selector:?}))"
    ));
}

fn laptop(address: &str, script: &str) -> Page {
    let page = Page::at(&format!("laboratory.html?paused&seed=5&{address}"));
    page.resize(1366, 650);
    for line in script.split_terminator("; ") {
        page.run(line);
    }
    page
}

#[test]
fn the_last_button_of_the_transport_fits_into_a_narrow_window() {
    let page = laptop("servers=3", "wait 500ms");
    for width in [599, 600, 660, 740] {
        page.resize(width, 650);
        page.next_frame();
        see_whole(&page, ".transport .command");
    }
}

#[test]
fn the_switch_for_every_event_fits_beside_the_tab_of_a_selected_server() {
    let page = laptop("servers=13", "wait 500ms; client A; wait 200ms");
    page.click("[data-server=S13]");
    page.see(".near-acts");
    see_whole(&page, ".tabs .every");
}

#[test]
fn a_larger_window_never_gives_the_ring_less_room() {
    let page = laptop(
        "servers=9",
        "wait 500ms; client A; client B; client C; client D; wait 200ms",
    );
    // Each pair stands on both sides of a size at which the layout changes.
    let widths = [390, 659, 660, 979, 980, 1366, 1599, 1600, 1920];
    let heights = [559, 560, 650, 759, 760, 899, 900, 999, 1000, 1080];
    let rows = [650, 1080].map(|height| widths.map(|width| (width, height)).to_vec());
    let columns = [800, 1920].map(|width| heights.map(|height| (width, height)).to_vec());
    for sizes in rows.into_iter().chain(columns) {
        let mut before = [0.0; 4];
        for (width, height) in sizes {
            page.resize(width, height);
            let ring = place(&page, ".stage");
            assert!(
                ring[2].min(ring[3]) >= f64::min(before[2], before[3]) - 0.5,
                "{before:?}, but {ring:?} at {width}×{height}"
            );
            before = ring;
        }
    }
    assert!(place(&page, ".stage")[3] > 500.0);
}

#[test]
fn every_screen_has_its_rows_and_entries_in_sight() {
    for (servers, width, height, entries) in
        [(5, 1366, 650, 14), (9, 1920, 1080, 20), (5, 390, 844, 10)]
    {
        let page = laptop(
            &format!("servers={servers}"),
            "wait 500ms; client A create /app",
        );
        page.ask("Array.from({ length: 27 }, () => cluster.run('client A set /app x'))");
        page.advance(1_000);
        page.resize(width, height);
        for (server, index) in [(1, 31 - entries), (servers, 31 - entries), (servers, 30)] {
            see_whole(&page, &format!("[data-entry='S{server}:{index}']"));
        }
    }
}

#[test]
fn dividers_move_by_pointer_and_keys_and_a_double_click_resets_them() {
    let page = laptop("", "client A; wait 500ms");
    for (name, part, side, way, key) in [
        ("ring", ".lower", 3, (0.0, -60.0), "ArrowUp"),
        ("data", ".room-data", 2, (60.0, 0.0), "ArrowRight"),
        ("panels", ".room-panels", 2, (60.0, 0.0), "ArrowRight"),
    ] {
        let divider = format!("[role=separator][data-divider={name}]");
        let size = || place(&page, part)[side];
        let (usual, [left, top, width, height]) = (size(), place(&page, &divider));
        let (x, y) = (left + width / 2.0, top + height / 2.0);
        page.drag_along(&[(x, y), (x + way.0, y + way.1)]);
        assert!(
            (usual - 60.0 - size()).abs() < 3.0,
            "{name}: {usual}, then {}",
            size()
        );
        let value = page.attribute(&divider, "aria-valuenow");
        page.press(key);
        assert!(size() < usual - 70.0, "{name}");
        assert_ne!(page.attribute(&divider, "aria-valuenow"), value);
        page.double_click(&divider);
        assert!((size() - usual).abs() < 0.5, "{name}");
    }
    assert_eq!(
        page.ask("cluster.time"),
        500,
        "an arrow key has stepped the run"
    );
}

#[test]
fn a_large_tree_folds_counts_and_filters_and_sessions_stay_in_their_card() {
    let page = laptop(
        "",
        "wait 500ms; client A create /jobs; client A create /zoo",
    );
    page.ask("[...'BCDEFGH'].map(id => cluster.run(`client ${id}`))");
    page.ask("Array.from({ length: 120 }, (_, number) => cluster.run(`client A create /jobs/job${number}`))");
    page.run("until client A idle within 20s");
    page.reads(".kept header .count", "122");
    page.reads("[data-znode='/jobs'][aria-expanded=false] .twisty", "120");
    see_whole(&page, "[data-znode='/zoo']");
    page.click("[data-znode='/jobs'] .twisty");
    page.wait_until("$$('.tree [data-znode]').length === 122");
    page.press("ArrowLeft");
    page.wait_until("$$('.tree [data-znode]').length === 2");
    page.fill(".tree-filter input", "job99");
    see_whole(&page, "[data-znode='/jobs/job99']");
    page.reads(".tree-filter .count", "1 found");

    let ([_, top, _, height], sessions) =
        (place(&page, ".room-data"), place(&page, ".sessions ul"));
    assert!(sessions[1] + sessions[3] <= top + height);
    page.click(".sessions [data-target='Client H']");
    page.see("[role=menu][aria-label='Client H']");
}

#[test]
fn a_znode_stays_under_the_pointer() {
    let page = laptop("", "wait 500ms; client A create /m; wait 300ms");
    let row = "[data-znode='/m']";
    let before = place(&page, row)[1];
    page.click(row);
    page.see(".node-acts");
    page.run("client A create /a");
    page.advance(200);
    page.see("[data-znode='/a']");
    assert!((place(&page, row)[1] - before).abs() < 0.5);
    page.hover(".top");
    page.see(".tree li:first-child [data-znode='/a']");
}

#[test]
fn a_comparison_shows_the_data_of_both_runs_and_marks_what_differs() {
    let page = laptop(
        "",
        "wait 500ms; client A create /app v1; client A create /same; wait 300ms; client A set /app v2; wait 200ms",
    );
    page.push("Undo: A changes /app to \"v2\"");
    page.pick("compare-menu", "With the branch “first run”");
    page.reads("[data-half=left] .differs[data-znode='/app']", "v1");
    page.reads("[data-half=right] .differs[data-znode='/app']", "v2");
    see_whole(
        &page,
        "[data-half=right] [data-znode='/same']:not(.differs)",
    );
}

#[test]
fn a_host_chooses_the_lower_pane_and_finds_the_lanes_under_any() {
    let page = laptop("pane=disks", "wait 500ms; client A; wait 100ms");
    page.reads(".lower [aria-selected=true]", "Disks");
    page.wait_until("$$('.time [data-lane]').length === 6 && $('[data-arrow]') && !$('.time').checkVisibility()");

    page.open("laboratory.html?paused");
    page.ready();
    page.show("History");
    page.ask("cluster.pane = 'messages'");
    page.wait_until("$$('.time').length === 1 && $('.lower .time')?.checkVisibility()");
    page.ask("cluster.pane = 'mesages'");
    page.reads(".notice", "log, messages, history, disks");
}

#[test]
fn a_headline_of_two_lines_leaves_the_status_line_in_sight() {
    let page = laptop("", "wait 500ms");
    let path = "/a-name-that-is-so-long".repeat(5);
    page.run(&format!("client A create {path}"));
    page.advance(300);
    page.reads(".news p", &path);
    assert!(place(&page, ".news p")[3] > 40.0);
    see_whole(&page, ".news p + p");
}

#[test]
fn a_phone_keeps_the_ring_in_sight_and_the_acts_at_the_thumb() {
    let page = laptop("", "wait 500ms");
    page.show_on(Screen::PHONE, Scheme::Light);
    page.wait_for_transitions();
    see_whole(&page, ".log");
    page.tap(".more-menu summary");
    see_whole(&page, ".more-menu > div");
    page.press("Escape");

    page.tap("[data-server=S2] .body");
    page.tap("[data-act=inside]");
    see_whole(&page, ".room-panels > .tabs");
    let crash = ".thumb-acts [data-command='crash S2']";
    see_whole(&page, crash);
    assert!(place(&page, crash)[1] > 600.0);
    page.tap(crash);
    assert_eq!(server(&page.view(), "S2")["up"], json!(false));
    page.eval("$('.qs').scrollTo(0, 0)");
    page.tap(".thumb-acts .details");
    see_whole(&page, ".room-panels > .tabs");
    see_whole(&page, ".stage");
    see_whole(&page, ".state p");
    assert!(place(&page, ".stage")[1] >= place(&page, ".state")[3]);

    page.tap(".thumb-acts .square");
    page.compare_protocols();
    page.eval("$('.qs').scrollTo(0, 0)");
    see_whole(&page, "[data-half=raft] .stage");
    see_whole(&page, "[data-half=zab] .stage");
}

#[test]
fn no_page_is_wider_than_a_phone() {
    let page = Page::blank();
    for path in ["index.html", "elections.html", "laboratory.html"] {
        page.open(path);
        page.ready();
        for width in [390, 320] {
            page.show_on(
                Screen {
                    width,
                    ..Screen::PHONE
                },
                Scheme::Light,
            );
            page.wait_until(&format!("document.documentElement.scrollWidth === {width}"));
        }
    }
}

#[test]
fn a_control_that_scrolls_into_view_clears_the_dock() {
    let page = laptop("", "wait 500ms");
    page.run("crash S1");
    page.eval("$('[data-undo]').click()");
    let assert_clear = |selector: &str| {
        page.see(selector);
        page.wait_for_transitions();
        page.eval("$('.qs').scrollTo(0, 0)");
        page.eval(&format!(
            "$({selector:?}).scrollIntoView({{ block: 'nearest' }})"
        ));
        let [_, top, _, height] = place(&page, selector);
        let dock = place(&page, ".dock")[1];
        assert!(top + height <= dock, "{top} + {height} > {dock}");
        page.eval("$('.qs').scrollTo(0, 0)");
        page.eval("$('.transport button').focus()");
        assert_eq!(page.eval("$('.qs').scrollTop"), json!(0));
        page.eval("$('.transport button').blur()");
    };
    page.resize(844, 390);
    assert_clear(".lower [role=tab]");
    for height in [844, 540] {
        page.resize(390, height);
        assert_clear(".room-panels > .tabs");
        page.look_inside("S2");
        page.see(".thumb-acts");
        assert_clear(".room-panels > .tabs");
        page.click(".thumb-acts .square");
    }
}
