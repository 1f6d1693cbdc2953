//! The kinds of files that the tool writes, and how it recognises an earlier one.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use quorumscope_core::script::limits::MAX_SCRIPT_BYTES;
use serde_json::Value;

use crate::source::Decoded;

/// What a command writes into a file.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Kind {
    RaftTrace,
    /// The simulator's results for the scenarios of `conform`.
    Replay,
    /// How figures ran, for `check --against`.
    Record,
    Sweep,
    ShortScript,
    Recording,
    FuzzResult,
    Picture,
    /// A file of a site, in a folder that already holds a site.
    SiteUpdate,
    /// A file that never replaces another, such as a chapter for the author to edit.
    New,
}

impl Kind {
    /// Completes "this file is not …".
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::RaftTrace => "a Raft trace",
            Self::Replay => "a trace from `conform --trace`",
            Self::Record => "a record from `check --save`",
            Self::Sweep => "a table from `sweep`",
            Self::ShortScript => "a script from `shrink`",
            Self::Recording => "a recording",
            Self::FuzzResult => "a result of `quorumscope fuzz`",
            Self::Picture => "an SVG, PNG or PDF file",
            Self::SiteUpdate | Self::New => "empty",
        }
    }

    /// Whether an existing file is blank or of this kind. Its beginning decides, so an interrupted output counts, too.
    pub(super) fn may_replace(self, path: &Path) -> io::Result<bool> {
        let mut bytes = Vec::new();
        (File::open(path)?.take(MAX_SCRIPT_BYTES as u64)).read_to_end(&mut bytes)?;
        let Ok(Decoded { text, .. }) = Decoded::from_bytes(&bytes) else {
            let is_picture = bytes.starts_with(b"\x89PNG") || bytes.starts_with(b"%PDF-");
            return Ok(self == Self::SiteUpdate || self == Self::Picture && is_picture);
        };
        let text = text.trim();
        let first = text.lines().next().unwrap_or_default();
        let has_keys = |keys: &[&str]| {
            text.starts_with('{') && keys.iter().all(|key| text.contains(&format!("\"{key}\"")))
        };
        let starts_with_lines = |words: &[&str]| {
            let first_words = text.lines().filter_map(|line| line.split(' ').next());
            first_words.take(words.len()).eq(words.iter().copied())
        };
        // The printer always writes these lines, in this order. Authors rarely do.
        let header = ["quorumscope", "protocol", "servers", "seed", "behaviour"];
        Ok(text.is_empty()
            || match self {
                Self::RaftTrace => has_keys(&["raft_trace"]),
                // A trace from a real system has the same fields, but its recorder spaces or orders them differently.
                Self::Replay => serde_json::from_str::<Value>(first).is_ok_and(|line| {
                    line["scenario"].is_string() && line.to_string().as_str() == first
                }),
                Self::Record => has_keys(&["behaviour", "figures"]),
                Self::Sweep => first.starts_with("run,") && first.ends_with(",outcome"),
                // A recording ends with a digest, or with a comment if it was interrupted.
                Self::ShortScript => {
                    let last = text.lines().last().unwrap_or_default();
                    starts_with_lines(&header[..4])
                        && !(text.contains("\n#")
                            || last.contains('#')
                            || last.contains(" digest "))
                }
                Self::Recording => starts_with_lines(&header),
                Self::FuzzResult => has_keys(&["version", "runs"]),
                Self::Picture => {
                    text.starts_with("<svg") || text.starts_with("<?xml") && text.contains("<svg")
                }
                Self::SiteUpdate => true,
                Self::New => false,
            })
    }
}
