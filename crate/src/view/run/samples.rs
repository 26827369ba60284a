//! Throughput and lag, sampled at fixed instants. Samples reach further back than a live run's events.

use std::collections::VecDeque;

use super::Run;
use crate::lab::Lab;
use crate::sim::Replayable;
use crate::view::observer::history::History;
use crate::view::state;

const SAMPLE_EVERY_US: i64 = 500_000;

/// A little more than an hour.
const SAMPLES_MAX: usize = 8_192;

#[derive(Debug, Clone)]
pub(in crate::view) struct Sample {
    /// The first event at or after `us`.
    event: u64,
    pub us: i64,
    /// The records that leaders had appended before `us`.
    pub produced: u64,
    /// The records that polls had returned before `us`.
    pub consumed: u64,
    /// By group, for those that have committed an offset.
    pub lag: Vec<(String, i64)>,
}

#[derive(Clone, Default)]
pub(super) struct Samples(VecDeque<Sample>);

impl Samples {
    /// Call this after each new event, before it is added to `history`.
    pub fn update(&mut self, lab: &Lab, history: &History) {
        let us = lab.elapsed().0 as i64 / SAMPLE_EVERY_US * SAMPLE_EVERY_US;
        if self.0.back().is_some_and(|last| last.us == us) {
            return;
        }
        let lag = state::groups_with_start_offsets(lab, history).into_iter().filter_map(|group| {
            let lag = group.offsets.iter().filter_map(|offset| offset.lag).reduce(i64::saturating_add)?;
            Some((group.id, lag.max(0)))
        });
        if self.0.len() == SAMPLES_MAX {
            self.0.pop_front();
        }
        let (produced, consumed) = (history.produced, history.consumed);
        self.0.push_back(Sample { event: lab.next_ordinal() - 1, us, produced, consumed, lag: lag.collect() });
    }

    /// Keeps the samples of the first `ordinal` events.
    pub fn truncate(&mut self, ordinal: u64) {
        self.0.truncate(self.0.partition_point(|sample| sample.event < ordinal));
    }
}

impl Run {
    /// Those of the first `ordinal` events, oldest first.
    pub(in crate::view) fn samples_before(&self, ordinal: u64) -> impl DoubleEndedIterator<Item = &Sample> {
        self.samples.0.iter().filter(move |sample| sample.event < ordinal)
    }

    /// The last sample at or before `us`, or else the oldest.
    pub(in crate::view) fn sample(&self, us: i64) -> Option<&Sample> {
        let samples = &self.samples.0;
        samples.get(samples.partition_point(|sample| sample.us <= us).saturating_sub(1))
    }
}
