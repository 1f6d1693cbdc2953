//! The laboratory's ways to explore a run: following a path, undo, other settings, and comparing branches.

use quorumscope_core::history::Player;
use quorumscope_core::script::Protocol;
use quorumscope_core::view::Subject;

use super::{Controller, Pictures};
use crate::input::face::Face;
use crate::input::intent::Target;
use crate::menus::examples;
use crate::state::action::{Action, Tab};
use crate::state::draft::Draft;
use crate::state::following::latest_about;
use crate::state::model::{Model, Notice};
use crate::state::playback::Speed;
use crate::state::scenarios::{self, PLAIN};

impl<P: Pictures> Controller<P> {
    pub(super) fn explore(&mut self, model: &mut Model, action: Action) {
        match action {
            Action::Follow(subject, event) => {
                self.pick(model, Some(subject));
                self.desk.why = Some(event);
            }
            Action::FollowNode(path) => {
                self.pick(model, latest_about(&self.snapshot.episodes, &path));
                (self.desk.why, self.desk.tab) = (None, Tab::Story);
            }
            Action::Undo(place) => model.undo(place),
            Action::Set(name, mut value) => {
                // The reader chooses the number on the ring, which includes the servers that acts have added.
                let mut added = 0;
                if let ("servers", Ok(wanted)) = (name, value.parse::<u16>()) {
                    added = model.player().world().servers() - model.player().header().servers;
                    if wanted <= added {
                        return model.notify(Notice {
                            title: format!(
                                "With the servers that you have added, this run needs at least {}.",
                                added + 1
                            ),
                            errors: vec![
                                "Undo the adding of a server first, or start again.".to_owned(),
                            ],
                        });
                    }
                    value = (wanted - added).to_string();
                }
                if let Some(draft) = Draft::of(&model.script()).with_named(name, value) {
                    let branch = model.current_branch();
                    model.vary(&draft);
                    if added > 0 && branch != model.current_branch() {
                        model.rename(&format!(
                            "servers {} + {added}",
                            model.player().header().servers
                        ));
                    }
                }
            }
            Action::Vary(draft) => {
                self.desk.dialog = None;
                model.vary(&draft);
                model.look_away();
            }
            Action::CompareWith(branch) => {
                model.compare_with(branch);
                (self.desk.tab, self.desk.drawer, self.desk.of_twin) = (Tab::Compare, true, false);
            }
            _ => {}
        }
    }

    /// The run that the panels show.
    fn shown_player<'a>(&'a self, model: &'a Model) -> &'a Player {
        let beside = self.beside.as_ref().filter(|_| self.desk.of_twin);
        beside.map_or(model.player(), |beside| beside.player())
    }

    fn pick(&mut self, model: &mut Model, subject: Option<Subject>) {
        model.look();
        let mut following = std::mem::take(&mut self.following);
        following.pick(self.shown_player(model), subject);
        self.following = following;
    }

    /// Shows the path of an entry that was clicked. Returns whether it has one.
    pub(super) fn follow_entry(&mut self, model: &mut Model, target: &Target) -> bool {
        let subject = match *target {
            Target::Entry { server, index } if self.desk.face == Face::Laboratory => {
                self.shown_player(model).subject_of_entry(server, index)
            }
            _ => None,
        };
        if subject.is_some() {
            self.pick(model, subject);
            self.desk.why = None;
        } else {
            // The headline turns to what is selected.
            self.following.is_picked = false;
        }
        subject.is_some()
    }

    pub(super) fn go_to_step(&mut self, model: &mut Model, place: usize) {
        if let Some(step) = self
            .following
            .path
            .as_ref()
            .and_then(|path| path.steps.get(place))
        {
            model.seek(step.time);
            (self.following.step, self.following.is_picked) = (Some(place), true);
        }
    }

    /// Starts a new run with an example's scene. The settings stay, unless the example is about another system.
    pub(super) fn start_example(&mut self, model: &mut Model, name: &str) {
        let Some(example) = examples::named(name) else {
            return;
        };
        let settings = Draft::of(&model.script());
        let header = match example.protocol(settings.protocol) {
            same if same == settings.protocol => model.without_inherited(&settings.script()),
            other => format!("protocol {other}\n"),
        };
        let scene = Player::open(&header)
            .map_err(|errors| errors.to_string())
            .and_then(|mut player| example.set_scene(&mut player).map(|()| player));
        let pane = self.desk.pane;
        self.desk.dialog = None;
        match scene {
            Ok(player) => {
                if self.load(model, &header, Some(PLAIN)) {
                    model.show_example(player);
                    model.compare(false);
                    (self.desk.pane, self.desk.tab) = (pane, Tab::Story);
                    self.desk.shows_clients = example.shows_clients;
                    self.set_slowdown(model, example.slowdown);
                    self.show_address(model, PLAIN);
                }
            }
            Err(reason) => model.notify(Notice {
                title: format!("“{name}” cannot be set up with these settings."),
                errors: vec![reason],
            }),
        }
    }

    /// Starts the running scenario again under another protocol, with its guided steps. Returns whether it holds there.
    pub(super) fn cross_scenario(&mut self, model: &mut Model, protocol: Protocol) -> bool {
        let (title, layout) = (
            self.desk.scenario,
            (self.desk.pane, self.desk.shows_clients),
        );
        let script =
            title.and_then(|title| scenarios::script_under(protocol, title, model.source()));
        let is_loaded = script.is_some_and(|script| self.load(model, &script, title));
        (self.desk.pane, self.desk.shows_clients) = layout;
        is_loaded
    }

    /// Shows the view and the picture, and sets the speed that the running scenario asks for.
    pub(super) fn stage_scenario(&mut self, model: &mut Model) {
        let scenario = self.desk.scenario.and_then(scenarios::titled);
        if let Some(scenario) = scenario {
            self.desk.shows_clients = scenario.shows_clients;
        }
        self.desk.pane = scenario.and_then(|scenario| scenario.pane);
        self.set_slowdown(model, scenario.and_then(|scenario| scenario.slowdown));
    }

    fn set_slowdown(&mut self, model: &mut Model, slowdown: Option<u16>) {
        let speed = slowdown.and_then(|times| Speed::from_factor(1.0 / f64::from(times)));
        match speed {
            Some(speed) => model.set_speed(speed),
            None => model.playback.adapts |= self.has_scenario_speed,
        }
        self.has_scenario_speed = speed.is_some();
    }
}
