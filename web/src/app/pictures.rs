//! The pictures beside the ring and the log, in a figure or in the laboratory's pane.

use quorumscope_core::view::form::Form;
use yew::prelude::*;

use super::experiments;
use super::root::App;
use crate::input::face::Face;
use crate::pictures::form::sliders;
use crate::pictures::registry::{Input, Picture, Pictures, Room};
use crate::state::model::Model;

impl App {
    /// Calls `take` with the run as the element shows it.
    pub(super) fn update_pictures(&mut self, model: &Model, take: fn(&mut Pictures, &Input)) {
        let input = Input {
            model,
            view: &self.view,
            parts: self.parts(),
            is_laboratory: self.desk.face == Face::Laboratory,
        };
        take(&mut self.pictures, &input);
    }
}

fn draw(app: &App, picture: &Picture) -> Html {
    (picture.draw)(app.desk.light.clone(), app.on_intent.clone())
}

/// The tables of a service, if they are shown.
pub(crate) fn board(app: &App) -> Option<Html> {
    let mut shown = app.pictures.shown();
    let board = shown.find(|picture| picture.room == Room::Tables)?;
    Some(draw(app, board))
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
    let rows = app.pictures.rows.iter();
    let sections = rows.map(|picture| section(app, picture.as_ref()?));
    let rooms: Vec<_> = [experiments::room(app)]
        .into_iter()
        .chain(sections)
        .collect();
    let is_shown = rooms.iter().any(Option::is_some);
    is_shown.then(|| rooms.into_iter().map(Option::unwrap_or_default).collect())
}

fn section(app: &App, picture: &Picture) -> Option<Html> {
    let class = match picture.room {
        Room::Tables => return None,
        Room::Cards => "room-clients",
        Room::Form | Room::Chart | Room::Rows => "room-picture",
    };
    let form = app.desk.face.parts().and_then(|parts| parts.form);
    Some(html! {
        <>
            <section {class} role={picture.name.as_ref().map(|_| "group")} aria-label={picture.name.clone()}>{ draw(app, picture) }</section>
            if picture.room == Room::Form && form == Some(Form::Overlap) {
                { sliders(&app.parameters, &app.on) }
            }
        </>
    })
}
