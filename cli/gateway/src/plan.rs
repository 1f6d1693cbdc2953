//! The script that is served: its header with ZooKeeper's usual values filled in, and its steps.

use quorumscope_core::script::{
    self, Command, Error, Errors, Header, Located, Setting, Step, is_invisible,
};
use quorumscope_core::server::Protocol;
use quorumscope_core::sim::Settings;
use thiserror::Error;

/// The timeouts of ZooKeeper's sample configuration, on a local network. Snapshots keep the memory bounded.
const USUAL: [&str; 14] = [
    "tick 2s",
    "session-timeout 10s",
    "init-limit 10",
    "sync-limit 5",
    "finalize-wait 200ms",
    "resend 200ms..60s",
    "snap-count 2000",
    "snapshot-every 2000",
    "snapshot-chunk 1048576",
    "check-quorum on",
    "pre-vote on",
    "latency 500us..1ms",
    "client-latency 200us..400us",
    "storage 1ms",
];

/// The least delays that the simulation allows.
const FAST: [&str; 3] = ["latency 1us", "client-latency 1us", "storage 0ms"];

/// An ensemble, and the steps to run on it in real time.
#[derive(Clone, Debug)]
pub struct Plan {
    pub(crate) header: Header,
    pub(crate) settings: Settings,
    pub(crate) steps: Vec<Located<Step>>,
}

/// Why a script cannot be served.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[non_exhaustive]
pub enum PlanError {
    /// The script cannot be read.
    #[error(transparent)]
    Script(#[from] Errors),
    /// ZooKeeper's service does not run on the protocol.
    #[error("ZooKeeper's clients need `protocol zab` or `protocol raft`, not `protocol {}`", .0.name())]
    NotZooKeeper(Protocol),
    /// The script and the command line disagree.
    #[error("the script says `protocol {}`. Remove that line or the option --protocol", .0.name())]
    OtherProtocol(Protocol),
    /// This line holds the traffic of a program.
    #[error(
        "line {0} holds the traffic of a program, so this is a recording. Replay it with `quorumscope run`"
    )]
    Traffic(u32),
}

impl Plan {
    /// Reads a script, which may be empty. Unless its header says otherwise, three servers run `protocol` or Zab.
    /// With `fast`, messages and disks take no time.
    pub fn read(text: &str, protocol: Option<Protocol>, fast: bool) -> Result<Self, PlanError> {
        let (text, own_line) = with_ensemble(text, protocol.unwrap_or(Protocol::Zab));
        let (mut script, _) = script::read(&text).map_err(|mut errors| {
            for Error { line, .. } in &mut errors.errors {
                *line = own_line(*line);
            }
            errors
        })?;
        let chosen = script.header.protocol;
        if !matches!(chosen, Protocol::Zab | Protocol::Raft) {
            return Err(PlanError::NotZooKeeper(chosen));
        }
        if protocol.is_some_and(|it| it != chosen) {
            return Err(PlanError::OtherProtocol(chosen));
        }
        for step in &mut script.steps {
            step.line = own_line(step.line);
            if is_traffic(&step.value) {
                return Err(PlanError::Traffic(step.line));
            }
        }
        let settings = &mut script.header.settings;
        for text in FAST.iter().filter(|_| fast).chain(&USUAL) {
            let setting: Setting = text.parse().expect("the tables hold valid settings");
            if setting.applies_to(chosen) && settings.iter().all(|it| it.name() != setting.name()) {
                settings.push(setting);
            }
        }
        // The recording starts with this text, so the run must start from it, too.
        let (_, settings) = script::read(&script.header.to_string())?;
        Ok(Self {
            header: script.header,
            settings,
            steps: script.steps,
        })
    }
}

/// Whether a step speaks for a program. Only the program's connection may do that.
pub(crate) fn is_traffic(step: &Step) -> bool {
    matches!(step, Step::Command { command: Command::Program { action, .. }, .. } if !action.is_fault())
}

/// Adds the lines `protocol` and `servers` if they are missing, because the parser judges all other lines by them.
/// The function takes a line of the new text back to the user's.
fn with_ensemble(text: &str, protocol: Protocol) -> (String, impl Fn(u32) -> u32 + use<>) {
    let mut lines: Vec<&str> = text.lines().collect();
    let find = |word: &str| {
        lines.iter().position(|line| {
            let mut words = line.split(|c: char| c.is_whitespace() || is_invisible(c));
            words.find(|it| !it.is_empty()) == Some(word)
        })
    };
    let place = find("quorumscope").map_or(0, |line| line + 1);
    let protocol = format!("protocol {}", protocol.name());
    let missing = [("protocol", protocol.as_str()), ("servers", "servers 3")];
    let missing = missing.into_iter().filter(|it| find(it.0).is_none());
    let added: Vec<&str> = missing.map(|it| it.1).collect();
    let (before, count) = (place as u32, added.len() as u32);
    lines.splice(place..place, added);
    let own_line = move |line: u32| {
        if line <= before {
            line
        } else {
            line.saturating_sub(count).max(before + 1)
        }
    };
    (lines.join("\n"), own_line)
}
