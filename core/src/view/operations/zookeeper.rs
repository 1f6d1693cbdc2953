//! ZooKeeper's operations, with the verdicts of the monitor.

use super::{Access, BarView, CopyView, Judgement, MAX_OPERATIONS, Observed};
use crate::check::{Call, CallId, Ending, History, Monitor, Verdict};
use crate::sim::{Node, World};
use crate::time::Time;
use crate::view::coordination::quoted;
use crate::zookeeper::{ErrorCode, Reply, Request, Response, path};

/// The latest operations up to the instant of `world`, and whether there are earlier ones.
pub(super) fn observe(world: &World, history: &History) -> (Vec<Observed>, bool) {
    let mut latest = history.calls_until(world.event());
    let mut calls: Vec<_> = latest.by_ref().take(MAX_OPERATIONS).collect();
    let truncated = latest.next().is_some() || !history.is_complete();
    calls.reverse();
    // A stale read makes no sense without the operation that it misses, however old that is.
    let newest = calls.iter().rev().find_map(|it| missed(world, history, it));
    if let Some(older) = newest.filter(|it| calls.iter().all(|call| call.id != it.id)) {
        calls.insert(0, older);
    }
    let observed = calls.iter().map(|call| {
        let mut observed = observed(world, call, &calls);
        let missed = missed(world, history, call);
        observed.bar.misses = missed.and_then(|it| calls.iter().position(|call| call.id == it.id));
        observed
    });
    (observed.collect(), truncated)
}

/// The time and the content of the answer, if it has come by the instant of `world`.
fn answer<'a>(world: &World, call: &'a Call) -> Option<(Time, &'a Reply)> {
    match &call.ending {
        Ending::Answered {
            event, time, reply, ..
        } if *event <= world.event() => Some((*time, reply)),
        _ => None,
    }
}

fn missed<'a>(world: &World, history: &'a History, call: &Call) -> Option<&'a Call> {
    answer(world, call)?;
    history.call(call.misses().filter(|_| access(call) == Access::Read)?)
}

/// The judgement of an operation without an answer, and when its client gave up.
fn unanswered(world: &World, id: CallId) -> (Judgement, Option<Time>) {
    let node = world.client(id.client);
    let operation = node.and_then(|node| {
        let mut operations = node.process().operations();
        operations.find(|it| (it.number, it.invoked) == (id.number, id.invoked))
    });
    match operation.map(|it| &it.answer) {
        Some(None) if node.is_some_and(|it| !it.is_killed()) => (Judgement::Pending, None),
        Some(Some((time, _))) => (Judgement::Unknown, Some(*time)),
        _ => (Judgement::Unknown, None),
    }
}

fn observed(world: &World, call: &Call, all: &[&Call]) -> Observed {
    let answer = answer(world, call);
    let (judgement, ended) = match (answer, call.verdict) {
        (None, _) => unanswered(world, call.id),
        (Some((time, _)), Verdict::Linearizable) => (Judgement::Linearizable, Some(time)),
        (Some((time, _)), Verdict::Stale { .. }) => (Judgement::Stale, Some(time)),
        (Some((time, _)), Verdict::Violation { .. }) => (Judgement::Violation, Some(time)),
        (Some((time, _)), _) => (Judgement::Unknown, Some(time)),
    };
    let reply = answer.map(|(_, reply)| reply);
    let is_refused = reply.is_some_and(|it| ErrorCode::reported(it).is_some());
    let mut keys = Vec::new();
    if let Some(request) = &call.request {
        add_keys(request, reply.and_then(|it| it.as_ref().ok()), &mut keys);
    }
    Observed {
        bar: BarView {
            client: call.id.client,
            number: call.id.number,
            server: answer.map(|_| call.server),
            text: call.label(),
            argument: match &call.request {
                Some(Request::Create { data, .. } | Request::Set { data, .. }) => {
                    data.as_ref().map(quoted)
                }
                _ => None,
            },
            result: reply.and_then(|it| result(call, it)),
            invoked: call.id.invoked,
            ended,
            judgement,
            point: None,
            misses: None,
            why: String::new(),
        },
        access: match access(call) {
            Access::Write if is_refused => Access::Other,
            access => access,
        },
        keys,
        revision: answer.and(call.zxid()).map(crate::ids::Zxid::number),
        rule: rule(world, call, all),
    }
}

