//! Pages written for the first release, older browsers, and other scripts on the same page.

use crate::figures::embedded::Course;
use crate::page::Page;
use quorumscope_tests::browser::{Scheme, Screen, Site};
use serde_json::json;

/// The only server loses a committed entry.
const VIOLATING: &str = "servers 1\nuntil leader committed 1\ncrash S1\nwipe S1\nrestart S1";

const LISTEN: &str = "
    window.heard = {};
    window.figure = document.createElement('quorum-scope');
    for (const type of ['ready', 'change', 'violation', 'error']) {
        figure.addEventListener(type, event => heard[type] = [event.bubbles, ...Object.keys(event.detail)]);
    }
    document.body.append(figure);
    await figure.ready.catch(() => {});
";

#[test]
fn events_also_arrive_under_their_short_names_and_do_not_bubble() {
    let page = Course::with("<quorum-scope></quorum-scope>");
    page.execute(LISTEN, &[]);
    page.execute(
        "figure.load(arguments[0]); await figure.advance(3000)",
        &[json!(VIOLATING)],
    );
    let expected = json!({
        "ready": [false],
        "change": [false, "time", "playing", "run", "disaster"],
        "violation": [false, "time", "invariant", "what"],
    });
    page.wait_until("heard.violation");
    assert_eq!(page.eval("heard"), expected);
}

#[test]
fn a_failed_start_sends_error() {
    let page = crate::hosts::Course::new(|_| {});
    page.open("plain.html");
    page.execute("delete window.WebAssembly", &[]);
    page.execute(LISTEN, &[]);
    assert_eq!(page.eval("heard"), json!({ "error": [false, "message"] }));
    assert!(page.errors().concat().contains("needs WebAssembly"));
}

#[test]
fn placeholders_themes_and_members_of_the_first_release_work() {
    let page = Course::with("<quorum-scope theme=system>servers 3\n<p>Loading…</p></quorum-scope>");
    let found = "[figure.view().servers.length, figure.hasAttribute('ready'), new URL(figure.scenarios).pathname,
        $('.scope').dataset.theme, $('quorum-scope p').checkVisibility()]";
    assert_eq!(
        page.ask(found),
        json!([3, true, "/scenarios/", "system", false])
    );
}

#[test]
fn the_address_sets_the_theme() {
    let page = Page::at("laboratory.html?paused&theme=dark");
    assert_eq!(page.eval("$('.scope').dataset.theme"), "dark");
}

#[test]
fn no_built_file_needs_light_dark_or_unprefixed_user_select() {
    for entry in std::fs::read_dir(Site::built()).unwrap() {
        let path = entry.unwrap().path();
        if path
            .extension()
            .is_some_and(|it| it == "css" || it == "js" || it == "html")
        {
            let text = std::fs::read_to_string(&path).unwrap();
            let count = |pattern| text.matches(pattern).count();
            assert_eq!(count("light-dark("), 0, "{}", path.display());
            assert_eq!(
                count("user-select"),
                2 * count("-webkit-user-select"),
                "{}",
                path.display()
            );
        }
    }
}

#[test]
fn pages_figures_and_still_pictures_have_light_and_dark_colours() {
    const LIGHT: &str = "rgb(28, 34, 48)";
    const DARK: &str = "rgb(233, 230, 221)";
    let page = Page::at("index.html");
    // A quick build draws no still pictures, so this line stands for one.
    let picture =
        "<svg><line id=ink stroke='var(--if-light,#1c2230) var(--if-dark,#e9e6dd)'/></svg>";
    page.execute(
        "document.body.insertAdjacentHTML('beforeend', arguments[0])",
        &[json!(picture)],
    );
    let inks = "[getComputedStyle(document.body).color, getComputedStyle($('#ink')).stroke, getComputedStyle($('.scope')).color]";
    for (scheme, ink) in [(Scheme::Light, LIGHT), (Scheme::Dark, DARK)] {
        page.show_on(Screen::DESKTOP, scheme);
        for (theme, figure) in [("light", LIGHT), ("dark", DARK), ("system", ink)] {
            page.ask(&format!("cluster.theme = '{theme}'"));
            assert_eq!(page.eval(inks), json!([ink, ink, figure]), "{theme}");
        }
    }
}

#[test]
fn classic_scripts_declare_no_globals() {
    let page = Page::blank();
    page.open("index.html");
    let chapter = page.eval("$('li[data-chapter] a').href");
    for address in ["index.html", "embed.html", chapter.as_str().unwrap()] {
        page.open(address);
        let lexical = page.devtools("Runtime.globalLexicalScopeNames", &json!({}));
        assert_eq!(lexical["names"], json!([]), "{address}");
        // `var` and `function` make properties that are writable and cannot be deleted.
        let declared = "Object.entries(Object.getOwnPropertyDescriptors(window)).filter(([, it]) => it.writable && !it.configurable).map(([name]) => name)";
        assert_eq!(page.eval(declared), json!([]), "{address}");
    }
}
