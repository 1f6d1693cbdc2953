//! The links of a chapter to files.
//!
//! A site gets only the files that its chapters link to. A lecturer's folder may also hold solutions and marks.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use percent_encoding::percent_decode_str;
use pulldown_cmark::{Event, Tag};

use crate::Files;

/// Notes the paths that an event links to.
pub(crate) fn note(event: &Event<'_>, paths: &mut BTreeSet<String>) {
    match event {
        Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
            paths.extend(path_of(dest_url));
        }
        Event::Html(html) | Event::InlineHtml(html) => {
            let values = ["src=\"", "href=\""].map(|attribute| html.split(attribute).skip(1));
            let values = values.into_iter().flatten();
            paths.extend(values.filter_map(|rest| path_of(rest.split('"').next()?)));
        }
        _ => {}
    }
}

/// The path that an address names, if it stays within the chapters' folder.
fn path_of(address: &str) -> Option<String> {
    let path = address.split(['?', '#']).next()?.trim_start_matches("./");
    let path = percent_decode_str(path).decode_utf8().ok()?;
    let is_within =
        !path.contains([':', '\\']) && path.split('/').all(|part| !matches!(part, "" | ".."));
    is_within.then(|| path.into_owned())
}

/// Adds those of the paths that are files in `folder`. The others name pages of the site, or `check` reports them.
pub(crate) fn attach(paths: &BTreeSet<String>, folder: &Path, files: &mut Files) -> Result<()> {
    for name in paths {
        let path = folder.join(name);
        if path.is_file() && !files.contains_key(name) {
            let bytes = fs::read(&path).with_context(|| path.display().to_string())?;
            files.insert(name.clone(), bytes);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use pulldown_cmark::Parser;

    use super::*;

    #[test]
    fn only_files_within_the_folder_are_noted() {
        let text = "![b](./img/my%20map.png) <img src=\"c.svg\"> [d](../marks.csv) \
                    [e](/top.txt) [f](https://example.org/x.md) [g](<#five: crash S1>) [h](%2e%2e/marks.csv)";
        let mut paths = BTreeSet::new();
        Parser::new(text).for_each(|event| note(&event, &mut paths));
        assert_eq!(Vec::from_iter(paths), ["c.svg", "img/my map.png"]);
    }
}
