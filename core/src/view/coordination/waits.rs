//! The stretches of time that a card shows as a bar: a slow request, a pause, a death and a lock-delay.

use super::{CardView, CoordinationView};
use crate::ids::ClientId;
use crate::time::{Duration, Time};
use crate::view::ClientStatus;
use crate::view::form::{Entry, silence_of};

/// A shorter wait or silence is not shown.
const NOTABLE: Duration = Duration::from_millis(150);

/// A stretch of time on a card.
#[derive(Clone)]
pub struct Wait {
    /// The client whose card shows it.
    pub client: ClientId,
    /// The word before the length: `waited`.
    pub heading: &'static str,
    /// How long it has lasted.
    pub length: Duration,
    /// The words behind the length.
    pub words: String,
}

/// The lock-delay that a client has sat out, if it has got its lock from a holder that was silent since the start.
/// Such a holder can only have lost the lock by the expiry of its session.
pub(super) fn lock_delay(
    (before, start): (&CoordinationView, Time),
    (old, card): (&CardView, &CardView),
    entries: &[Entry],
) -> Option<Wait> {
    let waits = before.clients.iter().filter_map(|holder| {
        let (path, length) = holder.lock_delay.as_ref()?;
        let (silent, _) = silence_of(holder.id, entries)?;
        let has = |card: &CardView, verb| {
            (card.ties.iter()).any(|tie| tie.path == *path && tie.verb == verb)
        };
        let has_expired = entries
            .iter()
            .all(|entry| !entry.wakes(holder.id) || entry.time < silent);
        (silent <= start && has_expired && has(old, "wants") && has(card, "holds")).then(|| Wait {
            client: card.id,
            heading: "waited",
            length: *length,
            words: "for the lock-delay".to_owned(),
        })
    });
    // Each holder of a shared lock has a delay of its own.
    waits.max_by_key(|wait| wait.length)
}

/// The client's latest request, if it has been slow.
pub(super) fn slow_call(card: &CardView, now: Time, start: Time) -> Option<Wait> {
    let call = card
        .calls
        .last()
        .filter(|_| card.status() != ClientStatus::Killed)?;
    let end = call.end.map_or(now, |(time, _)| time);
    let length = end.since(call.invoked);
    (end > start && length >= NOTABLE).then(|| Wait {
        client: card.id,
        heading: "waited",
        length,
        words: format!(
            "for its {}{}",
            call.verb,
            call.end.map_or(" so far", |_| "")
        ),
    })
}

/// How long the session of a dead client has outlived it, or how long a client was paused.
pub(super) fn absence(card: &CardView, entries: &[Entry], now: Time, start: Time) -> Option<Wait> {
    let is_dead = card.status() == ClientStatus::Killed;
    let (from, until) = silence_of(card.id, entries)?;
    let is_over = until.is_some();
    let until = until
        .or((is_dead || card.status() == ClientStatus::Paused).then_some(now))
        .filter(|until| *until >= start && until.since(from) >= NOTABLE)?;
    let words = match (is_dead, is_over) {
        (true, true) => "before its session ended",
        (false, true) => "until it woke up",
        (true, false) => "ago",
        (false, false) => "so far",
    };
    Some(Wait {
        client: card.id,
        heading: if is_dead { "died" } else { "paused" },
        length: until.since(from),
        words: words.to_owned(),
    })
}
