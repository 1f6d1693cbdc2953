//! ZooKeeper's four-letter words, with which operators and libraries ask about one server.

use quorumscope_core::ids::ServerId;
use quorumscope_core::server::ServerRole;
use quorumscope_core::sim::World;

/// Libraries choose their requests by this version.
const VERSION: &str = concat!("3.8.0-quorumscope-", env!("CARGO_PKG_VERSION"));

/// The word that a connection starts with. As the length of a frame, four letters would be far too large.
pub(crate) fn word(bytes: &[u8]) -> Option<&str> {
    let word = bytes.get(..4)?;
    str::from_utf8(word)
        .ok()
        .filter(|_| word.iter().all(u8::is_ascii_lowercase))
}

/// The server's answer. A crashed or paused server gives none.
pub(crate) fn answer(world: &World, id: ServerId, word: &str) -> String {
    let node = world.node(id).filter(|node| !node.is_paused());
    let Some((node, server)) = node.and_then(|node| Some((node, node.server()?))) else {
        return String::new();
    };
    let mode = match server.outline().role {
        _ if server.is_read_only(node.clock().local(world.now())) => Some("read-only"),
        _ if server.leader().is_none() => None,
        ServerRole::Leader => Some("leader"),
        ServerRole::Observer => Some("observer"),
        _ => Some("follower"),
    };
    let (zxid, znodes) = (server.service().last_zxid(), server.service().tree().len());
    let connections = server.connections().count();
    match (word, mode) {
        ("ruok", _) => "imok".into(),
        ("envi", _) => format!("Environment:\nzookeeper.version={VERSION}\n"),
        ("isro", None) => "null".into(),
        ("isro", Some("read-only")) => "ro".into(),
        ("isro", _) => "rw".into(),
        ("srvr" | "stat" | "mntr", None) => {
            "This ZooKeeper instance is not currently serving requests\n".into()
        }
        ("srvr" | "stat", Some(mode)) => format!(
            "Zookeeper version: {VERSION}\nConnections: {connections}\nZxid: {zxid}\nMode: {mode}\nNode count: {znodes}\n"
        ),
        ("mntr", Some(mode)) => format!(
            "zk_version\t{VERSION}\nzk_server_state\t{mode}\nzk_num_alive_connections\t{connections}\n\
             zk_znode_count\t{znodes}\nzk_watch_count\t{}\n",
            server.watches().all().count()
        ),
        _ => format!("{word} is not executed because it is not in the whitelist.\n"),
    }
}
