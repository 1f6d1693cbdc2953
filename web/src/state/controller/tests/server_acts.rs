//! The bar of acts that a click on a server shows.

use super::page::Page;

#[test]
fn the_story_stays_until_the_reader_looks_inside() {
    let mut page = Page::at("?paused&seed=5");
    page.advance(600);
    page.click("[data-server=S1]");
    page.click("[data-near='request S1']");
    page.advance(200);
    page.reads(".happened", "x = 1");
    page.click("[data-server=S3]");
    page.click("[data-near='timeout S3']");
    page.advance(1);
    page.see("[data-server=S3][data-role=candidate]");
    page.lacks(".inspector, .thumb-acts");

    page.click("[data-act=inside]");
    page.see(".inside-server[data-target=S3]");
    page.click("[data-server=S1]");
    page.see(".inside-server[data-target=S1]");
    page.press("Escape");
    page.see(".happened");
    page.context_click("[data-server=S2]");
    page.push("Inspect");
    page.see(".inside-server[data-target=S2]");
}

#[test]
fn a_program_finds_every_command_of_a_server_that_it_has_clicked() {
    let (mut page, _) = Page::led();
    page.click("[data-server=S2]");
    page.see("[data-command='disk S2 full']");
    page.click("[data-command='pause S2']");
    page.see("[data-server=S2][data-paused=true]");
    page.click("[data-command='crash S2']");
    page.see("[data-server=S2][data-up=false]");
}
