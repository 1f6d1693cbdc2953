//! Turns a script into one that a real ensemble can play, or says what prevents that.

use quorumscope_core::digest::Digest;
use quorumscope_core::ids::ServerId;
use quorumscope_core::script::{
    self, ClientAction, Command, Comparison, Condition, Counter, Disk, Fact, Header, Names,
    Operation, Protocol, Quality, Script, ServerState, Setting, Step,
};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::zookeeper::CreateMode;

use crate::play::{Cluster, commands};
use crate::scripts::Source;
use crate::simulated::Simulated;

/// The settings that reach the real servers.
const SETTINGS: [&str; 11] = [
    "tick",
    "session-timeout",
    "latency",
    "client-latency",
    "observers",
    "init-limit",
    "sync-limit",
    "committed-log",
    "log-sync-limit",
    "reconfig",
    "shuffle-servers",
];

/// The settings that only the run under Raft gets.
const RAFT_SETTINGS: [&str; 3] = ["check-quorum", "election-timeout", "pre-vote"];

/// The same steps for each protocol. Under both, the highest voter is the first leader.
pub(crate) struct Case {
    pub(crate) name: String,
    /// The script for ZooKeeper, and for our Zab.
    pub(crate) zab: Script,
    /// The script for our Raft, if it has clients and its steps need nothing of Zab.
    pub(crate) raft: Option<Script>,
}

impl Case {
    /// Changes with everything that the real ensemble is told, and with no comment, sentence or seed.
    pub(crate) fn digest(&self) -> String {
        format!("{:016x}", Digest::of(&self.zab.to_string()).0)
    }
}

/// `None` for a script that is about neither Zab nor ZooKeeper's service.
pub(crate) fn case(source: &Source) -> Option<Result<Case, String>> {
    let (header, steps, other_line) = read(source, str::to_owned);
    let is_about_service = header.protocol == Protocol::Raft && steps.iter().any(uses_service);
    if header.protocol != Protocol::Zab && !is_about_service {
        return None;
    }
    Some(match other_line.or_else(|| obstacle(&header)) {
        Some(obstacle) => Err(obstacle),
        None if is_about_service => from_raft(source, &header, &steps),
        None => translate(source, &header, steps),
    })
}

/// The header, the steps with the reader's acts, and an act that is no step, such as a link that changes the seed.
fn read(source: &Source, rename: impl Fn(&str) -> String) -> (Header, Vec<Step>, Option<String>) {
    let Script { header, steps } = script::parse(&rename(&source.script)).expect(&source.name);
    let mut steps: Vec<_> = steps.into_iter().map(|step| step.value).collect();
    let names = Names::for_grammar(header.protocol);
    for line in &source.acts {
        match script::parse_line_with(&rename(line), 1, &names) {
            Ok(step) => steps.extend(step),
            Err(_) => return (header, steps, Some(line.clone())),
        }
    }
    (header, steps, None)
}

/// The chapters about Raft use clients, too, but only to put entries into the log.
fn uses_service(step: &Step) -> bool {
    let Step::Command {
        command: Command::Client { action, .. },
        ..
    } = step
    else {
        return false;
    };
    match action {
        ClientAction::Request(Operation::Create { mode, .. }) => *mode != CreateMode::Persistent,
        ClientAction::Request(Operation::Set { version, .. }) => version.is_some(),
        ClientAction::Request(_) | ClientAction::Recipe(_) => true,
        _ => false,
    }
}

fn obstacle(header: &Header) -> Option<String> {
    let is_known = |name| SETTINGS.contains(&name) || RAFT_SETTINGS.contains(&name);
    let unknown = header
        .settings
        .iter()
        .map(Setting::name)
        .find(|name| !is_known(name));
    match (unknown, header.rules_off.first()) {
        (_, Some(rule)) => Some(format!("off {rule}")),
        (Some(setting), _) => Some(format!("set {setting}")),
        _ if !(3..=5).contains(&header.servers) => Some(format!("servers {}", header.servers)),
        _ => None,
    }
}

