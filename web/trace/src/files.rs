//! Reads and checks files in slices, between which the browser draws.

use std::rc::Weak;
use std::time::Duration;

use js_sys::{Date, Uint8Array};
use quorumscope_trace::{Line, MAX_BYTES, Reader, Rule, check};
use wasm_bindgen_futures::JsFuture;
use web_sys::File;
use yew::Callback;

use crate::run::Run;

const SLICE_MILLISECONDS: f64 = 25.0;

/// A run, or the reason why its file cannot be checked.
pub(crate) type Loaded = Result<Run, Box<dyn std::error::Error>>;

/// All that is kept of a file that is not shown.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Outcome {
    Broken(Rule, Line),
    Hint,
    Clean,
    Unreadable,
}

impl Outcome {
    pub(crate) fn of(loaded: &Loaded) -> Self {
        let Ok(Run { report, .. }) = loaded else {
            return Self::Unreadable;
        };
        match report.findings.first() {
            Some(finding) => Self::Broken(finding.rule, finding.line),
            None if report.hint.is_some() => Self::Hint,
            None => Self::Clean,
        }
    }

    /// The file with the lowest rank is listed and shown first.
    pub(crate) fn rank(self) -> u8 {
        match self {
            Self::Broken(..) => 0,
            Self::Hint => 1,
            Self::Clean => 2,
            Self::Unreadable => 3,
        }
    }

    pub(crate) fn words(self) -> String {
        match self {
            Self::Broken(rule, line) => format!("{}, line {line}", rule.name()),
            Self::Hint => "repeated refusals".into(),
            Self::Clean => "no broken rule".into(),
            Self::Unreadable => "cannot be checked".into(),
        }
    }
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

    pub(crate) async fn load(&self, name: &str, file: &File) -> Loaded {
        self.progress.emit(format!("Checking {name}"));
        if file.size() as u64 > MAX_BYTES {
            let limit = MAX_BYTES >> 20;
            return Err(format!(
                "The file is larger than the limit of {limit} MiB. Trace a shorter run."
            )
            .into());
        }
        let buffer = JsFuture::from(file.array_buffer()).await;
        let buffer = buffer.or(Err(
            "The browser cannot read the file. If it has changed, open it again.",
        ))?;
        let bytes = Uint8Array::new(&buffer).to_vec();
        let mut reader = Reader::new(&bytes[..])?;
        let mut since = Date::now();
        // A single line can have megabytes.
        while reader.advance(1)? {
            self.pause(&mut since, name, reader.lines()).await?;
        }
        let trace = reader.finish()?;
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
