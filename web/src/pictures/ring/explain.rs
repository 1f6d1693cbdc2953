//! One sentence about each thing, arc and mark on the stage: what it is at this very instant.

use quorumscope_core::ids::{Endpoint, ServerId};
use quorumscope_core::server::ServerRole;
use quorumscope_core::spec::Replication;
use quorumscope_core::time::Duration;
use quorumscope_core::view::poll::{self, Answer, answers, quorums};
use quorumscope_core::view::{
    ClientStatus, ClientView, DeathView, LinkView, MessageView, ServerView, SystemView, TimerView,
    View, decimal,
};
use quorumscope_core::zab::Phase;

use super::apart::{Groups, named};
use super::subject::Subject;
use super::{link, phrase};
use crate::input::intent::Target;
use crate::menus::file_server;
use crate::menus::offers;

/// What is to be said of `subject`; nothing when it is gone.
pub(crate) fn explained(view: &View, subject: &Subject) -> Option<String> {
    let server = |id: &ServerId| offers::server(view, *id);
    Some(match subject {
        Subject::Thing(target) => return thing(view, target),
        Subject::Timer(Endpoint::Server(id)) => timer(server(id)?)?,
        Subject::Timer(Endpoint::Client(id)) => client_timer(offers::client(view, *id)?)?,
        Subject::Answer { to, by } => answer(view, server(to)?, *by)?,
        Subject::Crown(id) => crown(server(id)?),
        Subject::Priority(id) => format!(
            "{id} has priority {} in elections. Servers with a lower one wait longer before they stand.",
            server(id)?.priority
        ),
        Subject::Handover(id) => {
            format!("{id} hands leadership over to {}.", server(id)?.transfer?)
        }
        Subject::Proposal(id) => vote(view, server(id)?)?,
        Subject::Sync(id) => {
            format!("{id} lacks transactions. Its leader sends them before {id} may serve clients.")
        }
        Subject::Death(id, ..) => death(view.deaths.iter().find(|death| death.id == *id)?),
        Subject::Parting(id) => {
            let (group, others) = Groups::of(view).sides(*id)?;
            let are = if group.len() == 1 { "is" } else { "are" };
            format!(
                "{} {are} cut off from {}. Click the line to heal the network.",
                named(&group),
                named(&others)
            )
        }
        Subject::Commit => {
            let holders = &view.commit.as_ref()?.holders;
            format!(
                "The leader counts {} as having the entry on disk. They are a majority, so it commits the entry.",
                named(holders)
            )
        }
    })
}

/// The same of a thing.
pub(crate) fn thing(view: &View, target: &Target) -> Option<String> {
    if let (true, Target::Server(id)) = (crate::FULL, target)
        && let Some(text) = super::scene::explain(view, *id)
    {
        return Some(text);
    }
    match target {
        Target::Server(id) => offers::server(view, *id).map(|server| of_server(view, server)),
        _ if let Some(server) = file_server::at(view, target) => Some(file_server::explain(server)),
        Target::Client(id) => offers::client(view, *id).map(|client| of_client(view, client)),
        Target::Link(a, b) => {
            link::find(view, *a, *b).map(|found| of_link(found, link::slow_ways(view, found)))
        }
        Target::Message(id) => offers::message(view, *id).map(|message| of_message(view, message)),
        Target::Entry { .. } | Target::Znode { .. } => None,
    }
}

/// A server as a whole. A reader who uses the keyboard cannot point at the timer, so this explains the timer, too.
fn of_server(view: &View, server: &ServerView) -> String {
    let (id, term) = (server.id, server.term);
    let era = server.protocol.traits().term;
    if let (true, Some(system)) = (server.up && !server.paused, &server.system) {
        return format!("{id} is {}: {}.", server.role, system.meaning);
    }
    if !server.up {
        return format!("{id} has crashed. Only what is on its disk survives.");
    }
    if server.paused {
        return format!("{id} is paused: it neither reads nor sends messages.");
    }
    let state = match (server.running_role(), server.leader) {
        (Some(ServerRole::Leader), _) => return crown(server),
        (Some(ServerRole::Candidate), _) => {
            let counted = quorums(&view.labels, server, &answers(&view.labels, server));
            let votes = counted
                .iter()
                .map(|(have, need)| format!("{have} of the {need}"));
            let votes = votes.collect::<Vec<_>>().join(" and ");
            format!("{id} asks for votes in term {term}. It has {votes} that it needs.")
        }
        (Some(ServerRole::PreCandidate), _) => {
            format!("{id} asks whether the others would vote for it before it begins a new term.")
        }
        (Some(ServerRole::Looking), _) => {
            return vote(view, server).unwrap_or_else(|| format!("{id} looks for a leader."));
        }
        (_, Some(leader)) => format!("{id} follows {leader} in {era} {term}."),
        (_, None) => match server.voted_for {
            Some(candidate) if candidate != id => {
                format!("{id} voted for {candidate} in term {term}.")
            }
            _ => format!("{id} has no leader yet."),
        },
    };
    match timer(server) {
        Some(timer) => format!("{state} {timer}"),
        None => state,
    }
}

