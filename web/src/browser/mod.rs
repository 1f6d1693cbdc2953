//! Thin wrappers around the browser: frames, focus, clipboard and downloads.

pub(crate) mod clipboard;
#[cfg(test)]
pub(crate) mod fake;
pub(crate) mod focus;
pub(crate) mod focus_keeper;
pub mod frames;
pub(crate) mod input_queue;
pub mod picture;
#[cfg_attr(
    not(feature = "laboratory"),
    allow(dead_code, reason = "figures keep no runs")
)]
pub(crate) mod storage;
pub(crate) mod zoom;

#[cfg(test)]
pub(crate) use fake::{Date, Math, clock};
#[cfg(all(not(test), feature = "laboratory"))]
pub(crate) use frames::clock;
#[cfg(not(test))]
pub(crate) use js_sys::{Date, Math};
