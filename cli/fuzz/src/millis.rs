//! Simulated times as milliseconds in JSON, for `#[serde(with = "millis")]`.

use quorumscope_core::time::{Duration, Time};
use serde::{Deserialize, Deserializer, Serializer};

/// What is written as a span since some beginning.
pub trait Span: Copy {
    /// The span in microseconds.
    fn micros(self) -> u64;
    /// The value that has this span.
    fn of_micros(micros: u64) -> Self;
}

impl Span for Duration {
    fn micros(self) -> u64 {
        self.as_micros()
    }

    fn of_micros(micros: u64) -> Self {
        Self::from_micros(micros)
    }
}

impl Span for Time {
    fn micros(self) -> u64 {
        self.as_micros()
    }

    fn of_micros(micros: u64) -> Self {
        Self::from_micros(micros)
    }
}

/// Writes a span as a number of milliseconds.
#[expect(
    clippy::cast_precision_loss,
    reason = "centuries of microseconds fit exactly"
)]
pub fn serialize<S: Serializer>(span: &impl Span, to: S) -> Result<S::Ok, S::Error> {
    to.serialize_f64(span.micros() as f64 / 1e3)
}

/// Reads a number of milliseconds.
pub fn deserialize<'de, D: Deserializer<'de>, T: Span>(from: D) -> Result<T, D::Error> {
    let millis = f64::deserialize(from)?;
    Ok(T::of_micros((millis * 1e3).round() as u64))
}
