//! One random run.

use std::collections::{BTreeMap, BTreeSet};

use quorumscope_core::check::Monitor;
use quorumscope_core::client::Client;
use quorumscope_core::client::recipes::{Progress, Running};
use quorumscope_core::history::{Player, Recording, Timed};
use quorumscope_core::ids::{ClientId, Endpoint};
use quorumscope_core::script::{
    ClientAction, Command, Header, Located, Names, Script, Setting, Step, execute, holds,
    parse_command_with, parse_line_with,
};
use quorumscope_core::server::Server;
use quorumscope_core::sim::World;
use quorumscope_core::spec::Ability;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::digest_of;
use quorumscope_core::view::{Scope, View};
use quorumscope_core::zookeeper::Request;

use super::clients::recipes::Followers;
use super::dice::Dice;
use super::faults::adversary::Adversary;
use super::faults::incidents::Incidents;
use super::recovery::calm;
use super::recovery::excuses::{Elections, Excuse, outsider_prevents_repair};
use super::recovery::{endurance, majority, procedures};
use super::requests::Requests;
use super::subset::Subset;
use super::{Finding, Options, Outcome, Tally, plan, quiet, small};

/// Whether a Raft trace can describe a command.
type IsTraceable = fn(&Command) -> bool;

/// A run while it is made: the world, what watches it, and what was done to it.
pub(crate) struct Trial {
    pub(crate) world: World,
    pub(crate) monitor: Monitor,
    pub(crate) elections: Elections,
    /// When a server last took in a frame of each client.
    pub(crate) contacts: BTreeMap<ClientId, Time>,
    /// The causes for which a demand has failed so far.
    pub(crate) excuses: BTreeSet<Excuse>,
    recording: Recording,
    tally: Tally,
    /// Whether each server led after the event before.
    led: Vec<bool>,
    /// In a run for a Raft trace, the commands that fail this test are refused.
    is_traceable: Option<IsTraceable>,
    requests: Option<Requests>,
    /// Whether each new leader gets a request. Without a no-op, the recovery would otherwise wait for one.
    prompts_leaders: bool,
}

/// Runs one seed.
///
/// # Panics
/// If a name in [`Options::off`] is no rule's.
pub fn run_seed(seed: u64, options: &Options) -> Outcome {
    let (trial, end) = run_whole(seed, options);
    let header = trial.recording.header.clone();
    let mut outcome = trial.outcome(seed, end.err());
    if outcome.finding.is_none() && has_quiet_run(&header) {
        let quiet = quiet::run(header).outcome(seed, None);
        // The seed still counts as one run.
        outcome.tally.add(&Tally {
            runs: 0,
            undecided: 0,
            ..quiet.tally
        });
        outcome.finding = quiet.finding;
    }
    outcome
}

fn has_quiet_run(header: &Header) -> bool {
    header.seed % 2 == 1 && header.protocol.has(Ability::Znodes)
}

/// The commands of one seed's run, for tests that replay it.
pub fn record_seed(seed: u64, options: &Options) -> Recording {
    run_whole(seed, options).0.recording
}

/// One seed's run as a script. A finding of its quiet run has a script of its own.
pub fn script_of_seed(seed: u64, options: &Options) -> String {
    let (mut trial, end) = run_whole(seed, options);
    trial.settle();
    trial.script(end.err().map(|failed| *failed.demand))
}

fn run_whole(seed: u64, options: &Options) -> (Trial, Result<(), calm::Failed>) {
    let (mut trial, mut end) = run(seed, options, None);
    if trial.is_safe() && end.is_ok() && !is_beyond_repair(&mut trial) {
        end = procedures::operate(&mut trial);
    }
    (trial, end)
}

/// Runs one seed without changes of members, and with only the commands that a Raft trace can describe. Returns the
/// commands and the time at which the run has ended.
///
/// # Panics
/// If a name in [`Options::off`] is no rule's.
pub fn record_for_trace(
    seed: u64,
    options: &Options,
    is_traceable: IsTraceable,
) -> (Recording, Time) {
    let (trial, _) = run(seed, options, Some(is_traceable));
    (trial.recording, trial.world.now())
}

