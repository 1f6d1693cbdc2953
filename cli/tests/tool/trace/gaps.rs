//! Spoils the trace of a correct run as real tracers do.

use std::collections::{HashMap, HashSet};
use std::fmt::Write;
use std::hash::{DefaultHasher, Hash, Hasher};

use quorumscope_trace::{Body, Finding, Merger, Message, ReadError, Rule, Trace, check, read};
use serde_json::Value;

/// For each line, the `send` of its message, or else the line itself.
fn subjects(lines: &[Value]) -> Vec<&Value> {
    let mut sends = HashMap::new();
    lines
        .iter()
        .map(|line| {
            line["id"]
                .as_u64()
                .map_or(line, |id| *sends.entry(id).or_insert(line))
        })
        .collect()
}

/// A file for each server, with clocks that differ in their origins and speeds.
pub(super) fn split(lines: &[Value]) -> Vec<String> {
    let mut files = vec![format!("{}\n", lines[0]); lines[0]["servers"].as_array().unwrap().len()];
    for (line, subject) in lines.iter().zip(subjects(lines)).skip(1) {
        let owners = [&line["node"], &line["from"], &subject["to"]];
        let server = owners.into_iter().find_map(Value::as_u64).unwrap();
        let mut line = line.clone();
        line["t"] = (line["t"].as_u64().unwrap() * server + server % 3 * 1_000_000_000).into();
        writeln!(files[usize::try_from(server).unwrap() - 1], "{line}").unwrap();
    }
    files
}

fn merge<'a>(files: impl Iterator<Item = &'a [u8]>) -> Result<Trace, ReadError> {
    Merger::new((1..).map(|server| format!("{server}.jsonl")).zip(files))?.finish()
}

/// Whether a reply loses its arrival before the line `accused` and keeps a later one, while no message is left to arrive
/// twice. Such a trace looks exactly as if a server had acted before the reply came.
fn seems_late(lines: &[Value], is_dropped: &dyn Fn(usize) -> bool, accused: usize) -> bool {
    let (mut number, mut hidden, mut arrivals) = (0, HashSet::new(), HashMap::new());
    for (place, line) in lines.iter().enumerate() {
        let id = line["id"].as_u64();
        if !is_dropped(place) {
            number += 1;
            if line["e"] == "recv" && arrivals.insert(id, number).is_some() {
                return false;
            }
        } else if number < accused {
            hidden.insert(id);
        }
    }
    hidden.iter().any(|id| arrivals.get(id) > Some(&accused))
}

/// Whether the first vote request from line `cut` on repeats an earlier one. The earlier request's answer can elect the
/// candidate, and the rest of the trace then looks exactly as if the candidate had not waited for its votes.
fn begins_with_repeated_request(lines: &[Value], cut: usize) -> bool {
    let (before, after) = lines.split_at(cut.min(lines.len()));
    let first = after.iter().find(|line| line["type"] == "vote");
    let keys = ["type", "from", "to", "term"];
    first.is_some_and(|first| {
        let is_same = |line: &Value| keys.iter().all(|key| line[key] == first[key]);
        before.iter().any(is_same)
    })
}

/// Whether a finding says only that the sender of the trace's first vote request leads that term without a majority.
fn doubts_first_election(trace: &Trace, finding: &Finding) -> bool {
    let mut messages = trace.messages.iter();
    let request = messages.find(|message| matches!(message.body, Body::Vote { .. }));
    let append = messages.find(|message| message.sent == finding.line);
    let sender = |message: &Message| (message.from, message.term);
    finding.rule == Rule::ElectedByMajority
        && append.is_some()
        && append.map(sender) == request.map(sender)
}

fn assert_no_accusation(seed: u64) {
    let text = &super::random_trace(seed);
    let lines = super::objects(text);
    let subjects = subjects(&lines);
    let below = |limit: usize, draw: usize| {
        let mut hasher = DefaultHasher::new();
        (seed, draw).hash(&mut hasher);
        usize::try_from(hasher.finish() % limit as u64).unwrap()
    };
    // A message that is left out takes its arrivals and its replies with it.
    let without = |is_dropped: &dyn Fn(usize) -> bool| {
        let (mut kept, mut gone) = (String::new(), HashSet::new());
        for (place, (text, line)) in text.split_inclusive('\n').zip(&lines).enumerate() {
            let [id, request] = ["id", "re"].map(|key| line[key].as_u64());
            if place == 0 || !(is_dropped(place) || gone.contains(&id) || gone.contains(&request)) {
                kept += text;
            } else if line["e"] == "send" {
                gone.insert(id);
            }
        }
        read(kept.as_bytes())
    };
    let is_judged = |gap: &str, trace: Result<Trace, ReadError>| {
        let findings = trace
            .and_then(|trace| check(&trace))
            .map(|report| report.findings);
        assert!(
            findings.as_ref().map_or(true, Vec::is_empty),
            "seed {seed}, without {gap}: {findings:#?}"
        );
        findings.is_ok()
    };
    let is_reply_arrival =
        |place: usize| lines[place]["e"] == "recv" && !subjects[place]["re"].is_null();
    for one_in in [1, 2, 20] {
        let is_dropped = |place| is_reply_arrival(place) && below(one_in, place) == 0;
        let trace = without(&is_dropped).unwrap();
        for finding in check(&trace).unwrap().findings {
            assert!(
                finding
                    .explanation
                    .advice
                    .contains("when a message first arrives")
                    && seems_late(&lines, &is_dropped, finding.line),
                "seed {seed}: {finding:#?}"
            );
        }
    }
    for kind in ["vote", "vote_reply", "append_reply"] {
        is_judged(kind, without(&|place| lines[place]["type"] == kind));
    }
    // A cut in the first election is the hardest one to notice.
    let first_vote = lines.iter().position(|line| line["type"] == "vote");
    for cut in [
        first_vote.unwrap_or(0) + 1 + below(4, 0),
        below(lines.len(), 1),
    ] {
        let late = without(&|place| place < cut);
        if let Ok(trace) = &late
            && begins_with_repeated_request(&lines, cut)
        {
            for finding in check(trace).iter().flat_map(|report| &report.findings) {
                assert!(
                    doubts_first_election(trace, finding),
                    "seed {seed}: {finding:#?}"
                );
            }
        } else {
            is_judged("the start", late);
        }
        is_judged("the end", without(&|place| place > cut));
    }
    let files = split(&lines);
    let merged = merge(files.iter().map(String::as_bytes)).unwrap();
    assert_eq!(merged.events.len(), lines.len() - 1, "seed {seed}");
    assert!(is_judged("a common clock", Ok(merged)), "seed {seed}");
    let unflushed = files
        .iter()
        .map(|file| &file.as_bytes()[..file.len() - below(file.len() / 2, file.len())]);
    is_judged("the files' ends", merge(unflushed));
    // Untraced snapshots look like a missing check, so the finding must give both readings.
    let report =
        without(&|place| lines[place]["type"] == "snapshot").and_then(|trace| check(&trace));
    for finding in report.iter().flat_map(|report| &report.findings) {
        assert!(
            finding.explanation.advice.contains("may be your tracer's"),
            "seed {seed}: {finding:#?}"
        );
    }
}

#[test]
fn gaps_in_a_few_random_runs_raise_no_alarm() {
    // In seed 102, the only duplicated reply loses its first arrival.
    (0..crate::sample::size(0, 4))
        .chain([102])
        .for_each(assert_no_accusation);
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn gaps_in_forty_random_runs_raise_no_alarm() {
    (4..44).for_each(assert_no_accusation);
}
