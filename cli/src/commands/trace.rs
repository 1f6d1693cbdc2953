//! `quorumscope trace`: checks the traces of any Raft implementation, and sums them up by rule.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

use quorumscope_trace::{
    Explanation, Finding, Line, Merger, ReadError, Report, Rule, StallKind, Trace,
};
use serde_json::{Value, json};

use crate::{Verdict, is_terminal_control, print_error, print_line};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Traces, and folders to search for .jsonl and .jsonl.gz files; - is the standard input.
    #[arg(required = true, value_name = "FILE_OR_FOLDER")]
    paths: Vec<PathBuf>,
    /// Print one JSON object for each file on a line, with `file`, `rule` and `line`.
    #[arg(long)]
    json: bool,
    /// Read each folder as one run, with a file from each process. Files that you name form one run together.
    #[arg(long)]
    merge: bool,
}

/// Why a file or folder cannot be judged.
struct Unreadable {
    reason: String,
    line: Option<Line>,
    /// In a merge, the file that has this line.
    file: Option<String>,
}

impl From<ReadError> for Unreadable {
    fn from(error: ReadError) -> Self {
        Self {
            reason: error.to_string(),
            line: error.line,
            file: error.file,
        }
    }
}

impl From<String> for Unreadable {
    fn from(reason: String) -> Self {
        Self {
            reason,
            line: None,
            file: None,
        }
    }
}

type Checked = Result<(Trace, Report), Unreadable>;

/// A trace, or a folder with the reason why it gives none.
type Found = (PathBuf, Option<String>);

pub(crate) fn trace(task: &Args) -> Verdict {
    let runs = runs(task);
    let (count, mut summary, mut worst) = (runs.len(), Summary::default(), Verdict::Held);
    for (file, parts) in runs {
        let checked = check(&parts, task.merge);
        worst = worst.max(checked.as_ref().map_or(Verdict::Unusable, |(_, report)| {
            Verdict::of(report.findings.is_empty())
        }));
        match &checked {
            _ if task.json => print(&[to_json(&file, &checked).to_string()]),
            Err(error) => summary.refuse(&file, &error.reason),
            Ok((trace, report)) if count == 1 => print(&account(&file, trace, report)),
            Ok((trace, report)) => summary.add(&file, trace, report),
        }
    }
    if count > 1 && !task.json {
        summary.print(count, if task.merge { "runs" } else { "files" });
    }
    worst
}

/// The name and the files of each run.
fn runs(task: &Args) -> Vec<(String, Vec<Found>)> {
    let name = |path: &PathBuf| path.display().to_string();
    if !task.merge {
        let files = task.paths.iter().flat_map(|path| files_at(path));
        return files.map(|file| (name(&file.0), vec![file])).collect();
    }
    let (folders, files): (Vec<_>, Vec<_>) = task.paths.iter().partition(|path| path.is_dir());
    let groups = folders
        .chunks(1)
        .chain((!files.is_empty()).then_some(&files[..]));
    let run = |paths: &[&PathBuf]| {
        let names: Vec<_> = paths.iter().copied().map(name).collect();
        (
            names.join(" + "),
            paths.iter().flat_map(|path| files_at(path)).collect(),
        )
    };
    groups.map(run).collect()
}

/// The traces that an argument names.
fn files_at(root: &Path) -> Vec<Found> {
    if !root.is_dir() {
        return vec![(root.into(), None)];
    }
    let mut files = Vec::new();
    search(root, &mut files);
    if files.is_empty() {
        files.push((
            root.into(),
            Some("The folder has no .jsonl or .jsonl.gz file.".into()),
        ));
    }
    files
}

fn search(folder: &Path, files: &mut Vec<Found>) {
    let mut entries: Vec<_> = match folder.read_dir().and_then(Iterator::collect) {
        Ok(entries) => entries,
        Err(error) => return files.push((folder.into(), Some(error.to_string()))),
    };
    entries.sort_by_cached_key(|entry| natural_key(&entry.file_name()));
    for entry in entries {
        // A symbolic link counts as a file, so the search cannot loop.
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            search(&entry.path(), files);
        } else if is_trace(&entry.file_name()) {
            files.push((entry.path(), None));
        }
    }
}

fn is_trace(name: &OsStr) -> bool {
    let name = name.to_string_lossy().to_lowercase();
    // macOS keeps a file's attributes in a twin whose name begins with `._`, and Emacs its lock in one with `.#`.
    !name.starts_with("._")
        && !name.starts_with(".#")
        && [".jsonl", ".jsonl.gz"]
            .iter()
            .any(|ending| name.ends_with(ending))
}

/// Pads the numbers in a name, so that `run-2` comes before `run-10`.
fn natural_key(name: &OsStr) -> (Vec<u8>, PathBuf) {
    let mut key = Vec::new();
    for run in name
        .as_encoded_bytes()
        .chunk_by(|one, next| one.is_ascii_digit() == next.is_ascii_digit())
    {
        if run[0].is_ascii_digit() {
            key.resize(key.len() + 20_usize.saturating_sub(run.len()), b'0');
        }
        key.extend(run.to_ascii_lowercase());
    }
    (key, name.into())
}

