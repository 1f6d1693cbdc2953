//! A figure plays numbered steps before its verdict, and a task notices a dead end.

use serde_json::json;

use super::embedded::Course;

const QUESTION: &str = r#"<pre><code class="language-quorumscope">show ring
start until leader committed 1 and caught up
ask "The leader crashes. Will there be another?"
choice "Yes" if leader because "{leader} has a majority."
choice "No" if no leader
run crash leader
until leader

servers 3
</code></pre>
<a id="link" data-quorum="crash leader">crash the leader</a>"#;

const STEP: &str = "$$('.cues button').findIndex(step => step.ariaCurrent === 'step')";
const RESULT: &str = "quorum-question >>> .result";

fn answered() -> Course {
    let page = Course::with(QUESTION);
    page.eval("$('quorum-question >>> li button').click()");
    page
}

#[test]
fn the_steps_play_one_by_one_mark_who_acts_and_end_in_the_verdict() {
    let page = answered();
    page.wait_until(
        "$('.news p')?.textContent.endsWith('crashes.') && $('.server.crashed.lit') !== null",
    );
    assert_eq!(page.text(RESULT), "Watch the figure.");
    page.wait_until(&format!("{STEP} === 1"));
    page.see("quorum-question >>> .right");
    assert_eq!(
        page.ask("[figure.playing, figure.holds('leader')]"),
        json!([false, true])
    );
    // Going back changes the picture, and leaves the verdict.
    page.click(".cues button");
    page.until("!figure.holds('leader')");
    page.press("ArrowRight");
    page.wait_until(&format!("{STEP} === 1"));
    page.press("ArrowLeft");
    page.wait_until(&format!("{STEP} === 0"));
    assert_eq!(page.text(RESULT), "You were right.");
}

#[test]
fn a_reader_who_takes_over_is_told_which_run_the_verdict_is_about() {
    let page = answered();
    page.see(".cues");
    page.ask("figure.run('crash S2')");
    page.see("quorum-question >>> .right");
    assert!(page.text(RESULT).contains("the run that you left"));
    assert_eq!(page.eval("$$('.cues').length"), 0);
}

#[test]
fn a_link_plays_steps_and_a_printed_page_has_a_picture_of_each() {
    let page = Course::with(QUESTION);
    page.eval("$('#link').click()");
    page.see(".cues");
    page.ask("await figure.skip()");
    let steps = page.eval("$$('.cues button').length");
    assert_eq!(page.eval("$$('.stills').length"), 0);
    page.eval("dispatchEvent(new Event('beforeprint'))");
    assert_eq!(
        page.eval(
            "$$('.stills > li').filter(still => still.querySelector('[data-server]')).length"
        ),
        steps
    );
    page.eval("dispatchEvent(new Event('afterprint'))");
    assert_eq!(page.eval("$$('.stills').length"), 0);
}

#[test]
fn with_reduced_motion_the_steps_are_still_pictures() {
    let page = Course::with(QUESTION);
    page.devtools(
        "Emulation.setEmulatedMedia",
        &json!({ "features": [{ "name": "prefers-reduced-motion", "value": "reduce" }] }),
    );
    page.eval("$('quorum-question >>> li button').click()");
    page.see(".stills");
    assert_eq!(
        page.eval("$$('.stills > li').length"),
        page.eval("$$('.cues button').length")
    );
    assert_eq!(page.ask("figure.playing"), false);
    // The pictures take no room from the live figure.
    page.see("quorum-question >>> .right");
    assert_eq!(page.eval("$('.run').offsetHeight"), 340);
}

#[test]
fn skipping_again_and_again_keeps_each_step_its_own_picture() {
    let page = Course::with(QUESTION);
    page.devtools(
        "Emulation.setEmulatedMedia",
        &json!({ "features": [{ "name": "prefers-reduced-motion", "value": "reduce" }] }),
    );
    // Yew reads this clock to decide when to pause a render, so it pauses wherever it can, as on a slow machine.
    page.eval("(time => { Date.now = () => time += 20 })(Date.now())");
    page.eval("setInterval(() => $('quorum-question >>> .skip')?.click(), 5)");
    page.eval("$('quorum-question >>> li button').click()");
    page.see("quorum-question >>> .right");
    page.see(".stills");
    assert_eq!(
        page.eval("$$('.stills > li > p').map(caption => caption.textContent)"),
        page.eval("$$('.cues button').map((step, at) => `${at + 1}. ${step.title}`)")
    );
}

#[test]
fn a_task_says_when_its_goal_is_out_of_reach_and_starts_again() {
    let page = Course::with(
        r#"<pre><code class="language-quorumscope">show ring
task "Crash S1 before any election."
until S1 crashed and S2 term = 0
lost "S3 is paused." if S3 paused
</code></pre>"#,
    );
    let lost = "quorum-question >>> .lost";
    for (line, reason) in [
        ("pause S3", "S3 is paused."),
        ("until S2 term 1", "The term of S2 is too high"),
    ] {
        page.ask(&format!("figure.run('{line}')"));
        page.see(lost);
        assert!(page.text(lost).contains(reason), "{}", page.text(lost));
        page.eval("$('quorum-question >>> .lost button').click()");
        page.wait_until(&format!(
            "$('{lost}') === null && $('quorum-scope').time === 0"
        ));
    }
}

#[test]
fn a_miss_brings_the_next_hint_before_its_time() {
    let page = Course::with(
        r#"<pre><code class="language-quorumscope">show ring
speed 1
task "Crash S1."
until S1 crashed
hint "Click S1." after 600s
</code></pre>"#,
    );
    page.ask("await figure.act('crash S2')");
    page.see("quorum-question >>> .hint");
    assert_eq!(page.text("quorum-question >>> .hint"), "Hint: Click S1.");
}

#[test]
fn a_slider_repeats_the_run_and_a_card_opens_its_servers_menu() {
    let page = Course::with(
        r#"<quorum-scope show="overlap" start="until client A idle" height="460">
        <script type="text/plain">protocol quorum-store
        client A put cart milk</script></quorum-scope>"#,
    );
    page.eval("$('input[name=read-quorum]').focus()");
    page.press("ArrowLeft");
    page.wait_until("$('.form').textContent.includes('1 + 2 ≤ 3')");
    page.click(".form [data-target=S2]");
    page.click("[role=menu] [data-command='crash S2']");
    page.wait_until("$('.form [data-target=S2]').textContent.includes('crashed')");
}
