//! A lecturer's own course: its first page, and the files that it shares with this project's course.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use pulldown_cmark::{Event, Parser, TagEnd, html};

use crate::course::{self, Chapter, EXAMINATION, OPTIONS};
use crate::figures::{Draw, escaped};
use crate::{Files, chapter, links};

/// The optional file with the course's title and introduction.
const INTRODUCTION: &str = "index.md";

/// The pages that every site has, without their ending.
const SHARED_PAGES: [&str; 4] = ["embed", "example", "laboratory", "live"];

/// What the first page loads.
const INDEX_FILES: &str = r#"<link rel="stylesheet" href="map.css">
    <script src="forward.js"></script>
    <script type="module" src="quorum-scope.js"></script>
    <script defer src="progress.js"></script>
    <script defer src="search.js"></script>"#;

/// Whether a file of the built page belongs into every site. The others belong to this project's course.
pub fn is_shared(path: &str) -> bool {
    match (path.split_once('/'), path.strip_suffix(".html")) {
        (Some((folder, _)), _) => matches!(folder, "element" | "scenarios"),
        (None, Some(page)) => SHARED_PAGES.contains(&page),
        (None, None) => !path.starts_with(EXAMINATION),
    }
}

/// The chapters in a folder, in the order of their numbers and then of their names.
pub fn chapter_files(folder: &Path) -> Result<Vec<PathBuf>> {
    let unreadable = || format!("{} cannot be read as a folder", folder.display());
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).with_context(unreadable)? {
        let path = entry.with_context(unreadable)?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let name = name.to_lowercase();
        let is_chapter = path
            .extension()
            .is_some_and(|it| it.eq_ignore_ascii_case("md"))
            && !name.starts_with(['.', '_'])
            && ![INTRODUCTION, "readme.md"].contains(&&*name);
        if is_chapter {
            let digits = name.split(|letter: char| !letter.is_ascii_digit()).next();
            let number = digits.and_then(|digits| digits.parse().ok());
            files.push((number.unwrap_or(u64::MAX), path));
        }
    }
    files.sort();
    Ok(files.into_iter().map(|(_, path)| path).collect())
}

/// The pages of the chapters in `folder`, a first page with their map, and the files that they link to.
/// `read` gives the text of a file.
pub fn build_own(
    folder: &Path,
    read: &dyn Fn(&Path) -> Result<String, String>,
    draw: Draw<'_>,
) -> Result<Files> {
    let read = |path: &Path| read(path).map_err(anyhow::Error::msg);
    let paths = chapter_files(folder)?;
    ensure!(
        !paths.is_empty(),
        "{} has no chapters. A chapter is a Markdown file such as 01-elections.md.",
        folder.display()
    );
    check_names(&paths)?;
    let chapters = paths.iter().map(|path| Chapter::parse(path, &read(path)?));
    let mut chapters = chapters.collect::<Result<Vec<_>>>()?;
    let (mut files, map) = course::pages(&mut chapters, folder, &read, draw)?;

    let path = folder.join(INTRODUCTION);
    let text = if path.exists() {
        read(&path)?
    } else {
        "# Course".to_owned()
    };
    let mut linked = BTreeSet::new();
    let mut main = String::from("<main>\n");
    let events = Parser::new_ext(&text, OPTIONS).inspect(|event| links::note(event, &mut linked));
    html::push_html(&mut main, events);
    main.extend([&map, "</main>"]);
    let page = course::whole(
        &title(&text),
        INDEX_FILES,
        "<body class=\"text home\">",
        &main,
    );
    files.insert("index.html".to_owned(), page.into_bytes());
    links::attach(&linked, folder, &mut files)?;
    Ok(files)
}

/// Refuses chapters whose pages would replace another page. Some file systems ignore case.
fn check_names(paths: &[PathBuf]) -> Result<()> {
    let mut taken = BTreeMap::new();
    for path in paths {
        let stem = path.file_stem().unwrap_or_default().to_string_lossy();
        let name = chapter::address(&stem).to_lowercase();
        let shown = path.display();
        ensure!(
            !name.is_empty() && !name.contains(['#', '?', '%', '"', '&']),
            "{shown}: the name after the number becomes the page's address, so it must not be empty or hold any of # ? % \" &. Rename the chapter like 01-elections.md."
        );
        if SHARED_PAGES.contains(&&*name) || ["index", EXAMINATION].contains(&&*name) {
            bail!("{shown}: QuorumScope has its own page {name}.html. Rename the chapter.");
        }
        if let Some(other) = taken.insert(name.clone(), path) {
            let other = other.display();
            bail!("{shown}: {other} becomes the page {name}.html, too. Rename one of them.");
        }
    }
    Ok(())
}

/// The first heading or paragraph of a text, as HTML without markup.
fn title(text: &str) -> String {
    let is_end =
        |event: &Event| matches!(event, Event::End(TagEnd::Heading(_) | TagEnd::Paragraph));
    let first = Parser::new_ext(text, OPTIONS).take_while(|event| !is_end(event));
    let words = first.filter_map(|event| match event {
        Event::Text(text) | Event::Code(text) => Some(escaped(&text)),
        _ => None,
    });
    words.collect()
}
