//! A lecturer's own course: its first page, and the files that it shares with this project's course.

use std::path::Path;

use anyhow::Result;
use pulldown_cmark::{Event, TagEnd, html};

use crate::contents::Contents;
use crate::course::{self, EXAMINATION};
use crate::figures::{Draw, escaped};
use crate::{Files, chapter, links, markdown, notes, plan};

/// The pages that every site has, without their ending.
pub(crate) const SHARED_PAGES: [&str; 4] = ["embed", "example", "laboratory", "live"];

/// The files that only `trace.html` and this project's first page need.
const UNSHARED_FILES: [&str; 4] = ["trace.js", "trace.css", "rafttrace.go", "first-page.js"];

/// What the first page loads.
const INDEX_FILES: &str = r#"<link rel="stylesheet" href="map.css">
    <script src="forward.js"></script>
    <script type="module" src="quorum-scope.js"></script>
    <script defer src="progress.js"></script>
    <script defer src="search.js"></script>"#;

/// The page at a chapter's former address.
const FORWARD: &str = r#"<!doctype html>
<meta charset="utf-8">
<title>This chapter has moved</title>
<a></a>
<script>location.replace(document.links[0].href + location.search + location.hash)</script>
"#;

/// Whether a file of the built page belongs into every site. The others belong to this project's course.
pub fn is_shared(path: &str) -> bool {
    match (path.split_once('/'), path.strip_suffix(".html")) {
        (Some((folder, _)), _) => matches!(folder, "element" | "scenarios" | "quorum-workshop"),
        (None, Some(page)) => SHARED_PAGES.contains(&page),
        (None, None) => !path.starts_with(EXAMINATION) && !UNSHARED_FILES.contains(&path),
    }
}

/// Whether a file of the built page is one that the page of an assignment loads.
pub fn is_for_assignments(path: &str) -> bool {
    path.starts_with(EXAMINATION) && path != "examination.html"
}

/// Whether a path is a script of the element, which a lecturer's own HTML may load.
pub(crate) fn is_element(path: &str) -> bool {
    matches!(
        path,
        "quorum-scope.js" | "quorum-scope.loader.js" | "quorum-scope.single.js"
    )
}

impl Contents {
    /// The pages of the chapters, a first page with their map, and the files that they link to. `read` gives the text of a file.
    pub fn build(
        &self,
        read: &dyn Fn(&Path) -> Result<String, String>,
        draw: Draw<'_>,
    ) -> Result<Files> {
        let read = |path: &Path| read(path).map_err(anyhow::Error::msg);
        let (mut files, map) = course::pages(self, &read, draw)?;
        let whole = self
            .introduction
            .as_ref()
            .map_or("# Course", |source| &source.text);
        // Other site generators give the first page a head, too.
        let text = &whole[chapter::read(whole).1..];
        let mut events = plan::relink(markdown::events(text, ""), self);
        markdown::name_headings(&mut events, &["map", "everything"]);
        let mut main = String::from("<main>\n");
        let named = chapter::field(whole, "title").map(|title| escaped(&title.text()));
        if let Some(title) = named
            .as_ref()
            .filter(|_| !text.trim_start().starts_with("# "))
        {
            main.extend(["<h1>", title, "</h1>\n"]);
        }
        let heading = notes::head::first_heading(&events).map(|(_, words)| escaped(&words));
        let title = named.or(heading).unwrap_or_else(|| title(&events));
        html::push_html(&mut main, events.into_iter());
        main.extend([&map, "</main>"]);
        let page = course::whole(&title, INDEX_FILES, "<body class=\"text home\">", &main);
        files.insert(
            "index.html".to_owned(),
            self.adapt(&page, whole).into_bytes(),
        );
        self.attach(text, false, &mut files)?;
        for source in &self.chapters {
            if let Some(second) = &source.second_name {
                let page = files[&format!("{}.html", source.name)].clone();
                files.entry(format!("{second}.html")).or_insert(page);
            } else if let Some(former) = &source.former_name {
                let link = format!("<a href=\"{}.html\">{}</a>", source.name, source.title());
                files.insert(
                    format!("{former}.html"),
                    FORWARD.replace("<a></a>", &link).into_bytes(),
                );
            }
        }
        // Without this file, GitHub Pages leaves out a page such as `_intro.html`.
        if files
            .keys()
            .flat_map(|path| path.split('/'))
            .any(|name| name.starts_with(['_', '.']))
        {
            files.insert(".nojekyll".to_owned(), Vec::new());
        }
        Ok(files)
    }

    /// The language of a text, as a tag such as `de-CH`.
    pub(crate) fn language_of(&self, text: &str) -> String {
        let is_own = self
            .built_in
            .iter()
            .all(|(_, bytes)| *bytes != text.as_bytes());
        let named = chapter::field(text, "lang")
            .map(|field| field.text())
            .or_else(|| self.language.clone().filter(|_| is_own));
        let is_tag = |tag: &String| {
            tag.len() > 1
                && tag
                    .bytes()
                    .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
        };
        named
            .map(|tag| tag.replace('_', "-"))
            .filter(is_tag)
            .unwrap_or_else(|| "en".to_owned())
    }

    /// Gives a page of a lecturer's course the styles for notes, and the language of its `text`.
    pub(crate) fn adapt(&self, page: &str, text: &str) -> String {
        if self.has_examination {
            return page.to_owned();
        }
        let language = self.language_of(text);
        page.replacen("lang=\"en\"", &format!("lang=\"{language}\""), 1)
            .replacen(
                "</head>",
                "  <link rel=\"stylesheet\" href=\"notes.css\">\n  </head>",
                1,
            )
    }

    /// Adds the files that a text refers to.
    pub(crate) fn attach(&self, text: &str, is_built_in: bool, files: &mut Files) -> Result<()> {
        if !is_built_in {
            links::attach(text, self, files)?;
        }
        // A built-in chapter that was written out for editing still links to the built-in files.
        for path in links::paths(text) {
            if let Some((_, bytes)) = self
                .built_in
                .iter()
                .find(|(name, _)| *name == path && name.contains('/'))
            {
                files.entry(path).or_insert_with(|| bytes.to_vec());
            }
        }
        Ok(())
    }
}

/// The first heading or paragraph of a text, as HTML without markup.
pub(crate) fn title(events: &[Event<'_>]) -> String {
    let is_end =
        |event: &Event| matches!(event, Event::End(TagEnd::Heading(_) | TagEnd::Paragraph));
    let first = events.iter().take_while(|event| !is_end(event));
    let words = first.filter_map(|event| match event {
        Event::Text(text) | Event::Code(text) => Some(escaped(text)),
        _ => None,
    });
    words.collect()
}