fn access(call: &Call) -> Access {
    match &call.request {
        None => Access::Write,
        Some(request) if request.is_write() => Access::Write,
        Some(
            Request::Get { .. }
            | Request::Exists { .. }
            | Request::Children { .. }
            | Request::Linearizable(_),
        ) => Access::Read,
        Some(_) => Access::Other,
    }
}

/// The first key is the znode. A list of children is a key of its own, with a slash at its end.
fn add_keys(request: &Request, response: Option<&Response>, keys: &mut Vec<String>) {
    let list = |path: &str| format!("{path}/");
    match (request, response) {
        (Request::Linearizable(read), _) => add_keys(read, response, keys),
        (Request::Multi(parts), Some(Response::Multi(responses))) => {
            for (part, response) in parts.iter().zip(responses.iter()) {
                add_keys(part, Some(response), keys);
            }
        }
        (Request::Create { .. }, Some(Response::Created { path, .. }))
        | (Request::Delete { path, .. }, Some(_)) => {
            keys.push(path.to_string());
            keys.extend(path::parent(path).map(list));
        }
        (Request::Children { path, .. }, _) => keys.extend([path.to_string(), list(path)]),
        (Request::Sync { .. }, _) => {}
        _ => keys.extend(request.path().map(ToString::to_string)),
    }
}

fn result(call: &Call, reply: &Reply) -> Option<String> {
    match reply {
        Err(code) => Some(code.name().into()),
        Ok(Response::MultiFailed(failure)) => Some(failure.code.name().into()),
        Ok(Response::Data { data, .. }) => Some(data.as_ref().map_or("no data".into(), quoted)),
        Ok(Response::Children { names, .. }) => Some(match names.len() {
            1 => "1 child".into(),
            count => format!("{count} children"),
        }),
        Ok(response) => (access(call) == Access::Read).then(|| response.to_string()),
    }
}

fn rule(world: &World, call: &Call, all: &[&Call]) -> String {
    match call.verdict {
        Verdict::Violation { invariant } => {
            let mut properties = Monitor::properties(world.settings().protocol);
            let broken = properties.find(|it| it.name == invariant);
            broken.map_or(invariant, |it| it.rule.text).to_owned()
        }
        Verdict::Stale { misses } if follows_sync(call, misses, all) => {
            "under Zab, a leader that has been replaced may still answer a sync".into()
        }
        Verdict::Stale { .. } => {
            format!("{} answers ordinary reads from its own copy", call.server)
        }
        _ => String::new(),
    }
}

/// Whether the client had a successful sync between the answer to `missed` and this read.
fn follows_sync(read: &Call, missed: CallId, all: &[&Call]) -> bool {
    let told = all.iter().find_map(|it| match it.ending {
        Ending::Answered { event, .. } if it.id == missed => Some(event),
        _ => None,
    });
    all.iter().any(|it| {
        matches!(it.request, Some(Request::Sync { .. }))
            && it.id.client == read.id.client
            && it.id < read.id
            && it.reply().is_some_and(Result::is_ok)
            && told.is_some_and(|told| told <= it.event)
    })
}

pub(super) fn copies(world: &World, key: Option<&str>) -> Vec<CopyView> {
    let copy = |node: &Node| {
        let service = node.server()?.service();
        let znode = service.tree().get(key?);
        let data = znode.map(|it| it.data().map_or("no data".into(), quoted));
        let changed = znode.map(|it| it.stat().mzxid);
        Some((
            service.last_zxid(),
            changed,
            data.unwrap_or("missing".into()),
        ))
    };
    let all: Vec<_> = world.nodes().iter().map(copy).collect();
    let newest = all.iter().flatten().max().map(|(_, changed, _)| *changed);
    let views = world.nodes().iter().zip(all).map(|(node, copy)| CopyView {
        server: node.id(),
        outdated: copy.as_ref().is_some_and(|it| Some(it.1) != newest),
        value: copy.map(|(.., value)| value),
    });
    views.collect()
}