fn open((path, error): &Found) -> Result<Box<dyn Read>, String> {
    match error {
        Some(reason) => Err(reason.clone()),
        None if path == Path::new("-") => Ok(Box::new(std::io::stdin())),
        None => match File::open(path) {
            Ok(file) => Ok(Box::new(file)),
            Err(error) => Err(format!("The file cannot be opened: {error}.")),
        },
    }
}

fn check(files: &[Found], merges: bool) -> Checked {
    let trace = if merges {
        let inputs = files.iter().map(|file| {
            let name = escaped(&file.0.to_string_lossy());
            match open(file) {
                Err(reason) if files.len() > 1 => Err(format!("{name}: {reason}")),
                input => Ok((name, input?)),
            }
        });
        Merger::new(inputs.collect::<Result<Vec<_>, _>>()?)?.finish()?
    } else {
        quorumscope_trace::read(open(&files[0])?)?
    };
    let report = quorumscope_trace::check(&trace)?;
    Ok((trace, report))
}

/// Replaces the characters that a terminal would obey. The escapes are JSON's, so JSON keeps its meaning.
fn escaped(text: &str) -> String {
    let escape = |letter: char| {
        if is_terminal_control(letter) {
            format!("\\u{:04x}", u32::from(letter))
        } else {
            letter.into()
        }
    };
    text.chars().map(escape).collect()
}

fn print(lines: &[String]) {
    for line in lines {
        print_line(&escaped(line));
    }
}

/// All that there is to say of one file.
fn account(file: &str, trace: &Trace, report: &Report) -> Vec<String> {
    let mut lines = Vec::new();
    if let [first, others @ ..] = &report.findings[..] {
        lines.extend(proof(file, trace, first));
        lines.extend(
            others
                .iter()
                .map(|other| format!("  The same line breaks {}.", other.rule.name())),
        );
    } else {
        let (events, messages) = (trace.events.len(), trace.messages.len());
        lines.push(format!(
            "{file}: {}. Events: {events}. Messages: {messages}.",
            trace.clean_verdict()
        ));
    }
    lines.extend(trace.omissions());
    let span = |from, to| match trace.origin(from) {
        Some(_) => format!("line {} to line {}", trace.place(from), trace.place(to)),
        None => format!("lines {from} to {to}"),
    };
    for stall in &report.stalls {
        lines.push(format!(
            "The longest stretch without a {}, {}: {}",
            missing(stall.kind),
            span(stall.from, stall.to),
            stall.explanation.headline
        ));
    }
    if let Some(stuck) = &report.stuck {
        let span = span(stuck.from, stuck.to);
        lines.extend([
            String::new(),
            format!("The run is stuck after its last traced fault or start ({span}):"),
        ]);
        lines.extend(explain(trace, &stuck.explanation));
    }
    // Refusals that last to the end are told once.
    let told = report
        .stuck
        .as_ref()
        .and_then(|stuck| stuck.explanation.steps.last());
    if let Some(hint) = &report.hint
        && hint.steps.last() != told
    {
        lines.extend([String::new(), "A hint:".into()]);
        lines.extend(explain(trace, hint));
    }
    lines.extend(damage(trace));
    lines
}

const fn missing(kind: StallKind) -> &'static str {
    match kind {
        StallKind::NoLeader => "leader",
        StallKind::NoCommit => "commit",
    }
}

fn damage(trace: &Trace) -> Option<String> {
    trace
        .damage
        .as_ref()
        .map(|error| format!("The file is damaged further on. {error}"))
}

/// A finding's file and line, as editors read them.
fn address(file: &str, trace: &Trace, finding: &Finding) -> String {
    let (file, line) = trace.origin(finding.line).unwrap_or((file, finding.line));
    format!("{file}:{line}")
}

fn proof(file: &str, trace: &Trace, finding: &Finding) -> Vec<String> {
    let address = address(file, trace, finding);
    let mut lines = vec![format!("{address}: {} is broken.", finding.rule.name())];
    lines.extend(explain(trace, &finding.explanation));
    lines.push(format!(
        "  The rule ({}): {}",
        finding.explanation.source,
        finding.rule.statement()
    ));
    lines
}

fn explain(trace: &Trace, explanation: &Explanation) -> Vec<String> {
    let mut lines = vec![format!("  {}", explanation.headline)];
    let steps = (1..).zip(&explanation.steps);
    lines.extend(steps.map(|(number, step)| {
        format!(
            "    {number}. Line {}: {}",
            trace.place(step.line),
            step.text
        )
    }));
    lines.push(format!("  {}", explanation.advice));
    lines
}

/// What many files have shown. It keeps no trace, so a folder takes the memory of its largest file.
#[derive(Default)]
struct Summary {
    /// For each rule, the proof from the first file that breaks it, and a line for each such file.
    broken: BTreeMap<Rule, (Vec<String>, Vec<String>)>,
    stuck: Vec<String>,
    hints: Vec<String>,
    /// The later lines of the errors so far.
    details: BTreeSet<String>,
    clean: usize,
    /// How many of the `clean` files have lines that were left out.
    partly_read: usize,
}

