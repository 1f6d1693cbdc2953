//! Keeps the suggestions under "Try" true. The core's list is made seldom, and the cluster moves on meanwhile.

use std::fmt::Write;
use std::rc::Rc;

use quorumscope_core::ids::{Endpoint, ServerId};
use quorumscope_core::server::ServerRole;
use quorumscope_core::sim::World;
use quorumscope_core::view::{ClientView, Sentence, ServerView, Suggestion, Trials, View};

use crate::input::intent::spoken_of;
use crate::menus::{cluster, offers};

/// How long suggestions stay while time runs, in milliseconds.
const STAY_MS: f64 = 1_200.0;

/// What was suggested last. A new list costs some milliseconds, and buttons that change at every glance cannot be pressed.
#[derive(Default)]
pub(crate) struct Suggested {
    /// The [`situation`] that the list was made for, while all of the list applies.
    situation: Option<String>,
    leader: Option<ServerId>,
    /// When it was made, on the window's clock.
    at: f64,
    /// The cluster at that time.
    view: Option<Rc<View>>,
    /// The search for the list, until it has ended.
    trials: Option<Trials>,
    acts: Vec<Suggestion>,
    /// How many commands the run had done at the last look.
    commands: usize,
}

impl Suggested {
    /// Asks for a new list after any command, because the view does not show all that a command can change.
    pub(crate) fn note_commands(&mut self, commands: usize) {
        if std::mem::replace(&mut self.commands, commands) != commands {
            self.situation = None;
        }
    }

    /// The suggestions that applied at the last look, unless a new list is being made.
    pub(crate) fn acts(&self) -> Option<&[Suggestion]> {
        self.trials.is_none().then_some(&self.acts)
    }

    /// Drops the suggestions that no longer apply, and begins a new list when the situation has changed.
    pub(crate) fn follow(
        &mut self,
        world: &World,
        view: &Rc<View>,
        state: &[Sentence],
        is_playing: bool,
        now: f64,
    ) {
        let offered = self.acts.len();
        if let Some(then) = &self.view {
            self.acts.retain(|act| still_applies(act, then, view));
        }
        if self.acts.len() < offered {
            self.situation = None;
        }
        let situation = Some(situation(view, state));
        // What makes sense in an election does not once a server leads, and the other way round.
        let leader = offers::leader(view).map(|leader| leader.id);
        let rests = is_playing && leader == self.leader && now - self.at < STAY_MS;
        if situation != self.situation && !rests {
            *self = Self {
                situation,
                leader,
                at: now,
                view: Some(view.clone()),
                trials: Some(Trials::new(world)),
                acts: Vec::new(),
                commands: self.commands,
            };
        }
    }

    /// Tries one idea for the new list. After the last idea, `adapt` gets the list and the cluster that it was made for.
    pub(crate) fn try_next(
        &mut self,
        adapt: impl FnOnce(Vec<Suggestion>, &View) -> Vec<Suggestion>,
    ) {
        let found = self.trials.as_mut().and_then(Trials::try_next);
        if let Some((found, view)) = found.zip(self.view.as_ref()) {
            self.trials = None;
            self.acts = adapt(found, view);
            self.acts.retain(|act| has_effect(&act.line, view));
        }
    }
}

/// A key that changes whenever other suggestions may make sense.
fn situation(view: &View, state: &[Sentence]) -> String {
    let mut key = state.first().map(Sentence::news).unwrap_or_default();
    // Writing to a string cannot fail.
    for server in &view.servers {
        let _ = write!(key, "|{} {} {}", server.up, server.paused, server.role);
    }
    for client in &view.clients {
        let _ = write!(key, "|{} {}", client.paused, client.state);
    }
    let _ = write!(key, "|{}", cluster::has_cut_link(view));
    key
}

/// Whether a suggestion that was made for the cluster `then` still does what its label says.
pub(crate) fn still_applies(suggestion: &Suggestion, then: &View, now: &View) -> bool {
    let line = suggestion.line.as_str();
    if then.protocol != now.protocol || !has_effect(line, now) {
        return false;
    }
    // A label that only repeats its line makes no claim about the cluster.
    if suggestion.label == line {
        return true;
    }
    let is_unchanged = |end: &Endpoint| match *end {
        Endpoint::Server(id) => {
            offers::server(then, id).map(standing) == offers::server(now, id).map(standing)
        }
        Endpoint::Client(id) => {
            offers::client(then, id).map(holdings) == offers::client(now, id).map(holdings)
        }
    };
    // Such an idea is about the candidates or the leader, which its line does not name.
    let is_same_election = || {
        let (then, now) = (then.servers.iter(), now.servers.iter());
        then.map(|server| server.role)
            .eq(now.map(|server| server.role))
    };
    let about = spoken_of(line, then);
    let has_znode = |view: &View| {
        view.znodes
            .iter()
            .any(|znode| Some(&znode.path) == about.znode.as_ref())
    };
    about.endpoints.iter().all(is_unchanged)
        && has_znode(then) == has_znode(now)
        && (!matches!(verb(line), "timeout" | "align" | "partition") || is_same_election())
}

fn verb(line: &str) -> &str {
    line.split(' ').next().unwrap_or_default()
}

fn standing(server: &ServerView) -> impl PartialEq {
    let states = server.system.as_ref().map(|system| &system.states);
    (server.up, server.paused, server.role, states)
}

fn holdings(client: &ClientView) -> impl PartialEq {
    let recipes: Vec<_> = client.recipes.iter().map(|recipe| recipe.state).collect();
    let latest = client.operations.last().map(|operation| operation.number);
    (offers::runs(client), client.paused, recipes, latest)
}

/// Whether a line would change anything now.
fn has_effect(line: &str, view: &View) -> bool {
    let (server, client) = match spoken_of(line, view).endpoints.first() {
        Some(Endpoint::Server(id)) => (offers::server(view, *id), None),
        Some(Endpoint::Client(id)) => (None, offers::client(view, *id)),
        None => (None, None),
    };
    let is_paused =
        server.is_some_and(|server| server.paused) || client.is_some_and(|client| client.paused);
    match (verb(line), server) {
        ("restart", Some(server)) => !server.up,
        ("restart", None) => cluster::has_stopped_server(view),
        ("heal", _) => cluster::has_cut_link(view),
        ("resume", _) => is_paused,
        ("pause", _) => !is_paused,
        ("timeout", Some(server)) => {
            server.up && !server.has_role(ServerRole::Candidate) && !server.leads()
        }
        ("crash" | "request", Some(server)) => server.up,
        ("crash" | "request", None) => offers::leader(view).is_some(),
        _ => true,
    }
}
