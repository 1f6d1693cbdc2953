//! Every value of the language as text that parses to the same value.

mod call;
pub(super) mod operation;
pub(super) mod program;

use std::fmt::{Display, Formatter, Result};

use super::ast::command::{
    ClientAction, Command, Disk, EndpointRef, FollowerFault, Quality, ServerRef, Split, Timers,
};
use super::ast::condition::{Comparison, Condition, EVENTS, Fact, name_of};
use super::ast::{Choice, Header, NamedSubject, Script, Step};
use super::parse::lexer::{Path, Quoted};
use super::{ClientState, Counter, ServerState};
use crate::contract::gated;
use crate::raft::Transition;
use crate::sim::Lie;
use crate::zookeeper::ErrorCode;

impl Header {
    /// How many lines `Display` writes.
    pub(super) fn line_count(&self) -> u32 {
        let optional = usize::from(self.behaviour.is_some());
        (4 + optional + self.settings.len() + self.rules_off.len()) as u32
    }
}

impl Display for Header {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        writeln!(f, "quorumscope {}", self.format)?;
        writeln!(f, "protocol {}", self.protocol)?;
        writeln!(f, "servers {}", self.servers)?;
        writeln!(f, "seed {}", self.seed)?;
        if let Some(behaviour) = self.behaviour {
            writeln!(f, "behaviour {behaviour}")?;
        }
        for setting in &self.settings {
            writeln!(f, "{}", setting.line())?;
        }
        for rule in &self.rules_off {
            writeln!(f, "off {rule}")?;
        }
        Ok(())
    }
}

impl Display for Script {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        self.header.fmt(f)?;
        if !self.steps.is_empty() {
            f.write_str("\n")?;
        }
        for step in &self.steps {
            writeln!(f, "{}", step.value)?;
        }
        Ok(())
    }
}

impl Display for Step {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Command { at: None, command } => command.fmt(f),
            Self::Command {
                at: Some(at),
                command,
            } => write!(f, "at {at} {command}"),
            Self::Wait(duration) => write!(f, "wait {duration}"),
            Self::Until { condition, within } => {
                write!(f, "until {condition}")?;
                option(f, " within ", *within)
            }
            Self::Expect(condition) => write!(f, "expect {condition}"),
            Self::ExpectRefused(command) => write!(f, "expect refused {command}"),
            Self::ExpectViolated(invariant) => write!(f, "expect violated {invariant}"),
            Self::Title(text) => write!(f, "title {}", Quoted(text)),
            Self::About(NamedSubject::Client(client)) => write!(f, "about client {client}"),
            Self::About(subject) => {
                let named = NamedSubject::WORDS.iter().find(|(_, own)| own == subject);
                write!(f, "about {}", named.map_or("", |(word, _)| word))
            }
            Self::Say(text) => write!(f, "say {}", Quoted(text)),
            Self::Pause(None) => f.write_str("pause"),
            Self::Pause(Some(text)) => write!(f, "pause {}", Quoted(text)),
            Self::Ask { question, choices } => {
                write!(f, "ask {}", Quoted(question))?;
                choices.iter().try_for_each(|choice| write!(f, " {choice}"))
            }
            Self::End { at, digest } => {
                write!(f, "end {at}")?;
                option(f, " digest ", *digest)
            }
        }
    }
}

impl Display for Choice {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "choice {} ", Quoted(&self.text))?;
        match self.mark() {
            Some(true) => f.write_str("right"),
            Some(false) => f.write_str("wrong"),
            None => write!(f, "if {}", self.right),
        }
    }
}

impl Display for ServerRef {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Id(server) => server.fmt(f),
            Self::Leader => f.write_str("leader"),
        }
    }
}

impl Display for EndpointRef {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Server(server) => server.fmt(f),
            Self::Client(client) => client.fmt(f),
        }
    }
}

