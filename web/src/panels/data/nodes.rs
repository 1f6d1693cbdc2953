//! The znodes, keys or files, each with its owner, its place in a queue and its watchers.

use quorumscope_core::ids::ServerId;
use yew::prelude::*;

use super::{Open, Props, menu_of};
use crate::input::intent::{Intent, Target};
use crate::menus::offers;
use crate::panels::parts::badge;
use crate::panels::znodes::{difference, walk};
use crate::pictures::ring::{client_class, tone_class};
use crate::state::action::Action;
use crate::state::store::{Node, Store, Tag};
use crate::widgets::words::worded;

pub(super) fn nodes(
    props: &Props,
    store: &Store,
    open: &UseStateHandle<Open>,
    tree: &NodeRef,
) -> Html {
    let Some(word) = store.word else {
        return Html::default();
    };
    let (view, on) = (&props.shown.view, &props.on);
    let server = offers::has_znodes(view).then_some(props.shown.tree_of);
    let opened = store
        .nodes
        .iter()
        .find(|node| **open == Open::Node(node.path.clone()));
    let row = |(place, node): (usize, &Node)| {
        let is_lit = props.lit.znode.as_ref() == Some(&node.path)
            || props.followed.as_deref() == Some(&node.path);
        html! {
            <Row key={node.path.clone()} node={node.clone()} {server} {is_lit} is_first={place == 0} is_open={opened == Some(node)} open={open.setter()} on={on.clone()} />
        }
    };
    let name = server.map_or(super::title(store).to_owned(), |server| {
        format!("Znodes of {server}")
    });
    html! {
        <>
            { for store.remark.iter().map(|remark| html! { <p class="hint">{ remark }</p> }) }
            if !store.nodes.is_empty() {
                <ul class="tree" role="tree" aria-label={name} ref={tree.clone()} onkeydown={walk(tree)}>{ for store.nodes.iter().enumerate().map(row) }</ul>
            } else if store.remark.is_none() {
                <p class="hint">{ worded(&format!("There is no {word}. Create one, or pick an example.")) }</p>
            }
            if store.omitted > 0 {
                <p class="hint">{ format!("and {} more", store.omitted) }</p>
            }
        </>
    }
}

pub(super) fn tag((tone, text): &Tag) -> Html {
    html! { <>{ " " }<span class={classes!("tag", tone_class(*tone))}>{ text }</span></> }
}

#[derive(Properties, PartialEq)]
struct RowProps {
    node: Node,
    server: Option<ServerId>,
    is_lit: bool,
    is_first: bool,
    is_open: bool,
    open: UseStateSetter<Open>,
    on: Callback<Action>,
}

/// A click shows the path of the node's latest change, and what can be done with it.
#[function_component]
fn Row(props: &RowProps) -> Html {
    let (node, path) = (&props.node, &props.node.path);
    let target = Target::Znode {
        path: path.clone(),
        server: props.server,
    };
    let onclick = {
        let (open, path, is_open) = (props.open.clone(), path.clone(), props.is_open);
        props.on.reform(move |_: MouseEvent| {
            open.set(if is_open {
                Open::Nothing
            } else {
                Open::Node(path.clone())
            });
            if is_open {
                Action::Why(None)
            } else {
                Action::FollowNode(path.clone())
            }
        })
    };
    let hover = |target: Option<Target>| {
        props
            .on
            .reform(move |_: PointerEvent| Action::Intent(Intent::Hover(target.clone())))
    };
    let (_, differs, says) = difference(node.difference);
    let watchers = node.watchers.iter().map(|watcher| {
        let client = watcher.client;
        html! {
            <span class={classes!("eye", client_class(client), watcher.has_fired.then_some("fired"))} data-watcher={client.to_string()}
                data-line={format!("{client} {path}")} title={format!("{client} {}", watcher.text)}>
                { if watcher.has_fired { " watch fired " } else { " " } }<i>{ client.to_string() }</i><span class="unseen">{ " " }{ &watcher.text }</span>
            </span>
        }
    });
    let on: Vec<String> = node.on.iter().map(ToString::to_string).collect();
    let class = classes!(
        "node",
        differs,
        props.is_lit.then_some("lit"),
        node.is_absent.then_some("absent")
    );
    html! {
        <li role="none">
            <button type="button" role="treeitem" {class} ~style={format!("--depth:{}", node.depth)} title={path.clone()}
                aria-level={(node.depth + 1).to_string()} aria-selected={props.is_open.to_string()} tabindex={if props.is_first { "0" } else { "-1" }}
                data-znode={path.clone()} data-target={path.clone()} data-on={on.join(" ")}
                {onclick} oncontextmenu={menu_of(target.clone(), &props.on)} onpointerenter={hover(Some(target))} onpointerleave={hover(None)}>
                if let Some(owner) = node.owner {
                    <span class="owner" data-line={format!("{owner} {path}")} title={format!("It belongs to {owner}")}>{ badge(owner) }{ " " }</span>
                }
                <b>{ &node.name }</b>
                { for node.value.iter().map(|value| html! { <span class="data">{ " " }{ value }</span> }) }
                { for node.tags.iter().map(tag) }
                if node.difference.is_some() {
                    <span class="tag tone-warning">{ " " }{ says.trim_matches([',', ' ']) }</span>
                }
                <span class="eyes">{ for watchers }</span>
            </button>
        </li>
    }
}
