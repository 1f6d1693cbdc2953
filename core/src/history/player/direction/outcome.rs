//! The last step of a question whose answer is a state, or is that something does not happen.

use super::super::Player;
use super::Cue;
use super::subjects::Subjects;
use crate::gist::FactKind;
use crate::ids::{ClientId, Endpoint, ServerId};
use crate::script::{Condition, Fact, Seen, ServerRef, ServerState};
use crate::sentence::{About, Part, Sentence, Topic, Urgency, listed, verb, words};
use crate::sim::health::Health;
use crate::sorting::SharedSort;
use crate::spec::Ability;
use crate::view::causes::Moment;
use crate::view::change::Subject;
use crate::view::{leader_of, operations_of, state_of, watches_of, what_is_so};

impl Player {
    /// The present as a step. `standing` are the claims that no step has made true, and `moments` those of the question.
    pub(super) fn state_cue(
        &self,
        subjects: &Subjects,
        standing: &[&(Fact, bool)],
        moments: &[Moment],
    ) -> Cue {
        let mut about = subjects.about();
        let state = self.state_after(subjects, moments);
        // A lock, or the advice about plain reads, is not what a request waits for.
        let troubles = || {
            state.iter().filter(|said| {
                said.urgency < Urgency::Calm && !matches!(said.topic, Topic::Lock | Topic::Read)
            })
        };
        let znode = subjects
            .claims
            .iter()
            .find(|(fact, _)| matches!(fact, Fact::Znode { .. }));
        let lock = standing_lock(&state, subjects, standing);
        let violations = self.branch().frontier.monitor.violations();
        let violation = violations.iter().find(|violation| {
            subjects
                .claims
                .contains(&(Fact::Violated(violation.invariant), true))
        });
        let parts = |said: &Sentence| said.parts.clone();
        let (label, text, why) = if let Some((text, why)) =
            self.without_event(standing, moments, &mut about)
        {
            ("No event".to_owned(), text, why)
        } else if let Some(violation) = violation {
            (
                "Violation".to_owned(),
                Part::of_clause(&violation.what),
                troubles().next().map(parts),
            )
        } else if let Some((client, open)) = self.open_request(subjects).filter(|_| lock.is_none())
        {
            let is_own =
                |said: &&Sentence| said.urgency == Urgency::Stuck || said.names(client.into());
            let own = troubles().filter(is_own).min_by_key(|said| said.urgency);
            (
                format!("{client} still waits"),
                open,
                own.or_else(|| troubles().next()).map(parts),
            )
        } else if let Some(claim) = znode {
            // If nothing has happened to the znode, the reason is whatever blocks the cluster or the claim's server.
            let lagging = self.lagging_server(&claim.0);
            let obstacle = troubles().find(|said| match said.topic {
                Topic::Leadership | Topic::Commit => said.urgency == Urgency::Stuck,
                Topic::Servers => lagging.is_some_and(|id| said.names(id.into())),
                _ => false,
            });
            (
                "The znode now".to_owned(),
                Part::of_clause(&self.state_of_znode(&claim.0, claim.1)),
                obstacle.filter(|_| standing.contains(&claim)).map(parts),
            )
        } else if let Some(said) = self
            .standstill(&state)
            .filter(|_| lock.is_none() && self.has_failed_request(subjects))
        {
            ("Writes are stuck".to_owned(), parts(said), None)
        } else {
            // If a service's data stays as it is, the service says why. A fault matters only if it blocks something.
            let stays = standing
                .iter()
                .any(|(fact, _)| matches!(fact, Fact::Service { .. }));
            let of_service = troubles().find(|said| stays && said.topic == Topic::System);
            let said = lock.or(of_service).or(state.first());
            about.endpoints.splice(
                ..0,
                said.into_iter()
                    .flat_map(|said| &said.parts)
                    .flat_map(|part| part.about().endpoints),
            );
            let why = troubles().find(|why| {
                Some(*why) != said
                    && lock.is_none()
                    && (of_service.is_none() || why.urgency == Urgency::Stuck)
            });
            (
                label(said).to_owned(),
                said.map(parts).unwrap_or_default(),
                why.map(parts),
            )
        };
        // Running servers without a vote make a missing majority look like a miscount.
        let note = self.standstill(&state).and_then(|_| self.non_voters());
        let why = why
            .into_iter()
            .chain(note)
            .reduce(|why, note| words![why, " ", note]);
        let sentences = std::iter::once(text).chain(why).collect();
        Cue {
            label: Some(label),
            subject: Subject::Situation,
            ..Cue::new(self.position(), sentences, about)
        }
    }

