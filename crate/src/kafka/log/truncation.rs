//! Removes records from the start of a log, as DeleteRecords does, or from its end, as a follower does when its log
//! diverges from the leader's (`UnifiedLog`).
//!
//! The state that derives from the records follows: the leader epochs, the producer state and its snapshots, the
//! recovery point (the offset below which everything is flushed), and the first dirty offset (at which the next pass of
//! compaction starts). A disk method whose name ends in `_deferred` does not wait for stable storage;
//! [`Disk::finish_deferred`] does.

use super::error::LogError;
use super::partition_log::Log;
use super::producers::ProducerStates;
use super::segment::Segment;
use super::snapshot::{self, Durability};
use crate::protocol::disk::{Disk, DiskError};

impl Log {
    /// Advances the log start offset, for DeleteRecords or to follow the leader's. Returns false and does nothing if
    /// `offset` is not above it, or is above the log end offset. [`Log::delete_segments_before_start`] removes the
    /// segments.
    pub fn increment_log_start_offset(&mut self, disk: &mut dyn Disk, offset: i64) -> Result<bool, DiskError> {
        if offset <= self.log_start_offset || offset > self.log_end_offset {
            return Ok(false);
        }
        self.log_start_offset = offset;
        self.leader_epochs.truncate_from_start(disk, offset)?;
        Ok(true)
    }

    /// Removes the inactive segments that are entirely below the log start offset, as Kafka's next retention check
    /// would. Does nothing during a cleaning pass.
    pub fn delete_segments_before_start(&mut self, disk: &mut dyn Disk) -> Result<u32, DiskError> {
        if self.cleaning.is_some() {
            return Ok(0);
        }

        let bases: Vec<i64> = self.segments.keys().copied().collect();
        let mut deleted = 0;
        for (&base, &next_base) in bases.iter().zip(bases.iter().skip(1)) {
            // A segment ends where the next one starts.
            if next_base > self.log_start_offset {
                break;
            }
            if deleted == 0 {
                // If the next segment's name were lost in a power cut, the log would restart at offset 0.
                disk.flush_directory_deferred(&self.directory)?;
            }
            self.remove_segment(disk, base)?;
            snapshot::remove(disk, &self.directory, base)?;
            deleted += 1;
        }
        Ok(deleted)
    }

    pub(super) fn remove_segment(&mut self, disk: &mut dyn Disk, base_offset: i64) -> Result<(), DiskError> {
        let Some(segment) = self.segments.remove(&base_offset) else { return Ok(()) };
        segment.discard(disk, &self.directory)
    }

    /// Removes all batches whose last offset is at or above `offset`. Returns false if there are none.
    pub fn truncate_to(&mut self, disk: &mut dyn Disk, offset: i64, now_ms: i64) -> Result<bool, LogError> {
        if offset >= self.log_end_offset {
            // A former leader may have an epoch without records at the log end offset. It is removed even though no
            // batch is, because the new leader may have written these offsets in another epoch.
            self.leader_epochs.truncate_from_end(disk, self.log_end_offset)?;
            return Ok(false);
        }
        if self.segments.first_key_value().is_none_or(|(base, _)| *base > offset) {
            self.truncate_fully_and_start_at(disk, offset, now_ms)?;
            return Ok(true);
        }

        let later: Vec<i64> = self.segments.range(offset + 1..).map(|(base, _)| *base).collect();
        self.cancel_cleaning(disk)?;
        self.first_dirty_offset = self.first_dirty_offset.map(|dirty| dirty.min(offset));
        // Newest first, so that a crash leaves no hole.
        for base in later.into_iter().rev() {
            self.remove_segment(disk, base)?;
            snapshot::remove(disk, &self.directory, base)?;
        }

        if let Some(mut active) = self.segments.last_entry() {
            active.get_mut().truncate_to(disk, offset, now_ms)?;
            // The leader epochs are truncated below. A power cut must not then bring back the removed batches.
            for file in active.get().files() {
                disk.flush_deferred(file)?;
            }
        }

        self.log_end_offset = offset;
        self.recovery_point = self.recovery_point.min(offset);
        self.log_start_offset = self.log_start_offset.min(offset);
        self.leader_epochs.truncate_from_end(disk, offset)?;
        debug_assert!(self.log_start_offset.max(self.recovery_point) <= self.log_end_offset);

        self.rebuild_producers(disk, now_ms)?;
        self.finish_truncation(disk)?;
        Ok(true)
    }

    /// Waits until a truncation is durable, unless [`Log::leave_flushes_to_owner`] was called. If a power cut undid a
    /// truncation but kept a later append, removed batches could follow the new ones.
    fn finish_truncation(&self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        if self.is_flushed_by_owner { Ok(()) } else { disk.finish_deferred(&self.directory) }
    }

    /// Removes all data and restarts the log at `offset`.
    pub fn truncate_fully_and_start_at(
        &mut self,
        disk: &mut dyn Disk,
        offset: i64,
        now_ms: i64,
    ) -> Result<(), LogError> {
        let bases: Vec<i64> = self.segments.keys().copied().collect();
        self.cancel_cleaning(disk)?;
        self.first_dirty_offset = self.first_dirty_offset.map(|dirty| dirty.min(offset));

        for base in bases.into_iter().rev() {
            self.remove_segment(disk, base)?;
        }
        for snapshot in snapshot::list(disk, &self.directory)? {
            snapshot::remove(disk, &self.directory, snapshot)?;
        }

        let mut segment = Segment::create(disk, &self.directory, offset, &self.config, now_ms)?;
        segment.become_active(disk)?;
        disk.flush_directory_deferred(&self.directory)?;
        self.segments.insert(offset, segment);

        self.log_start_offset = offset;
        self.log_end_offset = offset;
        self.recovery_point = self.recovery_point.min(offset);
        self.leader_epochs.clear(disk)?;

        self.producers = ProducerStates::default();
        self.producers.end_offset = offset;
        self.producers.snapshot_offset = offset;
        self.finish_truncation(disk).map_err(LogError::Disk)
    }

    /// Rebuilds the producer state at the log end offset from the newest snapshot and the batches after it.
    fn rebuild_producers(&mut self, disk: &mut dyn Disk, now_ms: i64) -> Result<(), LogError> {
        let start = self.log_start_offset;
        let end = self.log_end_offset;
        let expiration_ms = self.config.producer_id_expiration_ms;
        self.producers
            .truncate_and_reload(disk, &self.directory, start, end, now_ms, expiration_ms)?;

        let from = self.floor_base_offset(self.producers.end_offset).unwrap_or(0);
        for (_, segment) in self.segments.range(from..) {
            let indexed = segment.offset_index.lookup(disk, self.producers.end_offset)?;
            let mut scan = segment.scan_all(indexed.position);
            while let Some(found) = scan.next_or_error(disk)? {
                if found.header().base_offset() >= self.producers.end_offset {
                    let batch = scan.whole(disk, &found)?;
                    self.producers.replay(&batch);
                }
            }
        }

        self.producers.end_offset = end;
        self.producers
            .take_snapshot(disk, &self.directory, Durability::Unflushed)?;
        Ok(())
    }
}
