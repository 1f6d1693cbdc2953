//! How the chapters of a course hang together: what each builds on, and the routes through them.

use std::path::Path;

use anyhow::{Context, Result, bail, ensure};
use percent_encoding::percent_decode_str;
use pulldown_cmark::{Event, Tag, TagEnd};

use crate::chapter;
use crate::contents::{Contents, Source};
use crate::course::Chapter;
use crate::figures::escaped;

/// The optional file with a course's routes.
const ROUTES: &str = "_routes.txt";

/// Gives the text of a file.
pub(crate) type Read<'a> = &'a dyn Fn(&Path) -> Result<String>;

/// The optional lines of a chapter's head.
#[derive(Default)]
pub(crate) struct Placement {
    /// Its name on the map, as HTML.
    pub(crate) short: Option<String>,
    /// The chapters that it builds on.
    pub(crate) needs: Vec<String>,
    /// The figure that stands for its part.
    pub(crate) cover: Option<String>,
}

impl Placement {
    /// Reads the head of a chapter. Each unknown chapter in `needs` adds to `wrong`.
    pub(crate) fn read(text: &str, contents: &Contents, wrong: &mut Vec<chapter::Wrong>) -> Self {
        let value =
            |name| Some(chapter::field(text, name)?.text()).filter(|value| !value.is_empty());
        let mut needs = Vec::new();
        if let Some(field) = chapter::field(text, "needs") {
            for word in field.items() {
                match contents.find(word) {
                    Ok(source) => needs.push(source.name.clone()),
                    Err(error) => wrong.push((field.at, error.to_string())),
                }
            }
        }
        Self {
            short: value("short").as_deref().map(escaped),
            needs,
            cover: value("cover"),
        }
    }
}

/// Makes a link to a chapter's file lead to its page, and a link to a left-out chapter or a private file plain text.
pub(crate) fn relink<'a>(events: Vec<Event<'a>>, contents: &Contents) -> Vec<Event<'a>> {
    let mut is_dropped = false;
    let kept = events.into_iter().filter_map(|mut event| {
        match &mut event {
            Event::Start(Tag::Link { dest_url, .. }) => {
                let (page, rest) =
                    dest_url.split_at(dest_url.find(['?', '#']).unwrap_or(dest_url.len()));
                let page = percent_decode_str(page.trim_start_matches("./")).decode_utf8_lossy();
                let is_file = |source: &Source| source.path == page;
                let is_private = || {
                    contents.folder.join(&*page).is_file()
                        && contents.exclusions.of_file(&page).is_some()
                };
                let is_meant = |source: &&Source| {
                    is_file(source) || page.strip_suffix(".html") == Some(&source.name)
                };
                if let Some(source) = contents.chapters.iter().find(is_meant) {
                    *dest_url = format!("{}.html{rest}", source.name).into();
                } else if let Some(source) = contents.left_out.iter().find(is_meant) {
                    // A lecturer's own HTML file may have the name of a built-in chapter.
                    is_dropped =
                        is_file(source) || !contents.folder.join(&*page).is_file() || is_private();
                    return (!is_dropped).then_some(event);
                } else if is_private() {
                    is_dropped = true;
                    return None;
                }
            }
            Event::End(TagEnd::Link) if std::mem::take(&mut is_dropped) => return None,
            _ => {}
        }
        Some(event)
    });
    kept.collect()
}

/// Some chapters in the order in which "Next" leads through them.
pub(crate) struct Route {
    /// Its name in addresses.
    pub(crate) name: String,
    /// It completes "I want …", as HTML.
    pub(crate) title: String,
    /// The places of its chapters in the course.
    pub(crate) chapters: Vec<usize>,
}

/// The place of a chapter in the course.
fn find(contents: &Contents, word: &str) -> Result<usize> {
    let name = &contents.find(word)?.name;
    let place = contents
        .chapters
        .iter()
        .position(|chapter| chapter.name == *name);
    place.with_context(|| format!("`{name}` is no chapter of this course. Add it to _chapters.txt"))
}

