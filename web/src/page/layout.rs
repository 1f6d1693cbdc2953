//! How the page is laid out: what stands where, not how it looks.

use std::rc::Rc;

use quorumscope_core::figure::MAX_SERVERS;
use quorumscope_core::view::MAX_MESH;
use yew::prelude::*;

use crate::page::app::App;
use crate::page::pair;
use crate::page::shell::Shell;
use crate::page::switch::{self, switch};
use crate::panels::clients::Clients;
use crate::panels::compare::Compare;
use crate::panels::console::Console;
use crate::panels::disaster;
use crate::panels::given::EditableLogs;
use crate::panels::header::Header;
use crate::panels::help::Help;
use crate::panels::inspector::Inspector;
use crate::panels::lesson::Lesson;
use crate::panels::menu::ContextMenu;
use crate::panels::notice::{NoticeBar, warning_bar};
use crate::panels::pickers::OnResize;
use crate::panels::share::Share;
use crate::panels::state::{StateLine, Tries};
use crate::panels::story::Story;
use crate::panels::tabs::Tabs;
use crate::panels::transport::Transport;
use crate::panels::znodes::Znodes;
use crate::panels::{members, scenarios, settings};
use crate::run::action::{Action, Tab};
use crate::run::desk::{Desk, Dialog, Refusal};
use crate::run::draft::Draft;
use crate::run::programs::Programs;
use crate::run::scenarios::PLAIN;
use crate::said::offers;
use crate::stage::{LogGrid, Stage};
use crate::time::TimeDiagram;

/// The whole element.
pub(crate) fn page(app: &App, shell: &Rc<Shell>) -> Html {
    let model = shell.model.borrow();
    let desk = &app.desk;
    let on = &app.on;
    let drawer = desk.drawer.then_some("open");
    html! {
        <section class="qs" tabindex="-1" ref={app.root.clone()} aria-label={app.summary()} data-drawer={drawer} data-beside={app.beside.is_some().then_some("")}>
            <ContextProvider<OnResize> context={app.on_resize.get_or_init(|| on_resize(shell, on)).clone()}>
                <Header
                    folder={shell.folder()}
                    protocol={app.view.protocol}
                    beside={app.beside.is_some()}
                    servers={app.view.servers.len()}
                    scenario={desk.scenario}
                    theme={desk.theme}
                    drawer={desk.drawer}
                    on={on.clone()}
                />
            </ContextProvider<OnResize>>
            <div class="strips">
                <slot name="live-notice"></slot>
                { warning_bar(&model.warnings(), on) }
                <NoticeBar notices={model.notices().to_vec()} failures={app.snapshot.failures.clone()} on={on.clone()} />
                { match &model.disaster {
                    Some(disaster) => disaster::strip(disaster, on),
                    None if model.lacks_a_rule() => disaster::offer(on),
                    None => Html::default(),
                } }
                <Lesson shown={app.snapshot.clone()} playing={model.playback.playing} scenario={desk.scenario} on={on.clone()} />
            </div>
            { match &app.beside {
                Some(beside) => pair::rooms(app, beside, model.playback.playing),
                None => html! {
                    <>
                        <StateLine shown={app.snapshot.clone()} on={on.clone()} />
                        { switch(app) }
                        { switch::room(app).unwrap_or_else(|| rooms(app, model.playback.playing)) }
                    </>
                },
            } }
            <ContextProvider<Programs> context={Programs::of(model.player().world())}>
                { panels(app) }
            </ContextProvider<Programs>>
            <Transport
                shown={app.snapshot.clone()}
                now={app.view.time}
                playing={model.playback.playing}
                speed={model.playback.speed}
                adapts={model.playback.adapts}
                console={desk.console}
                on={on.clone()}
            />
            <ContextMenu menu={desk.menu.clone()} offers={app.snapshot.menu.clone()} says={app.snapshot.explained.clone()} refused={refused_here(desk)} on={on.clone()} />
            { dialog(app, shell) }
            <p class="unseen" aria-live="polite">{ app.narrator.text() }</p>
        </section>
    }
}

