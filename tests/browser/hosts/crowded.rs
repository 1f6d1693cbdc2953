//! The laboratory with every size of cluster in every window, and under random clicks.

use serde_json::json;

use crate::laboratory::crowded::clashes;
use crate::page::Page;

fn holds_every_crowd(protocol: &str) {
    let page = Page::still();
    let mut found = Vec::new();
    for servers in [3, 5, 9, 13] {
        for clients in [0, 3, 8] {
            found.extend(clashes(&page, protocol, servers, clients));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn nothing_on_a_raft_ring_is_covered_or_cut_off() {
    holds_every_crowd("raft");
}

#[test]
fn nothing_on_a_zab_ring_is_covered_or_cut_off() {
    holds_every_crowd("zab");
}

/// Keeps the clicks from saving files and from opening the system's dialogs.
const NO_FILES: &str =
    "HTMLAnchorElement.prototype.click = HTMLInputElement.prototype.click = () => {};";

/// Lets a little time pass, and picks one of the controls that a pointer can reach. Returns its middle and its markup.
const PICK: &str = "
    const [cluster, draw] = [$('quorum-scope'), arguments[0]];
    cluster.pause();
    await cluster.advance(draw % 60);
    await afterFrames(2);
    const controls = $$('button, summary, [role=button], [role=tab], [role=slider], [data-entry], [data-znode]');
    const reachable = controls.flatMap(control => {
        const box = control.getBoundingClientRect();
        const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
        const isOnTop = box.width > 0 && control.contains(control.getRootNode().elementFromPoint(x, y));
        return isOnTop ? [{ x, y, markup: control.cloneNode(false).outerHTML }] : [];
    });
    return reachable[(draw >> 8) % reachable.length] ?? null;
";

#[test]
fn random_clicks_cause_no_error() {
    const CLICKS: u32 = 120;
    for (seed, protocol, (width, height)) in [(1_u64, "raft", (1366, 650)), (2, "zab", (390, 844))]
    {
        let page = Page::at(&format!(
            "laboratory.html?paused&seed={seed}&protocol={protocol}"
        ));
        page.resize(width, height);
        page.execute(NO_FILES, &[]);
        let (mut state, mut clicked) = (seed, Vec::new());
        for _ in 0..CLICKS {
            // Knuth's linear congruential generator, whose high bits are the good ones.
            state = state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            let draw = state >> 33;
            let control = page.execute(PICK, &[json!(draw)]);
            if !control.is_null() {
                let button = if draw % 7 == 0 { "right" } else { "left" };
                for kind in ["mousePressed", "mouseReleased"] {
                    let (x, y) = (&control["x"], &control["y"]);
                    let event =
                        json!({ "type": kind, "x": x, "y": y, "button": button, "clickCount": 1 });
                    page.devtools("Input.dispatchMouseEvent", &event);
                }
                clicked.push(control["markup"].to_string());
            }
            if control.is_null() || draw % 11 == 0 {
                page.press("Escape");
            }
            let errors = page.errors();
            assert!(
                errors.is_empty(),
                "seed {seed}: {errors:?} after {clicked:#?}"
            );
        }
        clicked.sort();
        clicked.dedup();
        assert!(clicked.len() > 25, "seed {seed} reached only {clicked:#?}");
    }
}
