//! Background disk work for partitions: flushes after a segment roll or `flush.ms`, and checkpoint files.

use crate::broker::log_manager::Checkpoint;
use crate::config::{ServerConfig, broker_key};
use crate::disk::{DiskError, FileId};
use crate::network::Context;
use crate::node::{Duration, EffectKind, FlushToken, Instant};
use crate::ordered::{BTreeMap, BTreeSet};

use super::cleanup::Periodic;
use super::partition::{Partition, PartitionKey};
use super::{CLEAN_TURN, ReplicaManager};

/// What waits for an fsync of a partition's files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FlushPurpose {
    /// The recovery point advances to this offset.
    RecoveryPoint(i64),
    /// The cleaning pass continues.
    Cleaning,
}

#[derive(Debug, Clone)]
pub(super) struct StorageTasks {
    flushes: BTreeMap<FlushToken, (PartitionKey, FlushPurpose)>,
    next_flush: u64,
    /// When logs are flushed for `flush.ms`.
    flush_timers: BTreeSet<(Instant, PartitionKey)>,
    flush_scheduler: Periodic,
    /// `None` while the checkpoint files are up to date.
    high_watermark_checkpoint_due: Option<Instant>,
    log_checkpoint_due: Option<Instant>,
}

impl StorageTasks {
    pub fn new(config: &ServerConfig, now: Instant) -> StorageTasks {
        // With the default interval Kafka never checks `flush.ms`. We then flush without an extra delay.
        let interval_ms = Some(config.get(broker_key!("log.flush.scheduler.interval.ms" as i64)));
        let interval_ms = interval_ms.filter(|ms| (0..i64::MAX).contains(ms)).unwrap_or(0);
        StorageTasks {
            flushes: BTreeMap::new(),
            next_flush: 0,
            flush_timers: BTreeSet::new(),
            flush_scheduler: Periodic::new(now, Duration::from_ms(interval_ms.unsigned_abs())),
            high_watermark_checkpoint_due: None,
            log_checkpoint_due: None,
        }
    }

    pub fn next_timeout(&self) -> Option<Instant> {
        let flush = self.flush_timers.first().map(|(due, _)| *due);
        [self.high_watermark_checkpoint_due, self.log_checkpoint_due, flush].into_iter().flatten().min()
    }
}

impl ReplicaManager {
    /// Asks for an fsync of everything before `up_to`, as Kafka does in the background after a roll.
    pub fn flush_up_to(&mut self, cx: &mut Context<'_>, key: PartitionKey, up_to: i64) {
        let Some(partition) = self.partitions.get(&key) else { return };
        self.flush_files(cx, key, partition.log.files_to_flush(up_to), FlushPurpose::RecoveryPoint(up_to));
    }

    pub(super) fn flush_files(
        &mut self,
        cx: &mut Context<'_>,
        key: PartitionKey,
        files: Vec<FileId>,
        purpose: FlushPurpose,
    ) {
        for file in files {
            let token = FlushToken(self.storage.next_flush);
            self.storage.next_flush += 1;
            self.storage.flushes.insert(token, (key, purpose));
            cx.out.emit(EffectKind::Flush { file, token });
        }
    }

    pub fn partition_flushed(&mut self, cx: &mut Context<'_>, token: FlushToken, result: Result<(), DiskError>) {
        let Some((key, purpose)) = self.storage.flushes.remove(&token) else { return };
        match result {
            // A segment or log that was deleted meanwhile need not be flushed.
            Ok(()) | Err(DiskError::NotFound { .. }) => {}
            Err(error) if self.partitions.contains_key(&key) => self.logs.dirs.failed(error),
            Err(_) => {}
        }
        let mut pending = self.storage.flushes.values().filter(|(of, _)| *of == key).map(|(_, purpose)| *purpose);
        match purpose {
            FlushPurpose::RecoveryPoint(up_to) => {
                if !pending.any(|other| matches!(other, FlushPurpose::RecoveryPoint(offset) if offset <= up_to))
                    && let Some(partition) = self.partitions.get_mut(&key)
                {
                    partition.log.mark_flushed(up_to);
                }
            }
            FlushPurpose::Cleaning if pending.any(|other| other == purpose) => {}
            FlushPurpose::Cleaning => cx.out.emit(EffectKind::Slice(CLEAN_TURN)),
        }
    }

    /// Schedules the checkpoints, flush, retention and compaction that a change to a partition may call for.
    pub(super) fn schedule_storage_tasks(&mut self, cx: &Context<'_>, key: PartitionKey) {
        self.schedule_checkpoints(cx.now());
        self.schedule_flush(cx.now(), key);
        if let Some(partition) = self.partitions.get(&key) {
            self.cleanup.schedule(cx.out.at().now, partition);
        }
    }

    /// Schedules a flush `flush.ms` after the first unflushed append.
    pub(super) fn schedule_flush(&mut self, now: Instant, key: PartitionKey) {
        let Some(Partition { log, is_flush_scheduled, .. }) = self.partitions.get_mut(&key) else { return };
        if let Some(flush_ms) = log.cleanup_config().flush_ms
            && log.recovery_point() < log.log_end_offset()
            && !std::mem::replace(is_flush_scheduled, true)
        {
            let due = self.storage.flush_scheduler.run_at(now + Duration::from_ms(flush_ms.try_into().unwrap_or(0)));
            self.storage.flush_timers.insert((due, key));
        }
    }

