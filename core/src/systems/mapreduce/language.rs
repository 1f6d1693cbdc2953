//! Operations and conditions in scripts.

use super::client::User;
use super::master::Master;
use super::wire::Submission;
use super::words::normalize;
use super::{MASTER, MapReduce};
use crate::ids::ClientId;
use crate::kit::{self, NUMBER, Operation, SIGN, compares};
use crate::sim::World;
use crate::spec::{Call, Mistake, Param, Signature, Type};

/// The text of a job that names none.
const SAMPLE: &str = "the cat sat on the mat the dog sat on the log the cat saw the dog run";
const MAX_TEXT: usize = 100_000;

#[rustfmt::skip]
pub(super) const OPERATIONS: &[Signature] = &[
    Signature::new(
        "count",
        &[Param::optional("TEXT", Type::Text), Param::option("--maps", Type::Integer), Param::option("--reduces", Type::Integer)],
        "Counts the words of a text, with 6 maps and 2 reduces unless it says otherwise.",
        "count \"to be or not to be\" --maps 3",
    ).worded("count the words").checked(check_job),
];

#[rustfmt::skip]
pub(super) const CONDITIONS: &[Signature] = &[
    Signature::new("mapped", &[SIGN, NUMBER], "The master knows the output of so many maps of its latest job.", "mapped = 6"),
    Signature::new("reduced", &[SIGN, NUMBER], "The master knows that so many reduces of its latest job have finished.", "reduced = 1"),
    Signature::new("attempts", &[SIGN, NUMBER], "The master has started so many attempts in its latest job.", "attempts > 8"),
];

#[rustfmt::skip]
pub(super) const CLIENT_CONDITIONS: &[Signature] = &[
    Signature::new("answered", &[Param::required("OUTCOME", Type::Choice(&["ok", "ABORTED", "TIMEOUT", "OUTPUT_LOST"]))], "The client's last job gave counts, or ended with this error.", "answered ABORTED"),
    Signature::new("counted", &[Param::required("WORD", Type::Text), SIGN, NUMBER], "The client's last job gave this count for the word.", "counted the = 6"),
];

fn check_job(call: &Call) -> Result<(), Mistake> {
    if text(call).len() > MAX_TEXT {
        return Err(Mistake::at(
            &kit::brief(text(call)),
            "a text of at most 100000 bytes",
        ));
    }
    kit::is_between(call, "--maps", (1, 32), "a number of maps from 1 to 32")?;
    kit::is_between(call, "--reduces", (1, 8), "a number of reduces from 1 to 8")
}

pub(super) fn text(call: &Call) -> &str {
    call.text("TEXT").unwrap_or(SAMPLE)
}

pub(super) fn submission(Operation { ticket, call, .. }: &Operation) -> Submission {
    Submission {
        ticket: *ticket,
        text: text(call).into(),
        maps: call.integer("--maps").unwrap_or(6) as u8,
        reduces: call.integer("--reduces").unwrap_or(2) as u8,
    }
}

pub(super) fn master(world: &World) -> Option<&Master> {
    kit::server_of::<MapReduce>(world, MASTER)?.master()
}

pub(super) fn holds(world: &World, client: Option<ClientId>, call: &Call) -> bool {
    if let Some(id) = client {
        let last = kit::client_of::<User>(world, id).and_then(|it| it.history.last());
        return last.is_some_and(|last| match call.text("WORD") {
            Some(word) => last
                .result
                .as_ref()
                .is_ok_and(|it| compares(call, it.of(&normalize(word)))),
            None => call.text("OUTCOME") == Some(last.outcome()),
        });
    }
    master(world)
        .and_then(|it| it.job.as_ref())
        .is_some_and(|job| match call.name() {
            "mapped" => compares(call, job.mapped() as u64),
            "reduced" => compares(call, job.reduced() as u64),
            _ => compares(call, job.attempts()),
        })
}
