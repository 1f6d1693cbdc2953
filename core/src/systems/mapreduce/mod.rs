//! `MapReduce` after Dean and Ghemawat (OSDI 2004, §3), on a word count.
//!
//! S1 is the master, S2 the shared file system, and the others are workers. `docs/systems/mapreduce.md` describes the system for
//! users.

mod check;
mod client;
mod files;
mod flow;
mod job;
mod language;
mod master;
mod picture;
mod rules;
mod server;
mod state_line;
#[cfg(test)]
mod tests;
mod wire;
mod words;
mod worker;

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

const MASTER: ServerId = ServerId::new(1);
const FILES: ServerId = ServerId::new(2);
const FIRST_WORKER: ServerId = ServerId::new(3);

const TASK_TIME: SettingSpec = SettingSpec::duration(
    "task-time",
    Duration::from_millis(100),
    UP_TO_A_MINUTE,
    "How long a worker computes for one task",
);
const WORKER_PING: SettingSpec = SettingSpec::duration(
    "worker-ping",
    Duration::from_millis(100),
    UP_TO_A_MINUTE,
    "How often the master pings the workers, and a worker repeats a request",
)
.at_most(Limit::Setting(&WORKER_TIMEOUT));
const WORKER_TIMEOUT: SettingSpec = SettingSpec::duration(
    "worker-timeout",
    Duration::from_millis(350),
    UP_TO_A_MINUTE,
    "After how long a silence the master takes a worker for dead",
);

/// How long a reducer asks a silent server before it tells the master. By then the master has noticed any crash.
fn stall_timeout(settings: &Settings) -> Duration {
    settings.service.duration(&WORKER_TIMEOUT) * 3
}

const IS_ON: bool = cfg!(feature = "mapreduce");

pub(crate) const SPEC: Spec = Spec {
    manual: Manual {
        title: "MapReduce",
        about: "A master lets workers count the words of a text, and repeats the tasks of those that fail",
        servers: 4..=12,
    },
    operations: table(IS_ON, language::OPERATIONS),
    client_conditions: table(IS_ON, language::CLIENT_CONDITIONS),
    conditions: table(IS_ON, language::CONDITIONS),
    settings: table(IS_ON, &[&TASK_TIME, &WORKER_PING, &WORKER_TIMEOUT]),
    rules: table(IS_ON, Rules::list()),
    usual_servers: 5,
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
    parameters: &[
        Parameter::new("Task time", "task-time", &["50ms", "100ms", "400ms"]),
        Parameter::new(
            "Worker timeout",
            "worker-timeout",
            &["200ms", "350ms", "1s"],
        ),
    ],
    forms: Feeds {
        favourite: Some(Form::Flow),
        flow: flow::flow,
        caption: |kind, fields| {
            Some(
                fields
                    .first()
                    .filter(|_| kind == "Assign")
                    .map_or(kind, |(_, task)| task)
                    .to_owned(),
            )
        },
        ..Feeds::DEFAULT
    },
    ..Pictures::DEFAULT
};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct MapReduce;

impl Service for MapReduce {
    const SYSTEM: System = System::MapReduce;

    type Server = server::Server;
    type Client = Requester<client::User>;
    type Message = wire::Message;
    type Request = wire::Message;
    type Response = wire::Message;
    type Disk = files::Directories;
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

    fn observable(server: &server::Server) -> String {
        let job = server.master().and_then(|it| it.job.as_ref());
        job.map_or_else(String::new, |it| {
            format!("{} {} {}", it.mapped(), it.reduced(), it.attempts())
        })
    }

    fn workload(dice: &mut Dice, _: Time) -> Vec<String> {
        // A job takes about a second, so most turns of a client pass without one.
        if dice.percent(75) {
            return Vec::new();
        }
        let vocabulary = ["to", "be", "or", "not", "that", "is", "the", "question"];
        let text: Vec<_> = (0..dice.below(40)).map(|_| dice.one(&vocabulary)).collect();
        let (maps, reduces) = (1 + dice.below(6), 1 + dice.below(4));
        vec![format!(
            "count \"{}\" --maps {maps} --reduces {reduces}",
            text.join(" ")
        )]
    }

    fn random_settings(dice: &mut Dice, _: u16) -> Vec<String> {
        vec![format!(
            "task-time {}",
            dice.one(&["10ms", "40ms", "100ms"])
        )]
    }

    /// Workers straggle, workers restart, and links are slow.
    fn random_run(dice: &mut Dice, settings: &Settings, length: Duration) -> RandomRun {
        let workers: Vec<_> = kit::servers_from(FIRST_WORKER, settings.servers).collect();
        let mut lines = Vec::new();
        for at in (0..length.as_millis()).step_by(1_000) {
            let (worker, start) = (dice.one(&workers), at + dice.below(500));
            let (fault, repair) =
                dice.one(&[("disk # 300ms", "disk # ok"), ("crash #", "restart #")]);
            let named = |line: &str| line.replace('#', &worker.to_string());
            lines.extend([(start, named(fault)), (at + 999, named(repair))]);
        }
        lines.extend(kit::slow_links(dice, settings, length, &kit::SLOW_LINKS));
        RandomRun::usual(lines)
    }

    /// A new client's jobs end with the right counts: with broken links, after a worker's crash, and with a silent worker.
    fn recovery_check(world: &World) -> Vec<String> {
        let job = "client Z count \"a b a c a b a d a b a\" --maps 11";
        let counted = "until client Z idle and client Z counted a = 6";
        let workers: Vec<_> = kit::servers_from(FIRST_WORKER, world.servers()).collect();
        let mut dice = Dice::new(world.settings().seed);
        // One worker stays within reach of the master and the file system. Any other link of a worker may be cut.
        let spared = dice.one(&workers);
        let mut lines = kit::kill_clients(world);
        lines.extend(
            [
                "client Z count \"a\" --maps 1 --reduces 1",
                "until client Z idle",
            ]
            .map(String::from),
        );
        for &worker in &workers {
            for other in kit::servers_from(FILES, world.servers()) {
                if other != worker && (worker, other) != (spared, FILES) && dice.percent(25) {
                    lines.push(format!("cut {worker} -> {other}"));
                }
            }
        }
        lines.extend(
            [
                job,
                counted,
                "heal all",
                job,
                "until mapped < 11",
                "until mapped = 11",
                "crash S3",
                counted,
            ]
            .map(String::from),
        );
        lines.extend(["restart S3", job, &format!("wait {}ms", dice.below(500))].map(String::from));
        lines.extend([format!("silence {spared}"), counted.into()]);
        lines
    }
}
