//! The copies of one key, with the servers that confirmed the latest writes and those that answered the latest read.

use super::QuorumStore;
use super::config::Config;
use super::history::observe;
use super::language::key;
use super::past::Past;
use super::picture::{Holding, Purged, focus, holdings};
use super::version::{Version, Versions};
use super::wire::Message;
use crate::ids::{Endpoint, ServerId};
use crate::kit::Ticket;
use crate::scene::Tone;
use crate::sim::World;
use crate::sorting::{SharedSort, distinct};
use crate::view::Judgement;
use crate::view::form::{Bracket, Card, Entry, Happening, Held, Overlap, Phrase};

/// The coordinator of a client's request, and the other servers whose replies it had when it answered.
fn repliers(entries: &[Entry], ticket: Ticket) -> Option<(ServerId, Vec<ServerId>)> {
    let Ticket { client, began, .. } = ticket;
    let (mut coordinator, mut flying, mut arrived) = (None, Vec::new(), Vec::new());
    for entry in entries.iter().filter(|entry| entry.time >= began) {
        match &entry.what {
            Happening::Sent {
                ends: (from, Endpoint::Server(to)),
                ..
            } if *from == client.into() => {
                coordinator = coordinator.or(Some(*to));
            }
            Happening::Sent { ends: (_, to), .. }
                if *to == client.into() && coordinator.is_some() =>
            {
                break;
            }
            Happening::Sent {
                id,
                ends: (Endpoint::Server(from), _),
                ..
            } if matches!(entry.message(), Some(Message::Copy(own, _) | Message::Stored(own)) if *own == ticket) =>
            {
                flying.push((*id, *from));
            }
            Happening::Arrived(id) => {
                let reply = flying
                    .iter()
                    .find(|(own, from)| own == id && !arrived.contains(from));
                arrived.extend(reply.map(|(_, from)| *from));
            }
            _ => {}
        }
    }
    Some((coordinator?, arrived))
}

fn card(world: &World, config: &Config, holding: &Holding, past: &mut Past<'_>) -> Card {
    let former = past.former(holding.server).into_iter().collect();
    let mut note = match holding.hint_for {
        Some(replica) => format!("stands in for {replica}"),
        None if !holding.is_replica => "no replica".to_owned(),
        None if holding.purged == Some(Purged::DeletedValue) => {
            if past.has_missed_delete(holding.server) {
                "missed the delete".to_owned()
            } else {
                "was deleted".to_owned()
            }
        }
        None if holding.purged.is_some() => "empty".to_owned(),
        None if holding.is_behind => "behind".to_owned(),
        None => String::new(),
    };
    if let Some(node) = world
        .node(holding.server)
        .filter(|_| config.last_writer_wins)
    {
        note = format!(
            "clock: {}",
            node.clock().read(world.now()).wall.as_micros() / 1_000
        );
    }
    let chip = |version: &Version| {
        let (text, hue) = past.chip(version.value.as_deref());
        let stamp = config
            .last_writer_wins
            .then(|| (format!("@{}", version.timestamp), hue));
        std::iter::once((text, hue)).chain(stamp)
    };
    Card {
        chips: holding.versions.0.iter().flat_map(chip).collect(),
        former,
        ..Card::of(
            holding.server,
            0,
            holding.server.to_string(),
            (note, holding.tone()),
        )
    }
}

/// What a confirmed write has stored. Under last writer wins, an earlier write with a later timestamp has replaced it at once.
fn written(versions: &Versions, ticket: Ticket, holdings: &[Holding], config: &Config) -> Phrase {
    let own = versions.0.iter().find(|version| version.ticket == ticket);
    let Some(own) = own.filter(|_| config.last_writer_wins) else {
        return (format!("wrote {versions}"), Tone::Good);
    };
    let mut stored = holdings
        .iter()
        .flat_map(|holding| holding.versions.0.iter());
    let words = format!("wrote {own} @{}", own.timestamp);
    if stored.any(|other| other.timestamp > own.timestamp && other.ticket.began < ticket.began) {
        (words + ": confirmed, but lost", Tone::Warning)
    } else {
        (words, Tone::Good)
    }
}

