//! Scripts from files, and what is wrong with them, each with its place.

mod decode;
pub(crate) mod locate;

use std::fmt::Display;
use std::path::Path;

use quorumscope_core::history::Player;
use quorumscope_core::script::amend::{LineMap, amend, without_digest};
use quorumscope_core::script::{self, Errors, Script, Step};

pub(crate) use decode::{Decoded, MAX_FILE_BYTES, ReadError};
pub(crate) use locate::read;

/// The start of the last line of a run that the laboratory has saved as a file.
const BRANCHES: &str = "# All branches, for the laboratory:";

/// A script that was read, with the name under which errors speak of it.
pub(crate) struct Source {
    pub(crate) name: String,
    pub(crate) text: String,
    /// Whether the text was blank before any header line was added.
    pub(crate) is_blank: bool,
    script: Result<Script, Errors>,
    lines: LineMap,
}

/// The name of a file in messages, and its text of at most `limit` bytes; `-` is the standard input.
pub(crate) fn read_with_limit(file: &str, limit: usize) -> Result<(&str, String), String> {
    let (name, decoded) = if file == "-" {
        (
            "<stdin>",
            Decoded::from_reader(std::io::stdin().lock(), limit),
        )
    } else {
        (file, Decoded::from_path(Path::new(file), limit))
    };
    let decoded = decoded.map_err(|error| format!("{name}: {error}"))?;
    Ok((name, decoded.report(name)))
}

/// The text of a file of at most `limit` bytes.
pub(crate) fn read_path(path: &Path, limit: usize) -> Result<String, ReadError> {
    Ok(Decoded::from_path(path, limit)?.report(path.display()))
}

impl Source {
    /// Reads a file, a link, a scenario, or the standard input for `-`.
    pub(crate) fn read(file: &str) -> Result<Self, String> {
        let (name, text) = read(file)?;
        Ok(Self::new(name, text))
    }

    /// A script that is at hand already.
    pub(crate) fn new(name: &str, text: String) -> Self {
        Self {
            name: name.to_owned(),
            script: script::read(&text).map(|(script, _)| script),
            is_blank: text.trim().is_empty(),
            lines: LineMap::default(),
            text,
        }
    }

    /// The script with these header lines instead of its own. Messages keep the file's line numbers.
    pub(crate) fn with_header(self, overrides: &[String]) -> Self {
        if overrides.is_empty() {
            return self;
        }
        let (text, lines) = amend(&self.text, overrides, &[]);
        // Like the digest, the branches of a saved run hold only for their own header.
        let text = without_digest(&text);
        let kept = text
            .split_inclusive('\n')
            .filter(|line| !line.starts_with(BRANCHES));
        let amended = Self::new(&self.name, kept.collect());
        match (&self.script, &amended.script) {
            (Ok(old), Ok(new)) if old.header == new.header => self,
            _ => Self {
                is_blank: self.is_blank,
                lines,
                ..amended
            },
        }
    }

    /// Whether the script says when it ends.
    pub(crate) fn ends_itself(&self) -> bool {
        let last = self
            .script
            .as_ref()
            .ok()
            .and_then(|script| script.steps.last());
        last.is_some_and(|step| matches!(step.value, Step::End { .. }))
    }

    /// The script, if a cluster can run it.
    pub(crate) fn script(&self) -> Result<&Script, String> {
        self.open()?;
        self.script.as_ref().map_err(|errors| self.place(errors))
    }

    /// Opens the script for a run without a reader. One that does not end itself gets a last stop,
    /// so that its run is over exactly when its steps are done.
    pub(crate) fn open(&self) -> Result<Player, String> {
        self.script.as_ref().map_err(|errors| self.place(errors))?;
        let mut player = Player::open(&self.text).map_err(|errors| self.place(&errors))?;
        player.pause_at_end();
        Ok(player)
    }

    /// The warnings of a run of this script so far, each after its place.
    pub(crate) fn warnings(&self, player: &Player) -> Vec<String> {
        let warnings = player.located_warnings().iter();
        warnings
            .map(|warning| self.at(warning.line, format!("warning: {}", warning.value)))
            .collect()
    }

    /// Every error on a line of its own, after its place.
    fn place(&self, errors: &Errors) -> String {
        let errors = self.lines.restore(errors.clone());
        let mut lines: Vec<String> = errors
            .errors
            .iter()
            .map(|error| {
                let place = format!("{}:{}", error.line, error.column);
                format!("{}:{place}: {}", self.name, error.problem)
            })
            .collect();
        if errors.left_out > 0 {
            lines.push(format!(
                "{}: and {} more errors",
                self.name, errors.left_out
            ));
        }
        lines.join("\n")
    }

    /// A message about a line of the script.
    pub(crate) fn at(&self, line: u32, what: impl Display) -> String {
        format!("{}:{}: {what}", self.name, self.lines.original(line))
    }
}
