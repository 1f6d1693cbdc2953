//! `quorumscope trace`: checks the traces of any Raft implementation, and sums them up by rule.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs::File;
use std::path::{Path, PathBuf};

use quorumscope_trace::{Explanation, Finding, Line, ReadError, Report, Rule, StallKind, Trace};
use serde_json::{Value, json};
use walkdir::WalkDir;

use crate::{Verdict, is_terminal_control, print_error, print_line};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Traces, and folders to search for .jsonl and .jsonl.gz files; - is the standard input.
    #[arg(required = true, value_name = "FILE_OR_FOLDER")]
    paths: Vec<PathBuf>,
    /// Print one JSON object for each file on a line, with `file`, `rule` and `line`.
    #[arg(long)]
    json: bool,
}

/// Why a file or folder cannot be judged.
struct Unreadable {
    reason: String,
    line: Option<Line>,
}

impl From<ReadError> for Unreadable {
    fn from(error: ReadError) -> Self {
        Self {
            reason: error.to_string(),
            line: error.line,
        }
    }
}

impl From<String> for Unreadable {
    fn from(reason: String) -> Self {
        Self { reason, line: None }
    }
}

type Checked = Result<(Trace, Report), Unreadable>;

pub(crate) fn trace(task: &Args) -> Verdict {
    let files: Vec<_> = task.paths.iter().flat_map(|path| files_at(path)).collect();
    let (count, mut summary, mut worst) = (files.len(), Summary::default(), Verdict::Held);
    for (path, error) in files {
        let file = path.to_string_lossy();
        let checked = error.map_or_else(|| check(&path), |reason| Err(reason.into()));
        worst = worst.max(checked.as_ref().map_or(Verdict::Unusable, |(_, report)| {
            Verdict::of(report.findings.is_empty())
        }));
        match &checked {
            _ if task.json => print(&[to_json(&file, &checked).to_string()]),
            Err(error) => print_error(&escaped(&format!("{file}: {}", error.reason))),
            Ok((trace, report)) if count == 1 => print(&account(&file, trace, report)),
            Ok((trace, report)) => summary.add(&file, trace, report),
        }
    }
    if count > 1 && !task.json {
        summary.print(count);
    }
    worst
}

/// The traces that an argument names. A folder that cannot be searched, or has none, comes with the reason.
fn files_at(root: &Path) -> Vec<(PathBuf, Option<String>)> {
    if !root.is_dir() {
        return vec![(root.into(), None)];
    }
    let mut files = Vec::new();
    for entry in WalkDir::new(root).sort_by_key(|entry| natural_key(entry.file_name())) {
        match entry {
            Ok(entry) if is_trace(entry.file_name()) && !entry.path().is_dir() => {
                files.push((entry.into_path(), None))
            }
            Ok(_) => {}
            Err(error) => {
                files.push((error.path().unwrap_or(root).into(), Some(error.to_string())))
            }
        }
    }
    if files.is_empty() {
        files.push((
            root.into(),
            Some("The folder has no .jsonl or .jsonl.gz file.".into()),
        ));
    }
    files
}

