//! Detects many occurrences within a sliding window.

use std::collections::VecDeque;

use crate::protocol::node::{Duration, Instant};

#[derive(Default)]
pub(super) struct Burst {
    /// The times of the occurrences in the window, oldest first.
    recent: VecDeque<Instant>,
    /// How many of the occurrences in `recent` have not been reported yet.
    unreported: usize,
}

impl Burst {
    /// Adds an occurrence. If the last `window` now has `threshold` occurrences, returns how many of them have not been
    /// reported yet. Otherwise returns 0.
    pub(crate) fn add(&mut self, now: Instant, threshold: usize, window: Duration) -> i64 {
        while self.recent.pop_front_if(|at| now.since(*at) > window).is_some() {}
        self.recent.push_back(now);
        self.unreported = self.recent.len().min(self.unreported + 1);

        if self.recent.len() < threshold {
            return 0;
        }

        // The newest `threshold - 1` occurrences are enough to judge the next one.
        self.recent.pop_front();
        std::mem::take(&mut self.unreported) as i64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_occurrence_of_a_burst_is_reported_once() {
        let mut burst = Burst::default();
        let counts = [0, 20, 21, 30, 31, 50, 70, 71, 72].map(|us| burst.add(Instant(us), 3, Duration(10)));
        assert_eq!(counts, [0, 0, 0, 3, 1, 0, 0, 0, 3]);
    }
}
