//! A run and how it is watched, without a screen; two of them side by side.

pub mod action;
pub mod beside;
pub mod crossing;
pub mod desk;
pub mod disaster;
pub mod draft;
pub mod given;
pub mod keys;
pub(crate) mod log_window;
pub mod model;
pub mod narrator;
pub mod playback;
pub(crate) mod programs;
pub mod scenarios;
pub(crate) mod scribe;
pub mod snapshot;
