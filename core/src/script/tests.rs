//! Claims about the language as a whole.

mod as_typed;
mod errors;
mod round_trip;
