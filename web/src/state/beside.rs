//! Side by side on one clock: the run that is watched, and its twin under the other protocol or another of its branches.
//!
//! The twin does what is done to the run, so everything that changes a run goes to the
//! [`Model`] as ever, and this only follows. It is there while the model says
//! that it is compared.

use std::rc::Rc;

use quorumscope_core::compare::{
    Aftermath, Comparison, Difference, Figures, Left, NoTwin, Standing, first_difference,
};
use quorumscope_core::history::{BranchView, Player};
use quorumscope_core::script::{self, Header, Names, Protocol};
use quorumscope_core::sorting::SharedSort;
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::view::{About, Episode, Scope, Sentence, Suggestion, View, state_of};

use super::action::Action;
use super::desk::Desk;
use super::diagram::DiagramSource;
use super::log_window::{LogWindow, end_of};
use super::model::{Model, Notice};
use super::playback::{FIRST_SLICE, SLICE_MS};
use super::snapshot::{self, Marked, Snapshot};
use super::store::{Kept, kept};
use crate::fixed::Fixed;
use crate::menus::offers;

/// What a frame may spend on each of two runs.
pub(crate) const FRAME_BUDGET_MS: f64 = 4.5;
/// What may be spent at once on a twin that has a long way to go.
const CATCH_UP_MS: f64 = 60.0;

/// The rows of each story that are compared.
const ROWS: usize = 200;

/// The run on the other side.
enum Other {
    /// It receives every command of the watched run.
    Twin(Box<Comparison>),
    /// A copy of the player on the branch of this number. It only keeps time.
    Branch(u32, Box<Player>),
}

impl Other {
    const fn player(&self) -> &Player {
        match self {
            Self::Twin(comparison) => comparison.twin(),
            Self::Branch(_, player) => player,
        }
    }
}

/// The stories of both runs, the left one first.
pub(crate) struct Stories {
    pub(crate) names: [String; 2],
    pub(crate) episodes: [Vec<Episode>; 2],
    /// The places of the first rows that differ.
    pub(crate) first: Option<[usize; 2]>,
}

impl Stories {
    /// When the runs first differ.
    pub(crate) fn parting(&self) -> Option<Time> {
        let rows = self
            .first?
            .into_iter()
            .zip(&self.episodes)
            .filter_map(|(place, story)| story.get(place));
        rows.map(|episode| episode.row.line.time).min()
    }
}

/// What the page calls a branch.
pub(crate) fn branch_name(branch: &BranchView) -> &str {
    match branch.name.trim() {
        "main" => "first run",
        "" => "unnamed branch",
        name => name,
    }
}

/// A run's twin, and what is shown of it.
pub(crate) struct Beside {
    other: Other,
    /// The model's run that it stands beside, and the settings of that run.
    run: u32,
    header: Header,
    /// The twin at the instant that is shown.
    pub view: Rc<View>,
    /// The part of its logs that is shown.
    pub log: LogWindow,
    /// Takes it down for the timeline.
    pub(crate) diagram: DiagramSource,
    /// The data of the run, and of its twin.
    pub(crate) kept: [Rc<Kept>; 2],
    /// What the comparison says.
    pub shown: Fixed<Compared>,
    /// Whether it has yet to come to where the run is.
    pub is_behind: bool,
    /// How many lines that were not done to it were told.
    told: usize,
}

/// What the comparison says at one moment.
pub(crate) struct Compared {
    /// Both runs in numbers, Raft's first.
    pub figures: Option<[Figures; 2]>,
    pub(crate) aftermath: Option<[Aftermath; 2]>,
    /// The changes of leader of both, the newest first.
    pub story: Vec<Difference>,
    /// The twin's state line.
    pub state: Vec<Sentence>,
    /// What was not done to the twin.
    pub left: Vec<Left>,
    /// What the twin runs.
    pub twin: Protocol,
    /// Whether the other run is a branch of the watched one.
    pub(crate) is_branch: bool,
    pub(crate) stories: Stories,
}

