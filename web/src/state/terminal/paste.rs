//! Finds the commands in a text that was copied from a tutorial.

use quorumscope_core::script::is_invisible;

use crate::input::lines;

/// How many lines may wait at one prompt.
pub(crate) const MAX_LINES: usize = 200;

/// The commands of a text. If some lines have a prompt, the others are output or prose.
pub(crate) fn commands(text: &str) -> Vec<String> {
    let is_comment = |line: &str| ["#", "//", "```"].iter().any(|mark| line.starts_with(mark));
    let lines: Vec<_> = lines::split(text)
        .map(|line| line.trim_start_matches(is_blank).trim_end())
        .filter(|line| !line.is_empty() && !is_comment(line))
        .collect();
    // Beside zkCli's prompts, `$` marks the commands of the operating system.
    let prompts: [fn(&str) -> Option<&str>; 2] = [after_prompt, |line| {
        line.strip_prefix('$')?.strip_prefix(is_blank)
    }];
    let is_used = |strip: &fn(&str) -> Option<&str>| lines.iter().any(|line| strip(line).is_some());
    let Some(strip) = prompts.into_iter().find(is_used) else {
        return lines.into_iter().map(str::to_owned).collect();
    };
    let mut commands: Vec<String> = Vec::new();
    for (place, line) in lines.iter().enumerate() {
        let command = strip(line).unwrap_or_default().trim_start_matches(is_blank);
        // zkCli prints an event behind a prompt that is waiting.
        let is_event = command.starts_with("WATCHER:") || command.starts_with("WatchedEvent ");
        if command.is_empty() || is_comment(command) || is_event {
            continue;
        }
        // A prompt after `quit` shows that the author has started zkCli again.
        if commands.last().is_some_and(|last| last == "quit") && !command.starts_with("connect") {
            commands.push("connect".to_owned());
        }
        // Books wrap a long line before its data. The output of a write never begins with a quote.
        let is_write = matches!(command.split_once(is_blank), Some(("create" | "set", _)));
        let lacks_data = is_write
            && command
                .rsplit(is_blank)
                .next()
                .is_some_and(|last| last.starts_with('/'));
        commands.push(match lines.get(place + 1) {
            Some(data) if lacks_data && data.starts_with(['"', '“']) => {
                format!("{command} {data}")
            }
            _ => command.to_owned(),
        });
    }
    commands
}

fn is_blank(character: char) -> bool {
    character.is_whitespace() || is_invisible(character)
}

/// The text after a prompt of zkCli, or after one of ours, such as `A>`.
fn after_prompt(line: &str) -> Option<&str> {
    if line.starts_with("[zk:") || line.starts_with("[zkshell:") {
        // An IPv6 address before the connection's state has brackets of its own.
        let (prompt, rest) = line.split_once(']')?;
        return if prompt[1..].contains('[') {
            Some(rest.split_once(']')?.1)
        } else {
            Some(rest)
        };
    }
    line.strip_prefix(|first: char| first.is_ascii_uppercase())?
        .strip_prefix('>')
}
