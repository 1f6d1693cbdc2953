//! One future of a run, and how it grows.

use std::collections::BTreeMap;

use serde::Serialize;

use super::cursor::{Cursor, Frontier};
use super::goal::Watches;
use super::keyframes::Keyframes;
use super::program::{Note, Program, Waiting, Want};
use super::recording::{BEHAVIOUR, Recording, Timed};
use super::release::Replay;
use super::tape::{MarkKind, Tape};
use crate::check::Violation;
use crate::digest::Digest;
use crate::explain::Explain;
use crate::gist::FactKind;
use crate::ids::EventId;
use crate::script::{ClientAction, Command, Deck, Header, Located, Refused, Split, Step, warning};
use crate::sim::health::{Side, leader_of};
use crate::sim::{Record, World};
use crate::time::Time;
use crate::view::digest_of;
use crate::view::story::record::{Execution, Journal, Moments, Outcomes, Scene};

/// The name of a run's first branch, until the reader gives it another.
pub(super) const FIRST_NAME: &str = "main";

/// A branch, for a list of them.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct BranchView {
    /// Its number, from 0.
    pub id: u32,
    /// Its name.
    pub name: String,
    /// The branch it left, and when.
    pub from: Option<(u32, Time)>,
    /// How far it goes.
    pub end: Time,
    /// Whether it is the one being looked at.
    pub current: bool,
}

/// What came of an attempt to go on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Moved {
    /// An event happened or a command was carried out.
    On,
    /// An invariant broke.
    Violation,
    /// Nothing more is due; it is as late as it may become.
    Idle,
    /// The script waits for the reader.
    Waits,
    /// The script has come to its end.
    Ended,
}

/// One future of a run. `frontier` is its end; everything up to there is recorded.
#[derive(Clone, Debug)]
pub(super) struct Branch {
    pub(super) name: String,
    pub(super) from: Option<(u32, Time)>,
    /// Whether the reader has removed it. It keeps its number, so that it can be restored.
    pub(super) is_removed: bool,
    /// The title of the run, and the steps of this branch that its lecture skips or rewords.
    pub(super) deck: Deck,
    pub(super) recording: Recording,
    /// Commands by their place in the recording, as they were asked for, where they named the leader.
    pub(super) asked: BTreeMap<usize, Command>,
    /// One for each command of the recording.
    pub(super) executions: Vec<Execution>,
    /// The bytes that the words `size` of each command stand for, as far as they have been counted.
    pub(super) sizes: Vec<usize>,
    /// How many commands of the recording are those of the branch that it left.
    pub(super) inherited: usize,
    /// The last event that had happened when it left.
    pub(super) born: EventId,
    pub(super) frontier: Frontier,
    pub(super) keyframes: Keyframes,
    pub(super) journal: Journal,
    pub(super) moments: Moments,
    pub(super) outcomes: Outcomes,
    pub(super) tape: Tape,
    pub(super) notes: Vec<Note>,
    /// The notes that the reader has typed with `say`. No replay brings them back.
    pub(super) said: Vec<(Time, String)>,
    pub(super) warnings: Vec<Located<String>>,
    pub(super) program: Program,
    /// What the script waits for.
    pub(super) waiting: Option<Waiting>,
    /// How the run compared with the digest at the end of its script.
    pub(super) replay: Option<Replay>,
    /// The invariants for whose violation the run did not halt.
    pub(super) expected: Vec<&'static str>,
    pub(super) goals: Watches,
}