/// Starts over with the same settings and another number of servers.
fn on_resize(shell: &Rc<Shell>, on: &Callback<Action>) -> OnResize {
    let shell = shell.clone();
    OnResize(on.reform(move |servers| {
        let draft = Draft::of(&shell.model.borrow_mut().script());
        Action::Load(draft.with(Draft::SERVERS, servers).script().into(), PLAIN)
    }))
}

/// What was refused, unless it was asked for in a dialog over the page.
fn refused_here(desk: &Desk) -> Option<Refusal> {
    desk.refused.clone().filter(|_| desk.dialog.is_none())
}

/// What was refused, unless it was asked for in a menu or a dialog.
fn refused_in_form(desk: &Desk) -> Option<Refusal> {
    refused_here(desk).filter(|_| desk.menu.is_none())
}

fn rooms(app: &App, playing: bool) -> Html {
    let desk = &app.desk;
    let on = app.on_intent.clone();
    let stage = html! {
        <section class="room-stage" aria-label="Cluster">
            <Stage view={app.view.clone()} selected={desk.selected.clone()} lit={desk.light.clone()} {playing} on={on.clone()} />
        </section>
    };
    if app.pictures.board.is_some() {
        return switch::with_board(app, stage);
    }
    let servers = app.view.servers.len();
    let crowded = (servers > MAX_MESH).then_some("crowded");
    let pitch = if crowded.is_some() { 14.0 } else { 25.0 };
    let has_lanes = servers <= MAX_SERVERS.into();
    let above = html! {
        <>
            { stage }
            if let Some(diagram) = app.scribe.diagram.clone().filter(|_| has_lanes) {
                <section class={classes!("room-time", crowded)} aria-label="Time">
                    <TimeDiagram {diagram} now={app.view.time} runs={app.view.protocol} lit={desk.light.clone()} {pitch} on={app.on.clone()} />
                </section>
            }
        </>
    };
    if app.view.scene.is_some() {
        return above;
    }
    html! {
        <>
            { above }
            <section class={classes!("room-logs", crowded)} aria-label="Logs">
                <EditableLogs editing={desk.editing.clone()} protocol={app.view.protocol} on={app.on.clone()}>
                    <LogGrid
                        view={app.view.clone()}
                        selected={desk.selected.clone()}
                        lit={desk.light.clone()}
                        {on}
                        first={app.log_first()}
                        count={desk.log.count}
                        follow={desk.log.follow}
                        on_scroll={app.on_window.clone()}
                    />
                </EditableLogs>
            </section>
        </>
    }
}

fn panels(app: &App) -> Html {
    let desk = &app.desk;
    let on = app.on.clone();
    let shown = app.snapshot.clone();
    let lit = desk.light.clone();
    let panel = match desk.tab {
        Tab::Story => html! { <Story {shown} filter={desk.filter.clone()} {lit} {on} /> },
        Tab::Znodes => {
            html! { <Znodes {shown} tree_of={desk.tree_of} {lit} refused={refused_in_form(desk)} {on} /> }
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
    html! {
        <aside class="room-panels" aria-label="Panels">
            <Tabs tab={desk.tab} compares={app.beside.is_some()} serves={offers::has_znodes(&app.view)} calls={!app.view.protocol.spec().operations.is_empty()} on={app.on.clone()} />
            if app.beside.is_some() && desk.tab != Tab::Compare {
                { pair::side(app) }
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
            let (script, fragment) = app.snapshot.shared.clone().unwrap_or_default();
            html! { <Share {script} {fragment} branches={app.snapshot.branches.clone()} beside={app.beside.is_some()} root={app.root.clone()} folder={shell.folder()} now={app.snapshot.now} {on} /> }
        }
        Some(Dialog::Scenarios) => scenarios::dialog(app.desk.scenario, app.view.protocol, &on),
        Some(Dialog::Members(draft)) => members::dialog(
            &app.snapshot.view,
            draft,
            objection,
            app.desk.refused.as_ref(),
            &on,
        ),
        Some(Dialog::Settings(draft)) => settings::dialog(draft, objection, &on),
    }
}
