//! The files of a course's folder, and what the settings of other site generators say about them.

use std::collections::{BTreeSet, VecDeque};
use std::path::Path;

use crate::chapter;
use crate::syntax::front_matter::Field;
use crate::syntax::markdown::ENDINGS;

/// No further subfolder is opened once so many files are known.
pub(crate) const MAX_FILES: usize = 100_000;

/// Folders of installed packages and of generated pages.
const GENERATED: [&str; 6] = ["node_modules", "vendor", "venv", "renv", "_site", "_book"];

/// Whether the name of a Markdown file says that it describes its repository.
pub fn is_about_repository(path: &str) -> bool {
    ABOUT_REPOSITORY.contains(&split(page_path(path)).1)
}

/// Why a Markdown file is no lecture note, if it is none.
pub(crate) fn objection(path: &str, text: &str) -> Option<&'static str> {
    if chapter::field(text, "excalidraw-plugin").is_some() {
        Some("it is a drawing of Excalidraw")
    } else {
        is_about_repository(path).then_some("its name says that it describes the repository")
    }
}

/// Files that describe a repository, and not its subject.
const ABOUT_REPOSITORY: [&str; 8] = [
    "404",
    "AGENTS",
    "CHANGELOG",
    "CLAUDE",
    "CODE_OF_CONDUCT",
    "CONTRIBUTING",
    "LICENSE",
    "SUMMARY",
];

/// The files in and below a folder, with `/` between the parts of a path. Stray and generated ones are left out.
pub fn files_below(root: &Path) -> BTreeSet<String> {
    let (mut files, mut open) = (BTreeSet::new(), VecDeque::from([String::new()]));
    while let Some(prefix) = open.pop_front().filter(|_| files.len() < MAX_FILES) {
        for entry in quorumscope_folder::read_dir(root.join(&prefix))
            .into_iter()
            .flatten()
            .flatten()
        {
            let name = entry.file_name().to_string_lossy().into_owned();
            if GENERATED.contains(&&*name) {
                continue;
            }
            // A symbolic link counts as a file, so the walk cannot loop.
            if !entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                files.insert(format!("{prefix}{name}"));
            } else if !entry.path().join("quorum-scope.js").exists() {
                open.push_back(format!("{prefix}{name}/"));
            }
        }
    }
    files
}

/// The folder and the name in a path.
pub(crate) fn split(path: &str) -> (&str, &str) {
    path.rsplit_once('/').unwrap_or(("", path))
}

/// The folders above a path, outermost first.
pub(crate) fn ancestors(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').map(|(at, _)| &path[..at])
}

/// The path of a Markdown file without its ending.
pub(crate) fn markdown_stem(path: &str) -> Option<&str> {
    let (stem, ending) = path.rsplit_once('.')?;
    ENDINGS.contains(&&*ending.to_lowercase()).then_some(stem)
}

/// What a page is called in links: its path without the ending, or its folder if it is an index or a README.
pub(crate) fn page_path(path: &str) -> &str {
    let stem = markdown_stem(path)
        .or_else(|| path.strip_suffix(".html"))
        .unwrap_or(path);
    let (parent, name) = split(stem);
    if matches!(&*name.to_lowercase(), "index" | "readme") {
        parent
    } else {
        stem
    }
}

/// A course's folder.
pub(crate) struct Folder {
    pub(crate) files: BTreeSet<String>,
    /// The fields of Jekyll's `_config.yml` and of `_quarto.yml`.
    settings: Vec<Field>,
    /// The files in which Quarto and mdBook list pages in their order, as one text.
    outline: String,
}

impl Folder {
    pub(crate) fn read(root: &Path, read: &dyn Fn(&Path) -> Result<String, String>) -> Self {
        let text = |name| read(&root.join(name)).unwrap_or_default();
        let fields = |name| {
            chapter::fields(&format!(
                "---\n{}\n---",
                text(name).trim_start_matches("---")
            ))
        };
        Self {
            files: files_below(root),
            settings: ["_config.yml", "_quarto.yml"].map(fields).concat(),
            outline: ["_quarto.yml", "SUMMARY.md"].map(text).join("\n"),
        }
    }

    pub(crate) fn setting(&self, name: &str) -> Option<&Field> {
        self.settings.iter().find(|field| field.name == name)
    }

    fn items(&self, name: &str) -> impl Iterator<Item = &str> {
        self.setting(name).into_iter().flat_map(Field::items)
    }

    /// The Markdown files. A name with `_` in front is private, unless it is a collection of Jekyll.
    pub(crate) fn notes(&self) -> impl Iterator<Item = &str> {
        let is_public = |name: &str| {
            name.strip_prefix('_').is_none_or(|name| {
                name == "posts" || self.items("collections").any(|own| own == name)
            })
        };
        let paths = self.files.iter().map(String::as_str);
        paths.filter(move |path| markdown_stem(path).is_some() && path.split('/').all(is_public))
    }

    /// Where the outline first names a file or a folder.
    pub(crate) fn rank(&self, path: &str) -> Option<usize> {
        let mut places = self.outline.match_indices(path).map(|(at, _)| at);
        places.find(|at| {
            self.outline[..*at]
                .trim_end_matches("./")
                .ends_with([' ', '(', '[', '<', '"', '\''])
        })
    }
}
