//! The pictures beside the ring and the log, in a figure or in the laboratory's lower pane.

use std::rc::Rc;

use quorumscope_core::history::Player;
use quorumscope_core::scene::Table;
use quorumscope_core::view::form::Form;
use quorumscope_core::view::{StorageView, View, board_of, revisions_of, storage_of};
use yew::prelude::*;

use super::experiments::{self, Experiments};
use super::root::App;
use crate::fixed::Fixed;
use crate::input::face::Parts;
use crate::menus::offers;
use crate::pictures::clients::Coordination;
use crate::pictures::form::{FormPicture, Picture, Source, sliders};
use crate::pictures::{Board, Disks, History, HistoryScene, Revisions, RevisionsScene};
use crate::state::model::Model;
use crate::state::snapshot::Snapshot;

/// The pictures `history`, `disk`, `revisions` and `board`. Each is computed only while it is shown.
#[derive(Default)]
pub(crate) struct Pictures {
    pub(super) experiments: Experiments,
    history: Option<Fixed<HistoryScene>>,
    disks: Option<Fixed<StorageView>>,
    revisions: Option<Fixed<RevisionsScene>>,
    board: Option<Rc<[Table]>>,
    form: Option<Rc<Picture>>,
    source: Source,
}

impl Pictures {
    /// Takes the form, if one is shown. Its messages move, so it is taken in every frame.
    pub(crate) fn take_form(&mut self, form: Option<Form>, model: &Model, view: &View) {
        self.form = form.map(|form| self.source.take(form, model, view));
    }

    /// Takes the pictures among `parts`, and gives the snapshot their state line.
    pub(crate) fn take(&mut self, parts: Parts, player: &Player, snapshot: &mut Snapshot) {
        self.board = parts.board.then(|| board_of(player.world()).into());
        self.disks = parts.disk.then(|| {
            let view = storage_of(player.world());
            snapshot.state.clone_from(&view.state);
            Fixed::new(view)
        });
        self.revisions = parts.revisions.then(|| {
            let (cluster, view) = (snapshot.view.clone(), revisions_of(player.world()));
            snapshot.state.clone_from(&view.state);
            Fixed::new(RevisionsScene { cluster, view })
        });
        self.history = parts.history.then(|| {
            let cluster = snapshot.view.clone();
            let view = player.history_view(&cluster);
            snapshot.state.clone_from(&view.state);
            Fixed::new(HistoryScene { cluster, view })
        });
    }
}

/// The tables of a service, if they are shown.
pub(crate) fn board(app: &App) -> Option<Html> {
    let tables = app.pictures.board.clone()?;
    Some(html! { <Board {tables} lit={app.desk.light.clone()} on={app.on_intent.clone()} /> })
}

/// The stage of a figure, with the tables beside it.
pub(crate) fn with_board(app: &App, stage: Html) -> Html {
    match board(app) {
        Some(board) => html! { <div class="with-board">{ stage }{ board }</div> },
        None => stage,
    }
}

/// The pictures' sections of a figure or of the laboratory, if any is shown.
pub(crate) fn room(app: &App) -> Option<Html> {
    let rooms = [form(app), experiments::room(app), pictures(app)];
    rooms
        .iter()
        .any(Option::is_some)
        .then(|| rooms.into_iter().map(Option::unwrap_or_default).collect())
}

fn form(app: &App) -> Option<Html> {
    let picture = app.pictures.form.clone()?;
    let has_sliders = app
        .desk
        .face
        .parts()
        .is_some_and(|parts| parts.form == Some(Form::Overlap));
    Some(html! {
        <>
            <section class="room-picture"><FormPicture {picture} lit={app.desk.light.clone()} on={app.on_intent.clone()} /></section>
            if has_sliders {
                { sliders(&app.parameters, &app.on) }
            }
        </>
    })
}

fn pictures(app: &App) -> Option<Html> {
    let (lit, on) = (&app.desk.light, &app.on_intent);
    let Pictures {
        history,
        disks,
        revisions,
        ..
    } = &app.pictures;
    let copies = app.desk.face.parts().is_some_and(|parts| !parts.ring);
    let name = if offers::is_chubby(&app.view) {
        "Clients and files"
    } else {
        "Clients and znodes"
    };
    (app.scene.is_some() || history.is_some() || disks.is_some() || revisions.is_some()).then(
        || {
            html! {
                <>
                    if let Some(scene) = app.scene.clone() {
                        <section class="room-clients" role="group" aria-label={name}>
                            <Coordination {scene} lit={lit.clone()} on={on.clone()} />
                        </section>
                    }
                    if let Some(scene) = history.clone() {
                        <section class="room-picture" role="group" aria-label="History">
                            <History {scene} {copies} lit={lit.clone()} on={on.clone()} />
                        </section>
                    }
                    if let Some(scene) = revisions.clone() {
                        <section class="room-picture" role="group" aria-label="Keys and revisions">
                            <Revisions {scene} has_ring={app.desk.face.parts().is_none()} lit={lit.clone()} on={on.clone()} />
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
