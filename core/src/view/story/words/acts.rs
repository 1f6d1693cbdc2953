//! The words for an act that no fact tells: what was asked of a client or a server.

use crate::client::recipes::Call;
use crate::ids::ClientId;
use crate::script::{ClientAction, Command};
use crate::view::recipe_words;
use crate::zookeeper::Request;

/// What a command asks a client for, if that is an operation or a recipe: `asked A to create /app`.
pub(crate) fn asked(command: &Command) -> Option<String> {
    let (client, wish) = match command {
        Command::Client { client, action } => (client, wish(action)?),
        Command::Call { client, .. } => {
            (client, format!("call `{}`", request_of(command, *client)))
        }
        _ => return None,
    };
    Some(format!("asked {client} to {wish}"))
}

pub(crate) fn wish(action: &ClientAction) -> Option<String> {
    Some(match action {
        ClientAction::Request(operation) => {
            let request = Request::from(operation);
            match verb(&request).zip(request.path()) {
                Some((verb, path)) => format!("{verb} {}", path.escape_default()),
                None => format!("send `{operation}`"),
            }
        }
        ClientAction::Recipe(recipe) => recipe_words::wish(&Call::from(recipe)),
        ClientAction::Release { path } => format!("release {}", path.escape_default()),
        ClientAction::Close => "close its session".into(),
        _ => return None,
    })
}

fn verb(request: &Request) -> Option<&'static str> {
    Some(match request {
        Request::Create { .. } => "create",
        Request::Delete { .. } => "delete",
        Request::Set { .. } => "change",
        Request::Get { .. } => "read",
        Request::Exists { .. } => "look for",
        Request::Children { .. } => "list the children of",
        Request::AddWatch { .. } => "watch",
        Request::Linearizable(read) => return verb(read),
        _ => return None,
    })
}

/// What any command has done: `you asked A to move to S1`.
pub(crate) fn done(actor: &str, command: &Command) -> String {
    let asked_to = |who: &dyn std::fmt::Display, wish: &str| format!("asked {who} to {wish}");
    let deed = match command {
        Command::Client {
            client,
            action: ClientAction::Connect { server },
        } => asked_to(client, &format!("move to {server}")),
        Command::Client {
            client,
            action: ClientAction::Open { .. },
        } => asked_to(client, "open a session"),
        Command::Client {
            client,
            action: ClientAction::Servers(servers),
        } => {
            let servers: Vec<_> = servers.iter().map(ToString::to_string).collect();
            // The examples give this command by themselves, so the sentence names no actor.
            return format!("{client} now connects only to {}", servers.join(" or "));
        }
        Command::ListAll { client, path, .. } => asked_to(
            client,
            &format!("list every znode below {}", path.escape_default()),
        ),
        Command::DeleteAll { client, path } => asked_to(
            client,
            &format!("delete {} and every znode below it", path.escape_default()),
        ),
        Command::Snapshot { server } => asked_to(server, "take a snapshot"),
        Command::Transfer { from, to } => {
            asked_to(from, &format!("hand its leadership over to {to}"))
        }
        Command::ForgetLeader { server } => format!("made {server} forget its leader"),
        Command::Priority { server, priority } => format!("gave {server} the priority {priority}"),
        _ => asked(command).unwrap_or_else(|| format!("gave the command `{command}`")),
    };
    format!("{actor} {deed}")
}

/// A command without the name of its client.
pub(crate) fn request_of(command: &Command, client: ClientId) -> String {
    let line = command.to_string();
    let request = line.strip_prefix(&format!("client {client} "));
    request.unwrap_or(&line).to_owned()
}
