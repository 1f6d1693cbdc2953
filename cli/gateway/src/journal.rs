//! The recording as a file that grows with the run. It is a whole script at every moment, so a kill loses nothing.
//!
//! Its last line always has the checksum of the file, so a later run can tell whether it may replace the file.

use std::fs::File;
use std::io::{self, Seek, SeekFrom, Write};

use quorumscope_core::history::{Player, Replay, Stop};
use quorumscope_core::script::{self, Step};
use quorumscope_core::time::Time;

use crate::lost_reply::REARMED;
use crate::names::SUCCEEDS;
use crate::plan::has_usual_settings;
use crate::recording::FULL;
use crate::seal::{Checksum, is_sealed_script, seal_script, split_last_line};

/// The command that a recording's note names.
const COMMAND: &str = "serve";

/// Marks the provisional last line.
const UNFINISHED: &str = "# The run had not stopped yet.";

/// The width of the provisional last line. It is fixed, so that a new one always covers the old one.
const END_WIDTH: usize = 128;

/// The last behaviour whose recordings may lack a checksum.
const LAST_UNSEALED: u32 = 16;

pub(crate) struct Journal {
    file: File,
    /// The number of bytes before the last line, and their checksum.
    length: u64,
    checksum: Checksum,
    /// The size of the file after the last write.
    size: u64,
}

impl Journal {
    /// Replaces the content of a file by the lines so far.
    pub(crate) fn new(file: File, lines: &str, now: Time) -> io::Result<Self> {
        let mut journal = Self {
            size: file.metadata()?.len(),
            file,
            length: 0,
            checksum: Checksum::of(lines.as_bytes()),
        };
        journal.replace_end(&format!("{lines}{}", journal.provisional_end(now)))?;
        journal.length = lines.len() as u64;
        Ok(journal)
    }

    /// Adds a line that starts with `at`. A kill can cut a long write short, so the line is a comment until it is whole.
    pub(crate) fn push(&mut self, line: &str, now: Time) -> io::Result<()> {
        self.checksum.add(line.as_bytes());
        let (first, rest) = line.split_at(1);
        self.write(&format!("#{rest}\n{}", self.provisional_end(now)))?;
        self.write(first)?;
        self.length += line.len() as u64 + 1;
        Ok(())
    }

    /// Lets a replay run until `now`.
    pub(crate) fn extend_to(&mut self, now: Time) -> io::Result<()> {
        self.write(&self.provisional_end(now))
    }

    /// Writes the final last line.
    pub(crate) fn finish(&mut self, line: &str) -> io::Result<()> {
        self.replace_end(&(self.checksum.last_line(line, COMMAND) + "\n"))
    }

    fn replace_end(&mut self, text: &str) -> io::Result<()> {
        self.write(text)?;
        self.size = self.length + text.len() as u64;
        self.file.set_len(self.size)
    }

    fn write(&mut self, text: &str) -> io::Result<()> {
        // An editor or `cp` writes into the very file that is open here.
        if self.file.metadata()?.len() != self.size {
            return Err(io::Error::other("another program has changed the file"));
        }
        self.size = self.size.max(self.length + text.len() as u64);
        self.file.seek(SeekFrom::Start(self.length))?;
        self.file.write_all(text.as_bytes())
    }

    /// It has no digest, because computing one takes time in proportion to the tree.
    fn provisional_end(&self, now: Time) -> String {
        let line = format!("end {now} {UNFINISHED}");
        format!("{:END_WIDTH$}\n", self.checksum.last_line(&line, COMMAND))
    }
}

/// A finished recording as its file holds it.
pub fn sealed_recording(recording: &str) -> String {
    seal_script(recording, COMMAND)
}

/// Whether `serve` has written this text, and nobody has edited it since.
pub fn is_unedited_recording(text: &str) -> bool {
    is_sealed_script(text, COMMAND)
        // A kill may have left the last command as a comment.
        || is_sealed_script(&text.replacen("\n#t ", "\nat ", 1), COMMAND)
        || is_earlier_recording(text)
}

/// Whether a text without a checksum has only what `serve` writes, and ends in the state of its digest if it has one.
fn is_earlier_recording(text: &str) -> bool {
    let Ok(script) = script::parse(text) else {
        return false;
    };
    let Some((end, commands)) = script.steps.split_last() else {
        return false;
    };
    let header = &script.header;
    let is_timed = |step: &Step| matches!(step, Step::Command { at: Some(_), .. });
    let has_form = header.behaviour.is_some_and(|behaviour| behaviour <= LAST_UNSEALED)
        && has_usual_settings(header)
        && commands.iter().all(|step| is_timed(&step.value))
        // A `#` that the printer does not write is a person's comment.
        && text.lines().map(without_own_comment).map(count_marks).sum::<usize>()
            == count_marks(&script.to_string());
    match end.value {
        Step::End { digest: None, .. } => has_form && split_last_line(text).1.ends_with(UNFINISHED),
        Step::End { .. } => has_form && reaches_its_digest(text),
        _ => false,
    }
}

fn count_marks(text: &str) -> usize {
    text.matches('#').count()
}

/// A line without the comment that `serve` may have given it.
fn without_own_comment(line: &str) -> &str {
    let line = line.trim_end();
    let fixed = [REARMED, FULL, UNFINISHED].into_iter();
    let mut steps = fixed.filter_map(|comment| line.strip_suffix(comment));
    let succeeding = || line.rsplit_once(SUCCEEDS).map(|(step, _)| step);
    steps.next().or_else(succeeding).unwrap_or(line)
}

fn reaches_its_digest(text: &str) -> bool {
    Player::open(text).is_ok_and(|mut player| {
        while player.run_to_end(None, |_| {}) == Some(Stop::Violation) {}
        player.replay() == Some(Replay::Same)
    })
}
