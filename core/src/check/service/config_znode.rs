//! `/zookeeper/config` names the members that its server goes by.

use crate::check::{Clash, Glance, Invariant, Property, ZabGlance};
use crate::explain::Rule;
use crate::ids::ServerId;
use crate::raft::Content;
use crate::server::Server;
use crate::zab::Epoch;
use crate::zookeeper::{ANY_VERSION, Data, Members, Service, Znode, Zxid, path};

/// The znode is compared whenever a configuration takes effect, or a Zab server begins to serve: nothing to remember.
#[derive(Clone, Debug, Default)]
pub(in crate::check) struct ConfigZnode;

impl Invariant for ConfigZnode {
    const PROPERTY: Property = Property {
        name: "config_znode",
        title: "Configuration znode",
        rule: Rule {
            text: "/zookeeper/config names the active configuration",
            source: "ZooKeeper, Dynamic Reconfiguration; QuorumPeer.processReconfig",
        },
    };

    fn check(&mut self, glance: &Glance<'_>) -> Result<(), Clash> {
        let mut latest = None;
        for entry in glance.applied() {
            if let Content::Configuration(configuration) = &entry.content {
                latest = Some(configuration);
            }
        }
        let (Some(active), Some(server)) = (latest, glance.world.server(glance.server)) else {
            return Ok(());
        };
        // A change can take several entries, and clients see only its result.
        if active.is_joint() || server.service().ensemble().wish().is_some() {
            return Ok(());
        }
        let (voters, learners) = (active.voters().iter(), active.learners().iter());
        let members = Members::new(voters.copied(), learners.copied());
        compare(glance.server, server.service(), &members)
    }

    fn check_zab(&mut self, glance: &ZabGlance<'_>) -> Result<(), Clash> {
        let server = glance.world.server(glance.server);
        let Some(replica) = server.and_then(Server::zab) else {
            return Ok(());
        };
        let active = &replica.membership().active;
        let version = active.version();
        // A server can activate a configuration of the present epoch before it applies the transaction.
        let is_applied = version <= glance.now.last
            || version.counter() == 0
            || Epoch::of(version) < glance.now.epoch;
        let is_news =
            glance.was_opened() || glance.before.last < version && version <= glance.now.last;
        if !(glance.now.serves && is_applied && is_news) {
            return Ok(());
        }
        let members = Members::new(active.voters().map(|(id, _)| id), active.observers());
        compare(glance.server, replica.database(), &members)
    }
}

fn compare(server: ServerId, service: &Service, active: &Members) -> Result<(), Clash> {
    // The ensemble writes the znode without a version. Another version shows that a client has overwritten it.
    let znode = service.tree().get(path::CONFIG);
    let is_intact =
        |znode: &&Znode| znode.version() == ANY_VERSION || znode.stat().mzxid == Zxid::ZERO;
    let Some(znode) = znode.filter(is_intact) else {
        return Ok(());
    };
    let text = znode.data().map_or(&[][..], Data::bytes);
    let is_standalone = text.is_empty() && active.len() == 1;
    if is_standalone || active.are_listed_in(text) {
        return Ok(());
    }
    Err(Clash {
        what: format!("/zookeeper/config at {server} does not name the active configuration"),
        facts: [
            (
                server,
                format!("goes by a configuration with {} members", active.len()),
            ),
            (server, "lists other members in /zookeeper/config".into()),
        ],
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::zookeeper::{Ensemble, Rules};

    #[test]
    fn a_znode_with_other_members_or_other_roles_is_found() {
        let members = |voters: u16, all: u16| {
            Members::new(
                (1..=voters).map(ServerId::new),
                (voters + 1..=all).map(ServerId::new),
            )
        };
        let service = Service::of(Ensemble::founded(members(3, 4), false), Rules::default());
        let accepts = |active| compare(ServerId::new(1), &service, &active).is_ok();
        assert!(accepts(members(3, 4)));
        for other in [members(3, 3), members(4, 4), members(3, 5), members(1, 1)] {
            assert!(!accepts(other));
        }
    }
}
