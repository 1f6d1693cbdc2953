//! What the page offers and says about the file server.

use quorumscope_core::view::{FileServerView, View};

use super::offers::{self, Offer, gentle, harmful};
use crate::input::intent::Target;
use crate::inspector::facts::{Fact, fact};

/// The file server, if it is the target.
pub(crate) fn at<'a>(view: &'a View, target: &Target) -> Option<&'a FileServerView> {
    let server = view.file_server.as_ref().filter(|_| crate::FULL)?;
    (*target == Target::Client(server.id)).then_some(server)
}

/// Whether the target is a message to the file server from another client.
pub(crate) fn is_upload(view: &View, target: &Target) -> bool {
    let Target::Message(id) = target else {
        return false;
    };
    crate::FULL && offers::message(view, *id).is_some_and(|it| it.kind.name() == "Upload")
}

/// The `usual` offers of a target, after those that concern the file server.
pub(super) fn offers(
    view: &View,
    server: &FileServerView,
    target: &Target,
    mut usual: Vec<Offer>,
) -> Vec<Offer> {
    let client = match target {
        Target::Client(id) => *id,
        Target::Message(id) if is_upload(view, target) => {
            usual.push(gentle("Delay by 2 s", format!("delay {id} 2s")));
            return usual;
        }
        _ => return usual,
    };
    let is_meant = |id: &&_| client == server.id || client == **id;
    let mut offers = Vec::new();
    for id in server.held.iter().filter(is_meant) {
        offers.push(gentle(
            &format!("Release {id}'s upload"),
            format!("client {id} release-upload"),
        ));
    }
    offers.dedup();
    for id in server.holders.iter().filter(is_meant) {
        let line = format!("client {id} upload \"by {id}\"");
        offers.push(gentle(&format!("Upload as {id}"), line.clone()));
        offers.push(harmful(
            &format!("Upload as {id}, and hold it back"),
            line + " held",
        ));
    }
    // As a client of the cell, the file server can be paused and cut off, but takes no orders.
    usual.retain(|it| client != server.id || !it.line.starts_with("client "));
    [offers, usual].concat()
}

fn check(server: &FileServerView) -> &'static str {
    match server.check {
        "asks" => "asks the cell whether the token of an upload is still valid",
        "compares" => "refuses a token below the highest that it has seen",
        _ => "stores every upload without looking at its token",
    }
}

pub(crate) fn explain(server: &FileServerView) -> String {
    let contents = match (&server.data, server.writer) {
        (Some(data), Some(writer)) => format!("Its file holds {data}, sent by {writer}."),
        _ => "It has no file yet.".to_owned(),
    };
    format!(
        "The file server {} {}. {contents}",
        server.id,
        check(server)
    )
}

pub(crate) fn facts(view: &View, target: &Target) -> Vec<Fact> {
    let Some(server) = at(view, target) else {
        return Vec::new();
    };
    let writer = server.writer.map(|it| it.to_string());
    let rows = [
        ("file", &server.data),
        ("sent by", &writer),
        ("token", &server.token),
    ];
    let rows = rows
        .into_iter()
        .filter_map(|(name, value)| Some(fact(name, value.as_ref()?)));
    [fact("file server", check(server))]
        .into_iter()
        .chain(rows)
        .collect()
}
