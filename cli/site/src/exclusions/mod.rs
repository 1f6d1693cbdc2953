//! The files that the settings of other site generators keep private.
//!
//! Each generator's module turns its settings into rules. Publishing cannot be taken back, so a setting that cannot be
//! understood stops the build, and a file stays private wherever a rule is in doubt.

mod jekyll;
mod mkdocs;
mod others;
mod pattern;
mod quarto;
mod yaml;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::chapter;
use crate::folder::{Folder, ancestors, split};
use yaml::Node;

/// The rules of all generators whose settings lie in a course's folder, above it or below it.
#[derive(Default)]
pub(crate) struct Exclusions {
    /// The course's folder, as a canonical path.
    root: PathBuf,
    /// Each rule, with the canonical folder from which its paths count.
    rules: Vec<(PathBuf, Box<Rule>)>,
    /// The settings that may exclude files but cannot be understood, each with its file and line.
    pub(crate) unclear: Vec<String>,
    /// The pages in `nav` of `mkdocs.yml`, by their paths from the course's folder.
    pub(crate) nav: Vec<String>,
}

/// Gives the clause that says why a file stays private.
type Rule = dyn Fn(&File<'_>) -> Option<String> + Send + Sync;

/// A file that a rule judges.
struct File<'a> {
    /// Its path from the rule's folder.
    path: &'a str,
    /// Its path from the course's folder.
    path_in_course: &'a str,
    /// Its text, if it is a page.
    text: Option<&'a str>,
}

/// A folder that may hold a generator's settings.
struct Project<'a> {
    /// Its path as messages show it.
    folder: PathBuf,
    read: &'a dyn Fn(&Path) -> Result<String, String>,
    exclusions: &'a mut Exclusions,
}

impl Exclusions {
    pub(crate) fn read(
        root: &Path,
        folder: &Folder,
        read: &dyn Fn(&Path) -> Result<String, String>,
    ) -> Self {
        let mut exclusions = Self {
            root: root.canonicalize().unwrap_or_default(),
            ..Self::default()
        };
        let settings = folder.files.iter().map(String::as_str);
        let settings = settings.filter(|path| mkdocs::FILES.contains(&split(path).1));
        let below = folder.notes().chain(settings).flat_map(ancestors);
        let below: BTreeSet<_> = below.map(|path| root.join(path)).collect();
        let above = exclusions.root.ancestors().skip(1).map(Path::to_owned);
        let folders = [root.to_owned()].into_iter().chain(above).chain(below);
        for folder in folders.collect::<Vec<_>>() {
            let mut project = Project {
                folder,
                read,
                exclusions: &mut exclusions,
            };
            for generator in [
                mkdocs::read,
                jekyll::read,
                quarto::read,
                others::folder_drafts,
                others::git,
                others::mdbook,
                others::obsidian,
                others::unsupported,
            ] {
                let error = generator(&mut project).err();
                project.exclusions.unclear.extend(error);
            }
        }
        exclusions
    }

    /// Why the Markdown `text` at a path of the course gets no page.
    pub(crate) fn of_page(&self, path: &str, text: &str) -> Option<String> {
        // Pandoc also reads front matter after empty lines.
        let text = text.trim_start();
        draft_mark(text).or_else(|| self.judge(path, Some(text)))
    }

    /// Why the file at a path of the course is not copied.
    pub(crate) fn of_file(&self, path: &str) -> Option<String> {
        // Where names ignore case, a link may spell a file differently than the rule that excludes it.
        let stored = relative(&self.root.join(path).canonicalize().ok()?, &self.root);
        let stored = stored.filter(|stored| stored.to_lowercase() == path.to_lowercase());
        let path = stored.as_deref().unwrap_or(path);
        // For Jekyll, HTML with front matter is a page, which may be unpublished.
        if matches!(path.rsplit_once('.'), Some((_, "html" | "htm")))
            && let Ok(bytes) = std::fs::read(self.root.join(path))
            && bytes.starts_with(b"---")
        {
            return self.of_page(path, &String::from_utf8_lossy(&bytes));
        }
        self.judge(path, None)
    }

