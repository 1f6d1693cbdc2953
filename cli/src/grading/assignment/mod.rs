//! Assignments: a lecturer's pages whose answers are handed in. `static/course/examination.js` shows them.

mod hand_in;
mod key;
mod questions;
mod released;
mod seeds;
mod seen;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::path::Path;

use quorumscope_core::history::BEHAVIOUR;
use quorumscope_site::version::{Structure, seen_version, version};
use quorumscope_site::{self as site, Contents, Draw, Exercise, Files, Source};

use crate::document::chapter;
use crate::document::question::Question;
use crate::{course, source};
pub(crate) use hand_in::{Graded, HandIn, Options};
use questions::Extracted;
use released::Release;
pub(crate) use released::archive;
use seeds::Runs;

/// The most runs that one question is asked in.
const MAX_SEEDS: usize = 32;

/// The most questions of one assignment. Each is a running figure in the student's page.
const MAX_QUESTIONS: usize = 200;

/// An assignment whose questions have been run.
pub(crate) struct Assignment {
    /// The address of its page.
    pub(crate) name: String,
    pub(crate) page: site::Assignment,
    /// For each question, its different runs.
    runs: Vec<Runs>,
    /// What its author should know, each with its place.
    pub(crate) notes: Vec<String>,
    /// The release whose built-in questions it has, if today's make another version.
    pub(crate) release: Option<&'static str>,
    /// For each question whose marks have changed since a link's version, the choices that were marked `right` then.
    former_keys: BTreeMap<usize, Vec<usize>>,
}

/// An assignment whose version is known, but whose questions have not been run. That takes far longer.
struct Draft {
    assignment: Assignment,
    questions: Vec<Extracted>,
    seeds: usize,
    /// The behaviour under which the questions run, if an earlier release has asked them.
    behaviour: Option<u32>,
}

impl Draft {
    /// The assignment that a chapter is, if it is one.
    fn of(source: &Source, contents: &Contents) -> Result<Option<Self>, String> {
        let Some(field) = chapter::field(&source.text, "hand-in") else {
            return Ok(None);
        };
        match &*field.text().to_lowercase() {
            "true" | "yes" => Self::read(source, contents, None).map(Some),
            "false" | "no" => Ok(None),
            other => Err(format!(
                "{}: `hand-in` is true or false, found `{other}`",
                place(source, field.at)
            )),
        }
    }

    /// The same assignment as each earlier release has built it. A release that lacks one of its figures is left out.
    /// The release with a link's `behaviour` comes first.
    fn released(&self, source: &Source, contents: &Contents, behaviour: Option<u32>) -> Vec<Self> {
        let drafts = released::ranked(behaviour)
            .into_iter()
            .filter_map(|release| {
                let mut draft = Self::read(source, contents, Some(release)).ok()?;
                draft.behaviour = release.earlier_behaviour();
                draft.assignment.release =
                    (draft.version() != self.version()).then_some(release.name);
                Some(draft)
            });
        drafts.collect()
    }

    fn version(&self) -> &str {
        &self.assignment.page.version
    }

    fn read(
        source: &Source,
        contents: &Contents,
        release: Option<&Release>,
    ) -> Result<Self, String> {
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
                let released = release.and_then(|release| release.chapter(chapter));
                let chapter = released.as_ref().unwrap_or(chapter);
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
        let archived = release.and_then(|release| release.chapter(source));
        let ([introduction, closing], own) =
            questions::own(archived.as_ref().unwrap_or(source), &contents.folder)?;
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
        let structures = extracted.iter().map(|question| question.structure.text());
        let version = version(draw, seeds, &structures.collect::<Vec<_>>());
        let assignment = Assignment {
            name: source.name.clone(),
            page: site::Assignment {
                version,
                introduction,
                closing,
                draw,
                questions: Vec::new(),
            },
            runs: Vec::new(),
            notes: Vec::new(),
            release: None,
            former_keys: BTreeMap::new(),
        };
        Ok(Self {
            assignment,
            questions: extracted,
            seeds,
            behaviour: None,
        })
    }

    /// The draft with the keys that it had in another version, if only marks have changed since.
    fn corrected_from(mut self, published: &str) -> Option<Self> {
        let questions = self.questions.iter();
        let today: Vec<Structure> = questions
            .map(|question| question.structure.clone())
            .collect();
        let (draw, seeds) = (self.assignment.page.draw, self.seeds);
        let former = key::published(&today, &|texts| version(draw, seeds, texts) == published)?;
        let changed = (0..today.len()).filter(|index| former[*index] != today[*index]);
        self.assignment.former_keys = changed
            .map(|index| (index, former[index].marked(true)))
            .collect();
        Some(self)
    }

