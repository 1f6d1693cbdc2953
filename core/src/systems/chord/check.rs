//! Zave's invariant and what follows from it, what clients may expect, and the two assumptions behind both.
//!
//! A ring often survives an unmet assumption, so that alone is no violation. Later harm is reported under its name.

use imbl::OrdMap;

use super::Chord;
use super::circle::{Key, Peer};
use super::client::Job;
use super::node::{Node, Pointers};
use super::survey::{Survey, nodes_of};
use super::wire::{Body, Entry, Packet, Route, Verb, list};
use crate::check::Violations;
use crate::check::services::{Service, ServiceChecker};
use crate::explain::{Clash, Property, properties};
use crate::ids::{ClientId, ServerId};
use crate::raft::Index;
use crate::sim::{self, World};
use crate::sorted::SortedMap;
use crate::time::Time;

properties! {
    PROPERTIES:
    SILENCE "silence_is_death" "Assumption: silence is death"
        "the proof needs nodes to drop only successors that have crashed, and none that is just slow or cut off", "Zave 2016, assumptions";
    FEW_FAILURES "few_failures" "Assumption: few failures"
        "the proof needs crashes to leave a live entry in every list, and more live nodes that no list skips than a list has entries", "Zave 2016, assumptions";
    LIVE_SUCCESSOR "live_successor" "Live successor"
        "under both assumptions, every node has a live node in its successor list", "Zave 2016, OneLiveSuccessor";
    PRINCIPALS "enough_principals" "Enough principals"
        "under both assumptions, more nodes than a list has entries are principals, which no list skips", "Zave 2016, SufficientPrincipals";
    ONE_RING "one_ring" "One ring"
        "under both assumptions, the first live successors form at most one ring", "Zave 2012, AtMostOneRing";
    ORDERED_RING "ordered_ring" "Ordered ring"
        "under both assumptions, the ring goes round the circle exactly once", "Zave 2012, OrderedRing";
    RIGHT_OWNER "right_owner" "Right owner"
        "under both assumptions and while all neighbours are right, a lookup finds the first node at or after its key", "Chord §4.3";
    KEYS_FOUND "keys_are_found" "Keys are found"
        "under both assumptions and while all neighbours are right, a read finds the last confirmed write, unless a crash has destroyed it", "Chord §4.4";
}

pub(crate) const CHECKS: Service = Service {
    properties: PROPERTIES,
    lost: &[
        ("copy_list_on_joining", &[LIVE_SUCCESSOR.name]),
        ("ask_before_adopting", &[LIVE_SUCCESSOR.name]),
        (
            "adopt_with_list",
            &[PRINCIPALS.name, ONE_RING.name, ORDERED_RING.name],
        ),
        (
            "start_with_a_ring",
            &[LIVE_SUCCESSOR.name, FEW_FAILURES.name, "liveness"],
        ),
        ("replace_dead_predecessor", &["liveness"]),
        ("hand_over_keys", &[KEYS_FOUND.name]),
    ],
    checker: || Box::<Checker>::default(),
};

#[derive(Clone, Debug, Default)]
struct Checker {
    /// The nodes of each server at the last look.
    seen: SortedMap<ServerId, Vec<Seen>>,
    had_principals: bool,
    /// Since when all neighbours have been right.
    consistent_since: Option<Time>,
    /// The newest write of each key that a client has seen confirmed: its stamp, the time, and the owner.
    confirmed: OrdMap<Key, (u64, Time, ServerId)>,
    /// The highest stamp of each key that a crashed server held.
    destroyed: OrdMap<Key, u64>,
    /// The incarnation of each client, and the number of its last operation that was judged.
    judged: SortedMap<ClientId, (u64, u64)>,
}

type Seen = (Pointers, OrdMap<Key, Entry>);
type Verdict = Result<(), Box<(Property, Clash)>>;

fn violated(property: Property, what: String, facts: [(ServerId, String); 2]) -> Verdict {
    Err(Box::new((property, Clash { what, facts })))
}

/// Reports harm. After an unmet assumption, that assumption takes the blame, once.
fn note(verdict: Verdict, world: &World, violations: &mut Violations) {
    let is_first = violations.holds(SILENCE.name) && violations.holds(FEW_FAILURES.name);
    let (true, Err(violation)) = (is_first, verdict) else {
        return;
    };
    let (Property { mut name, .. }, mut clash) = *violation;
    if let Some(lapse) = violations
        .lapses()
        .first()
        .filter(|_| name != FEW_FAILURES.name)
    {
        name = lapse.invariant;
        clash.what = format!(
            "{}. Chord has promised nothing since {}, when {}",
            clash.what, lapse.time, lapse.what
        );
    }
    violations.add(world, name, clash);
}

