//! The [`Log`] type: its state, and how it is created, appended to, rolled, flushed and closed. Other files of this
//! module add its further methods, such as those for truncation.
//!
//! A log is a sequence of segments. Only the last one, the *active* segment, is appended to, and *rolling* starts a new
//! one. The log's *owner* is the component that holds it, such as the broker's log manager. A *producer snapshot* is a
//! file with the state of all producers at one offset. A disk method whose name ends in `_deferred` does not wait for
//! stable storage; [`Disk::finish_deferred`] does.

use super::cleaner::Cleaning;
use super::config::{CleanupConfig, LogConfig};
use super::epochs::LeaderEpochs;
use super::error::LogError;
use super::file_names::log_name;
use super::producers::ProducerStates;
use super::recovery::{OpenOptions, Recovery};
use super::segment::{AppendedBytes, BatchSummary, Segment};
use super::snapshot::Durability;
use crate::basics::ordered::BTreeMap;
use crate::protocol::disk::{Disk, DiskError, FileId};
use crate::protocol::node::Rng;

/// An offset with the segment and file position of its batch (`LogOffsetMetadata`). A delayed fetch compares these to
/// count the available bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OffsetMetadata {
    pub offset: i64,
    pub segment_base_offset: i64,
    pub position: u64,
}

/// Kafka's UnifiedLog, without the high watermark, which belongs to the partition.
#[derive(Debug, Clone)]
pub struct Log {
    /// The path of the partition's `topic-partition` directory.
    pub(super) directory: String,
    pub(super) config: LogConfig,
    /// The segments by base offset. There is at least one, and the last one is active.
    pub(super) segments: BTreeMap<i64, Segment>,
    pub(super) log_start_offset: i64,
    pub(super) log_end_offset: i64,
    pub(super) recovery_point: i64,
    pub(super) leader_epochs: LeaderEpochs,
    pub(super) producers: ProducerStates,
    pub(super) cleanup: CleanupConfig,
    /// The offset at which the next cleaning pass starts, or `None` if the log was never compacted.
    pub(super) first_dirty_offset: Option<i64>,
    pub(super) cleaning: Option<Box<Cleaning>>,
    /// The files that were renamed to `.deleted`, and not yet handed to the log's owner.
    pub(super) deleted_files: Vec<String>,
    /// See [`Log::leave_flushes_to_owner`].
    pub(super) is_flushed_by_owner: bool,
}

impl Log {
    /// Creates an empty log, or opens an existing one as after a clean shutdown.
    pub fn create(disk: &mut dyn Disk, directory: &str, config: LogConfig, now_ms: i64) -> Result<Log, LogError> {
        if !disk.list(directory)?.is_empty() {
            let options = OpenOptions { clean_shutdown: true, recovery_point: 0, log_start_offset: 0, now_ms };
            return Log::open(disk, directory, config, options)?
                .run(disk)
                .map(|(log, _)| log);
        }

        let mut segment = Segment::create_new(disk, directory, 0, &config, now_ms)?;
        segment.become_active(disk)?;
        let mut log = Log::without_segments(directory, config, LeaderEpochs::empty(directory));
        log.segments.insert(0, segment);
        Ok(log)
    }

    /// A log whose offsets are all 0. The caller must add a segment.
    pub(super) fn without_segments(directory: &str, config: LogConfig, leader_epochs: LeaderEpochs) -> Log {
        Log {
            directory: directory.to_owned(),
            config,
            segments: BTreeMap::new(),
            log_start_offset: 0,
            log_end_offset: 0,
            recovery_point: 0,
            leader_epochs,
            producers: ProducerStates::default(),
            cleanup: CleanupConfig::default(),
            first_dirty_offset: None,
            cleaning: None,
            deleted_files: Vec::new(),
            is_flushed_by_owner: false,
        }
    }

    /// Starts to open a log. Recovery after a crash is incremental; see [`Recovery::step`].
    pub fn open(
        disk: &mut dyn Disk,
        directory: &str,
        config: LogConfig,
        options: OpenOptions,
    ) -> Result<Recovery, LogError> {
        Recovery::start(disk, directory, config, options)
    }

    pub fn directory(&self) -> &str {
        &self.directory
    }

    /// `topic-partition`, as in Kafka's messages.
    pub fn name(&self) -> &str {
        log_name(&self.directory)
    }

    pub fn config(&self) -> &LogConfig {
        &self.config
    }

    /// Takes effect with the next append.
    pub fn update_config(&mut self, config: LogConfig) {
        self.config = config;
    }

    pub fn cleanup_config(&self) -> &CleanupConfig {
        &self.cleanup
    }

    pub fn update_cleanup_config(&mut self, config: CleanupConfig) {
        self.cleanup = config;
    }

    /// The first offset that may be read.
    pub fn log_start_offset(&self) -> i64 {
        self.log_start_offset
    }

    /// The next offset that will be written (LEO).
    pub fn log_end_offset(&self) -> i64 {
        self.log_end_offset
    }

