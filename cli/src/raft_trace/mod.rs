//! Writes a simulated run of Raft in the format of `docs/reference/raft-traces.md`.
//!
//! The writer replays the run, and looks at the world after each event. So an ordinary run pays nothing for it.

mod fields;
mod replies;

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::fmt::{Arguments, Write};

use quorumscope_core::history::Timed;
use quorumscope_core::ids::{Endpoint, MessageId, ServerId};
use quorumscope_core::machine::{PeerMessage, Protocol};
use quorumscope_core::raft::{self, CampaignFact, Index, MessageKind, RaftFact};
use quorumscope_core::script::{Command, Header, execute};
use quorumscope_core::sim::{Body, Fact, World, WorldFact};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::zookeeper;
use quorumscope_fuzz::{Options, record_for_trace};
use quorumscope_trace::{MAX_BYTES, MAX_LINES, MAX_SERVERS};
use serde_json::json;

use replies::{Addressed, Replies};

type Message = raft::Message<zookeeper::Command>;
type Replica = raft::Replica<zookeeper::Command>;

const FIXED_VOTERS: &str = "a trace has fixed voters";

/// Why the format cannot describe a run with this command, if it cannot.
const fn objection(command: &Command) -> Option<&'static str> {
    match command {
        Command::Add { .. } | Command::Reconfigure { .. } => Some(FIXED_VOTERS),
        Command::Wipe { .. } => Some("the servers of a trace keep their disks"),
        Command::Lie { .. } => Some("the servers of a trace do not lie"),
        _ => None,
    }
}

/// The trace of a random run. The error says why the format cannot describe a run with these options.
///
/// # Panics
/// If a name in [`Options::off`] is no rule's.
pub fn trace_seed(seed: u64, options: &Options) -> Result<String, String> {
    let (recording, halt) = record_for_trace(seed, options, |command| objection(command).is_none());
    // A run halts at a violation, which the messages may show only later.
    let end = halt + Duration::from_millis(500);
    write(&recording.header, &recording.commands, end)
}

/// The trace of a run up to `end`. The error says why the format cannot describe the run.
pub(crate) fn write(header: &Header, commands: &[Timed], end: Time) -> Result<String, String> {
    let settings = header.world().map_err(|error| error.to_string())?;
    if !matches!(settings.protocol, Protocol::Raft) {
        let name = settings.protocol.name();
        return Err(format!(
            "a trace needs `protocol raft`, but this script has `protocol {name}`"
        ));
    } else if !settings.given.is_empty() {
        return Err("a trace begins with empty logs, but this script has `given` lines".into());
    } else if usize::from(settings.servers) > MAX_SERVERS {
        return Err(format!("a trace has at most {MAX_SERVERS} servers"));
    }
    let servers = json!((1..=settings.servers).collect::<Vec<_>>());
    let mut writer = Writer::default();
    let _ = writeln!(
        writer.lines.text,
        r#"{{"raft_trace":1,"servers":{servers}}}"#
    );
    let mut world = World::new(settings);
    writer.after_command(&mut world)?;
    for Timed { at, command } in commands {
        writer.run_until(&mut world, *at)?;
        if let Some(reason) = objection(command) {
            return Err(format!("{reason}, but this run has `{command}` at {at}"));
        }
        execute(&mut world, command).map_err(|error| error.to_string())?;
        writer.after_command(&mut world)?;
    }
    writer.run_until(&mut world, end)?;
    Ok(writer.lines.text)
}

#[derive(Default)]
struct Lines {
    text: String,
    events: usize,
}

