//! Which chapters a course has.

mod files;
mod private;
mod withheld;

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};

use crate::assignment::{Assignment, SECOND_EXAMINATION};
use crate::chapter::{self, Head};
use crate::exclusions::Exclusions;
use crate::folder::{Folder, markdown_stem};
use crate::syntax::front_matter::Field;
use crate::syntax::passage::Passage;
use crate::{notes, order};
pub use withheld::Withheld;

/// The optional file with the course's title and introduction.
pub const INTRODUCTION: &str = "index.md";

/// The optional file that lists own and built-in chapters.
pub const LIST: &str = "_chapters.txt";

/// The files of this project's course, by their paths in its folder.
pub type BuiltIn = &'static [(&'static str, &'static [u8])];

/// A chapter, or the text of the first page.
#[derive(Clone, Default)]
pub struct Source {
    /// Its address, without `.html`.
    pub name: String,
    /// Its file. That of a built-in chapter is only a name.
    pub file: PathBuf,
    /// The text of its file, in which the syntax of other sites is translated, and paths count from the course's folder.
    pub text: String,
    /// Whether it comes with the program.
    pub is_built_in: bool,
    /// Its questions, if they are handed in.
    pub assignment: Option<Assignment>,
    /// The versions of that assignment with the built-in questions of earlier releases. Its page opens their answers, too.
    pub earlier: Vec<Assignment>,
    /// Whether it was written for another site, because its head has neither a part, nor minutes, nor a question.
    pub is_note: bool,
    /// What cannot be shown as its author meant it, each with its file and line.
    pub warnings: Vec<String>,
    /// Its file, from the course's folder.
    pub(crate) path: String,
    /// The clause that says why its author keeps it private: it is a draft, or a generator's settings exclude it.
    pub(crate) exclusion: Option<String>,
    /// The address that earlier releases gave it, which begins with `.` or `_`.
    pub(crate) former_name: Option<String>,
    /// The address of a copy of its page.
    pub(crate) second_name: Option<String>,
    /// Its head, with a default for each missing field.
    pub(crate) head: Head,
    /// The text as it stands in the file.
    pub(crate) written: String,
    /// `text` with its places in `written`, if the two differ.
    pub(crate) translation: Option<Passage>,
}

impl Source {
    fn new(name: String, file: PathBuf, path: &str, text: String) -> Self {
        Self {
            name,
            file,
            path: path.to_owned(),
            head: chapter::read_given(&text).0,
            is_note: !chapter::has_own_fields(&text),
            written: text.clone(),
            text,
            ..Self::default()
        }
    }

    /// Its title, as HTML.
    pub(crate) fn title(&self) -> String {
        crate::figures::escaped(&self.head.title)
    }

    /// The line and the column in the file, both from 1, of a byte of `text`.
    pub fn place(&self, at: usize) -> (usize, usize) {
        let at = self.translation.as_ref().map_or(at, |text| text.origin(at));
        crate::syntax::passage::place_of(&self.written, at)
    }

    /// A message after the file and the line of a byte of `text`.
    pub(crate) fn message(&self, at: usize, what: &str) -> String {
        format!("{}:{}: {what}", self.file.display(), self.place(at).0)
    }

    /// The remark that says why it gets no page.
    fn without_page(&self, why: &str) -> String {
        let file = self.file.display();
        format!("{file}: note: this chapter gets no page, because {why}")
    }

    /// The files of a site that hold its text.
    pub fn pages(&self) -> impl Iterator<Item = String> {
        let names = std::iter::once(&self.name).chain(&self.second_name);
        names.map(|name| format!("{name}.html"))
    }

    fn is_assignment(&self) -> bool {
        chapter::field(&self.text, "hand-in").is_some()
    }

    /// Whether it is a chapter `*.md` at the top with a whole head. See [`Contents::read_files`].
    fn makes_course_flat(&self) -> bool {
        !self.path.contains('/') && crate::is_chapter(&self.file) && self.has_whole_head()
    }

    fn is_private_if_flat(&self) -> bool {
        self.path.contains('/') || !(crate::is_chapter(&self.file) || self.has_whole_head())
    }

    fn has_whole_head(&self) -> bool {
        chapter::read(&self.text).0.is_ok()
    }
}

/// The chapters of a course.
pub struct Contents {
    /// The course's folder.
    pub folder: PathBuf,
    /// The chapters that get a page, in their order.
    pub chapters: Vec<Source>,
    /// The other own and built-in chapters.
    pub left_out: Vec<Source>,
    /// The text of the first page.
    pub introduction: Option<Source>,
    /// A line for each Markdown file that gets no page, and for each linked file that stays private.
    pub remarks: Vec<String>,
    /// The notes that the head of another chapter keeps private.
    pub withheld: Option<Withheld>,
    /// The unreadable chapters and the wrong lines of the list. They stop the build.
    pub(crate) mistakes: Vec<String>,
    pub(crate) exclusions: Exclusions,
    /// The language of the pages that name none.
    pub(crate) language: Option<String>,
    pub(crate) built_in: BuiltIn,
    /// Whether this is the project's course, whose chapter `examination` has editions.
    pub(crate) has_examination: bool,
}

impl Contents {
    /// A course without a folder, which leaves out all built-in chapters.
    pub fn built_in(built_in: BuiltIn) -> Self {
        let left_out = built_in_chapters(built_in).map(|(name, file, text)| Source {
            is_built_in: true,
            ..Source::new(name.to_owned(), file.into(), file, text.to_owned())
        });
        Self {
            folder: PathBuf::new(),
            chapters: Vec::new(),
            left_out: left_out.collect(),
            introduction: None,
            remarks: Vec::new(),
            withheld: None,
            mistakes: Vec::new(),
            exclusions: Exclusions::default(),
            language: None,
            built_in,
            has_examination: false,
        }
    }