    /// Bytes of the active segment after its last whole batch. The next append replaces them.
    #[cfg(not(target_arch = "wasm32"))]
    pub(crate) fn torn_bytes(&self) -> u64 {
        self.segments
            .last_key_value()
            .map_or(0, |(_, segment)| segment.torn_bytes)
    }

    /// All offsets below the recovery point are flushed.
    pub fn recovery_point(&self) -> i64 {
        self.recovery_point
    }

    pub fn leader_epochs(&self) -> &LeaderEpochs {
        &self.leader_epochs
    }

    pub fn producers(&self) -> &ProducerStates {
        &self.producers
    }

    pub(crate) fn producers_mut(&mut self) -> &mut ProducerStates {
        &mut self.producers
    }

    /// The total size of the batches in all segments.
    pub fn size_in_bytes(&self) -> u64 {
        self.segments.values().map(|segment| segment.size).sum()
    }

    /// The segments' base offsets, ascending.
    pub fn segment_base_offsets(&self) -> impl DoubleEndedIterator<Item = i64> {
        self.segments.keys().copied()
    }

    /// The base offset of the last segment that starts at or before `offset`.
    pub(super) fn floor_base_offset(&self, offset: i64) -> Option<i64> {
        self.segments.range(..=offset).next_back().map(|(base, _)| *base)
    }

    /// The log end offset with its segment and file position.
    pub fn log_end_offset_metadata(&self) -> OffsetMetadata {
        let (segment_base_offset, position) = match self.segments.last_key_value() {
            Some((base, segment)) => (*base, segment.size),
            None => (self.log_end_offset, 0),
        };
        OffsetMetadata { offset: self.log_end_offset, segment_base_offset, position }
    }

    /// The segment and file position of an offset between the log start offset and the log end offset, inclusive.
    pub fn offset_metadata(&self, disk: &dyn Disk, offset: i64) -> Result<OffsetMetadata, LogError> {
        if offset < self.log_end_offset {
            let from = self.floor_base_offset(offset).unwrap_or(offset);
            for (base, segment) in self.segments.range(from..) {
                if let Some(found) = segment.find(disk, offset)? {
                    return Ok(OffsetMetadata { offset, segment_base_offset: *base, position: found.position });
                }
            }
        }
        Ok(OffsetMetadata { offset, ..self.log_end_offset_metadata() })
    }

    /// Records in `leader-epoch-checkpoint` that `epoch` starts at the log end offset. A new leader calls this first.
    pub fn assign_leader_epoch(&mut self, disk: &mut dyn Disk, epoch: i32) -> Result<(), DiskError> {
        self.leader_epochs.assign(disk, epoch, self.log_end_offset)
    }

    /// Prepares the active segment for an append: rolls a new one if the batch does not fit, and sets its modification
    /// time. Returns whether it rolled.
    pub(super) fn maybe_roll(
        &mut self,
        disk: &mut dyn Disk,
        first_offset: i64,
        batch: BatchSummary,
        now_ms: i64,
    ) -> Result<bool, DiskError> {
        let must_roll = match self.segments.last_key_value() {
            // Rolling an empty segment that already starts at this offset would only replace it with an equal one.
            Some((_, active)) if active.size == 0 && active.base_offset == first_offset => false,
            Some((_, active)) => active.should_roll(&self.config, self.segment_ms(active), batch, now_ms),
            None => true,
        };
        if must_roll {
            self.roll(disk, first_offset, now_ms)?;
        }

        if let Some(mut active) = self.segments.last_entry() {
            active.get_mut().modified_ms = now_ms;
        }
        Ok(must_roll)
    }

    /// The age at which a segment is rolled: `segment.ms`, less a random jitter of up to `segment.jitter.ms`. A
    /// compacted log uses `max.compaction.lag.ms` if that is lower, because the active segment is never compacted.
    ///
    /// The jitter is seeded with the partition and the segment, so every call returns the same value for one segment.
    fn segment_ms(&self, segment: &Segment) -> i64 {
        let segment_ms = self.config.segment_ms;
        let cleanup = &self.cleanup;
        let jitter_ms = match u64::try_from(cleanup.segment_jitter_ms.min(segment_ms)) {
            Ok(0) | Err(_) => 0,
            Ok(bound) => Rng::new((segment.created_ms ^ segment.base_offset) as u64)
                .fork(self.name())
                .below(bound),
        };
        let limit_ms = if cleanup.compact { segment_ms.min(cleanup.max_compaction_lag_ms) } else { segment_ms };
        limit_ms - jitter_ms as i64
    }

    pub(super) fn roll(&mut self, disk: &mut dyn Disk, base_offset: i64, now_ms: i64) -> Result<(), DiskError> {
        if let Some(mut active) = self.segments.last_entry() {
            active.get_mut().become_inactive(disk)?;
        }

        let segment = Segment::create(disk, &self.directory, base_offset, &self.config, now_ms)?;
        self.segments.insert(base_offset, segment);
        // Recovery of the new segment can start from a snapshot at its base offset.
        self.producers.end_offset = base_offset;
        self.producers
            .take_snapshot(disk, &self.directory, Durability::Unflushed)
    }

