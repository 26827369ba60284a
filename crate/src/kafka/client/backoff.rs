//! Exponential backoff with jitter (org.apache.kafka.common.utils.ExponentialBackoff, KIP-580), in integers.

use crate::protocol::node::Rng;

/// Kafka's clients always use ±20 %. Stored in millionths because node state must not depend on floating point.
const JITTER_MILLIONTHS: i128 = 200_000;
const MILLION: i128 = 1_000_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ExponentialBackoff {
    initial_ms: i64,
    max_ms: i64,
}

impl ExponentialBackoff {
    pub(crate) fn new(initial_ms: i64, max_ms: i64) -> ExponentialBackoff {
        ExponentialBackoff { initial_ms: initial_ms.min(max_ms), max_ms }
    }

    /// The backoff after `attempts` failures: the initial value, doubled for each failure, times a random factor from
    /// 0.8 to 1.2, and at most the maximum. It has no jitter if the maximum does not exceed the initial value.
    pub(crate) fn ms(&self, attempts: u32, rng: &mut Rng) -> i64 {
        if self.max_ms <= self.initial_ms {
            return self.initial_ms;
        }

        let doubled = i128::from(self.initial_ms) << attempts.min(63);
        let term = doubled.min(i128::from(self.max_ms));
        let factor = MILLION - JITTER_MILLIONTHS + i128::from(rng.below(2 * JITTER_MILLIONTHS as u64));
        (term * factor / MILLION).min(i128::from(self.max_ms)) as i64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backoff_doubles_with_jitter_up_to_the_maximum() {
        let backoff = ExponentialBackoff::new(100, 1000);
        let mut rng = Rng::new(1);
        for (attempts, low, high) in
            [(0, 80, 120), (1, 160, 240), (2, 320, 480), (3, 640, 960), (4, 800, 1000), (70, 800, 1000)]
        {
            for _ in 0..100 {
                let ms = backoff.ms(attempts, &mut rng);
                assert!((low..=high).contains(&ms), "attempt {attempts}: {ms}");
            }
        }
    }

    #[test]
    fn a_maximum_below_the_initial_value_is_constant() {
        assert_eq!(ExponentialBackoff::new(100, 40).ms(5, &mut Rng::new(1)), 40);
    }
}
