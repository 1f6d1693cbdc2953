//! The console: what it runs, and what it says about what it cannot run.

use super::page::{Page, client, server, znode};

const REFUSED: &str = ".transcript .refused:last-child [role=alert]";

#[test]
fn a_refused_line_is_shown_with_the_place_and_what_was_expected_there() {
    let (mut page, _) = Page::led();
    page.run("client A");
    page.run("crash S5");
    for (line, place, said) in [
        ("crsh S1", Some(1), "unknown command \"crsh\""),
        ("crash S9", Some(7), "expected a server (S1 to S5)"),
        (
            "crash S1 now",
            Some(10),
            "the end of the line, found \"now\"",
        ),
        ("cut S1", Some(7), "found the end of the line"),
        ("cut S1 S1", Some(8), "S1 is named twice"),
        ("client A create app", Some(17), "expected a path"),
        ("disk S1 fast", Some(9), "expected a duration"),
        ("client A create /a//b", None, "must not be empty"),
        ("client A create /app/", None, "must not end with /"),
        ("crash S5", None, "S5 is down already"),
        ("restart S1", None, "S1 is up"),
    ] {
        let before = page.view();
        page.type_line(line);
        let last = ".transcript li:last-child.refused";
        assert_eq!(page.text(&format!("{last} code")), line);
        if let Some(column) = place {
            let caret = page.text(&format!("{last} .caret"));
            assert_eq!(caret.find('^'), Some(column - 1), "{line}");
        }
        let text = page.text(REFUSED);
        assert!(text.contains(said), "{line}: {text}");
        assert_eq!(page.view(), before, "{line}");
    }
}

#[test]
fn the_place_of_a_mistake_is_marked() {
    let mut page = Page::still();
    page.type_line("crash S1 now");
    let caret = page.text(".transcript .refused:last-child .caret");
    assert_eq!(caret.find('^'), Some("crash S1 ".len()));
}

#[test]
fn an_operation_on_an_expired_session_is_refused_and_the_cluster_untouched() {
    let (mut page, leader) = Page::led();
    page.run(&format!("client A open {leader}"));
    page.advance(200);
    page.run("client A kill");
    page.advance(3_000);
    let before = page.view();
    page.type_line("client A get /");
    assert!(page.text(REFUSED).contains('A'));
    assert_eq!(page.view(), before);
}

#[test]
fn the_console_drives_clients() {
    let (mut page, leader) = Page::led();
    page.type_line(&format!("client B open {leader}"));
    page.type_line("client B create /app \"two words\"");
    page.advance(300);
    let view = page.view();
    let operations = client(&view, "B")["operations"].clone();
    assert_eq!(operations[0]["ok"], true);
    let servers = view["servers"].as_array().unwrap().len();
    assert_eq!(znode(&view, "/app").unwrap()["data"], "two words");
    assert_eq!(servers, 5);
    assert_eq!(server(&view, &leader)["role"], "leader");
}
