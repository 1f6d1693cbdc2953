//! The pane beside the ring: the logs, the timeline, the history or the disks, behind tabs.

use std::rc::Rc;

use quorumscope_core::view::Diagram;
use web_sys::Element;
use yew::prelude::*;

use super::pictures;
use super::screen::Screen;
use crate::browser::focus::{focused_within, rove};
use crate::fixed::Fixed;
use crate::panels::given::EditableLogs;
use crate::pictures::diagram::{StepMessages, TimeDiagram};
use crate::pictures::log::Fitted;
use crate::pictures::log::LogGrid;
use crate::state::action::Action;
use crate::state::given::TypedLogs;
use crate::state::pane::Pane;

pub(super) fn lower(screen: &Screen) -> Html {
    let (desk, on) = (&screen.desk, &screen.on);
    let diagram = screen
        .diagram
        .shown
        .clone()
        .filter(|_| desk.shown_pane == Some(Pane::Messages));
    let selected = desk.shown_pane;
    html! {
        <div class="lower">
            <Tabs tabs={screen.tabs.clone()} {selected} on={on.clone()} />
            <div role="tabpanel" aria-label={selected.map(Pane::name)} tabindex="-1">
                if desk.shown_pane == Some(Pane::Log) {
                    <LogRoom label="Logs">
                        <ContextProvider<TypedLogs> context={screen.typed_logs.clone()}>
                            <EditableLogs editing={desk.editing.clone()} protocol={screen.view.protocol} on={on.clone()}>
                                { logs(screen) }
                            </EditableLogs>
                        </ContextProvider<TypedLogs>>
                    </LogRoom>
                }
                if let Some(diagram) = diagram {
                    <section class="room-time" aria-label="Time">
                        <ContextProvider<StepMessages> context={StepMessages::of(&screen.view)}>
                            <TimeDiagram {diagram} now={screen.view.time} lit={desk.light.clone()} on={on.clone()} />
                        </ContextProvider<StepMessages>>
                    </section>
                }
                { pictures::room(screen).unwrap_or_default() }
            </div>
        </div>
    }
}

fn logs(screen: &Screen) -> Html {
    let desk = &screen.desk;
    let followed = screen
        .following
        .path
        .as_ref()
        .and_then(|path| Some(path.about.entries?.0));
    html! {
        <LogGrid view={screen.view.clone()} selected={desk.selected.clone()} lit={desk.light.clone()} {followed} on={screen.on_intent[0].clone()}
            first={screen.log_first()} count={desk.log.count} follow={desk.log.follow} on_scroll={screen.on_window[0].clone()} />
    }
}

/// The timeline while no pane shows it; `DiagramSource::follow_hidden` says why.
pub(super) fn hidden_diagram(screen: &Screen) -> Html {
    let is_hidden = screen.tabs.contains(&Pane::Messages) && !screen.desk.shows_time();
    match screen.diagram.shown.clone().filter(|_| is_hidden) {
        Some(diagram) => html! { <HiddenDiagram {diagram} /> },
        None => Html::default(),
    }
}

#[derive(Properties, PartialEq)]
struct HiddenProps {
    diagram: Fixed<Rc<Diagram>>,
}

#[function_component]
fn HiddenDiagram(HiddenProps { diagram }: &HiddenProps) -> Html {
    html! { <div hidden=true><TimeDiagram diagram={diagram.clone()} now={diagram.to} lit={Rc::default()} on={Callback::noop()} /></div> }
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
            <ContextProvider<Fitted> context={Fitted}>{ props.children.clone() }</ContextProvider<Fitted>>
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
