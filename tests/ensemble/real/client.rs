//! One real client: the orders for its process, and what the process reports. `Client.java` is the other end.

use std::collections::BTreeMap;

use quorumscope_core::client::{Input, recipes::Call};
use quorumscope_core::ids::{ClientId, ServerId, SessionId};
use quorumscope_core::script::{ClientAction, ClientState, Fact};
use quorumscope_core::time::{Duration, Time};
use quorumscope_core::zookeeper::frame::ToClient;
use quorumscope_core::zookeeper::{
    AddWatchMode, Data, ErrorCode, EventKind, Reply, Request, Response, Stat, WatchEvent, Zxid,
};

use super::process::Process;
use super::recipes::{Recipes, Ticket};
use super::server::member;
use super::{STRETCH, id_of, millis};
use crate::outcome::ClientLog;

#[derive(Default)]
pub(super) struct Client {
    pub(super) process: Option<Process>,
    pub(super) is_ready: bool,
    pub(super) log: ClientLog,
    pub(super) session: Option<Session>,
    asked: u64,
}

/// What a client has learned since the script last opened it.
pub(super) struct Session {
    /// Never `Idle`, which follows from `pending`.
    pub(super) state: ClientState,
    /// The server that it was last connected to.
    server: Option<ServerId>,
    /// The orders that wait for the first connection, as an application's requests do.
    early: Vec<Vec<String>>,
    pending: BTreeMap<u64, (Request, Option<Ticket>)>,
    answers: Vec<(Request, Reply)>,
    events: Vec<WatchEvent>,
    recipes: Recipes,
}

impl Client {
    pub(super) fn open(
        &mut self,
        id: ClientId,
        servers: (ServerId, u16),
        timeout: Duration,
        read_only: bool,
        shuffles: bool,
    ) {
        let (first, count) = (servers.0.number().to_string(), servers.1.to_string());
        let order = [
            "open",
            &first,
            &count,
            &millis(timeout),
            &read_only.to_string(),
            &shuffles.to_string(),
        ];
        self.process.as_mut().unwrap().tell(&order);
        let earlier = self.session.as_ref().map(|session| &session.recipes);
        self.session = Some(Session {
            state: ClientState::Disconnected,
            server: None,
            early: Vec::new(),
            pending: BTreeMap::new(),
            answers: Vec::new(),
            events: Vec::new(),
            recipes: Recipes::new(id, earlier),
        });
    }

    pub(super) fn act(&mut self, action: &ClientAction) {
        let session = self.session.as_mut().unwrap();
        match action {
            // The command language refuses a request after the end of a session.
            _ if matches!(session.state, ClientState::Closed | ClientState::Expired) => {}
            ClientAction::Kill => {
                session.state = ClientState::Closed;
                (self.process, self.is_ready) = (None, false);
            }
            ClientAction::Close => self.tell(vec!["close".into()]),
            ClientAction::Connect { server } => {
                session.disconnect(&mut self.log);
                self.tell(vec!["connect".into(), id_of(*server).number().to_string()]);
            }
            ClientAction::Request(operation) => self.ask(operation.into(), None),
            ClientAction::Recipe(recipe) => session.recipes.step(Input::Recipe(Call::from(recipe))),
            ClientAction::Release { path } => {
                session.recipes.step(Input::Release(path.as_str().into()));
            }
            _ => unreachable!("`playable` admits no other action"),
        }
        self.run_recipes();
    }

    fn tell(&mut self, order: Vec<String>) {
        let session = self.session.as_mut().unwrap();
        if session.server.is_none() {
            return session.early.push(order);
        }
        let fields: Vec<_> = order.iter().map(String::as_str).collect();
        self.process.as_mut().unwrap().tell(&fields);
    }

    fn ask(&mut self, request: Request, ticket: Option<Ticket>) {
        if let Request::AddAuth { scheme, credential } = &request {
            return self.tell(vec![
                "addauth".into(),
                scheme.to_string(),
                credential.to_string(),
            ]);
        }
        self.asked += 1;
        self.tell([vec!["ask".into(), self.asked.to_string()], fields(&request)].concat());
        let session = self.session.as_mut().unwrap();
        session.pending.insert(self.asked, (request, ticket));
    }

