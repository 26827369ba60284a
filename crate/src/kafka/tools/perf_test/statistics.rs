//! The throughput and latencies that kafka-producer-perf-test reports (ProducerPerformance.Stats).

use super::{MEGABYTE, decimal, rate};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::Instant;

/// The acknowledged records since `start`.
#[derive(Debug, Clone, Default)]
pub(crate) struct Statistics {
    pub start: Instant,
    pub records: u64,
    bytes: u64,
    latency_sum_ms: u64,
    /// The number of records by latency in milliseconds.
    latencies: BTreeMap<u64, u64>,
}

impl Statistics {
    pub(crate) fn new(start: Instant) -> Statistics {
        Statistics { start, ..Statistics::default() }
    }

    pub(crate) fn record(&mut self, latency_ms: u64, bytes: u64) {
        self.records += 1;
        self.bytes += bytes;
        self.latency_sum_ms += latency_ms;
        *self.latencies.entry(latency_ms).or_default() += 1;
    }

    /// The line for one reporting interval.
    pub(crate) fn progress(&self, now: Instant) -> String {
        format!("{} records sent, {}.", self.records, self.averages(now, 1, 1))
    }

    /// The final line. `label` is inserted after the count, as in "500 steady state records sent".
    pub(crate) fn summary(&self, label: &str, now: Instant) -> String {
        let mut line = format!("{}{label} records sent, {}", self.records, self.averages(now, 6, 2));
        for (per_mille, name) in [(500, "50"), (950, "95"), (990, "99"), (999, "99.9")] {
            line += &format!(", {} ms {name}th", self.percentile(per_mille));
        }
        line + "."
    }

    fn averages(&self, now: Instant, rate_digits: u32, latency_digits: u32) -> String {
        let elapsed_ms = now.since(self.start).as_ms();
        format!(
            "{} records/sec ({} MB/sec), {} ms avg latency, {} ms max latency",
            rate(self.records, 1, elapsed_ms, rate_digits),
            rate(self.bytes, MEGABYTE, elapsed_ms, 2),
            decimal(self.latency_sum_ms.into(), self.records.into(), latency_digits),
            decimal(self.latencies.keys().next_back().copied().unwrap_or(0).into(), 1, latency_digits)
        )
    }

    fn percentile(&self, per_mille: u64) -> u64 {
        let rank = self.records * per_mille / 1000;
        let mut seen = 0;
        for (latency_ms, count) in &self.latencies {
            seen += count;
            if seen > rank {
                return *latency_ms;
            }
        }
        0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_summary_has_rates_and_percentiles() {
        let mut statistics = Statistics::new(Instant::ZERO);
        (1..=1000).for_each(|latency_ms| statistics.record(latency_ms, MEGABYTE));
        assert_eq!(
            statistics.summary("", Instant(4_000_000)),
            "1000 records sent, 250.000000 records/sec (250.00 MB/sec), 500.50 ms avg latency, 1000.00 ms max latency, \
             501 ms 50th, 951 ms 95th, 991 ms 99th, 1000 ms 99.9th."
        );
    }
}
