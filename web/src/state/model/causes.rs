//! The causal past of the row that is open. Finding it takes a replay, so it is kept from frame to frame.

use quorumscope_core::ids::EventId;
use quorumscope_core::machine::Protocol;
use quorumscope_core::view::LineView;

use super::Model;

/// The run, its branch, its protocol and the event, with the causes. A comparison needs two.
pub(super) type Cache = Vec<((u32, u32, Protocol, EventId), Vec<LineView>)>;

impl Model {
    pub(crate) fn causes(&mut self, event: EventId) -> Vec<LineView> {
        let key = (
            self.number(),
            self.current_branch(),
            self.player.header().protocol,
            event,
        );
        if let Some((_, causes)) = self.causes.iter().find(|(known, _)| *known == key) {
            return causes.clone();
        }
        let causes = self.player.causes(event);
        self.causes.truncate(1);
        self.causes.insert(0, (key, causes.clone()));
        causes
    }
}