    /// The state line, beginning with the subjects, or else with the leader that `moments` have elected.
    fn state_after(&self, subjects: &Subjects, moments: &[Moment]) -> Vec<Sentence> {
        let mut state = state_of(self.world());
        if subjects.is_protocol && moments.iter().any(|moment| moment.has(FactKind::Victory)) {
            state.shared_sort_by_key(|said| !is_about_leader(said));
        }
        Sentence::lead_with(&mut state, &subjects.about());
        state
    }

    /// Whether the state line begins by saying that all is well with the leader.
    pub(super) fn is_at_rest(&self) -> bool {
        state_of(self.world())
            .first()
            .is_some_and(|said| said.urgency == Urgency::Calm && is_about_leader(said))
    }

    /// The sentence that says why no server can commit a write, if that is so.
    fn standstill<'a>(&self, state: &'a [Sentence]) -> Option<&'a Sentence> {
        let world = self.world();
        let said = state
            .iter()
            .find(|said| said.urgency == Urgency::Stuck && is_about_leader(said))?;
        leader_of(world)
            .is_none_or(|leader| !Health { world }.can_commit(leader))
            .then_some(said)
    }

    /// Whether the last request of one of the question's clients has ended in an error.
    fn has_failed_request(&self, subjects: &Subjects) -> bool {
        subjects.endpoints.iter().any(|end| {
            let Endpoint::Client(client) = *end else {
                return false;
            };
            let last = operations_of(self.world(), client)
                .into_iter()
                .max_by_key(|operation| operation.number);
            last.is_some_and(|last| matches!(last.answer, Some((_, Err(_)))))
        })
    }

    /// A sentence about the running members that no server counts as voters.
    fn non_voters(&self) -> Option<Vec<Part>> {
        let world = self.world();
        let running = world.nodes().iter().filter(|node| node.is_up());
        let mut servers: Vec<_> = running.map(crate::sim::Node::id).collect();
        let known: Vec<_> = servers
            .iter()
            .filter_map(|id| world.configuration_of(*id))
            .collect();
        servers.retain(|id| {
            known.iter().any(|members| members.contains(*id))
                && !known.iter().any(|members| members.is_voter(*id))
        });
        let are = if world.settings().protocol.has(Ability::Epochs) {
            verb(servers.len(), " is an observer", " are observers")
        } else {
            verb(servers.len(), " is a learner", " are learners")
        };
        let count = verb(servers.len(), ", so it does", ", so they do");
        (!servers.is_empty())
            .then(|| words![&servers[..], are, count, " not count towards a quorum."])
    }

    /// The server that `fact` asks about, if its copy of the znode differs from the leader's.
    fn lagging_server(&self, fact: &Fact) -> Option<ServerId> {
        let Fact::Znode {
            path,
            server: Some(ServerRef::Id(id)),
            ..
        } = fact
        else {
            return None;
        };
        let world = self.world();
        let copy = |id| world.server(id)?.service().tree().get(path.as_str());
        (copy(*id) != copy(leader_of(world)?)).then_some(*id)
    }

    /// How the znode of a claim stands, as a clause. `is_so` is the truth of `fact`.
    fn state_of_znode(&self, fact: &Fact, is_so: bool) -> String {
        let world = self.world();
        let leader = leader_of(world);
        if let Fact::Znode { path, data, server } = fact
            && let Ok(id) = server.unwrap_or(ServerRef::Leader).resolve(leader)
            && let Some(server) = world.server(id)
            && let znode = server.service().tree().get(path.as_str())
            && (znode.is_none() || data.is_none())
        {
            return match znode {
                Some(znode) if znode.owner().is_ephemeral() && leader.is_none() => {
                    format!("{path} still exists on {id}, and only a leader can expire its session")
                }
                Some(_) => format!("{path} exists on {id}"),
                None => format!("{path} does not exist on {id}"),
            };
        }
        // `what_is_so` describes the parts of a condition that do not hold.
        let claim = Condition::from(fact.clone());
        let denial = if is_so {
            Condition::Not(Box::new(claim))
        } else {
            claim
        };
        what_is_so(&denial, Seen::from(world))
    }

    /// The answer that a client of the question still waits for.
    fn open_request(&self, subjects: &Subjects) -> Option<(ClientId, Vec<Part>)> {
        subjects.endpoints.iter().find_map(|end| {
            let Endpoint::Client(client) = *end else {
                return None;
            };
            let open = operations_of(self.world(), client)
                .into_iter()
                .find(|operation| operation.answer.is_none())?;
            (!self.world().is_client_killed(client)).then(|| {
                (
                    client,
                    words![client, format!(" still has no answer to `{}`.", open.text)],
                )
            })
        })
    }

    /// The clients that the answer says are not notified, and what they watch.
    fn without_event(
        &self,
        standing: &[&(Fact, bool)],
        moments: &[Moment],
        about: &mut About,
    ) -> Option<(Vec<Part>, Option<Vec<Part>>)> {
        let unnotified = standing.iter().filter_map(|claim| match claim {
            (Fact::Notified { client, .. }, false) => Some(Endpoint::from(*client)),
            _ => None,
        });
        let clients: Vec<_> = unnotified
            .filter(|client| {
                !moments
                    .iter()
                    .any(|moment| moment.at == Some(*client) && moment.has(FactKind::Notification))
            })
            .collect();
        let (world, first) = (self.world(), *clients.first()?);
        let watches = world
            .nodes()
            .iter()
            .flat_map(|node| watches_of(world, node.id()));
        let paths: Vec<_> = watches
            .filter(|watch| watch.client.map(Endpoint::from) == Some(first))
            .map(|watch| watch.path)
            .collect();
        let why = match &paths[..] {
            [] => Some(format!(
                "no server has a watch of {first}. Each watch fires only once"
            )),
            [path] => Some(format!("{first} watches only {path}")),
            _ => None,
        };
        let text = format!(
            "{} {} no event",
            listed(&clients),
            verb(clients.len(), "gets", "get")
        );
        about.endpoints = clients;
        Some((Part::of_clause(&text), why.map(|why| Part::of_clause(&why))))
    }

    /// Whether the answer rests on a state, or on something that has not happened.
    pub(super) fn has_untold_outcome(
        &self,
        subjects: &Subjects,
        standing: &[&(Fact, bool)],
    ) -> bool {
        let is_state = |claim: &(Fact, bool)| match claim {
            (Fact::Znode { .. } | Fact::Notified { .. } | Fact::Leader, false)
            | (Fact::System { .. } | Fact::Violated(_), _) => true,
            (
                Fact::Znode { data: None, .. }
                | Fact::Server {
                    state: ServerState::Leader,
                    ..
                },
                true,
            ) => standing.contains(&claim),
            _ => false,
        };
        let may_wait =
            subjects.claims.is_empty() || subjects.claims.iter().any(|(_, is_so)| !is_so);
        let state = state_of(self.world());
        subjects.claims.iter().any(is_state)
            || self.has_failed_request(subjects) && self.standstill(&state).is_some()
            || may_wait && self.open_request(subjects).is_some()
            || standing_lock(&state, subjects, standing).is_some()
    }
}

