//! The invariants. Each demands only what the settings promise: with R + W ≤ N, a stale read is no violation.

use imbl::OrdMap;

use super::QuorumStore;
use super::client::{Answer, Session};
use super::config::Config;
use super::language::key;
use super::version::{Resolution, Text, Version, Versions};
use crate::check::services::Service;
use crate::explain::{Property, properties};
use crate::ids::ServerId;
use crate::kit::{self, Checker, Finding, Finished, Judge};
use crate::sim::World;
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

/// For each key and moment, the merge of the answers that clients had by then, and the last server that gave one.
#[derive(Clone, Debug, Default)]
struct Answers(OrdMap<(Text, Time), (Versions, ServerId)>);

impl Answers {
    fn at(&self, key: &Text, time: Time) -> Option<&(Versions, ServerId)> {
        let ((found, _), answers) = self.0.get_prev(&(key.clone(), time))?;
        (found == key).then_some(answers)
    }

    fn add(
        &mut self,
        key: &Text,
        finished: &Finished<Answer>,
        versions: &Versions,
        by: Resolution,
    ) {
        let mut merged = self
            .at(key, finished.ended)
            .map(|it| it.0.clone())
            .unwrap_or_default();
        if merged.lacks(versions, by).is_some() {
            merged.merge(versions, by);
            self.0
                .insert((key.clone(), finished.ended), (merged, finished.server));
        }
    }
}

#[derive(Clone, Debug, Default)]
struct Invariants {
    copies: OrdMap<(ServerId, Text), Versions>,
    writes: Answers,
    reads: Answers,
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
        let by = Config::of(world.settings()).promised_resolution();
        server.changed.iter().find_map(|key| {
            let now = Some(server.disk.stored.copy(key, id)).filter(|it| !it.0.is_empty())?;
            let before = self.copies.insert((id, key.clone()), now.clone())?;
            let lost = now.lacks(&before, by)?;
            let facts = [
                (id, format!("had {}", before.of(key))),
                (id, format!("has {}", now.of(key))),
            ];
            Some(Finding::new(
                VERSIONS_RISE,
                format!("{id} has dropped {lost} for {now}, which does not replace it"),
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
            self.writes.add(&key, finished, found, by);
            return None;
        }
        self.reads.add(&key, finished, found, by);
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
        let promises = [
            (
                WRITES_ARE_READ,
                config.reads_meet_writes(),
                &self.writes,
                "was confirmed",
            ),
            (
                READS_NEVER_GO_BACK,
                config.reads_meet_reads(),
                &self.reads,
                "was read",
            ),
        ];
        promises
            .into_iter()
            .filter(|it| it.1)
            .find_map(|(property, _, answers, verb)| {
                let (earlier, server) = answers.at(&key, ticket.began)?;
                let missed = found.lacks(earlier, by)?;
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
