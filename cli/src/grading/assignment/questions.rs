//! Takes the questions out of a chapter. Each gets its own copy of its figure, so that no answer affects another.

use std::ops::Range;
use std::path::Path;

use pulldown_cmark::{Event, Tag};
use quorumscope_core::script::limits::MAX_SCRIPT_BYTES;
use quorumscope_site::version::Structure;
use quorumscope_site::{Exercise, Source};

use super::place;
use crate::document::passage::Passage;
use crate::document::{Document, Figure, Format, block, chapter};
use crate::source::read_path;
use quorumscope_site::syntax::markdown;

/// A question that stands alone.
pub(super) struct Extracted {
    /// Its file and line.
    pub(super) place: String,
    pub(super) exercise: Exercise,
    /// The setting `seed` of its figure.
    pub(super) seed: Option<u64>,
    pub(super) structure: Structure,
    /// Whether its author allows the right answer to depend on the seed.
    pub(super) may_vary: bool,
    /// Whether it comes from a built-in chapter, and not from the lecturer.
    pub(super) is_built_in: bool,
}

/// A question where it stands in its chapter.
struct Located {
    extracted: Extracted,
    is_task: bool,
    /// The id of its figure.
    id: String,
    /// The bytes of its block, and of its figure's.
    blocks: [Range<usize>; 2],
}

/// The questions of another chapter, or those about one of its figures. They come without the chapter's prose.
pub(super) fn borrow(
    source: &Source,
    figure: Option<&str>,
    folder: &Path,
) -> Result<Vec<Extracted>, String> {
    let wanted = locate(source, folder)?
        .into_iter()
        .filter(|located| figure.is_none_or(|id| id == located.id));
    let borrowed = wanted.map(|mut located| {
        let rest = &source.text[located.blocks[0].end..];
        let exercise = &mut located.extracted.exercise;
        exercise.chapter = Some(source.name.clone());
        if located.is_task {
            exercise.after = relink(&rest[..tools_length(rest)], &located.id);
        }
        located.extracted
    });
    Ok(borrowed.collect())
}

/// The pieces of a chapter that [`borrow`] reads, in their order. A chapter without questions has none.
pub(super) fn pieces(source: &Source, folder: &Path) -> Result<Vec<String>, String> {
    let (text, questions) = (&source.text, locate(source, folder)?);
    if questions.is_empty() {
        return Ok(Vec::new());
    }
    let varies = chapter::field(text, "varies");
    let head = varies.map(|field| {
        let ids: Vec<_> = field.items().collect();
        format!("---\nvaries: {}\n---", ids.join(", "))
    });
    // Figures without a question are kept, too, because an id such as `fig-3` counts all figures.
    let blocks = markdown::code_blocks(text).into_iter().map(|(block, ..)| {
        let is_task = |located: &Located| located.is_task && located.blocks[0] == block;
        let mut end = block.end;
        if questions.iter().any(is_task) {
            end += tools_length(&text[end..]);
        }
        text[block.start..end].trim_end().to_owned()
    });
    Ok(head.into_iter().chain(blocks).collect())
}

/// The text above and below the questions of an assignment, and its own questions. Each has the prose since the one before it.
pub(super) fn own(source: &Source, folder: &Path) -> Result<([String; 2], Vec<Extracted>), String> {
    let (text, all) = (&source.text, locate(source, folder)?);
    let start = chapter::read(text).1;
    let blocks: Vec<_> = all
        .iter()
        .flat_map(|located| located.blocks.clone())
        .collect();
    let definitions = definitions(text, start);
    let prose = |range: Range<usize>| {
        let is_prose = |at| {
            !blocks
                .iter()
                .chain(&definitions)
                .any(|block| block.contains(&at))
        };
        let letters = text[range.clone()]
            .char_indices()
            .filter(|(at, _)| is_prose(range.start + at));
        let mut prose: String = letters.map(|(_, letter)| letter).collect();
        // Each piece becomes HTML by itself, so it takes along the definitions that it uses.
        for definition in definitions.iter().map(|range| &text[range.clone()]) {
            let label = definition
                .trim_start()
                .split_inclusive(']')
                .next()
                .unwrap_or_default();
            if !label.starts_with("[^") || prose.contains(label) {
                prose.extend(["\n\n", definition]);
            }
        }
        prose
    };
    // The first question's prose begins at its heading.
    let first = blocks.iter().map(|block| block.start).min();
    let heading = |first: usize| {
        text[start..first]
            .rfind("\n#")
            .map_or(first, |at| start + at)
    };
    let mut from = first.map_or(text.len(), heading);
    let introduction = prose(start..from);
    let mut questions = Vec::new();
    for Located {
        mut extracted,
        id,
        blocks: [block, _],
        ..
    } in all
    {
        let end = block.end + tools_length(&text[block.end..]);
        extracted.exercise.before = relink(&prose(from..block.start.max(from)), &id);
        extracted.exercise.after = relink(&prose(block.end..end), &id);
        questions.push(extracted);
        from = end;
    }
    Ok(([introduction, prose(from..text.len())], questions))
}

