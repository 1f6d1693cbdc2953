//! What a key moment says to a reader who has never seen the service's notation: `A creates /app`
//! where each step reads `A: create /app → /app`.

use super::recipes;
use crate::client::ClientFact;
use crate::client::recipes::Progress;
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::raft::{RaftFact, Role, StepDownReason, Term, VoteRefusal};
use crate::server::ServerFact;
use crate::sim::{Fact, Record, WorldFact};
use crate::sorted::SortedMap;
use crate::view::List;
use crate::view::circumstance::Session;
use crate::zookeeper::{Data, ErrorCode, Reply, Request, Response, SessionId};

/// The news and the reason.
type Told = (String, Option<String>);

/// What the story has told so far and a later moment refers to.
#[derive(Default)]
pub(crate) struct Memory<'a> {
    /// Whose each session is.
    sessions: SortedMap<SessionId, ClientId>,
    /// The winner of each term, and the servers that voted for it.
    elected: SortedMap<Term, (ServerId, Vec<ServerId>)>,
    /// Refusals because of a log that was behind: the term, the candidate, and the voter.
    behind: Vec<(Term, ServerId, ServerId)>,
    /// The clients that have closed their latest session.
    closed: Vec<ClientId>,
    /// The answers and watch events that clients have got, oldest first.
    inputs: Vec<&'a Record>,
}

/// Whether a later moment refers to a fact that has no row of its own.
pub(crate) const fn is_remembered(fact: &Fact) -> bool {
    matches!(
        fact,
        Fact::Raft(RaftFact::VoteDenied {
            reason: VoteRefusal::LogNotUpToDate { .. },
            ..
        })
    )
}

impl<'a> Memory<'a> {
    /// What the records alone show of the session that a fact ends.
    pub(crate) fn session(&self, fact: &Fact) -> Option<Session> {
        let Fact::Server(
            ServerFact::SessionSilent { session } | ServerFact::SessionExpired { session },
        ) = fact
        else {
            return None;
        };
        Some(Session {
            id: *session,
            owner: self.sessions.get(session).copied(),
            is_former: false,
            has_ephemerals: true,
        })
    }

    pub(crate) fn is_repeat(&self, record: &Record) -> bool {
        recipes::is_repeat(record, &self.inputs)
    }

    pub(crate) fn hear(&mut self, record: &'a Record) {
        if let Fact::Client(ClientFact::Answered { .. } | ClientFact::Notified { .. }) = record.fact
        {
            self.inputs.push(record);
        }
        match (&record.fact, record.who) {
            (
                Fact::Client(ClientFact::Connected { session, .. }),
                Some(Endpoint::Client(client)),
            ) => {
                self.sessions.insert(*session, client);
                self.closed.retain(|other| *other != client);
            }
            (
                Fact::Client(ClientFact::Answered {
                    request: None,
                    reply: Ok(_),
                    ..
                }),
                Some(Endpoint::Client(client)),
            ) => self.closed.push(client),
            (
                Fact::Raft(RaftFact::BecameLeader { term, votes, .. }),
                Some(Endpoint::Server(winner)),
            ) => {
                self.elected.insert(*term, (winner, votes.clone()));
            }
            (Fact::Raft(RaftFact::VoteDenied { to, term, .. }), Some(Endpoint::Server(voter)))
                if is_remembered(&record.fact) =>
            {
                self.behind.push((*term, *to, voter));
            }
            _ => {}
        }
    }

    /// A key moment in words, where they differ from those of the step.
    pub(crate) fn tell(&self, record: &Record, session: Option<Session>) -> Option<Told> {
        if let Fact::World(WorldFact::Partitioned { groups }) = &record.fact {
            return Some((partition_words("you", groups)?, None));
        }
        match (&record.fact, record.who?) {
            (
                Fact::Raft(RaftFact::SteppedDown {
                    role: Role::Candidate,
                    reason: StepDownReason::LeaderElected { leader, term },
                    ..
                }),
                Endpoint::Server(loser),
            ) => Some(self.defeat(loser, *leader, *term)),
            (Fact::Server(ServerFact::SessionSilent { .. }), server) => Some((
                format!("{server} proposes to end {}", session?),
                Some("it has had no news of the client for the whole session timeout".into()),
            )),
            (Fact::Server(ServerFact::SessionExpired { .. }), _) => Some((
                format!("{} ends, and its ephemeral znodes are deleted", session?),
                Some("a majority has agreed that the session has expired".into()),
            )),
            (Fact::Client(ClientFact::Recipe { call, progress, .. }), Endpoint::Client(client)) => {
                let deed = recipes::result(call, *progress, record, &self.inputs)?;
                let why = match progress {
                    _ if self.closed.contains(&client) => Some("it has closed its session"),
                    Progress::Failed(code) => Some(code.explain()),
                    _ => None,
                };
                Some((format!("{client} {deed}"), why.map(String::from)))
            }
            (Fact::Client(fact), Endpoint::Client(client)) => of_client(fact, client),
            _ => None,
        }
    }