fn note_lapse(verdict: Verdict, world: &World, violations: &mut Violations) {
    if let Err(lapse) = verdict {
        violations.add_lapse(world, lapse.0.name, lapse.1);
    }
}

fn its_list(node: &Node) -> (ServerId, String) {
    let successors = list(&node.pointers.successors);
    (node.server(), format!("its successors are {successors}"))
}

impl ServiceChecker for Checker {
    fn look_at(&mut self, world: &World, id: ServerId, _: Option<Index>, out: &mut Violations) {
        let nodes = nodes_of(world, id);
        let old = self.seen.get(&id).map_or(&[][..], |it| it);
        let old_pointers = old.iter().map(|(it, _)| it);
        let is_same = old_pointers.eq(nodes.iter().map(|it| &it.pointers));
        if is_same
            && old
                .iter()
                .zip(nodes)
                .all(|(old, it)| old.1.ptr_eq(&it.store))
        {
            return;
        }
        let has_crashed = !old.is_empty() && nodes.is_empty();
        if has_crashed {
            for (key, entry) in old.iter().flat_map(|(_, store)| store) {
                let stamp = self.destroyed.entry(key.clone()).or_default();
                *stamp = entry.stamp.max(*stamp);
            }
        }
        let now = nodes
            .iter()
            .map(|it| (it.pointers.clone(), it.store.clone()));
        self.seen.insert(id, now.collect());
        if is_same {
            return;
        }
        let survey = Survey::of(world);
        let since = self.consistent_since.filter(|_| !has_crashed);
        self.consistent_since = survey.is_consistent().then(|| since.unwrap_or(world.now()));
        note_lapse(silence(&survey, nodes), world, out);
        let has_dropped_live = out
            .lapses()
            .iter()
            .any(|lapse| lapse.invariant == SILENCE.name);
        note(live_successors(&survey, has_dropped_live), world, out);
        let principals = self.principals(world, &survey, id, has_crashed);
        if has_crashed {
            note_lapse(principals, world, out);
        } else if out.lapses().is_empty() {
            note(principals, world, out);
        }
        note(rings(&survey), world, out);
    }

    fn listen(&mut self, world: &World, violations: &mut Violations) {
        for (id, client) in world.clients_of::<Chord>() {
            let Some(job) = client.finished.back() else {
                continue;
            };
            let latest = (world.client_incarnation(id), job.request.number);
            if self.judged.get(&id) != Some(&latest) {
                self.judged.insert(id, latest);
                note(self.judge(world, id, job), world, violations);
            }
        }
    }

    fn clone_box(&self) -> Box<dyn ServiceChecker> {
        Box::new(self.clone())
    }
}

fn silence(survey: &Survey<'_>, nodes: &[Node]) -> Verdict {
    for node in nodes {
        if let Some(dropped) = node.pointers.dropped.filter(|it| survey.is_live(*it)) {
            let (own, other) = (node.server(), dropped.server);
            let what = format!("{own} took {other} for dead, although {other} had not crashed");
            let facts = [
                (own, format!("it has dropped {other}")),
                (other, "it has not crashed".into()),
            ];
            return violated(SILENCE, what, facts);
        }
    }
    Ok(())
}

/// A list of r different nodes is all that the protocol can do. If they all fail, the failures are to blame.
fn live_successors(survey: &Survey<'_>, has_dropped_live: bool) -> Verdict {
    let mut members = survey.members.iter();
    let Some(node) = members.find(|it| survey.best_successor(it).is_none()) else {
        return Ok(());
    };
    let mut different = node.pointers.successors.clone();
    different.sort_unstable();
    different.dedup();
    let own = node.server();
    if has_dropped_live {
        let what = format!("{own} knows no live successor any more");
        let facts = [
            its_list(node),
            (own, "it cannot find the ring again".into()),
        ];
        return violated(SILENCE, what, facts);
    }
    let facts = [
        its_list(node),
        (node.successor().server, "it has crashed".into()),
    ];
    if different.len() == survey.config.successors {
        let what = format!(
            "every successor of {own} has crashed before {own} could learn of more, so it points at no live node"
        );
        return violated(FEW_FAILURES, what, facts);
    }
    let what = format!("{own} knows no live successor, although its list had room for more nodes");
    violated(LIVE_SUCCESSOR, what, facts)
}

