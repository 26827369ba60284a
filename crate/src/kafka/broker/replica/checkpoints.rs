//! Decides when the offset checkpoint files are written.
//!
//! Writing the files takes time in proportion to the number of partitions. So they are written periodically, and
//! become durable in the background. A stale file is harmless except in two cases, which wait until it is durable:
//!
//! - After a truncation, the file may have offsets beyond the end of the log. Only that partition waits.
//! - When a new log reuses a deleted log's name, it must not inherit that log's offsets. The whole broker waits.

use crate::basics::ordered::BTreeSet;
use crate::kafka::broker::log_manager::Checkpoint;
use crate::kafka::network::Context;
use crate::protocol::config::broker_key;
use crate::protocol::node::{Duration, Instant, earliest};

use super::ReplicaManager;
use super::partition::{Partition, PartitionKey};

/// After deletions, the files are rewritten once there is one deleted log for this many remaining ones. That keeps the
/// average cost of a deletion constant, however many partitions there are.
const ENTRIES_PER_DELETION: usize = 64;
/// The size limit of `deleted_names`. Beyond it, the files are made durable so that the set can be cleared.
const DELETED_NAMES_MAX: usize = 1 << 16;

#[derive(Debug, Clone, Default)]
pub(super) struct CheckpointTasks {
    /// When the high watermarks are written next; `None` while their files are up to date.
    high_watermarks_due: Option<Instant>,
    /// When the recovery points, log start offsets and cleaner offsets are written next.
    logs_due: Option<Instant>,
    /// The deleted logs that the files may list after a crash. A name stays here until the rewritten files are durable.
    deleted_names: BTreeSet<(String, i32)>,
    /// The number of logs deleted since the files were last rewritten, whether or not that write is durable yet.
    deletions_since_write: usize,
}

impl CheckpointTasks {
    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        earliest(&[self.high_watermarks_due, self.logs_due])
    }

    pub(crate) fn note_deletion(&mut self, partition: &Partition) {
        self.deleted_names.insert((partition.topic.clone(), partition.index));
        self.deletions_since_write += 1;
    }

    /// Whether the files need a rewrite to drop a deleted log. If they were rewritten but are not durable yet, this is
    /// false, although the log is still in `deleted_names`.
    pub(crate) fn lists_deleted_logs(&self) -> bool {
        self.deletions_since_write > 0
    }
}

impl ReplicaManager {
    pub(super) fn schedule_checkpoints(&mut self, now: Instant) {
        if self.checkpoints.high_watermarks_due.is_some() && self.checkpoints.logs_due.is_some() {
            return;
        }

        let high_watermarks_interval = self
            .config
            .get(broker_key!("replica.high.watermark.checkpoint.interval.ms" as Duration));
        let logs_interval = self
            .config
            .get(broker_key!("log.flush.offset.checkpoint.interval.ms" as Duration));
        self.checkpoints
            .high_watermarks_due
            .get_or_insert(now + high_watermarks_interval);
        self.checkpoints.logs_due.get_or_insert(now + logs_interval);
    }

    pub(crate) fn write_due_checkpoints(&mut self, cx: &mut Context<'_>) {
        let now = cx.now();
        if self.checkpoints.high_watermarks_due.is_some_and(|due| due <= now) {
            self.checkpoints.high_watermarks_due = None;
            self.checkpoint_high_watermarks(cx);
        }
        if self.checkpoints.logs_due.is_some_and(|due| due <= now) {
            self.checkpoints.logs_due = None;
            self.checkpoint_logs(cx);
        }
    }

    /// Rewrites the files if enough logs were deleted. Call it once a metadata change has deleted all its logs.
    pub(crate) fn checkpoint_after_deletions(&mut self, cx: &mut Context<'_>) {
        let CheckpointTasks { deleted_names, deletions_since_write, .. } = &self.checkpoints;
        if deleted_names.len() > DELETED_NAMES_MAX {
            self.checkpoint_all_durably(cx);
        } else if deletions_since_write * ENTRIES_PER_DELETION > self.partitions.len() {
            self.checkpoint_all(cx);
        }
    }

    /// Rewrites the files if they may list a deleted log of this name, whose offsets the new log must not inherit.
    pub(super) fn checkpoint_before_creation(&mut self, cx: &mut Context<'_>, topic: &str, index: i32) {
        if self.checkpoints.deleted_names.contains(&(topic.to_string(), index)) {
            self.checkpoint_all_durably(cx);
        }
    }

