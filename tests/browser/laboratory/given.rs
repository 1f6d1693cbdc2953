//! The state that a lecturer gives, edited in the log grid, and the answers that the console prints.

use serde_json::{Value, json};

use crate::page::{Page, server};

fn cell(name: &str) -> String {
    format!("form.given input[aria-label='{name}']")
}

fn terms(view: &Value, id: &str) -> Value {
    let log = server(view, id)["log"].as_array().unwrap();
    log.iter().map(|entry| entry["term"].clone()).collect()
}

#[test]
fn logs_are_typed_into_the_grid_and_the_run_starts_from_them() {
    let page = Page::still();
    page.pick("more-menu", "Edit the logs");
    page.see(&format!("{}:focus", cell("S1 entry 1")));
    for key in ["1", "ArrowRight", "1", "ArrowRight", "3", "ArrowDown", "1"] {
        page.press(key);
    }
    page.click("[aria-label='Add an entry to S2']");
    page.click("[aria-label='Add an entry to S2']");
    page.click("[aria-label='Remove the last entry of S2']");
    page.fill(&cell("S3 term"), "7");
    page.fill(&cell("S3 vote"), "3");
    page.press("Enter");
    page.see("[data-entry='S1:3'][data-term='3']");
    page.push("Share");
    let script = page.eval("$$('dialog textarea').map(field => field.value).join()");
    let lines = "given S1 log 1 1 3\ngiven S2 log 1 1\ngiven S3 term 7 vote S3\n";
    assert!(script.as_str().unwrap().contains(lines), "{script}");
    page.ask("cluster.seek(0)");
    assert_eq!(terms(&page.view(), "S2"), json!([1, 1]));
}

#[test]
fn a_state_that_cannot_arise_is_marked_in_its_cell_and_the_run_is_untouched() {
    let (page, _) = Page::led();
    page.advance(200);
    let before = page.view();
    page.pick("more-menu", "Edit the logs");
    page.fill(&cell("S2 entry 2"), "13");
    page.fill(&cell("S2 entry 3"), "2");
    page.see(&format!("{}[aria-invalid]", cell("S2 entry 3")));
    assert!(page.text("form.given .refusal").contains("never decrease"));
    page.see("form.given [type=submit]:disabled");
    page.press("Enter");
    page.press("Delete");
    page.see("form.given [type=submit]:enabled");
    page.press("Escape");
    page.see(".more-menu summary:focus");
    assert_eq!(page.view()["servers"], before["servers"]);
}

#[test]
fn the_console_runs_time_until_a_line_of_the_shell_is_answered() {
    let (page, _) = Page::led();
    page.run("client A");
    page.advance(200);
    page.type_line("ls /");
    page.see(".transcript .done:last-child samp");
    assert_eq!(page.text(".transcript samp"), "[zookeeper]");
    page.see("[aria-label=Playback] [aria-label=Play]");
}

#[test]
fn loading_a_state_that_cannot_arise_leaves_the_run_alone() {
    let (page, _) = Page::led();
    let before = page.view();
    let error = page.ask(
        "(() => { try { cluster.load('servers 3\\ngiven S1 log 2 1'); } catch (error) { return String(error); } })()",
    );
    let place = "line 2, column 16: entry 2 of S1 has term 1";
    assert!(error.as_str().unwrap().contains(place), "{error}");
    assert_eq!(page.view(), before);
}

#[test]
fn typed_logs_stay_in_my_runs_when_another_run_replaces_them() {
    let page = Page::still();
    page.pick("more-menu", "Edit the logs");
    page.fill(&cell("S1 entry 1"), "3:y=7");
    page.press("Enter");
    page.see("[data-entry='S1:1'][aria-label*='y = 7']");
    page.push("Start again");
    page.wait_until("!$('[data-entry]')");
    page.click(".more-menu > summary");
    page.click("[data-recent]");
    page.see("[data-entry='S1:1'][aria-label*='y = 7']");
}

#[test]
fn one_choice_in_settings_gives_raft_as_in_the_paper() {
    let page = Page::still();
    page.push("Settings");
    page.choose("dialog select[name=paper]", "on");
    page.wait_until("$('dialog [name=fast-backtracking]').value === 'off'");
    page.click("dialog [type=submit]");
    page.wait_until(
        "$('quorum-scope').script.includes('set no-op off\\nset fast-backtracking off')",
    );
}

#[test]
fn logs_that_are_being_typed_survive_other_settings_until_they_are_cancelled() {
    let page = Page::still();
    page.pick("more-menu", "Edit the logs");
    page.fill(&cell("S1 entry 1"), "3:y=7");
    page.push("Settings");
    page.fill("dialog [name=seed]", "77");
    page.click("dialog [type=submit]");
    page.wait_until("!$('dialog.settings, form.settings')");
    page.push("Start from here");
    page.see("[data-entry='S1:1'][aria-label*='y = 7']");
    page.wait_until("$('quorum-scope').script.includes('seed 77')");

    page.pick("more-menu", "Edit the logs");
    page.fill(&cell("S1 entry 1"), "3:y=8");
    page.press("Escape");
    page.wait_until("!$('form.given')");
    page.pick("more-menu", "Edit the logs");
    page.wait_until("$$('form.given input').some(cell => cell.value === '3:y=8')");
    page.push("Cancel");
    page.pick("more-menu", "Edit the logs");
    page.push("Start from here");
    page.wait_until("!$('form.given')");
    page.see("[data-entry='S1:1'][aria-label*='y = 7']");
}

#[test]
fn a_form_submits_what_was_typed_right_after_a_slow_frame() {
    let page = Page::still();
    page.pick("more-menu", "Edit the logs");
    page.see("form.given");
    // Yew yields to a timer after 16 ms by `Date.now`. A busy browser handles all input before that timer.
    page.execute(
        "let now = Date.now();
        Date.now = () => (now += 20);
        const schedule = setTimeout;
        window.setTimeout = (handler, delay) => schedule(handler, delay === 0 ? 3000 : delay);",
        &[],
    );
    page.push("Settings");
    page.fill("dialog [name=seed]", "77");
    page.press("Enter");
    page.wait_until("!$('form.settings')");
    assert_eq!(
        page.eval("$('quorum-scope').script.includes('seed 77')"),
        true
    );

    page.pick("more-menu", "Edit the logs");
    page.fill(&cell("S1 entry 1"), "3:y=7");
    page.press("Enter");
    page.see("[data-entry='S1:1'][aria-label*='y = 7']");
}

#[test]
fn a_half_typed_setting_survives_a_redraw_and_reaches_the_editor_through_a_replay() {
    let page = Page::still();
    page.pick("more-menu", "Edit the logs");
    page.fill(&cell("S1 entry 1"), "3:y=7");
    page.push("Settings");
    page.fill("dialog [name=seed]", "7");
    page.advance(1);
    page.write("8");
    assert_eq!(page.eval("$('dialog [name=seed]').value"), "78");
    page.push("Play the same actions again");
    page.wait_until("!$('form.settings')");
    page.push("Start from here");
    page.see("[data-entry='S1:1'][aria-label*='y = 7']");
    page.wait_until("$('quorum-scope').script.includes('seed 78')");
}
