//! A lecturer's changes to a lecture: its title, and the steps that it skips or rewords.

use std::rc::Rc;

use quorumscope_core::history::{Cue, Player, Storyboard};
use quorumscope_core::script::{Deck, Slide, SlideEdit};
use quorumscope_core::time::Duration;
use quorumscope_core::view::change::Subject;

use super::Lecture;
use crate::state::model::Model;

/// A lecture follows its last action beyond the run's end, and a correction may have moved a reworded step there.
const MAX_AFTERMATH: Duration = Duration::from_secs(10);

/// A change to the lecture, or to the step that is shown.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Edit {
    /// An empty title brings the usual one back.
    Title(String),
    /// The headline and the line below it. An empty headline brings the step's own words back.
    Words(String, String),
    /// The lecturer has finished typing, and returns to the slide.
    Done,
    Skip,
    ShowSkipped,
}

/// The names of steps, which are in the order of the run.
pub(super) fn slides(steps: &[Cue]) -> impl Iterator<Item = Slide> {
    let instants = steps.chunk_by(|one, next| one.at.time() == next.at.time());
    instants.flat_map(|same| {
        (1..).zip(same).map(|(number, step)| Slide {
            time: step.at.time(),
            number,
        })
    })
}

/// Adds a step for each reworded slide that the run lacks, so that a lecturer's words are never dropped.
pub(super) fn add_missing(player: &Player, steps: &mut Vec<Cue>) {
    let mut missing = Vec::from_iter(player.deck().edits());
    let limit = player.end() + MAX_AFTERMATH;
    missing.retain(|(slide, edit)| {
        edit.words.is_some() && slide.time <= limit && slides(steps).all(|own| own != *slide)
    });
    let Some((last, _)) = missing.last() else {
        return;
    };
    let mut storyboard = Storyboard::new(player, last.time);
    for (slide, edit) in missing {
        // A slide's number may name a step that even this one does not become.
        reword(storyboard.insert(steps, slide.time), edit);
    }
}

fn reword(step: &mut Cue, edit: &SlideEdit) {
    if let Some((text, why)) = &edit.words {
        step.reword(text, why.as_deref());
    }
}

/// The steps that a deck leaves of those that were found, with their names and its words.
pub(super) fn arranged(found: &[Cue], deck: &Deck) -> Vec<(Slide, Cue)> {
    let mut steps = Vec::new();
    let mut skipped: Option<(Slide, Cue)> = None;
    for (slide, found) in slides(found).zip(found) {
        let mut step = found.clone();
        // The next step plays what a skipped step would have played.
        if let Some((_, skipped)) = skipped.take() {
            step.from = skipped.from;
            step.action = step.action.or(skipped.action);
        }
        let edit = deck.edit_of(slide);
        let turn = step
            .leads_to
            .map(|time| deck.edit_of(Slide { time, number: 1 }));
        if edit.is_skipped
            || edit.words.is_none() && turn.is_some_and(|turn| turn.covers_lead_ins())
        {
            skipped = Some((slide, step));
        } else {
            reword(&mut step, &edit);
            steps.push((slide, step));
        }
    }
    // A script may skip every step, but a lecture needs one.
    if steps.is_empty() {
        steps.extend(skipped);
    }
    steps
}

impl Lecture {
    /// Makes the steps that are shown from those that were found.
    pub(super) fn arrange(&mut self, model: &Model) {
        let steps = arranged(&self.found, model.player().deck());
        (self.slides, self.steps) = steps.into_iter().unzip();
    }

    /// The picture that the lecturer has given to the step that is shown.
    pub(crate) fn picture(&self, model: &Model) -> Option<&'static str> {
        let slide = self
            .slides
            .get(self.place)
            .filter(|_| self.is_followed(model))?;
        model.player().deck().edit_of(*slide).picture
    }

    /// Whether the step that is shown tells how a client's belief and the truth part, or meet again.
    pub(crate) fn is_about_beliefs(&self, model: &Model) -> bool {
        let step = self.steps.get(self.place);
        step.is_some_and(|step| step.is_about_beliefs) && self.is_followed(model)
    }

    /// Whether the story has made the step that is shown, for an election or a phase of Zab.
    pub(crate) fn is_about_servers(&self, model: &Model) -> bool {
        let step = self.steps.get(self.place).filter(|step| !step.is_written());
        step.is_some_and(|step| matches!(step.subject, Subject::Election | Subject::Phase(_)))
            && self.is_followed(model)
    }

    fn has_lead_ins(&self, slide: Slide) -> bool {
        (self.found.iter()).any(|step| step.leads_to == Some(slide.time))
    }

    pub(crate) fn skipped_steps(&self) -> usize {
        self.found.len() - self.steps.len()
    }

    /// Changes the lecture, and shows the same step again, or else the next.
    pub(crate) fn edit(&mut self, model: &mut Model, edit: Edit) {
        let Some(&slide) = self.slides.get(self.place) else {
            return;
        };
        let filled = |text: &str| Some(text.trim().to_owned()).filter(|text| !text.is_empty());
        // The lecturer may have acted on the spot, and the words belong to the branch of the steps.
        self.show(model, self.place);
        let mut deck = model.player().deck().clone();
        let mut own = deck.edit_of(slide);
        // A change to the step that is shown leaves the other steps as they are.
        own.keeps_lead_ins = self.has_lead_ins(slide) && !own.covers_lead_ins();
        match edit {
            Edit::Title(title) => deck.title = filled(&title),
            Edit::Words(text, why) => {
                let words = filled(&text).map(|text| (text, filled(&why)));
                // An added slide has no other words to return to.
                own.words = words.or(own.words.filter(|_| own.picture.is_some()));
                deck.set(slide, own);
            }
            Edit::Skip if self.steps.len() > 1 => {
                own.is_skipped = true;
                deck.set(slide, own);
            }
            Edit::Skip | Edit::Done => {}
            Edit::ShowSkipped => {
                for (slide, mut edit) in deck.edits().to_vec() {
                    (edit.is_skipped, edit.keeps_lead_ins) = (false, self.has_lead_ins(slide));
                    deck.set(slide, edit);
                }
            }
        }
        if let Some(unplayed) = &mut self.unplayed {
            Rc::make_mut(unplayed).set_deck(deck.clone());
        }
        model.player_mut().set_deck(deck);
        self.title = super::title(model);
        self.arrange(model);
        let place = self.slides.iter().position(|own| *own == slide);
        self.show(model, place.unwrap_or(self.place.min(self.steps.len() - 1)));
    }
}
