//! The sessions that the laboratory's buttons open. They outlast an election and a person's pause.

use quorumscope_core::script::{self, ClientAction, Command, Names, Operation};
use quorumscope_core::sim::{Settings, World};
use quorumscope_core::spec::Ability;

/// The lines that take the place of `line` if that would open a session with the default timeout.
///
/// A reader who has chosen a timeout gets that one. So does a client that begins with an ephemeral znode or a recipe,
/// because there the expiry is the lesson.
pub(crate) fn with_long_timeout(world: &World, line: &str) -> Option<Vec<String>> {
    let settings = world.settings();
    let is_default = settings.session_timeout == Settings::default().session_timeout;
    if !settings.protocol.has(Ability::Znodes) || !is_default {
        return None;
    }
    let names = Names {
        servers: Some(world.servers()),
        protocol: Some(settings.protocol),
        ..Names::default()
    };
    let command = script::parse_command_with(line, &names).ok()?;
    let Command::Client { client, action } = &command else {
        return None;
    };
    let open = |server, read_only| {
        let timeout = Some(settings.session_timeouts().1);
        let (client, action) = (
            *client,
            ClientAction::Open {
                server,
                timeout,
                read_only,
            },
        );
        Command::Client { client, action }.to_string()
    };
    match action {
        ClientAction::Open {
            server,
            timeout: None,
            read_only,
        } => Some(vec![open(*server, *read_only)]),
        ClientAction::Request(operation)
            if world.client(*client).is_none() && !is_ephemeral(operation) =>
        {
            // A request that is refused must not leave a client behind.
            script::execute(&mut world.clone(), &command).ok()?;
            Some(vec![open(None, false), line.to_owned()])
        }
        _ => None,
    }
}

fn is_ephemeral(operation: &Operation) -> bool {
    matches!(operation, Operation::Create { mode, .. } if mode.is_ephemeral())
}
