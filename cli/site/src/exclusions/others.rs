//! The ways to keep a page private that need only one rule each, and the settings that are recognised but not read.

use super::pattern::{IgnoreList, Pattern, excluding};
use super::yaml::Node;
use super::{Project, boolean, relative};
use crate::links;

/// The files of generators whose settings are code or are not read, and the settings in them that exclude pages.
const UNSUPPORTED: [(&str, &str); 8] = [
    ("_bookdown.yml", "rmd_files"),
    ("_config.toml", "exclude published collections"),
    ("_config.yml", "exclude_patterns only_build_toc_files"),
    ("conf.py", "exclude_patterns"),
    (
        "docusaurus.config.js docusaurus.config.ts",
        "exclude include",
    ),
    (
        "hugo.toml hugo.yaml config.toml config.yaml",
        "ignoreFiles excludeFiles",
    ),
    (
        "quartz.config.ts quartz.config.yaml",
        "ignorePatterns ExplicitPublish",
    ),
    (
        ".vitepress/config.js .vitepress/config.mjs .vitepress/config.ts .vitepress/config.mts",
        "srcExclude",
    ),
];

/// `draft: true` for a whole folder, in Quarto's `_metadata.yml` or in `.meta.yml` of Material for MkDocs.
pub(super) fn folder_drafts(project: &mut Project<'_>) -> Result<(), String> {
    for name in ["_metadata.yml", "_metadata.yaml", ".meta.yml"] {
        if let Some(file) = project.find(&[name]) {
            for settings in included(project, project.yaml(&file)?)? {
                add_drafts(project, &settings)?;
            }
        }
    }
    Ok(())
}

/// Some settings, followed by those in their `metadata-files`.
pub(super) fn included(project: &Project<'_>, settings: Node) -> Result<Vec<Node>, String> {
    let mut all = Vec::new();
    for item in [
        settings.list("metadata-files")?,
        settings.list("metadata-file")?,
    ]
    .concat()
    {
        let other = project.yaml(&project.folder.join(item.text()?));
        all.push(other.map_err(|error| format!("{}: {error}", item.place()))?);
    }
    all.insert(0, settings);
    Ok(all)
}

/// Follows a `draft: true` that holds for each page of the folder that does not say `draft: false` itself.
pub(super) fn add_drafts(project: &mut Project<'_>, settings: &Node) -> Result<(), String> {
    if let Some(draft) = settings.get("draft")?
        && draft.boolean()?
    {
        let why = format!("{} marks it as a draft", draft.place());
        project.add("", move |file| {
            let is_draft = file.field("draft").and_then(|own| boolean(&own)) != Some(false);
            (is_draft && file.text.is_some()).then(|| why.clone())
        });
    }
    Ok(())
}

/// GitHub never sees a page that `.gitignore` names. Other ignored files are often made for the site, such as pictures.
pub(super) fn git(project: &mut Project<'_>) -> Result<(), String> {
    let (Some(file), Some(folder)) = (project.find(&[".gitignore"]), project.subfolder("")) else {
        return Ok(());
    };
    let root = &project.exclusions.root;
    let is_below = |inner: &&std::path::Path| inner.starts_with(&folder) && *inner != folder;
    let mut between = root.ancestors().take_while(is_below);
    if between.any(|inner| inner.join(".git").exists()) {
        return Ok(());
    }
    let mut list = IgnoreList::default();
    for (number, line) in (1..).zip((project.read)(&file)?.lines()) {
        // Git matches no file with a line that is not a pattern.
        let _ = list.add(line, &format!("{}:{number}", file.display()));
    }
    // A course in an ignored folder is not published through this repository at all.
    let course = relative(root, &folder).filter(|path| !path.is_empty());
    if course.is_none_or(|path| list.excluding(&format!("{path}/")).is_none()) {
        project.add("", move |file| file.text.and(list.excluding(file.path)));
    }
    Ok(())
}

/// A book of mdBook has only the chapters that `SUMMARY.md` links to.
pub(super) fn mdbook(project: &mut Project<'_>) -> Result<(), String> {
    let Some(book) = project.find(&["book.toml"]) else {
        return Ok(());
    };
    let settings = (project.read)(&book)?;
    let source = settings.lines().find_map(|line| {
        let (name, value) = line.split_once('=')?;
        value
            .split(['"', '\''])
            .nth(1)
            .filter(|_| name.trim() == "src")
    });
    let source = source.unwrap_or("src");
    let summary = project.folder.join(source).join("SUMMARY.md");
    let chapters: Vec<_> = links::paths(&(project.read)(&summary)?).collect();
    project.publish_only(source, &book);
    project.add(source, move |file| {
        let is_listed = chapters.iter().any(|path| path == file.path);
        (file.text.is_some() && !is_listed)
            .then(|| format!("{} does not list it", summary.display()))
    });
    Ok(())
}

/// The excluded folders of Obsidian Publish, in which only a note with `publish: true` is published.
pub(super) fn obsidian(project: &mut Project<'_>) -> Result<(), String> {
    let Some(file) = project.find(&[".obsidian/publish.json"]) else {
        return Ok(());
    };
    // JSON is YAML, too.
    let (settings, mut folders) = (project.yaml(&file)?, Vec::new());
    for item in settings.list("excluded")? {
        folders.push(Pattern::glob(
            &glob::Pattern::escape(item.text()?),
            &item.place(),
        )?);
    }
    project.add("", move |file| {
        let is_wanted = file.field("publish").and_then(|own| boolean(&own)) == Some(true);
        excluding(&folders, file.path).filter(|_| !is_wanted)
    });
    Ok(())
}

pub(super) fn unsupported(project: &mut Project<'_>) -> Result<(), String> {
    for (names, settings) in UNSUPPORTED {
        let Some(file) = project.find(&names.split(' ').collect::<Vec<_>>()) else {
            continue;
        };
        for (number, line) in (1..).zip((project.read)(&file)?.lines().map(str::trim)) {
            let mut words = line.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
            let setting = words.find(|word| settings.split(' ').any(|name| name == *word));
            if let Some(setting) = setting.filter(|_| !excludes_nothing(line)) {
                let file = file.display();
                return Err(format!("{file}:{number}: `{setting}` is not supported"));
            }
        }
    }
    Ok(())
}

/// Whether a line is a comment, switches its setting off, or lists only what gets no page anyway, as Sphinx's template does.
fn excludes_nothing(line: &str) -> bool {
    let is_private = |name: &str| name.starts_with(['_', '.']) || matches!(name, "" | "Thumbs.db");
    let list = line
        .split_once('[')
        .and_then(|(_, rest)| rest.strip_suffix(']'));
    let is_harmless = |list: &str| {
        list.split(',')
            .all(|item| is_private(item.trim_matches([' ', '"', '\''])))
    };
    line.starts_with(['#', '/', '*'])
        || line.ends_with(": false")
        || (line.starts_with("exclude_patterns") && list.is_some_and(is_harmless))
}
