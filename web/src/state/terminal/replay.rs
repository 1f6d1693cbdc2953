//! Derives the transcripts by a replay that follows the reader. The run's own clients remember only their last answers.

use std::collections::BTreeMap;
use std::rc::Rc;

use quorumscope_core::client::ClientFact;
use quorumscope_core::explain::{Explain, Weight};
use quorumscope_core::history::{Cursor, Player, Timed};
use quorumscope_core::ids::{ClientId, Endpoint};
use quorumscope_core::script::Header;
use quorumscope_core::sim::{Fact, Record, World};
use quorumscope_core::time::{Duration, Time};

use super::Entries;
use super::printer::Printer;
use crate::input::grammar;

/// About how many moves are replayed at once, so that a very long run does not freeze the page.
const MAX_REPLAYED: u64 = 200_000;

/// The consequences of a line are over when no client has heard anything for this long.
const CALM: Duration = Duration::from_millis(120);
/// Under a load, the clients never come to rest.
const MAX_AFTERMATH: Duration = Duration::from_millis(600);

/// A recorded command, and the line that was typed for it.
pub(crate) struct Spelling {
    pub(crate) place: usize,
    pub(crate) timed: Timed,
    pub(crate) line: String,
}

/// All transcripts belong to the run of `header` and `commands`.
#[derive(Default)]
pub(crate) struct Replay {
    header: Header,
    commands: Vec<Timed>,
    /// The transcripts at the player's keyframes, oldest first, each with the number of its move.
    at_keyframes: Vec<(u64, Printers)>,
    here: Option<Place>,
}

type Printers = BTreeMap<ClientId, Printer>;

/// A place in the run, with the transcripts up to there.
struct Place {
    cursor: Cursor,
    printers: Printers,
}

impl Replay {
    /// Goes to the reader's place.
    pub(crate) fn follow(&mut self, player: &Player, spellings: &[Spelling]) {
        let reader = player.cursor();
        let commands = &player.commands()[..reader.commands];
        let mut here = self.resume(player, commands);
        here.skip_to(player, reader.moves.saturating_sub(MAX_REPLAYED));
        here.cursor.world.observe(true);
        while here.cursor.moves < reader.moves && here.step(commands, spellings) {
            let moves = here.cursor.moves;
            if player.keyframe(moves).moves == moves {
                self.at_keyframes.push((moves, here.printers.clone()));
            }
        }
        self.here = Some(here);
    }

    /// The latest known place that lies in the reader's past, where `commands` have run.
    fn resume(&mut self, player: &Player, commands: &[Timed]) -> Place {
        if self.header != *player.header() {
            *self = Self::default();
            self.header = player.header().clone();
        }
        let pairs = self.commands.iter().zip(commands);
        let shared = pairs.take_while(|(old, new)| old == new).count();
        // A command runs after all events of its instant, so the two runs agree up to their first different command.
        let different = [self.commands.get(shared), commands.get(shared)];
        let fork = different.into_iter().flatten().map(|timed| timed.at).min();
        let is_past = |cursor: &Cursor| {
            cursor.moves <= player.cursor().moves
                && cursor.commands <= shared
                && fork.is_none_or(|fork| cursor.world.now() <= fork)
        };
        self.commands.truncate(shared);
        self.commands.extend_from_slice(&commands[shared..]);
        self.at_keyframes.retain(|(moves, _)| {
            let keyframe = player.keyframe(*moves);
            keyframe.moves == *moves && is_past(keyframe)
        });
        let here = self.here.take().filter(|here| is_past(&here.cursor));
        here.unwrap_or_else(|| {
            let (moves, printers) = self.at_keyframes.last().cloned().unwrap_or_default();
            let cursor = player.keyframe(moves).clone();
            Place { cursor, printers }
        })
    }

    fn printer(&self, client: ClientId) -> Option<&Printer> {
        self.here.as_ref()?.printers.get(&client)
    }

    pub(crate) fn entries(&self, client: ClientId) -> Option<&Rc<Entries>> {
        Some(&self.printer(client)?.entries)
    }

    pub(crate) fn clients(&self) -> impl Iterator<Item = ClientId> {
        (self.here.iter()).flat_map(|here| here.printers.keys().copied())
    }

    /// Whether the command at this place of the recording has run, and lacks its answer.
    pub(crate) fn awaits(&self, client: ClientId, place: usize) -> bool {
        self.printer(client)
            .is_some_and(|printer| printer.awaits(place))
    }
}

impl Place {
    /// Leaves out all moves up to the keyframe before the `moves`th, if that keyframe lies ahead.
    fn skip_to(&mut self, player: &Player, moves: u64) {
        let keyframe = player.keyframe(moves);
        if keyframe.moves <= self.cursor.moves {
            return;
        }
        self.cursor = keyframe.clone();
        let commands = player.commands()[..keyframe.commands].iter();
        for client in commands.filter_map(|timed| grammar::client_of(&timed.command)) {
            printer_of(&mut self.printers, client);
        }
        for printer in self.printers.values_mut() {
            printer.skip(&keyframe.world);
        }
    }

    /// Makes the next move, and prints what the clients see of it. Returns whether there was a move.
    fn step(&mut self, commands: &[Timed], spellings: &[Spelling]) -> bool {
        let place = self.cursor.commands;
        let has_moved = self.cursor.replay(commands, Time::MAX);
        if let [timed] = &commands[place..self.cursor.commands]
            && let Some(client) = grammar::client_of(&timed.command)
        {
            // Undo moves the later commands to other places.
            let same = spellings.iter().filter(|spelling| spelling.timed == *timed);
            let typed = same
                .max_by_key(|spelling| spelling.place == place)
                .map(|spelling| &*spelling.line);
            let printer = printer_of(&mut self.printers, client);
            printer.command(&self.cursor.world, place, &timed.command, typed);
        }
        self.listen();
        has_moved
    }

    fn listen(&mut self) {
        let world = &mut self.cursor.world;
        let mut sentences: BTreeMap<ClientId, Vec<String>> = BTreeMap::new();
        for record in world.take_records() {
            let Some(Endpoint::Client(client)) = record.who else {
                continue;
            };
            if let Fact::Client(fact) = &record.fact {
                printer_of(&mut self.printers, client).hear(world, fact);
            } else if is_news(&record) {
                sentences
                    .entry(client)
                    .or_default()
                    .push(record.fact.what());
            }
        }
        for (client, sentences) in sentences {
            printer_of(&mut self.printers, client).hear_service(world, sentences);
        }
    }
}

fn printer_of(printers: &mut Printers, client: ClientId) -> &mut Printer {
    printers
        .entry(client)
        .or_insert_with(|| Printer::new(client))
}

/// Whether a client learns something that a typed line may have caused.
fn is_news(record: &Record) -> bool {
    match &record.fact {
        Fact::Client(fact) => matches!(
            fact,
            ClientFact::Notified { .. } | ClientFact::Recipe { .. } | ClientFact::Connected { .. }
        ),
        Fact::System(_) => {
            matches!(record.who, Some(Endpoint::Client(_))) && record.fact.weight() == Weight::Turn
        }
        _ => false,
    }
}

/// When the events that are under way will have arrived. A watcher on a follower hears later than the writer.
pub(crate) fn end_of_aftermath(world: &World) -> Time {
    let (mut future, mut end) = (world.clone(), world.now());
    future.observe(true);
    future.take_records();
    while future
        .step_until((end + CALM).min(world.now() + MAX_AFTERMATH))
        .is_some()
    {
        if future.take_records().iter().any(is_news) {
            end = future.now();
        }
    }
    end
}