fn crown(server: &ServerView) -> String {
    let (id, term) = (server.id, server.term);
    if crate::inspector::slots::has_slots(server) {
        return format!(
            "{id} is the master. It orders the writes, and needs a majority to choose them."
        );
    }
    let Some(zab) = &server.zab else {
        return format!(
            "{id} leads term {term}. It orders the writes, and needs a majority to commit them."
        );
    };
    match zab.phase {
        Some(Phase::Broadcast) => {
            format!(
                "{id} leads epoch {term}. It orders the writes, and needs a majority to commit them."
            )
        }
        _ => format!("{id} is the next leader. It leads once a majority has the same history."),
    }
}

/// Under Zab: the vote of a server that looks for a leader.
fn vote(view: &View, server: &ServerView) -> Option<String> {
    let leader = poll::vote(&view.labels, server)?;
    let id = server.id;
    Some(if leader == id {
        format!("{id} looks for a leader and votes for itself.")
    } else {
        format!("{id} looks for a leader and votes for {leader}.")
    })
}

fn timer(server: &ServerView) -> Option<String> {
    let id = server.id;
    if let Some(timer) = server.timer {
        let left = left(timer);
        return Some(match (server.protocol.spec().replication, server.role) {
            _ if crate::inspector::slots::has_slots(server) => format!(
                "{id}'s election timer: {left} left. When it runs out, {id} asks for promises of a higher ballot."
            ),
            (Replication::Own, _) => system_timer(id.into(), &left, server.system.as_ref()?),
            (Replication::Zab, _) => {
                format!("If {id} hears nothing from its leader for {left}, it looks for a new one.")
            }
            (Replication::Raft, "candidate") => format!(
                "{id}'s election timer: {left} left. When it runs out, {id} tries again in the next term."
            ),
            (Replication::Raft, _) => format!(
                "{id}'s election timer: {left} left. When it runs out, {id} asks for votes."
            ),
        });
    }
    let left = left(server.lease?);
    Some(format!(
        "{id}'s lease: {left} left. Until then no other server can be elected, so {id} answers reads alone."
    ))
}

/// A timer of a small system, in the words of that system.
fn system_timer(owner: Endpoint, left: &str, system: &SystemView) -> String {
    format!(
        "{owner}'s timer: {left} left. It runs while {}.",
        system.timer
    )
}

fn client_timer(client: &ClientView) -> Option<String> {
    let (id, left) = (client.id, left(client.timer?));
    if let Some(system) = &client.system {
        return Some(system_timer(id.into(), &left, system));
    }
    let server = client.server?;
    Some(format!(
        "If {server} stays silent for {left}, {id} tries another server."
    ))
}

/// Whole milliseconds, rounded up, so that a timer that still runs never shows 0. The number and its
/// unit stay on one line.
fn left(timer: TimerView) -> String {
    format!("{}\u{a0}ms", timer.remaining.as_micros().div_ceil(1_000))
}

/// What `by` has answered, as far as `server` knows.
fn answer(view: &View, server: &ServerView, by: ServerId) -> Option<String> {
    let (id, last) = (server.id, server.last);
    let (_, answer) = answers(&view.labels, server)
        .into_iter()
        .find(|(voter, _)| *voter == by)?;
    let phase = server.zab.as_ref().and_then(|zab| zab.phase);
    let what = match (server.running_role(), phase) {
        (Some(ServerRole::Leader), Some(Phase::Discovery)) => [
            format!("{by} has promised to follow {id}."),
            format!("{id} waits for {by}'s promise to follow it."),
        ],
        (Some(ServerRole::Leader), Some(Phase::Synchronisation)) => [
            format!("{by} has the same history as {id}."),
            format!("{id} does not know yet whether {by} has the same history."),
        ],
        (Some(ServerRole::Leader), _) => [
            format!("{by} has entry {last} on disk."),
            format!("{id} does not know yet whether {by} has entry {last}."),
        ],
        (Some(ServerRole::PreCandidate), _) => [
            format!("{by} would vote for {id}."),
            format!("{id} has no answer from {by} yet."),
        ],
        _ => [
            format!("{by} votes for {id}."),
            format!("{id} has not counted a vote from {by}."),
        ],
    };
    let [yes, open] = what;
    Some(match answer {
        Answer::Yes => yes,
        Answer::Open => open,
        Answer::No => format!("{by} does not vote for {id}."),
    })
}

