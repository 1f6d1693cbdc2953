//! The course: one Markdown file a chapter, turned into static pages.
//!
//! The figures of a chapter stay the blocks that their author wrote. The element brings them to life, here as
//! in any other course page. Until then a still picture stands in the place of each (`figures`). The examination
//! is written like a chapter, and its page draws questions from it.

use anyhow::{Context, Result, ensure};
use pulldown_cmark::html;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use crate::chapter::{self, Head};
use crate::contents::{Contents, Source};
use crate::edition::{archive, edition, editions};
use crate::figures::{self, Block, Draw, escaped};
use crate::plan::{self, Placement, Read, Route};
use crate::search::{self, Section};
use crate::terms::explained;
use crate::{Files, SECOND_EXAMINATION, assignment, choices, map, markdown, notes, workshop};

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

/// The attribute has `static/element/clicks.js` guard the whole page, so that no double click ends an attempt.
const EXAMINATION_BODY: &str = r#"<body class="text" data-quorum-page>"#;

/// One chapter.
pub(crate) struct Chapter {
    /// The name of its file, without the number and the ending.
    pub(crate) name: String,
    /// The name under which browsers keep a reader's progress.
    pub(crate) key: String,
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
    let mut mistakes = [contents.mistakes.clone(), contents.possible_leaks()].concat();
    let routes = plan::routes(contents, read, &mut mistakes)?;
    let chapters = contents
        .chapters
        .iter()
        .map(|source| Chapter::parse(source, contents, read, &mut mistakes));
    let mut chapters: Vec<_> = chapters.collect();
    ensure!(mistakes.is_empty(), mistakes.join("\n"));
    let pictured_parts = if contents.has_examination {
        map::LEADING_PARTS
    } else {
        usize::MAX
    };
    let covers = fill(&mut chapters, pictured_parts, draw)?;
    let mut files = Files::new();
    files.insert(
        search::INDEX.to_owned(),
        search::index(&chapters).into_bytes(),
    );
    for (place, chapter) in chapters.iter().enumerate() {
        let page = if chapter.is_examination && chapter.name == EXAMINATION {
            chapter.examination()?
        } else {
            contents.adapt(
                &chapter.page(place, &chapters, &routes, contents),
                &chapter.source,
            )
        };
        files.insert(format!("{}.html", chapter.name), page.into_bytes());
    }
    for source in &contents.chapters {
        contents.attach(&source.text, source.is_built_in, &mut files)?;
    }
    Ok((files, map::html(&chapters, &routes, &covers)))
}

