//! The built-in questions as earlier releases asked them. Students' links are scored with these, so a chapter can be
//! edited freely.
//!
//! `course/released/VERSION.json` has for each chapter the pieces of Markdown that an assignment takes from it: its
//! `varies`, its questions and tasks, their figures, and the paragraphs with a task's links. Such a file never changes.

use std::collections::HashMap;
use std::sync::LazyLock;

use quorumscope_site::Source;

use crate::course::BUILT_IN;

pub(super) struct Release {
    /// Its version, such as `0.1.2`.
    pub(super) name: &'static str,
    chapters: HashMap<String, Vec<String>>,
}

pub(super) static RELEASES: LazyLock<Vec<Release>> = LazyLock::new(|| {
    let releases = BUILT_IN.iter().filter_map(|(file, bytes)| {
        Some(Release {
            name: file.strip_prefix("released/")?.strip_suffix(".json")?,
            chapters: serde_json::from_slice(bytes).expect("a test grades with each archive"),
        })
    });
    releases.collect()
});

impl Release {
    /// A chapter as this release had it, if it is built in.
    pub(super) fn chapter(&self, source: &Source) -> Option<Source> {
        let pieces = self
            .chapters
            .get(&source.name)
            .filter(|_| source.is_built_in)?;
        let mut released = source.clone();
        released.text = pieces.join("\n\n") + "\n";
        Some(released)
    }
}
