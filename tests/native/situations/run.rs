//! A run that keeps its own script, so that a broken promise comes with the lines that show it.

use std::fmt::Write;

use quorumscope_core::check::Monitor;
use quorumscope_core::ids::Endpoint;
use quorumscope_core::script::{self, Condition, Step};
use quorumscope_core::sim::World;
use quorumscope_core::time::{Duration, Time};

/// How long the ensemble may take for what must happen in the end. That is enough for several slow elections.
const LIMIT: Duration = Duration::from_secs(20);

/// A promise that was broken, with a script that fails for that reason.
#[derive(Debug)]
pub(super) struct Failure {
    pub(super) promise: &'static str,
    pub(super) script: String,
}

/// A promise, as a condition of the command language.
#[derive(Clone)]
struct Demand {
    promise: &'static str,
    text: String,
    condition: Condition,
}

impl Demand {
    fn new(promise: &'static str, text: &str) -> Self {
        let Ok(Some(Step::Expect(condition))) = script::parse_line(&format!("expect {text}"), 1)
        else {
            panic!("{text} is not a condition");
        };
        Self {
            promise,
            text: text.to_owned(),
            condition,
        }
    }
}

/// A world with its invariants. Situations share their beginning as clones of one run.
#[derive(Clone)]
pub(super) struct Run {
    pub(super) world: World,
    monitor: Monitor,
    pub(super) script: String,
    /// What must hold whenever a message has reached a client.
    always: Vec<Demand>,
}

impl Run {
    pub(super) fn new(header: String) -> Self {
        let (_, settings) = script::read(&header).unwrap();
        let mut world = World::new(settings);
        world.observe(false);
        Self {
            monitor: Monitor::new(&world),
            world,
            script: header,
            always: Vec::new(),
        }
    }

    pub(super) fn command(&mut self, line: &str) -> Result<(), Failure> {
        while self.step(self.world.now(), self.world.now())? {}
        self.note(line);
        let command = script::parse_command(line).unwrap();
        if script::execute(&mut self.world, &command).is_err() {
            return Err(self.failure("a client that has its session takes commands"));
        }
        self.monitor.after_command(&self.world);
        Ok(())
    }

    pub(super) fn wait(&mut self, time: Duration) -> Result<(), Failure> {
        let start = self.world.now();
        while self.step(start, start + time)? {}
        self.note(&format!("wait {time}"));
        Ok(())
    }

    /// Demands that a condition comes true.
    pub(super) fn until(&mut self, promise: &'static str, text: &str) -> Result<(), Failure> {
        let (start, demand) = (self.world.now(), Demand::new(promise, text));
        while !self.meets(&demand) && self.step(start, start + LIMIT)? {}
        self.note(&format!("until {text} within {LIMIT}"));
        if self.meets(&demand) {
            Ok(())
        } else {
            Err(self.failure(promise))
        }
    }

    /// Demands a condition from now on.
    pub(super) fn always(&mut self, promise: &'static str, text: &str) {
        self.always.push(Demand::new(promise, text));
    }

    /// Takes back what [`Self::always`] has demanded.
    pub(super) fn waive(&mut self, text: &str) {
        self.always.retain(|demand| demand.text != text);
    }

    pub(super) fn holds(&self, text: &str) -> bool {
        self.meets(&Demand::new("", text))
    }

    fn meets(&self, demand: &Demand) -> bool {
        script::holds(&demand.condition, &self.world)
    }

    /// Lets one event happen if it is due by `end`, and returns whether it was. The script has got as far as `start`.
    fn step(&mut self, start: Time, end: Time) -> Result<bool, Failure> {
        if self.world.step_until(end).is_none() {
            return Ok(false);
        }
        let arrived = self.world.arrived();
        let is_at_client = arrived.is_some_and(|message| matches!(message.to, Endpoint::Client(_)));
        self.monitor.after_event(&self.world);
        let (promise, text) = if let Some(violation) = self.monitor.violations().first() {
            let name = violation.invariant;
            (name, format!("not violated {name}"))
        } else if is_at_client
            && let Some(demand) = self.always.iter().find(|demand| !self.meets(demand))
        {
            (demand.promise, demand.text.clone())
        } else {
            return Ok(true);
        };
        let waited = self.world.now().since(start);
        self.note(&format!("wait {waited}\nexpect {text}"));
        Err(self.failure(promise))
    }

    fn note(&mut self, line: &str) {
        writeln!(self.script, "{line}").unwrap();
    }

    fn failure(&self, promise: &'static str) -> Failure {
        let script = self.script.clone();
        Failure { promise, script }
    }
}
