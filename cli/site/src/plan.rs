//! How the chapters of a course hang together: what each builds on, and the routes through them.

use std::path::Path;

use anyhow::{Context, Result, bail, ensure};

use crate::chapter;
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
    pub(crate) fn read(head: &str) -> Self {
        let mut placement = Self::default();
        for (word, value) in head.lines().filter_map(|line| line.split_once(':')) {
            let given = Some(value.trim()).filter(|value| !value.is_empty());
            match word {
                "short" => placement.short = given.map(escaped),
                "needs" => placement.needs = names(value),
                "cover" => placement.cover = given.map(str::to_owned),
                _ => {}
            }
        }
        placement
    }
}

/// The chapters in a list with commas. Each may be named by its address or by its file.
fn names(list: &str) -> Vec<String> {
    let name = |word: &str| {
        let stem = word.trim_end_matches(".md").trim_end_matches(".html");
        chapter::address(stem).to_owned()
    };
    let words = list.split(',').map(str::trim);
    words.filter(|word| !word.is_empty()).map(name).collect()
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
pub(crate) fn find(chapters: &[Chapter], name: &str) -> Result<usize> {
    let place = chapters.iter().position(|chapter| chapter.name == name);
    place.with_context(|| format!("there is no chapter `{name}`"))
}

/// The routes of the course in `folder`.
pub(crate) fn routes(folder: &Path, read: Read<'_>, chapters: &[Chapter]) -> Result<Vec<Route>> {
    let path = folder.join(ROUTES);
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
            let route = route(line, &routes, chapters);
            routes.push(route.with_context(|| format!("{}:{number}", path.display()))?);
        }
    }
    Ok(routes)
}

fn route(line: &str, earlier: &[Route], chapters: &[Chapter]) -> Result<Route> {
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
    for name in names(list) {
        let place = find(chapters, &name)?;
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