impl Branch {
    /// The first branch: a cluster that has just started.
    pub(super) fn new(header: Header, world: World, program: Program) -> Self {
        let mut frontier = Frontier::new(world);
        let records = frontier.cursor.world.take_records();
        let (mut journal, mut moments) = (Journal::default(), Moments::default());
        let outcomes = Outcomes::at_start(&Scene {
            world: &frontier.cursor.world,
            history: frontier.monitor.history(),
            records: &records,
            journal: &journal,
            moments: &moments,
            last_act: None,
        });
        for record in records {
            moments.hear(&record);
            journal.push(record.event, record);
        }
        Self {
            name: FIRST_NAME.into(),
            from: None,
            is_removed: false,
            deck: Deck::default(),
            recording: Recording {
                header,
                commands: Vec::new(),
            },
            asked: BTreeMap::new(),
            executions: Vec::new(),
            sizes: Vec::new(),
            inherited: 0,
            born: EventId::new(0),
            keyframes: Keyframes::new(frontier.clone()),
            frontier,
            journal,
            moments,
            outcomes,
            tape: Tape::default(),
            notes: Vec::new(),
            said: Vec::new(),
            warnings: Vec::new(),
            program,
            waiting: None,
            replay: None,
            expected: Vec::new(),
            goals: Watches::default(),
        }
    }

    /// A branch that shares this one's past up to `place`, and has no script to follow.
    pub(super) fn fork(&self, own_id: u32, place: &Cursor, name: String) -> Self {
        let moves = place.moves;
        let mut frontier = self.keyframes.before_move(moves).clone();
        frontier.cursor.world.observe(false);
        frontier.replay_to(&self.recording.commands, moves);
        // Nothing more is due by then: the reader was there.
        frontier.event(place.world.now());
        frontier.cursor.world.observe(true);
        let (now, commands) = (frontier.now(), frontier.cursor.commands);
        // A step that ends at this instant may tell of a command that the new branch lacks.
        let next = self.recording.commands.get(commands);
        let shares_instant = next.map_or(self.program.is_finished(), |next| next.at > now);
        Self {
            name,
            from: Some((own_id, now)),
            is_removed: false,
            deck: (self.deck).filtered(|time| time < now || time == now && shares_instant),
            recording: Recording {
                header: self.recording.header.clone(),
                commands: self.recording.commands[..commands].to_vec(),
            },
            asked: self
                .asked
                .range(..commands)
                .map(|(place, asked)| (*place, asked.clone()))
                .collect(),
            executions: self.executions[..commands].to_vec(),
            sizes: Vec::new(),
            inherited: commands,
            born: frontier.cursor.world.event(),
            keyframes: self.keyframes.up_to(moves),
            journal: self.journal.up_to(frontier.cursor.world.event()),
            moments: self.moments.up_to(frontier.cursor.world.event(), now),
            outcomes: self.outcomes.up_to(frontier.cursor.world.event()),
            tape: self.tape.up_to(now),
            notes: self
                .notes
                .iter()
                .filter(|note| note.time <= now)
                .cloned()
                .collect(),
            said: (self.said.iter().filter(|(time, _)| *time <= now).cloned()).collect(),
            program: Program::empty(),
            warnings: self.warnings.clone(),
            waiting: None,
            replay: None,
            expected: self
                .expected
                .iter()
                .copied()
                .filter(|invariant| frontier.monitor.first_breach(invariant).is_some())
                .collect(),
            goals: self.goals.fork(frontier.seen()),
            frontier,
        }
    }

    /// The next thing happens, if it is due by `until`: an event, or a step of the script.
    #[inline]
    pub(super) fn go_on(&mut self, until: Time) -> Moved {
        if self.goals.is_empty() {
            self.move_once(until)
        } else {
            self.move_toward_goals(until)
        }
    }

    /// Kept out of line, so that a run without a task does not pay for it at each event.
    #[inline(never)]
    fn move_toward_goals(&mut self, until: Time) -> Moved {
        // A goal with a span can be reached at an instant without an event.
        let Some(ripe) = self
            .goals
            .ripens(self.frontier.now())
            .filter(|at| *at <= until)
        else {
            return self.move_once(until);
        };
        let moved = self.move_once(ripe);
        self.goals.look(self.frontier.seen());
        if moved == Moved::Idle {
            Moved::On
        } else {
            moved
        }
    }

