//! Keeps the 64-bit integers that are sent to the page within the range that a JavaScript number holds exactly.

/// Clamps to ±`Number.MAX_SAFE_INTEGER`. Use it for numbers from a file or an external client, which can be any `i64`.
pub(crate) fn js_safe(number: i64) -> i64 {
    const MAX: i64 = (1 << 53) - 1;
    number.clamp(-MAX, MAX)
}
