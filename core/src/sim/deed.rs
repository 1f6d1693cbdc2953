//! The words of an act, in each form that a screen needs: `crash S3`, `you crashed S3`, and `S3 crashes`.
//!
//! [`WorldFact::deed`] is the one table of these words. The story, a figure's steps, the charts and the search only
//! choose a form. `view/story/words/acts.rs` adds the commands that leave no fact of their own.

use std::fmt::Display;

use super::{WorldFact, laden};
use crate::ids::Endpoint;
use crate::sentence::{listed, verb};
use crate::time::Duration;

/// A verb in the singular and in the plural.
pub(crate) type Verbs = (&'static str, &'static str);
/// A verb in the imperative and in the past tense.
type Tenses = (&'static str, &'static str);

const CUT: Tenses = ("cut", "cut");
pub(crate) const CHANGE: Tenses = ("change", "changed");
const HEAL: Tenses = ("heal", "healed");
pub(crate) const MAKE: Tenses = ("make", "made");
const RESTART: Tenses = ("restart", "restarted");
const SET: Tenses = ("set", "set");
const START: Tenses = ("start", "started");

/// The words of one act. No form has a capital or a full stop.
pub(crate) struct Deed {
    /// `crash S3`.
    pub(crate) imperative: String,
    /// `crashed S3`, which follows the actor.
    pub(crate) past: String,
    pub(crate) effect: Effect,
    /// A few words for the button of a step, if the act concerns no single process.
    pub(crate) label: Option<&'static str>,
}

/// What an act does, in the present tense and without an actor.
pub(crate) enum Effect {
    /// Something happens to a process as a whole. Several processes can share the verb.
    Process(Endpoint, Verbs),
    Clause(String),
}

/// What an act does to one message.
#[derive(Clone, Copy)]
pub(crate) enum Handling {
    Drop,
    Hold,
    Release,
    Delay(Duration),
    Duplicate,
    Deliver,
}

/// `S1 and S2 crash`.
pub(crate) fn conjugate(subjects: &[Endpoint], (one, many): Verbs) -> String {
    format!("{} {}", listed(subjects), verb(subjects.len(), one, many))
}

impl Deed {
    /// An act whose effect is a whole clause.
    pub(crate) fn new(tenses: Tenses, object: &str, clause: String) -> Self {
        Self::with_effect(tenses, object, Effect::Clause(clause))
    }

    fn of_process(tenses: Tenses, object: &str, who: Endpoint, verbs: Verbs) -> Self {
        Self::with_effect(tenses, object, Effect::Process(who, verbs))
    }

    fn with_effect((imperative, past): Tenses, object: &str, effect: Effect) -> Self {
        Self {
            imperative: format!("{imperative} {object}"),
            past: format!("{past} {object}"),
            effect,
            label: None,
        }
    }

    pub(crate) fn labelled(self, label: &'static str) -> Self {
        Self {
            label: Some(label),
            ..self
        }
    }

    /// `ask S1 to take a snapshot`.
    pub(crate) fn asking(who: &dyn Display, wish: &str) -> Self {
        let clause = format!("{who} is asked to {wish}");
        Self::new(("ask", "asked"), &format!("{who} to {wish}"), clause)
    }

    /// `ask S1 to write x = 1`.
    pub(crate) fn writing(server: &dyn Display, assignments: &dyn Display) -> Self {
        Self::asking(server, &format!("write {assignments}"))
    }

    /// `message` names the message as well as the caller knows it.
    pub(crate) fn of_message(handling: Handling, message: &str) -> Self {
        let deed = |tenses, rest: &str, effect: &str| {
            let clause = format!("{message} {effect}");
            Self::new(tenses, &format!("{message}{rest}"), clause)
        };
        match handling {
            Handling::Drop => deed(("drop", "dropped"), "", "is lost").labelled("Message lost"),
            Handling::Hold => deed(("hold", "held"), "", "is held up"),
            Handling::Release => {
                deed(("release", "released"), "", "moves on").labelled("Message released")
            }
            Handling::Delay(by) => deed(("delay", "delayed"), &format!(" by {by}"), "is delayed"),
            Handling::Duplicate => deed(("duplicate", "duplicated"), "", "is duplicated"),
            Handling::Deliver => deed(("deliver", "delivered"), " at once", "arrives at once"),
        }
    }

    /// `you crashed S3`.
    pub(crate) fn told_of(&self, actor: &str) -> String {
        format!("{actor} {}", self.past)
    }

