//! Figures with numbered steps.

use quorumscope_core::script::parse_duration;
use quorumscope_core::time::Time;
use quorumscope_tests::released::page::assert_no_notice;
use quorumscope_tests::released::{assert_state, read, samples};

use super::Page;
use crate::input::intent::Intent;
use crate::state::action::Action;

/// Opens a block of Markdown, whose lines up to the first empty one are the element's attributes.
fn open_block(block: &str) -> Page {
    let (head, script) = block.split_once("\n\n").unwrap();
    let attributes = head.lines().filter_map(|line| line.split_once(' '));
    let shown: Vec<_> = attributes
        .filter(|(name, _)| ["show", "start"].contains(name))
        .collect();
    Page::open(script.trim_end().trim_end_matches("```"), "", &shown)
}

/// The time and the sentences of each `slide` line.
fn slides_of(block: &str) -> Vec<(Time, String)> {
    let slide = |line: &str| {
        let (time, words) = line.strip_prefix("slide ")?.split_once(' ')?;
        // The samples quote their sentences as JSON does.
        let sentences = serde_json::Deserializer::from_str(words).into_iter::<String>();
        let time = Time::ZERO + parse_duration(time).unwrap();
        Some((time, sentences.map(Result::unwrap).collect()))
    };
    block.lines().filter_map(slide).collect()
}

#[test]
fn each_slide_of_a_figure_is_a_step_at_its_time_and_with_its_words() {
    for figure in samples(&["figures"], ".state.json") {
        let block = read(&format!("{figure}.md"));
        let mut page = open_block(&block);
        assert_state(&figure, &page.view());
        assert_no_notice(&page, &figure);
        let (slides, start) = (slides_of(&block), page.now());
        assert!(!slides.is_empty(), "{figure}");
        let mut steps = Vec::new();
        for place in 0..page.count(".cues button") {
            page.act(Action::Intent(Intent::Step(place)));
            steps.push((page.now(), page.texts(".state p").concat()));
        }
        // The instant at which the figure opens may be a further step.
        steps.retain(|step| step.0 != start || slides.contains(step));
        assert_eq!(steps, slides, "{figure}");
    }
}
