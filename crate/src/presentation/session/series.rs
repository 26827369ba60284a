//! Throughput and consumer lag over time.

use serde::Serialize;

use crate::basics::ordered::BTreeMap;
use crate::presentation::history::run::{Run, Sample};

const POINTS_MAX: usize = 2_000;

/// A rate is averaged over the time since the previous point, but at least over this long.
const RATE_SPAN_US_MIN: i64 = 1_000_000;

/// Values over time. Every list has one value for each instant in `us`.
#[derive(Debug, Clone, PartialEq, Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct Series {
    pub us: Vec<i64>,
    /// Records per second that leaders append to user topics.
    pub produced: Vec<f64>,
    /// Records per second that polls return.
    pub consumed: Vec<f64>,
    /// The lag of each group, sorted by group.
    pub lag: Vec<GroupLag>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct GroupLag {
    pub group: String,
    /// The lag in records, as in `kafka-consumer-groups`. It is 0 where the group has no committed offset.
    pub values: Vec<i64>,
}

/// The rate at which a count has grown between two samples.
fn per_second(before: &Sample, now: &Sample, count: fn(&Sample) -> u64) -> f64 {
    let span_us = (now.us - before.us).max(1);
    count(now).saturating_sub(count(before)) as f64 * 1e6 / span_us as f64
}

impl Series {
    /// The values at `points` evenly spaced instants from `from_us` to `to_us`. Instants before t = 0, and those that
    /// are not computed yet, are left out. The run takes a sample twice a second, and keeps those of the last hour.
    pub(super) fn new(run: &Run, from_us: i64, to_us: i64, points: usize) -> Series {
        let points = points.min(POINTS_MAX) as i64;
        // The instants are counted back from `to_us`, so that the last is exactly there despite any rounding.
        let interval_count = (points - 1).max(1);
        let interval_us = to_us.saturating_sub(from_us).max(0) / interval_count;
        let instants = (0..points)
            .rev()
            .map(|intervals_back| to_us.saturating_sub(intervals_back * interval_us));

        let mut series = Series::default();
        let mut lag: BTreeMap<&str, Vec<i64>> = BTreeMap::new();
        for us in instants.filter(|us| (0..=run.end_us()).contains(us)) {
            // `sample` returns the last sample at or before an instant, or else the oldest that is still kept. So it
            // returns `None` only if the run has no sample at all, and then no instant has a value.
            let Some(now) = run.sample(us) else { break };
            let Some(before) = run.sample(us - interval_us.max(RATE_SPAN_US_MIN)) else { break };
            // An instant before the oldest sample has no value, but later instants may have one.
            if now.us > us {
                continue;
            }

            for (group, value) in &now.lag {
                // A group has a lag of 0 at the points at which it was missing.
                let values = lag.entry(group).or_default();
                values.resize(series.us.len(), 0);
                values.push(*value);
            }
            series.us.push(us);
            series
                .produced
                .push(per_second(before, now, |sample| sample.produced));
            series
                .consumed
                .push(per_second(before, now, |sample| sample.consumed));
        }

        // Pad the groups that are missing at the last points.
        for (group, mut values) in lag {
            values.resize(series.us.len(), 0);
            series.lag.push(GroupLag { group: group.to_owned(), values });
        }
        series
    }
}
