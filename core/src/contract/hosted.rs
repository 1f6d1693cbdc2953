//! A program on a machine of the world: its inputs and outputs in the words of every server.
//!
//! A client runs the same program on a machine without a disk.

use std::collections::VecDeque;

use super::{Fact, Input, Listed, Message, Named, Output, Program, Record, Start, Timeouts, Turn};
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::random::Bits;
use crate::rules::Switches;
use crate::time::{Duration, Time};

/// How many requests a client keeps for display, unless more are open.
const REMEMBERED: usize = 50;

/// Something that a reader asked a client for.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Operation {
    /// Its number within the client, from 1.
    pub(crate) number: u64,
    /// Its name in the table of requests.
    pub(crate) request: &'static str,
    /// When it was asked for.
    pub(crate) asked: Time,
    /// When it was done, and what came of it.
    pub(crate) done: Option<(Time, String)>,
}

/// An input for a program of any system.
pub(crate) enum Event {
    Message(Endpoint, Box<Message>),
    Timer(u8),
    Stored,
    Request(&'static str),
}

/// An output of a program of any system.
pub(crate) enum Effect {
    Send(Endpoint, Message),
    /// Sets the timer at this place, or cancels it.
    Timer(u8, Option<Time>),
    /// The nth write since the boot.
    Write(u64, Record),
    Fact(Fact),
}

/// A program, and what it has written that its disk has not confirmed.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Hosted<P: Program> {
    program: P,
    /// The records that the disk has not confirmed, the oldest first.
    unsaved: VecDeque<P::Record>,
    /// How many records it has written since it started.
    written: u64,
    /// What the first timer was last set to.
    patience: Duration,
    /// What a client was asked for, the oldest first.
    operations: VecDeque<Operation>,
    timeouts: Timeouts,
}

impl<P: Listed> Hosted<P> {
    /// Boots a program from what its disk holds.
    pub(crate) fn boot(
        records: &[P::Record],
        boot: &Boot<'_>,
        outputs: &mut dyn FnMut(Effect),
    ) -> Self {
        let start = Start {
            id: boot.id,
            servers: boot.servers,
            records,
            rules: P::Rules::without(boot.off),
        };
        let mut wanted = Vec::new();
        let mut turn = Turn {
            now: boot.now,
            random: boot.random,
            timeouts: boot.timeouts,
            outputs: &mut wanted,
        };
        let mut hosted = Self::new(P::boot(start, &mut turn), boot.timeouts);
        hosted.ask_for(boot.now, wanted, outputs);
        hosted
    }

    /// All clients, as they start.
    pub(super) fn clients(
        servers: u16,
        off: &[&'static str],
        timeouts: Timeouts,
    ) -> impl Iterator<Item = (ClientId, Self)> {
        let rules = P::Rules::without(off);
        let clients = P::CLIENTS
            .into_iter()
            .flat_map(move |it| it.all(servers, rules));
        clients.map(move |(id, client)| (id, Self::new(client, timeouts)))
    }

    fn new(program: P, timeouts: Timeouts) -> Self {
        Self {
            program,
            unsaved: VecDeque::new(),
            written: 0,
            patience: Duration::ZERO,
            operations: VecDeque::new(),
            timeouts,
        }
    }

    /// A reader asks a client for something.
    pub(super) fn ask(&mut self, now: Time, request: &'static str) {
        if self.operations.len() >= REMEMBERED {
            self.operations.pop_front_if(|oldest| oldest.done.is_some());
        }
        let number = self.operations.back().map_or(1, |last| last.number + 1);
        self.operations.push_back(Operation {
            number,
            request,
            asked: now,
            done: None,
        });
    }

    /// What a client was asked for, the oldest first.
    pub(crate) const fn operations(&self) -> &VecDeque<Operation> {
        &self.operations
    }

    /// The program.
    pub(crate) const fn program(&self) -> &P {
        &self.program
    }

    /// What the first timer was last set to.
    pub(crate) const fn patience(&self) -> Duration {
        self.patience
    }

    /// The records that its disk has not confirmed, the oldest first.
    pub(crate) fn unsaved(&self) -> impl Iterator<Item = &P::Record> {
        self.unsaved.iter()
    }

    pub(super) fn step(
        &mut self,
        now: Time,
        random: Bits,
        input: Event,
        outputs: &mut dyn FnMut(Effect),
    ) {
        let mut wanted = Vec::new();
        let mut turn = Turn {
            now,
            random,
            timeouts: self.timeouts,
            outputs: &mut wanted,
        };
        if let Event::Message(Endpoint::Client(client), message) = input {
            if let (Some(clients), Some(message)) = (P::CLIENTS, P::unwrap(*message)) {
                (clients.serve)(&mut self.program, client, message, &mut turn);
            }
        } else if let Some(input) = self.read(input) {
            self.program.step(input, &mut turn);
        }
        self.ask_for(now, wanted, outputs);
    }

    /// An input in the program's own words.
    fn read(&mut self, input: Event) -> Option<Input<P>> {
        Some(match input {
            Event::Message(Endpoint::Server(from), message) => Input::Message {
                from,
                message: P::unwrap(*message)?,
            },
            Event::Timer(place) => Input::Timer(*P::Timer::ALL.get(usize::from(place))?),
            Event::Stored => Input::Stored(self.unsaved.pop_front()?),
            Event::Request(name) => Input::Request(P::Request::of_name(name)?),
            Event::Message(Endpoint::Client(_), _) => return None,
        })
    }

    /// Passes on what the program wants done.
    fn ask_for(&mut self, now: Time, wanted: Vec<Output<P>>, outputs: &mut dyn FnMut(Effect)) {
        for output in wanted {
            match output {
                Output::Send(to, message) => outputs(Effect::Send(to, P::wrap(message))),
                Output::Done(outcome) => {
                    let open = self.operations.iter_mut().find(|it| it.done.is_none());
                    debug_assert!(
                        open.is_some(),
                        "`done` was called, but no request of this client is open"
                    );
                    if let Some(open) = open {
                        open.done = Some((now, outcome));
                    }
                }
                Output::Timer(timer, after) => {
                    let place = timer.place();
                    if place == 0 {
                        self.patience = after.unwrap_or_default();
                    }
                    outputs(Effect::Timer(place as u8, after.map(|after| now + after)));
                }
                Output::Write(record) => {
                    self.unsaved.push_back(record.clone());
                    self.written += 1;
                    outputs(Effect::Write(self.written, P::record(record)));
                }
                Output::Fact(fact) => outputs(Effect::Fact(P::fact(fact))),
            }
        }
    }
}

/// What a machine tells a program that it boots, beside what its disk holds.
pub(crate) struct Boot<'a> {
    pub(crate) id: ServerId,
    pub(crate) servers: u16,
    /// The rules that are switched off.
    pub(crate) off: &'a [&'static str],
    pub(crate) timeouts: Timeouts,
    pub(crate) now: Time,
    pub(crate) random: Bits,
}
