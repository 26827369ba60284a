//! Decides whether a log is due for compaction, and which segments a pass covers (`LogCleanerManager`, `LogToClean`).
//!
//! A pass is one run of compaction. The log below its *first dirty offset* is clean, which means already compacted.
//! The rest is *dirty*.

use std::ops::Range;

use crate::kafka::log::partition_log::Log;
use crate::kafka::log::segment::Segment;

/// The part of a log that is not compacted yet and may be.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct DirtyRange {
    pub first_dirty_offset: i64,
    /// The base offset of the first segment that may not be compacted.
    pub end_offset: i64,
    pub dirty_bytes: u64,
    /// The size of the range and of the clean segments before it.
    pub total_bytes: u64,
}

impl DirtyRange {
    /// The dirty ratio in millionths, rounded up.
    pub fn ratio_millionths(&self) -> u64 {
        self.dirty_bytes
            .saturating_mul(1_000_000)
            .div_ceil(self.total_bytes.max(1))
    }
}

impl Log {
    /// The entry of `cleaner-offset-checkpoint`; `None` if the log was never compacted.
    pub fn first_dirty_offset(&self) -> Option<i64> {
        self.first_dirty_offset
    }

    /// The range that a pass would clean now. `None` unless the range exceeds `min.cleanable.dirty.ratio`, or has a
    /// segment older than `max.compaction.lag.ms`.
    pub fn dirty_range(&self, last_stable_offset: i64, now_ms: i64) -> Option<DirtyRange> {
        let first_dirty_offset = self.dirty_start()?;

        // The range covers whole segments. It ends before the first one that is too young or has unstable offsets.
        let too_young = self
            .dirty_segments()
            .find(|segment| self.cleanable_from_ms(segment) > now_ms);
        let limit = too_young.map_or(last_stable_offset, |segment| segment.base_offset.min(last_stable_offset));
        let (&end_offset, _) = self.segments.range(..=limit).next_back()?;
        if end_offset <= first_dirty_offset {
            return None;
        }

        let cleanable = self
            .dirty_segments()
            .take_while(|segment| segment.base_offset < end_offset);
        let dirty_bytes: u64 = cleanable.map(|segment| segment.size).sum();
        let clean_bytes: u64 = self
            .segments
            .range(..first_dirty_offset)
            .map(|(_, segment)| segment.size)
            .sum();
        let range = DirtyRange { first_dirty_offset, end_offset, dirty_bytes, total_bytes: clean_bytes + dirty_bytes };

        let is_overdue = self
            .dirty_segments()
            .any(|segment| self.overdue_from_ms(segment) <= now_ms);
        let exceeds_ratio = range.ratio_millionths() > self.cleanup.min_cleanable_dirty_millionths.into();
        (dirty_bytes > 0 && (is_overdue || exceeds_ratio)).then_some(range)
    }

    /// The earliest wall-clock time at which [`Log::dirty_range`] can return a range, if the log does not change.
    pub(crate) fn cleaning_due_ms(&self, last_stable_offset: i64, now_ms: i64) -> Option<i64> {
        if self.dirty_range(last_stable_offset, now_ms).is_some() {
            return Some(now_ms);
        }
        let deadlines = |segment| [self.cleanable_from_ms(segment), self.overdue_from_ms(segment)];
        // `i64::MAX` means never.
        self.dirty_segments()
            .flat_map(deadlines)
            .filter(|at_ms| now_ms < *at_ms && *at_ms < i64::MAX)
            .min()
    }

    /// The offset at which a pass would start, or `None` if the log may not be compacted now.
    fn dirty_start(&self) -> Option<i64> {
        let is_enabled = self.cleanup.compact && self.cleaning.is_none();
        is_enabled.then(|| self.first_dirty_offset.unwrap_or(0).max(self.log_start_offset))
    }

    /// The segments from the one that holds [`Log::dirty_start`] on, without the active segment. There are none while
    /// the log may not be compacted.
    fn dirty_segments(&self) -> impl Iterator<Item = &Segment> {
        let active_base = self.segment_base_offsets().next_back().unwrap_or(0);
        let first_dirty_base = self.dirty_start().and_then(|start| self.floor_base_offset(start));
        self.segments
            .range(first_dirty_base.unwrap_or(active_base)..active_base)
            .map(|(_, segment)| segment)
    }

    /// The time from which `min.compaction.lag.ms` allows the segment to be compacted.
    fn cleanable_from_ms(&self, segment: &Segment) -> i64 {
        match self.cleanup.min_compaction_lag_ms {
            0 => i64::MIN,
            lag_ms => segment.largest_timestamp().saturating_add(lag_ms),
        }
    }

    /// The first time at which the segment is older than `max.compaction.lag.ms`, or `i64::MAX` if it has no timestamp.
    fn overdue_from_ms(&self, segment: &Segment) -> i64 {
        let first = segment
            .first_batch_timestamp
            .filter(|timestamp| *timestamp > 0)
            .unwrap_or(i64::MAX);
        first
            .saturating_add(self.cleanup.max_compaction_lag_ms)
            .saturating_add(1)
    }

    /// Chooses the next group of segments to merge into one (`Cleaner.groupSegmentsBySize`). The group takes segments
    /// with base offsets in `from..to`, as many as fit into one segment even if nothing is removed, and at least one.
    /// Returns the range from the group's base offset to that of the segment after the group.
    pub(super) fn next_group(&self, from: i64, to: i64) -> Option<Range<i64>> {
        let segments = self.segments.range(from..).map(|(_, segment)| segment);
        let mut group: Option<Range<i64>> = None;
        let mut bytes = 0;
        let mut index_bytes = 0;

        // The active segment has no successor, so it is never in a group.
        for (segment, next) in segments.clone().zip(segments.skip(1)) {
            if segment.base_offset >= to {
                break;
            }
            bytes += segment.size;
            index_bytes += segment
                .offset_index
                .size_in_bytes()
                .max(segment.time_index.size_in_bytes());

            let group_base = group.as_ref().map_or(segment.base_offset, |group| group.start);
            // An index stores an offset in 32 bits, relative to the base offset.
            let last_offset = next.base_offset - 1;
            let offsets_fit = segment.size == 0 || last_offset - group_base <= i32::MAX.into();
            let fits =
                bytes <= self.config.segment_bytes && index_bytes <= self.config.segment_index_bytes && offsets_fit;
            if group.is_some() && !fits {
                break;
            }
            group = Some(group_base..next.base_offset);
        }
        group
    }
}
