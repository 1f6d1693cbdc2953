//! A store in the manner of Dynamo (`DeCandia` et al., 2007): no leader, N copies of each key, and quorums of R and W.
//!
//! `docs/systems/quorum-store.md` describes the system for users.

mod check;
mod client;
mod config;
mod coordinator;
mod disk;
mod history;
mod language;
mod overlap;
mod past;
mod picture;
mod rules;
mod server;
mod state_line;
#[cfg(test)]
mod tests;
mod version;
mod wire;

use std::sync::Arc;

use crate::ids::{ClientId, ServerId};
use crate::kit::{self, Note, Requester, table};
use crate::sim::host::{Dice, RandomRun, Service};
use crate::sim::{Settings, World};
use crate::spec::{Call, Manual, Spec};
use crate::systems::System;
use crate::time::{Duration, Time};
use crate::view::form::{Feeds, Form};
use crate::view::{Parameter, Pictures};

pub(crate) use check::CHECKS;
pub use rules::Rules;
pub use wire::MessageKind;

const IS_ON: bool = cfg!(feature = "quorum-store");

pub(crate) const SPEC: Spec = Spec {
    manual: Manual {
        title: "Quorum store",
        about: "Any server takes reads and writes, and waits for R or W of the N copies",
        servers: 3..=config::MAX_SERVERS,
    },
    operations: table(IS_ON, language::OPERATIONS),
    client_conditions: table(IS_ON, language::CLIENT_CONDITIONS),
    conditions: table(IS_ON, language::CONDITIONS),
    settings: table(IS_ON, config::SETTINGS),
    rules: table(IS_ON, Rules::list()),
    timers: 2,
    client_timers: 1,
    ..Spec::SERVICE
};

pub(crate) const PICTURES: Pictures = Pictures {
    state_line: state_line::tell,
    ideas: picture::ideas,
    scene: Some(picture::scene),
    board: picture::board,
    inspect: picture::inspect,
    menu: picture::acts,
    history: Some((history::observe, history::copies)),
    parameters: &[
        Parameter::new("N", "replicas", &["1", "2", "3", "4", "5"]),
        Parameter::new("R", "read-quorum", &["1", "2", "3", "4", "5"]),
        Parameter::new("W", "write-quorum", &["1", "2", "3", "4", "5"]),
    ],
    forms: Feeds {
        favourite: Some(Form::Overlap),
        overlap: overlap::overlap,
        held: past::held,
        caption: |kind, fields| {
            let request = fields.iter().find(|(name, _)| *name == "request");
            Some(request.map_or_else(
                || kind.to_owned(),
                |(_, request)| format!("{request}: {kind}"),
            ))
        },
        ..Feeds::DEFAULT
    },
    ..Pictures::DEFAULT
};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct QuorumStore;

impl Service for QuorumStore {
    const SYSTEM: System = System::QuorumStore;

    type Server = server::Server;
    type Client = Requester<client::Session>;
    type Message = wire::Message;
    type Request = wire::Message;
    type Response = wire::Message;
    type Disk = disk::Disk;
    type Fact = Note;
    type Operation = Arc<Call>;

    fn operation(call: &Call) -> Arc<Call> {
        Arc::new(call.clone())
    }

    fn holds(world: &World, client: Option<ClientId>, condition: &Call) -> bool {
        language::holds(world, client, condition)
    }

    fn actual(world: &World, client: Option<ClientId>, condition: &Call) -> Option<String> {
        language::actual(world, condition).filter(|_| client.is_none())
    }

    fn observable(server: &server::Server) -> String {
        // Stored digests hold this text, so it does not follow the wording of sentences.
        let text = |versions: &version::Versions| {
            let values = versions.0.iter().map(|version| version.value.as_ref());
            let texts: Vec<_> = values
                .map(|value| value.map_or("deleted".into(), |value| format!("{value:?}")))
                .collect();
            if texts.is_empty() {
                "nothing".into()
            } else {
                texts.join(" and ")
            }
        };
        let copies = server.disk.stored.copies.iter();
        let lines: Vec<_> = copies
            .map(|((key, replica), versions)| format!("{key:?} {replica} {}", text(versions)))
            .collect();
        lines.join("\n")
    }

    fn workload(dice: &mut Dice, now: Time) -> Vec<String> {
        let key = dice.weighted(&[(3, "cart"), (1, "x")]);
        let (get, put) = (
            format!("get {key}"),
            format!("put {key} v{}", now.as_micros() / 1_000),
        );
        match dice.below(10) {
            0..3 => vec![get; 3],
            3..6 => vec![get, put],
            6..8 => vec![put],
            _ => vec![get, format!("delete {key}")],
        }
    }

