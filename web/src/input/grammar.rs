//! Reads a line as the command of one client.

use quorumscope_core::ids::ClientId;
use quorumscope_core::script::{self, Command, FORMS, Group, Names, Problem};
use quorumscope_core::spec::Ability;

/// The client that a command addresses.
fn client_mut(command: &mut Command) -> Option<&mut ClientId> {
    match command {
        Command::Client { client, .. }
        | Command::Call { client, .. }
        | Command::ListAll { client, .. }
        | Command::RemoveWatchesLocally { client, .. }
        | Command::DeleteAll { client, .. } => Some(client),
        _ => None,
    }
}

pub(crate) fn client_of(command: &Command) -> Option<ClientId> {
    match command {
        Command::Program { client, .. } => Some(*client),
        _ => client_mut(&mut command.clone()).copied(),
    }
}

/// A line that addresses a client.
pub(crate) struct ClientLine {
    pub(crate) client: ClientId,
    pub(crate) command: Command,
    /// The line in the command language. It keeps the typed words if it can, because the parser warns about some.
    pub(crate) text: String,
    /// Whether the typed line has named its client.
    pub(crate) names_client: bool,
}

pub(crate) fn has_znodes(names: &Names) -> bool {
    names
        .protocol
        .is_some_and(|protocol| protocol.has(Ability::Znodes))
}

/// Reads a line for `own`, unless the line names another client. The error is worded for a terminal.
pub(crate) fn read(typed: &str, own: ClientId, names: &Names) -> Result<ClientLine, String> {
    read_as_it_stands(typed, own, names).or_else(|error| {
        let modern = modernized(typed, names);
        modern.map_or(Err(error), |line| read_as_it_stands(&line, own, names))
    })
}

fn read_as_it_stands(line: &str, own: ClientId, names: &Names) -> Result<ClientLine, String> {
    let verb = line.split_whitespace().next().unwrap_or_default();
    let prefix = format!("client {own} ");
    let long = format!("{prefix}{line}");
    let prefixed = script::parse_command_with(&long, names);
    let elsewhere =
        || format!("This terminal runs only {own}'s commands. Type “{verb}” into the Console.");
    let bare = match script::parse_command_with(line, names) {
        Ok(mut command) => {
            let names_client = ["client", "read"]
                .iter()
                .any(|word| verb.eq_ignore_ascii_case(word));
            let addressed = client_mut(&mut command).ok_or_else(elsewhere)?;
            let client = if names_client { *addressed } else { own };
            let text = if std::mem::replace(addressed, client) == client {
                line.to_owned()
            } else if prefixed.as_ref() == Ok(&command) {
                long
            } else {
                command.to_string()
            };
            return Ok(ClientLine {
                client,
                command,
                text,
                names_client,
            });
        }
        Err(error) => error,
    };
    // The parser's suggestions assume that A runs a line without a client.
    let bare_problem = || {
        bare.problem
            .to_string()
            .replace("\"client A ", &format!("\"{prefix}"))
    };
    match prefixed {
        // The language's own `set /a` would erase data where zkCli reports a missing argument.
        Ok(_) if has_znodes(names) && matches!(verb, "create" | "set") => Err(bare_problem()),
        Ok(command) => Ok(ClientLine {
            client: own,
            command,
            text: long,
            names_client: false,
        }),
        Err(_) if verb == "client" => Err(bare.problem.to_string()),
        Err(error) if error.column as usize > prefix.len() + 1 => {
            let is_bare_further = bare.column as usize + prefix.len() >= error.column as usize;
            Err(if is_bare_further && verb != "read" {
                bare_problem()
            } else {
                error.problem.to_string()
            })
        }
        Err(_)
            if FORMS
                .iter()
                .any(|form| form.word() == verb && form.group != Group::Clients) =>
        {
            Err(elsewhere())
        }
        Err(error) => Err(match &error.problem {
            Problem::Unexpected(unexpected) if unexpected.found.is_some() => {
                format!("Command not found: {verb}. Type help to list the commands.")
            }
            problem => problem.to_string(),
        }),
    }
}

/// The language's spelling of a line of zkCli that scripts refuse. Most tutorials were written for ZooKeeper 3.4's shell.
fn modernized(line: &str, names: &Names) -> Option<String> {
    let (verb, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    match verb {
        "quit" if rest.is_empty() => Some("close".to_owned()),
        _ if !has_znodes(names) => None,
        "rmr" => Some(format!("deleteall {rest}")),
        "ls2" => Some(format!("ls -s {rest}")),
        // `-c` changes only how the answer is printed.
        "config"
            if rest
                .split_whitespace()
                .all(|word| word.starts_with('-') && word.len() > 1) =>
        {
            let others = options(rest).into_iter().filter(|option| option != "-c");
            Some(others.fold("config".to_owned(), |line, option| line + " " + &option))
        }
        "set" | "setAcl" | "delete" => {
            let (arguments, version) = rest.rsplit_once(' ')?;
            let version: i32 = version.parse().ok()?;
            arguments
                .trim_start()
                .starts_with('/')
                .then(|| format!("{verb} -v {version} {arguments}"))
        }
        // Any word after the path sets a watch. An unknown word without quotes is more likely a mistake.
        "get" | "ls" | "stat" => {
            let (path, word) = rest.split_once(' ')?;
            (path.starts_with('/') && word.starts_with(['"', '“']))
                .then(|| format!("{verb} -w {path}"))
        }
        _ => None,
    }
}

/// The `open` that stands for zkCli's `connect`. Tutorials give their servers the ports from 2181 on, as `serve` does.
pub(crate) fn opening(address: &str, servers: u16) -> String {
    let port = address
        .rsplit_once(':')
        .and_then(|(_, port)| port.parse::<u16>().ok());
    match port.map(|port| port.saturating_sub(2180)) {
        Some(number) if (1..=servers).contains(&number) && !address.contains(',') => {
            format!("open S{number}")
        }
        Some(_) => "open".to_owned(),
        None => format!("open {address}"),
    }
}

/// The first words of a terminal's lines, the usual ones first.
pub(crate) fn verbs(names: &Names) -> Vec<&'static str> {
    const ZKCLI: &str = "create ls get set stat delete deleteall sync addWatch removewatches getAcl setAcl addauth whoami \
        getEphemerals getAllChildrenNumber config recipe release printwatches";
    let operations = names
        .protocol
        .iter()
        .flat_map(|protocol| protocol.spec().operations);
    let mut verbs: Vec<_> = ZKCLI.split(' ').filter(|_| has_znodes(names)).collect();
    verbs.extend(operations.filter_map(|operation| operation.name.split(' ').next()));
    verbs.dedup();
    verbs.extend([
        "connect", "close", "quit", "history", "redo", "help", "version",
    ]);
    verbs
}

/// The options of a typed line that change how its answer is printed.
pub(crate) fn options(line: &str) -> Vec<String> {
    let unquoted = line.split(['"', '\'']).step_by(2);
    let words = unquoted
        .flat_map(str::split_whitespace)
        .take_while(|word| !word.starts_with('#'));
    let letters = words.filter_map(|word| {
        if word == "ls2" {
            Some("s")
        } else {
            word.strip_prefix('-')
        }
    });
    letters
        .flat_map(str::chars)
        .map(|letter| format!("-{letter}"))
        .collect()
}