/// The routes of a course. Each wrong line adds to `mistakes`.
pub(crate) fn routes(
    contents: &Contents,
    read: Read<'_>,
    mistakes: &mut Vec<String>,
) -> Result<Vec<Route>> {
    let path = contents.folder.join(ROUTES);
    let mut routes: Vec<Route> = Vec::new();
    if !path.exists() {
        return Ok(routes);
    }
    let text = read(&path)?;
    for (number, line) in (1..).zip(
        text.trim_start_matches('\u{feff}')
            .split(['\n'])
            .map(str::trim),
    ) {
        if !line.is_empty() && !line.starts_with('#') {
            match route(line, &routes, contents) {
                Ok(route) => routes.push(route),
                Err(error) => mistakes.push(format!("{}:{number}: {error:#}", path.display())),
            }
        }
    }
    Ok(routes)
}

fn route(line: &str, earlier: &[Route], contents: &Contents) -> Result<Route> {
    let [name, title, list] = line.split('|').map(str::trim).collect::<Vec<_>>()[..] else {
        bail!("a route is written `name | title | chapter, chapter, …`");
    };
    ensure!(
        !name.is_empty()
            && name
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-'),
        "the name of a route has only letters, digits and `-`, found `{name}`"
    );
    ensure!(
        earlier.iter().all(|route| route.name != name),
        "two routes are called `{name}`"
    );
    let mut places = Vec::new();
    for name in list
        .split(',')
        .map(str::trim)
        .filter(|name| !name.is_empty())
    {
        let place = find(contents, name)?;
        ensure!(!places.contains(&place), "the route has `{name}` twice");
        places.push(place);
    }
    ensure!(
        !title.is_empty() && !places.is_empty(),
        "a route needs a title and a chapter"
    );
    Ok(Route {
        name: name.to_owned(),
        title: escaped(title),
        chapters: places,
    })
}

impl Route {
    /// The title at the beginning of a sentence.
    pub(crate) fn heading(&self) -> String {
        let title = self.title.strip_prefix("to ").unwrap_or(&self.title);
        let mut letters = title.chars();
        let first = letters.next().into_iter().flat_map(char::to_uppercase);
        first.chain(letters).collect()
    }

    /// The address of a chapter on this route.
    pub(crate) fn link(&self, chapter: &Chapter) -> String {
        format!("{}.html?route={}", chapter.name, self.name)
    }
}

/// The links at the end of a chapter, along a route or through the whole course.
pub(crate) fn turn(
    route: Option<&Route>,
    before: Option<&Chapter>,
    after: Option<&Chapter>,
) -> String {
    let link = |chapter: &Chapter| {
        route.map_or_else(
            || format!("{}.html", chapter.name),
            |route| route.link(chapter),
        )
    };
    let (start, end) = match route {
        Some(route) => {
            let (list, title) = (format!("index.html#route-{}", route.name), route.heading());
            (
                (list, title),
                ("index.html#map", "This route ends here. Back to the map"),
            )
        }
        None => (
            ("index.html".into(), "All chapters".into()),
            ("laboratory.html", "Go on in the laboratory"),
        ),
    };
    let (back, previous) =
        before.map_or(start, |chapter| (link(chapter), chapter.head.title.clone()));
    let (on, next) = after.map_or_else(
        || (end.0.to_owned(), end.1.to_owned()),
        |chapter| (link(chapter), format!("Next: {}", chapter.head.title)),
    );
    let attributes = route_attributes(route);
    format!(
        "<nav class=\"turn\"{attributes}><a href=\"{back}\">← {previous}</a><a href=\"{on}\"><b>{next}</b> →</a></nav>\n"
    )
}

/// `route.js` shows the elements of the route that the address names, and hides those of the whole course.
pub(crate) fn route_attributes(route: Option<&Route>) -> String {
    route.map_or_else(
        || " data-route".to_owned(),
        |route| format!(" data-route=\"{}\" hidden", route.name),
    )
}
