//! Gives the commands of one branch again on another: without an undone act, or in another cluster.
//!
//! Another cluster may be slower, for example to elect its leader. A command waits for such a cluster, and the later
//! commands keep their distance from that command.

use std::mem::discriminant;

use super::act::Origin;
use super::branch::{Branch, Moved};
use crate::script::limits::UNTIL_LIMIT;
use crate::script::{self, Command, EndpointRef, Refused, execute};
use crate::sim::{Impossible, World};
use crate::time::{Duration, Time};

/// A command to be repeated, as it was asked for.
pub(super) struct Repeat {
    pub(super) at: Time,
    pub(super) command: Command,
    is_readers: bool,
    /// The place of its act's first command.
    act: usize,
    target: Target,
}

enum Target {
    /// The same cluster, in which the command must strike the same servers as in this recorded form.
    Same(Command),
    /// Another cluster than the one that it was given in.
    Other(Origin),
}

impl Repeat {
    /// The command to give in `world`, which began with `founders` servers, or why there is none.
    fn wording(&self, world: &World, founders: u16) -> Result<Command, String> {
        match &self.target {
            Target::Other(origin) => (origin.adapt(&self.command, world, founders))
                .map_err(|unmatched| unmatched.to_string()),
            // A request is meant for the leader, whichever server that is without the undone act.
            Target::Same(Command::DirectWrite { .. } | Command::NamedWrite { .. }) => {
                Ok(self.command.clone())
            }
            // The reader's own words stay where they do the same, because a later variation needs them.
            Target::Same(recorded) => {
                let is_same = self.command == *recorded
                    || execute(&mut world.clone(), &self.command).is_ok_and(|done| {
                        without_clients(done) == without_clients(recorded.clone())
                    });
                Ok(if is_same { &self.command } else { recorded }.clone())
            }
        }
    }

    /// The first instant from now on at which the cluster accepts the command, unless an `until` would have timed out
    /// by then.
    fn ready_at(&self, origin: Origin, world: &World, founders: u16) -> Option<Time> {
        let (mut trial, limit) = (world.clone(), world.now() + UNTIL_LIMIT);
        trial.observe(false);
        loop {
            if !origin.awaits_leader(&trial) {
                let command = self.wording(&trial, founders).ok()?;
                // A refused command leaves the trial as it was.
                match execute(&mut trial, &command) {
                    Ok(_) => return Some(trial.now()),
                    Err(refusal) if may_pass(&refusal) => {}
                    Err(_) => return None,
                }
            }
            trial.step_until(limit)?;
            // A command runs after all events of its instant.
            while trial.step_until(trial.now()).is_some() {}
        }
    }
}

/// Whether the reason for a refusal can go away while the cluster runs undisturbed.
const fn may_pass(refusal: &Refused) -> bool {
    matches!(
        refusal,
        Refused::Never(script::Impossible::NoLeader)
            | Refused::NotNow(
                Impossible::NoLeader
                    | Impossible::NotAsked { .. }
                    | Impossible::NothingToSnapshot { .. }
                    | Impossible::MayHoldUncommitted(_)
                    | Impossible::NoSessionToTakeOver(_)
                    | Impossible::Reconfigure { .. }
                    | Impossible::ReconfigureEnsemble { .. }
                    | Impossible::Transfer(_)
                    | Impossible::Forget(_)
            )
    )
}

/// An undone act may have started a client that a named partition has taken along.
fn without_clients(mut command: Command) -> Command {
    if let Command::Partition { groups } = &mut command {
        for group in groups {
            group.retain(|end| matches!(end, EndpointRef::Server(_)));
        }
    }
    command
}

impl Branch {
    /// The commands from `first` on, for another cluster or for the same.
    pub(super) fn repeats(&self, first: usize, is_elsewhere: bool) -> Vec<Repeat> {
        let commands = self.recording.commands.iter().enumerate().skip(first);
        let repeats = commands.map(|(place, timed)| Repeat {
            at: timed.at,
            command: self.meant(place).unwrap_or_else(|| timed.command.clone()),
            is_readers: self.executions[place].is_readers,
            act: self.act_at(place).start,
            target: if is_elsewhere {
                Target::Other(self.origin(place))
            } else {
                Target::Same(timed.command.clone())
            },
        });
        repeats.collect()
    }

    /// Gives the commands, and runs on to `end`. Returns a sentence for each refused command, and the instant of this
    /// branch that corresponds to `now`.
    pub(super) fn repeat(
        &mut self,
        commands: Vec<Repeat>,
        now: Time,
        end: Time,
    ) -> (Vec<String>, Time) {
        let (mut refused, mut delay, mut place) = (Vec::new(), Duration::ZERO, now);
        let (mut last_act, mut hopeless) = (None, None);
        for repeat in commands {
            self.reach(repeat.at + delay);
            // A burst of requests to a cluster without a majority must not search ahead once for each request.
            let kind = Some(discriminant(&repeat.command));
            match self.give(&repeat, hopeless != kind) {
                Ok(()) => {
                    let continues = last_act.replace(repeat.act) == Some(repeat.act);
                    self.attribute_last(repeat.is_readers, continues);
                    (delay, hopeless) = (self.frontier.now().since(repeat.at), None);
                }
                Err(why) => {
                    let at = repeat.at + delay;
                    refused.push(format!("at {at} {}: {why}", repeat.command));
                    // Such a request does not search ahead, so its refusal says nothing about the next request.
                    if !matches!(repeat.target, Target::Other(origin) if origin.is_in_minority()) {
                        hopeless = kind;
                    }
                }
            }
            if repeat.at <= now {
                place = now + delay;
            }
        }
        self.reach(end + delay);
        (refused, place)
    }

    /// Gives a command now, or else as soon as the cluster is ready for it if it `may_wait`.
    fn give(&mut self, repeat: &Repeat, may_wait: bool) -> Result<(), String> {
        let founders = self.recording.header.servers;
        let attempt = |branch: &mut Self| {
            let command = repeat.wording(&branch.frontier.cursor.world, founders)?;
            (branch.act(&command).map(drop)).map_err(|why| why.to_string())
        };
        let origin = match repeat.target {
            Target::Other(origin) if may_wait => origin,
            _ => return attempt(self),
        };
        if !origin.awaits_leader(&self.frontier.cursor.world) && attempt(self).is_ok() {
            return Ok(());
        }
        if let Some(ready) = repeat.ready_at(origin, &self.frontier.cursor.world, founders) {
            self.reach(ready);
        }
        attempt(self)
    }

    fn reach(&mut self, until: Time) {
        while matches!(self.go_on(until), Moved::On | Moved::Violation) {}
    }

    /// Whether each command of this branch repeats one of `earlier`, in their order.
    pub(super) fn only_repeats(&self, earlier: &Self) -> bool {
        let (mut originals, mut delay) = (earlier.repeats(0, true).into_iter(), Duration::ZERO);
        self.repeats(0, true).iter().all(|own| {
            let original = originals.find(|original| {
                let due = original.at + delay;
                // A repeated command may name other servers. It keeps its time, unless it has waited.
                let has_waited = matches!(original.target, Target::Other(origin)
                    if own.at > due && origin.may_become(&original.command, &own.command));
                let is_alike = discriminant(&own.command) == discriminant(&original.command);
                own.at == due && is_alike || has_waited
            });
            if let Some(original) = &original {
                delay = own.at.since(original.at);
            }
            original.is_some()
        })
    }
}
