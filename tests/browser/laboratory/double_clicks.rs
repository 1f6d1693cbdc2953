//! The second click of a double click never acts on something new.

use crate::page::Page;
use serde_json::json;

/// Gives each control in sight a double click, whose second half goes to whatever lies under the pointer by then.
/// Returns the number of controls, and the `data-repeats` of all that have heard a second click.
const DOUBLE_CLICK_ALL: &str = "
    const root = $('quorum-scope').shadowRoot, heard = new Set();
    root.addEventListener('click', event => event.detail === 2 && heard.add(event.target.closest('[data-repeats]')?.dataset.repeats ?? event.target.outerHTML), true);
    const middle = control => { const box = control.getBoundingClientRect(); return [box.x + box.width / 2, box.y + box.height / 2]; };
    const name = control => [control.className, control.ariaLabel ?? control.textContent].join().replace(/[0-9.]/g, '');
    const done = new Set();
    const isNext = control => !done.has(name(control)) && control.contains(root.elementFromPoint(...middle(control)));
    // Present and the clients' view would hide the other controls, and so may any click, so those that repeat go first.
    const next = () => [...$$('[data-repeats]'), ...$$('quorum-scope >>> button:not([data-present=enter], [data-view]), summary')].find(isNext);
    for (let control; done.size < 70 && (control = next()); ) {
        const [clientX, clientY] = middle(control);
        done.add(name(control));
        for (const detail of [1, 2]) {
            root.elementFromPoint(clientX, clientY)?.dispatchEvent(new MouseEvent('click', { bubbles: true, composed: true, cancelable: true, clientX, clientY, detail }));
            await afterFrames(1);
        }
        $('dialog [aria-label=Close]')?.click();
        $('.popover[open] > summary')?.click();
        $('quorum-scope').pause();
        await afterFrames(1);
    }
    return [done.size, [...heard].sort()];
";

fn commands(page: &Page, word: &str) -> usize {
    let script = page.ask("cluster.script");
    script.as_str().unwrap().matches(word).count()
}

#[test]
fn only_the_controls_that_repeat_hear_a_second_click() {
    let (page, _) = Page::led();
    page.run("cut S1 S2");
    page.see(".undo-last[aria-disabled=false]");
    let outcome = page.execute(DOUBLE_CLICK_ALL, &[]);
    assert!(outcome[0].as_u64().unwrap() >= 25, "{outcome}");
    let heard = outcome[1].as_array().unwrap();
    for repeats in ["play", "request", "undo"] {
        assert!(heard.contains(&json!(repeats)), "{outcome}");
    }
    assert!(!outcome.to_string().contains('<'), "{outcome}");
}

#[test]
fn a_double_click_undoes_one_row_adds_one_slide_and_makes_two_requests() {
    let (page, _) = Page::led();
    for line in ["cut S1 S2", "cut S1 S3", "cut S2 S3"] {
        page.run(line);
        page.advance(1);
    }
    page.double_click("[data-undo]");
    page.see("[data-branch='1']");
    page.next_frame();
    assert_eq!(commands(&page, " cut "), 2);

    page.double_click(".transport .add-slide");
    page.next_frame();
    page.see(".transport .add-slide.added");

    page.double_click("[data-act=request]");
    page.wait_until("$('quorum-scope').script.match(/ request /g)?.length === 2");
}

#[test]
fn a_second_click_reaches_no_leader_that_has_taken_the_place_of_request() {
    let (page, _) = Page::led();
    let click = |detail| {
        page.eval(&format!(
            "$('[data-act=request]').dispatchEvent(new MouseEvent('click', {{ bubbles: true, composed: true, detail: {detail} }}))"
        ));
        page.next_frame();
    };
    click(1);
    page.run("partition leader-in-minority");
    page.advance(1000);
    page.see("[data-request]");
    click(2);
    assert_eq!(commands(&page, " request "), 1);
    click(1);
    click(2);
    assert_eq!(commands(&page, " request "), 3);
}