    /// `S3 crashes`.
    pub(crate) fn clause(&self) -> String {
        match &self.effect {
            Effect::Process(who, verbs) => conjugate(&[*who], *verbs),
            Effect::Clause(clause) => clause.clone(),
        }
    }

    /// The process that the act stops, starts or cuts off, with its verb.
    pub(crate) const fn subject(&self) -> Option<(Endpoint, Verbs)> {
        match self.effect {
            Effect::Process(who, verbs) => Some((who, verbs)),
            Effect::Clause(_) => None,
        }
    }
}

impl WorldFact {
    /// The words of an act. `None` for a fact that nobody has done, such as the loss of a message at a cut link.
    pub(crate) fn deed(&self) -> Option<Deed> {
        self.deed_to_process()
            .or_else(|| self.deed_to_machine())
            .or_else(|| self.deed_to_network())
            .or_else(|| self.deed_to_message())
            .or_else(|| self.deed_to_cluster())
    }

    fn deed_to_process(&self) -> Option<Deed> {
        let who = self.process()?;
        let name = match who {
            Endpoint::Server(server) => server.to_string(),
            Endpoint::Client(client) => format!("client {client}"),
        };
        let (tenses, object, verbs) = match *self {
            Self::Crashed { lost_writes, .. } => {
                let writes = verb(lost_writes, "write that was", "writes that were");
                let object = match lost_writes {
                    0 => name,
                    _ => format!("{name}, and it loses {lost_writes} {writes} not on its disk yet"),
                };
                (("crash", "crashed"), object, ("crashes", "crash"))
            }
            Self::Restarted { .. } => (RESTART, name, ("restarts", "restart")),
            Self::Paused { .. } => (("pause", "paused"), name, ("is paused", "are paused")),
            Self::Resumed { .. } => (("resume", "resumed"), name, ("wakes up", "wake up")),
            Self::ClientStarted { .. } => (START, name, ("starts", "start")),
            Self::ClientKilled { .. } => (("kill", "killed"), name, ("dies", "die")),
            Self::TimerSet { rings_in, .. } if rings_in == Duration::ZERO => {
                let object = format!("the election timer of {who} run out");
                (MAKE, object, ("times out", "time out"))
            }
            Self::Isolated { .. } => {
                let verbs = ("is cut off", "are cut off");
                (CUT, format!("every link of {who}"), verbs)
            }
            Self::Rejoined { .. } => {
                let verbs = ("is connected again", "are connected again");
                (HEAL, format!("every link of {who}"), verbs)
            }
            _ => return None,
        };
        Some(Deed::of_process(tenses, &object, who, verbs))
    }

    /// An act on a server's timer, disk or clock.
    fn deed_to_machine(&self) -> Option<Deed> {
        Some(match *self {
            Self::TimerSet { server, rings_in } => Deed::new(
                SET,
                &format!("the election timer of {server} to {rings_in}"),
                format!("{server}'s election timer is set to {rings_in}"),
            ),
            Self::Wiped { server } => Deed::new(
                ("wipe", "wiped"),
                &format!("the disk of {server}"),
                format!("{server}'s disk is wiped"),
            ),
            Self::DiskLatency { server, latency } => Deed::new(
                MAKE,
                &format!("the disk of {server} take {latency} for each write"),
                format!("{server}'s disk now takes {latency} for each write"),
            ),
            Self::DiskBandwidth { server, bandwidth } if bandwidth.is_unlimited() => Deed::new(
                ("remove", "removed"),
                &format!("the speed limit of the disk of {server}"),
                format!("{server}'s disk has no speed limit any more"),
            ),
            Self::DiskBandwidth { server, bandwidth } => Deed::new(
                ("limit", "limited"),
                &format!("the disk of {server} to {bandwidth}"),
                format!("{server}'s disk is limited to {bandwidth}"),
            ),
            Self::DiskFull { server, full: true } => Deed::new(
                ("fill", "filled"),
                &format!("the disk of {server}"),
                format!("{server}'s disk fills up"),
            ),
            Self::DiskFull { server, .. } => Deed::new(
                ("repair", "repaired"),
                &format!("the disk of {server}"),
                format!("{server}'s disk works normally"),
            ),
            Self::ClockSet { server, ahead_us } => {
                let offset = Duration::from_micros(ahead_us.unsigned_abs());
                let way = if ahead_us < 0 { "behind" } else { "ahead" };
                let clause = format!("{server}'s clock is now {offset} {way}");
                Deed::new(
                    SET,
                    &format!("the clock of {server} {offset} {way}"),
                    clause,
                )
            }
            Self::ClockDrifts { server, ppm: 0 } => Deed::new(
                ("stop", "stopped"),
                &format!("the drift of {server}'s clock"),
                format!("{server}'s clock stops drifting"),
            ),
            Self::ClockDrifts { server, ppm } => Deed::new(
                MAKE,
                &format!("the clock of {server} drift by {ppm} ppm"),
                format!("{server}'s clock now drifts by {ppm} ppm"),
            ),
            _ => return None,
        })
    }

