//! Which of a folder's own files get a page.

use std::path::Path;

use anyhow::Result;

use super::{Contents, INTRODUCTION, Source, entry};
use crate::addresses::Addresses;
use crate::chapter;
use crate::folder::{Folder, MAX_FILES, page_path};

impl Contents {
    /// Reads the first page, and all other Markdown into `left_out`.
    ///
    /// Returns whether the course is *flat*: it has a list, or a chapter at its top has a whole head. Earlier releases
    /// promised that the subfolders and the README of such a course stay private, and no further file may undo that.
    pub(super) fn read_files(
        &mut self,
        folder: &Folder,
        list: Option<&str>,
        read: &dyn Fn(&Path) -> Result<String, String>,
    ) -> Result<bool> {
        let mut addresses = Addresses::new();
        for (name, former_name, file) in addresses.of_top(&self.folder, self.built_in)? {
            let Ok(text) = read(&file).map_err(|error| self.mistakes.push(error)) else {
                continue;
            };
            let path = file.file_name().unwrap_or_default().to_string_lossy();
            let mut source = Source::new(name, file.clone(), &path, text);
            match former_name.filter(|_| source.has_whole_head()) {
                // The links that students have handed in hold an assignment's address.
                Some(name) if chapter::field(&source.text, "hand-in").is_some() => {
                    source.name = name;
                }
                name => source.former_name = name,
            }
            self.left_out.push(source);
        }
        let is_flat = list.is_some() || self.left_out.iter().any(Source::has_whole_head);
        let has_notes = !is_flat || self.left_out.iter().any(|source| source.is_note);
        let is_listed =
            |path| list.is_some_and(|list| list.lines().any(|line| entry(line) == path));
        let first_pages = folder.notes().filter(|path| {
            *path == INTRODUCTION
                || ((!is_flat || is_listed(*path))
                    && page_path(path).is_empty()
                    && folder.notes().count() > 1)
        });
        let first_page = first_pages.min_by_key(|path| path.to_lowercase());
        for path in folder.notes() {
            let (file, page) = (self.folder.join(path), page_path(path));
            let is_first_page = first_page == Some(path);
            let is_spare = page.is_empty() && !is_first_page && (is_flat || first_page.is_some());
            if is_spare || (!path.contains('/') && crate::is_chapter(&file)) {
                continue;
            }
            match read(&file) {
                Ok(text) if is_first_page => {
                    let source = Source::new("index".to_owned(), file, path, text);
                    self.introduction = Some(Source {
                        is_note: has_notes || path != INTRODUCTION,
                        ..source
                    });
                }
                Ok(text) => {
                    let name = addresses.take_plain(if page.is_empty() { "notes" } else { page });
                    self.left_out.push(Source::new(name, file, path, text));
                }
                Err(error) if is_first_page => self.mistakes.push(error),
                Err(error) => self
                    .remarks
                    .push(format!("warning: a file gets no page. {error}")),
            }
        }
        if folder.files.len() >= MAX_FILES {
            self.remarks.push(format!(
                "{}: warning: only the first {MAX_FILES} files of the subfolders are read",
                self.folder.display()
            ));
        }
        Ok(is_flat)
    }

    /// Gives a page to each own chapter that the list has not taken, or says why it gets none.
    pub(super) fn admit(&mut self, folder: &Folder, has_list: bool, is_flat: bool) {
        for source in std::mem::take(&mut self.left_out) {
            let is_at_top = !source.path.contains('/');
            let is_top_chapter = is_at_top && crate::is_chapter(&source.file);
            // Earlier releases gave such a chapter a page, even as a draft.
            let keeps_page = is_top_chapter && source.has_whole_head();
            let objection = if has_list {
                Some("_chapters.txt does not list it")
            } else if keeps_page {
                None
            } else if is_flat && !is_top_chapter {
                (!is_at_top || !source.has_whole_head()).then_some(
                    "a chapter `*.md` at the top has a whole head, and such a course keeps its other files private. To publish it, list the chapters in _chapters.txt",
                )
            } else {
                folder.objection(&source.path, &source.text)
            };
            match (objection, source.draft_mark().filter(|_| !keeps_page)) {
                _ if source.is_built_in => {}
                (Some(why), _) => self.remarks.push(format!(
                    "{}: note: this chapter gets no page, because {why}",
                    source.file.display()
                )),
                (None, Some(at)) => self.remarks.push(
                    source.message(at, "warning: this chapter is a draft, so it gets no page"),
                ),
                (None, None) => {
                    self.chapters.push(source);
                    continue;
                }
            }
            self.left_out.push(source);
        }
        for source in self.chapters.iter().chain(&self.introduction) {
            let what = "warning: this page is marked as a draft, but it is published. To keep it private, put `_` before its file's name";
            self.remarks
                .extend(source.draft_mark().map(|at| source.message(at, what)));
        }
    }
}
