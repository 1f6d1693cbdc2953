//! Claims about the language as a whole.

mod as_typed;
mod errors;
mod given;
mod round_trip;
mod shell;