fn run(
    seed: u64,
    options: &Options,
    is_traceable: Option<IsTraceable>,
) -> (Trial, Result<(), calm::Failed>) {
    let is_traced = is_traceable.is_some();
    let mut dice = Dice::new(seed);
    // With the defaults, a trace would hardly ever have a snapshot.
    let mut header = if plan::has_defaults(seed, options.protocol) && !is_traced {
        plan::default_header(seed, options, &mut dice)
    } else {
        plan::header(seed, options, &mut dice)
    };
    header.settings.extend(&options.settings);
    for setting in header.settings.iter_mut().filter(|_| is_traced) {
        match setting {
            Setting::Reconfig(is_allowed) => *is_allowed = false,
            // Without new members, only a short log makes a server need a snapshot.
            Setting::SnapshotEvery(entries @ 0) => *entries = 8,
            _ => {}
        }
    }
    if !header.protocol.has(Ability::Znodes) {
        return small::run(header, options.duration);
    }
    let clocks = plan::Clocks::of(&header);
    let mut trial = Trial::new(header);
    trial.is_traceable = is_traceable;
    trial.add_requests(options.duration);
    let followers = Followers::new(seed);
    let incidents = Incidents::new(seed);
    let mut adversary = Adversary::new(options.protocol, clocks, followers, incidents, &mut dice);
    if let Some(mut subset) = Subset::new(seed) {
        adversary.specialise(&mut subset);
    }
    adversary.torment(&mut trial, &mut dice, options.duration);
    trial.prompts_leaders = !trial.world.settings().raft.algorithm.no_op;
    let mut end = Ok(());
    // A trace has only the recovery, because none of its rules judges liveness.
    if trial.is_safe() && !is_traced {
        end = majority::outlast(&mut trial);
    }
    if trial.is_safe() && end.is_ok() {
        end = calm::recover(&mut trial);
    }
    if trial.is_safe() && end.is_ok() && !is_traced && !is_beyond_repair(&mut trial) {
        end = endurance::endure(&mut trial, seed);
    }
    (trial, end)
}

/// Whether the later phases must be left out, because the cluster is not healthy. Such a run counts as excused.
fn is_beyond_repair(trial: &mut Trial) -> bool {
    let is_disrupted = outsider_prevents_repair(trial);
    (trial.excuses).extend(is_disrupted.then_some(Excuse::DisruptiveServer));
    is_disrupted
}

impl Trial {
    pub(crate) fn new(header: Header) -> Self {
        let settings = header
            .world()
            .expect("the names of rules were checked before");
        let mut world = World::new(settings);
        world.observe(false);
        Self {
            monitor: Monitor::new(&world),
            led: vec![false; world.nodes().len()],
            world,
            elections: Elections::default(),
            contacts: BTreeMap::new(),
            excuses: BTreeSet::new(),
            recording: Recording {
                header,
                commands: Vec::new(),
            },
            tally: Tally::default(),
            is_traceable: None,
            requests: None,
            prompts_leaders: false,
        }
    }

    /// Whether no invariant was violated.
    pub(crate) fn is_safe(&self) -> bool {
        self.monitor.violations().is_empty()
    }

    /// Mixes direct writes into the faults, which last for `duration`.
    pub(super) fn add_requests(&mut self, duration: Duration) {
        self.requests = Requests::new(&self.world, duration);
    }

    /// Lets the next event or request happen, if it is due by `until`; else it is `until`.
    pub(crate) fn event(&mut self, until: Time) -> bool {
        if self.prompts_leaders && self.prompt_leader() {
            return true;
        }
        let due = self.requests.as_ref().and_then(Requests::due);
        let Some(due) = due.filter(|due| *due < until) else {
            return self.step(until);
        };
        if !self.step(due)
            && let Some(line) = (self.requests.as_mut()).and_then(|own| own.take(&self.world))
        {
            self.order(&line);
        }
        true
    }

