//! How the page is laid out: what stands where, not how it looks.

use std::rc::Rc;

use quorumscope_core::script::Protocol;
use quorumscope_core::spec::Ability;
use yew::prelude::*;

use super::lower_pane::{hidden_diagram, log_ends, lower};
use super::pictures;
use super::root::App;
use super::shell::Shell;
use super::side_by_side;
use crate::dialogs::help::Help;
use crate::dialogs::share::{Laboratory, Share};
use crate::dialogs::what_if::WhatIfDialog;
use crate::dialogs::{members, scenarios, settings};
use crate::fixed::Fixed;
use crate::menus::offers;
use crate::panels::clients::Clients;
use crate::panels::cluster_acts::{ClusterActs, ThumbActs};
use crate::panels::compare::Compare;
use crate::panels::console::Console;
use crate::panels::data::clients::ClientsView;
use crate::panels::data::{self, Data};
use crate::panels::header::Header;
use crate::panels::inspector::Inspector;
use crate::panels::lesson::Lesson;
use crate::panels::menu::ContextMenu;
use crate::panels::notice::{NoticeBar, warning_bar};
use crate::panels::state_line::{StateLine, Tries};
use crate::panels::story::Story;
use crate::panels::tabs::Tabs;
use crate::panels::transport::Transport;
use crate::panels::{disaster, lamps};
use crate::pictures::ring::{Stage, Ticker};
use crate::state::action::{Action, Tab};
use crate::state::desk::{Desk, Dialog, Refusal};
use crate::state::model::Model;
use crate::state::pane::{CLIENTS, Pane};
use crate::state::programs::Programs;
use crate::state::what_if::WhatIf;
use crate::widgets::divider::{Divider, Split};

/// The whole element.
pub(crate) fn page(app: &App, shell: &Rc<Shell>) -> Html {
    let model = shell.model.borrow();
    let desk = &app.desk;
    let on = &app.on;
    let drawer = desk.drawer.then_some("open");
    let (view, is_alone) = (&app.view, app.beside.is_none());
    let class = classes!(
        "qs",
        (desk.editing.is_some() && desk.shown_pane == Some(Pane::Log)).then_some("editing"),
        (is_alone && view.scene.is_some()).then_some("has-board"),
        (is_alone && !offers::has_operations(view)).then_some("has-processes"),
        (is_alone && desk.shown_pane != Some(Pane::Sweep)).then_some("has-ring"),
        desk.selected.as_ref().map(|_| "has-selection"),
        app.snapshot.has_open_question.then_some("unanswered"),
        app.snapshot.quiz.as_ref().map(|_| "has-quiz"),
        (model.disaster.is_some() && view.clients.is_empty()).then_some("has-disaster"),
    );
    let words = html! { <Lesson shown={app.snapshot.clone()} playing={model.playback.playing} scenario={desk.scenario} on={on.clone()} /> };
    let (lesson, quiz) = match app.snapshot.quiz {
        Some(_) => (Html::default(), words),
        None => (words, Html::default()),
    };
    let pane = if app.room.shows_clients {
        Some(CLIENTS)
    } else {
        desk.shown_pane.map(Pane::word)
    };
    html! {
        <section {class} tabindex="-1" ref={app.root.clone()} aria-label={app.summary()} data-drawer={drawer} data-pane={pane} data-beside={app.beside.is_some().then_some("")}>
                <Header
                    folder={shell.folder()}
                    protocol={app.view.protocol}
                    beside={model.is_compared()}
                    servers={app.view.servers.len()}
                    scenario={desk.scenario}
                    theme={desk.theme}
                    drawer={desk.drawer}
                    legend={desk.legend}
                    on={on.clone()}
                />
            <div class="strips">
                <slot name="live-notice"></slot>
                { warning_bar(&model.warnings(), on) }
                <NoticeBar notices={model.notices().to_vec()} failures={app.snapshot.failures.clone()} on={on.clone()} />
                { disaster::strips(&model, on) }
                { lesson }
            </div>
            { match &app.beside {
                Some(beside) => super::inside::offered(app, side_by_side::rooms(app, beside, model.playback.playing)),
                None => html! {
                    <>
                        if offers::has_cards(view) && desk.shown_pane != Some(Pane::Sweep) {
                            <Views shows_clients={app.room.shows_clients} on={on.clone()} />
                        }
                        <StateLine shown={app.snapshot.clone()} on={on.clone()} />
                        { rooms(app, &model) }
                    </>
                },
            } }
            if !app.snapshot.has_open_question {
                { lamps::clashes(&app.snapshot.view, on) }
            }
            <Divider split={Split::PANELS} stores={app.runs.stores()} />
            if app.first_frame.is_some() {
                <aside class="room-panels">{ quiz }</aside>
            } else {
                <ContextProvider<Programs> context={Programs::of(model.player().world())}>
                    { super::inside::around(app, panels(app, !model.follows(), quiz)) }
                </ContextProvider<Programs>>
                <div class="dock">
                    { thumb_acts(app) }
                    <Transport shown={app.snapshot.clone()} now={app.view.time} playing={model.playback.playing} speed={model.playback.speed}
                        adapts={model.playback.adapts} console={desk.console} on={on.clone()} />
                </div>
                <ContextMenu menu={desk.menu.clone()} offers={app.snapshot.menu.clone()} says={app.snapshot.explained.clone()} refused={refused_here(desk)} on={on.clone()} />
                { dialog(app, shell) }
                { hidden_diagram(app) }
            }
            <p class="unseen" aria-live="polite">{ app.narrator.text() }</p>
        </section>
    }
}

