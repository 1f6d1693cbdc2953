//! What holds of the logs of Raft and of Zab alike, because each term or epoch has one leader that only appends.

use super::{Flaw, Given, Part};

impl Given {
    /// The entries before the first one of `term`, if the log has one. The leader of that term was elected with them.
    pub(super) fn before(&self, term: u16) -> Option<&[u16]> {
        let first = self.log().iter().position(|it| *it == term)?;
        Some(&self.log()[..first])
    }
}

/// The first entry of each term in each log: the log's server, the term, and the entries before it.
pub(super) fn beginnings(servers: &[Given]) -> impl Iterator<Item = (&Given, u16, &[u16])> {
    servers.iter().flat_map(|server| {
        let log = server.log();
        let firsts = (0..log.len()).filter(move |at| *at == 0 || log[at - 1] != log[*at]);
        firsts.map(move |at| (server, log[at], &log[..at]))
    })
}

/// The first position at which two logs differ, or the end of the shorter one.
pub(super) fn divergence(one: &[u16], other: &[u16]) -> usize {
    one.iter().zip(other).take_while(|(a, b)| a == b).count()
}

pub(super) fn check_one(given: &Given) -> Result<(), Flaw> {
    let (unit, entry) = given.kind.words();
    let (server, log) = (given.server, given.log());
    let mut before = 0;
    for (at, &term) in log.iter().enumerate() {
        let index = at + 1;
        let reason = match given.term {
            _ if term < before => format!(
                "{entry} {index} of {server} has {unit} {term}, but follows {unit} {before}. The {unit}s in a log never decrease"
            ),
            Some(current) if term > current => format!(
                "{entry} {index} of {server} has {unit} {term}, but {server} is only in {unit} {current}. A server adopts \
                 a leader's {unit} before it stores anything from that leader"
            ),
            _ => {
                before = term;
                continue;
            }
        };
        return given.refuse(Part::Entry(at), reason);
    }
    if usize::from(given.committed) > log.len() {
        let (index, last) = (given.committed, log.len());
        let reason = format!(
            "{server} cannot have committed entry {index}, because its last index is {last}"
        );
        return given.refuse(Part::Committed, reason);
    }
    Ok(())
}

/// All logs with entries of one term have the same entries before them. This includes Log Matching (Raft §5.3).
pub(super) fn check_pairs(servers: &[Given]) -> Result<(), Flaw> {
    for (given, term, own) in beginnings(servers) {
        let first = servers.iter().find_map(|it| Some((it, it.before(term)?)));
        let Some((other, theirs)) = first.filter(|(_, theirs)| *theirs != own) else {
            continue;
        };
        let (unit, entry) = given.kind.words();
        let (one, two) = (other.server, given.server);
        let at = divergence(own, theirs);
        let shared = own.len().max(theirs.len());
        let reason = if given.log().get(shared) == other.log().get(shared) {
            format!(
                "{one} and {two} both have {unit} {term} at {entry} {}, so their logs must match up to there. But {entry} {} \
                 has {unit} {} on {one} and {unit} {} on {two}",
                shared + 1,
                at + 1,
                other.log()[at],
                given.log()[at]
            )
        } else {
            format!(
                "{unit} {term} begins at {entry} {} on {one} and at {entry} {} on {two}. That takes two leaders in {unit} \
                 {term}, and there is at most one",
                theirs.len() + 1,
                own.len() + 1
            )
        };
        return given.refuse(Part::Entry(at), reason);
    }
    Ok(())
}
