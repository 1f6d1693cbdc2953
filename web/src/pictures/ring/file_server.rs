//! The file server beside the ring: its file, in the colour of the client that wrote it.

use quorumscope_core::view::FileServerView;
use yew::prelude::*;

use super::client_class;
use super::geometry::Layout;
use super::marks::Marks;
use crate::menus::file_server::explain;
use crate::svg::lettering::{fitted, width};
use crate::svg::number::num;

/// The width of a line of text in the box.
const ROOM: f64 = 90.0;

pub(super) fn node(server: &FileServerView, layout: &Layout, marks: &Marks) -> Option<Html> {
    let (at, mark) = (layout.place(server.id.into())?, marks.of(server.id.into()));
    let class = classes!(
        "file-server",
        server.writer.map(client_class),
        server.damaged.then_some("damaged"),
        mark.class()
    );
    let data = server.data.as_deref();
    let token = server
        .token
        .as_ref()
        .map_or("no file yet".to_owned(), |token| {
            let long = format!("{} {token}", server.token_word);
            if width(&long, 11.0) <= ROOM {
                long
            } else {
                elide(token, ROOM, 11.0)
            }
        });
    let text = |class: &'static str, y: &'static str, text: String| html! { <text {class} {y}>{ text }</text> };
    Some(html! {
        <g {class} role="button" tabindex="0" data-client={server.id.to_string()} data-damaged={server.damaged.to_string()}
            transform={format!("translate({} {})", num(at.x), num(at.y))}>
            <desc>{ explain(server) }</desc>
            if layout.terse {
                <rect class="body" x="-22" y="-20" width="44" height="40" rx="4" />
                { text("title", "-8", server.id.to_string()) }
                { for data.map(|it| text("data", "9", elide(it.trim_matches('"'), 38.0, 14.0))) }
            } else {
                <rect class="body" x="-48" y="-34" width="96" height="68" rx="4" />
                <path class="rule" d="M-47 -12h94" />
                { text("title", "-22", format!("{}: file server", server.id)) }
                { for data.map(|it| text("data", "2", elide(it, ROOM, 14.5))) }
                { text("token", if data.is_some() { "21" } else { "11" }, token) }
            }
        </g>
    })
}

fn elide(text: &str, room: f64, size: f64) -> String {
    fitted(text, room, size).unwrap_or_else(|| "…".to_owned())
}