    fn move_once(&mut self, until: Time) -> Moved {
        if self.waiting.is_some() {
            return Moved::Waits;
        }
        loop {
            let now = self.frontier.now();
            match self.program.want(&self.frontier) {
                Want::Time(at) | Want::Event(at) => {
                    if self.frontier.event(until.min(at)) {
                        return self.take_in();
                    }
                    if at > until {
                        return Moved::Idle;
                    }
                }
                Want::Nothing => {
                    // While all servers are down, a step has no event, and must not run to the end of time.
                    let happened = if until == Time::MAX {
                        self.frontier.next_event()
                    } else {
                        self.frontier.event(until)
                    };
                    return if happened {
                        self.take_in()
                    } else {
                        Moved::Idle
                    };
                }
                // What is due at this instant comes before a command or the end.
                Want::Do(_) | Want::End(_) if self.frontier.event(now) => return self.take_in(),
                Want::Do(command) => return self.do_step(now, &command),
                Want::Say(note) => {
                    self.tape.mark(now, MarkKind::Note);
                    self.notes.push(note);
                    self.program.done(now);
                }
                Want::Wait(waiting) => {
                    self.waiting = Some(waiting);
                    return Moved::Waits;
                }
                Want::End(digest) => {
                    if let Some(recorded) = digest {
                        self.verify(recorded);
                    }
                    self.program.done(now);
                    return self.conclude();
                }
            }
        }
    }

    /// Compares the end of a recording with its digest. A mismatch is a failure only if no other release explains it.
    fn verify(&mut self, recorded: Digest) {
        let world = &self.frontier.cursor.world;
        let behaviour = self.recording.header.behaviour.unwrap_or(BEHAVIOUR);
        let replay = Replay::compare(behaviour, recorded, world);
        self.replay = Some(replay);
        if replay == Replay::Changed && behaviour == BEHAVIOUR {
            let what = format!(
                "the run ends in another state ({}) than when it was recorded ({recorded}). \
                 If you have edited the recording, remove its digest",
                digest_of(world)
            );
            self.program.fail(world.now(), what);
        }
    }

    /// The run is over: what can only be judged as a whole is judged now.
    pub(super) fn conclude(&mut self) -> Moved {
        let Frontier { cursor, monitor } = &mut self.frontier;
        if monitor.at_end(&cursor.world) && self.take_in_violations() {
            return Moved::Violation;
        }
        Moved::Ended
    }

    /// Carries out what the script does before its first words.
    pub(super) fn set_up(&mut self) {
        loop {
            let now = self.frontier.now();
            let moved = match self.program.want(&self.frontier) {
                Want::Time(at) | Want::Event(at) => {
                    if self.frontier.event(at) {
                        self.take_in()
                    } else {
                        Moved::On
                    }
                }
                Want::Do(_) if self.frontier.event(now) => self.take_in(),
                Want::Do(command) => self.do_step(now, &command),
                Want::Say(_) | Want::Wait(_) | Want::End(_) | Want::Nothing => return,
            };
            if moved != Moved::On {
                return;
            }
        }
    }

    /// Keeps warnings about a line of the script, or about a command of the reader if `line` is 0.
    pub(super) fn warn(&mut self, line: u32, warnings: impl IntoIterator<Item = String>) {
        let warnings = warnings.into_iter().map(|value| Located { line, value });
        self.warnings.extend(warnings);
    }

    fn do_step(&mut self, now: Time, command: &Command) -> Moved {
        let warning = warning(&self.frontier.cursor.world, command);
        let done = self.act(command);
        match &done {
            Ok(_) => self.warn(self.program.line(), warning),
            Err(refused) => self.program.fail(now, refused.to_string()),
        }
        self.program.done(now);
        if done.is_ok() && self.halts() {
            Moved::Violation
        } else {
            Moved::On
        }
    }

