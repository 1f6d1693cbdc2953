//! Tells an author that the head of one chapter keeps the folder's notes private.
//!
//! The build cannot publish those notes unasked, because they look just like the solutions of a released course.
//! For the same reason it does not fail.

use std::path::Path;

use super::{Contents, LIST, Source};
use crate::folder::{Folder, objection, page_path};

/// What an author is told about notes that would have pages if no chapter at the top had a whole head.
pub struct Withheld {
    /// The cause, and the text of a list that publishes the notes.
    pub lines: Vec<String>,
}

impl Contents {
    /// Looks at a course without a list, while all its chapters are still in `left_out`.
    pub(super) fn find_withheld(
        &self,
        folder: &Folder,
        read: &dyn Fn(&Path) -> Result<String, String>,
    ) -> Option<Withheld> {
        let own = || self.left_out.iter().filter(|source| !source.is_built_in);
        let cause = own().find(|source| source.makes_course_flat())?;
        let is_fit = |source: &&Source| {
            source.exclusion.is_none()
                && (source.makes_course_flat() || objection(&source.path, &source.text).is_none())
        };
        let pages: Vec<_> = own().filter(is_fit).collect();
        if !pages.iter().any(|source| source.is_note) {
            return None;
        }
        let first_page = folder
            .notes()
            .filter(|path| self.introduction.is_none() && page_path(path).is_empty())
            .min_by_key(|path| path.to_lowercase())
            .filter(|path| {
                let text = read(&self.folder.join(path));
                text.is_ok_and(|text| self.exclusions.of_page(path, &text).is_none())
            });
        let private = pages.iter().filter(|source| source.is_private_if_flat());
        let mut private = private.map(|source| &*source.path).chain(first_page);
        let files = match (private.next()?, private.count()) {
            (first, 0) => format!("{first} gets"),
            (first, others) => format!("{} files, such as {first}, get", others + 1),
        };
        let mut lines = vec![
            format!(
                "{}:1: warning: {files} no page, because this chapter has complete front matter (title, part, minutes and question).",
                cause.file.display(),
            ),
            format!(
                "To choose the pages, save the lines below as {}. Leave out each file that must stay private.",
                self.folder.join(LIST).display()
            ),
        ];
        let paths = first_page
            .into_iter()
            .chain(pages.iter().map(|source| &*source.path));
        // The dash keeps a name that begins with `#` from being read as a comment.
        lines.extend(paths.map(|path| format!("  - {path}")));
        Some(Withheld { lines })
    }
}
