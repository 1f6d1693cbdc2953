//! The functions of the calculus that the page needs. In the browser they are the browser's own,
//! which weigh nothing; elsewhere, as in tests, the standard library's.

/// Limits a value. `f64::clamp` would bring the code that prints floats, for the message of its panic.
#[inline]
pub fn clamp(value: f64, least: f64, most: f64) -> f64 {
    value.max(least).min(most)
}

#[cfg(target_arch = "wasm32")]
mod by {
    use js_sys::Math;

    /// The sine of an angle in radians.
    #[inline]
    pub fn sin(angle: f64) -> f64 {
        Math::sin(angle)
    }

    /// The cosine of an angle in radians.
    #[inline]
    pub fn cos(angle: f64) -> f64 {
        Math::cos(angle)
    }

    /// The angle of a point from the x axis, in radians.
    #[inline]
    pub fn atan2(y: f64, x: f64) -> f64 {
        Math::atan2(y, x)
    }

    /// The decimal logarithm.
    #[inline]
    pub fn log10(number: f64) -> f64 {
        Math::log10(number)
    }

    /// Raises `base` to `power`.
    #[inline]
    pub fn pow(base: f64, power: f64) -> f64 {
        Math::pow(base, power)
    }
}

#[cfg(not(target_arch = "wasm32"))]
mod by {
    /// The sine of an angle in radians.
    #[inline]
    pub fn sin(angle: f64) -> f64 {
        angle.sin()
    }

    /// The cosine of an angle in radians.
    #[inline]
    pub fn cos(angle: f64) -> f64 {
        angle.cos()
    }

    /// The angle of a point from the x axis, in radians.
    #[inline]
    pub fn atan2(y: f64, x: f64) -> f64 {
        y.atan2(x)
    }

    /// The decimal logarithm.
    #[inline]
    pub fn log10(number: f64) -> f64 {
        number.log10()
    }

    /// Raises `base` to `power`.
    #[inline]
    pub fn pow(base: f64, power: f64) -> f64 {
        base.powf(power)
    }
}

pub use by::{atan2, cos, log10, pow, sin};
