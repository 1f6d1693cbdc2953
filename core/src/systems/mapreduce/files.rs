//! The shared file system. One server stands for it, and keeps the output of each client's latest job.

use super::MapReduce;
use super::rules::WRITE_THEN_RENAME;
use super::server::Context;
use super::wire::{Attempt, FileStep, Message};
use super::words::Counts;
use crate::gist::FactKind;
use crate::ids::{ClientId, ServerId};
use crate::kit::{Mirror, Note, Record, Ticket};
use crate::sim::host::{ServerInput, Storage};
use crate::sorted::SortedMap;

/// The halves of an output file, as far as they are written.
pub(super) type File = [Option<Counts>; 2];

pub(super) fn is_whole(file: &File) -> bool {
    file.iter().all(Option::is_some)
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Directory {
    pub(super) job: Ticket,
    /// With the reduce that each belongs to.
    pub(super) temporary: SortedMap<(u8, Attempt), File>,
    /// The files that readers see, by reduce.
    pub(super) visible: SortedMap<u8, File>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Directories(pub(super) SortedMap<ClientId, Directory>);

/// A write to a server's disk.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Write {
    /// A step of the reducer on this worker.
    Shared(ServerId, FileStep),
    /// A worker's own file. Nothing reads it after a restart.
    Local,
}

impl Storage for Directories {
    type Write = Record<Write>;

    fn apply(&mut self, Record(write): &Self::Write) {
        let Write::Shared(_, step) = write else {
            return;
        };
        let (job, name) = (step.job, (step.reduce, step.attempt));
        if self.0.get(&job.client).is_none_or(|it| it.job < job) {
            let (temporary, visible) = Default::default();
            self.0.insert(
                job.client,
                Directory {
                    job,
                    temporary,
                    visible,
                },
            );
        }
        let Some(directory) = self.0.get_mut(&job.client).filter(|it| it.job == job) else {
            return;
        };
        if step.half.is_some() {
            let file = if step.is_temporary {
                directory.temporary.get_or_default(name)
            } else {
                directory.visible.get_or_default(step.reduce)
            };
            file[usize::from(step.step)].clone_from(&step.half);
        } else if let Some(file) = directory.temporary.remove(&name).filter(is_whole) {
            // After the rename, late copies of a write and of the rename can make a new file with one half.
            directory.visible.insert(step.reduce, file);
        }
    }
}

impl Directories {
    pub(super) fn of(&self, job: Ticket) -> Option<&Directory> {
        self.0.get(&job.client).filter(|it| it.job == job)
    }
}

pub(super) fn step(
    disk: &mut Mirror<Directories>,
    input: ServerInput<MapReduce>,
    cx: &mut Context<'_>,
) {
    match input {
        ServerInput::Message {
            from,
            message: Message::Write(step),
        } => disk.write(Record(Write::Shared(from, step)), cx),
        ServerInput::Request {
            request: Message::Read(job),
            ..
        } => {
            let files = disk
                .stored
                .of(job)
                .into_iter()
                .flat_map(|it| it.visible.values());
            cx.send_datagram(
                job.client,
                Message::Output(job, files.flatten().flatten().cloned().collect()),
            );
        }
        ServerInput::Stored(token) => {
            while let Some(Record(Write::Shared(worker, it))) = disk.confirm(token) {
                // The output of a job that a later one has replaced is needed no more.
                let is_there = disk
                    .stored
                    .of(it.job)
                    .is_none_or(|directory| directory.visible.contains_key(&it.reduce));
                if it.half.is_none() && it.is_temporary && is_there {
                    let note = Note::step(format!("shows output file {}", it.reduce + 1))
                        .kind(FactKind::Routine);
                    cx.tell(
                        note.because(format!("{worker} has renamed it"))
                            .by(WRITE_THEN_RENAME),
                    );
                }
                let is_ok = it.half.is_some() || is_there;
                cx.send(
                    worker,
                    Message::Written {
                        attempt: it.attempt,
                        step: it.step,
                        is_ok,
                    },
                );
            }
        }
        _ => {}
    }
}