impl Beside {
    /// A twin for the model's run.
    fn open(model: &Model) -> Result<Self, NoTwin> {
        let other = if let Some(branch) = model.other_branch() {
            let mut player = model.player().clone();
            // A branch that is offered exists.
            let _ = player.switch(branch);
            Other::Branch(branch, Box::new(player))
        } else {
            Other::Twin(Box::new(Comparison::beside(model.player())?))
        };
        let view = Rc::new(other.player().view(&Scope::default()));
        let shown = Fixed::new(compared(&other, model));
        Ok(Self {
            other,
            run: model.number(),
            header: model.player().header().clone(),
            view,
            log: LogWindow::default(),
            diagram: DiagramSource::default(),
            kept: Default::default(),
            shown,
            is_behind: true,
            told: 0,
        })
    }

    /// Takes the twin to where the run is, or as far as `budget` milliseconds reach.
    pub(crate) fn follow(&mut self, model: &mut Model, budget: f64, clock: impl Fn() -> f64) {
        let deadline = clock() + budget;
        let mut slice = FIRST_SLICE;
        loop {
            let begun = clock();
            let standing = match &mut self.other {
                Other::Twin(comparison) => comparison.follow(model.player(), slice),
                Other::Branch(_, player) => keep_time(player, model.player().now(), slice),
            };
            let now = clock();
            if now - begun < SLICE_MS {
                slice = slice + slice;
            }
            self.is_behind = standing == Standing::Behind;
            if standing == Standing::Violated {
                return self.halt(model);
            }
            if standing == Standing::Abreast || now >= deadline {
                return;
            }
        }
    }

    /// Both halt where an invariant of either is violated.
    fn halt(&self, model: &mut Model) {
        let twin = self.other.player();
        model.seek(twin.now());
        let scope = Scope::of_log(1, 0);
        let violations = twin.view(&scope).violations;
        model.notify(Notice {
            title: format!("{} violates an invariant.", self.shown.twin.title()),
            errors: violations
                .into_iter()
                .map(|violation| format!("{}: {}", violation.invariant, violation.what))
                .collect(),
        });
    }

    /// Shows the next frame of both; a twin that is behind is waited for. Says whether anything
    /// moved.
    pub(crate) fn frame(&mut self, model: &mut Model, now: f64, clock: impl Fn() -> f64) -> bool {
        let waited = self.is_behind;
        let moved = if waited {
            model.playback.forget();
            true
        } else {
            model.frame(now, &clock)
        };
        let budget = if waited { CATCH_UP_MS } else { FRAME_BUDGET_MS };
        self.follow(model, budget, clock);
        moved
    }

    /// Takes the twin to where the run is, after something was done.
    pub(crate) fn catch_up(&mut self, model: &mut Model, clock: impl Fn() -> f64) {
        self.follow(model, CATCH_UP_MS, clock);
    }

    /// Takes the view that the stage draws.
    pub(crate) fn look(&mut self, details: bool) {
        let twin = self.other.player();
        loop {
            let count = self.log.count.max(1);
            self.log = self.log.fitted(count, end_of(&self.view));
            let log = (self.log.first, count);
            let mut view = twin.view(&Scope { log, details });
            twin.add_grid(&mut view, self.log.follow.then_some(self.log.first));
            self.view = Rc::new(view);
            if self.log == self.log.fitted(count, end_of(&self.view)) {
                break;
            }
        }
        self.diagram.follow(twin, self.run, !details);
    }

    /// Takes what the comparison says; has the page say what was newly left out.
    pub(crate) fn read(&mut self, model: &mut Model) {
        let shown = compared(&self.other, model);
        let fresh = shown.left.get(self.told..).unwrap_or_default();
        if !fresh.is_empty() && !self.is_behind {
            let name = shown.twin.title();
            model.notify(Notice {
                title: format!(
                    "{name} could not repeat these actions, so only the other run has them."
                ),
                errors: fresh
                    .iter()
                    .map(|left| format!("{}: {}", left.line, left.why))
                    .collect(),
            });
        }
        if !self.is_behind {
            self.told = shown.left.len();
        }
        self.shown = Fixed::new(shown);
    }

