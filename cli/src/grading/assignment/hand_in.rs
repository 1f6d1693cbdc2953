//! The link that a student hands in for an assignment, and its score.

use quorumscope_core::history::{BEHAVIOUR, Paper, release_of};
use serde::Deserialize;

use super::Assignment;
use crate::grading::examination::{Answer, Mark, draw_some};

/// The marks of one link.
#[derive(Default)]
pub(crate) struct Marks {
    /// The index of each question among all of the assignment, with its mark.
    pub(crate) marks: Vec<(usize, Mark)>,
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
    seeds: Vec<Option<u64>>,
    pub(crate) answers: Vec<Option<Answer>>,
}

impl HandIn {
    /// The error says why there is no score.
    pub(crate) fn marks(&self, assignment: &Assignment) -> Result<Marks, String> {
        let page = &assignment.page;
        let variants = page.questions[0].variants.len() as u64;
        let drawn = draw_some(page.questions.len(), page.draw, variants, self.number);
        if self.answers.len() != drawn.len() || self.seeds.len() != drawn.len() {
            return Err(self.has_other_seeds());
        }
        let mut result = Marks::default();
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
            let mark = match (answer, &trial.goal) {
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
            result.marks.push((drawn.question, mark));
        }
        Ok(result)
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
