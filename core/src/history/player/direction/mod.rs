//! Turns a stretch of a run into the few numbered steps that a figure plays.
//!
//! The stretch is simulated first. Its steps are then chosen from the story, and the figure replays the run from one to the next.

mod acts;
mod choice;
mod reach;
#[cfg(test)]
mod tests;

use self::choice::{Act, LAST_MOMENT, MAX_ROWS, Row};
use super::{Player, RunError};
use crate::client::ClientFact;
use crate::explain::Weight;
use crate::ids::EventId;
use crate::script::{Step, parse_line_with};
use crate::sentence::{About, Part, Sentence, Urgency};
use crate::sim::{Fact, Record};
use crate::sorting::SharedSort;
use crate::time::{Duration, Time};
use crate::view::{Scope, sentence, state_of};

/// The most steps of a figure.
pub const MAX_CUES: usize = 6;
/// How far the consequences of a link are followed,
const HORIZON: Duration = Duration::from_secs(3);
/// and through how many moves, which bounds the work under a load.
const MAX_MOVES: u64 = 5_000;
/// How long the run goes on after the last consequence, so that the picture shows its effect.
const AFTERMATH: Duration = Duration::from_millis(30);
/// The most cards of a script that one line passes over.
const MAX_CARDS: usize = 1_000;

/// An exact place in a branch. A time alone is not exact, because several moves may share an instant.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Position {
    moves: u64,
    time: Time,
}

impl Position {
    /// Its simulated time.
    pub const fn time(self) -> Time {
        self.time
    }
}

/// One numbered step.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Cue {
    /// Where the figure stops for it.
    pub at: Position,
    /// What happens, as a sentence.
    pub text: String,
    /// Why it happens, as a sentence.
    pub why: Option<String>,
    /// What the picture marks. The last step also marks the evidence.
    pub about: About,
}

impl Cue {
    /// The sentence and its reason, with the names of servers and clients set apart.
    pub fn sentences(&self) -> Vec<Sentence> {
        let texts = std::iter::once(&self.text).chain(&self.why);
        texts
            .map(|text| Sentence::of_system(Urgency::Calm, Part::of_text(text)))
            .collect()
    }
}

/// The steps from one place in a run to another.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Direction {
    /// The place before the first step.
    pub start: Position,
    /// At least two steps, in the order of the run.
    pub cues: Vec<Cue>,
    /// Whether anything happens but the commands. If not, the last step only describes the state.
    pub is_eventful: bool,
}

/// A stretch of a run whose steps are not chosen yet.
#[derive(Clone, Debug)]
pub struct Rehearsal {
    start: Position,
    event: EventId,
    /// The steps that the author has named with `say`.
    named: Vec<Cue>,
    acts: Vec<Act>,
    /// What the story would also tell without the act of a link.
    usual: Vec<String>,
}

impl Rehearsal {
    /// Begins where the reader is.
    pub fn new(player: &Player) -> Self {
        Self {
            start: player.position(),
            event: player.world().event(),
            named: Vec::new(),
            acts: Vec::new(),
            usual: Vec::new(),
        }
    }

    /// Runs a line of a question. A `say` names a step, and the cards of the figure's own script are passed over.
    pub fn run(&mut self, player: &mut Player, line: &str) -> Result<(), RunError> {
        let names = Player::names(player.world());
        if let Ok(Some(Step::Say(text))) = parse_line_with(line, 1, &names) {
            self.named.push(Cue {
                at: player.position(),
                about: Part::named_in(&text),
                text,
                why: None,
            });
            return Ok(());
        }
        for _ in 0..MAX_CARDS {
            match player.run(line) {
                Err(RunError::Waits) if player.go_on() => {}
                outcome => return outcome.map(|done| self.note(player, &done)),
            }
        }
        Err(RunError::Waits)
    }

