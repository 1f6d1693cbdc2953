//! A served course that follows its files. Each of its pages asks for the version, and reloads when that changes.

use std::collections::BTreeMap;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use quorumscope_site::{Files, files_below};

use super::Own;
use crate::document::{Format, format_of};

const SCRIPT: &str = include_str!("../../../../static/preview/reload.js");

/// The address that the script asks.
const STATUS: &str = "quorumscope-preview.json";

/// When each file of a folder was last changed, and its length.
type Stamps = BTreeMap<String, Option<(SystemTime, u64)>>;

pub(super) struct Preview {
    folder: PathBuf,
    /// The last site that could be built, and its hash.
    files: Files,
    version: String,
    /// Why the present files cannot be built, or nothing.
    error: String,
    /// They are taken before a build, so that an edit during the build leads to another.
    stamps: Stamps,
}

impl Preview {
    pub(super) fn open(folder: &Path) -> Result<Self, String> {
        let stamps = stamps(folder);
        let files = Own::build(folder)?.files;
        let mut hasher = DefaultHasher::new();
        files.hash(&mut hasher);
        Ok(Self {
            folder: folder.to_owned(),
            files,
            version: hasher.finish().to_string(),
            error: String::new(),
            stamps,
        })
    }

    /// A file of the course, or the status.
    pub(super) fn get(&mut self, path: &str) -> Option<Vec<u8>> {
        let is_page = format_of(path) == Some(Format::Html);
        if is_page || path == STATUS {
            self.refresh();
        }
        let Self { version, error, .. } = &self;
        if path == STATUS {
            return Some(
                serde_json::json!({ "version": version, "error": error })
                    .to_string()
                    .into_bytes(),
            );
        }
        let mut file = self.files.get(path)?.clone();
        // At the page's end, an unclosed comment of the author would swallow the script.
        if is_page && let Some(at) = file.windows(7).position(|tag| tag == b"</head>") {
            let script = format!(
                "<script data-status=\"/{STATUS}\" data-version=\"{version}\">{SCRIPT}</script>"
            );
            file.splice(at..at, script.into_bytes());
        }
        Some(file)
    }

    /// Builds the course again if a file has come or gone, or if one of its sources has changed.
    fn refresh(&mut self) {
        let now = stamps(&self.folder);
        // The folder may also hold this program's output, which each build changes.
        let is_source = |path: &str| {
            format_of(path).is_some()
                || path.starts_with('_')
                || self.files.contains_key(path)
                || matches!(path.rsplit('.').next(), Some("scope" | "yml" | "yaml"))
        };
        if now.keys().eq(self.stamps.keys())
            && now
                .iter()
                .all(|(path, stamp)| self.stamps[path] == *stamp || !is_source(path))
        {
            return;
        }
        match Self::open(&self.folder) {
            Ok(fresh) => *self = fresh,
            Err(error) => {
                crate::print_error(&error);
                (self.error, self.stamps) = (error, now);
            }
        }
    }
}

fn stamps(folder: &Path) -> Stamps {
    let stamp = |path: &str| {
        let file = fs::metadata(folder.join(path)).ok()?;
        Some((file.modified().ok()?, file.len()))
    };
    files_below(folder)
        .into_iter()
        .map(|path| (path.clone(), stamp(&path)))
        .collect()
}
