//! The course: one Markdown file a chapter, turned into static pages.
//!
//! The figures of a chapter stay the blocks that their author wrote. The element brings them to life, here as
//! in any other course page. Until then a still picture stands in the place of each (`figures`). The examination
//! is written like a chapter, and its page draws questions from it.

use anyhow::{Context, Result, anyhow, ensure};
use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd, html};
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};

use crate::chapter::{self, Head};
use crate::edition::{archive, edition, editions};
use crate::figures::{self, Block, Draw, escaped};
use crate::glossary::{Piece, Reader};
use crate::plan::{self, Placement, Read, Route};
use crate::search::{self, Section};
use crate::{Files, chapter_files, links, map};

/// Where the map stands on the first page.
const LIST: &str = "<!-- chapters -->";

/// The examination. Its file has no number and comes after those of the chapters.
pub(crate) const EXAMINATION: &str = "examination";

/// The extensions of Markdown that a chapter may use.
pub(crate) const OPTIONS: Options = Options::ENABLE_TABLES.union(Options::ENABLE_SMART_PUNCTUATION);

/// What the page of a chapter loads.
const CHAPTER_FILES: &str = r#"<script defer src="numbers.js"></script>
    <script type="module" src="quorum-scope.js"></script>
    <script defer src="progress.js"></script>
    <script defer src="route.js"></script>
    <script type="module" src="present.js"></script>"#;

/// What the page of the examination loads.
const EXAMINATION_FILES: &str = r#"<link rel="stylesheet" href="examination.css">
    <script type="module" src="quorum-scope.js"></script>
    <script defer src="examination.storage.js"></script>
    <script defer src="examination.js"></script>"#;

/// One chapter.
pub(crate) struct Chapter {
    file: PathBuf,
    /// The name of its file, without the number and the ending.
    pub(crate) name: String,
    /// Its head, as HTML.
    pub(crate) head: Head,
    pub(crate) placement: Placement,
    pub(crate) sections: Vec<Section>,
    /// Its text, as HTML, with [`PLACE`] for each of its blocks.
    body: String,
    /// Its figures and questions.
    blocks: Vec<Block>,
    /// The text of its file.
    source: String,
    /// The paths that it links to.
    linked: BTreeSet<String>,
}

/// Where a figure or a question stands in a text.
pub(crate) const PLACE: &str = "<!-- block -->\n";

/// The pages of the chapters in `folder`, the files that they link to, and the page `index` with their map.
pub fn build(folder: &Path, index: &str, draw: Draw<'_>) -> Result<Files> {
    ensure!(
        index.contains(LIST),
        "index.html has no place for the chapters: {LIST}"
    );
    let mut chapters = chapter_files(folder)?
        .iter()
        .map(|file| Chapter::parse(file, &fs::read_to_string(file)?))
        .collect::<Result<Vec<_>>>()?;
    let read = |path: &Path| Ok(fs::read_to_string(path)?);
    let (mut files, map) = pages(&mut chapters, folder, &read, draw)?;
    let first = chapters.first().map_or("index", |chapter| &chapter.name);
    let start = format!("<a class=\"button\" href=\"{first}.html\">Start the course</a>");
    let examination = format!("<a href=\"{EXAMINATION}.html\">examination</a>");
    let index = index
        .replace("<!-- release -->", env!("CARGO_PKG_VERSION"))
        .replace("<!-- start -->", &start)
        .replace("<!-- examination -->", &examination);
    files.insert(
        "index.html".to_owned(),
        index.replace(LIST, &map).into_bytes(),
    );
    Ok(files)
}

/// The page of each chapter, the files in `folder` that they link to, and the index of the search. The second value
/// is the map for the first page.
pub(crate) fn pages(
    chapters: &mut [Chapter],
    folder: &Path,
    read: Read<'_>,
    draw: Draw<'_>,
) -> Result<(Files, String)> {
    let routes = plan::routes(folder, read, chapters)?;
    let covers = fill(chapters, draw)?;
    let mut files = Files::new();
    files.insert(
        search::INDEX.to_owned(),
        search::index(chapters).into_bytes(),
    );
    for (place, chapter) in chapters.iter().enumerate() {
        let page = match chapter.name.as_str() {
            EXAMINATION => chapter.examination()?,
            _ => chapter.page(place, chapters, &routes)?,
        };
        files.insert(format!("{}.html", chapter.name), page.into_bytes());
        links::attach(&chapter.linked, folder, &mut files)?;
    }
    Ok((files, map::html(chapters, &routes, &covers)))
}