    /// Why a candidate lost: the voters that the winner had already, or that found its log behind theirs.
    fn defeat(&self, loser: ServerId, leader: ServerId, term: Term) -> Told {
        let news = format!("{loser} loses the election of term {term}");
        let refused = self.behind.iter();
        let refused = refused.filter(|(of, candidate, _)| (*of, *candidate) == (term, loser));
        let refused: Vec<ServerId> = refused.map(|(.., voter)| *voter).collect();
        let elected = self.elected.get(&term).filter(|(won, _)| *won == leader);
        let voters = elected.map_or(&[][..], |(_, voters)| voters);
        let voters: Vec<ServerId> = voters
            .iter()
            .copied()
            .filter(|voter| *voter != leader && !refused.contains(voter))
            .collect();
        let mut reasons = Vec::new();
        if !voters.is_empty() {
            reasons.push(format!(
                "{} had already voted for {leader}",
                listed(&voters)
            ));
        }
        if !refused.is_empty() {
            let its = format!("{loser}'s log was behind");
            reasons.push(format!("{} refused, because {its}", listed(&refused)));
        }
        if reasons.is_empty() {
            reasons.push(format!("{leader} got the votes of a majority first"));
        }
        (news, Some(reasons.join(", and ")))
    }
}

/// `you cut S1 and A off from S2 and S3`.
pub(crate) fn partition_words(actor: &str, groups: &[Vec<Endpoint>]) -> Option<String> {
    let [one, other] = groups else {
        return None;
    };
    let (few, many) = if one.len() > other.len() {
        (other, one)
    } else {
        (one, other)
    };
    Some(format!("{actor} cut {} off from {}", List(few), List(many)))
}

fn listed(servers: &[ServerId]) -> String {
    let servers: Vec<Endpoint> = servers.iter().copied().map(Endpoint::from).collect();
    List(&servers).to_string()
}

fn of_client(fact: &ClientFact, client: ClientId) -> Option<Told> {
    Some(match fact {
        ClientFact::Connected {
            server, resumed, ..
        } => {
            let verb = if *resumed { "continues its" } else { "opens a" };
            let why = "a session outlives its connection, and ephemeral znodes last as long as their session";
            (
                format!("{client} {verb} session at {server}"),
                resumed.then(|| why.to_owned()),
            )
        }
        ClientFact::Notified { event } => (format!("{client}'s {}", event.in_words()), None),
        ClientFact::Answered { request, reply, .. } => answered(client, request.as_ref(), reply)?,
        _ => return None,
    })
}

/// What a server has done, if a client's fact is its answer NONODE to `exists`. That answer is no refusal.
pub(crate) fn absence_words(server: Endpoint, record: &Record) -> Option<String> {
    let Fact::Client(ClientFact::Answered {
        request: Some(Request::Exists { path, watch }),
        reply: Err(ErrorCode::NoNode),
        ..
    }) = &record.fact
    else {
        return None;
    };
    let (client, path) = (record.who?, path.escape_debug());
    let first = if *watch { " sets the watch, and" } else { "" };
    Some(format!(
        "{server}{first} tells {client} that {path} does not exist"
    ))
}

