//! Figures in pages of text, as a student and a lecturer meet them.

use quorumscope_tests::browser::{Browser, Scheme, Screen, Site};
use serde_json::{Value, json};

/// A course page with this body, in a browser.
pub(crate) struct Course {
    browser: Browser,
    _site: Site,
}

impl std::ops::Deref for Course {
    type Target = Browser;

    fn deref(&self) -> &Browser {
        &self.browser
    }
}

impl Course {
    #[track_caller]
    pub(crate) fn with(body: &str) -> Self {
        Self::headed("", body)
    }

    /// The same with something in its head.
    #[track_caller]
    fn headed(head: &str, body: &str) -> Self {
        let html = format!(
            r#"<!doctype html><html lang="en"><meta charset="utf-8"><title>Course</title>
            <link rel="icon" href="icon.svg">{head}<script type="module" src="quorum-scope.js"></script><body>{body}"#
        );
        let site = Site::dist_below("", &[("/course.html", &html)]);
        let browser = Browser::start(&site);
        browser.open("course.html");
        browser.wait_until(
            "$$('quorum-scope').length > 0 && $$('quorum-scope').every(one => one.dataset.ready !== undefined)",
        );
        Self {
            browser,
            _site: site,
        }
    }

    /// What an expression gives, with the first figure as `figure`.
    #[track_caller]
    pub(crate) fn ask(&self, expression: &str) -> Value {
        let script = format!("const figure = $('quorum-scope'); return ({expression});");
        self.execute(&script, &[])
    }

    /// Waits until an expression about the first figure holds.
    #[track_caller]
    pub(crate) fn until(&self, expression: &str) {
        self.wait_until(&format!("(figure => {expression})($('quorum-scope'))"));
    }
}

pub(crate) const ROLES: &str = "figure.view().servers.map(server => server.role)";

