//! The samples of earlier releases, for native tests and for the page's. See `tests/released/README.md`.
//!
//! A sample is named by its path below `tests/released` without an extension, such as `ac2cf1b/links/06-both`.

pub mod page;
mod state;
mod table;

use std::fs;
use std::path::PathBuf;

use serde_json::Value;

pub use state::{assert_state, assert_view};
pub use table::{
    CHANGED_ANSWER, CORRECTED, DISRUPTION, KEPT_BY_SETTING, OLD_DISASTER, RELEASES, Release,
    SENT_AWAY, SLOW_CLIENT, WITH_CUT_CLIENTS, WITH_MOVING_CLIENTS,
};

/// Where the samples lie.
pub fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("released")
}

/// The text of a file, such as `ac2cf1b/figures.json`.
pub fn read(file: &str) -> String {
    fs::read_to_string(root().join(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

/// The value of a file in JSON.
pub fn read_json(file: &str) -> Value {
    serde_json::from_str(&read(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

/// The samples of all releases that lie in one of these subfolders and have this extension, the oldest release first.
pub fn samples(subfolders: &[&str], extension: &str) -> Vec<String> {
    samples_since(RELEASES[0].folder, subfolders, extension)
}

/// The same for the release in the folder `first`, and for all later releases.
pub fn samples_since(first: &str, subfolders: &[&str], extension: &str) -> Vec<String> {
    let mut samples = Vec::new();
    for release in RELEASES.iter().skip_while(|row| row.folder != first) {
        for subfolder in subfolders.iter().filter(|name| release.has(name)) {
            for file in release.files(subfolder) {
                let name = file.strip_suffix(extension);
                samples.extend(name.map(|name| format!("{}/{name}", release.folder)));
            }
        }
    }
    assert!(!samples.is_empty(), "{subfolders:?} have no {extension}");
    samples
}

/// The releases that have this file or subfolder, the oldest first.
pub fn releases_with(file: &str) -> Vec<&'static Release> {
    let releases: Vec<_> = RELEASES.iter().filter(|row| row.has(file)).collect();
    assert!(!releases.is_empty(), "no release has {file}");
    releases
}

/// Whether an assignment is one of the built-in examinations, and not part of a release's own course.
pub fn is_examination(paper: &str) -> bool {
    paper.ends_with("examination")
}

impl Release {
    /// The release of a folder, or of a sample in that folder.
    pub fn of(sample: &str) -> &'static Self {
        let folder = sample.split_once('/').map_or(sample, |(folder, _)| folder);
        let release = RELEASES.iter().find(|release| release.folder == folder);
        release.unwrap_or_else(|| panic!("{folder} has no row in `RELEASES`"))
    }

    /// Where the release's samples lie.
    pub fn path(&self) -> PathBuf {
        root().join(self.folder)
    }

    /// Whether the release has this file or subfolder.
    pub fn has(&self, file: &str) -> bool {
        self.path().join(file).exists()
    }

    /// The text of one of the release's files.
    pub fn read(&self, file: &str) -> String {
        read(&format!("{}/{file}", self.folder))
    }

    /// The value of one of the release's files in JSON.
    pub fn read_json(&self, file: &str) -> Value {
        read_json(&format!("{}/{file}", self.folder))
    }

    /// The files of a subfolder, as sorted paths below the release's folder.
    pub fn files(&self, subfolder: &str) -> Vec<String> {
        let entries = quorumscope_folder::read_dir(self.path().join(subfolder)).expect(subfolder);
        let mut files: Vec<_> = entries
            .flatten()
            .map(|entry| format!("{subfolder}/{}", entry.file_name().display()))
            .collect();
        assert!(!files.is_empty(), "{}/{subfolder} is empty", self.folder);
        files.sort();
        files
    }

    /// The assignments in `homework/page-said.json`, such as `sheet`. Each has its hand-ins in `homework/NAME.txt`.
    pub fn papers(&self) -> Vec<String> {
        let said = self.read_json("homework/page-said.json");
        let hand_ins = said.as_object().into_iter().flatten();
        let mut papers: Vec<_> = hand_ins
            .filter_map(|(hand_in, _)| Some(hand_in.split_once('#')?.0.to_owned()))
            .collect();
        assert!(!papers.is_empty(), "{} has no hand-in", self.folder);
        papers.sort();
        papers.dedup();
        papers
    }
}
