//! The link that a student hands in for an assignment, and its score.

use quorumscope_core::history::{BEHAVIOUR, Paper, release_of};
use serde::Deserialize;

use super::Assignment;
use super::seeds::Runs;
use super::seen::Key;
use crate::check::Trial;
use crate::document::question::Choice;
use crate::grading::examination::{Answer, Mark, draw_some};

/// What the lecturer has confirmed with the options of `grade`.
#[derive(Clone, Copy)]
pub(crate) struct Options {
    /// No marked choice has moved.
    pub(crate) has_same_order: bool,
    /// Today's key counts, whichever key a student saw.
    pub(crate) accepts_todays_key: bool,
}

/// The marks of one link.
#[derive(Default)]
pub(crate) struct Graded {
    /// The index of each question among all of the assignment, with its answer as the folder numbers the choices.
    pub(crate) answers: Vec<(usize, Option<Answer>)>,
    pub(crate) marks: Vec<Mark>,
    /// The indexes of the questions whose answer may have changed places with a choice that has the same mark.
    pub(crate) unidentified: Vec<usize>,
    /// The indexes of the questions whose key may have changed, while the link does not hold the one that its student saw.
    pub(crate) unconfirmed: Vec<usize>,
    /// Where a key is corrected, or the questions are those of an earlier release.
    pub(crate) notes: Vec<String>,
}

/// Whether a question has the key that its student saw.
enum Confirmation {
    Unchanged,
    /// The link holds no key for it.
    Unknown,
    /// The clause names both keys.
    Changed(String),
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
    /// The key that the result has shown for each question that a run decides. Links up to 0.1.8 have none.
    #[serde(default)]
    pub(crate) keys: Vec<Option<Key>>,
}

impl HandIn {
    /// The error says why there is no score.
    pub(crate) fn marks(
        &self,
        assignment: &Assignment,
        options: Options,
    ) -> Result<Graded, String> {
        let page = &assignment.page;
        let variants = page.questions[0].variants.len() as u64;
        let drawn = draw_some(page.questions.len(), page.draw, variants, self.number);
        if self.answers.len() != drawn.len() || self.seeds.len() != drawn.len() {
            return Err(self.has_other_seeds());
        }
        let (mut result, mut changed_keys) = (Graded::default(), Vec::new());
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
                    None if options.has_same_order => {}
                    None if may_be_swap => return Err(ambiguous_key(number)),
                    None => result
                        .unidentified
                        .extend((count(mark) > 1).then_some(drawn.question)),
                }
            }
            result.notes.extend(
                former.map(|former| corrected_key(number, &runs.quote(&trial.right), former)),
            );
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
            // No run can change the score of a question that is not answered, or whose chosen answer has a mark.
            let depends_on_run = match &answer {
                Some(Answer::Choice(index)) => !choices.get(*index).is_some_and(Choice::is_marked),
                other => other.is_some(),
            };
            match self.confirm(number, runs, &trial, mark) {
                _ if !depends_on_run => {}
                Confirmation::Unchanged => {}
                Confirmation::Unknown => result.unconfirmed.push(drawn.question),
                Confirmation::Changed(clause) => changed_keys.push(clause),
            }
            result.marks.push(mark);
            result.answers.push((drawn.question, answer));
        }
        if !changed_keys.is_empty() && !options.accepts_todays_key {
            return Err(format!(
                "not scored, because {}. Grade it with the release that built its page, or add `--accept-todays-key`",
                changed_keys.join(", and ")
            ));
        }
        let accepted = changed_keys
            .iter()
            .map(|clause| format!("{clause}. Today's key counts"));
        result.notes.extend(accepted);
        Ok(result)
    }

    /// Compares today's key of the student's question `number` with the key that the student saw.
    fn confirm(&self, number: usize, runs: &Runs, trial: &Trial, mark: Mark) -> Confirmation {
        let Some(today) = Key::today(trial, mark) else {
            return Confirmation::Unchanged;
        };
        let Some(seen) = self.keys.get(number - 1).cloned().flatten() else {
            let is_in_doubt = match today {
                Key::Choices(_) => !runs.is_built_in,
                // The page stores a recording only when its task is solved.
                Key::Solved(is_solved) => !is_solved,
            };
            return if is_in_doubt {
                Confirmation::Unknown
            } else {
                Confirmation::Unchanged
            };
        };
        let seen = seen.without_marked(trial);
        if seen == today {
            return Confirmation::Unchanged;
        }
        Confirmation::Changed(format!(
            "the key of question {number} was {} for the student, but is {} today",
            seen.describe(runs),
            today.describe(runs)
        ))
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