/// Puts the blocks of all chapters into their places, and returns the picture of each part.
fn fill(chapters: &mut [Chapter], draw: Draw<'_>) -> Result<Vec<String>> {
    let blocks: Vec<_> = chapters.iter().flat_map(|one| &one.blocks).collect();
    let covers = map::parts(chapters)
        .map(cover)
        .collect::<Result<Vec<_>>>()?;
    let [blocks, covers] = figures::html(&blocks, &covers, draw)?;
    let mut blocks = blocks.into_iter();
    for chapter in chapters {
        let mut pieces = chapter.body.split(PLACE);
        let mut body = pieces.next().unwrap_or_default().to_owned();
        for (piece, block) in pieces.zip(blocks.by_ref()) {
            body += &block;
            body += piece;
        }
        chapter.body = body;
    }
    Ok(covers)
}

/// The figure that a chapter of a part names as its cover, or else the part's first.
fn cover(part: &[Chapter]) -> Result<Option<&Block>> {
    for chapter in part {
        if let Some(id) = &chapter.placement.cover {
            let figure = chapter.blocks.iter().find(|block| block.option("id") == id);
            let place = chapter.place_of("cover");
            return figure
                .map(Some)
                .with_context(|| format!("{place}: this chapter has no figure `{id}`"));
        }
    }
    let mut blocks = part.iter().flat_map(|chapter| &chapter.blocks);
    Ok(blocks.find(|block| block.is_figure()))
}

impl Chapter {
    pub(crate) fn parse(file: &Path, text: &str) -> Result<Self> {
        let (head, length) = chapter::read(text);
        let head = head.map_err(|wrong| {
            let shown = file.display();
            let wrong = wrong.iter().map(|(at, what)| {
                let line = text[..*at].matches('\n').count() + 1;
                format!("{shown}:{line}: {what}")
            });
            anyhow!(wrong.collect::<Vec<_>>().join("\n"))
        })?;
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        let mut chapter = Self {
            file: file.to_owned(),
            name: chapter::address(&name).to_owned(),
            placement: Placement::read(&text[..length]),
            sections: Vec::new(),
            head: Head {
                title: escaped(&head.title),
                part: escaped(&head.part),
                question: escaped(&head.question),
                ..head
            },
            body: String::new(),
            blocks: Vec::new(),
            source: text.to_owned(),
            linked: BTreeSet::new(),
        };
        let body = &text[length..];
        let events = Parser::new_ext(body, OPTIONS);
        let events = events.inspect(|event| links::note(event, &mut chapter.linked));
        let text: Vec<_> = if chapter.name == EXAMINATION {
            // Its script makes the figures, each with a seed of its own.
            events.collect()
        } else {
            let mut text: Vec<_> = without_blocks(events, &mut chapter.blocks).collect();
            let figures: Vec<_> = chapter
                .blocks
                .iter()
                .map(|block| block.option("id"))
                .collect();
            chapter.sections = search::sections(&mut text, &figures);
            text
        };
        // The glossary explains the words of Raft and ZooKeeper. Other systems use some of them in another sense.
        let runs = body
            .lines()
            .filter_map(|line| line.strip_prefix("protocol "));
        if runs
            .into_iter()
            .all(|protocol| matches!(protocol, "raft" | "zab"))
        {
            html::push_html(&mut chapter.body, explained(text.into_iter()));
        } else {
            html::push_html(&mut chapter.body, text.into_iter());
        }
        chapter.body = crate::exercises::group(&chapter.body, &chapter.blocks);
        Ok(chapter)
    }

    /// The file and the line of a word of the head, for an error.
    fn place_of(&self, word: &str) -> String {
        let line = self.source.lines().position(|line| line.starts_with(word));
        format!("{}:{}", self.file.display(), line.unwrap_or(0) + 1)
    }

