//! How a class did in each question.

use std::collections::{BTreeMap, BTreeSet};

use super::examination::Answer;
use super::judge::Score;
use super::printable;
use super::report::escape_formula;
use crate::document::question::Question;

/// The answers of a class to one question.
struct Tally<'a> {
    question: &'a Question,
    asked: usize,
    right: usize,
    unanswered: usize,
    /// How often each choice was given and wrong.
    wrong: Vec<usize>,
    /// Each choice that was given, with whether it was right, and under which seed and behaviour.
    verdicts: BTreeSet<(usize, bool, Option<u64>, u32)>,
    /// Whether a wrong answer is known only by its position, where another choice may stand today.
    has_unidentified: bool,
}

impl Tally<'_> {
    /// Why one choice was right for one student and wrong for another, if that has happened.
    fn dependence(&self) -> Option<&'static str> {
        let (mut on_seed, mut on_release, mut on_either) = (false, false, false);
        for (choice, _, seed, behaviour) in self.verdicts.iter().filter(|verdict| verdict.1) {
            let wrong = self
                .verdicts
                .iter()
                .filter(|other| other.0 == *choice && !other.1);
            for (_, _, other_seed, other_behaviour) in wrong {
                on_seed |= behaviour == other_behaviour;
                on_release |= behaviour != other_behaviour && seed == other_seed;
                on_either = true;
            }
        }
        match (on_seed, on_release) {
            (true, true) => Some("the seed and the release"),
            (true, false) => Some("the seed"),
            (false, true) => Some("the release"),
            (false, false) => on_either.then_some("the seed or the release"),
        }
    }

    /// The text of the most common wrong choice, and how many gave it. In a tie, the first choice wins.
    fn commonest(&self, quote: fn(String) -> String) -> Option<(String, usize)> {
        let choices = self
            .question
            .choices
            .iter()
            .enumerate()
            .zip(&self.wrong)
            .rev();
        let ((index, choice), count) = choices
            .max_by_key(|(_, count)| **count)
            .filter(|(_, count)| **count > 0)?;
        let mut text = quote(printable(choice.text.text()));
        if self.has_unidentified {
            text = format!(
                "choice {} as published; that line now reads {text}",
                index + 1
            );
        }
        Some((text, *count))
    }
}

/// The tallies by paper and by the number of the question in it.
fn tally<'a>(scores: &[&'a Score]) -> BTreeMap<(&'a str, usize), Tally<'a>> {
    let mut tallies = BTreeMap::new();
    for score in scores {
        let marks = score.marks.iter().zip(&score.seeds);
        for ((index, answer), (mark, seed)) in score.answers.iter().zip(marks) {
            let question = &score.paper.questions[*index];
            let tally = tallies
                .entry((&*score.paper.name, index + 1))
                .or_insert_with(|| Tally {
                    question,
                    asked: 0,
                    right: 0,
                    unanswered: 0,
                    wrong: vec![0; question.choices.len()],
                    verdicts: BTreeSet::new(),
                    has_unidentified: false,
                });
            tally.asked += 1;
            if let Some(Answer::Choice(choice)) = answer {
                let verdict = (*choice, mark.is_right(), *seed, score.behaviour);
                tally.verdicts.insert(verdict);
            }
            match answer {
                _ if mark.is_right() => tally.right += 1,
                None => tally.unanswered += 1,
                Some(Answer::Choice(choice)) if *choice < tally.wrong.len() => {
                    tally.wrong[*choice] += 1;
                    tally.has_unidentified |= score.unidentified.contains(index);
                }
                Some(_) => {}
            }
        }
    }
    tallies
}

/// The report for a terminal.
pub(crate) fn table(scores: &[&Score]) -> Vec<String> {
    let mut lines = Vec::new();
    let mut last = "";
    for ((paper, number), tally) in tally(scores) {
        if std::mem::replace(&mut last, paper) != paper {
            lines.push(format!("The questions of {paper}:"));
        }
        lines.push(format!(
            "{number:>3}. {}",
            printable(tally.question.text.text())
        ));
        let mut parts = vec![format!("{} of {} right", tally.right, tally.asked)];
        if tally.unanswered > 0 {
            let words = if tally.question.is_task {
                "not solved"
            } else {
                "without an answer"
            };
            parts.push(format!("{} {words}", tally.unanswered));
        }
        parts.extend(
            tally
                .commonest(|text| format!("“{text}”"))
                .map(|(text, count)| format!("most common wrong answer: {text} ({count})")),
        );
        let dependence = tally.dependence();
        parts.extend(dependence.map(|cause| format!("the right answer depends on {cause}")));
        lines.push(format!("     {}", parts.join("; ")));
    }
    lines
}

pub(crate) fn csv(scores: &[&Score]) -> Vec<String> {
    let cell = |text: &str| format!("\"{}\"", escape_formula(text).replace('"', "\"\""));
    let rows = tally(scores).into_iter().map(|((paper, number), tally)| {
        let (wrong, count) = tally.commonest(|text| text).unwrap_or_default();
        let Tally {
            question,
            asked,
            right,
            unanswered,
            ..
        } = tally;
        let text = cell(&printable(question.text.text()));
        format!(
            "{},{number},{text},{asked},{right},{unanswered},{},{count}",
            cell(paper),
            cell(&wrong)
        )
    });
    let head = "paper,number,question,asked,right,unanswered,most common wrong answer,given by";
    std::iter::once(head.to_owned()).chain(rows).collect()
}
