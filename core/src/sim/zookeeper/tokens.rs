//! The fencing tokens of ZooKeeper's recipes.

use crate::client::recipes::{Kind, Progress};
use crate::file_server::Token;
use crate::ids::ClientId;
use crate::sim::World;

impl World {
    /// The token of a lock is the zxid that created the holder's znode. A holder that has lost its connection keeps it.
    pub(in crate::sim) fn tokens_of_recipes(&self, client: ClientId) -> Vec<Token> {
        let node = self.client(client).into_iter();
        let held = node.flat_map(|it| it.process().recipes()).filter(|it| {
            let is_shared = matches!(it.call().kind, Kind::ReadLock | Kind::RevocableReadLock);
            let holds = match it.progress() {
                Progress::Holds => true,
                Progress::Unsure => it.had_it(),
                _ => false,
            };
            holds && !is_shared
        });
        held.filter_map(|it| {
            let zxid = it.token()?;
            Some(Token {
                lock: it.call().path.clone(),
                order: zxid.number(),
                text: zxid.to_string().into(),
            })
        })
        .collect()
    }
}
