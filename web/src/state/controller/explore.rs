//! The laboratory's ways to explore a run: following a path, undo, other settings, and comparing branches.

use quorumscope_core::history::Player;
use quorumscope_core::ids::EventId;
use quorumscope_core::view::Subject;

use super::{Controller, Pictures};
use crate::input::face::Face;
use crate::input::intent::Target;
use crate::state::action::Tab;
use crate::state::draft::Draft;
use crate::state::following::latest_about;
use crate::state::model::Model;

impl<P: Pictures> Controller<P> {
    /// Shows the path of a row of the story, and the causes of its event.
    pub(super) fn follow_row(&mut self, model: &mut Model, subject: Subject, event: EventId) {
        self.pick(model, Some(subject));
        self.desk.why = Some(event);
    }

    /// Selects a znode, key or file, and shows the path of its latest change. A second click ends that.
    pub(super) fn follow_node(&mut self, model: &mut Model, path: String) {
        if self.desk.selected_node().as_ref() == Some(&path) {
            self.desk.selected = None;
            return self.explain(model, None);
        }
        // The story has no rows for the requests of an example's set-up.
        let episodes = if self.snapshot.set_up.is_empty() {
            self.snapshot.episodes.clone()
        } else {
            model.player().episodes(&self.view, model.story_rows).into()
        };
        // The clients' view leaves consensus out, so it shows no path through the servers.
        let subject = latest_about(&episodes, &path);
        self.pick(model, subject.filter(|_| !self.desk.in_clients_view));
        self.desk.why = None;
        self.desk.tab = Tab::Story;
        let server = self.desk.tree_of;
        self.desk.selected = Some(Target::Znode { path, server });
    }

    pub(super) fn vary(&mut self, model: &mut Model, draft: &Draft) {
        self.desk.dialog = None;
        model.vary(draft);
        model.look_away();
    }

    pub(super) const fn compare_with(&mut self, model: &mut Model, branch: u32) {
        model.compare_with(branch);
        self.desk.tab = Tab::Compare;
        self.desk.drawer = true;
        self.desk.of_twin = false;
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
}

/// Plays the same acts again with another value of one setting.
pub(super) fn set(model: &mut Model, name: &str, mut value: String) {
    // The reader chooses the number on the ring, which includes the servers that acts have added.
    let mut added = 0;
    if let ("servers", Ok(wanted)) = (name, value.parse::<u16>()) {
        added = model.player().world().servers() - model.player().header().servers;
        if wanted <= added {
            let least = added + 1;
            return model.warn(
                &format!("With the servers that you have added, this run needs at least {least}."),
                "Undo the adding of a server first, or start again.",
            );
        }
        value = (wanted - added).to_string();
    }
    if let Some(draft) = Draft::of(&model.script()).with_named(name, value) {
        let branch = model.current_branch();
        model.vary(&draft);
        if added > 0 && branch != model.current_branch() {
            let servers = model.player().header().servers;
            model.rename(&format!("servers {servers} + {added}"));
        }
    }
}
