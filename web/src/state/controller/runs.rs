//! The laboratory's runs as documents: when to store them, and what their controls ask for.

use std::rc::Rc;

use quorumscope_core::script::Protocol;

use super::{Controller, Effect, Host, Pictures};
use crate::state::action::{Request, Tab, Timer};
use crate::state::library::{Entry, Objection, file_name};
use crate::state::model::Model;
use crate::state::pane::{CLIENTS, Pane};
use crate::state::scenarios;

/// How long after a change the run is stored, in milliseconds. A large run waits longer, so that storing takes at most a
/// twentieth of the time.
const DELAY_MS: f64 = 300.0;
const DELAY_PER_COST: f64 = 20.0;
/// How long a slice of a replay keeps the page busy, in milliseconds.
pub(super) const SLICE_MS: f64 = 40.0;

/// The run, its branch, its number of commands, and the player's revision while it is paused. Playing alone stores nothing:
/// the place is stored when the reader pauses or leaves.
type Version = (u32, u32, usize, Option<u64>);

/// What Undo, Redo, Start again and "My runs" show.
#[derive(Clone, PartialEq, Default)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is shown by another control"
)]
pub(crate) struct RunMenu {
    /// Whether the browser has refused to store a run.
    pub(crate) is_refused: bool,
    /// Why, until the reader dismisses that notice.
    pub(crate) refusal: Option<Objection>,
    /// Whether the run on the screen is such a run.
    pub(crate) is_current_refused: bool,
    pub(crate) can_undo: bool,
    pub(crate) can_redo: bool,
    pub(crate) has_changed_rule: bool,
    /// Whether runs are kept in the browser's storage, or only in memory; none if they are not kept.
    pub(crate) stores: Option<bool>,
    /// The list as it was read when the menu opened. A removed run keeps its row, so no other row slides under the pointer.
    pub(crate) recent: Rc<[Entry]>,
    /// Whether that list had an own run besides the current one.
    pub(crate) has_other_own_runs: bool,
}

impl RunMenu {
    /// Removes the run of a row, or restores it.
    fn change_row(&mut self, model: &mut Model, id: &str, removes: bool) {
        let mut rows = Rc::make_mut(&mut self.recent).iter_mut();
        let row = rows.find(|row| row.id == id && row.is_removed != removes);
        let (Some(row), Some(keeping)) = (row, &mut model.keeping) else {
            return;
        };
        let new_id = if removes {
            keeping.library.remove(id)
        } else {
            keeping.library.restore(id)
        };
        match new_id {
            Some(new_id) => (row.id, row.is_removed) = (new_id, removes),
            None => model.warn_of_removed_run(),
        }
    }
}

#[derive(Default)]
pub(super) struct Storing {
    /// The version whose storing is done or planned.
    version: Version,
    /// Whether an action has come since then.
    pub(super) is_due: bool,
    /// What the tab's history was told last.
    stamped: Option<Effect>,
    /// How long the last storing took, in milliseconds.
    cost: f64,
}

impl<P: Pictures> Controller<P> {
    /// Whether the laboratory uses the browser's storage.
    pub(crate) fn stores(&self) -> bool {
        self.run_menu.as_ref().and_then(|menu| menu.stores) == Some(true)
    }

    pub(super) fn handle_request(&mut self, model: &mut Model, request: Request) {
        let Some(menu) = &mut self.run_menu else {
            return;
        };
        match request {
            Request::Redo => model.redo(),
            Request::New => model.new_run(),
            Request::List => {
                menu.recent = model.recent_runs().into();
                menu.has_other_own_runs = menu.recent.iter().any(Entry::is_other_own_run);
            }
            Request::Open(id) => model.open_recent(&id),
            Request::Remove(id) => menu.change_row(model, &id, true),
            Request::Restore(id) => menu.change_row(model, &id, false),
            Request::RemoveBranch(id) => {
                model.remove_branch(id);
                self.sharing = None;
            }
            Request::RestoreBranch(id) => {
                model.restore_branch(id);
                self.sharing = None;
            }
            Request::ChooseFile => self.effects.push(Effect::ChooseFile),
            Request::OpenFile { name, text } => model.open_file(&name, &text),
            Request::SaveFile => {
                let record = model.record();
                let name = file_name(&record.subject().unwrap_or(record.head.protocol));
                let text = model.file();
                self.effects.push(Effect::SaveFile { name, text });
                model.note_saved(false);
            }
            Request::SaveAllFiles => {
                model.note_saved(true);
                let files = model.keeping.as_ref().map(|own| own.library.files());
                self.effects.extend(files.map(Effect::SaveFiles));
            }
            Request::EarlierRows => model.show_earlier_rows(),
            Request::Row(subject, nth) => model.picked_row = Some((subject, nth)),
        }
    }