/// Zab elects the highest server, so that server and the first leader under Raft swap their names.
fn from_raft(source: &Source, header: &Header, steps: &[Step]) -> Result<Case, String> {
    let mut cluster = Simulated::new(header, header.seed);
    let timeout = match &steps[0] {
        Step::Command {
            command: command @ Command::TimeOut { .. },
            ..
        } => Some(command),
        _ => None,
    };
    timeout.inspect(|command| cluster.execute(command));
    while cluster.leader().is_none() {
        cluster.advance(Time::from_millis(60_000));
    }
    let (first, last) = (
        cluster.leader().unwrap().to_string(),
        format!("S{}", header.servers),
    );
    let swap = |text: &str| {
        text.replace(&first, "\0")
            .replace(&last, &first)
            .replace('\0', &last)
    };
    let (_, mut steps, _) = read(source, swap);
    steps.drain(..usize::from(timeout.is_some()));
    // Under Raft a server accepts clients at once, but ZooKeeper would send them on to the next server.
    let serves = |number| {
        Fact::Server {
            server: ServerId::new(number).into(),
            state: ServerState::Serving,
        }
        .into()
    };
    let condition = Condition::All((1..=header.servers).map(serves).collect());
    steps.insert(
        0,
        Step::Until {
            condition,
            within: None,
        },
    );
    translate(source, header, steps)
}

fn translate(source: &Source, header: &Header, written: Vec<Step>) -> Result<Case, String> {
    let mut steps = Vec::new();
    for step in written {
        match step {
            Step::Command {
                at: None,
                ref command,
            } if is_playable(command) => steps.push(step),
            Step::Wait(_) | Step::End { .. } => steps.push(step),
            Step::Until {
                ref condition,
                within,
            } => {
                let mut lasts = None;
                let condition = observable(condition, header.protocol, &mut lasts)
                    .ok_or_else(|| step.to_string())?;
                steps.push(Step::Until {
                    condition: condition.clone(),
                    within,
                });
                steps.extend(
                    lasts
                        .into_iter()
                        .flat_map(|span| [Step::Wait(span), Step::Expect(condition.clone())]),
                );
            }
            Step::Expect(condition) => {
                steps.extend(observable(&condition, header.protocol, &mut None).map(Step::Expect));
            }
            Step::Pause(None) if !source.is_lesson => steps.push(step),
            Step::ExpectRefused(_) | Step::About(_) => {}
            _ if step.speaks() => {}
            _ => return Err(step.to_string()),
        }
    }
    if source.is_lesson {
        let settles = if steps.iter().any(has_late_effects) {
            1500
        } else {
            300
        };
        steps.push(Step::Wait(Duration::from_millis(settles)));
    }
    let name = source.name.clone();
    let zab = Script::new(header_for(Protocol::Zab, header), steps.clone());
    let has_twin = header.protocol == Protocol::Raft || suits_raft(&zab);
    let raft = has_twin.then(|| under_raft(header, steps));
    Ok(Case { name, zab, raft })
}

/// The servers of a header, and those of its settings that the protocol has.
fn header_for(protocol: Protocol, written: &Header) -> Header {
    let mut settings = written.settings.clone();
    settings.retain(|setting| setting.applies_to(protocol));
    Header {
        protocol,
        servers: written.servers,
        settings,
        ..Header::default()
    }
}

fn under_raft(written: &Header, mut steps: Vec<Step>) -> Script {
    let mut header = header_for(Protocol::Raft, written);
    if written.protocol == Protocol::Zab {
        // Zab's leader steps down without a quorum, and a server that returns does not depose it.
        let like_zab = script::parse("set check-quorum on\nset pre-vote on").unwrap();
        header.settings.extend(like_zab.header.settings);
    }
    let server = ServerId::new(header.servers).into();
    let command = Command::TimeOut { server };
    steps.insert(0, Step::Command { at: None, command });
    Script::new(header, steps)
}

/// Whether an election, an expiry or the deletion of a container may follow the step.
fn has_late_effects(step: &Step) -> bool {
    match step {
        Step::Command {
            command: Command::Client { action, .. },
            ..
        } => match action {
            ClientAction::Request(Operation::Create { mode, .. }) => mode.has_own_operation(),
            _ => *action == ClientAction::Kill,
        },
        Step::Command { .. } => true,
        _ => false,
    }
}

