//! The answers to calls, from the master and from caches.

use super::{
    CALLS_ONCE, Checker, DELAY_KEPT, FRESH_CACHES, LINEARIZABLE, SEQUENCERS, Verdict, server_of,
    violated,
};
use crate::chubby::Rules;
use crate::chubby::api::{Call, Error, Outcome, describe};
use crate::chubby::client::Source;
use crate::chubby::database::Database;
use crate::ids::{ClientId, ServerId};
use crate::sim::World;

/// A call without an answer.
#[derive(Clone, Debug)]
pub(super) struct Pending {
    call: Call,
    /// The answers that were true at some instant since the call began, oldest first.
    possible: Vec<Outcome>,
    /// Whether the call has taken effect. Its answer is then settled.
    is_executed: bool,
}

impl Pending {
    fn allow(&mut self, outcome: Outcome) {
        if !self.is_executed && !self.possible.contains(&outcome) {
            self.possible.push(outcome);
        }
    }

    fn consider(&mut self, state: &Database) {
        if let Some(outcome) = state.answer(&self.call, Rules::default()) {
            self.allow(outcome);
        }
    }
}

impl Checker {
    pub(super) fn begin_call(&mut self, call: &Call) {
        let mut pending = Pending {
            call: call.clone(),
            possible: Vec::new(),
            is_executed: false,
        };
        for state in self.earlier.iter().map(AsRef::as_ref).chain([&self.model]) {
            pending.consider(state);
        }
        self.pending
            .insert((call.session.client, call.number), pending);
    }

    /// The model has changed while calls wait.
    pub(super) fn extend_pending(&mut self) {
        for pending in self.pending.values_mut() {
            pending.consider(&self.model);
        }
    }

    pub(super) fn mark_seen(&mut self, revision: u64) {
        while self
            .earlier
            .front()
            .is_some_and(|it| it.revision() < revision)
        {
            self.earlier.pop_front();
        }
    }

    /// A call is in the log.
    pub(super) fn follow_call(&mut self, call: &Call, outcome: Outcome, by: ServerId) -> Verdict {
        let (client, id) = (call.session.client, (call.session, call.number));
        let is_repeatable = call.request.is_acquire();
        if outcome.is_ok() && !is_repeatable && self.settled.insert(client, id) == Some(id) {
            let request = &call.request;
            let facts = [
                (
                    by,
                    format!(
                        "had already carried out or refused call {} of {client}",
                        call.number
                    ),
                ),
                (by, format!("carries out call {} of {client}", call.number)),
            ];
            return violated(
                CALLS_ONCE,
                format!(
                    "`{request}` of {client} takes effect, although that call was already settled"
                ),
                facts,
            );
        }
        if let Some(pending) = self
            .pending
            .get_mut(&(client, call.number))
            .filter(|it| it.call == *call)
        {
            if is_repeatable {
                pending.allow(outcome);
            } else if !pending.is_executed {
                (pending.possible, pending.is_executed) = (vec![outcome], true);
            }
        }
        Ok(())
    }

    pub(super) fn end_call(
        &mut self,
        world: &World,
        client: ClientId,
        number: u64,
        outcome: &Outcome,
        source: Source,
    ) -> Verdict {
        let Some(Pending { call, possible, .. }) = self.pending.remove(&(client, number)) else {
            return Ok(());
        };
        let server = match source {
            Source::Library => return Ok(()),
            Source::Cache(_) => server_of(world, client),
            Source::Master(server, revision) => {
                self.mark_seen(revision);
                server
            }
        };
        if outcome.is_err() && !call.request.is_acquire() {
            self.settled.insert(client, (call.session, number));
        }
        if possible.contains(outcome) {
            return Ok(());
        }
        let (request, got) = (&call.request, describe(outcome));
        let truth = possible
            .last()
            .map_or("that the call has not taken effect".into(), describe);
        let (property, from) = match (source, possible.last()) {
            (Source::Cache(_), _) => (FRESH_CACHES, " from its cache"),
            (_, Some(Err(Error::StaleSequencer))) if outcome.is_ok() => (SEQUENCERS, ""),
            (_, Some(Err(Error::Delayed))) if outcome.is_ok() => (DELAY_KEPT, ""),
            _ if outcome.is_ok() && possible.contains(&Err(Error::Delayed)) => (DELAY_KEPT, ""),
            _ => (LINEARIZABLE, ""),
        };
        // Two states of a node may differ only in their numbers.
        let older = if got == truth {
            " with older metadata"
        } else {
            ""
        };
        let what = format!(
            "{client} got {got}{older}{from} for `{request}`, but the right answer was {truth}"
        );
        let facts = [
            (
                server,
                format!("serves {client}, which got {got}{older}{from}"),
            ),
            (
                self.author.unwrap_or(server),
                format!("has a log by which the answer is {truth}"),
            ),
        ];
        violated(property, what, facts)
    }
}