    fn run(mut self) -> Result<Assignment, String> {
        for question in self.questions {
            self.assignment.add(question, self.seeds, self.behaviour)?;
        }
        Ok(self.assignment)
    }
}

impl Assignment {
    /// A chapter's assignment with today's questions, if it has one.
    pub(crate) fn of(source: &Source, contents: &Contents) -> Result<Option<Self>, String> {
        Draft::of(source, contents)?.map(Draft::run).transpose()
    }

    /// The assignment that a link answers, in the link's version but with today's marks.
    pub(crate) fn of_link(hand_in: &HandIn, contents: &Contents) -> Result<Self, String> {
        let name = super::plain(&hand_in.assignment);
        let missing = || format!("the course has no assignment {name}");
        // A lecturer may take an assignment off the site before grading it.
        let mut sources = contents.chapters.iter().chain(&contents.left_out);
        let source = sources
            .find(|source| source.name == hand_in.assignment)
            .ok_or_else(missing)?;
        let current = Draft::of(source, contents)?.ok_or_else(missing)?;
        let other_version = format!(
            "the link is for version {} of {name}, and the folder has version {}. A script, a condition or the order \
             has changed, or the marks of too many questions. Grade it with the folder as it was",
            hand_in.edition.escape_debug(),
            current.version()
        );
        let mut drafts = current.released(source, contents, Some(hand_in.behaviour));
        // A task's new solution leaves the version alone, but may fail under the seed of an old link.
        let rank = if hand_in.behaviour == BEHAVIOUR {
            0
        } else {
            drafts.len()
        };
        drafts.insert(rank, current);
        let mut versions = BTreeSet::new();
        drafts.retain(|draft| versions.insert(draft.version().to_owned()));
        let mut drafts = drafts.into_iter();
        let seen = seen_version(&hand_in.assignment, &hand_in.edition, hand_in.behaviour);
        let draft = if versions.contains(seen) {
            drafts.find(|draft| draft.version() == seen)
        } else {
            drafts.find_map(|draft| draft.corrected_from(seen))
        };
        draft.ok_or(other_version)?.run()
    }

    fn add(
        &mut self,
        question: Extracted,
        seeds: usize,
        behaviour: Option<u32>,
    ) -> Result<(), String> {
        let runs = Runs::find(&question, seeds, behaviour)?;
        let notes = runs.notes(seeds).into_iter();
        let notes = notes.map(|note| format!("{}: note: in {}, {note}", question.place, self.name));
        self.notes.extend(notes);
        self.page.questions.push(Exercise {
            block: runs.block.clone(),
            variants: (0..seeds).map(|variant| runs.variant(variant)).collect(),
            ..question.exercise
        });
        self.runs.push(runs);
        Ok(())
    }

    /// Each question as it is written.
    pub(crate) fn questions(&self) -> Vec<Question> {
        self.runs
            .iter()
            .map(|runs| runs.own().question.clone())
            .collect()
    }
}

/// What the author of a page should know if it is an assignment. `check` of its folder reports the errors.
pub(crate) fn notes_of(file: &Path) -> Vec<String> {
    let notes = || {
        chapter::field(
            &source::read_path(file, source::MAX_FILE_BYTES).ok()?,
            "hand-in",
        )?;
        let folder = file
            .parent()
            .filter(|folder| !folder.as_os_str().is_empty());
        let contents = course::contents(folder.unwrap_or(Path::new("."))).ok()?;
        let mut own = contents
            .chapters
            .iter()
            .filter(|source| !source.is_built_in);
        let source = own.find(|source| source.file.file_name() == file.file_name())?;
        Some(Assignment::of(source, &contents).ok()??.notes)
    };
    notes().unwrap_or_default()
}

fn place(source: &Source, at: usize) -> String {
    format!("{}:{}", source.file.display(), source.place(at).0)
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

/// Prepares the assignments of a course, and builds its pages.
pub(crate) fn build_course(contents: &mut Contents, draw: Draw<'_>) -> Result<Files, String> {
    for index in 0..contents.chapters.len() {
        let source = &contents.chapters[index];
        let Some(draft) = Draft::of(source, contents)? else {
            continue;
        };
        let mut earlier = draft.released(source, contents, None);
        earlier.retain(|other| other.version() != draft.version());
        let assignment = draft.run()?;
        for note in &assignment.notes {
            eprintln!("{note}");
        }
        let source = &mut contents.chapters[index];
        source.assignment = Some(assignment.page);
        // A release cannot have published an assignment with a question that works only under a later behaviour.
        for draft in earlier {
            match draft.run() {
                Ok(assignment) => source.earlier.push(assignment.page),
                Err(error) => eprintln!(
                    "note: the page cannot resume attempts of an earlier release, under which the assignment fails: {error}"
                ),
            }
        }
    }
    contents
        .build(&course::read, draw)
        .map_err(|error| format!("{error:#}"))
}
