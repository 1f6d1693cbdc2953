//! The course: one Markdown file a chapter, turned into static pages.
//!
//! The figures of a chapter stay the blocks that their author wrote. The element brings them to life, here as
//! in any other course page. Until then a still picture stands in the place of each (`figures`). The examination
//! is written like a chapter, and its page draws questions from it.

use anyhow::{Context, Result, anyhow, ensure};
use pulldown_cmark::{Event, TagEnd, html};
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};

use crate::chapter::{self, Head};
use crate::contents::{Contents, Source};
use crate::edition::{archive, edition, editions};
use crate::figures::{self, Block, Draw, escaped};
use crate::glossary::{Piece, Reader};
use crate::plan::{self, Placement, Read, Route};
use crate::search::{self, Section};
use crate::{Files, SECOND_EXAMINATION, assignment, choices, map, markdown, workshop};

/// Where the map stands on the first page.
const LIST: &str = "<!-- chapters -->";

/// The examination. Its file has no number and comes after those of the chapters.
pub(crate) const EXAMINATION: &str = "examination";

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
    /// Whether it is one of this project's examinations, which belong to no part.
    pub(crate) is_examination: bool,
}

/// Where a figure or a question stands in a text.
pub(crate) const PLACE: &str = "<!-- block -->\n";

/// The pages of the chapters in `folder`, the files that they link to, and the page `index` with their map.
pub fn build(folder: &Path, index: &str, draw: Draw<'_>) -> Result<Files> {
    ensure!(
        index.contains(LIST),
        "index.html has no place for the chapters: {LIST}"
    );
    let read = |path: &Path| fs::read_to_string(path).map_err(|error| error.to_string());
    let mut contents = Contents::read(folder, &read, &[])?;
    contents.has_examination = true;
    assignment::prepare_second_examination(&mut contents)?;
    let (mut files, map) = pages(&contents, &|path| Ok(fs::read_to_string(path)?), draw)?;
    let first = &contents.chapters[0].name;
    let start = format!("<a class=\"button\" href=\"{first}.html\">Start the course</a>");
    let examination = format!(
        "<a href=\"{EXAMINATION}.html\">examination on Raft and ZooKeeper</a> and the <a href=\"{SECOND_EXAMINATION}.html\">examination on all eight parts</a>"
    );
    let index = index
        .replace(
            "<!-- release -->",
            &format!(
                "{} · <a href=\"THIRD-PARTY-NOTICES.txt\">Licences</a>",
                crate::RELEASE
            ),
        )
        .replace("<!-- start -->", &start)
        .replace("<!-- examination -->", &examination);
    files.insert(
        "index.html".to_owned(),
        index.replace(LIST, &map).into_bytes(),
    );
    Ok(files)
}

/// The page of each chapter, the files that they link to, and the index of the search. The second value is the map
/// for the first page.
pub(crate) fn pages(
    contents: &Contents,
    read: Read<'_>,
    draw: Draw<'_>,
) -> Result<(Files, String)> {
    let routes = plan::routes(contents, read)?;
    let chapters = contents
        .chapters
        .iter()
        .map(|source| Chapter::parse(source, contents, read));
    let mut chapters = chapters.collect::<Result<Vec<_>>>()?;
    let covers = fill(&mut chapters, draw)?;
    let mut files = Files::new();
    files.insert(
        search::INDEX.to_owned(),
        search::index(&chapters).into_bytes(),
    );
    for (place, chapter) in chapters.iter().enumerate() {
        let page = if chapter.is_examination && chapter.name == EXAMINATION {
            chapter.examination()?
        } else {
            chapter.page(place, &chapters, &routes, contents)?
        };
        files.insert(format!("{}.html", chapter.name), page.into_bytes());
    }
    for source in &contents.chapters {
        contents.attach(&source.text, source.is_built_in, &mut files)?;
    }
    Ok((files, map::html(&chapters, &routes, &covers)))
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
            let mut figures = chapter.blocks.iter().filter(|block| block.is_figure());
            let figure = figures.find(|block| block.option("id") == id);
            let place = place_of(&chapter.file, &chapter.source, "cover");
            return figure
                .map(Some)
                .with_context(|| format!("{place}: this chapter has no figure `{id}`"));
        }
    }
    let mut blocks = part.iter().flat_map(|chapter| &chapter.blocks);
    Ok(blocks.find(|block| block.is_figure()))
}