    /// Adds the second run to the snapshot of the first.
    pub(crate) fn complete(
        &mut self,
        model: &mut Model,
        desk: &Desk,
        mut run: Snapshot,
    ) -> Snapshot {
        self.read(model);
        let both = [(model.player(), &run.view), (self.player(), &self.view)];
        self.kept = both.map(|(player, view)| Rc::new(kept(player.world(), view)));
        run.tapes = self.tapes(run.tapes);
        run.difference = self.shown.stories.parting();
        if desk.of_twin {
            run = self.snapshot(model, desk, run);
        }
        run
    }

    /// The records of both, Raft's first.
    pub(crate) fn tapes(&self, own: Vec<Marked>) -> Vec<Marked> {
        let mut both = own;
        both.push(Marked::of(self.other.player()));
        both.shared_sort_by_key(|one| one.protocol);
        both
    }

    /// What the panels show, with the twin in them instead of the run.
    pub(crate) fn snapshot(&mut self, model: &mut Model, desk: &Desk, run: Snapshot) -> Snapshot {
        let view = &self.view;
        let mut twins = None;
        let mut look = |twin: &mut Player| {
            model.with(twin, |model| {
                twins = Some(snapshot::take(model, desk, view));
            });
        };
        match &mut self.other {
            Other::Twin(comparison) => comparison.lend(look),
            Other::Branch(_, player) => look(player),
        }
        let Some(twins) = twins else {
            return run;
        };
        Snapshot {
            view: twins.view,
            story: twins.story,
            episodes: twins.episodes,
            why: twins.why,
            tree_of: twins.tree_of,
            tree: twins.tree,
            watches: twins.watches,
            told: twins.told,
            sessions: twins.sessions,
            facts: twins.facts,
            offers: twins.offers,
            menu: twins.menu,
            ..run
        }
    }

    /// Whether a line means anything under the twin's protocol.
    pub(crate) fn understands(&self, line: &str) -> bool {
        let names = Names {
            protocol: Some(self.shown.twin),
            ..Names::default()
        };
        script::parse_command_with(line, &names).is_ok()
    }

    /// The twin, as a run of its own.
    pub(crate) fn into_twin(self) -> Player {
        match self.other {
            Other::Twin(comparison) => comparison.into_twin(),
            Other::Branch(_, player) => *player,
        }
    }

    pub(crate) const fn player(&self) -> &Player {
        self.other.player()
    }

    /// The number of the other run, if it is a branch.
    pub(crate) const fn branch(&self) -> Option<u32> {
        match self.other {
            Other::Twin(_) => None,
            Other::Branch(branch, _) => Some(branch),
        }
    }

    /// Steps both runs, if that is what is asked.
    pub(crate) fn travel(&mut self, model: &mut Model, action: &Action) -> bool {
        let Other::Twin(comparison) = &mut self.other else {
            return false;
        };
        let first = match action {
            Action::Step | Action::StepBack | Action::NextTurn | Action::PreviousTurn => {
                model.pause();
                model.player_mut()
            }
            _ => return false,
        };
        match action {
            Action::Step => comparison.step(first),
            Action::StepBack => comparison.step_back(first),
            Action::NextTurn => comparison.next_turn(first),
            _ => comparison.previous_turn(first),
        };
        true
    }
}

/// Takes a branch to `target`, but by no more than `most` of new time.
fn keep_time(player: &mut Player, target: Time, most: Duration) -> Standing {
    if target < player.now() || !player.is_live() && target > player.now() + most {
        player.seek(target);
    }
    // The reader answers the questions of a lesson only on the watched branch.
    player.go_on();
    player.advance(target.since(player.now()).min(most));
    if player.now() < target {
        Standing::Behind
    } else {
        Standing::Abreast
    }
}

