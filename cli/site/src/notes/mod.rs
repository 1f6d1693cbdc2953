//! Translates notes for GitHub, Jekyll, Obsidian and Quarto into the Markdown of a chapter.
//!
//! The build, the check and the assignments all read the translation, so they know no dialect and no subfolder.
//! Each pass replaces pieces of the text, and a [`Passage`] keeps their places in the file.

mod dialects;
mod formulas;
pub(crate) mod head;
mod references;
mod targets;
mod templates;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::chapter;
use crate::contents::{Contents, Source};
use crate::folder::Folder;
use crate::syntax::passage::Passage;
use targets::Targets;

/// The closing mark of a tag or a formula is looked for within so many bytes.
const MAX_SPAN_BYTES: usize = 4_000;

/// The program that a note was written for. It decides where the same text means different things.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Dialect {
    Plain,
    Jekyll,
    Obsidian,
    Quarto,
}

/// One pass over the text of a page, without its head.
struct Pass<'a> {
    text: &'a str,
    source: &'a Source,
    dialect: Dialect,
    targets: &'a Targets<'a>,
    edits: Vec<(Range<usize>, String)>,
    warnings: Vec<(usize, String)>,
}

impl<'a> Pass<'a> {
    /// Returns the end of the range. Of two edits that overlap, the one that begins first counts.
    fn replace(&mut self, range: Range<usize>, new: impl Into<String>) -> usize {
        self.edits.push((range.clone(), new.into()));
        range.end
    }

    fn warn(&mut self, at: usize, what: impl Into<String>) {
        self.warnings.push((at, what.into()));
    }

    /// The text between `open` at a byte and the next `close`, and the byte after that.
    fn between(&self, at: usize, open: &str, close: &str) -> Option<(&'a str, usize)> {
        let rest = self.text[at..].strip_prefix(open)?;
        let (inner, _) = rest[..rest.floor_char_boundary(MAX_SPAN_BYTES)].split_once(close)?;
        Some((inner, at + open.len() + inner.len() + close.len()))
    }

    /// Whether only indentation and the marks of a quotation precede a byte in its line.
    fn begins_line(&self, at: usize) -> bool {
        let before = self.text[..at].trim_end_matches([' ', '\t', '>']);
        before.is_empty() || before.ends_with('\n')
    }

    fn ends_line(&self, at: usize) -> bool {
        let after = self.text[at..].trim_start_matches([' ', '\t', '\r']);
        after.is_empty() || after.starts_with('\n')
    }
}

/// Translates the first page and all own chapters, which are still in `left_out`, and completes their heads.
pub(crate) fn translate(contents: &mut Contents, folder: &Folder) {
    let targets = Targets::new(contents, folder);
    let root = contents.folder.canonicalize().unwrap_or_default();
    let has = |name| root.ancestors().any(|folder| folder.join(name).exists());
    // A published vault often lacks its settings.
    let embeds = |source: &Source| source.text.contains("![[");
    let usual = if has("_config.yml") {
        Dialect::Jekyll
    } else if has(".obsidian") || contents.left_out.iter().any(embeds) {
        Dialect::Obsidian
    } else {
        Dialect::Plain
    };
    for source in contents
        .left_out
        .iter_mut()
        .chain(&mut contents.introduction)
    {
        let ending = source
            .file
            .extension()
            .unwrap_or_default()
            .to_ascii_lowercase();
        let dialect = if ending == "qmd" || ending == "rmd" {
            Dialect::Quarto
        } else if !source.is_note {
            Dialect::Plain
        } else if chapter::field(&source.text, "layout").is_some() {
            Dialect::Jekyll
        } else {
            usual
        };
        translate_page(source, dialect, &targets);
    }
    head::complete(&mut contents.left_out, usual);
}

fn translate_page(source: &mut Source, dialect: Dialect, targets: &Targets<'_>) {
    let mut text = Passage::default();
    if source.is_note && head::is_rule(&source.written) {
        text.push_for("\n", 0);
    }
    text.push(&source.written, 0);
    let from = chapter::read(text.text()).1;
    let line_ends: Vec<_> = source
        .written
        .match_indices('\n')
        .map(|(at, _)| at)
        .collect();
    let mut warnings = BTreeMap::<String, BTreeSet<usize>>::new();
    for run in [
        dialects::translate,
        references::wiki_links,
        references::paths,
    ] {
        let mut pass = Pass {
            text: &text.text()[from..],
            source,
            dialect,
            targets,
            edits: Vec::new(),
            warnings: Vec::new(),
        };
        run(&mut pass);
        for (at, what) in pass.warnings {
            let line = line_ends.partition_point(|end| *end < text.origin(from + at)) + 1;
            warnings.entry(what).or_default().insert(line);
        }
        text = edited(&text, from, pass.edits);
    }
    let mut warnings: Vec<_> = warnings
        .into_iter()
        .map(|(what, lines)| (lines, what))
        .collect();
    warnings.sort();
    for (lines, what) in warnings {
        let lines: Vec<_> = lines.iter().map(usize::to_string).collect();
        let more = match &lines[1..] {
            [] => String::new(),
            [line] => format!(" See also line {line}."),
            lines => format!(" See also lines {}.", lines.join(", ")),
        };
        source.warnings.push(format!(
            "{}:{}: warning: {what}{more}",
            source.file.display(),
            lines[0]
        ));
    }
    if text.text() != source.written {
        text.text().clone_into(&mut source.text);
        source.translation = Some(text);
    }
}

/// Applies edits whose ranges count from the byte `from`.
fn edited(text: &Passage, from: usize, mut edits: Vec<(Range<usize>, String)>) -> Passage {
    edits.sort_by_key(|(range, _)| range.start);
    let (mut edited, mut done) = (Passage::default(), 0);
    for (range, new) in edits {
        if from + range.start >= done {
            edited.push_part(text, done..from + range.start);
            edited.push_for(&new, text.origin(from + range.start));
            done = from + range.end;
        }
    }
    edited.push_part(text, done..text.text().len());
    edited
}

/// An empty element that links can lead to.
fn anchor(id: &str) -> String {
    format!("<span id=\"{}\"></span>", attribute(id))
}

fn attribute(value: &str) -> String {
    crate::figures::escaped(value).replace('"', "&quot;")
}
