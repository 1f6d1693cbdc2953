//! The grammar of what clients do.

use super::call::call;
use super::command::servers;
use super::cursor::{Cursor, Parsed, needed};
use super::operation::{get, operation};
use super::shell;
use crate::file_server::language as files;
use crate::ids::ClientId;
use crate::script::ast::command::{ClientAction, Command};
use crate::script::ast::recipe::recipe;
use crate::script::limits::MAX_TIME;
use crate::spec::{Ability, Call};
use crate::time::Duration;

/// `client A …`, after the word `client`.
pub(in crate::script) fn client(c: &mut Cursor<'_>) -> Parsed<Command> {
    let client = c.client()?;
    // Few runs have a file server, so errors and completion do not list its words.
    if files::begins(files::OPERATIONS, c.first_word()) {
        let call = needed(call(c, files::OPERATIONS)?)?;
        return Ok(Command::Call { client, call });
    }
    if let Some(call) = service_operation(c)? {
        return Ok(Command::Call { client, call });
    }
    if c.names().allows(Ability::Znodes)
        && let Some(command) = shell::after_client(c, client)?
    {
        return Ok(command);
    }
    let action = action(c)?.unwrap_or(ClientAction::Open {
        server: None,
        timeout: None,
        read_only: false,
    });
    Ok(Command::Client { client, action })
}

/// An operation of a service, which may follow the name of its command-line client.
fn service_operation(c: &mut Cursor<'_>) -> Parsed<Option<Call>> {
    let spec = c.names().spec();
    let has_tool = spec.tool.is_some_and(|tool| c.word(tool));
    match call(c, spec.operations)? {
        None if has_tool => c.unexpected(),
        call => Ok(call),
    }
}

/// A line of the service's own tool, such as `ls /` or `etcdctl put k v`. Client A runs it.
pub(super) fn tool_line(c: &mut Cursor<'_>) -> Parsed<Command> {
    let client = needed(ClientId::from_position(0))?;
    if c.names().allows(Ability::Znodes) {
        return needed(shell::shell_line(c, client)?);
    }
    needed(c.names().spec().tool)?;
    let call = needed(service_operation(c)?)?;
    Ok(Command::Call { client, call })
}

/// `read A /app linearizable`, after the word `read`: short for `client A get /app linearizable`.
pub(in crate::script) fn read(c: &mut Cursor<'_>) -> Parsed<Command> {
    let client = c.client()?;
    let action = ClientAction::Request(get(c)?);
    Ok(Command::Client { client, action })
}

/// What stands after the name of a client, if anything does.
fn action(c: &mut Cursor<'_>) -> Parsed<Option<ClientAction>> {
    let action = if c.word("open") {
        open(c)?
    } else if c.word("close") {
        ClientAction::Close
    } else if c.word("kill") {
        ClientAction::Kill
    } else if c.word("connect") {
        ClientAction::Connect {
            server: c.server()?,
        }
    } else if c.word("servers") {
        ClientAction::Servers(servers(c)?)
    } else if !c.names().allows(Ability::Znodes) {
        return Ok(None);
    } else if c.word("takeover") {
        ClientAction::TakeOver { of: c.client()? }
    } else if c.word("recipe") {
        ClientAction::Recipe(recipe(c)?)
    } else if c.word("release") {
        ClientAction::Release { path: c.path()? }
    } else {
        return Ok(operation(c)?.map(ClientAction::Request));
    };
    Ok(Some(action))
}

fn open(c: &mut Cursor<'_>) -> Parsed<ClientAction> {
    let server = c.try_server()?;
    let timeout = if c.word("timeout") {
        let least = Duration::from_millis(1);
        Some(c.duration("a session timeout", least, MAX_TIME)?)
    } else {
        None
    };
    let read_only = c.names().allows(Ability::Znodes) && c.word("read-only");
    Ok(ClientAction::Open {
        server,
        timeout,
        read_only,
    })
}