    fn judge(&self, path_in_course: &str, text: Option<&str>) -> Option<String> {
        let file = self.root.join(path_in_course);
        self.rules.iter().find_map(|(base, rule)| {
            rule(&File {
                path: &relative(&file, base)?,
                path_in_course,
                text,
            })
        })
    }
}

impl File<'_> {
    /// A field of its front matter.
    fn field(&self, name: &str) -> Option<String> {
        Some(chapter::field(self.text?, name)?.text())
    }
}

impl Project<'_> {
    /// The first of these files that the folder has.
    fn find(&self, names: &[&str]) -> Option<PathBuf> {
        let mut files = names.iter().map(|name| self.folder.join(name));
        files.find(|file| file.is_file())
    }

    fn yaml(&self, file: &Path) -> Result<Node, String> {
        Node::parse(&(self.read)(file)?, file)
    }

    /// The canonical path of a subfolder, if it exists.
    fn subfolder(&self, path: &str) -> Option<PathBuf> {
        self.folder.join(path).canonicalize().ok()
    }

    /// Adds a rule for the files in a subfolder.
    fn add(
        &mut self,
        subfolder: &str,
        rule: impl Fn(&File<'_>) -> Option<String> + Send + Sync + 'static,
    ) {
        if let Some(base) = self.subfolder(subfolder) {
            self.exclusions.rules.push((base, Box::new(rule)));
        }
    }

    /// Keeps the pages private that lie beside the subfolder from which a generator builds its site. A course that
    /// itself lies beside that subfolder is no part of the generator's project.
    fn publish_only(&mut self, subfolder: &str, settings: &Path) {
        let is_in_course = |folder: &PathBuf| folder.starts_with(&self.exclusions.root);
        if let Some(folder) = self.subfolder("").filter(is_in_course)
            && let Some(source) = self.subfolder(subfolder)
        {
            let why = format!("{} publishes only `{subfolder}`", settings.display());
            self.add("", move |file| {
                let is_beside = !folder.join(file.path).starts_with(&source);
                (is_beside && file.text.is_some()).then(|| why.clone())
            });
        }
    }
}

/// The clause for a page whose own front matter marks it as a draft for Quarto, Jekyll, Obsidian or Hugo.
fn draft_mark(text: &str) -> Option<String> {
    let fields = chapter::fields(text).into_iter();
    let mut fields: Vec<_> = fields.map(|field| (field.text(), field.name)).collect();
    // Hugo also takes front matter in TOML, between two lines `+++`.
    if let Some((head, _)) = text
        .strip_prefix("+++")
        .and_then(|rest| rest.split_once("\n+++"))
    {
        let lines = head
            .lines()
            .filter_map(|line| line.split('#').next()?.split_once('='));
        fields.extend(lines.map(|(name, value)| (value.trim().to_owned(), name.trim().to_owned())));
    }
    let (value, name) = fields.into_iter().find(|(value, name)| {
        matches!(
            (&*name.to_lowercase(), boolean(value)),
            ("draft", Some(true)) | ("published" | "publish", Some(false))
        )
    })?;
    Some(format!("its front matter says `{name}: {value}`"))
}

/// A file's path from a folder above it, with `/` between its parts.
fn relative(file: &Path, folder: &Path) -> Option<String> {
    let names = file.strip_prefix(folder).ok()?.iter();
    let names: Vec<_> = names.map(|name| name.to_string_lossy()).collect();
    Some(names.join("/"))
}

/// The truth value of a word in YAML 1.1, which Jekyll and MkDocs read.
fn boolean(word: &str) -> Option<bool> {
    match &*word.to_lowercase() {
        "true" | "yes" | "on" => Some(true),
        "false" | "no" | "off" => Some(false),
        _ => None,
    }
}

#[cfg(test)]
mod tests;
