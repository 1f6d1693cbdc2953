//! Reads and checks files in slices, between which the browser draws.

use std::collections::BTreeMap;
use std::error::Error;
use std::rc::Weak;
use std::time::Duration;

use js_sys::{Date, Uint8Array};
use quorumscope_trace::{MAX_BYTES, Merger, ReadError, Reader, Rule, check};
use wasm_bindgen_futures::JsFuture;
use web_sys::File;
use yew::Callback;

use crate::run::Run;

const SLICE_MILLISECONDS: f64 = 25.0;

/// A run, or the reason why it cannot be checked.
pub(crate) type Loaded = Result<Run, Box<dyn Error>>;

/// The files of one run, with their names.
#[derive(Clone)]
pub(crate) struct Source {
    pub(crate) title: String,
    files: Vec<(String, File)>,
}

impl Source {
    /// One run for each file, or for each folder if files are merged.
    pub(crate) fn group(files: &[(String, File)], merges: bool) -> Vec<Self> {
        let mut runs = BTreeMap::<_, Self>::new();
        for (place, (path, file)) in files.iter().enumerate() {
            let (folder, name) = path.split_at(path.rfind('/').map_or(0, |slash| slash + 1));
            let key = if merges { (folder, 0) } else { ("", place) };
            let run = runs.entry(key).or_insert_with(|| Self {
                title: path.clone(),
                files: Vec::new(),
            });
            run.files.push((name.to_owned(), file.clone()));
            if run.files.len() > 1 {
                run.title = format!(
                    "{folder}{} and {} more, merged",
                    run.files[0].0,
                    run.files.len() - 1
                );
            }
        }
        runs.into_values().collect()
    }
}

/// All that is kept of a run that is not shown.
#[derive(Clone, PartialEq)]
pub(crate) enum Outcome {
    /// A rule, and the place of the line that breaks it.
    Broken(Rule, String),
    /// The file seems to hold the lines of only one process.
    Part,
    Stuck,
    Hint,
    /// No rule is broken in the events that were read, but so many lines are left out.
    LeftOut(usize),
    Clean,
    Unreadable,
}

impl Outcome {
    pub(crate) fn of(loaded: &Loaded) -> Self {
        let Run { trace, report, .. } = match loaded {
            Ok(run) => run,
            Err(error) if error.downcast_ref().is_some_and(ReadError::is_part_of_run) => {
                return Self::Part;
            }
            Err(_) => return Self::Unreadable,
        };
        match report.findings.first() {
            Some(finding) => Self::Broken(finding.rule, trace.place(finding.line)),
            None if report.stuck.is_some() => Self::Stuck,
            None if report.hint.is_some() => Self::Hint,
            None if trace.lines_left_out > 0 => Self::LeftOut(trace.lines_left_out),
            None => Self::Clean,
        }
    }

    /// The run with the lowest rank is listed and shown first.
    pub(crate) fn rank(&self) -> u8 {
        match self {
            Self::Broken(..) => 0,
            Self::Part => 1,
            Self::Stuck => 2,
            Self::Hint => 3,
            Self::LeftOut(_) => 4,
            Self::Clean => 5,
            Self::Unreadable => 6,
        }
    }

    pub(crate) fn words(&self) -> String {
        match self {
            Self::Broken(rule, place) => format!("{}, line {place}", rule.name()),
            Self::Stuck => "stuck".into(),
            Self::Hint => "has a hint".into(),
            Self::LeftOut(1) => "no broken rule, but 1 line is left out".into(),
            Self::LeftOut(count) => format!("no broken rule, but {count} lines are left out"),
            Self::Clean => "no broken rule".into(),
            Self::Part | Self::Unreadable => "cannot be checked".into(),
        }
    }

    pub(crate) fn is_unchecked(&self) -> bool {
        matches!(self, Self::Part | Self::Unreadable)
    }
}

