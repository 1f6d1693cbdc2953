//! What `mkdocs.yml` excludes, by "Configuration" in the user guide of MkDocs, and the order of its `nav`.

use std::path::PathBuf;

use super::pattern::{IgnoreList, Pattern, excluding};
use super::yaml::Node;
use super::{Project, relative};
use crate::links::joined;

pub(super) const FILES: [&str; 2] = ["mkdocs.yml", "mkdocs.yaml"];

/// The lines that MkDocs puts before those of `exclude_docs`.
const DEFAULT_EXCLUSIONS: [&str; 2] = [".*", "/templates/"];

/// A plugin with one of these in its name may keep pages or parts of them private.
const HIDING_WORDS: [&str; 12] = [
    "draft",
    "encrypt",
    "exclu",
    "file-filter",
    "ignore",
    "password",
    "private",
    "pub-meta",
    "publish",
    "remove_sections",
    "select-files",
    "vercel_pw",
];

/// These plugins have such a name, but publish every page and every linked file.
const HARMLESS_PLUGINS: [&str; 2] = ["exclude-search", "exclude-unused-files"];

pub(super) fn read(project: &mut Project<'_>) -> Result<(), String> {
    let Some(file) = project.find(&FILES) else {
        return Ok(());
    };
    let layers = inherited(project, file.clone())?;
    let setting = |name| {
        let mut values = layers
            .iter()
            .filter_map(|layer| layer.get(name).transpose());
        values.next().transpose()
    };
    let docs = setting("docs_dir")?.map_or(Ok("docs"), Node::text)?;
    // Without that folder, the pages lie beside the settings.
    let docs = project.subfolder(docs).map_or("", |_| docs);
    let (folder, root) = (project.subfolder(docs), &project.exclusions.root);
    let folder = folder.unwrap_or_default();
    if let Some(prefix) = relative(&folder, root) {
        // The texts include the titles, which match no file.
        let pages = setting("nav")?.into_iter().flat_map(Node::texts);
        let pages = pages.map(|page| joined(&prefix, &page.replace('\\', "/")));
        project.exclusions.nav.extend(pages);
    } else if !root.starts_with(&folder) {
        return Ok(());
    }
    project.publish_only(docs, &file);
    for (name, defaults) in [
        ("exclude_docs", &DEFAULT_EXCLUSIONS[..]),
        ("draft_docs", &[]),
    ] {
        let mut list = IgnoreList::default();
        for line in defaults {
            list.add(line, &format!("the default `{line}` of MkDocs"))?;
        }
        if let Some(lines) = setting(name)? {
            for (place, line) in lines.lines()? {
                if !line.starts_with('#') && line.contains(" # ") {
                    return Err(format!(
                        "{place}: `{line}` matches no file, because a comment needs a line of its own"
                    ));
                }
                list.add(line, &place)?;
            }
        }
        project.add(docs, move |file| list.excluding(file.path));
    }
    // MkDocs merges the plugins of an inherited file if they are a mapping, so those of every file count.
    for layer in &layers {
        let patterns = of_plugins(layer)?;
        project.add(docs, move |file| excluding(&patterns, file.path));
    }
    Ok(())
}

/// The settings in a file, followed by those that it inherits.
fn inherited(project: &Project<'_>, mut file: PathBuf) -> Result<Vec<Node>, String> {
    let (mut layers, mut seen) = (Vec::new(), Vec::new());
    loop {
        let layer = project.yaml(&file)?;
        layers.push(layer.clone());
        let Some(parent) = layer.get("INHERIT")? else {
            return Ok(layers);
        };
        file.pop();
        file.push(parent.text()?);
        let (place, name) = (&parent.place(), file.display());
        let canonical =
            (file.canonicalize()).map_err(|error| format!("{place}: {name}: {error}"))?;
        if seen.contains(&canonical) {
            return Err(format!("{place}: {name} inherits from itself"));
        }
        seen.push(canonical);
    }
}

/// The patterns that the `plugins` in some settings exclude.
fn of_plugins(settings: &Node) -> Result<Vec<Pattern>, String> {
    let mut patterns = Vec::new();
    for (name, options) in settings
        .get("plugins")?
        .map_or(Ok(Vec::new()), Node::named)?
    {
        patterns.extend(of_plugin(name, options.unwrap_or(&Node::default()))?);
    }
    Ok(patterns)
}

/// The patterns that a plugin excludes.
fn of_plugin(name: &Node, options: &Node) -> Result<Vec<Pattern>, String> {
    let unsupported = |place: &str, what: &str| {
        Err(format!(
            "{place}: {what} is not supported. Name the private files in `exclude_docs` instead"
        ))
    };
    match name.text()?.trim_start_matches("material/") {
        "exclude" | "excluder" => {
            if let Some(regex) = options.list("regex")?.first() {
                return unsupported(&regex.place(), "`regex`");
            }
            let globs = options.list("glob")?.iter();
            globs
                .map(|glob| Pattern::fnmatch(glob.text()?, &glob.place()))
                .collect()
        }
        "group" => of_plugins(options),
        "meta" => match options.get("meta_file")? {
            Some(file) if file.text()? != ".meta.yml" => unsupported(&file.place(), "`meta_file`"),
            _ => Ok(Vec::new()),
        },
        "blog" => match options.get("draft_if_future_date")? {
            Some(flag) if flag.boolean()? => unsupported(&flag.place(), "`draft_if_future_date`"),
            _ => Ok(Vec::new()),
        },
        plugin
            if HIDING_WORDS.iter().any(|word| plugin.contains(word))
                && !HARMLESS_PLUGINS.contains(&plugin) =>
        {
            unsupported(&name.place(), &format!("the plugin `{plugin}`"))
        }
        _ => Ok(Vec::new()),
    }
}
