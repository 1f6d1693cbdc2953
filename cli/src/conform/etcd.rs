//! Traces recorded from etcd. The core replays their steps; this module reads, writes and compares them as JSON.

use std::collections::BTreeMap;

use quorumscope_core::etcd::trace::{Replay, Step};
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::compare::Difference;
use super::trace::{Cluster, Scenario, Service, TraceError, parse_from};

/// The recording ran on a real clock, so the seconds that remain of a lease may differ by this much.
const TTL_SLACK: u64 = 3;

/// Reads a trace of etcd.
pub fn parse(text: &str) -> Result<Vec<Scenario>, TraceError> {
    parse_from(Service::Etcd, text)
}

/// Replays a scenario on a simulated cluster, and returns its steps with the outcomes that were seen.
/// The error names the first step that cannot be replayed.
pub fn replay(scenario: &Scenario, servers: Option<u16>) -> Result<Vec<Value>, TraceError> {
    let least = if scenario.cluster == Cluster::Standalone {
        1
    } else {
        3
    };
    let mut replay = Replay::new(servers.unwrap_or(least).max(least));
    let steps = scenario.steps.iter().zip(&scenario.lines);
    steps
        .map(|(recorded, &line)| {
            take(&mut replay, recorded).map_err(|what| TraceError { line, what })
        })
        .collect()
}

fn take(replay: &mut Replay, recorded: &Value) -> Result<Value, String> {
    let step =
        Step::deserialize(without(recorded, Value::is_null)).map_err(|error| error.to_string())?;
    let mut seen = without(&json!(replay.step(&step)?), is_zero);
    for field in ["scenario", "step", "client", "server", "op", "args"] {
        if let Some(value) = recorded.get(field) {
            seen[field] = value.clone();
        }
    }
    Ok(seen)
}

/// The value without the fields, at any depth, that `is_dropped` picks.
fn without(value: &Value, is_dropped: fn(&Value) -> bool) -> Value {
    match value {
        Value::Object(fields) => fields
            .iter()
            .map(|(name, field)| (name.clone(), without(field, is_dropped)))
            .filter(|(_, field)| !is_dropped(field))
            .collect(),
        Value::Array(items) => items.iter().map(|item| without(item, is_dropped)).collect(),
        _ => value.clone(),
    }
}

fn is_zero(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Bool(flag) => !flag,
        Value::Number(_) => *value == 0,
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.is_empty(),
    }
}

/// The first difference between a scenario's recorded steps and those seen.
pub fn difference(scenario: &Scenario, actual: &[Value]) -> Option<Difference> {
    let mut seen = outcomes(actual, scenario.unordered).into_iter();
    let recorded = outcomes(&scenario.steps, scenario.unordered);
    scenario
        .steps
        .iter()
        .zip(recorded)
        .find_map(|(step, want)| {
            let mut got = seen.next().unwrap_or_default();
            forgive(step, &want, &mut got);
            let (want, got) = (without(&want, is_zero), without(&got, is_zero));
            (want != got).then(|| Difference {
                step: step["step"].as_u64().unwrap_or(0),
                want,
                got,
            })
        })
}

/// Takes over from the recorded outcome where the trace allows a difference.
fn forgive(step: &Value, want: &Value, got: &mut Value) {
    if list(&step["accept"]).contains(&got["error"]) {
        got["error"] = want["error"].clone();
    }
    let ttl = |outcome: &Value| outcome["result"]["ttl"].as_i64().unwrap_or(0);
    let is_close = ttl(want) > 0 && ttl(got) >= 0 && ttl(want).abs_diff(ttl(got)) <= TTL_SLACK;
    if step["op"] == "lease_time_to_live" && is_close && got["result"].is_object() {
        got["result"]["ttl"] = ttl(want).into();
    }
}

/// The comparable part of each step.
fn outcomes(steps: &[Value], unordered: bool) -> Vec<Value> {
    let mut received: BTreeMap<&String, Vec<&Value>> = BTreeMap::new();
    let outcome = |step| {
        let step: &Value = step;
        for (name, responses) in step["watch"].as_object().into_iter().flatten() {
            received.entry(name).or_default().extend(list(responses));
        }
        // The recording did not wait after these steps, so their events count with the next step.
        let waits = step["op"] != "heal" && step["op"] != "start_server";
        let due = if waits {
            std::mem::take(&mut received)
        } else {
            BTreeMap::new()
        };
        let watch: Map<_, _> = due
            .into_iter()
            .map(|(name, it)| (name.clone(), stream(&it, unordered)))
            .collect();
        let mut outcome = json!({ "error": step["error"], "result": step["result"], "watch": watch, "broken": step["broken"] });
        for set in ["/broken", "/result/leases", "/result/keys"] {
            if let Some(Value::Array(items)) = outcome.pointer_mut(set) {
                items.sort_by_cached_key(Value::to_string);
            }
        }
        outcome
    };
    steps.iter().map(outcome).collect()
}

/// The events and notices of a watch. Their grouping into responses matters only if it splits a revision.
fn stream(responses: &[&Value], unordered: bool) -> Value {
    let revision = |event: &Value| event["kv"]["mod_revision"].as_i64();
    let mut items = Vec::new();
    let mut last = None;
    for response in responses {
        let events = list(&response["events"]);
        if last.is_some() && events.first().and_then(revision) == last {
            items.push(json!({ "split": last }));
        }
        last = events.last().and_then(revision);
        items.extend(events.iter().map(|event| without(event, is_zero)));
        let progress = json!({ "progress": response["progress"] });
        if response["canceled"] == true {
            items.push(
                json!({ "canceled": true, "compact_revision": response["compact_revision"] }),
            );
        } else if events.is_empty() && items.last() != Some(&progress) {
            items.push(progress);
        }
    }
    if unordered {
        items.sort_by_cached_key(Value::to_string);
    }
    items.into()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
