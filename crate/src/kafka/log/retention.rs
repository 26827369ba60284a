//! Retention: deletes whole segments from the start of a log, by age or by size (`UnifiedLog.deleteOldSegments`).

use super::directory::mark_deleted;
use super::file_names::{SEGMENT_SUFFIXES, SNAPSHOT_SUFFIX, segment_file};
use super::partition_log::Log;
use super::segment::Segment;
use crate::protocol::disk::{Disk, DiskError};
use crate::protocol::node::DeletionReason;

/// Consecutive segments that retention deleted for one reason.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct DeletedSegments {
    pub reason: DeletionReason,
    pub base_offsets: Vec<i64>,
    pub bytes: u64,
    /// The base offset of the new, empty segment, if the active segment was deleted too.
    pub rolled: Option<i64>,
}

impl Log {
    /// Deletes up to `segments_max` of the oldest segments for the first of these reasons that applies: they lie before
    /// the log start offset, the log exceeds `retention.bytes`, or they are older than `retention.ms`. Call it until it
    /// returns `None`. The files are only renamed: see [`Log::take_deleted_files`].
    pub fn apply_retention(
        &mut self,
        disk: &mut dyn Disk,
        high_watermark: i64,
        now_ms: i64,
        segments_max: usize,
    ) -> Result<Option<DeletedSegments>, DiskError> {
        let Some(mut deleted) = self.expired_segments(high_watermark, now_ms, segments_max) else { return Ok(None) };
        // A log always has a segment, so a new one is rolled before the last is deleted.
        if deleted.base_offsets.len() == self.segments.len() {
            self.roll(disk, self.log_end_offset, now_ms)?;
            deleted.rolled = Some(self.log_end_offset);
        }

        // The remaining segment's name must be durable first. If a power cut lost it, the log would restart at offset
        // 0.
        disk.flush_directory_deferred(&self.directory)?;
        for base_offset in &deleted.base_offsets {
            self.retire_segment(disk, *base_offset)?;
            self.retire_file(disk, *base_offset, SNAPSHOT_SUFFIX)?;
        }

        let start = self.segment_base_offsets().next().unwrap_or(self.log_end_offset);
        self.increment_log_start_offset(disk, start)?;
        Ok(Some(deleted))
    }

    /// The wall-clock time from which [`Log::apply_retention`] deletes something, if the log does not change. It is 0
    /// if a segment can be deleted regardless of the time.
    pub(crate) fn retention_due_ms(&self, high_watermark: i64) -> Option<i64> {
        let oldest = self.deletable_segments(high_watermark).next()?;
        if self.is_before_start(oldest) || self.excess_bytes().is_some_and(|excess| oldest.size <= excess) {
            return Some(0);
        }
        self.expiry_ms(oldest)
    }

    /// The timestamp by which retention judges the newest records.
    pub(crate) fn newest_timestamp(&self) -> Option<i64> {
        self.segments.values().next_back().map(Segment::largest_timestamp)
    }

    /// The `.deleted` files that retention and compaction have left since the last call. The caller removes them after
    /// `file.delete.delay.ms`; opening the log removes them too.
    pub fn take_deleted_files(&mut self) -> Vec<String> {
        std::mem::take(&mut self.deleted_files)
    }

    /// Selects the segments that [`Log::apply_retention`] deletes, or returns `None` if there are none.
    fn expired_segments(&self, high_watermark: i64, now_ms: i64, segments_max: usize) -> Option<DeletedSegments> {
        // `is_expired` receives a segment, and the bytes that would be deleted up to and including it.
        let select = |reason, is_expired: &dyn Fn(&Segment, u64) -> bool| {
            let mut deleted = DeletedSegments { reason, base_offsets: Vec::new(), bytes: 0, rolled: None };
            for segment in self.deletable_segments(high_watermark).take(segments_max) {
                if !is_expired(segment, deleted.bytes + segment.size) {
                    break;
                }
                deleted.base_offsets.push(segment.base_offset);
                deleted.bytes += segment.size;
            }
            (!deleted.base_offsets.is_empty()).then_some(deleted)
        };

        let excess = self.excess_bytes();
        let is_before_start = |segment: &Segment, _| self.is_before_start(segment);
        let is_in_excess = |_: &Segment, bytes| excess.is_some_and(|excess| bytes <= excess);
        let is_too_old = |segment: &Segment, _| self.expiry_ms(segment).is_some_and(|at| at <= now_ms);
        select(DeletionReason::LogStartOffset, &is_before_start)
            .or_else(|| select(DeletionReason::RetentionSize, &is_in_excess))
            .or_else(|| select(DeletionReason::RetentionTime, &is_too_old))
    }

    /// Whether the segment lies wholly before the log start offset. Such a segment is deleted under every
    /// `cleanup.policy`. It can remain if it was still the active one when the log start offset passed it.
    fn is_before_start(&self, segment: &Segment) -> bool {
        self.segments
            .range(segment.base_offset + 1..)
            .next()
            .is_some_and(|(next, _)| *next <= self.log_start_offset)
    }

    /// The segments that retention may delete, oldest first: those that end at or below the high watermark, except an
    /// empty active segment. There are none during a pass of compaction, which reads the segments that it will replace.
    fn deletable_segments(&self, high_watermark: i64) -> impl Iterator<Item = &Segment> {
        let is_cleaning = self.cleaning.is_some();
        let ends = self.segment_base_offsets().skip(1).chain([self.log_end_offset]);
        let segments = self.segments.values().zip(ends);
        segments
            .take_while(move |(segment, end)| {
                let has_offsets = segment.base_offset < *end;
                !is_cleaning && has_offsets && *end <= high_watermark
            })
            .map(|(segment, _)| segment)
    }

    /// The bytes by which the log exceeds `retention.bytes`, or `None` if it is below that limit or has none.
    pub(crate) fn excess_bytes(&self) -> Option<u64> {
        if !self.cleanup.delete {
            return None;
        }
        let limit = self.cleanup.retention_bytes?;
        self.size_in_bytes().checked_sub(limit)
    }

    /// The time from which the segment has exceeded `retention.ms`, or `None` if no such limit applies.
    fn expiry_ms(&self, segment: &Segment) -> Option<i64> {
        if !self.cleanup.delete {
            return None;
        }
        let retention_ms = self.cleanup.retention_ms?;
        segment.largest_timestamp().checked_add(retention_ms)?.checked_add(1)
    }

    /// Takes a segment out of the log and renames its files to `.deleted`.
    pub(super) fn retire_segment(&mut self, disk: &mut dyn Disk, base_offset: i64) -> Result<(), DiskError> {
        if let Some(mut segment) = self.segments.remove(&base_offset) {
            segment.close(disk);
        }
        SEGMENT_SUFFIXES
            .into_iter()
            .try_for_each(|suffix| self.retire_file(disk, base_offset, suffix))
    }

    pub(super) fn retire_file(&mut self, disk: &mut dyn Disk, base_offset: i64, suffix: &str) -> Result<(), DiskError> {
        // The renaming is not durable at once. If a power cut brings back an index without its `.log` file, the next
        // start removes the index.
        if let Some(deleted) = mark_deleted(disk, &segment_file(&self.directory, base_offset, suffix))? {
            self.deleted_files.push(deleted);
        }
        Ok(())
    }
}
