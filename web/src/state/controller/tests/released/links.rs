//! Shared links to runs and to questions.

use quorumscope_tests::released::page::{
    assert_answered, assert_asks, assert_link, assert_no_notice,
};
use quorumscope_tests::released::samples;

use super::{Page, open_link};
use crate::state::action::Action;
use crate::state::playback::Speed;

#[test]
fn links_open_in_their_state() {
    for link in samples(&["links"], ".url") {
        let page = open_link(&link);
        page.see("svg");
        assert_link(&page, &link);
    }
}

/// Gives the first answer, and asserts that the author's run plays to its end.
pub(super) fn assert_answer_plays(page: &mut Page, question: &str) {
    assert_no_notice(page, question);
    page.act(Action::Answer(0));
    page.see(".choices button[disabled]");
    page.act(Action::Speed(Speed::Most));
    page.until(|page| !page.is_playing());
    assert_answered(page, question);
}

#[test]
fn links_ask_their_questions_and_judge_the_answers() {
    for question in samples(&["questions"], ".url") {
        let mut page = open_link(&question);
        assert_asks(&page, &question);
        assert_answer_plays(&mut page, &question);
    }
}
