//! The commands of a recording, given again to programs that may behave differently.
//!
//! Times count from the first connection of a program, because a person or a test starts it at any time. A lost reply
//! goes by requests instead: a test often gives it a millisecond before its request, which no clock could repeat.
//! The commands after it wait for that request, so the faults keep their order.

use std::collections::{BTreeMap, VecDeque};

use quorumscope_core::ids::ClientId;
use quorumscope_core::script::{Command, EndpointRef, Located, ProgramAction, Step};
use quorumscope_core::sim::World;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::zookeeper::Request;
use quorumscope_core::zookeeper::frame::Credentials;

use crate::PlanError;
use crate::faults::{expires, loses_reply_of};
use crate::lost_reply::REARMED;
use crate::names::{self, Names, SUCCEEDS};
use crate::run::reaching_into_multis;

/// How long the ensemble runs on after the last command before the first connection, at most. The recorded gap may be days.
const MAX_RECOVERY: Duration = Duration::from_secs(60);

#[derive(Clone, Debug, Default)]
pub(crate) struct Rerun {
    /// The commands with their recorded times, in order.
    timed: VecDeque<(Time, Located<Command>)>,
    counted: Vec<Counted>,
    /// Each `expire` that is due, until its program has a session.
    expiries: Vec<Located<Command>>,
    /// The sessions that were expired. The leader still knows one until its end is committed.
    expired: Vec<Credentials>,
    /// Whether the recording had reached its limit, so that it lacks the later faults.
    pub(crate) was_full: bool,
    /// When the first program connected: in the recording, and in this run.
    recorded_start: Time,
    start: Option<Time>,
}

/// A `lose reply` that waits for its request.
#[derive(Clone, Debug)]
struct Counted {
    fault: Located<Command>,
    /// How many more of its requests pass before it is given.
    passing: usize,
    /// When it met its request in the recording.
    met_at: Option<Time>,
}

