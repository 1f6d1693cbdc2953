//! A content delivery network: a mapper sends clients to edges, which fetch pages through a parent from the origin.
//!
//! `docs/systems/cdn.md` describes the system for users.

mod cache;
mod check;
mod client;
mod flow;
mod language;
mod picture;
mod purge;
mod rules;
mod server;
mod wire;

use std::sync::Arc;

use crate::ids::{ClientId, ServerId};
use crate::kit::{self, Note, Requester, UP_TO_A_MINUTE, table};
use crate::sim::host::{Dice, RandomRun, Service};
use crate::sim::{Settings, World};
use crate::spec::{Call, Limit, Manual, SettingSpec, Spec};
use crate::systems::System;
use crate::time::{Duration, Time};
use crate::view::form::{Feeds, Form};
use crate::view::{Parameter, Pictures};

pub(crate) use check::CHECKS;
pub use rules::Rules;
pub use wire::MessageKind;

const ORIGIN: ServerId = ServerId::new(1);
const PARENT: ServerId = ServerId::new(2);
const MAPPER: ServerId = ServerId::new(3);
const FIRST_EDGE: ServerId = ServerId::new(4);

/// How long a client waits for an operation, and so how long a cache waits for an answer.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);

const TTL: SettingSpec = SettingSpec::duration(
    "ttl",
    Duration::from_secs(1),
    UP_TO_A_MINUTE,
    "How long after it left the origin a copy is fresh",
);
const MAPPING_TTL: SettingSpec = SettingSpec::duration(
    "mapping-ttl",
    Duration::from_millis(500),
    UP_TO_A_MINUTE,
    "How long a client uses an edge before it asks the mapper again",
);
const EDGE_HEARTBEAT: SettingSpec = SettingSpec::duration(
    "edge-heartbeat",
    Duration::from_millis(150),
    UP_TO_A_MINUTE,
    "How often an edge tells the mapper that it is alive",
)
.at_most(Limit::Setting(&EDGE_TIMEOUT));
const EDGE_TIMEOUT: SettingSpec = SettingSpec::duration(
    "edge-timeout",
    Duration::from_millis(400),
    UP_TO_A_MINUTE,
    "After how long a silence the mapper avoids an edge",
);

const CNAME: SettingSpec = SettingSpec::switch(
    "cname",
    false,
    "Whether a client first asks the site's own name server, which refers it to the mapper",
);
const EDGE_CAPACITY: SettingSpec = SettingSpec::count(
    "edge-capacity",
    0,
    (0, 26),
    "How many clients the mapper sends to one edge while another has room; 0 for any number",
);
const STALE_IF_ERROR: SettingSpec = SettingSpec::duration(
    "stale-if-error",
    Duration::ZERO,
    (Duration::ZERO, UP_TO_A_MINUTE.1),
    "How long past its TTL an edge serves a copy if its fetch gets no answer",
);

const IS_ON: bool = cfg!(feature = "cdn");

pub(crate) const SPEC: Spec = Spec {
    manual: Manual {
        title: "Content delivery network",
        about: "Caches near the clients serve copies of an origin's pages",
        servers: 5..=12,
    },
    operations: table(IS_ON, language::OPERATIONS),
    client_conditions: table(IS_ON, language::CLIENT_CONDITIONS),
    conditions: table(IS_ON, language::CONDITIONS),
    settings: table(
        IS_ON,
        &[
            &TTL,
            &MAPPING_TTL,
            &EDGE_HEARTBEAT,
            &EDGE_TIMEOUT,
            &CNAME,
            &EDGE_CAPACITY,
            &STALE_IF_ERROR,
        ],
    ),
    rules: table(IS_ON, Rules::list()),
    usual_servers: 6,
    timers: 2,
    client_timers: 1,
    ..Spec::SERVICE
};

