//! The head of the page: which cluster, and the page's own switches.

use quorumscope_core::script::Protocol;
use yew::prelude::*;

use super::parts::{CORNERS, icon};
use super::pickers::{self, OnResize};
use crate::run::action::Action;
use crate::run::desk::Theme;

/// Properties of [`Header`].
#[derive(Properties, PartialEq)]
pub struct HeaderProps {
    /// The folder that holds the element's files, with a slash at its end.
    pub folder: AttrValue,
    /// What the servers run: `raft` or `zab`.
    pub protocol: Protocol,
    /// Whether both are watched side by side.
    pub beside: bool,
    /// How many servers there are.
    pub servers: usize,
    /// The shipped script that runs, if it is one.
    pub scenario: Option<&'static str>,
    /// Light or dark.
    pub theme: Theme,
    /// Whether the panels are shown where they do not fit beside the stage.
    pub drawer: bool,
    /// What the reader wants.
    pub on: Callback<Action>,
}

/// The head of the page.
#[function_component]
pub fn Header(props: &HeaderProps) -> Html {
    let on = &props.on;
    let button = |action: Action| {
        let on = on.clone();
        move |_: MouseEvent| on.emit(action.clone())
    };
    let on_resize = use_context::<OnResize>();
    let theme = format!("Theme: {}", props.theme.name());
    html! {
        <header class="top">
            <h1><a href={format!("{}index.html", props.folder)}>{ "Quorum" }<b>{ "Scope" }</b></a></h1>
            <a class="course" href={format!("{}index.html", props.folder)}>{ "Course" }</a>
            { pickers::system(props.protocol, props.beside, on) }
            { scenario(props.scenario, on) }
            { for on_resize.map(|on| pickers::servers(props.protocol, props.servers, &on)) }
            <button type="button" class="cluster" title="Settings: seed, timeouts, network and rules" aria-haspopup="dialog" onclick={button(Action::Settings(None))}>
                { icon(SLIDERS) }
                <span>{ "Settings" }</span>
            </button>
            <slot name="live-status"></slot>
            <span class="grow"></span>
            <button type="button" class="drawer-open" aria-expanded={props.drawer.to_string()} onclick={button(Action::Drawer)}>{ "Panels" }</button>
            <button type="button" class="share" title="Share" onclick={button(Action::Share)}>{ icon(ARROW_OUT) }<span>{ "Share" }</span></button>
            <button type="button" class="square fill" title="Large picture for a projector: full screen, without diagram and log" aria-label="Large picture" onclick={button(Action::FullScreen)}>{ icon(CORNERS) }</button>
            <button type="button" class="square" title={theme.clone()} aria-label={theme} onclick={button(Action::Theme)}>{ sign(props.theme) }</button>
            <button type="button" class="square" aria-label="Help" title="Help (?)" onclick={button(Action::Help)}>{ "?" }</button>
        </header>
    }
}

const fn sign(theme: Theme) -> &'static str {
    match theme {
        Theme::System => "◐",
        Theme::Light => "○",
        Theme::Dark => "●",
    }
}

/// Two sliders.
const SLIDERS: &str = "M1 3h6V1h2v2h4v1.5H9v2H7v-2H1zM1 9.5h2v-2h2v2h8V11H5v2H3v-2H1z";

/// An arrow that leaves a box.
const ARROW_OUT: &str =
    "M8 1h5v5l-1.8-1.8L7.6 7.8 6.2 6.4 9.8 2.8zM2 3h4v1.8H3.8v5.4h5.4V8H11v4H2z";

/// What is said while no shipped script runs.
const OWN: &str = "Your own";

/// Which script runs; a click lists those that come with the page.
fn scenario(current: Option<&'static str>, on: &Callback<Action>) -> Html {
    let onclick = on.reform(|_: MouseEvent| Action::Scenarios);
    html! {
        <div class="pick scenario">
            <span>{ "Scenario" }</span>
            <button type="button" aria-haspopup="dialog" {onclick}><span>{ current.unwrap_or(OWN) }</span>{ " ▾" }</button>
        </div>
    }
}