    fn deed_to_network(&self) -> Option<Deed> {
        let deed = |tenses, object: &str, effect: &str| {
            Deed::new(tenses, object, format!("{object} {effect}"))
        };
        Some(match *self {
            Self::Cut { from, to, both } => {
                deed(CUT, &link(&from, &to, both), "is cut").labelled("Link cut")
            }
            Self::Healed { from, to, both } => {
                deed(HEAL, &link(&from, &to, both), "heals").labelled("Link healed")
            }
            Self::HealedAll => deed(HEAL, "the network", "heals").labelled("The network heals"),
            Self::Partitioned { ref groups } => partition(groups).labelled("The network splits"),
            Self::LinkChanged {
                link: Some((from, to)),
            } => deed(CHANGE, &link(&from, &to, false), "changes"),
            Self::LinkChanged { link: None } => {
                deed(CHANGE, "the network between all servers", "changes")
            }
            _ => return None,
        })
    }

    fn deed_to_message(&self) -> Option<Deed> {
        let (handling, message) = match self {
            Self::MessageDropped {
                kind,
                from,
                to,
                cargo,
                ..
            } => {
                let cargo = laden(cargo.as_ref());
                (Handling::Drop, format!("{kind}{cargo} from {from} to {to}"))
            }
            Self::MessageHeld { kind, from, to, .. } => {
                (Handling::Hold, format!("{kind} from {from} to {to}"))
            }
            Self::MessageReleased { kind, from, to, .. } => {
                (Handling::Release, format!("{kind} from {from} to {to}"))
            }
            Self::MessageDelayed { message, kind, by } => {
                (Handling::Delay(*by), format!("{kind} {message}"))
            }
            Self::MessageDoubled { message, kind } => {
                (Handling::Duplicate, format!("{kind} {message}"))
            }
            Self::MessageHurried { message, kind } => {
                (Handling::Deliver, format!("{kind} {message}"))
            }
            _ => return None,
        };
        Some(Deed::of_message(handling, &message))
    }

    /// An act on the members or the sessions, or a request to a small system.
    fn deed_to_cluster(&self) -> Option<Deed> {
        Some(match self {
            Self::ServerAdded { server } => Deed::new(
                ("add", "added"),
                &format!("{server} with an empty disk"),
                format!("a new server, {server}, starts"),
            ),
            Self::Reconfigured { server, to } => {
                Deed::asking(server, &format!("change the configuration to {to}"))
            }
            Self::JointLeft { server } => Deed::asking(server, "leave the joint configuration"),
            Self::ConfigurationWritten { server, to } => Deed::new(
                ("write", "wrote"),
                &format!("the configuration {to} into the file of {server}"),
                format!("{server}'s file gets the configuration {to}"),
            ),
            Self::Requested { who, name } => Deed::asking(who, &name.replace('-', " ")),
            Self::SessionTakenOver { client, from } => {
                let session = if client == from {
                    "again with the session that it had".to_owned()
                } else {
                    format!("with the session of client {from}")
                };
                let clause = format!("client {client} starts {session}");
                Deed::new(START, &format!("client {client} {session}"), clause)
            }
            _ => return None,
        })
    }
}

/// `the link between S1 and S2`, or for one direction `the link from S1 to S2`.
pub(crate) fn link(from: &dyn Display, to: &dyn Display, is_both: bool) -> String {
    if is_both {
        format!("the link between {from} and {to}")
    } else {
        format!("the link from {from} to {to}")
    }
}

/// All sides are named, because a server in no group keeps all its links. Of two sides, the smaller comes first.
fn partition(groups: &[Vec<Endpoint>]) -> Deed {
    let (few, many) = match groups {
        [one, other] if one.len() > other.len() => (other, one),
        [one, other] => (one, other),
        _ => {
            let sides: Vec<_> = groups.iter().map(|group| listed(group)).collect();
            let sides = sides.join(" from ");
            let clause = format!("the network separates {sides}");
            return Deed::new(("separate", "separated"), &sides, clause);
        }
    };
    let rest = format!("off from {}", listed(many));
    let clause = format!("{} {rest}", conjugate(few, ("is cut", "are cut")));
    Deed::new(CUT, &format!("{} {rest}", listed(few)), clause)
}
