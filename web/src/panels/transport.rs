//! The transport: play, step, speed, where the run is, and back to live.

use quorumscope_core::time::Time;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::branches::CompareMenu;
use super::lamps::Lamps;
use super::parts::{clock, icon};
use super::time_bar::Scrubber;
use crate::fixed::Fixed;
use crate::state::action::Action;
use crate::state::beside::branch_name;
use crate::state::lecture::slide_at;
use crate::state::playback::{NOTCH, SLOWEST, Speed};
use crate::state::snapshot::Snapshot;
use crate::svg::number::fine;
use crate::svg::pen::css;
use crate::widgets::popover::Popover;

pub(crate) const PLAY: &str = "M4 2v10l8-5z";
pub(crate) const PAUSE: &str = "M3 2h3v10H3zM8 2h3v10H8z";
const BACK: &str = "M10 2v10L3 7z";
const STEP: &str = "M4 2v10l7-5z";

/// Properties of [`Transport`].
#[derive(Properties, PartialEq)]
pub(crate) struct TransportProps {
    /// What is shown.
    pub shown: Fixed<Snapshot>,
    /// Where the run is at this frame.
    pub now: Time,
    /// Whether it plays.
    pub playing: bool,
    /// How fast.
    pub speed: Speed,
    /// Whether the pace follows what happens.
    pub adapts: bool,
    /// Whether the console is open.
    pub console: bool,
    /// What the reader wants.
    pub on: Callback<Action>,
}

/// The transport.
#[function_component]
pub(crate) fn Transport(props: &TransportProps) -> Html {
    let live = props.on.reform(|_: MouseEvent| Action::Live);
    let console = props.on.reform(|_: MouseEvent| Action::ShowConsole);
    html! {
        <footer class={classes!("transport", props.shown.live.then_some("present"))}>
            <Buttons playing={props.playing} asks={props.shown.asks()} on={props.on.clone()} />
            <SpeedSlider speed={props.speed} adapts={props.adapts} on={props.on.clone()} />
            <time translate="no" class="now" ~style={css(room_for_clock(&props.shown))}>{ clock(props.now) }</time>
            <Scrubber shown={props.shown.clone()} now={props.now} folds=true on={props.on.clone()} />
            <button type="button" class="live" aria-pressed={props.shown.live.to_string()} title="Go to the latest instant (L)" onclick={live}>{ "Back to live" }</button>
            <super::present::AddSlide is_added={slide_at(&props.shown.slides, props.now).is_some()} is_blank={props.shown.is_blank} on={props.on.clone()} />
            <CompareMenu branches={branch_names(&props.shown)} is_beside={props.shown.tapes.len() > 1} on={props.on.clone()} />
            <Lamps view={props.shown.view.clone()} on={props.on.clone()} />
            <button type="button" class="command" aria-pressed={props.console.to_string()} title="Everything you do is a command. Type them here (/)" onclick={console}>{ "Console" }</button>
        </footer>
    }
}

/// The clock has room for the latest time, so that the time bar keeps its width while the reader drags.
fn room_for_clock(shown: &Snapshot) -> String {
    format!("--letters:{}", clock(shown.end).len())
}

/// The other branches. Their ends move with time, and the menu does not show those.
fn branch_names(shown: &Snapshot) -> Vec<(u32, String)> {
    let others = shown.branches.iter().filter(|branch| !branch.current);
    others
        .map(|branch| (branch.id, branch_name(branch).to_owned()))
        .collect()
}

#[derive(Properties, PartialEq)]
struct ButtonsProps {
    playing: bool,
    asks: bool,
    on: Callback<Action>,
}

#[function_component]
fn Buttons(props: &ButtonsProps) -> Html {
    let button = |label: &'static str, class: &'static str, path: &'static str, action: Action| {
        let on = props.on.clone();
        // Time waits for the answer.
        let disabled = props.asks && !matches!(action, Action::StepBack);
        html! {
            <button type="button" {class} {disabled} data-repeats={class} aria-label={label} title={label} onclick={move |_: MouseEvent| on.emit(action.clone())}>{ icon(path) }</button>
        }
    };
    let (label, path) = if props.playing {
        ("Pause", PAUSE)
    } else {
        ("Play", PLAY)
    };
    html! {
        <div class="buttons" role="group" aria-label="Playback">
            { button(label, "play", path, Action::Toggle) }
            { button("Step back", "step", BACK, Action::StepBack) }
            { button("Step forward", "step", STEP, Action::Step) }
        </div>
    }
}

/// What the button beside the slider says.
const ADAPTS: &str = "Time passes slower here than in a real cluster, so that you can follow each message. While this is pressed, quiet stretches pass faster. The slider sets a speed of your own.";

#[derive(Properties, PartialEq)]
struct SpeedProps {
    speed: Speed,
    adapts: bool,
    on: Callback<Action>,
}

#[function_component]
fn SpeedSlider(props: &SpeedProps) -> Html {
    let oninput = props.on.reform(|event: InputEvent| {
        let slider = event.target_dyn_into::<HtmlInputElement>();
        // The browser has read the number already.
        let place = slider.map_or(Speed::TEACHING.slider(), |slider| slider.value_as_number());
        Action::Speed(Speed::from_slider(place))
    });
    let adapt = props.on.reform(|_: MouseEvent| Action::Adapt);
    let label = props.speed.label();
    html! {
        <Popover class="speed" label={label.clone()}>
            <input
                type="range"
                aria-label="Speed"
                aria-valuetext={label}
                min={fine(SLOWEST).to_string()}
                max={fine(Speed::Most.slider()).to_string()}
                step={fine(NOTCH).to_string()}
                value={fine(props.speed.slider()).to_string()}
                title="Speed: from 1000× slower than a real cluster to 10× faster, then as fast as your computer can"
                {oninput}
            />
            <button type="button" class="adapts" data-stays="" aria-pressed={props.adapts.to_string()} title={ADAPTS} onclick={adapt}>{ "Hurry through quiet stretches" }</button>
            <button type="button" data-stays="" data-repeats="previous-turn" onclick={props.on.reform(|_: MouseEvent| Action::PreviousTurn)}>{ "Previous key moment" }</button>
            <button type="button" data-stays="" data-repeats="next-turn" onclick={props.on.reform(|_: MouseEvent| Action::NextTurn)}>{ "Next key moment" }</button>
        </Popover>
    }
}