const fn is_about_leader(said: &Sentence) -> bool {
    matches!(said.topic, Topic::Leadership | Topic::Commit)
}

/// The words on the button of a step that quotes the state line.
fn label(said: Option<&Sentence>) -> &'static str {
    match said.map(|said| said.topic) {
        Some(Topic::Leadership) => "The cluster now",
        Some(Topic::Commit | Topic::CatchUp) => "The log now",
        Some(Topic::Servers | Topic::Members) => "The servers now",
        Some(Topic::Client | Topic::Read) => "The client now",
        Some(Topic::Session) => "The session now",
        Some(Topic::Lock) => "The lock now",
        Some(Topic::System) | None => "The state now",
    }
}

/// The state line's sentence about a lock of the question, if the answer says that something stays as it is.
fn standing_lock<'a>(
    state: &'a [Sentence],
    subjects: &Subjects,
    standing: &[&(Fact, bool)],
) -> Option<&'a Sentence> {
    let stays = standing
        .iter()
        .any(|(fact, _)| matches!(fact, Fact::Holds { .. } | Fact::Service { .. }));
    state.iter().find(|said| {
        stays
            && matches!(said.topic, Topic::Lock | Topic::System)
            && said
                .parts
                .iter()
                .any(|part| subjects.has_key(part.about().znode.as_ref()))
    })
}
