//! What a command asks of a client, as the words after "let B" or "you asked B to": `watch /lock`.

use super::plain::quoted;
use super::recipes;
use crate::client::recipes::Call;
use crate::ids::ClientId;
use crate::script::{ClientAction, Command};
use crate::zookeeper::Request;

/// The client that a command asks for something, and what it asks for.
pub(super) fn of_command(command: &Command) -> Option<(ClientId, String)> {
    Some(match command {
        Command::Client { client, action } => (*client, of_action(action)?),
        Command::Call { client, call } => (*client, call.wish()),
        Command::ListAll { client, path, .. } => {
            let path = path.escape_debug();
            (*client, format!("list every znode below {path}"))
        }
        Command::DeleteAll { client, path } => {
            let path = path.escape_debug();
            (*client, format!("delete {path} and every znode below it"))
        }
        Command::RemoveWatchesLocally { client, path, .. } => {
            let path = path.escape_debug();
            (*client, format!("forget its watches on {path}"))
        }
        _ => return None,
    })
}

fn of_action(action: &ClientAction) -> Option<String> {
    Some(match action {
        ClientAction::Request(operation) => of_request(&Request::from(operation)),
        ClientAction::Recipe(recipe) => recipes::wish(&Call::from(recipe)),
        ClientAction::Release { path } => format!("release {}", path.escape_debug()),
        ClientAction::Close => "close its session".into(),
        ClientAction::Connect { server } => format!("move to {server}"),
        _ => return None,
    })
}

fn of_request(request: &Request) -> String {
    let path = request.path().map_or("", |path| path).escape_debug();
    match request {
        Request::Linearizable(read) => of_request(read),
        Request::Exists { watch: true, .. } => format!("watch {path}"),
        Request::Get { watch: true, .. } => format!("read and watch {path}"),
        Request::Children { watch: true, .. } => format!("list and watch the children of {path}"),
        Request::Create { mode, .. } if mode.is_ephemeral() => {
            format!("create the ephemeral znode {path}")
        }
        Request::Set { data, .. } => format!("change {path} to {}", quoted(data.as_ref())),
        _ if let Some(verb) = verb_of(request) => format!("{verb} {path}"),
        Request::Multi(parts) | Request::MultiRead(parts) => {
            let parts: Vec<_> = parts.iter().map(of_request).collect();
            format!("{} in one request", crate::sentence::listed(&parts))
        }
        Request::Sync { .. } => format!("sync {path}"),
        Request::Check { .. } => format!("check the version of {path}"),
        Request::GetAcl { .. } => format!("read the access list of {path}"),
        Request::SetAcl { .. } => format!("change the access list of {path}"),
        Request::AllChildrenNumber { .. } => format!("count the znodes below {path}"),
        Request::Ephemerals { .. } => "list its ephemeral znodes".into(),
        Request::AddAuth { .. } => "prove its identity".into(),
        Request::WhoAmI => "list its identities".into(),
        Request::CheckWatches { .. } => format!("check its watch on {path}"),
        Request::RemoveWatches { .. } => format!("remove its watch on {path}"),
        Request::Reconfig(_) => "change the cluster's members".into(),
        _ => format!("send `{request}`"),
    }
}

pub(super) fn verb_of(request: &Request) -> Option<&'static str> {
    Some(match request {
        Request::Create { .. } => "create",
        Request::Delete { .. } => "delete",
        Request::Set { .. } => "change",
        Request::Get { .. } => "read",
        Request::Exists { .. } => "look for",
        Request::Children { .. } => "list the children of",
        Request::AddWatch { .. } => "watch",
        Request::Linearizable(read) => return verb_of(read),
        _ => return None,
    })
}
