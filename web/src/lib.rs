//! The QuorumScope page: the `<quorum-scope>` element.
//!
//! It reads [`quorumscope_core::view`] and emits lines of the command language; it knows no
//! protocol rule. The rooms, from the inside out:
//!
//! | module | what it is |
//! |---|---|
//! | [`run`] | a run and how it is watched, without a screen; two of them |
//! | [`said`] | what can be done and said about what is there |
//! | [`stage`], [`time`], `coordination`, [`panels`] | what is drawn |
//! | [`page`] | the element as a whole: its layout, its keys, and what its host page sees |

mod coordination;
pub mod fixed;
mod lettering;
mod maths;
mod number;
pub mod page;
pub mod panels;
pub mod run;
pub mod said;
pub mod stage;
pub mod time;

/// Whether this build has everything. The module for plain figures is built without the feature `full`, and the
/// compiler drops the code behind this condition.
const FULL: bool = cfg!(feature = "full");

// The release 709ade7 had these modules at the top.
pub use page::{action, app, desk, element, frames, hands, intent, keys, picture, settings, shell};
pub use run::{beside, crossing, draft, model, narrator, playback, scenarios, snapshot};
pub use said::{asks, completion, facts, members, offers, operators, zab_facts};
