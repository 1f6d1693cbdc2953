//! The order of a course's own chapters, and the parts that their folders make.

use std::collections::HashMap;

use crate::chapter;
use crate::contents::Source;
use crate::folder::{Folder, ancestors, page_path, split};

/// The fields by which other site generators order pages.
const RANKS: [&str; 4] = ["nav_order", "order", "weight", "sidebar_position"];

/// A run of a name. Numbers compare by their value, so `Lecture 2` comes before `Lecture 10`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Run {
    /// After a number, words come first, so `3-locks` precedes `3.1-leases`.
    Word(String),
    Number(u128),
}

fn runs(name: &str) -> Vec<Run> {
    let name = name.to_lowercase();
    let words = name.split(|letter: char| !letter.is_alphanumeric());
    let runs = words.flat_map(|word| {
        word.as_bytes()
            .chunk_by(|one, next| one.is_ascii_digit() == next.is_ascii_digit())
    });
    runs.map(String::from_utf8_lossy)
        .map(|run| {
            run.parse()
                .map_or_else(|_| Run::Word(run.to_string()), Run::Number)
        })
        .collect()
}

/// The place that a page's head gives it among its neighbours. Jekyll orders a collection by date.
fn rank(source: &Source) -> Option<Vec<Run>> {
    let date = source.path.starts_with('_').then_some("date");
    let field = RANKS
        .into_iter()
        .chain(date)
        .find_map(|name| chapter::field(&source.text, name))?;
    source.is_note.then(|| runs(&field.text()))
}

/// Sorts the chapters, and gives each that names no part the part of its folder. The paths in `nav` come first.
pub(crate) fn arrange(chapters: &mut [Source], folder: &Folder, nav: &[String]) {
    // A folder with nothing but an index is a chapter, and no part.
    let mut parts = HashMap::new();
    for path in chapters
        .iter()
        .flat_map(|source| ancestors(page_path(&source.path)))
    {
        parts.insert(
            path.to_owned(),
            split(path).1.trim_start_matches('_').to_owned(),
        );
    }
    let mut ranks = HashMap::new();
    for source in chapters.iter() {
        let path = page_path(&source.path);
        ranks.extend(rank(source).map(|rank| (path.to_owned(), rank)));
        if let Some(title) = parts.get_mut(path).filter(|_| source.exclusion.is_none()) {
            title.clone_from(&source.head.title);
        }
    }
    chapters.sort_by_cached_key(|source| {
        let path = page_path(&source.path);
        let levels = ancestors(path).chain([path]).map(|level| {
            let (is_part, name) = (parts.contains_key(level), split(level).1);
            let listed = if is_part {
                folder.rank(&format!("{level}/"))
            } else {
                folder.rank(&source.path).filter(|_| source.is_note)
            };
            let rank = ranks.get(level);
            let has_number = name.starts_with(|first: char| first.is_ascii_digit());
            // Loose files precede folders, unless numbers put both into one sequence.
            let by_name = (
                !has_number,
                is_part && !name.contains(|letter: char| letter.is_ascii_digit()),
                runs(name),
                name.to_owned(),
            );
            (listed.unwrap_or(usize::MAX), rank.is_none(), rank, by_name)
        });
        let place = nav.iter().position(|page| *page == source.path);
        (place.unwrap_or(usize::MAX), levels.collect::<Vec<_>>())
    });
    for source in chapters
        .iter_mut()
        .filter(|source| source.head.part.is_empty())
    {
        let path = page_path(&source.path);
        let titles = ancestors(path)
            .chain([path])
            .filter_map(|level| parts.get(level).cloned());
        source.head.part = titles
            .reduce(|outer, inner| format!("{outer} / {inner}"))
            .unwrap_or_else(|| "Chapters".to_owned());
    }
}
