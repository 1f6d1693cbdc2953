//! One trace from the files of several processes.
//!
//! The rules hold in every order that keeps each server's own order, and puts each `recv` after its `send`. So the clocks
//! only choose among such orders.

use super::source::Source;
use super::{Builder, Id, MAX_LINES, MAX_SERVERS, Problem, header, id};
use crate::{EventKind, Line, ReadError, Trace};
use std::io::Read;

/// Reads the files of one run in slices, as [`Reader`](super::Reader) reads one file.
///
/// The trace's lines are numbered in the merged order, and [`Trace::origin`] leads back to the files.
pub struct Merger<'a> {
    parts: Vec<Part<'a>>,
    builder: Builder,
    /// For each server, the file in which it acts.
    homes: [Option<usize>; MAX_SERVERS],
    /// The time of the last merged event.
    now: f64,
}

struct Part<'a> {
    source: Source<'a>,
    /// The file's next event, which is in the source's present line.
    next: Option<Next>,
    has_ended: bool,
    /// What turns the file's times into the trace's. It grows whenever an event would precede its cause, like a Lamport clock.
    offset: Option<f64>,
}

/// What decides an event's turn. The rest stays text until then, because the parsed lines of all files could fill the memory.
struct Next {
    time: f64,
    /// The message that a `recv` names.
    received: Option<Id>,
}

