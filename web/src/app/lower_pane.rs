//! The pane beside the ring: the logs, the messages, the history or the disks, behind tabs.

use std::rc::Rc;

use quorumscope_core::script::Protocol;
use quorumscope_core::view::{Diagram, MAX_MESH};
use web_sys::Element;
use yew::prelude::*;

use super::pictures;
use super::root::App;
use crate::browser::focus::{focused_within, rove};
use crate::fixed::Fixed;
use crate::panels::given::EditableLogs;
use crate::pictures::diagram::TimeDiagram;
use crate::pictures::log::Fitted;
use crate::pictures::log::LogGrid;
use crate::state::action::Action;
use crate::state::given::TypedLogs;
use crate::state::pane::Pane;

pub(super) fn lower(app: &App) -> Html {
    let (desk, on) = (&app.desk, &app.on);
    let pitch = if app.view.servers.len() > MAX_MESH {
        14.0
    } else {
        19.0
    };
    let diagram = app
        .scribe
        .diagram
        .clone()
        .filter(|_| desk.shown_pane == Some(Pane::Messages));
    let selected = desk.shown_pane;
    html! {
        <div class="lower">
            <Tabs tabs={app.tabs.clone()} {selected} on={on.clone()} />
            <div role="tabpanel" aria-label={selected.map(Pane::name)} tabindex="-1">
                if desk.shown_pane == Some(Pane::Log) {
                    <LogRoom label="Logs">
                        <ContextProvider<TypedLogs> context={app.typed_logs.clone()}>
                            <EditableLogs editing={desk.editing.clone()} protocol={app.view.protocol} on={on.clone()}>
                                { logs(app) }
                            </EditableLogs>
                        </ContextProvider<TypedLogs>>
                    </LogRoom>
                }
                if let Some(diagram) = diagram {
                    <section class="room-time" aria-label="Time">
                        <TimeDiagram {diagram} now={app.view.time} runs={app.view.protocol} lit={desk.light.clone()} {pitch} on={on.clone()} />
                    </section>
                }
                { pictures::room(app).unwrap_or_default() }
            </div>
        </div>
    }
}

fn logs(app: &App) -> Html {
    let desk = &app.desk;
    let followed = app
        .following
        .path
        .as_ref()
        .and_then(|path| Some(path.about.entries?.0));
    html! {
        <LogGrid view={app.view.clone()} selected={desk.selected.clone()} lit={desk.light.clone()} {followed} on={app.on_intent.clone()}
            first={app.log_first()} count={desk.log.count} follow={desk.log.follow} on_scroll={app.on_window.clone()} />
    }
}

/// The ends of the logs, below the small ring of the clients' view.
pub(super) fn log_ends(app: &App) -> Html {
    html! {
        <section class="room-logs" aria-label="Logs" ~style={format!("--rows:{}", app.view.servers.len())}>
            <ContextProvider<Fitted> context={Fitted::Ends}>{ logs(app) }</ContextProvider<Fitted>>
        </section>
    }
}

/// The space-time diagram while no pane shows it; see [`App::take_hidden_diagram`].
pub(super) fn hidden_diagram(app: &App) -> Html {
    let is_hidden = app.tabs.contains(&Pane::Messages) && !app.desk.shows_time();
    match app.scribe.diagram.clone().filter(|_| is_hidden) {
        Some(diagram) => html! { <HiddenDiagram {diagram} runs={app.view.protocol} /> },
        None => Html::default(),
    }
}

#[derive(Properties, PartialEq)]
struct HiddenProps {
    diagram: Fixed<Rc<Diagram>>,
    runs: Protocol,
}

#[function_component]
fn HiddenDiagram(HiddenProps { diagram, runs }: &HiddenProps) -> Html {
    html! { <div hidden=true><TimeDiagram diagram={diagram.clone()} now={diagram.to} runs={*runs} lit={Rc::default()} on={Callback::noop()} /></div> }
}

#[derive(Properties, PartialEq)]
pub(super) struct LogRoomProps {
    pub(super) label: AttrValue,
    pub(super) children: Html,
}

/// The section of the logs. They fit themselves into it.
#[function_component]
pub(super) fn LogRoom(props: &LogRoomProps) -> Html {
    html! {
        <section class="room-logs" aria-label={props.label.clone()} >
            <ContextProvider<Fitted> context={Fitted::Whole}>{ props.children.clone() }</ContextProvider<Fitted>>
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct TabsProps {
    tabs: Vec<Pane>,
    selected: Option<Pane>,
    on: Callback<Action>,
}

#[function_component]
fn Tabs(props: &TabsProps) -> Html {
    let list = use_node_ref();
    let onkeydown = {
        let list = list.clone();
        move |event: KeyboardEvent| {
            let step = match event.key().as_str() {
                "ArrowRight" => 1,
                "ArrowLeft" => -1,
                _ => return,
            };
            event.prevent_default();
            if let Some(list) = list.cast::<Element>() {
                rove(&list, "[role=tab]", step);
                focused_within(&list).inspect(|tab| {
                    wasm_bindgen::JsCast::unchecked_ref::<web_sys::HtmlElement>(tab).click();
                });
            }
        }
    };
    let tab = |pane: Pane| {
        let is_selected = props.selected == Some(pane);
        html! {
            <button key={pane.name()} type="button" role="tab" aria-selected={is_selected.to_string()} tabindex={if is_selected { "0" } else { "-1" }}
                onclick={props.on.reform(move |_: MouseEvent| Action::Pane(Some(pane)))}>{ pane.name() }</button>
        }
    };
    html! { <div class="tabs" role="tablist" aria-label="Pictures" ref={list} {onkeydown}>{ for props.tabs.iter().copied().map(tab) }</div> }
}
