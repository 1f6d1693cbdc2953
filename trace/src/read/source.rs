//! The objects of one file, apart from the program's own output.

use super::Problem;
use super::fields::{Fields, NoEvent};
use super::lines::Lines;
use crate::{Line, ReadError};
use std::borrow::Cow;
use std::io::Read;

/// How much of the output is kept to explain a file without events.
const MAX_OUTPUT: usize = 16 << 10;
/// The shortest event has more than twice as many bytes.
const MIN_GARBLED: usize = 10;

pub(super) struct Source<'a> {
    pub(super) lines: Lines<'a>,
    /// An event that lacks its end. It is ordinary unless another event follows.
    pub(super) cut_off: Option<Line>,
    /// How many lines were skipped in whole or in part as the program's own output, apart from empty ones, and the first of them.
    pub(super) output_lines: Option<(usize, Line)>,
    /// The last line that has both an event and such output. A merge parses a line twice, and must count it once.
    pub(super) mixed_line: Option<Line>,
    /// The first lines that were skipped.
    output: String,
}

impl<'a> Source<'a> {
    pub(super) fn new(input: impl Read + 'a) -> Result<Self, ReadError> {
        Ok(Source {
            lines: Lines::new(Box::new(input))?,
            cut_off: None,
            output_lines: None,
            mixed_line: None,
            output: String::new(),
        })
    }

    /// Hands the header or event of the present line to `take`, if the line has one.
    pub(super) fn parse(
        &mut self,
        take: impl FnOnce(&mut Fields) -> Result<(), Problem>,
    ) -> Result<(), ReadError> {
        let (bytes, number) = (&self.lines.text, self.lines.number);
        if bytes.contains(&0) {
            return Err(Problem::Nul.at(number));
        }
        // The strict conversion is several times faster.
        let line = str::from_utf8(bytes).map_or_else(|_| String::from_utf8_lossy(bytes), Cow::from);
        match &mut Fields::parse(&line) {
            Err(NoEvent::Output) => {
                if !line.trim().is_empty() {
                    self.output_lines.get_or_insert((0, number)).0 += 1;
                }
                let room = MAX_OUTPUT.saturating_sub(self.output.len());
                let text = line.trim_end().chars().chain(['\n']);
                self.output.extend(text.take(room));
            }
            _ if self.cut_off.is_some() => return Err(Problem::Syntax.at(self.cut_off.take())),
            Err(NoEvent::Damaged) => return Err(Problem::Syntax.at(number)),
            Err(NoEvent::TooManyItems) => return Err(Problem::TooManyItems.at(number)),
            Err(NoEvent::CutOff) => self.cut_off = Some(number),
            Ok((fields, [before, after])) => {
                // A logger puts a prefix on every line, so only a prefix that could hide an event counts.
                let may_hide_event =
                    !after.is_empty() || before.contains('{') || is_garbled(before);
                if may_hide_event && self.mixed_line.replace(number) != Some(number) {
                    self.output_lines.get_or_insert((0, number)).0 += 1;
                }
                take(fields).map_err(|problem| problem.at(number))?;
            }
        }
        Ok(())
    }

    /// Whether the file ends within an event or within a gzip stream.
    pub(super) fn is_cut_off(&self) -> bool {
        self.cut_off.is_some() || self.lines.is_truncated.get()
    }

    /// How many lines the file has. The lost end of a gzip stream counts as one line.
    pub(super) fn line_count(&self) -> usize {
        self.lines.number + usize::from(self.is_cut_off() && self.cut_off.is_none())
    }

    /// How many of the lines so far have text that was not judged.
    pub(super) fn lines_left_out(&self) -> usize {
        self.output_lines.map_or(0, |(count, _)| count) + usize::from(self.is_cut_off())
    }

    /// The first skipped line. A line with a brace goes first, because it may be meant as an event.
    pub(super) fn skipped(&self) -> Option<String> {
        let lines = self.output.trim().lines();
        let line = lines.min_by_key(|line| !line.contains('{'))?;
        Some(line.chars().take(300).collect())
    }

    /// The error for a file without a header. The Go tracer leaves its questions in such a file.
    pub(super) fn no_header(&self) -> ReadError {
        match self.output.trim_end().split_once('\n') {
            Some((first, rest)) if first.starts_with("rafttrace:") => {
                Problem::Questions(rest.into())
            }
            _ => self.skipped().map_or(Problem::NoHeader, Problem::OnlyText),
        }
        .at(self.cut_off)
    }
}

/// Whether a text has a stretch without ASCII that is long enough for an event.
fn is_garbled(text: &str) -> bool {
    let mut stretches = text.split(|letter: char| letter.is_ascii());
    stretches.any(|stretch| stretch.chars().count() >= MIN_GARBLED)
}
