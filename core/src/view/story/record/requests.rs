//! The ended requests of ZooKeeper's clients. A client keeps only its latest, and forgets all when it starts again.

use super::{Outcomes, Scene};
use crate::check::Verdict;
use crate::client::recipes::{Call, Running};
use crate::client::{ClientFact, Operation};
use crate::ids::{ClientId, Endpoint, EventId};
use crate::sim::{Fact, Record, WorldFact};
use crate::time::Time;
use crate::view::key_of;

/// A request that was answered, or whose client was killed.
#[derive(Clone, Debug)]
pub(crate) struct EndedRequest {
    pub(crate) event: EventId,
    pub(crate) time: Time,
    pub(crate) client: ClientId,
    pub(crate) operation: Operation,
    pub(crate) verdict: Option<Verdict>,
    /// The client's latest recipe that works on the request's znode.
    pub(crate) recipe: Option<Box<Call>>,
}

impl Outcomes {
    pub(crate) fn note_requests(&mut self, scene: &Scene<'_>, record: &Record) {
        let (client, answered) = match (&record.fact, record.who) {
            (Fact::Client(ClientFact::Answered { number, .. }), Some(Endpoint::Client(client))) => {
                (client, Some(*number))
            }
            (Fact::World(WorldFact::ClientKilled { client }), _) => (*client, None),
            _ => return,
        };
        let Some(process) = scene
            .world
            .client(client)
            .map(crate::sim::ClientNode::process)
        else {
            return;
        };
        let mut note = |operation: &Operation| {
            let works_on_it = |call: &&Call| {
                let key = operation.request.as_ref().and_then(key_of);
                key.is_some_and(|(path, _)| {
                    path.starts_with(&*call.path) || call.path.starts_with(&path)
                })
            };
            let recipe = process
                .recipes()
                .map(Running::call)
                .filter(works_on_it)
                .last();
            let call = scene
                .history
                .find(client, operation.invoked, operation.number);
            let ended = EndedRequest {
                event: record.event,
                time: record.time,
                client,
                operation: operation.clone(),
                verdict: answered.map_or(Some(Verdict::Unknown), |_| call.map(|call| call.verdict)),
                recipe: recipe.cloned().map(Box::new),
            };
            self.requests.push(record.event, ended);
        };
        match answered {
            Some(number) => process.operation(number).into_iter().for_each(&mut note),
            None => process
                .operations()
                .filter(|operation| operation.answer.is_none())
                .for_each(note),
        }
    }
}