    pub(super) fn flush_due(&mut self, cx: &mut Context<'_>) {
        while self.storage.flush_timers.first().is_some_and(|(due, _)| *due <= cx.now())
            && let Some((_, key)) = self.storage.flush_timers.pop_first()
        {
            let Some(partition) = self.partitions.get_mut(&key) else { continue };
            partition.is_flush_scheduled = false;
            let end = partition.log.log_end_offset();
            if partition.log.recovery_point() < end {
                self.flush_up_to(cx, key, end);
            }
        }
    }

    fn schedule_checkpoints(&mut self, now: Instant) {
        if self.storage.high_watermark_checkpoint_due.is_some() && self.storage.log_checkpoint_due.is_some() {
            return;
        }
        let high_watermarks =
            now + self.config.get(broker_key!("replica.high.watermark.checkpoint.interval.ms" as Duration));
        let logs = now + self.config.get(broker_key!("log.flush.offset.checkpoint.interval.ms" as Duration));
        self.storage.high_watermark_checkpoint_due.get_or_insert(high_watermarks);
        self.storage.log_checkpoint_due.get_or_insert(logs);
    }

    pub fn write_due_checkpoints(&mut self, cx: &mut Context<'_>) {
        let now = cx.now();
        if self.storage.high_watermark_checkpoint_due.is_some_and(|due| due <= now) {
            self.storage.high_watermark_checkpoint_due = None;
            self.checkpoint_high_watermarks(cx);
        }
        if self.storage.log_checkpoint_due.is_some_and(|due| due <= now) {
            self.storage.log_checkpoint_due = None;
            self.checkpoint_logs(cx);
        }
    }

    /// After logs have left a directory: another of the same name must not begin with what the files say of them.
    pub fn checkpoint_all(&mut self, cx: &mut Context<'_>) {
        self.checkpoint_high_watermarks(cx);
        self.checkpoint_logs(cx);
    }

    /// Writes down how far each partition is committed.
    pub fn checkpoint_high_watermarks(&mut self, cx: &mut Context<'_>) {
        for dir_index in 0..self.logs.dirs.all.len() {
            let offsets = self.checkpoint_of(dir_index, |partition| Some(partition.high_watermark()));
            self.logs.dirs.keep(dir_index, |log_dir| log_dir.write_high_watermarks(cx.disk, offsets));
        }
    }

    /// Writes down where each log begins, and from where on a crash would make it be read again.
    pub fn checkpoint_logs(&mut self, cx: &mut Context<'_>) {
        for dir_index in 0..self.logs.dirs.all.len() {
            let points = self.checkpoint_of(dir_index, |partition| Some(partition.log.recovery_point()));
            let starts = self.log_start_checkpoint(dir_index);
            self.logs.dirs.keep(dir_index, |log_dir| log_dir.write_log_checkpoints(cx.disk, points, starts));
        }
        self.checkpoint_cleaner(cx);
    }

    /// Writes `cleaner-offset-checkpoint`, which lists the logs that have been compacted.
    pub(super) fn checkpoint_cleaner(&mut self, cx: &mut Context<'_>) {
        for dir_index in 0..self.logs.dirs.all.len() {
            let offsets = self.checkpoint_of(dir_index, |partition| partition.log.first_dirty_offset());
            self.logs.dirs.keep(dir_index, |log_dir| log_dir.write_first_dirty_offsets(cx.disk, offsets));
        }
    }

    /// Kafka leaves out logs that begin where their first segment does.
    pub fn log_start_checkpoint(&self, dir_index: usize) -> Checkpoint {
        self.checkpoint_of(dir_index, |partition| {
            let start = partition.log.log_start_offset();
            (partition.log.segment_base_offsets().next() != Some(start)).then_some(start)
        })
    }

    /// Of the partitions in one of the directories.
    fn checkpoint_of(&self, dir_index: usize, offset: impl Fn(&Partition) -> Option<i64>) -> Checkpoint {
        self.partitions
            .values()
            .filter(|partition| self.logs.dirs.index_of(partition.log.directory()) == Some(dir_index))
            .filter_map(|partition| {
                offset(partition).map(|offset| ((partition.topic.clone(), partition.index), offset))
            })
            .collect()
    }

    /// Closes all logs for a clean shutdown. Until partitions have claimed the logs, the checkpointed log starts are kept.
    pub fn close(
        &mut self,
        cx: &mut Context<'_>,
        logs_are_claimed: bool,
        previous_broker_epoch: i64,
    ) -> Result<(), String> {
        if logs_are_claimed {
            for dir_index in 0..self.logs.dirs.all.len() {
                self.logs.dirs.all[dir_index].log_starts = self.log_start_checkpoint(dir_index);
            }
        }
        let partitions = std::mem::take(&mut self.partitions).into_values();
        let logs = partitions.map(|partition| (partition.high_watermark(), partition.log));
        self.logs.close(cx, logs, self.broker_epoch, previous_broker_epoch)
    }
}