    /// The files that must be flushed before [`Log::mark_flushed`] may advance the recovery point to `up_to`. After a
    /// roll, Kafka flushes up to the new segment's base offset.
    pub fn files_to_flush(&self, up_to: i64) -> Vec<FileId> {
        let from = self.floor_base_offset(self.recovery_point).unwrap_or(0);
        if from >= up_to {
            return Vec::new();
        }
        self.segments
            .range(from..up_to)
            .flat_map(|(_, segment)| segment.files())
            .collect()
    }

    /// [`Log::files_to_flush`] for the whole log. Always includes the active segment's file.
    pub(crate) fn unflushed_files(&self) -> Vec<FileId> {
        self.files_to_flush(i64::MAX)
    }

    /// Makes the owner responsible for two flushes, for which the log would otherwise block. The owner must flush
    /// [`Log::unflushed_files`]:
    ///
    /// - before it acknowledges an append that made [`Log::is_flush_due`] true, and
    /// - between a truncation and the next append.
    pub(crate) fn leave_flushes_to_owner(&mut self) {
        self.is_flushed_by_owner = true;
    }

    /// Whether at least as many records are unflushed as the setting `flush.messages` allows.
    pub(crate) fn is_flush_due(&self) -> bool {
        self.log_end_offset - self.recovery_point >= self.config.flush_messages
    }

    /// Advances the recovery point, once the files that [`Log::files_to_flush`] returned for `up_to` are flushed.
    pub fn mark_flushed(&mut self, up_to: i64) {
        self.recovery_point = self.recovery_point.max(up_to.min(self.log_end_offset));
    }

    /// Copies from `original`, of which this log is a complete copy, the state that the batches do not contain: leader
    /// epochs without records, and producers whose batches were deleted.
    pub fn inherit(&mut self, disk: &mut dyn Disk, original: &Log) -> Result<(), DiskError> {
        self.leader_epochs.copy_from(disk, &original.leader_epochs)?;
        self.cleanup = original.cleanup.clone();
        self.is_flushed_by_owner = original.is_flushed_by_owner;
        // This copy may have been made before the original was last compacted, so all of it counts as dirty.
        self.first_dirty_offset = original.first_dirty_offset.map(|_| self.log_start_offset);

        self.producers = original.producers.clone();
        // `take_snapshot` skips the write if `snapshot_offset` says that a snapshot exists. The copied value refers to
        // the original's directory, so it is reset.
        self.producers.snapshot_offset = 0;
        self.producers
            .take_snapshot(disk, &self.directory, Durability::Flushed)?;
        disk.finish_deferred(&self.directory)
    }

    /// Closes the log for a clean shutdown: writes a producer snapshot, trims the indexes and flushes everything.
    /// Returns the log end offset.
    pub fn close_clean(self, disk: &mut dyn Disk) -> Result<i64, DiskError> {
        let directory = self.directory.clone();
        let end = self.close_deferred(disk)?;
        disk.finish_deferred(&directory).map(|()| end)
    }

    /// Like [`Log::close_clean`], but durable only after [`Disk::finish_deferred`], so that many logs can share one
    /// wait.
    pub(crate) fn close_deferred(mut self, disk: &mut dyn Disk) -> Result<i64, DiskError> {
        self.cancel_cleaning(disk)?;
        self.producers
            .take_snapshot(disk, &self.directory, Durability::Flushed)?;

        let first_unflushed = self.floor_base_offset(self.recovery_point).unwrap_or(0);
        for (base, segment) in &mut self.segments {
            segment.become_inactive(disk)?;
            if *base >= first_unflushed {
                for file in segment.files() {
                    disk.flush_deferred(file)?;
                }
            }
            segment.close(disk);
        }
        Ok(self.log_end_offset)
    }

    /// Closes the files without flushing them, for a log that is about to be deleted.
    pub fn close(mut self, disk: &mut dyn Disk) {
        for segment in self.segments.values_mut() {
            segment.close(disk);
        }
        if let Some(cleaning) = &mut self.cleaning {
            cleaning.close(disk);
        }
    }

    /// Writes batches to the active segment, and advances the log end offset.
    pub(super) fn append_bytes(
        &mut self,
        disk: &mut dyn Disk,
        bytes: AppendedBytes<'_>,
        batches: &[BatchSummary],
    ) -> Result<(), DiskError> {
        if let Some(mut active) = self.segments.last_entry() {
            active.get_mut().append(disk, &self.config, bytes, batches)?;
        }
        if let Some(last) = batches.last() {
            self.log_end_offset = last.last_offset + 1;
        }
        Ok(())
    }

    /// Applies `flush.messages`. Called once an append has updated all indexes.
    pub(super) fn flush_if_due(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        if self.is_flush_due() && !self.is_flushed_by_owner {
            for file in self.files_to_flush(self.log_end_offset) {
                disk.flush(file)?;
            }
            self.mark_flushed(self.log_end_offset);
        }
        Ok(())
    }
}
