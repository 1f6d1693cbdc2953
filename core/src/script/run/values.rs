//! Finds the values that a command asks to store.

use crate::script::ast::command::{ClientAction, Command};
use crate::script::ast::program::ProgramAction;
use crate::sim::World;
use crate::sim::values::Values;
use crate::zookeeper::Request;

/// Remembers the values that a command has asked to store, so that each keeps one colour.
pub(super) fn note(world: &mut World, command: &Command) {
    let written = world
        .requested_writes()
        .last()
        .map(|write| write.assignment);
    let values = &mut world.past.values;
    match command {
        Command::Client { action, .. } => match action {
            ClientAction::Request(operation) => note_data(values, &operation.into()),
            ClientAction::Recipe(recipe) => {
                values.note(recipe.data.as_deref().unwrap_or_default().as_bytes());
            }
            _ => {}
        },
        Command::Program {
            action: ProgramAction::Request(request),
            ..
        } => note_data(values, request),
        Command::Call { call, .. } => {
            for value in call.values() {
                values.note(value.as_bytes());
            }
        }
        Command::DirectWrite { .. } | Command::NamedWrite { .. } if let Some(write) = written => {
            values.note(write.value().as_bytes());
        }
        _ => {}
    }
}

fn note_data(values: &mut Values, request: &Request) {
    match request {
        Request::Create {
            data: Some(data), ..
        }
        | Request::Set {
            data: Some(data), ..
        } => values.note(data.bytes()),
        Request::Multi(parts) => parts.iter().for_each(|part| note_data(values, part)),
        _ => {}
    }
}
