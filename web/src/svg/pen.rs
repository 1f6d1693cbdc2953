//! The shapes of which pictures are made, and the frame around them.

use quorumscope_core::view::About;
use wasm_bindgen::JsValue;
use yew::prelude::*;

use super::geometry::Size;
use super::number::num;
pub(crate) use super::shapes::{curve, label, path, rect, title, translate};
use super::size::use_size;
use crate::browser::zoom::window_rect;
use crate::input::intent::{Intent, Target};

/// The size of a picture that was never laid out.
pub(crate) const DEFAULT_SIZE: Size = Size {
    width: 760.0,
    height: 400.0,
};

/// Draws a picture as large as its container.
#[hook]
pub(crate) fn use_picture<F: FnOnce(Size) -> Html>(draw: F) -> Html {
    let host = use_node_ref();
    let size = use_size(&host, DEFAULT_SIZE);
    html! { <div class="co-host" ref={host}><div>{ for size.map(draw) }</div></div> }
}

/// A value for the property `~style`. Markup that is drawn without a browser has no properties, and no JavaScript to hold them.
pub(crate) fn css(rules: impl Into<JsValue>) -> JsValue {
    if cfg!(target_family = "wasm") {
        rules.into()
    } else {
        JsValue::UNDEFINED
    }
}

/// The `<svg>` of a picture. `units` is its size in its own units, and `height` is in pixels.
pub(crate) fn svg(class: Classes, name: String, units: Size, height: f64, content: Html) -> Html {
    html! {
        <svg {class} role="group" aria-label={name} height={num(height).to_string()}
            viewBox={format!("0 0 {} {}", num(units.width), num(units.height))}>{ content }</svg>
    }
}

/// A shape that opens the menu of `target` by pointer or keyboard.
pub(crate) fn menu_button(
    lit: &About,
    on: &Callback<Intent>,
    target: Target,
    class: Classes,
    content: Html,
) -> Html {
    shape_button(lit, on, target, None, class, content)
}

/// A [`menu_button`], unless `is_selected` is given. Then a click selects it, and only a right click opens its menu.
pub(crate) fn shape_button(
    lit: &About,
    on: &Callback<Intent>,
    target: Target,
    is_selected: Option<bool>,
    class: Classes,
    content: Html,
) -> Html {
    let about = target.about();
    let is_lit = match about.znode {
        Some(_) => about.znode == lit.znode,
        None => about.endpoints.iter().all(|it| lit.endpoints.contains(it)),
    };
    let name = target.name();
    let select = is_selected.map(|_| Intent::Select(target.clone()));
    let open = on.reform(move |(x, y)| Intent::Menu {
        target: target.clone(),
        x,
        y,
    });
    let press = select.map_or_else(|| open.clone(), |select| on.reform(move |_| select.clone()));
    let place = |event: MouseEvent| {
        event.prevent_default();
        (f64::from(event.client_x()), f64::from(event.client_y()))
    };
    let (onclick, oncontextmenu) = (press.reform(place), open.reform(place));
    let onkeydown = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            let place = window_rect(&event.target_unchecked_into());
            press.emit((place.left(), place.bottom()));
        }
    };
    html! {
        <g class={classes!("co-button", class, is_lit.then_some("co-lit"))} data-target={name} role="button" tabindex="0"
            aria-haspopup={is_selected.is_none().then_some("menu")} aria-pressed={is_selected.map(|is_selected| is_selected.to_string())}
            {oncontextmenu} {onclick} {onkeydown}>{ content }</g>
    }
}
