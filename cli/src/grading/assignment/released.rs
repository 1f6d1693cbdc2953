//! The built-in questions as earlier releases asked them. Students' links are scored with these, so a chapter can be
//! edited freely.
//!
//! `course/released/VERSION.json` has for each chapter the pieces of Markdown that an assignment takes from it: its
//! `varies`, its blocks, and the paragraphs with a task's links. Such a file never changes.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use quorumscope_core::history::{BEHAVIOUR, first_release_of};
use quorumscope_site::{Contents, Source};

use super::questions;
use crate::course::BUILT_IN;

pub(super) struct Release {
    /// Its version, such as `0.1.2`.
    pub(super) name: &'static str,
    chapters: BTreeMap<String, Vec<String>>,
}

static RELEASES: LazyLock<Vec<Release>> = LazyLock::new(|| {
    let releases = BUILT_IN.iter().filter_map(|(file, bytes)| {
        Some(Release {
            name: file.strip_prefix("released/")?.strip_suffix(".json")?,
            chapters: serde_json::from_slice(bytes).expect("a test grades with each archive"),
        })
    });
    releases.collect()
});

/// All releases, beginning with the one that has a link's behaviour. Two releases can give an assignment the same version,
/// but a task different solutions, and only the link's own release is sure to work under the link's seeds.
pub(super) fn ranked(behaviour: Option<u32>) -> Vec<&'static Release> {
    let own = behaviour.and_then(first_release_of);
    let mut releases: Vec<_> = RELEASES.iter().collect();
    releases.sort_by_key(|release| Some(release.name) != own);
    releases
}

/// Today's built-in questions, as the text of a file for `course/released`.
pub(crate) fn archive() -> Result<String, String> {
    let contents = Contents::built_in(BUILT_IN);
    let mut chapters = BTreeMap::new();
    for source in &contents.left_out {
        chapters.insert(&source.name, questions::pieces(source, &contents.folder)?);
    }
    chapters.retain(|_, pieces| !pieces.is_empty());
    Ok(serde_json::to_string_pretty(&chapters).expect("the pieces are plain text") + "\n")
}

impl Release {
    /// The behaviour of this release, unless it is today's.
    pub(super) fn earlier_behaviour(&self) -> Option<u32> {
        (1..BEHAVIOUR).find(|behaviour| first_release_of(*behaviour) == Some(self.name))
    }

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

#[cfg(test)]
mod tests {
    use super::super::Draft;
    use super::*;
    use crate::sample;

    #[test]
    fn a_new_archive_asks_the_questions_of_the_chapters() {
        let release = Release {
            name: "new",
            chapters: serde_json::from_str(&archive().unwrap()).unwrap(),
        };
        let contents = Contents::built_in(BUILT_IN);
        let asked = |source: &Source| -> Vec<_> {
            let questions = questions::borrow(source, None, &contents.folder).unwrap();
            let parts = questions.into_iter().map(|question| {
                let tools = question.exercise.after.trim().to_owned();
                let texts = [question.structure.text(), question.exercise.block, tools];
                (texts, question.seed, question.may_vary)
            });
            parts.collect()
        };
        assert!(release.chapters.len() >= 40);
        for source in sample::every(4, &contents.left_out) {
            let archived = release.chapter(source).unwrap_or_default();
            assert_eq!(asked(&archived), asked(source), "{}", source.name);
        }
    }

    #[test]
    fn an_edited_examination_keeps_its_released_version() {
        let contents = Contents::built_in(BUILT_IN);
        let mut sources = contents.left_out.iter().cloned();
        let mut edited = sources
            .find(|source| source.name == "second-examination")
            .unwrap();
        edited.text = edited.text.replace("run crash S3", "run crash S2");
        let today = Draft::of(&edited, &contents).unwrap().unwrap();
        assert_ne!(today.version(), "b5f6448f");
        let released = today.released(&edited, &contents, Some(12));
        assert_eq!(released[0].version(), "b5f6448f");
    }

    #[test]
    fn the_archive_of_a_links_own_release_comes_before_the_others() {
        let first =
            [11, 12, 13, 14, 15, 16, 17, 18].map(|behaviour| ranked(Some(behaviour))[0].name);
        assert_eq!(
            first,
            [
                "0.1.2", "0.1.3", "0.1.4", "0.1.5", "0.1.6", "0.1.7", "0.1.8", "0.1.9"
            ]
        );
    }
}
