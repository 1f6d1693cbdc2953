//! Builds one step of a path, with its hops and notes.

use super::{Hop, StepKind, StepView};
use crate::ids::Endpoint;
use crate::sentence::listed;
use crate::sorting::distinct;
use crate::view::causes::{Delivery, Message, Trace};
use crate::view::sentence;

/// The most steps besides the notifications. A longer path loses its middle.
pub(super) const MAX_STEPS: usize = 15;

impl StepView {
    pub(super) fn new(trace: &Trace, moment: usize, at: Endpoint, clause: &str) -> Self {
        Self {
            time: trace.moments[moment].time,
            at,
            text: sentence(clause),
            notes: Vec::new(),
            hops: Vec::new(),
            kind: StepKind::Forward,
        }
    }

    pub(super) fn because(mut self, why: Option<String>) -> Self {
        self.notes.extend(why.map(|why| sentence(&why)));
        self
    }

    pub(super) fn stops(self) -> Self {
        Self {
            kind: StepKind::Stop,
            ..self
        }
    }

    /// Adds the hops of messages, and says which of them are lost.
    pub(super) fn sending(mut self, messages: &[&Message]) -> Self {
        let lost: Vec<_> = messages
            .iter()
            .filter(|message| message.is_lost())
            .collect();
        let is_fan = messages.iter().any(|message| message.to != messages[0].to);
        if is_fan && messages.iter().all(|message| message.from == self.at) {
            self.notes.push(format!(
                "It sends {} to {}.",
                messages[0].kind,
                names(messages.iter().map(|message| message.to))
            ));
        }
        let way_of = |some: &[&&Message]| {
            if is_fan || messages.len() == 1 {
                format!("to {}", names(some.iter().map(|message| message.to)))
            } else {
                format!("from {}", names(some.iter().map(|message| message.from)))
            }
        };
        let stalled: Vec<_> = (messages.iter())
            .filter(|message| message.stall.is_some() && !message.is_lost())
            .collect();
        let way = way_of(&stalled);
        self.notes.extend(match stalled.len() {
            0 => None,
            1 => Some(format!("The message {way} waits for its link to recover.")),
            _ => Some(format!(
                "The messages {way} wait for their links to recover."
            )),
        });
        let way = way_of(&lost);
        match lost[..] {
            [] => {}
            [
                Message {
                    from,
                    to,
                    delivery: Delivery::Lost(_, why),
                    ..
                },
            ] => self.notes.push(format!(
                "The message {way} is lost, because {}.",
                why.reason(*from, *to)
            )),
            _ => self.notes.push(format!("The messages {way} are lost.")),
        }
        self.hops
            .extend(messages.iter().map(|message| Hop::of(message)));
        self
    }
}

impl Hop {
    pub(super) const fn of(message: &Message) -> Self {
        Self {
            from: message.from,
            to: message.to,
            is_lost: message.is_lost(),
        }
    }
}

/// `S1, S2 and S4`.
pub(super) fn names(ends: impl Iterator<Item = Endpoint>) -> String {
    listed(&distinct(ends))
}

/// Keeps the first message to each receiver.
pub(super) fn one_each<'a>(messages: impl Iterator<Item = &'a Message>) -> Vec<&'a Message> {
    let mut kept: Vec<&Message> = Vec::new();
    for message in messages {
        if kept.iter().all(|other| other.to != message.to) {
            kept.push(message);
        }
    }
    kept
}

/// Leaves out the middle of a long list of steps. Notifications stay, because they have a limit of their own.
pub(super) fn shorten(steps: &mut Vec<StepView>) {
    let counts = |step: &StepView| !matches!(step.kind, StepKind::Notification(_));
    let surplus = (steps.iter().filter(|step| counts(step)).count()).saturating_sub(MAX_STEPS);
    if surplus > 1 {
        let later = steps.extract_if(MAX_STEPS / 3.., |step| counts(step));
        later.take(surplus).for_each(drop);
        steps[MAX_STEPS / 3 - 1]
            .notes
            .push(format!("The next {surplus} steps are left out."));
    }
}