fn thumb_acts(app: &App) -> Html {
    let Some(selected) = app.desk.selected.clone() else {
        return Html::default();
    };
    html! { <ThumbActs {selected} is_inspected={app.desk.tab == Tab::Inspect} offers={app.snapshot.offers.clone()} refused={refused_in_form(&app.desk)} on={app.on.clone()} /> }
}

/// What was refused, unless it was asked for in a dialog over the page.
fn refused_here(desk: &Desk) -> Option<Refusal> {
    desk.refused.clone().filter(|_| desk.dialog.is_none())
}

/// What was refused, unless it was asked for in a menu or a dialog.
fn refused_in_form(desk: &Desk) -> Option<Refusal> {
    refused_here(desk).filter(|_| desk.menu.is_none())
}

#[derive(Properties, PartialEq)]
struct ViewsProps {
    shows_clients: bool,
    on: Callback<Action>,
}

/// The switch between the servers' view and the clients' view.
#[function_component]
fn Views(props: &ViewsProps) -> Html {
    let button = |name: &'static str, word: &'static str, shows_clients: bool| {
        let onclick = props
            .on
            .reform(move |_: MouseEvent| Action::ShowClients(shows_clients));
        html! { <button type="button" data-view={word} aria-pressed={(shows_clients == props.shows_clients).to_string()} {onclick}>{ name }</button> }
    };
    html! { <div class="views" role="group" aria-label="View">{ button("Servers", "servers", false) }{ button("Clients", CLIENTS, true) }</div> }
}

/// The ring, the logs and the service's data. A sweep takes the room of all three.
fn rooms(app: &App, model: &Model) -> Html {
    let (playing, shows_clients) = (model.playback.playing, app.room.shows_clients);
    let (desk, on, following) = (&app.desk, &app.on, &app.following);
    if desk.shown_pane == Some(Pane::Sweep) {
        let back = on.reform(|_: MouseEvent| Action::Pane(Some(Pane::Log)));
        return html! { <><button type="button" class="sweep-close" onclick={back}>{ "Back to the run" }</button>{ pictures::room(app) }</> };
    }
    let followed = following
        .path
        .as_ref()
        .and_then(|path| path.about.znode.clone());
    let refused = refused_in_form(desk).filter(|_| desk.tab == Tab::Story);
    // The arrows of a server's event would be lost among those of a path.
    let path = following
        .path
        .clone()
        .filter(|_| app.inside.shown.hops_at(app.view.time).is_none())
        // The clients' view numbers its own arrows.
        .filter(|_| !shows_clients || following.is_picked);
    let data = data::Props {
        shown: app.snapshot.clone(),
        parameters: app.parameters.clone(),
        tree_of: desk.tree_of,
        lit: desk.light.clone(),
        followed: followed.map(AttrValue::from),
        refused,
        on: on.clone(),
        children: pictures::board(app).unwrap_or_default(),
    };
    let stage = html! {
        <ContextProvider<Fixed<Ticker>> context={app.ticker.clone()}>
            <Stage view={app.view.clone()} selected={desk.selected.clone()} lit={desk.light.clone()} {playing}
                legend={desk.legend} {path} step={following.step} on={app.on_intent.clone()} />
        </ContextProvider<Fixed<Ticker>>>
    };
    html! {
        <>
            <section class={classes!("room-stage", following.has_faded().then_some("faded"), following.is_under_way().then_some("under-way"))} aria-label="Cluster">
                { super::inside::offered(app, super::inside::around(app, stage)) }
            </section>
            if let Some(key) = key(app.view.protocol).filter(|_| !shows_clients) {
                <p class="ring-key">{ crate::pictures::ring::phases(&app.view).unwrap_or_else(|| key.into()) }</p>
            }
            if app.first_frame.is_some() {
                <div class="cluster-acts"></div>
            } else {
                <ClusterActs acts={app.room.acts.clone()} sides={app.room.sides.clone()} on={on.clone()} />
            }
            if shows_clients {
                { log_ends(app) }
                if let Some(scene) = app.room.scene.clone() {
                    <ClientsView {scene} programs={Programs::of(model.player().world())} {data} />
                }
            } else {
                <Divider split={Split::DATA} stores={app.runs.stores()} />
                { lower(app) }
                <Divider split={Split::RING} stores={app.runs.stores()} />
                if app.first_frame.is_some() {
                    <section class="room-data"></section>
                } else {
                    <Data ..data />
                }
            }
        </>
    }
}

