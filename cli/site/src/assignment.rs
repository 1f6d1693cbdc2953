//! The questions of a chapter whose answers are handed in, as `examination.js` reads them.

use std::fmt::Write as _;

use pulldown_cmark::html;
use serde::Serialize;

use crate::contents::Contents;
use crate::figures::escaped;
use crate::{markdown, plan, workshop};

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
    /// The template from which the page draws a student's questions, and the text below them.
    pub(crate) fn template(&self, contents: &Contents) -> String {
        let prose = |text, prefix: &str| {
            let events = workshop::replace_blocks(markdown::events(text, prefix));
            let mut events = plan::relink(events, contents);
            markdown::name_headings(&mut events, &[]);
            let mut html = String::new();
            html::push_html(&mut html, events.into_iter());
            html
        };
        let mut template = format!("<template data-edition=\"{}\">", self.version);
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
            let _ = write!(
                template,
                "</header>{}<pre data-asked><code class=\"language-quorumscope\">{}</code></pre>{}</section>",
                prose(&exercise.before, &format!("before-{number}-")),
                escaped(&exercise.block),
                prose(&exercise.after, &format!("after-{number}-")),
            );
        }
        format!(
            "{template}</template>\n<div class=\"closing\">{}</div>",
            prose(&self.closing, "closing-")
        )
    }
}