    /// Carries out a command now, after everything that is due at this instant.
    pub(super) fn act(&mut self, command: &Command) -> Result<Command, Refused> {
        self.settle();
        let at = self.frontier.now();
        let (moves, before) = (
            self.frontier.cursor.moves,
            self.frontier.cursor.world.event(),
        );
        let world = &self.frontier.cursor.world;
        let (leader, servers) = (leader_of(world), world.servers());
        let split = match command {
            Command::Partition { groups } => Split::listed_as(groups, world),
            _ => None,
        };
        let done = self.frontier.command(command)?;
        // A recording does not mark its acts, but these two lines at one instant only make sense together.
        let continues =
            matches!(done, Command::Reconfigure { .. })
                && self.recording.commands.last().is_some_and(|last| {
                    last.at == at && matches!(last.command, Command::Add { .. })
                });
        let world = &self.frontier.cursor.world;
        let side = match done {
            Command::DirectWrite { server } | Command::NamedWrite { server, .. } => {
                (server.resolve(leader).ok()).and_then(|server| Side::of(world, server))
            }
            _ => None,
        };
        let client = match done {
            Command::Client {
                client,
                action: ClientAction::Request(_),
            } => Some(client),
            Command::Client {
                client,
                action: ClientAction::Close,
            } if world.client(client).is_some() => Some(client),
            Command::Call { client, ref call } if !crate::file_server::language::owns(call) => {
                Some(client)
            }
            _ => None,
        };
        self.executions.push(Execution {
            operation: client.and_then(|client| Some((client, world.latest_operation(client)?))),
            is_delayed: client.is_some_and(|client| world.is_client_paused(client)),
            moves,
            before,
            last: self.frontier.cursor.world.event(),
            is_readers: false,
            continues,
            leader,
            servers,
            split,
            side,
        });
        if done != *command {
            let place = self.recording.commands.len();
            self.asked.insert(place, command.clone());
        }
        self.recording.commands.push(Timed {
            at,
            command: done.clone(),
        });
        self.take_in();
        Ok(done)
    }

    /// Notes whether the reader gave the last command, and whether it is one act with the command before it.
    pub(super) fn attribute_last(&mut self, is_readers: bool, continues: bool) {
        if let Some(execution) = self.executions.last_mut() {
            execution.is_readers = is_readers;
            execution.continues |= continues;
        }
    }

    /// Lets everything happen that is due at this instant.
    pub(super) fn settle(&mut self) {
        while self.frontier.event(self.frontier.now()) {
            self.take_in();
        }
    }

    /// Keeps what has just happened.
    fn take_in(&mut self) -> Moved {
        // Most events of a cluster at rest have no record.
        if !self.frontier.cursor.world.records().is_empty() {
            let records = self.frontier.cursor.world.take_records();
            self.outcomes.hear(&Scene {
                world: &self.frontier.cursor.world,
                history: self.frontier.monitor.history(),
                records: &records,
                journal: &self.journal,
                moments: &self.moments,
                last_act: self.executions.last().map(|execution| execution.last),
            });
            for record in &records {
                self.tape.note(record);
                self.keep_for_story(record);
            }
            for record in records {
                self.journal.push(record.event, record);
            }
        }
        self.keyframes.offer(&self.frontier);
        if !self.goals.is_empty() {
            self.goals.look(self.frontier.seen());
        }
        if self.take_in_violations() {
            Moved::Violation
        } else {
            Moved::On
        }
    }

    /// The story tells a watch event together with the write that has fired it.
    fn keep_for_story(&mut self, record: &Record) {
        if self.moments.hear(record)
            && record.fact.gist().kind == FactKind::Notification
            && let Some(cause) = record.cause
        {
            let records = self.journal.of(cause);
            for change in records.filter(|change| change.fact.gist().kind == FactKind::Effect) {
                self.moments.insert(change);
            }
        }
    }

    /// What was done, as it was asked for.
    pub(super) fn asked(&self, place: usize) -> Option<&Command> {
        let recorded = self.recording.commands.get(place)?;
        Some(self.asked.get(&place).unwrap_or(&recorded.command))
    }

