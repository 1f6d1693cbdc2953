//! The promises and accepted values that Paxos can reach ("Paxos Made Simple" §2.2).

use super::{Flaw, Given, Part, minority};

pub(super) fn check_one(given: &Given) -> Result<(), Flaw> {
    match (given.promised, given.accepted) {
        (Some(promised), Some((ballot, _))) if promised < ballot => {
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
    let latest = servers.iter().filter_map(|it| Some(it.accepted?.0)).max();
    for server in &mut *servers {
        server.promised = server.promised.or(latest);
    }
    let servers = &*servers;
    let accepted = || servers.iter().filter_map(|it| Some((it, it.accepted?)));
    for (given, (ballot, value)) in accepted() {
        let refuse = |but: String| {
            let reason = format!(
                "{} has accepted {} in ballot {ballot}, but {but}",
                given.server,
                value.word()
            );
            given.refuse(Part::Accepted, reason)
        };
        if let Some(count) = minority(servers, |it| it.promised >= Some(ballot)) {
            return refuse(format!(
                "only {count} of {} servers can have promised that ballot. A proposer needs the promises of a majority",
                servers.len()
            ));
        }
        for (other, proposal @ (earlier, rival)) in accepted().filter(|(_, it)| it.1 != value) {
            let rival = rival.word();
            if earlier == ballot && other.server < given.server {
                return refuse(format!(
                    "{} has accepted {rival} in it. A ballot has only one value",
                    other.server
                ));
            }
            if earlier < ballot && minority(servers, |it| it.accepted == Some(proposal)).is_none() {
                return refuse(format!(
                    "a majority has accepted {rival} in ballot {earlier}. So {rival} is chosen, and every higher ballot \
                     proposes it"
                ));
            }
        }
    }
    Ok(())
}
