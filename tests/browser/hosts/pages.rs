//! Pages that people write themselves, and pages that only take a frame.

use super::looks::{darken, it_looks_as_everywhere, it_turns_dark_with_its_host};
use super::recipes::blocks;
use super::{
    Course, it_stands_still_while_hidden, keys_stay_in_the_figure, the_link_crashes_the_leader,
    the_long_script_arrives_whole,
};
use serde_json::json;

const HEAD: &str = r#"<!doctype html><html lang="en"><meta charset="utf-8"><title>Consensus</title>
<meta name="color-scheme" content="light dark"><link rel="icon" href="data:,">
"#;

const SCRIPT: &str = r#"<script type="module" src="/quorumscope/quorum-scope.js"></script>"#;

/// The page of the recipe for plain HTML, at `elections.html`.
fn plain(policy: Option<&str>) -> Course {
    Course::under(policy, |site| {
        let blocks = site.blocks("Plain HTML");
        site.write("elections.html", &format!("{HEAD}{}", blocks[0]));
        site.write("long.html", &format!("{HEAD}{SCRIPT}{}", blocks[1]));
    })
}

#[test]
fn a_figure_in_plain_html_lives() {
    let course = plain(None);
    course.visit("elections.html");
    it_looks_as_everywhere(&course, "html");
    keys_stay_in_the_figure(&course);
    the_link_crashes_the_leader(&course);
    course.visit("elections.html");
    it_turns_dark_with_its_host(&course, "html", || darken(&course));
}

/// What no site does all at once.
const LOUD: &str = "<style>
    :root { --height: 60px; --t: red; --k: red; --ink: red; --paper: blue; --text: 30px; direction: rtl }
    * { font: italic 30px/3 cursive !important; color: red !important; letter-spacing: 5px; text-transform: uppercase }
    svg, button, section, text { width: 10px !important; fill: red !important; padding: 20px !important }
</style>";

#[test]
fn the_loudest_styles_of_a_page_do_not_reach_its_figure() {
    let course = Course::new(|site| {
        let blocks = site.blocks("Plain HTML");
        site.write("loud.html", &format!("{HEAD}{LOUD}{}", blocks[0]));
    });
    course.visit("loud.html");
    it_looks_as_everywhere(&course, "loud");
}

#[test]
fn a_script_between_the_tags_arrives_as_it_was_written() {
    the_long_script_arrives_whole(&plain(None), "long.html");
}

#[test]
fn a_figure_works_under_the_strict_policy_that_the_recipe_names() {
    let blocks = blocks("A site with a strict content policy", "");
    let (name, policy) = blocks[0].trim().split_once(": ").unwrap();
    assert_eq!(name, "Content-Security-Policy");
    let course = plain(Some(policy));
    course.visit("elections.html");
    keys_stay_in_the_figure(&course);
    the_link_crashes_the_leader(&course);
}

#[test]
fn a_figure_that_is_folded_away_or_invisible_stands_still() {
    let course = Course::new(|site| {
        let blocks = site.blocks("Plain HTML");
        let text = format!(
            "{HEAD}<details open><summary>More</summary>{}</details>",
            blocks[0]
        );
        site.write("folded.html", &text);
    });
    course.visit("folded.html");
    let fold = || course.click("summary");
    it_stands_still_while_hidden(&course, fold, fold);
    let style = |style: &str| {
        course.execute("$('details').style.cssText = arguments[0]", &[json!(style)]);
    };
    for hidden in ["visibility: hidden", "opacity: 0"] {
        it_stands_still_while_hidden(&course, || style(hidden), || style(""));
    }
}

#[test]
fn a_frame_as_moodle_keeps_it_shows_the_figure() {
    let course = Course::new(|site| {
        let frame = site.recipe("Moodle and Canvas");
        site.write("moodle.html", &format!("{HEAD}{frame}"));
    });
    course.open("moodle.html");
    let inside = "$('iframe').contentDocument.querySelector('quorum-scope')";
    course.wait_until(&format!("{inside}?.dataset.ready !== undefined"));
    let roles = course.eval(&format!(
        "{inside}.view().servers.map(server => server.role)"
    ));
    assert_eq!(roles.as_array().map(Vec::len), Some(3), "{roles}");
    assert!(roles.to_string().contains("leader"), "{roles}");
    // Nothing is cut off: no part of the frame has to be scrolled.
    let rest = "(page => page.scrollHeight - page.clientHeight)($('iframe').contentDocument.documentElement)";
    assert_eq!(course.eval(rest), 0);
    course.screenshot("host-moodle-light");
}

#[test]
fn a_figure_lives_on_a_page_that_is_opened_from_a_disk() {
    let course = Course::new(|site| {
        let page = site.recipe("A page that you open by double-click");
        site.write("elections.html", &format!("{HEAD}{page}"));
        site.copy_built("quorum-scope.single.js");
    });
    course.visit(&format!(
        "file://{}",
        course.path("elections.html").display()
    ));
    keys_stay_in_the_figure(&course);
    the_link_crashes_the_leader(&course);
}