impl<'a> Merger<'a> {
    /// Takes each file with the name by which errors and [`Trace::origin`] call it.
    pub fn new(
        files: impl IntoIterator<Item = (String, impl Read + 'a)>,
    ) -> Result<Self, ReadError> {
        let (mut parts, mut builder) = (Vec::new(), Builder::default());
        for (name, input) in files {
            // The program that cuts the links may have a file, too.
            if parts.len() > MAX_SERVERS {
                return Err(Problem::TooManyFiles.at(None));
            }
            parts.push(Part {
                source: Source::new(input).map_err(|error| error.in_file(&name))?,
                next: None,
                has_ended: false,
                offset: None,
            });
            builder.trace.files.push(name);
        }
        Ok(Merger {
            parts,
            builder,
            homes: [None; MAX_SERVERS],
            now: 0.0,
        })
    }

    /// How many lines have been read, in all files.
    pub fn lines(&self) -> usize {
        self.parts.iter().map(|part| part.source.lines.number).sum()
    }

    /// Reads or merges up to this many lines, and says whether more may follow.
    pub fn advance(&mut self, lines: usize) -> Result<bool, ReadError> {
        for _ in 0..lines {
            let is_unread = |part: &Part| part.next.is_none() && !part.has_ended;
            let (file, result) = if let Some(file) = self.parts.iter().position(is_unread) {
                (file, self.read_line(file))
            } else if let Some((file, time)) = self.earliest() {
                (file, self.merge_event(file, time))
            } else {
                return Ok(false);
            };
            if let Err(error) = result {
                self.parts[file].has_ended = true;
                self.builder
                    .note_damage(error.in_file(&self.builder.trace.files[file]))?;
            }
        }
        Ok(true)
    }

    fn read_line(&mut self, file: usize) -> Result<(), ReadError> {
        if self.lines() > MAX_LINES {
            return Err(Problem::TooManyLines.at(None));
        }
        let (part, servers) = (&mut self.parts[file], &mut self.builder.trace.servers);
        part.has_ended = !part.source.lines.advance()?;
        part.source.parse(|fields| {
            if fields.raft_trace.is_null() {
                part.next = Some(Next {
                    time: fields.t.as_f64().unwrap_or_default(),
                    received: (fields.e == "recv")
                        .then(|| id("id", &fields.id).ok())
                        .flatten(),
                });
                return Ok(());
            }
            // Each process may write the header, also when it restarts, and may list itself first.
            let mut listed = header(fields)?;
            listed.sort_unstable();
            if !servers.is_empty() && *servers != listed {
                return Err(Problem::OtherServers);
            }
            *servers = listed;
            Ok(())
        })
    }

    /// Of the files whose next event waits for no `send`, the one with the earliest event, and that event's time.
    fn earliest(&mut self) -> Option<(usize, f64)> {
        let ready = self
            .parts
            .iter_mut()
            .enumerate()
            .filter_map(|(file, part)| {
                let Next { time, received } = part.next.as_ref()?;
                let waits = received
                    .as_ref()
                    .is_some_and(|id| !self.builder.ids.contains_key(id));
                (!waits).then(|| (file, time + *part.offset.get_or_insert(-time)))
            });
        ready.min_by(|one, other| one.1.total_cmp(&other.1))
    }

    fn merge_event(&mut self, file: usize, time: f64) -> Result<(), ReadError> {
        let part = &mut self.parts[file];
        let line = part.source.lines.number;
        part.next = None;
        self.now = self.now.max(time);
        self.builder.trace.origins.push((file, line));
        part.source.parse(|fields| {
            if let Some(own) = fields.t.as_f64() {
                part.offset = Some(self.now - own);
                fields.t = self.now.into();
            }
            let pushed = self.builder.push(fields, self.builder.trace.origins.len());
            pushed.map_err(|problem| match problem {
                Problem::RepeatedId(first) => Problem::SharedId(first),
                _ => problem,
            })
        })?;
        // No message orders the lines of one server in two files, and a wrong order could accuse that server.
        let trace = &self.builder.trace;
        let event = &trace.events[trace.events.len() - 1];
        if !matches!(event.kind, EventKind::Link { .. }) {
            let server = trace.actor(event);
            let home = *self.homes[server].get_or_insert(file);
            if home != file {
                return Err(
                    Problem::TwoFiles(trace.servers[server], trace.files[home].clone()).at(line),
                );
            }
        }
        Ok(())
    }

    /// Merges the rest, until no file can go on.
    pub fn finish(mut self) -> Result<Trace, ReadError> {
        self.advance(usize::MAX)?;
        let mut trace = self.builder.trace;
        let mut sources = self.parts.iter().map(|part| &part.source);
        if trace.servers.is_empty() {
            return Err(sources
                .next()
                .map_or(Problem::NoHeader.at(None), Source::no_header));
        }
        trace.is_cut_off = sources.clone().any(Source::is_cut_off);
        trace.has_mixed_lines = sources.clone().any(|source| source.mixed_line.is_some());
        trace.lines_left_out = sources.clone().map(Source::lines_left_out).sum();
        for (source, name) in sources.clone().zip(&trace.files) {
            if let Some((count, first)) = source.output_lines {
                let total = trace
                    .output_lines
                    .get_or_insert((0, format!("{first} of {name}")));
                total.0 += count;
            }
        }
        trace.skipped = sources.find_map(Source::skipped);
        let (mut waiting, mut count) = (Vec::new(), 0);
        for (part, name) in self.parts.iter_mut().zip(&trace.files) {
            let lines = &mut part.source.lines;
            if part.next.is_some() {
                waiting.push(format!("line {} of {name}", lines.number));
                count += 1;
                while lines.advance().map_err(|error| error.in_file(name))? {
                    count += 1;
                }
            }
            trace.lines += part.source.line_count();
        }
        trace.lines_left_out += count;
        if count > 0 {
            let places = waiting.join(" and ");
            trace.left_out = Some(format!(
                "The merge leaves out {count} of {} lines. It stops at {places}, where a message arrives that no merged line sends. Does each process flush every line?",
                trace.lines
            ));
            // An unflushed file lacks only its end. Here a file is missing, no file has ended, or the ids do not match.
            let (homes, messages) = (&self.homes[..trace.servers.len()], &trace.messages);
            let waits = |home: &usize| self.parts[*home].next.is_some();
            if homes.contains(&None)
                || homes.iter().flatten().all(waits)
                || messages.iter().all(|message| message.received.is_none())
            {
                trace
                    .damage
                    .get_or_insert(Problem::NoSender(places).at(None));
            }
        }
        Ok(trace)
    }
}

impl Trace {
    /// For a line of a merged trace, the name of its file and its line there.
    pub fn origin(&self, line: Line) -> Option<(&str, Line)> {
        let (file, line) = *self.origins.get(line.checked_sub(1)?)?;
        Some((&self.files[file], line))
    }

    /// What follows the word "line" for a reader: `7`, or `7 of 1.jsonl` in a merged trace.
    pub fn place(&self, line: Line) -> String {
        self.origin(line).map_or_else(
            || line.to_string(),
            |(file, line)| format!("{line} of {file}"),
        )
    }

    /// The error for a problem in a line of this trace.
    pub(crate) fn error(&self, problem: Problem, line: Line) -> ReadError {
        match self.origin(line) {
            Some((file, line)) => problem.at(line).in_file(file),
            None => problem.at(line),
        }
    }
}