fn is_trace(name: &OsStr) -> bool {
    let name = name.to_string_lossy().to_lowercase();
    // macOS keeps a file's attributes in a twin whose name begins with `._`.
    !name.starts_with("._")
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

fn check(path: &Path) -> Checked {
    let trace = if path == Path::new("-") {
        quorumscope_trace::read(std::io::stdin().lock())?
    } else {
        let file =
            File::open(path).map_err(|error| format!("The file cannot be opened: {error}."))?;
        quorumscope_trace::read(file)?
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
        lines.extend(proof(file, first));
        lines.extend(
            others
                .iter()
                .map(|other| format!("  The same line breaks {}.", other.rule.name())),
        );
    } else {
        let (events, messages) = (trace.events.len(), trace.messages.len());
        lines.push(format!(
            "{file}: no rule is broken. Events: {events}. Messages: {messages}."
        ));
    }
    if let Some(hint) = &report.hint {
        lines.extend([String::new(), "A hint:".into()]);
        lines.extend(explain(hint));
    }
    for stall in &report.stalls {
        let missing = missing(stall.kind);
        lines.extend([
            String::new(),
            format!(
                "The longest stretch without a {missing}, lines {} to {}:",
                stall.from, stall.to
            ),
        ]);
        lines.extend(explain(&stall.explanation));
    }
    lines.extend(damage(trace));
    lines.extend(
        trace
            .is_cut_off
            .then(|| "The last line is cut off, and was left out.".into()),
    );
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

fn proof(file: &str, finding: &Finding) -> Vec<String> {
    let mut lines = vec![format!(
        "{file}:{}: {} is broken.",
        finding.line,
        finding.rule.name()
    )];
    lines.extend(explain(&finding.explanation));
    lines.push(format!(
        "  The rule ({}): {}",
        finding.explanation.source,
        finding.rule.statement()
    ));
    lines
}

fn explain(explanation: &Explanation) -> Vec<String> {
    let mut lines = vec![format!("  {}", explanation.headline)];
    let steps = (1..).zip(&explanation.steps);
    lines.extend(
        steps.map(|(number, step)| format!("    {number}. Line {}: {}", step.line, step.text)),
    );
    lines.push(format!("  {}", explanation.advice));
    lines
}

/// What many files have shown. It keeps no trace, so a folder takes the memory of its largest file.
#[derive(Default)]
struct Summary {
    /// For each rule, the proof from the first file that breaks it, and a line for each such file.
    broken: BTreeMap<Rule, (Vec<String>, Vec<String>)>,
    hints: Vec<String>,
    clean: usize,
}

impl Summary {
    fn add(&mut self, file: &str, trace: &Trace, report: &Report) {
        if let Some(finding) = report.findings.first() {
            let (_, files) = self
                .broken
                .entry(finding.rule)
                .or_insert_with(|| (proof(file, finding), Vec::new()));
            let note = damage(trace).map(|note| format!("  {note}"));
            files.push(format!(
                "  {file}:{}{}",
                finding.line,
                note.unwrap_or_default()
            ));
        } else {
            self.clean += 1;
            self.hints.extend(
                report
                    .hint
                    .iter()
                    .map(|hint| format!("{file}: hint: {}", hint.headline)),
            );
        }
    }

    fn print(&self, count: usize) {
        for (proof, _) in self.broken.values() {
            print(proof);
            print_line("");
        }
        let (mut broken, clean) = (0, self.clean);
        for (rule, (_, files)) in &self.broken {
            print_line(&format!(
                "{}: {} of {count} files",
                rule.name(),
                files.len()
            ));
            print(files);
            broken += files.len();
        }
        print(&self.hints);
        let unreadable = count - broken - clean;
        print_line(&format!(
            "{count} files: {broken} with a broken rule, {clean} without, {unreadable} unreadable."
        ));
    }
}

fn to_json(file: &str, checked: &Checked) -> Value {
    let (trace, report) = match checked {
        Ok(checked) => checked,
        Err(error) => {
            return json!({"file": file, "rule": null, "line": error.line, "error": error.reason});
        }
    };
    let explained = |explanation: &Explanation| {
        let steps: Value = explanation
            .steps
            .iter()
            .map(|step| json!({"line": step.line, "text": step.text}))
            .collect();
        json!({"headline": explanation.headline, "steps": steps, "advice": explanation.advice, "source": explanation.source})
    };
    let stalls = report.stalls.iter().map(|stall| {
        json!({
            "without": missing(stall.kind), "from": stall.from, "to": stall.to, "micros": stall.micros,
            "lasts_to_end": stall.lasts_to_end, "explanation": explained(&stall.explanation),
        })
    });
    let first = report.findings.first();
    json!({
        "file": file,
        "rule": first.map(|finding| finding.rule.name()),
        "line": first.map(|finding| finding.line),
        "server": first.map(|finding| trace.servers[finding.server]),
        "proof": first.map(|finding| explained(&finding.explanation)),
        "rules": report.findings.iter().map(|finding| finding.rule.name()).collect::<Value>(),
        "hint": report.hint.as_ref().map(explained),
        "stalls": stalls.collect::<Value>(),
        "events": trace.events.len(),
        "is_cut_off": trace.is_cut_off,
        "damage": trace.damage.as_ref().map(ToString::to_string),
    })
}
