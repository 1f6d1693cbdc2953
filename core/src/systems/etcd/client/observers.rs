//! Observers of elections. An observer reads the oldest key of an election, and watches it.

use super::calls::Purpose;
use super::locks::{end_of_line, first_pair};
use super::watches::Owner;
use super::{Answer, Client, Context, Lock, tell};
use crate::etcd::api::{Bytes, Error, KeyRange, Reply, Request, SortOrder, Watch};
use crate::etcd::fact::ClientFact;

impl Client {
    pub(super) fn observe(&mut self, name: Bytes, cx: &mut Context<'_>) {
        self.finish_running(Ok(Answer::Done), cx);
        if !self.observed.contains_key(&name) {
            self.observed.insert(name.clone(), None);
            self.read_leader(name, cx);
        }
    }

    /// Returns whether the client observed such an election.
    pub(super) fn stop_observing(
        &mut self,
        is_meant: impl Fn(&KeyRange) -> bool,
        cx: &mut Context<'_>,
    ) -> bool {
        let stopped = self
            .observed
            .extract_if(.., |name, _| is_meant(&Lock::keys(name)));
        let stopped: Vec<_> = stopped.map(|(name, _)| name).collect();
        for name in &stopped {
            self.abandon_calls(|it| matches!(it, Purpose::Observe(of) if of == name));
            self.unwatch_for(&Owner::Observer(name.clone()), cx);
        }
        !stopped.is_empty()
    }

    pub(super) fn read_leader(&mut self, name: Bytes, cx: &mut Context<'_>) {
        self.unwatch_for(&Owner::Observer(name.clone()), cx);
        self.call(
            Request::Range(end_of_line(&name, SortOrder::Ascend)),
            Purpose::Observe(name),
            cx,
        );
    }

    pub(super) fn on_leader_read(
        &mut self,
        name: Bytes,
        result: Result<Reply, Error>,
        cx: &mut Context<'_>,
    ) {
        let reply = match result {
            Ok(reply) => reply,
            Err(error) if self.is_transient(error) => return self.read_leader(name, cx),
            Err(_) => return drop(self.observed.remove(&name)),
        };
        let leader = first_pair(&reply.response).cloned();
        let keys = leader
            .as_ref()
            .map_or_else(|| Lock::keys(&name), |it| KeyRange::key(it.key.clone()));
        if self.observed.insert(name.clone(), leader.clone()).flatten() != leader {
            tell(
                cx,
                ClientFact::Observed {
                    name: name.clone(),
                    leader: leader.map(|it| it.value),
                },
            );
        }
        let watch = Watch {
            keys,
            start_revision: reply.revision + 1,
            ..Watch::default()
        };
        self.watch(watch, Owner::Observer(name));
    }
}
