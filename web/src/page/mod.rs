//! The element as a whole: what lies on it, what hands do to it, and what its host page sees.

pub(crate) mod act;
pub mod app;
pub mod element;
mod experiments;
mod explore;
pub(crate) mod figure;
pub mod hands;
pub(crate) mod layout;
#[cfg(feature = "full")]
pub mod live;
mod lower;
mod pair;
mod pictures;
mod refresh;
pub(crate) mod search;
pub mod shell;
#[cfg(not(target_family = "wasm"))]
pub mod still;
mod task;

pub use crate::browser::{frames, picture};
pub use crate::input::{face, intent, settings};
pub use crate::run::{action, desk, keys};