impl Display for Command {
    #[expect(clippy::too_many_lines, reason = "a line for each command")]
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Crash { server, keep } => {
                write!(f, "crash {server}")?;
                option(f, " keep ", *keep)
            }
            Self::Restart { server } => write!(f, "restart {server}"),
            Self::RestartAll => f.write_str("restart all"),
            Self::Split(split) => write!(f, "partition {}", Split::WORDS[*split as usize].0),
            Self::ToFollower(fault) => f.write_str(match fault {
                FollowerFault::Crash => "crash follower",
                FollowerFault::Pause => "pause follower",
                FollowerFault::Isolate => "isolate follower",
            }),
            Self::Pause { endpoint } => write!(f, "pause {endpoint}"),
            Self::Resume { endpoint } => write!(f, "resume {endpoint}"),
            Self::TimeOut { server } => write!(f, "timeout {server}"),
            Self::Snapshot { server } => write!(f, "snapshot {server}"),
            Self::Transfer { from, to } => write!(f, "transfer {from} -> {to}"),
            Self::ForgetLeader { server } => write!(f, "forget leader {server}"),
            Self::Priority { server, priority } => write!(f, "priority {server} {priority}"),
            Self::Isolate { endpoint } => write!(f, "isolate {endpoint}"),
            Self::Cut { from, to, both } => write!(f, "cut {from}{}{to}", way(*both)),
            Self::Heal { from, to, both } => write!(f, "heal {from}{}{to}", way(*both)),
            Self::HealEndpoint { endpoint } => write!(f, "heal {endpoint}"),
            Self::HealAll => f.write_str("heal all"),
            Self::Partition { groups } => partition(f, groups),
            Self::Wipe { server } => write!(f, "wipe {server}"),
            Self::Add { server } => write!(f, "add {server}"),
            Self::Configure {
                server,
                voters,
                observers,
            } => {
                write!(f, "configure {server} voters")?;
                members(f, voters)?;
                if !observers.is_empty() {
                    f.write_str(" observers")?;
                    members(f, observers)?;
                }
                Ok(())
            }
            Self::Reconfigure {
                voters,
                learners,
                transition,
                via,
            } => {
                f.write_str("reconfigure")?;
                members(f, voters)?;
                if !learners.is_empty() {
                    f.write_str(" learner")?;
                    members(f, learners)?;
                }
                f.write_str(match transition {
                    Transition::AsNeeded => "",
                    Transition::Joint => " joint",
                    Transition::Explicit => " explicit",
                })?;
                option(f, " via ", *via)
            }
            Self::LeaveJoint { via } => {
                f.write_str("leave joint")?;
                option(f, " via ", *via)
            }
            Self::Disk { server, disk } => match disk {
                Disk::Latency(latency) => write!(f, "disk {server} {latency}"),
                Disk::Bandwidth(bandwidth) => write!(f, "disk {server} bandwidth {bandwidth}"),
                Disk::Full => write!(f, "disk {server} full"),
                Disk::Ok => write!(f, "disk {server} ok"),
            },
            Self::Clock {
                server,
                offset,
                drift_ppm,
            } => {
                write!(f, "clock {server}")?;
                option(f, " ", *offset)?;
                option(f, " drift ", drift_ppm.map(|ppm| format!("{ppm}ppm")))
            }
            Self::Link {
                from,
                to,
                both,
                quality,
            } => write!(f, "link {from}{}{to} {quality}", way(*both)),
            Self::Network { quality } => write!(f, "network {quality}"),
            Self::Drop { message } => write!(f, "drop {message}"),
            Self::Hold { message } => write!(f, "hold {message}"),
            Self::Release { message } => write!(f, "release {message}"),
            Self::Delay { message, by } => write!(f, "delay {message} {by}"),
            Self::Duplicate { message } => write!(f, "duplicate {message}"),
            Self::Deliver { message } => write!(f, "deliver {message}"),
            Self::OfRun { protocol, command } => write!(f, "{} {command}", protocol.name()),
            Self::Timers(Timers::Spread) => f.write_str("spread timers"),
            Self::Timers(Timers::Align) => f.write_str("align timers"),
            Self::Call { client, call } => write!(f, "client {client} {call}"),
            Self::DropKind {
                kind,
                ends,
                lasting,
            } => {
                write!(f, "drop {}{kind}", if *lasting { "all " } else { "" })?;
                option(f, " ", ends.map(|(from, to)| format!("{from} -> {to}")))
            }
            Self::DropNone => f.write_str("drop none"),
            Self::Lie { server, lie } => write!(f, "lie {server} {}", name_of(&Lie::WORDS, *lie)),
            Self::CopyZnode { server, path } => write!(f, "snapshot {server} copy {}", Path(path)),
            Self::Load { rate } => write!(f, "load {rate}"),
            Self::ClientLatency { client, latency } => {
                let (latency, normal) = (*latency, Quality::default());
                write!(f, "link {client} {}", Quality { latency, ..normal })
            }
            Self::ListAll {
                client,
                path,
                watch,
            } => {
                write!(
                    f,
                    "client {client} ls -R {}{}",
                    if *watch { "-w " } else { "" },
                    Path(path)
                )
            }
            Self::RemoveWatchesLocally { client, path, kind } => {
                let option = kind.option();
                write!(
                    f,
                    "client {client} removewatches {option} -l {}",
                    Path(path)
                )
            }
            Self::DeleteAll { client, path } => {
                write!(f, "client {client} deleteall {}", Path(path))
            }
            Self::Program { client, action } => {
                gated!("zab", write!(f, "program {client} {action}"))
            }
            Self::DirectWrite { server } => write!(f, "request {server}"),
            Self::NamedWrite { server, assignment } => write!(f, "request {server} {assignment:#}"),
            Self::Request { who, name } => write!(f, "request {who} {name}"),
            Self::Client { client, action } => write!(f, "client {client}{action}"),
        }
    }
}

