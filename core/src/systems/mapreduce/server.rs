//! The part that each server plays.

use super::files::{self, Directories};
use super::master::Master;
use super::worker::Worker;
use super::{FILES, MASTER, MapReduce};
use crate::kit::{self, Mirror};
use crate::server::ServerOutline;
use crate::sim::host::{self, Boot, ServerInput};

pub(super) type Context<'a> = host::Context<'a, MapReduce>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Server {
    Master(Box<Master>),
    Files(Mirror<Directories>),
    Worker(Box<Worker>),
}

impl Server {
    pub(super) fn master(&self) -> Option<&Master> {
        match self {
            Self::Master(master) => Some(master),
            _ => None,
        }
    }

    pub(super) fn worker(&self) -> Option<&Worker> {
        match self {
            Self::Worker(worker) => Some(worker),
            _ => None,
        }
    }
}

impl host::Server<MapReduce> for Server {
    fn boot(boot: Boot<'_>, disk: &Directories, cx: &mut Context<'_>) -> Self {
        match boot.id {
            MASTER => Self::Master(Box::new(Master::boot(boot.settings, cx))),
            FILES => Self::Files(Mirror::of(disk)),
            id => Self::Worker(Box::new(Worker::boot(id, boot.settings, cx.now))),
        }
    }

    fn step(&mut self, input: ServerInput<MapReduce>, cx: &mut Context<'_>) {
        match self {
            Self::Master(master) => master.step(input, cx),
            Self::Files(disk) => files::step(disk, input, cx),
            Self::Worker(worker) => worker.step(input, cx),
        }
    }

    fn outline(&self) -> ServerOutline {
        kit::OUTLINE
    }
}
