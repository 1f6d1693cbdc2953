//! Thin wrappers around the browser: frames, focus, clipboard and downloads.

pub(crate) mod clipboard;
pub(crate) mod focus;
pub mod frames;
pub mod picture;
pub(crate) mod storage;
