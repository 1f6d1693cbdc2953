//! The picture `clients`: the service as one box with its tree, a card for each client, and lines between them.

mod card;
mod layout;
mod lines;
mod service;

use std::rc::Rc;

use quorumscope_core::sim::World;
use quorumscope_core::spec::Ability;
use quorumscope_core::view::form::Entry;
use quorumscope_core::view::trail::Trail;
use quorumscope_core::view::{
    About, CoordinationView, Effect, RequestId, View, WatchStatus, coordination_of,
};
use yew::prelude::*;

use self::layout::Layout;
pub(super) use self::service::strike;
use super::MIN_SCALE;
use crate::fixed::Fixed;
use crate::input::intent::{Intent, Target};
use crate::svg::geometry::Size;
use crate::svg::pen::{menu_button, svg, translate, use_picture};

/// What the picture shows, taken at one instant.
pub(crate) struct Scene {
    pub(crate) cluster: Rc<View>,
    pub(crate) view: CoordinationView,
    trail: Trail,
}

impl Scene {
    /// The cards of a world. A file's four generation numbers matter to no figure, so they stay in the laboratory.
    pub(crate) fn of(
        world: &World,
        cluster: Rc<View>,
        past: Option<(&World, &[Entry])>,
        effect_of: &mut dyn FnMut(RequestId) -> Effect,
    ) -> Self {
        let mut view = coordination_of(world);
        for node in &mut view.nodes {
            node.statements.retain(|statement| !statement.is_minor);
        }
        let trail = Trail::of(&mut view, &cluster, past, effect_of);
        Self {
            cluster,
            view,
            trail,
        }
    }

    /// Whether an event is travelling. The picture draws no other messages, so time need not slow down for them.
    pub(crate) fn is_eventful(&self) -> bool {
        let mut watches = self.view.clients.iter().flat_map(|it| &it.watches);
        watches.any(|it| matches!(it.status, WatchStatus::Firing(..100)))
    }
}

/// Whether the tree may lack a committed change: the leader is gone, and no running server has applied the longest log.
pub(super) fn is_behind(cluster: &View) -> bool {
    let running = || cluster.servers.iter().filter(|server| server.up);
    cluster.protocol.has(Ability::Znodes)
        && cluster.leader().is_none()
        && running().map(|server| server.applied).max() < running().map(|server| server.last).max()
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
    use_picture(|size| picture(props, size))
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
    let content = html! {
        <g transform={translate(layout.margin, 0.0)}>
            { service::service(props, &layout) }
            { for view.clients.iter().zip(&layout.cards).map(|(client, card)| card::card(props, client, card)) }
            { lines::lines(&props.scene, &layout) }
        </g>
    };
    let units = Size {
        width: layout.width,
        height: layout.height,
    };
    svg("coordination".into(), label, units, height, content)
}

fn button(props: &Props, target: Target, class: Classes, content: Html) -> Html {
    menu_button(&props.lit, &props.on, target, class, content)
}
