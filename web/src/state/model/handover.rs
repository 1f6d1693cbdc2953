//! A run with all its branches, and the laboratory's other runs, on their way to the full module.

use quorumscope_core::history::{Archive, Player, Restorer};
use quorumscope_core::script;
use serde::{Deserialize, Serialize};

use super::{Met, Model};
use crate::state::disaster::{Disaster, Stage};
use crate::state::library::{self, record::Record};
use crate::state::playback::Playback;
use crate::state::what_if::Prediction;

#[derive(Serialize, Deserialize)]
pub(super) struct Handover {
    record: Record,
    acts: u32,
    is_played_ahead: bool,
    keeping: Option<KeptRuns>,
    disaster: Option<FoundDisaster>,
}

#[derive(Serialize, Deserialize)]
struct FoundDisaster {
    script: String,
    has_rule: bool,
    runs: u64,
    /// The place of the prediction among the choices. A skipped prediction stands behind them.
    prediction: Option<usize>,
    tells_steps: bool,
    /// The source and the beginning of the run that the disaster has replaced.
    before: (String, Archive),
}

impl FoundDisaster {
    fn of(disaster: &Disaster) -> Option<Self> {
        let Stage::Found { run, has_rule } = &disaster.stage else {
            return None;
        };
        let place = |prediction| {
            let choices = Prediction::CHOICES.into_iter();
            choices.take_while(|(own, _)| *own != prediction).count()
        };
        let before = &disaster.before;
        Some(Self {
            script: run.to_string(),
            has_rule: *has_rule,
            runs: disaster.runs,
            prediction: disaster.prediction.map(place),
            tells_steps: disaster.tells_steps,
            before: (before.source.clone(), before.origin.archive()),
        })
    }

    fn restore(self) -> Option<Disaster> {
        let (source, origin) = self.before;
        let prediction = |place| {
            let choice: Option<&(Prediction, &str)> = Prediction::CHOICES.get(place);
            choice.map_or(Prediction::Skipped, |(own, _)| *own)
        };
        let mut disaster = Disaster {
            runs: self.runs,
            stage: Stage::Found {
                run: script::parse(&self.script).ok()?,
                has_rule: self.has_rule,
            },
            before: Met {
                source,
                origin: replay(origin).ok()?,
                playback: Playback::default(),
            },
            prediction: self.prediction.map(prediction),
            tells_steps: self.tells_steps,
            account: None,
        };
        // Asking for the script tells the disaster's steps.
        disaster.script(self.has_rule)?;
        Some(disaster)
    }
}

fn replay(archive: Archive) -> Result<Player, String> {
    let mut restorer = Restorer::new(archive)?;
    while !restorer.advance(u32::MAX) {}
    Ok(restorer.finish().0)
}

#[derive(Serialize, Deserialize)]
struct KeptRuns {
    library: library::Handover,
    /// The title of the scenario that runs.
    scenario: Option<String>,
    is_addressed: bool,
}

impl Model {
    pub(super) fn hand_over(&mut self) -> Handover {
        // The player may only stand in for the reader's run.
        self.take_back();
        self.open_some(f64::INFINITY);
        let keeping = self.keeping.as_ref().map(|keeping| KeptRuns {
            library: keeping.library.hand_over(),
            scenario: keeping.scenario.map(str::to_owned),
            is_addressed: keeping.is_addressed,
        });
        Handover {
            record: self.record(),
            acts: self.acts,
            is_played_ahead: self.is_played_ahead,
            keeping,
            disaster: self.disaster.as_ref().and_then(FoundDisaster::of),
        }
    }

    /// This model must have been opened with the source of the run that is handed over.
    pub(super) fn take_over(&mut self, handover: Handover, clock: fn() -> f64) {
        let record = handover.record;
        if let Some(kept) = handover.keeping {
            self.keep_runs(kept.library.stores, clock);
            // Titles are constants elsewhere, and an element moves to the full module only once.
            let scenario = kept.scenario.map(|title| &*title.leak());
            self.mark_fresh(scenario, kept.is_addressed);
            if let Some(keeping) = &mut self.keeping {
                keeping.library.take_over(kept.library);
                keeping.pane = Some(record.pane.clone().unwrap_or_default());
            }
        }
        match replay(record.run.clone()) {
            Ok(player) => self.player = player,
            Err(why) => return self.warn("Your run cannot be continued.", &why),
        }
        self.watch_as_in(&record);
        self.acts = handover.acts;
        self.disaster = handover.disaster.and_then(FoundDisaster::restore);
        self.is_played_ahead = handover.is_played_ahead;
    }
}
