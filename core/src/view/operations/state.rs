//! Judgements in sentences.

use super::{Access, BarView, Judgement, Observed};
use crate::sentence::{Part, Sentence, Topic, Urgency, words};

/// `A's set /price "20 euros"`.
fn name(bar: &BarView) -> String {
    let argument = bar.argument.as_ref().map(|it| format!(" {it}"));
    let argument = argument.unwrap_or_default();
    format!("{}'s {}{argument}", bar.client, bar.text)
}

/// The reason for a judgement, without its last full stop.
pub(super) fn why(it: &Observed, missed: Option<&Observed>) -> String {
    let (bar, own, rule) = (&it.bar, name(&it.bar), &it.rule);
    let result = bar.result.as_deref().unwrap_or("ok");
    let missed = missed.map(|other| match (other.access, &other.bar.result) {
        (Access::Read, Some(result)) => {
            format!(", but {} had returned {result} before", name(&other.bar))
        }
        _ => format!(", but {} was answered before", name(&other.bar)),
    });
    let missed = missed.map(|it| it + " it began").unwrap_or_default();
    match (bar.judgement, it.access) {
        (Judgement::Pending, _) => format!("{own} has no answer yet"),
        (Judgement::Answered | Judgement::Refused, _) => format!("{own} returned {result}"),
        (Judgement::Unknown, _) if it.revision.is_some() => {
            format!(
                "{own} returned {result} from a server without a leader. That may never have been committed"
            )
        }
        (Judgement::Unknown, Access::Write) => {
            format!("{own} got no answer. It may have taken effect, may do so later, or never will")
        }
        (Judgement::Unknown, _) => format!("{own} got no answer"),
        (Judgement::Linearizable, Access::Read) => {
            format!(
                "{own} returned {result}. It is not stale: it misses nothing that a client had been told before it began"
            )
        }
        (Judgement::Linearizable, _) => {
            format!(
                "{own} is linearizable: it takes effect at one moment between its call and its answer"
            )
        }
        (Judgement::Stale, _) => {
            format!("{own} is stale. It returned {result}{missed}. That is allowed: {rule}")
        }
        (Judgement::Violation, _) => {
            format!("{own} returned {result}{missed}. That is not allowed: {rule}")
        }
    }
}

/// The news of the history, then the sentences about the cluster.
pub(super) fn state_line(
    all: &[Observed],
    subject: Option<usize>,
    cluster: Vec<Sentence>,
) -> Vec<Sentence> {
    let subject = subject.map(|it| &all[it]);
    let is_system = cluster.iter().all(|it| it.topic == Topic::System);
    let sentence = |(urgency, parts)| Sentence {
        topic: if is_system {
            Topic::System
        } else {
            Topic::Read
        },
        urgency,
        parts,
    };
    let mut news = [
        waiting(all),
        subject.and_then(verdict),
        summary(all, subject),
    ];
    if subject.is_some_and(|it| it.bar.judgement == Judgement::Violation) {
        news.swap(0, 1);
    }
    let mut line: Vec<_> = news.into_iter().flatten().map(sentence).collect();
    // A cluster that is stuck explains why a client waits, so it stays in sight. So does a client that reconnects.
    let is_waiting = waiting(all).is_some();
    let (stuck, rest): (Vec<_>, Vec<_>) = cluster.into_iter().partition(|it| {
        if is_waiting {
            it.urgency == Urgency::Stuck
        } else {
            it.topic == Topic::Client
        }
    });
    let later = line.split_off(line.len().min(1));
    [line, stuck, later, rest].concat()
}

type News = Option<(Urgency, Vec<Part>)>;

fn waiting(all: &[Observed]) -> News {
    let mut bars = all.iter().map(|it| &it.bar);
    let bar = bars.find(|it| it.judgement == Judgement::Pending)?;
    let parts = words![bar.client, " waits for the answer to “", &*bar.text, "”."];
    Some((Urgency::Calm, parts))
}

fn verdict(it: &Observed) -> News {
    let (urgency, verdict) = match (it.bar.judgement, it.access) {
        (Judgement::Violation, Access::Read) if it.bar.misses.is_some() => {
            (Urgency::Stuck, " was stale, and that is not allowed.")
        }
        (Judgement::Violation, _) => (Urgency::Stuck, " got an answer that is not allowed."),
        (Judgement::Stale, _) => (Urgency::Notable, " was stale, and that is allowed."),
        (Judgement::Linearizable, Access::Read) => (Urgency::Calm, " was not stale."),
        _ => return None,
    };
    let what = match it.keys.first() {
        Some(key) if it.access == Access::Read => words!["read of ", Part::Znode(key.clone())],
        _ => words![&*it.bar.text],
    };
    Some((urgency, words![it.bar.client, "'s ", what, verdict]))
}

fn summary(all: &[Observed], subject: Option<&Observed>) -> News {
    let is_fresh = subject.is_some_and(|it| it.bar.judgement == Judgement::Linearizable);
    let with = |judgement| all.iter().filter(move |it| it.bar.judgement == judgement);
    let mut placed = with(Judgement::Linearizable).peekable();
    let text = if all.is_empty() {
        "No client has called an operation yet."
    } else if is_fresh && all.iter().any(|it| it.bar.misses.is_some()) {
        "The history is not linearizable, because an earlier read was stale."
    } else if with(Judgement::Stale).next().is_some()
        || all.iter().any(|it| it.bar.misses.is_some())
    {
        "The history is not linearizable, because a read was stale."
    } else if with(Judgement::Answered).any(|it| it.access == Access::Read && it.revision.is_some())
    {
        "The history is not linearizable, because a read returned several versions."
    } else if with(Judgement::Violation).next().is_none()
        && placed.peek().is_some()
        && placed.all(|it| it.bar.point.is_some())
    {
        "So far, a single server could have given all these answers."
    } else {
        return None;
    };
    Some((Urgency::Calm, words![text]))
}
