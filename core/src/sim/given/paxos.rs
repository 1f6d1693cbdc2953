//! The promises and accepted values that Paxos can reach ("Paxos Made Simple" §2.2). Each slot of Multi-Paxos is one instance.

use super::{Ballot, Flaw, Given, Part, minority};
use crate::ids::ServerId;

impl Given {
    /// Everything that the server has accepted. The part of the line also names the instance.
    pub(super) fn accepted_values(&self) -> impl Iterator<Item = (Part, Ballot, &str)> {
        let single = self.accepted.iter();
        let single = single.map(|(ballot, value)| (Part::Accepted, *ballot, value.word()));
        let slots = self.accepted_slots();
        single.chain(slots.map(|(slot, ballot, value)| (Part::Entry(slot - 1), ballot, value)))
    }

    pub(super) fn accepted_in(&self, instance: Part) -> Option<(Ballot, &str)> {
        let found = self.accepted_values().find(|(part, ..)| *part == instance);
        found.map(|(_, ballot, value)| (ballot, value))
    }
}

pub(super) fn check_one(given: &Given) -> Result<(), Flaw> {
    let highest = given.accepted_values().map(|(_, ballot, _)| ballot).max();
    match (given.promised, highest) {
        (Some(promised), Some(ballot)) if promised < ballot => {
            let reason = format!(
                "{} has accepted ballot {ballot}, but promised only {promised}. Accepting a ballot promises it, too",
                given.server
            );
            given.refuse(Part::Promised, reason)
        }
        _ => Ok(()),
    }
}

pub(super) fn complete(servers: &mut [Given]) -> Result<(), Flaw> {
    let all = servers.iter().flat_map(Given::accepted_values);
    let latest = all.map(|(_, ballot, _)| ballot).max();
    for server in &mut *servers {
        server.promised = server.promised.or(latest);
    }
    for given in &*servers {
        for (instance, ballot, value) in given.accepted_values() {
            if let Some(but) = objection(servers, given, instance, (ballot, value)) {
                let reason = format!(
                    "{} has accepted {value} in ballot {ballot}, but {but}",
                    given.server
                );
                return given.refuse(instance, reason);
            }
        }
    }
    Ok(())
}

/// Why a server cannot have accepted a proposal, if it cannot.
fn objection(
    servers: &[Given],
    given: &Given,
    instance: Part,
    (ballot, value): (Ballot, &str),
) -> Option<String> {
    if let Some(count) = minority(servers, |server| server.promised >= Some(ballot)) {
        return Some(format!(
            "only {count} of {} servers can have promised that ballot. A proposer needs the promises of a majority",
            servers.len()
        ));
    }
    servers.iter().find_map(|other| {
        let proposal = other.accepted_in(instance);
        let (earlier, rival) = proposal.filter(|(_, rival)| *rival != value)?;
        if earlier == ballot && other.server < given.server {
            return Some(format!(
                "{} has accepted {rival} in it. A ballot has only one value",
                other.server
            ));
        }
        // The proposer has heard from a majority. Each server in it would have reported the rival.
        let is_chosen = minority(servers, |server| server.accepted_in(instance) == proposal).is_none();
        if earlier < ballot && is_chosen {
            return Some(format!(
                "a majority has accepted {rival} in ballot {earlier}. So {rival} is chosen, and every higher ballot \
                 proposes it"
            ));
        }
        // Released scripts of `paxos-one` may give such a state, so it only gets a warning.
        (instance != Part::Accepted).then(|| unadopted(servers, other, instance, (ballot, value)))?
    })
}

/// Why the proposer of a ballot had to adopt the value that `other` has accepted instead, if it had to.
fn unadopted(
    servers: &[Given],
    other: &Given,
    instance: Part,
    (ballot, value): (Ballot, &str),
) -> Option<String> {
    let proposal = other.accepted_in(instance);
    let (earlier, rival) =
        proposal.filter(|(earlier, rival)| *earlier < ballot && *rival != value)?;
    let can_omit = |server: &Given| {
        server.promised > Some(earlier) && server.accepted_in(instance) != proposal
    };
    minority(servers, can_omit).map(|_| {
        format!(
            "every majority that has promised a ballot above {earlier} has a server that reports {rival}. So the \
             proposer had to adopt {rival}"
        )
    })
}

/// A state of `paxos-one` that cannot arise, but runs: the server that shows it, and the reason.
pub(crate) fn doubt(servers: &[Given]) -> Option<(ServerId, String)> {
    servers.iter().find_map(|given| {
        let (ballot, value) = given.accepted_in(Part::Accepted)?;
        let mut others = servers.iter();
        let but =
            others.find_map(|other| unadopted(servers, other, Part::Accepted, (ballot, value)))?;
        let server = given.server;
        Some((
            server,
            format!("{server} has accepted {value} in ballot {ballot}, but {but}"),
        ))
    })
}
