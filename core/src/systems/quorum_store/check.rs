//! The invariants. Each demands only what the settings promise: with R + W ≤ N, a stale read is no violation.

use imbl::OrdMap;

use super::QuorumStore;
use super::client::{Answer, Session};
use super::config::Config;
use super::language::key;
use super::version::{Text, Version, Versions};
use crate::check::services::Service;
use crate::explain::{Property, properties};
use crate::ids::ServerId;
use crate::kit::{self, Checker, Finding, Finished, Judge};
use crate::sim::World;
use crate::sorted::SortedMap;
use crate::time::Time;

properties! {
    PROPERTIES:
    WRITTEN_VALUES "written_values" "Written values"
        "a read returns only what a client has written to that key", "Dynamo §4.4";
    VERSIONS_RISE "versions_rise" "Versions rise"
        "a replica replaces a version only by a later one", "Dynamo §4.4";
    WRITES_ARE_READ "writes_are_read" "Writes are read"
        "if R + W > N and quorums are strict, a read returns each confirmed write or a version that replaces it", "Dynamo §4.5";
    READS_NEVER_GO_BACK "reads_never_go_back" "Reads never go back"
        "if 2R > N and quorums are strict, a read returns what earlier reads returned or a version that replaces it", "Cassandra, Read repair";
}

pub(crate) const CHECKS: Service = Service {
    properties: PROPERTIES,
    lost: &[
        (
            "wait_for_quorum",
            &["writes_are_read", "reads_never_go_back"],
        ),
        ("repair_before_answer", &["reads_never_go_back"]),
        (
            "keep_conflicting_versions",
            &["writes_are_read", "reads_never_go_back", "versions_rise"],
        ),
        (
            "break_ties_by_writer",
            &["writes_are_read", "reads_never_go_back", "liveness"],
        ),
        ("compare_in_background", &["liveness"]),
        ("hand_back_hints", &["liveness"]),
        (
            "keep_tombstones",
            &["writes_are_read", "reads_never_go_back", "versions_rise"],
        ),
    ],
    checker: || Box::<Checker<Invariants>>::default(),
};

/// For each key, size of the quorum and moment, the merge of the answers that clients had by then, and the last server that gave one.
#[derive(Clone, Debug, Default)]
struct Answers(OrdMap<(Text, usize, Time), (Versions, ServerId)>);

impl Answers {
    fn at(&self, key: &Text, quorum: usize, time: Time) -> Option<&(Versions, ServerId)> {
        let ((found, size, _), answers) = self.0.get_prev(&(key.clone(), quorum, time))?;
        (found == key && *size == quorum).then_some(answers)
    }

    fn add(
        &mut self,
        key: &Text,
        finished: &Finished<Answer>,
        versions: &Versions,
        config: &Config,
    ) {
        let (by, quorum) = (
            config.promised_resolution(),
            config.quorum(&finished.operation.call),
        );
        let mut merged = self
            .at(key, quorum, finished.ended)
            .map(|it| it.0.clone())
            .unwrap_or_default();
        if merged.lacks(versions, by).is_some() {
            merged.merge(versions, by);
            self.0.insert(
                (key.clone(), quorum, finished.ended),
                (merged, finished.server),
            );
        }
    }
}

#[derive(Clone, Debug, Default)]
struct Invariants {
    copies: OrdMap<(ServerId, Text), Versions>,
    writes: Answers,
    reads: Answers,
    /// If tombstones are purged: the merge of all that any replica has stored.
    tombstones: SortedMap<Text, Versions>,
}

/// Whether the client that a version names has written it. A client's earlier lives leave no record.
fn is_written(world: &World, name: &str, version: &Version) -> bool {
    let ticket = version.ticket;
    kit::client_of::<Session>(world, ticket.client).is_some_and(|client| {
        let finished = client.history.since(ticket.number as usize - 1).next();
        let operation = finished.map(|it| &it.operation).or(client.open());
        client.life != ticket.life
            || operation.is_none_or(|it| {
                key(&it.call) == name
                    && it.call.name() != "get"
                    && it.call.text("VALUE") == version.value.as_deref()
            })
    })
}

impl Judge for Invariants {
    type Stub = Session;

    fn look_at(&mut self, world: &World, id: ServerId) -> Option<Finding> {
        let server = kit::server_of::<QuorumStore>(world, id)?;
        let config = Config::of(world.settings());
        let (by, may_purge) = (
            config.promised_resolution(),
            config.tombstone_grace.is_some(),
        );
        server.changed.iter().find_map(|key| {
            let now = Some(server.disk.stored.copy(key, id)).filter(|it| !it.0.is_empty())?;
            if may_purge && now.has_tombstone(u64::MAX) {
                self.tombstones.get_or_default(key.clone()).merge(&now.tombstones(), by);
            }
            // A purged tombstone stays in this record, so that its value is noticed even beside a later one.
            let mut record = now.clone();
            if may_purge && let Some(before) = self.copies.get(&(id, key.clone())) {
                record.merge(&before.tombstones(), by);
            }
            let before = self.copies.insert((id, key.clone()), record)?;
            let lost = now.misses(&before, by, self.tombstones.get(key))?;
            let facts = [
                (id, format!("had {}", before.of(key))),
                (id, format!("has {}", now.of(key))),
            ];
            Some(Finding::new(
                VERSIONS_RISE,
                if may_purge && lost.value.is_none() {
                    let back = now.0.iter().find(|own| own.value.is_some() && by.covers(lost, own)).unwrap_or(lost);
                    format!("{back} is back on {id}, which had stored its deletion and then purged the tombstone")
                } else {
                    format!("{id} has dropped {lost} for {now}, which does not replace it")
                },
                facts,
            ))
        })
    }

    fn judge(
        &mut self,
        world: &World,
        finished: &Finished<Answer>,
        answer: &Answer,
    ) -> Option<Finding> {
        let (config, key) = (
            Config::of(world.settings()),
            Text::from(key(&finished.operation.call)),
        );
        let (by, found, ticket) = (
            config.promised_resolution(),
            &answer.versions,
            finished.operation.ticket,
        );
        if !answer.is_read {
            self.writes.add(&key, finished, found, &config);
            return None;
        }
        self.reads.add(&key, finished, found, &config);
        let read = || {
            (
                finished.server,
                format!("gave {} {}", ticket.client, found.of(&key)),
            )
        };
        if let Some(version) = found.0.iter().find(|it| !is_written(world, &key, it)) {
            let what = format!(
                "{} read {version}, which no client has written to {key}",
                ticket.client
            );
            return Some(Finding::new(WRITTEN_VALUES, what, [read(), read()]));
        }
        let own = config.quorum(&finished.operation.call);
        let met = (1..=config.n).filter(|other| config.meet(own, *other));
        let promises = [
            (WRITES_ARE_READ, &self.writes, "was confirmed"),
            (READS_NEVER_GO_BACK, &self.reads, "was read"),
        ];
        promises
            .into_iter()
            .flat_map(|promise| met.clone().map(move |quorum| (promise, quorum)))
            .find_map(|((property, answers, verb), quorum)| {
                let (earlier, server) = answers.at(&key, quorum, ticket.began)?;
                let missed = found.misses(earlier, by, self.tombstones.get(&key))?;
                let what = format!(
                    "{} read {}, although {missed} {verb} before the read began",
                    ticket.client,
                    found.of(&key)
                );
                Some(Finding::new(
                    property,
                    what,
                    [
                        (*server, format!("gave the last earlier answer about {key}")),
                        read(),
                    ],
                ))
            })
    }
}
