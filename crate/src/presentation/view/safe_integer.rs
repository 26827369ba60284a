//! The integers that a JavaScript number holds without rounding.

/// Clamps a number to those. A damaged file, or a client, can have any number.
pub(crate) fn js_safe(number: i64) -> i64 {
    const MAX: i64 = (1 << 53) - 1;
    number.clamp(-MAX, MAX)
}
