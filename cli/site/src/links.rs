//! The files that a page links to or shows.
//!
//! A site gets only those. A lecturer's folder may also hold solutions and marks.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use html5gum::{Token, Tokenizer};
use percent_encoding::percent_decode_str;
use pulldown_cmark::{Event, Tag};

use crate::contents::Contents;
use crate::figures::Block;
use crate::syntax::markdown::{code, code_blocks};
use crate::{Files, markdown};

/// An address in a page.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Reference {
    /// From the course's folder. It begins with `..` if it leaves the folder.
    path: String,
    /// Whether the page shows or loads it. A link may also lead to a page that is built.
    is_needed: bool,
    /// The byte of the Markdown text that leads to it.
    at: usize,
}

/// Adds the course's files that a Markdown text refers to, directly or by way of HTML, SVG and CSS.
pub(crate) fn attach(text: &str, contents: &Contents, files: &mut Files) -> Result<()> {
    for (Reference { path: name, .. }, exclusion) in attachments(text, contents) {
        let path = contents.folder.join(&name);
        if exclusion.is_none() && !files.contains_key(&name) {
            let bytes = fs::read(&path).with_context(|| path.display().to_string())?;
            files.insert(name, bytes);
        }
    }
    Ok(())
}

/// Each excluded file that a Markdown text refers to: the byte that leads to it, its path, and why it is excluded.
pub(crate) fn private_files(text: &str, contents: &Contents) -> Vec<(usize, String, String)> {
    let files = attachments(text, contents).into_iter();
    files
        .filter_map(|(Reference { at, path, .. }, why)| Some((at, path, why?)))
        .collect()
}

/// The course's files that a Markdown text refers to, each with the reason if it is excluded.
fn attachments(text: &str, contents: &Contents) -> Vec<(Reference, Option<String>)> {
    let exclusion = |path: &str| contents.exclusions.of_file(path);
    let references = reachable(text, &contents.folder, &|path| exclusion(path).is_none());
    let files = references.into_iter().filter_map(|reference| {
        let path = &reference.path;
        // A link to a chapter's file leads to its page, and `check` reports a link to other Markdown.
        let is_markdown = crate::folder::markdown_stem(path).is_some();
        let is_file = !is_markdown && is_within(path) && contents.folder.join(path).is_file();
        let exclusion = is_file.then(|| exclusion(path))?;
        Some((reference, exclusion))
    });
    files.collect()
}

/// The byte of each figure in a Markdown text that has its script in a file, and the path of that file.
pub(crate) fn scripts(text: &str) -> impl Iterator<Item = (usize, String)> {
    code_blocks(text)
        .into_iter()
        .filter_map(|(range, kind, lines)| {
            let script = joined("", Block::read(&lines).option("src"));
            (crate::figures::is_figure(&kind) && !script.is_empty())
                .then_some((range.start, script))
        })
}

/// The paths that a Markdown text refers to.
pub(crate) fn paths(text: &str) -> impl Iterator<Item = String> {
    of_markdown(text)
        .into_iter()
        .map(|reference| reference.path)
}

/// Each file that a Markdown text in `folder` needs and its site would lack: the byte that leads to it, and why.
pub fn missing_files(text: &str, folder: &Path) -> Vec<(usize, String)> {
    let needed = reachable(text, folder, &|_| true)
        .into_iter()
        .filter(|reference| reference.is_needed);
    let missing = needed.filter_map(|Reference { path, at, .. }| {
        let what = if !is_within(&path) {
            format!("The file `{path}` lies outside the course's folder, so the site would lack it. Copy it into the folder.")
        } else if folder.join(&path).is_file() || crate::own::is_element(&path) {
            return None;
        } else {
            format!("There is no file `{path}` here. Correct its name, or add the file.")
        };
        Some((at, what))
    });
    missing.collect()
}

pub(crate) fn is_within(path: &str) -> bool {
    !path.starts_with("../") && !path.contains([':', '\\'])
}

/// The references in a Markdown text, and in each HTML, SVG or CSS file on the way that `is_public`.
fn reachable(text: &str, folder: &Path, is_public: &dyn Fn(&str) -> bool) -> BTreeSet<Reference> {
    let (mut open, mut found, mut opened) = (of_markdown(text), BTreeSet::new(), BTreeSet::new());
    while let Some(reference) = open.pop() {
        let Reference { path, at, .. } = &reference;
        let (parent, name) = path.rsplit_once('/').unwrap_or(("", path));
        let addresses_in = match name.rsplit('.').next().map(str::to_lowercase).as_deref() {
            Some("html" | "htm" | "svg") => Some(in_html as fn(&str) -> _),
            Some("css") => Some(in_css as fn(&str) -> _),
            _ => None,
        };
        if let Some(addresses_in) = addresses_in
            && is_within(path)
            && is_public(path)
            && opened.insert(path.clone())
            && let Ok(bytes) = fs::read(folder.join(path))
        {
            open.extend(resolved(
                addresses_in(&String::from_utf8_lossy(&bytes)),
                parent,
                *at,
            ));
        }
        found.insert(reference);
    }
    found
}

