//! Stabilise and rectify, in Zave's corrected form.
//!
//! Her model makes a question and the update from its answer one atomic step. Here an answer takes time, so a list in
//! flight counts as one more list of the ring. `check.rs` judges the invariant and its assumptions on those, too.

use super::{Io, Node, Task};
use crate::chord::circle::Peer;
use crate::chord::fact::Fact;
use crate::chord::wire::Body;

impl Node {
    /// Step 1: asks the first successor for its pointers.
    pub(super) fn stabilize(&mut self, io: &mut Io<'_>) {
        let is_busy = self.is_waiting(|it| matches!(it, Task::AskSuccessor | Task::AskCandidate));
        if !is_busy && !self.successor().is_padding() {
            self.call(self.successor(), Body::Stabilize, Task::AskSuccessor, io);
        }
    }

    /// The answer of step 1 or step 2. The answer of step 2 also serves as the next step 1.
    pub(super) fn handle_neighbors(
        &mut self,
        from: Peer,
        its_predecessor: Peer,
        its_successors: &[Peer],
        io: &mut Io<'_>,
    ) {
        let rules = io.config.rules;
        if from != self.successor() {
            io.tell(Fact::Adopted(from.server, self.successor().server));
            if !rules.adopt_with_list {
                self.pointers.successors[0] = from;
                return self.notify(io);
            }
        }
        let list = [from].into_iter().chain(its_successors.iter().copied());
        self.pointers.successors = list.take(io.config.successors).collect();
        let closer = its_predecessor;
        if closer.position.is_between(self.position(), from.position) {
            if rules.ask_before_adopting {
                return self.call(closer, Body::Stabilize, Task::AskCandidate, io);
            }
            io.tell(Fact::Adopted(closer.server, from.server));
            self.pointers.successors = vec![closer];
        }
        self.notify(io);
    }

    /// Padding keeps the length of the list without skipping any node.
    pub(super) fn drop_successor(&mut self, io: &mut Io<'_>) {
        let list = &mut self.pointers.successors;
        list.push(list[list.len() - 1].padding());
        let dead = list.remove(0);
        let next = Some(list[0]).filter(|it| !it.is_padding());
        self.pointers.dropped = Some(dead);
        io.tell(Fact::Dropped(dead.server, next.map(|it| it.server)));
        self.stabilize(io);
    }

    pub(super) fn notify(&self, io: &mut Io<'_>) {
        self.send(self.successor(), 0, Body::Notify, io);
    }

    pub(super) fn rectify(&mut self, candidate: Peer, io: &mut Io<'_>) {
        let old = self.pointers.predecessor;
        if candidate.position.is_between(old.position, self.position()) {
            self.set_predecessor(candidate, false, io);
        } else if candidate != old
            && io.config.rules.replace_dead_predecessor
            && !self.is_waiting(|it| matches!(it, Task::CheckPredecessor(_)))
        {
            self.call(old, Body::Stabilize, Task::CheckPredecessor(candidate), io);
        }
    }

    pub(super) fn set_predecessor(&mut self, new: Peer, is_old_dead: bool, io: &mut Io<'_>) {
        let old = std::mem::replace(&mut self.pointers.predecessor, new);
        io.tell(Fact::Rectified {
            new: new.server,
            old: old.server,
            is_old_dead,
        });
        self.hand_over(io);
    }
}
