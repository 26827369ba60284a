//! Throughput and consumer lag, sampled twice per simulated second for the page's charts. A run without an end discards
//! its oldest events, and keeps the samples for longer. Times (`us`) are microseconds since t = 0.

use std::collections::VecDeque;

use super::Run;
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::History;
use crate::presentation::history::state::GroupView;
use crate::protocol::node::Note;
use crate::simulator::sim::{Event, Replayable};

const SAMPLE_EVERY_US: i64 = 500_000;

/// The most samples that are kept. They cover a little more than an hour.
const SAMPLES_MAX: usize = 8_192;

#[derive(Debug, Clone)]
pub(crate) struct Sample {
    /// The first event at or after `us`.
    event: u64,
    pub us: i64,
    /// The records that leaders had appended before `us`.
    pub produced: u64,
    /// The records that polls had returned before `us`.
    pub consumed: u64,
    /// The id and the lag of each group that has committed an offset.
    pub lag: Vec<(String, i64)>,
}

/// An event in which a group's lag exceeded all its earlier values.
#[derive(Clone)]
struct Peak {
    event: u64,
    group: String,
    lag: i64,
}

#[derive(Clone, Default)]
pub(super) struct Samples {
    periodic: VecDeque<Sample>,
    /// The peaks, oldest first. A run without an end adds none.
    peaks: Vec<Peak>,
}

/// The lag of each group that has committed an offset.
fn lags(lab: &Lab, history: &History) -> Vec<(String, i64)> {
    let lag = |group: GroupView| {
        let lag = group.lag()?;
        Some((group.id, lag.max(0)))
    };
    history.groups(lab).into_iter().filter_map(lag).collect()
}

impl Samples {
    /// Takes a sample if one is due. Call this after each new event, before it is added to `history`.
    pub(crate) fn update(&mut self, lab: &Lab, history: &History) {
        // The time is rounded down to the sampling interval.
        let us = lab.elapsed().0 as i64 / SAMPLE_EVERY_US * SAMPLE_EVERY_US;
        if self.periodic.back().is_some_and(|last| last.us == us) {
            return;
        }
        if self.periodic.len() == SAMPLES_MAX {
            self.periodic.pop_front();
        }

        let produced = history.produced;
        let consumed = history.consumed;
        let lag = lags(lab, history);
        self.periodic
            .push_back(Sample { event: lab.next_ordinal() - 1, us, produced, consumed, lag });
    }

    /// Records the lags that exceed all earlier ones, which may come between two samples. Call this after each new
    /// event.
    pub(crate) fn update_peaks(&mut self, event: &Event, lab: &Lab, history: &History) {
        // A lag is measured from the high watermark, so a peak is looked for only when a high watermark moves.
        if !event.notes().any(|note| matches!(note, Note::HighWatermark { .. })) {
            return;
        }

        for (group, lag) in lags(lab, history) {
            let highest = self.peaks.iter().rfind(|peak| peak.group == group);
            if highest.is_none_or(|peak| peak.lag < lag) {
                self.peaks.push(Peak { event: event.id.ordinal, group, lag });
            }
        }
    }

    /// Keeps the samples of the first `event_count` events.
    pub(crate) fn truncate(&mut self, event_count: u64) {
        self.periodic
            .truncate(self.periodic.partition_point(|sample| sample.event < event_count));
        self.peaks.retain(|peak| peak.event < event_count);
    }
}

impl Run {
    /// A group's samples in the first `event_count` events, oldest first, each as `(us, lag)`.
    pub(crate) fn lag_samples(&self, group: &str, event_count: u64) -> impl DoubleEndedIterator<Item = (i64, i64)> {
        let samples = self
            .samples
            .periodic
            .iter()
            .filter(move |sample| sample.event < event_count);
        samples.filter_map(move |sample| {
            let (_, lag) = sample.lag.iter().find(|(id, _)| id == group)?;
            Some((sample.us, *lag))
        })
    }

    /// A group's highest lag in the first `event_count` events. A run without an end has only its samples.
    pub(crate) fn peak_lag(&self, group: &str, event_count: u64) -> Option<i64> {
        let peak = self
            .samples
            .peaks
            .iter()
            .rfind(|peak| peak.event < event_count && peak.group == group);
        self.lag_samples(group, event_count)
            .map(|(_, lag)| lag)
            .chain(peak.map(|peak| peak.lag))
            .max()
    }

    /// The last sample at or before `us`, or else the oldest.
    pub(crate) fn sample(&self, us: i64) -> Option<&Sample> {
        let samples = &self.samples.periodic;
        samples.get(samples.partition_point(|sample| sample.us <= us).saturating_sub(1))
    }
}