#[test]
fn a_figure_stands_at_its_start_until_it_is_played_and_returns_there() {
    let page = Course::with(r#"<quorum-scope start="until leader" seed="5"></quorum-scope>"#);
    let start = page.ask("figure.time");
    assert_eq!(page.ask("figure.playing"), json!(false));
    assert_eq!(page.ask(ROLES)[0], "leader");
    page.click("[data-server=S1]");
    page.click("[data-command='crash S1']");
    page.until("figure.time > 70");
    assert_eq!(page.ask(ROLES)[0], "crashed");
    page.click(".bar .again");
    page.until("!figure.playing");
    assert_eq!(page.ask("figure.time"), start);
    assert_eq!(page.ask(ROLES)[0], "leader");
}

const LINKS: &str = r##"
    <p>First <a id="early" data-quorum="crash S2">crash S2</a>.</p>
    <quorum-scope id="one" start="until leader" seed="5" show="ring"></quorum-scope>
    <quorum-scope id="two" show="ring" seed="5"></quorum-scope>
    <p><a id="named" href="#one" data-quorum="crash leader">Crash the leader</a>,
    <a id="last" data-quorum="crash S3">crash S3</a>,
    <a id="again" href="#one" data-quorum="again">start again</a>,
    <a id="seed" href="#one" data-quorum="seed next">other timers</a>,
    <a id="wrong" href="#one" data-quorum="restart S4">restart S4</a>,
    <a id="lost" href="#three" data-quorum="crash S1">elsewhere</a>.</p>"##;

#[test]
fn a_link_acts_in_the_figure_that_it_means() {
    let page = Course::with(LINKS);
    let up = |figure: &str, server: &str| {
        format!(
            "$('#{figure}').view().servers.find(server => server.id === '{server}').up === false"
        )
    };
    page.click("#named");
    page.wait_until(&up("one", "S1"));
    page.wait_until("$('#one').playing");
    page.click("#last");
    page.wait_until(&up("two", "S3"));
    page.click("#early");
    page.wait_until(&up("one", "S2"));
    page.click("#again");
    page.wait_until("$('#one').view().servers.every(server => server.up)");
    page.click("#seed");
    page.wait_until("$('#one').view().seed === 6");
}

#[test]
fn a_link_that_cannot_act_says_why_beside_it() {
    let page = Course::with(LINKS);
    page.click("#wrong");
    page.see("#wrong + [role=alert]");
    assert!(page.text("#wrong + [role=alert]").contains("S4"));
    page.click("#lost");
    assert!(page.text("#lost + [role=alert]").contains("#three"));
    page.hover("#named");
    page.see("#one >>> .lit[data-server=S1]");
}

#[test]
fn markdown_becomes_a_figure_and_a_link_that_acts() {
    let page = Course::with(
        r##"<pre><code class="language-quorumscope">id three
show ring
height 300
start until leader
caption "Three followers wait."

quorumscope 1
servers 3
</code></pre><p><a href="#three:%20crash%20leader">Crash the leader</a></p>"##,
    );
    assert_eq!(page.ask("figure.view().servers.length"), 3);
    assert_eq!(page.ask("figure.id"), "three");
    page.see("quorum-scope >>> .caption:not([hidden])");
    assert_eq!(page.ask("$('pre').checkVisibility()"), false);
    page.click("p a");
    page.until("figure.view().servers.some(server => !server.up)");
    page.execute(
        "const later = document.createElement('pre');
         later.innerHTML = '<code class=\"language-quorumscope\">quorumscope 1\\nservers 4</code>';
         document.body.append(later);",
        &[],
    );
    page.wait_until("$$('quorum-scope')[1]?.dataset.ready === ''");
    assert_eq!(
        page.ask("$$('quorum-scope')[1].view().servers.length"),
        json!(4)
    );
}

#[test]
fn a_link_closes_the_menu_of_its_figure() {
    let page = Course::with(LINKS);
    page.click("#one >>> [data-server=S2]");
    page.wait_until("$('#one >>> .menu') !== null");
    page.click("#named");
    page.wait_until("$('#one >>> .menu') === null");
}

#[test]
fn a_click_on_a_message_of_a_figure_cuts_its_link() {
    let page = Course::with(
        r#"<quorum-scope show="ring" seed="5" start="until S1 candidate"></quorum-scope>"#,
    );
    page.ask("figure.advance(3)");
    page.click("quorum-scope >>> [data-message][data-to=S2]");
    page.see("quorum-scope >>> [data-link='S1-S2'][data-cut=both]");
    assert_eq!(page.eval("$$('quorum-scope >>> [role=menu]').length"), 0);
}

#[test]
fn a_tip_goes_when_the_pointer_leaves_or_the_page_is_scrolled() {
    let page = Course::with(
        r#"<p id="above">Text</p><quorum-scope show="ring log" start="until leader committed 1"></quorum-scope><p style="height: 200vh"></p>"#,
    );
    for (thing, tip) in [
        ("[data-server=S1]", ".tip"),
        ("[data-entry='S1:1']", ".pointer-note"),
    ] {
        for leave in ["hover", "scroll"] {
            page.hover(thing);
            page.see(tip);
            if leave == "hover" {
                page.hover("#above");
            } else {
                page.ask("scrollBy(0, 600)");
            }
            page.wait_until(&format!("$('{tip}') === null"));
            if leave == "scroll" {
                // The page comes back under the pointer, which has not moved.
                page.ask("scrollTo(0, 0)");
                page.wait_until(&format!(
                    "$(\"{thing}:hover\") !== null && await afterFrames(2)"
                ));
                assert_eq!(page.eval(&format!("$('{tip}')")), Value::Null);
            }
            page.ask("scrollTo(0, 0)");
            page.hover("#above");
        }
    }
}

#[test]
fn the_tab_key_goes_through_a_figure_without_losing_its_way() {
    let page = Course::with(
        r#"<quorum-scope show="ring time log" height="700" start="until client A idle"><script type="text/plain">
        until leader
        client A open leader
        until client A connected
        </script></quorum-scope>"#,
    );
    page.ask("$('[data-client=A]').focus()");
    for _ in 0..20 {
        page.press("Tab");
        page.eval("await new Promise(requestAnimationFrame)");
        assert_eq!(
            page.eval("document.activeElement?.localName"),
            "quorum-scope"
        );
        if page.eval("focused().className") == "lab" {
            return;
        }
    }
    panic!("the last stop was never reached");
}

#[test]
fn the_bar_of_a_figure_as_high_as_the_window_is_in_sight() {
    let page = Course::with(r#"<quorum-scope show="ring" height="800"></quorum-scope>"#);
    page.until(
        "figure.shadowRoot.querySelector('.bar').getBoundingClientRect().bottom <= innerHeight",
    );
}

#[test]
fn on_a_phone_a_figure_still_leads_to_the_full_screen_and_the_laboratory() {
    let site = Site::dist_below("", &[("/course.html", PHONE)]);
    let browser = Browser::start(&site);
    browser.show_on(Screen::PHONE, Scheme::Light);
    browser.open("course.html");
    browser.wait_until("$('quorum-scope')?.dataset.ready === ''");
    for part in [".play", ".again", ".tape", ".fill", ".lab"] {
        browser.see(&format!("quorum-scope >>> .bar {part}"));
    }
    let inside = "$$('quorum-scope >>> .bar > *').every(part => part.getBoundingClientRect().right <= innerWidth)";
    assert_eq!(browser.eval(inside), json!(true));
    assert_eq!(
        browser.eval("$('quorum-scope >>> .bar .tape').offsetWidth >= 60"),
        json!(true)
    );
}

const PHONE: &str = r#"<!doctype html><html lang="en"><meta name="viewport" content="width=device-width"><title>Course</title>
<link rel="icon" href="icon.svg"><script type="module" src="quorum-scope.js"></script><quorum-scope show="ring"></quorum-scope>"#;

#[test]
fn a_mistyped_option_is_the_only_mistake_that_is_named() {
    for (head, said) in [
        (
            "show ring\nhight 300\nstart until leader\nservers 3",
            "Did you mean height?",
        ),
        (
            "show ring\nstart until leader\nhight 300\n\nservers 3\nuntil leader",
            "Did you mean height?",
        ),
        ("sho: ring\nheight: 300\n\nservers 3", "Did you mean show?"),
        ("colour red\nservers 3", "It has show"),
    ] {
        let page = Course::with(&format!(
            "<pre><code class=\"language-quorumscope\">{head}</code></pre>"
        ));
        page.see(".notice");
        assert!(
            page.text(".notice").contains(said),
            "{head}: {}",
            page.text(".notice")
        );
        assert_eq!(page.eval("$$('.notice').length"), 1, "{head}");
        assert_eq!(page.ask("figure.view().servers.length"), 3, "{head}");
    }
}

#[test]
fn attributes_take_effect_later_or_are_refused() {
    let page = Course::with(r#"<quorum-scope servers="3"></quorum-scope>"#);
    page.ask("(figure.servers = 4, figure.speed = 1)");
    page.until("figure.view().servers.length === 4");
    page.ask("figure.setAttribute('show', 'ring story')");
    page.see(".feed");
    page.ask("figure.setAttribute('servers', 'many')");
    page.see(".notice");
    assert!(page.text(".notice").contains("servers=many"));
    assert_eq!(page.ask("figure.view().servers.length"), 4);
}

#[test]
fn what_an_author_mistypes_is_named_in_place() {
    for (figure, said) in [
        (
            r#"<quorum-scope show="rign"></quorum-scope>"#,
            "Did you mean ring?",
        ),
        (
            r#"<quorum-scope strat="until leader"></quorum-scope>"#,
            "Did you mean start?",
        ),
        (
            "<pre><code class=\"language-quorumscope\">shwo ring\nheight 300\n\nservers 3</code></pre>",
            "Did you mean show?",
        ),
        ("<pre class=quorumscope>// note\nshow ring</pre>", "line 1"),
        (
            r#"<quorum-scope height="50"></quorum-scope>"#,
            "at least 200",
        ),
        (
            r#"<quorum-scope speed="fast"></quorum-scope>"#,
            "speed=fast",
        ),
        (
            "<quorum-scope>quorumscope 1 <p>servers 3</p></quorum-scope>",
            "script type=",
        ),
    ] {
        let page = Course::with(figure);
        page.see(".notice");
        assert!(page.text(".notice").contains(said), "{figure}");
    }
}

#[test]
fn six_figures_are_one_download_and_only_those_in_sight_play() {
    let figure = r#"<quorum-scope height="400" speed="0.1" autoplay></quorum-scope>"#;
    let page = Course::with(&figure.repeat(6));
    page.until("figure.time > 20");
    assert_eq!(page.eval("$$('quorum-scope').at(-1).time"), json!(0));
    let mut asked = page.requests();
    asked.sort();
    assert!(asked.len() > 4, "{asked:#?}");
    let twice = asked.windows(2).find(|pair| pair[0] == pair[1]);
    assert_eq!(twice, None);
}

#[test]
fn keys_belong_to_the_figure_while_the_focus_is_in_it() {
    let page = Course::with(
        "<script>heard = []; addEventListener('keydown', event => heard.push(event.key))</script>
         <quorum-scope></quorum-scope>",
    );
    page.press("Space");
    page.ask("$('[data-server=S1]').focus()");
    page.press("Space");
    page.until("figure.playing");
    page.press("ArrowLeft");
    page.until("!figure.playing");
    page.press("Escape");
    page.wait_until("focused() === document.body");
    page.press("ArrowRight");
    assert_eq!(page.eval("heard"), json!([" ", "ArrowRight"]));
}

#[test]
fn a_strict_policy_leaves_the_figure_whole() {
    let page = Course::headed(
        r#"<meta http-equiv="Content-Security-Policy" content="default-src 'self'; script-src 'self' 'wasm-unsafe-eval'">"#,
        r#"<quorum-scope show="ring log tree story" height="700" start="until leader"></quorum-scope>"#,
    );
    page.click(".bar .play");
    page.until("figure.time > 80");
    page.ask("figure.setAttribute('show', 'laboratory')");
    page.see(".room-panels");
    // The browser logs every violation, and an error that is logged fails the test.
}

#[test]
fn a_figure_that_nobody_sees_stands_still() {
    let page = Course::with(
        "<details open><summary>More</summary><quorum-scope speed=\"0.1\"></quorum-scope></details>",
    );
    page.ask("figure.play()");
    page.until("figure.time > 0");
    for (hide, show) in [
        (
            "figure.style.visibility = 'hidden'",
            "figure.style.visibility = ''",
        ),
        ("figure.style.opacity = 0", "figure.style.opacity = ''"),
        ("$('details').open = false", "$('details').open = true"),
    ] {
        page.ask(hide);
        page.wait_until_time_stands();
        let time = page.ask("figure.time");
        page.ask(show);
        page.until(&format!("figure.time > {time}"));
    }
}

#[test]
fn paper_shows_the_start_and_the_screen_goes_on_as_it_was() {
    let page = Course::with(r#"<quorum-scope start="until leader" seed="5"></quorum-scope>"#);
    page.ask("figure.run('crash leader')");
    page.ask("await figure.advance(200)");
    let time = page.ask("figure.time");
    page.ask("dispatchEvent(new Event('beforeprint'))");
    page.see("[data-server=S1][data-role=leader]");
    page.ask("dispatchEvent(new Event('afterprint'))");
    page.see("[data-server=S1][data-up=false]");
    assert_eq!(page.ask("figure.time"), time);
}

#[test]
fn a_figure_that_cannot_start_shows_a_picture_and_says_why() {
    let site = Site::dist_below(
        "/there",
        &[(
            "/course.html",
            r#"<!doctype html><link rel="icon" href="data:,"><script>delete window.WebAssembly</script>
               <script type="module" src="there/quorum-scope.js"></script><quorum-scope servers="3"></quorum-scope>"#,
        )],
    );
    let browser = Browser::start(&site);
    browser.open("course.html");
    browser.see(".failed[role=alert]");
    assert_eq!(browser.eval("$$('.still circle').length"), 3);
    let errors = browser.errors();
    assert!(
        errors.iter().any(|error| error.contains("current browser")),
        "{errors:?}"
    );
}

#[test]
fn a_frame_takes_settings_from_its_address_and_tells_its_height() {
    let page = Course::with(
        "<script>addEventListener('message', event => heights = event.data.height)</script>
         <quorum-scope></quorum-scope>
         <iframe src=\"embed.html?servers=3&show=ring&caption=Three\" width=\"600\" height=\"380\"></iframe>",
    );
    page.wait_until("window.heights > 300");
    let inner = "$('iframe').contentDocument.querySelector('quorum-scope')";
    page.wait_until(&format!("{inner}.dataset.ready === ''"));
    assert_eq!(
        page.eval(&format!("{inner}.view().servers.length")),
        json!(3)
    );
}

#[test]
fn a_link_that_acts_scrolls_the_element_around_its_figure() {
    let page = Course::with(
        r#"<main style="height: 90vh; overflow: auto"><quorum-scope show="ring" start="until leader"></quorum-scope>
        <p style="height: 2000px"></p><button data-quorum="crash leader">Crash</button></main>"#,
    );
    page.click("[data-quorum]");
    page.until("figure.getBoundingClientRect().top >= 0");
}

#[test]
fn forms_work_in_a_sandbox_that_forbids_them() {
    // The test can look only into a frame of its own origin.
    let page = Course::with(
        r#"<iframe sandbox="allow-scripts allow-same-origin" width="1200" height="700" src="embed.html?show=laboratory&paused"></iframe>
        <quorum-scope></quorum-scope>"#,
    );
    let inner = "frames[0].document.querySelector('quorum-scope')";
    page.wait_until(&format!("{inner}?.dataset.ready === ''"));
    let call = |selector: &str, method: &str| {
        let part = format!("{inner}.shadowRoot.querySelector('{selector}')");
        page.wait_until(&format!("{part} !== null"));
        page.eval(&format!("{part}.{method}()"));
    };
    call(".transport .command", "click");
    call(".prompt input", "focus");
    page.write("crash S1");
    page.press("Enter");
    page.wait_until(&format!("{inner}.script.includes('crash S1')"));
    call(".kept .add", "click");
    call(".node-acts [type=submit]", "click");
    page.wait_until(&format!("{inner}.script.includes('create')"));
}

#[test]
fn the_first_page_shows_a_request_in_every_log() {
    let page = crate::page::Page::at("index.html");
    page.click("[data-act=request]");
    page.advance(300);
    page.wait_until("$$('.entry.committed:not(.minor)').filter(entry => entry.ariaLabel.includes('x = 1')).length === 5");
}
