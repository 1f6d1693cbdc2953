//! The check of each claim that the picture of the clients adds to the state line.

use quorumscope_core::ids::ClientId;
use quorumscope_core::sim::World;
use quorumscope_core::view::remarks::Claim;
use quorumscope_core::zookeeper::{DataTree, Znode};

use super::Verdict;
use super::clients::{client, has_ended, session};
use super::experiment::{Experiment, order, servers};

pub(super) fn check(now: &Experiment<'_>, claim: &Claim) -> Verdict {
    let world = now.world;
    let is_held = |id: ClientId, path: &str| {
        let own = client(world, id);
        let server = world.server(own.server()).zip(own.connection());
        server.is_some_and(|(server, connection)| {
            server
                .watches()
                .watched_by(connection)
                .any(|watched| **watched == *path)
        })
    };
    let owns = |id, znode: Option<&Znode>| {
        znode.is_some_and(|znode| znode.owner().session() == Some(session(world, id)))
    };
    match claim {
        Claim::Refused {
            client: id,
            error: code,
            ..
        } => {
            ensure!(now.is(&format!("client {id} answered {}", code.name())));
        }
        Claim::Next {
            client: id,
            holder,
            path,
        } => {
            let tree = committed_tree(now)?;
            let mut queue: Vec<_> = tree.get(path).unwrap().children().collect();
            queue.sort_by_key(|name| name.rsplit('-').next());
            let znode = |name| tree.get(&format!("{path}/{name}"));
            ensure!(
                queue
                    .windows(2)
                    .any(|pair| owns(*holder, znode(pair[0])) && owns(*id, znode(pair[1])))
            );
        }
        Claim::Firing(id, path) => {
            let has_ended = |later: &World| {
                client(later, *id).connection() != client(world, *id).connection()
                    || client(later, *id)
                        .notices()
                        .any(|notice| notice.time >= world.now() && *notice.event.path == **path)
            };
            ensure!(now.after(
                |copy| order(copy, &format!("resume {id}")),
                |copy| copy.eventually(has_ended)
            ));
        }
        Claim::LostWatch(id, path) => ensure!(!is_held(*id, path)),
        Claim::HeldWatch {
            client: id,
            path,
            server,
        } => {
            ensure!(is_held(*id, path), client(world, *id).server() == *server);
        }
        Claim::Mistaken(id, belief) => {
            let tree = committed_tree(now)?;
            match belief.split(' ').collect::<Vec<_>>()[..] {
                [path, "exists"] => ensure!(tree.get(path).is_none()),
                [path, "does", "not", "exist"] => ensure!(tree.get(path).is_some()),
                [path, "is", value] => ensure!(
                    tree.get(path)
                        .and_then(Znode::data)
                        .is_none_or(|data| data.bytes() != value.trim_matches('"').as_bytes())
                ),
                [path, "has", "only", "the", "child", name] => ensure!(
                    tree.get(path)
                        .is_none_or(|znode| !znode.children().map(|child| &**child).eq([name]))
                ),
                [path, "has", "no", "children"] => {
                    ensure!(tree.get(path).is_none_or(|znode| znode.num_children() > 0));
                }
                // The belief does not name the children, so only a znode that is gone or has changed is checked.
                ["it", "knows", "all", count, "children", "of", path] => ensure!(
                    tree.get(path)
                        .is_none_or(|znode| znode.stat().cversion.to_string() != count)
                ),
                ["it", .., "at", path] => ensure!(
                    tree.ephemerals(session(world, *id))
                        .all(|own| !own.starts_with(path))
                ),
                _ => return Err("the workload has no such belief"),
            }
        }
        Claim::Notified {
            clients: ids, path, ..
        } => ensure!(
            ids.iter()
                .all(|id| now.is(&format!("client {id} notified {path}")))
        ),
        Claim::Ended(id) => has_ended(now, *id)?,
        Claim::Owns(id, path) => ensure!(owns(*id, committed_tree(now)?.get(path))),
        Claim::Connected(ids) => ensure!(
            ids.iter()
                .all(|id| now.is(&format!("client {id} connected")))
        ),
    }
    Ok(())
}

/// The newest tree that a serving server has had. A running server must still have it.
fn committed_tree<'a>(now: &Experiment<'a>) -> Result<&'a DataTree, &'static str> {
    // A leader of Zab applies what it has committed in a second event of the same instant.
    let (mut later, mut past) = (now.world.clone(), now.past.clone());
    while later.step_until(later.now()).is_some() {
        past.note(&later);
    }
    let service = servers(now.world)
        .filter_map(|id| Some(now.world.server(id)?.service()))
        .filter(|service| [now.past.applied, past.applied].contains(&service.last_zxid()))
        .max_by_key(|service| service.last_zxid());
    Ok(service
        .ok_or("no running server has the committed tree")?
        .tree())
}