    /// Gives a request to a leader that has no entry of its own term. Returns whether a leader took it.
    fn prompt_leader(&mut self) -> bool {
        let mut replicas = self
            .world
            .nodes()
            .iter()
            .filter_map(|node| node.server()?.raft());
        let idle = replicas.find(|replica| {
            self.world.leads(replica.id()) && replica.log().last_term() < replica.term()
        });
        let line = idle.map(|leader| format!("request {}", leader.id()));
        line.is_some_and(|line| self.order(&line))
    }

    fn step(&mut self, until: Time) -> bool {
        if self.world.step_until(until).is_none() {
            return false;
        }
        self.monitor.after_event(&self.world);
        self.tally.events += 1;
        self.note_elections();
        if let Some(Endpoint::Client(client)) = self.world.arrived().map(|message| message.from) {
            self.contacts.insert(client, self.world.now());
        }
        true
    }

    /// Lets so much time pass, or less if an invariant is violated.
    pub(crate) fn pass(&mut self, duration: Duration) {
        let end = self.world.now() + duration;
        while self.is_safe() && self.event(end) {}
    }

    /// Lets everything happen that is due now.
    fn settle(&mut self) {
        while self.step(self.world.now()) {}
    }

    fn note_elections(&mut self) {
        let Some(touched) = self.world.touched() else {
            return;
        };
        self.elections.note(&self.world, touched.server);
        let leads = self.world.leads(touched.server);
        if self.led.len() <= touched.server.position() {
            self.led.resize(self.world.nodes().len(), false);
        }
        let led = std::mem::replace(&mut self.led[touched.server.position()], leads);
        self.tally.leaders += u64::from(leads && !led);
    }

    /// Carries out a command after everything that is due now, as a player of the recording will;
    /// whether the cluster could.
    pub(crate) fn command(&mut self, command: &Command) -> bool {
        self.settle();
        if self
            .is_traceable
            .is_some_and(|is_traceable| !is_traceable(command))
        {
            return false;
        }
        let Ok(command) = execute(&mut self.world, command) else {
            return false;
        };
        self.monitor.after_command(&self.world);
        self.tally.commands += 1;
        let at = self.world.now();
        self.recording.commands.push(Timed { at, command });
        true
    }

    /// The same, with the command as a line of the language.
    pub(crate) fn order(&mut self, line: &str) -> bool {
        let names = Names::for_grammar(self.world.settings().protocol);
        self.command(&parse_command_with(line, &names).expect("the line is well formed"))
    }

    /// Whether a client has been told to close since it was last started.
    pub(crate) fn has_ordered_close(&self, client: ClientId) -> bool {
        let mut commands = self.recording.commands.iter().rev();
        let last = commands.find_map(|timed| match &timed.command {
            Command::Client { client: of, action } if *of == client => match action {
                ClientAction::Close => Some(true),
                ClientAction::Open { .. } | ClientAction::Kill => Some(false),
                _ => None,
            },
            _ => None,
        });
        last.unwrap_or(false)
    }

    /// Whether a condition of the language holds now.
    pub(crate) fn holds(&self, condition: &str) -> bool {
        let names = Names::for_grammar(self.world.settings().protocol);
        let step = parse_line_with(&format!("expect {condition}"), 1, &names);
        let step = step.expect("the condition is well formed");
        matches!(step, Some(Step::Expect(condition)) if holds(&condition, &self.world))
    }