    fn run_recipes(&mut self) {
        for (ticket, request) in self.session.as_mut().unwrap().recipes.take_requests() {
            self.ask(request, Some(ticket));
        }
    }

    pub(super) fn hear(&mut self, line: &[&str]) {
        if line == ["ready"] {
            self.is_ready = true;
            return;
        }
        let session = self.session.as_mut().expect("a client's process starts");
        match *line {
            [
                "state",
                state @ ("SyncConnected" | "ConnectedReadOnly"),
                server,
            ] => {
                session.state = ClientState::Connected;
                session.server = Some(ServerId::new(server.parse().unwrap()));
                session.recipes.connect();
                self.log.connected(state == "ConnectedReadOnly");
                for order in std::mem::take(&mut session.early) {
                    self.tell(order);
                }
            }
            ["state", "Disconnected", _] => session.disconnect(&mut self.log),
            ["state", "Expired", _] => {
                session.state = ClientState::Expired;
                session.recipes.receive(ToClient::Expired);
                self.log.expired();
            }
            ["state", "Closed", _] => session.state = ClientState::Closed,
            ["event", kind, path] => {
                let event = WatchEvent {
                    kind: event_kind(kind),
                    path: path.into(),
                };
                self.log.notified(&event);
                session.events.push(event.clone());
                session
                    .recipes
                    .receive(ToClient::Event { event, zxid: None });
            }
            ["answer", tag, ref answer @ ..] => {
                let (request, ticket) = session.pending.remove(&tag.parse().unwrap()).unwrap();
                let reply = reply(&request, answer);
                self.log.answered(&request, &reply);
                match (ticket, &reply) {
                    (_, Err(ErrorCode::ConnectionLoss)) => session.disconnect(&mut self.log),
                    (Some(ticket), _) => session.recipes.answer(ticket, reply.clone()),
                    (None, _) => {}
                }
                session.answers.push((request, reply));
            }
            _ => panic!("a client says {line:?}"),
        }
        self.run_recipes();
    }
}

impl Session {
    fn disconnect(&mut self, log: &mut ClientLog) {
        if self.state == ClientState::Connected {
            self.state = ClientState::Disconnected;
            self.recipes.disconnect();
            log.disconnected();
        }
    }

    pub(super) fn is_at(&self, server: Option<ServerId>) -> bool {
        self.state == ClientState::Connected && self.server == server
    }

    pub(super) fn is_so(&self, fact: &Fact) -> bool {
        let has_read = |path: &str, wanted: Option<&String>| {
            let mut answers = self.answers.iter().rev();
            let last = answers.find(|(request, _)| matches!(request, Request::Get { path: read, .. } if **read == *path));
            matches!(last, Some((_, Ok(Response::Data { data, .. })))
                if wanted.is_none_or(|wanted| data.as_ref().and_then(Data::text) == Some(wanted)))
        };
        match fact {
            Fact::Client {
                state: ClientState::Idle,
                ..
            } => self.state == ClientState::Connected && self.pending.is_empty(),
            Fact::Client { state, .. } => self.state == *state,
            Fact::Notified { path, event, .. } => self.events.iter().any(|told| {
                path.as_deref().is_none_or(|path| *told.path == *path)
                    && event.is_none_or(|kind| told.kind == kind)
            }),
            Fact::Holds { path, .. } => {
                self.state != ClientState::Closed && self.recipes.holds(path)
            }
            Fact::Answered { error, .. } => {
                let last = self.answers.last();
                last.is_some_and(|(_, reply)| ErrorCode::reported(reply) == *error)
            }
            Fact::Read { path, data, .. } => has_read(path, Some(data)),
            Fact::Caches { path, data, .. } => has_read(path, data.as_ref()),
            _ => unreachable!("the other facts are about no client"),
        }
    }
}

fn event_kind(name: &str) -> EventKind {
    match name {
        "NodeCreated" => EventKind::NodeCreated,
        "NodeDeleted" => EventKind::NodeDeleted,
        "NodeDataChanged" => EventKind::NodeDataChanged,
        "NodeChildrenChanged" => EventKind::NodeChildrenChanged,
        _ => panic!("a client is told {name}"),
    }
}

fn hex(data: Option<&Data>) -> String {
    let Some(data) = data else { return "-".into() };
    let digits: Vec<_> = data
        .bytes()
        .iter()
        .map(|byte| format!("{byte:02x}"))
        .collect();
    digits.concat()
}