/// What number, colour and arc mean on the ring.
fn key(protocol: Protocol) -> Option<&'static str> {
    if protocol.runs_raft() {
        Some("Number and colour: term. Arc: election timer.")
    } else if protocol.has(Ability::Epochs) {
        Some("Number and colour: epoch. Arc: wait for the leader.")
    } else {
        protocol
            .has(Ability::Slots)
            .then_some("Number and colour: ballot. Arc: election timer.")
    }
}

fn panels(app: &App, can_undo: bool, quiz: Html) -> Html {
    let desk = &app.desk;
    let on = app.on.clone();
    let shown = app.snapshot.clone();
    let lit = desk.light.clone();
    let (every, has_clients) = (
        desk.every_event,
        !app.room.shows_clients
            && !app.view.clients.is_empty()
            && app.view.protocol.system().is_none(),
    );
    let panel = match desk.tab {
        Tab::Story | Tab::Znodes => {
            let row = app
                .following
                .row(&shown.episodes)
                .map(|episode| episode.subject);
            let followed = row
                .or(app.following.subject())
                .zip(app.following.path.clone())
                .filter(|_| !app.room.shows_clients || app.following.is_picked);
            html! { <Story {shown} filter={desk.filter.clone()} filters={desk.every_event} undoes={can_undo && !desk.of_twin} {followed} step={app.following.step} {lit} {on} /> }
        }
        Tab::Clients => {
            html! { <Clients {shown} {lit} refused={refused_in_form(desk)} {on} /> }
        }
        Tab::Compare => match &app.beside {
            Some(beside) => {
                let refused = refused_in_form(desk).map(|refused| AttrValue::from(refused.text));
                html! { <Compare shown={beside.shown.clone()} {refused} {on} /> }
            }
            None => Html::default(),
        },
        Tab::Inspect => {
            html! { <Inspector {shown} selected={desk.selected.clone()} refused={refused_in_form(desk)} {on} /> }
        }
    };
    let class = classes!(
        "room-panels",
        app.beside.as_ref().map(|_| "two-sides"),
        (desk.tab == Tab::Inspect && app.inside.shown.server.is_some()).then_some("looks-inside"),
    );
    html! {
        <aside {class} aria-label="Panels">
            { quiz }
            <Tabs tab={desk.tab} compares={app.beside.is_some()} serves={has_clients} inspects={desk.selected.is_some()} on={app.on.clone()}>
                if desk.tab == Tab::Story {
                    <button type="button" class="every" aria-pressed={every.to_string()} onclick={app.on_every.clone()}>{ "Every event" }</button>
                }
            </Tabs>
            if let Some(beside) = &app.beside {
                { side_by_side::side(app, beside) }
            }
            <div class="panel" role="tabpanel" aria-label={desk.tab.name()}>{ panel }</div>
            <Tries shown={app.snapshot.clone()} on={app.on.clone()} />
            if desk.console {
                <Console shown={app.snapshot.clone()} asked={desk.console_asked} on={app.on.clone()} />
            }
        </aside>
    }
}

fn dialog(app: &App, shell: &Shell) -> Html {
    let on = app.on.clone();
    let objection = app.snapshot.objection.as_ref();
    match &app.desk.dialog {
        None => Html::default(),
        Some(Dialog::Help) => {
            html! { <Help system={app.view.protocol.system()} {on} /> }
        }
        Some(Dialog::Share) => {
            let (mut script, mut fragment) = app.snapshot.shared.clone().unwrap_or_default();
            let sweep = app.experiments.shown_sweep().map(|(own, words)| {
                fragment = format!("#run={}", quorumscope_core::script::link::encode(&own)).into();
                script = own.into();
                AttrValue::from(words)
            });
            html! {
                <ContextProvider<Option<Laboratory>> context={app.room.shared.clone()}>
                    <Share {script} {fragment} {sweep} branches={app.snapshot.branches.clone()} beside={shell.model.borrow().is_compared()} root={app.root.clone()} folder={shell.folder()} now={app.snapshot.now} {on} />
                </ContextProvider<Option<Laboratory>>>
            }
        }
        Some(Dialog::Scenarios) if let Some(WhatIf::List(picked)) = app.desk.what_if => {
            html! { <WhatIfDialog {picked} {on} /> }
        }
        Some(Dialog::Scenarios) => scenarios::dialog(app.desk.scenario, app.view.protocol, &on),
        Some(Dialog::Members(draft)) => members::dialog(
            &app.snapshot.view,
            draft,
            objection,
            app.desk.refused.as_ref(),
            &on,
        ),
        Some(Dialog::Settings(draft)) => {
            settings::dialog_for(Some(app.view.protocol), draft, objection, &on)
        }
    }
}
