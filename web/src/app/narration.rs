//! The head of the story's column, which tells every kind of lesson.

use quorumscope_core::search::Account;
use yew::prelude::*;

use super::screen::Screen;
use crate::panels::guide::{self, Fold};
use crate::panels::lesson::{self, LessonGuide, LessonProps};
use crate::panels::{changed_rules, disaster};
use crate::state::action::GuideKind;
use crate::state::model::Model;

pub(super) struct Narration<'a> {
    screen: &'a Screen,
    model: &'a Model,
}

impl<'a> Narration<'a> {
    pub(super) const fn new(screen: &'a Screen, model: &'a Model) -> Self {
        Self { screen, model }
    }

    fn fold(&self, guide: GuideKind) -> Fold {
        Fold::of(guide, &self.screen.desk, self.model, &self.screen.on)
    }

    /// Whether the steps of a scenario are in sight. They tell its violation, too.
    fn shows_lesson(&self) -> bool {
        let shown = &self.screen.snapshot;
        let has_other_guide =
            self.model.disaster.is_some() || shown.example.is_some() || shown.quiz.is_some();
        lesson::has_words(shown)
            && !lesson::is_left(shown)
            && !has_other_guide
            && self.fold(GuideKind::Lesson).is_open
    }

    /// The steps that have led to a violation, unless a scenario tells them, or they would answer a question.
    fn violation_steps(&self) -> Option<&Account> {
        let is_withheld = self.shows_lesson() || self.screen.snapshot.has_open_question;
        self.model.violation_steps().filter(|_| !is_withheld)
    }

    /// Whether the steps of a disaster or a violation are in sight, in a run without clients.
    fn shows_account(&self) -> bool {
        let of_search = self.model.account().is_some() && self.fold(GuideKind::Lesson).is_open;
        let of_run = self.violation_steps().is_some() && self.fold(GuideKind::Violation).is_open;
        (of_search || of_run) && self.screen.view.clients.is_empty()
    }

    fn has_content(&self) -> bool {
        let shown = &self.screen.snapshot;
        changed_rules::has_notices(self.model)
            || self.model.disaster.is_some()
            || shown.example.is_some()
            || shown.quiz.is_some()
            || lesson::has_words(shown)
            || !shown.view.violations.is_empty()
            || self.violation_steps().is_some()
    }

    /// The classes by which the page makes room for the narration. `frames.css` says why no style rule looks for itself.
    pub(super) fn classes(&self) -> Classes {
        classes!(
            self.has_content().then_some("has-narration"),
            self.shows_lesson().then_some("shows-lesson"),
            self.shows_account().then_some("shows-account"),
        )
    }

    pub(super) fn draw(&self) -> Html {
        let (shown, on, model) = (&self.screen.snapshot, &self.screen.on, self.model);
        let fold = self.fold(GuideKind::Lesson);
        let lesson = LessonProps {
            shown: shown.clone(),
            playing: model.playback.playing,
            scenario: self.screen.desk.scenario,
            on: on.clone(),
        };
        let offers_replay = !shown.view.violations.is_empty() && model.offers_correct_replay();
        html! {
            <div class="narration">
                { changed_rules::notices(model, on) }
                if let Some(disaster) = &model.disaster {
                    { disaster::guide(disaster, model, fold, on) }
                } else if let Some(progress) = &shown.example {
                    { guide::example(progress, fold, on) }
                } else {
                    <LessonGuide {lesson} {fold} {offers_replay} />
                }
                if !shown.has_open_question {
                    { guide::violations(&shown.view, self.violation_steps(), model, self.fold(GuideKind::Violation), on) }
                }
            </div>
        }
    }
}
