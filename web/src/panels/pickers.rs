//! The header's pickers for the system and for the number of servers.

use quorumscope_core::figure::max_servers;
use quorumscope_core::script::Protocol;
use quorumscope_core::spec::Ability;
use yew::prelude::*;

use super::parts::typed;
use crate::run::action::Action;

/// Receives the number of servers that the reader has picked.
#[derive(Clone, PartialEq)]
pub(crate) struct OnResize(pub(crate) Callback<String>);

/// Shortcuts for Raft, Zab and both, then the list of all systems.
pub(super) fn system(current: Protocol, beside: bool, on: &Callback<Action>) -> Html {
    const BOTH: &str = "Side by side: both protocols on the same seed, faults and operations";
    let is_current = |protocol| !beside && protocol == current;
    let shortcut = |(name, protocol): (&'static str, Protocol)| {
        let title = protocol.title();
        let onclick = on.reform(move |_: MouseEvent| Action::Protocol(protocol));
        html! { <button type="button" data-protocol={name} aria-pressed={is_current(protocol).to_string()} title={format!("Start over under {title}")} {onclick}>{ title }</button> }
    };
    let option = |(name, protocol): (&'static str, Protocol)| {
        html! { <option value={name}>{ protocol.title() }</option> }
    };
    let on_pick = on
        .reform(move |name: String| Action::Protocol(Protocol::of_name(&name).unwrap_or(current)));
    let other = (!current.has(Ability::Znodes)).then(|| current.title());
    html! {
        <span class="protocol" role="group" aria-label="Protocol">
            { for Protocol::OF_SERVICE.into_iter().map(shortcut) }
            <button type="button" data-protocol="both" aria-pressed={beside.to_string()} title={BOTH} onclick={on.reform(move |_: MouseEvent| Action::Beside(!beside))}>{ "Both" }</button>
            <span class={classes!("systems", other.map(|_| "current"))}>
                <span aria-hidden="true">{ other.unwrap_or("All systems") }</span>
                <Select label="System" name="system" value={if beside { "" } else { current.name() }} {on_pick}>
                    { for Protocol::NAMES.into_iter().map(option) }
                </Select>
            </span>
        </span>
    }
}

/// Lists the numbers of servers that `protocol` can run on.
pub(super) fn servers(protocol: Protocol, current: usize, on: &OnResize) -> Html {
    let is_possible = |count: &u16| protocol.spec().manual.servers.contains(count);
    let option = |count: u16| {
        let noun = if count == 1 { "server" } else { "servers" };
        html! { <option value={count.to_string()}>{ format!("{count} {noun}") }</option> }
    };
    html! {
        <Select label="Number of servers (starts over)" name="servers" value={current.to_string()} on_pick={on.0.clone()}>
            { for (1..=max_servers(protocol)).filter(is_possible).map(option) }
        </Select>
    }
}

#[derive(Properties, PartialEq)]
struct SelectProps {
    label: &'static str,
    name: &'static str,
    value: AttrValue,
    on_pick: Callback<String>,
    children: Html,
}

/// A list that always shows `value`, also after a pick that was refused.
#[function_component]
fn Select(props: &SelectProps) -> Html {
    let (node, redraw) = (use_node_ref(), use_force_update());
    use_effect({
        let (node, value) = (node.clone(), props.value.clone());
        move || {
            if let Some(select) = node.cast::<web_sys::HtmlSelectElement>() {
                select.set_value(&value);
            }
        }
    });
    let onchange = props.on_pick.reform(move |event: Event| {
        let picked = typed(&event);
        redraw.force_update();
        picked
    });
    html! { <select ref={node} data-picker={props.name} aria-label={props.label} title={props.label} {onchange}>{ props.children.clone() }</select> }
}
