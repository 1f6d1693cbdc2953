//! Which of a folder's own files get a page.

use std::path::Path;

use anyhow::Result;

use super::{Contents, INTRODUCTION, Source, built_in_chapters, entry};
use crate::addresses::Addresses;
use crate::folder::{Folder, MAX_FILES, objection, page_path};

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
                Some(name) if source.is_assignment() => {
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
        self.add_plain_addresses(folder, &mut addresses);
        if folder.files.len() >= MAX_FILES {
            self.remarks.push(format!(
                "{}: warning: only the first {MAX_FILES} files of the subfolders are read",
                self.folder.display()
            ));
        }
        Ok(is_flat)
    }

    /// Gives `08_queues.md` the address `queues` beside its released address `_queues`, unless another page has it.
    fn add_plain_addresses(&mut self, folder: &Folder, addresses: &mut Addresses) {
        for source in self
            .left_out
            .iter_mut()
            .filter(|source| source.name.starts_with('_'))
        {
            let Some(plain) = addresses.take_without_underscore(&source.name, folder) else {
                continue;
            };
            // Hand-ins and a workshop's drafts are stored under the released address. Under the name of a built-in
            // chapter, the page would replace that chapter's questions in homework.
            let keeps_name = source.is_assignment()
                || source.text.to_lowercase().contains("quorumscope-workshop")
                || built_in_chapters(self.built_in).any(|(name, ..)| name == plain);
            if keeps_name {
                source.second_name = Some(plain);
            } else {
                source.second_name = Some(std::mem::replace(&mut source.name, plain));
                source.former_name.clone_from(&source.second_name);
            }
        }
    }

    /// Gives a page to each own chapter that the list has not taken, or says why it gets none.
    pub(super) fn admit(&mut self, has_list: bool, is_flat: bool) {
        for source in std::mem::take(&mut self.left_out) {
            let objection = if source.exclusion.is_some() {
                source.exclusion.as_deref()
            } else if has_list {
                Some("_chapters.txt does not list it")
            } else if is_flat && source.is_private_if_flat() {
                Some(
                    "a chapter `*.md` at the top has complete front matter, and such a course keeps its other files private. To publish it, list the chapters in _chapters.txt",
                )
            } else if is_flat && source.has_whole_head() {
                None
            } else {
                objection(&source.path, &source.text)
            };
            match objection {
                _ if source.is_built_in => {}
                Some(why) => self.remarks.push(source.without_page(why)),
                None => {
                    self.chapters.push(source);
                    continue;
                }
            }
            self.left_out.push(source);
        }
        let is_chapter = |source: &Source| source.makes_course_flat() && !source.is_assignment();
        if !has_list && self.chapters.iter().any(is_chapter) {
            let what = "warning: this file does not have a chapter's front matter, but it is published. To keep it private, put `_` before its name";
            let notes = self
                .chapters
                .iter()
                .filter(|source| source.is_note && !source.is_assignment());
            self.remarks
                .extend(notes.map(|source| source.message(0, what)));
        }
    }
}
