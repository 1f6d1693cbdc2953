//! The acts that led to an open question. The words come from the commands alone, so they give no outcome away.

use super::Player;
use super::act_words::{request_of, wish};
use crate::script::{ClientAction, Command, Disk, EndpointRef, Timers};
use crate::sentence::listed;

/// How many acts a recap tells. A repeated command counts once.
const MAX_ACTS: usize = 3;

impl Player {
    /// The latest acts up to now: `S1 gets a request. Then S1 crashes.`
    #[doc(hidden)]
    pub fn recap(&self) -> Option<String> {
        let done = &self.commands()[..self.commands_done()];
        let repeats = done.chunk_by(|one, next| one.command == next.command);
        let mut clauses = repeats.rev().filter_map(|same| {
            let clause = clause(&same[0].command)?;
            Some(match same.len() {
                1 => clause,
                2 => format!("{clause} twice"),
                times => format!("{clause} {times} times"),
            })
        });
        let mut text = clauses
            .by_ref()
            .take(MAX_ACTS)
            .reduce(|later, earlier| format!("{earlier}. Then {later}"))?;
        if clauses.next().is_some() {
            text.insert_str(0, "after earlier steps, ");
        }
        text.get_mut(..1)?.make_ascii_uppercase();
        Some(text + ".")
    }
}

/// `None` for a command that the recap leaves out.
fn clause(command: &Command) -> Option<String> {
    let link = |from: &EndpointRef, to: &EndpointRef, both: bool| {
        if both {
            format!("the link between {from} and {to}")
        } else {
            format!("the link from {from} to {to}")
        }
    };
    Some(match command {
        Command::DirectWrite { server } | Command::NamedWrite { server, .. } => {
            format!("{server} gets a request")
        }
        Command::Crash { server, .. } => format!("{server} crashes"),
        Command::Restart { server } => format!("{server} restarts"),
        Command::RestartAll => "all crashed servers restart".into(),
        Command::Pause { endpoint } => format!("{endpoint} is paused"),
        Command::Resume { endpoint } => format!("{endpoint} wakes up"),
        Command::TimeOut { server } => format!("{server} times out"),
        Command::Timers(Timers::Align) => "the election timers are aligned".into(),
        Command::Timers(Timers::Spread) => "the election timers are spread out".into(),
        Command::Wipe { server } => format!("{server}'s disk is wiped"),
        Command::Disk {
            server,
            disk: Disk::Full,
        } => format!("{server}'s disk fills up"),
        Command::Disk {
            server,
            disk: Disk::Ok,
        } => format!("{server}'s disk works normally"),
        Command::Isolate { endpoint } => format!("{endpoint} is cut off"),
        Command::Partition { groups } => partition(groups)?,
        Command::Cut { from, to, both } => link(from, to, *both) + " is cut",
        Command::Heal { from, to, both } => link(from, to, *both) + " heals",
        Command::HealEndpoint { endpoint } => format!("{endpoint}'s links heal"),
        Command::HealAll => "the network heals".into(),
        Command::Drop { .. } => "a message is lost".into(),
        Command::Hold { .. } | Command::Delay { .. } => "a message is held up".into(),
        Command::Release { .. } => "a held message moves on".into(),
        Command::Duplicate { .. } => "a message is duplicated".into(),
        Command::Add { server } => format!("a new server, {server}, starts"),
        Command::Reconfigure { voters, .. } => {
            format!("the cluster is asked to let only {} vote", listed(voters))
        }
        Command::Snapshot { server } => format!("{server} is asked to take a snapshot"),
        Command::Transfer { from, to } => {
            format!("{from} is asked to hand its leadership over to {to}")
        }
        Command::Request { who, name } => format!("{who} is asked to {}", name.replace('-', " ")),
        Command::Call { client, .. } => {
            format!("{client} calls “{}”", request_of(command, *client))
        }
        Command::Client { client, action } => match action {
            ClientAction::Kill => format!("{client} dies"),
            ClientAction::Open { .. } => format!("client {client} starts"),
            ClientAction::Connect { server } => format!("{client} is asked to move to {server}"),
            _ => format!("{client} is asked to {}", wish(action)?),
        },
        Command::Link { .. } | Command::Network { .. } | Command::ClientLatency { .. } => {
            "the network's quality changes".into()
        }
        Command::Clock { .. } => "a clock is changed".into(),
        Command::DropKind { .. } => "the network begins to drop one kind of message".into(),
        Command::DropNone => "the network stops dropping messages by their kind".into(),
        _ => return None,
    })
}

/// Both sides are named, because a server in no group keeps all its links.
fn partition(groups: &[Vec<EndpointRef>]) -> Option<String> {
    let [one, other] = groups else {
        return (groups.len() > 2)
            .then(|| format!("the network splits into {} groups", groups.len()));
    };
    let (few, many) = if one.len() <= other.len() {
        (one, other)
    } else {
        (other, one)
    };
    let verb = if few.len() == 1 { "is" } else { "are" };
    Some(format!(
        "{} {verb} cut off from {}",
        listed(few),
        listed(many)
    ))
}
