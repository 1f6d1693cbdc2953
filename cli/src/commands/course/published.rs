//! Lists what a written site makes public, so that its author can look before uploading it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use quorumscope_site::{Contents, Files};

use crate::{print_error, print_line};

/// Prints each page with its source, and each file that is copied from the course's folder.
pub(super) fn list(contents: &Contents, files: &Files) {
    let mut rows = Vec::new();
    for source in contents.introduction.iter().chain(&contents.chapters) {
        let origin = if source.is_built_in {
            "(built in)".to_owned()
        } else {
            source.file.display().to_string()
        };
        rows.extend(source.pages().map(|page| (page, origin.clone())));
    }
    let pages: BTreeSet<_> = rows.iter().map(|(page, _)| page.clone()).collect();
    for (path, file) in copies(contents, files).filter(|(path, _)| !pages.contains(*path)) {
        rows.push((path.clone(), file.display().to_string()));
    }
    let widths = rows.iter().map(|(address, _)| address.chars().count());
    let width = widths.max().unwrap_or(0);
    print_line("The site publishes these pages and files:");
    for (address, origin) in rows {
        print_line(&format!("  {address:<width$}  {origin}"));
    }
}

/// The files that a site is made from.
pub(super) fn sources(contents: &Contents, files: &Files) -> Vec<PathBuf> {
    let chapters = contents.introduction.iter().chain(&contents.chapters);
    let own = chapters.filter(|source| !source.is_built_in);
    let copied = copies(contents, files).map(|(_, file)| file);
    own.map(|source| source.file.clone())
        .chain(copied)
        .collect()
}

/// The site's files that are copied from the course's folder, each with its original.
fn copies<'a>(
    contents: &Contents,
    files: &'a Files,
) -> impl Iterator<Item = (&'a String, PathBuf)> {
    files.iter().filter_map(|(path, bytes)| {
        let file = contents.folder.join(path);
        let is_copy = std::fs::read(&file).is_ok_and(|original| original == *bytes);
        is_copy.then_some((path, file))
    })
}

/// A build deletes nothing, so a chapter that has become private may still have its page in `output`.
pub(super) fn warn_of_old_pages(contents: &Contents, files: &Files, output: &Path) {
    for source in contents
        .left_out
        .iter()
        .filter(|source| !source.is_built_in)
    {
        for page in source.pages().filter(|page| !files.contains_key(page)) {
            let file = output.join(page);
            if file.is_file() {
                print_error(&format!(
                    "{}: warning: this file is still in the site, although {} gets no page now. Delete it to keep the chapter private.",
                    file.display(),
                    source.file.display()
                ));
            }
        }
    }
}
