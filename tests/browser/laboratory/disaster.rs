//! The search for a disaster: it finds a short run without a rule, and the rule prevents it.

use quorumscope_tests::browser::{Browser, Site};
use serde_json::json;

use super::room::see_whole;
use crate::page::Page;

/// The title of the search above a figure.
const SAYS: &str = "$('#vote')?.shadowRoot.querySelector('.disaster h2')?.textContent";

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
    let says = format!("$('{figure} >>> .disaster')?.textContent");
    browser.wait_until(&says);
    for _ in 0..MAX_REPORTS {
        let report = browser.eval(&says);
        if report
            .as_str()
            .unwrap()
            .starts_with("The shortest disaster")
        {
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
    browser.wait_until(&format!("{SAYS}?.startsWith('Searching for a disaster')"));
    let longest = browser.execute(LONGEST_FRAME, &[]);
    println!("the longest frame while it searches: {longest} ms");
    wait_for_disaster(&browser, "#vote");
    // It is played in some ten seconds.
    browser.eval("$('#vote').advance(5000)");
    browser.wait_until("$('#vote').shadowRoot.querySelector('.violated') !== null");
    let steps = "$('#vote').shadowRoot.querySelectorAll('.disaster li').length";
    assert!(browser.eval(steps).as_u64().unwrap() <= 12);
    press(&browser, "Replay with the correct rule");
    browser.wait_until(&format!(
        "{SAYS} === 'With the correct rule, no harm is done'"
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

#[test]
fn what_if_finds_a_run_marks_the_deviation_and_passes_it_on_as_a_question() {
    let page = Page::still();
    page.push("Scenarios");
    page.click("dialog [data-what-if]");
    page.see("dialog.what-if .primary:disabled");
    page.eval("$('[data-change=match-own-log]').click()");
    page.click("[name=prediction]");
    page.click("dialog .primary:enabled");
    page.reads(".disaster [data-deviation]", "Correct Raft would wait");
    page.reads(".predicted", "As you predicted, an invariant");
    assert_eq!(page.view()["violations"][0]["invariant"], "quorum_commits");
    see_whole(&page, ".account li:first-child");
    see_whole(&page, ".account li:last-child");

    page.push("Replay with the correct rule");
    page.reads(".disaster h2", "no harm is done");
    assert_eq!(
        page.eval("$$('[data-variant], [data-deviation]').length"),
        0
    );
    page.push("Replay with the broken rule");
    page.see("[data-variant=match-own-log]");

    page.push("Share");
    page.push("Ask a question");
    page.fill("[name=question]", "Is the commit safe?");
    page.fill("[aria-label='Answer 1']", "Yes");
    page.fill("[aria-label='Answer 2']", "No");
    page.click("[aria-label='Answer 2 is right']");
    page.push("Make the link");
    page.see("[data-way=Link] textarea");
    let reader = page.friend();
    reader.open(
        page.eval("$('[data-way=Link] textarea').value")
            .as_str()
            .unwrap(),
    );
    reader.see("[data-variant=match-own-log]");
    reader.click(".choices li:nth-child(2) button");
    reader.eval("void ($('quorum-scope').speed = 'max')");
    reader.see(".choices li:nth-child(2) .right");
}

#[test]
fn the_result_of_a_switch_names_its_rule_and_outlasts_its_steps() {
    let page = Page::still();
    page.push("Scenarios");
    page.click("dialog [data-what-if]");
    page.see("dialog.what-if");
    page.eval("$('[data-change=majority_quorum]').click()");
    page.click("dialog .primary:enabled");
    page.see(".disaster .account");
    page.reads("[data-rule-off]", "not the real Raft: half of the servers");
    let found = page.view();
    page.click(&page.named(".disaster button", "Close"));
    page.wait_until("!$('.account')");
    page.see(".room-panels:focus");
    assert_eq!(page.view(), found);

    page.push("Start again");
    page.see(".lamps[data-holds=true]");
    page.click(".more-menu > summary");
    page.click("[data-recent]");
    page.see(".lamps[data-holds=false]");
    assert_eq!(page.view()["time"], found["time"]);
}

#[test]
fn a_variant_without_a_disaster_can_be_run() {
    let page = Page::still();
    page.push("Scenarios");
    page.click("dialog [data-what-if]");
    page.see("dialog.what-if");
    page.eval("$('[data-change=next-index-from-one]').click()");
    page.click("dialog .primary:enabled");
    page.reads(".disaster .primary", "Run this cluster");
    // The search may end at any time. Its last words are longer, and Stop becomes Close.
    let places = "
        const place = () => JSON.stringify($('.disaster .primary').getBoundingClientRect());
        const texts = [$('.disaster p').firstChild, $$('.disaster .next button')[1].firstChild];
        const [old, before] = [texts.map(text => text.data), place()];
        [texts[0].data, texts[1].data] = [old[0].repeat(6), 'Close'];
        const after = place();
        [texts[0].data, texts[1].data] = old;
        return [before, after];";
    for width in [390, 1280] {
        page.resize(width, 800);
        let places = page.execute(places, &[]);
        assert_eq!(places[0], places[1], "{width}");
    }
    page.click(".disaster .primary");
    page.wait_until("$('quorum-scope').playing && !$('.disaster')");
    page.see("[data-variant=next-index-from-one]");
}

#[test]
fn a_rule_inside_a_server_leads_to_its_variant_and_to_the_prepared_example() {
    let page = Page::still();
    page.run("timeout S2");
    page.look_inside("S4");
    page.click("[data-go=next]");
    page.see("[data-rule=log_behind] [data-what-if]");
    page.eval("$('[data-rule=log_behind] [data-what-if]').click()");
    page.see("[data-change=longest-log-wins] :checked");
    page.click("dialog .primary");
    page.see(".account");
    page.click(&page.named(".disaster button", "Close"));
    page.push("Open the prepared example");
    page.reads(".lesson", "S1 is cut off with two uncommitted entries");
    page.see("[data-variant=longest-log-wins]");
}

#[test]
fn the_disaster_of_figure_8_fits_a_small_window_and_explains_its_commit() {
    let page = Page::still();
    page.resize(800, 580);
    page.push("Scenarios");
    page.click("dialog [data-what-if]");
    page.see("dialog.what-if");
    page.eval("$('[data-change=commit_only_own_term]').click()");
    page.click("dialog .primary:enabled");
    page.reads(".disaster [data-deviation]", "is of an older term");
    page.see(".lamps[data-holds=false]");
    assert_eq!(page.eval("$('.lower').checkVisibility()"), true);
    page.wait_until("$('.transport .command').getBoundingClientRect().right <= innerWidth");

    page.click(&page.named(".disaster button", "Close"));
    page.push("Show the causes");
    page.see(".explanation .causes li");
}