/// Names the servers that have stored a write, although its client did not wait for them.
fn beyond_quorum(
    entries: &[Entry],
    focus: &str,
    versions: &Versions,
    ticket: Ticket,
    quorum: &[ServerId],
) -> String {
    let own = versions.0.iter().find(|version| version.ticket == ticket);
    let Some(value) = own.and_then(|own| own.value.as_deref()) else {
        return String::new();
    };
    let since = entries.iter().filter(|entry| entry.time >= ticket.began);
    let holders = since.filter_map(|entry| match &entry.what {
        Happening::Holds(Held {
            who: Endpoint::Server(server),
            key,
            values,
        }) if key == focus && values.iter().flatten().any(|held| held == value) => Some(*server),
        _ => None,
    });
    let others = distinct(holders.filter(|server| !quorum.contains(server)));
    match others[..] {
        [] => String::new(),
        _ => format!(" (spread to {})", crate::sentence::listed(&others)),
    }
}

/// The brackets of the latest requests, with the quorums of the last read and the last write.
fn brackets(
    world: &World,
    entries: &[Entry],
    config: &Config,
    focus: &str,
    holdings: &[Holding],
) -> (Vec<Bracket>, usize, usize) {
    let (observed, _) = observe(world);
    let mut operations = Vec::new();
    for (_, client) in world.clients_of::<QuorumStore>() {
        operations.extend(
            client
                .history
                .latest(3)
                .map(|done| (&done.operation, Some(&done.result))),
        );
        operations.extend(client.open().map(|open| (open, None)));
    }
    operations.retain(|(operation, _)| key(&operation.call) == focus);
    operations.shared_sort_by_key(|(operation, _)| operation.ticket.began);
    let has_own_quorums = operations.iter().any(|(operation, _)| {
        let is_read = operation.call.name() == "get";
        config.quorum(&operation.call) != if is_read { config.r } else { config.w }
    });
    let mut brackets: Vec<Bracket> = Vec::new();
    // The rule speaks of the latest read and write, which may have their own quorums.
    let (mut r, mut w) = (None, None);
    for (operation, result) in operations.into_iter().rev() {
        let (ticket, is_read) = (operation.ticket, operation.call.name() == "get");
        let needed = config.quorum(&operation.call);
        // Two writes can conflict. A read matters until a write follows it, or a read with the same quorum.
        let is_shown = if is_read {
            brackets.len() < 2 && w.is_none() && r != Some(needed)
        } else {
            brackets.iter().filter(|other| !other.is_read).count() < 2
        };
        let replies = repliers(entries, ticket);
        let Some((coordinator, mut members)) = replies.filter(|_| is_shown) else {
            continue;
        };
        (if is_read { &mut r } else { &mut w }).get_or_insert(needed);
        // The coordinator's own copy needs no message.
        let own = &holdings[coordinator.position()];
        let has_replied = match result {
            Some(Ok(_)) => members.len() < needed,
            _ => {
                is_read && own.is_replica
                    || own
                        .versions
                        .0
                        .iter()
                        .any(|version| version.ticket == ticket)
            }
        };
        if has_replied {
            members.push(coordinator);
        }
        let is_stale = observed.iter().any(|seen| {
            (seen.bar.client, seen.bar.number) == (ticket.client, ticket.number)
                && matches!(seen.bar.judgement, Judgement::Stale | Judgement::Violation)
        });
        let mut phrase = match result {
            None => (
                format!("{}: waits for {needed}", operation.label),
                Tone::Busy,
            ),
            Some(Err(error)) => (format!("{}: {error}", operation.label), Tone::Bad),
            Some(Ok(answer)) if is_stale => (format!("read {answer}: stale"), Tone::Warning),
            Some(Ok(answer)) if is_read => (format!("read {answer}"), Tone::Good),
            Some(Ok(answer)) => {
                let (words, tone) = written(&answer.versions, ticket, holdings, config);
                (
                    words + &beyond_quorum(entries, focus, &answer.versions, ticket, &members),
                    tone,
                )
            }
        };
        if has_own_quorums && matches!(result, Some(Ok(_))) {
            phrase.0 = format!(
                "{} = {needed}: {}",
                if is_read { 'R' } else { 'W' },
                phrase.0
            );
        }
        brackets.insert(
            0,
            Bracket {
                who: ticket.client.into(),
                members,
                phrase,
                is_read,
            },
        );
    }
    (brackets, r.unwrap_or(config.r), w.unwrap_or(config.w))
}

