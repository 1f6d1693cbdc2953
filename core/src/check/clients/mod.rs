//! What clients may expect of answers and events, and of each other, one property a file.
//!
//! | file | what it is |
//! |---|---|
//! | `history`, `freshness`, `verdict` | what clients asked and were told, and what is to be thought of it |
//! | `notices`, `recipes` | what clients are told of the znodes that they watch, and what their recipes have come to |
//! | `owed_events`, `persistent_watches` | the events that must come, because an answer has shown that a watched znode has changed |
//! | `linearizability` | whether one order of the operations explains all answers: judged once, at the end of a run |

mod expected_events;
mod fifo_client_order;
pub(super) mod freshness;
pub(super) mod history;
pub(super) mod linearizability;
pub(super) mod linearizable_writes;
mod lock_holders;
mod monotonic_reads;
pub(super) mod notices;
mod one_decision;
mod owed_events;
mod persistent_watches;
mod queue_elements;
mod recipe_duplicates;
mod recipe_orphans;
pub(super) mod recipes;
mod sync_then_read;
pub(super) mod verdict;
mod watch_before_state;

pub(super) use expected_events::ExpectedEvents;
pub(super) use fifo_client_order::FifoClientOrder;
pub(super) use linearizable_writes::LinearizableWrites;
pub(super) use lock_holders::LockHolders;
pub(super) use monotonic_reads::MonotonicReads;
pub(super) use one_decision::OneDecision;
pub(super) use queue_elements::QueueElements;
pub(super) use recipe_duplicates::RecipeDuplicates;
pub(super) use recipe_orphans::RecipeOrphans;
pub(super) use sync_then_read::SyncThenRead;
pub(super) use watch_before_state::WatchBeforeState;