/// Counts the outcomes of several runs.
pub(crate) fn summary(outcomes: &[&Outcome]) -> String {
    let count = |is_counted: fn(&Outcome) -> bool| {
        outcomes
            .iter()
            .filter(|outcome| is_counted(outcome))
            .count()
    };
    let (all, unchecked) = (outcomes.len(), count(Outcome::is_unchecked));
    if unchecked == all {
        return format!("None of {all} can be checked");
    }
    let mut parts = vec![
        match count(|outcome| matches!(outcome, Outcome::Broken(..))) {
            1 => format!("1 of {all} breaks a rule"),
            broken => format!("{broken} of {all} break a rule"),
        },
    ];
    match count(|outcome| matches!(outcome, Outcome::LeftOut(_))) {
        0 => {}
        1 => parts.push("1 has lines left out".into()),
        partly_read => parts.push(format!("{partly_read} have lines left out")),
    }
    match count(|outcome| *outcome == Outcome::Stuck) {
        0 => {}
        1 => parts.push("1 is stuck".into()),
        stuck => parts.push(format!("{stuck} are stuck")),
    }
    parts.extend((unchecked > 0).then(|| format!("{unchecked} cannot be checked")));
    parts.join(", ")
}

/// A file that was chosen by itself counts under any name, but a folder also holds other things.
pub(crate) fn is_trace(path: &str) -> bool {
    let path = path.to_ascii_lowercase();
    !path.contains('/')
        || [".jsonl", ".jsonl.gz"]
            .iter()
            .any(|ending| path.ends_with(ending))
}

/// Work on files. It ends early once the page has dropped its ticket.
pub(crate) struct Job {
    pub(crate) ticket: Weak<()>,
    pub(crate) progress: Callback<String>,
}

impl Job {
    pub(crate) fn is_wanted(&self) -> bool {
        self.ticket.strong_count() > 0
    }

    pub(crate) async fn load(&self, name: &str, source: &Source) -> Loaded {
        self.progress.emit(format!("Checking {name}"));
        let sizes = source.files.iter().map(|(_, file)| file.size() as u64);
        if sizes.sum::<u64>() > MAX_BYTES {
            let limit = MAX_BYTES >> 20;
            return Err(format!(
                "The trace is larger than the limit of {limit} MiB. Trace a shorter run."
            )
            .into());
        }
        let mut contents = Vec::new();
        for (name, file) in &source.files {
            let buffer = JsFuture::from(file.array_buffer()).await;
            let buffer = buffer.map_err(|_| {
                format!("The browser cannot read {name}. If it has changed, open it again.")
            })?;
            contents.push((name.clone(), Uint8Array::new(&buffer).to_vec()));
        }
        let mut since = Date::now();
        // A single line can have megabytes.
        let trace = if let [(_, bytes)] = &contents[..] {
            let mut reader = Reader::new(&bytes[..])?;
            while reader.advance(1)? {
                self.pause(&mut since, name, reader.lines()).await?;
            }
            reader.finish()?
        } else {
            let mut merger = Merger::new(
                contents
                    .iter()
                    .map(|(name, bytes)| (name.clone(), &bytes[..])),
            )?;
            while merger.advance(1)? {
                self.pause(&mut since, name, merger.lines()).await?;
            }
            merger.finish()?
        };
        let report = check(&trace)?;
        let mut run = Run::new(trace, report);
        while run.prepare() {
            self.pause(&mut since, name, run.trace.lines).await?;
        }
        Ok(run)
    }

    /// Lets the browser draw, if the slice that began at `since` is used up.
    async fn pause(&self, since: &mut f64, name: &str, lines: usize) -> Result<(), &'static str> {
        if self.is_wanted() && Date::now() - *since > SLICE_MILLISECONDS {
            self.progress
                .emit(format!("Checking {name}: {lines} lines"));
            yew::platform::time::sleep(Duration::ZERO).await;
            *since = Date::now();
        }
        self.is_wanted()
            .then_some(())
            .ok_or("Another file was opened.")
    }
}
