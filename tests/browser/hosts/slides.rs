//! reveal.js and Marp.

use super::looks::it_looks_as_everywhere;
use super::{
    Course, it_stands_still_while_hidden, keys_stay_in_the_figure, the_link_crashes_the_leader,
};
use quorumscope_tests::browser::{Scheme, Screen};

/// Slides as reveal.js documents them, with the recipe between a first and a last one.
const SLIDES: &str = r#"<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8">
    <title>Consensus</title>
    <link rel="icon" href="data:,">
    <link rel="stylesheet" href="reveal/dist/reset.css">
    <link rel="stylesheet" href="reveal/dist/reveal.css">
    <link rel="stylesheet" href="reveal/dist/theme/black.css">
  </head>
  <body>
    <div class="reveal"><div class="slides"><section>Start</section>RECIPE<section>End</section></div></div>
    <script src="reveal/dist/reveal.js"></script>
    <script>Reveal.initialize({ hash: true, transition: "none" });</script>
  </body>
</html>"#;

#[test]
fn a_figure_on_a_slide_plays_while_the_slide_is_shown_and_keeps_its_keys() {
    let course = Course::new(|site| {
        site.link("reveal.js", "reveal");
        site.write(
            "slides.html",
            &SLIDES.replace("RECIPE", &site.recipe("reveal.js")),
        );
    });
    course.visit("slides.html#/1");
    it_looks_as_everywhere(&course, "reveal");
    assert_eq!(
        course.eval("$('quorum-scope >>> .scope').dataset.theme"),
        "dark"
    );
    let turn = |by: &str| {
        course.execute(&format!("Reveal.{by}()"), &[]);
    };
    it_stands_still_while_hidden(&course, || turn("next"), || turn("prev"));
    // reveal.js writes its address up to a second after a turn.
    course.wait_until("location.hash === '#/1'");
    // Outside a figure, Space turns the slide.
    keys_stay_in_the_figure(&course);
    the_link_crashes_the_leader(&course);
}

#[test]
fn a_code_block_in_marp_is_a_figure_as_wide_as_the_slide() {
    let course = Course::new(|site| {
        let (page, recipe) = (site.page(), site.recipe("Marp"));
        site.write(
            "slides.md",
            &format!("# Start\n\n---\n\n{page}\n---\n\n# End\n\n{recipe}"),
        );
        site.node(
            "@marp-team/marp-cli/marp-cli.js",
            &["--no-stdin", "--html", "slides.md"],
        );
    });
    course.show_on(Screen::LECTURE, Scheme::Light);
    course.visit("slides.html#2");
    assert_eq!(
        course.figure("figure.offsetWidth"),
        course.figure("figure.closest('section').querySelector('h1').offsetWidth")
    );
    course.click("[data-server=S2]");
    course.see("[role=menu]");
    course.screenshot("host-marp-light");
    let overhang = "['right', 'bottom'].some(side => $('[role=menu]').getBoundingClientRect()[side] > figure.getBoundingClientRect()[side])";
    assert_eq!(
        course.figure(overhang),
        false,
        "the menu leaves the scaled figure"
    );
    course.press("ArrowLeft");
    course.press("Escape");
    assert_eq!(course.eval("location.hash"), "#2");
    the_link_crashes_the_leader(&course);
    keys_stay_in_the_figure(&course);
    course.press("ArrowRight");
    course.wait_until("location.hash === '#3'");
}
