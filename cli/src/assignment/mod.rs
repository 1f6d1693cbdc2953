//! Assignments: a lecturer's pages whose answers are handed in. `static/examination.js` shows them.

mod hand_in;
mod questions;

use std::ops::RangeInclusive;

use quorumscope_core::view::Scope;
use quorumscope_site::{self as site, Contents, Exercise, Source, Variant};

use crate::check::{Trial, place_of};
use crate::document::chapter;
use crate::examination::checksum;
pub(crate) use hand_in::HandIn;
use questions::Extracted;

/// The most runs that one question is asked in.
const MAX_SEEDS: usize = 32;

/// So many seeds are tried for each that is wanted. With five servers, one in five elects the same leader.
const ATTEMPTS: u64 = 8;

/// The most questions of one assignment. Each is a running figure in the student's page.
const MAX_QUESTIONS: usize = 200;

/// An assignment whose questions have been run.
pub(crate) struct Assignment {
    /// The address of its page.
    pub(crate) name: String,
    pub(crate) page: site::Assignment,
    /// For each question, its different runs. They repeat if it has fewer than it has variants.
    trials: Vec<Vec<Trial>>,
    /// What its author should know, each with its place.
    pub(crate) notes: Vec<String>,
}

impl Assignment {
    /// The chapters of a course that say `hand-in: true`.
    pub(crate) fn all(contents: &Contents) -> Result<Vec<Self>, String> {
        let mut all = Vec::new();
        for source in &contents.chapters {
            let Some(field) = chapter::field(&source.text, "hand-in") else {
                continue;
            };
            match &*field.text().to_lowercase() {
                "true" | "yes" => all.push(Self::read(source, contents)?),
                "false" | "no" => {}
                other => {
                    return Err(format!(
                        "{}: `hand-in` is true or false, found `{other}`",
                        place(source, field.at)
                    ));
                }
            }
        }
        Ok(all)
    }

    fn read(source: &Source, contents: &Contents) -> Result<Self, String> {
        let mut extracted = Vec::new();
        if let Some(from) = chapter::field(&source.text, "from") {
            for word in from.items() {
                let failed = |error| format!("{}: {error}", place(source, from.at));
                let (word, figure) = word
                    .split_once('#')
                    .map_or((word, None), |(word, id)| (word, Some(id)));
                let chapter = contents
                    .find(word)
                    .map_err(|error| failed(format!("{error:#}")))?;
                let taken = questions::borrow(chapter, figure, &contents.folder)?;
                if taken.is_empty() {
                    let about = figure
                        .map(|id| format!(" about a figure `{id}`"))
                        .unwrap_or_default();
                    return Err(failed(format!("`{word}` has no question or task{about}")));
                }
                extracted.extend(taken);
            }
        }
        let ([introduction, closing], own) = questions::own(source, &contents.folder)?;
        extracted.extend(own);
        if !(1..=MAX_QUESTIONS).contains(&extracted.len()) {
            return Err(format!(
                "{}: an assignment has 1 to {MAX_QUESTIONS} questions, found {}. Write them into this file, or name their chapters with `from:`",
                place(source, 0),
                extracted.len()
            ));
        }
        let draw = count(source, "draw", 1..=extracted.len())?.unwrap_or(extracted.len());
        let seeds = count(source, "seeds", 1..=MAX_SEEDS)?.unwrap_or(1);
        let structures = extracted.iter().map(|question| &*question.structure);
        let version = checksum(&format!(
            "{draw} {seeds}\n{}",
            structures.collect::<Vec<_>>().join("\n\n")
        ));
        let mut assignment = Self {
            name: source.name.clone(),
            page: site::Assignment {
                version,
                introduction,
                closing,
                draw,
                questions: Vec::new(),
            },
            trials: Vec::new(),
            notes: Vec::new(),
        };
        for question in extracted {
            assignment.add(question, seeds)?;
        }
        Ok(assignment)
    }

    /// Runs a question with its own seed, and with the first other seeds that suit it.
    fn add(&mut self, question: Extracted, seeds: usize) -> Result<(), String> {
        let Extracted {
            place,
            exercise,
            seed: own_seed,
            ..
        } = question;
        let run = |seed: Option<u64>| {
            let line = seed
                .map(|seed| format!("seed {seed}\n"))
                .unwrap_or_default();
            Trial::of(&(line + &exercise.block))
        };
        let own = run(own_seed)
            .map_err(|why| format!("{place}: this question cannot be handed in. {why}"))?;
        // Captions name the leader, and only a solution shows that a task can be solved.
        let is_verifiable = !own.question.is_task || !own.question.runs.is_empty();
        let suits = |trial: &Trial| roles(trial) == roles(&own);
        let limit = if is_verifiable {
            ATTEMPTS * seeds as u64
        } else {
            0
        };
        let candidates = (1..=limit).filter(|seed| *seed != own.start.header().seed);
        let others =
            candidates.filter_map(|seed| Some((Some(seed), run(Some(seed)).ok().filter(suits)?)));
        let mut runs: Vec<_> = others.take(seeds - 1).collect();
        runs.insert(0, (own_seed, own));
        if runs.len() < seeds {
            let why = if is_verifiable {
                "it fails or starts with other roles under most other seeds"
            } else {
                "the task has no `run` lines that would show it to be solvable in others"
            };
            let (name, count) = (&self.name, runs.len());
            self.notes.push(format!("{place}: note: in {name}, this question has only {count} of {seeds} different runs, because {why}"));
        }
        let variants = runs.iter().cycle().take(seeds);
        let variants = variants.map(|(seed, trial)| Variant {
            seed: *seed,
            right: trial.right.clone(),
        });
        self.page.questions.push(Exercise {
            variants: variants.collect(),
            ..exercise
        });
        self.trials
            .push(runs.into_iter().map(|(_, trial)| trial).collect());
        Ok(())
    }

    /// The trial of a question's variant, both counted from 0.
    pub(crate) fn trial(&self, question: usize, variant: usize) -> &Trial {
        let trials = &self.trials[question];
        &trials[variant % trials.len()]
    }
}

/// Which servers lead, follow or are down when the reader comes in.
fn roles(trial: &Trial) -> Vec<String> {
    let servers = trial.start.view(&Scope::default()).servers;
    servers
        .iter()
        .map(|server| server.role.to_string())
        .collect()
}

fn place(source: &Source, at: usize) -> String {
    format!("{}:{}", source.file.display(), place_of(&source.text, at).0)
}

/// The number in a field of the head, if the head has that field.
fn count(
    source: &Source,
    name: &str,
    range: RangeInclusive<usize>,
) -> Result<Option<usize>, String> {
    let Some(field) = chapter::field(&source.text, name) else {
        return Ok(None);
    };
    match field.text().parse() {
        Ok(count) if range.contains(&count) => Ok(Some(count)),
        _ => Err(format!(
            "{}: `{name}` is a number from {} to {}, found `{}`",
            place(source, field.at),
            range.start(),
            range.end(),
            field.text()
        )),
    }
}
