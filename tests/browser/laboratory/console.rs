//! The console's field: typing, completion and history.

use crate::page::Page;

const FIELD: &str = "input[aria-label=Command]";
#[test]
fn a_line_is_run_and_shown() {
    let page = Page::still();
    page.type_line("crash S2");
    page.see("[data-server=S2][data-up=false]");
    assert_eq!(page.text(".transcript .done:last-child"), "crash S2");
    assert_eq!(field(&page), "");
}

#[test]
fn tab_completes_words_and_names() {
    let page = Page::still();
    page.press("/");
    page.wait_until("focused().getAttribute('aria-label') === 'Command'");
    page.write("cra");
    page.see("[role=option]");
    page.press("Tab");
    assert_eq!(field(&page).trim_end(), "crash");
    if !field(&page).ends_with(' ') {
        page.press("Space");
    }
    page.write("S4");
    page.press("Tab");
    page.press("Enter");
    page.see("[data-server=S4][data-up=false]");
}

#[test]
fn a_znode_that_exists_is_completed() {
    let (page, leader) = Page::led();
    page.run(&format!("client A open {leader}"));
    page.run("client A create /configuration x");
    page.advance(300);
    page.open_console();
    page.click(FIELD);
    page.write("client A delete /con");
    page.see("[role=option]");
    page.press("Tab");
    assert_eq!(field(&page).trim_end(), "client A delete /configuration");
}

#[test]
fn arrow_up_brings_back_what_was_run() {
    let page = Page::still();
    page.type_line("crash S1");
    page.type_line("restart S1");
    page.press("ArrowUp");
    page.wait_until(&format!("$('{FIELD}').value === 'restart S1'"));
    page.press("ArrowUp");
    page.wait_until(&format!("$('{FIELD}').value === 'crash S1'"));
    page.press("Enter");
    page.see("[data-server=S1][data-up=false]");
}

#[track_caller]
fn field(page: &Page) -> String {
    page.next_frame();
    let value = page.eval(&format!("$('{FIELD}').value"));
    value.as_str().unwrap_or_default().to_owned()
}