fn of_client(view: &View, client: &ClientView) -> String {
    let ClientView { id, state, .. } = client;
    let asks = client.operations.last().and_then(|last| match last.ok {
        None => Some(format!(" It has no answer to: {}.", last.text)),
        Some(true) => None,
        Some(false) => {
            let why = last.outcome.as_deref().unwrap_or_default();
            Some(format!(" Its last request failed ({why}): {}.", last.text))
        }
    });
    let state = match (client.state, client.server) {
        _ if client.paused => {
            format!("Client {id} is paused: it neither reads nor sends messages.")
        }
        _ if let Some(system) = &client.system => {
            format!("Client {id} is {state}: {}.", system.meaning)
        }
        (ClientStatus::Connected, Some(server)) => format!("Client {id} is connected to {server}."),
        (ClientStatus::Connecting, Some(server)) => format!("Client {id} tries to reach {server}."),
        (ClientStatus::Disconnected, _) => {
            format!("Client {id} has lost its server and looks for another.")
        }
        (ClientStatus::Expired, _) => {
            format!("Client {id}'s session has expired: its ephemeral znodes are gone.")
        }
        (ClientStatus::Killed, _) if client.session.is_some() => {
            format!(
                "Client {id} was killed and sends no more pings. Without pings, a session expires."
            )
        }
        (ClientStatus::Denied, _) => {
            format!("Client {id} has given up, because it could not prove who it is.")
        }
        _ => format!("Client {id} is {state}."),
    };
    let latest = view.labels.active_recipes(client).next();
    let pursues =
        latest.map(|(recipe, label)| format!(" Recipe {}: {}.", recipe.text, label.text()));
    state + &pursues.or(asks).unwrap_or_default()
}

/// A link, and what a click does to it.
pub(crate) fn of_link(link: &LinkView, slow: [bool; 2]) -> String {
    let LinkView { a, b, .. } = link;
    match (link.cut_from_a, link.cut_from_b) {
        (false, false) => {
            let (least, most) = link.latency;
            let time = if least == most {
                millis(least)
            } else {
                format!(
                    "{} to {}",
                    millis(least).trim_end_matches([' ', 'm', 's']),
                    millis(most)
                )
            };
            let lost = match link.loss_ppm {
                0 => String::new(),
                ppm => format!(", and {} % of them are lost", decimal(ppm.into(), 4)),
            };
            // The view has only the latency from `a` to `b`.
            let messages = match slow {
                [false, false] => format!("Messages between {a} and {b}"),
                [true, true] => format!("The link is slow. Messages between {a} and {b}"),
                [true, false] => format!("The link is slow one way. Messages from {a} to {b}"),
                [false, true] => {
                    format!("The link is slow from {b} to {a}. Messages from {a} to {b}")
                }
            };
            format!("{messages} take {time}{lost}. Click to cut the link.")
        }
        (true, true) => format!("The link between {a} and {b} is cut. Click to heal it."),
        (true, false) => one_way(*a, *b),
        (false, true) => one_way(*b, *a),
    }
}

fn one_way(from: Endpoint, to: Endpoint) -> String {
    format!("Nothing gets from {from} to {to}; the other way is open. Click to heal the link.")
}

fn millis(time: Duration) -> String {
    format!("{} ms", decimal(time.as_micros(), 3))
}

fn of_message(view: &View, message: &MessageView) -> String {
    let what = phrase::of(message);
    let era = view.protocol.traits().term;
    let term = message
        .term
        .filter(|_| !offers::is_system(view))
        .map(|term| format!(" of {era} {term}"))
        .unwrap_or_default();
    let when = if message.held {
        "is held back".to_owned()
    } else if view.is_stalled(message) {
        match (message.from, message.to) {
            (sender @ Endpoint::Server(_), Endpoint::Server(_)) => {
                format!("is repeated until the link recovers or {sender} gives up")
            }
            _ => "is repeated until the link recovers or the connection ends".to_owned(),
        }
    } else {
        let left = message.arrives.since(view.time).as_micros();
        format!("arrives in {}\u{a0}ms", left.div_ceil(1_000))
    };
    let why = spent_vote(view, message).unwrap_or_default();
    format!("{what}{why} {}{term}, {when}.", message.kind)
}

