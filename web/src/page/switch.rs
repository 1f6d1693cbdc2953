//! The pictures that can take the place of the ring, the laboratory's switch between them, and examples to begin with.

use std::cell::Cell;
use std::rc::Rc;

use quorumscope_core::history::Player;
use quorumscope_core::ids::ClientId;
use quorumscope_core::scene::Table;
use quorumscope_core::spec::Ability;
use quorumscope_core::view::{StorageView, View, board_of, revisions_of, storage_of};
use yew::prelude::*;

use crate::coordination::Coordination;
use crate::fixed::Fixed;
use crate::input::face::Face;
use crate::page::app::App;
use crate::page::examples;
use crate::page::experiments::{self, Experiments};
use crate::panels::znodes;
use crate::pictures::{Board, Disks, History, HistoryScene, Revisions, RevisionsScene};
use crate::run::action::Action;
use crate::run::scenarios::SCENARIOS;
use crate::run::snapshot::Snapshot;
use crate::said::{chubby, etcd, facts, offers};
use crate::time::TimeDiagram;

/// A position of the laboratory's switch.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Position {
    Servers,
    Load,
    Sweep,
    Clients,
    History,
    Disks,
    Revisions,
    Board,
}

/// The pictures `history`, `disk` and `revisions`. Each is computed only while it is shown.
#[derive(Default)]
pub(crate) struct Pictures {
    /// Set by the buttons of the switch. Until then, a store with revisions shows its keys.
    pub(super) position: Rc<Cell<Option<Position>>>,
    pub(super) experiments: Experiments,
    history: Option<Fixed<HistoryScene>>,
    disks: Option<Fixed<StorageView>>,
    revisions: Option<Fixed<RevisionsScene>>,
    /// The tables of a service, while they stand beside the ring.
    pub(crate) board: Option<Rc<[Table]>>,
    has_board: bool,
}

impl Pictures {
    /// Whether the laboratory shows the clients although nobody has touched the switch. Chubby's sessions, locks and caches
    /// are seen only there. A scenario of its replica is about the ring and the logs.
    pub(crate) fn begins_with_clients(&self, app: &App) -> bool {
        let is_of_replica = || {
            let mut scenarios = SCENARIOS.iter();
            scenarios.any(|it| Some(it.title) == app.desk.scenario && it.file.contains("paxos"))
        };
        crate::FULL
            && self.position.get().is_none()
            && offers::is_chubby(&app.view)
            && !is_of_replica()
    }

    /// Takes the pictures that `face` shows, and gives the snapshot their state line. Side by side there is no face.
    pub(crate) fn take(&mut self, face: Option<Face>, player: &Player, snapshot: &mut Snapshot) {
        let is_laboratory = face == Some(Face::Laboratory);
        let is_asked = face.and_then(Face::parts).is_some_and(|it| it.board);
        let tables = (is_laboratory || is_asked).then(|| board_of(player.world()));
        self.has_board = tables.as_ref().is_some_and(|it| !it.is_empty());
        // The last system may have had a picture that this one lacks.
        match self.position.get() {
            Some(Position::Disks) if snapshot.view.scene.is_some() => self.position.set(None),
            Some(Position::Board) if !self.has_board => self.position.set(None),
            _ => {}
        }
        let is_chosen = self.position.get().is_none_or(|it| it == Position::Board);
        self.board = (tables.filter(|_| is_asked || self.has_board && is_chosen)).map(Rc::from);
        let (history, disks, revisions) = match face {
            Some(Face::Figure(parts)) => (parts.history, parts.disk, parts.revisions),
            Some(Face::Laboratory) => (
                self.position.get() == Some(Position::History) && has_history(&snapshot.view),
                self.position.get() == Some(Position::Disks),
                self.position
                    .get()
                    .is_none_or(|it| it == Position::Revisions)
                    && snapshot.view.protocol.has(Ability::Revisions),
            ),
            None => (false, false, false),
        };
        self.disks = disks.then(|| {
            let view = storage_of(player.world());
            snapshot.state.clone_from(&view.state);
            Fixed::new(view)
        });
        self.revisions = revisions.then(|| {
            let (cluster, view) = (snapshot.view.clone(), revisions_of(player.world()));
            snapshot.state.clone_from(&view.state);
            Fixed::new(RevisionsScene { cluster, view })
        });
        self.history = history.then(|| {
            let cluster = snapshot.view.clone();
            let view = player.history_view(&cluster);
            snapshot.state.clone_from(&view.state);
            Fixed::new(HistoryScene { cluster, view })
        });
    }
}

fn has_history(view: &View) -> bool {
    view.protocol.has(Ability::Clients)
}

fn clients_name(view: &View) -> &'static str {
    if offers::is_chubby(view) {
        "Clients and files"
    } else {
        "Clients and znodes"
    }
}

/// In the laboratory, the history of the leases stays below Chubby's clients.
fn leases(app: &App) -> Option<Html> {
    let is_shown = app.desk.face == Face::Laboratory && offers::is_chubby(&app.view);
    let diagram = app.scribe.diagram.clone().filter(|_| is_shown)?;
    Some(html! {
        <section class="room-time" aria-label="Time">
            <TimeDiagram {diagram} now={app.view.time} runs={app.view.protocol} lit={app.desk.light.clone()} pitch=14.0 on={app.on.clone()} />
        </section>
    })
}