    /// The line that names the chapters which this one builds on.
    fn prerequisites(&self, all: &[Self]) -> Result<String> {
        let link = |name: &String| {
            let place = plan::find(all, name).with_context(|| self.place_of("needs"))?;
            Ok(format!(
                "<a href=\"{name}.html\">{}</a>",
                all[place].head.title
            ))
        };
        let links = self.placement.needs.iter().map(link);
        Ok(match links.collect::<Result<Vec<_>>>()?.join(" · ") {
            links if !links.is_empty() => format!("<p class=\"part needs\">Builds on: {links}</p>"),
            // In a course that never says what a chapter needs, silence means nothing.
            _ if all.iter().all(|other| other.placement.needs.is_empty()) => String::new(),
            _ => "<p class=\"part needs\">Builds on no other chapter.</p>".to_owned(),
        })
    }

    /// The whole page; `place` is its place among `all`.
    fn page(&self, place: usize, all: &[Self], routes: &[Route]) -> Result<String> {
        let Self { head, body, .. } = self;
        let Head {
            title,
            part,
            minutes,
            ..
        } = head;
        let count = all.iter().filter(|one| one.name != EXAMINATION).count();
        let position = |route, name: &str, place: usize, count| {
            let (attributes, number) = (plan::route_attributes(route), place + 1);
            format!(
                "<p class=\"part\"{attributes}>{name} · {number} of {count} · {minutes} minutes</p>\n"
            )
        };
        let mut positions = position(None, part, place, count);
        let mut turns = plan::turn(None, all[..place].last(), all.get(place + 1));
        for route in routes {
            if let Some(stop) = route.chapters.iter().position(|own| *own == place) {
                positions += &position(Some(route), &route.heading(), stop, route.chapters.len());
                let [before, after] = [route.chapters[..stop].last(), route.chapters.get(stop + 1)];
                turns += &plan::turn(
                    Some(route),
                    before.map(|own| &all[*own]),
                    after.map(|own| &all[*own]),
                );
            }
        }
        let needs = self.prerequisites(all)?;
        let main = format!(
            r#"<main>
      {positions}
      <h1>{title}</h1>
      {needs}
      <noscript><p class="part">The figures run on JavaScript, which is switched off here. You see a still picture of each.</p></noscript>
      {body}
      {turns}
    </main>"#
        );
        let body = format!("<body class=\"text\" data-chapter=\"{}\">", self.name);
        Ok(whole(title, CHAPTER_FILES, &body, &main))
    }

    /// The introduction of an examination, and its questions.
    fn split_questions(&self) -> Result<(&str, &str)> {
        let start = self.body.find("<h2>");
        Ok(self
            .body
            .split_at(start.context("the examination has no questions")?))
    }

    /// The page of the examination. Its script draws the questions from templates, one for each edition.
    fn examination(&self) -> Result<String> {
        let Head { title, minutes, .. } = &self.head;
        let (words, _) = self.split_questions()?;
        let mut templates = String::new();
        for edition in editions(&self.source, archive()) {
            let chapter = Self::parse(Path::new(EXAMINATION), &edition.text())?;
            let (_, questions) = chapter.split_questions()?;
            let (id, key) = (edition.id, edition.key.join(","));
            write!(
                templates,
                r#"<template data-edition="{id}" data-key="{key}">{questions}</template>"#
            )?;
        }
        let edition = edition(&self.source);
        let main = format!(
            r#"<main data-edition="{edition}">
      <p class="part">{minutes} minutes</p>
      <h1>{title}</h1>
      {words}
      <noscript><p>The examination needs JavaScript.</p></noscript>
      {templates}
    </main>"#
        );
        Ok(whole(
            title,
            EXAMINATION_FILES,
            "<body class=\"text\">",
            &main,
        ))
    }
}

/// A page with its head and the links at its top.
pub(crate) fn whole(title: &str, files: &str, body: &str, main: &str) -> String {
    format!(
        r#"<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <meta name="color-scheme" content="light dark">
    <title>{title} · QuorumScope</title>
    <link rel="icon" href="icon.svg">
    <link rel="stylesheet" href="site.css">
    <link rel="stylesheet" href="chapter.css">
    {files}
    <script src="disk.js"></script>
  </head>
  {body}
    <header><a href="index.html">Quorum<b>Scope</b></a><a href="index.html">Course</a><a href="laboratory.html">Laboratory</a></header>
    {main}
  </body>
</html>
"#
    )
}