impl Summary {
    /// Prints an error. A tracer makes the same mistake in every run, so equal details are printed once.
    fn refuse(&mut self, file: &str, reason: &str) {
        let (first, details) = reason.split_once('\n').unwrap_or((reason, ""));
        if details.is_empty() || self.details.insert(details.into()) {
            print_error(&escaped(&format!("{file}: {first}")));
            for line in details.lines() {
                print_error(&escaped(&line.replace('\t', "    ")));
            }
        } else {
            print_error(&escaped(&format!("{file}: {first} (See above.)")));
        }
    }

    fn add(&mut self, file: &str, trace: &Trace, report: &Report) {
        if let Some(finding) = report.findings.first() {
            let (_, files) = self
                .broken
                .entry(finding.rule)
                .or_insert_with(|| (proof(file, trace, finding), Vec::new()));
            let note = damage(trace).map(|note| format!("  {note}"));
            files.push(format!(
                "  {}{}",
                address(file, trace, finding),
                note.unwrap_or_default()
            ));
        } else {
            self.clean += 1;
            if let Some(stuck) = &report.stuck {
                self.stuck
                    .push(format!("  {file}: {}", stuck.explanation.headline));
            }
            if trace.lines_left_out > 0 {
                self.partly_read += 1;
                self.hints
                    .push(format!("{file}: {}.", trace.clean_verdict()));
            }
            self.hints.extend(
                report
                    .hint
                    .iter()
                    .map(|hint| format!("{file}: hint: {}", hint.headline)),
            );
        }
    }

    fn print(&self, count: usize, unit: &str) {
        for (proof, _) in self.broken.values() {
            print(proof);
            print_line("");
        }
        let (mut broken, clean) = (0, self.clean);
        for (rule, (_, files)) in &self.broken {
            print_line(&format!(
                "{}: {} of {count} {unit}",
                rule.name(),
                files.len()
            ));
            print(files);
            broken += files.len();
        }
        if !self.stuck.is_empty() {
            let stuck = self.stuck.len();
            print_line(&format!(
                "stuck: {stuck} of {count} {unit}. Check one alone to see where to look."
            ));
            print(&self.stuck);
        }
        print(&self.hints);
        let unreadable = count - broken - clean;
        let caveat = match self.partly_read {
            0 => String::new(),
            partly_read => format!(" ({partly_read} of them with lines left out)"),
        };
        print_line(&format!(
            "{count} {unit}: {broken} with a broken rule, {clean} without{caveat}, {unreadable} unreadable."
        ));
    }
}

fn to_json(file: &str, checked: &Checked) -> Value {
    let (trace, report) = match checked {
        Ok(checked) => checked,
        Err(error) => {
            return json!({"file": file, "rule": null, "line": error.line, "line_file": error.file, "error": error.reason});
        }
    };
    // A merged line is given as its file and its line there.
    let located = |mut object: Value| {
        for key in ["line", "from", "to"] {
            let line = object[key]
                .as_u64()
                .and_then(|line| Line::try_from(line).ok());
            if let Some((file, line)) = line.and_then(|line| trace.origin(line)) {
                object[key] = line.into();
                object[format!("{key}_file")] = file.into();
            }
        }
        object
    };
    let explained = |explanation: &Explanation| {
        let steps: Value = explanation
            .steps
            .iter()
            .map(|step| located(json!({"line": step.line, "text": step.text})))
            .collect();
        json!({"headline": explanation.headline, "steps": steps, "advice": explanation.advice, "source": explanation.source})
    };
    let stalls = report.stalls.iter().map(|stall| {
        json!({
            "without": missing(stall.kind), "from": stall.from, "to": stall.to, "micros": stall.micros,
            "lasts_to_end": stall.lasts_to_end, "explanation": explained(&stall.explanation),
        })
    });
    let stuck = report.stuck.as_ref().map(|stuck| {
        json!({"from": stuck.from, "to": stuck.to, "micros": stuck.micros, "explanation": explained(&stuck.explanation)})
    });
    let first = report.findings.first();
    located(json!({
        "file": file,
        "rule": first.map(|finding| finding.rule.name()),
        "line": first.map(|finding| finding.line),
        "server": first.map(|finding| trace.servers[finding.server]),
        "proof": first.map(|finding| explained(&finding.explanation)),
        "rules": report.findings.iter().map(|finding| finding.rule.name()).collect::<Value>(),
        "hint": report.hint.as_ref().map(explained),
        "stalls": stalls.map(located).collect::<Value>(),
        "stuck": stuck.map(located),
        "left_out": trace.left_out,
        "lines_left_out": trace.lines_left_out,
        "events": trace.events.len(),
        "is_cut_off": trace.is_cut_off,
        "damage": trace.damage.as_ref().map(ToString::to_string),
    }))
}