    /// Tells again what was told after the event `after`, or all.
    pub(super) fn retell(&self, after: Option<EventId>, mut hear: impl FnMut(Vec<Record>)) {
        let known = after.unwrap_or(EventId::new(0));
        let mut place = self.keyframes.before_event(known).cursor.clone();
        place.world.observe(true);
        if after.is_none() {
            // What the beginning told is told by a world that begins.
            let settings = place.world.settings().clone();
            hear(World::new(settings).take_records());
        }
        let (commands, end) = (&self.recording.commands, self.frontier.cursor.moves);
        while place.moves < end && place.replay(commands, Time::MAX) {
            let told = place.world.take_records();
            if place.world.event() > known {
                hear(told);
            }
        }
    }

    /// The world when nothing after `event` had happened.
    pub(super) fn world_after(&self, event: EventId) -> World {
        let mut place = self.keyframes.before_event(event).cursor.clone();
        place.world.observe(false);
        let commands = &self.recording.commands;
        let end = &self.frontier.cursor;
        // A command may be several events: the place is before all of them, or after.
        let mut scout = place.clone();
        while scout.moves < end.moves
            && scout.world.event() <= event
            && scout.replay(commands, Time::MAX)
        {}
        let moves = scout.moves - u64::from(scout.world.event() > event);
        while place.moves < moves && place.replay(commands, Time::MAX) {}
        place.world
    }

    /// Marks what the last event broke; whether the run halts for it. Once something is broken that the
    /// script expected to be, more follows from it, and nothing halts the run any more.
    fn take_in_violations(&mut self) -> bool {
        // A script that expects an assumption to fail also expects the harm that comes of it.
        for lapse in self.frontier.monitor.lapses() {
            if !self.expected.contains(&lapse.invariant)
                && self.program.expects_violation(lapse.invariant)
            {
                self.expected.push(lapse.invariant);
            }
        }
        if self.frontier.monitor.violations().is_empty() {
            return false;
        }
        let broken = self.broken();
        if !broken.is_empty() {
            self.tape.mark(self.frontier.now(), MarkKind::Violation);
        }
        let is_expected = |one: &Violation| self.program.expects_violation(one.invariant);
        if !self.expected.is_empty() || broken.iter().any(is_expected) {
            self.expected.extend(broken.iter().map(|one| one.invariant));
        }
        self.halts()
    }

    /// The invariants that the last event broke.
    fn broken(&self) -> Vec<Violation> {
        let event = self.frontier.cursor.world.event();
        let latest = self.frontier.monitor.violations().iter().rev();
        latest
            .take_while(|violation| violation.event == event)
            .cloned()
            .collect()
    }

    /// Whether the last event broke an invariant unexpectedly.
    fn halts(&self) -> bool {
        let is_expected = |violation: &Violation| self.expected.contains(&violation.invariant);
        !self.broken().iter().all(is_expected)
    }

    /// What a recording says so that it goes on where the script did: after its last command it waits
    /// for the first violation that was expected, and expects it.
    pub(super) fn expectations(&self) -> Vec<Step> {
        let mut violations = self.frontier.monitor.violations().iter();
        let first = violations.find(|one| self.expected.contains(&one.invariant));
        let Some(Violation {
            time, invariant, ..
        }) = first
        else {
            return Vec::new();
        };
        let commands = &self.recording.commands;
        let done = commands.last().map_or(Time::ZERO, |command| command.at);
        vec![
            Step::Wait(time.since(done)),
            Step::ExpectViolated(invariant),
        ]
    }

    /// The reader answers the question that the script waits with. Whether there is such an answer.
    pub(super) fn answer(&mut self, chosen: usize) -> bool {
        match self.waiting.clone() {
            Some(Waiting::Answer { question, choices }) if chosen < choices.len() => {
                let now = self.frontier.now();
                self.program.predict(question, choices, chosen, now);
                self.end_wait()
            }
            _ => false,
        }
    }

    /// The reader has seen what the script waited with. It stands until the script says something else.
    pub(super) fn end_wait(&mut self) -> bool {
        let Some(waited) = self.waiting.take() else {
            return false;
        };
        let now = self.frontier.now();
        if let Some(text) = waited.text() {
            self.tape.mark(now, MarkKind::Note);
            self.notes.push(Note::part(now, text));
        }
        self.program.done(now);
        true
    }
}
