//! The keys, which are those of older Raft pages.

use crate::page::Page;

#[test]
fn no_key_acts_behind_a_dialog_or_a_popover() {
    const STATE: &str =
        "[cluster.script, cluster.time, cluster.playing, !$('.console'), !$('.ring :focus')]";
    let (page, _) = Page::led();
    page.run("request leader");
    let before = page.ask(STATE);
    for (opener, text) in [
        ("button.share", "dialog h2"),
        (".split-menu summary", ".split-menu legend"),
    ] {
        page.click(opener);
        page.click(text);
        for key in [
            "r",
            "Space",
            ".",
            "/",
            "2",
            "ArrowLeft",
            "PageDown",
            "Control+z",
        ] {
            page.press(key);
            assert_eq!(page.ask(STATE), before, "{key} in {text}");
        }
        page.press("Escape");
        page.wait_until("!$('dialog, .popover[open]')");
    }
    page.press(".");
    page.wait_until("$('quorum-scope').playing");
}

#[test]
fn a_search_field_gets_the_focus_when_it_opens() {
    let page = Page::still();
    page.click(".scenario button");
    page.see("dialog [type=search]:focus");
    page.write("restriction");
    page.wait_until("$('[data-scenario=forget-leader-behind]') && !$('[data-scenario=znodes]')");
    page.push("Close");
    page.push("Every event");
    page.unfold("Filter");
    page.see(".filter [type=search]:focus");
}

#[test]
fn a_slash_goes_to_the_console_and_escape_back_to_the_page() {
    let page = Page::still();
    page.press("/");
    page.wait_until("focused().getAttribute('aria-label') === 'Command'");
    page.write("c");
    page.see("[role=option]");
    assert!(page.view()["clients"].as_array().unwrap().is_empty());
    page.press("Escape");
    page.wait_until("$('[role=option]') === null");
    assert_eq!(page.eval("focused().tagName"), "INPUT");
    page.press("Escape");
    page.wait_until("focused().tagName !== 'INPUT'");
    page.press("Space");
    page.wait_until("$('quorum-scope').playing");
}

#[test]
fn keys_of_menus_buttons_and_fields_do_not_reach_the_host_page() {
    let page = crate::figures::embedded::Course::with(
        "<script>heard = []; for (const type of ['keydown', 'keypress', 'keyup']) addEventListener(type, event => heard.push(`${type} ${event.key}`))</script>
         <quorum-scope show=ring></quorum-scope><pre class=quorumscope>ask \"Who?\"\nchoice \"S1\" if S1 leader</pre>",
    );
    let leaked = |keys: &[&str]| {
        for key in keys {
            page.press(key);
        }
        page.eval("heard.splice(0).join()")
    };
    page.click("[data-server=S1]");
    page.wait_until("focused().role === 'menuitem'");
    assert_eq!(
        leaked(&["ArrowLeft", "ArrowRight", "ArrowDown", "ArrowUp", "Space"]),
        ""
    );
    page.see("[data-server=S1][data-up=false]");
    assert_eq!(leaked(&["Space", "ArrowLeft"]), "");
    page.click("[data-server=S2]");
    page.click("[role=menu] [data-command='crash S2']");
    assert_eq!(leaked(&["Space", "ArrowLeft"]), "");
    assert_eq!(leaked(&["PageUp"]), "keydown PageUp,keyup PageUp");
    for control in [".bar .play", ".bar [role=slider], .bar [type=range]"] {
        page.eval(&format!("$('{control}').focus()"));
        assert_eq!(leaked(&["ArrowLeft", "Space"]), "", "{control}");
    }
    page.eval("$('quorum-question >>> button').focus()");
    assert_eq!(leaked(&["Space"]), "");
    // The laboratory hides Console while a run without commands plays, as the question's may still do.
    page.ask("figure.pause()");
    page.ask("figure.show = 'laboratory'");
    page.click("button.command");
    page.click("input[aria-label=Command]");
    assert_eq!(leaked(&["f", "Space", "ArrowLeft"]), "");
    assert_eq!(page.eval("focused().value"), "f ");
    page.eval("focused().blur()");
    assert_eq!(leaked(&["ArrowLeft"]), "keydown ArrowLeft,keyup ArrowLeft");
}