pub(super) fn overlap(world: &World, entries: &[Entry]) -> Overlap {
    let (config, focus) = (Config::of(world.settings()), focus(world));
    let holdings = holdings(world, &focus);
    let (brackets, r, w) = brackets(world, entries, &config, &focus, &holdings);
    let mut past = Past::of(&focus, entries);
    let passed = past
        .passed
        .map(|(from, to)| (from, to, passing(from, &holdings[to.position()])));
    let rule = if holdings.iter().any(|holding| holding.purged.is_some()) {
        "The tombstones of the deletion are purged.".to_owned()
    } else {
        rule(&config, r, w)
    };
    let cards = holdings
        .iter()
        .map(|holding| card(world, &config, holding, &mut past));
    Overlap {
        cards: cards.collect(),
        brackets,
        rule,
        passed,
    }
}

/// The words on the arrow from the server that has passed a value on.
fn passing(from: ServerId, to: &Holding) -> Phrase {
    match to.purged {
        Some(_) => (format!("{} comes back", to.versions), Tone::Bad),
        None => (format!("{from} repairs {}", to.server), Tone::Busy),
    }
}

/// What a read of `r` replicas and a write to `w` promise.
fn rule(config: &Config, r: usize, w: usize) -> String {
    let (sum, n) = (format!("R + W = {r} + {w}"), config.n);
    // R and W are the defaults on the sliders, so other quorums go without these letters.
    let is_own = (r, w) != (config.r, config.w);
    match r + w > n {
        true if config.sloppy => format!("{sum} > {n}, but sloppy quorums need not meet."),
        true if is_own => format!("{r} + {w} > {n}, so a read from {r} meets a write to {w}."),
        false if is_own => format!("{r} + {w} ≤ {n}, so a read from {r} can miss a write to {w}."),
        true => format!("{sum} > {n}, so every read meets every write."),
        false => format!("{sum} ≤ {n}, so a read can miss a write."),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{Chronicler, Player};

    /// The servers of the last bracket after these lines.
    fn members(lines: &str) -> Vec<u16> {
        let mut player = Player::open("protocol quorum-store\n").unwrap();
        for line in lines.split("; ") {
            player.run(line).unwrap();
        }
        let mut brackets = overlap(player.world(), Chronicler::default().follow(&player)).brackets;
        brackets
            .pop()
            .unwrap()
            .members
            .iter()
            .map(|server| server.number())
            .collect()
    }

    #[test]
    fn a_bracket_has_exactly_the_servers_that_have_replied_to_its_own_request() {
        let late = "client A open S1; link S1 -> S4 latency 40ms; client A put cart tea; until client A idle; \
                    link S1 -> S4 latency 5s; link S1 S3 latency 30ms; client A put cart milk; until client A idle";
        assert_eq!(members(late), [2, 3]);
        assert_eq!(
            members(
                "client A open S1; isolate S2; isolate S3; isolate S4; client A get cart; wait 600ms"
            ),
            [0; 0]
        );
        assert_eq!(
            members("client A open S2; cut S2 S3; cut S2 S4; client A put cart tea; wait 60ms"),
            [2]
        );
    }
}