fn of_markdown(text: &str) -> Vec<Reference> {
    let mut references = Vec::new();
    let mut events = markdown::parse(text).into_iter();
    while let Some((event, range)) = events.next() {
        let addresses = match &event {
            Event::Start(Tag::Link { dest_url, .. }) => vec![(dest_url.to_string(), false)],
            Event::Start(Tag::Image { dest_url, .. }) => vec![(dest_url.to_string(), true)],
            // A tag may span several lines, and each of them is an event.
            Event::Start(Tag::HtmlBlock) => in_html(&text[range.clone()]),
            Event::InlineHtml(html) => in_html(html),
            Event::Start(Tag::CodeBlock(kind)) if crate::figures::is_figure(kind) => {
                let lines = code(events.by_ref().map(|(event, _)| event));
                vec![(Block::read(&lines).option("src").to_owned(), false)]
            }
            _ => Vec::new(),
        };
        references.extend(resolved(addresses, "", range.start));
    }
    references
}

/// Each address in HTML, and whether the page needs it.
pub(crate) fn in_html(html: &str) -> Vec<(String, bool)> {
    let mut addresses = Vec::new();
    let mut is_in_style = false;
    for token in Tokenizer::new(html) {
        if let Ok(Token::String(css)) = &token
            && is_in_style
        {
            addresses.extend(in_css(&String::from_utf8_lossy(&css.value)));
        }
        is_in_style = matches!(&token, Ok(Token::StartTag(tag)) if &tag.name[..] == b"style");
        let Ok(Token::StartTag(tag)) = token else {
            continue;
        };
        for (name, value) in &tag.attributes {
            let value = String::from_utf8_lossy(&value.value).into_owned();
            // `check` follows links, frames and the scripts of figures itself.
            let is_needed = !matches!(&tag.name[..], b"a" | b"iframe" | b"quorum-scope");
            match &name[..] {
                b"href" | b"xlink:href" | b"src" | b"poster" | b"data" => {
                    addresses.push((value, is_needed));
                }
                b"srcset" if !value.contains("data:") => {
                    let sources = value
                        .split(',')
                        .filter_map(|source| source.split_whitespace().next());
                    addresses.extend(sources.map(|source| (source.to_owned(), true)));
                }
                b"style" => addresses.extend(in_css(&value)),
                _ => {}
            }
        }
    }
    addresses
}

fn in_css(css: &str) -> Vec<(String, bool)> {
    let mut pieces = css.split("/*");
    let first = pieces.next();
    let after_comments = pieces.filter_map(|piece| Some(piece.split_once("*/")?.1));
    let css: String = first.into_iter().chain(after_comments).collect();
    let urls = css
        .split("url(")
        .skip(1)
        .filter_map(|rest| rest.split(')').next());
    let imports = css.split("@import").skip(1).filter_map(|rest| {
        rest.trim_start()
            .strip_prefix(['"', '\''])?
            .split(['"', '\''])
            .next()
    });
    let addresses = urls.chain(imports);
    addresses
        .map(|address| (address.trim().trim_matches(['"', '\'']).to_owned(), true))
        .collect()
}

/// The paths of those addresses that are relative. They stand in a file in the folder `parent`.
fn resolved(
    addresses: Vec<(String, bool)>,
    parent: &str,
    at: usize,
) -> impl Iterator<Item = Reference> {
    addresses
        .into_iter()
        .filter_map(move |(address, is_needed)| {
            let address = address.split(['?', '#']).next()?;
            if address.is_empty() || address.starts_with('/') || is_remote(address) {
                return None;
            }
            let decoded = percent_decode_str(address).decode_utf8_lossy();
            Some(Reference {
                path: joined(parent, &decoded),
                is_needed,
                at,
            })
        })
}

pub(crate) fn is_remote(address: &str) -> bool {
    // One letter before the colon is a drive of Windows, which no reader has.
    let scheme = address.split_once(':').map(|(scheme, _)| scheme);
    scheme
        .is_some_and(|scheme| scheme.len() > 1 && scheme != "file" && !scheme.contains(['/', ' ']))
}

/// A path from the folder `parent`, without `.`, and with `..` only at its beginning.
pub(crate) fn joined(parent: &str, path: &str) -> String {
    let mut parts = Vec::new();
    for part in parent.split('/').chain(path.split('/')) {
        match part {
            "" | "." => {}
            ".." if parts.last().is_some_and(|last| *last != "..") => drop(parts.pop()),
            _ => parts.push(part),
        }
    }
    parts.join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn styles_name_files_outside_their_comments() {
        let html = "<style>@import 'a.css'; /* url(secret.png) */ p { background: url(b.png) }</style> url(no) <image xlink:href=c.png>";
        let names: Vec<_> = in_html(html).into_iter().map(|(name, _)| name).collect();
        assert_eq!(names, ["b.png", "a.css", "c.png"]);
    }

    #[test]
    fn only_files_within_the_folder_are_noted() {
        let text = "![b](./img/my%20map.png) <img src='c.svg'> [d](../marks.csv) \
                    [e](/top.txt) [f](https://example.org/x.md) [g](<#five: crash S1>) [h](a/%2e%2e/%2e%2e/marks.csv)";
        let within: Vec<_> = paths(text).filter(|path| is_within(path)).collect();
        assert_eq!(within, ["img/my map.png", "c.svg"]);
    }
}