    /// Notes a line that has just run, in the form that [`Player::run`] has returned.
    pub fn note(&mut self, player: &Player, done: &str) {
        let (word, rest) = done.split_once(' ').unwrap_or((done, ""));
        if ["", "wait", "until", "expect", "say", "title"].contains(&word) {
            return;
        }
        let request = rest.split_once(' ').filter(|_| word == "client");
        let request = request
            .filter(|(_, call)| !["kill", "pause", "resume", "release-upload"].contains(call));
        self.acts.push(Act {
            event: player.world().event(),
            time: player.now(),
            request: request.map(|(client, call)| format!("{client} calls `{call}`")),
        });
    }

    /// The steps that lead to the present. `evidence` is the condition of the right answer, and `reason` its explanation.
    pub fn explain(self, player: &Player, evidence: &str, reason: &str) -> Direction {
        let end = player.position();
        let records = player.records_after(self.event);
        let rows = self.rows(player, &records);
        let is_eventful = rows.iter().any(|row| !row.is_act);
        let mut marked = Part::named_in(evidence);
        let mut replay = player.clone();
        replay.go_to(self.start);
        let before = replay.state_cue(&marked);
        let (is_named, mut cues) = (!self.named.is_empty(), self.named);
        if cues.is_empty() {
            let decided = replay.clone().last_became_true(evidence, end);
            let decided = decided.unwrap_or(player.world().event());
            for row in choice::choose(
                rows,
                &records,
                decided,
                &marked,
                &format!("{evidence} {reason}"),
            ) {
                while replay.world().event() < row.event && replay.step() {}
                cues.push(Cue {
                    at: replay.position(),
                    text: sentence(&row.text),
                    why: row.why.as_deref().map(sentence),
                    about: row.about,
                });
            }
        }
        // If time has passed since the last news, the evidence is the state itself: something has not happened.
        // An author's sentence may describe a state, so it stays at its own place.
        let is_over =
            |cue: &Cue| cue.at == end || !is_named && end.time.since(cue.at.time) < LAST_MOMENT;
        if cues.len() < 2 || !is_eventful || !cues.last().is_some_and(is_over) {
            cues.push(player.state_cue(&marked));
        }
        if cues.len() < 2 {
            cues.insert(0, before);
        }
        if let Some(last) = cues.last_mut() {
            last.at = end;
            last.about.endpoints.truncate(1);
            // A condition such as `S1 leader or S2 leader` names more than the evidence.
            if marked.endpoints.len() <= 2 {
                last.about.endpoints.append(&mut marked.endpoints);
            }
            last.about.znode = marked.znode.or(last.about.znode.take());
        }
        Direction {
            start: self.start,
            cues,
            is_eventful,
        }
    }

    /// The steps that follow from an act. `acted` is the run just after it, and `untouched` the same run without it.
    /// `subject` names the servers and clients that the figure is about, if any.
    /// Both are left where they are: a copy looks ahead, and the run reaches the same places when it is played.
    pub fn foresee(
        mut self,
        acted: &Player,
        untouched: Option<&Player>,
        subject: &str,
    ) -> Direction {
        let ahead = |rehearsal: &Self, player: &Player| {
            let mut player = player.clone();
            let (until, last) = (player.now() + HORIZON, player.cursor().moves + MAX_MOVES);
            while player.cursor().moves < last
                && player.violations() == acted.violations()
                && player.move_on(until)
            {}
            let rows = rehearsal.rows(&player, &player.records_after(rehearsal.event));
            (player, rows)
        };
        let usual = untouched.map(|player| ahead(&self, player).1);
        self.usual = usual.into_iter().flatten().map(|row| row.text).collect();
        let (mut future, rows) = ahead(&self, acted);
        let last = choice::last_consequence(&rows, &Part::named_in(subject));
        future.go_to(acted.position());
        while last.is_some_and(|event| future.world().event() < event) && future.step() {}
        if future.violations() == acted.violations() {
            future.advance(AFTERMATH);
        }
        // A request is about the client that has sent it.
        let request = self
            .acts
            .iter()
            .find_map(|act| act.request.clone())
            .unwrap_or_default();
        let client = request.split(' ').next().unwrap_or_default();
        self.explain(&future, &format!("{subject} {client}"), "")
    }