/// Why a server refuses its vote, if it has given it to another server in the same term.
fn spent_vote(view: &View, message: &MessageView) -> Option<String> {
    let is_refused = message.kind.name() == "RequestVoteReply" && message.positive == Some(false);
    let mut servers = view.servers.iter();
    let voter = servers.find(|server| is_refused && Endpoint::Server(server.id) == message.from)?;
    let candidate = voter.voted_for?;
    let is_spent = message.term == Some(voter.term) && message.to != Endpoint::Server(candidate);
    is_spent.then(|| {
        if candidate == voter.id {
            format!(" {candidate} has already voted for itself.")
        } else {
            format!(" {} has already voted for {candidate}.", voter.id)
        }
    })
}

fn death(death: &DeathView) -> String {
    let DeathView { from, to, kind, .. } = death;
    match death.why {
        "lost" => format!("{kind} from {from} to {to} was lost on its way."),
        "cut" => format!("{kind} from {from} could not get through: the link to {to} is cut."),
        "dropped" => format!("You dropped {kind} from {from} to {to}."),
        "dead server" => format!("{kind} from {from} reached nobody: {to} is down."),
        "stale term" => format!("{to} ignored {kind} from {from}: it was of an old term."),
        why => format!("{kind} from {from} never reached {to}: {why}."),
    }
}

#[cfg(test)]
mod tests {
    use quorumscope_core::history::Player;
    use quorumscope_core::ids::ClientId;
    use quorumscope_core::view::Scope;

    use super::*;

    /// What is said of the subject at the first instant at which something is said and holds.
    fn said(script: &str, subject: &Subject, holds: impl Fn(&str) -> bool) -> String {
        let mut player = Player::open(script).unwrap();
        for _ in 0..5_000 {
            let text = explained(&player.view(&Scope::default()), subject);
            if let Some(text) = text.filter(|text| holds(text)) {
                return text;
            }
            player.step();
        }
        panic!("it is never said of {subject:?}");
    }

    #[test]
    fn a_timer_says_what_is_left_and_what_follows() {
        let s2 = ServerId::new(2);
        let text = said("", &Subject::Timer(s2.into()), |_| true);
        let rest = text.strip_prefix("S2's election timer: ").unwrap();
        let (left, rest) = rest.split_once("\u{a0}ms left. ").unwrap();
        assert!(left.parse::<u64>().unwrap() > 0);
        assert_eq!(rest, "When it runs out, S2 asks for votes.");
    }

    #[test]
    fn an_answer_is_open_until_the_candidate_has_it() {
        let mut player = Player::open("").unwrap();
        let candidate = loop {
            let view = player.view(&Scope::default());
            let mut servers = view.servers.iter();
            if let Some(found) = servers.find(|server| server.role == "candidate") {
                break found.clone();
            }
            player.step();
        };
        for (voter, given) in answers(&player.view(&Scope::default()).labels, &candidate) {
            let expected = if voter == candidate.id {
                Answer::Yes
            } else {
                Answer::Open
            };
            assert_eq!(given, expected, "{voter}");
        }
    }

    #[test]
    fn a_refused_vote_names_the_candidate_that_has_it() {
        let mut player = Player::open("servers 4\nseed 2\n\nalign timers\n").unwrap();
        let refused = loop {
            let view = player.view(&Scope::default());
            let mut messages = view.messages.iter();
            if let Some(refused) = messages.find(|message| message.positive == Some(false)) {
                break of_message(&view, refused);
            }
            player.step();
        };
        assert!(
            refused.contains(" has already voted for itself. "),
            "{refused}"
        );
    }

    #[test]
    fn a_killed_client_without_a_session_neither_pings_nor_waits() {
        let script = "protocol rpc\n\nclient A deposit alice 10\nclient A kill\n";
        let subject = Subject::Thing(Target::Client(ClientId::from_letter('A').unwrap()));
        assert_eq!(
            said(script, &subject, |text| text.contains("killed")),
            "Client A is killed. It has no answer to: deposit alice 10."
        );
    }

    #[test]
    fn a_client_says_whom_it_waits_for() {
        let script = "client A open S1\n";
        let subject = Subject::Timer(ClientId::from_letter('A').unwrap().into());
        let text = said(script, &subject, |text| text.contains("S1"));
        assert!(text.ends_with("A tries another server."), "{text}");
    }
}
