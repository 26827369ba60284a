//! Counts records, and measures their rate over the last few seconds.

use crate::basics::ordered::BTreeMap;
use crate::protocol::node::Instant;

const SECOND_US: u64 = 1_000_000;

/// A rate is the average of this many seconds, including the current one.
const WINDOW_SECONDS: u64 = 5;

#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Meter {
    pub total: u64,
    /// When the first record was counted.
    pub first_at: Option<Instant>,
    /// The second in which the last record was counted.
    last_second: u64,
    /// The count of each recent second, at the index that [`slot`] gives.
    recent: [u64; WINDOW_SECONDS as usize],
}

/// A meter for each topic.
#[derive(Debug, Clone, Default)]
pub(crate) struct TopicMeters(pub BTreeMap<String, Meter>);

fn slot(second: u64) -> usize {
    (second % WINDOW_SECONDS) as usize
}

impl Meter {
    pub(super) fn add(&mut self, at: Instant, records: u64) {
        let second = at.0 / SECOND_US;
        // The seconds since the last record reuse the slots of older seconds, so those slots are cleared.
        for passed in (self.last_second + 1..second + 1).take(WINDOW_SECONDS as usize) {
            self.recent[slot(passed)] = 0;
        }

        self.recent[slot(second)] += records;
        self.total += records;
        self.last_second = second;
        self.first_at = self.first_at.or(Some(at));
    }

    /// Records per second, averaged over at least one second. `now` must not be before the last record.
    pub(crate) fn rate(&self, now: Instant) -> f64 {
        let first_second = (now.0 / SECOND_US).saturating_sub(WINDOW_SECONDS - 1);
        let records: u64 = (first_second..self.last_second + 1)
            .map(|second| self.recent[slot(second)])
            .sum();
        let elapsed_us = (now.0 - first_second * SECOND_US).max(SECOND_US);
        records as f64 * SECOND_US as f64 / elapsed_us as f64
    }
}

impl TopicMeters {
    pub(super) fn add(&mut self, topic: &str, at: Instant, records: u64) {
        // `entry` needs an owned key, so it is used only for a new topic.
        match self.0.get_mut(topic) {
            Some(meter) => meter.add(at, records),
            None => self.0.entry(topic.to_owned()).or_default().add(at, records),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rate_covers_only_the_last_seconds() {
        let mut meter = Meter::default();
        let at = |second| Instant(second * SECOND_US);
        meter.add(at(10), 1_000);
        (20..24).for_each(|second| meter.add(at(second), 3));
        assert_eq!((meter.total, meter.rate(at(24)), meter.rate(at(28))), (1_012, 3.0, 0.0));
    }
}
