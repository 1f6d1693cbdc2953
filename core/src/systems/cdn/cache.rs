//! A cache: an edge or the parent. It keeps everything in memory.

use super::rules::{COLLAPSE_MISSES, EXPIRE_COPIES, SHARE_NOTHING_PRIVATE};
use super::server::Context;
use super::wire::{Content, Message, Page, Request, RequestId};
use super::{EDGE_HEARTBEAT, MAPPER, ORIGIN, PARENT, REQUEST_TIMEOUT, Rules, STALE_IF_ERROR, TTL};
use crate::gist::FactKind;
use crate::ids::ServerId;
use crate::kit::{DEADLINE, Note, TICK};
use crate::sim::host::Boot;
use crate::sorted::SortedMap;
use crate::time::{Duration, Time};

/// How many copies a cache keeps. The copy that expires first makes room.
const CAPACITY: usize = 32;
const FETCH_TIMEOUT: Duration = Duration::from_millis(150);
/// An edge tries the parent twice, and then the origin. After the last attempt, the fetch is overdue.
const ATTEMPTS_AT_PARENT: u8 = 2;
pub(super) const PARENT_TIMEOUT: Duration =
    Duration::from_millis(FETCH_TIMEOUT.as_millis() * ATTEMPTS_AT_PARENT as u64);
