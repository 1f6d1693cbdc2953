//! Which chapters a course has, in which order, and under which addresses.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

use crate::assignment::{Assignment, SECOND_EXAMINATION};
use crate::chapter;
use crate::own::SHARED_PAGES;

/// The optional file with the course's title and introduction.
pub const INTRODUCTION: &str = "index.md";

/// The optional file that lists own and built-in chapters.
pub const LIST: &str = "_chapters.txt";

/// The files of this project's course, by their paths in its folder.
pub type BuiltIn = &'static [(&'static str, &'static [u8])];

/// A chapter as it was written.
#[derive(Clone)]
pub struct Source {
    /// Its address, without `.html`.
    pub name: String,
    /// Its file. That of a built-in chapter is only a name.
    pub file: PathBuf,
    /// The text of its file.
    pub text: String,
    /// Whether it comes with the program.
    pub is_built_in: bool,
    /// The part that the list puts it into, whatever its head says.
    pub(crate) part: Option<String>,
    /// Its questions, if they are handed in.
    pub assignment: Option<Assignment>,
    /// The versions of that assignment with the built-in questions of earlier releases. Its page opens their answers, too.
    pub earlier: Vec<Assignment>,
}

impl Source {
    fn new(name: String, file: PathBuf, text: String, is_built_in: bool) -> Self {
        Self {
            name,
            file,
            text,
            is_built_in,
            part: None,
            assignment: None,
            earlier: Vec::new(),
        }
    }

    /// Its title, as HTML.
    pub(crate) fn title(&self) -> String {
        let title = chapter::field(&self.text, "title");
        crate::figures::escaped(&title.map_or_else(|| self.name.clone(), |title| title.text()))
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
    pub(crate) built_in: BuiltIn,
    /// Whether this is the project's course, whose chapter `examination` has editions.
    pub(crate) has_examination: bool,
}

impl Contents {
    /// A course without a folder, which leaves out all built-in chapters.
    pub fn built_in(built_in: BuiltIn) -> Self {
        let left_out = built_in_chapters(built_in).map(|(name, file, text)| {
            Source::new(name.to_owned(), file.into(), text.to_owned(), true)
        });
        Self {
            folder: PathBuf::new(),
            chapters: Vec::new(),
            left_out: left_out.collect(),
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
        let read = |path: &Path| read(path).map_err(anyhow::Error::msg);
        let mut contents = Self {
            folder: folder.to_owned(),
            ..Self::built_in(built_in)
        };
        for (name, file) in addresses(folder)? {
            let text = read(&file)?;
            // An own chapter replaces the built-in one of its name.
            contents.left_out.retain(|source| source.name != name);
            contents.chapters.push(Source::new(name, file, text, false));
        }
        let list = folder.join(LIST);
        if list.exists() {
            contents
                .left_out
                .splice(..0, std::mem::take(&mut contents.chapters));
            contents.select(&read(&list)?, &list)?;
        }
        ensure!(
            !contents.chapters.is_empty(),
            "{} has no chapters. A chapter is a Markdown file such as 01-elections.md.",
            folder.display()
        );
        Ok(contents)
    }

    /// Takes the chapters that a list names.
    fn select(&mut self, list: &str, file: &Path) -> Result<()> {
        let mut part = None;
        for (number, line) in (1..).zip(list.lines().map(str::trim)) {
            if line.is_empty() || line.starts_with('#') {
                continue;
            }
            if let Some(title) = line.strip_suffix(':') {
                part = Some(title.trim().to_owned()).filter(|title| !title.is_empty());
                continue;
            }
            let place = || format!("{}:{number}", file.display());
            let name = self
                .find(line.trim_start_matches("- "))
                .with_context(place)?
                .name
                .clone();
            let position = self.left_out.iter().position(|source| source.name == name);
            let position =
                position.with_context(|| format!("{}: `{name}` is listed twice", place()))?;
            let source = self.left_out.remove(position);
            self.chapters.push(Source {
                part: part.clone(),
                ..source
            });
        }
        Ok(())
    }

    /// The chapter that a word names by its file or its address, whether the course has it or not.
    pub fn find(&self, word: &str) -> Result<&Source> {
        let all = || self.chapters.iter().chain(&self.left_out);
        let stem = word.trim_end_matches(".md").trim_end_matches(".html");
        let by_file = all().find(|source| source.file.file_stem().is_some_and(|own| own == stem));
        let found = by_file.or_else(|| all().find(|source| source.name == stem));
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

/// Whether a file is a chapter by its name.
pub fn is_chapter(path: &Path) -> bool {
    let name = path
        .file_name()
        .unwrap_or_default()
        .to_string_lossy()
        .to_lowercase();
    path.extension()
        .is_some_and(|ending| ending.eq_ignore_ascii_case("md"))
        && !name.starts_with(['.', '_'])
        && ![INTRODUCTION, "readme.md"].contains(&&*name)
}

/// The chapters in a folder, in the order of their numbers and then of their names.
pub fn chapter_files(folder: &Path) -> Result<Vec<PathBuf>> {
    let unreadable = || format!("{} cannot be read as a folder", folder.display());
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).with_context(unreadable)? {
        let path = entry.with_context(unreadable)?.path();
        if is_chapter(&path) {
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            let digits = name.split(|letter: char| !letter.is_ascii_digit()).next();
            let number = digits.and_then(|digits| digits.parse().ok());
            files.push((number.unwrap_or(u64::MAX), path));
        }
    }
    files.sort();
    Ok(files.into_iter().map(|(_, path)| path).collect())
}

/// The chapters in a folder with their addresses. A chapter keeps its number if its name alone is empty or taken.
pub fn addresses(folder: &Path) -> Result<Vec<(String, PathBuf)>> {
    // Some file systems ignore case.
    let reserved = SHARED_PAGES.into_iter().chain(["index", ""]);
    let mut taken: BTreeSet<_> = reserved.map(str::to_owned).collect();
    let named = chapter_files(folder)?.into_iter().map(|file| {
        let stem = file
            .file_stem()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        let numbered = (2..).map(|number| format!("{stem}-{number}"));
        let candidates = [chapter::address(&stem).to_owned(), stem.clone()]
            .into_iter()
            .chain(numbered);
        let mut names = candidates.map(|name| linkable(&name));
        let name = names.find(|name| taken.insert(name.to_lowercase()));
        (name.expect("the numbers do not run out"), file)
    });
    Ok(named.collect())
}

/// A name that works as a relative address. Released sites have addresses with spaces, so those stay.
fn linkable(name: &str) -> String {
    let name = name.trim_start_matches(|letter: char| letter.is_whitespace() || letter == '-');
    let is_scheme = |start: &str| {
        start
            .chars()
            .all(|letter| letter.is_ascii_alphanumeric() || "+-.".contains(letter))
    };
    let has_scheme = name
        .split_once(':')
        .is_some_and(|(start, _)| is_scheme(start));
    name.replace(
        |letter: char| {
            "#?%\"&\\".contains(letter) || letter.is_control() || (has_scheme && letter == ':')
        },
        "-",
    )
}
