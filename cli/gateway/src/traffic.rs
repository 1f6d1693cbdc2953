//! What a connection has carried, for the four-letter words `stat` and `srvr`.

use std::net::SocketAddr;
use std::time::Duration;

#[derive(Clone, Copy, Default)]
pub(crate) struct Traffic {
    pub(crate) received: u64,
    pub(crate) sent: u64,
    replies: u64,
    /// The shortest, the total and the longest time from a request to its reply, in milliseconds.
    latency: (Option<u64>, u64, u64),
}

/// A program's open connection.
pub(crate) struct Link {
    pub(crate) address: SocketAddr,
    pub(crate) queued: usize,
    pub(crate) traffic: Traffic,
}

impl Traffic {
    pub(crate) fn note_reply(&mut self, took: Duration) {
        let (took, (least, total, most)) = (took.as_millis() as u64, self.latency);
        self.replies += 1;
        self.latency = (
            Some(least.unwrap_or(took).min(took)),
            total + took,
            most.max(took),
        );
    }
}

/// The list that `stat` has and `srvr` lacks.
pub(crate) fn clients(links: &[Link]) -> String {
    let line = |Link {
                    address,
                    queued,
                    traffic,
                }: &Link| {
        format!(
            " /{address}[1](queued={queued},recved={},sent={})\n",
            traffic.received, traffic.sent
        )
    };
    format!("Clients:\n{}\n", links.iter().map(line).collect::<String>())
}

/// The lines from `Latency` to `Outstanding`.
pub(crate) fn totals(links: &[Link], connections: usize) -> String {
    let all = || links.iter().map(|link| link.traffic);
    let sum = |count: fn(Traffic) -> u64| all().map(count).sum::<u64>();
    format!(
        "Latency min/avg/max: {}/{}/{}\nReceived: {}\nSent: {}\nConnections: {connections}\nOutstanding: {}\n",
        all()
            .filter_map(|traffic| traffic.latency.0)
            .min()
            .unwrap_or(0),
        sum(|traffic| traffic.latency.1) / sum(|traffic| traffic.replies).max(1),
        all().map(|traffic| traffic.latency.2).max().unwrap_or(0),
        sum(|traffic| traffic.received),
        sum(|traffic| traffic.sent),
        links.iter().map(|link| link.queued).sum::<usize>(),
    )
}