fn compared(other: &Other, model: &Model) -> Compared {
    let mut players = [model.player(), other.player()];
    let comparison = match other {
        Other::Twin(comparison) => Some(comparison),
        Other::Branch(..) => None,
    };
    if players[0].header().protocol > players[1].header().protocol {
        players.reverse();
    }
    let name = |player: &Player| match comparison {
        Some(_) => player.header().protocol.title().to_owned(),
        None => player
            .branches()
            .iter()
            .filter(|branch| branch.current)
            .map(branch_name)
            .collect(),
    };
    let scope = Scope::of_log(1, 0);
    let episodes = players.map(|player| player.episodes(&player.view(&scope), ROWS));
    let first = model.player();
    Compared {
        figures: comparison.and_then(|comparison| comparison.figures(first)),
        aftermath: comparison.and_then(|comparison| comparison.aftermath(first)),
        story: comparison
            .map(|comparison| comparison.story(first))
            .unwrap_or_default(),
        state: state_of(other.player().world()),
        left: comparison
            .map(|comparison| comparison.left(first))
            .unwrap_or_default(),
        twin: other.player().header().protocol,
        is_branch: comparison.is_none(),
        stories: Stories {
            names: players.map(name),
            first: first_difference([&episodes[0], &episodes[1]]),
            episodes,
        },
    }
}

/// Opens or closes what stands beside the model's run, as the model says.
pub(crate) fn open_or_close(beside: &mut Option<Box<Beside>>, model: &mut Model) {
    if !model.is_compared() && model.other_branch().is_none() {
        *beside = None;
        return;
    }
    let is_current = |open: &Beside| {
        (open.run, open.branch()) == (model.number(), model.other_branch())
            && open.header == *model.player().header()
    };
    if beside.as_deref().is_some_and(is_current) {
        return;
    }
    match Beside::open(model) {
        Ok(opened) => *beside = Some(Box::new(opened)),
        Err(error) => {
            *beside = None;
            model.compare(false);
            model.warn(
                "There is no such cluster under the other protocol.",
                &error.to_string(),
            );
        }
    }
}

/// What is lit up in the other run where this is pointed at in one: servers and clients are the
/// same, messages, entries and znodes are not.
pub(crate) fn in_the_other(about: &About) -> Rc<About> {
    Rc::new(About {
        endpoints: about.endpoints.clone(),
        ..About::default()
    })
}

/// Has a suggestion that is about the leader of one run be about the leader of each.
pub(crate) fn for_both(act: &mut Suggestion, view: &View) {
    // After `crash leader`, different servers are down in the two runs.
    if act.line.starts_with("restart ") {
        (act.label, act.line) = ("bring all servers back".into(), "restart all".into());
    }
    let Some(leader) = offers::leader(view) else {
        return;
    };
    let id = leader.id;
    if act.line == format!("crash {id}") {
        (act.label, act.line) = ("crash each leader".into(), "crash leader".into());
    } else if act.line == "request leader" {
        act.label = "send each leader a request".into();
    } else if act.line == format!("isolate {id}") || act.line == "partition leader-alone" {
        act.label = "cut off each leader".into();
        act.line = act.line.replace(&id.to_string(), "leader");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_suggested_for_the_leader_is_done_to_the_leader_of_each() {
        let mut player = Player::open("").unwrap();
        player.run("until leader").unwrap();
        let view = player.view(&Scope::default());
        let leader = offers::leader(&view).unwrap().id;
        for (label, line, of_both) in [
            (
                format!("cut off {leader}, the leader"),
                format!("isolate {leader}"),
                ["cut off each leader", "isolate leader"],
            ),
            (
                format!("crash {leader}, the leader"),
                format!("crash {leader}"),
                ["crash each leader", "crash leader"],
            ),
            (
                "heal the network".to_owned(),
                "heal all".to_owned(),
                ["heal the network", "heal all"],
            ),
        ] {
            let mut act = Suggestion { label, line };
            for_both(&mut act, &view);
            assert_eq!([act.label, act.line], of_both);
        }
    }
}
