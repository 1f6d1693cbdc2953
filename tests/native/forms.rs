//! Every documented command runs on a cluster, with each of its options and alternatives.

use quorumscope_core::script::{Command, FORMS, Group, Names, execute, parse_command_with};
use quorumscope_core::sim::World;
use quorumscope_core::time::Duration;
use quorumscope_core::view::imperative_of;

use crate::play::play;

const CLIENTS: &str = "client A open S2; client A create /app; client A recipe lock /lock; until client A holds /lock";

/// Each command is possible in at least one of these.
const SITUATIONS: &[&str] = &[
    "servers 3; timeout S1; until S1 committed 1; CLIENTS; add S4; until message AppendEntries; hold MESSAGE",
    "servers 3; timeout S1; until S1 committed 1; CLIENTS; crash S3; pause S2; cut S1 S2; drop all RequestVote",
    "servers 3; timeout S1; until S1 committed 1; reconfigure S1 S2 explicit; wait 200ms",
    "protocol zab; servers 3; until leader; wait 200ms; CLIENTS; program B connect S1 timeout 1s; wait 200ms; until message PING; hold MESSAGE",
    "protocol 2pc",
];

/// What may stand for a word in capitals. Successive words of a line get successive values.
#[rustfmt::skip]
const VALUES: &[(&str, &[&str])] = &[
    ("SERVER", &["S1", "S2", "S3", "S4"]), ("ENDPOINT", &["S1", "S2", "S3", "S4"]), ("CLIENT", &["A", "C", "A", "B"]),
    ("PATH", &["/app"]), ("DATA", &["x"]), ("VERSION", &["0"]), ("ACL", &["world:anyone:r"]), ("COUNT", &["1"]),
    ("NUMBER", &["1"]), ("DURATION", &["1s"]), ("MILLISECONDS", &["500"]), ("SPAN", &["5ms"]), ("OFFSET", &["+5ms"]),
    ("DRIFT", &["5ppm"]), ("BANDWIDTH", &["1MB/s"]), ("QUALITY", &["loss 5%"]), ("KIND", &["AppendEntries"]),
    ("REQUEST", &["commit"]), ("SCHEME", &["digest"]), ("CREDENTIAL", &["name:secret"]), ("RECIPE", &["group /g"]),
    ("OPERATION", &["create"]),
];

/// The commands of `zkCli.sh` that the reference names outside its tables.
#[rustfmt::skip]
const SHELL: &[&str] = &[
    "getAcl [-s] PATH", "setAcl [-v VERSION] [-s] PATH ACL", "setAcl PATH world:anyone:", "getEphemerals [PATH]",
    "addWatch [-m PERSISTENT|PERSISTENT_RECURSIVE|persistent] PATH", "getAllChildrenNumber PATH", "sync PATH",
    "removewatches PATH [-c|-d|-p|-r|-a]", "removewatches PATH -l [-c|-d|-p|-r|-a]", "addauth SCHEME CREDENTIAL",
    "whoami", "config [-w] [-s]", "close", "quit", "create -es PATH", "ls PATH true", "ls -R -w PATH", "set -v0 PATH DATA",
    "get -b|-x PATH", "set -b PATH eA==",
];

/// A usage without its options, and with each option alone.
fn with_options(usage: &str) -> Vec<String> {
    let parts: Vec<_> = usage.split(['[', ']']).collect();
    let line = |chosen| {
        let kept = parts.iter().enumerate();
        let kept = kept.filter(|(place, _)| place % 2 == 0 || *place == chosen);
        kept.map(|(_, part)| *part).collect::<Vec<_>>().join(" ")
    };
    let chosen = (0..parts.len()).filter(|place| *place == 0 || place % 2 == 1);
    chosen.map(line).collect()
}

