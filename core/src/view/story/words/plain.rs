//! What a key moment says to a reader who has never seen the service's notation: `A creates /app`
//! where each step reads `A: create /app → /app`.

use super::{Clauses, Wording, incidents, recipes, wishes};
use crate::client::ClientFact;
use crate::client::recipes::Progress;
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::raft::RaftFact;
use crate::server::ServerFact;
use crate::sim::{Fact, Record};
use crate::view::story::record::news::Objection;
use crate::view::story::record::{Campaign, Session};
use crate::zookeeper::{Data, ErrorCode, Reply, Request, Response};

impl Wording<'_> {
    /// What the key moments alone show of the session that a fact ends.
    pub(super) fn session(self, record: &Record) -> Option<Session> {
        let id = Session::ended_by(&record.fact)?;
        Some(Session {
            id,
            owner: Session::owner_among(id, self.until(record)),
            is_former: false,
            has_ephemerals: true,
            deleted: Vec::new(),
            heard_by: None,
        })
    }

    /// A key moment in words, where they differ from those of the step.
    pub(super) fn plain(self, record: &Record, session: Option<&Session>) -> Option<Clauses> {
        Some(match (&record.fact, record.who) {
            _ if let Some((campaign, winner)) = Campaign::lost_by(record) => {
                self.defeat(record, campaign, winner)
            }
            (Fact::Server(ServerFact::SessionSilent { .. }), Some(server)) => (
                format!("{server} proposes to end {}", session?),
                Some(format!("it has {}", session?.silence())),
            ),
            (Fact::Server(ServerFact::SessionExpired { .. }), _) => (
                format!("{} ends, and {}", session?, session?.deletion()),
                Some(format!(
                    "a majority has committed the end of the session. Before that, the leader {}",
                    session?.silence()
                )),
            ),
            (Fact::Client(ClientFact::Recipe { call, progress, .. }), Some(client)) => {
                let mut own = self.until(record).filter(|own| own.who == record.who);
                let result = recipes::result(call, *progress, record, &own)?;
                let was_holder = (self.moments).is_some_and(|all| all.was_holder(record));
                let denied = own.clone().find(|own| {
                    matches!(&own.fact, Fact::Client(ClientFact::Answered { reply, .. })
                        if ErrorCode::reported(reply) == Some(ErrorCode::NoAuth))
                });
                let has_closed = own.find_map(|own| match &own.fact {
                    Fact::Client(ClientFact::Connected { .. }) => Some(false),
                    Fact::Client(ClientFact::Answered {
                        request: None,
                        reply: Ok(_),
                        ..
                    }) => Some(true),
                    _ => None,
                });
                if let Some((text, why)) = recipes::loss(call, *progress, was_holder)
                    && has_closed != Some(true)
                {
                    return Some((format!("{client} {text}"), Some(why.into())));
                }
                let why = match progress {
                    _ if has_closed == Some(true) => Some("it has closed its session".into()),
                    Progress::Failed(ErrorCode::NoAuth) if let Some(answer) = denied => {
                        self.line(answer).why
                    }
                    Progress::Failed(code) => Some(code.explain().into()),
                    _ => None,
                };
                (format!("{client} {result}"), why)
            }
            (Fact::Client(fact), Some(Endpoint::Client(client))) => of_client(fact, client)?,
            _ => return None,
        })
    }

    /// Why a candidate lost: the voters that found its log behind theirs, or that the winner had already.
    fn defeat(self, record: &Record, lost: Campaign, winner: ServerId) -> Clauses {
        let mut voters = Vec::new();
        for earlier in self.until(record) {
            voters.extend(
                lost.refuser(earlier)
                    .map(|voter| (Objection::LogBehind, voter)),
            );
            if let Fact::Raft(RaftFact::BecameLeader { term, votes, .. }) = &earlier.fact
                && (earlier.who, *term) == (Some(winner.into()), lost.term)
            {
                let others = votes.iter().filter(|voter| **voter != winner);
                voters.extend(others.map(|voter| (Objection::VotedFor(winner), (*voter).into())));
            }
        }
        let (text, why) = incidents::defeat(lost, &Objection::one_each(voters));
        let why = why.unwrap_or_else(|| format!("{winner} got the votes of a majority first"));
        (text, Some(why))
    }
}

fn of_client(fact: &ClientFact, client: ClientId) -> Option<Clauses> {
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
fn answered(client: ClientId, request: Option<&Request>, reply: &Reply) -> Option<Clauses> {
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
        return Some((news, Some(code.explain_for(part))));
    }
    let path = request.path()?.escape_debug();
    let news = match (request, reply) {
        (_, Ok(response)) if let Some((verb, object)) = change(request, response) => {
            format!("{client} learns that it has {verb}d {object}")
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
            if sets_watch(request) {
                format!("{client} lists the children of {path} ({names})")
            } else {
                format!("{client} lists the children of {path}: {names}")
            }
        }
        (Request::Sync { .. }, Ok(_)) => {
            format!("{client} syncs: its server has caught up with the leader")
        }
        (_, Err(code)) => {
            return Some((
                failed(client, request, *code)?,
                Some(code.explain_for(request)),
            ));
        }
        _ => return None,
    };
    let watch = if sets_watch(request) {
        ", and sets a watch"
    } else {
        ""
    };
    Some((news + watch, sequel(client, request)))
}

const fn sets_watch(request: &Request) -> bool {
    matches!(
        request,
        Request::Get { watch: true, .. }
            | Request::Exists { watch: true, .. }
            | Request::Children { watch: true, .. }
    )
}

/// What a successful write has done: a verb that ends in `e`, and its object.
fn change(request: &Request, response: &Response) -> Option<(&'static str, String)> {
    let object = match (request, response) {
        (Request::Create { mode, .. }, Response::Created { path, .. }) if mode.is_ephemeral() => {
            format!("the ephemeral znode {}", path.escape_debug())
        }
        (_, Response::Created { path, .. }) | (Request::Delete { path, .. }, _) => {
            path.escape_debug().to_string()
        }
        (Request::Set { path, data, .. }, _) => {
            format!("{} to {}", path.escape_debug(), quoted(data.as_ref()))
        }
        _ => return None,
    };
    Some((wishes::verb_of(request)?, object))
}

/// The words for a successful write at the time of its commit: `A creates /app`.
pub(super) fn effect_words(
    client: ClientId,
    request: &Request,
    response: &Response,
) -> Option<String> {
    let (verb, object) = change(request, response)?;
    Some(format!("{client} {verb}s {object}"))
}

pub(super) fn quoted(data: Option<&Data>) -> String {
    match data {
        Some(data) => format!("{:?}", String::from_utf8_lossy(data.bytes())),
        None => "no data".into(),
    }
}

/// What a successful request has set up for later.
fn sequel(client: ClientId, request: &Request) -> Option<String> {
    let watched = match request {
        Request::Create { mode, .. } if mode.is_ephemeral() => {
            return Some(format!("it will be deleted when {client}'s session ends"));
        }
        Request::Get { watch: true, .. } | Request::Exists { watch: true, .. } => "the znode",
        Request::Children { watch: true, .. } => "the list",
        _ => return None,
    };
    Some(format!(
        "the watch will tell {client} of the next change to {watched}"
    ))
}

fn failed(client: ClientId, request: &Request, code: ErrorCode) -> Option<String> {
    let path = request.path()?.escape_debug();
    let verb = wishes::verb_of(request)?;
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
