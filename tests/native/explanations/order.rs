//! A path's numbers contradict neither the order of cause, nor the order of arrival at one client.

use std::cmp::Ordering;
use std::ops::Range;

use quorumscope_core::history::Follower;
use quorumscope_core::view::{OperationView, PathView, StepKind, StepView, Subject};

use super::sentences::last_path;
use super::{Report, names, requests, run, workload};
use crate::play::play;
use crate::sample;

/// Whether a step says that one of `servers` has applied an entry.
fn applies(step: &StepView, servers: &str, entry: &str) -> bool {
    step.notes.iter().chain([&step.text]).any(|text| {
        let subject = text.split(' ').next().unwrap();
        text.contains(" applie") && names(servers, subject) && names(text, entry)
    })
}

fn check_causes(path: &PathView, report: &mut Report) {
    report.check(
        "time goes on",
        path.steps.is_sorted_by_key(|step| step.time),
        path,
    );
    for (place, step) in path.steps.iter().enumerate() {
        if let Some(news) = step.text.strip_suffix(" is committed.")
            && let Some((servers, entry)) = news.split_once(" that ")
        {
            let (before, after) = path.steps.split_at(place);
            let is_early = before.iter().any(|step| applies(step, servers, entry));
            report.check("a follower learns before it applies", !is_early, path);
            let commit = format!("commits {entry}");
            let is_late = after.iter().any(|step| names(&step.text, &commit));
            report.check("a leader commits before followers learn", !is_late, path);
        }
    }
}

fn check_arrivals(
    operation: &OperationView,
    path: &PathView,
    has_znodes: bool,
    report: &mut Report,
) {
    let client = path.request.unwrap().client;
    let is_event = |step: &StepView| step.kind == StepKind::Notification(client);
    let is_answer =
        |step: &StepView| !is_event(step) && step.hops.iter().any(|hop| hop.to == client.into());
    let event = path.steps.iter().position(is_event);
    let answer = path.steps.iter().rposition(is_answer);
    if let (Some(event), Some(answer), Some(true)) = (event, answer, operation.ok) {
        let is_true = match path.steps[event].time.cmp(&operation.answered.unwrap()) {
            // Only ZooKeeper promises an order within one instant.
            Ordering::Equal => event < answer || !has_znodes,
            order => event.cmp(&answer) == order,
        };
        report.check(ARRIVAL, is_true, path);
    }
}

const ARRIVAL: &str = "an event and an answer are numbered as they arrive";

fn judge(seeds: &Range<u64>) {
    for protocol in ["raft", "zab", "etcd", "chubby"] {
        let checked = Report::of_seeds(protocol, seeds.clone(), |seed, report| {
            // The writers watch their own writes.
            let script = workload(protocol, seed).script;
            let watch = script.lines().find(|line| line.contains("watch")).unwrap();
            let all = ["W", "A", "B", "C"].map(|client| watch.replace('W', client));
            let player = run(&script.replace(watch, &format!("wait 500ms\n{}", all.join("\n"))));
            for (id, operation) in requests(&player) {
                let path = Follower::new(&player, Subject::Request(id))
                    .path(&player)
                    .unwrap();
                check_causes(&path, report);
                check_arrivals(
                    &operation,
                    &path,
                    matches!(protocol, "raft" | "zab"),
                    report,
                );
            }
        });
        assert!(checked.contains_key(ARRIVAL), "{protocol}");
    }
}

#[test]
fn steps_are_numbered_in_order_in_random_runs() {
    judge(&sample::size(0..1, 0..12));
}

#[test]
#[ignore = "a long search: cargo xtask test --all"]
fn steps_are_numbered_in_order_in_many_runs() {
    judge(&(0..60));
}

#[test]
fn a_writer_gets_the_event_of_its_own_watch_before_its_answer() {
    for protocol in ["raft", "zab"] {
        for server in ["leader", "S2"] {
            let (player, _) = play(&format!(
                "protocol {protocol}; wait 1s; client A open {server}; client A create /app; client A get /app watch; \
                 wait 300ms; client A set /app new; wait 200ms"
            ));
            let steps = last_path(&player).steps;
            let place = |words| steps.iter().position(|step| step.text.contains(words));
            let places = ["commits", "applies", "fires", "answer"].map(place);
            assert!(places[0].is_some() && places.is_sorted(), "{steps:#?}");
        }
    }
}
