//! The QuorumScope page: the `<quorum-scope>` element.
//!
//! It reads [`quorumscope_core::view`] and emits lines of the command language; it knows no
//! protocol rule. The rooms, from the inside out:
//!
//! | module | what it is |
//! |---|---|
//! | `browser`, `input` | wrappers around the browser; a reader's and an author's input as data |
//! | [`said`] | what can be done and said about what is there |
//! | [`run`] | a run, how it is watched, and the actions on it, without a screen |
//! | `widgets`, [`stage`], [`time`], `coordination`, `pictures`, `forms`, `experiments`, [`panels`] | what is drawn |
//! | [`page`] | the element as a whole: its layout, its keys, and what its host page sees |

mod browser;
mod coordination;
mod experiments;
pub mod fixed;
mod forms;
mod input;
mod lettering;
mod maths;
mod number;
pub mod page;
pub mod panels;
mod pictures;
pub mod run;
pub mod said;
pub mod stage;
pub mod time;
mod widgets;

/// Whether this build has everything. The module for plain figures is built without the feature `full`, and the
/// compiler drops the code behind this condition.
const FULL: bool = cfg!(feature = "full");

// The release 709ade7 had these modules at the top.
pub use page::{action, app, desk, element, frames, hands, intent, keys, picture, settings, shell};
pub use run::{beside, crossing, draft, model, narrator, playback, scenarios, snapshot};
pub use said::{asks, completion, facts, members, offers, operators, zab_facts};
