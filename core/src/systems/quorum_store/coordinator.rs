//! The server that a client asks coordinates the request: it asks N servers, and waits for R or W (Dynamo §4.5, §4.6).

use super::config::Config;
use super::rules::{REPAIR_BEFORE_ANSWER, WAIT_FOR_QUORUM};
use super::server::{Context, Outbox};
use super::version::{Text, Versions};
use super::wire::Message;
use crate::gist::FactKind;
use crate::ids::{ClientId, ServerId};
use crate::kit::{DEADLINE, Note, Ticket};
use crate::sorted::SortedMap;
use crate::time::Time;

/// How often a coordinator asks a silent server within `quorum-timeout`.
const ATTEMPTS: u64 = 4;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Coordinator {
    config: Config,
    pub(super) open: SortedMap<ClientId, Request>,
    /// Each client's latest request, so that a duplicate gets no second timestamp.
    latest: SortedMap<ClientId, Ticket>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Phase {
    Read,
    Repair,
    Write,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Request {
    pub(super) ticket: Ticket,
    pub(super) key: Text,
    pub(super) phase: Phase,
    /// What the read has found so far, or what is being stored.
    versions: Versions,
    /// Each replica, with the server that is asked in its place.
    targets: Vec<(ServerId, ServerId)>,
    stand_ins: usize,
    /// The servers that have replied in this phase, with what they hold.
    pub(super) replies: SortedMap<ServerId, Versions>,
    pub(super) needed: usize,
    attempts: u64,
    retry_at: Time,
}

impl Request {
    /// The servers whose reply is missing.
    pub(super) fn silent(&self) -> impl Iterator<Item = ServerId> {
        self.targets
            .iter()
            .map(|(_, asked)| *asked)
            .filter(|it| !self.replies.contains_key(it))
    }

    fn ask(&self, outbox: &mut Outbox) {
        for (replica, asked) in self
            .targets
            .iter()
            .filter(|(_, it)| !self.replies.contains_key(it))
        {
            outbox.push_back((
                *asked,
                match self.phase {
                    Phase::Read => Message::Read(self.ticket, self.key.clone()),
                    _ => Message::Store(
                        self.ticket,
                        (self.key.clone(), *replica),
                        self.versions.clone(),
                    ),
                },
            ));
        }
    }

    /// Replaces silent servers by the next ones of the preference list, while there are any.
    fn choose_stand_ins(&mut self, config: &Config, cx: &mut Context<'_>) {
        let mut spares = config
            .preference_list(&self.key)
            .skip(config.n + self.stand_ins);
        for (replica, asked) in &mut self.targets {
            if !self.replies.contains_key(asked)
                && let Some(spare) = spares.next()
            {
                cx.tell(
                    Note::turn(format!("chooses {spare} to stand in for {replica}"))
                        .kind(FactKind::Timeout)
                        .because(format!("{asked} is silent")),
                );
                *asked = spare;
                self.stand_ins += 1;
            }
        }
    }

    fn answer(&self, cx: &mut Context<'_>) {
        let (client, count) = (self.ticket.client, self.replies.len());
        let note = Note::step(format!("answers {client}"))
            .kind(FactKind::Reply)
            .because(format!("it has {count} of {} replies", self.targets.len()));
        cx.tell(note.by(WAIT_FOR_QUORUM));
        cx.send_datagram(
            client,
            Message::Result(self.ticket, Some(self.versions.clone())),
        );
    }
}

impl Coordinator {
    pub(super) const fn new(config: Config) -> Self {
        Self {
            config,
            open: SortedMap::new(),
            latest: SortedMap::new(),
        }
    }

    pub(super) fn on_request(
        &mut self,
        request: Message,
        outbox: &mut Outbox,
        cx: &mut Context<'_>,
    ) {
        let config = self.config;
        let (ticket, key, phase, needed, versions) = match request {
            Message::Get(ticket, key, r) => (ticket, key, Phase::Read, r, Vec::new()),
            Message::Put(key, mut version, w) => {
                version.timestamp = cx.wall.as_micros() / 1_000;
                (version.ticket, key, Phase::Write, w, vec![version])
            }
            _ => return,
        };
        if self
            .latest
            .get(&ticket.client)
            .is_some_and(|it| *it >= ticket)
        {
            return;
        }
        self.latest.insert(ticket.client, ticket);
        let request = Request {
            ticket,
            targets: config.replicas(&key).map(|it| (it, it)).collect(),
            key,
            phase,
            versions: Versions(versions.into()),
            stand_ins: 0,
            replies: SortedMap::new(),
            needed: if config.rules.wait_for_quorum {
                needed
            } else {
                1
            },
            attempts: 1,
            retry_at: cx.now + config.timeout.fraction(1, ATTEMPTS),
        };
        request.ask(outbox);
        self.open.insert(ticket.client, request);
        self.set_timer(cx);
    }

    pub(super) fn on_reply(
        &mut self,
        from: ServerId,
        reply: Message,
        outbox: &mut Outbox,
        cx: &mut Context<'_>,
    ) {
        let (Message::Copy(ticket, _) | Message::Stored(ticket)) = reply else {
            return;
        };
        let Some(request) = self
            .open
            .get_mut(&ticket.client)
            .filter(|it| it.ticket == ticket)
        else {
            return;
        };
        let by = self.config.resolution();
        let held = match (reply, request.phase) {
            (Message::Copy(_, copy), Phase::Read) => copy,
            (Message::Stored(_), Phase::Repair | Phase::Write) => request.versions.clone(),
            _ => return,
        };
        request.versions.merge(&held, by);
        request.replies.insert(from, held);
        if request.replies.len() < request.needed {
            return;
        }
        let is_behind = |copy: &Versions| copy.lacks(&request.versions, by).is_some();
        if let Some((behind, _)) = request.replies.iter().find(|(_, it)| is_behind(it)) {
            let note =
                Note::turn(format!("repairs {} on {behind}", request.key)).kind(FactKind::Recovery);
            cx.tell(
                note.because(format!(
                    "the read has found {}, which {behind} lacks",
                    request.versions
                ))
                .by(REPAIR_BEFORE_ANSWER),
            );
            request.replies.retain(|_, it| !is_behind(it));
            request.phase = Phase::Repair;
            request.ask(outbox);
            if self.config.rules.repair_before_answer {
                return;
            }
        }
        request.answer(cx);
        self.open.remove(&ticket.client);
        self.set_timer(cx);
    }

    pub(super) fn on_timeout(&mut self, outbox: &mut Outbox, cx: &mut Context<'_>) {
        let config = self.config;
        self.open.retain(|client, request| {
            if request.retry_at > cx.now {
                return true;
            }
            if request.attempts == ATTEMPTS {
                let why = format!(
                    "after {} (quorum-timeout), it has {} of the {} replies that it needs",
                    config.timeout,
                    request.replies.len(),
                    request.needed
                );
                cx.tell(
                    Note::turn(format!("gives up the request of {client}"))
                        .kind(FactKind::Timeout)
                        .because(why)
                        .by(WAIT_FOR_QUORUM),
                );
                cx.send_datagram(*client, Message::Result(request.ticket, None));
                return false;
            }
            request.attempts += 1;
            request.retry_at = cx.now + config.timeout.fraction(1, ATTEMPTS);
            if config.sloppy {
                request.choose_stand_ins(&config, cx);
            }
            request.ask(outbox);
            true
        });
        self.set_timer(cx);
    }

    fn set_timer(&self, cx: &mut Context<'_>) {
        match self.open.values().map(|it| it.retry_at).min() {
            Some(at) => cx.set_timer(DEADLINE, at),
            None => cx.cancel_timer(DEADLINE),
        }
    }
}
