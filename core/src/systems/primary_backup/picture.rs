//! What a sequence says about tickets.

use super::{Server, State};
use crate::ids::Endpoint;
use crate::scene::Tone;
use crate::sim::World;
use crate::view::form::{Ending, Entry, Feeds, Fields};

pub(crate) const FEEDS: Feeds = Feeds {
    caption,
    endings,
    ignores_clients: is_backup,
    repeats_with_heartbeats: true,
    ..Feeds::DEFAULT
};

fn caption(kind: &'static str, fields: &Fields) -> Option<String> {
    Some(match (kind, fields) {
        ("Buy", _) => "buy".to_owned(),
        ("Ticket", [(_, ticket), ("reading", reading), ..]) => {
            format!("ticket {ticket}: {reading}")
        }
        ("Ticket", [(_, ticket), ..]) => format!("ticket {ticket}"),
        ("Inputs", [_, ("reading", reading), ..]) => format!("log: {reading}"),
        ("Inputs", _) => "request".to_owned(),
        ("InputsAck", [(_, count), ..]) if count == "0" => return None,
        ("InputsAck", [(_, count), ..]) => format!("has #{count}"),
        ("Claim", _) => "test-and-set".to_owned(),
        ("Owner", [(_, owner), ..]) => format!("{owner} may go on"),
        _ => kind.to_lowercase(),
    })
}

/// Whether a copy is a backup that is not paused. Such a copy ignores its customers.
fn is_backup(world: &World, who: Endpoint) -> bool {
    world.cluster::<Server>().seats.iter().any(|seat| {
        who == Endpoint::Server(seat.id)
            && !seat.is_paused
            && matches!(seat.program, Some(Server::Copy(copy)) if copy.state() == State::Backup)
    })
}

/// The last ticket of each client, and what has become of a copy that has lost the other.
fn endings(world: &World, _: &[Entry]) -> Vec<Ending> {
    let cluster = world.cluster::<Server>();
    let clients = || {
        cluster
            .clients
            .iter()
            .filter_map(|(id, program)| match program {
                Server::Client(client) => Some((*id, client, client.tickets().last()?.0)),
                _ => None,
            })
    };
    let customers = clients().map(|(id, _, ticket)| {
        let is_double =
            clients().any(|(other, client, _)| other != id && client.numbers().contains(&ticket));
        let tone = if is_double { Tone::Bad } else { Tone::Good };
        Ending::of(id, format!("has ticket\u{a0}{ticket}"), tone)
    });
    let sold = clients()
        .map(|(.., ticket)| ticket as usize)
        .max()
        .unwrap_or(0);
    let copies = cluster.seats.iter().filter_map(|seat| {
        let Server::Copy(copy) = seat.program? else {
            return None;
        };
        let (words, tone) = match (copy.state(), copy.tickets()) {
            (State::Alone, 0) if sold > 0 => ("knows no\u{a0}ticket".to_owned(), Tone::Bad),
            (State::Alone, known) if known < sold => {
                (format!("lacks ticket\u{a0}{sold}"), Tone::Bad)
            }
            (State::Alone, _) if !seat.is_paused => ("sells alone".to_owned(), Tone::Busy),
            (State::Joining | State::Lost, _) => ("may not sell".to_owned(), Tone::Warning),
            _ => return None,
        };
        Some(Ending::of(seat.id, words, tone))
    });
    customers.chain(copies).collect()
}
