//! The chapters of a course: a lecturer's own, and those inside the program.

use std::path::Path;

use quorumscope_core::script::nearest;
use quorumscope_site::{BuiltIn, Contents, built_in_chapters};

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

/// The same for a check or a build, which reports all mistakes at once. It names each file that gets no page.
pub(crate) fn survey(folder: &Path) -> Result<Contents, String> {
    let contents =
        Contents::read_all(folder, &read, BUILT_IN).map_err(|error| format!("{error:#}"))?;
    for remark in &contents.remarks {
        crate::print_error(remark);
    }
    Ok(contents)
}
