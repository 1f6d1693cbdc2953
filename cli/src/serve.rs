//! `serve`: the ensemble in real time, for real ZooKeeper clients.

use std::fs::{self, OpenOptions};
use std::io::stdin;
use std::net::{IpAddr, Ipv4Addr};
use std::path::{Path, PathBuf};
use std::thread;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use quorumscope_core::server::Protocol;
use quorumscope_gateway::{Gateway, Handle, Notice, Plan, PlanError};

use crate::{Verdict, control, print_line, source};

#[derive(clap::Args, Debug)]
pub(crate) struct Serve {
    /// A script: its header describes the ensemble, and its steps run in real time. - is the standard input.
    file: Option<String>,
    /// The port of S1. Server n listens on this port + n - 1; with 0, each server takes any free port.
    #[arg(long, default_value_t = 2181)]
    port: u16,
    /// The address to listen on. Anyone who can reach it can read and change every znode.
    #[arg(long, value_name = "ADDRESS", default_value_t = Ipv4Addr::LOCALHOST.into())]
    bind: IpAddr,
    /// The protocol that the servers run; zab if neither this option nor the script names one.
    #[arg(long, value_parser = protocol())]
    protocol: Option<Protocol>,
    /// Let messages and disks take no time, unless the script sets their delays.
    #[arg(long)]
    fast: bool,
    /// Write the run to this file when it stops. The recording replays without the programs.
    #[arg(long, value_name = "RECORDING")]
    save: Option<PathBuf>,
    /// Run the lines of the standard input, such as "crash leader", and stop at its end.
    #[arg(long)]
    console: bool,
    #[command(flatten)]
    control: control::Options,
}

fn protocol() -> impl TypedValueParser<Value = Protocol> {
    PossibleValuesParser::new(["zab", "raft"]).map(|name| {
        let known = Protocol::NAMES.into_iter().find(|it| it.0 == name);
        known.expect("both names are those of protocols").1
    })
}

pub(crate) fn serve(task: &Serve) -> Verdict {
    try_serve(task).unwrap_or_else(|error| {
        eprintln!("{error}");
        Verdict::Unusable
    })
}

fn try_serve(task: &Serve) -> Result<Verdict, String> {
    let (name, text) = match &task.file {
        Some(file) => source::read(file)?,
        None => ("", String::new()),
    };
    let plan = Plan::read(&text, task.protocol, task.fast).map_err(|error| place(name, &error))?;
    let gateway = Gateway::start(plan, task.bind, task.port).map_err(|error| error.to_string())?;
    let addresses = control::start(&task.control, &gateway, task.port == 0)?;
    if let Some(path) = &task.save {
        // A path that cannot be written must not show only after an hour's work.
        let opened = OpenOptions::new().append(true).create(true).open(path);
        opened.map_err(|error| cannot_save(path, &error))?;
    }
    (gateway.stop_on_signals()).map_err(|error| error.to_string())?;
    print_line(&format!("Connect to {}", gateway.connection_string()));
    print_line(
        "This ensemble is simulated, for teaching and tests, and keeps no data. Ctrl-C stops it.",
    );
    for line in addresses {
        // The console's output has one line for each line of its input.
        if task.console {
            eprintln!("{line}");
        } else {
            print_line(&line);
        }
    }
    if task.console {
        let handle = gateway.handle();
        thread::spawn(move || console(&handle));
    }
    let outcome = gateway.wait(|notice| match notice {
        Notice::Info(text) => print_line(&text),
        Notice::Warning(text) => eprintln!("warning: {text}"),
        Notice::Failure { line: None, text } => eprintln!("{text}"),
        Notice::Failure {
            line: Some(line),
            text,
        } => eprintln!("{name}:{line}: {text}"),
        _ => {}
    });
    let outcome = outcome.map_err(|error| error.to_string())?;
    if let Some(path) = &task.save {
        fs::write(path, &outcome.recording).map_err(|error| cannot_save(path, &error))?;
        print_line(&format!("Saved the recording to {}", path.display()));
    }
    if task.file.is_some() && !task.console {
        print_line(if outcome.has_failed {
            "The run has failed, at the lines above."
        } else {
            "Nothing has failed."
        });
    }
    Ok(if outcome.has_failed {
        Verdict::Violated
    } else {
        Verdict::Held
    })
}

/// Answers each line with one line, so that a test can drive the console through pipes.
fn console(handle: &Handle) {
    for line in stdin().lines().map_while(Result::ok) {
        print_line(&match handle.run(&line) {
            Ok(done) => format!("ok: {done}"),
            Err(error) => format!("error: {error}"),
        });
    }
    handle.stop();
}

fn cannot_save(path: &Path, error: &std::io::Error) -> String {
    format!("cannot save the recording to {}: {error}", path.display())
}

fn place(name: &str, error: &PlanError) -> String {
    let PlanError::Script(errors) = error else {
        return format!("{name}: {error}");
    };
    let lines = errors.errors.iter();
    let lines = lines.map(|it| format!("{name}:{}:{}: {}", it.line, it.column, it.problem));
    lines.collect::<Vec<_>>().join("\n")
}
