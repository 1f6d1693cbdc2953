//! The questions of a chapter whose answers are handed in, as `examination.js` reads them.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;

use anyhow::{Context, Result};
use pulldown_cmark::html;
use serde::Serialize;

use crate::contents::{Contents, Source};
use crate::figures::escaped;
use crate::folder::files_below;
use crate::syntax::block::{self, Block};
use crate::syntax::markdown::code_blocks;
use crate::syntax::passage::Passage;
use crate::version::{MISNAMED, Structure, version};
use crate::{chapter, choices, markdown, plan, workshop};

/// The address of the built-in assignment.
pub const SECOND_EXAMINATION: &str = "second-examination";

/// What the page of an assignment needs to know.
#[derive(Clone)]
pub struct Assignment {
    /// It changes with all that can change a score.
    pub version: String,
    /// The Markdown above the questions.
    pub introduction: String,
    /// The Markdown below them.
    pub closing: String,
    /// How many of the questions each student gets.
    pub draw: usize,
    /// The questions and tasks.
    pub questions: Vec<Exercise>,
}

/// A question with a figure of its own.
#[derive(Clone)]
pub struct Exercise {
    /// The address of the chapter that it is taken from.
    pub chapter: Option<String>,
    /// The Markdown before it.
    pub before: String,
    /// The lines of its block, without a `seed` in the head.
    pub block: String,
    /// The Markdown after it.
    pub after: String,
    /// Each student gets one of these. All questions have equally many.
    pub variants: Vec<Variant>,
}

/// One run in which a question can be asked.
#[derive(Clone, Serialize)]
pub struct Variant {
    /// The seed, if it is not that of the script.
    pub seed: Option<u64>,
    /// The indexes of the right choices.
    pub right: Vec<usize>,
}

impl Assignment {
    /// Asks each block of a text with the seed of its script. The introduction ends at the first heading.
    fn of_blocks(text: &str) -> Self {
        let first = code_blocks(text)
            .first()
            .map_or(0, |(range, ..)| range.start);
        let (introduction, text) = text.split_at(text[..first].find("\n#").unwrap_or_default());
        let (mut questions, mut structures, mut from) = (Vec::new(), Vec::new(), 0);
        for (range, _, lines) in code_blocks(text) {
            let Block {
                options,
                question,
                script,
            } = block::read(&Passage::new(&lines, 0));
            let settings = options.iter().map(|line| (&*line.word, line.value.text()));
            structures.push(Structure::new(settings, &question, script.text()).text());
            questions.push(Exercise {
                chapter: None,
                before: text[from..range.start].to_owned(),
                block: lines,
                after: String::new(),
                variants: vec![Variant {
                    seed: None,
                    right: Vec::new(),
                }],
            });
            from = range.end;
        }
        Self {
            version: version(questions.len(), 1, &structures),
            introduction: introduction.to_owned(),
            closing: text[from..].to_owned(),
            draw: questions.len(),
            questions,
        }
    }

    /// The questions of this and each earlier version of the page `own`, and the text below them.
    pub(crate) fn html(&self, own: &Source, contents: &Contents) -> String {
        let versions = std::iter::once(self).chain(&own.earlier);
        let templates = versions
            .map(|version| version.template(own, contents))
            .collect::<String>();
        let closing = prose(&self.closing, "closing-", contents);
        format!("{templates}\n<div class=\"closing\">{closing}</div>")
    }

    /// The template from which the page draws a student's questions.
    fn template(&self, own: &Source, contents: &Contents) -> String {
        let Self { version, draw, .. } = self;
        let (named, behaviour, seen) = MISNAMED;
        let alias = if version == seen {
            format!(" data-alias=\"{named} {behaviour}\"")
        } else {
            String::new()
        };
        let mut template =
            format!("<template data-edition=\"{version}\" data-questions=\"{draw}\"{alias}>");
        for (number, exercise) in (1..).zip(&self.questions) {
            let variants =
                serde_json::to_string(&exercise.variants).expect("variants are plain data");
            let _ = write!(template, "<section data-variants='{variants}'><header>");
            let source = contents
                .chapters
                .iter()
                .find(|source| Some(&source.name) == exercise.chapter.as_ref());
            if let Some(source) = source {
                let _ = write!(
                    template,
                    "<a href=\"{}.html\">{}</a>",
                    source.name,
                    source.title()
                );
            }
            let origin = exercise
                .chapter
                .as_ref()
                .and_then(|name| contents.find(name).ok())
                .unwrap_or(own);
            let _ = write!(
                template,
                "</header>{}{}{}</section>",
                prose(&exercise.before, &format!("before-{number}-"), contents),
                asked(
                    &exercise.block,
                    choices::are_shuffled(origin, contents) == Ok(true)
                ),
                prose(&exercise.after, &format!("after-{number}-"), contents),
            );
        }
        template + "</template>"
    }
}

fn prose(text: &str, prefix: &str, contents: &Contents) -> String {
    let events = workshop::replace_blocks(markdown::events(text, prefix));
    let mut events = plan::relink(events, contents);
    markdown::name_headings(&mut events, &[]);
    let mut html = String::new();
    html::push_html(&mut html, events.into_iter());
    html
}

/// The block of a question. It stays code, because `examination.js` gives it a seed first.
pub(crate) fn asked(block: &str, is_shuffled: bool) -> String {
    let (order, code) = (choices::attribute(block, is_shuffled), escaped(block));
    format!("<pre data-asked{order}><code class=\"language-quorumscope\">{code}</code></pre>")
}

/// This project's site is built without the simulator, which the tool needs to prepare an assignment. So each block of
/// the second examination stands alone and has one seed, and its cluster supplies the key.
pub(crate) fn prepare_second_examination(contents: &mut Contents) -> Result<()> {
    let mut chapters = contents.chapters.iter_mut();
    let Some(source) = chapters.find(|source| source.name == SECOND_EXAMINATION) else {
        return Ok(());
    };
    let today = Assignment::of_blocks(&source.text[chapter::read(&source.text).1..]);
    let released = contents.folder.join("released");
    // The page keeps each released version once, so that its links and stored answers open.
    for file in files_below(&released).iter().rev() {
        let mut chapters: BTreeMap<String, Vec<String>> =
            serde_json::from_slice(&fs::read(released.join(file))?).context(file.clone())?;
        if let Some(pieces) = chapters.remove(SECOND_EXAMINATION) {
            let earlier = Assignment::of_blocks(&pieces.join("\n\n"));
            let is_same = |other: &Assignment| other.version == earlier.version;
            if !is_same(&today) && !source.earlier.iter().any(is_same) {
                source.earlier.push(earlier);
            }
        }
    }
    source.assignment = Some(today);
    Ok(())
}
