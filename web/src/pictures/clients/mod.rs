//! The picture `clients`: the service as one box with its tree, a card for each client, and lines between them.

mod card;
mod layout;
mod lines;
mod service;

use std::rc::Rc;

use quorumscope_core::sim::World;
use quorumscope_core::view::{About, CoordinationView, View, WatchStatus, coordination_of};
use web_sys::Element;
use yew::prelude::*;

use self::layout::Layout;
use crate::fixed::Fixed;
use crate::input::intent::{Intent, Target};
use crate::svg::geometry::Size;
use crate::svg::number::num;
use crate::svg::size::use_size;

/// The size of a picture that was never laid out.
const DEFAULT_SIZE: Size = Size {
    width: 760.0,
    height: 400.0,
};
/// A picture that is too high shrinks this far. Below that it would be illegible, so it scrolls.
const MIN_SCALE: f64 = 0.85;

/// What the picture shows, taken at one instant.
pub(crate) struct Scene {
    pub(crate) cluster: Rc<View>,
    pub(crate) view: CoordinationView,
}

impl Scene {
    /// The cards of a world. A file's four generation numbers matter to no figure, so they stay in the laboratory.
    pub(crate) fn of(world: &World, cluster: Rc<View>) -> Self {
        let mut view = coordination_of(world);
        for node in &mut view.nodes {
            node.statements.retain(|statement| {
                statement.topic != "numbers" || statement.text.starts_with("ephemeral")
            });
        }
        Self { cluster, view }
    }

    /// Whether an event is travelling. The picture draws no other messages, so time need not slow down for them.
    pub(crate) fn is_eventful(&self) -> bool {
        let mut watches = self.view.clients.iter().flat_map(|it| &it.watches);
        watches.any(|it| matches!(it.status, WatchStatus::Firing(..100)))
    }
}

/// Properties of [`Coordination`].
#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) scene: Fixed<Scene>,
    pub(crate) lit: Rc<About>,
    pub(crate) on: Callback<Intent>,
}

/// The picture, as large as its container.
#[function_component]
pub(crate) fn Coordination(props: &Props) -> Html {
    let host = use_node_ref();
    let size = use_size(&host, DEFAULT_SIZE);
    html! { <div class="co-host" ref={host}><div>{ for size.map(|size| picture(props, size)) }</div></div> }
}

fn picture(props: &Props, size: Size) -> Html {
    let view = &props.scene.view;
    let layout = Layout::new(&props.scene, size);
    let fits = layout.height * MIN_SCALE <= size.height;
    let height = if fits { size.height } else { layout.height };
    let news = view.state.first().map(ToString::to_string);
    let label = format!(
        "Clients and {}s. {}",
        view.node_word,
        news.unwrap_or_default()
    );
    html! {
        <svg class="coordination" role="group" aria-label={label} height={num(height).to_string()}
            viewBox={format!("0 0 {} {}", num(layout.width), num(layout.height))}>
            <g transform={translate(layout.margin, 0.0)}>
                { service::service(props, &layout) }
                { for view.clients.iter().zip(&layout.cards).map(|(client, card)| card::card(props, client, card)) }
                { lines::lines(view, &layout) }
            </g>
        </svg>
    }
}

fn button(props: &Props, target: Target, class: Classes, content: Html) -> Html {
    menu_button(&props.lit, &props.on, target, class, content)
}

/// A shape that opens the menu of `target` by pointer or keyboard.
pub(crate) fn menu_button(
    lit: &About,
    on: &Callback<Intent>,
    target: Target,
    class: Classes,
    content: Html,
) -> Html {
    let about = target.about();
    let is_lit = match about.znode {
        Some(_) => about.znode == lit.znode,
        None => about.endpoints.iter().all(|it| lit.endpoints.contains(it)),
    };
    let name = target.name();
    let open = on.reform(move |(x, y)| Intent::Menu {
        target: target.clone(),
        x,
        y,
    });
    let onclick = open.reform(|event: MouseEvent| {
        event.prevent_default();
        (f64::from(event.client_x()), f64::from(event.client_y()))
    });
    let onkeydown = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            let place = event
                .target_unchecked_into::<Element>()
                .get_bounding_client_rect();
            open.emit((place.left(), place.bottom()));
        }
    };
    html! {
        <g class={classes!("co-button", class, is_lit.then_some("co-lit"))} data-target={name} role="button" tabindex="0"
            aria-haspopup="menu" oncontextmenu={onclick.clone()} {onclick} {onkeydown}>{ content }</g>
    }
}

pub(crate) fn rect(class: &'static str, [x, y, width, height]: [f64; 4], radius: f64) -> Html {
    let [x, y, width, height, rx] = [x, y, width, height, radius].map(|it| num(it).to_string());
    html! { <rect {class} {x} {y} {width} {height} {rx} /> }
}

pub(crate) fn label(class: &'static str, x: f64, y: f64, text: &str) -> Html {
    html! { <text {class} x={num(x).to_string()} y={num(y).to_string()}>{ text }</text> }
}

/// The tooltip of the enclosing shape, which is also its name for screen readers.
pub(crate) fn title(text: &str) -> Html {
    html! { <title>{ text }</title> }
}

pub(crate) fn translate(x: f64, y: f64) -> String {
    format!("translate({} {})", num(x), num(y))
}
