//! Keeps the diagram of a run up to date while it is watched.

use std::rc::Rc;

use quorumscope_core::history::{Player, Tracer};
use quorumscope_core::view::Diagram;

use crate::fixed::Fixed;

/// So many moves are taken down within a frame; a run that goes faster is taken down at the pace of the
/// panels.
const PER_FRAME: u64 = 400;

/// Takes a run down as a diagram.
#[derive(Default)]
pub(crate) struct Scribe {
    tracer: Tracer,
    /// The number of the run that it follows.
    run: u32,
    /// What is drawn; none while nobody looks at it.
    pub(crate) diagram: Option<Fixed<Rc<Diagram>>>,
}

impl Scribe {
    /// Takes down what has happened in the run of this number; within a frame only if it is soon done.
    pub(crate) fn follow(&mut self, player: &Player, run: u32, in_frame: bool) {
        if self.run != run {
            (self.tracer, self.run) = (Tracer::default(), run);
        }
        if in_frame && self.tracer.distance(player) > PER_FRAME {
            return;
        }
        self.tracer.follow(player);
        let diagram = self.tracer.diagram();
        self.diagram = diagram.map(|diagram| Fixed::new(Rc::new(diagram.clone())));
    }
}
