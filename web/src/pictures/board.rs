//! The picture `board`: the tables that a service supplies. They are HTML tables, which wrap, scroll and can be read out.

use std::rc::Rc;

use quorumscope_core::ids::Endpoint;
use quorumscope_core::scene::{Cell, Table};
use quorumscope_core::view::About;
use yew::prelude::*;

use super::ring::tone_class;
use crate::browser::zoom::window_rect;
use crate::input::intent::{Intent, Target};

/// Properties of [`Board`].
#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) tables: Rc<[Table]>,
    pub(crate) lit: Rc<About>,
    pub(crate) on: Callback<Intent>,
}

#[function_component]
pub(crate) fn Board(props: &Props) -> Html {
    html! {
        <div class={classes!("board", props.tables.is_empty().then_some("bare"))} role="group" aria-label="Tables" tabindex="0">
            { for props.tables.iter().map(|it| table(props, it)) }
            if props.tables.is_empty() {
                <p class="empty">{ "This system has no tables." }</p>
            }
        </div>
    }
}

fn table(props: &Props, table: &Table) -> Html {
    let row = |cells: &Vec<Cell>| {
        let about = cells.first().and_then(|it| it.about);
        let is_lit = about.is_some_and(|it| props.lit.endpoints.contains(&it));
        html! { <Row cells={cells.clone()} {is_lit} on={props.on.clone()} /> }
    };
    let note = match table.rows.len().saturating_sub(Table::MAX_ROWS) {
        0 => table.rows.is_empty().then(|| table.empty.to_owned()),
        rest => Some(format!("and {rest} more")),
    };
    html! {
        <table data-table={table.title.clone()}>
            <caption>{ &table.title }</caption>
            if !table.rows.is_empty() {
                <thead><tr>{ for table.columns.iter().map(|it| html! { <th scope="col">{ it }</th> }) }</tr></thead>
            }
            <tbody>
                { for table.rows.iter().take(Table::MAX_ROWS).map(row) }
                if let Some(note) = note {
                    <tr><td class="tone-quiet" colspan={table.columns.len().to_string()}>{ note }</td></tr>
                }
            </tbody>
        </table>
    }
}

#[derive(Properties, PartialEq)]
struct RowProps {
    cells: Vec<Cell>,
    is_lit: bool,
    on: Callback<Intent>,
}

#[function_component]
fn Row(props: &RowProps) -> Html {
    let cell = |(place, cell): (usize, &Cell)| {
        let content = html! {
            <>
                { cell.about.map_or_else(|| html! { { &cell.text } }, |it| button(it, &cell.text, &props.on)) }
                if let Some(share) = cell.progress {
                    <progress max="100" value={share.to_string()} aria-label={format!("{share} %")} />
                }
            </>
        };
        let class = tone_class(cell.tone);
        match place {
            0 => html! { <th scope="row" {class}>{ content }</th> },
            _ => html! { <td {class}>{ content }</td> },
        }
    };
    html! { <tr class={classes!(props.is_lit.then_some("lit"))}>{ for props.cells.iter().enumerate().map(cell) }</tr> }
}

/// A name that lights up its server or client, and opens its menu.
fn button(about: Endpoint, text: &str, on: &Callback<Intent>) -> Html {
    let target = move || match about {
        Endpoint::Server(id) => Target::Server(id),
        Endpoint::Client(id) => Target::Client(id),
    };
    let onclick = on.reform(move |event: MouseEvent| {
        let place = window_rect(&event.target_unchecked_into());
        let (target, x, y) = (target(), place.left(), place.bottom());
        Intent::Menu { target, x, y }
    });
    let light = on.reform(move |is_on: bool| Intent::Hover(is_on.then(target)));
    html! {
        <button type="button" aria-haspopup="menu" {onclick}
            onpointerenter={light.reform(|_| true)} onpointerleave={light.reform(|_| false)}
            onfocus={light.reform(|_| true)} onblur={light.reform(|_| false)}>{ text }</button>
    }
}
