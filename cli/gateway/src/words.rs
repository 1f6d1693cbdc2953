//! ZooKeeper's four-letter words, with which operators and libraries ask about one server.

use quorumscope_core::ids::ServerId;
use quorumscope_core::server::ServerRole;
use quorumscope_core::sim::{Node, World};

use crate::traffic::{self, Link};

/// Libraries choose their requests by this version.
const VERSION: &str = concat!("3.8.0-quorumscope-", env!("CARGO_PKG_VERSION"));

/// The word that a connection starts with. As the length of a frame, four letters would be far too large.
pub(crate) fn word(bytes: &[u8]) -> Option<&str> {
    let word = bytes.get(..4)?;
    str::from_utf8(word)
        .ok()
        .filter(|_| word.iter().all(u8::is_ascii_lowercase))
}

/// The server's answer at `port`. A crashed or paused server gives none.
pub(crate) fn answer(world: &World, id: ServerId, port: u16, word: &str, links: &[Link]) -> String {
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
        ("srvr" | "stat" | "mntr" | "conf", None) => {
            "This ZooKeeper instance is not currently serving requests\n".into()
        }
        ("srvr" | "stat", Some(mode)) => format!(
            "Zookeeper version: {VERSION}\n{}{}Zxid: {zxid}\nMode: {mode}\nNode count: {znodes}\n",
            if word == "stat" {
                traffic::clients(links)
            } else {
                String::new()
            },
            traffic::totals(links, connections)
        ),
        ("mntr", Some(mode)) => format!(
            "zk_version\t{VERSION}\nzk_server_state\t{mode}\nzk_num_alive_connections\t{connections}\n\
             zk_znode_count\t{znodes}\nzk_watch_count\t{}\n{}",
            server.watches().all().count(),
            if mode == "leader" {
                followers(world, id)
            } else {
                String::new()
            }
        ),
        ("conf", _) => configuration(world, id, port),
        _ => format!("{word} is not executed because it is not in the whitelist.\n"),
    }
}

/// The leader's lines of `mntr`. Solr compares them with the servers that it reaches.
fn followers(world: &World, leader: ServerId) -> String {
    let servers = world.nodes().iter().filter_map(Node::server);
    let learners = servers.filter(|server| !server.leads() && server.leader() == Some(leader));
    let (observers, followers): (Vec<_>, Vec<_>) =
        learners.partition(|server| server.outline().role == ServerRole::Observer);
    let (learners, followers) = (observers.len() + followers.len(), followers.len());
    format!("zk_learners\t{learners}\nzk_synced_followers\t{followers}\n")
}

fn configuration(world: &World, id: ServerId, port: u16) -> String {
    let (tick, zab) = (world.settings().tick.as_millis(), &world.settings().zab);
    let (least, most) = world.settings().session_timeouts();
    format!(
        "clientPort={port}\ntickTime={tick}\nmaxClientCnxns=0\nminSessionTimeout={}\nmaxSessionTimeout={}\n\
         serverId={}\ninitLimit={}\nsyncLimit={}\n",
        least.as_millis(),
        most.as_millis(),
        id.position() + 1,
        zab.init_limit,
        zab.sync_limit,
    )
}