impl Chapter {
    fn parse(source: &Source, contents: &Contents, read: Read<'_>) -> Result<Self> {
        let Source {
            name, file, text, ..
        } = source;
        let (head, length) = chapter::read(text);
        let placed = |wrong: &[(usize, String)]| {
            let shown = file.display();
            let wrong = wrong.iter().map(|(at, what)| {
                let line = text[..*at].matches('\n').count() + 1;
                format!("{shown}:{line}: {what}")
            });
            anyhow!(wrong.collect::<Vec<_>>().join("\n"))
        };
        let head = head.map_err(|wrong| placed(&wrong))?;
        let wrong = workshop::workshop_mistakes(text);
        ensure!(wrong.is_empty(), placed(&wrong));
        let mut chapter = Self {
            file: file.clone(),
            name: name.clone(),
            placement: Placement::read(text, contents)
                .with_context(|| place_of(file, text, "needs"))?,
            sections: Vec::new(),
            head: Head {
                title: escaped(&head.title),
                part: escaped(source.part.as_ref().unwrap_or(&head.part)),
                question: escaped(&head.question),
                ..head
            },
            body: String::new(),
            blocks: Vec::new(),
            source: text.clone(),
            is_examination: contents.has_examination
                && [EXAMINATION, SECOND_EXAMINATION].contains(&&**name),
        };
        if chapter.is_examination && name == EXAMINATION {
            chapter.body = examination_html(text);
            return Ok(chapter);
        }
        let body = source
            .assignment
            .as_ref()
            .map_or(&text[length..], |assignment| &assignment.introduction);
        let events = plan::relink(markdown::events(body, ""), contents);
        let events = workshop::replace_blocks(events);
        let mut text = markdown::replace_blocks(events, figures::is_figure, |block| {
            chapter.blocks.push(Block::read(block));
            PLACE.to_owned()
        });
        for block in chapter
            .blocks
            .iter_mut()
            .filter(|block| !block.option("src").is_empty())
        {
            // `check` names a script that cannot be read.
            if let Ok(script) = read(&contents.folder.join(block.option("src"))) {
                *block = block.with_script(&script);
            }
        }
        let is_shuffled = choices::are_shuffled(source, contents)?;
        for block in &mut chapter.blocks {
            block.is_shuffled = is_shuffled;
        }
        let figures: Vec<_> = chapter
            .blocks
            .iter()
            .map(|block| block.option("id"))
            .collect();
        markdown::name_headings(&mut text, &figures);
        chapter.sections = search::sections(&text);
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

    /// The line that names the chapters which this one builds on.
    fn prerequisites(&self, all: &[Self], contents: &Contents) -> String {
        let link = |name: &String| match all.iter().find(|other| other.name == *name) {
            Some(other) => format!("<a href=\"{name}.html\">{}</a>", other.head.title),
            None => contents.find(name).map(Source::title).unwrap_or_default(),
        };
        let links: Vec<_> = self.placement.needs.iter().map(link).collect();
        if !links.is_empty() {
            format!(
                "<p class=\"part needs\">Builds on: {}</p>",
                links.join(" · ")
            )
        } else if contents.has_examination {
            "<p class=\"part needs\">Builds on no other chapter.</p>".to_owned()
        } else {
            // In a lecturer's chapter, a missing line means nothing.
            String::new()
        }
    }

    /// The whole page; `place` is its place among `all`.
    fn page(
        &self,
        place: usize,
        all: &[Self],
        routes: &[Route],
        contents: &Contents,
    ) -> Result<String> {
        let Self { head, body, .. } = self;
        let Head {
            title,
            part,
            minutes,
            ..
        } = head;
        let count = all.iter().filter(|one| !one.is_examination).count();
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
        let needs = self.prerequisites(all, contents);
        let top = if self.is_examination {
            format!("<p class=\"part\">{minutes} minutes</p>\n<h1>{title}</h1>")
        } else {
            format!("{positions}<h1>{title}</h1>\n{needs}")
        };
        if let Some(assignment) = &contents.chapters[place].assignment {
            let (name, version) = (&self.name, &assignment.version);
            let main = format!(
                r#"<main data-assignment="{name}" data-edition="{version}">
      {top}
      {body}
      <noscript><p>This assignment needs JavaScript.</p></noscript>
      {}
      {turns}
    </main>"#,
                assignment.html(&contents.chapters[place], contents)?
            );
            let workshop = workshop::files(&main);
            let files = format!(
                "<script defer src=\"route.js\"></script>\n    {EXAMINATION_FILES}{workshop}"
            );
            return Ok(whole(title, &files, "<body class=\"text\">", &main));
        }
        let main = format!(
            r#"<main>
      {top}
      <noscript><p class="part">The figures run on JavaScript, which is switched off here. You see a still picture of each.</p></noscript>
      {body}
      {turns}
    </main>"#
        );
        let workshop = workshop::files(body);
        let body = format!("<body class=\"text\" data-chapter=\"{}\">", self.name);
        Ok(whole(
            title,
            &format!("{CHAPTER_FILES}{workshop}"),
            &body,
            &main,
        ))
    }

    /// The page of the examination. Its script draws the questions from templates, one for each edition.
    fn examination(&self) -> Result<String> {
        let Head { title, minutes, .. } = &self.head;
        let (words, _) = split_questions(&self.body)?;
        let mut templates = String::new();
        for edition in editions(&self.source, archive()) {
            let html = examination_html(&edition.text());
            let (_, questions) = split_questions(&html)?;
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

/// The file and the line of a field of the head, for an error.
fn place_of(file: &Path, text: &str, field: &str) -> String {
    let at = chapter::field(text, field).map_or(0, |field| field.at);
    format!(
        "{}:{}",
        file.display(),
        text[..at].matches('\n').count() + 1
    )
}

/// The text of an examination. Its blocks stay code, because its script makes the figures, each with a seed of its own.
fn examination_html(text: &str) -> String {
    let events = markdown::events(&text[chapter::read(text).1..], "");
    let events = markdown::replace_blocks(events, figures::is_figure, |block| {
        assignment::asked(block, true)
    });
    let mut html = String::new();
    html::push_html(&mut html, explained(events.into_iter()));
    html
}

/// The introduction of an examination, and its questions.
fn split_questions(html: &str) -> Result<(&str, &str)> {
    let start = html
        .find("<h2>")
        .context("the examination has no questions")?;
    Ok(html.split_at(start))
}

/// A page with its head and the links at its top.
pub(crate) fn whole(title: &str, files: &str, body: &str, main: &str) -> String {
    whole_below("", title, files, body, main)
}

/// The same for a page from which the path `root` leads to the site's folder.
pub(crate) fn whole_below(root: &str, title: &str, files: &str, body: &str, main: &str) -> String {
    crate::with_release(&format!(
        r#"<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <meta name="color-scheme" content="light dark">
    <title>{title} · QuorumScope</title>
    <link rel="icon" href="{root}icon.svg">
    <link rel="stylesheet" href="{root}site.css">
    <link rel="stylesheet" href="{root}chapter.css">
    {files}
    <script src="{root}disk.js"></script>
  </head>
  {body}
    <header><a href="{root}index.html">Quorum<b>Scope</b></a><a href="{root}index.html">Course</a><a href="{root}laboratory.html">Laboratory</a></header>
    {main}
  </body>
</html>
"#
    ))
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
        html::push_html(&mut page, explained(pulldown_cmark::Parser::new(text)));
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
        let folder = std::env::temp_dir().join(format!("examination-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("examination.md"), &text).unwrap();
        let files = build(&folder, LIST, &|_| Ok(Vec::new())).unwrap();
        fs::remove_dir_all(&folder).unwrap();
        let page = String::from_utf8_lossy(&files["examination.html"]);
        let templates: Vec<_> = page.split("<template data-edition=\"").collect();
        assert!(templates[1].starts_with(&edition(&text)) && templates[1].contains("servers 9"));
        assert!(templates[2].starts_with("3d3f709c\" data-key=\"0021"));
        assert!(templates[2].contains("servers 7"));
    }

    #[test]
    fn the_chapter_in_the_page_for_authors_is_built() {
        let guide = include_str!("../../../docs/teaching/authors.md");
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
