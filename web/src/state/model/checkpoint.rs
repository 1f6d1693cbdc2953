//! The copy of a run that outlives a panic. `static/element/rescue.js` carries it through the reload.

use quorumscope_core::history::{Archive, Restorer};

use super::Model;

impl Model {
    /// All branches with the reader's place. Unlike [`Self::save`], this lets no event happen. There is no checkpoint while
    /// the player only stands in for the reader's run.
    pub(crate) fn checkpoint(&self) -> Option<String> {
        if self.set_aside.is_some() || crate::FULL && self.opening().is_some() {
            return None;
        }
        serde_json::to_string(&(self.player.archive(), self.is_compared)).ok()
    }

    /// Continues the run of a checkpoint. The run is paused, because its next event may have caused the panic.
    #[cfg_attr(
        not(feature = "laboratory"),
        allow(dead_code, reason = "the small module recovers no run")
    )]
    pub(crate) fn recover(&mut self, checkpoint: &str) -> Result<(), String> {
        let (archive, is_compared): (Archive, bool) =
            serde_json::from_str(checkpoint).map_err(|error| error.to_string())?;
        let mut restorer = Restorer::new(archive)?;
        while !restorer.advance(u32::MAX) {}
        let (player, _) = restorer.finish();
        self.stop_opening();
        if player.source() != self.player.source() {
            self.replace(Self::open(player.source(), &[]));
        }
        // The run keeps its start and its entry among the stored runs. A new number has the pictures read it anew.
        (self.player, self.is_compared) = (player, is_compared);
        self.number += 1;
        self.pause();
        Ok(())
    }
}
