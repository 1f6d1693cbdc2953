//! The grammar of `given` lines.

use super::assignment;
use super::cursor::{Cursor, Parsed, needed};
use super::error::{Error, Problem};
use super::expected::Expected;
use super::problems::GivenProblem;
use crate::base::word::Word;
use crate::contract::{Named, gated};
use crate::ids::{ServerId, Zxid};
use crate::script::ast::value;
use crate::script::names::Names;
use crate::sim::Given;
use crate::sim::given::{Flaw, Kind, MAX_SLOTS, Part};
use crate::spec::Ability;
use crate::systems::paxos_one::{Ballot, Value};

/// The token at which each part of a line stands.
type Places = Vec<(Part, usize)>;

/// The state of each server that the line names, after the word `given`.
pub(in crate::script) fn given(c: &mut Cursor<'_>) -> Parsed<Vec<Given>> {
    let (servers, places) = read(c)?;
    match servers[0].check() {
        Ok(()) => Ok(servers),
        Err(flaw) => refuse(c, &places, &flaw),
    }
}

/// The error for a flaw that shows only when all lines are known. `text` is the line of the flaw's server.
pub(super) fn locate(text: &str, line: u32, names: &Names, flaw: &Flaw) -> Option<Error> {
    let refused = Cursor::read_line(text, line, names, |c| {
        c.need_word("given")?;
        let (_, places) = read(c)?;
        refuse::<()>(c, &places, flaw)
    });
    refused.err()
}

/// Stops at the part that a flaw is about, or at the first server if the line leaves that part out.
fn refuse<T>(c: &Cursor<'_>, places: &Places, flaw: &Flaw) -> Parsed<T> {
    let place = places.iter().find(|(part, _)| *part == flaw.part);
    c.refuse_at(
        place.unwrap_or(&places[0]).1,
        GivenProblem::Unreachable(flaw.reason.clone()).into(),
    )
}

fn read(c: &mut Cursor<'_>) -> Parsed<(Vec<Given>, Places)> {
    let Some(kind) = Kind::of(c.names().protocol.unwrap_or_default()) else {
        return c.refuse_last(GivenProblem::OtherProtocol);
    };
    if kind == Kind::Ring {
        return gated!("chord", ring(c));
    }
    let mut places = vec![(Part::Server, c.position())];
    let mut servers = vec![needed(server(c)?)?];
    while let Some(server) = server(c)? {
        if servers.contains(&server) {
            return c.refuse_last(GivenProblem::RepeatedServer(server));
        }
        servers.push(server);
    }
    let mut given = Given::blank(kind, servers[0]);
    let parts: &[(&str, Part)] = match kind {
        Kind::Raft => &[
            ("term", Part::Term),
            ("vote", Part::Vote),
            ("committed", Part::Committed),
            ("log", Part::Entry(0)),
        ],
        Kind::Zab => &[
            ("epoch", Part::Term),
            ("accepted-epoch", Part::AcceptedEpoch),
            ("log", Part::Entry(0)),
        ],
        Kind::Paxos => &[("promised", Part::Promised), ("accepted", Part::Accepted)],
        Kind::MultiPaxos | Kind::Ring => &[("promised", Part::Promised), ("slot", Part::Entry(0))],
    };
    while let Some(part) = c.one_of(parts) {
        if (kind, part) == (Kind::MultiPaxos, Part::Entry(0)) {
            gated!("chubby", slot(c, &mut given, &mut places)?);
            continue;
        }
        if places.iter().any(|(known, _)| *known == part) {
            return c.refuse_last(match part {
                Part::Vote => GivenProblem::SecondVote,
                _ => GivenProblem::RepeatedWord,
            });
        }
        places.push((part, c.position()));
        read_part(c, part, &mut given, &mut places)?;
    }
    if matches!(c.first_word(), Some("leader" | "follower" | "candidate")) {
        return c.refuse_here(GivenProblem::Role.into());
    }
    let of = |server| {
        given.server = server;
        given
    };
    Ok((servers.into_iter().map(of).collect(), places))
}

fn read_part(c: &mut Cursor<'_>, part: Part, given: &mut Given, places: &mut Places) -> Parsed<()> {
    let (what, most) = (term_name(given.kind), Given::MAX_TERM.into());
    match part {
        Part::Term => given.term = Some(c.count(what, 0, most)? as u16),
        Part::AcceptedEpoch => given.accepted_epoch = Some(c.count(what, 0, most)? as u16),
        Part::Vote => given.vote = Some(needed(server(c)?)?),
        Part::Committed if !c.names().allows(Ability::Znodes) => {
            return c.refuse_last(GivenProblem::CommitIndex);
        }
        Part::Committed => {
            given.committed = c.count("an index", 0, Given::MAX_ENTRIES as u64)? as u16;
        }
        Part::Promised => given.promised = Some(ballot(c)?),
        Part::Accepted => given.accepted = Some((ballot(c)?, needed(paxos_value(c))?)),
        Part::Entry(_) | Part::Server => list(c, given, places)?,
    }
    Ok(())
}

const fn term_name(kind: Kind) -> &'static str {
    match kind {
        Kind::Zab => "an epoch",
        _ => "a term",
    }
}

/// A server of any number, because the line `servers` may come later.
fn server(c: &mut Cursor<'_>) -> Parsed<Option<ServerId>> {
    match c.try_numbered_server()? {
        None => c.unlisted(Cursor::try_new_server),
        known => Ok(known),
    }
}