impl Rerun {
    /// `text_of` finds a line of the recording, with its comment.
    pub(crate) fn of<'a>(
        steps: Vec<Located<Step>>,
        text_of: impl Fn(u32) -> &'a str,
    ) -> Result<Self, PlanError> {
        let (mut rerun, mut start) = (Self::default(), None);
        let mut requests = Vec::new();
        // This run may restart its programs differently, so a successor's commands count as its predecessor's.
        let mut predecessors = BTreeMap::new();
        for Located { line, value } in steps {
            if text_of(line).ends_with(REARMED) {
                continue;
            }
            let (at, mut value) = match value {
                Step::Command {
                    at: Some(at),
                    command,
                } => (at, command),
                Step::Title(_) | Step::End { .. } => continue,
                _ => return Err(PlanError::NotRecorded(line)),
            };
            if let Command::Program { client, action } = &mut value {
                if let ProgramAction::Connect(..) = action {
                    predecessors.insert(*client, predecessor_in(text_of(line)));
                }
                *client = predecessors
                    .get(client)
                    .copied()
                    .flatten()
                    .unwrap_or(*client);
            }
            match value {
                Command::Program { client, action } if !action.is_fault() => {
                    start.get_or_insert(at);
                    if let ProgramAction::Request(request) = action {
                        for counted in &mut rerun.counted {
                            if hits(&counted.fault.value, client, &request) {
                                counted.met_at.get_or_insert(at);
                            }
                        }
                        requests.push((client, request));
                    }
                }
                _ if loses_reply_of(&value).is_some() => {
                    let value = reaching_into_multis(&value);
                    let earlier = requests.iter();
                    let earlier =
                        earlier.filter(|(client, request)| hits(&value, *client, request));
                    rerun.counted.push(Counted {
                        passing: earlier.count(),
                        fault: Located { line, value },
                        met_at: None,
                    });
                }
                _ if is_for_further_session(&value) => {}
                _ => rerun.timed.push_back((at, Located { line, value })),
            }
        }
        rerun.recorded_start = start.ok_or(PlanError::NoTraffic)?;
        Ok(rerun)
    }

    /// When the next timed command is due.
    pub(crate) fn due(&self) -> Time {
        let mut awaited = self.counted.iter().filter_map(|counted| counted.met_at);
        match (self.timed.front(), self.start) {
            (Some((at, _)), _) if awaited.any(|met_at| met_at < *at) => Time::MAX,
            (Some((at, _)), Some(start)) => start + at.since(self.recorded_start),
            (Some((at, _)), None) if *at < self.recorded_start => *at,
            _ => Time::MAX,
        }
    }

    /// Until when the run is simulated before a program may connect, so that the earlier commands keep their spacing.
    pub(crate) fn prelude_end(&self) -> Time {
        let times = self.timed.iter().map(|(at, _)| *at);
        let last = times.take_while(|at| *at < self.recorded_start).last();
        last.map_or(Time::ZERO, |at| self.recorded_start.min(at + MAX_RECOVERY))
    }

    /// The next command to give now. An `expire` also waits until its program has a session.
    pub(crate) fn take_due(&mut self, world: &World, names: &Names) -> Option<Located<Command>> {
        loop {
            let mut expiries = self.expiries.iter().enumerate();
            let ready = expiries.find_map(|(index, expiry)| {
                let name = names.live_name(world, expires(&expiry.value)?);
                let session = names::live_session(world, name)?;
                (!self.expired.contains(&session)).then_some((index, session))
            });
            if let Some((index, session)) = ready {
                self.expired.push(session);
                return Some(self.expiries.remove(index));
            }
            let (_, command) = (self.due() <= world.now()).then(|| self.timed.pop_front())??;
            if expires(&command.value).is_none() {
                return Some(command);
            }
            self.expiries.push(command);
        }
    }

    /// A program is about to connect.
    pub(crate) fn start(&mut self, now: Time) {
        self.start.get_or_insert(now);
    }

    /// A program is about to send a request. Returns the faults that are meant for its reply.
    pub(crate) fn take_aimed(
        &mut self,
        now: Time,
        client: ClientId,
        names: &Names,
        request: &Request,
    ) -> Vec<Located<Command>> {
        let name = names.predecessor(client).unwrap_or(client);
        let aimed = self
            .counted
            .extract_if(.., |Counted { fault, passing, .. }| {
                if !hits(&fault.value, name, request) {
                    return false;
                }
                let is_due = *passing == 0;
                *passing = passing.saturating_sub(1);
                is_due
            });
        let aimed = aimed.map(|Counted { fault, met_at, .. }| {
            // If the request comes later than in the recording, so do the commands after it.
            if let (Some(start), Some(met_at)) = (&mut self.start, met_at) {
                *start = *start + now.since(*start + met_at.since(self.recorded_start));
            }
            Located {
                line: fault.line,
                value: aimed_at(fault.value, client),
            }
        });
        aimed.collect()
    }

    /// The commands that are still to be given.
    pub(crate) fn left(&self) -> impl Iterator<Item = &Command> {
        let timed = self.timed.iter().map(|(_, command)| &command.value);
        let expiries = self.expiries.iter().map(|command| &command.value);
        expiries
            .chain(timed)
            .chain(self.counted.iter().map(|counted| &counted.fault.value))
    }
}

/// The name in the comment of a successor's `connect`.
fn predecessor_in(line: &str) -> Option<ClientId> {
    ClientId::from_letter(line.rsplit_once(SUCCEEDS)?.1.parse().ok()?)
}

fn aimed_at(mut fault: Command, name: ClientId) -> Command {
    if let Command::Program { client, .. } = &mut fault {
        *client = name;
    }
    fault
}

fn hits(fault: &Command, program: ClientId, request: &Request) -> bool {
    matches!(fault, Command::Program { client, action } if *client == program && action.loses_reply_to(request))
}

/// Whether a command only copies a fault to a further session of a program. This run makes its own copies.
fn is_for_further_session(command: &Command) -> bool {
    let is_numbered = |client: &ClientId| client.position() >= ClientId::LIMIT;
    match command {
        Command::Cut { from, to, .. } | Command::Heal { from, to, .. } => [from, to]
            .into_iter()
            .any(|end| matches!(end, EndpointRef::Client(client) if is_numbered(client))),
        Command::ClientLatency { client, .. } => is_numbered(client),
        _ => false,
    }
}
