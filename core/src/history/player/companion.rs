//! A further run of a figure. It follows the figure's clock, and repeats what the reader does to the first run.

use super::{Player, Rehearsal};
use crate::history::{Cue, Direction, figure};
use crate::sentence::{About, Say, words};
use crate::time::Time;
use crate::view::form::standings_of;

/// A run beside the first run of a figure.
#[derive(Clone, Debug)]
pub struct Companion {
    name: String,
    player: Player,
    /// Its own time at which the reader meets it.
    start: Time,
    /// How many commands of the first run it has dealt with.
    known: usize,
}

impl Companion {
    /// Opens a script, and runs it up to the figure's `start`.
    pub fn open(name: &str, script: &str, start: &str) -> Result<Self, String> {
        let mut player = Player::open(script).map_err(|errors| errors.to_string())?;
        figure::reach(&mut player, script, start)?;
        let (name, start) = (name.to_owned(), player.now());
        Ok(Self {
            name,
            player,
            start,
            known: 0,
        })
    }

    /// Its name in the picture.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The run.
    pub const fn player(&self) -> &Player {
        &self.player
    }

    /// Its own time at which the reader meets it.
    pub const fn start(&self) -> Time {
        self.start
    }

    /// Goes as far past its start as `first` is past `met`. It follows one branch: for another, begin with a fresh copy.
    pub fn follow(&mut self, first: &Player, met: Time) {
        for (place, timed) in first.commands().iter().enumerate().skip(self.known) {
            if first.branch().executions[place].is_readers {
                self.go_to(timed.at, met);
                // A command that means nothing under this protocol leaves the run as it is.
                let _ = self
                    .player
                    .run(&first.asked(place).unwrap_or(&timed.command).to_string());
            }
            self.known = place + 1;
        }
        self.go_to(first.now(), met);
    }

    fn go_to(&mut self, time: Time, met: Time) {
        let own =
            (self.start + time.since(met)) - met.since(time).min(self.start.since(Time::ZERO));
        if own < self.player.now() {
            self.player.seek(own);
        } else if own > self.player.now() {
            self.player.advance(own.since(self.player.now()));
        }
    }
}

impl Direction {
    /// Turns the steps of an act into a comparison: the act, and then how each run ends up. `untouched` and `acted` are the
    /// first run before and after the act, and `name` is its name.
    pub fn compare(
        &mut self,
        name: &str,
        [untouched, acted]: [&Player; 2],
        met: Time,
        companions: &[Companion],
        subject: &str,
    ) {
        // The second line says how every client stands, because a run in which nothing changes has no news.
        let named = |name: &str, cue: &Cue, run: &Player| {
            let mut run = run.clone();
            run.go_to(cue.at);
            let mut standings = Vec::new();
            for (client, (words, _)) in standings_of(run.world()) {
                let gap = if standings.is_empty() { "" } else { " " };
                words![gap, client, ": ", words, "."].say(&mut standings);
            }
            let news = words![name, ": ", cue.sentences[0].clone()];
            Cue {
                label: Some(name.to_owned()),
                // The picture marks only in the first run, which this step may not be about.
                ..Cue::new(cue.at, vec![news, standings], About::default())
            }
        };
        let mut ends = Vec::from_iter(self.cues.last().map(|cue| named(name, cue, acted)));
        for mut companion in companions.iter().cloned() {
            companion.follow(untouched, met);
            let before = companion.player.clone();
            companion.follow(acted, met);
            let own = Rehearsal::new(&before).foresee(&companion.player, Some(&before), subject);
            let Some(last) = own.cues.last() else {
                continue;
            };
            let mut first = acted.clone();
            first.advance(last.at.time().since(companion.player.now()));
            let at = first.position();
            let place = ends.partition_point(|cue: &Cue| cue.at <= at);
            ends.insert(
                place,
                Cue {
                    at,
                    ..named(&companion.name, last, &companion.player)
                },
            );
        }
        self.cues.truncate(1);
        // `crash leader` strikes another server in each run.
        let command = acted
            .commands()
            .len()
            .checked_sub(1)
            .and_then(|place| acted.asked(place));
        if let (Some(first), Some(command)) = (
            self.cues.first_mut(),
            command.filter(|command| {
                acted
                    .commands()
                    .last()
                    .is_some_and(|done| done.command != **command)
            }),
        ) {
            let news = words![format!("Every run gets `{command}`.")];
            *first = Cue {
                label: Some("In each run".into()),
                ..Cue::new(first.at, vec![news], first.about.clone())
            };
        }
        self.cues.append(&mut ends);
    }
}