pub(super) fn unhex(digits: &str) -> Option<Data> {
    let byte = |at| u8::from_str_radix(&digits[at..at + 2], 16).unwrap();
    (digits != "-").then(|| Data::new((0..digits.len()).step_by(2).map(byte).collect::<Vec<_>>()))
}

/// The six fields of an operation, and those of its parts.
fn fields(request: &Request) -> Vec<String> {
    let six =
        |verb: &str, path: &str, data: Option<&Data>, number: i32, list: String, long: i64| {
            vec![
                verb.into(),
                path.into(),
                hex(data),
                number.to_string(),
                list,
                long.to_string(),
            ]
        };
    let plain = |verb, path, number| six(verb, path, None, number, String::new(), -1);
    match request {
        Request::Create {
            path,
            data,
            acl,
            mode,
        } => {
            let entries = acl.entries().iter().map(|entry| {
                format!(
                    "{}:{}:{}",
                    entry.perms.bits(),
                    entry.identity.scheme,
                    entry.identity.id
                )
            });
            let acl = entries.collect::<Vec<_>>().join(",");
            let ttl = mode.ttl().map_or(-1, |ttl| ttl * i64::from(STRETCH));
            six("create", path, data.as_ref(), mode.flag(), acl, ttl)
        }
        Request::Set {
            path,
            data,
            version,
        } => six("set", path, data.as_ref(), *version, String::new(), -1),
        Request::Delete { path, version } => plain("delete", path, *version),
        Request::Check { path, version } => plain("check", path, *version),
        Request::Exists { path, watch } => plain("exists", path, (*watch).into()),
        Request::Get { path, watch } => plain("get", path, (*watch).into()),
        Request::Children { path, watch } => plain("children", path, (*watch).into()),
        Request::Sync { path } => plain("sync", path, 0),
        Request::AddWatch { path, mode } => {
            plain("addwatch", path, (*mode != AddWatchMode::Persistent).into())
        }
        Request::Multi(parts) => [
            plain("multi", "", 0),
            parts.iter().flat_map(fields).collect(),
        ]
        .concat(),
        Request::Reconfig(change) => {
            let joining: Vec<_> = change.joining.iter().map(|id| member(*id, true)).collect();
            let leaving: Vec<_> = change
                .leaving
                .iter()
                .map(|id| id.number().to_string())
                .collect();
            let from = change.from.map_or(-1, |version| version.number() as i64);
            six(
                "reconfig",
                &joining.join(","),
                None,
                0,
                leaving.join(","),
                from,
            )
        }
        _ => panic!("the Java driver lacks `{request}`"),
    }
}

/// Reads a code, four numbers of a stat, and a value.
fn reply(request: &Request, fields: &[&str]) -> Reply {
    let number = |at: usize| fields[at].parse::<i64>().unwrap();
    if number(0) != 0 {
        let mut codes = ErrorCode::ALL.iter();
        return Err(*codes
            .find(|code| i64::from(code.code()) == number(0))
            .unwrap());
    }
    let stat = Stat {
        version: number(1) as i32,
        czxid: Zxid::of_number(number(2) as u64),
        mzxid: Zxid::of_number(number(3) as u64),
        owner: (number(4) != 0).then(|| SessionId::new(number(4))),
        pzxid: Zxid::ZERO,
        ctime: Time::ZERO,
        mtime: Time::ZERO,
        cversion: 0,
        aversion: 0,
        data_length: 0,
        num_children: 0,
    };
    let value = fields[5];
    Ok(match request {
        Request::Create { .. } => Response::Created {
            path: value.into(),
            stat: Some(stat),
        },
        Request::Delete { .. } => Response::Deleted,
        Request::Set { .. } | Request::Exists { .. } => Response::Stat(stat),
        Request::Get { .. } | Request::Reconfig(_) => Response::Data {
            data: unhex(value),
            stat,
        },
        Request::Children { .. } => {
            let names = value.split_terminator('/').map(Into::into).collect();
            Response::Children { names, stat }
        }
        Request::Sync { path } => Response::Synced { path: path.clone() },
        Request::Multi(_) => Response::Multi(Vec::new()),
        _ => Response::Done,
    })
}
