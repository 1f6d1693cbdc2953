//! A run as it is stored, in the browser and in the last line of a file. `docs/reference/stored-runs.md` describes the format.

use quorumscope_core::history::Archive;
use quorumscope_core::script::{self, Protocol, Step, link};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// The version that this release writes. Every later release must still read it.
pub(crate) const VERSION: u32 = 1;

/// What the line of a file begins with that holds all branches.
const TRAILER: &str = "# All branches, for the laboratory: ";

/// What a list says of a run.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Head {
    pub(crate) version: u32,
    /// Its name among the recent runs. A run that is only its script has none.
    pub(crate) id: Option<String>,
    /// When it was stored, in milliseconds since 1970.
    pub(crate) saved: u64,
    /// The name of the current branch's protocol.
    pub(crate) protocol: String,
    pub(crate) servers: u16,
    /// The file name of the scenario that it began as.
    pub(crate) scenario: Option<String>,
    /// The name of the example that it began as.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) example: Option<String>,
    /// The number of commands on the current branch, and the last one.
    pub(crate) commands: usize,
    pub(crate) last: Option<String>,
    pub(crate) branches: usize,
    /// Whether the reader has acted in the run, or has typed its logs. Records of release 0.1.6 and earlier do not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) acted: Option<bool>,
}

impl Head {
    pub(crate) fn protocol(&self) -> Option<Protocol> {
        Protocol::of_name(&self.protocol)
    }
}

/// How a run is watched.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Watching {
    pub(crate) plays: bool,
    pub(crate) is_compared: bool,
    pub(crate) other_branch: Option<u32>,
    /// Whether the reader has given the same first commands as an example, so that they are no set-up.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_begun_by_hand: bool,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct Record {
    #[serde(flatten)]
    pub(crate) head: Head,
    pub(crate) watching: Watching,
    /// The word of the pane, if the reader or the scenario has chosen one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) pane: Option<String>,
    /// The lines `title` and `slide` of its lecture, if the reader has changed them in Present.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) deck: Option<String>,
    pub(crate) run: Archive,
}

/// Why a stored text is no run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Unreadable {
    /// A later release has written it. It must stay as it is.
    Later(u32),
    Damaged(String),
}

impl Unreadable {
    pub(crate) fn reason(&self) -> String {
        match self {
            Self::Later(version) => format!(
                "A later release has stored it in format {version}, and this release reads format {VERSION}."
            ),
            Self::Damaged(why) => format!("It is damaged: {why}"),
        }
    }
}

/// Reads a [`Record`], or only its [`Head`].
pub(crate) fn read<T: DeserializeOwned>(text: &str) -> Result<T, Unreadable> {
    #[derive(Deserialize)]
    struct Versioned {
        version: u32,
    }
    let damaged = |error: serde_json::Error| Unreadable::Damaged(error.to_string());
    match serde_json::from_str(text).map_err(damaged)? {
        Versioned { version } if version > VERSION => Err(Unreadable::Later(version)),
        _ => serde_json::from_str(text).map_err(damaged),
    }
}

/// Reads the record of a run in which the reader has not acted.
pub(super) fn read_viewed(text: &str) -> Option<Record> {
    // Hundreds of the reader's runs need not be parsed. No script can hold these letters, because JSON escapes its quotes.
    if text.contains(r#""acted":true"#) {
        return None;
    }
    let record: Record = read(text).ok()?;
    (!record.has_acted()).then_some(record)
}

impl Record {
    pub(crate) fn text(&self) -> String {
        serde_json::to_string(self).expect("a record holds only texts, numbers and lists")
    }

    /// [`Head::acted`]. The given logs of an older record may have been typed, so they count.
    pub(crate) fn has_acted(&self) -> bool {
        let has_logs = || self.run.source().contains("\ngiven ");
        (self.head.acted).unwrap_or_else(|| self.run.is_edited() || has_logs())
    }

    /// The title of the run's script, or else its first question.
    pub(crate) fn subject(&self) -> Option<String> {
        // Each line is read alone, because a module cannot read the operations of a system that it lacks.
        let lines = self.run.source().lines();
        let mut lines = lines.filter(|line| line.contains("title") || line.contains("ask"));
        lines.find_map(|line| match script::parse_line(line, 1).ok()?? {
            Step::Title(text) | Step::Ask { question: text, .. } => Some(text),
            _ => None,
        })
    }

    /// The comment that ends a file. It repeats the file's script, so that an edit of that script is noticed.
    pub(crate) fn trailer(&self, script: &str) -> String {
        let packed = link::encode(&format!("{}\n{script}", self.text()));
        format!("{TRAILER}{packed}\n")
    }

    /// The file of a stored run, without a replay.
    pub(crate) fn file(&self) -> Option<String> {
        let script = self.run.script()?;
        Some(format!("{script}{}", self.trailer(script)))
    }

    /// The run in the comment at the end of a file, if there is such a comment. The error says why it is of no use.
    pub(crate) fn of_file(file: &str) -> Option<Result<Self, String>> {
        // Editors and mail programs may replace the blanks by others.
        let packed = file.lines().rev().find_map(|line| {
            let mut words = line.split_whitespace();
            let is_trailer = TRAILER
                .split_whitespace()
                .all(|word| words.next() == Some(word));
            is_trailer.then(|| words.collect::<String>())
        })?;
        let printed = |text| script::parse(text).ok().map(|script| script.to_string());
        let Ok(unpacked) = link::decode(&packed) else {
            return Some(Err("The line that holds them is damaged.".into()));
        };
        let (record, script) = unpacked.split_once('\n').unwrap_or((&unpacked, ""));
        Some(match read(record) {
            Err(unreadable) => Err(unreadable.reason()),
            Ok(record) if printed(script) == printed(file) => Ok(record),
            Ok(_) => Err(
                "The script was edited after the file was saved, or has other settings now.".into(),
            ),
        })
    }
}