/// A write or a read that a client asked for, and what came of it.
fn answered(client: ClientId, request: Option<&Request>, reply: &Reply) -> Option<Told> {
    let Some(request) = request else {
        let closed = reply.is_ok();
        return closed.then(|| (format!("{client} closes its session"), None));
    };
    if let Request::Linearizable(read) = request {
        return answered(client, Some(read), reply);
    }
    if let (Request::Multi(parts), Ok(Response::MultiFailed(failure))) = (request, reply) {
        let (part, code) = (parts.get(failure.failed as usize)?, failure.code);
        let news = format!("{client}'s multi changes nothing: `{part}` fails with {code}");
        return Some((news, Some(code.explain_for(part).into())));
    }
    let path = request.path()?.escape_debug();
    let news = match (request, reply) {
        (_, Ok(response))
            if let Some((verb, (object, why))) = change(client, request, response) =>
        {
            return Some((format!("{client} learns that it has {verb}d {object}"), why));
        }
        (Request::Get { .. }, Ok(Response::Data { data, .. })) => {
            format!("{client} reads {path}: {}", quoted(data.as_ref()))
        }
        (Request::Exists { .. }, Ok(_)) => format!("{client} finds that {path} exists"),
        (Request::Exists { .. }, Err(ErrorCode::NoNode)) => {
            format!("{client} finds that {path} does not exist")
        }
        (Request::Children { .. }, Ok(Response::Children { names, .. })) => {
            let names: Vec<String> = names
                .iter()
                .map(|it| it.escape_debug().to_string())
                .collect();
            let names = match &names[..] {
                [] => "none".to_owned(),
                names => names.join(", "),
            };
            format!("{client} lists the children of {path}: {names}")
        }
        (Request::Sync { .. }, Ok(_)) => {
            format!("{client} syncs: its server has caught up with the leader")
        }
        (_, Err(code)) => {
            return Some((
                failed(client, request, *code)?,
                Some(code.explain_for(request).into()),
            ));
        }
        _ => return None,
    };
    Some((news, watching(client, request)))
}

/// What a successful write has done: a verb that ends in `e`, its object, and a remark.
fn change(
    client: ClientId,
    request: &Request,
    response: &Response,
) -> Option<(&'static str, Told)> {
    Some(match (request, response) {
        (Request::Create { mode, .. }, Response::Created { path, .. }) if mode.is_ephemeral() => {
            let until = format!("it will be deleted when {client}'s session ends");
            (
                "create",
                (
                    format!("the ephemeral znode {}", path.escape_debug()),
                    Some(until),
                ),
            )
        }
        (_, Response::Created { path, .. }) => ("create", (path.escape_debug().to_string(), None)),
        (Request::Delete { path, .. }, _) => ("delete", (path.escape_debug().to_string(), None)),
        (Request::Set { path, data, .. }, _) => (
            "change",
            (
                format!("{} to {}", path.escape_debug(), quoted(data.as_ref())),
                None,
            ),
        ),
        _ => return None,
    })
}

/// The words for a successful write at the time of its commit: `A creates /app`.
pub(crate) fn effect_words(
    client: ClientId,
    request: &Request,
    response: &Response,
) -> Option<String> {
    let (verb, (object, _)) = change(client, request, response)?;
    Some(format!("{client} {verb}s {object}"))
}

pub(crate) fn quoted(data: Option<&Data>) -> String {
    match data {
        Some(data) => format!("{:?}", String::from_utf8_lossy(data.bytes())),
        None => "no data".into(),
    }
}

/// What a read with a watch has set up.
fn watching(client: ClientId, request: &Request) -> Option<String> {
    let change = match request {
        Request::Get { watch: true, .. } | Request::Exists { watch: true, .. } => "it changes next",
        Request::Children { watch: true, .. } => "its children change next",
        _ => return None,
    };
    Some(format!(
        "it also sets a watch, so {client} will be told when {change}"
    ))
}

fn failed(client: ClientId, request: &Request, code: ErrorCode) -> Option<String> {
    let path = request.path()?.escape_debug();
    let verb = match request {
        Request::Create { .. } => "create",
        Request::Delete { .. } => "delete",
        Request::Set { .. } => "change",
        Request::Get { .. } | Request::Exists { .. } => "read",
        Request::Children { .. } => "list the children of",
        _ => return None,
    };
    let is_open = matches!(
        code,
        ErrorCode::ConnectionLoss | ErrorCode::OperationTimeout
    );
    Some(if is_open {
        format!("{client} asked to {verb} {path} and gets no answer")
    } else {
        format!("{client} cannot {verb} {path}")
    })
}
