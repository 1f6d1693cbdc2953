//! The element as a whole: what lies on it, what hands do to it, and what its host page sees.

pub(crate) mod act;
pub mod action;
pub mod app;
pub(crate) mod clipboard;
pub mod desk;
pub mod element;
pub mod face;
pub(crate) mod figure;
pub mod frames;
pub mod hands;
pub mod intent;
pub mod keys;
pub(crate) mod layout;
pub mod picture;
pub mod settings;
pub mod shell;
#[cfg(not(target_family = "wasm"))]
pub mod still;
