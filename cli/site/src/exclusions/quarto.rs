//! What `_quarto.yml` keeps out of a site: render targets, a book's chapters, drafts and resources.
//!
//! The settings do not show which profile is published. So the exclusions of every profile count, but only the default
//! profiles can add a page.

use std::path::Path;

use super::Project;
use super::pattern::{Pattern, excluding};
use super::yaml::Node;
use crate::folder::{markdown_stem, split};
use crate::links::joined;

/// The settings that name the pages of a book.
const BOOK_PAGES: [&str; 4] = [
    "book.chapters",
    "book.appendices",
    "book.references",
    "book.page-footer",
];

/// One file of settings. Quarto joins the lists of all files that are active.
struct Layer {
    settings: Node,
    is_active: bool,
}

pub(super) fn read(project: &mut Project<'_>) -> Result<(), String> {
    let Some(file) = project.find(&["_quarto.yml", "_quarto.yaml"]) else {
        return Ok(());
    };
    let layers = layers(project, &file)?;
    let (mut excluded, mut resources, mut is_book) = (Vec::new(), Vec::new(), false);
    for Layer {
        settings,
        is_active,
    } in &layers
    {
        for (list, patterns) in [
            ("project.render", &mut excluded),
            ("project.resources", &mut resources),
        ] {
            for item in settings.list(list)? {
                if let Some(text) = item.text()?.strip_prefix('!') {
                    patterns.push(anywhere(text, &item.place())?);
                }
            }
        }
        for item in [
            settings.list("website.drafts")?,
            settings.list("book.drafts")?,
        ]
        .concat()
        {
            excluded.push(Pattern::glob(item.text()?, &item.place())?);
        }
        super::others::add_drafts(project, settings)?;
        // An extension may give a book a type of its own.
        let kind = settings.get("project.type")?.map_or(Ok(""), Node::text)?;
        is_book |= *is_active && kind.contains("book");
    }
    project.add("", move |file| {
        let stem = markdown_stem(split(file.path).1);
        excluding(&excluded, file.path).or_else(|| match stem {
            Some("README") => Some("Quarto renders no README".to_owned()),
            Some(_) => None,
            None => excluding(&resources, file.path),
        })
    });
    publish_only(project, &layers, if is_book { chapters } else { targets })
}

/// The project's own settings, its local ones, those of each profile, and the files that any of them include.
fn layers(project: &Project<'_>, file: &Path) -> Result<Vec<Layer>, String> {
    let local = project.find(&["_quarto.yml.local", "_quarto.yaml.local"]);
    let mut files = vec![(project.yaml(file)?, true)];
    let active = default_profiles(&files[0].0)?;
    if let Some(local) = local {
        files.push((project.yaml(&local)?, false));
    }
    let entries = quorumscope_folder::read_dir(&project.folder)
        .and_then(Iterator::collect::<Result<Vec<_>, _>>)
        .map_err(|error| format!("{}: {error}", project.folder.display()))?;
    let mut paths: Vec<_> = entries.iter().map(std::fs::DirEntry::path).collect();
    paths.sort();
    for path in paths {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let profile = name
            .strip_prefix("_quarto-")
            .and_then(|rest| rest.rsplit_once('.'));
        if let Some((profile, "yml" | "yaml")) = profile {
            files.push((
                project.yaml(&path)?,
                active.iter().any(|name| name == profile),
            ));
        }
    }
    let mut layers = Vec::new();
    for (settings, is_active) in files {
        for settings in super::others::included(project, settings)? {
            layers.push(Layer {
                settings,
                is_active,
            });
        }
    }
    Ok(layers)
}

/// The profiles in `default`, and the first of each group that has none of them.
fn default_profiles(settings: &Node) -> Result<Vec<String>, String> {
    let mut active = Vec::new();
    for item in settings.list("profile.default")? {
        active.extend(item.text()?.split(',').map(str::trim));
    }
    let groups = match settings.get("profile.group")? {
        Some(group) if group.items().iter().all(|item| item.text().is_ok()) => vec![group.texts()],
        _ => (settings.list("profile.group")?.iter().map(Node::texts)).collect(),
    };
    for group in groups {
        if !group.iter().any(|name| active.contains(name)) {
            active.extend(group.first());
        }
    }
    Ok(active.into_iter().map(str::to_owned).collect())
}

/// A list of pages, with its place. It is `None` if the settings list none.
type Listed = Result<Option<(String, Vec<Pattern>)>, String>;

/// Keeps each page private that the active settings do not list, if they list any.
fn publish_only(
    project: &mut Project<'_>,
    layers: &[Layer],
    listed: fn(&Node) -> Listed,
) -> Result<(), String> {
    let (mut patterns, mut active, mut inactive) = (Vec::new(), None, None);
    for layer in layers {
        match listed(&layer.settings)? {
            Some((place, own)) if layer.is_active => {
                active.get_or_insert(place);
                patterns.extend(own);
            }
            Some((place, _)) => inactive = Some(place),
            None => {}
        }
    }
    match (active, inactive) {
        (Some(place), _) => project.add("", move |file| {
            let is_listed = patterns.iter().any(|pattern| pattern.covers(file.path));
            (file.text.is_some() && !is_listed).then(|| format!("{place} does not list it"))
        }),
        (None, Some(place)) => {
            return Err(format!(
                "{place}: this list of pages belongs to a profile that is not the default. List the public pages in _quarto.yml, or name their profile there under `profile: default:`"
            ));
        }
        (None, None) => {}
    }
    Ok(())
}

/// The render targets without `!`. A name counts from the project's folder, but a pattern matches in any subfolder.
fn targets(settings: &Node) -> Listed {
    let (items, mut patterns) = (settings.list("project.render")?, Vec::new());
    for item in items {
        match item.text()? {
            text if text.starts_with('!') => {}
            text if text.contains(['*', '?', '[']) => patterns.push(anywhere(text, &item.place())?),
            text => patterns.push(Pattern::glob(text, &item.place())?),
        }
    }
    Ok((!patterns.is_empty()).then(|| (items[0].place(), patterns)))
}

fn chapters(settings: &Node) -> Listed {
    let (mut first_place, mut patterns) = (None, Vec::new());
    for name in BOOK_PAGES {
        let Some(list) = settings.get(name)? else {
            continue;
        };
        let paths = list.texts().into_iter();
        for path in paths.filter(|text| markdown_stem(text).is_some()) {
            first_place.get_or_insert_with(|| list.place());
            patterns.push(Pattern::glob(
                &glob::Pattern::escape(&joined("", path)),
                &list.place(),
            )?);
        }
    }
    Ok(first_place.map(|place| (place, patterns)))
}

/// A pattern that matches in any subfolder, unless it begins with `/` or `./`.
fn anywhere(text: &str, place: &str) -> Result<Pattern, String> {
    let is_anchored = text.starts_with('/') || text.starts_with("./");
    let prefix = if is_anchored { "" } else { "**/" };
    Pattern::glob(&format!("{prefix}{text}"), place)
}
