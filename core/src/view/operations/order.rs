//! Finds a linearization point for each operation.
//!
//! Answers carry their place in the order of the writes, so no search is needed (Gibbons and Korach, "Testing shared
//! memories", 1997). A backward pass finds the latest moment of each operation, and a forward pass picks a moment.

use super::{Access, Judgement, Observed};
use crate::sorting::SharedSort;
use crate::time::Time;

pub(super) fn place(observed: &mut [Observed]) {
    let is_placed = |it: &usize| observed[*it].bar.judgement == Judgement::Linearizable;
    let mut order: Vec<_> = (0..observed.len()).filter(is_placed).collect();
    order.shared_sort_by_key(|it| {
        (
            observed[*it].revision,
            observed[*it].access != Access::Write,
        )
    });
    // The order of the log is the one that readers expect. If a read from a slow server contradicts it, each key
    // gets its own order, which is enough: linearizability is local (Herlihy and Wing, 1990, §3.1).
    let as_logged = |a: &Observed, b: &Observed| {
        let both_write = a.access == Access::Write && b.access == Access::Write;
        both_write || a.bar.client == b.bar.client || conflict(a, b)
    };
    let mut found = points(observed, &order, as_logged);
    if found.contains(&None) {
        found = points(observed, &order, conflict);
    }
    for (position, point) in order.into_iter().zip(found) {
        observed[position].bar.point = point;
    }
    for position in 0..observed.len() {
        if observed[position].bar.misses.is_some() {
            observed[position].bar.point = last_true(observed, &observed[position]);
        }
    }
}

fn conflict(a: &Observed, b: &Observed) -> bool {
    (a.access == Access::Write || b.access == Access::Write)
        && a.keys.iter().any(|key| b.keys.contains(key))
}

/// A point within each bar, such that related operations keep their order.
fn points(
    observed: &[Observed],
    order: &[usize],
    related: impl Fn(&Observed, &Observed) -> bool,
) -> Vec<Option<Time>> {
    let at = |rank: usize| &observed[order[rank]];
    let end = |rank| at(rank).bar.ended.map_or(0, Time::as_micros);
    let mut latest: Vec<_> = (0..order.len()).map(end).collect();
    for rank in (0..order.len()).rev() {
        let later = (rank + 1..order.len()).filter(|it| related(at(rank), at(*it)));
        latest[rank] = later.map(|it| latest[it]).fold(latest[rank], u64::min);
    }
    let mut points: Vec<Option<Time>> = Vec::new();
    for (rank, latest) in latest.into_iter().enumerate() {
        let earlier = (0..rank).filter(|it| related(at(*it), at(rank)));
        let earliest = earlier
            .filter_map(|it| points[it])
            .fold(at(rank).bar.invoked, Time::max)
            .as_micros();
        points.push((earliest <= latest).then(|| Time::from_micros(earliest.midpoint(latest))));
    }
    points
}

/// A moment shortly before the write that replaced what `read` returned.
fn last_true(observed: &[Observed], read: &Observed) -> Option<Time> {
    let writes = observed
        .iter()
        .filter(|it| it.access == Access::Write && conflict(it, read));
    let (seen, missed): (Vec<_>, Vec<_>) = writes.partition(|it| it.revision <= read.revision);
    let next = missed.into_iter().min_by_key(|it| it.revision)?;
    let before = seen.iter().filter_map(|it| it.bar.point);
    let from = before.fold(next.bar.invoked, Time::max).as_micros();
    let to = next.bar.point?.as_micros();
    let point = Time::from_micros(from + to.checked_sub(from)? / 4);
    (read.access == Access::Read && point < read.bar.invoked).then_some(point)
}