impl Lines {
    fn push(&mut self, world: &World, event: &str, fields: Arguments<'_>) {
        let micros = world.now().since(Time::ZERO).as_micros();
        let _ = writeln!(self.text, r#"{{"t":{micros},"e":"{event}",{fields}}}"#);
        self.events += 1;
    }
}

/// What the trace has said of a server since its last start.
#[derive(Default)]
struct Running {
    state: String,
    applied: u64,
    replies: Replies,
}

#[derive(Default)]
struct Writer {
    lines: Lines,
    running: HashMap<ServerId, Running>,
    cuts: BTreeSet<(u16, u16)>,
    /// Each message's id in the trace. A duplicate has the id of its original.
    sent: HashMap<MessageId, (u64, MessageKind)>,
    /// The number of the first message that the writer has not seen.
    next_message: u64,
    values: fields::Values,
}

impl Writer {
    fn run_until(&mut self, world: &mut World, end: Time) -> Result<(), String> {
        while world.step_until(end).is_some() {
            let stepped = world.touched().map(|touched| touched.server);
            if let Some(message) = world.arrived()
                && let (Endpoint::Server(from), Endpoint::Server(to)) = (message.from, message.to)
                && let Some((id, kind)) = self.sent.remove(&message.id)
                && let Some(receiver) = self.running.get_mut(&to)
            {
                self.lines.push(world, "recv", format_args!(r#""id":{id}"#));
                receiver.replies.arrive(id, from, kind, stepped == Some(to));
            }
            self.after_event(world, stepped)?;
        }
        Ok(())
    }

    fn after_command(&mut self, world: &mut World) -> Result<(), String> {
        let cuts = world.network().cuts().filter_map(|ends| match ends {
            (Endpoint::Server(from), Endpoint::Server(to)) => Some((from.number(), to.number())),
            _ => None,
        });
        let before = std::mem::replace(&mut self.cuts, cuts.collect());
        for link @ (from, to) in before.symmetric_difference(&self.cuts) {
            let up = before.contains(link);
            self.lines.push(
                world,
                "link",
                format_args!(r#""from":{from},"to":{to},"up":{up}"#),
            );
        }
        self.after_event(world, (1..=world.servers()).map(ServerId::new))
    }

    fn after_event(
        &mut self,
        world: &mut World,
        servers: impl IntoIterator<Item = ServerId>,
    ) -> Result<(), String> {
        for record in world.take_records() {
            if let Fact::World(WorldFact::MessageDoubled { message, .. }) = record.fact {
                let (copy, original) = (
                    MessageId::new(self.next_message),
                    self.sent.get(&message).copied(),
                );
                self.sent.extend(original.map(|original| (copy, original)));
                self.next_message += 1;
            } else if let Fact::Raft(RaftFact::Campaign(
                CampaignFact::Ignored { candidate, .. }
                | CampaignFact::IgnoredOutsider { candidate },
            )) = record.fact
                && let Some(Endpoint::Server(voter)) = record.who
            {
                self.running
                    .entry(voter)
                    .or_default()
                    .replies
                    .ignore(candidate);
            }
        }
        for server in servers {
            self.look_at(world, server)?;
        }
        self.next_message = world.network().next_message().number();
        if self.lines.events >= MAX_LINES || self.lines.text.len() as u64 > MAX_BYTES {
            return Err(format!(
                "the trace becomes too long to read at {}. Stop earlier with --until",
                world.now()
            ));
        }
        Ok(())
    }

    fn look_at(&mut self, world: &World, id: ServerId) -> Result<(), String> {
        let node = format_args!(r#""node":{}"#, id.number());
        let server = world
            .server(id)
            .and_then(|server| Some((server.raft()?, server.applied())));
        let Some((replica, applied)) = server else {
            if self.running.remove(&id).is_some() {
                self.lines.push(world, "crash", node);
            }
            return Ok(());
        };
        if replica.configured_at() > replica.log().base().index {
            return Err(format!(
                "{FIXED_VOTERS}, but {id} changes the members at {}",
                world.now()
            ));
        }
        let running = self.running.entry(id).or_insert_with(|| {
            self.lines.push(world, "start", node);
            Running {
                applied,
                ..Running::default()
            }
        });
        let state = fields::of_state(replica);
        if state != running.state {
            self.lines
                .push(world, "state", format_args!("{node},{state}"));
            running.state = state;
        }
        for index in std::mem::replace(&mut running.applied, applied) + 1..=applied {
            // An entry that a snapshot has replaced within this step has no value to report.
            if let Some(entry) = replica.log().get(Index::new(index)) {
                let value = json!(entry.content.to_string());
                self.lines.push(
                    world,
                    "apply",
                    format_args!(r#"{node},"index":{index},"value":{value}"#),
                );
            }
        }
        self.write_sends(world, replica)
    }

    fn write_sends(&mut self, world: &World, replica: &Replica) -> Result<(), String> {
        let from = replica.id();
        let new = (self.next_message..world.network().next_message().number())
            .filter_map(|number| world.network().message(MessageId::new(number)))
            .filter(|flight| flight.from == from.into());
        let (ids, sent): (Vec<_>, Vec<Addressed>) = new
            .filter_map(|flight| match (flight.to, &flight.body) {
                (Endpoint::Server(to), Body::Peer(PeerMessage::Raft(message, _))) => {
                    Some((flight.id, (to, message.clone())))
                }
                _ => None,
            })
            .unzip();
        let replies = &mut self.running.entry(from).or_default().replies;
        let mut replies = VecDeque::from(replies.after_step(replica, world.now(), &sent));
        let mut id = 0;
        for (place, addressed @ (to, message)) in sent.iter().enumerate() {
            // The network launches a duplicate right beside its original.
            let is_repeat = sent[..place].last() == Some(addressed);
            let is_reply = replies.front().is_some_and(|(reply, _)| reply == addressed)
                && (!is_repeat || has_spare_request(&replies, &sent[place..]));
            let request = is_reply.then(|| replies.pop_front()).flatten();
            let request = request.map(|(_, request)| request);
            if is_reply || !is_repeat {
                id = ids[place].number();
                let fields = fields::of_message(message, request, &mut self.values)
                    .ok_or_else(|| format!("the request that m{id} answers is unknown"))?;
                let (from, to) = (from.number(), to.number());
                self.lines.push(
                    world,
                    "send",
                    format_args!(r#""id":{id},"from":{from},"to":{to},{fields}"#),
                );
            }
            self.sent.insert(ids[place], (id, message.kind()));
        }
        Ok(())
    }
}

/// Whether a request is left for the first of these messages, if each equal reply that follows another message gets one.
fn has_spare_request(replies: &VecDeque<(Addressed, u64)>, sent: &[Addressed]) -> bool {
    let requests = replies.iter().filter(|(reply, _)| *reply == sent[0]);
    let groups = sent.chunk_by(PartialEq::eq);
    requests.count() >= groups.filter(|group| group[0] == sent[0]).count()
}
