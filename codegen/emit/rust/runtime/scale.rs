//! Numbers with a scale or an offset.

use super::wire::{self, WireError};

/// Converts between the raw number on the wire and the physical value that programs see.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Scale {
    times: f64,
    plus: f64,
    over: f64,
    least: f64,
    most: f64,
}

impl Scale {
    /// The physical value is `(raw * times + plus) / over`. Encoders write the raw numbers from `least` to `most`.
    pub(super) const fn new(times: f64, plus: f64, over: f64, least: f64, most: f64) -> Self {
        Self {
            times,
            plus,
            over,
            least,
            most,
        }
    }

    /// The physical value that a decoder gives for a raw number. It does not check that the type has this number.
    #[inline]
    pub fn from_raw(self, raw: i64) -> f64 {
        self.physical(raw as f64)
    }

    /// The raw number that an encoder writes for a physical value: the nearest, and of two that are
    /// equally near the one further from 0.
    ///
    /// # Errors
    ///
    /// NaN, infinities and values that are out of range have no raw number.
    #[inline]
    pub fn to_raw(self, value: f64) -> Result<i64, WireError> {
        self.fitted(value)
            .ok_or_else(|| self.refusal("value", 0, value))
    }

    #[inline]
    pub(super) fn fitted(self, value: f64) -> Option<i64> {
        let nearest = self.nearest(value);
        (self.least..=self.most)
            .contains(&nearest)
            .then_some(nearest as i64)
    }

    /// The error for a value that does not fit.
    #[cold]
    pub(super) fn refusal(self, path: &str, at: usize, value: f64) -> WireError {
        if !value.is_finite() {
            return wire::invalid_value(path, at, value, "a finite number");
        }
        let is_below = self.nearest(value) < self.least;
        let limit = self.physical(if is_below { self.least } else { self.most });
        let end = if value < limit { "smallest" } else { "largest" };
        wire::out_of_range(path, at, value, format_args!("the {end} is {limit}"))
    }

    #[inline]
    fn physical(self, raw: f64) -> f64 {
        (raw * self.times + self.plus) / self.over
    }

    #[inline]
    fn nearest(self, value: f64) -> f64 {
        let below = floor((value * self.over - self.plus) / self.times);
        // The quotient would miss halves such as 1.005, whose float is a little less.
        let half = self.physical(below + 0.5);
        let is_above = if value == half {
            below >= 0.0
        } else {
            (value > half) == (self.times > 0.0)
        };
        below + f64::from(is_above)
    }
}

/// Only the standard library has `f64::floor`. Floats beyond 2^53 are whole.
#[inline]
fn floor(number: f64) -> f64 {
    if !(-1e18..1e18).contains(&number) {
        return number;
    }
    let whole = number as i64 as f64;
    whole - f64::from(whole > number)
}
