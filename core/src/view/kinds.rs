//! The states and kinds that the JSON of a view names by words, as types for the logic that depends on them.
//!
//! Every such word is the name of a variant. The views are released structs and cannot gain a typed field, so the
//! functions here look the variant up again.

use super::{CardView, ClientView, EntryView, Judgement, OperationView, RecipeView};
pub use crate::base::entry_kind::EntryKind;
use crate::contract::{Named, named};

named! {
    /// The state of a client's process.
    ClientStatus {
        Disconnected "disconnected" "It has no connection";
        Connecting "connecting" "It waits for a server to accept it";
        Connected "connected" "A server has accepted it";
        Paused "paused" "It stands still, which only a card gives as its state";
        Expired "expired" "It has learned that its session has expired";
        Closed "closed" "It has closed its session";
        Denied "denied" "Its authentication has failed";
        Killed "killed" "It has crashed";
        Other "" "It is in one of a small system's own states";
    }
}

named! {
    /// How far a recipe has come, as its client believes.
    RecipeStatus {
        Running "running" "It works or waits";
        Holds "holds" "It has what it is for";
        Unsure "unsure" "Its client has lost the connection";
        Done "done" "It has ended";
        Failed "failed" "It has ended with an error";
    }
}

impl ClientStatus {
    /// Whether the process has ended against its will.
    pub const fn has_failed(self) -> bool {
        matches!(self, Self::Killed | Self::Expired | Self::Denied)
    }

    /// Whether the process sends no more requests.
    pub fn has_ended(self) -> bool {
        self.has_failed() || self == Self::Closed
    }
}

impl ClientView {
    #[doc(hidden)]
    pub fn status(&self) -> ClientStatus {
        ClientStatus::of_name(self.state).unwrap_or(ClientStatus::Other)
    }
}

impl CardView {
    #[doc(hidden)]
    pub fn status(&self) -> ClientStatus {
        ClientStatus::of_name(self.state).unwrap_or(ClientStatus::Other)
    }
}

impl RecipeView {
    #[doc(hidden)]
    pub fn status(&self) -> RecipeStatus {
        RecipeStatus::of_name(self.state).unwrap_or(RecipeStatus::Done)
    }
}

impl EntryView {
    #[doc(hidden)]
    pub fn content(&self) -> EntryKind {
        EntryKind::of_name(self.kind).unwrap_or(EntryKind::Command)
    }
}

impl OperationView {
    #[doc(hidden)]
    pub fn judgement(&self) -> Option<Judgement> {
        Some(match self.verdict.as_ref()?.word {
            "linearizable" => Judgement::Linearizable,
            "stale" => Judgement::Stale,
            "violation" => Judgement::Violation,
            "unknown" => Judgement::Unknown,
            _ => Judgement::Pending,
        })
    }
}