const ATTEMPTS: u8 = 5;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Cache {
    id: ServerId,
    rules: Rules,
    pub(super) ttl: Duration,
    stale_if_error: Duration,
    heartbeat: Duration,
    pub(super) copies: SortedMap<Page, Cached>,
    pub(super) fetches: Vec<Fetch>,
    /// The cache repeats these fetches no more, and a new request starts another. It still takes their answers.
    pub(super) overdue: Vec<Fetch>,
    pub(super) hits: u64,
    pub(super) misses: u64,
    started: u64,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Cached {
    pub(super) content: Content,
    /// When the cache first asked for it. Counting from there includes the time on the way.
    asked: Time,
    /// The age that the answer reported.
    age: Duration,
}

impl Cached {
    pub(super) fn age(&self, now: Time) -> Duration {
        self.age + now.since(self.asked)
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Fetch {
    pub(super) request: Request,
    pub(super) from: ServerId,
    attempts: u8,
    due: Time,
    /// Each with the time at which it arrived.
    pub(super) waiters: Vec<(Request, Time)>,
}

impl Cache {
    pub(super) fn boot(boot: &Boot<'_>, rules: Rules, cx: &mut Context<'_>) -> Self {
        let cache = Self {
            id: boot.id,
            rules,
            ttl: boot.settings.service.duration(&TTL),
            stale_if_error: boot.settings.service.duration(&STALE_IF_ERROR),
            heartbeat: boot.settings.service.duration(&EDGE_HEARTBEAT),
            copies: SortedMap::new(),
            fetches: Vec::new(),
            overdue: Vec::new(),
            hits: 0,
            misses: 0,
            started: 0,
        };
        if boot.id != PARENT {
            cache.heartbeat(cx);
        }
        cache
    }

    pub(super) fn heartbeat(&self, cx: &mut Context<'_>) {
        let waiters = self
            .fetches
            .iter()
            .chain(&self.overdue)
            .flat_map(|fetch| &fetch.waiters);
        let clients = waiters.map(|(request, _)| request.user).collect();
        cx.send(MAPPER, Message::Alive(clients));
        cx.set_timer(TICK, cx.now + self.heartbeat);
    }

    pub(super) fn is_fresh(&self, copy: &Cached, now: Time) -> bool {
        copy.age(now) < self.ttl || !self.rules.expire_copies
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context<'_>) {
        match message {
            Message::Get(request) => self.on_request(request, cx),
            Message::Content(id, content, age) => self.on_content(id, content, age, cx),
            Message::Purge(ticket, number, page) => {
                self.purge(&page, cx);
                cx.send_datagram(ticket.client, Message::Purged(ticket, number, page));
            }
            _ => {}
        }
    }

    fn purge(&mut self, page: &Page, cx: &mut Context<'_>) {
        if let Some(copy) = self.copies.remove(page) {
            cx.tell(
                Note::turn(format!("drops {}", copy.content))
                    .kind(FactKind::Effect)
                    .because("it is purged"),
            );
        }
        // The answer to an open fetch may be the old version, so the cache asks again under a new name.
        let mut waiters = Vec::new();
        for fetches in [&mut self.fetches, &mut self.overdue] {
            let own = fetches.extract_if(.., |fetch| fetch.request.page == *page);
            waiters.extend(own.flat_map(|fetch| fetch.waiters));
        }
        if !waiters.is_empty() {
            self.start_fetch(waiters, cx);
        }
    }

    /// Gives the waiters of an unanswered fetch an expired copy, if `stale-if-error` allows it (RFC 5861 §4).
    fn serve_expired(&self, fetch: &mut Fetch, cx: &mut Context<'_>) {
        let is_allowed = self.stale_if_error > Duration::ZERO;
        let is_usable =
            |copy: &&Cached| is_allowed && copy.age(cx.now) < self.ttl + self.stale_if_error;
        if let Some(copy) = self.copies.get(&fetch.request.page).filter(is_usable) {
            for (request, _) in fetch.waiters.drain(..) {
                let note = Note::turn(format!("gives {} its expired copy", request.asker))
                    .kind(FactKind::Timeout);
                cx.tell(note.because(format!(
                    "{} has not answered, and stale-if-error allows it",
                    fetch.from
                )));
                self.serve(&request, copy, cx);
            }
        }
    }

    fn on_request(&mut self, request: Request, cx: &mut Context<'_>) {
        let (page, asker) = (&request.page, request.asker);
        if self
            .fetches
            .iter()
            .flat_map(|it| &it.waiters)
            .any(|(it, _)| *it == request)
        {
            return;
        }
        let copy = self.copies.get(page);
        if let Some(copy) = copy.filter(|it| self.is_fresh(it, cx.now)) {
            self.hits += 1;
            let why = format!(
                "it counts its copy as {} ms old, and as fresh",
                copy.age(cx.now).as_millis()
            );
            cx.tell(Note::turn(format!("gives {} to {asker}", copy.content)).because(why));
            return self.serve(&request, copy, cx);
        }
        self.misses += 1;
        let open = self.fetches.iter_mut().find(|it| it.request.page == *page);
        if let Some(fetch) = open.filter(|_| self.rules.collapse_misses) {
            let note = Note::turn(format!("lets {asker} wait for {page}")).kind(FactKind::Wait);
            cx.tell(
                note.because("it is fetching that page already")
                    .by(COLLAPSE_MISSES),
            );
            return fetch.waiters.push((request, cx.now));
        }
        let note = Note::step(format!("fetches {page} for {asker}"));
        cx.tell(match copy {
            Some(_) => note.because("its copy has expired").by(EXPIRE_COPIES),
            None => note.because("it has no copy"),
        });
        self.start_fetch(vec![(request, cx.now)], cx);
    }

    fn serve(&self, request: &Request, copy: &Cached, cx: &mut Context<'_>) {
        let age = if self.rules.pass_age_on {
            copy.age(cx.now)
        } else {
            Duration::ZERO
        };
        request.answer(copy.content.clone(), age, cx);
    }

    /// Fetches on behalf of the first waiter.
    fn start_fetch(&mut self, waiters: Vec<(Request, Time)>, cx: &mut Context<'_>) {
        self.started += 1;
        let request = Request {
            asker: self.id.into(),
            id: (cx.now, self.started),
            ..waiters[0].0.clone()
        };
        let from = if self.id != PARENT && self.rules.ask_parent {
            PARENT
        } else {
            ORIGIN
        };
        cx.send(from, Message::Get(request.clone()));
        let due = cx.now + FETCH_TIMEOUT;
        self.fetches.push(Fetch {
            request,
            from,
            attempts: 1,
            due,
            waiters,
        });
        self.set_deadline(cx);
    }

    fn next_due(&self) -> Option<Time> {
        self.fetches
            .iter()
            .chain(&self.overdue)
            .map(|fetch| fetch.due)
            .min()
    }

    fn set_deadline(&self, cx: &mut Context<'_>) {
        match self.next_due() {
            Some(due) => cx.set_timer(DEADLINE, due),
            None => cx.cancel_timer(DEADLINE),
        }
    }

    pub(super) fn repeat_fetches(&mut self, cx: &mut Context<'_>) {
        // A drifting clock may show a little less than the deadline when the timer rings.
        let now = self.next_due().map_or(cx.now, |due| due.max(cx.now));
        for fetch in self.overdue.extract_if(.., |fetch| fetch.due <= now) {
            let note = Note::step(format!(
                "gives up a fetch of {} after {REQUEST_TIMEOUT}",
                fetch.request.page
            ))
            .kind(FactKind::Timeout);
            cx.tell(note.because(format!(
                "{} has not answered, and no client waits longer",
                fetch.from
            )));
        }
        let is_overdue = |fetch: &mut Fetch| fetch.due <= now && fetch.attempts >= ATTEMPTS;
        let overdue: Vec<_> = self.fetches.extract_if(.., is_overdue).collect();
        for mut fetch in overdue {
            let arrivals = fetch.waiters.iter().map(|(_, arrived)| *arrived);
            let due = now.max(arrivals.max().unwrap_or(now) + REQUEST_TIMEOUT);
            self.serve_expired(&mut fetch, cx);
            self.overdue.push(Fetch { due, ..fetch });
        }
        for fetch in self.fetches.iter_mut().filter(|it| it.due <= now) {
            let silent = fetch.from;
            if fetch.attempts >= ATTEMPTS_AT_PARENT {
                fetch.from = ORIGIN;
            }
            let note = Note::shared(
                ["repeats its", "repeat their"],
                format!("fetch of {} at {}", fetch.request.page, fetch.from),
            )
            .kind(FactKind::Retry);
            cx.tell(note.because(format!("{silent} has not answered")));
            (fetch.attempts, fetch.due) = (fetch.attempts + 1, now + FETCH_TIMEOUT);
            cx.send(fetch.from, Message::Get(fetch.request.clone()));
        }
        self.set_deadline(cx);
    }

    fn on_content(&mut self, id: RequestId, content: Content, age: Duration, cx: &mut Context<'_>) {
        let take =
            |list: &mut Vec<Fetch>| list.extract_if(.., |fetch| fetch.request.id == id).next();
        let overdue = take(&mut self.overdue);
        let is_overdue = overdue.is_some();
        let Some(fetch) = overdue.or_else(|| take(&mut self.fetches)) else {
            return;
        };
        let owner = content.owner.filter(|_| self.rules.share_nothing_private);
        let copy = Cached {
            content,
            asked: id.0,
            age,
        };
        let mut late = Vec::new();
        for (request, arrived) in fetch.waiters {
            // The tier above vouches for requests that are older than the fetch, however short the TTL is.
            let is_current = arrived <= copy.asked || self.is_fresh(&copy, arrived);
            if owner.is_none_or(|it| it == request.user) && is_current {
                self.serve(&request, &copy, cx);
            } else if owner.is_some() {
                let note = Note::step(format!(
                    "fetches {} again for {}",
                    request.page, request.user
                ))
                .kind(FactKind::Retry);
                cx.tell(
                    note.because("the answer is private")
                        .by(SHARE_NOTHING_PRIVATE),
                );
                self.start_fetch(vec![(request, arrived)], cx);
            } else {
                late.push((request, arrived));
            }
        }
        // This edge has asked the origin, too. That answer has no age, so it may be fresh enough for the later requests.
        if !late.is_empty() && fetch.from == ORIGIN && age > Duration::ZERO {
            self.overdue.push(Fetch {
                due: cx.now + REQUEST_TIMEOUT,
                waiters: late.clone(),
                ..fetch
            });
        }
        let page = &copy.content.page;
        if let Some(next) = self
            .fetches
            .iter_mut()
            .find(|next| next.request.page == *page)
        {
            next.waiters.extend(late);
        } else if !late.is_empty() {
            let note = Note::step(format!("fetches {page} again")).kind(FactKind::Retry);
            cx.tell(
                note.because("the answer is too old for the later requests")
                    .by(EXPIRE_COPIES),
            );
            self.start_fetch(late, cx);
        }
        // The answer to an overdue fetch may come after that to a later one.
        // So may the parent's expired copy.
        let is_older =
            |kept: &Cached| kept.asked > copy.asked || kept.content.version > copy.content.version;
        let is_superseded = is_overdue && self.copies.get(page).is_some_and(is_older);
        if owner.is_none() && !is_superseded {
            cx.tell(
                Note::shared(["keeps", "keep"], format!("a copy of {}", copy.content))
                    .kind(FactKind::Routine),
            );
            self.keep(copy, cx.now);
        }
        self.set_deadline(cx);
    }

    fn keep(&mut self, copy: Cached, now: Time) {
        self.copies.insert(copy.content.page.clone(), copy);
        if self.copies.len() > CAPACITY
            && let Some(oldest) = self.copies.values().max_by_key(|it| it.age(now))
        {
            let page = oldest.content.page.clone();
            self.copies.remove(&page);
        }
    }
}
