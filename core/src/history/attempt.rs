//! A script that runs only to see what it violates.

use super::cursor::Frontier;
use super::program::{Failure, Program, Want};
use crate::check::Violation;
use crate::script::{Script, settings_warnings};
use crate::sim::World;
use crate::time::Time;

/// A script that runs up to a limit, a few events at a time. Nothing of the run is kept, so that it
/// is faster than a [`Player`](super::Player). What the cluster refuses does nothing, and no
/// violation is expected.
#[derive(Clone, Debug)]
pub struct Attempt {
    frontier: Frontier,
    program: Program,
    limit: Time,
    is_judged: bool,
}

/// How an attempt ended.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Ended {
    /// The run violated a property. This is its first violation.
    Violated(Violation),
    /// The run came to its limit or its end, and every property held.
    Held,
}

impl Attempt {
    /// A run of this script that lasts until `limit` at most; [`Time::MAX`] is the end of the script.
    /// `None` if no servers can be built with its settings.
    pub fn new(script: Script, limit: Time) -> Option<Self> {
        let settings = script.header.world().ok()?;
        settings_warnings(&settings).ok()?;
        settings.given.complete(&settings).ok()?;
        let mut world = World::new(settings);
        world.observe(false);
        Some(Self {
            frontier: Frontier::new(world),
            program: Program::new(script),
            limit,
            is_judged: false,
        })
    }

    /// Whether the script has come to its `end`, where the run is judged as a whole.
    pub const fn is_judged(&self) -> bool {
        self.is_judged
    }

    pub(crate) const fn world(&self) -> &World {
        &self.frontier.cursor.world
    }

    pub(crate) fn steps_done(&self) -> usize {
        self.program.progress().0
    }

    /// The steps that have failed. Of refused commands, only one that comes first is listed.
    pub(crate) fn failures(&self) -> &[Failure] {
        &self.program.failures
    }

    /// Lets at most so many things happen. How it ended, if it did.
    pub fn go_on(&mut self, moves: u32) -> Option<Ended> {
        for _ in 0..moves {
            let is_over = !self.step();
            if let Some(violation) = self.frontier.monitor.violations().first() {
                return Some(Ended::Violated(violation.clone()));
            }
            if is_over {
                return Some(Ended::Held);
            }
        }
        None
    }

    /// The next event or step of the script; whether there may be more.
    fn step(&mut self) -> bool {
        let now = self.frontier.now();
        match self.program.want(&self.frontier) {
            Want::Time(at) | Want::Event(at) => {
                self.frontier.event(at.min(self.limit)) || at < self.limit
            }
            Want::Nothing => self.limit < Time::MAX && self.frontier.event(self.limit),
            // What is due at this instant comes before a command or the end.
            Want::Do(_) | Want::End(_) if self.frontier.event(now) => true,
            Want::Do(command) => {
                if let Err(refused) = self.frontier.command(&command)
                    && self.failures().is_empty()
                {
                    self.program
                        .fail(now, format!("`{command}` is refused: {refused}"));
                }
                self.program.done(now);
                true
            }
            Want::Say(_) | Want::Wait(_) => {
                self.program.done(now);
                true
            }
            Want::End(_) => {
                let Frontier { cursor, monitor } = &mut self.frontier;
                monitor.at_end(&cursor.world);
                self.is_judged = true;
                false
            }
        }
    }
}