/// Puts the blocks of all chapters into their places, and returns the pictures of the first parts.
fn fill(chapters: &mut [Chapter], pictured_parts: usize, draw: Draw<'_>) -> Result<Vec<String>> {
    let blocks: Vec<_> = chapters.iter().flat_map(|one| &one.blocks).collect();
    let covers = map::parts(chapters).take(pictured_parts).map(cover);
    let covers: Vec<_> = covers.collect();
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
fn cover(part: &[Chapter]) -> Option<&Block> {
    let mut blocks = part.iter().flat_map(|chapter| &chapter.blocks);
    part.iter()
        .find_map(Chapter::cover)
        .or_else(|| blocks.find(|block| block.is_figure()))
}

impl Chapter {
    /// Reads a chapter, and adds all that stops its build to `mistakes`.
    fn parse(
        source: &Source,
        contents: &Contents,
        read: Read<'_>,
        mistakes: &mut Vec<String>,
    ) -> Self {
        let Source {
            name, text, head, ..
        } = source;
        let mut wrong = workshop::workshop_mistakes(text);
        let can_render = wrong.is_empty();
        if !source.is_note {
            wrong.extend(chapter::read_given(text).1);
        }
        let mut chapter = Self {
            name: name.clone(),
            key: source.former_name.as_ref().unwrap_or(name).clone(),
            placement: Placement::read(text, contents, &mut wrong),
            sections: Vec::new(),
            head: Head {
                title: escaped(&head.title),
                part: escaped(&head.part),
                question: escaped(&head.question),
                minutes: head.minutes,
            },
            body: String::new(),
            blocks: Vec::new(),
            source: text.clone(),
            is_examination: contents.has_examination
                && [EXAMINATION, SECOND_EXAMINATION].contains(&&**name),
        };
        if chapter.is_examination && name == EXAMINATION {
            chapter.body = examination_html(text);
        } else if can_render {
            chapter.render(source, contents, read);
            // On other sites, `cover` names an image.
            if let Some(id) = &chapter.placement.cover
                && chapter.cover().is_none()
                && !source.is_note
            {
                let at = chapter::field(text, "cover").map_or(0, |field| field.at);
                wrong.push((at, format!("this chapter has no figure `{id}`")));
            }
        }
        wrong.extend(choices::are_shuffled(source, contents).err());
        mistakes.extend(wrong.iter().map(|(at, what)| source.message(*at, what)));
        chapter
    }

    fn cover(&self) -> Option<&Block> {
        let id = self.placement.cover.as_ref()?;
        self.blocks
            .iter()
            .find(|block| block.is_figure() && block.option("id") == id)
    }

    /// Makes the body, the blocks and the sections.
    fn render(&mut self, source: &Source, contents: &Contents, read: Read<'_>) {
        let (whole_head, length) = chapter::read(&source.text);
        let body = source
            .assignment
            .as_ref()
            .map_or(&source.text[length..], |assignment| {
                &assignment.introduction
            });
        let events = plan::relink(markdown::events(body, ""), contents);
        let events = workshop::replace_blocks(events);
        let mut text = markdown::replace_blocks(events, figures::is_figure, |block| {
            self.blocks.push(Block::read(block));
            PLACE.to_owned()
        });
        for block in self
            .blocks
            .iter_mut()
            .filter(|block| !block.option("src").is_empty())
        {
            // `check` names a script that cannot be read.
            if let Ok(script) = read(&contents.folder.join(block.option("src"))) {
                *block = block.with_script(&script);
            }
        }
        let is_shuffled = choices::are_shuffled(source, contents) == Ok(true);
        for block in &mut self.blocks {
            block.is_shuffled = is_shuffled;
        }
        let figures: Vec<_> = self.blocks.iter().map(|block| block.option("id")).collect();
        markdown::name_headings(&mut text, &figures);
        if whole_head.is_err() {
            notes::head::put_below(&source.head.title, &mut text);
        }
        self.sections = search::sections(&text);
        // The glossary explains the words of Raft and ZooKeeper. Other systems and subjects use some of them in another sense.
        let mut runs = body
            .lines()
            .filter_map(|line| line.strip_prefix("protocol "));
        let is_about_ours = (contents.has_examination
            || source.is_built_in
            || (!source.is_note && !self.blocks.is_empty()))
            && runs.all(|protocol| matches!(protocol, "raft" | "zab"))
            && contents.language_of(&source.text).starts_with("en");
        let wish = chapter::field(&source.text, "glossary");
        if wish.map_or(is_about_ours, |wish| {
            matches!(&*wish.text().to_lowercase(), "true" | "yes")
        }) {
            html::push_html(&mut self.body, explained(text.into_iter()));
        } else {
            html::push_html(&mut self.body, text.into_iter());
        }
        self.body = crate::exercises::group(&self.body, &self.blocks);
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

    /// The attributes of its entry on the first page, by which `progress.js` shows how much of it is done.
    pub(crate) fn progress_attributes(&self) -> String {
        let key = &self.key;
        match self.body.matches("<quorum-workshop ").count() {
            0 => format!("data-chapter=\"{key}\""),
            count => format!("data-chapter=\"{key}\" data-workshops=\"{count}\""),
        }
    }

    /// The whole page; `place` is its place among `all`.
    fn page(&self, place: usize, all: &[Self], routes: &[Route], contents: &Contents) -> String {
        let Self { head, body, .. } = self;
        let Head {
            title,
            part,
            minutes,
            ..
        } = head;
        let minutes = map::minutes((*minutes).into());
        let count = all.iter().filter(|one| !one.is_examination).count();
        let position = |route, name: &str, place: usize, count| {
            let (attributes, number) = (plan::route_attributes(route), place + 1);
            format!("<p class=\"part\"{attributes}>{name} · {number} of {count} · {minutes}</p>\n")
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
            format!("<p class=\"part\">{minutes}</p>\n<h1>{title}</h1>")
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
                assignment.html(&contents.chapters[place], contents)
            );
            let workshop = workshop::files(&main);
            let files = format!(
                "<script defer src=\"route.js\"></script>\n    {EXAMINATION_FILES}{workshop}"
            );
            return whole(title, &files, EXAMINATION_BODY, &main);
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
        let body = format!("<body class=\"text\" data-chapter=\"{}\">", self.key);
        whole(title, &format!("{CHAPTER_FILES}{workshop}"), &body, &main)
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
        Ok(whole(title, EXAMINATION_FILES, EXAMINATION_BODY, &main))
    }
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

#[cfg(test)]
mod tests {
    use super::*;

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
