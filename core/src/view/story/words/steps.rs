//! The steps of a figure, and their words. `history/player/direction` chooses among them before any is worded.

use std::fmt::Display;

use super::groups::again;
use super::{Clauses, plain_line};
use crate::client::ClientFact;
use crate::client::recipes::{Kind, Progress};
use crate::concern::Applied;
use crate::explain::Explain;
use crate::gist::FactKind;
use crate::ids::{ClientId, Endpoint};
use crate::script::Command;
use crate::sentence::listed;
use crate::sim::deed::{Deed, Verbs, conjugate};
use crate::sim::{DirectWrite, Fact, World, WorldFact};
use crate::spec::Ability;
use crate::view::NewsKind;
use crate::view::causes::{Entry, Request, Trace, Trigger};
use crate::view::path::commit_words;
use crate::view::story::{Run, rows::Group};

/// What a step of a figure tells.
pub(crate) enum Step<'a> {
    /// The acts of one instant.
    Acts(Vec<Act<'a>>),
    Facts(Group<'a>),
    /// What happens to the entry of a request. The protocol's own facts would name only the entry's number.
    Entry(&'a Request, &'a Entry, EntryStage),
    /// One change fires the watches of several clients on this znode.
    Watches(&'a str),
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum EntryStage {
    Proposed,
    /// The client's server has passed the request on again.
    Retried,
    Copied,
    /// The moment is that of the last deletion.
    Deleted(usize),
    /// A crash has taken a copy that was not on disk.
    Forgotten,
    Committed,
    /// A server applies the entry after the first has done so.
    Applied,
}

/// What the question or the script does. The story says `you crashed S1`, but a figure names no actor.
#[derive(PartialEq)]
pub(crate) enum Act<'a> {
    /// The flag says that the same client has just made another call.
    Call(ClientId, &'a Command, bool),
    Write(&'a DirectWrite),
    /// A command whose facts are only its means, such as the timers that `align timers` sets.
    Command(&'a Command),
    World(&'a WorldFact),
}

impl Act<'_> {
    fn deed(&self) -> Option<Deed> {
        match self {
            Self::Call(..) | Self::Write(_) => None,
            Self::Command(command) => Some(super::acts::deed(command)),
            Self::World(fact) => fact.deed(),
        }
    }

    /// The process that it stops or starts, with its verb.
    fn process(&self) -> Option<(Endpoint, Verbs)> {
        self.deed()?.subject()
    }

    /// Whether it stops or starts a process or a link.
    pub(crate) fn is_fault(&self) -> bool {
        use WorldFact::{Cut, HealedAll, Partitioned, Rejoined, TimerSet};
        match self {
            Self::World(TimerSet { .. } | Rejoined { .. }) => false,
            Self::World(HealedAll | Cut { .. } | Partitioned { .. }) => true,
            _ => self.process().is_some(),
        }
    }

    /// Its subject and verb on the button of a step.
    fn short(&self) -> Option<(Endpoint, Verbs)> {
        let asked = ("gets a request", "get a request");
        match self {
            Self::Call(client, ..) => Some(((*client).into(), ("calls", "call"))),
            Self::Write(write) => Some((write.server.into(), asked)),
            Self::World(WorldFact::Requested { who, .. }) => Some((*who, asked)),
            Self::World(_) | Self::Command(_) => self.process(),
        }
    }

    fn clause(&self) -> String {
        match *self {
            Self::Call(client, command, is_next) => {
                let then = if is_next { "then " } else { "" };
                let request: &dyn Display = match command {
                    Command::Client { action, .. } => &action.words(),
                    Command::Call { call, .. } => call,
                    _ => command,
                };
                format!("{client} {then}calls `{request}`")
            }
            Self::Write(write) => Deed::writing(&write.server, &write.assignment).clause(),
            Self::Command(command) => super::acts::deed(command).clause(),
            Self::World(fact) => fact
                .deed()
                .map_or_else(|| fact.what(), |deed| deed.clause()),
        }
    }
}

/// One sentence for the acts of one instant: `S1 and S2 crash, and the network heals`.
fn acts(acts: &[Act<'_>]) -> String {
    let verbs = |act: &Act<'_>| act.process().map(|(_, verbs)| verbs);
    let alike = acts.chunk_by(|one, next| verbs(one).is_some() && verbs(one) == verbs(next));
    let clause = |acts: &[Act<'_>]| together(acts, Act::process).unwrap_or(acts[0].clause());
    match &alike.map(clause).collect::<Vec<_>>()[..] {
        [earlier @ .., last] if !earlier.is_empty() => {
            format!("{}, and {last}", earlier.join(", "))
        }
        only => only.concat(),
    }
}

/// The subjects of those acts that have the verb of the first, and that verb.
fn together<'a>(
    acts: &[Act<'a>],
    parts: fn(&Act<'a>) -> Option<(Endpoint, Verbs)>,
) -> Option<String> {
    let mut all: Vec<_> = acts.iter().filter_map(parts).collect();
    all.dedup();
    let (_, verbs) = *all.first()?;
    all.retain(|(_, own)| *own == verbs);
    let subjects: Vec<_> = all.iter().map(|(who, _)| *who).collect();
    Some(conjugate(&subjects, verbs))
}

impl Step<'_> {
    /// `actors` begin with the one that acts.
    pub(crate) fn clauses(&self, run: Run<'_>, trace: &Trace, actors: &[Endpoint]) -> Clauses {
        let (request, entry, stage) = match *self {
            Self::Acts(ref all) => return (acts(all), None),
            Self::Facts(ref group) => return facts(run, trace, group),
            Self::Watches(path) => {
                let (clients, path) = (listed(actors), path.escape_debug());
                return (format!("the watches of {clients} on {path} fire"), None);
            }
            Self::Entry(request, entry, stage) => (request, entry, stage),
        };
        let (name, leader) = (trace.naming.name(entry), entry.leader);
        let call = format!("{}'s `{}`", request.id.client, request.operation.text);
        match stage {
            EntryStage::Proposed => (format!("{leader} appends {call} as {name}"), None),
            EntryStage::Retried => {
                let text = format!("{leader} appends {call} again as {name}");
                let why = "the client's server has passed it on a second time";
                (text, Some(why.into()))
            }
            EntryStage::Committed => commit(run.world, trace, request, entry, &call),
            _ => {
                let (servers, why) = stage.words(run.world, trace, actors);
                (format!("{servers} {name}, {call}"), why)
            }
        }
    }

    /// A few words for its button.
    pub(crate) fn label(&self, actors: &[Endpoint]) -> Option<String> {
        match self {
            Self::Acts(all) => (all
                .iter()
                .find_map(|act| act.deed()?.label)
                .map(String::from))
            .or_else(|| together(all, Act::short)),
            Self::Facts(group) => label(group),
            Self::Entry(.., stage) => Some(conjugate(actors, stage.verbs())),
            Self::Watches(_) => Some("Watches fire".into()),
        }
    }
}

impl EntryStage {
    /// How a server has lost its copy at `moment`.
    pub(crate) fn of_loss(trace: &Trace, moment: usize) -> Self {
        let own = &trace.moments[moment];
        match own.trigger {
            Trigger::Command if !own.has(FactKind::Discard) => Self::Forgotten,
            _ => Self::Deleted(moment),
        }
    }

    /// What `servers` do with their copies of an entry, and why. Paths and figures share these words.
    pub(crate) fn words(self, world: &World, trace: &Trace, servers: &[Endpoint]) -> Clauses {
        let discard = |moment: usize| trace.moments[moment].fact(FactKind::Discard);
        let why = match self {
            Self::Deleted(moment) if let ([_], Some(record)) = (servers, discard(moment)) => {
                plain_line(world, record).why
            }
            Self::Deleted(_) if world.settings().rules.truncate_only_on_conflict => {
                Some("the leader's log does not have it".into())
            }
            Self::Forgotten => Some("it is not on disk".into()),
            Self::Applied => Some("only now does it know that the entry is committed".into()),
            _ => None,
        };
        (conjugate(servers, self.verbs()), why)
    }

    const fn verbs(self) -> Verbs {
        match self {
            Self::Proposed | Self::Retried | Self::Copied => ("appends", "append"),
            Self::Deleted(_) => ("deletes", "delete"),
            Self::Forgotten => ("loses", "lose"),
            Self::Committed => ("commits", "commit"),
            Self::Applied => ("applies", "apply"),
        }
    }
}

fn commit(world: &World, trace: &Trace, request: &Request, entry: &Entry, call: &str) -> Clauses {
    let (commit, why) = commit_words(trace, world, entry).unwrap_or_default();
    let is_earlier = |own: &Entry| own.result == Some(Applied::Done) && own.created < entry.created;
    // The other services have facts of their own for the effect of a write.
    let has_znodes = world.settings().protocol.has(Ability::Znodes);
    match entry.result.filter(|_| has_znodes) {
        Some(Applied::Refused(error)) => (
            format!("{commit}, but {call} fails with {error}"),
            Some("so the entry changes nothing".into()),
        ),
        Some(Applied::Duplicate) => (
            format!("{commit}, but does not apply {call} again"),
            Some("it recognises the duplicate".into()),
        ),
        Some(_) => {
            let again = again(trace.entries_of(request).any(is_earlier));
            (format!("{commit}: {call} takes effect{again}"), why)
        }
        None => (format!("{commit}: {call}"), why),
    }
}

fn facts(run: Run<'_>, trace: &Trace, group: &Group<'_>) -> Clauses {
    let (first, wording) = (group.first(), run.wording().plain_if(true));
    // The page's small module runs only Raft and notes no incidents, so Raft's steps must do without them.
    if let ([_], Fact::Zab(_)) = (&group.records[..], &first.fact)
        && let Some(incident) = run.outcomes.incident(first).filter(|own| own.has_own_row())
        && matches!(incident.kind(), NewsKind::Deleted | NewsKind::Repaired)
    {
        return wording.incident(incident);
    }
    let line = wording.row(group).line;
    let why = line.why.or_else(|| match first.fact.gist().kind {
        // A row of several servers has no common reason, so it gives that of the first.
        FactKind::Refusal | FactKind::Vote => {
            let (who, why) = first.who.zip(wording.line(first).why)?;
            Some(format!("{who}'s reason: {why}"))
        }
        FactKind::Answer => wait_in_order(run.world, trace, trace.moment_of(first.event)?),
        _ => None,
    });
    (line.text, why)
}

/// Why a read has waited, if ZooKeeper had to answer the client's write or sync first.
fn wait_in_order(world: &World, trace: &Trace, moment: usize) -> Option<String> {
    let read = trace.request_ended_at(moment)?;
    let before = trace.requests.iter().find(|own| read.queues_behind(own))?;
    let (client, earlier) = (read.id.client, &before.operation.text);
    let is_ordered = before.write.is_some() && before.is_ok() && before.ended < read.ended;
    (is_ordered && read.is_ok() && read.write.is_none() && world.client(client).is_some()).then(|| {
        format!("{client} sent this read after `{earlier}`, and a client's requests are answered in their order")
    })
}

/// What a client gains or loses with a fact.
fn status_verbs(fact: &Fact) -> Verbs {
    match fact {
        Fact::Client(ClientFact::Expired) => ("learns of the expiry", "learn of the expiry"),
        Fact::Client(ClientFact::Recipe { call, progress, .. }) => match progress {
            Progress::Unsure => ("is in doubt", "are in doubt"),
            Progress::Failed(_) => ("gives up", "give up"),
            Progress::Done => ("is done", "are done"),
            _ if matches!(call.kind, Kind::Election) => ("leads", "lead"),
            _ => ("has a result", "have results"),
        },
        _ => ("has news", "have news"),
    }
}

/// The actors of a fact with a verb, or the kind of the fact if no verb fits all of that kind.
fn label(group: &Group<'_>) -> Option<String> {
    let fact = &group.first().fact;
    let (gist, is_replica) = (fact.gist(), matches!(fact, Fact::Raft(_) | Fact::Zab(_)));
    let verbs = match gist.kind {
        _ if let Some(verbs) = gist.verbs.0 => verbs,
        FactKind::Campaign if is_replica => ("asks for votes", "ask for votes"),
        FactKind::Vote if is_replica => ("votes", "vote"),
        FactKind::Vote => ("agrees", "agree"),
        FactKind::Victory if is_replica => ("wins", "win"),
        FactKind::Victory => ("takes over", "take over"),
        FactKind::Campaign => ("tries a ballot", "try ballots"),
        FactKind::StepDown => ("steps down", "step down"),
        FactKind::Invalidation => ("drops its copy", "drop their copies"),
        FactKind::Refusal if is_replica => ("refuses", "refuse"),
        FactKind::Proposal | FactKind::Append if is_replica => ("appends", "append"),
        FactKind::Commit if is_replica => ("commits", "commit"),
        FactKind::Discard if is_replica => ("drops entries", "drop entries"),
        FactKind::Reply => ("replies", "reply"),
        FactKind::Answer => ("has a result", "have results"),
        FactKind::Notification => ("gets an event", "get an event"),
        FactKind::Request => ("asks", "ask"),
        FactKind::Retry => ("tries again", "try again"),
        FactKind::Status => status_verbs(fact),
        FactKind::Expiry if matches!(fact, Fact::Server(_)) => {
            return Some("Session expires".into());
        }
        // These labels have no article, because "A" is also the name of a client.
        FactKind::Loss => return Some("Message lost".into()),
        FactKind::Refusal => return Some("Refusal".into()),
        FactKind::Timeout => return Some("Timeout".into()),
        FactKind::Wait => return Some("Request waits".into()),
        FactKind::Effect => return Some("It takes effect".into()),
        FactKind::Expiry => return Some("Time is up".into()),
        FactKind::Recovery => return Some("Recovery".into()),
        _ => return None,
    };
    (!group.actors.is_empty()).then(|| conjugate(&group.actors, verbs))
}