    /// Rewrites the files if they are ahead of a truncated log. After a crash, nothing beyond the truncation point may
    /// count as flushed, deleted or compacted.
    pub(super) fn checkpoint_after_truncation(&mut self, cx: &mut Context<'_>, key: PartitionKey) {
        let Some(Partition { topic, index, log, .. }) = self.partitions.get(&key).map(Box::as_ref) else { return };
        let Some(log_dir) = self.logs.dirs.of(log.directory()) else { return };
        let name = (topic.clone(), *index);
        let directory = log_dir.directory().to_owned();

        // `None` is less than any offset. So a missing entry is never ahead, and an entry is always ahead of `None`.
        let is_ahead = |checkpoint: &Checkpoint, offset| checkpoint.get(&name).copied() > offset;
        if is_ahead(&log_dir.recovery_points, Some(log.recovery_point()))
            || is_ahead(&log_dir.log_starts, Some(log.log_start_offset()))
            || is_ahead(&log_dir.first_dirty_offsets, log.first_dirty_offset())
        {
            self.checkpoint_logs(cx);
            // The partition waits for the flush of its truncated log, which also completes this deferred flush.
            if let Err(error) = cx.disk.flush_directory_deferred(&directory) {
                self.logs.dirs.failed(error);
            }
        }
    }

    pub(super) fn checkpoint_all_durably(&mut self, cx: &mut Context<'_>) {
        self.checkpoint_all(cx);
        self.flush_checkpoints(cx);
        self.checkpoints.deleted_names.clear();
    }

    pub(super) fn checkpoint_all(&mut self, cx: &mut Context<'_>) {
        self.checkpoint_high_watermarks(cx);
        self.checkpoint_logs(cx);
        self.checkpoints.deletions_since_write = 0;
    }

    pub(super) fn flush_checkpoints(&mut self, cx: &mut Context<'_>) {
        for dir_index in 0..self.logs.dirs.all.len() {
            self.logs
                .dirs
                .write_if_online(dir_index, |log_dir| log_dir.flush_checkpoints(cx.disk));
        }
    }

    /// Checkpoints each partition's high watermark.
    fn checkpoint_high_watermarks(&mut self, cx: &mut Context<'_>) {
        for dir_index in 0..self.logs.dirs.all.len() {
            let offsets = self.checkpoint_of(dir_index, |partition| Some(partition.high_watermark()));
            self.logs
                .dirs
                .write_if_online(dir_index, |log_dir| log_dir.write_high_watermarks(cx.disk, offsets));
        }
    }

    /// Checkpoints each log's recovery point, start offset and cleaner offset.
    fn checkpoint_logs(&mut self, cx: &mut Context<'_>) {
        for dir_index in 0..self.logs.dirs.all.len() {
            let points = self.checkpoint_of(dir_index, |partition| Some(partition.log.recovery_point()));
            let starts = self.log_start_checkpoint(dir_index);
            self.logs
                .dirs
                .write_if_online(dir_index, |log_dir| log_dir.write_log_checkpoints(cx.disk, points, starts));
        }
        self.checkpoint_cleaner(cx);
    }

    /// Writes `cleaner-offset-checkpoint`, which lists the logs that have been compacted.
    pub(super) fn checkpoint_cleaner(&mut self, cx: &mut Context<'_>) {
        for dir_index in 0..self.logs.dirs.all.len() {
            let offsets = self.checkpoint_of(dir_index, |partition| partition.log.first_dirty_offset());
            self.logs
                .dirs
                .write_if_online(dir_index, |log_dir| log_dir.write_first_dirty_offsets(cx.disk, offsets));
        }
    }

    /// The log start offsets of one directory. As in Kafka, a log that begins where its first segment does is left out.
    pub(crate) fn log_start_checkpoint(&self, dir_index: usize) -> Checkpoint {
        self.checkpoint_of(dir_index, |partition| {
            let start = partition.log.log_start_offset();
            (partition.log.segment_base_offsets().next() != Some(start)).then_some(start)
        })
    }

    /// Collects an offset from each partition in one log directory.
    fn checkpoint_of(&self, dir_index: usize, offset: impl Fn(&Partition) -> Option<i64>) -> Checkpoint {
        self.partitions
            .values()
            .filter(|partition| self.logs.dirs.index_of(partition.log.directory()) == Some(dir_index))
            .filter_map(|partition| {
                offset(partition).map(|offset| ((partition.topic.clone(), partition.index), offset))
            })
            .collect()
    }
}
