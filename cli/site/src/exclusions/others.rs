//! The ways to keep a page private that need only one rule each, and the settings that are recognised but not read.

use super::pattern::{IgnoreList, Pattern, excluding};
use super::yaml::Node;
use super::{Project, boolean, relative};
use crate::links;

/// The generators whose settings are code or are not read: the stems and the endings of their files, and the settings
/// that exclude pages.
const UNSUPPORTED: [(&str, &str, &str); 8] = [
    ("_bookdown", "yml", "rmd_files"),
    ("_config", "toml", "exclude published collections"),
    ("_config", "yml", "exclude_patterns only_build_toc_files"),
    ("conf", "py", "exclude_patterns include_patterns"),
    (
        "docusaurus.config",
        "js mjs cjs ts mts cts",
        "exclude include",
    ),
    (
        "hugo config config/_default/hugo config/_default/config config/_default/module",
        "toml yaml yml json",
        "ignoreFiles excludeFiles includeFiles",
    ),
    (
        "quartz.config",
        "ts yaml",
        "ignorePatterns ExplicitPublish explicit-publish",
    ),
    (
        ".vitepress/config .vitepress/config/index",
        "js mjs ts mts",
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
    for (stems, endings, settings) in UNSUPPORTED {
        let names = |stem| {
            endings
                .split(' ')
                .map(move |ending| format!("{stem}.{ending}"))
        };
        let files = stems.split(' ').flat_map(names);
        for file in files.filter_map(|name| project.find(&[&name])) {
            if let Some((line, setting)) = first_exclusion(&(project.read)(&file)?, settings) {
                let file = file.display();
                return Err(format!("{file}:{line}: `{setting}` is not supported"));
            }
        }
    }
    Ok(())
}

/// The line and the name of the first of some settings by which a text may exclude a page.
fn first_exclusion<'a>(text: &str, settings: &'a str) -> Option<(usize, &'a str)> {
    let lines: Vec<_> = text.lines().map(str::trim).collect();
    let has_mounts = text.contains("mounts");
    lines.iter().enumerate().find_map(|(index, line)| {
        let mut words = line
            .split(|letter: char| !letter.is_alphanumeric() && !matches!(letter, '_' | '-'))
            .filter(|word| !matches!(*word, "" | "-"));
        // Since Hugo 0.153, a mount chooses its pages with `files`. That word is too common to count within a line.
        let of_mount = (has_mounts && words.clone().next() == Some("files")).then_some("files");
        // Hugo ignores the case of a setting's name.
        let named = |word: &str| {
            settings.split(' ').find(|name| {
                *name == word || (name.ends_with("Files") && name.eq_ignore_ascii_case(word))
            })
        };
        let setting = of_mount.or_else(|| words.find_map(named))?;
        (!excludes_nothing(&lines[index..])).then_some((index + 1, setting))
    })
}

/// Whether the first line is a comment, switches its setting off, or begins a list of files that get no page anyway, as
/// in the templates of Sphinx and Jupyter Book.
fn excludes_nothing(lines: &[&str]) -> bool {
    let code: Vec<_> = lines
        .iter()
        .map(|line| line.split(" #").next().unwrap_or(line).trim())
        .collect();
    let is_private = |item: &str| {
        let name = item.trim_matches([' ', '\n', '"', '\'']);
        name.starts_with(['_', '.']) || matches!(name, "" | "Thumbs.db" | "**.ipynb_checkpoints")
    };
    let is_harmless = |text: String| {
        let list = text
            .split_once('[')
            .and_then(|(_, rest)| rest.split_once(']'));
        list.is_some_and(|(list, rest)| {
            list.split(',').all(is_private) && rest.lines().next().is_none_or(str::is_empty)
        })
    };
    code[0].starts_with(['#', '/', '*'])
        || code[0].ends_with(": false")
        || (code[0].starts_with("exclude_patterns")
            && code[0].contains('[')
            && is_harmless(code.join("\n")))
}