fn rings(survey: &Survey<'_>) -> Verdict {
    let rings = survey.rings();
    let of = |index: usize| its_list(survey.members[index]);
    if let [one, other, ..] = &rings[..] {
        let facts = [of(one[0]), of(other[0])];
        let what = format!("{} and {} are in separate rings", facts[0].0, facts[1].0);
        return violated(ONE_RING, what, facts);
    }
    let ring = rings.concat();
    let steps = ring.iter().zip(ring.iter().cycle().skip(1));
    let wraps: Vec<_> = steps.filter(|(from, to)| to <= from).collect();
    if let [(one, _), (other, _), ..] = wraps[..] {
        let what = format!("the ring goes round the circle {} times", wraps.len());
        return violated(ORDERED_RING, what, [of(*one), of(*other)]);
    }
    Ok(())
}

/// The successor list in an answer on its way, with its sender.
fn list_in_flight(message: &sim::InFlight) -> Option<(Peer, &[Peer])> {
    let sim::Body::Peer(message) = &message.body else {
        return None;
    };
    let packet: &Packet = message.downcast()?;
    match &packet.body {
        Body::Neighbors { successors, .. }
        | Body::Route {
            route: Route::Found(successors),
            ..
        } => Some((packet.from, successors)),
        _ => None,
    }
}

impl Checker {
    fn principals(
        &mut self,
        world: &World,
        survey: &Survey<'_>,
        changed: ServerId,
        has_crashed: bool,
    ) -> Verdict {
        let count = survey.members.len();
        let mut is_principal = vec![true; count];
        let held = survey.members.iter().map(|it| &it.pointers);
        let held = held.map(|it| (it.own, &it.successors[..]));
        for (mut from, list) in held.chain(world.network().flying().filter_map(list_in_flight)) {
            for to in list {
                let first = survey.rank(from.position) + usize::from(survey.is_live(from));
                let is_skipped = |it: &usize| {
                    let position = survey.at(*it).position;
                    position.is_between(from.position, to.position)
                };
                for index in (first..first + count).take_while(is_skipped) {
                    is_principal[index % count] = false;
                }
                from = *to;
            }
        }
        let principals = is_principal.iter().filter(|it| **it).count();
        let needed = survey.config.successors + 1;
        // A ring that starts with one node has too few from the start. The other invariants show what comes of that.
        if !std::mem::replace(&mut self.had_principals, principals >= needed)
            || principals >= needed
        {
            return Ok(());
        }
        let (property, deed) = if has_crashed {
            (FEW_FAILURES, "crashed")
        } else {
            (PRINCIPALS, "changed its list")
        };
        let what = format!(
            "{changed} {deed} and left only {principals} nodes that no successor list skips. The proof needs {needed}"
        );
        let facts = [
            format!("it {deed}"),
            format!("the ring needs {needed} principals"),
        ];
        violated(property, what, facts.map(|it| (changed, it)))
    }

    fn judge(&mut self, world: &World, client: ClientId, job: &Job) -> Verdict {
        let Some(answer) = job.answer() else {
            return Ok(());
        };
        let (key, verb) = (&job.request.operation.key, &job.request.operation.verb);
        let (named, stamp) = (
            answer.owner.server,
            answer.entry.as_ref().map(|it| it.stamp),
        );
        let confirmed = self.confirmed.get(key).copied();
        if let (Verb::Put(_), Some(stamp)) = (verb, stamp)
            && confirmed.is_none_or(|(old, ..)| old < stamp)
        {
            self.confirmed
                .insert(key.clone(), (stamp, world.now(), named));
        }
        if self
            .consistent_since
            .is_none_or(|since| job.invoked < since)
        {
            return Ok(());
        }
        if let Some(owner) = Survey::of(world).owner(key.position)
            && owner != answer.owner
        {
            let owner = owner.server;
            let what = format!("{client} is told that {named} owns `{key}`, but {owner} does");
            let facts = [
                (named, "the lookup ends here"),
                (owner, "it is the first node after the key"),
            ];
            return violated(RIGHT_OWNER, what, facts.map(|(at, it)| (at, it.into())));
        }
        if let (Verb::Get, Some((written, at, holder))) = (verb, confirmed)
            && at < job.invoked
            && stamp.max(self.destroyed.get(key).copied()) < Some(written)
        {
            let what = format!(
                "{client} does not find the last value of `{key}` on its owner {named}, although no crash has destroyed it"
            );
            let facts = [
                (holder, "it has confirmed the write"),
                (named, "it lacks the value"),
            ];
            return violated(KEYS_FOUND, what, facts.map(|(at, it)| (at, it.into())));
        }
        Ok(())
    }
}
