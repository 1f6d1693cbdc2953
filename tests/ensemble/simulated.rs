//! The simulator as a cluster that a script is played on.

use std::collections::BTreeMap;

use quorumscope_core::client::ClientFact;
use quorumscope_core::ids::{ClientId, Endpoint, ServerId};
use quorumscope_core::script::{self, Command, Fact, Header};
use quorumscope_core::sim::{self, Settings, World};
use quorumscope_core::time::Time;

use crate::outcome::{ClientLog, Tree, Znode};
use crate::play::Cluster;

pub(crate) struct Simulated {
    world: World,
    logs: BTreeMap<ClientId, ClientLog>,
}

impl Simulated {
    pub(crate) fn new(header: &Header, seed: u64) -> Self {
        let mut world = World::new(Settings {
            seed,
            ..header.world().unwrap()
        });
        world.observe(true);
        Self {
            world,
            logs: BTreeMap::new(),
        }
    }

    fn note_facts(&mut self) {
        for record in self.world.take_records() {
            let (Some(Endpoint::Client(id)), sim::Fact::Client(fact)) = (record.who, record.fact)
            else {
                continue;
            };
            let log = self.logs.entry(id).or_default();
            match fact {
                ClientFact::Connected { .. } => {
                    log.connected(self.world.client(id).unwrap().process().is_read_only());
                }
                ClientFact::Disconnected { .. } | ClientFact::Moves { .. } => log.disconnected(),
                ClientFact::Notified { event } => log.notified(&event),
                ClientFact::Expired => log.expired(),
                ClientFact::Answered {
                    request: Some(request),
                    reply,
                    ..
                } => log.answered(&request, &reply),
                _ => {}
            }
        }
    }
}

impl Cluster for Simulated {
    fn now(&self) -> Time {
        self.world.now()
    }

    fn advance(&mut self, limit: Time) {
        self.world.step_until(limit);
        self.note_facts();
    }

    fn execute(&mut self, command: &Command) {
        let _ = script::execute(&mut self.world, command);
        self.note_facts();
    }

    fn is_so(&self, fact: &Fact) -> bool {
        script::holds(&fact.clone().into(), &self.world)
    }

    fn servers(&self) -> Vec<ServerId> {
        (1..=self.world.servers()).map(ServerId::new).collect()
    }

    fn leader(&self) -> Option<ServerId> {
        let leaders = self
            .servers()
            .into_iter()
            .filter(|id| self.world.leads(*id));
        leaders.max_by_key(|id| self.epoch(*id))
    }

    fn epoch(&self, id: ServerId) -> u64 {
        self.world.outline(id).unwrap().term
    }

    fn tree(&self, id: ServerId) -> Tree {
        let all = self.world.server(id).unwrap().service().tree().iter();
        let own = all.filter(|(path, _)| !matches!(path.split('/').nth(1), Some("" | "zookeeper")));
        let znodes = own.map(|(path, znode)| {
            let found = Znode {
                data: znode.data().cloned(),
                version: znode.version(),
                is_ephemeral: znode.owner().session().is_some(),
            };
            (path.to_string(), found)
        });
        znodes.collect()
    }

    fn logs(&self) -> Vec<(ClientId, &ClientLog)> {
        self.logs.iter().map(|(id, log)| (*id, log)).collect()
    }
}