/// One line for each alternative of `a|b|c ARGUMENT`. Only the last alternative takes the argument.
fn with_alternatives(line: &str) -> Vec<String> {
    let words: Vec<_> = line
        .split_whitespace()
        .filter(|word| *word != "…")
        .collect();
    let Some(place) = words
        .iter()
        .position(|word| word.len() > 1 && word.contains('|'))
    else {
        return vec![words.join(" ")];
    };
    let takes_argument = |word: &str| !["ephemeral", "container", "normal"].contains(&word);
    let line = |word| {
        let rest = &words[place + 1 + usize::from(!takes_argument(word))..];
        let delay = if word == "delay" { &["1s"][..] } else { &[] };
        [&words[..place], &[word], rest, delay].concat().join(" ")
    };
    words[place].split('|').map(line).collect()
}

fn filled(line: &str, world: &World, first: usize) -> String {
    let mut used = 0;
    let held = world.network().flying().max_by_key(|message| message.held);
    let free = world.network().flying().find(|message| !message.held);
    let words = line
        .split(' ')
        .map(|word| match VALUES.iter().find(|(name, _)| *name == word) {
            Some((_, values)) => {
                used += usize::from(values.len() > 1);
                values[(first + used) % values.len()].to_owned()
            }
            None if word == "MESSAGE" => {
                [held, free][first % 2].map_or("m0".into(), |message| message.id.to_string())
            }
            None => word.to_owned(),
        });
    words.collect::<Vec<_>>().join(" ")
}

fn situation(script: &str) -> World {
    let script = script.replace("CLIENTS", CLIENTS);
    let mut world = play(script.trim_end_matches("; hold MESSAGE"))
        .0
        .world()
        .clone();
    if script.ends_with("hold MESSAGE") {
        run(&mut world, "hold MESSAGE", 0).unwrap();
        while world.network().flying().all(|message| message.held) {
            world
                .step_until(world.now() + Duration::from_secs(1))
                .unwrap();
        }
    }
    world
}

fn run(world: &mut World, line: &str, first: usize) -> Result<(), String> {
    let line = filled(line, world, first);
    let names = Names::for_grammar(world.settings().protocol);
    let command = parse_command_with(&line, &names).map_err(|error| format!("{line}: {error}"))?;
    let done = execute(world, &command).map_err(|error| format!("{line}: {error}"))?;
    // Only a real program's commands and those of a comparison are quoted in the language.
    let words = imperative_of(&done);
    let may_be_quoted = matches!(done, Command::Program { .. } | Command::OfRun { .. });
    assert!(may_be_quoted || !words.contains('`'), "{line}: {words}");
    Ok(())
}

#[test]
fn every_form_of_a_command_runs_on_a_cluster() {
    let worlds: Vec<_> = SITUATIONS.iter().copied().map(situation).collect();
    let commands = FORMS
        .iter()
        .filter(|form| ![Group::Header, Group::Time, Group::Lesson].contains(&form.group));
    // The brackets of a multi are no option, a file must name its own server, and a change of the ensemble needs one of its options.
    let usages = commands.map(|form| match form.usage {
        usage if usage.contains("[ ") => form.example.replace('[', "(").replace(']', ")"),
        usage if usage.starts_with("configure ") => "configure S1 voters S1 [observers S2]".to_owned(),
        usage => usage.replace("reconfig [joining SERVER …] [observing SERVER …] [leaving SERVER …] [members SERVER …]", "reconfig joining|observing|leaving|members SERVER"),
    });
    let usages = usages.chain(SHELL.iter().map(ToString::to_string));
    let lines: Vec<_> = usages
        .flat_map(|usage| with_options(&usage))
        .flat_map(|line| with_alternatives(&line))
        .collect();
    assert!(lines.len() > 200, "{}", lines.len());
    let refused = lines.iter().filter_map(|line| {
        let line = line.replace('(', "[").replace(')', "]");
        let mut errors = Vec::new();
        for (world, first) in worlds
            .iter()
            .flat_map(|world| (0..4).map(move |first| (world, first)))
        {
            let mut world = world.clone();
            match run(&mut world, &line, first) {
                Ok(()) => {
                    // A request that its server cannot handle would panic only when it arrives.
                    world.run_until(world.now() + Duration::from_millis(100));
                    return None;
                }
                Err(error) => errors.push(error),
            }
        }
        errors.dedup();
        Some(errors)
    });
    assert_eq!(refused.collect::<Vec<_>>(), Vec::<Vec<String>>::new());
}