    /// Reads the course in `folder`. `read` gives the text of a file.
    pub fn read(
        folder: &Path,
        read: &dyn Fn(&Path) -> Result<String, String>,
        built_in: BuiltIn,
    ) -> Result<Self> {
        let contents = Self::read_all(folder, read, built_in)?;
        ensure!(contents.mistakes.is_empty(), contents.mistakes.join("\n"));
        Ok(contents)
    }

    /// Like [`Self::read`], but goes on after a mistake, which [`Self::build`] then reports with all others.
    pub fn read_all(
        root: &Path,
        read: &dyn Fn(&Path) -> Result<String, String>,
        built_in: BuiltIn,
    ) -> Result<Self> {
        let mut contents = Self {
            folder: root.to_owned(),
            ..Self::built_in(built_in)
        };
        let built_in = std::mem::take(&mut contents.left_out);
        let folder = Folder::read(root, read);
        let list = root.join(LIST).exists().then(|| read(&root.join(LIST)));
        let list = list.transpose().map_err(anyhow::Error::msg)?;
        let is_flat = contents.read_files(&folder, list.as_deref(), read)?;
        contents.exclude(Exclusions::read(root, &folder, read), list.as_deref());
        notes::translate(&mut contents, &folder);
        order::arrange(&mut contents.left_out, &folder, &contents.exclusions.nav);
        let named = contents
            .introduction
            .as_ref()
            .and_then(|first| chapter::field(&first.text, "lang"));
        contents.language = named.as_ref().or(folder.setting("lang")).map(Field::text);
        for source in built_in {
            // An own chapter replaces the built-in one of its name.
            if contents.left_out.iter().all(|own| own.name != source.name) {
                contents.left_out.push(source);
            }
        }
        match &list {
            Some(list) => contents.select(list),
            None => contents.withheld = contents.find_withheld(&folder, read),
        }
        contents.admit(list.is_some(), is_flat);
        contents.name_private_files();
        if contents.chapters.is_empty() {
            let none = format!(
                "{} has no chapters. A chapter is a Markdown file such as 01-elections.md.",
                root.display()
            );
            bail!(
                [contents.remarks, contents.mistakes, vec![none]]
                    .concat()
                    .join("\n")
            );
        }
        Ok(contents)
    }

    /// Takes the chapters that a list names.
    fn select(&mut self, list: &str) {
        let mut part = "";
        for (number, line) in (1..).zip(list.lines().map(str::trim)) {
            let is_first_page = self
                .introduction
                .iter()
                .any(|first| first.path == entry(line));
            if line.is_empty() || line.starts_with('#') || is_first_page {
                continue;
            }
            if let Some(title) = line.strip_suffix(':') {
                part = title.trim();
            } else if let Err(error) = self.take(entry(line), part) {
                self.mistakes.push(format!(
                    "{}:{number}: {error}",
                    self.folder.join(LIST).display()
                ));
            }
        }
    }

    /// Takes one chapter, or those of a subfolder that are not private.
    fn take(&mut self, word: &str, part: &str) -> Result<()> {
        let before = self.chapters.len();
        if word.ends_with('/') {
            self.chapters.extend(self.left_out.extract_if(.., |source| {
                source.path.starts_with(word) && source.exclusion.is_none()
            }));
            ensure!(
                self.chapters.len() > before,
                "there is no further chapter in `{word}`"
            );
        } else {
            let name = self.find(word)?.name.clone();
            self.chapters
                .extend(self.left_out.extract_if(.., |source| source.name == name));
            ensure!(self.chapters.len() > before, "`{name}` is listed twice");
        }
        for source in self.chapters[before..]
            .iter_mut()
            .filter(|_| !part.is_empty())
        {
            part.clone_into(&mut source.head.part);
        }
        Ok(())
    }

    /// The chapter that a word names by its file or its address, whether the course has it or not.
    pub fn find(&self, word: &str) -> Result<&Source> {
        let all = || self.chapters.iter().chain(&self.left_out);
        let stem = word.trim_end_matches(".md").trim_end_matches(".html");
        let found = all()
            .find(|source| source.path == word || source.path.strip_suffix(".md") == Some(stem))
            .or_else(|| {
                all().find(|source| {
                    source.name == stem || source.former_name.as_deref() == Some(stem)
                })
            })
            .or_else(|| all().find(|source| markdown_stem(&source.path) == Some(stem)));
        found.with_context(|| {
            let distance =
                |source: &&Source| strsim::osa_distance(&source.name, &stem.to_lowercase());
            let meant = all()
                .min_by_key(distance)
                .filter(|source| distance(source) <= 2);
            let cure = meant.map_or_else(
                || "`quorumscope chapter` lists the built-in ones".to_owned(),
                |meant| format!("Did you mean `{}`?", meant.name),
            );
            format!("there is no chapter `{word}`. {cure}")
        })
    }
}

/// The chapter or the subfolder that a line of the list names.
fn entry(line: &str) -> &str {
    line.trim().trim_start_matches("- ")
}

/// The address, the file and the text of each built-in chapter.
pub fn built_in_chapters(
    files: BuiltIn,
) -> impl Iterator<Item = (&'static str, &'static str, &'static str)> {
    let pages = files.iter().filter(|(file, _)| {
        file.starts_with(|first: char| first.is_ascii_digit())
            || file.starts_with(SECOND_EXAMINATION)
    });
    pages.filter_map(|(file, bytes)| {
        Some((
            chapter::address(file.strip_suffix(".md")?),
            *file,
            str::from_utf8(bytes).ok()?,
        ))
    })
}
