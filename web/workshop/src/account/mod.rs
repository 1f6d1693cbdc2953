//! Explains a failed run: what the guilty copy believes, what is true, and at which call the two part.
//!
//! The symptom leads to a copy and a znode (`turns`, `waits`, `values`). `causes` then holds that copy's calls against the
//! log. Nothing here sees the program's text, and no verdict depends on it. If the facts show no cause, there is no account.

mod causes;
mod facts;
mod turns;
mod values;
mod waits;

use serde::Serialize;

use causes::Cause;
pub(crate) use facts::Effect;
use facts::{Facts, Symptom};

/// The search for a cause is quadratic, and the page stops a worker that computes for seconds.
const MAX_CHANGES: usize = 2_000;

#[derive(Serialize)]
pub(crate) struct Account {
    copy: char,
    /// Continues "A believes that".
    belief: String,
    /// Continues "In fact,".
    truth: String,
    cause: Cause,
    /// The path of the znode that the picture marks, and the note beside it.
    mark: Option<(String, String)>,
}

impl Account {
    fn new(copy: char, belief: impl Into<String>, truth: impl Into<String>, cause: Cause) -> Self {
        Self {
            copy,
            belief: belief.into(),
            truth: truth.into(),
            cause,
            mark: None,
        }
    }

    fn marking(mut self, path: &str, note: impl Into<String>) -> Self {
        self.mark = Some((path.to_owned(), note.into()));
        self
    }

    /// The account of a run, from its `Facts` in JSON.
    pub(crate) fn of(facts: &str) -> serde_json::Result<Option<Self>> {
        let facts: Facts = serde_json::from_str(facts)?;
        if facts.changes.len() > MAX_CHANGES {
            return Ok(None);
        }
        Ok(match &facts.symptom {
            Symptom::Conflict {
                role,
                earlier,
                later,
            } => facts.conflict(role, earlier, later),
            Symptom::Stuck { waiters, compete } => facts.stuck(waiters, *compete),
            Symptom::Count {
                low: true,
                since,
                increments,
            } => facts.lost(increments, *since),
            Symptom::Count { increments, .. } => increments
                .iter()
                .find_map(|increment| facts.doubled(increment)),
            Symptom::Mixed { copy, old, new } => facts.mixed(*copy, old, new),
            Symptom::Behind { copy, old, last } => facts.behind(*copy, old, *last),
            Symptom::Refused(call) => facts.refused(&facts.calls[*call]),
        })
    }
}