/// `1 1 2:x=3`: the entries of a log, or the nodes of a ring. Commas and square brackets are allowed, as in `[1, 1, 2]`.
fn list(c: &mut Cursor<'_>, given: &mut Given, places: &mut Places) -> Parsed<()> {
    let is_ring = given.kind == Kind::Ring;
    let is_zab = cfg!(feature = "zab") && given.kind == Kind::Zab;
    let (what, least, most) = if is_ring {
        ("the number of a node", 0, (1 << given.bits()) - 1)
    } else {
        (term_name(given.kind), 1, Given::MAX_TERM.into())
    };
    let item = |text: &str| {
        let (number, write) = match text.split_once(':') {
            Some((number, write)) if !is_ring => (number, Some(write)),
            _ => (text, None),
        };
        let zxid = zxid(number).filter(|_| is_zab);
        let epoch = zxid.map(|zxid| zxid.epoch().to_string());
        let number = value::count(what, epoch.as_deref().unwrap_or(number), least, most)?;
        let assignment = write.map_or(Ok(None), assignment::read)?;
        if !is_ring && text.contains([':', '=']) && number.and(assignment).is_none() {
            return Err(GivenProblem::NotAnEntry {
                found: text.to_owned(),
                term: what,
            }
            .into());
        }
        Ok(number.map(|number| (number, assignment, zxid)))
    };
    let items = |word: &str| {
        let items = word.split([',', '[', ']']).filter(|text| !text.is_empty());
        items.map(item).collect::<Result<Option<Vec<_>>, _>>()
    };
    while let (start, Some(items)) = (
        c.position(),
        c.read_with_value(Expected::Count(what), true, items)?,
    ) {
        for (number, assignment, zxid) in items {
            if let Some(found) = zxid.filter(|_| is_zab) {
                let earlier = given
                    .log()
                    .iter()
                    .filter(|epoch| u64::from(**epoch) == number);
                let next = Zxid::new(found.epoch(), earlier.count() as u32 + 1);
                if found != next {
                    return c.refuse_at(start, GivenProblem::Counter { found, next }.into());
                }
            }
            places.push((Part::Entry(given.log().len()), start));
            let (fits, what, unit) = if is_ring {
                (given.add_node(number as u16), "a given ring", "nodes")
            } else {
                (
                    given.append_write(number as u16, assignment),
                    "a given log",
                    "entries",
                )
            };
            if !fits {
                let limit = Given::MAX_ENTRIES;
                return c.refuse_at(start, Problem::TooMuch { what, limit, unit });
            }
        }
    }
    Ok(())
}

/// `0x500000001`, as ZooKeeper writes the first transaction of epoch 5.
fn zxid(text: &str) -> Option<Zxid> {
    let digits = text.strip_prefix("0x")?;
    u64::from_str_radix(digits, 16).ok().map(Zxid::of_number)
}

/// `bits 6 nodes 1 8 14`.
fn ring(c: &mut Cursor<'_>) -> Parsed<(Vec<Given>, Places)> {
    let mut places = vec![(Part::Server, c.position())];
    let mut ring = Given::blank(Kind::Ring, ServerId::new(1));
    c.need_word("bits")?;
    ring.term = Some(c.count("a number of bits", 2, Given::MAX_BITS.into())? as u16);
    c.need_word("nodes")?;
    list(c, &mut ring, &mut places)?;
    Ok((vec![ring], places))
}

/// `2 1.S1 add`, after the word `slot`.
fn slot(c: &mut Cursor<'_>, given: &mut Given, places: &mut Places) -> Parsed<()> {
    let place = c.count("a slot", 1, MAX_SLOTS as u64)? as usize - 1;
    if given.slots[place].is_some() {
        return c.refuse_last(GivenProblem::SecondValue);
    }
    places.push((Part::Entry(place), c.position()));
    let ballot = ballot(c)?;
    let value = c.read_word(Expected::Count("a value such as red or no-op"), |word| {
        let is_plain = word
            .chars()
            .all(|letter| letter.is_alphanumeric() || letter == '-');
        match Word::new(if word == "noop" { "no-op" } else { word }) {
            _ if !is_plain || matches!(word, "slot" | "promised") => Ok(None),
            None => Err(Problem::TooMuch {
                what: "a given value",
                limit: Word::MAX_BYTES,
                unit: "bytes",
            }),
            value => Ok(value),
        }
    });
    given.slots[place] = Some((ballot, needed(value?)?));
    Ok(())
}

/// `2.S1`: the second round of S1.
fn ballot(c: &mut Cursor<'_>) -> Parsed<Ballot> {
    let ballot = c.read_word(
        Expected::Count("a ballot such as 2.S1 (round 2 of S1)"),
        |word| {
            let (round, by) = word.split_once(".S").unwrap_or_default();
            let round = value::count("a round", round, 1, Given::MAX_TERM.into())?;
            let by = value::count(
                "the number of a server",
                by,
                1,
                crate::sim::MAX_SERVERS.into(),
            )?;
            Ok(round.zip(by).map(|(round, by)| Ballot {
                round: round as u32,
                by: ServerId::new(by as u16),
            }))
        },
    );
    needed(ballot?)
}

/// `red`, if a value of Paxos stands here.
pub(super) fn paxos_value(c: &mut Cursor<'_>) -> Option<Value> {
    Value::ALL
        .iter()
        .copied()
        .find(|value| c.word(value.word()))
}