pub(crate) fn switch(app: &App) -> Html {
    let shown = match &app.pictures {
        _ if app.scene.is_some() => Position::Clients,
        Pictures {
            history: Some(_), ..
        } => Position::History,
        Pictures { disks: Some(_), .. } => Position::Disks,
        Pictures {
            revisions: Some(_), ..
        } => Position::Revisions,
        Pictures { board: Some(_), .. } => Position::Board,
        Pictures { experiments, .. } => experiments.position().unwrap_or(Position::Servers),
    };
    let side = |name: &'static str, position: Position| {
        let chosen = app.pictures.position.clone();
        let onclick = app.on.reform(move |_: MouseEvent| {
            chosen.set(Some(position));
            Action::ShowClients(position == Position::Clients)
        });
        let label = (position == Position::Clients).then_some(clients_name(&app.view));
        html! { <button type="button" aria-label={label} title={label} aria-pressed={(position == shown).to_string()} {onclick}>{ name }</button> }
    };
    let example = |name: &'static str, lines: Vec<String>| {
        let disabled = lines.is_empty();
        let onclick = app
            .on
            .reform(move |_: MouseEvent| Action::Try(lines.clone()));
        html! { <button type="button" class="co-example" {disabled} {onclick}>{ name }</button> }
    };
    let view = &*app.view;
    let has_znodes = view.protocol.has(Ability::Znodes);
    html! {
        <div class="co-switch">
            if shown == Position::Clients && offers::is_chubby(view) {
                { example("Try a cache", chubby::cache_example(view)) }
                { example("Try a lock", chubby::lock_example(view)) }
            } else if shown == Position::Clients {
                { example("Try a watch", znodes::example(view)) }
                { example("Try a lock", lock_example(view)) }
            } else if shown == Position::Revisions {
                { match etcd::cut_example(view) {
                    Some((name, lines)) => example(name, lines),
                    None => example("Try a watch", etcd::watch_example(view)),
                } }
                { example("Try a lease", etcd::lease_example(view)) }
                { example("Try a lock", etcd::lock_example(view)) }
            } else if shown == Position::History && has_znodes {
                { example("Try a stale read", examples::stale_read(view)) }
            } else if shown == Position::Disks && has_znodes {
                { example("Try a slow disk", examples::slow_disk(view)) }
            }
            <div role="group" aria-label="Picture">
                { side("Servers", Position::Servers) }
                if app.pictures.has_board {
                    { side("Tables", Position::Board) }
                }
                if offers::has_cards(view) {
                    { side("Clients", Position::Clients) }
                } else if view.protocol.has(Ability::Revisions) {
                    { side("Keys", Position::Revisions) }
                }
                if has_history(view) {
                    { side("History", Position::History) }
                }
                if view.scene.is_none() {
                    { side("Disks", Position::Disks) }
                }
                if app.pictures.experiments.has_load {
                    { side("Load", Position::Load) }
                }
                { side("Sweep", Position::Sweep) }
            </div>
        </div>
    }
}

/// Three clients ask for one lock. They are running clients without a recipe, or new ones.
fn lock_example(view: &View) -> Vec<String> {
    let names = (0..ClientId::LIMIT).filter_map(ClientId::from_position);
    let clients = names.filter_map(|id| {
        let lock = format!("client {id} recipe lock /printer");
        let Some(client) = offers::client(view, id) else {
            return Some(vec![format!("client {id}"), lock]);
        };
        let is_busy = client.paused || client.recipes.iter().any(facts::is_alive);
        (offers::runs(client) && !is_busy).then(|| vec![lock])
    });
    // They ask in turn, so that the queue has the order of the cards and no lines cross.
    clients
        .take(3)
        .collect::<Vec<_>>()
        .join(&"wait 200ms".to_owned())
}

/// The stage, with the tables of a service beside it if they are shown.
pub(crate) fn with_board(app: &App, stage: Html) -> Html {
    let Some(tables) = app.pictures.board.clone() else {
        return stage;
    };
    html! {
        <div class="with-board">
            { stage }
            <Board {tables} lit={app.desk.light.clone()} on={app.on_intent.clone()} />
        </div>
    }
}

/// The pictures' sections of a figure or of the laboratory, if any is shown.
pub(crate) fn room(app: &App) -> Option<Html> {
    match [experiments::room(app), pictures(app)] {
        [None, None] => None,
        [first, second] => Some(html! { <>{ first }{ second }</> }),
    }
}

fn pictures(app: &App) -> Option<Html> {
    let (lit, on) = (&app.desk.light, &app.on_intent);
    let Pictures {
        history,
        disks,
        revisions,
        ..
    } = &app.pictures;
    let copies = !app.desk.face.parts().is_some_and(|parts| parts.ring);
    (app.scene.is_some() || history.is_some() || disks.is_some() || revisions.is_some()).then(
        || {
            html! {
                <>
                    if let Some(scene) = app.scene.clone() {
                        <section class="room-clients" role="group" aria-label={clients_name(&app.view)}>
                            <Coordination {scene} lit={lit.clone()} on={on.clone()} />
                        </section>
                        { leases(app).unwrap_or_default() }
                    }
                    if let Some(scene) = history.clone() {
                        <section class="room-picture" role="group" aria-label="History">
                            <History {scene} {copies} lit={lit.clone()} on={on.clone()} />
                        </section>
                    }
                    if let Some(scene) = revisions.clone() {
                        <section class="room-picture" role="group" aria-label="Keys and revisions">
                            <Revisions {scene} lit={lit.clone()} on={on.clone()} />
                        </section>
                    }
                    if let Some(view) = disks.clone() {
                        <section class="room-picture" role="group" aria-label="Disks">
                            <Disks {view} lit={lit.clone()} on={on.clone()} />
                        </section>
                    }
                </>
            }
        },
    )
}