/// The bytes of each footnote and each definition of a link, from the byte `start` on.
fn definitions(text: &str, start: usize) -> Vec<Range<usize>> {
    let parser = markdown::parser(&text[start..]);
    let links = parser
        .reference_definitions()
        .iter()
        .map(|(_, link)| link.span.clone());
    let mut ranges: Vec<_> = links.collect();
    let is_footnote =
        |(event, _): &(Event<'_>, _)| matches!(event, Event::Start(Tag::FootnoteDefinition(_)));
    ranges.extend(
        parser
            .into_offset_iter()
            .filter(is_footnote)
            .map(|(_, range)| range),
    );
    ranges.sort_by_key(|range| range.start);
    ranges
        .into_iter()
        .map(|range| start + range.start..start + range.end)
        .collect()
}

/// The length of the paragraphs after a task that help to solve it: those with acting links, or that say what to click.
fn tools_length(text: &str) -> usize {
    let is_tool = |paragraph: &&str| {
        paragraph.trim().is_empty()
            || !paragraph.contains("```")
                && (paragraph.contains("](<#") || paragraph.trim_start().starts_with("Click "))
    };
    text.split_inclusive("\n\n")
        .take_while(is_tool)
        .map(str::len)
        .sum()
}

/// Makes the acting links of a figure act on the nearest figure, which is the question's copy.
fn relink(text: &str, id: &str) -> String {
    text.replace(&format!("#{id}:"), "#:")
}

fn locate(source: &Source, folder: &Path) -> Result<Vec<Located>, String> {
    let start = chapter::read(&source.text).1;
    let document = Document::read(&source.text[start..], start, Format::Markdown);
    let blocks = markdown::code_blocks(&source.text[start..]).into_iter();
    let blocks: Vec<_> = blocks
        .map(|(range, _, lines)| (start + range.start..start + range.end, lines))
        .collect();
    let block_at = |at| blocks.iter().find(|(range, _)| range.contains(&at));
    let id_of = |index: usize| {
        let id = document.figures[index].setting("id");
        id.map_or_else(|| format!("fig-{}", index + 1), |id| id.text().to_owned())
    };
    let varying = varying(
        source,
        &(0..document.figures.len()).map(id_of).collect::<Vec<_>>(),
    )?;
    let located = document.questions.iter().map(|(question, own)| {
        let place = place(source, question.at);
        let index = own.or_else(|| {
            document.figure_for(question.at, question.figure.as_ref().map(Passage::text))
        });
        let (Some(index), Some((range, lines))) = (index, block_at(question.at)) else {
            return Err(format!(
                "{place}: this question cannot be handed in. It needs a fenced block and a figure."
            ));
        };
        let figure = &document.figures[index];
        let script = match figure.setting("src") {
            Some(src) => read_path(&folder.join(src.text()), MAX_SCRIPT_BYTES)
                .map_err(|error| format!("{place}: {}: {error}", src.text()))?,
            None => figure.script.text().trim().to_owned(),
        };
        let asked = block::read(&Passage::new(lines, 0)).question;
        let settings =
            (figure.settings.iter()).map(|setting| (&*setting.name, setting.value.text()));
        let exercise = Exercise {
            chapter: None,
            before: String::new(),
            block: merge(figure, &asked, &script),
            after: String::new(),
            variants: Vec::new(),
        };
        Ok(Located {
            extracted: Extracted {
                place,
                exercise,
                seed: figure
                    .setting("seed")
                    .and_then(|seed| seed.text().parse().ok()),
                structure: Structure::new(settings, &asked, &script),
                may_vary: varying.contains(&id_of(index)),
                is_built_in: source.is_built_in,
            },
            is_task: question.is_task,
            id: id_of(index),
            blocks: [
                range.clone(),
                block_at(figure.at)
                    .map_or(range, |(range, _)| range)
                    .clone(),
            ],
        })
    });
    located.collect()
}

/// The figures whose right answers may depend on the seed: those that the head names with `varies`. Without that
/// field, they are all figures of an own page, and none of a built-in chapter.
fn varying(source: &Source, ids: &[String]) -> Result<Vec<String>, String> {
    let Some(field) = chapter::field(&source.text, "varies") else {
        return Ok(if source.is_built_in {
            Vec::new()
        } else {
            ids.to_vec()
        });
    };
    let named = field.items().filter(|id| *id != "none").map(|id| {
        let known = ids.iter().find(|known| *known == id).cloned();
        known.ok_or_else(|| {
            let (place, ids) = (place(source, field.at), ids.join(", "));
            format!(
                "{place}: `varies` is `none`, or names figures of this page ({ids}), found `{id}`"
            )
        })
    });
    named.collect()
}

/// One block with the settings and the script of a figure, and the lines of a question.
fn merge(figure: &Figure, question: &[block::Line], script: &str) -> String {
    const LEFT_OUT: [&str; 5] = ["id", "seed", "src", "autoplay", "paused"];
    let kept = figure
        .settings
        .iter()
        .filter(|setting| !LEFT_OUT.contains(&&*setting.name));
    let mut lines: Vec<_> = kept
        .map(|setting| match (&*setting.name, setting.value.text()) {
            ("caption", caption) => format!("caption \"{}\"", caption.replace('"', "\\\"")),
            (name, value) => format!("{name} {value}"),
        })
        .collect();
    // Settings of the header count as options only before an option of the figure.
    lines.push("paused".to_owned());
    let question = question.iter().filter(|line| line.word != "in");
    lines.extend(question.map(|line| format!("{} {}", line.word, line.value.text())));
    format!("{}\n\n{script}\n", lines.join("\n"))
}