    fn random_settings(dice: &mut Dice, servers: u16) -> Vec<String> {
        let n = dice
            .weighted(&[(4, 3), (1, 2), (1, 5)])
            .min(u64::from(servers));
        let mut quorum = || {
            if dice.percent(70) {
                n / 2 + 1
            } else {
                1 + dice.below(n)
            }
        };
        let (r, w) = (quorum(), quorum());
        let mut switch = || if dice.percent(30) { "on" } else { "off" };
        vec![
            format!("replicas {n}"),
            format!("read-quorum {r}"),
            format!("write-quorum {w}"),
            format!("sloppy {}", switch()),
            format!("last-writer-wins {}", switch()),
        ]
    }

    /// Two clients write at the same instant, clocks show different times of day, slow disks leave a write half done, and links are slow.
    fn random_run(dice: &mut Dice, settings: &Settings, length: Duration) -> RandomRun {
        let mut lines = Vec::new();
        for at in (0..length.as_millis()).step_by(900) {
            lines.extend(
                ["D", "E"].map(|client| (at, format!("client {client} put tie{at} {client}"))),
            );
            if dice.percent(40) {
                let fast = 1 + dice.below(settings.servers.into());
                for slow in (1..=u64::from(settings.servers)).filter(|it| *it != fast) {
                    lines.push((at + 100, format!("disk S{slow} 300ms")));
                    lines.push((at + 500, format!("disk S{slow} ok")));
                }
                lines.push((at + 100, format!("client F put half v{at}")));
                for client in ["D", "E"].repeat(5) {
                    lines.push((at + 120, format!("client {client} get half")));
                }
            }
            if dice.percent(20) {
                let server = 1 + dice.below(settings.servers.into());
                lines.push((
                    at,
                    format!(
                        "clock S{server} {}",
                        dice.one(&["+300ms", "-300ms", "+0ms"])
                    ),
                ));
            }
        }
        lines.extend(kit::slow_links(dice, settings, length, &kit::SLOW_LINKS));
        RandomRun::usual(lines)
    }

    /// The copies agree without any read, and a new client's write is read again, also while a server is silent.
    fn recovery_check(world: &World) -> Vec<String> {
        let config = config::Config::of(world.settings());
        let servers: Vec<ServerId> = config.preference_list("recovered").collect();
        // A sloppy read may be answered by stand-ins alone, unless a replica coordinates it.
        let coordinators = if config.sloppy {
            &servers[..config.n]
        } else {
            &servers
        };
        let coordinator = Dice::new(world.settings().seed).one(coordinators);
        let mut lines = kit::kill_clients(world);
        lines.extend(
            [
                // By then the slow links of the run have delivered their messages.
                "wait 2s",
                &format!("client Z open {coordinator}"),
                "until converged",
                "client Z put recovered yes",
                "until client Z answered ok and converged",
                "client Z get recovered",
                "until client Z got yes",
            ]
            .map(String::from),
        );
        // A quorum of all N needs every replica, unless there is a server to stand in.
        let has_spare =
            config.r.max(config.w) < config.n || (config.sloppy && servers.len() > config.n);
        let others = servers
            .iter()
            .enumerate()
            .filter(|(place, server)| **server != coordinator && (has_spare || *place >= config.n));
        let others: Vec<_> = others.map(|(_, server)| server.to_string()).collect();
        if !others.is_empty() {
            // A read that waits for a stand-in and repairs it takes two round trips, which must fit into `quorum-timeout`.
            if world.settings().link.latency.1 * 8 > config.timeout {
                let latency = config.timeout.fraction(1, 8);
                lines.push(format!(
                    "network latency {latency} loss 0% duplicate 0% reorder 0%"
                ));
            }
            lines.extend(
                [
                    format!("silence {}", others.join(" ")).as_str(),
                    "client Z put recovered again",
                    "until client Z idle",
                    "expect client Z answered ok",
                    // With R + W ≤ N, only a write that has spread is sure to be read.
                    if config.meet(config.r, config.w) {
                        "wait 1ms"
                    } else {
                        "wait 500ms"
                    },
                    "client Z get recovered",
                    "until client Z idle",
                    "expect client Z got again",
                ]
                .map(String::from),
            );
        }
        lines
    }
}