/// Takes the figures and questions out of a text, and leaves [`PLACE`] for each.
fn without_blocks<'a>(
    text: impl Iterator<Item = Event<'a>>,
    blocks: &mut Vec<Block>,
) -> impl Iterator<Item = Event<'a>> {
    let mut within: Option<String> = None;
    text.filter_map(move |event| match (&event, &mut within) {
        (Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(name))), _)
            if name.trim_matches(['{', '.', '}']) == "quorumscope" =>
        {
            within = Some(String::new());
            None
        }
        (Event::Text(text), Some(block)) => {
            block.push_str(text);
            None
        }
        (Event::End(TagEnd::CodeBlock), Some(block)) => {
            blocks.push(Block::read(block));
            within = None;
            Some(Event::Html(PLACE.into()))
        }
        _ => Some(event),
    })
}

/// A text in which each word of the glossary is explained where it first stands: not in headings,
/// links and code.
fn explained<'a>(text: impl Iterator<Item = Event<'a>>) -> impl Iterator<Item = Event<'a>> {
    let mut reader = Reader::default();
    let mut within = 0;
    text.flat_map(move |event| {
        let is_apart =
            |tag: &TagEnd| matches!(tag, TagEnd::Heading(_) | TagEnd::Link | TagEnd::CodeBlock);
        match &event {
            Event::Start(tag) if is_apart(&tag.to_end()) => within += 1,
            Event::End(tag) if is_apart(tag) => within -= 1,
            Event::Text(text) if within == 0 => {
                let pieces = reader.read(text).into_iter();
                return pieces.map(piece).collect();
            }
            _ => {}
        }
        vec![event]
    })
}

/// The meaning is no part of the text, so that neither a copy nor a reader without styles has it there.
fn piece(piece: Piece<'_>) -> Event<'static> {
    match piece {
        Piece::Plain(text) => Event::Text(text.to_owned().into()),
        Piece::Word(word, meaning) => {
            let meaning = meaning.replace('&', "&amp;").replace('"', "&quot;");
            let word = format!("<dfn tabindex=\"0\" data-means=\"{meaning}\">{word}</dfn>");
            Event::InlineHtml(word.into())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_explained_in_running_text_only_and_once() {
        let text = "# A leader\n\nThe [leader](x.html) leads. Each leader has `leader` & \"term\".";
        let mut page = String::new();
        html::push_html(&mut page, explained(Parser::new(text)));
        assert!(page.starts_with("<h1>A leader</h1>"), "{page}");
        assert!(
            page.contains("<a href=\"x.html\">leader</a> <dfn "),
            "{page}"
        );
        assert_eq!(page.matches("<dfn ").count(), 2, "{page}");
        assert!(page.contains("<code>leader</code> &amp; \"<dfn "), "{page}");
    }

    #[test]
    fn a_changed_examination_keeps_the_earlier_edition_in_its_page() {
        let text = archive()[0].text().replace("servers 7", "servers 9");
        let chapter = Chapter::parse(Path::new(EXAMINATION), &text).unwrap();
        let page = chapter.examination().unwrap();
        let templates: Vec<_> = page.split("<template data-edition=\"").collect();
        assert!(templates[1].starts_with(&edition(&text)) && templates[1].contains("servers 9"));
        assert!(templates[2].starts_with("3d3f709c\" data-key=\"0021"));
        assert!(templates[2].contains("servers 7"));
    }

    #[test]
    fn the_chapter_in_the_page_for_authors_is_built() {
        let guide = include_str!("../../../docs/authors.md");
        let (_, rest) = guide.split_once("````markdown\n").unwrap();
        let (chapter, _) = rest.split_once("````\n").unwrap();
        let folder = std::env::temp_dir().join(format!("chapter-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("99-far-server.md"), chapter).unwrap();
        let files = build(&folder, LIST, &|_| Ok(Vec::new())).unwrap();
        let page = String::from_utf8_lossy(&files["far-server.html"]);
        assert!(page.contains("<h1>A server on another continent</h1>"));
        assert!(page.contains("<pre hidden><code>id far"));
        let list = String::from_utf8_lossy(&files["index.html"]);
        assert!(list.contains("<a href=\"far-server.html\">"), "{list}");
        fs::remove_dir_all(&folder).unwrap();
    }
}
