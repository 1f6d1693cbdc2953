//! Carries a run from one module to a larger one. They share no memory, so the run is replayed.

use quorumscope_core::history::{Player, Stop};
use quorumscope_core::time::Time;
use serde::{Deserialize, Serialize};

use super::Model;
use super::handover::Handover;
use crate::state::playback::Speed;

/// The current branch of a run, and how it is watched. Times are microseconds.
#[derive(Serialize, Deserialize)]
pub(crate) struct Saved {
    source: String,
    origin: u64,
    /// The recording to replay in place of `source`, if the reader has changed the run.
    changed: Option<String>,
    /// How many steps of the script are not done yet.
    steps_left: usize,
    end: u64,
    now: u64,
    playing: bool,
    /// The position of the speed slider, unless the speed adapts.
    speed: Option<f64>,
    number: u32,
    violations: usize,
    /// A [`Handover`], which takes the place of the current branch. It is a text, so that the module for plain figures
    /// needs no code to write it.
    whole: Option<String>,
}

impl Model {
    pub(crate) fn save(&mut self) -> Saved {
        let whole = crate::FULL.then(|| serde_json::to_string(&self.hand_over()));
        let whole = whole.and_then(Result::ok);
        // A command of the reader's leaves the rest of the script behind on another branch.
        let has_acted = self.acts > 0 || self.player.branches().len() > 1;
        let is_changed = whole.is_none() && has_acted && steps_left(&self.player) == 0;
        Saved {
            source: self.source.clone(),
            origin: self.origin.now().as_micros(),
            changed: is_changed.then(|| self.player.script()),
            steps_left: steps_left(&self.player),
            end: self.player.end().as_micros(),
            now: self.player.now().as_micros(),
            playing: self.playback.playing,
            speed: (!self.playback.adapts).then(|| self.playback.speed.slider()),
            number: self.number,
            violations: self.violations,
            whole,
        }
    }

    /// Replays a saved run. `start` is the figure's attribute of that name.
    pub(crate) fn restore(saved: &Saved, start: &str, clock: fn() -> f64) -> Self {
        let mut model = Self::open(&saved.source, &[]);
        if saved.origin > 0 {
            model.begin_at(start);
            // A shared link begins at its own instant.
            replay(&mut model.origin, saved.origin, usize::MAX);
        }
        let whole = saved.whole.as_deref().filter(|_| crate::ALL_SYSTEMS);
        match whole.and_then(|text| serde_json::from_str::<Handover>(text).ok()) {
            Some(handover) => model.take_over(handover, clock),
            None => model.replay_branch(saved),
        }
        if let Some(speed) = saved.speed {
            model.set_speed(Speed::from_slider(speed));
        }
        model.playback.playing = saved.playing;
        (model.number, model.violations) = (saved.number, saved.violations);
        model
    }

    fn replay_branch(&mut self, saved: &Saved) {
        if let Some(script) = &saved.changed {
            let changed = Self::open(script, &[]);
            (self.player, self.notices) = (changed.player, changed.notices);
        }
        replay(&mut self.player, saved.end, saved.steps_left);
        if saved.now < saved.end {
            self.seek(Time::from_micros(saved.now));
        }
    }
}

fn steps_left(player: &Player) -> usize {
    let (done, all) = player.progress();
    all - done
}

/// Advances through pauses and violations, until it is `end` and at most `left` steps of the script remain.
fn replay(player: &mut Player, end: u64, left: usize) {
    let end = Time::from_micros(end);
    while player.now() < end || steps_left(player) > left {
        let before = (player.now(), player.progress());
        player.go_on();
        let stop = player.advance(end.since(player.now())).stop;
        let is_interrupted = matches!(stop, Some(Stop::Waits | Stop::Violation));
        if !is_interrupted && before == (player.now(), player.progress()) {
            return;
        }
    }
}