pub(crate) const PICTURES: Pictures = Pictures {
    state_line: picture::state_line,
    ideas: picture::ideas,
    scene: Some(picture::scene),
    board: picture::board,
    inspect: picture::inspect,
    menu: picture::acts,
    parameters: &[Parameter::new("TTL", "ttl", &["200ms", "1s", "5s"])],
    forms: Feeds {
        favourite: Some(Form::Flow),
        flow: flow::flow,
        held: flow::held,
        endings: flow::endings,
        caption: |kind, fields| {
            let (_, value) = fields.first()?;
            Some(match kind {
                "NameQuery" => format!("{value}?"),
                "Resolve" => format!("{}?", wire::CDN_NAME),
                "Mapping" => format!("edge {value}"),
                "Content" | "Published" => value.clone(),
                "Cname" => "CNAME".to_owned(),
                _ => format!("{} {value}", kind.to_lowercase()),
            })
        },
        ..Feeds::DEFAULT
    },
    ..Pictures::DEFAULT
};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Cdn;

impl Service for Cdn {
    const SYSTEM: System = System::Cdn;

    type Server = server::Server;
    type Client = Requester<client::Browser>;
    type Message = wire::Message;
    type Request = wire::Message;
    type Response = wire::Message;
    type Disk = server::Site;
    type Fact = Note;
    type Operation = Arc<Call>;

    fn configure(settings: &mut Settings) {
        kit::configure(settings);
    }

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
        let copies = server.cache().into_iter().flat_map(|it| it.copies.values());
        let lines: Vec<_> = copies
            .map(|it| format!("{} {}", it.content.page, it.content.version))
            .collect();
        lines.join("\n")
    }

    fn workload(dice: &mut Dice, _: Time) -> Vec<String> {
        let page = dice.weighted(&[(6, "news"), (1, "logo"), (2, "my/inbox")]);
        vec![format!(
            "{} {page}",
            dice.weighted(&[(3, "get"), (1, "publish")])
        )]
    }

    fn random_settings(dice: &mut Dice, _: u16) -> Vec<String> {
        vec![
            format!("ttl {}", dice.one(&["20ms", "300ms", "1s"])),
            format!("mapping-ttl {}", dice.one(&["50ms", "500ms"])),
        ]
    }

    /// Crowds ask for one page at the same instant, at two edges, and links are slow.
    fn random_run(dice: &mut Dice, settings: &Settings, length: Duration) -> RandomRun {
        let crowd = [("D", 4), ("E", 4), ("F", 5)];
        let mut lines: Vec<_> = crowd
            .map(|(client, edge)| (0, format!("client {client} open S{edge}")))
            .into();
        for at in (0..length.as_millis()).step_by(700) {
            let page = dice.one(&["news", "news", "my/inbox"]);
            lines.extend(crowd.map(|(client, _)| (at, format!("client {client} get {page}"))));
        }
        lines.extend(kit::slow_links(dice, settings, length, &kit::SLOW_LINKS));
        RandomRun::usual(lines)
    }

    /// A new client publishes and reads. It reads again after its edge has crashed, with broken links, and with a silent cache.
    fn recovery_check(world: &World) -> Vec<String> {
        let mut dice = Dice::new(world.settings().seed);
        let deaf_mapper =
            kit::servers_from(FIRST_EDGE, world.servers()).map(|edge| format!("cut {edge} S3"));
        let slow_origin = kit::servers_from(PARENT, world.servers())
            .map(|other| format!("link S1 {other} latency 600ms"));
        let mut faults = vec![
            slow_origin.collect(),
            deaf_mapper.collect(),
            vec!["silence S2".into()],
            vec!["silence S4".into()],
        ];
        faults.extend(
            ["S1 S2", "S1 S4", "S2 S4", "S3 S4", "Z S4"].map(|link| vec![format!("cut {link}")]),
        );
        let check = [
            // By then the slow links of the run have delivered their messages.
            "wait 2s",
            "client Z open S4",
            "client Z publish recovered",
            "client Z get recovered",
            "until client Z idle and client Z got = 2",
            "crash S4",
            "client Z get recovered",
            "until client Z idle and client Z got = 2",
            "restart S4",
            "wait 1s",
        ];
        let read = [
            "client Z get unseen",
            "until client Z idle",
            "expect client Z got = 1",
        ];
        [
            kit::kill_clients(world),
            check.map(str::to_owned).into(),
            faults.swap_remove(dice.below(faults.len() as u64) as usize),
            vec![format!("wait {}ms", dice.one(&[1, 500, 2_500]))],
            read.map(str::to_owned).into(),
        ]
        .concat()
    }
}
