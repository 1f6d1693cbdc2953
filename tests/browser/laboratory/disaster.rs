//! The search for a disaster: it finds a short run without a rule, and the rule prevents it.

use quorumscope_tests::browser::{Browser, Site};
use serde_json::json;

/// What the strip above a figure says.
const SAYS: &str = "$('#vote')?.shadowRoot.querySelector('.disaster p')?.textContent";

fn press(browser: &Browser, name: &str) {
    browser.execute(
        "[...$('#vote').shadowRoot.querySelectorAll('.disaster button')].find(one => one.textContent === arguments[0]).click()",
        &[json!(name)],
    );
}

/// The longest time between two frames of a second, in milliseconds.
const LONGEST_FRAME: &str = "
    let [last, longest] = [performance.now(), 0];
    for (const end = last + 1000; last < end;) {
        const now = await new Promise(requestAnimationFrame);
        longest = Math.max(longest, now - last);
        last = Math.max(now, last + 0.01);
    }
    return longest;
";

/// The search takes as long as the machine needs, so the timeout applies to each report of its progress.
pub(super) fn wait_for_disaster(browser: &Browser, figure: &str) {
    const MAX_REPORTS: usize = 300;
    let says = format!("$('{figure} >>> .disaster p')?.textContent");
    browser.wait_until(&says);
    for _ in 0..MAX_REPORTS {
        let report = browser.eval(&says);
        if report == "This is the shortest disaster that was found." {
            return;
        }
        browser.wait_until(&format!("{says} !== {report}"));
    }
    panic!("the search does not end: {}", browser.eval(&says));
}

#[test]
fn a_disaster_without_a_rule_is_found_played_and_prevented_by_the_rule() {
    let site = Site::dist();
    let browser = Browser::start(&site);
    browser.open("rules.html");
    browser.wait_until("$('#vote')?.dataset.ready !== undefined");
    let before = browser.eval("$('#vote').script");
    browser.eval("$('a[data-quorum=\"find disaster\"]').click()");
    browser.wait_until(&format!("{SAYS}?.startsWith('Searching for a disaster: ')"));
    let longest = browser.execute(LONGEST_FRAME, &[]);
    println!("the longest frame while it searches: {longest} ms");
    wait_for_disaster(&browser, "#vote");
    // It is played in some ten seconds.
    browser.eval("$('#vote').advance(5000)");
    browser.wait_until("$('#vote').shadowRoot.querySelector('.violated') !== null");
    let steps = "$('#vote').shadowRoot.querySelectorAll('.disaster li').length";
    assert!(browser.eval(steps).as_u64().unwrap() <= 12);
    press(&browser, "With the rule");
    browser.wait_until(&format!(
        "{SAYS} === 'The same run with the rule: no harm is done.'"
    ));
    browser.eval("$('#vote').advance(5000)");
    assert_eq!(
        browser.eval("$('#vote').shadowRoot.querySelector('.violated')"),
        json!(null)
    );
    press(&browser, "Close");
    browser.wait_until("$('#vote').shadowRoot.querySelector('.disaster') === null");
    assert_eq!(browser.eval("$('#vote').script"), before);
}