    /// Stores the run. Returns whether the page has to show something new.
    pub(super) fn store(&mut self, model: &mut Model, host: &impl Host) -> bool {
        let start = host.clock();
        let has_news = model.store();
        self.storing.cost = host.clock() - start;
        has_news
    }

    /// Has the page's address name the scenario with this title, or none.
    pub(super) fn show_address(&mut self, model: &Model, title: &str) {
        let (scenario, protocol) = (scenarios::titled(title), model.player().header().protocol);
        let is_chosen = protocol != Protocol::default()
            && scenario.is_some_and(|scenario| scenario.keeps_protocol);
        self.effects.push(Effect::Address {
            file: scenario.map_or("", |scenario| scenario.file),
            protocol: is_chosen.then(|| protocol.name()),
        });
    }

    /// Lets the desk follow a run that was opened.
    pub(super) fn follow_runs(&mut self, model: &mut Model, host: &impl Host) {
        if model.follows() {
            self.run_menu = None;
            return;
        }
        self.following.picked_row = model.picked_row;
        let keeping = model.keeping.as_mut();
        let fresh = keeping.and_then(|keeping| {
            std::mem::take(&mut keeping.is_fresh).then_some((
                keeping.scenario,
                keeping.is_addressed,
                keeping.pane.clone(),
            ))
        });
        if let Some((scenario, is_addressed, pane)) = fresh {
            let addressed_view = (is_addressed && host.attribute("pane").is_some())
                .then_some(self.desk.shows_clients);
            self.show_drafts(&model.drafts);
            self.clear_desk(model, scenario);
            self.desk.shows_clients = addressed_view.unwrap_or(self.desk.shows_clients);
            if let Some(word) = pane {
                self.desk.pane = Pane::stored(&word).or(self.desk.pane);
                self.desk.shows_clients = word == CLIENTS;
            }
            if model.other_branch().is_some() {
                self.desk.tab = Tab::Compare;
            }
            if !is_addressed {
                self.show_address(model, scenario.unwrap_or_default());
            }
        }
        let menu = self.run_menu.get_or_insert_default();
        menu.can_undo = model.last_undoable().is_some()
            || self.presenting.slide_changes.can_undo(model)
            || model.player().is_just_varied();
        menu.can_redo = model.player().can_redo() || self.presenting.slide_changes.can_redo(model);
        menu.has_changed_rule = model.has_changed_rule();
        menu.stores = model.keeping.as_ref().map(|own| own.library.stores);
        let Some(keeping) = &mut model.keeping else {
            return;
        };
        menu.is_refused = keeping.library.is_refused();
        menu.refusal = keeping.library.refusal;
        menu.is_current_refused = keeping.library.is_current_refused();
        let pane = self
            .desk
            .shows_clients
            .then_some(CLIENTS)
            .or(self.desk.pane.map(Pane::word));
        (keeping.scenario, keeping.pane) = (self.desk.scenario, pane.map(str::to_owned));
        if model.take_new_entry() {
            // The old entry keeps its address and its stamp, so this effect goes before those that change them.
            self.effects.insert(0, Effect::NewEntry);
        }
    }

    /// Has the run stored, and the tab's history name it. A run that is being opened is replayed further instead.
    pub(super) fn keep_run(&mut self, model: &Model) {
        let Some(keeping) = model.keeping.as_ref().filter(|_| !model.follows()) else {
            return;
        };
        if model.opening().is_some() {
            self.storing.stamped = None;
            return self.start_timer(Timer::Replay, 0.0);
        }
        // The history's entry may belong to the run that waits. It is stamped anew if the reader cancels that wait.
        if self.download.is_some() {
            self.storing.stamped = None;
            return self.plan_store(model);
        }
        let lecture = self.presenting.lecture.as_ref();
        let stamp = Effect::Stamp {
            stamp: keeping.library.stamp.clone(),
            has_left_address: !keeping.is_addressed || model.player().is_edited(),
            bookmark: (keeping.bookmark.clone()).or_else(|| Some(lecture?.bookmark(model))),
        };
        if keeping.library.stores && self.storing.stamped.as_ref() != Some(&stamp) {
            self.storing.stamped = Some(stamp.clone());
            self.effects.push(stamp);
        }
        self.plan_store(model);
    }

    fn plan_store(&mut self, model: &Model) {
        let player = model.player();
        let revision = (!model.playback.playing).then(|| player.revision());
        let commands = player.commands().len();
        let version = (model.number(), model.current_branch(), commands, revision);
        let is_due = std::mem::take(&mut self.storing.is_due);
        if std::mem::replace(&mut self.storing.version, version) != version || is_due {
            self.start_timer(
                Timer::Store,
                DELAY_MS.max(DELAY_PER_COST * self.storing.cost),
            );
        }
    }
}
