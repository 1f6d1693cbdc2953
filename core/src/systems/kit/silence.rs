//! Why a server is silent, in the words of the state line, and the slow links of random runs.

use crate::ids::{Endpoint, ServerId};
use crate::sentence::{Part, Sentence, Urgency, words};
use crate::sim::host::Dice;
use crate::sim::{Settings, World};
use crate::time::Duration;

/// What holds up an answer, as a clause: `S2 is down`. It is [`Urgency::Stuck`] unless the answer is only late.
pub(crate) struct Obstacle {
    pub(crate) urgency: Urgency,
    pub(crate) clause: Vec<Part>,
}

impl Obstacle {
    /// "`waits`, but S2 is down. `limit`", where `limit` says what ends the wait.
    pub(crate) fn tell(self, waits: Vec<Part>, limit: Vec<Part>) -> Sentence {
        let parts = words![waits, ", but ", self.clause, ". ", limit];
        Sentence::of_system(self.urgency, parts)
    }
}

/// Why a server cannot answer within `timeout`.
pub(crate) fn obstacle(
    world: &World,
    asker: Endpoint,
    server: ServerId,
    timeout: Duration,
) -> Option<Obstacle> {
    let (node, network) = (world.node(server)?, world.network());
    let ways = [(asker, server.into()), (server.into(), asker)];
    let [forth, back] = ways.map(|(from, to)| match asker {
        Endpoint::Server(own) if own == server => Duration::ZERO,
        Endpoint::Server(_) => network.link(from, to).latency.1,
        Endpoint::Client(_) => network.latency_between(from, to).1,
    });
    let (urgency, clause) = if !node.is_up() {
        (Urgency::Stuck, words![server, " is down"])
    } else if node.is_paused() {
        (Urgency::Stuck, words![server, " is paused"])
    } else if let Some(&(from, to)) = ways.iter().find(|(from, to)| network.is_cut(*from, *to)) {
        let link = Part::Link(from, to);
        (Urgency::Stuck, words!["the link ", link, " is cut"])
    } else if forth + back > timeout {
        let (from, to) = ways[usize::from(back > forth)];
        let trip = format!(" is slow: a round trip takes up to {}", forth + back);
        let link = Part::Link(from, to);
        (Urgency::Deciding, words!["the link ", link, trip])
    } else {
        return None;
    };
    Some(Obstacle { urgency, clause })
}

/// Why a server's disk cannot confirm a write within `timeout`.
pub(crate) fn slow_disk(world: &World, server: ServerId, timeout: Duration) -> Option<Obstacle> {
    let disk = world.node(server)?.disk();
    let (urgency, state) = if disk.is_full() {
        (Urgency::Stuck, " is full".to_owned())
    } else if disk.latency() > timeout {
        let state = format!(" takes {} for a write", disk.latency());
        (Urgency::Deciding, state)
    } else {
        return None;
    };
    let clause = words!["the disk of ", server, state];
    Some(Obstacle { urgency, clause })
}

/// Lines that give one link after another one of these latencies, in milliseconds. No link stays slow after `length`.
pub(crate) fn slow_links(
    dice: &mut Dice,
    settings: &Settings,
    length: Duration,
    latencies: &[u64],
) -> Vec<(u64, String)> {
    let (least, most) = settings.link.latency;
    let (servers, last) = (
        settings.servers.into(),
        length.as_millis().saturating_sub(1),
    );
    let (mut lines, mut at) = (Vec::new(), dice.below(2_000));
    while at < last {
        let one = dice.below(servers);
        let other = (one + 1 + dice.below(servers - 1)) % servers;
        let link = format!("link S{} S{} latency", one + 1, other + 1);
        let end = last.min(at + 1 + dice.below(2_000));
        lines.push((at, format!("{link} {}ms", dice.one(latencies))));
        lines.push((end, format!("{link} {least}..{most}")));
        at = end + 1 + dice.below(2_000);
    }
    lines
}
