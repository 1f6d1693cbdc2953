//! The laboratory's switch between the ring and the picture of the clients, with two examples to begin with.

use quorumscope_core::ids::ClientId;
use quorumscope_core::view::View;
use yew::prelude::*;

use crate::coordination::Coordination;
use crate::page::app::App;
use crate::panels::znodes;
use crate::run::action::Action;
use crate::said::{facts, offers};

pub(crate) fn switch(app: &App) -> Html {
    let shows_clients = app.scene.is_some();
    let side = |name: &'static str, clients: bool| {
        let onclick = app
            .on
            .reform(move |_: MouseEvent| Action::ShowClients(clients));
        html! { <button type="button" aria-pressed={(clients == shows_clients).to_string()} {onclick}>{ name }</button> }
    };
    let example = |name: &'static str, lines: fn(&View) -> Vec<String>| {
        let view = app.view.clone();
        let onclick = app
            .on
            .reform(move |_: MouseEvent| Action::Try(lines(&view)));
        html! { <button type="button" class="co-example" {onclick}>{ name }</button> }
    };
    html! {
        <div class="co-switch">
            if shows_clients {
                { example("Try a watch", znodes::example) }
                { example("Try a lock", lock_example) }
            }
            <div role="group" aria-label="Picture">{ side("Servers", false) }{ side("Clients and znodes", true) }</div>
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

/// The picture's section of a figure or of the laboratory, if it is shown.
pub(crate) fn room(app: &App) -> Option<Html> {
    let scene = app.scene.clone()?;
    Some(html! {
        <section class="room-clients" role="group" aria-label="Clients and znodes">
            <Coordination {scene} lit={app.desk.light.clone()} on={app.on_intent.clone()} />
        </section>
    })
}
