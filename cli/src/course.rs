//! The chapters of a course: a lecturer's own, and those inside the program.

use std::path::Path;

use quorumscope_core::script::nearest;
use quorumscope_site::{self as site, BuiltIn, Contents, built_in_chapters};

use crate::document::chapter;
use crate::source::{self, MAX_FILE_BYTES};

/// The files of this project's course, which `build.rs` has found.
pub(crate) static BUILT_IN: BuiltIn = include!(concat!(env!("OUT_DIR"), "/course.rs"));

/// The address and the text of the built-in chapter that a word names.
pub(crate) fn built_in(word: &str) -> Result<(&'static str, &'static str), String> {
    let wanted = chapter::address(word.trim_end_matches(".md").trim_end_matches(".html"));
    let found = built_in_chapters(BUILT_IN).find(|(name, ..)| *name == wanted);
    found.map(|(name, _, text)| (name, text)).ok_or_else(|| {
        let names = built_in_chapters(BUILT_IN).map(|(name, ..)| name.to_owned());
        let cure = nearest(wanted, names).map_or_else(
            || "`quorumscope chapter` lists them.".to_owned(),
            |meant| format!("Did you mean `{meant}`?"),
        );
        format!("There is no built-in chapter `{word}`. {cure}")
    })
}

pub(crate) fn read(path: &Path) -> Result<String, String> {
    let text = source::read_path(path, MAX_FILE_BYTES);
    text.map_err(|error| format!("{}: {error}", path.display()))
}

/// The own and built-in chapters of the course in a folder.
pub(crate) fn contents(folder: &Path) -> Result<Contents, String> {
    Contents::read(folder, &read, BUILT_IN).map_err(|error| format!("{error:#}"))
}

/// The lecturer's own files that become pages. A note names each chapter that the list leaves out.
pub(crate) fn pages(contents: &Contents) -> Vec<String> {
    for source in contents
        .left_out
        .iter()
        .filter(|source| !source.is_built_in)
    {
        eprintln!(
            "{}: note: this chapter gets no page, because _chapters.txt does not list it",
            source.file.display()
        );
    }
    let own = contents
        .chapters
        .iter()
        .filter(|source| !source.is_built_in);
    let introduction = Some(contents.folder.join(site::INTRODUCTION)).filter(|file| file.exists());
    let files = own.map(|source| source.file.clone()).chain(introduction);
    files.map(|file| file.display().to_string()).collect()
}
