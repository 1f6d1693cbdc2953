//! What `_config.yml` keeps out of a site, by the rules of Jekyll's `EntryFilter`, `FrontmatterDefaults` and `Publisher`.

use std::time::SystemTime;

use super::pattern::Pattern;
use super::yaml::Node;
use super::{File, Project, boolean};
use crate::folder::{ancestors, split};

struct Site {
    /// The name of the file with these settings.
    file: String,
    exclude: Vec<Entry>,
    include: Vec<Entry>,
    collections: Vec<Collection>,
    /// The subfolder that holds the collections, with a `/` behind it, or nothing.
    collections_dir: String,
    /// Those that take precedence come last.
    defaults: Vec<Defaults>,
    publishes_future: bool,
}

/// An item of `exclude` or `include`, or the path of a scope.
struct Entry {
    text: String,
    pattern: Pattern,
}

struct Collection {
    label: String,
    /// The place of its label, unless it has `output: true`.
    unpublished_at: Option<String>,
    publishes_future: bool,
}

/// The front matter that `defaults` gives to some pages.
struct Defaults {
    path: Entry,
    /// `pages`, or the label of a collection.
    kind: Option<String>,
    values: Node,
}

pub(super) fn read(project: &mut Project<'_>) -> Result<(), String> {
    let Some(file) = project.find(&["_config.yml", "_config.yaml"]) else {
        return Ok(());
    };
    let settings = project.yaml(&file)?;
    let source = text(&settings, "source")?;
    let source = project.subfolder(source).map_or("", |_| source);
    project.publish_only(source, &file);
    let collections_dir = format!("{}/", text(&settings, "collections_dir")?.trim_matches('/'));
    let mut site = Site {
        file: file.display().to_string(),
        exclude: entries(&settings, "exclude")?,
        include: entries(&settings, "include")?,
        collections: collections(&settings)?,
        collections_dir: collections_dir.trim_start_matches('/').to_owned(),
        defaults: defaults(&settings)?,
        publishes_future: flag(&settings, "future")?,
    };
    let is_included = |entry: &Entry| site.include.iter().any(|other| other.text == entry.text);
    site.exclude.retain(|entry| !is_included(entry));
    project.add(source, move |file| site.judge(file));
    Ok(())
}

fn text<'a>(settings: &'a Node, name: &str) -> Result<&'a str, String> {
    settings.get(name)?.map_or(Ok(""), Node::text)
}

fn flag(settings: &Node, name: &str) -> Result<bool, String> {
    settings.get(name)?.map_or(Ok(false), Node::boolean)
}

fn entries(settings: &Node, name: &str) -> Result<Vec<Entry>, String> {
    let (mut entries, mut items) = (Vec::new(), Vec::new());
    match settings.get(name)? {
        // Jekyll 3 also takes a text with commas.
        Some(value) if value.text().is_ok() => {
            items.extend(value.text()?.split(',').map(|text| (text.trim(), value)));
        }
        _ => {
            for item in settings.list(name)? {
                items.push((item.text()?, item));
            }
        }
    }
    for (text, node) in items.into_iter().filter(|(text, _)| !text.is_empty()) {
        entries.push(Entry::new(text, &node.place())?);
    }
    Ok(entries)
}

fn collections(settings: &Node) -> Result<Vec<Collection>, String> {
    let named = settings.get("collections")?.map(Node::named).transpose()?;
    let collections = named.into_iter().flatten().map(|(label, options)| {
        let flag = |name| options.map_or(Ok(false), |options| flag(options, name));
        let has_output = label.text()? == "posts" || flag("output")?;
        Ok(Collection {
            label: label.text()?.to_owned(),
            unpublished_at: (!has_output).then(|| label.place()),
            publishes_future: flag("future")?,
        })
    });
    collections.collect()
}

fn defaults(settings: &Node) -> Result<Vec<Defaults>, String> {
    let mut all = Vec::new();
    for set in settings.list("defaults")? {
        let values = set.get("values")?.cloned().unwrap_or_default();
        let published = values.get("published")?.map(Node::boolean).transpose()?;
        if published.is_none() && values.get("date")?.is_none() {
            continue;
        }
        let kind = match text(set, "scope.type")? {
            "" => None,
            singular @ ("page" | "post") => Some(format!("{singular}s")),
            kind => Some(kind.to_owned()),
        };
        let path = Entry::new(text(set, "scope.path")?, &set.place())?;
        all.push(Defaults { path, kind, values });
    }
    all.sort_by_key(|set| (set.path.text.len(), set.kind.is_some()));
    Ok(all)
}

impl Entry {
    fn new(text: &str, place: &str) -> Result<Self, String> {
        let text = text.trim_start_matches("./").trim_start_matches('/');
        Ok(Self {
            text: text.to_owned(),
            pattern: Pattern::fnmatch(text, place)?,
        })
    }

    /// Jekyll also takes an entry as the beginning of a path, so `exam` matches `examples.md`.
    fn matches(&self, path: &str) -> bool {
        self.pattern.matches(path) || path.starts_with(&self.text)
    }
}