/// What stands between the ends of a link.
fn way(both: bool) -> &'static str {
    if both { " " } else { " -> " }
}

fn members(f: &mut Formatter<'_>, servers: &[ServerRef]) -> Result {
    servers.iter().try_for_each(|server| write!(f, " {server}"))
}

fn partition(f: &mut Formatter<'_>, groups: &[Vec<EndpointRef>]) -> Result {
    f.write_str("partition")?;
    for (position, group) in groups.iter().enumerate() {
        if position > 0 {
            f.write_str(" |")?;
        }
        for member in group {
            write!(f, " {member}")?;
        }
    }
    Ok(())
}

impl Display for Quality {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        if *self == Self::default() {
            return f.write_str("normal");
        }
        let parts = [
            self.latency.map(|latency| format!("latency {latency}")),
            self.loss.map(|loss| format!("loss {loss}")),
            self.duplicate
                .map(|duplicate| format!("duplicate {duplicate}")),
            self.reorder.map(|reorder| format!("reorder {reorder}")),
            self.bandwidth
                .map(|bandwidth| format!("bandwidth {bandwidth}")),
        ];
        let parts: Vec<String> = parts.into_iter().flatten().collect();
        f.write_str(&parts.join(" "))
    }
}

/// What follows `client A`, with the space before it; opening without a wish is nothing.
impl Display for ClientAction {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Open {
                server: None,
                timeout: None,
                read_only: false,
            } => Ok(()),
            _ => write!(f, " {}", self.words()),
        }
    }
}

impl ClientAction {
    /// The words that follow the client's name.
    pub(crate) fn words(&self) -> impl Display {
        std::fmt::from_fn(move |f| match self {
            Self::Open {
                server,
                timeout,
                read_only,
            } => {
                f.write_str("open")?;
                option(f, " ", *server)?;
                option(f, " timeout ", *timeout)?;
                f.write_str(if *read_only { " read-only" } else { "" })
            }
            Self::Close => f.write_str("close"),
            Self::Kill => f.write_str("kill"),
            Self::Connect { server } => write!(f, "connect {server}"),
            Self::Servers(servers) => {
                f.write_str("servers")?;
                members(f, servers)
            }
            Self::TakeOver { of } => write!(f, "takeover {of}"),
            Self::Request(operation) => write!(f, "{operation}"),
            Self::Recipe(recipe) => write!(f, "recipe {recipe}"),
            Self::Release { path } => write!(f, "release {}", Path(path)),
        })
    }
}

impl Display for Condition {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Is(fact) => fact.fmt(f),
            Self::Not(inner) => {
                f.write_str("not ")?;
                part(f, inner, matches!(**inner, Self::Is(_)))
            }
            Self::All(parts) => joined(f, parts, " and ", |it| {
                !matches!(it, Self::All(_) | Self::Any(_))
            }),
            Self::Any(parts) => joined(f, parts, " or ", |it| !matches!(it, Self::Any(_))),
            Self::For(inner, span) => {
                part(f, inner, matches!(**inner, Self::Is(_) | Self::Not(_)))?;
                write!(f, " for {span}")
            }
        }
    }
}

