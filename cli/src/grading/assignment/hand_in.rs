//! The link that a student hands in for an assignment, and its score.

use quorumscope_core::history::{BEHAVIOUR, Paper, release_of};
use serde::Deserialize;

use super::Assignment;
use crate::document::question::Choice;
use crate::grading::examination::{Answer, Mark, draw_some};

/// The marks of one link.
#[derive(Default)]
pub(crate) struct Graded {
    /// The index of each question among all of the assignment, with its answer as the folder numbers the choices.
    pub(crate) answers: Vec<(usize, Option<Answer>)>,
    pub(crate) marks: Vec<Mark>,
    /// The indexes of the questions whose answer may have changed places with a choice that has the same mark.
    pub(crate) unidentified: Vec<usize>,
    /// Where a key is corrected, or the questions are those of an earlier release.
    pub(crate) notes: Vec<String>,
}

/// A student's answers.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
pub(crate) struct HandIn {
    /// The address of the assignment's page.
    pub(crate) assignment: String,
    /// The assignment's version.
    pub(crate) edition: String,
    /// The behaviour of the servers that were asked.
    pub(crate) behaviour: u32,
    /// The number that has drawn the questions and their seeds.
    pub(crate) number: u64,
    pub(crate) name: String,
    /// The seed that each question had, if it was not that of its script.
    pub(crate) seeds: Vec<Option<u64>>,
    pub(crate) answers: Vec<Option<Answer>>,
    /// The words of each answer that is a marked choice, since no condition identifies it. Links of 0.1.5 have none.
    #[serde(default)]
    words: Vec<Option<String>>,
}

impl HandIn {
    /// The error says why there is no score. `has_same_order` is the lecturer's word that no choice has moved.
    pub(crate) fn marks(
        &self,
        assignment: &Assignment,
        has_same_order: bool,
    ) -> Result<Graded, String> {
        let page = &assignment.page;
        let variants = page.questions[0].variants.len() as u64;
        let drawn = draw_some(page.questions.len(), page.draw, variants, self.number);
        if self.answers.len() != drawn.len() || self.seeds.len() != drawn.len() {
            return Err(self.has_other_seeds());
        }
        let mut result = Graded::default();
        result.notes.extend(assignment.release.map(|release| {
            format!(
                "scored with the built-in questions of release {release}, which have changed since"
            )
        }));
        for (number, ((drawn, seed), answer)) in
            (1..).zip(drawn.iter().zip(&self.seeds).zip(&self.answers))
        {
            let runs = &assignment.runs[drawn.question];
            let was_asked =
                runs.may_have_asked(drawn.seed as usize - 1, *seed, self.behaviour != BEHAVIOUR);
            let trial = was_asked.then(|| runs.trial(*seed)).flatten();
            let trial = trial.ok_or_else(|| self.has_other_seeds())?;
            // The page has called the false key right, so a student who chose it keeps the point.
            let corrected = runs
                .fixed_key()
                .filter(|key| *key != trial.right)
                .unwrap_or_default();
            if !corrected.is_empty() {
                let (asked, right) = (runs.quote(&trial.right), runs.quote(&corrected));
                result.notes.push(format!(
                    "question {number} had the false key {asked}. It is corrected to {right}, and both count"
                ));
            }
            let (choices, former) = (
                &trial.question.choices,
                assignment.former_keys.get(&drawn.question),
            );
            let count = |mark| {
                choices
                    .iter()
                    .filter(|choice| choice.mark() == Some(mark))
                    .count()
            };
            let mut answer = answer.clone();
            if let Some(Answer::Choice(index)) = &mut answer
                && let Some(mark) = choices.get(*index).and_then(Choice::mark)
            {
                // Swapping a `right` line with a `wrong` one gives the same version as moving the mark.
                let may_be_swap = former.is_some_and(|former| former.len() == count(true));
                match self.identify(number - 1, *index, choices, former.is_some()) {
                    Some(found) => *index = found,
                    None if has_same_order => {}
                    None if may_be_swap => return Err(ambiguous_key(number)),
                    None => result
                        .unidentified
                        .extend((count(mark) > 1).then_some(drawn.question)),
                }
            }
            result.notes.extend(
                former.map(|former| corrected_key(number, &runs.quote(&trial.right), former)),
            );
            let answered = trial.end.as_ref().filter(|_| answer.is_some());
            let correction = answered.and_then(|run| run.correction_since(self.behaviour));
            result
                .notes
                .extend(correction.map(|why| self.may_have_changed(number, choices, why)));
            let mark = match (&answer, &trial.goal) {
                (Some(Answer::Choice(choice)), _)
                    if trial.right.contains(choice) || corrected.contains(choice) =>
                {
                    Mark::Right
                }
                (Some(Answer::Acts(recording)), Some(goal)) => {
                    goal.mark(Paper::Assignment, &trial.start.clone().script(), recording)
                }
                _ => Mark::Wrong,
            };
            result.marks.push(mark);
            result.answers.push((drawn.question, answer));
        }
        Ok(result)
    }

    /// Today's index of the marked choice that has the words of an answer. Rewording must not change a score, so the
    /// choice must have the mark of the link's `index`, unless the key is corrected.
    fn identify(
        &self,
        answer: usize,
        index: usize,
        choices: &[Choice],
        is_corrected: bool,
    ) -> Option<usize> {
        let words = self.words.get(answer)?.as_deref()?;
        std::iter::once(index)
            .chain(0..choices.len())
            .find(|other| {
                let choice = &choices[*other];
                choice.text.text() == words
                    && choice.is_marked()
                    && (is_corrected || choice.mark() == choices[index].mark())
            })
    }

    /// A link holds no key, so nothing can tell whether its page had the same one.
    fn may_have_changed(&self, number: usize, choices: &[Choice], correction: &str) -> String {
        let key = if choices.iter().all(Choice::is_marked) {
            "its author's key"
        } else {
            "today's run"
        };
        format!(
            "question {number} is scored by {key}. Its right answer may have changed since {}, because {correction}",
            release_of(self.behaviour)
        )
    }

    fn has_other_seeds(&self) -> String {
        let cause = if self.behaviour == BEHAVIOUR {
            "It was edited, or another solution of a task has chosen other seeds".to_owned()
        } else {
            format!(
                "Grade it with {}, which built its page",
                release_of(self.behaviour)
            )
        };
        format!(
            "not scored, because the link does not have the questions and seeds of number {}. {cause}",
            self.number
        )
    }
}

fn corrected_key(number: usize, right: &str, former: &[usize]) -> String {
    let former: Vec<_> = former
        .iter()
        .map(|index| format!("choice {}", index + 1))
        .collect();
    let former = if former.is_empty() {
        "no choice".to_owned()
    } else {
        former.join(" and ")
    };
    format!(
        "question {number} is scored with the corrected key {right}. The student's version marked {former} as right"
    )
}

fn ambiguous_key(number: usize) -> String {
    format!(
        "not scored, because question {number} has either corrected marks or another order of choices, and the link \
         does not show which. If you have corrected only the marks, add `--same-order`. Otherwise, restore the order"
    )
}