    pub(crate) fn outcome(mut self, seed: u64, failed: Option<calm::Failed>) -> Outcome {
        self.settle();
        if self.is_safe() {
            self.monitor.at_end(&self.world);
        }
        self.tally.runs = 1;
        self.tally.undecided = self.monitor.is_undecided().into();
        self.tally.excused = (!self.excuses.is_empty()).into();
        self.tally.simulated = self.world.now().since(Time::ZERO);
        self.tally.entries = self
            .world
            .nodes()
            .iter()
            .map(|node| match node.server().and_then(Server::zab) {
                Some(replica) => replica.log().len() as u64,
                None => self.world.outline(node.id()).map_or(0, |it| it.committed),
            })
            .max()
            .unwrap_or(0);
        for call in self.monitor.history().calls() {
            let is_read = matches!(call.request, Some(Request::Linearizable(_)));
            let is_answered = call.reply().is_some();
            self.tally.answers += u64::from(is_answered);
            self.tally.reads += u64::from(is_answered && is_read);
        }
        if !self.world.settings().protocol.has(Ability::Znodes) {
            // These clients finish their requests in order, so the number of the last answered one is the count.
            for client in View::of(&self.world, &Scope::default()).clients {
                let last = client.operations.iter().rfind(|it| it.answered.is_some());
                self.tally.answers += last.map_or(0, |it| it.number);
            }
        }
        self.tally.recipes = self.count_recipes();
        let tally = self.tally;
        let violation = self.monitor.violations().first().cloned();
        let finding = match (violation, failed) {
            (Some(violation), _) => Some(Finding {
                seed,
                property: violation.invariant.to_owned(),
                time: violation.time,
                what: violation.what,
                script: self.script(None),
            }),
            (None, Some(failed)) => Some(Finding {
                seed,
                property: "liveness".to_owned(),
                time: self.world.now(),
                what: format!("{}, but {}", failed.premise, failed.what),
                script: self.script(Some(*failed.demand)),
            }),
            (None, None) => None,
        };
        Outcome {
            tally,
            finding,
            excuses: self.excuses,
        }
    }

    /// Those that still run and have what they are for, or have come to their end.
    fn count_recipes(&self) -> u64 {
        let clients = self.world.clients().map(|(_, node)| node.process());
        let all = clients.flat_map(Client::recipes);
        let well = |it: &&Running| matches!(it.progress(), Progress::Holds | Progress::Done);
        all.filter(well).count() as u64
    }

    /// The run as a script, with what it demands before its end.
    fn script(&mut self, demand: Option<Step>) -> String {
        let mut script: Script = self
            .recording
            .script(self.world.now(), digest_of(&self.world));
        let end = script.steps.pop();
        script
            .steps
            .extend(demand.map(|value| Located { line: 0, value }));
        script.steps.extend(end);
        script.to_string()
    }
}

/// Whether a script shows, in a player, what was found.
pub fn shows(finding: &Finding) -> bool {
    let Ok(mut player) = Player::open(&finding.script) else {
        return false;
    };
    player.run_to_end(None, |_| {});
    let view = player.view(&Scope {
        log: (1, 0),
        details: false,
    });
    let violated = view.violations.first().is_some_and(|violation| {
        (violation.invariant, violation.time) == (finding.property.as_str(), finding.time)
    });
    violated || (finding.property == "liveness" && !player.failures().is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;
    use quorumscope_core::machine::Protocol;

    /// Tries a random command at each of many random moments. Returns how many were refused.
    fn refused(protocol: Protocol, seed: u64) -> usize {
        let options = Options {
            protocol,
            duration: Duration::from_secs(2),
            ..Options::default()
        };
        let (trial, _) = run(seed, &options, None);
        let Recording { header, commands } = &trial.recording;
        let mut world = World::new(header.world().unwrap());
        let mut dice = Dice::new(seed);
        let mut refused = 0;
        for Timed { at, command } in commands {
            while world.step_until(*at).is_some() {}
            let mut other = world.clone();
            let tried = &commands[dice.below(commands.len() as u64) as usize].command;
            if execute(&mut other, tried).is_err() {
                assert_eq!(other.digest(), world.digest(), "{seed}: {tried} at {at}");
                refused += 1;
            }
            execute(&mut world, command).unwrap();
        }
        refused
    }

    #[test]
    fn a_command_that_is_refused_changes_nothing() {
        for protocol in [Protocol::Raft, Protocol::Zab] {
            let (runs, least) = sample::size((1, 20), (4, 100));
            let refused: usize = (0..runs).map(|seed| refused(protocol, seed)).sum();
            assert!(refused > least, "{refused}");
        }
    }
}
