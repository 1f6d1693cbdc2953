//! How a lecturer announces an action: `crash S3`. The words tell what is asked for, and not what comes of it.

use crate::client::recipes::Call;
use crate::history::Timed;
use crate::script::{ClientAction, Command, Disk, EndpointRef, Timers};
use crate::sentence::listed;
use crate::view::story::words::recipes;
use crate::zookeeper::Request;

/// Whether a command only starts a client, which is no lesson of its own.
pub(super) const fn is_set_up(timed: &Timed) -> bool {
    matches!(
        timed.command,
        Command::Client {
            action: ClientAction::Open { .. } | ClientAction::Servers(_),
            ..
        }
    )
}

/// The announcement of several commands. A repeated command counts once.
pub(super) fn label(commands: &[Timed]) -> Option<String> {
    let has_more = !commands.iter().all(is_set_up);
    let repeats = commands.chunk_by(|one, next| one.command == next.command);
    let repeats = repeats.filter(|same| !(has_more && is_set_up(&same[0])));
    let mut wishes = repeats.map(|same| match same.len() {
        1 => wish(&same[0].command),
        2 => format!("{} twice", wish(&same[0].command)),
        times => format!("{} {times} times", wish(&same[0].command)),
    });
    let first = wishes.next()?;
    Some(match (wishes.next(), wishes.next()) {
        (None, _) => first,
        (Some(second), None) => format!("{first}, then {second}"),
        _ => format!("{first}, and more"),
    })
}

fn wish(command: &Command) -> String {
    let side = |group: &Vec<EndpointRef>| {
        let names: Vec<_> = group.iter().map(ToString::to_string).collect();
        names.join(", ")
    };
    let link = |from: &EndpointRef, to: &EndpointRef, is_both: bool| {
        if is_both {
            format!("the link between {from} and {to}")
        } else {
            format!("the link from {from} to {to}")
        }
    };
    match command {
        Command::DirectWrite { server } => format!("send a request to {server}"),
        Command::NamedWrite {
            server, assignment, ..
        } => format!("ask {server} to write {assignment}"),
        Command::Request { who, name } => format!("ask {who} to {}", name.replace('-', " ")),
        Command::Crash { server, .. } => format!("crash {server}"),
        Command::RestartAll => "restart the crashed servers".to_owned(),
        Command::TimeOut { server } => format!("let {server} time out"),
        Command::Timers(Timers::Align) => "let election timers run out together".to_owned(),
        Command::Timers(Timers::Spread) => "let the election timers run out one by one".to_owned(),
        Command::Snapshot { server } => format!("let {server} take a snapshot"),
        Command::Transfer { from, to } => format!("hand the leadership from {from} to {to}"),
        Command::ForgetLeader { server } => format!("let {server} forget its leader"),
        Command::Priority { server, priority } => format!("give {server} the priority {priority}"),
        Command::Isolate { endpoint } => format!("cut {endpoint} off"),
        Command::Cut { from, to, both } => format!("cut {}", link(from, to, *both)),
        Command::Heal { from, to, both } => format!("heal {}", link(from, to, *both)),
        Command::HealEndpoint { endpoint } => format!("heal {endpoint}'s links"),
        Command::HealAll => "heal the network".to_owned(),
        Command::Partition { groups } => {
            let sides: Vec<_> = groups.iter().map(side).collect();
            format!("split {}", sides.join(" from "))
        }
        Command::Link { from, to, .. } => format!("change the link from {from} to {to}"),
        Command::Network { .. } => "change the network's quality".to_owned(),
        Command::ClientLatency { client, .. } => format!("change the speed of {client}'s links"),
        Command::Wipe { server } => format!("wipe {server}'s disk"),
        Command::Disk { server, disk } => match disk {
            Disk::Full => format!("fill {server}'s disk"),
            Disk::Ok => format!("repair {server}'s disk"),
            _ => format!("change the speed of {server}'s disk"),
        },
        Command::Clock { server, .. } => format!("change {server}'s clock"),
        Command::Add { server } => format!("start the new server {server}"),
        Command::Configure { server, .. } => format!("give {server} a configuration file"),
        Command::Reconfigure { voters, .. } => format!("make {} the voters", listed(voters)),
        Command::LeaveJoint { .. } => "end the joint configuration".to_owned(),
        Command::Drop { .. } => "drop a message".to_owned(),
        Command::Hold { .. } | Command::Delay { .. } => "hold a message up".to_owned(),
        Command::Release { .. } | Command::Deliver { .. } => "let a message arrive".to_owned(),
        Command::Duplicate { .. } => "duplicate a message".to_owned(),
        Command::DropKind { kind, .. } => format!("drop {kind} messages"),
        Command::DropNone => "stop dropping messages".to_owned(),
        Command::OfRun { command, .. } => wish(command),
        Command::Load { rate } => format!("send {rate} requests a second"),
        Command::Lie { server, .. } => format!("change whether {server} lies"),
        Command::CopyZnode { server, path } => format!("copy {path} into {server}'s snapshot"),
        Command::ListAll { client, path, .. } => format!("let {client} list all below {path}"),
        Command::DeleteAll { client, path } => {
            format!("let {client} delete {path} and all below it")
        }
        Command::Client { client, action } => match action {
            ClientAction::Open { .. } => format!("start client {client}"),
            ClientAction::Kill => format!("kill {client}"),
            _ => format!("let {client} {}", task(action)),
        },
        Command::Call { client, call } => {
            let text = format!("let {client} {call}");
            // In quotation marks, two hyphens may belong to a value.
            if text.contains(['"', '\'']) {
                text
            } else {
                text.replacen(" --", " with ", 1).replace(" --", " and ")
            }
        }
        // The other commands read as English: `restart S3`.
        _ => command.to_string(),
    }
}

/// What a client of ZooKeeper is to do.
fn task(action: &ClientAction) -> String {
    let operation = match action {
        ClientAction::Request(operation) => operation,
        ClientAction::Recipe(recipe) => return recipes::wish(&Call::from(recipe)),
        ClientAction::Close => return "close its session".to_owned(),
        ClientAction::Connect { server } => return format!("move to {server}"),
        ClientAction::Servers(servers) => return format!("use only {}", listed(servers)),
        ClientAction::TakeOver { of } => return format!("take over {of}'s session"),
        _ => return action.to_string().trim_start().to_owned(),
    };
    let and_watch = |watch| if watch { " and watch it" } else { "" };
    match Request::from(operation) {
        Request::Create { path, mode, .. } if mode.is_ephemeral() => {
            format!("create the ephemeral znode {path}")
        }
        Request::Create { path, .. } => format!("create {path}"),
        Request::Delete { path, .. } => format!("delete {path}"),
        Request::Set { path, .. } => format!("change {path}"),
        Request::Get { path, watch } => format!("read {path}{}", and_watch(watch)),
        Request::Exists { path, watch: true } | Request::AddWatch { path, .. } => {
            format!("watch {path}")
        }
        Request::Exists { path, .. } => format!("check whether {path} exists"),
        Request::Children { path, watch } => {
            format!("list the children of {path}{}", and_watch(watch))
        }
        Request::Sync { .. } => "sync".to_owned(),
        Request::Multi(_) => "make several changes in one transaction".to_owned(),
        _ => format!("call “{operation}”"),
    }
}