impl Site {
    fn judge(&self, file: &File<'_>) -> Option<String> {
        let in_collections = file.path.strip_prefix(&self.collections_dir);
        let label = in_collections.and_then(|path| path.strip_prefix('_')?.split('/').next());
        let collection = (self.collections.iter()).find(|own| Some(&*own.label) == label);
        if let Some(place) = collection.and_then(|own| own.unpublished_at.as_ref()) {
            return Some(format!("its collection in {place} lacks `output: true`"));
        }
        let paths = [file.path, in_collections.unwrap_or(file.path)];
        let is_post = file.path.split('/').any(|name| name == "_posts");
        let kind = collection.map_or(if is_post { "posts" } else { "pages" }, |own| &own.label);
        let why = paths.iter().find_map(|path| self.excluding(path));
        let why = why.or_else(|| self.hiding_name(file.path_in_course, kind));
        if why.is_some() || file.text.is_none() {
            return why;
        }
        let field = |name| {
            let own = file
                .field(name)
                .map(|text| (text, "its front matter".to_owned()));
            own.or_else(|| self.default(name, paths, kind))
        };
        if let Some((value, place)) = field("published")
            && (boolean(&value) == Some(false) || matches!(&*value, "" | "~" | "null"))
        {
            return Some(format!("{place} marks it as not published"));
        }
        let publishes_future = collection.is_some_and(|own| own.publishes_future);
        if kind == "pages" || self.publishes_future || publishes_future {
            return None;
        }
        let now = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
        let is_due = |moment: i64| moment <= now.as_secs() as i64;
        let is_due = match field("date") {
            Some((date, _)) => latest_moment(&date).is_some_and(is_due),
            None => (split(file.path).1.get(..10).and_then(latest_moment)).is_none_or(is_due),
        };
        (!is_due).then(|| {
            format!(
                "its date may lie in the future, and {} lacks `future: true`",
                self.file
            )
        })
    }

    /// The clause for the entry that excludes a file or one of its folders. `include` brings back a name or a path.
    fn excluding(&self, path: &str) -> Option<String> {
        if self.include.iter().any(|entry| entry.text == path) {
            return None;
        }
        let mut levels = ancestors(path).chain([path]);
        levels.find_map(|level| {
            let entry = self.exclude.iter().find(|entry| entry.matches(level))?;
            (!self.includes(split(level).1)).then(|| entry.pattern.why())
        })
    }

    fn includes(&self, name: &str) -> bool {
        self.include.iter().any(|entry| entry.matches(name))
    }

    /// The clause for a file that Jekyll skips because of its name or a folder's. `kind` names its collection.
    fn hiding_name(&self, path: &str, kind: &str) -> Option<String> {
        let mut names = path
            .split('/')
            .filter(|name| name.starts_with(['.', '_', '#', '~']) || name.ends_with('~'));
        let name =
            names.find(|name| name.strip_prefix('_') != Some(kind) && !self.includes(name))?;
        Some(format!("`include` in {} does not name `{name}`", self.file))
    }

    /// The value that `defaults` gives to a field of a page, and its place.
    fn default(&self, name: &str, paths: [&str; 2], kind: &str) -> Option<(String, String)> {
        self.defaults.iter().rev().find_map(|set| {
            let covers = |path: &&str| set.path.matches(path) || set.path.pattern.covers(path);
            let applies =
                paths.iter().any(covers) && set.kind.as_ref().is_none_or(|own| own == kind);
            let value = set.values.get(name).ok()?.filter(|_| applies)?;
            Some((value.text().unwrap_or_default().to_owned(), value.place()))
        })
    }
}

/// The Unix time of a date such as `2027-03-01 18:00:00 +0100`. Without an offset, it is that of the last time zone.
fn latest_moment(date: &str) -> Option<i64> {
    const LAST_ZONE_MINUTES: i64 = -12 * 60;
    let (day, time) = date.split_once([' ', 'T']).unwrap_or((date, ""));
    let (time, zone) = time.split_at(time.find(['+', '-']).unwrap_or(time.len()));
    let mut parts = day
        .split('-')
        .map(|part| part.parse::<u16>().map(i64::from));
    let [year, month, day] = [(); 3].map(|()| parts.next()?.ok());
    let (year, month, day) = (year.filter(|year| *year > 1969)?, month?, day?);
    let minutes = |digits: &str| {
        let (hours, rest) = digits.split_once(':').or(digits.split_at_checked(2))?;
        Some(i64::from(hours.parse::<u8>().ok()?) * 60 + rest.get(..2)?.parse::<i64>().ok()?)
    };
    let offset = match zone.split_at_checked(1) {
        Some(("+", digits)) => minutes(digits)?,
        Some((_, digits)) => -minutes(digits)?,
        None => LAST_ZONE_MINUTES,
    };
    let time = if time.is_empty() { 0 } else { minutes(time)? };
    // The year begins in March here, so that a leap day comes last.
    let (year, month) = (year - i64::from(month < 3), (month + 9) % 12);
    let days = year * 365 + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 + day;
    Some(((days - 719_469) * 24 * 60 + time - offset) * 60)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_date_without_an_offset_has_come_when_it_has_come_everywhere() {
        assert_eq!(latest_moment("1970-01-01"), Some(12 * 3600));
        assert_eq!(
            latest_moment("2024-03-01 01:30:00 +0130"),
            Some(1_709_251_200)
        );
        assert_eq!(
            latest_moment("2024-02-29T19:00:00-05:00"),
            Some(1_709_251_200)
        );
        assert_eq!(latest_moment("1 March 2024"), None);
    }
}
