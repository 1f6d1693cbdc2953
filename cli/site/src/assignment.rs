//! The questions of a chapter whose answers are handed in, as `examination.js` reads them.

use std::fmt::Write as _;

use anyhow::{Context, Result};
use pulldown_cmark::html;
use serde::Serialize;

use crate::contents::{Contents, Source};
use crate::figures::escaped;
use crate::syntax::markdown::code_blocks;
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
        let mut template =
            format!("<template data-edition=\"{version}\" data-questions=\"{draw}\">");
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
/// the second examination stands alone and has one seed, its cluster supplies the key, and the head names the version.
/// A test holds that version against the tool's.
pub(crate) fn prepare_second_examination(contents: &mut Contents) -> Result<()> {
    let mut chapters = contents.chapters.iter_mut();
    let Some(source) = chapters.find(|source| source.name == SECOND_EXAMINATION) else {
        return Ok(());
    };
    let version = chapter::field(&source.text, "version")
        .context("the second examination has no `version`")?;
    let text = &source.text[chapter::read(&source.text).1..];
    let (introduction, text) = text.split_at(text.find("\n#").unwrap_or_default());
    let (mut questions, mut from) = (Vec::new(), 0);
    for (range, _, block) in code_blocks(text) {
        questions.push(Exercise {
            chapter: None,
            before: text[from..range.start].to_owned(),
            block,
            after: String::new(),
            variants: vec![Variant {
                seed: None,
                right: Vec::new(),
            }],
        });
        from = range.end;
    }
    source.assignment = Some(Assignment {
        version: version.text(),
        introduction: introduction.to_owned(),
        closing: text[from..].to_owned(),
        draw: questions.len(),
        questions,
    });
    Ok(())
}