fn is_playable(command: &Command) -> bool {
    match command {
        Command::Crash { .. }
        | Command::Restart { .. }
        | Command::RestartAll
        | Command::Pause { .. }
        | Command::Resume { .. }
        | Command::Isolate { .. }
        | Command::Cut { .. }
        | Command::Heal { .. }
        | Command::HealEndpoint { .. }
        | Command::HealAll
        | Command::Partition { .. }
        | Command::ClientLatency { .. }
        | Command::Add { .. }
        | Command::Reconfigure { .. }
        | Command::NamedWrite { .. }
        | Command::Disk {
            disk: Disk::Full | Disk::Ok,
            ..
        } => true,
        Command::Link { quality, .. } => {
            Quality {
                latency: None,
                ..*quality
            } == Quality::default()
        }
        Command::Client {
            action: ClientAction::Request(operation),
            ..
        } => match operation {
            Operation::Exists { linearizable, .. }
            | Operation::Get { linearizable, .. }
            | Operation::Children { linearizable, .. } => !linearizable,
            Operation::Reconfig(change) => change.members.is_empty() && change.observing.is_empty(),
            Operation::Create { .. }
            | Operation::Delete { .. }
            | Operation::Set { .. }
            | Operation::Multi(_)
            | Operation::Sync { .. }
            | Operation::AddAuth { .. }
            | Operation::AddWatch { .. }
            | Operation::Config { .. } => true,
            _ => false,
        },
        Command::Client { action, .. } => !matches!(
            action,
            ClientAction::Servers(_) | ClientAction::TakeOver { .. }
        ),
        _ => false,
    }
}

/// The condition as a real ensemble can judge it. A duration after `for` is taken out into `lasts`.
fn observable(
    condition: &Condition,
    protocol: Protocol,
    lasts: &mut Option<Duration>,
) -> Option<Condition> {
    let mut all = |parts: &[Condition]| {
        parts
            .iter()
            .map(|part| observable(part, protocol, lasts))
            .collect::<Option<_>>()
    };
    Some(match condition {
        Condition::All(parts) => Condition::All(all(parts)?),
        Condition::Any(parts) => Condition::Any(all(parts)?),
        Condition::Not(inner) => Condition::Not(observable(inner, protocol, lasts)?.into()),
        Condition::For(inner, span) => {
            *lasts = Some(*span);
            observable(inner, protocol, lasts)?
        }
        Condition::Is(fact) => match *fact {
            // Raft's first entry is the leader's own, so the figures wait for it before they begin.
            Fact::Count {
                server,
                counter: Counter::Committed,
                comparison: Comparison::AtLeast,
                value: 1,
            } => Fact::Server {
                server,
                state: ServerState::Serving,
            }
            .into(),
            // Later entries are counted to let the clients finish their requests.
            Fact::Count {
                counter: Counter::Committed,
                comparison: Comparison::AtLeast,
                ..
            } => {
                *lasts = Some(Duration::from_millis(300));
                Fact::Leader.into()
            }
            _ if is_of_protocol(fact) && protocol != Protocol::Zab => return None,
            Fact::Count {
                counter: Counter::Snapshot,
                ..
            }
            | Fact::Entry { .. }
            | Fact::Quorum
            | Fact::Service { .. }
            | Fact::Violated(_) => return None,
            _ => condition.clone(),
        },
    })
}

/// Whether the fact means something else under the other protocol, or nothing.
fn is_of_protocol(fact: &Fact) -> bool {
    use ServerState::{Candidate, Joint, Learner, Looking, Observer, PreCandidate};
    match fact {
        Fact::Server { state, .. } => matches!(
            state,
            Looking | Observer | PreCandidate | Candidate | Learner | Joint
        ),
        Fact::Count { .. } | Fact::Message { .. } | Fact::Voted { .. } => true,
        _ => false,
    }
}

fn suits_raft(script: &Script) -> bool {
    let waits_for_zab = script.steps.iter().any(|step| {
        matches!(&step.value, Step::Until { condition, .. } if observable(condition, Protocol::Raft, &mut None).is_none())
    });
    let has_clients = commands(script).any(|command| matches!(command, Command::Client { .. }));
    let has_observers = script
        .header
        .settings
        .iter()
        .any(|setting| setting.name() == "observers");
    has_clients && !waits_for_zab && !has_observers
}
