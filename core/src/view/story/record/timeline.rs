//! Lists in the order of events, which can be read as they were at any earlier event.

use std::collections::VecDeque;

use super::moments::MAX_KEY_MOMENTS;
use crate::ids::EventId;
use crate::sim::Record;

/// The latest `MAX` entries. An outcome has at least two key moments as a rule, so by default the story is thinned first.
#[derive(Clone, Debug)]
pub(crate) struct Timeline<T, const MAX: usize = { MAX_KEY_MOMENTS / 2 }> {
    pub(super) entries: VecDeque<(EventId, T)>,
    /// Whether older entries were dropped.
    is_cut: bool,
}

/// The latest records of a branch. Older records are told again by replay.
pub(crate) type Journal = Timeline<Record, 20_000>;

impl<T, const MAX: usize> Default for Timeline<T, MAX> {
    fn default() -> Self {
        let (entries, is_cut) = (VecDeque::new(), false);
        Self { entries, is_cut }
    }
}

impl<T: Clone, const MAX: usize> Timeline<T, MAX> {
    pub(crate) fn push(&mut self, event: EventId, entry: impl Into<T>) {
        if self.entries.len() == MAX {
            self.entries.pop_front();
            self.is_cut = true;
        }
        self.entries.push_back((event, entry.into()));
    }

    pub(super) fn end_of(&self, event: EventId) -> usize {
        self.entries.partition_point(|(own, _)| *own <= event)
    }

    /// Whether every entry since `event` is here.
    pub(crate) fn covers(&self, event: EventId) -> bool {
        !self.is_cut || self.end_of(event) > 0
    }

    /// The entries up to and with those of `event`, newest first.
    pub(crate) fn until(&self, event: EventId) -> impl Iterator<Item = &T> + Clone {
        let entries = self.entries.range(..self.end_of(event));
        entries.rev().map(|(_, entry)| entry)
    }

    /// The entries of the events after `event`, or all, oldest first.
    pub(crate) fn after(&self, event: Option<EventId>) -> impl Iterator<Item = &T> {
        let first = event.map_or(0, |event| self.end_of(event));
        self.entries.range(first..).map(|(_, entry)| entry)
    }

    /// The entries of one event, oldest first.
    pub(crate) fn of(&self, event: EventId) -> impl Iterator<Item = &T> {
        let first = self.entries.partition_point(|(own, _)| *own < event);
        let later = self.entries.range(first..);
        later.map_while(move |(own, entry)| (*own == event).then_some(entry))
    }

    /// The list as it was when `event` had happened.
    pub(crate) fn up_to(&self, event: EventId) -> Self {
        Self {
            entries: self.entries.range(..self.end_of(event)).cloned().collect(),
            is_cut: self.is_cut,
        }
    }
}