/// A part of a condition, in brackets unless it can stand alone.
fn part(f: &mut Formatter<'_>, condition: &Condition, alone: bool) -> Result {
    if alone {
        return condition.fmt(f);
    }
    write!(f, "({condition})")
}

fn joined(
    f: &mut Formatter<'_>,
    parts: &[Condition],
    word: &str,
    alone: fn(&Condition) -> bool,
) -> Result {
    for (position, condition) in parts.iter().enumerate() {
        f.write_str(if position > 0 { word } else { "" })?;
        part(f, condition, alone(condition))?;
    }
    Ok(())
}

impl Display for Fact {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Leader => f.write_str("leader"),
            Self::NoLeader => f.write_str("no leader"),
            Self::CaughtUp => f.write_str("caught up"),
            Self::AllUp => f.write_str("all up"),
            Self::Constant(value) => value.fmt(f),
            Self::Quorum => f.write_str("quorum"),
            Self::Server { server, state } => write!(f, "{server} {state}"),
            Self::Service {
                client: Some(client),
                call,
            } => write!(f, "client {client} {call}"),
            Self::Service { client: None, call } => write!(f, "{call}"),
            Self::System { who, state } => write!(f, "{who} {state}"),
            Self::Count {
                server,
                counter,
                comparison,
                value,
            } => {
                write!(f, "{server} {counter} ")?;
                if *comparison != Comparison::AtLeast {
                    write!(f, "{comparison} ")?;
                }
                value.fmt(f)
            }
            Self::Client { client, state } => write!(f, "client {client} {state}"),
            Self::At { client, server } => write!(f, "client {client} at {server}"),
            Self::Notified {
                client,
                path,
                event,
            } => {
                write!(f, "client {client} notified")?;
                option(f, " ", path.as_deref().map(Path))?;
                option(f, " ", event.map(|event| name_of(&EVENTS, event)))
            }
            Self::Holds { client, path } => write!(f, "client {client} holds {}", Path(path)),
            Self::Caches { client, path, data } => {
                write!(f, "client {client} caches {}", Path(path))?;
                option(f, " = ", data.as_deref().map(Quoted))
            }
            Self::Read { client, path, data } => {
                write!(f, "client {client} read {} = {}", Path(path), Quoted(data))
            }
            Self::Entry {
                server,
                index,
                counter,
                comparison,
                value,
            } => {
                write!(f, "{server} entry {index} {counter}")?;
                option(
                    f,
                    " ",
                    Some(comparison).filter(|it| **it != Comparison::Equal),
                )?;
                write!(f, " {value}")
            }
            Self::Voted { server, candidate } => {
                write!(f, "{server} voted")?;
                option(f, " ", *candidate)
            }
            Self::Chosen(value) => {
                f.write_str("chosen")?;
                option(f, " ", *value)
            }
            Self::Violated(invariant) => write!(f, "violated {invariant}"),
            Self::Answered { client, error } => {
                let error = error.map_or("ok", ErrorCode::name);
                write!(f, "client {client} answered {error}")
            }
            Self::Znode { path, data, server } => {
                write!(f, "znode {}", Path(path))?;
                option(f, " = ", data.as_deref().map(Quoted))?;
                option(f, " on ", *server)
            }
            Self::Message { kind, ends } => {
                write!(f, "message {kind}")?;
                match ends {
                    Some((from, to)) => write!(f, " {from} -> {to}"),
                    None => Ok(()),
                }
            }
        }
    }
}

/// Writes the words of types whose variants are words.
macro_rules! words {
    ($($name:ident),*) => {$(
        impl Display for $name {
            fn fmt(&self, f: &mut Formatter<'_>) -> Result {
                f.write_str(name_of(&Self::ALL, *self))
            }
        }
    )*};
}
words!(ServerState, ClientState, Counter, Comparison);

/// Writes a part that may be missing, after its word.
pub(super) fn option(f: &mut Formatter<'_>, word: &str, part: Option<impl Display>) -> Result {
    match part {
        Some(part) => write!(f, "{word}{part}"),
        None => Ok(()),
    }
}
