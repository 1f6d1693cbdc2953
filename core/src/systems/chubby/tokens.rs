//! Sequencers as the file server gets and checks them (§2.4).

use super::api::{Mode, Path, Response, Sequencer};
use super::client_of;
use super::language::Operation;
use crate::file_server::Token;
use crate::ids::ClientId;
use crate::sim::World;

pub(super) fn held(world: &World, client: ClientId) -> Vec<Token> {
    let held = client_of(world, client)
        .into_iter()
        .flat_map(super::Client::held);
    let token = |sequencer: &Sequencer| Token {
        lock: sequencer.path.as_str().into(),
        order: sequencer.generation,
        text: sequencer.generation.to_string().into(),
    };
    held.filter(|it| it.mode == Mode::Exclusive)
        .map(token)
        .collect()
}

pub(super) fn check(token: &Token) -> Option<Operation> {
    Some(Operation::check(Sequencer {
        path: Path::within_cell(&token.lock).ok()?,
        mode: Mode::Exclusive,
        generation: token.order,
    }))
}

pub(super) fn is_confirmed(world: &World, client: ClientId) -> bool {
    let answer = client_of(world, client).and_then(|it| it.last_answered()?.answer.as_ref());
    answer.is_some_and(|it| it.outcome == Ok(Response::Valid))
}
