//! The invariants: the counts that a client reads, and the files that any reader could see.

use super::client::User;
use super::files::is_whole;
use super::language::text;
use super::words::{Counts, words};
use super::{FILES, MASTER, MapReduce};
use crate::check::services::Service;
use crate::explain::{Property, properties};
use crate::ids::ServerId;
use crate::kit::{Checker, Finding, Finished, Judge, brief};
use crate::sim::World;

properties! {
    PROPERTIES:
    SEQUENTIAL_OUTPUT "sequential_output" "Sequential output"
        "the output of a job equals that of a sequential run, so every map counts exactly once", "MapReduce §3.3";
    WHOLE_FILES "whole_files" "Whole files"
        "an output file is visible only when it is whole", "MapReduce §3.3";
}

pub(crate) const CHECKS: Service = Service {
    properties: PROPERTIES,
    lost: &[
        ("redo_lost_maps", &["liveness"]),
        ("ignore_second_completion", &["sequential_output"]),
        ("write_then_rename", &["whole_files"]),
        ("reduce_needs_all_maps", &["sequential_output"]),
        ("deterministic_maps", &["sequential_output"]),
    ],
    checker: || Box::<Checker<Recount>>::default(),
};

#[derive(Clone, Debug, Default)]
struct Recount;

impl Judge for Recount {
    type Stub = User;

    fn look_at(&mut self, world: &World, server: ServerId) -> Option<Finding> {
        let directories = world.node(server)?.disk_of::<MapReduce>()?;
        directories.0.values().find_map(|directory| {
            let (reduce, _) = directory.visible.iter().find(|(_, file)| !is_whole(file))?;
            let file = format!("output file {} of job {}", reduce + 1, directory.job);
            let facts = [
                (server, format!("shows {file}")),
                (server, "has only half of that file".into()),
            ];
            Some(Finding::new(
                WHOLE_FILES,
                format!("half of {file} is visible"),
                facts,
            ))
        })
    }

    fn judge(
        &mut self,
        _: &World,
        finished: &Finished<Counts>,
        counts: &Counts,
    ) -> Option<Finding> {
        let mut expected = Counts::default();
        for word in words(text(&finished.operation.call)) {
            expected.add(word.into(), 1);
        }
        let word = expected
            .0
            .keys()
            .chain(counts.0.keys())
            .find(|it| expected.of(it) != counts.of(it))?;
        let (got, right, word) = (counts.of(word), expected.of(word), brief(word));
        let what = format!(
            "job {} counted {got} for “{word}”, but the right count is {right}",
            finished.operation.ticket
        );
        let facts = [
            (
                MASTER,
                format!("got a text whose count for “{word}” is {right}"),
            ),
            (
                FILES,
                format!("has output whose count for “{word}” is {got}"),
            ),
        ];
        Some(Finding::new(SEQUENTIAL_OUTPUT, what, facts))
    }
}