    /// The acts, the key moments in their plain words, and the smaller steps between them.
    fn rows(&self, player: &Player, records: &[Record]) -> Vec<Row> {
        // The story can say whose session ends only if it has heard of its beginning.
        let earlier = player.branch().journal.until(self.event);
        let mut heard: Vec<_> = earlier
            .filter(|record| matches!(record.fact, Fact::Client(ClientFact::Connected { .. })))
            .collect();
        heard.reverse();
        heard.extend(records);
        let mut rows = Row::of_acts(&self.acts, records);
        for weight in [Weight::Step, Weight::Turn] {
            let story = player.fold(&mut heard.iter().copied(), weight, MAX_ROWS);
            let own = story.into_iter().filter(|row| row.line.weight == weight);
            rows.extend(own.filter_map(|row| Row::of_story(row, records)));
        }
        rows.retain(|row| row.is_act || !self.usual.contains(&row.text));
        rows.shared_sort_by_key(|row| row.event);
        rows
    }
}

impl Player {
    /// Where the reader is.
    pub fn position(&self) -> Position {
        Position {
            moves: self.cursor().moves,
            time: self.now(),
        }
    }

    /// Goes to a place of this branch, and simulates up to it if the branch is not that long yet.
    pub fn go_to(&mut self, to: Position) {
        if to < self.position() {
            self.seek_move(to.moves);
        }
        while self.cursor().moves < to.moves && self.move_on(to.time) {}
        if self.now() > to.time {
            // The end of the branch lies after its last move, so that move is replayed.
            self.seek_move(to.moves.saturating_sub(1));
            while self.cursor().moves < to.moves && self.step() {}
        }
        if self.now() < to.time {
            self.advance(to.time.since(self.now()));
        }
        if self.cursor().moves == self.branch().frontier.cursor.moves && self.now() == self.end() {
            self.go_live();
        }
    }

    fn violations(&self) -> usize {
        self.branch().frontier.monitor.violations().len()
    }

    /// The records after an event up to now, the oldest first.
    fn records_after(&self, event: EventId) -> Vec<Record> {
        let (mut records, now) = (Vec::new(), self.world().event());
        self.tell_after(Some(event), |record| {
            if record.event <= now {
                records.push(record.clone());
            }
        });
        records
    }

    /// Replays up to `end`, and returns the last event with which a condition became true.
    fn last_became_true(mut self, condition: &str, end: Position) -> Option<EventId> {
        let step = parse_line_with(&format!("until {condition}"), 1, &Self::names(self.world()));
        let Ok(Some(Step::Until { condition, .. })) = step else {
            return None;
        };
        let (mut held, mut event) = (self.holds(&condition), None);
        while self.cursor().moves < end.moves && self.step() {
            let holds = self.holds(&condition);
            if holds && !held {
                event = Some(self.world().event());
            }
            held = holds;
        }
        event
    }

    /// The present as a step: the answer that a client of `subject` still lacks, or else a sentence of the state line.
    fn state_cue(&self, subject: &About) -> Cue {
        let clients = self.view(&Scope::default()).clients;
        let mut named = clients
            .iter()
            .filter(|client| subject.endpoints.contains(&client.id.into()));
        let unanswered = named.find_map(|client| {
            let open = client
                .operations
                .iter()
                .find(|operation| operation.answered.is_none())?;
            Some(format!(
                "{} still has no answer to `{}`.",
                client.id, open.text
            ))
        });
        let mut state = state_of(self.world());
        Sentence::lead_with(&mut state, subject);
        let mut texts = unanswered
            .into_iter()
            .chain(state.iter().map(ToString::to_string));
        let text = texts.next().unwrap_or_default();
        Cue {
            at: self.position(),
            about: Part::named_in(&text),
            why: texts.next(),
            text,
        }
    }
}
